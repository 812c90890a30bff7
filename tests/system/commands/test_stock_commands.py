"""A provider's stock in e164ctl: selection by values, labels, suspension and reservations."""

import csv
import datetime
import io
import itertools
import json
import pathlib
import re
import unittest
import urllib.parse

from fixtures import api, fixture
from fixtures.terminal import Terminal

SBC1 = "sip:{number}@sbc1.example"
SBC2 = "sip:{number}@sbc2.example"
BARRED = "sip:barred@media.example"
ANY = "--max-affected", 10000


def rows(done):
    return list(csv.DictReader(io.StringIO(done.stdout)))


def documents(done):
    return [json.loads(one) for one in re.findall(r"(?ms)^\{$.*?^\}$", done.stdout)]


class Provider(unittest.TestCase):
    """Carrier A holds +31207*, and each test takes its own hundreds of that block."""

    hundreds = itertools.count(312072000)
    others = ()

    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init("--country", "NL")
        cls.addClassCleanup(cls.registrar.start().stop)
        cls.keys = {}
        for ocn in "A", *cls.others:
            key = cls.registrar.ctl("key", "add", ocn, "--role", "carrier", "--ocn", ocn).stdout
            cls.keys[ocn] = pathlib.Path(cls.registrar.directory, f"{ocn}.key")
            cls.keys[ocn].touch(0o600)
            cls.keys[ocn].write_text(key)
        cls.client = api.Client(cls.registrar, cls.keys["A"].read_text())
        cls.registrar.ctl("allocate", "+31207*", "--ocn", "A", "--digits", 11)

    def setUp(self):
        self.prefix = f"+{next(self.hundreds)}"
        self.account = f"my-account=C{self.prefix[1:]}"
        self.where = "--where", self.account

    def by(self, *words, **how):
        return self.registrar.remote(self.keys["A"], *words, **how)

    def at_terminal(self, *words):
        return Terminal(self, [fixture.program("e164ctl"), "-c", self.registrar.config, *words])

    def answer(self, reply, *words, meanwhile=lambda: None):
        terminal = self.at_terminal(*words)
        terminal.sees("[y/N]")
        meanwhile()
        terminal.type(f"{reply}\n")
        return terminal.end()

    def number(self, i):
        return f"{self.prefix}{i:02}"

    def span(self, first, last):
        return f"{self.number(first)}..{self.number(last)}"

    def values(self, name, n):
        """A value of each of the test's first n numbers."""
        return [self.client.get(f"/v1/numbers/{self.number(i)}").get(name) for i in range(n)]


