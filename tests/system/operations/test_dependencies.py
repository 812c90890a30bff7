"""contrib/packages leaves a machine as it was, apart from new packages. The real apt and dpkg
install made-up packages, in a mount namespace where nothing that they write lasts."""

import hashlib
import os
import pathlib
import re
import shutil
import unittest

from fixtures import fixture

ISOLATE = """mount -t tmpfs tmpfs /run
for d in /etc /usr; do
    mkdir -p /run$d/up /run$d/work
    mount -t overlay -o lowerdir=$d,upperdir=/run$d/up,workdir=/run$d/work overlay $d
done
for d in /etc/apt /etc/dpkg /var/lib /var/cache /var/log; do mount -t tmpfs tmpfs $d; done
mkdir -p /var/lib/dpkg /var/lib/apt/lists /var/cache/apt/archives /var/log/apt
touch /var/lib/dpkg/status
rm -f /usr/sbin/policy-rc.d
echo "deb [trusted=yes] file:$PWD ./" >/etc/apt/sources.list
"""
# What debhelper writes for a service, in short.
POSTINST = """#!/bin/sh
if deb-systemd-helper --quiet was-enabled made-up.service; then
    deb-systemd-helper enable made-up.service
fi
/usr/sbin/policy-rc.d made-up start
[ $? = 101 ] || touch /run/may-start
"""
IS_OFF = """dpkg -s server | grep 'ok installed'
[ "$(systemctl --root=/ is-enabled made-up)" = disabled ]
[ ! -e /usr/sbin/policy-rc.d ]
[ -z "$(ls /run/systemd/system-preset)" ]
"""


@fixture.slow
class Apt(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(fixture.scratch())
        if os.geteuid() != 0 or self.sh("", None).returncode != 0:
            self.skipTest("needs root, and overlayfs in a mount namespace")
        shutil.copy(f"{fixture.Options.top}/configure.ac", self.top)
        self.want("server build server\nlibrary build libcurl.pc\n")
        self.write("server/DEBIAN/postinst", POSTINST)
        self.write(
            "server/usr/lib/systemd/system/made-up.service",
            "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n",
        )
        self.index = {}
        self.offer("server", fields="Depends: library\n")
        self.offer("library", "8.5.0-2ubuntu10")

    def write(self, name, text):
        (self.top / name).parent.mkdir(parents=True, exist_ok=True)
        (self.top / name).write_text(text)
        (self.top / name).chmod(0o755)

    def want(self, rows):
        script = pathlib.Path(fixture.Options.top, "contrib/packages").read_text()
        self.write("contrib/packages", re.sub("(?s)(?<='LIST'\n).*?(?=LIST)", rows, script))

    def offer(self, name, version="1", fields=""):
        control = f"Package: {name}\nVersion: {version}\nArchitecture: all\n{fields}"
        self.write(f"{name}/DEBIAN/control", control)
        fixture.run(["dpkg-deb", "--build", self.top / name])
        data = (self.top / f"{name}.deb").read_bytes()
        self.index[name] = (
            f"{control}Filename: ./{name}.deb\nSize: {len(data)}\n"
            f"SHA256: {hashlib.sha256(data).hexdigest()}\n"
        )
        self.write("Packages", "\n".join(self.index.values()))

    def sh(self, lines, expect=0):
        return fixture.run(
            [fixture.tool("unshare"), "--mount", "sh", "-ec", ISOLATE + lines],
            expect=expect,
            cwd=self.top,
            env={"PATH": "/usr/sbin:/usr/bin", "PKG_CONFIG_LIBDIR": self.top},
        )

    def test_a_server_is_neither_started_nor_enabled(self):
        self.sh(f"contrib/packages\n{IS_OFF}[ ! -e /run/may-start ]")

    def test_nor_is_one_that_the_user_once_removed(self):
        self.sh(f"dpkg -i library.deb server.deb; dpkg -r server; contrib/packages\n{IS_OFF}")

    def test_nor_when_the_user_completes_a_failed_installation(self):
        self.write("library/DEBIAN/postinst", "#!/bin/sh\n[ -e /run/repaired ]\n")
        self.offer("library", "8")
        self.sh(f"contrib/packages && false; touch /run/repaired; dpkg --configure -a\n{IS_OFF}")

    def test_nor_is_one_that_has_only_an_init_script(self):
        self.write(
            "old/etc/init.d/old",
            "#!/bin/sh\n### BEGIN INIT INFO\n# Provides: old\n# Default-Start: 2 3 4 5\n"
            "# Default-Stop: 0 1 6\n### END INIT INFO\n",
        )
        self.write("old/DEBIAN/postinst", "#!/bin/sh\nupdate-rc.d old defaults\n")
        self.offer("old")
        self.want("old build old\n")
        done = self.sh("contrib/packages >&2; cd /etc/rc2.d; ls *old")
        self.assertRegex(done.stdout, r"^K\d\dold\n$")

    def test_a_mail_server_is_kept_in_place_of_postfix(self):
        self.want("server build server\npostfix build postconf\n")
        self.write("postfix/usr/share/doc/postfix/made-up", "")
        self.offer("postfix", fields="Conflicts: mine\n")
        self.write("mine/usr/sbin/sendmail", "")
        self.offer("mine")
        self.sh(f"dpkg -i mine.deb; contrib/packages\n{IS_OFF}dpkg -s mine | grep 'ok installed'")

    def test_it_removes_nothing(self):
        self.offer("mine", fields="Conflicts: server\n")
        done = self.sh("dpkg -i mine.deb; contrib/packages && false; dpkg -s mine")
        self.assertIn("would remove: mine\n", done.stderr)

    def test_it_waits_for_each_lock(self):
        self.write(
            "hold",
            "import fcntl, os, sys\n"
            "fcntl.lockf(os.open(sys.argv[1], os.O_WRONLY | os.O_CREAT), fcntl.LOCK_EX)\n"
            "said = os.popen('contrib/packages')\n"
            "assert any('waiting' in line for line in said)\n"
            "open(sys.argv[1]).close()  # releases it\n"
            "said.read()\n",
        )
        for lock in "lib/dpkg/lock-frontend", "lib/apt/lists/lock", "cache/apt/archives/lock":
            self.sh(f"python3 hold /var/{lock}\n{IS_OFF}")

    def assert_refused(self, line, pattern):
        done = self.sh(f"{line} && false; [ ! -s /var/lib/dpkg/status ]")
        self.assertRegex(done.stderr, pattern)

    def test_it_installs_nothing_if_a_library_is_too_old(self):
        self.offer("library", "1:7.81.0-1ubuntu1.20")
        self.assert_refused("contrib/packages", r"library 7.81.*needs 7.84.*\n.*containers.md")

    def test_it_installs_nothing_for_a_path_with_a_space(self):
        self.assert_refused(
            "mkdir 'a b'; mv contrib 'a b'; 'a b/contrib/packages'", "without spaces"
        )
