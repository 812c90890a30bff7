"""Commands that read or print many numbers, and the action that several calls can share."""

import csv
import io
import itertools
import json
import os
import pathlib
import re
import signal
import subprocess
import unittest

from fixtures import api, fixture
from fixtures.terminal import Terminal

TOKEN = {"E164-Action": "0123456789abcdef"}


def documents(text):
    """The JSON values that a command has printed."""
    return [json.loads(one) for one in re.findall(r"(?ms)^\{$.*?^\}$", text)]


def hinted(done):
    return re.findall(r"(?m)^to undo it: e164ctl --server \S+ --key .* undo (\w+)$", done.stderr)


class Registry(unittest.TestCase):
    thousands = itertools.count(200, 3)

    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init()
        cls.addClassCleanup(cls.registrar.start().stop)
        cls.registrar.ctl("pool", "open", "+1201", "--digits", 11)
        cls.keys, cls.clients = {}, {}
        for name, ocn in ("a", "A"), ("a2", "A"), ("b", "B"):
            key = cls.registrar.ctl("key", "add", name, "--role", "carrier", "--ocn", ocn).stdout
            cls.keys[name] = pathlib.Path(cls.registrar.directory, f"{name}.key")
            cls.keys[name].touch(0o600)
            cls.keys[name].write_text(key)
            cls.clients[name] = api.Client(cls.registrar, key)

    def free(self, n):
        first = 12010000000 + 10000 * next(self.thousands)
        return [f"+{first + 2 * i}" for i in range(n)]

    def held(self, n, key="a"):
        numbers = self.free(n)
        for at in range(0, n, 1000):
            body = {"numbers": numbers[at : at + 1000], "cnam": "OLD"}
            self.clients[key].ok("POST", "/v1/numbers", body)
        return numbers

    def by(self, *words, key="a", **how):
        return self.registrar.remote(self.keys[key], *words, **how)

    def listed(self, lines, *words, **how):
        return self.by(*words, "--list", "-", input="\n".join(lines), **how)

    def names(self, numbers):
        return [self.clients["a"].get(f"/v1/numbers/{one}").get("cnam") for one in numbers]

    def assertSame(self, got, expected):
        """Like assertEqual for long lists, whose difference would take minutes to compute."""
        for pair in itertools.zip_longest(got, expected):
            self.assertEqual(*pair)

    def slot(self):
        return int(self.clients["a"].call("GET", "/v1/numbers/+12015550100").headers["E164-Slot"])


class SharedAction(Registry):
    def rename(self, number, headers, key="a"):
        body = {"numbers": [number], "cnam": "NEW"}
        return self.clients[key].ok("PATCH", "/v1/numbers", body, headers)["action_id"]

    def test_calls_with_one_token_and_one_key_are_undone_together(self):
        numbers = self.held(4)
        ids = [
            self.rename(numbers[0], TOKEN),
            self.rename(numbers[1], TOKEN, "a2"),
            self.rename(numbers[2], {"E164-Action": "f" * 64}),
            self.rename(numbers[3], TOKEN),
        ]
        self.assertEqual([ids.index(one) for one in ids], [0, 1, 2, 0])
        self.by("undo", ids[0])
        self.assertEqual(self.names(numbers), ["OLD", "NEW", "NEW", "OLD"])

    def test_a_token_has_16_to_64_characters(self):
        body = {"numbers": self.held(1), "cnam": "NEW"}
        for n in 15, 65:
            got = self.clients["a"].call("PATCH", "/v1/numbers", body, {"E164-Action": "x" * n})
            self.assertEqual(got.status, 400)
            self.assertIn("E164-Action: expected 16 to 64", got.body["detail"])

    def test_a_retry_gets_the_first_answer_whatever_its_token(self):
        tokens = {}, {"E164-Action": "a" * 16}, {"E164-Action": "b" * 16}
        for i, pair in enumerate(itertools.permutations(tokens, 2)):
            body = {"prefix": "+1201999", "count": 1}
            first, retry = (
                self.clients["a"].ok(
                    "POST", "/v1/numbers", body, {"Idempotency-Key": f"retry {i}", **token}
                )
                for token in pair
            )
            self.assertEqual(
                (retry["numbers"], retry["action_id"]), (first["numbers"], first["action_id"])
            )

    def test_each_order_keeps_its_own_id(self):
        orders = [
            self.clients["b"].ok("POST", "/v1/ports", {"numbers": [one]}, TOKEN)["id"]
            for one in self.held(2)
        ]
        self.assertNotEqual(*orders)