class Selection(Provider):
    others = ("B",)

    def test_list_and_export_select_exactly(self):
        self.by("allocate", self.span(0, 1), self.account, "assignee=Café de Zon & Co")
        self.by("set", self.number(1), "location=Dam 1", "lrn=+31207000000")
        self.by("allocate", self.number(2), self.account + "0")
        typed = self.account.replace("my-account=", "MY-Account = ")
        for command in ["list", "--format", "csv"], ["export"]:
            for conditions, expected in (
                ([typed], [0, 1]),
                (["assignee=Café de Zon & Co", "location="], [0]),
                ([self.account, "LRN=+31 20 700 0000"], [1]),
            ):
                words = [word for one in conditions for word in ("--where", one)]
                found = [row["number"][-11:] for row in rows(self.by(*command, *words))]
                self.assertEqual(found, [self.number(i)[1:] for i in expected], words)

    def test_a_script_needs_max_affected(self):
        self.by("allocate", self.span(0, 2), self.account, "assignee=Acme")
        self.by("allocate", self.number(3), self.account, "assignee=Bolt")
        self.by("allocate", self.number(4), self.account)
        change = "set", *self.where, "cnam=NEW"
        said = self.by(*change, expect=1).stderr
        self.assertRegex(said, r"5 numbers.*\n +3  Acme\n +1  Bolt\n +1  \(no subscriber\)\n")
        self.assertIn("add --max-affected 5", said)
        self.by(*change, "--max-affected", 4, expect=1)
        self.assertIn("would be changed", self.by(*change, "--dry-run").stdout)
        self.assertEqual(self.values("cnam", 5), [None] * 5)
        [answer] = documents(self.by(*change, "--max-affected", 5, "--json"))
        self.assertEqual((len(answer["numbers"]), self.values("cnam", 5)), (5, ["NEW"] * 5))
        self.by("unset", *self.where, "cnam", *ANY)
        self.assertEqual(self.values("cnam", 5), [None] * 5)

    def test_an_empty_selection_fails(self):
        for words in ["set", "cnam=A"], ["unset", "cnam"], ["release"], ["reinstate"]:
            self.assertIn("number matches", self.by(*words, *self.where, *ANY, expect=1).stderr)

    def test_a_number_that_changes_during_the_question_is_left_alone(self):
        self.by("allocate", self.span(0, 4), self.account)
        words = "release", *self.where, "--ocn", "A"
        self.assertEqual(self.answer("n", *words)[0], 1)

        def change():
            self.by("set", self.span(1, 2), "my-account=other")
            self.registrar.ctl("port", self.number(3), "--from", "A", "--to", "B", self.account)
            self.by("allocate", self.number(5), self.account)

        code, screen = self.answer("y", *words, meanwhile=change)
        self.assertEqual(code, 1)
        self.assertIn("Release 5 numbers?", screen)
        self.assertIn(f"{self.span(1, 3)} no longer match", screen)
        self.assertEqual(
            self.values("status", 6), ["aging", *["assigned"] * 3, "aging", "assigned"]
        )
        self.registrar.ctl("reinstate", *self.where, "--ocn", "A", "--max-affected", 2)
        self.assertEqual(self.values("status", 6), ["assigned"] * 6)

    def test_a_frozen_number_stops_no_other_but_a_bad_value_stops_all(self):
        self.by("allocate", self.span(0, 2), self.account)
        said = self.by("set", *self.where, "cnam=A|B", *ANY, expect=1).stderr
        self.assertEqual(said.count("[invalid-value]"), 1)
        self.registrar.ctl("set", self.number(1), "frozen=yes")
        said = self.by("set", *self.where, "cnam=NEW", *ANY, expect=1).stderr
        self.assertIn("1 of 3 numbers failed", said)
        self.assertEqual(self.values("cnam", 3), ["NEW", None, "NEW"])

    def test_draining_a_route_pins_none(self):
        old = "sip:{number}@old.example"
        self.by("set", f"{self.prefix}*", f"route={old}")
        self.by("allocate", self.span(0, 1))
        self.by("allocate", self.number(2), f"route={old}")
        drain = "set", "--where", f"route={old}", f"route={SBC2}", *ANY
        self.assertIn(f"2  route from the entry {self.prefix}*", self.by(*drain).stderr)
        self.assertEqual(self.values("route", 3), [old, old, SBC2])
        self.assertIn("nothing was changed", self.by(*drain, expect=1).stderr)

    def test_extensions_follow_their_number(self):
        self.registrar.ctl("allocate", "+4930555*", "--ocn", "A", "--digits", "10-13")
        self.by("allocate", "+4930555100", self.account, f"route={SBC1}")
        self.by("set", "+493055510012", f"route={SBC2}")
        for words in ["set", "suspended=yes"], ["unset", "suspended"], ["release"], ["reinstate"]:
            self.by(*words, *self.where, "--max-affected", 1)
        self.assertEqual(self.client.get("/v1/numbers/+493055510012")["route"], SBC2)

    def test_many_parts_are_one_action(self):
        self.by("allocate", "+31207900000..+31207901099", self.account)
        done = self.by("set", *self.where, "note=new", *ANY)
        self.assertEqual(done.stdout, "+31207900000..+31207901099 are changed\n")
        [action] = re.findall(r"(?m)^to undo it: .* undo (\w+)$", done.stderr)
        self.assertEqual(len(rows(self.by("export", "--where", "note=new"))), 1100)
        self.by("undo", action)
        self.assertEqual(rows(self.by("export", "--where", "note=new")), [])

    def test_scattered_numbers_are_summarized(self):
        self.by("allocate", *map(self.number, range(0, 60, 2)), self.account)
        change = "set", *self.where, "note=scattered", *ANY
        self.assertEqual(self.by(*change, "--dry-run").stdout, "30 numbers would be changed\n")
        self.assertEqual(self.by(*change).stdout, "30 numbers are changed\n")
        [answer] = documents(self.by(*change, "--json"))
        self.assertEqual(len(answer["numbers"]), 30)
        self.assertEqual(self.by("release", *self.where, *ANY).stdout, "30 numbers are released\n")

    def test_equal_refusals_are_folded(self):
        self.by("allocate", self.span(0, 5), self.account, "assignee=Acme")
        self.registrar.ctl("set", self.number(3), "frozen=yes")
        rename = "set", *self.where, "assignee=Zenith", *ANY
        said = self.by(*rename, expect=1).stderr
        self.assertEqual((said.count("[in-use]"), said.count("[locked]")), (1, 1), said)
        self.assertIn(f"like {self.number(0)}: {self.span(1, 2)} {self.span(4, 5)}\n", said)
        self.assertIn("use --same-subscriber or --new-subscriber", said)
        self.assertEqual(len(documents(self.by(*rename, "--json", expect=1))), 6)
        self.assertNotIn("[in-use]", self.by(*rename, "--same-subscriber", expect=1).stderr)
        self.assertEqual(self.values("assignee", 6).count("Zenith"), 5)

    def test_only_equality_exists(self):
        self.by("allocate", self.number(0))
        for word in "assignee!=", "cnam != A", "my-a<1", "my-a>=1", "note~=A", "cnam==A", "x-a!=1":
            with self.subTest(word):
                self.assertIn("only equality", self.by("list", "--where", word, expect=2).stderr)
                answer = self.client.call("GET", "/v1/numbers?where=" + urllib.parse.quote(word))
                self.assertIn("only equality", answer.body.get("detail", ""))
        for word in "assignee?=", "as-signee=A", "reserved.for=Q":
            with self.subTest(word):
                self.by("list", "--where", word, expect=2)
        for word in "cnam!=A", "note+=A", "note-=A", "cnam<=A", "x-a!=1", "my-a!=1":
            with self.subTest(word):
                self.by("set", self.number(0), word, expect=2)
        self.by("set", self.number(0), "Caller name=A", "line-type=voip")

    def test_mistakes(self):
        self.by("allocate", self.number(0))
        for line, said in (
            (f"set {self.number(0)} account=C12", "write my-account; x-account would be public"),
            (f"allocate {self.number(1)} cost=0.4", "write my-cost; x-cost would be public"),
            (f"unset {self.number(0)} Account", "write my-account;"),
            (f"set {self.number(0)} my-a.b=1", "the name of a label is"),
            (f"set {self.number(0)} reserved_for=Q", "use 'e164ctl reserve'"),
            ("list --where account=C12", "write my-account;"),
            ("list --show account", "write my-account;"),
            ("list --where C12", "expected NAME=VALUE"),
            ("list my-account=C12", "write --where my-account=C12"),
            ("list --where assignee=Acme Ltd", "quote a value"),
            ("list --where my-a=1 --where MY-A=2", "twice"),
            ("release --where assignee=Acme Ltd", "quote a value"),
            ("release --where my-account= --max-affected 9", "unset shell variable"),
            ("release --where my-a=1 --where my-account=", "unset shell variable"),
            ("release my-account=C12", "use --where"),
            (f"release {self.number(0)} --where my-a=1", "either numbers or --where"),
            (f"release {self.number(0)} --max-affected 0", "only --where"),
            (f"release {self.number(0)} --ocn B", "only for --where"),
            ("release --where reserved_for=Q", "reserve --for"),
            ("allocate --for= my-a=1", "--for: expected a text"),
            (f"allocate {self.prefix} --count 2 --for Q", "not both"),
            (f"reserve {self.number(1)}", "expected either --for"),
            (f"reserve {self.number(1)} --for Q --reason R", "expected either --for"),
            (f"reserve {self.number(1)} --until 1d", "--until needs --for"),
        ):
            with self.subTest(line):
                self.assertIn(said, self.by(*line.split(), expect=2).stderr)
        self.assertIn("--ocn: ", self.registrar.ctl("list", *self.where, expect=1).stderr)


