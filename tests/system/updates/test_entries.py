"""Routing tables by DNS UPDATE: where a value goes, and what DNS then answers."""

import itertools
import re
import unittest

import dns.message
import dns.query

from fixtures import fixture, update_fixture as uf

FORCE = f'prereq yxrrset _force.{fixture.ZONE}. TXT "1"'


def name(digits, front=""):
    return f"{front}{'.'.join(reversed(digits))}.{fixture.ZONE}."


def block(digits):
    return name(digits, "*.")


def entry(ocn, digits):
    return name(digits, f"{ocn}._route.")


def route(owner, host):
    return f'update add {owner} 300 NAPTR 100 10 "u" "E2U+sip" "!^.*$!sip:a@{host}!" .'


def text(owner, value):
    return f'update add {owner} 300 TXT "{value}"'


class Entries(unittest.TestCase):
    codes = itertools.count(1201200)

    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init()
        cls.registrar.start()
        cls.addClassCleanup(cls.registrar.stop)
        cls.registrar.ctl("pool", "open", "+1201", "--digits", 11)
        cls.keys = {"authority": None}
        for ocn in "1510", "5678":
            cls.keys[ocn] = f"{cls.registrar.directory}/{ocn}.key"
            with open(cls.keys[ocn], "w", encoding="ascii") as out:
                out.write(
                    cls.registrar.ctl(
                        "key", "add", f"k.{ocn}", "--role", "carrier", "--ocn", ocn
                    ).stdout
                )
            cls.registrar.ctl("carrier", "set", ocn, f"default_route=sip:a@default.{ocn}.test")

    def setUp(self):
        """1510 has a block, and a PBX in it."""
        self.code = str(next(self.codes))
        self.pbx = self.code + "02"
        self.send("1510", text(block(self.code), "ocn=1510"), route(block(self.code), "block.test"))
        self.send("1510", route(block(self.pbx), "pbx.test"))

    def send(self, who, *lines, rcode="NOERROR"):
        done = uf.nsupdate(self.registrar, lines, self.keys[who])
        self.assertEqual(uf.rcode_of(done), rcode, (lines, done.stdout))

    def ask(self, owner, kind):
        answer = dns.query.tcp(
            dns.message.make_query(owner, kind),
            fixture.LOOPBACK,
            fixture.PATIENCE,
            self.registrar.port,
        ).answer
        return " ".join(sorted(str(one) for rrset in answer for one in rrset))

    def host(self, owner):
        return " ".join(re.findall(r"@([\w.]+)\.test", self.ask(owner, "NAPTR")))

    def hosts(self, *lines):
        """Where the calls to these lines of the block go."""
        return [self.host(name(self.code + line)) for line in lines]

    def transfer(self, old, new, *lines):
        self.send(
            "authority",
            f'prereq yxrrset _has.{block(self.code)} TXT "ocn={old}"',
            text(block(self.code), f"ocn={new}"),
            *lines,
        )

    def test_a_value_at_a_wildcard_goes_to_the_holders_entry(self):
        self.assertEqual(
            [self.host(entry("1510", one)) for one in (self.code, self.pbx)], ["block", "pbx"]
        )
        self.send("authority", text(block(self.pbx), "cnam=CLINIC"))
        self.assertEqual(self.ask(entry("1510", self.pbx), "TXT"), '"cnam=CLINIC" "ocn=1510"')
        self.assertEqual(self.ask(name(self.pbx + "00"), "TXT"), '"cnam=CLINIC" "ocn=1510"')
        self.assertEqual(self.hosts("0199", "0200", "0300"), ["block", "pbx", "block"])

    def test_one_message_allocates_a_block_and_routes_a_part_of_it(self):
        self.code = str(next(self.codes))
        self.send(
            "1510", route(block(self.code + "02"), "pbx.test"), text(block(self.code), "ocn=1510")
        )
        self.assertEqual(self.hosts("0199", "0200"), ["default.1510", "pbx"])

    def test_every_form_of_delete_ends_an_entry_and_leaves_the_block(self):
        for line in (
            f"update delete {block(self.pbx)}",
            f"update delete {block(self.pbx)} NAPTR",
            f'update delete {block(self.pbx)} TXT "route"',
            f"update delete {entry('1510', self.pbx)}",
            f"update delete {entry('1510', self.pbx)} NAPTR",
            text(block(self.pbx), "status=released"),
        ):
            with self.subTest(line):
                self.send("1510", route(block(self.pbx), "pbx.test"))
                self.send("1510", line)
                self.send("1510", f"prereq nxdomain {entry('1510', self.pbx)}")
                self.assertEqual(self.hosts("0200"), ["block"])
        self.send("1510", f"update delete {block(self.code)}", rcode="REFUSED")
        self.send("1510", f"update delete {block(self.code)} NAPTR")
        self.assertEqual(self.hosts("0200"), ["default.1510"])

    def test_prerequisites_see_the_holders_entry(self):
        self.send(
            "1510", f"prereq yxdomain {block(self.pbx)}", f"prereq yxrrset {block(self.pbx)} NAPTR"
        )
        self.send("1510", f"prereq nxdomain {block(self.pbx)}", rcode="YXDOMAIN")
        self.transfer("1510", "5678", FORCE)
        self.send("5678", f"prereq nxdomain {block(self.pbx)}")

    def test_an_entry_holds_only_values(self):
        for value in (
            "ocn=5678",
            "frozen=yes",
            "locality=Anytown",
            "lock=port",
            "inherit=table",
            "digits=11",
        ):
            with self.subTest(value):
                self.send("1510", text(entry("1510", self.pbx), value), rcode="REFUSED")
        self.send("authority", route(entry("9999", self.pbx), "nobody.test"), rcode="REFUSED")

    def test_a_transfer_changes_no_table_and_its_reversal_restores_every_answer(self):
        lines = "0100", "0101", "0200", "0201"
        self.send("1510", *(text(name(self.code + line), "cnam=STAYS") for line in lines[::2]))
        self.transfer("1510", "5678", route(block(self.code), "next.test"))
        self.assertEqual(self.hosts(*lines), ["block", "next", "pbx", "next"])
        self.send("1510", route(block(self.pbx), "moved.test"), rcode="REFUSED")
        self.send(
            "1510",
            f"update delete {entry('1510', self.pbx)} NAPTR",
            route(entry("1510", self.pbx), "moved.test"),
        )
        self.assertEqual(self.hosts(*lines), ["block", "next", "moved", "next"])
        self.transfer("5678", "1510")
        self.assertEqual(self.hosts(*lines), ["block", "block", "moved", "moved"])

    def test_a_number_that_is_ported_in_skips_the_table_until_told_otherwise(self):
        number = name(self.code + "0100")
        self.send("authority", route(entry("5678", self.code), "table.test"))
        self.send(
            "authority", f'prereq yxrrset _has.{number} TXT "ocn=1510"', text(number, "ocn=5678")
        )
        self.assertEqual(self.host(number), "default.5678")
        for value, host in ("table", "table"), ("defaults", "default.5678"):
            self.send("5678", text(number, f"inherit={value}"))
            self.assertEqual((self.host(number), self.ask(number, "TXT")), (host, '"ocn=5678"'))
        self.send("5678", text(number, "inherit=block"), rcode="REFUSED")
        self.send("1510", text(number, "inherit=table"), rcode="REFUSED")

    def test_the_last_change_at_a_prefix_is_that_of_the_senders_table(self):
        self.transfer("1510", "5678", FORCE)
        self.send("1510", text(entry("1510", self.pbx), "cnam=OLD"))
        self.send("5678", text(block(self.pbx), "cnam=NEW"))
        undo = f'update add _undo.{block(self.pbx)} 0 TXT "last"'
        for who, left in ("1510", '"cnam=NEW" "ocn=5678"'), ("authority", ""):
            self.send(who, undo)
            self.assertEqual(
                [self.ask(entry(ocn, self.pbx), "TXT") for ocn in ("1510", "5678")],
                ['"ocn=1510"', left],
            )
