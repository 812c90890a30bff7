"""What a carrier with a good key can do to the others: attacks with a broken or
hostile program, each beside a carrier that goes on working."""

import os
import unittest

from fixtures import certificate_fixture, fixture, journals, update_fixture
from updates import test_rules

PINS_IN_MESSAGE = 4  # so few that a busy machine has time to check them
WRONG_A_DAY = 12
NUMBERS = 12015559000


def owner(digits):
    return f"{test_rules.number(digits)}.{fixture.ZONE}."


class Guesses(test_rules.Carriers):
    """PINs, tried at many numbers."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        made = update_fixture.message(update_fixture.authority(cls.registrar))
        made.add(f"5678._ocn.{fixture.ZONE}.", 300, "TXT", f'"pin-attempts-per-day={WRONG_A_DAY}"')
        assert update_fixture.send(cls.registrar.address, made).rcode == "NOERROR"

    def send(self, ocn, lines, prereqs=()):
        made = update_fixture.message(self.keys[ocn])
        for name, text in prereqs:
            made.present(name, "TXT", f'"{text}"')
        for name, text in lines:
            made.add(name, 300, "TXT", f'"{text}"')
        return update_fixture.send(self.registrar.address, made, "tcp")

    def port(self, digits, label, secret):
        """5678 ports a number with its PIN or port code."""
        return self.send(
            "5678", [(owner(digits), "ocn=5678")], [(f"{label}.{owner(digits)}", secret)]
        ).rcode

    @fixture.slow
    def test_everywhere(self):
        """After 12 wrong PINs at as many numbers the carrier has to wait, and
        the authority hears of it. Its port codes go on, and so do others."""
        names = [owner(NUMBERS + i) for i in range(WRONG_A_DAY + PINS_IN_MESSAGE)]
        made = self.send("1510", [(name, "ocn=1510") for name in names])
        self.assertEqual(made.rcode, "NOERROR")
        code = "7KQ2M9XD04RTZ8VBN1HC"
        self.assertEqual(
            self.send(
                "1510", [(f"_pin.{names[0]}", "4938217730"), (f"_code.{names[1]}", f"5678:{code}")]
            ).rcode,
            "NOERROR",
        )
        for i in range(2, len(names), PINS_IN_MESSAGE):
            self.send(
                "5678",
                [],
                [
                    (f"_pin.{name}", f"775533{k}")
                    for k, name in enumerate(names[i : i + PINS_IN_MESSAGE])
                ],
            )
        self.assertEqual(self.port(NUMBERS, "_pin", "4938217730"), "REFUSED")
        fixture.until(
            "a line in the log",
            lambda: "event=pins-guessed" in self.registrar.log_text(),
            log=self.registrar.log,
        )
        self.assertEqual(self.port(NUMBERS + 1, "_code", code), "NOERROR")


class Fills(unittest.TestCase):
    """Records that fill the memory of all registrars."""

    AT_ONCE = 16
    DATA = 2900  # bytes at each number

    def setUp(self):
        self.registrar = fixture.Registrar(extra="zone-max-size: 16M\n")
        self.registrar.init_as_copy("--ns", "ns1=127.0.0.1")
        self.registrar.start()
        self.addCleanup(self.registrar.stop)
        self.registrar.ctl("pool", "open", "1201")
        self.keys = {
            ocn: update_fixture.Key(
                self.registrar.ctl("key", "add", ocn, "--role", "carrier", "--ocn", ocn).stdout
            )
            for ocn in ("1510", "5678")
        }

    def allocate(self, ocn, first, count, data=0):
        """Allocate numbers, each with a certificate of its own."""
        made = update_fixture.message(self.keys[ocn])
        for digits in range(first, first + count):
            made.add(owner(digits), 300, "TXT", f'"ocn={ocn}"')
            if data:
                made.add(owner(digits), 300, certificate_fixture.random_link(data))
        return update_fixture.send(self.registrar.address, made, "tcp")

    def fill(self, first):
        """1510 allocates numbers until it is refused; the next available
        number."""
        while True:
            answer = self.allocate("1510", first, self.AT_ONCE, self.DATA)
            if answer.rcode != "NOERROR":
                self.assertEqual(answer.rcode, "REFUSED")
                self.assertIn("exceeds its quota", answer.reason)
                self.assertEqual(answer.error, "quota")
                return first
            first += self.AT_ONCE

    @fixture.slow
    def test_image(self):
        """One carrier gets four fifths of it at most, and can still release
        something. Others go on; the authority hears of it, and can give the
        carrier more."""
        end = self.fill(12015550000)
        for i in range(10):
            self.assertEqual(self.allocate("5678", 12017000000 + i * 100, 100).rcode, "NOERROR")
        fixture.until(
            "a line in the log",
            lambda: "event=quota-exceeded" in self.registrar.log_text(),
            log=self.registrar.log,
        )
        status = self.registrar.status()
        self.assertEqual(status["largest_carrier"], "1510")
        self.assertGreater(status["largest_memory"], status["image_max"] * 0.7)
        made = update_fixture.message(self.keys["1510"])
        made.add(owner(12015550000), 300, "TXT", '"status=released"')
        self.assertEqual(update_fixture.send(self.registrar.address, made).rcode, "NOERROR")
        made = update_fixture.message(update_fixture.authority(self.registrar))
        made.add(f"1510._ocn.{fixture.ZONE}.", 300, "TXT", '"quota-percent=90"')
        self.assertEqual(update_fixture.send(self.registrar.address, made).rcode, "NOERROR")
        self.assertGreater(self.fill(end), end)

    def test_a_smaller_quota_is_logged_too(self):
        self.registrar.ctl("carrier", "set", "1510", "quota_percent=2")
        self.fill(12015550000)
        fixture.until(
            "a line in the log",
            lambda: "event=quota-exceeded" in self.registrar.log_text(),
            log=self.registrar.log,
        )


@unittest.skipUnless(os.getuid() == 0, "needs root, to mount a tmpfs")
class Churns(unittest.TestCase):
    """A program that changes the same numbers again and again."""

    @fixture.slow
    def test_history(self):
        """A carrier reaches its history quota while there is still space for others."""
        try:
            disk = fixture.disk()
        except fixture.Failure:
            self.skipTest("a tmpfs cannot be mounted here")
        registrar = fixture.Registrar(
            directory=disk, extra="low-disk: 0\nstore-cache-size: 1M\nballast-size: 0\n"
        )
        registrar.init("--ns", "ns1=127.0.0.1")
        self.addCleanup(registrar.start().stop)
        registrar.ctl("pool", "open", "1201")
        keys = {
            ocn: update_fixture.Key(
                registrar.ctl("key", "add", ocn, "--role", "carrier", "--ocn", ocn).stdout
            )
            for ocn in ("1510", "5678")
        }

        def send(ocn, numbers, text):
            made = update_fixture.message(keys[ocn])
            for digits in numbers:
                made.add(owner(digits), 300, "TXT", f'"{text}"')
            return update_fixture.send(registrar.address, made, "tcp")

        numbers = range(12010000000, 12018000000, 20011)
        self.assertEqual(send("1510", numbers, "ocn=1510").rcode, "NOERROR")
        fixture.leave_space(registrar.directory, 8 << 20)
        for i in range(1000):
            answer = send("1510", numbers, f"cnam={i}")
            if answer.rcode == "REFUSED":
                break
        self.assertIn("history from the last day", answer.reason)
        self.assertEqual(send("5678", [12019999999], "ocn=5678").rcode, "NOERROR")


@fixture.slow
class Amplifies(unittest.TestCase):
    """A short message that changes many names."""

    def test_route_of_a_block(self):
        """It is one change in the journal, however many numbers inherit it."""
        count = 100000 if fixture.Options.is_long else 5000
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        self.addCleanup(registrar.stop)
        key = update_fixture.Key(
            registrar.ctl("key", "add", "1510", "--role", "carrier", "--ocn", "1510").stdout
        )
        registrar.ctl("pool", "close", "+120155", "--digits", 11)
        block = f"*.{owner(120155)}"

        def route(signer, host):
            made = update_fixture.message(signer)
            made.add(block, 300, "TXT", '"ocn=1510"')
            made.replace(block, 300, "NAPTR", f'100 10 "u" "E2U+sip" "!^.*$!sip:a@{host}!" .')
            answer = update_fixture.send(registrar.address, made, "tcp", timeout=fixture.PATIENCE)
            # SERVFAIL: a busy machine takes longer than an answer may
            self.assertIn(answer.rcode, ("NOERROR", "SERVFAIL"), answer.reason)
            fixture.until(
                "the route",
                lambda: host in registrar.ctl("show", "12015500007", expect=None).stdout,
            )

        route(update_fixture.authority(registrar), "old.test")
        path = os.path.join(registrar.directory, "numbers.csv")
        with open(path, "w", encoding="utf-8") as out:
            out.write("number,ocn,cnam\n")
            out.writelines(f"120155{i:05d},1510,N{i}\n" for i in range(count))
        registrar.ctl("import", path, timeout=600)
        slot = registrar.status()["slot_applied"] + 1
        route(key, "new.test")
        self.assertEqual(registrar.status()["slot_applied"], slot)
        fixture.until("the slot", lambda: slot in journals.read(registrar.state))
        value = journals.read(registrar.state)[slot]
        self.assertEqual([len(part.changes) for part in journals.parts(slot, value)], [1])
