"""The data of former subscribers leave every file."""

import ctypes.util
import os
import pathlib
import re
import shutil
import subprocess
import time
import unittest

from fixtures import cluster_fixture, fixture, hosts
from fixtures.journals import ZSTD_MAGIC

DAY = 86400


def packed(name):
    """A caller's name as the image has it: six bits a character."""
    bits = "".join(f"{ord(letter) - 32:06b}" for letter in name)
    return int(bits, 2).to_bytes(len(bits) // 8, "big")


def content(path):
    """The bytes of a file without long runs of zeros, which most are."""
    zeros = bytes(65536)
    with open(path, "rb") as file:
        return b"".join(piece for piece in iter(lambda: file.read(65536), b"") if piece != zeros)


def decrypted(data, keys):
    """The start of every value, live or not, that the store's keys open."""
    xor = ctypes.CDLL(ctypes.util.find_library("sodium")).crypto_stream_chacha20_xor
    for key in filter(any, (keys[:33], keys[33:66])):
        for tag in re.finditer(re.escape(key[:1]), data):
            value = data[tag.end() : tag.end() + 8 + 256].ljust(8 + 256)
            plain = ctypes.create_string_buffer(256)
            xor(plain, value[8:], ctypes.c_ulonglong(256), value[:8], key[1:])
            yield plain.raw


def decompressed(data):
    """The content of every zstd frame, as far as it can be read."""
    for frame in re.finditer(re.escape(ZSTD_MAGIC), data):
        yield subprocess.run(
            [fixture.tool("zstd"), "-dc"],
            input=data[frame.start() :],
            capture_output=True,
            check=False,
        ).stdout


def files_with(state, word):
    """The files that have a word of 8 capitals anywhere, also compressed or
    encrypted. The word None stands for any row of changesets."""
    found = set()
    for path in filter(os.path.isfile, pathlib.Path(state).rglob("*")):
        data = content(path)
        if path.parent.name == "store":
            values = list(decrypted(data, content(path.parent / "KEYS")))
            # zstd's magic number, after the head of a frame
            if word is None and any(value.startswith(ZSTD_MAGIC, 10) for value in values):
                found.add(path.name)
            data += b"".join(values)
        if word is None:
            continue
        if path.suffix == ".seg" or path.name == "journal-end":
            data += b"".join(decompressed(data))
        if data.startswith(b"\x50\x2a\x4d\x18"):
            plain = f"{state}.plain"
            fixture.run([fixture.tool("zstd"), "-dfq", str(path), "-o", plain])
            data += content(plain)
        if word.encode() in data or packed(word) in data:
            found.add(str(path.relative_to(state)))
    return found


class Keep(unittest.TestCase):
    def start(self, registrar, wait=True):
        registrar.child = fixture.spawn(
            [fixture.program("e164d"), "--config", registrar.config],
            registrar.log,
            env={**os.environ, **self.clock.env},
        )
        self.addCleanup(registrar.kill)
        if wait:
            registrar.ctl("wait")

    def assign(self, registrar, numbers, name, action="set"):
        registrar.ctl(
            "import",
            "-",
            "--format",
            "csv",
            input="number,ocn,cnam,assignee,route,action\n"
            + "".join(
                f"1201555{i:04},1510,{name},{name * (1 + i % 20)}," f"sip:{name}@a.test,{action}\n"
                for i in numbers
            ),
        )
        return registrar.status()["slot_applied"]

    def wait_for_expiry(self, registrar, slot):
        registrar.ctl("clock", "accept")

        def has_expired():
            time.sleep(0.5)  # it takes many seconds, and asking takes CPU
            return registrar.status()["slot_first"] > slot

        fixture.until(f"slot {slot} expires", has_expired, 2 * fixture.PATIENCE)

    @fixture.slow
    def test_former_subscribers_leave_every_file(self):
        self.clock = hosts.Clock()
        one = cluster_fixture.registrar("r1")
        one.init("--ns", "ns1=127.0.0.1")
        self.clock.set(2 * DAY)
        self.start(one)
        one.ctl("pool", "open", "1201", "--digits", "11", "--aging", "0")
        self.assign(one, range(2000), "FORMERLY")
        # whois data that are longer than a page of the store
        one.ctl(
            "import",
            "-",
            "--format",
            "zone",
            input="".join(
                f'0.0.0.0.5.5.5.1.0.2.1.w 300 TXT "x-{i}={"FORMERLY" * 28}"\n' for i in range(12)
            ),
        )
        one.stop()  # the store and the image have them now
        self.start(one)
        self.assign(one, range(1, 1000, 2), "LATERONE")
        self.assign(one, [*range(0, 1000, 2), *range(1000, 1950)], "X", "delete")
        first = self.assign(one, range(1950, 2000), "STAYSPUT")
        one.stop()
        self.assertLessEqual(
            {
                "journal/00000001.seg",
                "journal-end",
                "image",
                "store/records.db",
                "store/log.0000000001",
            },
            files_with(one.state, "FORMERLY"),
        )
        self.assertIn("changes.db", files_with(one.state, None))

        # Nothing expires early, and nothing has to happen for the rest.
        self.clock.set(91 * DAY)
        self.start(one)
        self.wait_for_expiry(one, 1)
        self.assertEqual(one.status()["slot_first"], 2)
        young = self.assign(one, [1999], "STAYSTOO") - 1  # its barrier
        self.clock.set(114 * DAY)  # within a quarter more
        self.wait_for_expiry(one, first)
        self.assertEqual(one.status()["slot_first"], young)
        one.ctl("ported", "--since", young - 1)
        self.assertIn(
            "download the full list", one.ctl("ported", "--since", young - 2, expect=1).stderr
        )
        one.stop()
        self.assertEqual(files_with(one.state, "FORMERLY"), set())

        # The snapshot and the changesets have data deleted only now.
        self.start(one)
        last = self.assign(one, range(1, 1000, 2), "X", "delete")
        before = one.status()
        self.clock.set(205 * DAY)
        self.wait_for_expiry(one, last)
        one.stop()
        self.assertEqual(files_with(one.state, "LATERONE"), set())
        self.assertEqual(files_with(one.state, None), set())
        self.assertLessEqual(
            {"snapshot", "image", "store/records.db"}, files_with(one.state, "STAYSPUT")
        )
        self.assertNotIn("store-rebuilt", one.log_text())

        # The state and the events are whole without any old change.
        shutil.rmtree(f"{one.state}/store")
        self.start(one)
        self.assertEqual(one.status()["digest"], before["digest"])
        self.assertEqual(one.status()["head"], before["head"])
        self.assertRegex(
            one.ctl("history", "12015550001").stdout, "(?s)allocated.*changed.*released"
        )
        self.assign(one, [1], "NEWCOMER")
        one.stop()

    @unittest.skipUnless(fixture.Options.is_long, "only with --long")
    def test_cluster_with_a_registrar_that_was_down(self):
        """It fetches a snapshot, and keeps nothing old either."""
        self.clock = hosts.Clock()
        cluster = cluster_fixture.Cluster()
        one, two, down = cluster.members
        self.assign(one, range(100), "FORMERLY")
        cluster.settle()
        cluster.stop()
        for member in (one, two):
            self.start(member, wait=member is two)
        slot = self.assign(one, range(100), "STAYSPUT")
        self.clock.set(91 * DAY)
        two.ctl("clock", "accept")
        for member in (one, two):
            self.wait_for_expiry(member, slot)
        self.start(down, wait=False)
        down.ctl("wait", "--slot", slot)
        self.assign(down, [1], "NEWCOMER")
        cluster.settle()
        self.assertEqual([member.status()["problem"] for member in cluster.members], [""] * 3)
        self.assertEqual(down.status()["head"], one.status()["head"])
        for member in cluster.members:
            member.kill()
            self.assertEqual(files_with(member.state, "FORMERLY"), set())
        for member in cluster.members:
            self.start(member, wait=member is down)
        self.assign(down, [2], "NEWCOMER")
        cluster.settle()
        cluster.stop()
