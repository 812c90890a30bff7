"""Completion in bash and zsh, as those shells do it."""

import os
import pty
import select
import shutil
import time
import unittest

from fixtures import fixture


def completion(shell):
    return os.path.join(fixture.Options.builddir, "contrib", "completion", "e164ctl." + shell)


class Bash(unittest.TestCase):
    def complete(self, *words):
        """What bash would offer for the last word."""
        script = (
            '. "$1"; shift; function=_$1; COMP_WORDS=("$@"); '
            "COMP_CWORD=$(($# - 1)); $function; "
            'printf "%s\\n" "${COMPREPLY[@]}"'
        )
        done = fixture.run(
            [fixture.tool("bash"), "-u", "-c", script, "bash", completion("bash"), *words],
            cwd=self.directory,
        )
        self.assertEqual(done.stderr, "")
        return sorted(done.stdout.split())

    def setUp(self):
        self.directory = fixture.scratch()
        for name in ("numbers.csv", "note.txt"):
            open(os.path.join(self.directory, name), "w").close()

    def test_verb(self):
        self.assertEqual(self.complete("e164ctl", "imp"), ["import"])
        self.assertEqual(self.complete("e164ctl", "--config", "a.yaml", "expo"), ["export"])
        verbs = self.complete("e164ctl", "")
        self.assertIn("init", verbs)
        self.assertEqual(verbs.count("key"), 1)

    def test_verb_of_two_words(self):
        self.assertEqual(self.complete("e164ctl", "key", ""), ["add", "list", "revoke", "rotate"])
        self.assertEqual(self.complete("e164ctl", "key", "add", "x", "--r"), ["--role"])

    def test_verb_that_is_also_a_first_word(self):
        self.assertEqual(self.complete("e164ctl", "bac"), ["backup"])
        self.assertEqual(self.complete("e164ctl", "backup", "v"), ["verify"])
        self.assertEqual(self.complete("e164ctl", "backup", "nu"), ["numbers.csv"])

    def test_option(self):
        self.assertEqual(self.complete("e164ctl", "import", "--form"), ["--format"])
        self.assertEqual(
            self.complete("e164ctl", "-"),
            [
                "--cacert",
                "--config",
                "--help",
                "--key",
                "--pin-sha256",
                "--server",
                "--set",
                "--state",
                "--version",
            ],
        )
        self.assertEqual(self.complete("e164d", "--ch"), ["--check"])

    def test_value(self):
        self.assertEqual(self.complete("e164ctl", "import", "x", "--format", ""), ["csv", "zone"])
        self.assertEqual(self.complete("e164ctl", "key", "add", "x", "--role", "tr"), ["transfer"])
        self.assertEqual(self.complete("e164ctl", "wait", "--slot", ""), [])

    def test_words_of_the_tables(self):
        for line, wanted in {
            "set +1201 cn": ["cnam="],
            "allocate --ocn 1 +1201 ro": ["route="],
            "set +1201 quo": [],
            "set +1201 cnam = ro": [],
            "unset +1201 lr": ["lrn"],
            "carrier set 1510 webs": ["website="],
            "carrier set 1510 cn": [],
            "port reject +1201 --reason su": ["subscriber-declined", "suspected-fraud"],
            "reserve +1201 --reason su": [],
            "port list --status pe": ["pending"],
            "history --type relea": ["released"],
            "explain not-authori": ["not-authorized"],
            "explain numbers-st": ["numbers-stay"],
            "pool ": ["close", "list", "open"],
            "help member rem": ["remove"],
            "port +1201 --pin-file no": ["note.txt"],
        }.items():
            with self.subTest(line):
                self.assertEqual(self.complete("e164ctl", *line.split(" ")), wanted)

    def test_file(self):
        for words in (
            ("e164ctl", "import", "nu"),
            ("e164ctl", "-c", "nu"),
            ("e164d", "--config", "nu"),
        ):
            self.assertEqual(self.complete(*words), ["numbers.csv"])
        self.assertEqual(self.complete("e164ctl", "show", "nu"), [])


