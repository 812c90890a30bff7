"""The web console in a real browser, against a cluster of three: as an
unauthenticated client, a subscriber, a carrier and the authority, and while
things go wrong."""

import json
import pathlib
import zlib

import bed
import update_bed as ub
from console_bed import HOSTILE, PIN, ConsoleTest, name_of


@bed.slow
class Screens(ConsoleTest):
    def call(self, module, expression):
        """The value of an expression in which `m` is a module of the page."""
        return self.page.run(f"import('./{module}.js').then(m => {expression})")

    # --- without a key

    def test_anonymous_client_looks_numbers_up(self):
        self.add(name_of("12015550199"), "status=released", by="1510")
        page = self.visit()
        self.screen("home", "Who serves this number?")
        for name, number, *words in (
                ("answer", "(201) 555-0123", "First Telephone", "In use",
                 "noc@first.example", "Hackensack", "+1 201 555 0000 – 9999"),
                ("aging", "001 201 555 0199", "Aging", "It rests until"),
                ("free", "sip:+12015566001@host1", "company can take it"),
                ("wrong", "555-0105", "This is not a whole number"),
                ("letters", "4.930555123E9", "Write it without letters"),
                ("zero", "+49 030 555123", "whether the 0 belongs"),
                ("other", "+49 (0)30 555123", "+49 305 551 23", "Not listed"),
                ("rtl", "12015570150", "شركة الاتصالات المتحدة"),
                ("long", "12015570151", "Delaware Valley", "+1 609 555 0100")):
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
        page.fill(contacts="alice@example.com")
        page.press("Change contact")
        self.screen("my-number-open", "First Telephone serves this number",
                    "Columbia University", "alice@example.com")
        page.press("Change PIN")
        page.fill(pin="7711882993", twice="7711882993")
        page.press("Change PIN", "Get a code")
        for typed, answer in (("nowhere", "No carrier has this name"),
                              ("e", "carriers match"),
                              ("first telephone", "has the number now")):
            page.fill(carrier=typed)
            page.press("Get the code")
            page.sees(answer)
        self.assertIn("Harbour Mobile (5678)", page.run(
            "[...document.querySelector('[name=carrier]').list.options]"
            ".map(one => one.value)"))
        page.fill(carrier="harbour m")
        page.press("Get the code")
        self.screen("my-number-code", "Give it to Harbour Mobile")
        page.press("Done", "Lock this number", "Lock")
        self.screen("my-number-locked", "unlocks it when you ask")
        page.press("Cancel the code", "Void the code")
        page.sees("The code is cancelled")
        self.assertIn("lock=port", self.answer("12015550110"))
        page.press("Sign out")
        page.sees("It is not the PIN of your SIM card")
        self.sign_in("1510", "port-out")
        page.fill(lines="201 555 0110", carrier="Harbour Mobile (5678)")
        page.press("Make codes")
        page.sees("0 codes", "Its user has locked it")
        page.open("numbers/12015550110")
        page.press("Unlock +1 201 555 0110", "Unlock")
        page.sees("Unlocked.")
        self.assertNotIn("lock=port", self.answer("12015550110"))

    def test_sign_in_and_out(self):
        page = self.visit("sign-in")
        self.screen("sign-in", "You sign in with the key file")
        key = ('key "%s" { algorithm hmac-sha256; '
               'secret "c2VjcmV0IG9mIG5vYm9keSBhdCBhbGw="; };')
        for name, text, words in (
                ("no-key", "hello", "is not a key file"),
                ("revoked", key % "nobody.", "was revoked, has expired"),
                ("secret", key % "admin.1510.", "has another secret")):
            page.choose_file(self.file(f"{name}.key", text))
            self.screen(f"sign-in-{name}", words)
        page.choose_file(self.add_key("audit.1510", "--may", "read"))
        page.sees("Our numbers")
        page.open("numbers/12015550111")
        self.screen("number-readonly", "This key reads.", "Release")
        self.assertTrue(page.run("document.querySelector('.danger').disabled"))
        self.assertEqual(page.run("localStorage.length + sessionStorage.length"
                                  " + document.cookie.length"), 0)
        page.run("setTimeout(() => document.querySelector('.me .plain').click())")
        page.sees("Who serves this number?", "For carriers")
        self.assertIsNone(self.call("registry", "m.me"))

    # --- a carrier

    def test_carrier_lists_numbers(self):
        page = self.sign_in("1510")
        page.until("the days", "document.querySelector('.when')?.innerText")
        self.screen("numbers", "Block of 10,000", "sip:{number}@gw.first.example",
                    "sip:+12015550100@gw.first.example")
        page.fill(q="bakery")
        self.screen("numbers-find", "+1 201 555 0140")
        page.fill(q="zzz")
        self.screen("numbers-none", "No number fits")
        page.fill(q="201 555 7000")
        page.sees("Open +1 201 555 7000")
        page.fill(q="555 028")
        page.sees("10 of ")
        page.press("Choose all", "Change")
        page.fill(what="route", value="sip:{last4}@desk.example")
        self.screen("numbers-change", "10 numbers chosen")
        page.press("Change 10 numbers")
        page.sees("sip:0282@desk.example", "sip:0289@desk.example")
        self.assertNotIn("pbx", self.answer("12015550282", "NAPTR"))
        page.press("Release")
        page.fill(again="10")
        page.press("Release", "Aging")
        self.screen("numbers-aging", "10 of ", "Rests until")
        page.press("+1 201 555 0281")
        self.screen("number-aging", "you can take it back")
        page.press("Take it back")
        page.sees("is back as it was")
        page.press("Our numbers")
        page.sees("9 of ")

    def test_number_is_changed(self):
        page = self.sign_in("1510", "numbers/12015550123")
        page.fill(cnam="CAFÉ CHEN", point="40.8615, -73.9882")
        page.press("Send these 2 changes")
        self.screen("number-refused", "cannot have “É”")
        page.has_focus("[name=cnam]")
        # the registrar's refusal stands at its field, too
        page.fill(cnam="CHEN BAKERY", route="!(!sip:a@b!")
        page.press("Send these 3 changes")
        page.has_focus("[name=route][aria-invalid=true]")
        self.screen("number-refused-by-registrar")
        page.fill(route="")
        page.press("Send these 2 changes")
        self.screen("number", "is changed", "CHEN CLINIC → CHEN BAKERY")
        self.assertIn("40 51 41.400 N", self.answer("12015550123", "LOC"))
        page.fill(cnam="CHEN & SONS", route="sip:desk@pbx.example")
        self.screen("number-edit", "Send these 2 changes")
        # a colleague is faster
        self.add(name_of("12015550123"), "cnam=FASTER", by="1510")
        page.press("Send these 2 changes")
        page.sees("Somebody else has changed this to “FASTER”")
        self.assertIn("gw.first", self.answer("12015550123", "NAPTR"))
        page.press("Send these 2 changes")
        page.sees("FASTER → CHEN & SONS", "none → sip:desk@pbx.example")
        # the lines for nsupdate do what the button would do
        page.press("Put back")
        page.fill(point="-33.9, 151.2", subscriber="")
        page.press("Show as nsupdate")
        self.screen("number-nsupdate", "update delete")
        lines = page.run("document.querySelector('pre').innerText").split("\n")
        self.assertEqual(ub.rcode_of(ub.nsupdate(
            self.registrar, lines[1:-1], self.keys["1510"])), "NOERROR")
        self.assertIn("gw.first", self.answer("12015550123", "NAPTR"))
        page.press("Discard", "Release")
        page.fill(again="201 555 0124")
        page.press("Release")
        self.screen("number-release", "This is another number")
        page.press("Cancel", "+1 201 555 0000 – 9999")
        page.fill(otc="1234")
        page.press("Send this change")
        self.screen("number-block", "none → 1234", "All but ")
        page.open("numbers/16095550001")
        self.screen("number-foreign", "Harbour Mobile 5678 has it")

    def test_number_gets_a_certificate(self):
        def certificate(ocn):
            path = f"{self.registrar.directory}/{ocn}.pem"
            bed.run([bed.tool("openssl"), "req", "-x509", "-newkey", "ec",
                     "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
                     f"/CN=SHAKEN {ocn}", "-out", path, "-keyout", path + ".key",
                     "-addext", "1.3.6.1.5.5.7.1.26=DER:301ca0061604"
                     f"{ocn.encode().hex()}a1123010160b{b'12015557100'.hex()}"
                     "02010a"])
            return path
        page = self.sign_in("1510", "numbers/12015557110")
        page.choose_file(self.keys["1510"])
        page.sees("This is not a certificate")
        page.choose_file(certificate("5678"))
        page.sees("names neither this number nor its carrier")
        page.choose_file(certificate("1510"))
        self.screen("number-certificate", "All numbers of First Telephone",
                    "+1 201 555 7100 to +1 201 555 7109")
        page.press("Use certificate", "Send this change")
        page.sees("7110 is changed")
        self.assertIn("CERT PKIX", self.answer("12015557110", "CERT"))
        page.open("numbers/12015557109")
        page.choose_file(certificate("5678"))
        page.fill(link="https://first.example/a.pem")
        page.press("Use certificate", "Send this change")
        page.sees("7109 is changed")
        self.assertIn("CERT IPKIX", self.answer("12015557109", "CERT"))

    def test_get_numbers(self):
        page = self.sign_in("1510", "get")
        page.press("+1 201 556 20: 100 free", "Choose ten in a row")
        self.screen("get", "Take 10 numbers")
        self.add(name_of("12015562003"), "ocn=5678", by="5678")
        page.press("Take 10 numbers")
        self.screen("get-taken", "9 numbers taken", "Harbour Mobile was faster")
        page.press("Set it for all of them")
        page.fill(value="sip:{digits}@new.example")
        page.press("Change 9 numbers")
        page.sees("9 numbers changed")
        self.assertIn("new.example", self.answer("12015562009", "NAPTR"))
        page.press("+1 201 556 21: 100 free", "Take the whole hundred")
        page.sees("1 block taken")
        self.assertIn("ocn=1510", self.answer("12015562177"))

    def test_port_out_and_in(self):
        page = self.sign_in("5678", "numbers/16095550144")
        page.press("Set PIN", "Set PIN")
        pin = self.secret()
        page.press("Done", "Port code")
        page.fill(carrier="1510")
        page.press("Make the code")
        withdrawn = self.secret()
        page.press("Done", "Withdraw the port code", "Withdraw", "Port out")
        page.fill(lines="609 555 0142\n+1 609 555 0143\n12015550100", carrier="1510")
        page.press("Make codes")
        self.screen("port-out", "2 codes for First Telephone",
                    "First Telephone has this number")
        page.press("Numbers", "Port out", "Save as a file")
        codes = pathlib.Path(page.saved("port-codes.csv")).read_text()
        # a list that is sent again keeps its codes
        page.press("Make codes", "Numbers")
        # the last code comes over the telephone
        codes = f"{codes[:-9]} {codes[-9:]}".lower()

        self.sign_in("1510", "port-in")
        self.screen("port-in-empty", "Move numbers of other carriers")
        page.fill(lines=f"{codes}(609) 555-0144 493821\n+1 609 555 0145")
        page.press("Port in")
        page.sees("Without a route, calls to these numbers fail")
        page.press("Port in")
        page.sees("2 ported", "Calls fail until you set a route")
        page.fill(route="sip:{number}@gw.first.example", lrn="555-0000")
        page.press("Port in")
        page.sees("This is not a whole number")
        page.fill(lrn="(201) 555-0000")
        page.press("Port in")
        self.screen("port-in", "2 ported, 2 not", "The PIN is wrong",
                    "Write the PIN or port code", "Was yours already")
        self.assertIn("rn=+12015550000", self.answer("16095550142", "NAPTR"))
        page.fill(secret=withdrawn)
        page.press("Try these 2 again")
        page.sees("The code is wrong")
        page.fill(secret=pin)
        page.press("Try these 2 again")
        page.sees("3 ported, 1 not")
        self.assertIn("gw.first", self.answer("16095550144", "NAPTR"))
        page.press("Numbers", "Ported in")
        page.sees("3 of ", "From Harbour Mobile")
        page.open("held?n=16095550144&on=2020-03-03")
        self.screen("held-carrier", "no record that you held", "with its PIN")

        self.sign_in("authority")
        page.fill(number="609 555 0144")
        page.press("Find")
        self.screen("held", "First Telephone 1510 held +1 609 555 0144",
                    "Given to Harbour Mobile, in the block")
        page.fill(on="2020-03-03")
        page.press("Find")
        page.sees("no record of +1 609 555 0144 on 3 Mar 2020")

    def test_import_and_export(self):
        page = self.sign_in("1510", "import")
        path = self.file("december.csv", "\r\n".join((
            "Number;cnam;assignee;colour", '12015563000;"HOLM; ""FAX""";;red',
            "12015550250;=1+1;Jo", "12015550251;-;-", "12015550252;;",
            "16095550031;MINE", "1201555012;SHORT", "19995550000;NO POOL")))
        page.choose_file(path)
        page.press("Refused 2")
        self.screen("import-refused", "Line 7: This is not a whole", "Line 8:")
        page.press("Changed 2")
        self.screen("import", "New 1", "Held by others 1", "Same as now 1",
                    "left out: colour", "Columbia University → Jo")
        self.assertNotIn("ocn=", self.answer("12015563000"))
        page.press("Import 3 numbers")
        page.sees("3 numbers imported")
        self.assertNotIn("cnam", self.answer("12015550251"))
        # as Excel may write it
        text = pathlib.Path(path).read_text()
        pathlib.Path(path).write_text("sep=;\n" + text, encoding="utf-16")
        page.choose_file(path)
        page.sees("Same as now 4")
        page.press("Refused 2")
        page.sees("Line 8: This is not a whole")
        page.press("Numbers", "Export")
        export = page.saved("numbers.csv")
        self.assertIn(",'=1+1,", pathlib.Path(export).read_text())
        self.registrar.ctl("import", "--dry-run", export)
        page.press("Import")
        page.choose_file(export)
        page.sees("New 0", "Changed 0", "Refused 0")

    def test_carrier_and_keys(self):
        page = self.sign_in("071A", "carrier")
        page.fill(site="https://rural.example")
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
        self.assertNotIn("billing.071a",
                         self.registrar.ctl("key", "list").stdout)

    def test_keyboard_alone(self):
        page = self.sign_in("1510")
        page.has_focus("#q")
        page.keys(*"555026")
        page.sees("10 of ")
        page.keys("ArrowDown", " ", "Shift+ArrowDown")
        page.sees("2 numbers chosen")
        page.keys("Escape", "Enter")
        page.sees("2 of 10", "History")
        page.keys("j")
        page.sees("3 of 10", "History")
        page.keys(*["Tab"] * 8)
        page.has_focus("[name=cnam]")
        page.keys(*"KEYS")
        page.until("the button is on", "!!document.querySelector('.main:enabled')")
        page.keys("Ctrl+Enter")
        page.sees("+1 201 555 0262 is changed")
        page.keys("?")
        self.screen("keys", "Next or previous number")
        page.keys("Escape")
        page.open("get")
        page.press("+1 201 556 40: 100 free")
        page.keys("ArrowRight", "Enter", "Tab", "Tab", "ArrowDown", "Enter",
                  "Tab", "Enter")
        page.sees("1 number taken", "+1 201 556 4110")

    def test_hostile_names(self):
        page = self.sign_in("authority", "carriers")
        page.press("Add a carrier")
        page.fill(ocn="evil", name=HOSTILE)
        page.press("Add and make its first key", "Save admin.evil.key")
        self.sign_in(page.saved("admin.evil.key"))
        self.screen("numbers-empty", "Your carrier has no numbers yet", HOSTILE)
        self.add(name_of("12015565000"), "ocn=EVIL", f"cnam={HOSTILE}")
        self.add(f"evil._ocn.{bed.ZONE}.", "contact=javascript:alert(1)")
        for address in ("numbers", "?q=12015565000", "held?n=12015565000",
                        "numbers/12015565000"):
            page.open(address)
            page.until("the name as text", "document.querySelector("
                       f"'main:not([inert])')?.innerText.includes('{HOSTILE}')")
            self.assertFalse(page.run(
                "!!document.querySelector('img, [href^=javascript]')"))
        page.fill(subscriber="מאפיית השכונה", place="\u202e" + "W" * 150)
        page.press("Send these 2 changes")
        self.screen("number-hostile", "is changed", "מאפיית השכונה")
        with self.assertRaisesRegex(bed.Failure, "TrustedHTML"):
            page.run("document.body.innerHTML = '<b>'")
        page.text()
        page.errors.clear()

    # --- the authority

    def test_authority_keeps_pools(self):
        page = self.sign_in("authority", "pools")
        page.press("Open a pool")
        page.fill(prefix="+1 973 554")
        self.screen("pools-open", "Days of rest")
        page.press("Open pool")
        page.sees("Pool +1 973 554 is open")
        self.add(name_of("19735543*"), "ocn=2207", by="2207")
        page.open("pools")
        self.screen("pools", "10 % 9,000 0 About ", "Hackensack")
        page.press("Close pool +1 973 554", "Close")
        page.sees("Closed")
        page.press("+1 201 556")
        self.screen("pool", "Harbour Mobile 5678", "Share")
        page.press("Registrars")
        self.screen("registrars", "of 3 answer. Changes need 2.", "r3")

    def test_authority_freezes_and_undoes(self):
        for last in "012":
            self.add(name_of(f"1201556700{last}"), "ocn=9031", by="9031")
        self.add(name_of("12015567000"), "cnam=YOUR BANK", by="9031")
        page = self.sign_in("authority", "carriers")
        page.press("Freeze Quick VoIP", "Freeze")
        self.screen("carriers", "abuse@quick.example 3 Frozen")
        with self.assertRaisesRegex(bed.Failure, "frozen"):
            self.add(name_of("12015567003"), "ocn=9031", by="9031")
        page.press("Changes")
        page.fill(q="admin.9031")
        self.screen("changes", "Taken by Quick VoIP", "Changed: Caller name")
        page.press("Undo all of them", "Undo")
        page.sees("4 changes undone")
        self.assertNotIn("ocn=9031", self.answer("12015567000"))
        page.open("numbers/12015550105")
        page.press("Freeze +1 201 555 0105", "Freeze")
        self.screen("number-frozen", "is frozen", "Unfreeze")
        self.assertIn("lock=all", self.answer("12015550105"))
        page.press("Unfreeze +1 201 555 0105", "Unfreeze")
        page.sees("is unfrozen")
        self.sign_in("9031")
        self.screen("numbers-frozen", "The authority has frozen your carrier")

    def test_new_national_registry(self):
        """From nothing to a number, in a zone that stands for +420"""
        registrar = bed.Registrar(zone="0.2.4.e164.arpa")
        registrar.init("--prefix", "420", "--ns", "ns1=127.0.0.1")
        web = Web(registrar)
        self.addCleanup(bed.stop, web.child)
        registrar.start()
        self.addCleanup(registrar.stop)
        page = self.sign_in(f"{registrar.state}/authority.key", "pools", web)
        self.screen("pools-empty", "No pool yet")
        page.press("Open a pool")
        page.fill(prefix="+420 222 33", digits="12")
        page.press("Open pool", "Carriers")
        self.screen("carriers-empty", "No carrier yet")
        page.press("Add a carrier")
        page.fill(ocn="PRAG", name="Pražská")
        page.press("Add and make its first key", "Save admin.prag.key")
        self.sign_in(page.saved("admin.prag.key"), "get", web)
        page.press("Choose ten in a row", "Take 10 numbers", "Numbers",
                   "+420 222 330 009")
        page.fill(cnam="NOVAK", subscriber="Novák")
        page.press("Send these 2 changes")
        page.sees("none → Novák")
        page.open("")
        page.fill(number="222 330 009")
        page.press("Find")
        page.sees("Pražská +420 222 330 009 In use")

    # --- rules of the page

    def test_holders_follow_from_events(self):
        """A number leaves its block, ages, and falls back; the block moves"""
        events = [dict(zip(("time", "event", "number", "to", "aging"), row))
                  for row in (
                      ("2020-01-01T08", "allocated", "12*", "A"),
                      ("2021-01-01T08", "ported", "123", "B"),
                      ("2022-01-01T08", "ported", "12*", "C"),
                      ("2023-01-01T08", "released", "123", None, "2023-02-15"),
                      ("2023-02-15T00", "released", "123", "C"),
                      ("2024-01-01T08", "ported", "12*", "D"))]
        self.visit()
        spans = self.call("events", f"m.holdersOf({json.dumps(events)})")
        self.assertEqual([(one.get("ocn"), one["from"][:7]) for one in spans], [
            ("A", "2020-01"), ("B", "2021-01"), (None, "2023-01"),
            ("C", "2023-02"), ("D", "2024-01")])

    def test_carrier_sees_its_part_of_the_holders(self):
        """Carrier A knows its partners on the day of a port, and no longer"""
        def holders(on, now, *rows):
            events = json.dumps([
                dict(zip(("time", "number", "from", "to"), row), event="ported")
                for row in rows])
            return "".join(self.call("events", f"""m.holdersOn('{on}',
                m.holdersOf({events}), {{ own: 'A', ocnNow: '{now}' }})"""))
        self.visit()
        ports = (("2020-03-01T08", "123", "B", "A"),
                 ("2020-03-05T08", "123", "A", "C"),
                 ("2020-03-05T09", "123", "C", "A"),
                 ("2020-03-07T08", "123", "A", "D"))
        self.assertEqual(
            [holders(f"2020-03-0{day}", "D", *ports) for day in "12578"],
            ["BA", "A", "ACA", "AD", ""])
        # A gets a block. It cannot see that the number has left it before.
        block = ("2020-03-01T08", "12*", "B", "A")
        self.assertEqual(holders("2020-03-02", "A", block), "A")
        self.assertEqual(holders("2020-03-02", "C", block), "")

    def test_routes_are_what_a_caller_dials(self):
        self.visit()
        for rule, at_block, at_number in (
                (r"!^(.*)$!sip:\1@a!", "sip:{number}@a", "sip:+12015550123@a"),
                (r"/^\+(.*)$/sip:\1@a/", "sip:{digits}@a", "sip:12015550123@a"),
                (r"!^\+1201555(.*)$!sip:9\1@a!", "sip:9{last4}@a", "sip:90123@a"),
                (r"!^.*$!sip:x\!y@a!", "sip:x!y@a", "sip:x!y@a")):
            self.assertEqual(self.call("route", f"""[
                m.routeOf(m.ruleOf('sip:a').with(4, {json.dumps(rule)}), '1201555*'),
                m.routeOf(m.ruleOf('{at_block}'), '12015550123')]"""),
                [at_block, at_number])

    def test_same_change_twice_in_a_second(self):
        """A, B, A: the third must not get the cached reply of the first"""
        page = self.sign_in("1510")
        page.run("Date.now = (now => () => now)(Date.now())")
        for name in "ABA":
            self.call("registry", "m.send([m.addText(m.nameOf('12015550270'), "
                      f"'cnam={name}')])")
        self.assertIn('"cnam=A"', self.answer("12015550270"))

    def test_size(self):
        files = pathlib.Path(bed.Options.top, "src/console").glob("[a-z]*")
        self.assertLess(sum(len(zlib.compress(one.read_bytes(), 9))
                            for one in files), 100000)

    def test_tiles_come_from_the_named_server_only(self):
        tiles = f"http://tiles.example:{self.web.port}"
        web = Web(self.registrar, "--tiles", tiles + "/{z}/{x}/{y}.png")
        self.addCleanup(bed.stop, web.child)
        page = self.sign_in("1510", "numbers/12015550271", web)
        page.fill(point="40.8615, -73.9882")
        page.until("a tile", "!!document.querySelector("
                   f"""'[href="{tiles}/11/603/768.png"]')""")
        self.assertIn("other.example", page.run(f"""new Promise(done => {{
            addEventListener('securitypolicyviolation', e => done(e.blockedURI));
            new Image().src = '{tiles}/1.png';
            new Image().src = 'http://other.example/1.png'; }})"""))
        page.text()
        page.errors.clear()

    # --- things go wrong

    def test_wrong_clock(self):
        page = self.visit("numbers/12015550272")
        page.run("Date.now = (now => () => now() - 3600000)(Date.now)")
        page.choose_file(self.keys["1510"])
        self.screen("sign-in-clock", "minutes slow", "History")
        page.fill(cnam="LATE")
        page.press("Send this change", "Numbers")
        page.sees("Block of 10,000")
        self.assertIn("cnam=LATE", self.answer("12015550272"))

    def test_wrong_origin_and_rebinding(self):
        """A hostile name that leads to e164-web gets no page, and its scripts
        get no answer, neither under that name nor under the right one"""
        page = self.page
        page.go(f"http://rebound.example:{self.web.port}/")
        post = """fetch('%s/dns-query', { method: 'POST', body: new Uint8Array(
            [0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 6, 0, 1]),
            headers: { 'content-type': 'application/dns-message' } })
            .then(answer => answer.status, () => 'blocked')"""
        right = f"http://localhost:{self.web.port}"
        self.assertFalse(page.run("!!document.querySelector('main')"))
        self.assertEqual(page.run(post % ""), 421)
        self.assertEqual(page.run(post % right), "blocked")
        self.assertEqual(self.visit().run(post % right), 200)
        page.errors.clear()

    def test_wrong_answers(self):
        """A list that is forged or ends early is not shown as whole"""
        page = self.sign_in("5678", "port-in")
        page.run("""window.fetch = (real => async (path, options) => {
            const answer = await real(path, options);
            if (path != '/dns-stream') return answer;
            return new Response(await spoil(new Uint8Array(
                await answer.arrayBuffer())));
        })(fetch)""")
        for spoil in ("all.with(-20, ~all.at(-20))", "all.slice(0, -1)"):
            page.run(f"window.spoil = all => {spoil}")
            page.open("numbers")
            page.sees("Try again")
        page.run("window.spoil = () => new Promise(() => {})")
        page.open("numbers")
        self.screen("numbers-loading", "Reading from the registry")


