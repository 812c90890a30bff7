"""Commands whose result would mislead a provider if they answered only half of the question."""

import itertools
import json

from commands import test_stock_commands as stock

ANY = stock.ANY


class Pitfalls(stock.Provider):
    others = ("B",)
    hundreds = itertools.count(312074000)

    def order(self, numbers, *values):
        self.registrar.ctl("allocate", numbers, "--ocn", "B")
        return self.order_again(numbers, *values)

    def order_again(self, numbers, *values):
        return json.loads(self.by("port", numbers, *values, "--due", "48h", "--json").stdout)["id"]

    def test_a_drain_is_incomplete_while_an_order_has_the_old_route(self):
        old, new = f"route={stock.SBC1}", f"route={stock.SBC2}"
        ordered = "+31105550100..+31105550102"
        self.by("allocate", self.span(0, 1), old, self.account)
        stale = self.order(ordered, old)
        other = self.order("+31105550200", new)
        self.by("set", "--where", old, "cnam=SHOP", *ANY)
        self.by("set", "--where", old, *self.where, new, "--dry-run")
        drain = "set", "--where", old, new
        terminal = self.at_terminal(*drain, "--ocn", "A")
        self.assertIn(stale, terminal.sees("[y/N]"))
        terminal.type("n\n")
        terminal.end()
        for _ in "with numbers", "without":
            said = self.by(*drain, *ANY, expect=1).stderr
            self.assertRegex(said, rf"{stale}: 3 numbers, due \d{{4}}-")
            self.assertNotIn(other, said)
            self.assertIn("the change is incomplete", said.splitlines()[-1])
            self.assertEqual(self.values("route", 2), [stock.SBC2] * 2)
        self.by("port", "cancel", stale)
        self.order_again(ordered, new)
        self.by("set", self.number(0), old)
        self.by(*drain, *ANY)

    def test_a_report_counts_a_part_of_a_block(self):
        self.by("allocate", "+31207600000..+31207600006", "+31207610000")
        self.by("reserve", "+31207600010", "--for", "Q-1")
        self.registrar.ctl("allocate", "+312076009*", "--ocn", "B", "--force")
        self.registrar.ctl("allocate", "+31207600900", "--ocn", "B")
        part, own = ("range", "900", "7", "1"), ("carrier", "900", "7", "1")
        for run, words, expected in (
            (self.by, [], [part, own]),
            (self.by, ["--by", "block"], [part]),
            (self.registrar.ctl, ["--ocn", "A"], [part, own]),
            (self.registrar.ctl, ["--by", "block"], [part, ("block", "100", "1", "0")]),
        ):
            rows = stock.rows(run("report", "+31207600", *words, "--format", "csv"))
            found = [(row["kind"], row["size"], row["assigned"], row["reserved"]) for row in rows]
            self.assertEqual(found, expected, words)
        self.assertRegex(self.by("report", "+31207600").stdout, r"carrier +- +A +900 +7 ")
        # Unless a client prefers otherwise, the API's row of a carrier has all its numbers.
        path = "/v1/reports/utilization"
        [part, own] = self.client.get(f"{path}?prefix=%2B31207600")["items"]
        self.assertEqual((part["size"], part["assigned"]), (900, 7))
        self.assertEqual([own], self.client.get(f"{path}?by=carrier")["items"])

    def test_a_refused_reservation_says_what_the_number_is(self):
        self.by("allocate", self.span(0, 1))
        self.by("release", self.number(1))
        for i, state in enumerate(["it is assigned", r"it is aging until \d{4}-\d\d-\d\d"]):
            self.assertRegex(
                self.by("reserve", self.number(i), "--for", "Q", expect=1).stderr, state
            )

    def test_an_incomplete_undo_can_be_repeated(self):
        self.by("allocate", self.span(0, 1), "cnam=OLD")
        first, later = (
            json.loads(self.by("set", *words, "--json").stdout)["action_id"]
            for words in ([self.span(0, 1), "cnam=WRONG"], [self.number(1), "cnam=LATER"])
        )
        self.assertIn("repeat this undo", self.by("undo", first, expect=1).stderr)
        self.by("undo", later)
        self.by("undo", first)
        self.assertEqual(self.values("cnam", 2), ["OLD"] * 2)

    def test_a_prefix_to_search_by_may_be_national(self):
        national = "0" + self.prefix[3:]
        self.assertEqual(
            self.by("available", national, "--count", 1).stdout.split(), [self.number(0)]
        )
        self.by("allocate", national, "--count", 1)
        self.assertEqual(self.values("status", 2), ["assigned", "allocated"])
        abroad = self.by("list", "0262", "--country", "FR", expect=2).stderr
        self.assertIn("write +262262", abroad)
        for command in "list", "export", "report", "routes":
            self.assertEqual(
                self.by(command, f"(020) {national[3:]}", "--format", "csv").stdout,
                self.by(command, self.prefix, "--format", "csv").stdout,
            )
        for unclear in "0", "0031", "207", "+0207":
            self.assertIn("is not a prefix", self.by("available", unclear, expect=None).stderr)
        refusal = self.registrar.ctl("allocate", "030*", "--ocn", "A", expect=None)
        self.assertIn("begins with +", refusal.stderr)
