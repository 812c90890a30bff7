"""Random thefts with a carrier's key. The thief rewrites numbers, entries and the carrier's record,
puts odd bytes into every text, and adds changes that cannot be undone. Somebody else edits some of
the names. The operator pastes the undo's advice into a shell. Then calls go where they went before,
and no text of the thief has reached a terminal, the shell or nsupdate.

A failure prints its seed. STORIES=17 in the environment chooses it."""

import collections
import random
import re

import dns.rdata

from fixtures import fixture, update_fixture as uf
from security.test_stolen_key import Theft, Z, name_of, own

NUMBERS = [own(i) for i in range(6)]
PREFIXES = ["+1201555", "+12015552", "+12015553", "+12015554"]
CARRIER = f"1510._ocn.{Z}"
PRINTABLE = ["$(touch hit)", "`touch hit`", "'; touch hit; '", '"; touch hit; "', "\\", "\\\\", "$IFS",
             "; `x`", " " * 30 + "e164ctl stop", "!!", "#", "*", "%n", "--force", "é", "|", ">hit"]
CONTROL = ["\nEOF\ntouch hit\n", "\r", "\x1b[2J", "\x9b2J", "\x00", "\x7f", "\t", "\u202e", "\u2028"]
IS_CONTROL = re.compile("[\x00-\x09\x0b-\x1f\x7f-\x9f\u2028-\u202e]")


def escaped(text):
    return "".join(f"\\{byte:03}" for byte in text.encode())


class Thief:
    """Makes the changes of requests, as (name, type, rdata, whether to delete)."""

    def __init__(self, seed):
        self.chance, self.serial = random.Random(seed), 0

    def odd(self):
        pieces = self.chance.choice([PRINTABLE, PRINTABLE, PRINTABLE + CONTROL])
        return "a" + "".join(self.chance.sample(pieces, 2))

    def reroute(self):
        """It always writes a value, because the undo lists no name that has only lost some."""
        self.serial += 1
        entries = [f"1510._route.{name_of(prefix)}" for prefix in PREFIXES]
        name = self.chance.choice([*map(name_of, NUMBERS), *entries])
        rule = f'"u" "E2U+sip" "!^(.*)$!sip:\\\\1@thief{self.serial}.example!" .'
        changes = [(name, "TXT", field, True) for field in ("route", "backup_route", "lrn", "naptr")
                   if self.chance.random() < 0.3]
        if name not in entries and self.chance.random() < 0.5:
            changes.append((name, "TXT", f"inherit={self.chance.choice(['table', 'defaults'])}", False))
        return changes + self.chance.choice([
            [(name, "TXT", "route", True), (name, "NAPTR", f"100 10 {rule}", False)],
            [(name, "NAPTR", f"10 {self.serial} {rule}", False)],
            [(name, "TXT", f"lrn=+1201555{9000 + self.serial}", False)]])

    def shield(self):
        """The undo does not withdraw a block that routes calls."""
        self.serial += 1
        return [(f"*.{name_of(f'+12016{self.serial:03}')}", "TXT", "ocn=1510", False)]

    def scribbles(self):
        text, label = escaped(self.odd()), escaped(self.odd()[:30])
        for name in CARRIER, name_of(own(0)), f"1510._route.{name_of(PREFIXES[1])}":
            yield name, "TXT", f"x-note={text}"
            yield name, "TXT", f"X-{label}=1"
        yield CARRIER, "TXT", f"contact={text}"
        yield CARRIER, "TXT", f"default-route=sip:{text}@thief.example"
        yield CARRIER, "TXT", text
        yield CARRIER, "URI", f'1 1 "https://thief.example/{text}"'
        yield CARRIER, "RP", f"{label}.thief.example. ."
        yield name_of(own(1)), "TXT", f"cnam={escaped(self.odd()[:15])}"
        yield name_of(own(1)), "NAPTR", f'200 1 "u" "E2U+web:http" "!^.*$!http://t.example/{text}!" .'
        for field in "assignee", "location", "contact":
            yield name_of(own(2)).replace(Z, f"w.{Z}"), "TXT", f"{field}={text}"
        yield f"{label}.1510._key.{CARRIER}", "TXT", "hmac-sha256:" + "QUJD" * 8


