"""The tables of a registrar (doc/reading.md): each reader gets its own part."""

import unittest

import dns.flags
import dns.message
import dns.query
import dns.rcode

import bed
import update_bed as ub


class Tables(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = bed.Registrar()
        cls.registrar.init("--ns", "ns1=127.0.0.1")
        cls.registrar.start()
        cls.addClassCleanup(cls.registrar.stop)
        ctl = cls.registrar.ctl
        ctl("pool", "open", "1201592", "--digits", "11")
        cls.keys = {ocn: ub.Key(ctl("key", "add", f"admin.{ocn}", "--role",
                                    "carrier", "--ocn", ocn).stdout)
                    for ocn in ("1510", "5678")}
        cls.keys["authority"] = ub.authority(cls.registrar)
        cls.keys["transfer"] = ub.Key(
            ctl("key", "add", "secondary", "--role", "transfer").stdout)

    def table(self, name, key=None):
        """The rows, each as one text; the RCODE if it is not NOERROR."""
        query = dns.message.make_query(f"{name}.e164d", "TXT", "CH")
        if key:
            query.use_tsig(self.keys[key].ring)
        host, port = self.registrar.address
        answer = dns.query.tcp(query, host, bed.PATIENCE, port,
                               one_rr_per_rrset=True)
        if answer.rcode():
            return dns.rcode.to_text(answer.rcode())
        return [b" ".join(one[0].strings).decode() for one in answer.answer]

    def add(self, key, *pairs):
        update = ub.message(self.keys[key])
        for name, text in pairs:
            update.add(name, 300, "TXT", f'"{text}"')
        self.assertEqual(
            ub.send(self.registrar.address, update, "tcp").rcode, "NOERROR")

    def test_readers(self):
        for key in (None, "transfer", "1510"):
            self.assertEqual(self.table("cluster", key), ["changes=yes"])
            for name in ("registrars", "utilization"):
                self.assertEqual(self.table(name, key), "REFUSED")
        for key in (None, "transfer"):
            for name in ("keys", "aging", "1.values", "2020-01-01.slot"):
                self.assertEqual(self.table(name, key), "REFUSED")
        self.assertEqual([row.split()[0] for row in self.table("keys", "1510")],
                         ["name=admin.1510"])
        self.assertEqual(len(self.table("keys", "authority")), 4)

    def test_values_and_aging_numbers_are_their_holders(self):
        name, values = "1.0.0.0.2.9.5.1.0.2.1", "12015920001.values"
        self.add("1510", (name, "ocn=1510"), (f"{name}.w", "assignee=Jo"))
        self.add("1510", (f"{name}.w", "assignee=Al"))
        self.assertEqual([row.split()[1] for row in self.table(values, "1510")],
                         ["removed=assignee=Jo", "added=assignee=Al"])
        self.assertEqual(self.table(values, "5678"), [])
        self.add("authority", (name, "ocn=5678"))
        for key in ("1510", "5678"):
            self.assertEqual(self.table(values, key), [])
        self.add("5678", (name, "status=released"))
        self.assertIn("number=12015920001", self.table("aging", "5678")[0])
        self.assertEqual(self.table("aging", "1510"), [])
        self.assertEqual(self.table("2020-01-01.slot", "1510"), ["slot=0"])
        self.assertNotEqual(self.table("2999-01-01.slot", "1510"), ["slot=0"])

    def test_pages(self):
        for letter in "AB":
            self.add("authority", *((f"{letter}{i:03}._ocn", "name=" + "n" * 200)
                                    for i in range(150)))
        *first, more = self.table("carriers")
        rest = self.table(f"after-{len(first)}.carriers")
        self.assertEqual((more, len(first + rest), len(set(first + rest))),
                         ("more", 302, 302))

    def test_odd_questions(self):
        for name in ("none", "a.b.pools", "after-1"):
            self.assertEqual(self.table(name, "authority"), "REFUSED")
        for name in ("blocks", "*.values", "9" * 16 + ".values", "x.slot", "slot",
                     "9" * 15 + "*.blocks", f"after-{'9' * 15}.pools"):
            self.assertEqual(self.table(name, "authority"), [])

    def test_udp_gets_no_rows(self):
        """Nobody can aim a long answer at a forged address"""
        host, port = self.registrar.address
        answer = dns.query.udp(dns.message.make_query("pools.e164d", "TXT", "CH"),
                               host, bed.PATIENCE, port)
        self.assertTrue(answer.flags & dns.flags.TC)
        self.assertEqual(answer.answer, [])
