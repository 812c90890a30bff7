"""contrib/deb: what the packages have, and their life in a clean Debian."""

import os
import re
import shutil
import unittest

import bed

SETTINGS = "/etc/e164d/e164d.yaml"
FETCH_S = 1800


def build_packages(directory, revision):
    """{name: path}"""
    if "san.so" in bed.run(["ldd", bed.program("e164d")]).stdout:
        raise unittest.SkipTest("nobody installs a build with sanitizers")
    said = bed.run([f"{bed.Options.top}/contrib/deb", "--build",
                    bed.Options.builddir, "--revision", str(revision),
                    directory]).stdout
    return {os.path.basename(path).split("_")[0]: path
            for path in said.split()}


@bed.slow
class Contents(unittest.TestCase):
    def test_each_has_its_program_manual_and_units(self):
        directory = bed.scratch()
        packages = build_packages(directory, 1)
        wanted = {
            "e164ctl": ("usr/bin/e164ctl", "usr/share/man/man8/e164ctl.8.gz"),
            "e164-web": ("usr/sbin/e164-web",
                         "usr/share/man/man8/e164-web.8.gz",
                         "lib/systemd/system/e164-web.service"),
            "e164d": ("usr/sbin/e164d", SETTINGS[1:],
                      "usr/share/man/man5/e164d.conf.5.gz",
                      "usr/share/doc/e164d/operations.md",
                      "usr/share/doc/e164d/examples/sip/kamailio.cfg",
                      "lib/systemd/system/e164d-backup.timer")}
        self.assertEqual(set(packages), set(wanted))
        root = f"{directory}/root"
        for name, paths in wanted.items():
            listed = bed.run(["dpkg-deb", "-X", packages[name], root]).stdout
            for path in paths:
                self.assertIn(f"./{path}\n", listed)
        units = bed.run(["sh", "-c", "cat lib/systemd/system/*.service"],
                        cwd=root).stdout
        programs = set(re.findall(r"[=']/(\S*bin/\S+)", units))
        self.assertGreater(len(programs), 3)
        for program in programs:
            self.assertTrue(os.access(f"{root}/{program}", os.X_OK), program)


class CleanRoot(unittest.TestCase):
    """It fetches a minimal Debian, so it needs a mirror, root and --long."""

    def setUp(self):
        if not bed.Options.is_long or os.geteuid() != 0:
            self.skipTest("needs --long and root")
        self.root = os.path.join(bed.scratch(), "root")
        bed.run([bed.tool("mmdebstrap"), "--variant=apt", "--mode=root",
                 "--skip=cleanup/apt/lists", "--aptopt",
                 'Acquire::Check-Valid-Until "false"', "bookworm", self.root,
                 "deb http://deb.debian.org/debian bookworm main"], FETCH_S)
        shutil.copy("/etc/hosts", f"{self.root}/etc")
        self.enter = [bed.tool("unshare"), "--mount", "sh", "-c",
                      'mount -t proc proc "$0/proc" && '
                      'mount --rbind /dev "$0/dev" && exec chroot "$0" "$@"',
                      self.root]

    def sh(self, line, expect=0):
        done = bed.run([*self.enter, "sh", "-ec", line], FETCH_S, expect, env={
            **os.environ, "PATH": "/usr/sbin:/usr/bin", "TMPDIR": "/tmp",
            "LC_ALL": "C", "DEBIAN_FRONTEND": "noninteractive"})
        return done.stdout

    def install(self, revision):
        build_packages(f"{self.root}/tmp/{revision}", revision)
        self.sh(f"apt-get install -y --no-install-recommends /tmp/{revision}/*")
        self.assertEqual(self.sh("dpkg --verify e164ctl e164-web"), "")

    def start(self):
        """As the unit does."""
        self.sh("install -d -o e164d /run/e164d")
        child = bed.spawn([*self.enter, "setpriv", "--reuid=e164d",
                           "--regid=e164d", "--init-groups", "/usr/sbin/e164d",
                           "--config", SETTINGS], f"{self.root}/tmp/log")
        self.addCleanup(bed.stop, child)
        self.sh("e164ctl wait")

    def test_install_upgrade_purge(self):
        as_user = "setpriv --reuid=e164d --regid=e164d --init-groups "
        files = "find /etc /usr /var/lib /var/backups -name '*e164*' | sort"
        self.install(1)
        self.assertEqual(
            self.sh("stat -c '%U %a' /var/lib/e164d /var/backups/e164d"),
            "e164d 700\n" * 2)
        self.sh("e164-web --version")
        port = bed.free_port()
        self.sh(f"sed -i 's/dns: .*/dns: [127.0.0.1@{port}]/' {SETTINGS}")
        self.sh(as_user + "e164ctl init --zone e164.example")
        self.start()
        self.sh("e164ctl pool open 1201")
        # A backup by root must not be in the way of the nightly one.
        self.sh("e164ctl backup /var/backups/e164d")
        self.sh(as_user + "$(sed -n 's/^ExecStart=//p' "
                "/lib/systemd/system/e164d-backup.service)")
        self.sh(as_user + "e164ctl backup verify /var/backups/e164d")

        self.install(2)
        self.sh("e164ctl stop")
        self.start()
        self.assertIn(str(port), self.sh(f"cat {SETTINGS}"))
        self.assertIn("1201", self.sh("e164ctl pool list"))
        self.sh("e164ctl stop")

        self.sh("mkdir -p /etc/systemd/system/timers.target.wants; "
                "ln -s /lib/systemd/system/e164d-backup.timer "
                "/etc/systemd/system/timers.target.wants")
        self.assertIn("/var/lib/e164d stays", self.sh(
            "apt-get purge -y e164d e164ctl e164-web"))
        self.assertEqual(self.sh(files), "/var/backups/e164d\n/var/lib/e164d\n")

        self.install(2)
        self.start()
        self.assertIn("1201", self.sh("e164ctl pool list"))
        self.sh("e164ctl stop; rm -r /var/lib/e164d/* /var/backups/e164d/*; "
                "apt-get purge -y e164d e164ctl e164-web")
        self.assertEqual(self.sh(files), "")
