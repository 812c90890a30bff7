"""The recovery from a stolen state: new secrets, and the thief's PINs."""

import base64
import ctypes
import ctypes.util
import fcntl
import os
import pathlib
import re
import shutil
import subprocess
import unittest

import dns.message
import dns.query
import dns.rdatatype

from fixtures import api, cluster_fixture, fixture, journals, update_fixture as uf
from nameserver import test_cookies

A, B, C = "12015550101", "12015550102", "12015550103"
PIN, CODE = "correct-horse-7731", "7KQ2M9XD04RTZ8VBN1HC"
DAMAGES = (
    *(
        lambda path, old, at=at: path.write_bytes(old[:at] + bytes([old[at] ^ 2]) + old[at + 1 :])
        for at in (13, 14, 100)
    ),  # the first two hit format numbers
    lambda path, old: path.write_bytes(bytes(len(old))),
    lambda path, old: path.write_bytes(old[:50]),
    lambda path, old: path.unlink(),
    lambda path, old: (path.unlink(), path.symlink_to("/proc/self/mem")),  # reads give EIO
)


def name_of(number):
    return ".".join(reversed(number)) + f".{fixture.ZONE}."


def opened_by_file(registrar, first_slot):
    """How many TSIG secrets in the journal the file `secrets` opens."""
    sodium = ctypes.CDLL(ctypes.util.find_library("sodium"))
    with open(os.path.join(registrar.state, "secrets"), "rb") as file:
        key = base64.b64decode(re.search(rb"seal-key (\S+)", file.read())[1])
    # model/key.h: a sealed secret of 32 bytes, behind its length
    boxes = [
        found[1]
        for slot, value in journals.read(registrar.state).items()
        if slot >= first_slot
        for part in journals.parts(slot, value)
        for change in part.changes
        for _, _, data in change.added
        for found in re.finditer(rb"(?s)(?=\0\x48(.{72}))", data)
    ]
    return sum(
        sodium.crypto_secretbox_open_easy(
            ctypes.create_string_buffer(32), box[24:], ctypes.c_ulonglong(48), box[:24], key
        )
        == 0
        for box in boxes
    )


