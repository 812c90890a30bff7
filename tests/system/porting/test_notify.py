"""e164-notify: who hears of what, and that no recipient delays another."""

import collections
import email
import email.policy
import hmac
import http.server
import json
import os
import pathlib
import random
import signal
import socket
import socketserver
import sys
import threading
import time
import unittest
import urllib.request
from unittest import mock

from fixtures import api, fixture, update_fixture
from http_api.test_events import Events, in_days, name

NOTIFY = os.path.join(fixture.Options.top, "src/e164-notify/e164-notify")
sys.path.append(os.path.dirname(NOTIFY))
from e164_notify import failures, feeds, notice, outbox, process, queues, texts


class Server(socketserver.ThreadingTCPServer):
    daemon_threads = True
    # All senders connect at once. If the backlog overflows, Linux may forget a
    # connection whose client already waits for the SMTP greeting.
    request_queue_size = socket.SOMAXCONN


class Smtp(socketserver.StreamRequestHandler):
    def handle(self):
        self.wfile.write(b"220 hello\r\n")
        for line in self.rfile:
            code = 250
            if line.lower().startswith(b"rcpt"):
                to = line.decode().split("<")[1].split(">")[0]
                code = self.server.test.verdict(to, 250)
            elif line.lower().startswith(b"data"):
                self.wfile.write(b"354 go on\r\n")
                data = b"".join(iter(self.rfile.readline, b".\r\n"))
                self.server.test.got[to].append(
                    email.message_from_bytes(data, policy=email.policy.default)
                )
            self.wfile.write(b"%d so\r\n" % code)