class CurrentLists(Registry):
    def test_only_a_caller_who_may_change_something_can_spend_a_slot_on_a_list(self):
        key = "key", "add", "reads", "--role", "carrier", "--ocn", "A", "--scope", "read"
        reader = api.Client(self.registrar, self.registrar.ctl(*key).stdout)
        for path in "/v1/numbers", "/v1/ports":
            for client, n_slots in (reader, 0), (self.clients["a"], 1):
                before = self.slot()
                answer = client.call("GET", path, None, {"Prefer": "current"})
                self.assertEqual(answer.status, 200)
                self.assertEqual(int(answer.headers["E164-Slot"]), before + n_slots)


@fixture.slow
class Changes(Registry):
    def test_a_list_is_sent_in_parts_and_is_one_action(self):
        numbers = self.held(1100)
        before = self.slot()
        done = self.listed(numbers, "set", "cnam=NEW")
        self.assertLess(self.slot() - before, 5)
        self.assertSame(re.sub("[ -](?=[0-9])| is changed", "", done.stdout).split(), numbers)
        (action,) = hinted(done)
        self.assertIn("undone: 1100;", self.by("undo", action).stdout)

    def test_a_long_range_is_one_action(self):
        first = int(self.free(1)[0])
        (action,) = hinted(self.by("allocate", f"+{first}..+{first + 1000}"))
        self.assertIn("undone: 1001;", self.by("undo", action).stdout)

    def test_each_line_gets_the_result_that_it_would_get_alone(self):
        own, foreign = self.held(8), self.held(2, "b")
        span = f"+{int(own[7]) + 1}..+{int(own[7]) + 3}"
        self.by("allocate", span)
        lines = [foreign[0], *own[:3], own[1], foreign[1], *own[3:6], span, *own[6:]]
        for words in (
            ("set", "cnam=LONGER THAN A PHONE SHOWS", "--dry-run", "--json"),
            ("set", "cnam=LONGER THAN A PHONE SHOWS", "--dry-run"),
            ("release", "--dry-run", "--json"),
        ):
            if words[0] == "release":  # which refuses a duplicate
                del lines[4]
            alone = [self.listed([one], *words, expect=int(one in foreign)) for one in lines]
            together = self.listed(lines, *words, expect=1)
            self.assertEqual(together.stdout, "".join(one.stdout for one in alone))
            self.assertEqual(
                together.stderr,
                "".join(one.stderr for one in alone)
                + f"e164ctl: 2 of {len(lines)} numbers failed; not tried: 0\n",
            )

    def test_lines_that_overlap_apply_in_their_order(self):
        numbers = self.free(2)
        lines = [*numbers, f"{numbers[0]}..{numbers[1]}"]
        results = documents(self.listed(lines, "allocate", "--json", expect=1).stdout)
        self.assertEqual([one.get("numbers") for one in results], [numbers[:1], numbers[1:], None])

    def test_release_and_unset_say_what_became_of_each_number(self):
        numbers = self.held(2)
        self.registrar.ctl("allocate", numbers[0][:-2] + "*", "--ocn", "A", "cnam=BLOCK")
        said = self.listed(numbers, "unset", "cnam").stderr
        self.assertEqual(said.count("an inherited cnam applies"), 2)
        numbers = self.held(2)
        said = self.listed(numbers, "release").stdout
        self.assertEqual(len(re.findall(r"is aging until \d{4}-\d\d-\d\d\n", said)), 2)
        results = documents(self.listed(numbers, "reinstate", "--dry-run", "--json").stdout)
        self.assertEqual(
            [[route["number"] for route in one["routes"]] for one in results],
            [numbers[:1], numbers[1:]],
        )

    def test_each_line_gets_its_own_pin(self):
        self.registrar.hurry_hasher()
        numbers = self.held(18)
        before = self.slot()
        results = documents(self.listed(numbers, "set", "--new-pin", "--json").stdout)
        self.assertLess(self.slot() - before, 5)
        self.assertEqual([list(one["pins"]) for one in results], [[one] for one in numbers])
        self.assertEqual(len({pin for one in results for pin in one["pins"].values()}), 18)

    def test_a_repeated_number_gets_no_second_secret(self):
        self.registrar.hurry_hasher()
        one, other = self.held(2)
        lines = ["# a comment", one, other, f"{one[:2]} {one[2:5]} {one[5:]}"]
        for words in ("set", "--new-pin"), ("port-code", "--for", "B"):
            done = self.listed(lines, *words, expect=1)
            self.assertEqual([line.split()[0] for line in done.stdout.splitlines()], [one, other])
            self.assertIn(f"line 4 repeats {one} of line 2", done.stderr)

    def test_only_a_change_gets_a_hint_at_its_undo(self):
        numbers = self.held(2)
        self.assertEqual(hinted(self.listed(numbers, "set", "cnam=OLD")), [])
        self.registrar.ctl("allocate", numbers[0][:-2] + "*", "--ocn", "A")
        for lines, value in (numbers, "note=x"), ([numbers[0][:-1] + "*"], "cnam=ENTRY"):
            (action,) = hinted(self.listed(lines, "set", value))
            self.by("undo", action)

    def test_a_dry_run_refuses_the_duplicates_that_the_real_run_refuses(self):
        numbers = self.free(1100)
        span = f"+{int(numbers[-1]) + 1}..+{int(numbers[-1]) + 3}"
        overlap = f"+{int(numbers[-1]) + 3}..+{int(numbers[-1]) + 4}"
        lines = [*numbers, span, numbers[0], overlap, f"+{int(numbers[-1]) + 4}"]
        for words, n_refused in (["allocate"], 2), (["set", "cnam=X"], 0), (["release"], 2):
            dry, real = (
                documents(self.listed(lines, *words, "--json", *more, expect=None).stdout)
                for more in (["--dry-run"], [])
            )
            self.assertSame(*([one.get("numbers") for one in run] for run in (dry, real)))
            self.assertEqual([one.get("numbers") for one in dry].count(None), n_refused)

    def test_a_foreign_routing_number_gets_one_warning(self):
        (lrn,), numbers = self.held(1, "b"), self.held(2)
        said = self.listed([*numbers, *self.held(1000)], "set", f"lrn={lrn}").stderr
        self.assertEqual(said.count("[foreign-lrn]"), 1)

    def test_a_damaged_line_after_the_first_part_changes_nothing(self):
        numbers = self.free(1700)
        done = self.listed([*numbers, "+1201x"], "allocate", "cnam=NEW", expect=2)
        self.assertIn(":1701: ", done.stderr)
        self.assertIn("nothing was changed", done.stderr)
        self.assertEqual(self.names(numbers[:1]), [None])


