"""The subscriber of a number reads and changes it with the PIN and no key.
Guessing stops only the guesser, and nobody learns what is another's."""

import itertools
import json
import re
import subprocess

import dns.edns
import dns.message

import bed
import test_rules
import update_bed as ub
import wire

PIN_OPTION = 65164
BLOCKED = 15  # extended error, RFC 8914 4.16
UNKNOWN = 4   # exit code after SERVFAIL
WRONG = "7150382946"


def name(number, top=""):
    return ".".join([*reversed(number), *top, bed.ZONE, ""])


def query(owner, pin=None, rrtype="TXT"):
    options = [dns.edns.GenericOption(PIN_OPTION, pin.encode())] if pin else []
    return dns.message.make_query(owner, rrtype, use_edns=0, options=options,
                                  id=1)


def update(number, pin, text="contact=jo@example.org"):
    made = ub.message()
    made.id = 1
    made.present(f"_pin.{name(number)}", "TXT", pin)
    made.add(name(number, "w"), 300, "TXT", text)
    return made


class Subscribers(test_rules.Carriers):
    """Each client has a loopback address of its own."""

    count = itertools.count(1)

    def attempt(self, ocn, *words, **kwargs):
        """e164ctl by DNS, once; ocn None: without a key."""
        key = ["--key", self.files[ocn]] if ocn else []
        return subprocess.run(
            [bed.program("e164ctl"), "--server",
             self.registrar.url, *key, *words],
            capture_output=True, text=True, timeout=bed.PATIENCE, **kwargs)

    def ctl(self, ocn, *words, expect=0, **kwargs):
        """Its output. On a busy machine it may need more attempts, and one of
        them may have set the subscriber's new PIN."""
        for _ in range(20):
            done = self.attempt(ocn, *words, **kwargs)
            if done.returncode != UNKNOWN:
                break
            pin = re.search(r"the PIN is (\d+)", done.stderr)
            if pin and not ocn:
                self.registrar.ctl("pool", "open", "99")  # decided behind it
                if self.send(query(name(words[1], "h"), pin[1])).message.answer:
                    return pin[1]
        self.assertEqual(done.returncode, expect, done.stderr)
        return done.stdout.strip()

    def allocate(self):
        """A new number of 1510, and its PIN."""
        number = f"1201592{next(self.count):04}"
        self.ctl("1510", "allocate", number, "assignee=Jo")
        return number, self.ctl("1510", "set", number, "--new-pin")

    def my(self, number, pin, *words, **kwargs):
        return self.ctl(None, "my", number, *words, input=pin, **kwargs)

    def client(self):
        return f"127.1.{next(self.count)}.1"

    def ask(self, made, client=None):
        with wire.Tcp(self.registrar.address,
                      source=client or self.client()) as connection:
            connection.send(made.to_wire())
            return ub.Answer(connection.recv(), made.keyring, made.mac)

    def send(self, made, *args):
        """The same, again after SERVFAIL: the machine may be busy."""
        return bed.until("an answer in time", lambda: (
            got := self.ask(made, *args)).rcode != "SERVFAIL" and got)


