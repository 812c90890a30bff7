"""The web console in a real browser, against a cluster of three: as an
unauthenticated client, a subscriber, a carrier and the authority, and while
things go wrong."""

import json
import pathlib
import unittest
import zlib

from fixtures import api, cluster_fixture, fixture, update_fixture as uf
from fixtures.console_fixture import HOSTILE, PIN, ConsoleTest, name_of


class Routes(unittest.TestCase):
    """What the API has for the console's sake"""

    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init()
        cls.addClassCleanup(cls.registrar.start().stop)
        cls.registrar.ctl("pool", "open", "+1201", "--digits", "11")
        cls.first, cls.second = (
            api.Client(
                cls.registrar,
                cls.registrar.ctl(
                    "key", "add", f"admin.{ocn}", "--role", "carrier", "--ocn", ocn
                ).stdout,
            )
            for ocn in ("1510", "5678")
        )
        cls.first.ok("POST", "/v1/numbers", {"numbers": ["+1201555*"]})
        for last, values in enumerate(
            ({"route": "sip:a@first.example"}, {"frozen": True}, {"pin": PIN, "assignee": "Jo"})
        ):
            api.operator(cls.registrar).ok("PATCH", f"/v1/numbers/+1201555000{last}", values)
        cls.second.ok(
            "POST",
            "/v1/ports",
            {"numbers": ["+12015550002"], "pin": PIN, "set": {"assignee": "Kim"}},
        )

    def numbers(self, client, path):
        return [one["number"] for one in client.get(path)["items"]]

    def test_registry(self):
        found = api.Client(self.registrar).get("/v1/registry")
        self.assertEqual(
            [found[name] for name in ("zone", "contact", "changes")],
            [fixture.ZONE, f"hostmaster@{fixture.ZONE}", "accepted"],
        )
        self.assertEqual(found["limits"]["numbers_max"], 1000)

    def test_list_of_one_kind(self):
        for client, only, wanted in (
            (self.first, "blocks", ["+1201555*"]),
            (self.first, "own-route", ["+12015550000"]),
            (self.first, "locked", ["+12015550001"]),
            (self.first, "ported", []),
            (self.second, "ported", ["+12015550002"]),
        ):
            self.assertEqual(self.numbers(client, f"/v1/numbers?only={only}"), wanted)

    def test_total_is_exact_or_absent(self):
        operator = api.operator(self.registrar)
        cursor = self.first.get("/v1/numbers?limit=1")["next"]
        for client, query, total in (
            (self.first, "status=assigned", 2),
            (self.second, "only=ported", 1),
            (operator, "q=", 3),
            (operator, "carrier=1510", 2),
            (operator, "only=ported", 1),
            (operator, "carrier=NONE", None),
            *(
                (self.first, other, None)
                for other in (
                    "only=ported",
                    "only=locked",
                    "status=aging",
                    "q=first",
                    f"cursor={cursor}",
                    "prefix=%2B1202",
                    "range=%2B12015550001..%2B12015550005",
                )
            ),
        ):
            page = client.get(f"/v1/numbers?limit=1&{query}")
            self.assertEqual(page.get("total_assigned"), total, query)

    def test_rotation_extends_a_key_but_not_by_itself(self):
        def rotation(year):
            return (
                "POST",
                "/v1/keys/rotate",
                {"names": ["term.1510"], "expires": f"{year}-01-01T00:00:00Z"},
            )

        own = api.Client(
            self.registrar,
            'key "%(name)s" { algorithm %(algorithm)s; '
            'secret "%(secret)s"; };'
            % self.first.ok(
                "POST",
                "/v1/keys",
                {"name": "term.1510", "scope": "all", "expires": "2090-01-01T00:00:00Z"},
            ),
        )
        self.assertEqual(own.refusal(*rotation(2091))[0], 403)
        self.assertEqual(self.first.refusal(*rotation(2001))[0], 422)
        self.assertRegex(self.first.ok(*rotation(2091))["items"][0]["expires"], "^2091")

    def test_search_of_a_range_or_one_value(self):
        for query, wanted in (
            ("range=12015550001..12015559999", ["+12015550001"]),
            ("range=12015540000..12015550000", ["+12015550000"]),
            ("range=12015540000..12015559999&only=blocks", ["+1201555*"]),
            ("q=first&field=route", ["+12015550000"]),
            ("q=first&field=assignee", []),
            ("q=555&field=zip", []),
        ):
            self.assertEqual(self.numbers(self.first, f"/v1/numbers?{query}"), wanted)

    def test_events_of_a_key_do_not_reveal_its_name_to_others(self):
        path = "/v1/events?type=ported&key="
        self.assertEqual(self.numbers(self.second, path + "admin.5678"), ["+12015550002"])
        self.assertEqual(self.numbers(self.second, path + "other.5678"), [])
        self.assertEqual(self.numbers(self.first, path + "admin.5678"), [])

    def test_dry_run_of_an_import_shows_old_and_new_values(self):
        def changes(client):
            return [
                line.get("changes")
                for line in client.call(
                    "POST",
                    "/v1/imports?dry_run=true",
                    "number,assignee,cnam,zip\n12015550002,-,NEW,-\n",
                    headers={"Content-Type": "text/csv"},
                ).body
                if line["type"] in ("difference", "error")
            ]

        self.assertEqual(changes(self.second), [{"assignee": ["Kim", None], "cnam": [None, "NEW"]}])
        self.assertEqual(changes(self.first), [None])


