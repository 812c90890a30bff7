"""However a losing carrier stops a port, the report shows it."""

import datetime
import itertools
import time
import unittest

from fixtures import api, fixture

PIN = "tulip-49382177"
NEXT_WEEK = time.strftime("%FT%TZ", time.gmtime(time.time() + 7 * 86400))


class Report(unittest.TestCase):
    maxDiff = None
    prefixes = itertools.count(1201555010)

    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        registrar.hurry_hasher()
        cls.operator = api.operator(registrar)
        registrar.ctl("pool", "open", "+1201", "--aging", 30)
        cls.loser, cls.gainer, cls.third = (
            api.Client(
                registrar,
                registrar.ctl("key", "add", f"api.{ocn}", "--role", "carrier", "--ocn", ocn).stdout,
            )
            for ocn in "LGT"
        )

    def setUp(self):
        self.prefix = next(self.prefixes)
        self.numbers = [f"+{self.prefix}{i}" for i in range(5)]
        self.loser.ok(
            "POST",
            "/v1/numbers",
            {
                "numbers": self.numbers,
                "pin": PIN,
                "assignee": "Secret",
                "contact": ["secret@example.net"],
            },
        )

    def tearDown(self):
        """The counters agree with the history, from which a prefix is counted."""
        for client in self.operator, self.loser, self.third:
            for report in "ports?limit=1000", "ports?by=carrier", "activity?limit=1000":
                self.assertEqual(
                    client.get(f"/v1/reports/{report}"),
                    client.get(f"/v1/reports/{report}&prefix=1201"),
                )

    def rows(self, client=None, query=""):
        rows, cursor = [], ""
        while True:
            page = (client or self.operator).get(
                f"/v1/reports/ports?limit=2&prefix={self.prefix}{query}{cursor}"
            )
            rows += [" ".join(map(str, row.values())) for row in page["items"]]
            if "next" not in page:
                return rows
            cursor = "&cursor=" + page["next"]

    def order(self, *numbers, by=None, **terms):
        return (
            "/v1/ports/"
            + (by or self.gainer).ok("POST", "/v1/ports", {"numbers": numbers, **terms})["id"]
        )

    def refused(self, *numbers, query="", **terms):
        self.gainer.refusal("POST", "/v1/ports" + query, {"numbers": numbers, **terms})

    def subscriber(self, number):
        client = api.Client(self.registrar)
        client.headers["Authorization"] = (
            "Bearer " + client.ok("POST", "/v1/login", {"number": number, "pin": PIN})["token"]
        )
        return client

    def test_each_number_of_an_order_counts_where_it_ended(self):
        a, b, c, _, _ = self.numbers
        self.gainer.ok("POST", self.order(a, b) + "/cancel")
        self.loser.ok("POST", self.order(a, b) + "/reject", {"reason": "other"})
        path = self.order(*self.numbers)
        for number in a, b:
            self.subscriber(number).ok("POST", path + "/cancel")
            self.rows()  # the store counts the parts in separate batches
        self.order(c, by=self.third, pin=PIN)
        self.loser.ok("POST", path + "/approve")
        rows = [
            "L G canceled gaining 1 2 0",
            "L G canceled rival superseded 1 1 0",
            "L G canceled subscriber 1 2 0",
            "L G completed approval 1 2 0",
            "L G rejected losing other 1 2 0",
            "L T completed pin 1 1 0",
        ]
        self.assertEqual(
            [self.rows(one) for one in (None, self.loser, self.gainer, self.third)],
            [rows, rows, rows[:-1], rows[-1:]],
        )
        self.assertEqual(self.third.refusal("GET", "/v1/reports/ports?carrier=L")[0], 403)
        self.assertEqual(self.rows(self.gainer, "&by=carrier"), ["G 0 0 0 2 4 0 0"])
        self.assertEqual(self.rows(query="&since=2200-01-01"), [])
        (day,) = self.loser.get(f"/v1/reports/activity?by=carrier&prefix={self.prefix}")["items"]
        self.assertEqual((day["rejected"], day["stopped"]), (2, 5))
        command = "report", "ports", f"+{self.prefix}"
        self.assertRegex(self.registrar.ctl(*command, "--by", "carrier").stdout, r"\nL +3 +5 +0 ")
        self.assertIn(
            "unassigned\nL,G,canceled,gaining,,1,2,0\n",
            self.registrar.ctl(*command, "--format", "csv").stdout,
        )

    def test_a_period_includes_its_last_day(self):
        self.loser.ok("POST", self.order(self.numbers[0]) + "/approve")
        (event,) = self.loser.get(f"/v1/events?type=ported&number={self.numbers[0][1:]}")["items"]
        day = datetime.date.fromisoformat(event["time"][:10])
        eve = day - datetime.timedelta(1)
        for words in "ports", "ports --by carrier", "activity", f"ports +{self.prefix}":
            for period, has_rows in (f"--since {day} --until {day}", True), (
                f"--until {eve}",
                False,
            ):
                said = self.registrar.ctl("report", *f"{words} {period} --format csv".split())
                self.assertEqual("G," in said.stdout, has_rows, (words, period))
        self.registrar.ctl("pool", "open", f"+{self.prefix}")
        for until, has_trend in (day, True), (eve, False):
            path = f"/v1/reports/utilization?by=pool&prefix={self.prefix}&until={until}"
            (pool,) = self.operator.get(path)["items"]
            self.assertEqual((pool["assigned"], pool["exhaust_date"] is not None), (5, has_trend))
        self.operator.refusal("GET", f"/v1/reports/ports?since={day}&until={eve}")

    def test_what_prevents_an_order_is_counted(self):
        locked, changed, voided, parked, released = self.numbers
        self.subscriber(locked).ok("PATCH", f"/v1/numbers/{locked}", {"locks": {"port": True}})
        self.refused(locked, pin=PIN)
        self.refused(changed, locked, pin=PIN, due=NEXT_WEEK)
        self.loser.ok("PATCH", f"/v1/numbers/{changed}", {"pin": "random"})
        self.refused(changed, pin=PIN)
        code = self.loser.ok("POST", "/v1/port-codes", {"numbers": [voided], "for": "G"})["code"]
        self.loser.ok("DELETE", f"/v1/port-codes/{voided}")
        self.refused(voided, code=code)
        self.order(parked, by=self.third)
        self.refused(parked)
        self.loser.ok("POST", "/v1/numbers/release", {"numbers": [released]})
        self.refused(released)
        self.assertEqual(
            self.rows(),
            [
                f"L G refused registry {rest} 0"
                for rest in ("aging 1 1", "locked 2 1", "order-open 1 1", "pin-wrong 2 2")
            ],
        )
        self.assertEqual(self.rows(query="&by=carrier"), ["L 0 0 5 0 0 0 0"])
        events = self.gainer.get(f"/v1/events?number={locked[1:]}")["items"]
        self.assertEqual([event["type"] for event in events], ["port-refused"] * 2)
        self.assertNotIn("ecret", str(events))

    def test_a_move_to_a_second_id_shows(self):
        self.order(self.numbers[0], by=self.third, pin=PIN)
        self.refused(self.numbers[0], pin=PIN)
        self.assertEqual(
            self.rows(), ["L T completed pin 1 1 0", "T G refused registry pin-wrong 1 1 0"]
        )

    def test_checks_and_the_senders_mistakes_do_not_count(self):
        a, b, c, _, _ = self.numbers
        self.refused(a, pin="wrong-49382177", query="?dry_run=true")
        self.refused(a, due="2200-01-01T00:00Z")
        self.loser.ok("POST", "/v1/numbers/release", {"numbers": [b]})
        self.gainer.refusal("POST", "/v1/numbers", {"numbers": [b]})
        self.order(c, pin=PIN)
        self.refused(c, pin=PIN)
        self.assertEqual(self.rows(), ["L G completed pin 1 1 0"])

    def sync(self, *holders):
        """Sync a list that gives the numbers of a block of L these holders. Return the action."""
        block, self.prefix = "+1201666", 1201666
        rows = "".join(f"{block}000{i},{ocn}\n" for i, ocn in enumerate(holders) if ocn)
        words = "import", "-", "--format", "csv"
        self.registrar.ctl(*words, input=f"number,ocn,digits\n{block}*,L,11\n")
        words += "--sync", "ports", "--max-affected", 100
        self.registrar.ctl(*words, input="number,ocn\n" + rows)
        return self.last_action()

    def last_action(self):
        return self.operator.get("/v1/events?limit=1000")["items"][-1]["action_id"]

    def undo(self, action):
        self.registrar.ctl("undo", action)
        return self.last_action()

    def totals(self):
        rows = self.operator.get(f"/v1/reports/ports?by=carrier&prefix={self.prefix}")["items"]
        return {row["ocn"]: (row["ported_out"], row["ported_in"]) for row in rows}

    def test_an_undo_takes_a_port_from_the_totals(self):
        a, b, c, _, _ = self.numbers
        self.order(c, pin=PIN)
        self.order(a, b, pin=PIN)
        undo = self.undo(self.last_action())
        self.assertEqual(self.rows(), ["L G completed pin 2 3 0", "L G undone 0 2 0"])
        self.assertEqual(self.totals(), {"L": (1, 0), "G": (0, 1)})
        redo = self.undo(undo)
        self.assertEqual(self.rows(), ["L G completed pin 2 3 0"])
        self.assertEqual(self.totals(), {"L": (3, 0), "G": (0, 3)})
        self.undo(redo)
        self.assertEqual(self.totals(), {"L": (1, 0), "G": (0, 1)})

    def test_an_undone_port_is_a_port_back_and_no_release(self):
        """That holds whether or not the number returns to a block."""
        self.registrar.ctl("allocate", "+120166*", "--ocn", "L", "--digits", "11")
        for number in self.numbers[0], "+12016600000":
            self.loser.ok("POST", self.order(number) + "/approve")
            self.undo(self.last_action())
            rows = self.operator.get(f"/v1/reports/activity?by=carrier&prefix={number[1:]}")
            self.assertEqual(
                [(row["released"], row["ported_in"], row["ported_out"]) for row in rows["items"]],
                [(0, 1, 1)] * 2,
            )

    def test_imported_ports_count_until_they_are_undone(self):
        self.sync("G", "G", "G")
        self.assertEqual(self.rows(), ["L G completed imported 0 3 0"])
        wrong = self.sync("G", "T", None, "G")
        self.assertEqual(self.totals(), {"L": (4, 1), "G": (2, 4), "T": (0, 1)})
        self.undo(wrong)
        self.assertEqual(self.totals(), {"L": (3, 0), "G": (0, 3), "T": (0, 0)})
        self.assertEqual(
            [row for row in self.rows() if "undone" in row],
            ["G L undone 0 1 0", "G T undone 0 1 0", "L G undone 0 1 0"],
        )

    def test_an_extension_is_no_imported_port(self):
        self.registrar.ctl("allocate", "+120177*", "--ocn", "L", "--digits", "11-13")
        for number in "+12017700000", "+120177000001":
            self.loser.ok("PATCH", f"/v1/numbers/{number}", {"cnam": "FIRM"})
        self.prefix = 120177
        self.loser.ok("POST", self.order("+12017700000") + "/approve")
        self.assertEqual(self.rows(), ["L G completed approval 1 1 0"])
        self.undo(self.last_action())
        self.assertEqual(self.totals(), {"L": (0, 0), "G": (0, 0)})