class LabelsAndSuspension(Provider):
    others = ("B",)

    def test_labels_are_shown(self):
        self.by("set", f"{self.prefix}*", "my-supplier=Acme")
        self.by("allocate", self.span(0, 3))
        self.by("set", "0" + self.number(2)[3:], "MY-Cost=0.4", "note=two words")
        self.assertRegex(
            self.by("show", self.number(2)).stdout,
            r"(?s)Not public.*my-supplier +Acme \(from the entry",
        )
        self.assertRegex(self.by("routes", self.prefix).stdout, r"MY-SUPPLIER\n.* Acme\n")
        table = self.by("list", self.prefix, "--status", "assigned").stdout.splitlines()
        self.assertEqual(
            [(line.split()[0], *line.split()[-2:]) for line in table],
            [
                ("NUMBER", "MY-SUPPLIER", "MY-COST"),
                (self.span(0, 1), "Acme", "-"),
                (self.number(2), "Acme", "0.4"),
                (self.number(3), "Acme", "-"),
            ],
        )
        show = "--show", "MY-supplier,note", "--format", "csv"
        [row] = rows(self.by("list", "--where", "my-cost=0.4", *show))
        self.assertEqual((row["my-supplier"], row["note"]), ("Acme", "two words"))
        self.by("unset", self.number(2), "My_Cost")
        self.assertIn("my-cost: 0.4 -> (none)", self.by("history", self.number(2)).stdout)

    def test_a_port_takes_labels(self):
        self.registrar.ctl("allocate", "+31308000000", "--ocn", "B")
        self.registrar.ctl("port", "+31308000000", "--from", "B", "--to", "A", "My-Ticket=T 1")
        self.assertEqual(self.client.get("/v1/numbers/+31308000000")["my-ticket"], "T 1")

    def test_a_suspension_is_obvious(self):
        self.by("allocate", self.span(0, 2), f"route={SBC1}", self.account)
        self.assertIn("is suspended", self.by("set", self.number(0), "suspended=yes").stdout)
        self.by("set", self.number(1), f"suspended={BARRED}")
        for i, target in enumerate(["nowhere: it is suspended", BARRED]):
            shown = self.by("show", self.number(i)).stdout
            self.assertRegex(shown, f"(?s)assigned, SUSPENDED.*Calls go to +{target}.*parked")
        self.assertRegex(
            self.by("list", *self.where).stdout,
            re.escape(self.span(0, 1)) + f" .* SUSPENDED, parked: {re.escape(SBC1)}",
        )
        for command in ["export"], ["list", "--format", "csv"]:
            done = self.by(*command, *self.where)
            self.assertIn("2 of these numbers are suspended", done.stderr)
            self.assertEqual([row["route"] for row in rows(done)], [SBC1] * 3)
        self.assertIn("is resumed", self.by("unset", self.number(0), "suspended").stdout)
        self.by("set", self.number(1), "suspended=no")
        self.assertNotIn("suspended", self.by("export", *self.where).stderr)

    def test_undoing_a_resumption_asks_for_no_route(self):
        self.by("allocate", self.number(0), f"route={SBC1}")
        self.by("set", self.number(0), "suspended=yes")
        self.by("unset", self.number(0), "suspended")
        done = self.by("undo", self.number(0))
        self.assertNotIn("no route", done.stderr)
        self.assertEqual(self.values("suspended", 1), ["yes"])


