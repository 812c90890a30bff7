"""Undo: changes are reverted, as `e164ctl undo` and nsupdate ask for it."""

import os
import re
import shutil
import unittest

import bed
import cluster_bed
import update_bed as ub

NUMBER = "12015550101"


def name_of(number):
    return f"{'.'.join(reversed(number))}.{bed.ZONE}."


class Backfill(unittest.TestCase):
    def test_after_the_founder_is_replaced(self):
        """A registrar fetches the changes from before its join. Until it has
        them it says so, and afterwards it can pass them on and undo them."""
        cluster = cluster_bed.Cluster(1)
        self.addCleanup(cluster.stop)
        first = cluster.members[0]
        for ocn in ("1510", "6666"):
            first.ctl("import", "-", "--format", "csv", "--take-over",
                      input=f"number,ocn\n{NUMBER},{ocn}\n")
        bad = first.status()["slot_applied"]
        asked = ("history", "--raw", "--since", "2000-01-01", NUMBER)
        changes = first.ctl(*asked).stdout

        def await_backfill(one):
            bed.until("the backfill", lambda: one.status()["slot_first"] == 1)
            self.assertEqual(one.status()["backfill"], "complete")
            self.assertEqual(one.ctl(*asked).stdout, changes)

        second = cluster.add("r2", "--learner")
        await_backfill(second)
        cluster.stop()
        shutil.rmtree(f"{second.state}/journal/chunks")
        second.launch()
        bed.until("the start", lambda: second.ctl(
            "status", expect=None).returncode == 0)
        self.assertEqual(second.status()["backfill"], "running")
        self.assertIn("still fetching", second.ctl(*asked, expect=1).stderr)
        first.start()
        await_backfill(second)

        third = cluster_bed.registrar("r3")
        third.ctl("join", "--invitation",
                  first.ctl("invite", "r3").stdout.strip())
        cluster.members.append(third.start())
        await_backfill(third)
        bed.until("a voter", lambda: third.status()["role"] == "voter")
        third.ctl("remove", first.name)
        cluster.members.remove(first)
        self.assertIs(cluster.leader(), third)
        first.stop()
        # r3 can now fetch them only from r2, which has fetched them, too
        third.stop()
        shutil.rmtree(f"{third.state}/journal/chunks")
        second.stop()
        third.start()
        self.assertIn("still fetching", third.ctl("undo", bad, expect=1).stderr)
        second.start()
        await_backfill(third)
        third.ctl("undo", bad)
        self.assertIn("1510", third.ctl("show", NUMBER).stdout)

    def test_after_recover(self):
        """The changes from before stay, also if it is run twice, and reach a
        registrar that joins. The skipped slots are passed over."""
        cluster = cluster_bed.Cluster(1)
        self.addCleanup(cluster.stop)
        first = cluster.members[0]
        for ocn in ("1510", "6666"):
            first.ctl("import", "-", "--format", "csv", "--take-over",
                      input=f"number,ocn\n{NUMBER},{ocn}\n")
        bad = first.status()["slot_applied"]
        before = first.ctl("history", "--raw", "--since", 0).stdout
        first.stop()
        for _ in range(2):
            first.ctl("recover", "--as-only-member", input=bed.ZONE + "\n")
        first.start()
        second = cluster.add("r2", "--learner")
        bed.until("the backfill", lambda: second.status()["slot_first"] == 1)
        for one in cluster.members:
            for since in 0, "2000-01-01":
                after = one.ctl("history", "--raw", "--since", since).stdout
                self.assertEqual(after[:len(before)], before)
            self.assertEqual(one.ctl("history", "--raw", "--since", bad + 99).stdout,
                             after[len(before):])
        self.assertIn("skipped", first.ctl("undo", bad + 99, expect=1).stderr)
        first.ctl("undo", "--dry-run", f"+{NUMBER}")
        first.ctl("undo", bad)
        self.assertIn("1510", first.ctl("show", NUMBER).stdout)