class Gateway(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        if len(body) < int(self.headers["Content-Length"]):
            return  # the client was killed
        to = json.loads(body)["to"] if self.path == "/sms" else self.path
        status = self.server.test.verdict(to, 200)
        if status == 200:
            self.server.test.got[to].append((self.headers, body))
        self.send_response_only(status)
        self.end_headers()


class Turns(unittest.TestCase):
    """The order of delivery with one thread. Carrier 5678 causes a flood about
    its own numbers, and then orders a number of 1510."""

    WARNING = {
        "id": "warning",
        "type": "port-pending",
        "number": "+1",
        "from": "1510",
        "to": "5678",
        "port": "last",
    }

    def sent(self, notices, refused=()):
        """The ids of the events, as they are tried. notices: address and event."""

        def send(one, _):
            sent.append(one.content["event"])
            if one.address in refused:
                raise failures.Refused("no")

        sent, stored = [], queues.Queues(":memory:")
        self.addCleanup(stored.db.close)
        box = outbox.Outbox(stored, mock.Mock(send=send))
        clock = mock.Mock(time=lambda: 1e9, monotonic=time.monotonic)
        with mock.patch.multiple(outbox, SENDERS_MAX=1, log=lambda _: None, time=clock):
            box.add(
                "subscribers",
                [notice.Notice("mail", to, {"event": one["id"]}, [one]) for to, one in notices],
                "1-0",
                [event for _, event in notices],
            )
            process.start(box.dispatch)
            box.drain()
            box.stop()
        return sent

    def flood(self, addresses):
        return [
            (
                address,
                {
                    "id": f"flood {i}",
                    "type": "pin-set",
                    "number": f"+2{i}",
                    "carrier": "5678",
                    "time": "",
                },
            )
            for i, address in enumerate(addresses)
        ]

    def test_a_flood_delays_a_warning_by_one_notice(self):
        for addresses in "abcdefgh", ["al"] * 8, ["jo"] * 8:
            for refused in (), addresses:
                with self.subTest(addresses=addresses, refused=refused):
                    sent = self.sent([*self.flood(addresses), ("jo", self.WARNING)], refused)
                    self.assertEqual((sent.index("warning"), len(sent)), (1, 9))

    def test_dropped_notices_of_ended_orders_cost_no_turns(self):
        ended = [
            ("jo", {**self.WARNING, "id": i, "port": i, "type": "port-canceled"}) for i in range(30)
        ]
        sent = self.sent([*self.flood(["jo"] * 30), *ended, ("jo", self.WARNING)])
        self.assertEqual(sent.index("warning"), 2 * 6 + 1)

    def test_news_of_one_number_stays_in_order(self):
        sent = self.sent([*self.flood(["jo"] * 8), ("jo", {**self.WARNING, "number": "+27"})])
        self.assertEqual(sent[:4], ["flood 0", "flood 7", "flood 1", "warning"])


class Notifier(Events):
    """A registry, and stand-ins for a relay, a gateway and webhooks."""

    HANG = object()

    def setUp(self):
        self.dir = pathlib.Path(fixture.scratch())
        (self.dir / "secret").write_text("sesame\n")
        self.since = self.slot()
        self.got = collections.defaultdict(list)
        self.attempts = collections.Counter()
        self.verdicts = {}
        self.over = threading.Event()
        self.addCleanup(self.over.set)
        self.smtp, self.url = self.serve(Smtp), "http://" + self.serve(Gateway)
        self.addCleanup(self.validate_webhooks)

    def validate_webhooks(self):
        for path in [to for to in list(self.got) if to.startswith("/")]:
            for headers, body in self.got[path]:
                api.validate_webhook(headers, body)

    def serve(self, handler):
        server = Server((fixture.LOOPBACK, 0), handler)
        server.test = self
        server.handle_error = lambda *_: None  # the client was killed
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return "{}:{}".format(*server.server_address)

    def verdict(self, to, usual):
        self.attempts[to] += 1
        if self.verdicts.get(to) is self.HANG:
            self.over.wait()
            raise OSError
        return self.verdicts.get(to, usual)

    sms_rate = "--sms-rate", "1000"

    def command(self, *words):
        source = (
            () if "--server" in words else ("--socket", f"{self.registrar.directory}/control.sock")
        )
        return [
            "env",
            NOTIFY,
            *source,
            "--state",
            str(self.dir),
            "--since",
            str(self.since),
            "--mail-from",
            "r@example.net",
            "--smtp",
            self.smtp,
            "--sms-url",
            f"{self.url}/sms",
            "--sms-allow",
            "+1",
            *self.sms_rate,
            *words,
        ]

    def hook(self, path):
        return "--webhook", self.url + path, str(self.dir / "secret")

    def start(self, *words):
        child = fixture.spawn(self.command(*words), self.dir / "log")
        self.addCleanup(fixture.stop, child)
        return child

    def subjects(self, to):
        return [mail["Subject"] for mail in self.got[to]]


@fixture.slow
class Notify(Notifier):
    def test_previous_contact_hears_of_a_port(self):
        """A thief changes the contact first. The old one hears of it all,
        however late the notifier is. Carriers get no contact, and the
        subscriber before gets nothing."""
        self.change(
            None,
            ("1510._ocn", "name=First"),
            ("1510._ocn", "contact=+12015550100"),
            ("5678._ocn", "name=Next"),
        )
        number = self.allocate(contact=["before@example.net"])
        self.change("1510", (name(number[1:]), "status=released"))
        self.change(
            "1510",
            (name(number[1:]), "ocn=1510"),
            (name(number[1:], "w"), "contact=jo@example.net"),
        )
        self.since = self.slot()
        self.code(number)
        self.patch(number, contact=["thief@example.net"])
        self.port(number, contact=["next@example.net"])
        self.patch(number, "5678", contact=["later@example.net"])
        fixture.run(self.command("--once", "--carrier", "1510=noc@example.org"))
        self.assertEqual(
            self.subjects("jo@example.net"),
            [
                f"A move of your number {number} was requested",
                f"New contact for your number {number}",
                f"The number {number} has moved",
            ],
        )
        self.assertNotRegex(self.got["jo@example.net"][-1].get_content(), "Next|5678")
        self.assertRegex(
            " ".join(self.got["thief@example.net"][-1].get_content().split()),
            r"to Next \(carrier 5678\) on \d+ \w+ 2.* call First .* now: \+12015550100",
        )
        self.assertEqual(self.subjects("before@example.net"), [])
        self.assertNotIn("moved", str(self.subjects("later@example.net")))
        (text,) = (mail.get_content() for mail in self.got["noc@example.org"])
        self.assertIn(f"{number} was ported from First (carrier 1510) to Next", text)
        self.assertNotRegex(text, "@|admin.5678")

    def test_a_warning_outlives_the_release_and_spares_the_next_subscriber(self):
        number = self.allocate(contact=["jo@example.net"])
        self.patch(number, contact=["thief@example.net"])
        self.order([number])
        self.step("5678", number, "cancel")
        self.change("1510", (name(number[1:]), "status=released"))
        self.change(
            "1510",
            (name(number[1:]), "ocn=1510"),
            (name(number[1:], "w"), "contact=next@example.net"),
        )
        fixture.run(self.command("--once"))
        self.assertIn("was ordered", str(self.subjects("jo@example.net")))
        self.assertEqual(self.subjects("next@example.net"), [])

    def test_ports_without_contacts_are_not_read_for_subscribers(self):
        numbers = [self.allocate(), self.allocate(contact=["jo@example.net"]), self.allocate()]
        self.client(None).ok(
            "POST", "/v1/ports", {"numbers": numbers, "from": "1510", "to": "5678"}
        )
        path = f"/v1/events?notices=true&cursor={self.since + 1}-0"
        self.assertEqual(
            [one["number"] for one in api.operator(self.registrar).get(path)["items"]], numbers[1:2]
        )
        self.assertEqual(self.client("5678").refusal("GET", path)[0], 403)

    def test_a_relabeling_is_reported_only_to_carriers(self):
        number = self.allocate(contact=["stays@example.net"])
        self.since = self.slot()
        self.registrar.ctl(
            "import",
            "-",
            "--format",
            "csv",
            "--relabel",
            input=f"number,from,ocn\n{number},1510,5678\n",
        )
        fixture.run(self.command("--once", "--carrier", "5678=noc@example.org"))
        self.assertEqual(self.subjects("stays@example.net"), [])
        self.assertIn(f"{number} was relabeled from", self.got["noc@example.org"][0].get_content())

    def test_a_reversed_port_is_no_disconnection(self):
        self.registrar.ctl("allocate", "+1305555*", "--ocn", "1510")
        ported, assigned = "+13055550100", "+13055550101"
        body = {"numbers": [ported], "set": {"contact": ["victim@example.net"]}}
        order = self.client("5678").ok("POST", "/v1/ports", body)["id"]
        self.step("1510", ported, "approve")
        self.client("1510").ok("POST", "/v1/numbers", {"numbers": [assigned]})
        self.since = self.slot()
        self.registrar.ctl("undo", order)
        self.registrar.ctl("undo", assigned)
        events = self.client("1510").get("/v1/events?type=released")["items"][-2:]
        self.assertEqual([event.get("proof") for event in events], ["undo", None])
        fixture.run(self.command("--once", "--carrier", "5678=noc@example.org"))
        self.assertNotIn("given up", str(self.subjects("victim@example.net")))
        self.assertIn(f"{ported} was ported from", self.got["noc@example.org"][0].get_content())

    def test_order_says_how_to_cancel(self):
        """Also to a contact that was just replaced. No daily limit hides an
        order."""
        number = self.allocate(contact=["jo@example.net"])
        self.patch(number, contact=["thief@example.net"])
        for _ in range(3):
            self.order([number], f"due={in_days(1)}")
            self.step("1510", number, "reject=other")
        self.order([number])
        self.step("1510", number, "approve")
        fixture.run(
            self.command(
                "--once", "--console", "https://example.org/", "--carrier", "5678=noc@example.org"
            )
        )
        self.assertEqual(
            [one.split()[-1] for one in self.subjects("jo@example.net")],
            [number, *["ordered"] * 4, "moved"],
        )
        self.assertIn("/#/cancel/", self.got["jo@example.net"][1].get_content())
        self.assertRegex(
            " ".join(self.got["thief@example.net"][1].get_content().split()),
            "open https://example.org/#/cancel/.{44} and cancel.* may move .* on .* 22:00 UTC",
        )
        self.assertRegex(
            self.got["noc@example.org"][0].get_content(),
            r"was rejected.\s+.*reason: other, due: .*, port: ",
        )

    def test_ended_orders_do_not_bury_a_warning(self):
        """The first warning stays, because one of its numbers is still ordered."""
        number, other = (self.allocate(contact=["jo@example.net"]) for _ in range(2))
        self.order([number, other])
        self.registrar.ctl("port", number, "--from", "1510", "--to", "5678", "--manual")
        self.step(None, number, "cancel")
        for _ in range(10):
            self.order([number])
            self.step("5678", number, "cancel")
        self.order([number])
        fixture.run(self.command("--once"))
        self.assertEqual(
            [one.split()[-1] for one in self.subjects("jo@example.net")],
            ["more)", *[number, "canceled"] * 3, number],
        )

    def test_a_first_contact_hears_only_of_an_open_order(self):
        quiet, ordered = self.allocate(), self.allocate()
        self.order([ordered])
        for number in quiet, ordered:
            self.patch(number, contact=["jo@example.net"])
        fixture.run(self.command("--once"))
        (mail,) = self.got["jo@example.net"]
        self.assertRegex(mail.get_content(), rf"(?s)\{ordered}.*ordered")

    def test_a_notice_has_no_free_text_of_a_carrier(self):
        self.change("1510", ("1510._ocn", "contact=https://keep.example/pin"))
        self.order([self.allocate(contact=["jo@example.net"])])
        fixture.run(self.command("--once"))
        self.assertNotIn("keep.example", self.got["jo@example.net"][0].get_content())

    def test_translations_are_complete_and_have_the_link(self):
        read = texts.read_texts
        english = pathlib.Path(NOTIFY).with_name("notices-en.ini")
        self.order([self.allocate(contact=["jo@example.net"])])
        for language, verb in ("de", "Öffnen Sie"), ("fr", "ouvrez"):
            path = english.with_stem(f"notices-{language}")
            self.assertEqual(read(str(path)).keys(), read(str(english)).keys())
            self.dir = pathlib.Path(fixture.scratch())
            fixture.run(self.command("--once", "--texts", path, "--console", "https://a.example"))
            self.assertIn(
                f"{verb} https://a.example/#/cancel/",
                " ".join(self.got["jo@example.net"][-1].get_content().split()),
            )

    def test_edited_texts_are_checked_at_the_start(self):
        path = self.dir / "texts"
        command = self.command("--once", "--texts", path)
        for text, problem in (
            ("text = x", "expected an INI file"),
            ("[portd]\ntext = x", "[portd] text: unknown entry"),
            ("[ported]\ntext =", "expected one paragraph"),
            ("[ported]\ntext = {contacts}", "unknown placeholder {contacts}"),
            ("[ported]\ntext = {number", "a brace"),
            ("[port-pending]\ntext = {number}", "{cancel} is missing"),
            ("[phrases]\nmonths = May", "expected 12 names"),
        ):
            path.write_text(text)
            self.assertIn(problem, fixture.run(command, expect=1).stderr)
        path.write_text("[port-code-issued]\nsubject = 100%\n  {number}")
        number = self.allocate(contact=["jo@example.net"])
        self.code(number)
        fixture.run(command)
        self.assertEqual(self.subjects("jo@example.net"), [f"100% {number}"])

    def test_the_authoritys_order_offers_no_cancellation(self):
        number = self.allocate(contact=["jo@example.net"])
        self.registrar.ctl("port", number, "--from", "1510", "--to", "5678", "--manual")
        self.client("5678").refusal("POST", "/v1/ports", {"numbers": [number]})
        fixture.run(self.command("--once", "--carrier", "5678=noc@example.org"))
        self.assertNotIn("cancel", self.got["jo@example.net"][-1].get_content())
        self.assertIn("was refused", self.got["noc@example.org"][0].get_content())

    def test_other_contacts_do_not_bury_the_first(self):
        number = self.allocate(contact=["the.subscriber@example.net"])
        many = [f"{letter}@example.net" for letter in "abcdef"]
        self.patch(number, contact=[*many, "the.subscriber@example.net"])
        for i in range(6):  # more than the registry remembers
            last = [f"{i}{one}" for one in many]
            self.patch(number, contact=last)
        self.since = self.slot()
        self.order([number])
        fixture.run(self.command("--once"))
        for contact in "the.subscriber@example.net", *last:
            self.assertEqual(len(self.got[contact]), 1, contact)
        self.step("1510", number, "approve")
        self.assertNotIn("@", str(self.events("5678", f"number={number}")))

    def test_one_notice_for_an_order(self):
        """Also if its events span two pages."""
        numbers = [
            self.allocate(contact=["o'hara@Example.NET", "+1 201 555 0177"]) for _ in range(6)
        ]
        self.since = self.slot()
        others = [f"+12015940{i:03}" for i in range(997)]
        self.client("1510").ok("POST", "/v1/numbers", {"numbers": others})
        self.client(None).ok(
            "POST",
            "/v1/ports",
            {"numbers": others, "from": "1510", "to": "5678", "activation": "manual"},
        )
        self.order(numbers)
        fixture.run(self.command("--once"))
        (mail,) = self.got["o'hara@example.net"]
        for number in numbers:
            self.assertIn(number, mail.get_content())
        ((_, sms),) = self.got["+12015550177"]
        self.assertIn("and 2 more.", sms)

    def test_undelivered_notices_are_counted(self):
        """And a refused notice does not hold up the next."""
        number = self.allocate(contact=["jo@example.net", "+8821234567"])
        self.code(number)
        self.order([number])
        self.verdicts = {"jo@example.net": 554}
        fixture.run(self.command("--once"), expect=1)
        self.assertGreaterEqual(self.attempts["jo@example.net"], 2)
        self.step("1510", number, "reject=other")
        with socket.create_server((fixture.LOOPBACK, 0)) as free:
            address = "{}:{}".format(*free.getsockname())
        child = self.start("--metrics", address)
        fixture.until(
            "the event", lambda: "not sent" in (self.dir / "log").read_text(), child=child
        )
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(f"http://{address}/metrics") as answer:
            text = answer.read().decode()
        self.assertIn('e164_notify_queued{channel="mail"} 3\n', text)
        self.assertIn('{channel="sms",reason="no-channel"} 1\n', text)

    def test_one_feed_does_not_hide_that_the_other_is_stuck(self):
        options = mock.MagicMock(once=True, server=None, texts=None)
        registry = mock.Mock(get=lambda *_, **__: ({"next": "1-0", "more": False}, 0))
        with mock.patch("time.time", return_value=0):
            both = feeds.Feeds(options, registry, None)
        for feed, is_stuck in ("staff", True), ("subscribers", False):
            with mock.patch("sys.stderr"):
                both.follow(feed, "1-0")
            self.assertEqual(both.unread_seconds() > 900, is_stuck)

    def test_password_of_a_webhook(self):
        """It is sent, and neither logged nor stored."""
        self.allocate()
        hook = [one.replace("://", "://jo:tulip%2F@") for one in self.hook("/in")]
        self.verdicts = {"/in": 401}
        child = self.start(*hook)
        fixture.until("a failure", lambda: "HTTP 401" in (self.dir / "log").read_text())
        for path in self.dir.iterdir():
            self.assertNotIn(b"tulip", path.read_bytes())
        self.verdicts = {}
        fixture.until("the retry", lambda: self.got["/in"], child=child)
        self.assertEqual(self.got["/in"][0][0]["Authorization"], "Basic am86dHVsaXAv")

    def test_an_ocn_is_not_repeated_as_a_name(self):
        self.change(None, ("5678._ocn", "name=5678"))
        self.addCleanup(self.change, None, ("5678._ocn", "name=Next"))
        self.port(self.allocate(contact=["jo@example.net"]))
        fixture.run(self.command("--once"))
        self.assertRegex(self.subjects("jo@example.net")[-1], "has moved to carrier 5678$")

    def test_name_of_a_carrier_adds_no_header(self):
        self.change(None, ("5678._ocn", "name==?utf-8?q?=0D=0AX:_1?="))
        number = self.allocate(contact=["jo@example.net"])
        self.port(number)
        fixture.run(self.command("--once"))
        self.assertRegex(self.subjects("jo@example.net")[-1], "has moved to .*X:")

    def test_no_recipient_delays_another(self):
        """Refusals and other failures are retried, also after a
        restart, and nothing is sent twice."""
        self.verdicts = {
            "hangs@example.net": self.HANG,
            "+12015550001": self.HANG,
            "/hangs": self.HANG,
            "refused@example.net": 550,
            "+12015550002": 400,
            "later@example.net": 450,
            "+12015550003": 503,
        }
        failing = [one for one in self.verdicts if one[0] != "/"]
        good = ["jo@example.net", "+12015550004"]
        hooks = (*self.hook("/hangs"), *self.hook("/good"))
        child = self.start(*hooks)
        for contacts in failing[::2], failing[1::2], good:
            self.code(self.allocate(contact=contacts))
        fixture.until(
            "the notices",
            lambda: all(self.got[to] for to in good)
            and len(self.got["/good"]) == 6
            and all(self.attempts[to] for to in self.verdicts),
            child=child,
        )
        # the hanging ones have not timed out
        self.assertNotIn("timed out", (self.dir / "log").read_text())
        self.verdicts = {}
        self.over.set()
        fixture.stop(child)
        fixture.until(
            "the rest",
            lambda: fixture.run(self.command("--once", *hooks), expect=None).returncode == 0,
        )
        self.assertEqual(
            {to: len(got) for to, got in self.got.items() if got},
            {"/good": 6, "/hangs": 6, **{to: 1 for to in failing + good}},
        )

    def test_stops_whichever_thread_gets_the_signal(self):
        child = self.start()
        self.code(self.allocate(contact=["jo@example.net"]))
        fixture.until("the notice", lambda: self.got["jo@example.net"], child=child)
        # Linux signals the whole process, but prefers the thread that is named.
        _main, oldest, *_ = os.listdir(f"/proc/{child.pid}/task")
        os.kill(int(oldest), signal.SIGTERM)
        self.assertEqual(child.wait(fixture.PATIENCE), 0)

    def test_interrupted_single_run_fails(self):
        self.verdicts = {"jo@example.net": self.HANG}
        self.code(self.allocate(contact=["jo@example.net"]))
        child = self.start("--once")
        fixture.until("the attempt", lambda: self.attempts["jo@example.net"], child=child)
        self.assertEqual(fixture.stop(child), 1)

    def test_three_a_day(self):
        """Other messages do not hide a port."""
        number = self.allocate(contact=["+12015550199", "+8821234567"])
        for _ in range(5):
            self.code(number)
        self.port(number)
        fixture.run(self.command("--once"))
        self.assertEqual(list(self.got), ["+12015550199"])
        self.assertEqual(
            [json.loads(body)["text"].split()[1] for _, body in self.got["+12015550199"]],
            ["asked"] * 3 + ["number"],
        )

    def test_webhook_of_a_carrier_is_signed(self):
        number = self.allocate()
        self.change("5678", (name("12015950001"), "ocn=5678"))
        knot = f"{self.registrar.directory}/knot.key"
        with open(knot, "w") as out:
            print(update_fixture.Key.of_file(self.files["1510"]).for_dnsperf(), file=out)
        for key in knot, self.files["1510"]:  # the second run finds nothing new
            fixture.run(
                self.command(
                    "--once", "--server", self.registrar.url, "--key", key, *self.hook("/own")
                )
            )
        ((headers, body),) = self.got["/own"]
        now, mac = headers["E164-Signature"][2:].split(",v1=")
        (event,) = self.events("1510", f"number={number}")
        self.assertEqual((json.loads(body), headers["E164-Event"]), (event, event["id"]))
        self.assertEqual(mac, hmac.digest(b"sesame", f"{now}.{body}".encode(), "sha256").hex())

    def test_killed_at_work(self):
        """Each event comes, in order; only the last before a kill may come
        twice."""

        def got():
            return [json.loads(body)["number"] for _, body in self.got["/all"]]

        numbers, kills = [], 20 if fixture.Options.is_long else 4
        for i in range(kills):
            numbers += [f"+1201593{i:03}{k}" for k in range(10)]
            self.change("1510", *((name(n[1:]), "ocn=1510") for n in numbers[-10:]))
            before = len(self.got["/all"])
            child = self.start(*self.hook("/all"))
            while len(self.got["/all"]) == before:
                self.assertIsNone(child.poll())
                time.sleep(0.002)
            time.sleep(random.random() / 200)
            child.kill()
            child.wait()
        fixture.run(self.command("--once", *self.hook("/all")))
        self.assertEqual(list(dict.fromkeys(got())), numbers)
        self.assertLessEqual(len(got()), len(numbers) + kills)
