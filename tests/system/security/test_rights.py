"""The route table says who may call a route, and a call ends with the key or
the session that began it."""

import http.client
import pathlib
import re
import socket
import time
import unittest

from fixtures import api, fixture

OWN, OTHER, VACANT = "+12015550101", "+12016667342", "+12016667343"
PIN = "tulip-49382177"
PROXIED = {"X-Forwarded-For": "192.0.2.1"}
KEYS = "authority all port change read reader transfer"
# In a closed registry. "_OR_PIN" adds the subscriber.
ADMITTED = {
    "SIGNED_IN": KEYS + " subscriber",
    "PUBLIC": KEYS,
    "KEY": KEYS,
    "MAY_READ": "authority all port change read reader",
    "MAY_CHANGE": "authority all port change",
    "MAY_PORT": "authority all port",
    "MAY_ALL": "authority all",
    "MONITOR": "authority reader loopback",
    "READER": "authority reader",
    "AUTHORITY": "authority",
    "OPERATOR": "",
}


class Rights(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar(extra="allow-query: []\n")
        cls.registrar.init()
        cls.registrar.start()
        cls.addClassCleanup(cls.registrar.stop)
        cls.registrar.hurry_hasher()
        cls.registrar.ctl("pool", "open", "+1201", "--digits", 11)
        cls.carrier = cls.carrier_key("main")
        cls.operator = api.operator(cls.registrar)
        cls.carrier.ok("POST", "/v1/numbers", {"numbers": [OWN], "pin": PIN})
        cls.carrier.ok("POST", "/v1/numbers", {"numbers": [OTHER]})

    @classmethod
    def key(cls, name, *words):
        return api.Client(
            cls.registrar, cls.registrar.ctl("key", "add", name, "--role", *words).stdout
        )

    @classmethod
    def carrier_key(cls, name, *words):
        return cls.key(f"{name}.1510", "carrier", "--ocn", "1510", *words)

    def sign_in(self, **body):
        token = api.Client(self.registrar).ok("POST", "/v1/login", body)["token"]
        return api.Client(self.registrar, headers={"Authorization": f"Bearer {token}"})

    def session(self, name):
        made = self.carrier.ok("POST", "/v1/keys", {"name": f"{name}.1510", "scope": "change"})
        return self.sign_in(name=made["name"], secret=made["secret"])

    def begin(self, client, method, path, length, kind="application/json"):
        """A connection whose head is admitted, and whose body is due."""
        own = client.connect()
        self.addCleanup(own.close)
        own.request(
            method,
            path,
            None,
            {
                **client.headers,
                "Content-Type": kind,
                "Content-Length": length,
                "Expect": "100-continue",
            },
        )
        self.assertIn(b" 100 ", own.sock.recv(1000))
        return own

    def export(self):
        return self.carrier.call_once(
            "GET", f"/v1/numbers?prefix={OWN}", None, {"Accept": "text/csv"}
        ).status

    def test_every_route_checks_its_right(self):
        """An unknown parameter shows who gets as far as the parser."""
        clients = {
            "nobody": api.Client(self.registrar),
            "loopback": api.Client(self.registrar),
            "subscriber": self.sign_in(number=OWN, pin=PIN),
            **{
                scope: self.carrier_key(scope, "--scope", scope)
                for scope in ("read", "change", "port", "all")
            },
            **{role: self.key(f"a-{role}", role) for role in ("transfer", "reader", "authority")},
        }
        routes = re.findall(
            r'ROUTE\("(\w+)", "([^"]+)",\s+(?!ANYBODY)(\w+)',
            pathlib.Path(fixture.Options.top, "src/api/routes.def").read_text(),
        )
        self.assertGreater(len(routes), 60)
        for method, path, right in routes:
            admitted = ADMITTED[right.removesuffix("_OR_PIN")].split() + [
                "subscriber"
            ] * right.endswith("_OR_PIN")
            for who, client in clients.items():
                status = client.call_once(
                    method,
                    re.sub("{[^}]*}", "x", path) + "?unknown=1",
                    None,
                    {} if who == "loopback" else PROXIED,
                ).status
                refusal = 401 if who in ("nobody", "loopback") else 403
                self.assertIn(
                    status, (400, 404) if who in admitted else (refusal,), (method, path, who)
                )

    def test_a_pin_reveals_nothing_about_other_numbers(self):
        subscriber = self.sign_in(number=OWN, pin=PIN)
        lock = {"locks": {"port": True}}
        subscriber.ok("PATCH", "/v1/numbers?dry_run=true", {"numbers": [OWN], **lock})
        for number in OTHER, VACANT, "+1201666734*", OWN + "*":
            for call in (
                ("GET", f"/v1/numbers/{number}"),
                ("PATCH", f"/v1/numbers/{number}", {"number": number, "carrier": "1510"}),
                ("PATCH", "/v1/numbers", {"numbers": [OWN, number], **lock}),
                ("PATCH", "/v1/numbers", {"numbers": [f"{OWN}..+12015550109"], **lock}),
                ("POST", "/v1/port-codes", {"numbers": [number], "for": "1510"}),
                ("DELETE", f"/v1/port-codes/{number}"),
            ):
                self.assertEqual(
                    subscriber.call(*call).body.get("detail"),
                    "a PIN works only for its own number",
                    call,
                )

    def test_spellings_reveal_nothing_in_a_closed_registry(self):
        """Elsewhere, a number of an odd length can be named only if it exists."""
        self.operator.ok(
            "POST", "/v1/numbers?force=true", {"numbers": ["+130155501"], "carrier": "1510"}
        )
        subscriber = self.sign_in(number=OWN, pin=PIN)
        for number in "+130155501", "+130155502":
            subscriber.get(f"/v1/parse?text={number}")
            self.assertEqual(
                api.Client(self.registrar).refusal(
                    "POST", "/v1/login", {"number": number, "pin": "1"}
                ),
                (401, "pin-wrong"),
            )
        self.assertNotIn("count", subscriber.get("/v1/parse?text=+1201555*"))

    def upload_ends(self, thief, end):
        body = f"number,cnam\n{OTHER},STOLEN\n".encode()
        upload = self.begin(thief, "POST", "/v1/imports", len(body), "text/csv")
        upload.send(body[:5])
        self.assertEqual(self.export(), 429)
        end()
        fixture.until("the carrier's place for bulk work", lambda: self.export() == 200)
        upload.send(body[5:])
        self.assertEqual(upload.getresponse().status, 401)

    def test_revocation_ends_an_upload(self):
        self.upload_ends(
            self.carrier_key("revoked"), lambda: self.carrier.ok("DELETE", "/v1/keys/revoked.1510")
        )

    def test_rotation_ends_an_upload_but_gets_its_own_answer(self):
        client = self.carrier_key("rotated")
        self.upload_ends(
            client, lambda: client.ok("POST", "/v1/keys/rotate", {"names": ["rotated.1510"]})
        )

    def test_new_secrets_end_the_upload_of_a_session(self):
        self.upload_ends(
            self.session("renewed"), lambda: self.operator.ok("POST", "/v1/secrets/renew")
        )

    def test_sign_out_ends_an_upload_but_gets_its_own_answer(self):
        client = self.session("gone")
        self.upload_ends(client, lambda: client.ok("DELETE", "/v1/login"))

    def test_a_late_body_does_not_command_the_cluster(self):
        """No rule checks the key of this call."""
        body = b'{"name": "r1"}'
        call = self.begin(self.key("late", "authority"), "PUT", "/v1/leader", len(body))
        self.registrar.ctl("key", "revoke", "late")
        call.send(body)
        self.assertEqual(call.getresponse().status, 401)

    def test_a_late_body_needs_the_present_pin(self):
        number, body = "+12015550202", b'{"locks": {"port": true}}'
        self.carrier.ok("POST", "/v1/numbers", {"numbers": [number], "pin": PIN})
        call = self.begin(
            self.sign_in(number=number, pin=PIN), "PATCH", f"/v1/numbers/{number}", len(body)
        )
        self.carrier.ok("PATCH", f"/v1/numbers/{number}", {"pin": PIN[::-1]})
        call.send(body)
        self.assertEqual(call.getresponse().status, 401)

    def test_a_new_pin_ends_a_long_poll(self):
        number, began = "+12015550203", time.time()
        self.carrier.ok("POST", "/v1/numbers", {"numbers": [number], "pin": PIN})
        thief = self.sign_in(number=number, pin=PIN)
        own = thief.connect()
        self.addCleanup(own.close)
        own.request("GET", "/v1/events?type=released&order=oldest&wait=30", None, thief.headers)
        thief.get("/v1/events")
        self.carrier.ok("PATCH", f"/v1/numbers/{number}", {"pin": PIN[::-1]})
        self.assertEqual(own.getresponse().status, 401)
        self.assertLess(time.time(), began + 30)

    def test_expiry_ends_a_long_poll(self):
        began = time.time()
        made = self.carrier.ok(
            "POST",
            "/v1/keys",
            {
                "name": "brief.1510",
                "scope": "change",
                "expires": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(began + 4)),
            },
        )
        client = api.Client(self.registrar, f"brief.1510:{made['secret']}")
        self.assertEqual(
            client.call("GET", f"/v1/events?number={VACANT}&order=oldest&wait=30").status, 401
        )
        self.assertLess(time.time(), began + 30)

    def download_ends(self, name, method, path, body=None):
        """The answer must be longer than the buffers of the sockets."""
        thief = self.carrier_key(name)
        own = thief.connect()
        self.addCleanup(own.close)
        own.sock = socket.socket()
        own.sock.settimeout(fixture.PATIENCE)
        own.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1024)
        own.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 536)
        own.sock.connect((own.host, own.port))
        own.request(method, path, body, {**thief.headers, "Content-Type": "text/csv"})
        answer = own.getresponse()
        self.assertEqual((answer.status, self.export()), (200, 429))
        self.carrier.ok("DELETE", f"/v1/keys/{name}.1510")
        self.export()  # the registrar looks at the keys before it serves a call
        self.assertRaises((http.client.IncompleteRead, ConnectionError), answer.read)
        fixture.until("the carrier's place for bulk work", lambda: self.export() == 200)

    def test_revocation_cuts_off_a_list(self):
        self.carrier.ok(
            "POST",
            "/v1/imports",
            "number,cnam\n" + "".join(f"+1201777{i:04},NAME {i}\n" for i in range(5000)),
            {"Content-Type": "text/csv"},
        )
        self.download_ends("list", "GET", "/v1/records")

    def test_revocation_cuts_off_a_stream(self):
        self.download_ends(
            "stream", "POST", "/v1/imports?dry_run=true", "number\n" + ("x" * 80 + "\n") * 10000
        )