class Terminal(unittest.TestCase):
    """A shell at a terminal, as a user has it; TAB completes."""

    shell = None
    arguments = ()
    prepare = ""

    def setUp(self):
        self.directory = fixture.scratch()
        shutil.copy(completion(self.shell), os.path.join(self.directory, "_e164ctl"))
        for name in ("numbers.csv", "note.txt"):
            open(os.path.join(self.directory, name), "w").close()
        shell = fixture.tool(self.shell)
        pid, self.terminal = pty.fork()
        if pid == 0:
            os.chdir(self.directory)
            os.execve(
                shell,
                [shell, *self.arguments, "-i"],
                {
                    "HOME": self.directory,
                    "TERM": "vt100",
                    "LANG": "C",
                    "PATH": os.environ.get("PATH", "/usr/bin:/bin"),
                },
            )
        self.pid = pid
        self.type(self.prepare + "print_ready\n")
        self.read_until("ready\r\n")

    def tearDown(self):
        os.close(self.terminal)
        os.waitpid(self.pid, 0)

    def type(self, text):
        os.write(self.terminal, text.encode())

    def read_until(self, text):
        seen = ""
        end = time.monotonic() + 20
        while text not in seen:
            left = end - time.monotonic()
            if left <= 0 or not select.select([self.terminal], [], [], left)[0]:
                raise fixture.Failure(f"{self.shell} did not say {text!r} but " f"{seen!r}")
            seen += os.read(self.terminal, 4096).decode(errors="replace")
        return seen

    def complete(self, line, wanted):
        """TAB makes the line read so; then it is thrown away."""
        self.type(line + "\t")
        self.read_until(wanted)
        self.type("\x15\n")

    def check_verb(self):
        self.complete("e164ctl imp", "import")
        self.complete("e164ctl -c a.yaml expo", "export")
        self.complete("e164ctl -s https://r1:8443 -k a.key --pin-sha256 x= allo", "allocate")

    def check_verb_of_two_words(self):
        self.complete("e164ctl key rev", "revoke")
        self.complete("e164ctl key add x --ro", "--role")
        self.complete("e164ctl backup veri", "verify")
        self.complete("e164ctl backup restore x --as", "--as-only-member")

    def check_option(self):
        self.complete("e164ctl --cac", "--cacert")
        self.complete("e164ctl import --form", "--format")
        self.complete("e164d --ch", "--check")

    def check_value(self):
        self.complete("e164ctl key add x --role tr", "transfer")
        self.complete("e164ctl set +1201 lrn=1 cn\tA", "cnam=A")
        self.complete("e164ctl port reject +1201 --reason da", "data-mismatch")
        self.complete("e164ctl explain not-authori", "not-authorized")

    def check_file(self):
        self.complete("e164ctl import nu", "numbers.csv")


class BashAtTerminal(Terminal):
    shell = "bash"
    arguments = ("--norc", "--noprofile")
    prepare = "PS1='% '; . ./_e164ctl; " "print_ready() { echo rea''dy; }; "

    def test_verb(self):
        self.check_verb()

    def test_verb_of_two_words(self):
        self.check_verb_of_two_words()

    def test_option(self):
        self.check_option()

    def test_value(self):
        self.check_value()

    def test_file(self):
        self.check_file()


@fixture.slow
class Zsh(Terminal):
    shell = "zsh"
    arguments = ("-f",)
    prepare = (
        "PROMPT='%%%% '; unsetopt beep; fpath=($PWD $fpath); "
        "autoload -U compinit && compinit -u -D; "
        "print_ready() { print rea''dy; }; "
    )

    def test_verb(self):
        self.check_verb()

    def test_verb_of_two_words(self):
        self.check_verb_of_two_words()

    def test_option(self):
        self.check_option()

    def test_value(self):
        self.check_value()

    def test_file(self):
        self.check_file()