@fixture.slow
class Screens(ConsoleTest):
    make_cluster = cluster_fixture.Cluster

    def call(self, module, expression):
        """The value of an expression in which `m` is a module of the page."""
        return self.page.run(f"import('/console/base/{module}.js').then(m => {expression})")

    # --- without a key

    def test_anonymous_client_looks_numbers_up(self):
        self.add(name_of("12015550199"), "status=released", by="1510")
        page = self.visit()
        self.screen("home", "Who serves this number?")
        for name, number, *words in (
            (
                "answer",
                "(201) 555-0123",
                "First Telephone",
                "Assigned",
                "noc@first.example",
                "Hackensack",
                "+1 201 555*",
            ),
            ("aging", "011 1 201 555 0199", "Aging", "is aging until"),
            ("available", "sip:+12015566001@host1", "can allocate it"),
            ("wrong", "555-0105", "too few digits"),
            ("letters", "4.930555123E9", "floating-point"),
            ("zero", "+39 (0)6 555123", "whether the 0 in parentheses"),
            ("other", "+49 (0)30 555123", "+49 30 555123", "Unallocated"),
            ("rtl", "12015570150", "شركة الاتصالات المتحدة"),
            ("long", "12015570151", "Delaware Valley", "+1 609 555 0100"),
        ):
            page.fill(number=number)
            page.press("Find")
            self.screen(f"home-{name}", *words)

    def test_subscriber_with_a_pin(self):
        self.set_pin("12015550110", "1510")
        page = self.visit("my-number")
        self.screen("my-number", "It is not the PIN of your SIM card")
        page.fill(number="201 555 0110", pin="0000000001")
        page.press("Continue")
        self.screen("my-number-wrong", "This PIN is not right")
        page.has_focus("[name=pin]")
        page.fill(pin=PIN)
        page.press("Continue", "Change contact")
        page.fill(contact="alice@example.com")
        page.press("Change contact")
        self.screen(
            "my-number-open",
            "First Telephone serves this number",
            "Example University",
            "alice@example.com",
        )
        page.press("Change PIN")
        page.fill(pin="7711882993", twice="7711882993")
        page.press("Change PIN", "Get a code")
        for typed, answer in (
            ("nowhere", "No carrier has this name"),
            ("e", "carriers match"),
            ("first telephone", "has the number now"),
        ):
            page.fill(carrier=typed)
            page.press("Get the code")
            page.sees(answer)
        self.assertIn(
            "Harbour Mobile (5678)",
            page.run(
                "[...document.querySelector('[name=carrier]').list.options]"
                ".map(one => one.value)"
            ),
        )
        page.fill(carrier="harbour m")
        page.press("Get the code")
        self.screen("my-number-code", "Give it to Harbour Mobile")
        page.press("Done", "Cancel the code", "Cancel the code")
        page.sees("The code is canceled")
        page.press("Lock this number", "Lock")
        self.screen("my-number-locked", "unlocks it when you ask")
        self.assertIn("lock=port", self.answer("12015550110"))
        page.press("Sign out")
        page.sees("Who serves this number?")
        page.press("My number")
        page.sees("It is not the PIN of your SIM card")
        self.sign_in("1510", "ports?view=new-codes")
        page.fill(lines="201 555 0110", carrier="Harbour Mobile (5678)")
        page.press("Create codes")
        page.sees("can port 0 numbers", "It is locked")
        page.open("numbers/+12015550110")
        page.press("Unlock +1 201 555 0110", "Unlock")
        page.sees("Unlocked.")
        self.assertNotIn("lock=port", self.answer("12015550110"))

    def test_sign_in_and_out(self):
        page = self.visit("sign-in")
        self.screen("sign-in", "Or use a key file")
        key = 'key "%s" { algorithm hmac-sha256; ' 'secret "c2VjcmV0IG9mIG5vYm9keSBhdCBhbGw="; };'
        for name, text, words in (
            ("no-key", "hello", "is not a key file"),
            ("revoked", key % "nobody.", "was revoked, has expired"),
            ("secret", key % "admin.1510.", "was revoked, has expired"),
        ):
            page.choose_file(self.file(f"{name}.key", text))
            self.screen(f"sign-in-{name}", words)
        page.run("localStorage.clear()")  # earlier imports have left their choice of columns
        page.choose_file(self.add_key("audit.1510", "--scope", "read", "--format", "knot"))
        page.sees("Needs attention")
        page.open("numbers/+12015550111")
        self.screen("number-readonly", "This key is read-only.", "Yours since")
        self.assertNotIn("Release", page.text())
        self.assertTrue(page.run("document.querySelector('[name=route]').readOnly"))
        self.assertEqual(
            page.run("localStorage.length + sessionStorage.length" " + document.cookie.length"), 0
        )
        # a reload stays signed in, and so does another registrar
        for one in self.cluster.members[:2]:
            page.go(f"{one.url}/#/numbers")
            page.sees("Block of 10,000")
        page.press("Sign out")
        page.sees("Who serves this number?", "For carriers")
        page.open("numbers")
        page.sees("Or use a key file")

    def test_single_sign_on_as_a_reader(self):
        registrar = fixture.Registrar(
            extra=("proxy:\n  trusted: [127.0.0.1]\n  user-header: X-Forwarded-User\n")
        )
        registrar.init()
        self.addCleanup(registrar.start().stop)
        registrar.ctl("key", "add", "audit", "--role", "reader", "--user", "jo")
        self.page.call("Network.enable")
        self.addCleanup(self.page.call, "Network.disable")
        self.addCleanup(self.page.call, "Network.setExtraHTTPHeaders", headers={})
        self.page.call(
            "Network.setExtraHTTPHeaders",
            headers={
                "X-Forwarded-User": "jo",
                "X-Forwarded-For": "192.0.2.1",
                "X-Forwarded-Proto": "https",
            },
        )
        page = self.visit("cluster", registrar)
        page.sees("r1", "This key is read-only")
        self.assertNotIn("1 of 1", page.text())
        self.assertNotIn("Sign out", page.text())

    # --- a carrier

    def test_carrier_lists_numbers(self):
        page = self.sign_in("1510")
        page.until("the days", "document.querySelector('.when')?.innerText")
        self.screen(
            "numbers",
            "Block of 10,000",
            "sip:{number}@gw.first.example",
            "sip:+12015550100@gw.first.example",
        )
        page.fill(kind="own")
        page.until(
            "only own routes",
            "!!document.querySelector('.route') && "
            "!document.querySelector('.route.shared, .block')",
        )
        page.fill(kind="block")
        page.until(
            "only blocks",
            "!!document.querySelector('.block') && "
            "!document.querySelector('[aria-selected]:not(.block)')",
        )
        page.fill(kind="all")
        page.fill(q="bakery")
        self.screen("numbers-find", "+1 201 555 0140")
        page.fill(q="zzz")
        self.screen("numbers-none", "No number matches")
        page.fill(q="201 555 7000")
        page.sees("Open +1 201 555 7000")
        page.fill(q="555 028")
        self.lists(10)
        page.press("Select all", "Change")
        page.fill(route="sip:{last4}@desk.example")
        self.screen("numbers-change", "10 numbers selected")
        page.press("Preview", "Apply 10 changes")
        page.sees("sip:0282@desk.example", "sip:0289@desk.example")
        self.assertNotIn("pbx", self.answer("12015550282", "NAPTR"))
        page.press("Release")
        page.fill(again="10")
        page.press("Release")
        page.fill(kind="aging")
        self.lists(10)
        self.screen("numbers-aging", "Aging until")
        self.open_range("+1 201 555 0280..+1 201 555 0289")
        page.press("+1 201 555 0281")
        self.screen("number-aging", "you can reinstate it")
        page.press("Reinstate", "Reinstate")
        page.sees("is reinstated")
        page.press("Our numbers")
        self.lists(9)

    def test_number_is_changed(self):
        page = self.sign_in("1510", "numbers/+12015550123")
        page.press("More fields")
        page.fill(cnam="CAFÉ <CHEN>", coordinates="40.6892, -74.0445")
        page.press("Save 2 changes")
        page.has_focus("[name=cnam][aria-invalid=true]")
        self.screen("number-refused")
        page.fill(cnam="CHEN BAKERY", route="!(!sip:a@b!")
        page.press("Save 3 changes")
        page.has_focus("[name=route][aria-invalid=true]")
        page.fill(route="")
        page.press("Save 2 changes")
        self.screen("number", "is saved", "CHEN CLINIC → CHEN BAKERY")
        page.until("the map", "!!document.querySelector('.map .point')")
        page.fill(cnam="CHEN & SONS", route="sip:desk@pbx.example")
        self.screen("number-edit", "Save 2 changes")
        # a colleague is faster
        self.add(name_of("12015550123"), "cnam=FASTER", by="1510")
        page.press("Save 2 changes")
        page.sees("Somebody else has changed this to “FASTER”")
        self.assertIn("gw.first", self.answer("12015550123", "NAPTR"))
        page.press("Save 2 changes")
        page.sees("FASTER → CHEN & SONS", "(empty) → sip:desk@pbx.example")
        # the command for curl does what the button would do
        page.press("Put back")
        page.press("More fields")
        page.fill(coordinates="-33.9, 151.2", assignee="O'Neil")
        page.press("Show as curl")
        self.screen("number-curl", "-X PATCH", "add ?subscriber=same")
        command = page.run("document.querySelector('pre').innerText")
        command = command.replace("0123'", "0123?subscriber=same'")
        key = uf.Key.of_file(self.keys["1510"])
        fixture.run(
            [
                fixture.tool("bash"),
                "-c",
                command.replace("-u 'admin.1510'", f"-f -u admin.1510:{key.secret}"),
            ]
        )
        self.assertIn("gw.first", self.answer("12015550123", "NAPTR"))
        page.press("Discard", "Release")
        page.fill(again="201 555 0124")
        page.press("Release")
        self.screen("number-release", "This is another number")
        page.press("Cancel", "+1 201 555*")
        page.press("More fields")
        page.fill(otc="1234")
        page.press("Save 1 change")
        self.screen("number-block", "(empty) → 1234", "numbers have their own")
        page.open("numbers/+16095550001")
        self.screen("number-foreign", "Harbour Mobile 5678 holds it")

    def certificate(self, name, ocn, days=90):
        """A file with a private key on either side of the certificate"""
        text = fixture.run(
            [
                fixture.tool("openssl"),
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-nodes",
                "-subj",
                f"/CN={name}",
                "-days",
                str(days),
                "-keyout",
                "-",
                "-addext",
                f"1.3.6.1.5.5.7.1.26=DER:301ca0061604{ocn.encode().hex()}"
                f"a1123010160b{b'12015557100'.hex()}02010a",
            ]
        ).stdout
        key = text[: text.index("-----BEGIN CERT")]
        self.assertIn("PRIVATE KEY", key)
        return self.file(f"{name}.pem", text + key)

    def test_number_gets_a_certificate(self):
        page = self.sign_in("1510", "numbers/+12015557110")
        page.run(
            """{ const send = fetch; window.sent = '';
            window.fetch = (url, how) => (sent += how?.body, send(url, how)); }"""
        )
        page.press("More fields")
        page.choose_file(self.keys["1510"])
        page.sees("Choose a file with a certificate")
        page.choose_file(self.certificate("Rival", "5678"))
        page.press("Save 1 change")
        page.sees("TNAuthList")
        page.press("Discard")
        page.choose_file(self.certificate("Ours", "1510"))
        page.press("Save 1 change")
        self.screen(
            "number-certificate",
            "7110 is saved",
            "Ours",
            "All numbers of First Telephone",
            "10 numbers from +1 201 555 7100",
        )
        self.assertIn("BEGIN CERTIFICATE", page.run("sent"))
        self.assertNotIn("PRIVATE", page.run("sent"))
        self.assertIn("CERT PKIX", self.answer("12015557110", "CERT"))
        self.assertIn(
            "+12015557100 and the next 9", self.registrar.ctl("show", "12015557110").stdout
        )
        page.open("numbers/+12015557109")
        page.press("More fields")
        page.fill(certificate="https://first.example/a.pem")
        page.press("Save 1 change")
        page.sees("7109 is saved")
        self.assertIn("CERT IPKIX", self.answer("12015557109", "CERT"))

    def test_carrier_is_warned_until_it_renews_its_certificate(self):
        self.registrar.ctl(
            "carrier", "set", "1510", "certificate=@" + self.certificate("Old", "1510", 9)
        )
        page = self.sign_in("1510", "overview")
        self.screen("overview-certificate", "Certificate expires")
        page.press("CN=Old", "Add a certificate")
        saved = pathlib.Path(self.certificate("New", "1510"))
        saved.write_text(saved.read_text(), encoding="utf-16")  # as PowerShell saves it
        page.choose_file(str(saved))
        page.press("Add certificate")
        self.screen("carrier-certificates", "CN=Old", "CN=New")
        page.open("overview")
        page.until(
            "what needs attention",
            "!!document.querySelector('.attention')"
            " || /Nothing needs/.test(document.body.innerText)",
        )
        self.assertNotIn("Certificate expires", page.text())
        page.open("carrier")
        page.press("Remove CN=Old", "Remove")
        page.sees("The certificate is removed")
        shown = self.registrar.ctl("carrier", "show", "1510").stdout
        self.assertIn("CN=New", shown)
        self.assertNotIn("CN=Old", shown)

    def test_allocate(self):
        page = self.sign_in("1510", "allocate")
        page.fill(begin="+1 201 556 20", end="7?", count="11")
        page.sees("Only 10 available", "+1 201 556 2079")
        page.fill(end="", count="10")
        self.screen("allocate", "Allocate 10 numbers")
        self.add(name_of("12015562003"), "ocn=5678", by="5678")
        page.press("Allocate 10 numbers")
        self.screen("allocate-done", "9 numbers allocated", "Harbour Mobile was faster")
        page.press("Set it for all of them")
        page.fill(route="sip:{digits}@new.example")
        page.press("Preview", "Apply 9 changes")
        page.sees("9 numbers changed")
        self.assertIn("new.example", self.answer("12015562009", "NAPTR"))
        page.fill(begin="+1 201 556 21", count="100")
        page.press("Allocate 100 numbers")
        page.sees("100 numbers allocated")
        self.assertIn("ocn=1510", self.answer("12015562177"))

    def test_ported_number_has_its_history(self):
        page = self.sign_in("5678", "numbers/+16095550144")
        page.press("Set PIN", "Set PIN")
        pin = self.secret()
        page.press("Done", "Port code")
        page.fill(carrier="1510")
        page.press("Create code")
        revoked = self.secret()
        page.press("Done", "Cancel the code", "Cancel the code", "Ports")
        self.sign_in("1510", "ports?view=new")
        page.fill(lines=f"609 555 0144 {revoked}\n609 555 0144 {pin}", column="2")
        page.press("Check numbers")
        page.fill(route="sip:{number}@gw.first.example")
        page.press("Place 1 order")
        page.sees("Completed", "The code is wrong")
        page.press("Numbers")
        page.fill(kind="ported")
        page.sees("In a block of Harbour Mobile")
        page.open("holders?n=+16095550144&on=2020-03-03")
        self.screen("holders-carrier", "no record that you held", "with its PIN")

        self.sign_in("authority")
        page.fill(number="609 555 0144")
        page.press("Find")
        self.screen(
            "holders",
            "First Telephone 1510 held +1 609 555 0144",
            "555* Allocated to Harbour Mobile",
        )
        page.fill(on="2020-03-03")
        page.press("Find")
        page.sees("no record that anybody held +1 609 555 0144 on 3 Mar 2020")

    def test_range_is_one_row(self):
        """It is selected and ported as a whole, and opens into its parts."""
        span = "(973) 555-0130 .. (973) 555-0151"
        self.registrar.ctl("allocate", span, "--country", "US", "--ocn", "5678")
        self.addCleanup(self.registrar.ctl, "release", span, "--country", "US", "--force")
        page = self.sign_in("5678", "numbers?q=1973555")
        self.screen("numbers-range", "+1 973 555 0130..+1 973 555 0151", "22 numbers")
        page.press("Select all")
        page.sees("22 numbers selected")
        self.open_range("+1 973 555 0130..+1 973 555 0151")
        page.sees("+1 973 555 0132", "22 numbers selected")
        page.press("Ports", "Create port codes")
        page.fill(lines=span, carrier="1510")
        page.press("Create codes")
        page.sees("can port 22 numbers")
        code = page.run("document.querySelector('#result code').textContent")
        self.sign_in("1510", "ports?view=new")
        page.fill(lines=span, secret=code)
        page.press("Check numbers")
        page.fill(route="sip:{number}@gw.first.example")
        page.press("Place 1 order")
        page.sees("and 21 more", "Completed")

    def test_import_and_export(self):
        page = self.sign_in("1510", "import")
        path = self.file(
            "december.csv",
            "\r\n".join(
                (
                    "Number;cnam;assignee;#color",
                    '12015563000;"HOLM; FAX";"Holm ""Fax""";red',
                    "12015550250;=1+1;Jo;",
                    "12015550251;-;-;",
                    "12015550252;;;",
                    "16095550031;MINE;;",
                    "555-O1;LETTER;;",
                    "19995550000;NO POOL;;",
                )
            ),
        )
        page.choose_file(path)
        page.sees("Changed names")
        page.fill(subscriber="same")
        page.press("Refused 2")
        self.screen("import-refused", "Line 7:", "Line 8:")
        page.press("Changed 2")
        self.screen(
            "import",
            "New 1",
            "Held by others 1",
            "1 number is unchanged",
            "Example University → Jo",
        )
        self.assertNotIn("ocn=", self.answer("12015563000"))
        page.press("Import 3 numbers")
        page.sees("3 numbers imported")
        self.assertNotIn("cnam", self.answer("12015550251"))
        # as Excel may write it
        text = pathlib.Path(path).read_text()
        pathlib.Path(path).write_text("sep=;\n" + text, encoding="utf-16")
        page.choose_file(path)
        page.sees("4 numbers are unchanged")
        page.press("Refused 2")
        page.sees("Line 9:")
        page.press("Numbers", "More", "Export")
        export = page.saved("numbers.csv")
        self.assertIn(",'=1+1,", pathlib.Path(export).read_text())
        self.registrar.ctl("import", "--dry-run", export)
        page.press("Import")
        page.choose_file(export)
        page.sees("New 0", "Changed 0", "Refused 0")
        page.choose_file(self.file("gone.csv", "number,action\n12015563000,delete\n"))
        page.sees("Removed 1")
        page.press("Import 0 numbers and release 1")
        page.sees("1 removed")

    def test_carrier_and_keys(self):
        page = self.sign_in("071A", "carrier")
        page.fill(website="https://rural.example")
        page.press("Save", "Add a key")
        page.fill(label="billing")
        page.press("Add key", "Save billing.071a.key")
        self.screen("carrier-key", "It is not shown again")
        self.sign_in(page.saved("billing.071a.key"), "carrier")
        self.screen("carrier", "Now, by you", "admin.071a")
        self.assertNotIn("1510", page.text())
        self.assertNotIn("Not known", page.text())
        page.sees("Change", "by admin.071a")
        self.assertNotIn("Revoke", page.text())  # not its own creator
        self.sign_in("071A", "carrier")
        page.press("Revoke billing.071a", "Revoke")
        page.sees("billing.071a is revoked")
        self.assertNotIn("billing.071a", self.registrar.ctl("key", "list").stdout)

    def test_keyboard_alone(self):
        page = self.sign_in("1510")
        page.has_focus("[name=q]")
        page.keys(*"555026")
        self.lists(10)
        page.keys("ArrowDown", " ", "Shift+ArrowDown")
        page.sees("2 numbers selected")
        page.keys("Escape", "Enter")
        page.sees("2 of 10", "History")
        page.keys("j")
        page.sees("3 of 10", "History")
        page.keys(*["Tab"] * 13)
        page.has_focus("[name=cnam]")
        page.keys(*"KEYS")
        page.until("the button is on", "!!document.querySelector('.main:enabled')")
        page.keys("Ctrl+Enter")
        page.sees("+1 201 555 0262 is saved")
        page.keys("?")
        self.screen("keys", "Next or previous number")
        page.keys("Escape")
        page.open("allocate")
        page.fill(begin="+1 201 556 41", end="1?")
        page.sees("10 available.")
        page.keys("Tab", "Tab", " ", "Enter", "Enter")
        page.sees("1 number allocated", "+1 201 556 4110")

    def test_hostile_names(self):
        page = self.sign_in("authority", "carriers")
        page.press("Add a carrier")
        page.fill(ocn="evil", name=HOSTILE)
        page.press("Add and create its first key", "Save admin.evil.key")
        self.sign_in(page.saved("admin.evil.key"))
        self.screen("numbers-empty", "There are no numbers yet", HOSTILE)
        markup = "&lt;b&gt;"  # a caller name has no angle brackets
        self.add(name_of("12015565000"), "ocn=EVIL", f"cnam={markup}")
        self.add(f"evil._ocn.{fixture.ZONE}.", "contact=javascript:alert(1)")
        for address, name in (
            ("numbers", markup),
            ("?q=+12015565000", HOSTILE),
            ("holders?n=+12015565000", HOSTILE),
            ("numbers/+12015565000", markup),
        ):
            page.open(address)
            page.until(
                "the name as text",
                "document.querySelector(" f"'main:not([inert])')?.innerText.includes('{name}')",
            )
            self.assertFalse(page.run("!!document.querySelector('img, [href^=javascript]')"))
        page.press("More fields")
        page.fill(assignee="מאפיית השכונה", location="\u202e" + "W" * 150)
        page.press("Save 2 changes")
        self.screen("number-hostile", "is saved", "מאפיית השכונה")
        with self.assertRaisesRegex(fixture.Failure, "TrustedHTML"):
            page.run("document.body.innerHTML = '<b>'")
        page.run("document.createElement('div').innerHTML = '<svg/>'")  # as Leaflet 1.9 does
        page.text()
        page.errors.clear()

    # --- the authority

    def test_authority_keeps_pools(self):
        page = self.sign_in("authority", "pools")
        page.press("Open a pool")
        page.fill(prefix="+1 973 554")
        self.screen("pools-open", "Aging period")
        page.press("Open pool")
        page.sees("Pool +1 973 554 is open")
        self.add(name_of("19735543*"), "ocn=2207", by="2207")
        page.open("pools")
        self.screen("pools", "10 % 9,000 0 About ", "Hackensack")
        page.press("Close pool +1 973 554", "Close pool")
        page.sees("10 % 0 0 Closed")
        page.press("+1 201 556")
        self.screen("pool", "Harbour Mobile 5678", "Utilization")
        page.press("Cluster")
        self.screen("cluster", "of 3 servers are up. Changes need 2.", "r3")

    def test_authority_freezes_and_undoes(self):
        for last in "012":
            self.add(name_of(f"1201556700{last}"), "ocn=9031", by="9031")
        self.add(name_of("12015567000"), "cnam=YOUR BANK", by="9031")
        page = self.sign_in("authority", "carriers")
        page.press("Freeze Quick VoIP", "Freeze")
        self.screen("carriers", "abuse@quick.example 3 Frozen")
        with self.assertRaisesRegex(fixture.Failure, "frozen"):
            self.add(name_of("12015567003"), "ocn=9031", by="9031")
        page.press("Changes")
        page.fill(q="admin.9031")
        page.keys("Enter")
        self.screen("changes", "Allocated by Quick VoIP", "(empty) → YOUR BANK", "admin.9031 r1")
        page.press("Undo all of them", "Undo")
        page.sees("4 changes undone")
        self.assertNotIn("ocn=9031", self.answer("12015567000"))
        page.open("numbers/+12015550105")
        page.press("Freeze +1 201 555 0105", "Freeze")
        self.screen("number-frozen", "is frozen", "Unfreeze")
        self.assertIn("frozen=yes", self.answer("12015550105"))
        page.press("Unfreeze +1 201 555 0105", "Unfreeze")
        page.sees("is unfrozen")
        self.sign_in("9031")
        self.screen("numbers-frozen", "The authority has frozen your carrier")

    def test_new_national_registry(self):
        """From nothing to a number, in a zone that stands for +420"""
        tiles = "http://tiles.example:9"
        registrar = fixture.Registrar(
            zone="0.2.4.e164.arpa", extra=(f"console:\n  tiles: '{tiles}/{{z}}/{{x}}/{{y}}.png'\n")
        )
        registrar.init("--prefix", "420", "--ns", "ns1=127.0.0.1")
        registrar.start()
        self.addCleanup(registrar.stop)
        page = self.sign_in(f"{registrar.state}/authority.key", "pools", registrar)
        self.screen("pools-empty", "No pool yet")
        page.press("Open a pool")
        page.fill(prefix="+420 222 33", digits="12")
        page.press("Open pool", "Carriers")
        self.screen("carriers-empty", "No carrier yet")
        page.press("Add a carrier")
        page.fill(ocn="PRAG", name="Pražská")
        page.press("Add and create its first key", "Save admin.prag.key")
        self.sign_in(page.saved("admin.prag.key"), "allocate", registrar)
        page.fill(count="10")
        page.press("Allocate 10 numbers", "Numbers")
        self.open_range("+420 222 330 000..+420 222 330 009")
        page.press("+420 222 330 009")
        page.fill(cnam="NOVAK", assignee="Novák")
        page.press("Save 2 changes")
        page.sees("(empty) → Novák")
        # tiles come from the named server only
        page.press("More fields")
        page.fill(coordinates="40.6892, -74.0445")
        page.until("a tile", "!!document.querySelector(" f"""'.map img[src^="{tiles}/"]')""")
        self.assertIn(
            "other.example",
            page.run(
                f"""new Promise(done => {{
            addEventListener('securitypolicyviolation', e => done(e.blockedURI));
            new Image().src = '{tiles}/1.png';
            new Image().src = 'http://other.example/1.png'; }})"""
            ),
        )
        page.text()
        page.errors.clear()
        page.open("")
        page.fill(number="222 330 009")
        page.press("Find")
        page.sees("Pražská +420 222 330 009 Assigned")

    # --- rules of the page

    def test_lost_answer_is_repeated_with_its_idempotency_key(self):
        """A second allocation of the same number would be refused"""
        page = self.sign_in("1510", "allocate")
        page.run(
            """window.sent = [];
            window.fetch = (real => async (path, options) => {
                const answer = await real(path, options);
                if (options.method != 'POST') return answer;
                if (sent.push(options.headers) == 1) throw new TypeError();
                return sent.length == 2 ? new Response('', { status: 503 }) : answer;
            })(fetch)"""
        )
        page.fill(begin="+1 201 556 80", count="1")
        page.press("Allocate 1 number")
        page.sees("1 number allocated")
        sent = page.run("sent")
        self.assertEqual(len(sent), 3)
        self.assertEqual(len({one["Idempotency-Key"] for one in sent}), 1)
        self.assertGreater(sent[0]["E164-Min-Slot"], 0)

    def test_same_change_twice(self):
        """A, B, A: the third must not get the cached reply of the first"""
        self.sign_in("1510")
        for name in "ABA":
            self.call("api", "m.change('PATCH', 'numbers/+12015550270', " f"{{ cnam: '{name}' }})")
        self.assertIn('"cnam=A"', self.answer("12015550270"))

    def test_long_list_is_loaded_page_by_page(self):
        self.registrar.ctl(
            "import",
            self.file(
                "gaps.csv",
                "number,ocn\n" + "".join(f"1989700{i:04},2207\n" for i in range(0, 1600, 2)),
            ),
        )  # none are joined
        page = self.sign_in("2207")
        page.press("More")
        page.fill(sort="down")
        page.until("the last of all pages", "window.r0?.innerText.includes('1598')")
        page.fill(sort="")
        # Other tests give this carrier numbers, too, and blocks, which do not count.
        listed = json.loads(self.registrar.ctl("list", "--ocn", "2207", "--json").stdout)
        total = sum("*" not in item["number"] for item in listed["items"])
        self.assertGreaterEqual(total, 800)
        page.sees("The first 80 numbers", f"{total} assigned numbers in all")
        page.run("document.querySelector('.list').scrollTop = 1e6")
        page.sees("The first 160 numbers")
        page.run("window.real = fetch; fetch = () => Promise.reject()")
        page.press("Select all")
        page.sees("This list is incomplete")
        page.run("void (fetch = real)")
        page.press("Try again", "Select all")
        page.until("all are selected", "parseInt(sum.innerText) > 700")
        page.run("void (fetch = () => new Promise(() => {}))")
        page.open("numbers")
        self.screen("numbers-loading", "Loading")

    def test_list_that_is_too_long_is_not_sorted(self):
        page = self.sign_in("1510")
        page.run(
            """window.fetch = (real => async (...call) => {
            const answer = await real(...call);
            return new Response((await answer.text()).replace(
                /"total_assigned": */, '$&99'), answer);
        })(fetch)"""
        )
        page.press("More")
        page.fill(sort="down")
        page.sees("Not sorted", "The first 80")
        self.assertIn("Block of 10,000", page.run("r0.innerText"))

    def test_size(self):
        """Of the 300 kB of a page (tests/bench/run-console), 95 are left for libraries and
        answers. A page loads the common modules and its own, and one file of data/ at most: a
        translation, or the map."""
        top = pathlib.Path(fixture.Options.top, "src/console")
        modules = "performance.getEntries().map(one => one.name).filter(one => /js$/.test(one))"

        def size(*paths):
            return sum(len(zlib.compress((top / one).read_bytes(), 9)) for one in paths)

        page = self.sign_in("1510")
        translation = max(top.glob("data/*.json"), key=size)
        for address, words, data, limit in (
            ("overview", "Needs attention", translation, 150000),  # it also loads the charts
            ("numbers/+12015550123", "History", "data/outline.txt", 205000),
            ("add", "Last number", translation, 205000),
            ("routing", "Routing table", translation, 205000),
            ("import", "CSV file", translation, 205000),
        ):
            page.go(f"{self.registrar.url}/#/{address}")
            page.sees(words)
            own = [one.split("/console/")[1] for one in page.run(modules) if "/console/" in one]
            self.assertLess(size("index.html", "console.css", data, *own), limit, address)

    def test_cookie_does_not_count_for_another_origin(self):
        """Cookies ignore the port, so the browser sends ours along"""
        page = self.sign_in("1510")
        page.go(f"{self.cluster.members[1].url}/healthz")
        page.run(
            f"""fetch('{self.registrar.url}/v1/numbers/release', {{
            method: 'POST', mode: 'no-cors', credentials: 'include',
            body: '{{"numbers": ["+12015550273"]}}' }}).catch(() => {{}})"""
        )
        self.assertIn("ocn=1510", self.answer("12015550273"))
        page.text()
        page.errors.clear()


