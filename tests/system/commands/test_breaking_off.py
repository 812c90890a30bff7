"""After a lost answer or a signal, e164ctl says what is done, what is not and what is unknown, and
how to undo it. It exits with 4 if a change may have been made, and not otherwise."""

import http.client
import json
import pathlib
import re
import shlex
import signal
import socket
import subprocess

from commands import test_long_lists
from fixtures import api, fixture
from fixtures.lossy import Lossy
from fixtures.terminal import Terminal

MAYBE = "the change may have been made"
SIGNALS = signal.SIGINT, signal.SIGTERM, signal.SIGHUP


def without_result(text):
    return text[: text.rindex(b"\n", 0, -1) + 1]


def default_signals():
    for one in SIGNALS:
        signal.signal(one, signal.SIG_DFL)


class Registry(test_long_lists.Registry):
    @property
    def boss(self):
        return pathlib.Path(self.registrar.state, "authority.key")

    def lossy(self, request, **how):
        return Lossy(self, self.registrar.http_port, request, **how)

    def command(self, server, *words, key=None):
        where = "--server", server, "--key", key or self.keys["a"]
        return [fixture.program("e164ctl"), *map(str, where + words)]

    def through(self, server, *words, expect=4, key=None, **how):
        return fixture.run(self.command(server, *words, key=key), expect=expect, **how).stderr

    def file(self, *lines):
        path = pathlib.Path(fixture.scratch(), "numbers.csv")
        path.write_text("\n".join(lines) + "\n")
        return path

    def renaming(self, numbers):
        return self.file("number,cnam", *(f"{one},NEW" for one in numbers))

    def undo(self, said, numbers):
        """The printed undo brings the old names back."""
        (action,) = re.findall(r"(?m)^to undo it: .* undo (\w+)\s*$", said)
        self.assertEqual(set(self.names(numbers)), {"NEW"})
        self.by("undo", action)
        self.assertEqual(set(self.names(numbers)), {"OLD"})


