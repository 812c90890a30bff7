"""A group that was made with the first rules moves to the newest."""

import json
import unittest

import bed
import group_bed
import update_bed

ROUTE = '100 10 "u" "E2U+sip" "!^(.*)$!sip:\\\\1@gw.example!" .'
BLOCK = f"*.6.5.5.1.0.2.1.{bed.ZONE}."
NUMBER = f"2.4.0.0.6.5.5.1.0.2.1.{bed.ZONE}."


def ask(registrar, name, kind):
    done = bed.run([bed.tool("dig"), "+short", f"@{bed.LOOPBACK}", "-p",
                    str(registrar.port), name, kind])
    return done.stdout.splitlines()


def edition(registrar):
    return json.loads(registrar.ctl("edition", "--json").stdout)


class Edition(unittest.TestCase):
    def test_new_group(self):
        """It has the newest rules; to begin them again does nothing."""
        registrar = bed.Registrar()
        registrar.init("--ns", f"ns1={bed.LOOPBACK}")
        registrar.start()
        self.addCleanup(registrar.stop)
        self.assertIn("the newest", registrar.ctl("edition").stdout)
        slot = registrar.status()["slot_applied"]
        registrar.ctl("edition", "--begin")
        self.assertEqual(registrar.status()["slot_applied"], slot)

    @bed.slow
    def test_many_numbers(self):
        """They move in several slots, also across a restart, and end as in a
        registry that was new from the start."""
        count = 300000 if bed.Options.is_long else 20000
        rows = "number,ocn,naptr_sip,cnam\n1201*,1510,sip:\\1@gw.example,\n" \
            "12010*,1510,,WEST\n" + \
            "".join(f"1201{i:07d},1510,,N{i}\n" for i in range(count))
        old, new = bed.Registrar(), bed.Registrar()
        for one, words in (old, ["--first-edition"]), (new, []):
            one.init("--ns", f"ns1={bed.LOOPBACK}", *words)
            one.start()
            self.addCleanup(one.stop)
            one.ctl("pool", "open", "1201", "--digits", "11")
            one.ctl("import", "-", "--format", "csv", input=rows, timeout=300)
        self.assertEqual(edition(old)["routes"], count)
        old.ctl("edition", "--begin")
        old.stop()
        old.start()
        while place := edition(old).get("sweep"):
            bed.until("a step", lambda: edition(old).get("sweep") != place)
        zones = [{line for line in one.ctl("export").stdout.splitlines()
                  if line[:1] in "*0123456789"} for one in (old, new)]
        self.assertEqual(sorted(zones[0] ^ zones[1])[:5], [])

    @bed.slow
    def test_old_group_moves(self):
        """Refused while a registrar's version is not known. Then the numbers
        that exist get what they lack, at all registrars."""
        first = group_bed.registrar("r1")
        first.init("--ns", f"ns1={bed.LOOPBACK}", "--first-edition")
        first.start()
        group = group_bed.Group(0)
        group.members.append(first)
        self.addCleanup(group.stop)
        second = group.add("r2")
        group.settle()
        for line in (f'{BLOCK} 300 NAPTR {ROUTE}\n{BLOCK} 300 TXT "ocn=1510"\n',
                     f'{NUMBER} 300 TXT "ocn=1510"\n'):
            first.ctl("import", "-", "--format", "zone", input=line)
        for cut in ("h", "free"):
            first_key = f"{first.state}/authority.key"
            self.assertEqual(update_bed.rcode_of(update_bed.nsupdate(
                first, [f"update delete {cut}.{bed.ZONE}. NS"], first_key)),
                "NOERROR")
        group.settle()
        self.assertEqual(ask(first, NUMBER, "NAPTR"), [])

        second.stop()
        self.assertIn("r2", first.ctl("edition").stdout)
        refused = first.ctl("edition", "--begin", expect=None)
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("r2 is not connected", refused.stderr)
        second.start()
        bed.until("r2 is back", lambda: not edition(first)["behind"])

        before = edition(first)
        self.assertEqual((before["edition"], before["routes"]), (1, 1))
        self.assertEqual(first.ctl("edition", "--list").stdout,
                         "+12015560042\n")
        self.assertIn("is in force, the newest",
                      first.ctl("edition", "--begin").stdout)
        group.settle()
        for one in group.members:
            self.assertEqual(len(ask(one, NUMBER, "NAPTR")), 1)
            self.assertEqual(edition(one)["edition"], before["newest"])
            one.stop()
        for one in group.members:
            one.launch()
        for one in group.members:
            one.ctl("wait")
            self.assertEqual(edition(one)["edition"], before["newest"])
        text = open(first.export("zone", f"{first.directory}/zone"),
                    encoding="ascii").read()
        for cut in ("h", "free"):
            self.assertRegex(text, rf"(?m)^{cut}\S*\s.*NS")


if __name__ == "__main__":
    unittest.main()