class UndoByKey(Registry):
    def test_a_list_may_exceed_an_ordinary_body(self):
        numbers = self.held(2, "b")
        words = "undo", "--dry-run", "--by", "b", "--since", "1h", "--list", "-"
        plan = self.registrar.ctl(*words, input="\n".join([*self.free(5000), numbers[1]])).stdout
        self.assertEqual([one in plan for one in numbers], [False, True])

    def test_a_carrier_may_send_no_larger_body(self):
        got = self.clients["a"].call("POST", "/v1/undo", {"numbers": self.free(5000)})
        self.assertEqual(got.status, 413)


class Pages(Registry):
    def test_pages_are_joined_in_every_format(self):
        numbers = self.held(1002)
        self.by("set", numbers[-1], "cnam=THE WIDEST NAME")
        words = "list", numbers[0][:-4], "--limit", 2000
        text = self.by(*words, "--json").stdout
        self.assertSame([one["number"] for one in json.loads(text)["items"]], numbers)
        self.assertSame(text.splitlines(), json.dumps(json.loads(text), indent=2).splitlines())
        rows = csv.DictReader(io.StringIO(self.by(*words, "--format", "csv").stdout))
        self.assertSame([row["number"].lstrip("'") for row in rows], numbers)
        table = self.by(*words).stdout.splitlines()
        self.assertSame([line.split()[0] for line in table[1:]], numbers)
        self.assertEqual(len({len(line) for line in table[1:]}), 1)

    def test_a_failed_later_page_fails_the_command(self):
        """The command waits for us to read its first page."""
        self.held(1001, "b")
        where = "--server", self.registrar.url, "--key", self.keys["b"]
        command = [fixture.program("e164ctl"), *where, "list", "--json", "--limit", "2000"]
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        with subprocess.Popen(command, bufsize=0, **pipes) as child:
            first = child.stdout.read(1)
            self.registrar.ctl("key", "revoke", "b")
            rest, said = child.communicate(timeout=fixture.PATIENCE)
        self.assertEqual(child.returncode, 1)
        self.assertIn(b"the list was cut off after 1000 rows: run the command again", said)
        self.assertRaises(ValueError, json.loads, first + rest)


class Stopping(Registry):
    def test_an_import_says_that_the_registrar_stops(self):
        path = pathlib.Path(fixture.scratch(), "range.csv")
        ranges = (f"+1201{i}000000..+1201{i}999999,A,NAME\n" for i in range(2, 10))
        path.write_text("number,ocn,cnam\n" + "".join(ranges))
        words = "--config", self.registrar.config, "import", path, "--assignments"
        terminal = Terminal(self, [fixture.program("e164ctl"), *words])
        terminal.sees("0 numbers")
        self.registrar.ctl("stop")
        code, said = terminal.end()
        self.assertEqual(code, 4)
        self.assertIn("this registrar is stopping: wait until it runs again", said)
        self.assertIn("the work was interrupted: run the command again", said)