class Pin(Subscribers):
    @bed.slow
    def test_life_of_a_number(self):
        """The subscriber reads, changes and moves it. The next subscriber sees
        nothing of the one before."""
        def events(pin):
            return [(event["event"], event["by"]) for event in
                    json.loads(self.my(number, pin, "--json"))["events"]]

        number, pin = self.allocate()
        self.assertRegex(pin, r"^\d{10}$")
        self.assertIn("assignee=Jo", self.my(number, pin))
        self.my(number, pin, "contact=jo@example.org", "--lock")
        self.my(number, pin, "--code-for", "5678", expect=1)
        self.ctl("1510", "unlock", number)
        pin = self.my(number, pin, "--new-pin")
        self.assertEqual(events(pin), [
            ("pin-set", "1510"), ("changed", "subscriber"), ("locked", "subscriber"),
            ("unlocked", "1510"), ("pin-set", "subscriber")])
        self.assertNotIn("admin", self.my(number, pin))
        pin = self.ctl("1510", "set", number, "--new-pin")
        self.assertEqual(events(pin), [("pin-set", "1510")])
        code = self.my(number, pin, "--code-for", "5678")
        self.ctl("5678", "port", number, "--code", code)
        new = self.ctl("5678", "set", number, "--new-pin")
        self.assertEqual(events(new), [("pin-set", "5678")])
        self.my(number, pin, expect=1)

    def test_code_seen_and_cancelled(self):
        """The carrier's code outlives a new PIN, so the subscriber must see it."""
        number, _ = self.allocate()
        code = self.ctl("1510", "code", number, "--for", "5678")
        pin = self.ctl("1510", "set", number, "--new-pin")
        self.assertIn("code-given", self.my(number, pin))
        self.my(number, pin, "--cancel-code")
        self.ctl("5678", "port", number, "--code", code, expect=1)

    def test_mistakes_of_a_subscriber(self):
        """A contact is one that notices can reach, and a code is for a carrier
        that exists. A refusal of a PIN says why."""
        number, pin = self.allocate()
        self.my(number, pin, "contact=+1 (201) 555-0100")
        for contact in ("201 555 0100", "jo.example.org"):
            self.my(number, pin, f"contact={contact}", expect=2)
        self.assertIn("contact=+12015550100", self.my(number, pin))
        done = self.attempt(None, "my", number, "--code-for", "5687", input=pin)
        self.assertIn("no carrier has the OCN 5687", done.stderr)
        self.ctl("1510", "code", number, "--for", "5687", expect=1)
        self.assertNotIn("code-given", self.my(number, pin))
        made = update(number, pin)
        made.add(f"_pin.{name(number)}", 0, "TXT", "1234567890")
        self.assertIn("easy to guess", self.ask(made).reason)
        made = update(number, pin)
        made.add(f"_pin.{name(number)}", 0, "TXT", f"jo{number[1:]}")
        self.assertIn("part of the number", self.ask(made).reason)

    def test_number_in_a_block(self):
        """The block's whois data are not the subscriber's. The first public
        record of the number does not cut its history."""
        number = "12015928001"
        self.ctl("1510", "allocate", "12015928*", "assignee=Corp")
        pin = self.ctl("1510", "set", number, "--new-pin")
        self.ctl("1510", "set", number, "cnam=JO")
        shown = json.loads(self.my(number, pin, "--json"))
        self.assertEqual(shown["whois"], [])
        self.assertIn("pin-set", [event["event"] for event in shown["events"]])

    def test_guesser_stops_only_itself(self):
        """Its sixth try is not looked at. The holder hears of it once."""
        def reports():
            return self.ctl("1510", "history", number).count("by outside")

        number, pin = self.allocate()
        guesser = self.client()
        self.ask(update(number, WRONG), guesser)
        for _ in range(4):
            self.assertNotEqual(
                self.ask(query(name(number, "w"), WRONG), guesser).ede, BLOCKED)
        self.assertEqual(self.ask(query(name(number, "h"), pin), guesser).ede,
                         BLOCKED)
        self.assertEqual(self.ask(update(number, pin), guesser).rcode,
                         "REFUSED")
        bed.until("the holder hears of it", reports)
        slot = self.registrar.status()["slot_applied"]
        for _ in range(3):
            self.assertEqual(self.send(update(number, WRONG)).rcode, "NXRRSET")
        self.assertEqual(self.registrar.status()["slot_applied"], slot)
        self.assertEqual(self.send(update(number, pin)).rcode, "NOERROR")
        self.assertEqual(reports(), 1)

    def test_refused_unseen(self):
        """With a line that is not for subscribers, a PIN is neither checked
        nor counted."""
        number, pin = self.allocate()
        client = self.client()
        short = update(number, pin)
        short.add(f"_pin.{name(number)}", 0, "TXT", "493821")
        for guess in (pin, *[WRONG] * 5):
            for made in (short, update(number, guess, "zip=07030")):
                self.assertEqual(self.ask(made, client).rcode, "REFUSED")
        self.assertEqual(self.send(query(name(number, "w"), pin), client).rcode,
                         "NOERROR")


