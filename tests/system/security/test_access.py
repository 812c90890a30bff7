"""Who may use the API: sign-in, single sign-on and keys; and the routes of
pools and carriers. test_subscriber.py has the sign-in with a PIN."""

import csv
import http.client
import io
import json
import os
import pathlib
import socket
import unittest

import dns.message
import dns.query
import dns.rcode
import dns.tsig
import dns.update

from fixtures import api, fixture


class Access(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar(
            extra="proxy:\n  trusted: [127.0.0.1]\n  user-header: X-User\n"
        )
        cls.registrar.init()
        cls.registrar.start()
        cls.addClassCleanup(cls.registrar.stop)
        cls.operator = api.operator(cls.registrar)
        cls.anybody = api.Client(cls.registrar)
        cls.authority = cls.client(cls.add(cls.operator, "boss", role="authority"))
        cls.first, cls.second = (
            cls.client(cls.add(cls.operator, f"admin.{ocn}", ocn=ocn, scope="all"))
            for ocn in ("1510", "5678")
        )

    @staticmethod
    def add(maker, name, **members):
        return maker.ok("POST", "/v1/keys", {"name": name, **members})

    @classmethod
    def client(cls, key):
        return api.Client(cls.registrar, f"{key['name']}:{key['secret']}")

    def sign_in(self, key):
        return self.anybody.call(
            "POST", "/v1/login", {"name": key["name"], "secret": key["secret"]}
        )

    def who(self, headers):
        got = self.anybody.call("GET", "/v1/login", None, headers)
        return got.body.get("name", got.status)

    # --- sign-in

    def test_only_the_operator_may_omit_a_scope(self):
        """Nobody gets more or fewer rights than the maker of a key had in mind."""
        for maker in self.first, self.authority:
            self.assertEqual(
                maker.refusal("POST", "/v1/keys", {"name": "clerk.1510", "ocn": "1510"}),
                (400, "format"),
            )
        words = "key", "add", "clerk.1510", "--role", "carrier", "--ocn", "1510"
        key_file = pathlib.Path(self.registrar.directory, "maker.key")
        key_file.write_text(self.registrar.ctl("key", "add", "maker", "--role", "authority").stdout)
        self.assertIn(
            "--scope: which rights", self.registrar.remote(key_file, *words, expect=1).stderr
        )
        self.assertIn('"scope": "all"', self.registrar.ctl(*words, "--json").stdout)
        self.assertEqual(self.add(self.operator, "other.1510", ocn="1510")["scope"], "all")
        for name in "clerk.1510", "other.1510", "maker":
            self.registrar.ctl("key", "revoke", name)

    def test_token_ends_with_its_key(self):
        key = self.add(self.first, "jo.1510", scope="change")
        for end in (
            ("POST", "/v1/keys/rotate", {"names": ["jo.1510"]}),
            ("DELETE", "/v1/keys/jo.1510"),
        ):
            login = self.sign_in(key).body
            bearer = {"Authorization": "Bearer " + login.pop("token")}
            self.assertEqual(
                login, {"role": "carrier", "name": "jo.1510", "ocn": "1510", "scope": "change"}
            )
            self.assertIn("token", self.anybody.get("/v1/login", bearer))
            ended = self.first.ok(*end)
            self.assertEqual(self.who(bearer), 401)
            self.assertEqual(self.sign_in(key).status, 401)
            key = ended.get("items", [key])[0]
        self.add(self.first, "jo.1510", scope="change")
        self.assertEqual(self.who(bearer), 401)

    def test_wrong_credentials(self):
        """They are refused also at a public route, and no browser asks for a
        password."""
        for headers in (
            {"Authorization": "Bearer AAAA"},
            {"Cookie": "e164=x"},
            {"X-User": "nobody"},
        ):
            got = self.anybody.call(
                "GET", "/v1/pools", None, {**headers, "Sec-Fetch-Site": "same-origin"}
            )
            self.assertEqual(got.status, 401)
            self.assertNotIn("Basic", got.headers["WWW-Authenticate"])
        for body in ({}, {"name": "boss"}, {"name": "boss", "pin": "1"}):
            self.assertEqual(self.anybody.refusal("POST", "/v1/login", body)[0], 400)

    def test_cookie_and_single_sign_on_only_from_the_own_origin(self):
        field = self.sign_in(
            self.add(self.authority, "al.1510", ocn="1510", scope="change", user="al@example.org")
        ).headers["Set-Cookie"]
        self.assertRegex(field, "HttpOnly; SameSite=Strict; Secure")
        cookie, user = {"Cookie": field.split(";")[0]}, {"X-User": "al@example.org"}
        for proof in (cookie, user):
            for own in ({}, {"Origin": self.registrar.url}, {"Sec-Fetch-Site": "same-origin"}):
                self.assertEqual(self.who({**proof, **own}), "al.1510")
            for other in (
                {"Origin": "http://127.0.0.1:1"},
                {"Origin": "null"},
                {"Sec-Fetch-Site": "same-site"},
            ):
                self.assertEqual(self.who({**proof, **other}), 401)
            self.assertNotIn("token", self.anybody.get("/v1/login", proof))
        self.assertIn(
            "Max-Age=0",
            self.anybody.call("DELETE", "/v1/login", None, cookie).headers["Set-Cookie"],
        )
        self.assertEqual(
            self.authority.refusal(
                "POST", "/v1/keys", {"name": "al.5678", "user": "al@example.org"}
            ),
            (409, "key-exists"),
        )

    def test_carrier_names_users_of_its_own_domain(self):
        admin = self.client(
            self.add(self.authority, "it.5678", ocn="5678", scope="all", user="it@b.example")
        )
        for maker, user in (
            (self.second, "x@b.example"),
            (admin, "x@a.example"),
            (admin, "x@ab.example"),
            (admin, "b.example"),
        ):
            self.assertEqual(
                maker.refusal(
                    "POST", "/v1/keys", {"name": "x.5678", "user": user, "scope": "change"}
                )[0],
                403,
                user,
            )
        self.add(admin, "x.5678", user="x@b.example", scope="change")

    def test_only_the_authority_sets_its_profile_and_no_script(self):
        path = "/v1/authority"
        logo = {"logo": "data:image/png;base64,iVBORw0KGg".ljust(16000, "A")}
        self.authority.ok("PATCH", path, {"name": "Ämt", **logo})
        self.assertEqual(self.authority.ok("PATCH", path, {"name": None}), logo)
        self.authority.ok("PATCH", path + "?dry_run=true", {"logo": None})
        self.assertEqual(self.first.refusal("PATCH", path, {"name": "X"})[0], 403)
        for body in (
            {"logo": logo["logo"] + "A"},
            {"name": ""},
            {"name": 1},
            {"logo": "data:image/svg+xml;base64,PHN2Zy8+"},
            {"help_url": "javascript:alert(1)"},
        ):
            self.assertEqual(self.authority.refusal("PATCH", path, body)[0], 422)
        self.assertEqual(self.anybody.get(path), logo)

    def test_a_rebound_name_is_not_local(self):
        """A web page can make its own name lead to loopback."""
        for host, status in (
            ("localhost:1", 200),
            ("[::1]:1", 200),
            ("127.0.0.1", 200),
            ("evil.example:1", 401),
            ("127.0.0.1.evil.example", 401),
            ("local", 401),
        ):
            self.assertEqual(
                self.anybody.call("GET", "/v1/status", None, {"Host": host}).status, status, host
            )

    # --- who is trusted

    def by_dns(self, key, message):
        if key:
            message.use_tsig(dns.tsig.Key(key["name"], key["secret"]))
        return dns.query.tcp(message, fixture.LOOPBACK, fixture.PATIENCE, self.registrar.port)

    def test_only_the_control_socket_is_the_operator(self):
        found = os.stat(os.path.join(self.registrar.directory, "control.sock"))
        self.assertEqual((found.st_mode & 0o777, found.st_uid), (0o600, os.getuid()))
        for client, status in ((self.anybody, 401), (self.authority, 403)):
            self.assertEqual(
                client.call("POST", "/v1/members", {"name": "spy"}, {"E164-Person": "root"}).status,
                status,
            )

    def test_only_a_trusted_proxy_names_a_person(self):
        self.add(self.authority, "eve.1510", ocn="1510", user="eve@example.org", scope="change")
        forged = {"X-User": "eve@example.org", "X-Forwarded-For": "127.0.0.1"}
        outsider = api.Client(
            None,
            None,
            forged,
            lambda: http.client.HTTPConnection(
                fixture.LOOPBACK, self.registrar.http_port, source_address=("127.0.0.9", 0)
            ),
        )
        self.assertEqual(outsider.call("GET", "/v1/login").status, 401)
        self.assertEqual(self.who(forged), "eve.1510")
        for user in ("", "boss", "eve", "eve.1510"):
            self.assertEqual(self.who({"X-User": user}), 401)

    def test_a_person_without_a_key_gets_one_from_the_administrator(self):
        person = {"X-User": "new@example.org"}
        got = self.anybody.call("GET", "/v1/login", None, person)
        self.assertIn("ask your administrator for one", got.body["detail"])
        self.add(self.authority, "newcomer.1510", ocn="1510", scope="read", user="new@example.org")
        self.assertEqual(self.who(person), "newcomer.1510")

    def test_no_query_returns_private_records(self):
        for key in (None, self.add(self.authority, "nosy", role="authority")):
            for name in ("boss._key._registry", "r1._registrar._registry"):
                for kind in ("ANY", "TYPE65280", "TYPE65281"):
                    query = dns.message.make_query(f"{name}.{fixture.ZONE}", kind)
                    self.assertEqual(self.by_dns(key, query).answer, [])

    def test_limited_keys_gain_nothing_by_update(self):
        """A key's scope reaches the rules, whose full table is in test_permissions.c. The last key
        of each row shows that the update itself is valid."""
        self.authority.ok(
            "POST", "/v1/numbers", {"numbers": ["+494044*"], "carrier": "1510", "digits": "9"}
        )
        self.authority.ok("POST", "/v1/numbers", {"numbers": ["+4940333"], "carrier": "1510"})
        self.authority.ok("PATCH", "/v1/numbers/+4940333", {"locks": {"port": True}})
        keys = {
            role: self.add(self.authority, f"only-{role}", role=role)
            for role in ("transfer", "reader")
        }
        keys.update(
            {
                scope: self.add(self.first, f"{scope}.1510", scope=scope)
                for scope in ("read", "change", "port", "all")
            }
        )
        for needed, verb, name, *rest in (
            ("port", "add", "_pin.3.3.3.0.4.9.4", 0, "TXT", "7391826450"),
            ("all", "delete", "3.3.3.0.4.9.4", "TXT", "lock=port"),
            ("port", "add", "_code.3.3.3.0.4.9.4", 60, "TXT", "5678:ABCDEFGH12345678"),
            ("change", "add", "1510._route.4.4.0.4.9.4", 60, "TXT", "cnam=TABLE"),
            ("all", "add", "3.3.3.0.4.9.4", 60, "TXT", "status=released"),
            (
                "all",
                "add",
                "new.1510._key.1510._ocn",
                0,
                "TXT",
                "hmac-sha256:" + keys["all"]["secret"],
            ),
            ("all", "delete", "new.1510._key.1510._ocn"),
        ):
            for kind in list(keys)[: list(keys).index(needed) + 1]:
                update = dns.update.UpdateMessage(fixture.ZONE)
                getattr(update, verb)(name, *rest)
                answer = self.by_dns(keys[kind], update)
                with self.subTest(kind=kind, name=name, rest=rest):
                    self.assertEqual(
                        answer.rcode(), dns.rcode.NOERROR if kind == needed else dns.rcode.REFUSED
                    )

    # --- long polls

    def polls(self, authorization, count):
        """Connections from another address that wait for the next event."""
        slot = self.operator.call("GET", "/v1/events").headers["E164-Slot"]
        for _ in range(count):
            one = socket.create_connection(
                (fixture.LOOPBACK, self.registrar.http_port), fixture.PATIENCE, ("127.0.9.1", 0)
            )
            self.addCleanup(one.close)
            one.sendall(
                f"GET /v1/events?wait=60&cursor={int(slot) + 1}-0 "
                f"HTTP/1.1\r\nHost: a\r\nAuthorization: {authorization}\r\n"
                "\r\n".encode()
            )
        return one

    def test_long_poll_ends_with_its_key(self):
        key = self.add(self.first, "stolen.1510", scope="change")
        waiting = self.polls(api.basic(f"{key['name']}:{key['secret']}"), 1)
        self.client(key).get("/v1/events")  # by now the other call waits
        self.first.ok("DELETE", "/v1/keys/stolen.1510")
        self.assertEqual(waiting.recv(12), b"HTTP/1.1 401")

    def test_reader_and_subscriber_keep_nobody_out(self):
        self.authority.ok(
            "POST",
            "/v1/numbers",
            {"numbers": ["+4930123", "+4930124"], "carrier": "1510", "pin": "7391826450"},
        )
        bad, good = (
            "Bearer "
            + self.anybody.ok("POST", "/v1/login", {"number": number, "pin": "7391826450"})["token"]
            for number in ("+4930123", "+4930124")
        )
        key = self.add(self.authority, "greedy", role="reader")
        reader = api.basic(f"{key['name']}:{key['secret']}")
        self.polls(bad, 350)
        fixture.until(
            "the reader's quota",
            lambda: self.polls(reader, 50)
            and self.client(key).call("GET", "/v1/login").status == 429,
        )
        self.anybody.get("/v1/login", {"Authorization": good})
        self.authority.ok("DELETE", "/v1/keys/greedy")
        self.authority.ok("PATCH", "/v1/numbers/+4930123", {"pin": None})

    # --- keys

    def test_key_has_no_more_than_its_maker(self):
        made = self.add(self.first, "temp.1510", scope="all", expires="2099-01-01T12:30:00+02:00")
        temp = self.client(made)
        child = self.add(temp, "child.1510", scope="change")
        self.assertEqual(
            (child["expires"], child["created_by"]), ("2099-01-01T10:30:00Z", "temp.1510")
        )
        clerk = {"scope": "change"}
        for maker, members in (
            (temp, clerk | {"expires": "2099-01-02T00:00:00Z"}),
            (temp, clerk | {"ocn": "5678"}),
            (temp, {"role": "reader"}),
            (temp, clerk | {"name": "elsewhere"}),
            (self.client(child), clerk),
        ):
            self.assertEqual(
                maker.refusal("POST", "/v1/keys", {"name": "more.1510", **members})[0], 403, members
            )
        for members in (
            {"name": "a..b"},
            {"name": "a." * 120},
            {"role": "king"},
            {"ocn": "abcd"},
            {"scope": "most"},
            {"user": "u" * 300},
            {"expires": "soon"},
            {"algorithm": "hmac-sha1"},
        ):
            self.assertEqual(
                temp.refusal(
                    "POST", "/v1/keys", {"name": "more.1510", "scope": "change", **members}
                )[0],
                422,
                members,
            )
        self.assertEqual(temp.refusal("DELETE", "/v1/keys/admin.1510")[0], 403)
        self.assertEqual(self.second.refusal("DELETE", "/v1/keys/temp.1510")[0], 404)
        for query in ("?dry_run=true", ""):
            self.assertEqual(
                self.first.ok("DELETE", "/v1/keys/temp.1510" + query),
                {"revoked": ["temp.1510", "child.1510"]},
            )

    def test_repeats_have_the_first_answer(self):
        for call in (
            ("POST", "/v1/keys", {"name": "twice.1510", "scope": "all"}),
            ("POST", "/v1/keys/rotate", {"names": ["twice.1510"]}),
            ("DELETE", "/v1/keys/twice.1510", None),
        ):
            first, again = (self.first.ok(*call, {"Idempotency-Key": call[1]}) for _ in range(2))
            self.assertEqual(first, again)
            if "items" in again:
                self.add(self.client(again["items"][0]), "heir.1510", scope="change")
        self.assertEqual(again, {"revoked": ["twice.1510", "heir.1510"]})

    def test_a_filter_shows_no_keys_of_another_carrier(self):
        self.assertEqual(
            [
                {key["ocn"] for key in client.get("/v1/keys?carrier=1510")["items"]}
                for client in (self.authority, self.first, self.second)
            ],
            [{"1510"}, {"1510"}, set()],
        )

    def test_keys_of_the_authority(self):
        """A carrier's key outlives its maker; a reader's does not."""
        deputy = self.client(self.add(self.authority, "deputy"))
        reader = self.client(self.add(deputy, "audit", role="reader"))
        carrier = self.client(self.add(deputy, "first.7777", ocn="7777", scope="change"))
        transfer = self.client(self.add(self.authority, "ns2", role="transfer"))
        self.assertEqual(reader.get("/v1/login")["role"], "reader")
        self.assertEqual(transfer.refusal("GET", "/v1/keys")[0], 403)
        names = [key["name"] for key in reader.get("/v1/keys")["items"]]
        self.assertIn("admin.5678", names)
        page = reader.get("/v1/keys?limit=2")
        self.assertEqual(
            [
                key["name"]
                for key in page["items"] + reader.get("/v1/keys?cursor=" + page["next"])["items"]
            ],
            names,
        )
        self.assertEqual(
            self.authority.ok("DELETE", "/v1/keys/deputy"), {"revoked": ["deputy", "audit"]}
        )
        self.assertEqual([key["name"] for key in carrier.get("/v1/keys")["items"]], ["first.7777"])

    # --- pools and carriers

    def test_pools(self):
        patch = lambda prefix, body: self.authority.ok("PATCH", f"/v1/pools/{prefix}", body)
        outer = patch("+1201", {"digits": "11", "aging_days": 90, "locality": 'New "Jersey"'})
        self.assertEqual(
            outer,
            {
                "prefix": "+1201",
                "open": True,
                "digits": "11",
                "block_digits": 7,
                "aging_days": 90,
                "locality": 'New "Jersey"',
                "example": "+1 201 222 2222",
            },
        )
        patch("+12015", {"open": False, "aging_days": 1})
        inner = {
            **outer,
            "prefix": "+12015",
            "open": False,
            "block_digits": 8,
            "example": "+1 201 522 2222",
        }
        self.assertEqual(patch("+12015", {"aging_days": None, "block_digits": 8}), inner)
        patch("+12015?dry_run=true", {"open": True})
        self.assertEqual(self.anybody.get("/v1/pools?limit=1"), {"items": [outer], "next": "+1201"})
        self.assertEqual(self.anybody.get("/v1/pools?cursor=+1201"), {"items": [inner]})
        self.assertEqual(
            list(csv.reader(io.StringIO(self.anybody.get("/v1/pools", {"Accept": "text/csv"}))))[1],
            ["'+1201", "true", "11", "7", "90", 'New "Jersey"', "", "", "", ""],
        )
        for client, body, status in (
            (self.first, {}, 403),
            (self.authority, {"open": False}, 404),
            (self.authority, {"digits": 11}, 400),
            (self.authority, {"digits": "99"}, 422),
        ):
            self.assertEqual(client.refusal("PATCH", "/v1/pools/+49", body)[0], status)

    def test_carriers(self):
        path = "/v1/carriers/5678"
        self.registrar.ctl(
            "carrier",
            "set",
            "5678",
            "contact=old@example.org",
            "website=https://old.example",
            "pin_attempts_per_day=7",
            "name=Next",
        )
        own = {
            "name": "Next",
            "contact": ["a@example.org", "b@example.org"],
            "website": "https://next.example",
        }
        self.second.ok("PATCH", path, own)
        self.assertEqual(
            self.anybody.get(path),
            {"ocn": "5678", "frozen": False, "pin_attempts_per_day": 7, "certificates": [], **own},
        )
        for client, body in (
            (self.first, own),
            (self.second, {"pin_attempts_per_day": None}),
            (self.second, {"frozen": False}),
        ):
            self.assertEqual(client.refusal("PATCH", path, body)[0], 403)
        for frozen, status in (("yes", 409), ("no", 200)):
            self.registrar.ctl("carrier", "set", "5678", f"frozen={frozen}")
            self.assertEqual(self.second.call("PATCH", path, own).status, status)
        self.assertEqual(self.anybody.refusal("GET", "/v1/carriers/ABCD")[0], 404)
        self.authority.ok("POST", "/v1/carriers/ABCD", {})
        self.assertEqual(
            json.loads(self.registrar.ctl("carrier", "show", "ABCD", "--json").stdout)["name"],
            "ABCD",
        )
        self.assertRegex(
            self.registrar.remote(None, "carrier", "list").stdout,
            "5678 +Next +a@example.org,b@example.org",
        )