class Undo(unittest.TestCase):
    def setUp(self):
        self.registrar = bed.Registrar()
        self.registrar.init("--ns", "ns1=127.0.0.1")
        self.registrar.start()
        self.addCleanup(self.registrar.stop)
        self.registrar.ctl("pool", "open", "1201")
        for ocn in ("1510", "5678"):
            with open(self.key(ocn), "w", encoding="utf-8") as out:
                out.write(self.registrar.ctl(
                    "key", "add", f"k.{ocn}", "--role", "carrier", "--ocn",
                    ocn).stdout)

    def key(self, ocn):
        return f"{self.registrar.directory}/{ocn}.key"

    def by(self, ocn, *words, expect=0):
        return bed.run([bed.program("e164ctl"), "--server",
                        "%s@%d" % self.registrar.address, "--key",
                        self.key(ocn), *words], expect=expect)

    def texts(self, number=NUMBER):
        return {" ".join(line.split()[1:]) for line in
                self.registrar.ctl("show", number, expect=None)
                .stdout.split("\n\n")[1].splitlines()[1:]}

    def write(self, *rows):
        path = os.path.join(self.registrar.directory, "file.csv")
        with open(path, "w", encoding="utf-8") as out:
            out.writelines(f"{row}\n" for row in rows)
        return path

    def hint(self, done):
        """The command that an import prints."""
        return re.search(r"^to undo it: e164ctl (.*)$", done.stderr,
                         re.M).group(1).split()

    def test_a_port_is_taken_back(self):
        self.by("1510", "allocate", NUMBER, "cnam=BOB", "naptr_sip=sip:a@b.test")
        before = self.texts()
        code = self.by("1510", "code", NUMBER, "--for", "5678").stdout.strip()
        self.by("5678", "port", NUMBER, "--code", code)
        self.assertNotEqual(self.texts(), before)
        self.by("1510", "undo", f"+{NUMBER}", expect=1)
        self.registrar.ctl("undo", f"+{NUMBER}")
        self.assertEqual(self.texts(), before)
        # by the slot that the history shows, and after a restart
        slot = re.findall(r"slot (\d+)",
                          self.registrar.ctl("history", NUMBER).stdout)[-1]
        self.registrar.stop()
        self.registrar.start()
        self.registrar.ctl("undo", f"+{NUMBER}", slot)
        self.assertIn("300 ocn=5678", self.texts())

    def test_an_import_prints_how_to_undo_it(self):
        rows = [f"1201{i:07d},1510,{i}" for i in range(2500)]
        self.registrar.ctl("import", self.write("number,ocn,cnam", *rows))
        self.assertIn("300 cnam=7", self.texts("12010000007"))
        done = self.registrar.ctl("import", self.write(
            "number,ocn,cnam,zip", *[f"{row},07605".replace(",1510,", ",1510,N")
                                     for row in rows]))
        self.by("1510", "set", "12010000009", "cnam=LATER")
        undone = bed.run([bed.program("e164ctl"), *self.hint(done)])
        self.assertIn("+12010000009: it has changed since", undone.stderr)
        for i in (0, 7, 999, 1000, 2499):
            self.assertEqual(self.texts(f"1201{i:07d}"),
                             {"300 ocn=1510", f"300 cnam={i}"})
        self.assertIn("300 cnam=LATER", self.texts("12010000009"))

    def test_a_carrier_undoes_its_import(self):
        self.by("1510", "allocate", NUMBER, "cnam=BOB")
        done = self.by("1510", "import", self.write(
            "number,ocn,cnam", f"{NUMBER},1510,WRONG"))
        self.assertIn("300 cnam=WRONG", self.texts())
        bed.run([bed.program("e164ctl"), *self.hint(done)])
        self.assertIn("300 cnam=BOB", self.texts())

    def test_the_authority_learns_how_many_stay(self):
        """Over DNS the count is all that it gets: no warning displaces it."""
        numbers = "12010000001", "12010000002"
        ub.nsupdate(self.registrar, [
            f'update add {name_of(number)} 300 TXT "ocn=1510"'
            for number in numbers], self.key("state/authority"))
        slot = self.registrar.status()["slot_applied"]
        for number in numbers:
            self.by("1510", "set", number, "cnam=LATER")
        self.assertIn("stay as they are: 2",
                      self.by("state/authority", "undo", str(slot)).stderr)

    def test_by_nsupdate(self):
        self.by("1510", "allocate", NUMBER, "cnam=BOB")
        self.by("1510", "set", NUMBER, "cnam=EVE")
        slot = self.registrar.status()["slot_applied"]
        line = f'update add _undo.{name_of(NUMBER)} 0 TXT "%s"'
        for ocn, text, wanted in (("5678", slot, "REFUSED"),
                                  ("1510", slot + 9, "REFUSED"),
                                  ("1510", "yesterday", "REFUSED"),
                                  ("1510", slot, "NOERROR")):
            done = ub.nsupdate(self.registrar, [line % text], self.key(ocn))
            self.assertEqual(ub.rcode_of(done), wanted, text)
        self.assertIn("300 cnam=BOB", self.texts())


if __name__ == "__main__":
    unittest.main()