class Others(Subscribers):
    """A carrier or unauthenticated client gets the same bytes, whatever others
    have."""

    def look(self, number, rrtype="TXT"):
        """All that 5678 learns of a number, without the number itself."""
        seen = []
        for top in "wh":
            made = query(name(number, top), rrtype=rrtype)
            made.use_tsig(self.keys["5678"].ring)
            got = self.send(made)
            seen.append((got.rcode, got.ede, got.message.answer, len(got.data)))
        return seen

    @bed.slow
    def test_anonymous_client(self):
        """A wrong PIN, the PIN of another number, no PIN set, no number: one
        answer. Each takes a turn, so none is quicker (tests/bench/run-events
        has the times)."""
        own, pin = self.allocate()
        self.ctl("1510", "allocate", "12015930001", "assignee=Jo")
        numbers = (self.allocate()[0], "12015930001", "12015930002")
        seen = set()
        for number in numbers:
            client = self.client()
            answers = [self.send(query(name(number, top), pin)) for top in "wh"]
            answers += [self.ask(query(name(number, "w"), WRONG), client)
                        for _ in range(6)][-1:]
            answers.append(self.send(update(number, pin)))
            digits = b"".join(b"\1" + d.encode() for d in reversed(number))
            seen.add(tuple(got.data.replace(digits, b"") for got in answers))
        self.assertEqual(len(seen), 1)
        for owner, rrtype in (("1510.h", "SOA"), ("all.h", "AXFR"),
                              ("1510._ocn", "AXFR"), ("*.1.0.2.1.h", "TXT")):
            self.assertEqual(self.ask(query(f"{owner}.{bed.ZONE}", pin,
                                            rrtype)).rcode, "REFUSED")
        made = update(own, pin)
        made.add(name(numbers[0], "w"), 300, "TXT", "contact=thief")
        self.assertEqual(self.ask(made).rcode, "REFUSED")

    def test_carrier(self):
        """Another's number looks like one that never was, also with its PIN.
        After a port neither side sees the other's time."""
        number, pin = self.allocate()
        code = self.ctl("1510", "code", number, "--for", "5678")
        for rrtype in ("TXT", "ANY", "NS"):
            self.assertEqual(self.look(number, rrtype),
                             self.look("12015930002", rrtype))
        for owner, rrtype in ((name(number, "w"), "TXT"), *itertools.product(
                (f"{ocn}.h.{bed.ZONE}" for ocn in ("1510", "9999", "all")),
                ("SOA", "AXFR"))):
            made = query(owner, pin, rrtype)
            made.use_tsig(self.keys["5678"].ring)
            self.assertEqual(self.send(made).rcode, "REFUSED")
        self.assertNotIn(number, self.ctl("5678", "events"))
        self.assertNotIn("5678", self.ctl("1510", "history", number))
        self.ctl("5678", "port", number, "--code", code)
        self.ctl("5678", "set", number, "zip=07030")
        for words in (("events",), ("history", number)):
            self.assertNotRegex(self.ctl("1510", *words), "zip|admin.5678")
            self.assertNotRegex(self.ctl("5678", *words),
                                "allocated|pin-set|code-given|admin.1510")
        self.assertNotIn("zip", self.ctl("1510", "show", number))

    def test_undo_tells_no_carrier(self):
        """A refused undo does not tell when another's PIN or whois data
        changed."""
        number, _ = self.allocate()
        made = ub.message(self.keys["1510"])
        made.add(f"{'.'.join(reversed(number))}.w.{bed.ZONE}.", 300, "TXT", "zip=07030")
        action = ub.send(self.registrar.address, made).action
        self.allocate()
        seen = set()
        for subject in (number, number[:-1] + "*", "12015930002"):
            for text in ("last", action, "0" * 24):
                made = ub.message(self.keys["5678"])
                made.add(f"_undo.{name(subject)}", 0, "TXT", text)
                seen.add(repr(self.send(made)))
        for text in (action, "0" * 24):
            made = ub.message(self.keys["5678"])
            made.add(f"_undo.{bed.ZONE}.", 0, "TXT", text)
            seen.add(repr(self.send(made)))
        self.assertEqual(len(seen), 1, seen)
        self.assertIn("zip=07030", self.ctl("1510", "show", number))


class Keys(Subscribers):
    def listed(self, key):
        return next(one for one in json.loads(self.registrar.ctl(
            "key", "list", "--json").stdout)["items"] if one["name"] == key)

    def test_day_of_last_use(self):
        """Queries count as well as changes, and a restart forgets neither."""
        self.assertNotIn("last_used", self.listed("admin.1510"))
        self.run_as("1510", f'update add {name("12015930001")} 9 TXT ocn=1510')
        self.ctl("5678", "show", "12015930001")
        self.registrar.stop()
        self.registrar.start()
        for key in ("admin.1510", "admin.5678"):
            self.assertRegex(self.listed(key)["last_used"], r"^2...-..-..$")
        self.assertRegex(self.registrar.ctl("key", "list").stdout,
                         "(?m)^authority +authority( +-)+$")

    def test_no_key_outlives_its_maker(self):
        made = ub.message(ub.Key(self.registrar.ctl(
            "key", "add", "temp", "--role", "carrier", "--ocn", "1510",
            "--expires", "2099-01-01").stdout))
        made.add("next.1510._key.1510._ocn", 0, "TXT", "hmac-sha256:" + "A" * 32)
        self.assertEqual(self.send(made).rcode, "NOERROR")
        self.assertEqual(self.listed("next.1510")["expires"],
                         self.listed("temp")["expires"])
