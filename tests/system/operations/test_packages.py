"""debian/ and contrib/Containerfile: what the packages have, and their life
in a clean Debian: without systemd, with it, and in a container."""

import base64
import hashlib
import os
import pathlib
import platform
import re
import shutil
import unittest

from fixtures import container_fixture, debian_fixture, fixture, releases
from imports.test_workbooks import workbook

CONF = "/etc/e164d/e164d.yaml"
FILES = "find /etc /usr /var/lib /var/backups -name '*e164*' | sort"
KEPT = "/var/backups/e164d\n/var/lib/e164d\n"
INDENTED = r"(?m)(?:^    \S.*\n)+"  # a block of commands in a document
INSTALL = "apt-get install -y --no-install-recommends"
PURGE = "apt-get purge -y e164d e164ctl"
WORKBOOK = workbook(Numbers=[["number", "ocn"], [12015550124, 1510]])


def copy_source(target, top=None):
    """Without Git's files and what builds have left."""
    return pathlib.Path(
        shutil.copytree(
            top or fixture.Options.top,
            target,
            ignore=shutil.ignore_patterns(".git", "build", "autom4te.cache", "__pycache__"),
        )
    )


def build_packages(directory, version, skipped=(), builddir=None, top=None):
    """Run debian/rules on the build under test or another, so that nothing is
    compiled again, and without the skipped steps. top has debian/ and the
    samples, if they are not ours. Return {name: path}."""
    if "san.so" in fixture.run(["ldd", fixture.program("e164d")]).stdout:
        raise unittest.SkipTest("nobody installs a build with sanitizers")
    source = copy_source(f"{directory}/source", top)
    (source / "debian/debhelper-build-stamp").write_text("e164d\ne164ctl\n")
    with open(source / "debian/rules", "a") as rules:
        # The units of that build name the directories of its own prefix.
        rules.write(
            f"""
BUILD = {builddir or fixture.Options.builddir}
VERSION = {version}
execute_after_dh_auto_install:
\tsed -Ei 's#/[^ ]*/(s?bin/e164)#/usr/\\1#' debian/tmp/lib/systemd/system/*
"""
        )
        if top:
            # Like ours, those rules must overlook the libraries of a GCC from outside Debian.
            rules.write(
                "override_dh_shlibdeps:\n"
                "\tdh_shlibdeps -l/lib/$(DEB_HOST_MULTIARCH):/usr/lib/$(DEB_HOST_MULTIARCH)\n"
                "include /usr/share/dpkg/architecture.mk\n"
            )
        rules.writelines(f"override_dh_{step}:\n" for step in skipped)
    fixture.run(
        ["debian/rules", "binary"],
        debian_fixture.FETCH_S,
        cwd=source,
        env={
            **os.environ,
            "DEB_BUILD_OPTIONS": "nostrip",
            "DEB_RULES_REQUIRES_ROOT": "no",
            "DPKG_DEB_COMPRESSOR_TYPE": "none",
        },
    )
    shutil.rmtree(source)
    return {path.name.split("_")[0]: path for path in pathlib.Path(directory).glob("*.deb")}


