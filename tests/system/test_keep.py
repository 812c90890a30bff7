"""The data of former users leave every file, and the audit finds a history that
was altered."""

import hashlib
import json
import os
import pathlib
import shutil
import struct
import time
import unittest

import bed
import group_bed
import hosts

DAY = 86400


def packed(name):
    """A caller's name as the image has it: six bits a character."""
    bits = "".join(f"{ord(letter) - 32:06b}" for letter in name)
    return int(bits, 2).to_bytes(len(bits) // 8, "big")


def content(path):
    """The bytes of a file without long runs of zeros, which most are."""
    zeros = bytes(65536)
    with open(path, "rb") as file:
        return b"".join(piece for piece in iter(lambda: file.read(65536), b"")
                        if piece != zeros)


def files_with(state, word):
    """The files that have a word of 8 capitals anywhere, also compressed."""
    found = set()
    for path in filter(os.path.isfile, pathlib.Path(state).rglob("*")):
        data = content(path)
        if data.startswith(b"\x50\x2a\x4d\x18"):
            plain = f"{state}.plain"
            bed.run([bed.tool("zstd"), "-dfq", str(path), "-o", plain])
            data += content(plain)
        if word.encode() in data or packed(word) in data:
            found.add(str(path.relative_to(state)))
    return found


class Keep(unittest.TestCase):
    def start(self, registrar, wait=True):
        registrar.child = bed.spawn(
            [bed.program("e164d"), "--config", registrar.config],
            registrar.log, env={**os.environ, **self.clock.env})
        self.addCleanup(registrar.kill)
        if wait:
            registrar.ctl("wait")

    def assign(self, registrar, numbers, name, *words):
        registrar.ctl(
            "import", "-", "--format", "csv", *words,
            input="number,ocn,cnam,assignee,naptr_sip\n" + "".join(
                f"1201555{i:04},1510,{name},{name * (1 + i % 20)},"
                f"sip:{name}@a.test\n" for i in numbers))
        return registrar.status()["slot_applied"]

    def wait_for_expiry(self, registrar, slot):
        def has_expired():
            time.sleep(0.5)  # it takes many seconds, and asking takes CPU
            return registrar.status()["slot_first"] > slot
        bed.until(f"slot {slot} expires", has_expired, 2 * bed.PATIENCE)

    @bed.slow
    def test_former_users_leave_every_file(self):
        self.clock = hosts.Clock()
        one = group_bed.registrar("r1")
        one.init("--ns", "ns1=127.0.0.1")
        self.start(one)
        one.ctl("pool", "open", "1201", "--digits", "11", "--rest", "0")
        self.assign(one, range(2000), "FORMERLY")
        # whois data that are longer than a page of the store
        one.ctl("import", "-", "--format", "zone", input="".join(
            f'0.0.0.0.5.5.5.1.0.2.1.w 300 TXT "x-{i}={"FORMERLY" * 28}"\n'
            for i in range(12)))
        one.stop()  # the store and the image have them now
        self.start(one)
        self.assign(one, range(1, 1000, 2), "LATERONE")
        self.assign(one, [*range(0, 1000, 2), *range(1000, 1950)], "X",
                    "--delete")
        first = self.assign(one, range(1950, 2000), "STAYSPUT")
        old_head = one.status()["head"]
        one.stop()
        self.assertLessEqual({"journal/00000001.seg", "mark", "image",
                              "store/records.db", "store/log.0000000001"},
                             files_with(one.state, "FORMERLY"))

        # Nothing expires early, and nothing has to happen for the rest.
        self.clock.set(89 * DAY)
        self.start(one)
        bed.until("the segment ends", lambda: os.path.exists(
            f"{one.state}/journal/00000003.seg"))
        self.assertEqual(one.status()["slot_first"], 1)
        young = self.assign(one, [1999], "STAYSTOO")
        self.clock.set(91 * DAY)
        self.wait_for_expiry(one, first)
        self.assertEqual(one.status()["slot_first"], young)
        one.stop()
        self.assertEqual(files_with(one.state, "FORMERLY"), set())

        # The copy and the archive have data that are deleted only now.
        self.start(one)
        last = self.assign(one, range(1, 1000, 2), "X", "--delete")
        before = one.status()
        self.clock.set(182 * DAY)
        self.wait_for_expiry(one, last)
        one.stop()
        self.assertEqual(files_with(one.state, "LATERONE"), set())
        self.assertLessEqual({"copy", "image", "store/records.db"},
                             files_with(one.state, "STAYSPUT"))
        audit = one.ctl("audit", "--head", old_head)
        self.assertEqual(audit.stdout.strip(), before["head"])
        self.assertIn("1 only in journal/heads", audit.stderr)
        self.assertNotIn("store-rebuilt", one.log_text())

        # The state and the events are whole without any old change.
        shutil.rmtree(f"{one.state}/store")
        self.start(one)
        self.assertEqual(one.status()["digest"], before["digest"])
        self.assertRegex(one.ctl("history", "12015550001").stdout,
                         "(?s)allocated.*changed.*released")
        self.assign(one, [1], "NEWCOMER")
        one.stop()

    @unittest.skipUnless(bed.Options.is_long, "only with --long")
    def test_group_with_a_registrar_that_was_away(self):
        """It fetches the whole state, and keeps nothing old either."""
        self.clock = hosts.Clock()
        group = group_bed.Group()
        one, two, away = group.members
        self.assign(one, range(100), "FORMERLY")
        group.settle()
        group.stop()
        for member in (one, two):
            self.start(member, wait=member is two)
        slot = self.assign(one, range(100), "STAYSPUT")
        self.clock.set(91 * DAY)
        for member in (one, two):
            self.wait_for_expiry(member, slot)
        self.start(away, wait=False)
        away.ctl("wait", "--slot", slot)
        self.assign(away, [1], "NEWCOMER")
        group.settle()
        self.assertEqual([member.status()["problem"]
                          for member in group.members], [""] * 3)
        two.ctl("audit", "--heads", f"{one.state}/journal/heads")
        away.ctl("audit", "--head", one.status()["head"])
        for member in group.members:
            member.kill()
            self.assertEqual(files_with(member.state, "FORMERLY"), set())
        for member in group.members:
            self.start(member, wait=member is away)
        self.assign(away, [2], "NEWCOMER")
        group.settle()
        group.stop()


def blake2b(data):
    return hashlib.blake2b(data, digest_size=32).digest()


def forge(state, old, new):
    """Replace a text in the one changeset that has it, and make the checksums
    of journal and mark right again (doc/disk-format.md)."""
    with open(f"{state}/journal/00000001.seg", "r+b") as segment:
        data = bytearray(segment.read(1 << 20))
        at, chain, hashes = 4096, bytes(32), (b"", b"")
        while length := struct.unpack_from(">I", data, at + 32)[0]:
            entry = at + 48
            while entry < at + length:
                kind, size = struct.unpack_from(">B3xI", data, entry)
                value = entry + 8 + (52 if kind == 3 else 40)
                entry += 8 + size
                if kind == 3 and old in data[value:entry]:
                    data[value:entry] = data[value:entry].replace(old, new)
                    hashes = data[value - 32:value], blake2b(data[value:entry])
                if kind >= 3 and data[value - 32:value] == hashes[0]:
                    data[value - 32:value] = hashes[1]
            chain = blake2b(chain + data[at + 32:at + length])
            data[at:at + 32] = chain
            sequence = data[at + 40:at + 48]
            at += (length + 7) // 8 * 8
        segment.seek(0)
        segment.write(data)
    mark = pathlib.Path(state, "mark")
    block = bytearray(mark.read_bytes()[sequence[-1] % 2 * 65536:][:4064])
    block[32:64], block[216:252] = chain, bytes(36)
    mark.write_bytes((block + blake2b(block)).ljust(65536, b"\0") * 2)


class Audit(unittest.TestCase):
    def test_altered_history(self):
        one = bed.Registrar()
        self.addCleanup(one.kill)
        one.init("--ns", "ns1=127.0.0.1")
        one.start()
        for name in ("EARLIER", "LATEST"):
            one.ctl("import", "-", "--format", "csv",
                    input=f"number,ocn,cnam\n12015550001,1510,\n"
                    f"1201555000{len(name)},1510,{name}\n")
        head = one.status()["head"]
        slot, digits = head.split()
        bed.until("the head", lambda: one.ctl("audit").stdout.strip() == head)
        one.stop()
        heads = pathlib.Path(one.state, "journal", "heads")
        heads.write_text(f"2026-03-03 {head}\n")

        def fails(text, *words):
            self.assertIn(text, one.ctl("audit", *words, expect=1).stderr)
        self.assertEqual(json.loads(one.ctl(
            "audit", "--json", "--head", f"{slot}:{digits}").stdout),
            {"head": head, "slot_first": 1, "slots": int(slot)})
        fails("slot 1 differs", "--head", f"1:{digits}")
        fails("is newer", "--head", f"99:{digits}")
        fails(":1: expected", "--heads", one.config)
        one.ctl("audit", "--head", f"{slot}:{digits[1:]}", expect=2)

        forge(one.state, b"LATEST", b"FORGED")
        fails(f"journal/heads: slot {slot} differs")
        heads.unlink()
        one.ctl("audit")  # only a head from outside reveals it now
        fails(f"slot {slot} differs", "--head", head)
        forge(one.state, b"EARLIER", b"FORGERY")
        fails(f"the chain is broken at slot {slot}")
