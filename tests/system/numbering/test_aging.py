"""Released numbers age, and become available on their day."""

import time
import unittest

from fixtures import cluster_fixture, fixture, update_fixture

PIN = "4938217730"


def name(digits):
    return ".".join(reversed(digits)) + f".{fixture.ZONE}."


@fixture.slow
class Aging(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init("--ns", "ns1=127.0.0.1")
        cls.registrar.start().hurry_hasher()
        cls.registrar.ctl("pool", "open", "1201", "--digits", "11")
        cls.files = {}
        for ocn in ("1510", "5678"):
            cls.files[ocn] = f"{cls.registrar.directory}/{ocn}.key"
            with open(cls.files[ocn], "w") as out:
                out.write(
                    cls.registrar.ctl(
                        "key", "add", f"admin.{ocn}", "--role", "carrier", "--ocn", ocn
                    ).stdout
                )

    @classmethod
    def tearDownClass(cls):
        cls.registrar.stop()

    def update(self, who, *lines):
        return update_fixture.rcode_of(
            update_fixture.nsupdate(self.registrar, lines, self.files.get(who))
        )

    def texts(self, digits):
        done = fixture.run(
            [
                fixture.tool("dig"),
                "+short",
                "@127.0.0.1",
                "-p",
                str(self.registrar.port),
                name(digits),
                "TXT",
            ]
        )
        return {line.strip('"') for line in done.stdout.splitlines()}

    def test_freed_on_the_day(self):
        """The leader makes available what has aged long enough, also what was
        over long ago, and nothing else."""
        old, new = "12015550301", "12015550302"
        self.registrar.ctl(
            "import",
            "-",
            "--format",
            "zone",
            input="".join(
                f'{name(digits)} 300 TXT "aging-until={day}"\n'
                for digits, day in ((old, "2020-01-31"), (new, "2999-12-31"))
            ),
        )
        self.assertEqual(self.texts(new), {"aging-until=2999-12-31"})
        self.registrar.ctl("clock", "accept")
        deadline = time.monotonic() + fixture.PATIENCE
        while self.texts(old) and time.monotonic() < deadline:
            time.sleep(0.2)
        self.assertEqual(self.texts(old), set())
        aging = self.registrar.status()["aging"]
        self.assertGreater(aging, 0)
        self.registrar.stop()
        self.registrar.start().hurry_hasher()
        self.assertEqual(self.registrar.status()["aging"], aging)
        allocate = 'update add {} 300 TXT "ocn=1510"'
        self.assertEqual(self.update("1510", allocate.format(name(old))), "NOERROR")
        self.assertEqual(self.update("1510", allocate.format(name(new))), "REFUSED")
        self.assertEqual(self.texts(new), {"aging-until=2999-12-31"})

    def test_whois_data_are_the_last_holders(self):
        """Nobody else reads them while the number is aging, not even the holder
        of the block that the number is in."""
        number, block = "12015560042", "*." + name("1201556")
        whois = name(number).replace(f"{fixture.ZONE}.", f"w.{fixture.ZONE}.")
        self.assertEqual(
            self.update(
                "1510",
                f'update add {block} 300 TXT "ocn=1510"',
                f'update add _pin.{name(number)} 0 TXT "{PIN}"',
            ),
            "NOERROR",
        )
        self.assertEqual(
            self.update(
                "5678",
                f'prereq yxrrset _pin.{name(number)} TXT "{PIN}"',
                f'update add {name(number)} 300 TXT "ocn=5678"',
                f'update add {whois} 300 TXT "assignee=Jo"',
            ),
            "NOERROR",
        )
        self.assertEqual(
            self.update("5678", f'update add {name(number)} 300 TXT "status=released"'), "NOERROR"
        )
        self.assertEqual(len(self.texts(number)), 1)
        for ocn, readable in (("5678", True), ("1510", False)):
            done = fixture.run(
                [
                    fixture.tool("dig"),
                    "-k",
                    self.files[ocn],
                    "@127.0.0.1",
                    "-p",
                    str(self.registrar.port),
                    whois,
                    "TXT",
                ]
            )
            self.assertEqual("assignee=Jo" in done.stdout, readable, ocn)


class Leaders(unittest.TestCase):
    @fixture.slow
    def test_next_leader_frees(self):
        """A new leader ends the aging periods that its predecessor left."""
        cluster = cluster_fixture.Cluster(3)
        self.addCleanup(cluster.stop)
        leader = cluster.leader()
        other = next(one for one in cluster.members if one is not leader)
        digits = [f"1201555{i:04}" for i in range(1200)]
        other.ctl(
            "import",
            "-",
            "--format",
            "zone",
            input="".join(f'{name(one)} 300 TXT "aging-until=2020-01-31"\n' for one in digits),
        )
        for one in cluster.members:
            one.ctl("clock", "accept")
        leader.stop()
        fixture.until("aging has ended", lambda: other.status()["aging"] == 0)
        self.assertEqual(other.status()["numbers"], 0)
