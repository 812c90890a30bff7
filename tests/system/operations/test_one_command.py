"""e164d without a configuration file: --state, --set, --init, --import and --country."""

import os
import pathlib
import re
import shutil
import signal
import unittest

from fixtures import fixture
from fixtures.terminal import Terminal
from operations import test_demo

SHEET = "\ufeffNumber;Route\r\n" + "".join(
    f"(201) 555-01{n:02};sip:desk{n}@pbx.example\r\n" for n in range(50)
)
IMPORT = ("--init", "e164.example", "--import", "numbers.csv", "--country", "US")


@fixture.slow
class OneCommand(unittest.TestCase):
    def setUp(self):
        self.dir = pathlib.Path(fixture.scratch())
        self.log, self.sheet = self.dir / "log", self.dir / "numbers.csv"
        self.sheet.write_text(SHEET)
        self.port = fixture.free_ports(2)
        self.command = [
            fixture.program("e164d"),
            "--state",
            "my #1",
            "--set",
            "journal-segment-size=6M",
            "--set",
            "ballast-size=0",
            "--set",
            f"listen.dns=127.0.0.1:{self.port}",
            "--set",
            f"listen.http=[127.0.0.1:{self.port + 1}]",
        ]

    def start(self, *words, **how):
        self.log.write_text("")
        child = fixture.spawn([*self.command, *words], self.log, cwd=self.dir, **how)
        self.addCleanup(fixture.stop, child)
        fixture.until(
            "a socket", (self.dir / "my #1/control.sock").exists, child=child, log=self.log
        )
        self.ctl("wait")
        return child

    def said(self, *words, expect=1):
        return fixture.run([*self.command, *words], cwd=self.dir, expect=expect).stderr

    def ctl(self, *words):
        return fixture.run(
            [fixture.program("e164ctl"), "--state", "my #1", *words], cwd=self.dir
        ).stdout

    def logged(self, text):
        """The log, once it has the text."""
        fixture.until(text, lambda: text in self.log.read_text(), log=self.log)
        return self.log.read_text()

    def paste(self, text, cwd=None, expect=0):
        """Run the import that a message advises; what it says."""
        (command,) = re.findall(r'(?m)(?:run: |^  (?=cd |e164ctl ))([^"\n]* import [^"\n]*)', text)
        return fixture.run(
            ["sh", "-c", command],
            cwd=cwd or self.dir,
            expect=expect,
            env={**os.environ, "PATH": f"{fixture.Options.builddir}:{os.environ['PATH']}"},
        ).stderr

    def test_the_printed_commands_work_anywhere(self):
        self.start("--init", "1.e164.arpa", "--import", "numbers.csv")
        printed = dict(re.findall(r"(?m)^  (\w+) +(.*)", self.log.read_text()))
        for label, text in ("DNS", "desk0@"), ("API", "desk0@"), ("Manage", "0149"):
            self.assertIn(
                text,
                fixture.run(
                    ["sh", "-c", printed[label]], env={**os.environ, **fixture.BEHIND_PROXY}
                ).stdout,
            )
        self.assertIn(f"{self.dir}/my #1/authority.key", self.log.read_text())

    def test_no_file_prevents_a_restart_or_reverts_a_change(self):
        child = self.start(*IMPORT)
        self.ctl("set", "+12015550100", "route=sip:moved@pbx.example")
        before = self.ctl("export", "--format", "csv")
        for sheet in (
            SHEET,
            SHEET.replace("desk7@", "edited@"),
            SHEET.replace("\r", ";cnam\r"),
            SHEET + "wrong;sip:a@b.example\nshort\n",
            '\0"',
            "",
            None,
        ):
            self.assertEqual(fixture.stop(child), 0)
            self.sheet.unlink()
            if sheet is not None:
                self.sheet.write_text(sheet)
            child = self.start(*IMPORT)
            self.assertEqual(self.ctl("export", "--format", "csv"), before)
        self.assertIn("in use", self.said(*IMPORT))
        fixture.stop(child)
        self.assertIn("has the zone e164.example", self.said("--init", "other.example"))

    def test_the_logged_command_leads_to_the_confirmation(self):
        """With two carriers, it needs --ocn."""
        child = self.start(*IMPORT, "--ocn", "1510")
        self.ctl("carrier", "add", "5678", "name=Other")
        fixture.stop(child)
        self.sheet.write_text(SHEET.replace("desk7@", "edited@"))
        self.start(*IMPORT, "--ocn", "1510")
        self.paste(self.paste(self.logged("numbers.csv was not read"), expect=1))
        self.assertIn("edited@", self.ctl("show", "+12015550107"))

    def test_the_country_is_only_set_while_there_are_no_numbers(self):
        child = self.start(*IMPORT[:2], "--country", "DE")
        self.assertIn("DE", self.ctl("country"))
        fixture.stop(child)
        fixture.stop(self.start(*IMPORT))
        self.start(*IMPORT[:-1], "DE")
        self.assertIn("US", self.ctl("country"))
        self.assertIn("desk7@", self.ctl("show", "(201) 555-0107"))
        self.assertRegex(self.logged("country"), "warn.*country")

    def test_the_errors_lead_through_an_office_sheet(self):
        """Some British numbers have nine digits, but none in London."""
        words = *IMPORT[:-1], "uk"
        self.sheet.write_text("Phone,SIP Server,#Notes,\n")
        self.assertIn(":1:1: unknown columns 'Phone', 'SIP Server':", self.said(*words))
        good = (
            "Number,Route,,digits\n020 7946 0121,sip:a@b.example,,\n,,,\n"
            "016977 2345,sip:a@b.example,,\n"
        )
        self.sheet.write_text(
            good + "020 7946 012,sip:a@b.example,,\n"
            "020 7946 0122,b.example,,\n020 7946 0123,sip:a@b.example,x,\n"
        )
        said = self.said(*words)
        for error in (
            r":5:1: .*write \+44207946012",
            ":6:15: .*sip:{number}@",
            ":7:31: column 3",
            " 3 refused",
        ):
            self.assertRegex(said, error)
        self.sheet.write_text(good + "+44 20 7946 099,sip:a@b.example,,11\n")
        self.start(*words)
        self.assertIn("3 added", self.log.read_text())

    def test_a_setting_alone_goes_with_the_default_file(self):
        fixture.need_no_installed_registrar()
        self.assertIn(
            "/etc/e164d/e164d.yaml",
            fixture.run(
                [fixture.program("e164ctl"), "--set", "registrar=r2", "status"], expect=2
            ).stderr,
        )

    def test_a_rotation_sets_an_expiry_but_no_key_extends_its_own(self):
        self.start(*IMPORT[:2])
        self.ctl("key", "add", "k", "--role", "carrier", "--ocn", "1510", "--expires", "1h")
        (self.dir / "key").write_text(self.ctl("key", "rotate", "k", "--expires", "48h"))
        rotate = [
            fixture.program("e164ctl"),
            "-s",
            f"127.0.0.1:{self.port + 1}",
            "-k",
            "key",
            "key",
            "rotate",
            "k",
            "--expires",
        ]
        self.assertIn("later expiry", fixture.run([*rotate, "49h"], cwd=self.dir, expect=1).stderr)
        fixture.run([*rotate, "47h"], cwd=self.dir)

    def test_a_failed_import_is_repeated(self):
        self.assertRegex(self.said(*IMPORT[:-2]), "(?s)numbers.csv:2:1:.*--country")
        self.sheet.write_text(SHEET + "wrong;sip:a@b.example\n")
        said = self.said(*IMPORT)
        self.assertIn("numbers.csv:52:1:", said)
        self.assertNotIn("--keep-going", said)  # e164d has no such option
        self.sheet.unlink()
        self.assertIn("numbers.csv: No such file", self.said(*IMPORT))
        self.sheet.write_text(SHEET)
        self.start(*IMPORT, "--ocn", "1510")
        self.assertIn("1510", self.ctl("show", "+12015550149"))

    def test_an_interrupted_import_names_the_command_that_completes_it(self):
        """It is interrupted after ten numbers."""
        real = self.command[0]
        self.command[0] = shutil.copy(real, self.dir)
        self.sheet.write_text(SHEET.partition("(201) 555-0110")[0])
        (self.dir / "e164ctl").write_text(
            f'#!/bin/sh\n"{fixture.program("e164ctl")}" "$@" || exit\n'
            "case $* in *--sheet*) kill $PPID; exec sleep 600 ;; esac\n"
        )
        (self.dir / "e164ctl").chmod(0o755)
        said = self.said(*IMPORT)
        self.assertIn("interrupted", said)
        shutil.copy(fixture.program("e164ctl"), self.dir)
        self.command[0] = real
        self.sheet.write_text(SHEET)
        self.start(*IMPORT)
        self.assertNotIn("+12015550149", self.ctl("list"))
        self.paste(said)
        self.assertIn("desk49@", self.ctl("show", "+12015550149"))

    def test_a_carrier_cannot_import_for_another(self):
        self.start(*IMPORT[:2])
        (self.dir / "key").write_text(
            self.ctl("key", "add", "k", "--role", "carrier", "--ocn", "1510")
        )
        self.assertIn(
            "only its own",
            fixture.run(
                [
                    fixture.program("e164ctl"),
                    "-s",
                    f"127.0.0.1:{self.port + 1}",
                    "-k",
                    "key",
                    "import",
                    "numbers.csv",
                    "--ocn",
                    "5678",
                ],
                cwd=self.dir,
                expect=1,
            ).stderr,
        )

    def test_settings_override_the_file_at_a_reload_too(self):
        """The address of the file cannot be bound."""
        config = self.dir / "e164d.yaml"
        config.write_text("listen: {dns: [192.0.2.1:53], control: 'my #1/control.sock'}\n")
        self.start(*IMPORT, "--config", config, "--set", "registrar=r7")
        config.write_text(config.read_text() + "log: {level: debug}\n")
        said = self.ctl("reload")
        self.assertIn("log.level", said)
        self.assertNotIn("listen.dns", said)

    def use_demo(self):
        self.command[:1] = *test_demo.command(self.dir), "numbers.csv"

    def test_the_demo_serves_a_file_until_ctrl_c(self):
        self.use_demo()
        self.assertIn("numbers.csv:2:1:", self.said())
        child = self.start(
            "--country",
            "US",
            start_new_session=True,
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
        )
        self.assertIn(" --state 'my #1' ", self.logged("agrees with numbers.csv"))
        self.assertIn("desk49@", self.ctl("show", "+12015550149"))
        os.killpg(child.pid, signal.SIGINT)
        child.wait(fixture.PATIENCE)
        self.assertRaises(ProcessLookupError, os.killpg, child.pid, 0)

    def test_the_demo_without_a_terminal_prints_the_command_that_confirms(self):
        self.use_demo()
        child = self.start("--country", "US", "--ocn", "1510")
        self.ctl("carrier", "add", "5678", "name=Other")
        for sheet, text in (
            ('\0"', "numbers.csv:1"),
            (None, "No such file"),
            (SHEET.replace("desk7@", "edited@"), "edited@"),
        ):
            fixture.stop(child)
            self.sheet.unlink(missing_ok=True)
            if sheet is not None:
                self.sheet.write_text(sheet)
            child = self.start("--country", "US", "--ocn", "1510")
            report = self.logged("\n  cd ").partition("differs from the registry")[2]
            self.assertIn(text, report)
            self.assertIn("desk7@", self.ctl("show", "+12015550107"))
        self.paste(report, cwd="/")
        self.assertIn("edited@", self.ctl("show", "+12015550107"))

    def test_the_demo_at_a_terminal_asks_only_after_an_edit(self):
        self.use_demo()
        for answer, route in (None, "desk7@"), ("n\n", "desk7@"), ("y\n", "edited@"):
            terminal = Terminal(self, [*self.command, "--country", "US"], cwd=self.dir)
            if answer:
                self.assertRegex(terminal.sees("[y/N]"), r"~ \+12015550107 .*\n.*desk7@.*edited@")
                terminal.type(answer)
            self.assertEqual("[y/N]" in terminal.sees("\n  cd "), bool(answer))
            self.assertIn(route, self.ctl("show", "+12015550107"))
            terminal.type("\3")
            terminal.end()
            self.sheet.write_text(SHEET.replace("desk7@", "edited@"))

    def test_a_first_file_of_any_shape_needs_no_confirmation(self):
        self.sheet.write_text(
            "number,route,digits\n+1201555*,sip:a@b.example,11\n+12015552*,sip:c@b.example,\n"
            "+12015550100,sip:d@b.example,\n+43316991000,sip:e@b.example,11-13\n"
            "+4331699100012,sip:f@b.example,"
        )
        self.start(*IMPORT)
        self.assertIn("sip:d@", self.ctl("show", "+12015550100"))
        self.assertNotIn("Plan:", self.log.read_text())

    def test_the_demo_finds_the_registry_by_any_option(self):
        self.use_demo()
        (self.dir / "it's.yaml").write_text("registrar: r1\nlisten: {control: file.sock}\n")
        for words in (
            ("--config", "it's.yaml"),
            ("--config=it's.yaml",),
            ("-c", "it's.yaml"),
            ("--set", "listen.control=set.sock"),
        ):
            self.log.write_text("")
            child = fixture.spawn(
                [*self.command, "--country", "US", *words], self.log, cwd=self.dir
            )
            self.addCleanup(fixture.stop, child)
            self.paste(self.logged("\n  cd ").partition("agrees with")[2], cwd="/")
            fixture.stop(child)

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
            ("--ocn 1510", 2, "needs --import"),
            ("--country XX", 2, "country"),
            ("--ns ns1", 2, "NAME=ADDRESS"),
            ("--check", 0, ""),
        ):
            with self.subTest(words):
                self.assertIn(text, self.said(*IMPORT[:2], *words.split(), expect=code))
                self.assertFalse((self.dir / "my #1").exists())
