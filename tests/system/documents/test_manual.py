"""Manual pages: clean, complete, and their examples do what they say."""

import os
import re
import unittest

from fixtures import cluster_fixture, fixture

PAGES = ("e164d.8", "e164ctl.8", "e164d.conf.5")
TABLES = {
    "src/e164ctl/commands.def": r'^COMMAND\("([^"]+)"',
    "src/conf/conf.def": r'^OPTION\("([^"]+)"',
    "src/base/sys/log.def": r'^EVENT\(\w+, "([^"]+)"',
    "src/model/error_code.def": r'^ERROR_CODE\((?!NONE)\w+, "([^"]+)"',
    "src/nameserver/query.def": r"^QUERY_COUNTER\((\w+)",
    "src/net/net.def": r"^NET_COUNTER\((\w+)",
    "src/serving/update.def": r"^UPDATE_COUNTER\((\w+)",
}


def page(name):
    """Its source."""
    top = fixture.Options.builddir if name in PAGES else fixture.Options.top
    with open(os.path.join(top, "doc/man", name)) as text:
        return text.read()


def plain(text):
    """Without what mdoc needs."""
    return text.replace("\\-", "-").replace("\\(aq", "'").replace("\\&", "").replace("\\e", "\\")


def literals(name):
    """Literal blocks of the section EXAMPLES."""
    section = page(name).split("\n.Sh EXAMPLES\n")[1].split("\n.Sh ")[0]
    return [plain(block) for block in re.findall(r"(?s)\n?\.Bd -literal[^\n]*\n(.*?)\.Ed", section)]


def table(path):
    with open(os.path.join(fixture.Options.top, path)) as text:
        return re.findall(TABLES[path], text.read(), re.M)


def verbs():
    """The commands that e164ctl --help lists."""
    text = fixture.run([fixture.program("e164ctl"), "--help"]).stdout
    listed = text.split("All commands:\n")[1].split("\n\n")[0]
    return [
        first + last
        for first, rest in re.findall(r" ([a-z-]+ )?([a-z|-]+)", listed)
        for last in rest.split("|")
    ]


def examples(verb):
    """What --help of a command gives as examples."""
    text = fixture.run([fixture.program("e164ctl"), *verb.split(), "--help"]).stdout
    return [line.strip() for line in text.split("\nExamples:\n")[1].split("\n\n")[0].splitlines()]


class Pages(unittest.TestCase):
    def test_lint(self):
        """mandoc -Tlint has nothing to say, except that pages it would refer
        to are not installed here."""
        for name in PAGES:
            with self.subTest(name):
                done = fixture.run(
                    [
                        fixture.tool("mandoc"),
                        "-Tlint",
                        "-Wall",
                        os.path.join(fixture.Options.builddir, "doc/man", name),
                    ],
                    expect=None,
                )
                said = [
                    line
                    for line in done.stdout.splitlines()
                    if "referenced manual not found" not in line
                ]
                self.assertEqual(said, [])

    def assert_items(self, name, words):
        for word in words:
            with self.subTest(word):
                self.assertTrue(
                    re.search(rf"(?m)^\.?(It )?\.?Cm {re.escape(word)}$", page(name)),
                    f"is not in {name}",
                )

    def test_tables(self):
        """Every command, setting and counter has its entry."""
        self.assert_items("e164ctl.8", table("src/e164ctl/commands.def"))
        self.assert_items("e164d.conf.5", table("src/conf/conf.def"))
        self.assert_items(
            "e164ctl.8", ["query_" + name for name in table("src/nameserver/query.def")]
        )
        self.assert_items("e164ctl.8", ["net_" + name for name in table("src/net/net.def")])
        self.assert_items(
            "e164ctl.8", ["update_" + name for name in table("src/serving/update.def")]
        )
        for path in ("src/base/sys/log.def", "src/model/error_code.def"):
            for word in table(path):
                self.assertRegex(page("e164d.8"), rf"(?m)^\.It Cm {word} Pq ")

    def test_options_of_e164d(self):
        text = plain(page("e164d.8"))
        options = re.findall(
            r"(?m)^  (?:-\w, | {4})--([a-z-]+)",
            fixture.run([fixture.program("e164d"), "--help"]).stdout,
        )
        self.assertGreater(len(options), 4)
        for option in options:
            self.assertTrue(f"Fl -{option}" in text, option)

    def test_commands_read_as_in_help(self):
        """The page, rendered, has the usage line of each command."""
        rendered = fixture.run(
            [
                fixture.tool("mandoc"),
                "-Tascii",
                "-Owidth=200",
                os.path.join(fixture.Options.builddir, "doc/man", "e164ctl.8"),
            ]
        ).stdout
        rendered = " ".join(re.sub(r".\x08", "", rendered).split())
        for verb in table("src/e164ctl/commands.def"):
            done = fixture.run([fixture.program("e164ctl"), *verb.split(), "--help"])
            usage = done.stdout.split("\n\n")[0]
            usage = usage[usage.index(f" {verb}") :]
            self.assertIn(" ".join(usage.split()), rendered)

    def test_help_is_short_and_begins_with_examples(self):
        commands = {"", *verbs()}
        for verb in commands | {verb.split()[0] for verb in verbs()}:
            lines = fixture.run(
                [fixture.program("e164ctl"), *verb.split(), "--help"]
            ).stdout.splitlines()
            with self.subTest(verb):
                self.assertLessEqual(len(lines), 40 if verb else 60)
                if verb in commands:
                    self.assertIn("Examples:", lines[:10])

    def test_help_fits_a_terminal(self):
        """80 columns, and every command is in the list."""
        texts = [
            fixture.run([fixture.program(name), "--help"]).stdout for name in ("e164d", "e164ctl")
        ]
        texts += [
            fixture.run([fixture.program("e164ctl"), *verb.split(), "--help"]).stdout
            for verb in verbs()
        ]
        self.assertCountEqual(verbs(), table("src/e164ctl/commands.def"))
        for text in texts:
            for line in text.splitlines():
                with self.subTest(line):
                    self.assertLessEqual(len(line), 80)
                    self.assertEqual(line, line.rstrip())


