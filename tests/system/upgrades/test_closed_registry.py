"""Secondaries and new members of a closed registry work with the last release, in both roles."""

import unittest

from fixtures import cluster_fixture, fixture, releases, secondary_fixture

CLOSED = "allow-query: [127.0.0.0/8]\n"


@fixture.slow
@unittest.skipUnless(fixture.Options.is_long, "only with --long")
class Mixed(unittest.TestCase):
    def check(self, first_build, other_build):
        """A secondary and a learner of `other_build` follow a registrar of `first_build`."""
        cluster = cluster_fixture.Cluster(0)
        self.addCleanup(cluster.stop)
        first, second = (cluster_fixture.registrar(name, CLOSED) for name in ("r1", "r2"))
        first.builddir, second.builddir = first_build, other_build
        first.init("--ns", f"ns1={fixture.LOOPBACK}")
        cluster.members.append(first.start())
        cluster.admit(second, "--learner")
        # The first transfer is long enough to be compressed.
        first.ctl("allocate", "+12015540000..+12015540999", "--ocn", "5678", "--force")
        secondary = secondary_fixture.Secondary(secondary_fixture.transfer_key(first), [first])
        secondary.builddir = other_build
        self.addCleanup(secondary.start().stop)
        secondary.catch_up(first)
        first.ctl("carrier", "add", "1510")
        first.ctl("allocate", "+12015550123", "--ocn", "1510")
        names = secondary_fixture.names_around(["12015550123", "12015540777"])
        secondary.check_same(first, secondary_fixture.queries_for(names), by_http=False)
        cluster.settle()

    def test_the_last_release_follows_this_one(self):
        self.check(fixture.Options.builddir, releases.last_build())

    def test_this_release_follows_the_last_one(self):
        self.check(releases.last_build(), fixture.Options.builddir)
