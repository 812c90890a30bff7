"""e164d without a configuration file: --state, --set, --init and --import."""

import os
import pathlib
import re
import shutil
import unittest

from fixtures import fixture

SHEET = "\ufeffNumber;Route\r\n" + "".join(
    f"(201) 555-01{n:02};sip:desk{n}@pbx.example\r\n" for n in range(50))
IMPORT = ("--init", "e164.example", "--import", "numbers.csv", "--country", "US")


class OneCommand(unittest.TestCase):
    def setUp(self):
        self.dir = pathlib.Path(fixture.scratch())
        self.log, self.sheet = self.dir / "log", self.dir / "numbers.csv"
        self.sheet.write_text(SHEET)
        self.port = fixture.free_ports(2)
        self.command = [
            fixture.program("e164d"), "--state", "my #1", "--set", "segment=6M",
            "--set", "ballast=0", "--set", f"listen.dns=127.0.0.1:{self.port}",
            "--set", f"listen.http=[127.0.0.1:{self.port + 1}]"]

    def start(self, *words):
        self.log.write_text("")
        child = fixture.spawn([*self.command, *words], self.log, cwd=self.dir)
        self.addCleanup(fixture.stop, child)
        fixture.until("a socket", (self.dir / "my #1/control.sock").exists,
                      child=child, log=self.log)
        self.ctl("wait")
        return child

    def said(self, *words, expect=1):
        return fixture.run([*self.command, *words], cwd=self.dir, expect=expect).stderr

    def ctl(self, *words):
        return fixture.run([fixture.program("e164ctl"), "--state", "my #1", *words],
                           cwd=self.dir).stdout

    def test_the_printed_commands_work_anywhere(self):
        self.start("--init", "1.e164.arpa", "--import", "numbers.csv")
        printed = dict(re.findall(r"(?m)^  (\w+) +(.*)", self.log.read_text()))
        for label, text in ("DNS", "desk0@"), ("API", "desk0@"), ("Manage", "0149"):
            self.assertIn(text, fixture.run(["sh", "-c", printed[label]],
                                            env={**os.environ, "no_proxy": "*"}).stdout)
        self.assertIn(f"{self.dir}/my #1/authority.key", self.log.read_text())

    def test_a_restart_imports_edits_and_reverts_nothing(self):
        child = self.start(*IMPORT)
        self.ctl("set", "+12015550100", "route=sip:moved@pbx.example")
        resaved = re.sub(r"(.*);(.*)\r", r'"\2",#note,"\1"', SHEET[1:])
        for sheet in SHEET, resaved, SHEET[1:].replace("\r", "").replace("desk7@", "edited@"):
            self.assertEqual(fixture.stop(child), 0)
            self.sheet.write_text(sheet)
            child = self.start(*IMPORT)
            self.assertIn("moved@", self.ctl("show", "+12015550100"))
        self.assertIn("edited@", self.ctl("show", "+12015550107"))
        self.assertIn("in use", self.said(*IMPORT))
        fixture.stop(child)
        self.assertIn("does not release", self.log.read_text())
        self.assertIn("differ from the last import", self.said(*IMPORT[:-1], "DE"))
        self.assertIn("has the zone e164.example", self.said("--init", "other.example"))
        self.sheet.write_text(SHEET + "wrong;sip:a@b.example\nshort\n")
        said = self.said(*IMPORT)
        self.assertRegex(said, "(?s)numbers.csv:52:1:.*:53:1:")
        self.assertNotIn("--keep-going", said)  # e164d has no such option

    def test_the_errors_lead_through_an_office_sheet(self):
        """Some British numbers have nine digits, but none in London."""
        words = *IMPORT[:-1], "uk"
        self.sheet.write_text("Phone,SIP Server,#Notes,\n")
        self.assertIn(":1:1: unknown columns 'phone', 'sip server':", self.said(*words))
        good = ("Number,Route,,digits\n020 7946 0121,sip:a@b.example,,\n,,,\n"
                "016977 2345,sip:a@b.example,,\n")
        self.sheet.write_text(good + "020 7946 012,sip:a@b.example,,\n"
                              "020 7946 0122,b.example,,\n020 7946 0123,sip:a@b.example,x,\n")
        said = self.said(*words)
        for error in ":5:1: .*too few", ":6:15: .*sip:{number}@", ":7:31: column 3", " 3 refused":
            self.assertRegex(said, error)
        self.sheet.write_text(good + "020 7946 099,sip:a@b.example,,11\n")
        self.start(*words)
        self.assertIn("3 added", self.log.read_text())

    def test_numbers_without_a_record_are_not_overwritten(self):
        """A backup does not have the file `imported`."""
        child = self.start(*IMPORT)
        self.ctl("set", "+12015550100", "route=sip:moved@pbx.example")
        fixture.stop(child)
        record = self.dir / "my #1/imported"
        record.unlink()
        for _ in range(2):
            self.assertIn("no record of --import", self.said(*IMPORT))
        record.touch()
        self.start(*IMPORT)
        self.assertIn("0 added, 1 changed", self.log.read_text())

    def test_a_setting_alone_goes_with_the_default_file(self):
        if os.path.exists("/etc/e164d"):
            self.skipTest("e164d is installed")
        self.assertIn("/etc/e164d/e164d.yaml", fixture.run(
            [fixture.program("e164ctl"), "--set", "registrar=r2", "status"], expect=2).stderr)

    def test_a_rotation_sets_an_expiry_but_no_key_extends_its_own(self):
        self.start(*IMPORT[:2])
        self.ctl("key", "add", "k", "--role", "carrier", "--ocn", "1510", "--expires", "1h")
        (self.dir / "key").write_text(self.ctl("key", "rotate", "k", "--expires", "48h"))
        rotate = [fixture.program("e164ctl"), "-s", f"127.0.0.1:{self.port + 1}", "-k", "key",
                  "key", "rotate", "k", "--expires"]
        self.assertIn("later expiry", fixture.run([*rotate, "49h"], cwd=self.dir, expect=1).stderr)
        fixture.run([*rotate, "47h"], cwd=self.dir)

    def test_a_failed_import_is_repeated(self):
        self.assertRegex(self.said(*IMPORT[:-2]), "(?s)looks like a national.*--country")
        self.sheet.write_text(SHEET + "wrong;sip:a@b.example\n")
        self.assertIn("numbers.csv:52:1:", self.said(*IMPORT))
        self.sheet.unlink()
        self.assertIn("cannot open numbers.csv", self.said(*IMPORT))
        self.sheet.write_text(SHEET)
        self.start(*IMPORT, "--ocn", "1510")
        self.assertIn("1510", self.ctl("show", "+12015550149"))

    def test_an_interrupted_import_is_repeated(self):
        real = self.command[0]
        self.command[0] = shutil.copy(real, self.dir)
        (self.dir / "e164ctl").write_text("#!/bin/sh\nkill $PPID\nexec sleep 600\n")
        (self.dir / "e164ctl").chmod(0o755)
        self.assertIn("interrupted", self.said(*IMPORT))
        self.assertEqual((self.dir / "my #1/imported").read_bytes(), b"")
        self.command[0] = real
        self.start(*IMPORT)
        self.assertIn("desk49@", self.ctl("show", "+12015550149"))

    def test_a_carrier_cannot_import_for_another(self):
        self.start(*IMPORT[:2])
        (self.dir / "key").write_text(
            self.ctl("key", "add", "k", "--role", "carrier", "--ocn", "1510"))
        self.assertIn("only its own", fixture.run(
            [fixture.program("e164ctl"), "-s", f"127.0.0.1:{self.port + 1}", "-k", "key",
             "import", "numbers.csv", "--ocn", "5678"], cwd=self.dir, expect=1).stderr)

    def test_settings_override_the_file_at_a_reload_too(self):
        """The address of the file cannot be bound."""
        config = self.dir / "e164d.yaml"
        config.write_text("listen: {dns: [192.0.2.1:53], control: 'my #1/control.sock'}\n")
        self.start(*IMPORT, "--config", config, "--set", "registrar=r7")
        config.write_text(config.read_text() + "log: {level: debug}\n")
        said = self.ctl("reload")
        self.assertIn("log.level", said)
        self.assertNotIn("listen.dns", said)

    def test_the_demo_passes_on_a_file_and_options(self):
        """In a tree that has nothing to install or build."""
        build = self.dir / "build/demo"
        build.mkdir(parents=True)
        (build / "Makefile").write_text("all:\n")
        (build / "e164d").symlink_to(self.command[0])
        (self.dir / "contrib").mkdir()
        for name in "configure", "contrib/packages":
            (self.dir / name).symlink_to(shutil.which("true"))
        demo = shutil.copy(f"{fixture.Options.top}/contrib/demo", self.dir / "contrib")
        self.command[:1] = "env", f"DEMO_BUILD={build}", "sh", demo, "numbers.csv"
        self.start("--country", "US")
        self.assertIn(" --state 'my #1' ", self.log.read_text())
        self.assertIn("desk49@", self.ctl("show", "+12015550149"))

    def test_mistakes_create_nothing(self):
        for words, code, text in (
                ("--set thread=2", 1, "did you mean 'threads'"),
                ("--set threads", 1, "expected NAME=VALUE"),
                ("--set threads=0", 1, "expected 1 to 256"),
                ("--set listen.dns=[]", 1, "at least one"),
                ("--set listen.dns=", 1, "listen.dns"),
                ("--set listen.dns=[", 1, "--set:"),
                ("--set listen.peer=127.0.0.1:7300", 1, "e164ctl init"),
                ("--set listen.peer=127.0.0.1:7300 --import f", 1, "e164ctl import"),
                ("--country US", 2, "needs --import"),
                ("--ns ns1", 2, "NAME=ADDRESS"),
                ("--check", 0, "")):
            with self.subTest(words):
                self.assertIn(text, self.said(*IMPORT[:2], *words.split(), expect=code))
                self.assertFalse((self.dir / "my #1").exists())
