"""Events reach those whom they concern: followers, notices, `show --at`."""

import email
import email.policy
import hmac
import http.server
import json
import os
import pathlib
import random
import threading
import time

import bed
import test_subscriber
import update_bed as ub
import wire
from test_subscriber import name

NOTIFY = os.path.join(bed.Options.top, "contrib/notify/e164-notify")


class Events(test_subscriber.Subscribers):
    def setUp(self):
        self.dir = pathlib.Path(bed.scratch())

    def change(self, ocn, *lines):
        """Add TXT records: (owner, text), ... ocn None: as the authority."""
        made = ub.message(self.keys[ocn] if ocn else
                          ub.authority(self.registrar))
        for owner, text in lines:
            made.add(owner, 300, "TXT", f'"{text}"')
        self.assertEqual(ub.send(self.registrar.address, made, "tcp").rcode,
                         "NOERROR")


class Follower(Events):
    def follow(self, way, since):
        where = ["--config", self.registrar.config] if way == "local" else [
            "--server", "{}@{}".format(*self.registrar.address),
            "--key", self.files["1510"]]
        (self.dir / way).touch()
        child = bed.spawn(
            [bed.program("e164ctl"), *where, "events", "--since", since,
             "--follow", "--run", f"cat >>{way}", "--place", f"{way}.place"],
            self.dir / "log", cwd=self.dir)
        self.addCleanup(bed.stop, child)
        return child

    def numbers(self, way):
        lines = (self.dir / way).read_text().split("\n")[:-1]
        return [json.loads(line)["number"] for line in lines]

    @bed.slow
    def test_killed_a_hundred_times(self):
        """It is killed at work, on the registrar and by DNS. Each event comes,
        in order; only the last one before a kill may come twice."""
        since = str(self.registrar.status()["slot_applied"])
        numbers = []
        for i in range(100):
            numbers += [f"1201593{i:03}{k}" for k in range(2)]
            self.change("1510", *((name(n), "ocn=1510") for n in numbers[-2:]))
            way = ("local", "dns")[i % 2]
            child = self.follow(way, since)
            size = (self.dir / way).stat().st_size
            while (self.dir / way).stat().st_size == size and \
                    numbers[-1] not in (self.dir / way).read_text():
                self.assertIsNone(child.poll())
                time.sleep(0.002)
            time.sleep(random.random() / 200)
            child.kill()
            child.wait()
        for way in ("local", "dns"):
            self.follow(way, since)
            bed.until("all events",
                      lambda way=way: numbers[-1] in self.numbers(way))
            got = self.numbers(way)
            self.assertEqual(got, sorted(got))
            self.assertEqual(sorted(set(got)), numbers)
            self.assertLessEqual(len(got), len(numbers) + 50)

    def test_position_beyond_the_last_slot(self):
        """It is an error for every reader. A follower keeps its position, and
        goes on if the registrar was only behind."""
        since = str(self.registrar.status()["slot_applied"] + 1)
        for command in "events", "changes", "report":
            self.assertIn("beyond the last slot", self.registrar.ctl(
                command, "--since", int(since) + 999, expect=1).stderr)
        child = self.follow("moved", since)
        bed.until("the error", lambda: "beyond the last slot" in
                  (self.dir / "log").read_text(), child=child)
        for number in "12015950001", "12015950002":
            self.change("1510", (name(number), "ocn=1510"))
        bed.until("the event", lambda: "12015950002" in self.numbers("moved"))

    def test_since_now(self):
        """The first start fixes the place, also if no event comes."""
        for way, number in (("local", "12015940001"), ("dns", "12015940002")):
            child = self.follow(way, "now")
            bed.until("a place", (self.dir / f"{way}.place").exists,
                      child=child)
            bed.stop(child)
            self.change("1510", (name(number), "ocn=1510"))
            self.follow(way, "now")
            self.assertEqual(bed.until("the event",
                                       lambda way=way: self.numbers(way)),
                             [number])


