"""Labels, reservations and suspension by DNS alone: who can query them, and the
sweep of dead reservations. tests/unit/rules/test_stock.c has the rules."""

import unittest

import dns.message
import dns.rcode

from fixtures import api, fixture, update_fixture as uf


def owner(digits, *labels):
    return ".".join([*reversed(digits), *labels, fixture.ZONE]) + "."


def entry(digits):
    return owner(digits, "A", "_ocn", "w")


class Stock(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        cls.keys = {}
        for ocn in "AB":
            added = registrar.ctl(
                "key", "add", f"k.{ocn.lower()}", "--role", "carrier", "--ocn", ocn
            )
            cls.keys[ocn] = added.stdout
            with open(f"{registrar.directory}/{ocn}.key", "w", encoding="utf-8") as out:
                out.write(added.stdout)
        registrar.ctl("allocate", "+1201555*", "--ocn", "A", "--digits", 11)

    def update(self, *lines, expect="NOERROR"):
        done = uf.nsupdate(self.registrar, lines, f"{self.registrar.directory}/A.key")
        self.assertEqual(uf.rcode_of(done), expect)

    def ask(self, name, ocn="A", rtype="TXT"):
        """The records of the answer as text, or REFUSED."""
        data = dns.message.make_query(name, rtype).to_wire()
        if ocn:
            data = uf.sign(data, uf.Key(self.keys[ocn]))
        raw = uf.exchange(self.registrar.address, data)
        # Leave out the additional section, which has only the signature.
        answer = dns.message.from_wire(raw[:10] + bytes(2) + raw[12:], ignore_trailing=True)
        if answer.rcode() == dns.rcode.REFUSED:
            return "REFUSED"
        return sorted(record.to_text() for rrset in answer.answer for record in rrset)

    def test_only_the_holder_reads_its_table(self):
        alias = "*." + owner("12015551", "w")
        self.update(f'update add {alias} 0 TXT "my-supplier=Acme"')
        for name in alias, entry("12015551"):
            self.assertEqual(self.ask(name), ['"my-supplier=Acme"'])
            self.assertEqual(self.ask(name, "B"), "REFUSED")
            self.assertEqual(self.ask(name, None), "REFUSED")
        self.assertEqual(self.ask(entry("12015552"), "B"), "REFUSED")
        self.assertEqual(self.ask(owner("12015551000"), None), ['"ocn=A"'])
        self.update(f'update add {alias} 0 TXT "my-supplier="', expect="REFUSED")
        self.assertNotIn("my-supplier", self.registrar.log_text())

    def test_parked_routes_are_whois_data(self):
        number, whois = owner("12015552000"), owner("12015552000", "w")
        route = '100 10 "u" "E2U+sip" "!^.*$!sip:ann@own.example!" .'
        self.update(f"update add {number} 300 NAPTR {route}")
        self.update(f'update add {whois} 0 TXT "suspended=sip:barred@media.example"')
        (served,) = self.ask(number, None, "NAPTR")
        self.assertIn("barred@media.example", served)
        self.assertEqual(self.ask(whois, "A", "NAPTR"), [route])
        self.assertEqual(self.ask(whois, "B", "NAPTR"), "REFUSED")
        self.update(f'update delete {whois} TXT "suspended"')
        self.assertEqual(self.ask(number, None, "NAPTR"), [route])

    def test_other_services_leave_dns_but_stay_in_the_holder_s_view_and_exports(self):
        number, whois = owner("12015557000"), owner("12015557000", "w")
        own = '100 5 "u" "E2U+voicemsg:sips" "!^.*$!sips:box@voicemail.example!" .'
        inherited = '100 6 "u" "E2U+email:mailto" "!^.*$!mailto:desk@a.example!" .'
        self.update(
            f"update add *.{owner('12015557')} 300 NAPTR {inherited}",
            f"update add {number} 300 NAPTR {own}",
        )
        holder = api.Client(self.registrar, self.keys["A"])
        csv = self.registrar.ctl("export", "+12015557*").stdout
        self.update(f'update add {whois} 0 TXT "suspended=sip:barred@media.example"')
        self.assertEqual(self.registrar.ctl("export", "+12015557*").stdout, csv)
        seen = holder.get("/v1/numbers/+12015557000")
        self.assertEqual((seen["naptr"], seen.get("route")), ([own, inherited], None))
        zone = self.registrar.ctl("export", "+12015557*", "--format", "zone").stdout
        self.assertRegex(zone, r";e164d: .*box@voicemail")
        self.registrar.ctl("import", "-", "--format", "zone", input=zone)
        self.registrar.ctl("import", "-", "--format", "csv", input=csv)
        (served,) = self.ask(number, None, "NAPTR")
        self.assertIn("barred@media.example", served)
        self.update(f'update delete {whois} TXT "suspended"')
        self.assertEqual(self.ask(number, None, "NAPTR"), [own, inherited])

    def test_writing_back_the_public_answer_keeps_the_parked_route(self):
        number, whois = owner("12015552001"), owner("12015552001", "w")
        path, client = "/v1/numbers/+12015552001", api.Client(self.registrar, self.keys["A"])
        route = '100 10 "u" "E2U+sip" "!^.*$!sip:ann@own.example!" .'
        self.update(f"update add {number} 300 NAPTR {route}")
        for value in "yes", "sip:barred@media.example":
            client.ok("PATCH", path, {"suspended": value})
            public = api.Client(self.registrar).get(path)
            got = client.call("PATCH", path, {**public, "cnam": "ANN"})
            self.assertEqual(got.body.get("code"), "invalid-value")
            self.assertRegex(got.body["detail"], "it is suspended.*resume it first")
            client.ok("PATCH", path, {**client.get(path), "cnam": "ANN"})
        (served,) = self.ask(number, None, "NAPTR")
        rewriting = f"update delete {number} NAPTR", f"update add {number} 300 NAPTR {served}"
        self.update(*rewriting, expect="REFUSED")
        self.update(f'update delete {whois} TXT "suspended"')
        self.assertEqual(self.ask(number, None, "NAPTR"), [route])
        self.update(*rewriting)

    def test_only_the_authoritys_import_parks_the_stand_in(self):
        path, client = "/v1/numbers/+12015552002", api.Client(self.registrar, self.keys["A"])
        client.ok("PATCH", path, {"route": "sip:ann@own.example", "suspended": "yes"})
        rows = "number,route\n+12015552002,none\n"
        key = f"{self.registrar.directory}/A.key"
        done = self.registrar.remote(key, "import", "--format=csv", "-", input=rows, expect=1)
        self.assertIn("only stands in", done.stderr)
        self.registrar.ctl("import", "--format=csv", "-", input=rows)
        self.assertEqual(client.get(path)["route"], "none")

    def test_the_sweep_deletes_dead_reservations(self):
        live, ported = "12015553000", "12015553001"
        self.update(*(f'update add {entry(n)} 0 TXT "reserved-for=Q-1"' for n in (live, ported)))
        self.registrar.ctl("port", "+" + ported, "--to", "B", "--from", "A")
        self.registrar.ctl("export")  # waits until the store, which the sweep reads, is written
        self.registrar.ctl("clock", "accept")
        fixture.until("the sweep", lambda: self.ask(entry(ported)) == [])
        self.assertEqual(self.ask(entry(live)), ['"reserved-for=Q-1"'])
