"""Peers and files of releases that are further away than the next one."""

import hashlib
import re
import unittest

from fixtures import cluster_fixture, fixture, peer_fixture


@fixture.slow
class OtherProtocol(unittest.TestCase):
    def test_both_ends_log_the_refusal(self):
        """The test plays r2, with a range of versions below and above ours."""
        cluster = cluster_fixture.Cluster(2)
        self.addCleanup(cluster.stop)
        r1, r2 = cluster.members
        r2.stop()
        for version in 0, peer_fixture.VERSION + 1:
            line, answer = peer_fixture.greet(r1, r2, "9.9", version)
            line.close()
            self.assertEqual(answer, (peer_fixture.REFUSAL, bytes([peer_fixture.OTHER_VERSION])))
            fixture.until(
                "the line in the log",
                lambda: re.search(
                    f"supports cluster versions {version} to {version}, and this e164d .*: upgrade",
                    r1.log_text(),
                ),
            )
        self.addCleanup(peer_fixture.Liar(r2, peer_fixture.OTHER_VERSION).close)
        fixture.until(
            "the line in the log",
            lambda: re.search(
                "r2 .*no cluster version in common with this one: upgrade", r1.log_text()
            ),
        )
        line, answer = peer_fixture.greet(r1, r2, "9.9")
        line.close()
        self.assertEqual(answer[0], peer_fixture.GREETING)


def with_journal_format(block, number):
    """Change the first block of a file (doc/internals/disk-format.md)."""
    block = block[:8] + number.to_bytes(4, "big") + block[12:-32]
    return block + hashlib.blake2b(block, digest_size=32).digest()


@fixture.slow
class OtherFormat(unittest.TestCase):
    def test_a_newer_journal_is_refused_with_advice(self):
        """Nothing changes. test_rolling.py covers `identity` and snapshots."""
        registrar = fixture.Registrar()
        registrar.init()
        registrar.start().ctl("pool", "open", "1201")
        registrar.stop()
        for name in "journal-end", "journal/00000001.seg":
            with open(f"{registrar.state}/{name}", "r+b", 0) as file:
                good = file.read(4096)
                file.seek(0)
                file.write(with_journal_format(good, 99))
                before = fixture.fingerprint(registrar.state)
                said = fixture.run(
                    [fixture.program("e164d"), "--config", registrar.config], expect=1
                ).stderr
                self.assertRegex(
                    said,
                    f"{name} needs cluster version 99, but .*: "
                    "install a newer release. The state is intact",
                )
                self.assertEqual(fixture.fingerprint(registrar.state), before, name)
                file.seek(0)
                file.write(good)
        self.addCleanup(registrar.start().stop)
        self.assertIn("1201", registrar.ctl("pool", "list").stdout)