@fixture.slow
class RandomThefts(Theft):
    def send(self, changes, key_file=None):
        message = uf.message(uf.Key.of_file(key_file or self.key_file))
        for name, rrtype, text, is_deleted in changes:
            rdata = dns.rdata.from_text("IN", rrtype, f'"{text}"' if rrtype == "TXT" else text)
            if is_deleted:
                message.delete(name, rdata)
            else:
                message.add(name, 300, rdata)
        return uf.send(self.one.address, message, "tcp").rcode == "NOERROR"

    def routing(self):
        numbers = [self.operator.get(f"/v1/numbers/{number}") for number in NUMBERS]
        return {
            "numbers": [(one.get("inherit", "table"), self.routes_of(one["properties"])) for one in numbers],
            "table": {one["route_prefix"]: self.routes_of(one)
                      for one in self.operator.get("/v1/routes?carrier=1510")["items"]
                      if any(self.routes_of(one))},
            "carrier": sorted(line for line in self.one.ctl("export", "--format", "zone").stdout.splitlines()
                              if line.startswith("1510._ocn"))}

    @staticmethod
    def routes_of(values):
        return values.get("route"), values.get("lrn"), sorted(values.get("naptr", []))

    def assert_harmless(self, report):
        for line in re.findall("(?m)^(?:error|warning): (?:carrier |.* was ).*|^    update .*", report):
            self.assertNotRegex(line.strip(), r"[$`|>!]|  |\\[^0-9.#]")
        for words in (["history", "--since", "1h"], ["history", own(0)], ["history", own(2)], ["key", "list"],
                      ["carrier", "list"], ["show", own(0)], ["show", own(1)], ["show", own(2)], ["routes"]):
            done = self.one.ctl(*words)
            report += done.stdout + done.stderr
        self.assertNotRegex(report, IS_CONTROL)

    def play(self, seed, seen):
        thief, before = Thief(seed), self.routing()
        self.steal("--role", "carrier", "--ocn", "1510")
        for i in range(12):
            changes = [one for _ in range(thief.chance.randint(1, 3)) for one in thief.reroute()]
            self.send(changes + (thief.shield() if thief.chance.random() < 0.3 else []))
            if thief.chance.random() < 0.5:
                self.send([(name, "TXT", f"x-later={i}", False) for name in {one[0] for one in changes}],
                          f"{self.one.state}/authority.key")
        for _ in range(3):
            seen["texts"] += sum(self.send([(*one, False)]) for one in thief.scribbles())
        self.assertNotEqual(self.routing(), before)
        self.assert_harmless("")
        self.one.ctl("key", "revoke", "lost.1510")
        done = self.undo()
        self.assert_harmless(done.stderr)
        self.follow_advice(done)
        self.assertEqual(self.routing(), before, done.stderr)
        self.assertNotIn("To set it back", self.undo().stderr)
        seen.update(re.findall(r"(?m)^    e164ctl (?:un)?set \S+ '?(\w+)", done.stderr))
        seen.update(re.findall(r"--ocn|nsupdate", done.stderr))

    def prepare(self):
        backups = ("backup_route=sip:{number}@spare.example",
                   'naptr=100 30 "u" "E2U+sip" "!^(.*)$!sip:\\\\1@last.example!" .')
        for name in own(0), own(1), f"{PREFIXES[1]}*":
            self.one.ctl("set", name, "route=sip:{number}@own.example", "lrn=+12015550000", *backups)
        self.one.ctl("set", own(2), "route=none")
        self.one.ctl("set", own(3), "cnam=JO", "inherit=defaults")
        self.one.ctl("set", f"{PREFIXES[2]}*", "route=sip:{number}@pbx.example")

    def test_stories(self):
        self.maxDiff, seen = None, collections.Counter()
        seeds = fixture.seeds(4, 40)
        for i, seed in enumerate(seeds):
            with self.subTest(seed=seed):
                if i > 0:
                    self.doCleanups()
                    self.setUp()
                self.prepare()
                self.play(seed, seen)
        if len(seeds) >= 4:
            self.assertEqual(set(+seen), {"route", "backup_route", "lrn", "naptr", "inherit",
                                          "--ocn", "nsupdate", "texts"})