@fixture.slow
class Failures(ConsoleTest):
    make_cluster = cluster_fixture.Cluster

    def test_no_majority(self):
        """Reading works, and the page says once why nothing else does"""
        page = self.sign_in("1510", "numbers/+12015550123")
        page.fill(cnam="WAITS")
        for one in self.cluster.members[1:]:
            one.kill()
        self.screen("number-majority", "Changes are not possible right now")
        page.until("the button is off", "document.querySelector('.main').disabled")
        page.press("Numbers")
        self.screen("numbers-majority", "Block of 10,000")
        self.sign_in("authority", "cluster")
        self.screen("cluster-majority", "1 of 3 servers are up", "Reading works")
        for one in self.cluster.members[1:]:
            one.start()
        self.wait_for_majority()
        page.press("Pools", "Open a pool")

    def test_registrar_dies_during_a_port(self):
        """The port waits, and goes on where it was"""
        size = 3000 if fixture.Options.is_long else 120
        page = self.sign_in("5678", "ports?view=new-codes")
        page.fill(lines="\n".join(str(16095551000 + i) for i in range(size)), carrier="1510")
        page.press("Create codes", "Save as a file")
        codes = pathlib.Path(page.saved("port-codes.txt")).read_text()
        self.sign_in("1510", "ports?view=new")
        page.fill(lines=codes, column="2")
        # hold the page's requests back after a while, until the registrar is dead
        page.run(
            """window.left = 100;
            const gate = new Promise(open => (window.openGate = open));
            window.fetch = (real => async (...all) => {
                if (--left < 0) await gate;
                return real(...all);
            })(fetch)"""
        )
        page.press("Check numbers")
        page.until("a part is done", "left < 0")
        self.screen("port-in-progress", f" of {size:,}")
        self.registrar.kill()
        page.run("openGate()")
        self.screen("port-in-waits", "The work resumes by itself")
        self.registrar.start()
        self.wait_for_majority()
        for n in range(500, size, 500):  # the timeout is for each part
            page.until(f"{n} requests", f"100 - left >= {n}")
        page.sees(f"{size:,} can be ported, 0 not")
        page.fill(route="sip:{number}@gw.first.example")
        orders = (size + 99) // 100  # one for each code
        page.press(f"Place {orders} orders")
        page.sees(f"{orders} orders placed")
        self.registrar.kill()
        page.press("Numbers")
        self.screen("numbers-error", "This page could not be loaded")
        self.registrar.start()
        self.wait_for_majority()
        page.press("Try again")
        page.fill(kind="ported")
        page.press("Select all")
        page.sees(f"{size:,} numbers selected")
