"""STIR certificates: which ones the registry accepts, and which may sign."""

import hashlib
import ssl
import unittest

from fixtures import api, fixture, update_fixture
from fixtures.certificate_fixture import DAY, OTHER_KEYS, make, record

JUNK = ssl.DER_cert_to_PEM_cert(bytes(range(100)))
INVALID = (422, "invalid-value")


def values(pem):
    return {"certificate": pem}


class Certificates(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        registrar.ctl("pool", "open", "+1201", "--digits", "11-13")
        cls.api, cls.pem = {}, {}
        for ocn in ("1510", "5678", "OLD", "ROLL", "151A"):
            cls.api[ocn] = api.Client(
                registrar,
                registrar.ctl("key", "add", f"api.{ocn}", "--role", "carrier", "--ocn", ocn).stdout,
            )
            cls.pem[ocn] = make(ocn)
            cls.api[ocn].ok("PATCH", f"/v1/carriers/{ocn}", {"certificates": [cls.pem[ocn]]})
        cls.first, cls.operator = cls.api["1510"], api.operator(registrar)
        cls.public = api.Client(registrar)

    def allocate(self, number, pem=None, ocn="1510"):
        self.api[ocn].ok("POST", "/v1/numbers", {"numbers": [number], **values(pem)})

    def signers(self, number):
        return self.public.get(f"/v1/numbers/{number}/certificates")

    def max_age(self, number):
        got = self.public.call("GET", f"/v1/numbers/{number}/certificates")
        return int(got.headers["Cache-Control"].removeprefix("max-age="))

    def add(self, name, data):
        update = update_fixture.message(update_fixture.authority(self.registrar), fixture.ZONE)
        update.add(name, 300, "CERT", data)
        return update_fixture.send(self.registrar.address, update).rcode

    def load(self, text, *words, form="csv", expect=0):
        done = self.registrar.ctl(
            "import", "-", "--format", form, *words, input=text, expect=expect
        )
        return done.stdout + done.stderr

    def test_every_channel_refuses_the_same(self):
        number, name = "+12015550110", "0.1.1.0.5.5.5.1.0.2.1"
        self.allocate(number)
        padded = ssl.DER_cert_to_PEM_cert(ssl.PEM_cert_to_DER_cert(make(number)) + b"key")
        for reason, pems in {
            "not an X.509": [JUNK, padded],
            "P-256": [make(number, key=key) for key in OTHER_KEYS],
            "has expired": [make(number, end=-60)],
            "no valid TNAuthList": [
                make(),
                make(b""),
                make(b"\x80\x041510"),
                make(number, b"\xa2\x7f\x16"),
                make((number, 0)),
                make((number, 255)),
                make("+" + "1" * 16),
            ],
            "names neither": [
                make(
                    "5678",
                    "151",
                    number[:-1],
                    "+0" + number[1:],
                    ("+12015550100", 10),
                    ("+12015550111", 10),
                )
            ],
        }.items():
            for pem in pems:
                self.assertIn(
                    reason, str(self.first.call("PATCH", f"/v1/numbers/{number}", values(pem)).body)
                )
                self.assertEqual(self.add(name, record(pem)), "REFUSED")
            self.assertIn(
                reason,
                self.load(
                    f"number,ocn,certificate\n+12015590000,1510,{' '.join(pems[0].split())}\n",
                    "--dry-run",
                    expect=1,
                ),
            )
        for kind in ("PGP", "IPKIX"):
            self.assertEqual(self.add(name, record(make(number), kind)), "REFUSED")
        self.assertIn(
            "not an X.509",
            self.load(f"{name} 300 CERT {record(JUNK)}\n", "--force", form="zone", expect=1),
        )

    def test_a_number_shows_its_own(self):
        number = "+12015550209"
        pem = make("X", "+1202", ("+12015550200", 10))
        self.allocate(number, pem)
        shown = self.first.get(f"/v1/numbers/{number}")
        (one,) = shown["certificates"]
        self.assertEqual(
            (one["subject"], one["pem"], one["fingerprint"], one["scope"]),
            (
                "CN=SHAKEN",
                pem,
                hashlib.sha256(ssl.PEM_cert_to_DER_cert(pem)).hexdigest(),
                [{"carrier": "X"}, {"number": "+1202"}, {"number": "+12015550200", "count": 10}],
            ),
        )
        self.first.ok("PATCH", f"/v1/numbers/{number}", shown)
        self.assertEqual(self.signers(number), pem + self.pem["1510"])
        self.assertEqual(self.signers(number + "1"), self.pem["1510"])
        self.first.ok(
            "PATCH",
            f"/v1/numbers/{number}?ttl=30",
            {"certificate": "https://a.example/c", "route": "sip:a@a.example"},
        )
        self.assertEqual((self.signers(number), self.max_age(number)), (self.pem["1510"], 30))

    def test_signers_follow_the_holder(self):
        number, pem = "+12015560001", make(("+12015560000", 3))
        self.allocate("+12015560*", pem)
        self.allocate(number)
        self.assertEqual(
            self.first.refusal(
                "PATCH", "/v1/numbers/+12015560*", values(make("+12015559999", "+12015561000"))
            ),
            INVALID,
        )
        self.assertEqual(self.signers(number), pem + self.pem["1510"])
        self.assertEqual(self.signers("+12015560003"), self.pem["1510"])
        self.registrar.ctl("port", number, "--from", "1510", "--to", "5678")
        self.assertEqual(self.signers(number), self.pem["5678"])
        self.operator.ok(
            "POST", "/v1/transfers", {"numbers": ["+12015560*"], "from": "1510", "to": "5678"}
        )
        self.assertEqual(self.signers("+12015560002"), self.pem["5678"])
        self.assertEqual(self.signers("+4930123456"), "")

    def test_a_port_is_judged_by_the_new_holder(self):
        number, new = "+12015550301", make("5678", "X")
        self.allocate(number, make(number))
        code = self.first.ok("POST", "/v1/port-codes", {"numbers": [number], "for": "5678"})
        order = {"numbers": [number], "code": code["code"]}
        second = self.api["5678"]
        self.assertEqual(
            second.refusal("POST", "/v1/ports", {**order, "set": values(make("1510"))}), INVALID
        )
        second.ok("POST", "/v1/ports", {**order, "set": values(new)})
        self.assertEqual(self.signers(number), new + self.pem["5678"])
        second.ok("POST", "/v1/numbers/release", {"numbers": [number]})
        self.assertEqual((self.signers(number), self.max_age(number)), ("", 0))

    def test_a_move_cannot_keep_the_old_holders(self):
        for name, number in (("+12015550701",) * 2, ("+12015570*", "+12015570001")):
            pem = make(number, "5678")
            self.allocate(name, pem)
            rows = self.registrar.ctl("export", name).stdout.replace(",1510", ",5678")
            self.assertIn("previous holder", self.load(rows, "--take-over", expect=1))
            self.assertIn(
                "previous holder",
                str(
                    self.operator.call(
                        "POST",
                        "/v1/ports",
                        {"numbers": [number], "from": "1510", "to": "5678", "set": values(pem)},
                    ).body
                ),
            )
            self.assertEqual(self.signers(number), pem + self.pem["1510"])
            self.operator.ok(
                "POST", "/v1/ports", {"numbers": [number], "from": "1510", "to": "5678"}
            )
            self.assertEqual(self.signers(number), self.pem["5678"])

    def test_whois_data_are_checked_but_never_sign(self):
        number, name = "+12015550801", "1.0.8.0.5.5.5.1.0.2.1.w"
        self.allocate(number)
        for pem in (JUNK, make("5678"), make(number, end=-60)):
            self.assertEqual(self.add(name, record(pem)), "REFUSED")
        for pem in (make(number), make("1510", "X")):
            self.assertEqual(self.add(name, record(pem)), "NOERROR")
        self.assertEqual(self.signers(number), self.pem["1510"])

    def test_the_list_of_carriers_reads_none(self):
        self.assertNotIn("certificates", str(self.public.get("/v1/carriers")))

    def test_an_import_has_more_than_one_request_may_check(self):
        pems = {number: make(number) for number in (f"+1201558{i:04}" for i in range(1100))}
        self.load(
            "number,ocn,certificate\n"
            + "".join(f"{number},1510,{' '.join(pem.split())}\n" for number, pem in pems.items())
        )
        self.assertEqual(self.registrar.ctl("export", "+1201558").stdout.count("BEGIN"), len(pems))

    def test_damaged_ones_are_refused_or_readable(self):
        number = "+12015550901"
        der = ssl.PEM_cert_to_DER_cert(make("1510", number, (number, 2)))
        for at in range(len(der) - 64):
            for byte in (0x80, der[at] ^ 1):
                pem = ssl.DER_cert_to_PEM_cert(der[:at] + bytes([byte]) + der[at + 1 :])
                got = self.first.call(
                    "PATCH", "/v1/carriers/1510?dry_run=true", {"certificates": [pem]}
                )
                self.assertIn(got.status, (200, 422))

    def test_a_relabeling_ends_the_old_code(self):
        number = "+12015550401"
        self.allocate(number, make("OLD", "X"), "OLD")
        self.load(f"number,from,ocn\n{number},OLD,1510\n", "--relabel")
        self.assertEqual(self.signers(number), self.pem["1510"])

    def test_an_expired_one_neither_signs_nor_blocks(self):
        number, pem = "+12015550501", make("1510", end=-60)
        path = f"/v1/numbers/{number}"
        self.allocate(number)
        self.operator.ok("PATCH", path + "?force=true", values(pem))
        self.assertEqual(self.signers(number), self.pem["1510"])
        self.first.ok("PATCH", path, {"cnam": "ANN", "certificate": pem})
        self.load(self.registrar.ctl("export", number).stdout.replace(",ANN", ",BOB"))
        removal = self.first.ok("PATCH", path, values(None))
        self.first.ok("POST", "/v1/undo", {"action_id": removal["action_id"]})
        for step in ("release", "reinstate"):
            self.first.ok("POST", f"/v1/numbers/{step}", {"numbers": [number]})
        self.assertEqual(fixture.public(self.first.get(path)), {"cnam": "BOB", "certificate": pem})

    def test_e164ctl_sends_only_the_first_certificate_of_each_file(self):
        def word(name, text):
            with open(f"{self.registrar.directory}/{name}", "w") as out:
                out.write(text)
            return f"certificate=@{out.name}"

        def stored():
            return {one["pem"] for one in self.public.get("/v1/carriers/CTL")["certificates"]}

        ctl, key = self.registrar.ctl, JUNK.replace("CERTIFICATE", "PRIVATE KEY")
        old, new = make("CTL", end=DAY), make("CTL")
        good = word("new", new.replace("\n", "\r\n"))
        done = ctl("carrier", "add", "CTL", word("old", key + old + key + make()), good)
        self.assertIn("old: only its first", done.stderr)
        self.assertEqual(done.stdout.count("  carrier CTL"), 2)
        for words in (
            [word("key", key)],
            [word("cut", old[:90] + key + new)],
            [good + "x"],
            ["certificate=new"],
            [good, "certificate="],
            ["certificate=", good],
        ):
            ctl("carrier", "set", "CTL", *words, expect=2)
        self.assertEqual(stored(), {old, new})
        ctl("carrier", "set", "CTL", "certificate=")
        self.assertEqual(stored(), set())

    def test_a_carrier_has_eight_large_ones_with_any_code(self):
        number = "+12015550871"
        self.allocate(number, ocn="151A")
        pems = [make(*[f"999{i}"] * 200) for i in range(8)]  # of almost 2 kB each
        self.api["151A"].ok("PATCH", "/v1/carriers/151A", {"certificates": pems})
        self.api["151A"].ok("PATCH", "/v1/carriers/151A", self.public.get("/v1/carriers/151A"))
        self.assertEqual(self.signers(number), "".join(pems))
        self.assertEqual(self.add("151A._ocn", record(make("151A"))), "REFUSED")

    def test_a_carrier_rolls_over(self):
        number, path, own = "+12015550601", "/v1/carriers/ROLL", self.api["ROLL"]
        self.allocate(number, ocn="ROLL")
        for end, start in ((200, DAY), (DAY, 200)):
            old, new = make("ROLL", end=end), make("ROLL", start=start)
            own.ok("PATCH", path, {"certificates": [old, new]})
            self.assertEqual(self.signers(number), old)
            self.assertIn(self.max_age(number), range(1, 201))
        for wrong in ([old] * 9, [JUNK], [old + new], [1], old, ["https://a.example/c"]):
            self.assertEqual(own.refusal("PATCH", path, {"certificates": wrong}), INVALID)
        self.assertGreaterEqual(self.first.call("PATCH", path, {"certificates": []}).status, 400)
        shown = self.public.get(path)
        shown["certificates"].pop()
        self.assertEqual(own.ok("PATCH", path, shown)["certificates"], shown["certificates"])
        self.assertEqual(self.public.get(path), shown)
        removal = own.ok("PATCH", path, {"certificates": None})
        self.assertEqual((removal["certificates"], self.signers(number)), ([], ""))
