"""The manual's procedures on two machines: one voting server and a learner.

Each test follows one section as an owner of two machines would. Afterwards the
second machine must be a learner, so that changes continue while it is down.
"""

import pathlib
import re
import shutil
import unittest

from fixtures import cluster_fixture, fixture


def invite_options(page, heading):
    """The options for `member invite` that a section of a guide gives to an owner of two machines."""
    text = pathlib.Path(fixture.Options.top, "doc/guides", f"{page}.md").read_text()
    (section,) = (part for part in text.split("\n## ") if part.startswith(f"{heading}\n"))
    advice = re.search(r"If\s+you\s+have\s+only\s+\[?two\s+machines[^`]*`(--[a-z]+)`", section)
    return advice.groups() if advice else ()


@fixture.slow
class TwoMachines(unittest.TestCase):
    def setUp(self):
        self.cluster = cluster_fixture.Cluster(1)
        self.addCleanup(self.cluster.stop)
        self.first = self.cluster.members[0]
        self.second = self.add("r2", "deploy", "7. Add more servers")

    def add(self, name, page, heading):
        """Add a server as that section says. Only the invitation names its role."""
        options = invite_options(page, heading)
        invitation = self.cluster.members[0].ctl("member", "invite", name, *options).stdout
        new = cluster_fixture.registrar(name)
        new.ctl("join", "--invitation", "-", input=invitation)
        self.cluster.members.append(new.start())
        return new

    def lose(self, machine):
        """Stop the machine's server, and destroy its disk."""
        machine.stop()
        shutil.rmtree(machine.state)
        self.cluster.members.remove(machine)

    def assert_changes_continue_without(self, learner):
        learner.ctl("wait")
        self.assertEqual(learner.status()["role"], "learner")
        learner.stop()
        self.cluster.leader().ctl("carrier", "add", "1510")

    def test_a_new_installation(self):
        self.assert_changes_continue_without(self.second)

    def test_the_second_machine_is_replaced(self):
        self.lose(self.second)
        self.first.ctl("member", "remove", "r2")
        new = self.add("r2", "operations", "Replace a server")
        self.assert_changes_continue_without(new)

    def test_the_learner_takes_over_from_a_lost_first_machine(self):
        self.cluster.settle()
        self.lose(self.first)
        self.second.stop()
        self.second.ctl("recover", "--as-only-member", input=fixture.ZONE + "\n")
        self.second.start().ctl("wait")
        new = self.add("r1", "emergencies", "Recover from a lost quorum")
        self.assert_changes_continue_without(new)

    def test_both_machines_are_restored_from_a_backup(self):
        backups = fixture.scratch()
        self.first.ctl("backup", backups)
        self.lose(self.second)
        self.first.stop()
        shutil.rmtree(self.first.state)
        self.first.ctl(
            "backup", "restore", backups, "--as-only-member", "--private-key", self.first.backup_key
        )
        self.first.start().ctl("wait")
        new = self.add("r2", "backup", "Restore")
        self.assert_changes_continue_without(new)
