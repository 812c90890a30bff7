"""What people read in `e164ctl show` and `history`."""

import json
import pathlib
import re
import unicodedata
import unittest

from fixtures import fixture

CARRIERS = {
    "1510": "First Telephone",
    "5678": "Next Mobile",
    "L" * 16: "Long Distance " * 14 + "Inc.",
    "WIDE": "電話" * 33,
}


def width(line):
    return sum(2 if unicodedata.east_asian_width(c) == "W" else 1 for c in line)


class Output(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        registrar.hurry_hasher()
        cls.dir = pathlib.Path(registrar.directory)
        registrar.ctl("pool", "open", "+1201", "--digits", 11)
        for ocn, name in CARRIERS.items():
            registrar.ctl("carrier", "add", ocn, f"name={name}")
            key = f"admin.{ocn}" if ocn.isdigit() else f"{'k' * 40}.{ocn}"
            (cls.dir / ocn).write_text(
                registrar.ctl("key", "add", key, "--role", "carrier", "--ocn", ocn).stdout
            )

    def ctl(self, *words):
        return self.registrar.ctl(*words).stdout

    def port(self, number, losing, gaining, *values):
        pin = self.dir / "pin"
        pin.write_text(
            self.registrar.remote(self.dir / losing, "allocate", number, "--new-pin").stdout
        )
        self.registrar.remote(self.dir / gaining, "port", number, *values, "--pin-file", pin)

    def test_the_answer_comes_first_and_names_carriers(self):
        number = "+12015550123"
        self.ctl("allocate", "+1201555*", "--ocn", "1510")
        self.port(number, "1510", "5678", "route=sip:{number}@sbc.next.example", "cnam=ALICE")
        now = self.registrar.history(number)[-1]["time"]
        for words in (), ("--at", now):
            self.assertRegex(
                self.ctl("show", number, *words), r"^\+1 201 555 0123 +Next Mobile \(5678\)\n"
            )
        self.assertRegex(
            self.ctl("history", number),
            r"ported +admin.5678 +First Telephone \(1510\) -> Next Mobile \(5678\)"
            r"\s+with the PIN",
        )
        for command, detail in ("show", fixture.ZONE), ("history", "slot"):
            self.assertNotIn(detail, self.ctl(command, number))
            self.assertIn(detail, self.ctl(command, number, "--verbose"))

    def test_a_subscriber_sees_the_carriers_name(self):
        number = "+12015590123"
        pin = self.registrar.remote(self.dir / "1510", "allocate", number, "--new-pin").stdout
        self.assertRegex(
            self.registrar.remote(None, "subscriber", number, input=pin).stdout,
            "pin-set +First Telephone",
        )

    def test_an_ocn_does_not_read_as_part_of_a_long_number(self):
        self.ctl("carrier", "add", "4444")
        self.ctl("pool", "open", "+49", "--digits", 15)
        self.ctl("allocate", "+493012345678901", "--ocn", "4444")
        self.assertRegex(self.ctl("show", "+493012345678901"), "^.*1  +4444\n")

    def test_the_status_names_locks(self):
        number = "+12015580123"
        self.ctl("allocate", number, "--ocn", "1510")
        self.ctl("lock", number)
        self.ctl("set", number, "frozen=yes")
        self.assertIn("assigned, locked against ports, frozen\n", self.ctl("show", number))

    def test_the_history_has_the_id_that_undo_takes(self):
        number = "+12015560123"
        self.ctl("allocate", number, "cnam=RIGHT", "--ocn", "1510")
        self.ctl("set", number, "cnam=WRONG")
        self.ctl(
            "undo", re.search(r"RIGHT -> WRONG\s+action (\w+)", self.ctl("history", number))[1]
        )
        self.assertEqual(self.registrar.show(number)["cnam"], "RIGHT")

    def test_a_limit_keeps_the_newest_events_in_every_format(self):
        registrar = fixture.Registrar()
        registrar.init()
        self.addCleanup(registrar.start().stop)
        numbers = [f"+1201558{n:04}" for n in range(0, 2400, 2)]
        registrar.ctl("carrier", "add", "1510")
        for at in range(0, len(numbers), 400):
            registrar.ctl("allocate", *numbers[at : at + 400], "--ocn", "1510")
        events = registrar.ctl("history", "--type", "allocated", "--json").stdout.splitlines()
        third_last = json.loads(events[-3])["id"]
        for words, n in (
            ("", 50),
            ("--since 1h", 1200),
            ("--json", 1200),
            ("--format csv", 1200),
            ("--limit 1", 1),
            ("--limit 2000", 1200),
            ("--limit 1000 --json", 1000),
            ("--limit 3 --format csv", 3),
            ("--limit 3 --since 1h", 3),
            (f"--limit 1 --since {third_last}", 1),
            (f"--limit 9 --since {third_last}", 2),
        ):
            with self.subTest(words):
                done = registrar.ctl("history", "--type", "allocated", *words.split())
                self.assertEqual(re.findall(r"\+1201558\d{4}", done.stdout), numbers[-n:])
                self.assertEqual("newest 50" in done.stderr, words == "")
        self.assertEqual(registrar.ctl("history", numbers[0]).stderr, "")
        registrar.ctl("history", "--raw", "--limit", 1, expect=2)

    def test_long_values_fit_100_columns_and_lose_nothing(self):
        number = "+12015570123"
        values = {
            "route": f"sip:{'r' * 150}@long.example",
            "assignee": "Müller und " * 16 + "Co",
            "location": "東京" * 33,
            "x-" + "n" * 25: "v" * 200,
        }
        self.port(number, "L" * 16, "WIDE", *(f"{name}={text}" for name, text in values.items()))
        now = self.registrar.history(number)[-1]["time"]
        everything = [*values.values(), CARRIERS["L" * 16], CARRIERS["WIDE"]]
        for words, texts in (
            (("show", number), everything),
            (("history", number), everything),
            (("history",), everything),
            (("show", number, "--at", now), [CARRIERS["WIDE"]]),
        ):
            for options in (), ("--verbose",):
                with self.subTest(words=words, options=options):
                    shown = self.ctl(*words, *options)
                    self.assertLessEqual(max(map(width, shown.splitlines())), 100, shown)
                    for text in texts:
                        self.assertIn(
                            "".join(text.split()), "".join(shown.replace(" | ", "").split())
                        )