@bed.slow
class Failures(ConsoleTest):
    def test_no_majority(self):
        """Reading works, and the page says once why nothing else does"""
        page = self.sign_in("1510", "numbers/12015550123")
        page.fill(cnam="WAITS")
        for one in self.cluster.members[1:]:
            one.kill()
        self.screen("number-majority", "Changes are not possible right now")
        page.until("the button is off", "document.querySelector('.main').disabled")
        page.press("Numbers")
        self.screen("numbers-majority", "Block of 10,000")
        self.sign_in("authority", "registrars")
        self.screen("registrars-majority", "1 of 3 answer", "Reading works")
        for one in self.cluster.members[1:]:
            one.start()
        self.wait_for_majority()
        page.press("Pools", "Open a pool")

    def test_registrar_dies_during_a_port(self):
        """The port waits, and goes on where it was"""
        size = 3000 if bed.Options.is_long else 120
        page = self.sign_in("5678", "port-out")
        page.fill(lines="\n".join(str(16095551000 + i) for i in range(size)),
                  carrier="1510")
        page.press("Make codes", "Save as a file")
        codes = pathlib.Path(page.saved("port-codes.csv")).read_text()
        self.sign_in("1510", "port-in")
        page.fill(lines=codes, route="sip:{number}@gw.first.example")
        # hold the page's requests back after a while, until the registrar is dead
        page.run("""window.left = 100;
            const gate = new Promise(open => (window.openGate = open));
            window.fetch = (real => async (...all) => {
                if (--left < 0) await gate;
                return real(...all);
            })(fetch)""")
        page.press("Port in")
        page.until("a part is done", "left < 0")
        self.screen("port-in-progress", f" of {size:,}")
        self.registrar.kill()
        page.run("openGate()")
        self.screen("port-in-waits", "Continue goes on with the rest")
        self.registrar.start()
        self.wait_for_majority()
        page.press("Continue")
        page.sees(f"{size:,} ported, 0 not")
        self.registrar.kill()
        page.press("Numbers")
        self.screen("numbers-error", "This page could not be read")
        self.registrar.start()
        self.wait_for_majority()
        page.press("Try again", "Ported in")
        page.sees(f"{size:,} of ")
