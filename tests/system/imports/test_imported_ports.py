"""What an imported port does to subscribers' data, and when a list's first sync asks."""

from fixtures import lists
from fixtures.lists import route

ANN = {"assignee": "Ann", "location": "1 Secret Lane", "contact": ["ann@example.org"]}


class SubscriberData(lists.Lists):
    """A holds 1*, and has stored Ann's data at 1001."""

    def setUp(self):
        super().setUp()
        self.sync("plan", "1*,A")
        self.edit(self.a, "1001", **ANN)

    def seen(self, number="1001"):
        """What B reads of the subscriber."""
        shown = self.b.get(f"/v1/numbers/+{number if len(number) > 4 else self.prefix + number}")
        self.assertEqual(shown["carrier"]["ocn"], "B")
        return {name: shown[name] for name in ANN if shown.get(name)}

    def test_a_sync_drops_them(self):
        self.sync("ports", "1001,B", "take_over=true")
        self.assertEqual(self.seen(), {})

    def test_an_increment_drops_them_and_keeps_its_own_values(self):
        self.send("1001,A,B,Annie", "", "number,from,ocn,assignee")
        self.assertEqual(self.seen(), {"assignee": "Annie"})

    def test_a_sheet_drops_them(self):
        self.send("1001,B", "sheet=true&ocn=B&take_over=true", "number,ocn", confirms=True)
        self.assertEqual(self.seen(), {})

    def test_a_takeover_keeps_them(self):
        self.send("1001,A,B", "take_over=true", "number,from,ocn")
        self.assertEqual(self.seen(), ANN)

    def test_a_relabeling_keeps_them(self):
        self.send("1001,A,B", "relabel=true", "number,from,ocn")
        self.assertEqual(self.seen(), ANN)

    def test_the_old_contact_gets_the_notice(self):
        self.sync("ports", "1001,B")
        [event] = self.boss.get(f"/v1/events?type=ported&number=%2B{self.prefix}1001&notices=true")[
            "items"
        ]
        self.assertIn("ann@example.org", str(event))

    def test_an_undo_brings_them_back(self):
        self.registrar.ctl("undo", self.sync("ports", "1001,B")["action_id"])
        self.assertEqual(self.a.get(f"/v1/numbers/+{self.prefix}1001")["location"], ANN["location"])

    def test_those_of_extensions_go_too(self):
        self.registrar.ctl("allocate", "+4930555*", "--ocn", "A", "--digits", "11-13", "--force")
        for number in "49305550123", "493055501237":
            self.a.ok("PATCH", f"/v1/numbers/+{number}", ANN)
        self.assertTrue(self.boss.load("", "number,from,ocn\n+49305550123,A,B\n")[-1]["ok"])
        self.assertEqual([self.seen("49305550123"), self.seen("493055501237")], [{}, {}])

    def test_a_single_number_returns_to_its_first_carrier_without_them(self):
        self.b.ok("POST", "/v1/numbers", {"numbers": [f"+{self.prefix}2001"]})
        self.send("2001,B,A", "", "number,from,ocn")
        self.edit(self.a, "2001", **ANN)
        self.send("2001,A,delete", "", "number,from,action")
        self.assertEqual(self.seen("2001"), {})


class FirstSync(lists.Lists):
    def setUp(self):
        super().setUp()
        self.sync("plan", "1*,A")

    def job(self, rows, query="", ok=True):
        return self.send(rows, f"sync=ports{self.prefix}&{query}", "number,ocn", ok)

    def test_it_asks_before_it_takes_a_number_with_a_route(self):
        self.edit(self.a, "1001", route=route("sbc"))
        plan = self.job("1001,B 1002,B", "max_affected=1000", ok=False)
        [error] = [line for line in self.lines if line["type"] == "error"]
        self.assertIn(f"+{self.prefix}1001 is in service at A", error["detail"])
        self.expect(_1001="A sbc", _1002="A")
        self.job("1001,B 1002,B", f"confirm={plan['plan_id']}")
        self.expect(_1001="B", _1002="B")

    def test_it_asks_if_the_assigned_number_has_the_route_of_its_block(self):
        self.edit(self.a, "1*", route=route("sbc"))
        self.edit(self.a, "1001", assignee="Ann")
        self.job("1001,B", ok=False)
        self.job("1002,B", "max_affected=0")

    def test_assigned_numbers_count_toward_the_limit(self):
        for digits in "1001", "1002":
            self.edit(self.a, digits, assignee="Ann")
        self.assertEqual(self.job("1001,B 1002,B 1003,B", "max_affected=1", False)["affected"], 2)
        self.job("1001,B 1002,B 1003,B", "max_affected=2")

    def test_it_asks_before_it_takes_numbers_from_a_catch_all(self):
        zone = 'NAPTR 10 10 "u" "E2U+sip" "!^.*$!sip:out@gateway.example!" .'
        self.registrar.ctl(
            "import", "-", "--format", "zone", input=f"*.3.3.e164.example. 60 {zone}"
        )
        head = "number,ocn,digits,route\n"
        for name, row in ("block", "+3319900*,B,11,"), ("number", "+33199011234,B,,"):
            lines = self.boss.load(f"sync={name}", head + row + "\n")
            self.assertIn("would lose the route of a wildcard", str(lines))
            self.assertTrue(self.boss.load(f"sync={name}", f"{head}{row}{route('b')}\n")[-1]["ok"])

    def test_a_later_sync_does_not_ask(self):
        self.edit(self.a, "1001", route=route("sbc"))
        self.job("1002,B")
        self.job("1001,B 1002,B")
        self.expect(_1001="B")