@fixture.slow
class Secrets(unittest.TestCase):
    def begin(self, size):
        self.cluster = cluster_fixture.Cluster(size)
        self.addCleanup(self.cluster.stop)
        self.r1 = self.cluster.members[0]
        self.key = uf.authority(self.r1)
        made = uf.message(self.key)
        for number in A, B, C:
            made.add(name_of(number), 300, "TXT", '"ocn=1510"')
        self.assertEqual(uf.send(self.r1.address, made).rcode, "NOERROR")
        self.gaining = uf.Key(
            self.r1.ctl("key", "add", "admin.5678", "--role", "carrier", "--ocn", "5678").stdout
        )

    def protect(self, number):
        made = uf.message(self.key)
        made.add("_pin." + name_of(number), 0, "TXT", f'"{PIN}"')
        made.add("_code." + name_of(number), 3600, "TXT", f'"5678:{CODE}"')
        self.assertEqual(uf.send(self.r1.address, made).rcode, "NOERROR")

    def accepts(self, registrar, number):
        """Whether the PIN and the code of a number are right."""
        found = []
        for label, secret in ("_pin.", PIN), ("_code.", CODE):
            made = uf.message(self.gaining)
            made.present(label + name_of(number), "TXT", f'"{secret}"')
            found.append(uf.send(registrar.address, made).rcode == "NOERROR")
        return found

    def check(self, registrar, has_codes=True):
        """It has the keys, the peppers of A and B, and the key of DNSSEC."""
        self.cluster.leader()
        self.cluster.settle()
        for number in A, B:
            self.assertEqual(self.accepts(registrar, number), [True, has_codes])
        answer = test_cookies.ask(
            registrar, dns.message.make_query(fixture.ZONE, "SOA", want_dnssec=True)
        )
        self.assertIn(dns.rdatatype.RRSIG, [one.rdtype for one in answer.answer])
        self.assertNotIn("secrets-unreadable", registrar.log_text())

    def sign_in(self):
        """The header fields with a token from r1."""
        return {
            "Authorization": "Bearer "
            + api.Client(self.r1).ok(
                "POST", "/v1/login", {"name": "admin.5678", "secret": self.gaining.secret}
            )["token"]
        }

    def test_renew(self):
        """Rule: the old secrets open no key and sign nobody in after a renewal. All
        else stays valid, also after a crash and on a registrar that joins."""
        self.begin(1)
        r1 = self.r1
        r1.ctl("dnssec", "enable")
        self.protect(A)
        cookie = test_cookies.cookie_of(
            test_cookies.ask(r1, test_cookies.query(test_cookies.CLIENT))
        )
        old = self.sign_in()
        first = r1.status()["slot_applied"] + 1
        self.assertIn("by: r1\nkeys sealed again: 3", r1.ctl("secrets", "renew").stdout)
        self.assertFalse(test_cookies.is_valid(r1, cookie))
        self.protect(B)
        r1.ctl("secrets", "renew")
        r1.ctl("key", "rotate", "authority")
        r1.kill()
        self.assertEqual(opened_by_file(r1, 1), 2)
        self.assertEqual(opened_by_file(r1, first), 0)
        r1.start()
        self.check(r1)
        self.assertIn("key-resealed", r1.ctl("history", "--since", str(first)).stdout)
        r2 = self.cluster.add("r2", "--learner")
        self.check(r2)
        for headers, status in (old, 401), (self.sign_in(), 200):
            self.assertEqual(
                api.Client(r2, headers=headers).call("GET", "/v1/login").status, status
            )

    def test_void_since(self):
        """Rule: one command voids the PINs and codes set after a slot."""
        self.begin(1)
        self.protect(A)
        slot = str(self.r1.status()["slot_applied"])
        self.protect(B)
        self.assertEqual(
            self.r1.ctl("pins", "void", "--since", slot).stdout,
            f"number,ocn,what\n+{B},1510,code\n+{B},1510,pin\n",
        )
        self.assertEqual(self.accepts(self.r1, A), [True, True])
        self.assertEqual(self.accepts(self.r1, B), [False, False])
        self.assertEqual(
            self.r1.ctl("pins", "void", "--since", "0", "--dry-run").stdout.count(A), 2
        )
        lines = api.operator(self.r1).ok("POST", "/v1/pins/void?since=0&dry_run=true")
        self.assertEqual([line.get("what") for line in lines], ["code", "pin", None])
        self.assertIn(
            "the last slot is", self.r1.ctl("pins", "void", "--since", "9999", expect=1).stderr
        )

    def test_key_made_during_rotation(self):
        """Rule: a key that is made while `key rotate --all` runs gets a new
        secret too: a thief may have made it."""
        self.begin(1)
        slot = self.r1.status()["slot_applied"]
        # a full pipe stops the command after its first key
        source, sink = os.pipe()
        os.write(sink, b"\n" * fcntl.fcntl(sink, fcntl.F_GETPIPE_SZ))
        with subprocess.Popen(
            [fixture.program("e164ctl"), "--config", self.r1.config, "key", "rotate", "--all"],
            stdout=sink,
        ) as child, open(source) as output:
            os.close(sink)
            self.r1.ctl("wait", "--slot", slot + 1)
            self.r1.ctl("key", "add", "late", "--role", "transfer")
            files = output.read().strip()
            self.assertEqual(child.wait(), 0)
        self.assertIn("late", files)
        self.assertEqual(files.count("secret "), 3)

    def test_down_removed_recovered(self):
        """Rule: a member that was down gets the secrets and a removed one does
        not. They outlive a rebuild of the store, and a recovery."""
        self.begin(4)
        r1, _, down, stolen = self.cluster.members
        r1.ctl("dnssec", "enable")
        self.protect(A)
        r1.ctl("member", "remove", stolen.name)
        stolen.kill()
        self.cluster.leader()
        down.kill()
        self.cluster.leader()
        self.assertIn("by: r1 r2 r3\n", r1.ctl("secrets", "renew").stdout)
        self.protect(B)
        r1.ctl("secrets", "renew")
        down.start()
        self.check(down)
        self.cluster.stop()
        shutil.rmtree(os.path.join(down.state, "store"))
        down.ctl("recover", "--as-only-member", input=fixture.ZONE + "\n")
        down.start()
        self.check(down, has_codes=False)

    def test_foreign_key_file(self):
        """Rule: a registrar that cannot open its wrapped key says so, and does
        not replace the versions that it lacks. It fails its check and makes no backup."""
        self.begin(1)
        self.r1.ctl("secrets", "renew")
        self.r1.stop()
        other = fixture.Registrar()
        other.init("--ns", "ns1=127.0.0.1")
        shutil.copy(f"{other.state}/tls.pem", self.r1.state)
        self.r1.start()
        self.assertIn("secrets-unreadable", self.r1.log_text())
        self.assertIn("put that file back", self.r1.ctl("secrets", "renew", expect=1).stderr)
        self.assertIn("does not open", self.r1.ctl("check", expect=2).stdout)
        self.assertIn("does not open", self.r1.ctl("backup", fixture.scratch(), expect=1).stderr)

    def back_up(self):
        """The arguments that verify or restore a new backup of r1."""
        backups = f"{self.r1.state}.backups"
        shutil.rmtree(backups, ignore_errors=True)
        self.r1.ctl("backup", backups)
        return backups, "--private-key", self.r1.backup_key

    def each_damage(self):
        """Damage each vital file of r1 in each way; yield its path and former content."""
        for name in "identity", "secrets", "tls.pem":
            path = pathlib.Path(self.r1.state, name)
            for damage in DAMAGES:
                content = path.read_bytes()
                damage(path, content)
                yield path, content

    def test_damaged_while_running(self):
        """Rule: no damage reaches a backup, and a scrub or a stop repairs it."""
        self.begin(2)
        self.r1.ctl("secrets", "renew")
        for path, content in self.each_damage():
            self.r1.ctl("backup", "verify", *self.back_up())
            self.assertRegex(self.r1.ctl("scrub").stdout, path.name + ".*repaired")
            self.assertEqual(path.read_bytes(), content)
        path.unlink()
        self.r1.stop()
        self.r1.start()
        self.protect(A)

    def test_damaged_while_stopped(self):
        """Rule: the start makes no new key, and its advice loses nothing."""
        self.begin(1)
        r1, backup = self.r1, self.back_up()
        r1.ctl("secrets", "renew")
        self.protect(A)
        r1.stop()
        r1.ctl("--state", f"{r1.state}.restored", "backup", "restore", *backup)
        for path, _ in self.each_damage():
            self.assertNotEqual(r1.launch().child.wait(fixture.PATIENCE), 0)
            self.assertRegex(r1.log_text().splitlines()[-1], path.name + ".*copy this file")
            path.unlink(missing_ok=True)
            shutil.copy(f"{r1.state}.restored/{path.name}", path)
        os.truncate(path, path.stat().st_size - 100)  # only the certificate
        r1.start()
        self.assertEqual(self.accepts(r1, A), [True, True])
        self.protect(B)
