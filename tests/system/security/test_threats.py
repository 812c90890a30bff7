"""Attacks on promises of doc/concepts/security.md and doc/reference/attacks.md that
span several parts of the registrar. tests/gate/promises.map pairs the promises
with their tests."""

import base64
import concurrent.futures
import pathlib
import re
import socket
import ssl
import time

import dns.message

from fixtures import api, fixture, journals, peer_fixture, update_fixture as uf
from nameserver import test_transfer
from porting import test_subscriber
from updates import test_keys
from porting.test_subscriber import WRONG, name


@fixture.slow
class Threats(test_subscriber.Subscribers):
    @classmethod
    def conf(cls):
        cls.peer_port = fixture.free_port()
        return f"  peer: {fixture.LOOPBACK}@{cls.peer_port}\n"

    def shown(self, number):
        return api.operator(self.registrar).get(f"/v1/numbers/{number}")

    def test_a_disguised_replay_changes_nothing(self):
        """The signature covers neither the id, nor the case of the key's name,
        nor its own length. The second message changed nothing at first."""
        number, _ = self.allocate()
        captured = []
        for i, cnam in enumerate(("OLD", "OLD", "NEW")):
            made = uf.message(self.keys["1510"])
            uf.renumber(made, i)
            made.add(name(number), 300, "TXT", f"cnam={cnam}")
            captured.append(made.to_wire())
            uf.exchange(self.registrar.address, captured[-1])
        for data in captured[:2]:
            for replay in (
                data,
                b"id" + data[2:],
                test_keys.Signed.cut(data, 16),
                data.replace(b"\5admin", b"\5ADMIN"),
            ):
                answer = uf.exchange(self.registrar.address, replay, "tcp")
                self.assertEqual(answer[3] & 15, 0)
                self.assertEqual(self.shown(number)["cnam"], "NEW")

    def test_an_overheard_code_is_useless(self):
        """It is no PIN, and no proof for anybody but the gaining carrier."""
        number, _ = self.allocate()
        code = self.new_code(number)
        thief = uf.Key.of_file(self.add_key("admin.6660", "6660"))
        self.assertEqual(self.sign_in(number, code).status, 401)
        for key in None, thief:
            for ocn in "5678", "6660":
                for text in code, f"5678:{code}":
                    made = uf.message(key)
                    made.present(f"_code.{name(number)}", "TXT", text)
                    made.add(name(number), 300, "TXT", f"ocn={ocn}")
                    self.assertIn(self.send(made).rcode, ("REFUSED", "NXRRSET"))
                self.assertIn(
                    api.Client(self.registrar, key)
                    .call("POST", "/v1/ports", {"numbers": [number], "code": code, "to": ocn})
                    .status,
                    (401, 403, 429),
                )
        self.assertEqual(self.shown(number)["carrier"]["ocn"], "1510")
        self.assertEqual(self.port(number, code), 201)

    def test_a_crash_forgives_no_guesses(self):
        """Neither does a dry run, another key of the carrier, or a change
        between the API and UPDATE."""
        number, pin = self.allocate()
        first, second = (uf.Key.of_file(self.add_key(f"{one}.6661", "6661")) for one in "ab")

        def guess(text):
            made = uf.message(second)
            made.present(f"_pin.{name(number)}", "TXT", text)
            return self.send(made).rcode

        for i in range(3):
            self.assertEqual(
                api.Client(self.registrar, first).refusal(
                    "POST", "/v1/ports?dry_run=true", {"numbers": [number], "pin": f"{WRONG}{i}"}
                ),
                (403, "pin-wrong"),
            )
        self.registrar.kill()
        self.registrar.start().hurry_hasher()
        self.assertEqual(
            [guess(text) for text in ("guess-1", "guess-2", "guess-3", pin)],
            ["NXRRSET"] * 3 + ["REFUSED"],
        )
        self.carrier("5678").ok("POST", "/v1/ports", {"numbers": [number], "pin": pin})

    def test_a_botnet_gets_ten_guesses_a_second(self):
        """Each guess comes from a new network. Meanwhile a carrier ports with
        a PIN. A slow machine only lowers the rate."""
        number, pin = self.allocate()
        began = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(40) as bots:
            answers = bots.map(
                lambda i: self.anonymous(f"127.66.{i}.1")
                .call_once("POST", "/v1/login", {"number": number, "pin": WRONG})
                .status,
                range(40),
            )
            port = bots.submit(
                self.carrier("5678").call_once,
                "POST",
                "/v1/ports",
                {"numbers": [number], "pin": pin},
            )
            checked = list(answers).count(401)
            self.assertLessEqual(checked, 2 + 10 * (time.monotonic() - began))
        self.assertEqual(port.result().status, 201)

    def test_a_guessed_idempotency_key_reveals_no_secret(self):
        """Not even to another key of the same carrier."""
        number, _ = self.allocate()
        other = api.Client(self.registrar, uf.Key.of_file(self.add_key("other.1510", "1510")))
        for member, *call in (
            ("pins", "PATCH", f"/v1/numbers/{number}", {"pin": "random"}),
            ("code", "POST", "/v1/port-codes", {"numbers": [number], "for": "5678"}),
        ):
            own, guessed = (
                client.ok(*call, {"Idempotency-Key": member})[member]
                for client in (self.carrier(), other)
            )
            self.assertNotEqual(own, guessed)

    def test_no_secret_is_written_down(self):
        """Secrets arrive by each channel, in accepted and in refused requests.
        None is in a file, the log, the history or a zone transfer."""
        number, pin = self.allocate()
        path, carrier = f"/v1/numbers/{number}", self.carrier()
        made_key = carrier.ok("POST", "/v1/keys", {"name": "new.1510", "scope": "change"})["secret"]
        rotated = carrier.ok("POST", "/v1/keys/rotate", {"names": ["new.1510"]})
        sent_key = base64.b64encode(b"a key that came by DNS UPDATE...").decode()
        keys = made_key, rotated["items"][0]["secret"], sent_key, self.keys["1510"].secret
        code = self.new_code(number)
        secrets = [
            "PLANTED",
            pin,
            code,
            code.replace("-", ""),
            *keys,
            self.sign_in(number, pin).body["token"],
        ]
        for key in None, self.keys["5678"], self.keys["1510"]:
            for owner, text in (
                (f"_pin.{name(number)}", "PLANTED-4938217"),
                (f"_code.{name(number)}", "5678:PLANTED-PORT-CODE"),
                ("sent.1510._key.1510._ocn", f"hmac-sha256:{sent_key}"),
            ):
                for quoted in f'"{text} !"', f'"{text}" "x"', f'"{text}"':
                    proof, change = uf.message(key), uf.message(key)
                    proof.present(owner, "TXT", quoted)
                    change.add(owner, 3600, "TXT", quoted)
                    self.send(proof)
                    answer = self.send(change)
                self.assertEqual(answer.rcode == "NOERROR", key is self.keys["1510"], answer)
        for text in "PLANTED 7730", "PLANTED-7730":
            self.sign_in(number, text)
            api.Client(self.registrar, f"admin.1510:{text}").call("GET", path)
            carrier.call("PATCH", path, f'{{"pin": {text}}}')
            carrier.call("PATCH", path, f'{{"pin": "{text}')
            carrier.call("PATCH", path, {"pin": text})
            for member in "pin", "code":
                self.carrier("5678").call(
                    "POST", "/v1/ports", {"numbers": [number], member: text + "x"}
                )
        carrier.call("POST", f"/v1/ports?pin={pin}", {"numbers": [number]})
        api.Client(self.registrar, f"{made_key}:").call("GET", path)
        api.Client(self.registrar).call(
            "POST", "/v1/login", {"name": made_key, "secret": "new.1510"}
        )
        self.change(number, {"cnam": "VISIBLE"})
        self.assertEqual(self.port(number, "PLANTED-PORT-CODE"), 201)

        places = {
            kind: test_transfer.stream(
                self.registrar.address, test_transfer.query(uf.authority(self.registrar), kind, 1)
            )
            for kind in ("AXFR", "IXFR")
        }
        places["history"] = repr(api.operator(self.registrar).get("/v1/events?limit=1000")).encode()
        self.registrar.stop()
        self.addCleanup(lambda: self.registrar.start().hurry_hasher())
        places["journal"] = b"".join(journals.read(self.registrar.state).values())
        for file in pathlib.Path(self.registrar.log), *pathlib.Path(self.registrar.state).rglob(
            "*"
        ):
            if file.is_file() and file.name != "ballast":
                places[str(file)] = file.read_bytes().rstrip(b"\0")
        for place in "AXFR", "IXFR", "journal":
            self.assertIn(b"VISIBLE", places[place])
        self.assertEqual(
            [
                (place, secret)
                for place, data in places.items()
                for secret in (*map(str.encode, secrets), *map(base64.b64decode, keys))
                if secret in data
            ],
            [],
        )

    def test_nothing_private_is_public(self):
        """Whois data, a PIN, a port code and their events change no answer to
        a client without a key: neither of a route nor of DNS, NSEC included."""
        number = "12015940001"
        self.carrier().ok("POST", "/v1/numbers", {"numbers": [number]})
        self.registrar.ctl("dnssec", "enable")
        remote = api.Client(self.registrar, headers={"Host": "registry.example"})

        def look():
            seen = {}
            for template, operations in api.contract()["paths"].items():
                if "get" in operations and "openapi" not in template:
                    path = re.sub(
                        "{[^}]*}",
                        name(number)[:-1]
                        if "rdap" in template
                        else number
                        if "{number" in template
                        else "1510",
                        template,
                    )
                    for query in "", f"?number={number}", "?prefix=1201594":
                        seen[path + query] = remote.call_once("GET", path + query)[:2]
            for owner in (
                name(number),
                name(number, "w"),
                name(number[:-1], "w"),
                f"_pin.{name(number)}",
                f"_code.{name(number)}",
                f"{number}._pin._registry.{fixture.ZONE}.",
                f"v.{fixture.ZONE}.",
            ):
                for rrtype in "TXT", "ANY", "NSEC", "TYPE65280":
                    got = self.ask(dns.message.make_query(owner, rrtype, want_dnssec=True))
                    seen[owner, rrtype] = got.rcode, got.message.answer, got.message.authority
            return seen

        before = look()
        self.assertEqual(before[f"/v1/numbers/{number}"][0], 200)
        self.change(number, {"assignee": "Jo", "pin": "random"})
        self.new_code(number)
        self.assertEqual(
            {what: (before[what], got) for what, got in look().items() if got != before[what]}, {}
        )

    def test_registrars_refuse_old_tls(self):
        """Even from a client that has a registrar's key."""

        def shake(version):
            context = peer_fixture.tls_context(self.registrar, ssl.PROTOCOL_TLS_CLIENT)
            context.minimum_version = context.maximum_version = version
            context.wrap_socket(
                socket.create_connection((fixture.LOOPBACK, self.peer_port), fixture.PATIENCE)
            ).close()

        shake(ssl.TLSVersion.TLSv1_3)
        self.assertRaises((ssl.SSLError, ConnectionError), shake, ssl.TLSVersion.TLSv1_2)

    def test_a_hoard_is_undone_after_the_revocation(self):
        """Even a number that the hoarder has locked as its subscriber."""
        hoarder = api.Client(self.registrar, uf.Key.of_file(self.add_key("admin.6662", "6662")))
        self.assertGreaterEqual(
            hoarder.call("POST", "/v1/numbers", {"numbers": ["12017*"]}).status, 400
        )
        hoard = ["12017000*", "12017001*", "12017002000"]
        for one in hoard:
            hoarder.ok("POST", "/v1/numbers", {"numbers": [one]})
        pin = hoarder.ok("PATCH", "/v1/numbers/12017000001", {"pin": "random"})["pins"]
        self.my("12017000001", *pin.values(), "--lock")
        self.registrar.ctl("key", "revoke", "admin.6662")
        self.registrar.restore("admin.6662", "1h", "+12017*", "--force")
        for one in hoard:
            self.carrier().ok("POST", "/v1/numbers", {"numbers": [one]})
        self.assertEqual(self.shown("12017000001")["carrier"]["ocn"], "1510")