class LostAnswers(Registry):
    def test_every_kind_of_change_exits_with_4(self):
        mine, sheet = self.held(1)[0], self.renaming(self.held(1))
        for request, *words in (
            ("POST /v1/numbers", "allocate", *self.free(1), "--ocn", "A"),
            ("PATCH /v1/numbers", "set", mine, "cnam=NEW"),
            ("POST /v1/undo", "undo", mine),
            ("POST /v1/port-codes", "port-code", mine, "--for", "B"),
            ("DELETE /v1/port-codes", "port-code", mine, "--cancel"),
            ("POST /v1/imports", "import", sheet, "--ocn", "A"),
            ("POST /v1/pins", "pins", "void"),
            ("PATCH /v1/pools", "pool", "open", "+1202"),
            ("POST /v1/carriers", "carrier", "add", "C"),
            ("POST /v1/keys", "key", "add", "lost", "--role", "reader"),
            ("DELETE /v1/keys", "key", "revoke", "lost"),
        ):
            with self.subTest(words):
                said = self.through(self.lossy(request).url, *words, key=self.boss)
                self.assertIn(MAYBE, said)
                for check in re.findall(r"(?m)^to check.*?: e164ctl (.*)", said):
                    fixture.run([fixture.program("e164ctl"), *shlex.split(check)])

    def test_the_printed_check_leads_to_the_undo(self):
        numbers = self.held(1)
        said = self.through(self.lossy("PATCH").url, "set", *numbers, "cnam=NEW")
        self.assertIn(f"  unknown: {numbers[0]}\n", said)
        (check,) = re.findall(r"(?m)^to check.*?: e164ctl (.*)", said)
        events = fixture.run([fixture.program("e164ctl"), *shlex.split(check), "--json"]).stdout
        self.by("undo", json.loads(events.splitlines()[-1])["action_id"])
        self.assertEqual(self.names(numbers), ["OLD"])

    def test_a_proxys_error_and_half_an_answer_are_no_refusals(self):
        words = "set", *self.held(1), "cnam=NEW"
        for how in {"status": 500}, {"cut": lambda text: text[:9]}:
            self.assertIn(MAYBE, self.through(self.lossy("PATCH", **how).url, *words))

    def test_what_cannot_have_changed_anything_does_not_exit_with_4(self):
        words = "set", *self.held(1), "cnam=NEW"
        for server, more, code in (
            (self.lossy("PATCH").url, ["--dry-run"], 1),
            (self.lossy("POST /v1/parse").url, ["--list", self.file(*self.held(1))], 1),
            (f"{fixture.LOOPBACK}:{fixture.free_port()}", [], 3),
        ):
            self.assertNotIn(MAYBE, self.through(server, *words, *more, expect=code))
        self.assertEqual(self.names(words[1:2]), ["OLD"])
        nobody = f"{fixture.LOOPBACK}:{fixture.free_port()}"
        self.assertNotIn(MAYBE, self.through(nobody, "carrier", "set", "A", "name=A", expect=3))

    def test_a_repeat_at_another_server_settles_it(self):
        servers = f"{self.lossy('POST /v1/numbers').url},{self.registrar.url}"
        words = "allocate", "+1201998", "--count", 2, "assignee=Once"
        self.assertNotIn(MAYBE, self.through(servers, *words, expect=0))
        listed = self.clients["a"].get("/v1/numbers?where=assignee=Once")
        self.assertEqual(len(listed["items"]), 2)

    def test_a_refused_repeat_does_not_settle_it(self):
        """The key has rotated itself, so its old secret is refused."""
        servers = f"{self.lossy('POST /v1/keys').url},{self.registrar.url}"
        said = self.through(servers, "key", "rotate", "a2", key=self.keys["a2"])
        self.assertRegex(said, f"refused: .*; an earlier attempt: (?s:.*){MAYBE}")

    def test_an_answer_that_cannot_be_printed_is_lost_too(self):
        command = self.command(self.registrar.url, "allocate", "+1201997", "--count", 1)
        with open("/dev/full", "w") as full:
            done = subprocess.run(command, stdout=full, stderr=subprocess.PIPE, text=True)
        self.assertEqual(done.returncode, 4)
        self.assertIn("changes were made nevertheless", done.stderr)

    def test_a_list_tells_its_lines_apart(self):
        """A repeated number begins a new call."""
        a, b, c, d = self.held(4)
        path = self.file(a, b, b, c, c, d)
        said = self.through(self.lossy("PATCH", nth=2).url, "set", "--list", path, "cnam=NEW")
        self.assertIn(f"  unknown: {b} {c}\n", said)
        self.assertIn("up to line 4; failed: 0; not tried: 2; done: 2; unknown: 2\n", said)
        self.undo(said, [a, b, c])

    def test_parts_and_selections_tell_their_numbers_apart(self):
        self.by("allocate", "+12019960000..+12019962000", "assignee=Many")
        for words, *told in (
            (
                ["+12019960000..+12019962000"],
                "  done: +12019960000..+12019960999\n  unknown: +12019961000..+12019961999\n",
                "  not tried: +12019962000\n",
            ),
            (
                ["--where", "assignee=Many", "--max-affected", 2001, "--json"],
                "  unknown: +12019961000 +12019961001 ",
                "failed: 0; not tried: 1; done: 1000; unknown: 1000\n",
            ),
        ):
            said = self.through(self.lossy("PATCH", nth=2).url, "set", *words, f"note={len(words)}")
            for text in *told, "to undo it: ":
                self.assertIn(text, said)

    def test_an_import_without_a_result_says_how_far_it_got(self):
        for more in [], ["--json"]:
            numbers = self.held(2)
            proxy = self.lossy("POST /v1/imports", cut=without_result)
            said = self.through(proxy.url, "import", self.renaming(numbers), *more)
            self.assertIn("  done: 2 of 2 numbers\n  unknown: the others\n", said)
            self.undo(said, numbers)

    def test_an_undo_is_to_be_repeated_only_by_its_action_id(self):
        """A second undo of a number's last change would undo the first."""
        body = {"numbers": self.held(1), "cnam": "NEW"}
        action = self.clients["a"].ok("PATCH", "/v1/numbers", body)["action_id"]
        url = self.lossy("POST /v1/undo", cut=without_result).url
        self.assertIn("run the command again", self.through(url, "undo", action))
        self.assertNotIn("run the command again", self.through(url, "undo", *body["numbers"]))


