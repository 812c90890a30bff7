"""Debian 12 and 13 as people have them. The demo and the guides run in a virtual machine, with
Debian's kernel, AppArmor and systemd. The samples meet the servers of both releases."""

import pathlib
import platform
import re
import unittest

from documents import test_tutorials
from fixtures import debian_fixture, fixture
from operations import test_packages

SOURCE = "/home/jo/e164d"
BUILD = f"{SOURCE}/build/demo"
ENABLED_UNITS = "find /etc/systemd/system -type l | sort"
# The tests of the samples in contrib, and of what depends on the version of a library.
SAMPLE_TESTS = (
    "test_secondaries test_move_from_bind test_tls. test_sip. test_caller_id test_enum "
    "test_from_a_spreadsheet_to_a_call test_proxy.Proxies test_monitoring.Alone test_sessions"
)
ASK = """n=0
until dig +short @127.0.0.1 -p {} 3.2.1.0.5.5.5.1.0.2.1.e164.example NAPTR | grep sip:alice; do
    [ $((n += 1)) -lt 60 ]; sleep 2
done
"""


def blocks(page):
    return "".join(test_packages.quoted(page, r"(?ms)^```sh\n(.*?)^```"))


def start(sample):
    """Start a server in the background, by the commands at the top of its sample."""
    path = f"contrib/secondaries/{sample}"
    commands = "\n".join(test_packages.quoted(path, r"(?m)^(?://|#)   (\S.*)"))
    return f"cp {SOURCE}/{path} .\n({commands}) &\n"


class Accelerator(unittest.TestCase):
    """KVM is used only if a kernel starts with it. A script stands in for QEMU."""

    def choice(self, script, **options):
        qemu = pathlib.Path(fixture.scratch(), "qemu")
        qemu.write_text(f"#!/bin/sh\n{script}\n")
        qemu.chmod(0o755)
        return debian_fixture.choose_accelerator(qemu, "vmlinuz", **options)

    def test_kvm_works(self):
        panic = "Kernel panic - not syncing: VFS: Unable to mount root fs on unknown-block(0,0)"
        self.assertEqual(self.choice(f"echo '{panic}'"), "kvm")

    def test_kvm_hangs(self):
        self.assertEqual(self.choice("exec sleep 1d", timeout=0.1), "tcg")

    def test_kvm_is_missing_or_the_guest_resets(self):
        for code in 1, 0:
            self.assertEqual(self.choice(f"exit {code}"), "tcg")


class Stock:
    """Emulation is slow, so the packages are installed and e164d is built before the boot."""

    release = None

    @classmethod
    def setUpClass(cls):
        cls.chroot = chroot = debian_fixture.bootable(cls.release)
        debian_fixture.User(chroot)
        test_packages.copy_source(chroot.root + SOURCE)
        cls.enabled_before = chroot.sh(ENABLED_UNITS)
        # As on an installed system. Debian 12 has clang-tidy-22 only there.
        security = f"deb http://deb.debian.org/debian-security {cls.release}-security main"
        chroot.sh(f"echo {security} >/etc/apt/sources.list.d/security.list")
        chroot.sh(f"{SOURCE}/contrib/packages --tests")
        chroot.sh(
            f"cd {SOURCE}; autoreconf -fi; mkdir -p {BUILD}; cd {BUILD}; "
            f"../../configure CFLAGS=-O1; make -j$(nproc); chown -R jo: {SOURCE}"
        )

    def test_no_server_starts_at_the_next_boot(self):
        self.assertEqual(self.chroot.sh(ENABLED_UNITS), self.enabled_before)

    def test_an_ordinary_user_runs_the_demo_and_confined_servers(self):
        said = debian_fixture.boot(
            self.chroot,
            f"{SOURCE}/contrib/demo --once\n"
            f"PATH={BUILD}:$PATH\n"
            f"(\n{blocks(test_tutorials.BIND)}wait)\n"
            + blocks(test_tutorials.PAGES[0])
            + start("named.conf")
            + ASK.format(5403)
            + start("unbound.conf")
            + ASK.format(5406)
            + "ps -e -o label\n",
        )
        self.assertIn("7 equal, 0 lost", said)
        self.assertLessEqual({"named", "unbound"}, set(re.findall(r"(\w+) \(enforce\)", said)))

    def test_the_samples_work_with_its_servers(self):
        if self.release == platform.freedesktop_os_release().get("VERSION_CODENAME"):
            self.skipTest("the part 'system' tests the samples on this machine's release")
        self.chroot.sh(
            f"{SOURCE}/tests/system/run --builddir {BUILD} {SAMPLE_TESTS} >/samples.log 2>&1",
            expect=None,
        )
        said = pathlib.Path(self.chroot.root, "samples.log").read_text()
        self.assertRegex(re.sub("(?m)^(ok|time) .*\n", "", said), r"\d passed, 0 failed\n")


@fixture.slow
@fixture.group("stock")
class Debian12(Stock, unittest.TestCase):
    release = "bookworm"


@fixture.slow
@fixture.group("stock")
class Debian13(Stock, unittest.TestCase):
    release = "trixie"
