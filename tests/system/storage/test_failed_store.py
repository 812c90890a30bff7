"""A registrar whose store has failed goes on answering queries from memory, and tells the operator
to restart it. It restarts by itself only after the others have left it behind."""

import os
import pathlib
import unittest
import unittest.mock

import dns.message
import dns.query

from fixtures import api, cluster_fixture, damage, fixture, update_fixture as uf

FIRST = 442079000000
NAME = ".".join([*reversed(str(FIRST)), fixture.ZONE, ""])
COUNT = 8000  # with their subscribers, more than the store's cache holds
ADVICE = "restart e164d"


def whole_log(one):
    return pathlib.Path(one.log).read_text()


def route_at(one):
    query = dns.message.make_query(NAME, "NAPTR")
    return str(dns.query.tcp(query, one.address[0], fixture.PATIENCE, one.address[1]).answer)


def set_route(one, host):
    return one.ctl("set", f"+{FIRST}", f"route=sip:jo@{host}", expect=None)


class Case(unittest.TestCase):
    def begin(self, size):
        """Start a cluster, and return the registrar whose disk is going to fail."""
        self.sector = damage.BadSector()
        # A failed store is never freed.
        self.enterContext(
            unittest.mock.patch.dict(os.environ, self.sector.env, LSAN_OPTIONS="detect_leaks=0")
        )
        self.cluster = cluster_fixture.Cluster(0)
        self.addCleanup(lambda: [one.kill() for one in self.cluster.members])
        for number in range(1, size + 1):
            self.cluster.add(f"r{number}", conf="store-cache-size: 1M\n")
        rows = [f"+{FIRST + i},A,sip:jo@old.example,{i:0200}\n" for i in range(COUNT)]
        self.first = self.cluster.members[0]
        self.first.ctl(
            "import", "-", "--format", "csv", input="number,ocn,route,assignee\n" + "".join(rows)
        )
        self.cluster.settle()
        one = self.cluster.members[-1]
        one.stop()  # which writes all pages to the disk
        self.assertIn("no corruption", one.start().ctl("scrub").stdout)
        os.truncate(one.log, 0)
        return one

    def make_unreadable(self, one):
        self.sector.set(f"{one.state}/store/records.db", 0, 1 << 30)

    def make_corrupt(self, one):
        path = f"{one.state}/store/records.db"
        for offset in range(100, os.path.getsize(path), damage.SECTOR):
            damage.flip(path, offset)

    def meet_the_damage(self, one):
        """Look up subscribers until a read fails."""
        client = api.operator(one)
        for number in range(FIRST, FIRST + COUNT, 100):
            if client.call_once("GET", f"/v1/numbers/+{number}").status != 200:
                return
        self.fail("no read has failed")

    def assert_asks_for_a_restart(self, one):
        fixture.until(
            "the scrub's verdict",
            lambda: "which rebuilds the store" in one.ctl("check", expect=None).stdout,
            child=one.child,
            log=one.log,
        )
        update = uf.message(uf.authority(self.first))
        update.add(NAME, 300, "TXT", '"cnam=JO"')
        order = {"numbers": [f"+{FIRST}"], "from": "A", "to": "B"}
        said = {
            "check": one.ctl("check", expect=2).stdout,
            "status": one.status()["problem"],
            "set": set_route(one, "new.example").stderr,
            "release": one.ctl("release", f"+{FIRST}", expect=None).stderr,
            "show": one.ctl("show", f"+{FIRST + COUNT // 2}", expect=None).stderr,
            "key add": one.ctl("key", "add", "k", "--role", "reader", expect=None).stderr,
            "import": one.ctl(
                "import", "-", "--format", "csv", input="number,ocn\n+4930123456,A\n", expect=None
            ).stderr,
            "order": str(api.operator(one).call_once("POST", "/v1/ports", order).body),
            "update": uf.send(one.address, update, "tcp").reason,
        }
        fixture.until("the event", lambda: "event=write-failed" in whole_log(one))
        said["log"] = whole_log(one)
        for where, text in said.items():
            with self.subTest(where):
                self.assertIn(ADVICE, text)
                self.assertNotRegex(text, "BDB|recovery|free disk space")
        self.assertIn("\ne164d_disk_failed 1", one.ctl("metrics").stdout)

    def assert_takes_changes(self, one):
        fixture.until("a change", lambda: set_route(one, "new.example").returncode == 0)
        self.assertIn("new.example", route_at(one))
        self.assertEqual(one.show(f"+{FIRST + COUNT - 1}")["assignee"], f"{COUNT - 1:0200}")
        self.assertIn("\ne164d_disk_failed 0", one.ctl("metrics").stdout)


@fixture.slow
class WithoutSpare(Case):
    """The others cannot go on without this registrar, so the operator chooses when it restarts."""

    def play(self, size, harm):
        one = self.begin(size)
        harm(one)
        self.meet_the_damage(one)
        self.assert_asks_for_a_restart(one)
        for member in self.cluster.members:
            self.assertIn("old.example", route_at(member))
        said = one.ctl("backup", fixture.scratch(), expect=1).stderr
        self.assertIn("back up another registrar, or save the numbers with 'e164ctl export", said)
        self.assertEqual(one.ctl("export", "--format", "zone").stdout.count("old.example"), COUNT)
        if size > 1:
            self.first.ctl("backup", fixture.scratch())
        self.assertNotRegex(whole_log(one), "event=(stopping|fatal)")
        one.stop()
        self.assert_takes_changes(one.start())

    def test_a_bad_sector_at_a_sole_registrar(self):
        self.play(1, self.make_unreadable)

    def test_a_wrong_checksum_at_a_sole_registrar(self):
        self.play(1, self.make_corrupt)

    def test_a_bad_sector_at_one_of_two(self):
        self.play(2, self.make_unreadable)


@fixture.slow
class WithSpare(Case):
    def test_one_of_three_restarts_once_it_is_left_behind(self):
        one = self.begin(3)
        self.make_corrupt(one)
        self.meet_the_damage(one)
        self.assert_asks_for_a_restart(one)
        self.assertNotIn("event=stopping", whole_log(one))
        fixture.until("a change", lambda: set_route(self.first, "other.example").returncode == 0)
        fixture.until("the new route", lambda: "event=ready" in whole_log(one), 120, log=one.log)
        self.assert_takes_changes(one)
        self.assertRegex(whole_log(one), "(?s)event=left-behind.*event=stopping")
        self.assertEqual(whole_log(one).count("event=stopping"), 1)