class Examples(unittest.TestCase):
    """The lines under EXAMPLES, in a directory with the files they name."""

    def setUp(self):
        self.registrar = cluster_fixture.registrar("r1")
        self.directory = self.registrar.directory
        self.children = []
        os.rename(self.registrar.config, os.path.join(self.directory, "r1.yaml"))
        self.registrar.config = os.path.join(self.directory, "r1.yaml")
        for name in ("numbers.csv", "2015550142.zone"):
            with open(os.path.join(fixture.Options.top, "zones", name)) as given:
                self.write(name, given.read())
        os.rename(cluster_fixture.registrar("r2").config, os.path.join(self.directory, "r2.yaml"))
        os.rename(
            cluster_fixture.registrar("r1").config, os.path.join(self.directory, "spare.yaml")
        )
        self.write("list.txt", "12015930200\n+1 201 593 0201\n")
        self.write("own-numbers.csv", "number,ocn,route\n+16465580100,SMAL,sip:desk@pbx.example\n")
        self.write("pin.txt", "493821\n")
        self.write(
            "blocks.csv",
            "number,ocn,carrier\n"
            "1646556*,EXAM,Example Telephone Company\n"
            "1646557*,ANOT,Another Carrier\n",
        )

    def tearDown(self):
        for child in self.children:
            if child.poll() is None:
                fixture.stop(child)

    def write(self, name, text):
        with open(os.path.join(self.directory, name), "w") as out:
            out.write(text)

    def run_line(self, line):
        """As a person types it; & at the end is the background."""
        line = line.replace("-p 5300", f"-p {self.registrar.port}").replace(
            ":5300", f":{self.registrar.port}"
        )
        line = line.replace(":8164", f":{self.registrar.http_port}")
        path = (
            f"{os.path.abspath(fixture.Options.builddir)}:"
            f"{fixture.Options.top}/src/e164-plan:{fixture.Options.top}/src/e164-notify"
        )
        options = {
            "cwd": self.directory,
            "env": dict(
                os.environ,
                XDG_CONFIG_HOME=self.directory,
                PATH=path + ":" + os.environ.get("PATH", "/usr/bin:/bin"),
            ),
        }
        if " recover " in line:  # asks for the zone
            options["input"] = fixture.ZONE + "\n"
        if line.endswith("&"):
            self.children.append(
                fixture.spawn(
                    ["sh", "-c", "exec " + line.rstrip("& ")],
                    os.path.join(self.directory, "log"),
                    **options,
                )
            )
            return ""
        return fixture.run(["sh", "-c", line], **options).stdout

    def test_e164d(self):
        lines = literals("e164d.8")[0].splitlines()
        said = [self.run_line(line) for line in lines]
        self.assertIn("hostmaster." + fixture.ZONE, "".join(said))
        self.assertEqual(self.children[0].wait(20), 0)

    @fixture.slow
    def test_e164ctl(self):
        """Runs the examples of each command in table order, from creating a registry to stopping
        it. The manual has the same examples."""
        lines = []
        for verb in table("src/e164ctl/commands.def"):
            mine = examples(verb)
            self.assertGreater(len(mine), 0, verb)
            for line in mine:
                self.assertRegex(line, rf"^e164ctl .*\b{verb}\b")
            lines += mine
        block = "".join(literals("e164ctl.8"))
        self.assertEqual(block.splitlines(), lines)
        self.run_line(lines.pop(0))
        self.registrar.move_backup_key()
        self.run_line("e164d --config r1.yaml &")
        self.run_line("e164ctl --config r1.yaml wait")
        self.registrar.child = self.children[0]
        self.registrar.hurry_hasher()
        self.run_line("e164ctl --config r1.yaml import 2015550142.zone")
        for line in lines:
            with self.subTest(line):
                self.run_line(line)
        self.assertEqual(self.children[0].wait(20), 0)

    @fixture.slow
    def test_plan_and_notify(self):
        self.registrar.init()
        self.addCleanup(self.registrar.start().stop)
        for name, block in ("S7.csv", "7700 9"), ("S8.csv", "8081 57"):
            self.write(
                name,
                "NMS Number Block: Number Block,Block Status,"
                "CP Name,Non Geo Number Length,Allocation Date\n"
                f"{block},Allocated,Acme Ltd,10 digit numbers,\n",
            )
        (plan,) = literals("e164-plan.8")
        self.run_line(plan.replace("e164ctl", "e164ctl --config r1.yaml"))
        self.assertIn("ACMELTD", self.registrar.ctl("show", "+448081570000").stdout)
        (notify,) = literals("e164-notify.8")
        self.run_line(notify.replace("800", "1 --socket control.sock"))

    def test_conf(self):
        blocks = literals("e164d.conf.5")
        self.assertEqual(len(blocks), 3)
        self.write("transfer.key", 'key "s1" { algorithm hmac-sha256; secret "%s"; };' % (44 * "A"))
        os.chmod(f"{self.directory}/transfer.key", 0o600)
        for n, block in enumerate(blocks):
            path = f"example{n}.yaml"
            self.write(path, block.replace("/etc/e164d", self.directory))
            self.run_line(f"e164d --config {path} --check")