class Notices(Events):
    EVENT = {"time": "T", "event": "pin-set", "by": "subscriber",
             "number": "12015920017", "contact": "+12015550199, +8821234567"}

    def test_subscriber_hears_of_thief(self):
        """A thief changes the contact first. The old one hears of that and of
        all before, however late the follower is. Carriers get no contact."""
        self.change(None, ("1510._ocn", "name=First"),
                    ("1510._ocn", "contact=+12015550100"),
                    ("5678._ocn", "name=Next"))
        number, pin = self.allocate()
        self.ctl("1510", "set", number, "contact=jo@example.net")
        since = self.registrar.status()["slot_applied"]
        code = self.my(number, pin, "--code-for", "5678")
        self.my(number, pin, "contact=xjo@example.net")
        self.ctl("5678", "port", number, "--code", code)
        (self.dir / "sendmail").write_text(
            "#!/bin/sh\n{ cat; echo ===; } >>mails\n")
        (self.dir / "sendmail").chmod(0o755)
        self.registrar.ctl(
            "events", "--since", since, "--place", "place", "--run",
            f"{NOTIFY} mail --sender r@example.net --sendmail ./sendmail "
            "--carrier 1510=noc@example.org", cwd=self.dir)
        got = {}
        for text in (self.dir / "mails").read_text().split("===\n")[:-1]:
            mail = email.message_from_string(text, policy=email.policy.default)
            got[mail["To"]] = got.get(mail["To"], "") + mail.get_content()
        self.assertRegex(got["jo@example.net"],
                         r"^(Somebody asked .* First now: \+12015550100.\n)+"
                         r"The contact .*\n$")
        self.assertRegex(got["xjo@example.net"],
                         "^The contact .*\n.* moved from First to Next on")
        self.assertRegex(got["noc@example.org"], "code-given.*\n.*\n.*ported")
        self.assertNotRegex(got["noc@example.org"], "jo@|admin.5678")

    def gateway(self):
        """The URL of a server that keeps what is posted in self.posts."""
        posts = self.posts = []

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                body = self.rfile.read(int(self.headers["Content-Length"]))
                if self.path == "/":
                    posts.append((self.headers, body.decode()))
                self.send_response_only(200 if self.path == "/" else 503)
                self.end_headers()

        server = http.server.HTTPServer((bed.LOOPBACK, 0), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        return "http://{}:{}/".format(*server.server_address)

    def notify(self, *words, expect=0, **fields):
        bed.run([NOTIFY, *words], expect=expect, cwd=self.dir,
                input=json.dumps({**self.EVENT, "id": f"{next(self.count)}-1",
                                  **fields}),
                env={**os.environ, "no_proxy": "*"})

    @bed.slow
    def test_three_a_day(self):
        """Failures do not count, and other messages do not hide a port or a
        port code."""
        url = self.gateway()
        sms = ("sms", "--allow", "+1", "--url")
        self.notify(*sms, url + "down", expect=1)
        self.notify(*sms, url, event="pin-wrong", by="outside")
        for event in ("pin-wrong", "pin-wrong", *["pin-set"] * 3, "ported",
                      "ported", "code-given"):
            self.notify(*sms, url, event=event, to="5678", **{"from": "1510"})
        sent = [json.loads(body) for _, body in self.posts]
        self.assertEqual([one["text"].split()[1] for one in sent],
                         ["tried", "PIN", "PIN", "number", "asked"])
        self.assertEqual({one["to"] for one in sent}, {"+12015550199"})

    def test_webhook_is_signed(self):
        (self.dir / "secret").write_text("sesame\n")
        self.notify("webhook", "--url", self.gateway(), "--secret-file",
                    "secret")
        (headers, body), = self.posts
        now, mac = headers["E164-Signature"][2:].split(",v1=")
        self.assertEqual(json.loads(body),
                         {**self.EVENT, "id": headers["E164-Event"]})
        self.assertEqual(mac, hmac.digest(b"sesame", f"{now}.{body}".encode(),
                                          "sha256").hex())


class Pools(Events):
    @bed.slow
    def test_low_pool_is_reported_once(self):
        """To the authority alone, and again only after it has recovered."""
        def lows():
            events = self.registrar.ctl("events", "--json").stdout.splitlines()
            return [(one["pool"], one["available"]) for one in map(json.loads, events)
                    if one["event"] == "pool-low"]

        def change(pool, numbers, text="ocn=1510"):
            self.change("1510", *((name(f"{pool}{i:02}"), text) for i in numbers))

        first, second, third = "120159600", "120159601", "120159602"
        for pool in (first, second, third):
            self.registrar.ctl("pool", "open", pool, "--digits", "11")
        change(second, range(90))
        change(first, range(91))
        self.assertEqual(bed.until("a low pool", lows), [(first, "9")])
        change(first, range(11), "status=released")
        change(third, range(99))
        bed.until("the next count", lambda: len(lows()) > 1)
        change(third, [99])
        change(first, range(11))
        bed.until("the next count", lambda: len(lows()) > 2)
        self.assertEqual(lows(), [(first, "9"), (third, "1"), (first, "9")])
        self.assertNotIn("pool-low", self.ctl("1510", "events"))


class History(Events):
    def test_holder_at_a_time(self):
        """A block's holder has a number until it is ported, and not while it
        ages."""
        def step(*line):
            time.sleep(1)  # events have whole seconds
            self.change(None, line)
            return json.loads(self.registrar.ctl(
                "history", number, "--json").stdout.splitlines()[-1])["time"]

        def at(when, expect=0):
            return json.loads(self.registrar.ctl(
                "show", number, "--at", when, "--json",
                expect=expect).stdout or "{}")

        number = "12025560017"
        self.registrar.ctl("pool", "open", "1202", "--aging", "45")
        taken = step("*." + name("1202556"), "ocn=1510")
        ported = step(name(number), "ocn=5678")
        released = step(name(number), "status=released")
        self.assertEqual(at(taken), {"holder": "1510", "since": taken,
                                     "until": ported, "block": "1202556*"})
        self.assertEqual(at(taken[:10]), at(taken))
        self.assertEqual(at(ported), {"holder": "5678", "since": ported,
                                      "until": released, "block": ""})
        at(released, expect=1)
        # a number that the block's holder took for itself does not follow it
        number = "12025560018"
        self.change("1510", (name(number), "ocn=1510"))
        self.change(None, ("*." + name("1202556"), "ocn=5678"))
        self.assertIn("ocn=" + at("2099-01-01")["holder"],
                      self.texts(name(number)))
        at("2020-03-03", expect=1)

    def test_events_lead_to_the_present_holder(self):
        """Also after a restore, and for a block whose name had the same records
        before, as a copy of the block around it."""
        def holder(number, expect=0):
            return self.registrar.ctl("show", number, "--at", "2099-01-01",
                                      expect=expect).stdout

        number = "12035560017"
        self.registrar.ctl("pool", "open", "1203", "--aging", "45")
        self.ctl("1510", "allocate", "1203556*")
        self.ctl("1510", "allocate", number)
        self.ctl("1510", "release", number)
        self.change("1510", ("*." + name("12035560"), "ocn=1510"))
        self.assertIn("block +12035560*", holder("12035560018"))
        holder(number, expect=1)
        self.ctl("1510", "reinstate", number)
        self.assertIn("1510 held it, since", holder(number))

    @bed.slow
    def test_too_long_for_a_message(self):
        """The newest events are given."""
        number = "12015950001"
        key = ub.authority(self.registrar)
        with wire.Tcp(self.registrar.address) as connection:
            for _ in range(8):
                for text in ("ocn=1510", "status=released") * 50:
                    made = ub.message(key)
                    made.add(name(number), 300, "TXT", text)
                    connection.send(made.to_wire())
                for _ in range(100):
                    connection.recv()
        self.assertGreater(self.ctl("1510", "history", number).count("\n"), 400)
