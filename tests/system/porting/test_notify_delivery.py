"""e164-notify against relays and gateways that are throttled, slow, down or picky."""

import collections
import email.utils
import itertools
import json
import re
import signal
import socket
import socketserver
import threading
import time
import unittest
import urllib.request
from unittest import mock

from fixtures import fixture, releases
from fixtures.postfix_fixture import Postfix
from porting.test_notify import NOTIFY, Gateway, Notifier

from e164_notify import failures, mail, notice, options, outbox, pace, queues, sms, texts, web

CONSOLE = "--console", "https://registry.example.net"


@fixture.slow
class Clock(unittest.TestCase):
    """The outbox on a simulated clock, where each attempt takes 10 ms."""

    def setUp(self):
        self.now, self.began = 1e9, 1e9
        self.tried, self.sent, self.turns = collections.Counter(), {}, []
        clock = mock.Mock(time=lambda: self.now, monotonic=lambda: self.now)
        for patch in (
            mock.patch.multiple(outbox, time=clock, log=mock.Mock(), start=self.defer),
            mock.patch.object(queues, "time", clock),
        ):
            self.enterContext(patch)
        pace.random.seed(1)
        self.queues = queues.Queues(":memory:")
        self.addCleanup(self.queues.db.close)
        self.box = outbox.Outbox(self.queues, mock.Mock(send=self.send))

    def defer(self, *call):
        self.turns.append(call)

    def send(self, one, _):
        self.tried[one.address] += 1
        self.answer(one.address)
        self.sent[one.address] = self.now - self.began

    def warn(self, addresses, to="5678", channel="sms", text="Hello"):
        event = {"type": "port-pending", "from": "1510", "to": to}
        notices = [
            notice.Notice(channel, one, {"event": one, "text": text}, [{**event, "number": one}])
            for one in map(str, addresses)
        ]
        self.box.add("subscribers", notices, "1-0")

    def run_for(self, seconds, step=0.01):
        end = self.now + seconds
        while self.now < end and not self.queues.is_empty():
            while any(map(self.box.start_turn, notice.CHANNELS)):
                pass
            self.now += step
            while self.turns:
                function, *arguments = self.turns.pop(0)
                function(*arguments)

    def limit(self, failure, burst=2):
        """Take two notices a second."""
        bucket = {"left": burst, "at": self.now}

        def answer(_):
            bucket["left"] = min(burst, bucket["left"] + 2 * (self.now - bucket["at"]))
            bucket["at"] = self.now
            if bucket["left"] < 1:
                raise failure
            bucket["left"] -= 1

        self.answer = answer

    def refuse(self, failure, addresses=None):
        def answer(address):
            if addresses is None or address in addresses:
                raise failure

        self.answer = answer

    def test_a_rate_limit_is_used_well(self):
        for failure, burst, seconds in (
            (failures.ChannelDown("429", 1), 2, 110),
            (failures.ChannelDown("421"), 1, 140),
            (failures.Deferred("452"), 2, 120),
        ):
            with self.subTest(failure):
                self.setUp()
                self.limit(failure, burst)
                self.warn(range(200))
                self.run_for(seconds)
                self.assertEqual(len(self.sent), 200)
                self.assertLess(self.tried.total(), 5 * 200)

    def test_a_rate_limit_starves_no_lane(self):
        self.limit(failures.ChannelDown("429", 1))
        for lane in range(3):
            self.warn(range(100 * lane, 100 * lane + 100), to=str(lane))
        self.run_for(60)
        by_lane = collections.Counter(int(address) // 100 for address in self.sent)
        self.assertGreater(min(by_lane[lane] for lane in range(3)), 25)

    def test_a_flood_at_a_rate_limit_starves_no_earlier_notice(self):
        self.limit(failures.ChannelDown("429"), burst=1)
        self.warn(range(20))
        self.warn(range(20, 1000))
        self.run_for(100)
        self.assertLessEqual(set(map(str, range(20))), set(self.sent))

    def test_a_warning_overtakes_a_flood_that_a_gateway_would_queue(self):
        self.box = outbox.Outbox(self.queues, self.box.channels, sms_rate=2)
        self.refuse(None, ())
        self.warn(range(300), to="flood", text="x" * 400)  # three segments
        self.warn([f"mail{i}" for i in range(50)], channel="mail")
        self.run_for(29)
        self.assertEqual(sum(map(str.isdigit, self.sent)), 20)
        self.assertLess(self.sent["mail49"], 1)
        self.warn(["warning"])
        self.run_for(4)
        self.assertIn("warning", self.sent)

    def test_refused_sms_do_not_use_up_the_rate(self):
        self.box = outbox.Outbox(self.queues, self.box.channels, sms_rate=1)
        self.refuse(failures.Refused("400"), set(map(str, range(50))))
        self.warn([*range(50), "good"], text="x" * 400)
        self.run_for(5)
        self.assertIn("good", self.sent)

    def test_retries_do_not_use_up_the_rate(self):
        self.box = outbox.Outbox(self.queues, self.box.channels, sms_rate=0.001)
        self.refuse(failures.Deferred("failed"), {"bad"})
        self.warn(["bad", *range(5)])
        self.run_for(30_000, 100)
        self.assertEqual(len(self.sent), 5)

    def test_a_channel_waits_as_long_as_it_is_asked(self):
        self.refuse(failures.ChannelDown("429", 120))
        self.warn(range(100))
        self.run_for(1)
        self.refuse(None, ())
        self.warn(["mail"], channel="mail")
        self.run_for(200, 0.1)
        self.assertLess(self.sent.pop("mail"), 2)
        self.assertEqual(len(self.sent), 100)
        self.assertGreater(min(self.sent.values()), 120)

    def test_an_outage_is_probed_gently_and_its_end_is_noticed(self):
        self.refuse(failures.ChannelDown("refused"))
        self.warn(range(300))
        self.run_for(5 * 3600, 1)
        self.assertLess(self.tried.total(), 5 * 3600 / 2)
        self.assertGreater(self.queues.backlog("sms").oldest_seconds, 3500)
        self.refuse(None, ())
        self.run_for(40)
        self.assertEqual(len(self.sent), 300)

    def test_recipients_that_look_like_an_outage_hardly_delay_the_others(self):
        odd = {f"odd{i}" for i in range(8)}
        for failure in failures.ChannelDown("500"), failures.Deferred("450"):
            for quiet_s in 40, 400, 4000:
                with self.subTest(failure, quiet_s=quiet_s):
                    self.setUp()
                    self.refuse(failure, odd)
                    self.warn(sorted(odd))
                    self.run_for(quiet_s, 0.5)
                    self.warn(range(5))
                    self.run_for(30)
                    self.assertEqual(len(self.sent), 5)

    def test_a_restart_retries_at_once(self):
        self.refuse(failures.Refused("554"))
        self.warn(range(5))
        self.run_for(4000, 1)
        self.refuse(None, ())
        self.box = outbox.Outbox(self.queues, self.box.channels)
        self.run_for(1)
        self.assertEqual(len(self.sent), 5)

    def test_dead_addresses_are_not_late(self):
        """They are given up after three days, and never look like a dead channel."""
        for failure in failures.Refused("550"), failures.Deferred("452"):
            with self.subTest(failure):
                self.setUp()
                self.refuse(failure, {"a", "b", "c"})
                self.warn("abc")
                self.run_for(1)
                self.assertEqual(self.queues.backlog("sms"), (3, 0, 3, 3))
                self.warn(["alive"])
                self.run_for(3600, 1)
                self.assertEqual(self.queues.backlog("sms"), (3, 0, 3, 0))
                self.run_for(3 * 86400, 600)
                self.assertEqual(self.box.dropped, {("sms", "refused"): 3})


class Replies(unittest.TestCase):
    def test_the_log_has_no_address_or_link(self):
        reply = failures.Refused(
            "550 5.1.1 <Jo@Example.net>\r\n\x1b+1 201 555 0177 in https://a.example/#/cancel/x "
            + "long " * 99
        )
        text = failures.describe(reply, "jo@example.net")
        self.assertRegex(text, r"^550 5\.1\.1 \.\.\. \+\.\.\. in \.\.\. long")
        self.assertEqual(len(text), 200)

    def test_retry_after_has_seconds_or_a_date(self):
        later = email.utils.formatdate(time.time() + 1000, usegmt=True)
        self.assertAlmostEqual(web.seconds_of(later), 1000, delta=fixture.PATIENCE)
        self.assertEqual([web.seconds_of(one) for one in ("7", "", "soon")], [7, None, None])

    def test_an_ipv6_address_has_brackets(self):
        self.assertEqual(options.host_option("[::1]:2525", 25), ("::1", 2525))
        self.assertEqual(options.host_option("[::1]", 25), ("::1", 25))
        self.assertRaisesRegex(Exception, r"such as .*\[::1\]", options.host_option, "::1:25")

    def test_the_supplied_texts_are_in_the_gsm_alphabet(self):
        for language in "de", "en", "fr":
            entries = texts.read_texts(str(texts.ENGLISH.with_stem(f"notices-{language}")))
            self.assertEqual(set("".join(entries.values())) - sms.GSM, set(), language)


class Script(socketserver.StreamRequestHandler):
    """A relay that answers each command as the test's `replies` say, or else with success."""

    def answer(self, step, usual):
        test = self.server.test
        test.steps.append(step)
        reply = test.replies.get(step, usual)
        reply = reply() if callable(reply) else reply
        self.wfile.write(f"{reply or usual}\r\n".encode())

    def handle(self):
        self.answer("connect", "220 hello")
        for line in self.rfile:
            verb = line.split()[0].decode().lower()
            self.server.test.lines.append(line.decode().strip())
            self.answer(verb, "354 go on" if verb == "data" else "250 ok")
            if verb == "data" and b".\r\n" in self.rfile:
                self.answer("dot", "250 queued")


@fixture.slow
class Delivery(Notifier):
    def script(self, **replies):
        self.replies, self.steps, self.lines = replies, [], []
        self.smtp = self.serve(Script)

    def send_mail(self):
        content = {"event": "1-0", "subject": "s", "text": "t"}
        relay = options.host_option(self.smtp)
        mail.send(relay, "r@example.net", "jo@example.net", content, lambda: None)

    def warn(self, contacts):
        """Order a new number for each contact."""
        numbers = [f"+1201592{next(self.count):04}" for _ in contacts]
        rows = "".join(f"{number},1510,{one}\n" for number, one in zip(numbers, contacts))
        self.registrar.ctl("import", "-", "--format", "csv", input="number,ocn,contact\n" + rows)
        self.client("5678").ok("POST", "/v1/ports", {"numbers": numbers})

    def traces(self, pattern):
        files = self.dir.glob("notify.db*")
        return {found for path in files for found in re.findall(pattern, path.read_bytes())}

    def test_a_reply_concerns_the_recipient_only_after_rcpt(self):
        down, deferred, refused = failures.ChannelDown, failures.Deferred, failures.Refused
        for step, code, failure in (
            ("connect", 421, down),
            ("connect", 554, down),
            ("mail", 450, down),
            ("mail", 553, down),
            ("rcpt", 421, down),
            ("rcpt", 452, deferred),
            ("rcpt", 550, refused),
            ("dot", 421, down),
            ("dot", 451, deferred),
            ("dot", 554, refused),
        ):
            with self.subTest(step=step, code=code):
                self.script(**{step: f"{code} why"})
                self.assertRaisesRegex(failure, f"SMTP {code} why", self.send_mail)
                if code != 421:
                    fixture.until("QUIT", lambda: "quit" in self.steps)

    def test_it_waits_as_long_as_rfc_5321_asks(self):
        waits, read = [], mail.Session.getreply

        def getreply(session):
            waits.append(session.sock.gettimeout())
            return read(session)

        self.script()
        with mock.patch.object(mail.Session, "getreply", getreply):
            self.send_mail()
        waits = dict(zip(self.steps, waits))
        self.assertGreaterEqual(min(waits[one] for one in ("connect", "mail", "rcpt", "data")), 300)
        self.assertGreaterEqual(waits["dot"], 600)

    def test_it_introduces_itself(self):
        self.script()
        with mock.patch.multiple(socket, gethostname=lambda: "localhost", getfqdn=lambda: "short"):
            self.send_mail()
        self.assertRegex(self.lines[0], r"^ehlo \[[0-9.]+\]$")
        self.warn(["+12015550177"])
        fixture.run(self.command("--once"))
        self.assertRegex(self.got["+12015550177"][0][0]["User-Agent"], "^e164-notify/")

    def test_a_stop_waits_for_the_relays_last_reply(self):
        confirm = threading.Event()
        self.addCleanup(confirm.set)
        self.script(dot=lambda: confirm.wait() and None)
        self.warn(["jo@example.net"])
        child = self.start()
        fixture.until("the message", lambda: "dot" in self.steps, child=child)
        self.warn(["+12015550177"])
        fixture.until("the SMS", lambda: self.got["+12015550177"], child=child)
        child.send_signal(signal.SIGTERM)
        fixture.until("a wait", lambda: "waiting" in (self.dir / "log").read_text(), child=child)
        confirm.set()
        self.assertEqual(child.wait(fixture.PATIENCE), 0)
        fixture.run(self.command("--once"))
        self.assertEqual(self.steps.count("dot"), 1)

    def test_a_throttled_gateway_gets_each_notice_once(self):
        def answer(handler):
            times.append(time.monotonic())
            if len(times) > 1:
                return Gateway.do_POST(handler)
            handler.rfile.read(int(handler.headers["Content-Length"]))
            handler.wfile.write(b"HTTP/1.0 429 No\r\nRetry-After: 1\r\n\r\nslow, +12015550177")

        times = []
        self.url = "http://" + self.serve(type("Limited", (Gateway,), {"do_POST": answer}))
        self.warn(["+12015550177"])
        done = fixture.run(self.command("--once"))
        self.assertIn("sms is paused: HTTP 429 slow, ...;", done.stderr)
        self.assertEqual((len(times), len(self.got["+12015550177"])), (2, 1))
        self.assertGreaterEqual(times[1] - times[0], 1)

    def test_the_rate_holds_back_sms_but_no_dry_run(self):
        self.sms_rate = "--sms-rate", "0.001"
        contacts = ["+12015550177", "+12015550178"]
        self.warn([*contacts, "jo@example.net"])
        shown = fixture.run(self.command("--once", "--dry-run")).stdout
        self.assertEqual(shown.count("To: +1"), 2)
        child = self.start()
        fixture.until("the mail", lambda: self.got["jo@example.net"], child=child)
        fixture.until("an SMS", lambda: any(self.got[one] for one in contacts), child=child)
        fixture.stop(child)
        self.assertEqual(sum(len(self.got[one]) for one in contacts), 1)

    def test_delivered_addresses_leave_the_disk(self):
        """They do so while the program runs, and beside a notice that still waits."""
        count = (
            300 if fixture.Options.is_long else 60
        )  # their notices fill many pages of the database
        contacts = [f"gone{i}@example.net" for i in range(count)]
        self.verdicts = {"stays@example.net": 550}
        self.warn([*contacts, "stays@example.net"])
        child = self.start(*CONSOLE)
        fixture.until("the mail", lambda: all(self.got[one] for one in contacts), child=child)
        fixture.until("no trace", lambda: not self.traces(rb"gone\d+@"), 20, child=child)
        self.assertEqual(len(self.traces(rb"#/cancel/[-\w]{44}")), 1)

    def test_metrics_on_ipv6_tell_a_dead_address(self):
        self.verdicts = {"+12015550177": 400}
        self.warn(["+12015550177"])
        try:
            with socket.create_server(("::1", 0), family=socket.AF_INET6) as free:
                address = f"[::1]:{free.getsockname()[1]}"
        except OSError:
            self.skipTest("no IPv6 on loopback")
        child = self.start("--metrics", address)
        fixture.until("a retry", lambda: self.attempts["+12015550177"] > 1, child=child)
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(f"http://{address}/metrics") as answer:
            found = dict(
                re.findall(r'notify_([oqr]\w+){channel="sms"} (\d+)', answer.read().decode())
            )
        self.assertEqual(
            found, {"queued": "1", "oldest_seconds": "0", "refused": "1", "refused_in_a_row": "1"}
        )

    def test_mistakes_in_options_are_named_and_store_nothing(self):
        (self.dir / "empty").write_text("\nsesame\n")
        for words, problem in (
            (("--console", "registry.example.net"), "--console, .* https URL"),
            (("--sms-token-file", self.dir / "empty"), "empty: expected a secret"),
        ):
            self.assertRegex(fixture.run(self.command(*words), expect=None).stderr, problem)
        self.warn(["+12015550177"])
        right, self.since = self.since, 99999
        self.assertIn("--since 99999", fixture.run(self.command("--once"), expect=1).stderr)
        self.since = right
        fixture.run(self.command("--once"))
        self.assertEqual(len(self.got["+12015550177"]), 1)
        self.assertIn("--since is ignored", fixture.run(self.command("--once")).stderr)
        (self.dir / "notify.db").write_text("no database" * 99)
        self.assertIn("notify.db: file is not", fixture.run(self.command(), expect=1).stderr)

    def test_the_link_ends_within_the_first_sms(self):
        number = self.allocate(contact=["+12015550177"])
        self.patch(number, contact=["+12015550178"])
        self.order([number], "activation=manual")
        self.step("1510", number, "approve")
        for language in "de", "en", "fr":
            path = texts.ENGLISH.with_stem(f"notices-{language}")
            shown = fixture.run(self.command("--once", "--dry-run", "--texts", path, *CONSOLE))
            links = list(re.finditer(r"(?m)^.*#/cancel/\S+", shown.stdout))
            self.assertEqual(len(links), 4)
            self.assertLessEqual(max(len(link[0]) for link in links), 153, shown.stdout)

    def test_only_a_consent_period_moves_a_number_by_itself(self):
        self.warn(["+12015550177"])
        self.change(None, ("1201._pool", "consent-hours=24"))
        self.addCleanup(self.registrar.ctl, "pool", "open", "+1201", "--consent-hours", "none")
        self.warn(["+12015550177"])
        fixture.run(self.command("--once"))
        self.assertEqual(
            [json.loads(body)["text"].rpartition(", ")[2] for _, body in self.got["+12015550177"]],
            ["if your phone company agrees.", "even if you do nothing."],
        )

    @unittest.skipUnless(fixture.Options.is_long, "only with --long")
    def test_the_last_release_and_this_one_open_each_others_state(self):
        self.sms_rate = ()  # 1.3.0 does not have the option
        last = f"{releases.last_build()}/../source/src/e164-notify/e164-notify"
        for i, (writer, reader) in enumerate([(last, NOTIFY), (NOTIFY, last)]):
            waiting = {f"a{i}@example.net": 550, f"b{i}@example.net": 450, f"+1201555017{i}": 503}
            self.warn(list(waiting))
            self.verdicts = {**waiting, f"/{i}": 500}
            words = self.command("--once", *self.hook(f"/{i}"))[2:]
            fixture.run([writer, *words], expect=1)
            self.verdicts = {}
            fixture.until("all", lambda: fixture.run([reader, *words], expect=None).returncode == 0)
            self.assertEqual([len(self.got[one]) for one in waiting], [1, 1, 1])
            types = [json.loads(body)["type"] for _, body in self.got[f"/{i}"]]
            self.assertEqual(types.count("port-pending"), 3)

    def test_many_warnings_pass_a_troubled_postfix(self):
        """The relay is restarted, throttled and slow in turn. A proxy notes the mail whose
        confirmation a restart has cut off. Postfix accepts mail faster than it delivers it, so
        the proxy also holds most of the mail back until the relay is throttled."""

        def proxy(handler):
            recipient, awaited = None, False
            try:
                with socket.create_connection((fixture.LOOPBACK, relay.port)) as upstream:
                    replies = upstream.makefile("rb")
                    for reply in replies:
                        if awaited:
                            time.sleep(delay_s)
                        awaited = False
                        handler.wfile.write(reply)
                        if reply[3:4] == b"-":
                            continue
                        line = handler.rfile.readline()
                        if line.startswith(b"rcpt"):
                            recipient = re.search("<(.*)>", line.decode())[1]
                            if next(n_offered) >= 0.3 * count:
                                is_throttled.wait(fixture.PATIENCE)
                        if reply.startswith(b"354"):
                            line += b"".join(iter(handler.rfile.readline, b".\r\n")) + b".\r\n"
                            awaited = True
                        upstream.sendall(line or b"quit\r\n")
            finally:
                unconfirmed[recipient] += awaited

        # Even a busy machine must reach the limit. It is lifted below, or the rest would take long.
        count, per_second = (1000, 30) if fixture.Options.is_long else (160, 3)
        relay, unconfirmed, delay_s = Postfix(self).start(), collections.Counter(), 0
        n_offered, is_throttled = itertools.count(), threading.Event()
        self.smtp = self.serve(
            type("Proxy", (socketserver.StreamRequestHandler,), {"handle": proxy})
        )
        contacts = [f"jo{i}@example.net" for i in range(count)]
        self.warn(contacts)
        child = self.start(*CONSOLE)
        relay.await_mail(0.15 * count)
        relay.restart(
            smtpd_client_event_limit_exceptions="",
            smtpd_client_connection_count_limit=10,
            smtpd_client_message_rate_limit=per_second,
            anvil_rate_time_unit="1s",
            smtpd_error_sleep_time=0,
        )
        is_throttled.set()
        fixture.until(
            "a pause at the limit",
            lambda: re.search("mail is paused: SMTP 4.. .*too m", (self.dir / "log").read_text()),
            child=child,
        )
        relay.await_mail(min(len(relay.mail()) + count // 10, count))
        relay.restart(smtpd_client_event_limit_exceptions=None)
        delay_s = 1
        relay.await_mail(min(len(relay.mail()) + count // 10, count))
        delay_s = 0

        def copies():
            # If Postfix is stopped while it delivers a message, it delivers that again. Both copies
            # then have the same queue id in their header Received.
            accepted = {(one["Delivered-To"], one["Received"]) for one in relay.mail()}
            return collections.Counter(recipient for recipient, _ in accepted)

        relay.await_mail(count)
        fixture.until("every warning", lambda: len(copies()) == count, child=child)
        self.assertEqual(fixture.stop(child), 0)
        self.assertEqual(copies() - unconfirmed - collections.Counter(contacts), {})