class Signals(Registry):
    def start(self, server, *words, **how):
        child = subprocess.Popen(
            self.command(server, *words),
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            preexec_fn=default_signals,
            **how,
        )
        self.addCleanup(child.kill)
        return child

    def interrupt(self, proxy, sent, *words):
        child = self.start(proxy.url, *words)
        self.assertTrue(proxy.is_held.wait(fixture.PATIENCE))
        child.send_signal(sent)
        return child

    def end(self, child, code):
        said = child.communicate(timeout=fixture.PATIENCE)[1]
        self.assertEqual(child.returncode, code, said)
        return said

    def test_an_import_stops_and_prints_its_undo(self):
        for sent in SIGNALS:
            numbers = self.held(1)
            proxy = self.lossy("POST /v1/imports", holds=True, cut=without_result)
            said = self.end(self.interrupt(proxy, sent, "import", self.renaming(numbers)), 4)
            self.assertIn("the work was interrupted", said)
            self.undo(said, numbers)

    def test_an_undo_stops_its_import_first(self):
        """The registrar notices a hang-up only later, and this client does not even leave."""
        self.registrar.ctl("allocate", "+1201999*", "--ocn", "A")
        rows = "".join(f"+1201999{n:04},A,NEW\n" for n in range(10000))
        key = self.keys["a"].read_text()
        stream = http.client.HTTPConnection(fixture.LOOPBACK, self.registrar.http_port)
        self.addCleanup(stream.close)
        headers = {"Authorization": api.basic(key), "Content-Type": "text/csv"}
        stream.request("POST", "/v1/imports", "number,ocn,cnam\n" + rows, headers)
        lines = map(json.loads, stream.getresponse())
        action = next(line["action_id"] for line in lines if "action_id" in line)
        fixture.until("a first row", lambda: self.names(["+12019990000"]) == ["NEW"], pause=0)
        undo = "POST", "/v1/undo", {"action_id": action}
        first = self.clients["a"].ok(*undo)[-1]
        for line in lines:  # A fast import may have ended by itself.
            if line["type"] == "error":
                self.assertEqual(line["detail"], "an undo of this import has stopped it")
        second = self.clients["a"].ok(*undo)[-1]
        self.assertTrue(first["ok"] and first["changed"] > 0, first)
        self.assertEqual(second["changed"], 0)

    def test_ctrl_c_also_stops_the_shells_loop(self):
        numbers = self.held(1)
        proxy = self.lossy("POST /v1/imports", holds=True, cut=without_result)
        terminal = Terminal(self, self.command(proxy.url, "import", self.renaming(numbers)))
        self.assertTrue(proxy.is_held.wait(fixture.PATIENCE))
        terminal.type("\x03")
        code, said = terminal.end()
        self.assertEqual(code, -signal.SIGINT)
        self.undo(said, numbers)

    def test_the_call_in_flight_may_finish(self):
        numbers = self.held(1)
        proxy = self.lossy("PATCH", holds=True)
        child = self.interrupt(proxy, signal.SIGHUP, "set", *numbers, "cnam=NEW")
        proxy.is_released.set()
        said = self.end(child, -signal.SIGHUP)
        self.assertIn("the change was made nevertheless", said)
        self.undo(said, numbers)

    def test_a_call_that_does_not_finish_is_unknown(self):
        proxy = self.lossy("PATCH", holds=True)
        child = self.interrupt(proxy, signal.SIGTERM, "carrier", "set", "A", "name=Held")
        self.assertIn(MAYBE, self.end(child, 4))

    def test_nothing_is_changed_before_the_list_is_read(self):
        proxy = self.lossy("POST /v1/parse", holds=True)
        words = "set", "--list", self.file(*self.held(1)), "cnam=NEW"
        said = self.end(self.interrupt(proxy, signal.SIGTERM, *words), -signal.SIGTERM)
        self.assertIn("nothing was changed", said)

    def test_nothing_is_changed_before_the_file_is_uploaded(self):
        """The file is larger than the buffers of a connection that nobody reads."""
        with socket.create_server((fixture.LOOPBACK, 0)) as deaf:
            deaf.settimeout(fixture.PATIENCE)
            path = self.file("number,cnam", "+12015550100,NEW\n" * 2_000_000)
            child = self.start(f"{fixture.LOOPBACK}:{deaf.getsockname()[1]}", "import", path)
            with deaf.accept()[0] as connection:
                connection.recv(1)
                child.send_signal(signal.SIGTERM)
                self.assertIn("nothing was changed", self.end(child, -signal.SIGTERM))

    def test_ctrl_c_ends_a_question(self):
        self.held(1, "b")
        sheet = self.renaming(self.held(1, "b"))
        words = "import", "--sheet", sheet, "--ocn", "B"
        terminal = Terminal(self, self.command(self.registrar.url, *words, key=self.boss))
        terminal.sees("[y/N]")
        terminal.type("\x03")
        code, said = terminal.end()
        self.assertEqual(code, -signal.SIGINT)
        self.assertIn("interrupted: nothing was changed", said)