@fixture.slow
class Streaming(Registry):
    def command(self, *words, key="a"):
        where = "--server", self.registrar.url, "--key", self.keys[key]
        return [fixture.program("e164ctl"), *map(str, where + words)]

    def peak(self, *words):
        """The most memory that a command has used when its long output begins."""
        # AddressSanitizer would otherwise keep what the command has freed.
        options = os.environ.get("ASAN_OPTIONS", "") + ":quarantine_size_mb=0"
        env = {**os.environ, "ASAN_OPTIONS": options}
        with subprocess.Popen(self.command(*words), stdout=subprocess.PIPE, env=env) as child:
            self.assertTrue(child.stdout.read(1))
            status = pathlib.Path(f"/proc/{child.pid}/status").read_text()
            child.kill()
        return int(re.search(r"VmHWM:\s*(\d+)", status)[1])

    def test_memory_does_not_grow_with_a_printed_list(self):
        self.held(5000)
        short, long = (self.peak("list", "--json", "--limit", n) for n in (1000, 5000))
        self.assertLess(long, 1.3 * short)

    def test_memory_does_not_grow_with_a_list_file(self):
        path = pathlib.Path(fixture.scratch(), "list")
        peaks = []
        for n in 2000, 14000:
            path.write_text("\n".join(self.free(n)))
            peaks.append(self.peak("allocate", "--list", path, "--dry-run", "--json"))
        self.assertLess(peaks[1], 1.3 * peaks[0])

    def test_a_terminal_shows_the_progress(self):
        terminal = Terminal(
            self, self.command("allocate", "--list", "-", "--dry-run"), stdin=subprocess.PIPE
        )

        def is_shown():
            terminal.child.stdin.write(b"+12015550100\n" * 1000)
            terminal.child.stdin.flush()
            return "lines checked" in terminal.screen()

        with terminal.child.stdin:
            fixture.until("a progress bar", is_shown)
            terminal.child.kill()

    def test_the_check_of_a_file_shows_no_percentage(self):
        path = pathlib.Path(fixture.scratch(), "list")
        path.write_text("+12015550100\n" * 1000000)
        terminal = Terminal(self, self.command("allocate", "--list", path, "--dry-run"))
        self.assertNotIn("%", terminal.sees("lines checked"))
        terminal.child.kill()

    def test_an_interrupted_list_says_how_far_it_got(self):
        """The command waits for us to read the results of its first part."""
        path = pathlib.Path(fixture.scratch(), "list")
        for sent in signal.SIGINT, signal.SIGTERM, None:
            path.write_text("\n".join(self.free(1001)))
            with subprocess.Popen(
                self.command("allocate", "--list", path, "--json"),
                bufsize=0,
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
                preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
            ) as child:
                first = child.stdout.read(1)
                if sent:
                    child.send_signal(sent)
                    self.assertEqual(len(documents((first + child.stdout.read()).decode())), 1000)
                child.stdout.close()
                said = child.stderr.read().decode()
            self.assertEqual(child.returncode, -sent if sent else 4)
            self.assertIn("after 1000 of 1001 numbers, up to line 1000; failed: 0;", said)
            (action,) = re.findall(r"(?m)^to undo it: .* (\w+)$", said)
        self.assertIn("undone: 1000;", self.by("undo", action).stdout)

    def test_a_failure_of_a_whole_part_ends_the_list_and_names_its_lines(self):
        """The command waits for us to read the results of its first part."""
        numbers = self.free(2100)
        path = pathlib.Path(fixture.scratch(), "list")
        path.write_text("\n".join(numbers))
        command = self.command("allocate", "--list", path, "--json", key="a2")
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        with subprocess.Popen(command, bufsize=0, **pipes) as child:
            first = child.stdout.read(1)
            self.registrar.ctl("key", "revoke", "a2")
            rest, said = child.communicate(timeout=fixture.PATIENCE)
        self.assertEqual(child.returncode, 1)
        results = documents((first + rest).decode())
        self.assertSame(["numbers" in one for one in results], [True] * 1000 + [False] * 1000)
        self.assertIn(f"not done: {' '.join(numbers[1000:2000])}\n", said.decode())
        self.assertIn(b"1000 of 2100 numbers failed; not tried: 100; done: 1000\n", said)
