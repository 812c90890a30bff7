"""The reports and the history answer an audit, and agree with DNS and with counts made here."""

import base64
import csv
import datetime
import zoneinfo


from fixtures import api, browser, fixture, update_fixture as uf
from fixtures.console_fixture import ConsoleTest

NAMES = {"1510": "First", "5678": "Harbour", "2207": "=Quick"}
PNG = b"\x89PNG\r\n\x1a\n"
CELLS = """[...[...document.querySelectorAll('main table')]
    .find(one => one.caption.textContent == %r).querySelectorAll('tbody tr, tfoot tr')]
    .map(row => [...row.cells].map(cell => cell.innerText.replace(/\\s+/g, ' ').trim()))"""


@fixture.slow
class Audit(ConsoleTest):
    """The tests share one registry, and each uses its own numbers."""

    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init("--country", "US")
        cls.addClassCleanup(cls.registrar.start().stop)
        cls.ctl = cls.registrar.ctl
        cls.operator = api.operator(cls.registrar)
        cls.keys = {"authority": f"{cls.registrar.state}/authority.key"}
        for ocn, name in NAMES.items():
            cls.operator.ok("POST", f"/v1/carriers/{ocn}", {"name": name})
            cls.keys[ocn] = cls.add_key(f"admin.{ocn}")
        cls.page = browser.Page()
        cls.addClassCleanup(cls.page.close)

    def client(self, ocn):
        return api.Client(self.registrar, uf.Key.of_file(self.keys[ocn]))

    def rows(self, caption):
        return self.page.run(CELLS % caption)

    def route(self, number):
        return self.answer(number, "NAPTR")

    def test_a_number_in_a_withdrawn_block_points_to_the_block(self):
        self.ctl("allocate", "+1203555*", "--ocn", "1510")
        self.ctl("allocate", "+12035550001", "--ocn", "1510")
        self.ctl("release", "+1203555*", "--force")
        self.addCleanup(self.ctl, "release", "+12035550001")
        said = self.ctl("reinstate", "+12035550500", expect=1).stderr
        self.assertIn("it ages as a part of a block", said)
        page = self.sign_in("authority", "numbers/+12035550500")
        self.screen("number-in-withdrawn-block", "was withdrawn, and is aging until")
        self.assertNotIn("Reinstate", page.text())
        page.open("numbers?q=%2B1203555&kind=aging")
        self.screen("numbers-withdrawn", "Block withdrawn, aging until")
        page.open("numbers?q=%2B1203555&kind=ported")
        page.until("the row", "window.r0?.innerText.includes('Ported in or kept')")

    def test_a_reservation_ends_on_its_page(self):
        self.ctl("reserve", "+1406555*", "--reason", "for drama")
        page = self.sign_in("authority", "numbers/+1406555*")
        self.screen("reserved-block", "Reserved by the authority")
        page.press("End reservation +1 406 555*", "End reservation")
        page.sees("This prefix is in no carrier’s block")
        self.assertNotIn("+1406555", self.ctl("list", "--status", "reserved").stdout)

    def test_history_names_the_act_of_each_setting(self):
        self.operator.ok("POST", "/v1/carriers/9999", {"name": "Mistake"})
        self.operator.ok("DELETE", "/v1/carriers/9999")
        self.add_key("clerk.2207")
        self.ctl("key", "rotate", "clerk.2207")
        self.ctl("pool", "open", "+1908200", "--aging", "90")
        self.ctl("pool", "close", "+1908200")
        logo = "data:image/png;base64," + base64.b64encode(PNG + bytes(3000)).decode()
        self.operator.ok("PATCH", "/v1/authority", {"name": "Behörde", "logo": logo})
        page = self.sign_in("authority", "changes")
        self.screen(
            "changes-settings",
            "Carrier Mistake (9999) added",
            "Carrier Mistake (9999) removed",
            "Key clerk.2207 created",
            "Key clerk.2207 rotated",
            "Pool opened",
            "Aging period, in days: 90",
            "Pool closed",
            "Name of the registry: Behörde",
            "New logo",
        )
        self.assertEqual(page.text().count("Key clerk.2207 created"), 1)
        page.press("2 changes")
        page.sees("The changes of one action", "New logo")
        for text in page.text(), self.ctl("history").stdout:
            self.assertNotIn("base64", text)

    def test_history_names_who_did_what_to_a_number(self):
        self.ctl("allocate", "+1609555*", "--ocn", "1510")
        first = self.client("1510")
        first.ok("PATCH", "/v1/numbers", {"numbers": ["+16095550001"], "assignee": "Ann"})
        self.ctl("set", "+16095550002", "assignee=Bob")
        for values in {"my-account": "C7"}, {"suspended": "yes"}, {"suspended": None}:
            first.ok("PATCH", "/v1/numbers/+16095550001", values)
        self.operator.ok("POST", "/v1/numbers/release", {"numbers": ["+16095550002"]})
        self.ctl("transfer", "+1609555*", "--from", "1510", "--to", "5678", "--force")
        stale = {"numbers": ["+1609555*"], "from": "1510", "to": "2207"}
        refusal = self.operator.call("POST", "/v1/transfers", stale).body
        self.assertIn("it is now with Harbour (5678)", refusal["detail"])
        reserve = {"numbers": ["+16095560000"], "reserved": "for drama"}
        done = self.operator.ok("PATCH", "/v1/numbers", reserve)
        self.operator.ok("POST", "/v1/undo", {"action_id": done["action_id"]})

        self.assertIn("ocn=1510", self.answer("16095550001"))
        page = self.sign_in("authority", "numbers/+16095550001")
        self.screen(
            "history-stayed",
            "Transferred from First to Harbour, but this number stayed",
            "Assigned by First",
            "my-account: (empty) → C7",
            "Suspended",
            "Resumed",
        )
        self.assertIn("ocn=5678", self.answer("16095550003"))
        page.open("numbers/+16095550003")
        page.sees("+1 609 555 0003", "Transferred from First to Harbour")
        self.assertNotIn("stayed", page.text())
        page.open("numbers/+16095550002")
        page.sees("Withdrawn by the authority from First", "Assigned, served by First")
        self.assertNotRegex(page.text(), "Released by|Assigned by")
        for quote in "Acme", None:
            self.client("5678").ok("PATCH", "/v1/numbers/+16095550009", {"reserved_for": quote})
        page.open("numbers/+16095550009")
        page.sees("Reserved for Acme", "The reservation has ended")
        page.open("changes?q=+16095560000")
        page.sees(
            "Reserved by the authority (for drama)",
            "The authority’s reservation has ended (for drama, to undo a change)",
        )

    def replace_host(self, old, new, n):
        self.page.open("routing")
        self.page.press("Replace a host")
        self.page.fill(**{"from": old, "to": new})
        self.page.press("Preview", f"Apply {n} changes", "Done")
        self.page.open("changes")
        # One of the changes is the default route, which is no number.
        self.page.sees(f"and {n - 2} more", f"Host {old} replaced by {new}", "Default route:")

    def test_replacing_a_host_is_one_row_with_one_undo(self):
        self.ctl("allocate", "+1732555*", "--ocn", "2207")
        self.ctl("set", "+17325550001", "route=sip:own@old.example")
        self.ctl("set", "+17325551*", "--ocn", "2207", "route=sip:entry@old.example")
        self.ctl("carrier", "set", "2207", "default_route=sip:usual@old.example")
        numbers = "17325550001", "17325551000", "17325552000"
        before = [self.route(number) for number in numbers]
        page = self.sign_in("2207")
        self.replace_host("old.example", "new.example", 3)
        moved = [self.route(number) for number in numbers]
        self.assertEqual(moved, [route.replace("old.", "new.") for route in before])
        self.assertEqual([row[3] for row in self.rows("Changes")].count("admin.2207"), 1)
        page.press("Undo")
        self.screen("undo-host", "action: +1 732 555 0001 and 1 more", "default route goes back")
        page.press("Undo")
        page.sees("3 changes undone")
        self.assertEqual([self.route(number) for number in numbers], before)

    def test_undo_keeps_a_default_route_that_has_changed_since(self):
        self.ctl("allocate", "+1973555*", "--ocn", "5678")
        harbour = self.client("5678")
        for name in "first", "second":
            harbour.ok("PATCH", "/v1/carriers/5678", {"default_route": f"sip:{name}@h.example"})
        done = harbour.get("/v1/events?type=carrier-changed")["items"][-2:]

        def undo(client, i):
            return client.ok("POST", "/v1/undo", {"action_id": done[i]["action_id"]})

        lines = undo(harbour, 0)
        self.assertEqual(lines[-1]["refused"], 1)
        self.assertIn("changed-since", [line.get("code") for line in lines])
        clerk = uf.Key.of_file(self.add_key("clerk.5678", "--scope", "change"))
        self.assertFalse(undo(api.Client(self.registrar, clerk), 1)[-1]["ok"])
        self.assertIn("second@", self.route("19735550000"))
        self.assertEqual(undo(harbour, 1)[-1]["changed"], 1)
        self.assertEqual(undo(harbour, 1)[-1]["unchanged"], 1)
        self.assertIn("first@", self.route("19735550000"))
        self.assertEqual(undo(harbour, 0)[-1]["changed"], 1)
        self.assertEqual(self.route("19735550000"), "")

    def saved_rows(self, name):
        with open(self.page.saved(name), encoding="utf-8-sig", newline="") as file:
            return list(csv.DictReader(file))

    def port(self, numbers, losing, gaining):
        self.operator.ok("POST", "/v1/ports", {"numbers": [numbers], "from": losing, "to": gaining})

    def add_carriers(self, **names):
        """Add carriers whose figures no other test changes."""
        for ocn, name in names.items():
            self.operator.ok("POST", f"/v1/carriers/{ocn}", {"name": name})

    def test_who_held_a_number_shows_the_dates_of_an_import(self):
        rows = "number,ocn,since\n+1862555*,1510,2019-03-01\n"
        self.ctl("import", self.file("dated.csv", rows))
        self.ctl("set", "+18625550002", "assignee=Ann")
        rows = "number,ocn,since\n+18625550001,5678,2021-03-15\n+18625550002,5678,2021-03-15\n"
        self.ctl("import", "--take-over", self.file("ports.csv", rows))
        page = self.sign_in("authority", "holders?n=+18625550001&on=2022-06-01")
        page.sees("Harbour 5678 held")
        self.assertRegex(page.text(), "(?s)Held by Harbour since .{,8}2021.*First since .{,8}2019")
        page.open("holders?n=+18625550002&on=2022-06-01")
        page.sees("2021 was given for Harbour, but does not count")

    def test_utilization_counts_each_number_once(self):
        self.add_carriers(U1="Upland", U2="=Valley")
        self.ctl("allocate", "+1856555*", "--ocn", "U1")
        self.ctl("allocate", "+18565560*", "--ocn", "U2")
        self.ctl("set", "+18565550000..+18565550299", "assignee=Ann")
        self.ctl("set", "+18565560000..+18565560099", "assignee=Bob")
        self.port("+18565550000..+18565550006", "U1", "U2")
        page = self.sign_in("authority", "overview")
        page.press("Utilization")
        self.screen("utilization", "Utilization by carrier", "Counted on", "Ported in or kept")
        *rows, total = self.rows("Utilization by carrier")
        self.assertIn(["Upland U1", "9,993", "293", "0", "9,700", "0", "0", "2 %"], rows)
        self.assertIn(["=Valley U2", "1,007", "107", "7", "900", "0", "0", "10 %"], rows)
        assigned = sum(int(row[2].replace(",", "")) for row in rows)
        self.assertEqual((total[0], total[2]), ("Total", f"{assigned:,}"))
        date = self.operator.get("/v1/reports/utilization?by=carrier&summary=true")["date"]
        page.press("Export")
        *saved, last = self.saved_rows(f"utilization-{date}.csv")
        self.assertIn(
            ("'=Valley", "107", "10.6256", date),
            [(row["name"], row["assigned"], row["utilization"], row["date"]) for row in saved],
        )
        self.assertEqual(last["assigned"], str(assigned))

    def test_port_report_has_totals_by_carrier_in_a_chosen_zone(self):
        self.add_carriers(P1="Pine", P2="Palm")
        self.ctl("allocate", "+1551555*", "--ocn", "P1")
        self.port("+15515550000..+15515550029", "P1", "P2")
        self.port("+15515550000..+15515550003", "P2", "P1")
        ports = self.operator.get("/v1/events?type=ported")["items"]
        page = self.sign_in("authority", "port-report")
        self.screen("port-totals", f"{len(ports)} numbers ported", "by days in UTC")
        *rows, total = (row[:3] for row in self.rows("Ports by carrier"))
        self.assertIn(["Pine P1", "4", "30"], rows)
        self.assertIn(["Palm P2", "30", "4"], rows)
        self.assertEqual(total, ["Total", str(len(ports)), str(len(ports))])
        self.assertNotIn("Total: ", page.text())
        page.press("Export by carrier")
        *saved, last = self.saved_rows("ports-by-carrier.csv")
        self.assertIn(
            ("Palm", "30", "4"),
            [(row["name"], row["ported_in"], row["ported_out"]) for row in saved],
        )
        self.assertEqual(last["ported_in"], str(len(ports)))

        # At any moment, these zones have different dates. Browsers list the last by its old name.
        zones = "Pacific/Kiritimati", "Pacific/Pago_Pago", "Asia/Kolkata"
        times = [datetime.datetime.fromisoformat(port["time"]) for port in ports]
        days = {
            zone: [time.astimezone(zoneinfo.ZoneInfo(zone)).date() for time in times]
            for zone in zones
        }
        day = days[zones[0]][-1]
        for zone in zones:
            page.fill(since=str(day), until=str(day), tz=zone.replace("Kolkata", "Calcutta"))
            page.sees(f"by days in {zone.replace('_', ' ').replace('Kolkata', 'Calcutta')}")
            self.assertRegex(page.text(), rf"\b{days[zone].count(day)} numbers? ported")

    def test_free_blocks_need_no_open_pool(self):
        self.ctl("allocate", "+18625550*", "--ocn", "1510")
        self.ctl("allocate", "+18625553007", "--ocn", "1510")
        self.operator.ok("PATCH", "/v1/numbers", {"numbers": ["+18625559*"], "reserved": "tests"})
        page = self.sign_in("authority", "pools")
        page.press("Free blocks")
        page.fill(prefix="+49 30 555")
        page.sees("how long the numbers are")
        page.fill(prefix="862 555")
        self.screen("free-blocks", "7 free blocks in +1 862 555")
        self.assertEqual(
            [row[0] for row in self.rows("Free blocks")], [f"+1 862 555 {n}*" for n in "1245678"]
        )
        taken = self.client("5678").refusal("POST", "/v1/numbers", {"numbers": ["+18625551*"]})
        self.assertGreaterEqual(taken[0], 400)
        page.run("document.querySelector('main td a').click()")
        page.fill(carrier="5678")
        page.press("Continue", "Allocate")
        page.sees("Allocated to Harbour")
        self.assertIn("ocn=5678", self.answer("18625551999"))

    def test_search_in_a_pool_says_which_ranges_it_finds(self):
        self.ctl("pool", "open", "+184855500", "--digits", "11")
        self.ctl("allocate", "+18485550000", "--ocn", "1510")
        page = self.sign_in("1510", "add")
        page.run("document.querySelector('[name=count]').closest('details').open = true")
        page.fill(area="+184855500", count="25")
        page.sees("In a pool, the search finds only ranges of 10, 100 or 1,000")
        page.fill(count="100")
        page.sees("No such range that begins at a round number is free here")
        page.fill(count="10")
        page.sees("+1 848 555 0010..+1 848 555 0019")
        self.ctl("pool", "close", "+184855500")

    def test_two_clerks_on_one_entry(self):
        self.ctl("allocate", "+1640555*", "--ocn", "1510")
        entry = "set", "+16405551*", "--ocn", "1510"
        self.ctl(*entry, "route=sip:old@first.example")
        page = self.sign_in("1510", "routing")
        page.fill(default_route="sip:typed@first.example")
        page.press("Change +1 640 555 1*")
        page.fill(route="sip:mine@first.example")
        self.ctl(*entry, "route=sip:theirs@first.example")
        page.press("Save")
        page.sees("Somebody else has changed this to “sip:theirs@first.example”")
        self.assertIn("theirs@", self.route("16405551000"))
        page.fill(cnam="MINE")
        self.ctl(*entry, "route=sip:later@first.example", "cnam=THEIRS")
        page.press("Save")
        page.sees("“sip:later@first.example”", "“THEIRS”")
        page.press("Save")
        page.sees("is saved")
        self.assertIn("mine@", self.route("16405551000"))
        typed = page.run("document.querySelector('[name=default_route]').value")
        self.assertEqual(typed, "sip:typed@first.example")
