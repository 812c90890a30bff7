"""A file of the state is lost or damaged, and the operator does what the refusal says.
storage/test_damage_table.py damages every file in turn; these refusals need a particular fault."""

import base64
import os
import pathlib
import re
import shutil
import socket
import ssl

from fixtures import api, cluster_fixture, damage, fixture, journals, peer_fixture
from operations import test_remedies
from operations.test_remedies import NUMBER, refusal_to_start
from storage import test_scrub

JOIN = 33  # a value of enum peer_frame
PAGE = 4096  # of the store


class Files(test_remedies.Case):
    def test_a_corrupt_list_of_fenced_registrars(self):
        r1 = self.r1
        self.cluster.add("r2", "--learner").stop()
        r1.ctl("member", "fence", "r2")
        r1.stop()
        test_scrub.flip_middle(r1, "fenced")
        said = refusal_to_start(r1)
        path, command = re.search(
            r"(/\S+) is corrupt: remove it, .* 'e164ctl (.*?)'", said
        ).groups()
        os.remove(path)
        r1.start().ctl(*command.split(), "r2")
        self.assertIn("fenced", r1.ctl("member", "list").stdout)
        self.assert_works(r1)

    def test_foreign_files_in_the_store(self):
        r1 = self.r1
        r1.stop()
        pathlib.Path(r1.state, "store/FORMAT").write_text("of another program\n")
        store = re.search(r"move the files in (\S+) elsewhere", refusal_to_start(r1))[1]
        elsewhere = fixture.scratch()
        for path in pathlib.Path(store).iterdir():
            shutil.move(path, elsewhere)
        self.assert_works(r1.start())

    def test_a_store_that_fails_during_the_start(self):
        """The disk has lost a write, so the records do not match their digest."""
        r1, path = self.r1, pathlib.Path(self.r1.state, "store/records.db")
        r1.ctl("set", NUMBER, "cnam=OLD")
        r1.stop()
        old = path.read_bytes()
        r1.start().ctl("set", NUMBER, "cnam=NEW")
        r1.stop()
        damage.put(path, PAGE, old[PAGE:])
        damage.conceal(r1.state)
        os.remove(f"{r1.state}/image")
        self.assertIn("start again: the store is then rebuilt", refusal_to_start(r1))
        self.assert_works(r1.start())

    def test_a_corrupt_journal_without_peers(self):
        r1 = self.r1
        r1.stop()
        os.remove(f"{r1.state}/journal-end")
        command = re.search("No peer is known.* run 'e164ctl (.*?)'", refusal_to_start(r1))[1]
        r1.ctl(*command.split(), input=f"{fixture.ZONE}\n")
        self.assert_works(r1.start())

    @fixture.slow
    def test_an_init_that_was_killed_and_then_finished_by_hand(self):
        one = fixture.Registrar()
        kill = "-P", f"{one.state}/store", "-e", "inject=%file:signal=KILL"
        init = fixture.program("e164ctl"), "--config", one.config, "init", "--zone", fixture.ZONE
        fixture.run([fixture.tool("strace"), "-f", *kill, *init], expect=None)
        os.rename(f"{one.state}/identity.new", f"{one.state}/identity")
        self.assertRegex(refusal_to_start(one), "no first slot; .* empty it and run 'e164ctl init'")
        one.discard()
        one.init()
        one.start().ctl("wait")

    @fixture.slow
    def test_a_history_with_a_gap(self):
        """The disk has lost a write to a page of events that the start does not check."""
        r1 = self.r1
        path, versions = pathlib.Path(r1.state, "store/events.db"), []
        for first in 442010, 442020:
            for prefix in range(first, first + 6):
                rows = "".join(f"+{prefix}{i * 7919 % 10**6:06},A\n" for i in range(1000))
                r1.ctl("import", "-", "--format", "csv", input=f"number,ocn\n{rows}")
            r1.stop()
            data = path.read_bytes()
            versions.append([data[at : at + PAGE] for at in range(0, len(data), PAGE)])
            if len(versions) == 1:
                r1.start()
        last = max(i for i, (old, new) in enumerate(zip(*versions)) if old != new)
        damage.put(path, last * PAGE, versions[0][last])
        damage.conceal(r1.state)
        said = r1.start().ctl("backup", fixture.scratch(), expect=1).stderr
        self.assertIn("its history is incomplete; run 'e164ctl scrub'", said)
        self.assertIn("restart e164d", r1.ctl("scrub", expect=1).stdout)
        r1.kill()
        self.back_up(r1.start())

    def test_a_scrub_on_a_full_disk(self):
        """It cannot flush the cache, to tell a damaged page from one that is being written."""
        if os.geteuid() != 0:
            self.skipTest("needs root for a disk of its own")
        one = fixture.Registrar(directory=fixture.disk())
        one.init()
        one.start().ctl("wait")
        fixture.leave_space(one.directory, 1 << 20)
        damage.flip(f"{one.state}/store/time.db", 100)
        said = one.ctl("scrub", expect=1).stdout
        self.assertIn("check the free disk space, and run 'e164ctl scrub' again", said)
        fixture.leave_space(one.directory, 1 << 30)
        self.assertIn("time.db is corrupt", one.ctl("scrub", expect=1).stdout)

    def test_a_registrar_with_an_unusable_key(self):
        """The test joins as r2 a second time, with zeroes for its wrapping key."""
        r1, r2 = self.r1, cluster_fixture.registrar("r2")
        invitation = r1.ctl("member", "invite", "r2").stdout.strip()
        r2.ctl("join", "--learner", "--invitation", invitation)
        values = journals.read(r1.state)
        ((_, _, record),) = [
            change
            for slot in sorted(values)
            for part in journals.parts(slot, values[slot])
            for change in part.changes
            if change.owner.endswith(b"_registrar\2r2")
        ][-1].added
        r1.ctl("member", "remove", "r2")
        raw = base64.urlsafe_b64decode(r1.ctl("member", "invite", "r2").stdout.strip() + "==")
        # cluster/wire/join.h and model/registrar.h have the layouts.
        record = record[:2] + raw[17:21] + record[6:73] + bytes(32) + record[105:]
        with peer_fixture.tls_context(r2, ssl.PROTOCOL_TLS_CLIENT).wrap_socket(
            socket.create_connection((fixture.LOOPBACK, r1.peer_port), fixture.PATIENCE)
        ) as line:
            line.sendall(
                peer_fixture.greeting(raw[1:17], 0, peer_fixture.FOR_CALL)
                + peer_fixture.frame(JOIN, raw[21:53] + b"\2r2" + record)
            )
            while peer_fixture.read_frame(line)[0] == peer_fixture.GREETING:
                pass
        said = r1.ctl("secrets", "renew", expect=1).stderr
        r1.ctl("member", "remove", re.search(r"(\w+) has no usable key: remove it", said)[1])
        r1.ctl("secrets", "renew")

    def test_an_unusable_key_for_backups(self):
        r1, key = self.r1, f"{fixture.scratch()}/new.key"
        api.operator(r1).ok("PUT", "/v1/backup/key", {"public_key": "00" * 32})
        said = r1.ctl("backup", fixture.scratch(), expect=1).stderr
        r1.ctl(*re.search("is not valid: run 'e164ctl (.*?)'", said)[1].split(), key)
        r1.ctl("backup", "verify", self.back_up(r1), "--private-key", key)