@fixture.slow
@unittest.skipUnless(fixture.Options.is_long, "only with --long")
class Contents(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.packages = build_packages(
            fixture.scratch(), 1, skipped=("perl", "strip_nondeterminism", "makeshlibs")
        )

    def test_the_client_works_alone(self):
        """It needs neither the server's package nor Berkeley DB, even to decrypt a backup."""
        root, package = fixture.scratch(), self.packages["e164ctl"]
        depends = fixture.run(["dpkg-deb", "-f", package, "Depends"]).stdout
        self.assertIn("libcurl", depends)
        self.assertNotRegex(depends, "libdb|e164d")
        fixture.run(["dpkg-deb", "-x", package, root])
        registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        self.addCleanup(registrar.stop)

        def client(*words):
            env = {**os.environ, "PATH": f"{root}/usr/bin"}
            return fixture.run(["e164ctl", *words], env=env).stdout

        remote = "--server", registrar.url, "--key", f"{registrar.state}/authority.key"
        client(*remote, "allocate", "+12015550123", "--ocn", "1510", "--force")
        self.assertIn("1510", client(*remote, "show", "+12015550123"))
        registrar.ctl("backup", f"{root}/backups")
        key = "--private-key", registrar.backup_key
        self.assertIn(": good: ", client("backup", "verify", f"{root}/backups", *key))

    def test_each_has_its_program_manual_and_units(self):
        directory, packages = fixture.scratch(), self.packages
        wanted = {
            "e164ctl": (
                "usr/bin/e164ctl",
                "usr/share/man/man8/e164ctl.8.gz",
                "usr/bin/e164-plan",
                "usr/share/e164ctl/e164_format.py",
                "usr/share/e164ctl/e164_table.py",
                "usr/share/e164ctl/e164_workbook.py",
                "usr/share/man/man8/e164-plan.8.gz",
            ),
            "e164d": (
                "usr/sbin/e164d",
                CONF[1:],
                "usr/share/man/man5/e164d.conf.5.gz",
                "usr/share/doc/e164d/guides/history.md",
                "usr/share/e164d/notices-en.ini",
                "usr/share/doc/e164d/examples/sip/kamailio.cfg",
                "lib/systemd/system/e164d-backup.timer",
            ),
        }
        self.assertEqual(set(packages), set(wanted))
        root = f"{directory}/root"
        for name, paths in wanted.items():
            listed = fixture.run(["dpkg-deb", "-X", packages[name], root]).stdout
            for path in paths:
                self.assertIn(f"/{path}\n", listed)
        units = fixture.run(["grep", "-rh", "--include=*.service", "", root]).stdout
        programs = set(re.findall(r"[=']/(\S*bin/\S+)", units))
        self.assertGreater(len(programs), 2)
        for program in programs:
            self.assertTrue(os.access(f"{root}/{program}", os.X_OK), program)


class Configuration(unittest.TestCase):
    def test_the_packaged_file_is_that_of_the_last_release(self):
        """Any change makes dpkg ask which version to keep, which fails an unattended upgrade."""
        text = pathlib.Path(fixture.Options.top, "contrib/e164d.yaml").read_bytes()
        self.assertEqual(hashlib.sha256(text).hexdigest()[:16], "fbf327361a93fe9e")


class Compiler(unittest.TestCase):
    def test_an_old_compiler_is_passed_over_or_refused(self):
        script = f"{fixture.Options.top}/contrib/compiler"
        good = fixture.run([script]).stdout.strip()
        old = f"{good} -U__clang_major__ -U__GNUC__ -D__GNUC__=15"
        self.assertEqual(fixture.run([script, old, "no-such-cc", good]).stdout, f"{good}\n")
        fixture.run([script, old], expect=1)


class WithoutApt(unittest.TestCase):
    """contrib/packages, with a PATH that has only what the build needs."""

    def test_it_names_only_what_is_missing(self):
        directory = pathlib.Path(fixture.scratch())
        compiler = fixture.run([f"{fixture.Options.top}/contrib/compiler"]).stdout.strip()
        # A wrapper such as ccache would not find its compiler in this PATH.
        path = f"/usr/local/bin:{os.defpath}"
        for name in {
            compiler,
            *"autoconf automake awk cat dirname g++ gcc make pkg-config".split(),
        }:
            (directory / name).symlink_to(shutil.which(name, path=path) or shutil.which(name))
        if shutil.which("make", path="/usr/sbin"):
            self.skipTest("bin and sbin are one directory")

        def named(expect, **env):
            said = fixture.run(
                [f"{fixture.Options.top}/contrib/packages"],
                expect=expect,
                env={**os.environ, "PATH": directory, **env},
            ).stderr
            return re.findall(r"Debian: (.*)\)", said)

        self.assertEqual(named(0), [])
        self.assertIn("libldns-dev", named(1, PKG_CONFIG_LIBDIR=directory, PKG_CONFIG_PATH=""))
        (directory / "make").unlink()
        self.assertEqual(
            named(1, with_javascript=directory), ["make", "libjs-chart.js", "libjs-leaflet"]
        )


def quoted(path, pattern):
    """What the pattern's group finds in a file of the source, each time."""
    found = re.findall(pattern, pathlib.Path(fixture.Options.top, path).read_text())
    assert found, f"{path} has no {pattern}"
    return found


@fixture.slow
@fixture.group("debian")
class Debian13(unittest.TestCase):
    """Everything is built from the source, in a clean Debian 13."""

    def setUp(self):
        self.chroot = chroot = debian_fixture.Chroot(debian_fixture.bootstrap("trixie"))
        copy_source(f"{chroot.root}/srv/e164d")
        self.sh = lambda line, expect=0: chroot.sh(
            f"cd /srv/e164d; {line}", expect, 2 * debian_fixture.FETCH_S
        )

    def test_an_ordinary_user_follows_the_readme_and_installs_from_source(self):
        """The installation reuses the build of the demo."""
        _, _, install = quoted("doc/install.md", INDENTED)
        user = debian_fixture.User(self.chroot)
        self.sh("chown -R jo: .")
        begin = "cd /srv/e164d; export CFLAGS=-O0 DEMO_BUILD=/srv/e164d/build\n"
        self.assertGreater(user.sh(f"{begin}contrib/demo --once"), 0)
        self.assertEqual(user.sh(f"{begin}{install}e164d --version; e164ctl --version"), 0)
        self.assertGreater(user.sh("cd /srv/e164d; contrib/check"), 0)

    def test_packages_are_built_and_lintian_finds_no_error(self):
        build, install, _ = quoted("doc/install.md", INDENTED)
        self.sh(
            "echo 'APT::Get::Assume-Yes true;' >/etc/apt/apt.conf.d/yes; "
            f"export DEB_BUILD_OPTIONS=nocheck\n{build}cd ..\n{install}"
        )
        self.sh(
            f"e164ctl --version; {INSTALL} lintian; "
            "dpkg-buildpackage -S --no-sign; "
            "lintian --fail-on error ../*.changes"
        )
        if platform.machine() == "x86_64":
            self.sh(f"{INSTALL} gcc-multilib; autoreconf -fi")
            self.assertIn(
                "a 64-bit system is needed", self.sh("./configure CC='clang-19 -m32' 2>&1", 1)
            )


@fixture.slow
@fixture.group("debian")
class CleanRoot(unittest.TestCase):
    """It fetches a minimal Debian, so it needs a mirror, root and --long."""

    original = None

    def setUp(self):
        # The build under test needs the libraries of this machine's release.
        release = platform.freedesktop_os_release().get("VERSION_CODENAME")
        CleanRoot.original = CleanRoot.original or debian_fixture.bootstrap(release)
        # Unlike that of debian/rules, it may also need its compiler's C++ library.
        needed = fixture.run(["ldd", fixture.program("e164d")]).stdout
        library = re.search(r"libstdc\+\+\S* => (\S+)", needed)[1]
        shutil.copy(library, f"{CleanRoot.original}/usr/local/lib")
        fixture.run(["ldconfig", "-r", CleanRoot.original])

    def copy(self):
        chroot = debian_fixture.Chroot(self.original)
        self.root, self.enter, self.sh = chroot.root, chroot.enter, chroot.sh

    def install(self, revision, builddir=None):
        build_packages(f"{self.root}/srv/{revision}", revision, builddir=builddir)
        self.sh(f"{INSTALL} --allow-downgrades /srv/{revision}/*")
        self.assertEqual(self.sh("dpkg --verify e164ctl"), "")

    def start(self):
        """As the unit does."""
        self.sh("install -d -o e164d /run/e164d")
        child = fixture.spawn(
            [
                *self.enter,
                "setpriv",
                "--reuid=e164d",
                "--regid=e164d",
                "--init-groups",
                "/usr/sbin/e164d",
                "--config",
                CONF,
            ],
            f"{self.root}/tmp/log",
        )
        self.addCleanup(fixture.stop, child)
        self.sh("e164ctl wait")

    def test_without_systemd(self):
        as_user = "setpriv --reuid=e164d --regid=e164d --init-groups "
        self.copy()
        self.install(1)
        self.assertEqual(
            self.sh("stat -c '%U %a' /var/lib/e164d /var/backups/e164d"), "e164d 700\n" * 2
        )
        port = fixture.free_port()
        self.sh(f"sed -i 's/dns: .*/dns: [127.0.0.1:{port}]/' {CONF}")
        self.sh(as_user + "e164ctl init --zone e164.example")
        self.start()
        self.sh("e164ctl pool open 1201")
        # A backup by root must not be in the way of the nightly one.
        self.sh("e164ctl backup /var/backups/e164d")
        self.sh(
            as_user + "$(sed -n 's/^ExecStart=//p' " "/lib/systemd/system/e164d-backup.service)"
        )
        self.sh(as_user + "e164ctl backup verify /var/backups/e164d")

        self.install(2)
        self.sh("e164ctl stop")
        self.start()
        self.assertIn(str(port), self.sh(f"cat {CONF}"))
        self.assertIn("1201", self.sh("e164ctl pool list"))
        self.sh("e164ctl stop")

        self.sh(
            "mkdir -p /etc/systemd/system/timers.target.wants; "
            "ln -s /lib/systemd/system/e164d-backup.timer "
            "/etc/systemd/system/timers.target.wants"
        )
        self.assertIn("/var/lib/e164d stays", self.sh(PURGE))
        self.assertEqual(self.sh(FILES), KEPT)

        self.install(2)
        self.start()
        self.assertIn("1201", self.sh("e164ctl pool list"))
        self.sh("e164ctl stop; rm -r /var/lib/e164d/* /var/backups/e164d/*; " + PURGE)
        self.assertEqual(self.sh(FILES), "")

    def soon(self, line):
        fixture.until(line, lambda: self.sh(f"{line} >/dev/null && echo y", None))

    def unit(self, name, *properties):
        return [self.sh(f"systemctl show -P {one} {name}").strip() for one in properties]

    def edit_unit(self, name, document):
        """Do what `systemctl edit` does, with the lines of a document."""
        (lines,) = quoted(document, r"(?m)^    \[Service\]\n(?:    .*\n)+")
        self.sh(
            f"mkdir -p /etc/systemd/system/{name}.service.d; cd "
            f"/etc/systemd/system/{name}.service.d\n"
            f"cat >>override.conf <<'END'\n{lines}END\n"
            "systemctl daemon-reload"
        )

    def boot(self):
        """It has no network then, so fetch what the packages in /srv depend on."""
        self.sh(f"{INSTALL} systemd dbus sudo adduser curl python3 bind9-dnsutils openssl")
        self.sh(f"{INSTALL} python3-openpyxl")
        self.sh(f"for one in /srv/*; do {INSTALL} --download-only $one/*; done")
        machine = debian_fixture.Booted(self, self.root)
        self.sh = machine.sh
        return machine

    def test_the_last_release_is_upgraded_without_a_question(self):
        """Every operator edits the configuration. If the packaged one changed
        too, dpkg would ask which to keep, and an unattended upgrade would fail."""
        last = releases.last_build()
        self.copy()
        build_packages(f"{self.root}/srv/last", 1, builddir=last, top=f"{last}/../source")
        build_packages(f"{self.root}/srv/this", 2)
        self.boot()
        self.sh(f"{INSTALL} /srv/last/*")
        self.begin()
        self.port_with_pin_and_notice()
        old = self.sh("e164d --version")
        for i, release in enumerate(("this", "last", "this")):
            self.sh(f"e164ctl allocate 1201555020{i} --ocn 1510")
            held = self.sh("e164ctl export")
            self.sh(f"{INSTALL} --allow-downgrades /srv/{release}/*; e164ctl wait")
            self.sh("e164ctl check")
            (pid,) = self.unit("e164d", "MainPID")
            self.assertEqual(self.sh(f"/proc/{pid}/exe --version") == old, release == "last")
            self.assertEqual(self.sh("e164ctl export"), held)
            self.assertIn("RRSIG", self.sh("dig @127.0.0.1 +dnssec e164.example SOA"))
            self.sh("systemctl is-active e164-notify; systemctl start e164d-backup")
        self.assertIn("nothing to finalize", self.sh("e164ctl upgrade --finalize"))

    def test_a_secondary_is_upgraded_and_follows_the_last_release(self):
        """The unit's sandbox must allow the child that saves the copy, and a key for HTTPS."""
        last = releases.last_build()
        self.copy()
        build_packages(f"{self.root}/srv/last", 1, builddir=last, top=f"{last}/../source")
        build_packages(f"{self.root}/srv/this", 2)
        machine = self.boot()
        at_registrar = "/root/last/usr/bin/e164ctl --config /root/r1.yaml"
        route = "dig @127.0.0.1 +short 6.5.4.3.2.1.0.3.9.4.e164.example NAPTR | grep"
        self.sh(
            f"""{INSTALL} /srv/last/*
            for one in /srv/last/*.deb; do dpkg-deb -x $one /root/last; done
            printf '%s\\n' 'registrar: r1' 'state: /root/r1' 'listen:' \\
                '  dns: [127.0.0.2:53]' '  control: /root/r1.sock' >/root/r1.yaml
            {at_registrar} init --zone e164.example --ns ns1=127.0.0.2
            systemd-run --unit r1 /root/last/usr/sbin/e164d --config /root/r1.yaml
            {at_registrar} wait
            {at_registrar} allocate +4930123456 --ocn A --force route=sip:a@first.example
            {at_registrar} key add s1 --role transfer >/root/s1.key
            install -o e164d -m 600 /root/s1.key /etc/e164d/transfer.key
            sed 's/addresses: .*/addresses: [127.0.0.2:53]/; s/dns: .*/dns: [127.0.0.1:53]/' \\
                /usr/share/doc/e164d/examples/secondaries/e164d.yaml >{CONF}
            systemctl enable --now e164d
            e164ctl wait"""
        )
        for i, release in enumerate(("this", "last", "this")):
            self.sh(f"{INSTALL} --allow-downgrades /srv/{release}/*; e164ctl wait")
            self.sh(f"{at_registrar} set +4930123456 route=sip:a@host{i}.example")
            self.soon(f"{route} host{i}")

        # The unit is restarted after a crash, and needs no registrar after a reboot.
        self.soon("grep -ac host2 /var/lib/e164d/copy")
        (pid,) = self.unit("e164d", "MainPID")
        self.sh(f"kill -KILL {pid}")
        self.soon("journalctl -u e164d | grep \"with result 'signal'\"")
        self.soon(f"{route} host2")
        self.sh(f"sed -i 's/^listen:/&\\n  https: [127.0.0.1:443]/' {CONF}")
        machine.reboot()
        self.sh("systemctl is-active r1", 3)
        self.sh(f"e164ctl wait; {route} host2; e164ctl show +4930123456 | grep host2")
        self.sh(
            "openssl x509 -in /var/lib/e164d/tls.pem -out /root/s1.crt; "
            "curl -f --cacert /root/s1.crt https://127.0.0.1/v1/numbers/+4930123456 | grep host2"
        )
        self.assertNotIn("not being saved", self.sh("journalctl -u e164d"))

    def test_with_systemd(self):
        """A new administrator follows the documents."""
        self.copy()
        build_packages(f"{self.root}/srv/1", 1)
        machine = self.boot()
        self.install(1)
        self.assertEqual(self.unit("e164d", "ActiveState"), ["inactive"])
        self.begin()
        self.reload()
        self.watch_as_nagios()
        self.port_with_pin_and_notice()
        self.load_workbook()
        self.back_up()
        self.serve_https()
        self.come_back_after_a_kill()
        self.upgrade()
        machine.reboot()
        self.sh("systemctl is-active e164d e164d-backup.timer")
        self.sh("e164ctl show 12015550123 | grep 5678")
        self.restore_to_another_disk()
        self.purge()

    def begin(self):
        self.sh("sed -i 's/:5300/:53/g; s/# http:/http:/' " + CONF)
        init = "e164ctl init --zone e164.example --ns ns1=127.0.0.1"
        self.assertIn("sudo -u e164d", self.sh(f"{init} 2>&1", 1))
        self.sh(f"sudo -u e164d {init}")
        self.sh("systemctl enable --now e164d e164d-backup.timer " "e164-notify")
        # Type=notify: it serves when the command returns.
        self.assertIn("backup.key", self.sh("e164ctl check", 1))
        self.sh("mv /var/lib/e164d/backup.key /root")
        self.assertIn("no backup has succeeded", self.sh("e164ctl check", 1))
        self.sh("systemctl start e164d-backup; e164ctl check; " "e164ctl dnssec enable")
        for server in ("@127.0.0.1", "@::1 +tcp"):
            self.assertIn("RRSIG", self.sh(f"dig {server} +dnssec e164.example SOA"))
        self.soon("curl -s localhost:8164/metrics | grep ^e164d_check")

    def reload(self):
        self.sh(f"echo 'nonsense: 1' >>{CONF}")
        self.sh("systemctl reload e164d", 1)
        self.sh(f"sed -i '$d; s/dns: \\[/&127.0.0.2:53, /' {CONF}")
        self.sh("systemctl reload e164d; dig @127.0.0.2 e164.example SOA")

    def watch_as_nagios(self):
        self.sh("adduser --system nagios")
        self.sh("sudo -u nagios e164ctl check")
        self.assertIn("try sudo", self.sh("sudo -u nagios e164ctl pool open 1201 2>&1", None))
        self.sh("sudo -u nagios ls /var/lib/e164d /var/backups/e164d", 2)

    def port_with_pin_and_notice(self):
        """Other processes hash PINs and send mail, also in the sandbox."""
        pathlib.Path(self.root, "root/smtp").write_text(
            "echo 220 ready; while read -r line; do case $line in data*) "
            "echo 354 go; sed '/^[.].$/q' >>/var/mail/all; echo 250 ok;; "
            "quit*) echo 221 bye;; *) echo 250 ok;; esac; done"
        )
        self.sh(
            "systemd-run systemd-socket-activate --listen 127.0.0.1:25 "
            "--accept --inetd sh /root/smtp"
        )
        self.sh(
            """cd /root
            e164ctl pool open 1201
            for ocn in 1510 5678; do
                e164ctl key add k.$ocn --role carrier --ocn $ocn >$ocn
            done
            e164ctl allocate 12015550123 --ocn 1510 contact=jo@example.org
            e164ctl set 12015550123 --new-pin >pin
            e164ctl port 12015550123 --from 1510 --to 5678 --pin-file pin"""
        )
        self.soon("grep 'Your number .* moved' /var/mail/all")

    def load_workbook(self):
        """The server's child reads it, in the sandbox."""
        pathlib.Path(self.root, "root/n.xlsx").write_bytes(WORKBOOK)
        self.sh("e164ctl import /root/n.xlsx; e164ctl show 12015550124 | grep 1510")

    def back_up(self):
        self.assertRegex(self.unit("e164d-backup.timer", "NextElapseUSecRealtime")[0], " 0[45]:")
        self.sh("systemctl start e164d-backup; " "e164ctl backup verify /var/backups/e164d")
        self.assertIn("last backup is 0 h old", self.sh("e164ctl check"))

    def serve_https(self):
        """At port 443, with the self-signed certificate."""
        self.sh(
            f"sed -i 's/# https: .*/https: [0.0.0.0:443]/' {CONF}; "
            "systemctl restart e164d; "
            "openssl x509 -in /var/lib/e164d/tls.pem -out /root/r1.crt"
        )
        self.soon("curl -f --cacert /root/r1.crt https://127.0.0.1/healthz")

    def come_back_after_a_kill(self):
        (pid,) = self.unit("e164d", "MainPID")
        self.sh(f"kill -KILL {pid}")
        self.soon("journalctl -u e164d | grep \"with result 'signal'\"")
        self.soon("e164ctl check")

    def upgrade(self):
        """To the pretend next release, back, and forward for good. What runs is
        restarted, and keeps its configuration and data."""
        units = ("e164d", "e164-notify")
        for revision, build in (2, releases.next_build()), (1, None), (2, releases.next_build()):
            before = [self.unit(one, "MainPID")[0] for one in units]
            self.install(revision, build)
            for one, pid in zip(units, before):
                self.assertNotIn(self.unit(one, "MainPID")[0], (pid, "0"), one)
            self.sh("dig @127.0.0.2 e164.example SOA; e164ctl show 12015550123 | grep 5678")
            self.assertIn(
                "upgrade --finalize" if build else "OK", self.sh("e164ctl check", 1 if build else 0)
            )
        self.sh("e164ctl upgrade --finalize; e164ctl check")

    def restore_to_another_disk(self):
        self.sh(
            "systemctl stop e164d; "
            "install -d -o e164d -g e164d -m 700 /srv/e164d; "
            f"sed -i 's#^state: .*#state: /srv/e164d#' {CONF}; "
            "sudo -u e164d e164ctl backup restore /var/backups/e164d "
            "--as-only-member --private-key - </root/backup.key"
        )
        self.sh("systemctl start e164d", 1)
        self.soon("journalctl -u e164d | grep ReadWritePaths")
        self.edit_unit("e164d", "doc/guides/operations.md")
        self.sh(
            "systemctl restart e164d; systemctl start e164d-backup; "
            "e164ctl show 12015550123 | grep 5678"
        )

    def purge(self):
        """Only state and backups stay, also after a unit has failed."""
        self.sh("rm -r /etc/systemd/system/e164*.d; systemctl stop e164d")
        self.sh("systemctl start e164d-backup", 1)
        self.sh(PURGE)
        self.assertEqual(self.sh(FILES), KEPT)
        self.assertEqual(self.sh("systemctl list-units -q --all 'e164*'"), "")

    def test_container(self):
        """The commands for one registrar in doc/guides/containers.md work. The state
        outlives the container, also if that is killed."""
        podman = debian_fixture.Podman(self, self.original)
        self.sh = podman.sh
        build, init, run, *others = sum(container_fixture.guide("One registrar"), [])
        podman.build(build)
        self.sh("\n".join([init, run, *others]))
        self.assertIn("<html", self.sh("curl -fsSk --noproxy '*' https://127.0.0.1:8443/"))
        self.sh(
            "printf 'number,ocn\\n12015550123,1510\\n' | podman exec -i "
            "e164d sh -c 'cat >/tmp/n.csv; e164ctl import /tmp/n.csv'"
        )
        self.sh(
            f"echo {base64.b64encode(WORKBOOK).decode()} | base64 -d | podman exec -i e164d sh -ec "
            "'cat >/tmp/n.xlsx; e164ctl import /tmp/n.xlsx; e164ctl show 12015550124 | grep 1510'"
        )
        for end, code in (("stop", "0\n"), ("kill", "137\n")):
            self.sh(f"podman {end} e164d")
            self.assertEqual(self.sh("podman wait e164d"), code)
            self.sh(f"podman rm e164d; {run}; podman exec e164d e164ctl wait")
            for how in ("+notcp", "+tcp"):
                self.assertIn(
                    "ocn=1510",
                    self.sh(
                        f"dig @127.0.0.1 -p 5300 {how} " "3.2.1.0.5.5.5.1.0.2.1.e164.example TXT"
                    ),
                )
        self.assertIn("last backup is", self.sh("podman exec e164d e164ctl check"))
        self.sh("podman exec e164d e164ctl backup verify /var/backups/e164d")
