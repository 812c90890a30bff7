"""e164ctl and e164d as people and scripts meet them: verbs, exit codes,
messages, and state directories that are refused and not touched."""

import json
import os
import pathlib
import pty
import re
import shutil
import signal
import subprocess
import unittest

from fixtures import fixture, numbers_fixture as numbers, wire

NUMBER = "12015550123"
DONE, FAILED, USAGE, NOT_RUNNING = 0, 1, 2, 3


def write(directory, name, text):
    path = os.path.join(directory, name)
    with open(path, "w", encoding="utf-8") as out:
        out.write(text)
    return path


class Verbs(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init(
            "--serial", "1000", "--ns", "ns1=127.0.0.1", "--ns", "ns2.elsewhere.example.=192.0.2.1"
        )
        cls.registrar.start()
        cls.ctl = cls.registrar.ctl
        cls.directory = cls.registrar.directory

    @classmethod
    def tearDownClass(cls):
        cls.registrar.stop()

    def answers(self, name, qtype):
        return wire.gist(wire.ask_udp(self.registrar.address, wire.query(name, qtype)))

    def test_init_made_the_zone(self):
        rcode, aa, answer = self.answers(fixture.ZONE, "NS")
        self.assertEqual((rcode, aa), (wire.NOERROR, True))
        self.assertEqual(
            {rdata for _, _, _, rdata in answer},
            {wire.name_wire("ns1." + fixture.ZONE), wire.name_wire("ns2.elsewhere.example")},
        )
        self.assertEqual(len(self.answers("ns1." + fixture.ZONE, "A")[2]), 1)
        self.assertEqual(len(self.answers(fixture.ZONE, "SOA")[2]), 1)

    def test_init_wrote_the_authoritys_key(self):
        path = os.path.join(self.registrar.state, "authority.key")
        self.assertEqual(os.stat(path).st_mode & 0o777, 0o600)
        self.assert_key_file(open(path).read())

    def assert_key_file(self, text):
        self.assertRegex(
            text,
            r'(?s)\A\s*key "[^"]+" \{\s*algorithm '
            r'hmac-sha256;\s*secret "[A-Za-z0-9+/=]{44}";'
            r"\s*\};\s*\Z",
        )

    def test_status(self):
        status = self.registrar.status()
        for field in (
            "registrar",
            "zone",
            "serial",
            "slot_chosen",
            "slot_applied",
            "role",
            "leader",
            "voters",
            "quorum",
        ):
            self.assertIn(field, status)
        self.assertEqual(status["registrar"], "r1")
        self.assertEqual(status["zone"].rstrip("."), fixture.ZONE)
        self.assertGreaterEqual(status["serial"], 1000)
        self.assertEqual(status["quorum"], 1)
        shown = self.ctl("status").stdout
        self.assertIn(fixture.ZONE, shown)
        self.assertNotRegex(shown, "(?i)slot|[0-9a-f]{16}|_")
        verbose = self.ctl("status", "--verbose").stdout
        self.assertRegex(verbose, r"\nApplied slot +\d+\n")
        self.assertLessEqual(max(map(len, verbose.splitlines())), 100)

    def test_keys(self):
        done = self.ctl("key", "add", "acme", "--role", "carrier", "--ocn", "1510")
        self.assert_key_file(done.stdout)
        self.ctl("key", "add", "acme", "--role", "carrier", "--ocn", "1510", expect=FAILED)
        self.assert_key_file(self.ctl("key", "add", "sec", "--role", "transfer").stdout)
        listed = self.ctl("key", "list").stdout
        self.assertRegex(listed, r"acme.*carrier.*1510")
        self.assertRegex(listed, r"sec.*transfer")
        secret = re.search(r'secret "([^"]+)"', done.stdout).group(1)
        self.assertNotIn(secret, listed)
        self.ctl("key", "revoke", "acme")
        self.ctl("key", "revoke", "nobody", expect=FAILED)
        self.ctl("key", "add", "odd", "--role", "king", expect=USAGE)

    def test_pools(self):
        self.ctl("pool", "open", "1201592")
        self.assertIn("1201592", self.ctl("pool", "list").stdout)
        name = "1201592._pool." + fixture.ZONE
        self.assertCountEqual(
            [wire.txt_strings(rr[3]) for rr in self.answers(name, "TXT")[2]],
            [[b"pool=open"], [b"digits=11"]],
        )
        self.assertIsNone(self.registrar.holder("12015920001"))
        self.ctl("pool", "close", "1201592")
        self.assertRegex(self.ctl("pool", "list").stdout, r"1201592 +no +11")
        self.assertNotEqual(self.ctl("pool", "open", "12x", expect=None).returncode, DONE)

    def test_import_show_export(self):
        path = write(
            self.directory,
            "one.csv",
            numbers.CSV_HEADER
            + numbers.csv_row(
                NUMBER,
                "1510",
                f"sip:+{NUMBER}@a.example",
                "+12012000000",
                "ALICE",
                "1510",
                "Example University",
                "10027",
            ),
        )
        self.ctl("import", path)
        shown = self.ctl("show", NUMBER).stdout
        for text in ("1510", "ALICE", f"sip:+{NUMBER}@a.example", "+12012000000"):
            self.assertIn(text, shown)
        out = self.registrar.export("csv", os.path.join(self.directory, "x"))
        self.assertIn("Example University", open(out).read())
        # a second time changes nothing
        serial = self.registrar.status()["serial"]
        self.ctl("import", path)
        self.assertEqual(self.registrar.status()["serial"], serial)
        # whois data is not public
        zone = self.registrar.export("zone", os.path.join(self.directory, "z"))
        self.assertNotIn("Example University", open(zone).read())

    def test_show_says_what_a_thing_is(self):
        path = write(
            self.directory, "block.csv", numbers.CSV_HEADER + numbers.csv_row("1242357*", "1510")
        )
        self.ctl("import", path)
        self.assertRegex(
            self.ctl("show", "12423570001", "--verbose").stdout,
            r"(?s)1510.*Block +\+1242357\*.*Own records +no",
        )
        self.assertRegex(
            self.ctl("show", f"*.7.5.3.2.4.2.1.{fixture.ZONE}.").stdout,
            r'\n\*.7.5.3.2.4.2.1 \d+ IN TXT "ocn=1510"\n',
        )
        self.ctl("show", "nothing", expect=FAILED)
        serial = self.registrar.status()["serial"]
        self.assertRegex(self.ctl("show", "@").stdout, rf"SOA .* {serial} ")
        self.assertIn("at most 15 digits", self.ctl("show", "1" * 17, expect=2).stderr)

    def test_show_says_when_a_number_has_no_route(self):
        rows = {
            "+442079460001,1510,,,": True,
            "+442079460002,1510,none,,": True,
            "+442079460003,1510,sip:ann@pbx.example,,": False,
            "+442079460004,1510,,+442079460000,": False,
            "+4930231*,1510,sip:{number}@sbc.example,,10": False,
            "+4930231001,1510,,,": False,
            "+4930232*,1510,,,10": False,
            "+4930232001,1510,,,": True,
        }
        registrar = fixture.Registrar()
        registrar.init()
        self.addCleanup(registrar.start().stop)
        text = "\n".join(["number,ocn,route,lrn,digits", *rows, ""])
        alias = "2.0.0.2.3.2.0.3.9.4 300 CNAME pbx.example.\n"
        registrar.ctl("import", write(registrar.directory, "alias.zone", alias))
        registrar.ctl("import", write(registrar.directory, "routes.csv", text))
        for row, lacks_route in {**rows, "+4930232002": False, "+4930232003": True}.items():
            shown = registrar.ctl("show", row.split(",")[0]).stdout
            self.assertEqual("nowhere: it has no route" in shown, lacks_route, shown)

    def test_explain(self):
        """`explain` finds every id offline, in any case and without a configuration. It suggests
        similar ids for a wrong one."""
        explain = [fixture.program("e164ctl"), "explain"]
        path = write(self.directory, "cname.zone", "$TTL 300\n" "web CNAME ns1\nweb A 192.0.2.1\n")
        said = self.ctl("import", path, expect=FAILED).stderr
        error_code = re.search(r"\[([a-z-]+)\]", said).group(1)
        for word in (error_code, error_code.upper().replace("-", "_")):
            done = fixture.run([*explain, word])
            self.assertIn("What to do", done.stdout)
            self.assertTrue(done.stdout.startswith(error_code + ": "))
        one = json.loads(fixture.run([*explain, "--json", "ready"]).stdout)
        self.assertEqual((one["id"], one["kind"], one["level"]), ("ready", "event", "info"))
        ids = json.loads(fixture.run([*explain, "--json"]).stdout)["ids"]
        self.assertIn(error_code, [row["id"] for row in ids])
        self.assertIn(error_code, fixture.run(explain).stdout)
        done = fixture.run([*explain, "raedy"], expect=FAILED)
        self.assertIn("did you mean 'ready'?", done.stderr)
        fixture.run([*explain, "xyzzy"], expect=FAILED)
        fixture.run([*explain, "ready", "stopped"], expect=USAGE)
        fixture.run([fixture.program("e164ctl"), "--config", "/nonexistent", "explain", "ready"])

    def test_explain_knows_every_check(self):
        checks = json.loads(self.ctl("check", "--json", expect=None).stdout)["checks"]
        names = [check["name"] for check in checks]
        self.assertLessEqual({"queries", "zone_size", "dnssec"}, set(names))
        for name in names:
            self.assertIn(f"{name}: health check\n", self.ctl("explain", name).stdout)
        self.assertIn("zone-max-size", self.ctl("explain", "zone-size").stdout)

    def test_explain_prints_both_meanings_of_a_name(self):
        said = self.ctl("explain", "dnssec").stdout
        self.assertRegex(said, r"(?s)^dnssec: reason for a refusal.*\ndnssec: health check")
        both = json.loads(self.ctl("explain", "dnssec", "--json").stdout)
        self.assertEqual((both["kind"], both["check"]["kind"]), ("error", "check"))
        self.assertEqual(self.ctl("explain", "dnsec", expect=FAILED).stderr.count("'dnssec'"), 1)

    def test_show_says_whose_records_answer(self):
        """`show` agrees with DNS for numbers in, around and below nested blocks."""
        path = write(
            self.directory,
            "nested.csv",
            numbers.CSV_HEADER
            + numbers.csv_row("1243*", "OUT1")
            + numbers.csv_row("124355*", "INN1")
            + numbers.csv_row("+12435512", "NUM1")
            + numbers.csv_row("+124366", "NUM2")
            + numbers.csv_row("1243677*", "INN2"),
        )
        self.ctl("pool", "close", "1243", "--digits", "5-15")
        self.ctl("import", path)
        ends = (
            "",
            "2",
            "25",
            "5",
            "55",
            "551",
            "5512",
            "55123",
            "55129999",
            "5513",
            "6",
            "66",
            "667",
            "677",
            "6771",
            "7",
            "70",
            "*",
            "55*",
            "66*",
            "677*",
            "55123*",
        )
        for number in ("1243" + end for end in ends):
            shown = json.loads(self.ctl("show", f"+{number}", "--json", expect=None).stdout)
            name = ".".join(reversed(number.rstrip("*"))) + "." + fixture.ZONE
            if number.endswith("*"):
                name = "*." + name
            answer = self.answers(name, "TXT")[2]
            served = [
                text.decode() for _, _, _, rdata in answer for text in wire.txt_strings(rdata)
            ]
            with self.subTest(number):
                self.assertEqual(
                    shown["stored"],
                    number in ("1243*", "124355*", "12435512", "124366", "1243677*"),
                )
                if served:
                    self.assertEqual(served, ["ocn=" + shown["carrier"]["ocn"]])

    def test_show_of_what_is_delegated(self):
        """`show` names the servers of a delegation, whatever block surrounds it."""
        zone = write(
            self.directory,
            "cut.zone",
            "$TTL 300\n" '*.3.5.2.1 TXT "ocn=1510"\n' "7.7.5.2.1 NS ns.other.example.\n",
        )
        self.ctl("import", zone)
        for number in ("+12577", "12577100000", "1257700*"):
            shown = self.ctl("show", number).stdout
            self.assertIn("other servers answer for all numbers that begin with +12577", shown)
            shown = json.loads(self.ctl("show", number, "--json").stdout)
            self.assertEqual(shown["delegated"], "+12577")
        self.assertEqual(self.registrar.show("+125399")["block"]["number"], "+1253*")
        self.assertIn("no records", self.ctl("show", "12580000000", expect=FAILED).stderr)

    def test_show_of_everything(self):
        """`show` prints a number with every attribute, a carrier, a pool and a host."""
        zone = os.path.join(fixture.Options.top, "zones", "2015550142.zone")
        self.ctl("import", zone)
        self.ctl("pool", "open", "12015")
        self.ctl("pool", "open", "1201592")  # test_pools closes it
        shown = self.ctl("show", "12015550142").stdout
        for text in (
            r"Example Telephone Company \(1510\)",
            "Not public",
            "Subscriber +Example University",
            r"Pool +\+12015",
        ):
            self.assertRegex(shown, text)
        self.assertIn("name=Example", self.ctl("show", "1510._ocn").stdout)
        letters = write(
            self.directory,
            "letters.zone",
            "$TTL 300\n" 'ab1c._ocn TXT "name=Other"\n1.2.9.9.9 TXT "ocn=AB1C"\n',
        )
        self.ctl("import", letters)
        shown = self.ctl("show", "+99921").stdout
        self.assertIn("Other (AB1C)", shown)
        self.assertIn("pool=open", self.ctl("show", "12015._pool").stdout)
        self.assertIn("127.0.0.1", self.ctl("show", "ns1").stdout)
        self.ctl("pool", "close", "12015")

    def test_colors_at_terminals_alone(self):
        """NO_COLOR and a dumb terminal disable colors."""
        path = write(
            self.directory, "color.csv", numbers.CSV_HEADER + numbers.csv_row(NUMBER, "1510")
        )
        self.ctl("import", path)
        self.assertNotIn("\033", self.ctl("show", NUMBER).stdout)
        for more, is_colored in (
            ({}, True),
            ({"NO_COLOR": "1"}, False),
            ({"NO_COLOR": ""}, True),
            ({"TERM": "dumb"}, False),
        ):
            with self.subTest(more):
                shown = self.at_terminal(more, "show", NUMBER)
                self.assertEqual("\033[" in shown, is_colored)
                self.assertIn("1510", shown)

    def test_key_add_says_that_it_created_a_carrier(self):
        """Also to a script, and only then. A person always sees the carrier."""
        words = "--role", "carrier", "--ocn", "8341"
        self.assertRegex(
            self.ctl("key", "add", "typo", *words).stderr, r"8341: .* \[carrier-created\]"
        )
        self.assertEqual(self.ctl("key", "add", "second", *words).stderr, "")
        self.assertIn(
            "carrier 8341, which has no name", self.at_terminal({}, "key", "add", "third", *words)
        )

    def at_terminal(self, more, *words):
        """Output of e164ctl as a terminal gets it."""
        ours, theirs = pty.openpty()
        environment = dict(os.environ, TERM="xterm")
        environment.pop("NO_COLOR", None)
        environment.update(more)
        child = subprocess.Popen(
            [fixture.program("e164ctl"), "--config", self.registrar.config, *words],
            stdout=theirs,
            stderr=theirs,
            env=environment,
        )
        os.close(theirs)
        shown = b""
        while True:
            try:
                more = os.read(ours, 4096)
            except OSError:
                break
            if not more:
                break
            shown += more
        os.close(ours)
        self.assertEqual(child.wait(fixture.PATIENCE), DONE)
        return shown.decode()

    def test_arguments_too_many(self):
        for words in (
            ("stop",),
            ("status",),
            ("wait",),
            ("export",),
            ("key", "list"),
            ("pool", "list"),
        ):
            self.ctl(*words, "x", expect=USAGE)
        self.ctl("status")

    def test_import_names_what_dns_would_drop(self):
        path = write(self.directory, "cname.zone", "$TTL 300\n" "www CNAME ns1\nwww A 192.0.2.1\n")
        done = self.ctl("import", "--keep-going", path, expect=FAILED)
        self.assertRegex(done.stderr, r"cname\.zone:3:\d+: refused: .*CNAME")
        self.assertFalse(self.answers("www." + fixture.ZONE, "CNAME")[2])

    def test_warnings_are_counted_not_repeated(self):
        path = write(
            self.directory,
            "warn.csv",
            numbers.CSV_HEADER
            + "".join(
                numbers.csv_row(f"120155560{i:02}", "1510", "", "", "A NAME THAT IS TOO LONG")
                for i in range(50)
            ),
        )
        said = self.ctl("import", path).stderr
        self.assertEqual(said.count("warning: "), 3)
        self.assertIn("50 warnings", said)
        self.assertIn("long-value: 50 in all", said)

    def test_show_of_nothing(self):
        done = self.ctl("show", "49301234567", expect=None)
        self.assertIn(done.returncode, (DONE, FAILED))
        self.assertNotEqual((done.stdout + done.stderr).strip(), "")

    def test_history_of_nothing(self):
        """An empty history is reported explicitly."""
        done = self.ctl("history", "49301234568")
        self.assertEqual((done.stdout, done.stderr), ("", "49301234568: no events\n"))

    def test_import_errors_name_the_place(self):
        path = write(
            self.directory,
            "bad.csv",
            numbers.CSV_HEADER
            + numbers.csv_row("12015550001", "1510")
            + numbers.csv_row("1201555000x", "1510")
            + numbers.csv_row("12015550002", "15-1")
            + "12015550003\n",
        )
        done = self.ctl("import", path, expect=FAILED)
        self.assertRegex(done.stderr, r"bad\.csv:3:\d+: \S")
        done = self.ctl("import", "--keep-going", path, expect=None)
        self.assertEqual(done.returncode, FAILED)
        for line in (3, 4, 5):
            self.assertRegex(done.stderr, rf"bad\.csv:{line}:\d+: \S")
        self.assertEqual(self.registrar.holder("12015550001"), "1510")

    def test_import_of_what_is_not_there(self):
        done = self.ctl("import", "/nonexistent.csv", expect=FAILED)
        self.assertIn("/nonexistent.csv", done.stderr)

    def test_import_refuses_a_wrong_header(self):
        path = write(self.directory, "header.csv", "tn,carrier\n1,2\n")
        self.assertRegex(self.ctl("import", path, expect=FAILED).stderr, r"header\.csv:1:")

    def test_import_says_how_it_read_the_file(self):
        """A file with an unknown extension is read as a zone file, and its errors mention
        --format."""
        path = write(self.directory, "numbers.dat", "12015550177,1510\n")
        self.assertIn(
            "numbers.dat was read as a zone file, see --format",
            self.ctl("import", path, expect=FAILED).stderr,
        )

    def test_changes_that_changed_nothing(self):
        """A request that had no effect has a line that says so."""
        slot = self.registrar.status()["slot_applied"]
        self.ctl("pool", "open", "4999", "--digits", "7-15")
        self.ctl("pool", "open", "4999", expect=None)
        shown = self.ctl("history", "--raw", "--since", slot).stdout
        self.assertIn("  nothing changed\n", shown)

    def test_zone_goes_round(self):
        """export --format zone imported into another registrar is the same
        zone."""
        path = write(
            self.directory,
            "some.csv",
            numbers.CSV_HEADER
            + "".join(numbers.generate(500, 9))
            + numbers.csv_row("4930*", "1510"),
        )
        self.ctl("pool", "close", "+4930", "--digits", "9-15")
        self.ctl("import", path)
        first = self.registrar.export("zone", os.path.join(self.directory, "first.zone"))
        other = fixture.Registrar()
        other.init("--ns", "ns1=127.0.0.1")
        other.start()
        other.ctl("import", first, "--format", "zone")
        second = other.export("zone", os.path.join(self.directory, "second.zone"))
        other.stop()

        def records(path):
            with open(path) as text:
                return {line for line in text if "SOA" not in line and not line.startswith(";")}

        self.assertEqual(records(first) - records(second), set())

    def test_usage(self):
        for words in (
            (),
            ("frobnicate",),
            ("import",),
            ("pool",),
            ("pool", "open"),
            ("key", "add"),
            ("show",),
            ("export", "--format", "pdf"),
            ("status", "--frobnicate"),
            ("wait", "--timeout", "x"),
        ):
            with self.subTest(words):
                done = self.ctl(*words, expect=USAGE)
                self.assertNotEqual(done.stderr.strip(), "")
        self.assertIn("did you mean 'show'?", self.ctl("shwo", "1201", expect=USAGE).stderr)
        fixture.run([fixture.program("e164d")], expect=USAGE)
        fixture.run([fixture.program("e164d"), "--frobnicate"], expect=USAGE)

    def test_usage_without_a_registrar(self):
        fixture.need_no_installed_registrar()
        fixture.run([fixture.program("e164ctl"), "status"], expect=USAGE)
        done = fixture.run([fixture.program("e164ctl"), "check"], expect=3)
        self.assertRegex(done.stdout, r"\AE164D UNKNOWN - .*\n\Z")

    def test_help_and_version(self):
        for name in ("e164d", "e164ctl"):
            self.assertIn("usage", fixture.run([fixture.program(name), "--help"]).stdout)
            self.assertRegex(fixture.run([fixture.program(name), "--version"]).stdout, r"\d+\.\d+")

    def test_help_of_half_a_command(self):
        """--help after a command group lists the commands of that group."""
        done = fixture.run([fixture.program("e164ctl"), "key", "--help"])
        for verb in ("add", "list", "rotate", "revoke"):
            self.assertIn(f"\n  key {verb}  ", done.stdout)

    def test_explain_needs_no_conf(self):
        """Its usage does not ask for a configuration file that it does not
        read."""
        done = fixture.run([fixture.program("e164ctl"), "explain", "--help"])
        self.assertIn("usage: e164ctl explain [ID]", done.stdout)

    def test_wait_for_a_slot(self):
        slot = self.registrar.status()["slot_applied"]
        self.ctl("wait", "--slot", slot)
        done = self.ctl("wait", "--slot", slot + 1000, "--timeout", 1, expect=None)
        self.assertIn(done.returncode, (3, 4))


class Life(unittest.TestCase):
    def test_nothing_runs(self):
        """Verbs that need the daemon say so with exit code 3."""
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        path = write(registrar.directory, "n.csv", numbers.CSV_HEADER)
        for words in (
            ("status",),
            ("show", NUMBER),
            ("stop",),
            ("pool", "list"),
            ("key", "list"),
            ("import", path),
            ("export",),
        ):
            with self.subTest(words):
                done = registrar.ctl(*words, expect=NOT_RUNNING)
                self.assertNotEqual(done.stderr.strip(), "")
        registrar.ctl("wait", "--timeout", 1, expect=NOT_RUNNING)

    def test_stop_and_signals(self):
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        fixture.until("it says so", lambda: "event=ready" in registrar.log_text())
        self.assertIn(str(registrar.port), registrar.log_text())
        registrar.ctl("stop")
        self.assertEqual(registrar.child.wait(fixture.PATIENCE), 0)
        for how in (signal.SIGTERM, signal.SIGINT):
            registrar.start()
            self.assertEqual(fixture.stop(registrar.child, how), 0)
        registrar.start()
        registrar.child.send_signal(signal.SIGHUP)
        registrar.child.send_signal(signal.SIGPIPE)
        registrar.status()
        registrar.stop()

    def test_init_twice(self):
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        before = fixture.fingerprint(registrar.state)
        done = registrar.init(expect=FAILED)
        self.assertNotEqual(done.stderr.strip(), "")
        self.assertEqual(fixture.fingerprint(registrar.state), before)

    def test_init_refuses_nonsense(self):
        for words in (
            ("--zone", "a..b"),
            ("--zone", "x" * 64),
            ("--zone", "a.example", "--ns", "ns1=nowhere"),
            ("--zone", "a.example", "--serial", "-1"),
            ("--zone", "a.example", "--serial", "4294967296"),
        ):
            with self.subTest(words):
                registrar = fixture.Registrar()
                done = registrar.ctl("init", *words, expect=None)
                self.assertIn(done.returncode, (FAILED, USAGE))
                self.assertNotEqual(done.stderr.strip(), "")
                self.assertFalse(os.path.exists(os.path.join(registrar.state, "identity")))

    def test_init_leaves_room_for_the_longest_names(self):
        registrar, ocn = fixture.Registrar(), "A" * 16
        longest = ".".join(["x" * 60, "y" * 60, "z" * 40])
        self.assertIn(
            "at most 162 characters",
            registrar.ctl("init", "--zone", longest + "z", expect=FAILED).stderr,
        )
        registrar.ctl("init", "--zone", longest)
        registrar.start()
        registrar.ctl("key", "add", "k" * 63, "--role", "carrier", "--ocn", ocn)
        registrar.ctl(
            "allocate",
            "+46812345678901*",
            "--ocn",
            ocn,
            "--digits",
            "15",
            "route=sip:x@sbc.example",
        )
        self.assertIn("_route.1.0.9.8", registrar.ctl("export", "--format", "zone").stdout)

    def test_start_without_init(self):
        registrar = fixture.Registrar()
        registrar.launch()
        self.assertEqual(registrar.child.wait(fixture.PATIENCE), FAILED)
        self.assertIn("init", registrar.log_text())

    def test_port_in_use(self):
        first = fixture.Registrar()
        first.init("--ns", "ns1=127.0.0.1")
        first.start()
        second = fixture.Registrar()
        second.port = first.port
        second.write_config()
        second.init("--ns", "ns1=127.0.0.1")
        second.launch()
        self.assertEqual(second.child.wait(fixture.PATIENCE), FAILED)
        self.assertIn(str(first.port), second.log_text())
        first.stop()


class ServerProgram(unittest.TestCase):
    """The commands that write a state directory execute e164d, wherever it is installed."""

    def setUp(self):
        self.prefix = pathlib.Path(fixture.scratch())
        for name in "bin", "sbin", "elsewhere":
            (self.prefix / name).mkdir()
        self.client = shutil.copy(fixture.program("e164ctl"), self.prefix / "bin")
        self.registrar = fixture.Registrar()

    def ctl(self, line, expect=DONE):
        return fixture.run(
            [self.client, "--config", self.registrar.config, *line.split()],
            env={**os.environ, "PATH": str(self.prefix / "elsewhere")},
            expect=expect,
        )

    def test_the_one_in_sbin_comes_before_the_one_in_path(self):
        (self.prefix / "bin/e164d").mkdir()  # such as a source tree
        (self.prefix / "sbin/e164d").symlink_to(fixture.program("e164d"))
        (self.prefix / "elsewhere/e164d").symlink_to(shutil.which("false"))
        self.assertIn("created a registry", self.ctl("init --zone e164.example").stderr)

    def test_it_is_found_in_path(self):
        (self.prefix / "elsewhere/e164d").symlink_to(fixture.program("e164d"))
        self.assertIn("created a registry", self.ctl("init --zone e164.example").stderr)

    def test_without_it_they_name_its_package(self):
        if shutil.which("e164d", path="/usr/local/sbin:/usr/sbin"):
            self.skipTest("e164d is installed")
        for verb in "init", "join", "recover", "backup restore":
            said = self.ctl(verb, expect=FAILED).stderr
            self.assertRegex(said, f"'{verb}' needs the server.*\ninstall the package e164d")
        self.assertIn("add the directory of that program to PATH", said)
        (self.prefix / "elsewhere/e164d").symlink_to(fixture.program("e164d"))
        self.ctl("init --zone e164.example")

    def test_one_of_another_release_may_not_know_the_command(self):
        server, real = self.prefix / "sbin/e164d", fixture.program("e164d")
        server.write_text(f'#!/bin/sh\nexec "{real}" "$1" unknown\n')
        server.chmod(0o755)
        said = self.ctl("init --zone e164.example", expect=2).stderr
        self.assertIn("install the same release of e164d and e164ctl", said)
        server.unlink()
        server.symlink_to(real)
        self.ctl("init --zone e164.example")


class Conf(unittest.TestCase):
    def check(self, text, expect):
        directory = fixture.scratch()
        path = write(directory, "e164.yaml", text)
        return fixture.run([fixture.program("e164d"), "--config", path, "--check"], expect=expect)

    def test_good(self):
        self.check(
            "registrar: r1\nstate: /tmp/nowhere\nlisten:\n"
            "  dns: [127.0.0.1@5300]\n  control: /tmp/n.sock\n"
            "threads: 2\n",
            DONE,
        )

    def test_all_errors_at_once(self):
        done = self.check(
            "registrar: r1\nstaet: /tmp/nowhere\nlisten:\n"
            "  dns: [127.0.0.1@530000]\n"
            "  control: /tmp/n.sock\nthreads: many\n",
            FAILED,
        )
        said = done.stderr + done.stdout
        self.assertRegex(said, r"e164\.yaml:2:1: ")
        self.assertRegex(said, r"e164\.yaml:4:\d+: ")
        self.assertRegex(said, r"e164\.yaml:6:\d+: ")
        self.assertIn("state", said.replace("staet", ""))

    def test_broken_yaml(self):
        done = self.check("registrar: [r1\nstate: x\n", FAILED)
        self.assertRegex(done.stderr, r"e164\.yaml:\d+:\d+: ")

    def test_no_file(self):
        done = fixture.run(
            [fixture.program("e164d"), "--config", "/nonexistent", "--check"], expect=FAILED
        )
        self.assertIn("/nonexistent", done.stderr)


@fixture.slow
class StateDirectories(unittest.TestCase):
    """Refused with words, and not a byte changed."""

    def prepared(self):
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        path = write(
            registrar.directory, "n.csv", numbers.CSV_HEADER + "".join(numbers.generate(3000, 4))
        )
        registrar.ctl("import", path)
        registrar.stop()
        return registrar

    def refused(self, registrar, *words):
        before = fixture.fingerprint(registrar.state)
        registrar.launch()
        try:
            code = registrar.child.wait(fixture.PATIENCE)
        except subprocess.TimeoutExpired:
            registrar.kill()
            self.fail("it started: " + registrar.log_text())
        self.assertEqual(code, FAILED, registrar.log_text())
        self.assertEqual(fixture.fingerprint(registrar.state), before)
        said = registrar.log_text().lower()
        self.assertTrue(any(w in said for w in words), said)

    def test_locked(self):
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        second = fixture.Registrar()
        second.state = registrar.state
        second.write_config()
        second.launch()
        self.assertEqual(second.child.wait(fixture.PATIENCE), FAILED)
        self.assertRegex(second.log_text(), r"in use|locked|runs")
        self.assertEqual(registrar.status()["registrar"], "r1")
        registrar.stop()

    def test_recover_looks_before_it_asks(self):
        """`recover` checks its preconditions before it asks for confirmation."""
        registrar = fixture.Registrar()
        for said in ("holds no registrar's state", "is in use: stop e164d"):
            done = registrar.ctl(
                "recover", "--as-only-member", input=fixture.ZONE + "\n", expect=FAILED
            )
            self.assertIn(said, done.stderr)
            self.assertNotIn("Type the name", done.stderr)
            if registrar.child is None:
                registrar.init("--ns", "ns1=127.0.0.1")
                registrar.start()
        registrar.stop()

    def test_foreign(self):
        registrar = fixture.Registrar()
        os.mkdir(registrar.state)
        write(registrar.state, "thesis.txt", "forty-two\n")
        before = fixture.fingerprint(registrar.state)
        done = registrar.init(expect=FAILED)
        self.assertIn(registrar.state, done.stderr)
        self.assertEqual(fixture.fingerprint(registrar.state), before)
        self.refused(registrar, "init", "something else", "not ")

    def test_of_another_registrar(self):
        registrar = self.prepared()
        registrar.name = "r2"
        registrar.write_config()
        self.refused(registrar, "r1")
