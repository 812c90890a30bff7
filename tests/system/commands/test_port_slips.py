"""Two slips of a clerk: an order without a route, and a range that is written with a dash."""

import itertools
import json
import pathlib
import unittest

from fixtures import api, fixture
from fixtures.terminal import Terminal

QUESTION = "Port anyway? [y/N]"
DASHED = "089 555100-19"


class Carriers(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init("--country", "DE")
        cls.addClassCleanup(cls.registrar.start().stop)
        cls.keys = {}
        for ocn in "A", "B":
            key = cls.registrar.ctl("key", "add", ocn, "--role", "carrier", "--ocn", ocn).stdout
            cls.keys[ocn] = cls.file(key)

    @staticmethod
    def file(text):
        path = pathlib.Path(fixture.scratch(), "file")
        path.touch(0o600)
        path.write_text(text)
        return path

    def by(self, ocn, *words, **how):
        return self.registrar.remote(self.keys[ocn], *words, **how)


class MissingRoute(Carriers):
    serials = itertools.count(100)

    def working_number(self):
        number = f"+4989555{next(self.serials)}"
        self.registrar.ctl("allocate", number, "--ocn", "A", "route=sip:ann@a.example")
        return number

    def at_terminal(self, *words):
        where = "--server", self.registrar.url, "--key", self.keys["B"]
        return Terminal(self, [fixture.program("e164ctl"), *where, "port", *words])

    def answer(self, reply, *words):
        """Answer the question, and return the exit code."""
        terminal = self.at_terminal(*words)
        terminal.sees(QUESTION)
        terminal.type(f"{reply}\n")
        code, screen = terminal.end()
        self.assertEqual(screen.count(QUESTION), 1)
        return code

    def orders(self, *numbers):
        listed = [self.by("B", "port", "list", one, "--all", "--json").stdout for one in numbers]
        return [len(json.loads(one)["items"]) for one in listed]

    def test_one_answer_decides_about_a_whole_list(self):
        numbers = self.working_number(), self.working_number()
        words = "--list", self.file("\n".join(numbers))
        self.assertEqual((self.answer("", *words), self.orders(*numbers)), (1, [0, 0]))
        self.assertEqual((self.answer("y", *words), self.orders(*numbers)), (0, [1, 1]))

    def test_a_port_with_a_pin_or_code_is_asked_about(self):
        number = self.working_number()
        pin = self.file(self.by("A", "set", number, "--new-pin").stdout)
        self.assertEqual(self.answer("n", number, "--pin-file", pin), 1)
        self.by("A", "lock", number, "--pin-file", pin)
        code = self.by("A", "port-code", number, "--for", "B").stdout.strip()
        self.assertEqual((self.answer("n", number, "--code", code), self.orders(number)), (1, [0]))
        self.assertEqual((self.answer("y", number, "--code", code), self.orders(number)), (0, [1]))

    def test_who_declines_repeats_the_command_with_a_route(self):
        for value in "route=sip:ann@b.example", "lrn=+49895550000":
            number = self.working_number()
            terminal = self.at_terminal(number)
            terminal.sees(QUESTION)
            terminal.type("n\n")
            self.assertIn("repeat the command with route=URI or lrn=NUMBER", terminal.end()[1])
            code, screen = self.at_terminal(number, value).end()
            self.assertEqual((code, QUESTION in screen, self.orders(number)), (0, False, [1]))

    def test_a_wrong_pin_counts_once(self):
        number = self.working_number()
        self.by("A", "set", number, "--new-pin")
        self.assertEqual(self.answer("y", number, "--pin-file", self.file("wrong-pin-1\n")), 1)
        self.assertIn(
            'e164d_carrier_pin_checks_total{result="wrong"} 1\n',
            self.registrar.ctl("metrics").stdout,
        )

    def test_no_question_with_a_route_or_for_a_program(self):
        for word in "route=sip:ann@b.example", "route=none", "--json", "--dry-run":
            code, screen = self.at_terminal(self.working_number(), word).end()
            self.assertEqual((code, QUESTION in screen), (0, False), screen)
        self.assertIn("[no-route]", self.by("B", "port", self.working_number()).stderr)


class DashedRange(Carriers):
    def test_a_port_or_allocation_refuses_it_in_every_channel(self):
        self.registrar.ctl("carrier", "set", "A", "outside_ports=yes")
        route = "route=sip:ann@a.example"
        for command in ["port", route], ["allocate"], ["port-code", "--for", "B"]:
            for numbers in (
                [DASHED],
                DASHED.split(),
                ["+49 89 555100\u201319"],
                ["089 555200", "089 555100/19"],
                ["--list", self.file(f"{DASHED}\n")],
            ):
                done = self.by("A", command[0], *numbers, *command[1:], expect=2)
                self.assertIn("+4989555100..+4989555119", done.stderr)
        client = api.Client(self.registrar, self.keys["A"].read_text())
        for path in "/v1/ports", "/v1/numbers":
            problem = client.call("POST", path, {"numbers": [DASHED]}).body
            self.assertEqual(
                (problem["code"], problem["suggestion"]),
                ("not-a-number", "+4989555100..+4989555119"),
            )
        self.assertNotIn("+4989555", self.registrar.ctl("export").stdout)

    def test_other_commands_take_it_for_one_number(self):
        self.registrar.ctl("allocate", "089 66610019", "--ocn", "A")
        for words in ["set", "cnam=ANN"], ["show"], ["port-code", "--cancel"], ["release"]:
            self.by("A", words[0], "089 666100-19", *words[1:])
        self.by("A", "reinstate", "089 666100-19")
        self.assertIn("+498966610019", self.registrar.ctl("export").stdout)
        self.registrar.ctl("release", "089 66610019")

    def test_a_suffix_that_cannot_end_a_range_is_one_number(self):
        done = self.registrar.ctl("allocate", "089 777150-19", "--ocn", "A", "--dry-run")
        self.assertIn("77715019", done.stdout)