class Reservations(Provider):
    def test_from_quote_to_suspension_at_a_terminal(self):
        span = "+31207101050..+31207101099"
        code, screen = self.at_terminal("reserve", span, "--for", "Q-1042", "--until", "14d").end()
        self.assertEqual(code, 0, screen)
        until = self.client.get("/v1/numbers/+31207101050")["reserved_until"]
        left = datetime.datetime.fromisoformat(until) - datetime.datetime.now(datetime.timezone.utc)
        self.assertEqual(round(left / datetime.timedelta(days=1)), 14)
        self.assertIn(f"{span} are reserved for Q-1042 until {until[:10]}", screen)
        for words, result in (
            (["allocate", "--for", "Q-1042", "my-account=C12", f"route={SBC1}"], "assigned"),
            (["set", "--where", "my-account=C12", "suspended=yes"], "suspended"),
        ):
            code, screen = self.answer("y", *words)
            self.assertEqual(code, 0, screen)
            self.assertIn(f"{span} are {result}", screen)
        self.assertEqual(self.client.get("/v1/numbers/+31207101099")["suspended"], "yes")

    def test_a_quote_is_shown_extended_taken_and_canceled(self):
        quote = "--for", "Quote 7"
        self.by("reserve", f"{self.prefix}*", *quote)
        self.assertIn("Quote 7, without an end", self.by("show", self.number(99)).stdout)
        self.by("reserve", *quote, "--until", "2090-01-31T12:00Z", "--max-affected", 100)
        for words in ["--where", "reserved_for=Quote 7"], ["--status", "reserved"]:
            self.assertRegex(
                self.by("list", self.prefix, *words).stdout,
                re.escape(self.span(0, 99)) + " .*Quote 7 +2090-01-31T12:00",
            )
        self.assertIn("[reserved]", self.by("allocate", self.number(0), expect=1).stderr)
        self.by("allocate", f"{self.prefix}0*", *quote)
        self.assertEqual(self.values("status", 11), ["assigned"] * 10 + ["allocated"])
        self.by("reserve", self.number(10), "--for", "other", "--cancel", expect=1)
        self.by("reserve", self.number(10), *quote, "--cancel")
        self.by("reserve", f"{self.prefix}2*", "--cancel")
        self.assertIn("79 numbers", self.by("reserve", *quote, "--cancel", expect=1).stderr)
        self.by("reserve", *quote, "--cancel", *ANY)
        self.assertIn("no number is reserved", self.by("allocate", *quote, expect=1).stderr)

    def test_the_authority_cancels_either_kind(self):
        ctl = self.registrar.ctl
        ctl("reserve", self.number(1), "--for", "golden")
        ctl("reserve", self.span(0, 1), "--cancel")
        self.assertEqual(self.values("reserved_for", 2), [None, None])
        ctl("reserve", "+3130911*", "--reason", "emergency")
        self.assertEqual(self.client.get("/v1/numbers/+3130911*")["reserved"], "emergency")
        ctl("reserve", "+3130911*", "--cancel")
        self.assertNotIn("reserved", self.client.get("/v1/numbers/+3130911*"))
