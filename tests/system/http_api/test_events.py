"""The history: pages, who sees what, long polls, `history` and `show --at`."""

import concurrent.futures
import csv
import datetime
import itertools
import json
import os
import pathlib
import shutil
import time
import unittest

from fixtures import api, fixture, hosts, update_fixture as uf
from updates import test_rules


def name(number, top=""):
    return ".".join([*reversed(number), *top, fixture.ZONE, ""])


def in_days(n):
    return time.strftime("%Y-%m-%dT22:00:00Z", time.gmtime(time.time() + n * 86400))


class Events(test_rules.Carriers):
    count = itertools.count(1)

    def client(self, ocn):
        """ocn None: the operator."""
        return api.Client(self.registrar, self.keys[ocn]) if ocn else api.operator(self.registrar)

    def change(self, ocn, *lines):
        """Add TXT records: (owner, text), ... ocn None: as the authority."""
        made = uf.message(self.keys[ocn] if ocn else uf.authority(self.registrar))
        for owner, text in lines:
            made.add(owner, 300, "TXT", f'"{text}"')
        answer = uf.send(self.registrar.address, made, "tcp", is_slow=True)
        self.assertEqual(answer.rcode, "NOERROR", answer)

    def allocate(self, **subscriber):
        """A new number of 1510."""
        number = f"+1201592{next(self.count):04}"
        self.client("1510").ok("POST", "/v1/numbers", {"numbers": [number], **subscriber})
        return number

    def patch(self, number, ocn="1510", **values):
        self.client(ocn).ok("PATCH", f"/v1/numbers/{number}", values)

    def code(self, number):
        return self.client("1510").ok(
            "POST", "/v1/port-codes", {"numbers": [number], "for": "5678"}
        )["code"]

    def port(self, number, **values):
        self.client("5678").ok(
            "POST", "/v1/ports", {"numbers": [number], "code": self.code(number), "set": values}
        )

    def step(self, ocn, number, text):
        self.change(ocn, ("_port." + name(number[1:]), text))

    def order(self, numbers, *options):
        """5678 orders them without a proof."""
        self.change(
            "5678",
            *((name(one[1:]), "ocn=5678") for one in numbers),
            *(("_port", text) for text in ("order", *options)),
        )

    def events(self, ocn, query="", path="/v1/events"):
        """Of all pages."""
        found, cursor = [], ""
        while True:
            page = self.client(ocn).get(f"{path}?{query}{cursor}".replace("?&", "?"))
            found += page["items"]
            cursor = f"&cursor={page['next']}"
            if not page["more"]:
                return found

    def activity(self, number, column):
        return {
            row["ocn"]: row[column]
            for row in self.client(None).get(f"/v1/reports/activity?prefix={number[1:]}")["items"]
            if row[column]
        }

    def slot(self):
        return int(self.client(None).call("GET", "/v1/events").headers["E164-Slot"])


class Orders(Events):
    def test_both_carriers_see_each_step(self):
        """The gaining one sees nothing else, and never was the holder."""
        number = self.allocate(contact=["jo@example.net"])
        first, second = in_days(1), in_days(2)
        self.order([number])
        self.step("1510", number, "reject=data-mismatch")
        self.order([number], f"due={first}")
        self.patch(f"{number}?subscriber=same", assignee="Jo")
        self.step("1510", number, "approve")
        self.step("5678", number, f"postpone={second}")
        self.step("5678", number, "cancel")
        seen = self.events("5678", f"number={number}")
        self.assertEqual(
            [
                (
                    one["type"],
                    one["by"],
                    one.get("due", "")[:10],
                    one.get("proof", one.get("reason")),
                )
                for one in seen
            ],
            [
                ("port-pending", "5678", "", None),
                ("port-rejected", "1510", "", "data-mismatch"),
                ("port-pending", "5678", first[:10], None),
                ("port-confirmed", "1510", first[:10], "approval"),
                ("port-postponed", "5678", second[:10], "approval"),
                ("port-canceled", "5678", second[:10], None),
            ],
        )
        self.assertNotRegex(str(seen), "@|Jo|admin.1510")
        ids = [seen[0]["action_id"]] * 2 + [seen[2]["action_id"]] * 4
        rows = csv.DictReader(
            self.client("1510")
            .get(f"/v1/events?number={number}&order=newest", {"Accept": "text/csv"})
            .splitlines()
        )
        self.assertEqual([row["port"] for row in rows if row["port"]], ids[::-1])
        self.assertRegex(
            self.registrar.ctl("history", number, "--verbose").stdout,
            f"(?s)port-rejected .* data-mismatch.* port {ids[0]}",
        )
        self.assertEqual(
            self.client("5678").call("GET", f"/v1/numbers/{number}?at={seen[3]['time']}").status,
            403,
        )
        self.assertEqual(self.activity(number, "rejected"), {"1510": 1})
        self.assertEqual(self.activity(number, "ported_in"), {})

    def test_rivals_do_not_learn_of_each_other(self):
        self.keys["9999"] = uf.Key.of_file(self.add_key("admin.9999", "9999"))
        number, other = self.allocate(), self.allocate()
        self.order([number, other])
        code = self.client("1510").ok(
            "POST", "/v1/port-codes", {"numbers": [number], "for": "9999"}
        )["code"]
        self.client("9999").ok(
            "POST", "/v1/ports", {"numbers": [number], "code": code, "set": {"pin": "7150382946"}}
        )
        last = self.events("5678", f"number={number}")[-1]
        self.assertEqual(
            (last["reason"], last["by"], last.get("key")), ("superseded", "registry", None)
        )
        token = api.Client(self.registrar).ok(
            "POST", "/v1/login", {"number": number, "pin": "7150382946"}
        )["token"]
        for client in self.client("9999"), api.Client(
            self.registrar, headers={"Authorization": f"Bearer {token}"}
        ):
            seen = str(client.get("/v1/events"))
            self.assertIn("ported", seen)
            self.assertNotIn("port-", seen)
        self.assertEqual(self.activity(number, "stopped"), {"1510": 1})


class Pages(Events):
    def test_any_page_size_and_order(self):
        """Pages end anywhere, also inside a slot, and ids count only what the
        reader sees."""
        self.change("1510", ("*." + name("1201593"), "ocn=1510"))
        self.change(
            None,
            *((name(f"1201594000{i}"), f"ocn={ocn}") for i, ocn in enumerate(("1510", "5678") * 4)),
        )
        for i in range(40):  # more slots than one scan reads backward
            self.change("1510", (name("12015930001"), f"cnam=N{i}"))
        for ocn, query in itertools.product(
            (None, "1510"), ("", "&number=12015930001", "&type=allocated")
        ):
            whole = self.events(ocn, "limit=1000" + query)
            self.assertGreater(len(whole), 4)
            limit = f"limit={3 if 'type' in query else 19}"
            self.assertEqual(self.events(ocn, limit + query), whole)
            self.assertEqual(self.events(ocn, f"order=newest&{limit}{query}"), whole[::-1])
        own = self.events("5678", "type=allocated")[-4:]
        self.assertEqual([one["id"].split("-")[1] for one in own], list("1234"))
        self.assertEqual(self.events(None, "number=12015930001")[0]["number"], "+1201593*")
        whole = self.events(None, "limit=1000")
        rows = csv.DictReader(
            self.client(None).get("/v1/events", {"Accept": "text/csv"}).splitlines()
        )
        self.assertEqual(
            [(row["id"], row["what"]) for row in rows],
            [("'" + one["id"], " ".join(one.get("what", []))) for one in whole],
        )
        self.assertEqual(
            self.events(None, "carrier=5678"),
            [one for one in whole if "5678" in map(one.get, ("from", "to", "carrier"))],
        )
        raw = self.events(None, "limit=1000", "/v1/changes")
        self.assertEqual(self.events(None, "limit=7", "/v1/changes"), raw)

    def test_since_and_until(self):
        ms = datetime.datetime.fromisoformat
        self.allocate()
        time.sleep(0.01)  # so that the times differ
        self.allocate()
        whole = self.events(None, "limit=1000")
        for when, order in itertools.product(
            (whole[-2]["time"], whole[-1]["time"], "1970-01-01T00:00:00Z", "2099-01-01T00:00:00Z"),
            (1, -1),
        ):
            query = f"order={'oldest' if order == 1 else 'newest'}"
            self.assertEqual(
                self.events(None, f"{query}&since={when}")[::order],
                [one for one in whole if ms(one["time"]) >= ms(when)],
            )
            self.assertEqual(
                self.events(None, f"{query}&until={when}")[::order],
                [one for one in whole if ms(one["time"]) <= ms(when)],
            )

    def test_long_poll(self):
        """Another carrier's event does not end it."""
        with concurrent.futures.ThreadPoolExecutor() as pool:
            page = pool.submit(
                self.client("1510").get, f"/v1/events?wait=60&cursor={self.slot() + 1}-0"
            )
            time.sleep(0.1)
            self.change("5678", (name("12015950001"), "ocn=5678"))
            time.sleep(0.1)
            number = self.allocate()
            self.assertEqual([one["number"] for one in page.result()["items"]], [number])

    def test_refusals(self):
        key = self.registrar.ctl("key", "add", "xfr", "--role", "transfer").stdout
        for client, path, status in (
            (api.Client(self.registrar), "events", 401),
            (api.Client(self.registrar, key), "events", 403),
            (self.client("1510"), "changes", 403),
            *(
                (self.client("1510"), f"events?{query}", 400)
                for query in (
                    "cursor=1",
                    "cursor=1-1x",
                    "cursor=-1-1",
                    "type=",
                    "type=x",
                    "carrier=15-10",
                    "key=admin..1510",
                    "wait=61",
                    "number=x",
                    "since=soon",
                )
            ),
        ):
            self.assertEqual(client.refusal("GET", f"/v1/{path}")[0], status, path)

    def test_notices_are_not_offered_as_csv(self):
        got = self.client(None).call("GET", "/v1/events?notices=true", None, {"Accept": "text/csv"})
        self.assertEqual(got.status, 400)
        self.assertIn("ask for JSON", got.body["detail"])
        self.assertIn("items", self.client(None).get("/v1/events?notices=true"))

    def test_values_for_who_could_read_both(self):
        number = self.allocate(assignee="Jo", contact=["a@example.org"])
        self.patch(
            number, route="sip:{number}@a.example", contact=["a@example.org", "b@example.org"]
        )
        self.port(number, assignee="Next")
        self.patch(number, "5678", contact=["c@example.org"])
        old, new, whole = (self.events(ocn, f"number={number}") for ocn in ("1510", "5678", None))
        self.assertEqual(
            old[1]["changes"],
            {
                "route": [None, "sip:{number}@a.example"],
                "contact": [["a@example.org"], ["a@example.org", "b@example.org"]],
            },
        )
        self.assertEqual(
            [one["type"] for one in old], ["allocated", "changed", "port-code-issued", "ported"]
        )
        self.assertEqual([one["type"] for one in new], ["ported", "changed"])
        self.assertNotRegex(json.dumps(old), "Next|c@example|admin.5678|contacts")
        self.assertNotRegex(json.dumps(new), "Jo|admin.1510")
        self.assertNotIn("action_id", old[-1])
        self.assertEqual(new[0]["action_id"], whole[3]["action_id"])
        self.assertEqual(whole[3]["changes"]["assignee"], ["Jo", "Next"])

    def test_the_losing_carrier_learns_whose_number_has_left(self):
        """It gets its own name and labels, and neither side gets anything of the other's."""
        ctl = self.registrar.ctl
        ctl("carrier", "set", "1510", "outside_ports=yes")
        rows = "number,from,ocn,assignee\n{},1510,5678,Next\n"
        for way, leave in {
            "order": lambda one: self.port(one, assignee="Next", **{"my-account": "N1"}),
            "outside": lambda one: ctl("port", one, "--to", "OTHER", "--from", "1510", "--force"),
            "import": lambda one: ctl("import", "-", "--format", "csv", input=rows.format(one)),
            "release without aging": lambda one: ctl("release", one),
        }.items():
            with self.subTest(way):
                own = {"my-account": "C1", "location": "1 Old Road", "note": "late payer"}
                number = self.allocate(assignee="Jo", **own)
                leave(number)
                old, new = (self.events(ocn, f"number={number}") for ocn in ("1510", "5678"))
                self.assertEqual(old[-1]["changes"]["assignee"], ["Jo", None])
                self.assertEqual(old[-1]["changes"]["my-account"], ["C1", None])
                self.assertNotRegex(json.dumps(old[-1]), "Next|N1|Old Road|payer")
                self.assertNotRegex(json.dumps(new), "Jo|C1|Old Road|payer")

    def test_the_losing_carrier_learns_a_name_that_the_port_repeats(self):
        number = self.allocate(assignee="Jo")
        self.port(number, assignee="Jo")
        last = self.events("1510", f"number={number}")[-1]
        self.assertEqual(last["changes"]["assignee"], ["Jo", None])

    def test_subscriber_sees_nothing_of_the_one_before(self):
        """Only a carrier's port code outlives a new PIN, unless the number is handed over."""
        number = self.allocate(assignee="Jo Before")
        self.code(number)
        self.patch(f"{number}?subscriber=same", pin="4938217730", assignee="Jo")
        token = api.Client(self.registrar).ok(
            "POST", "/v1/login", {"number": number, "pin": "4938217730"}
        )["token"]
        own = api.Client(self.registrar, headers={"Authorization": f"Bearer {token}"})
        own.ok("PATCH", f"/v1/numbers/{number}", {"contact": ["jo@example.org"]})
        other = self.allocate()
        events = own.get("/v1/events")["items"]
        self.assertEqual(
            [(one["type"], one.get("changes")) for one in events],
            [
                ("port-code-issued", None),
                ("changed", None),
                ("pin-set", None),
                ("changed", {"contact": [None, ["jo@example.org"]]}),
            ],
        )
        self.assertNotRegex(json.dumps(events), "admin|action_id")
        self.assertEqual(own.refusal("GET", f"/v1/events?number={other}")[0], 403)


@fixture.slow
class Bounds(Events):
    """The work for one page is limited."""

    def test_a_page_ends_early_after_many_extensions_and_loses_no_event(self):
        numbers = [f"+49305678{i}" for i in range(10, 22)]
        self.registrar.ctl("allocate", "+4930567*", "--ocn", "1510", "--digits", "10-13")
        self.registrar.ctl("set", *numbers, "cnam=MAIN")
        self.registrar.ctl(
            "set", *(f"{one}100..{one}999" for one in numbers), "contact=desk@a.example"
        )
        numbers.append(self.allocate())
        for number in numbers:
            self.order([number])
        page = self.client(None).get("/v1/events?type=port-pending")
        self.assertEqual((len(page["items"]), page["more"]), (12, True))
        self.assertEqual([one["number"] for one in self.events(None, "type=port-pending")], numbers)

    @unittest.skipUnless(fixture.Options.is_long, "only with --long")
    def test_a_long_history_reveals_nothing_of_the_subscriber_before(self):
        """Only the last 2,000 slots are searched for where a subscriber's history begins."""
        number = self.allocate(assignee="Before")
        self.patch(f"{number}?subscriber=same", pin="4938217730", assignee="Jo")
        slot = self.slot()
        for is_frozen in (True, False) * 1000:
            self.patch(number, None, frozen=is_frozen)
        token = api.Client(self.registrar).ok(
            "POST", "/v1/login", {"number": number, "pin": "4938217730"}
        )["token"]
        own = api.Client(self.registrar, headers={"Authorization": f"Bearer {token}"})
        self.assertGreater(own.get("/v1/events?limit=1")["items"][0]["slot"], slot)


class Expired(Events):
    def test_changes_are_refused_only_if_some_that_were_asked_for_are_gone(self):
        """A backup has the events, but no changesets."""
        one, backup = self.registrar, fixture.scratch() + "/backup"
        number = self.allocate()
        one.stop()
        one.start().ctl("wait")  # its barrier is a slot without events
        one.ctl("backup", backup)
        one.stop()
        shutil.rmtree(one.state)
        one.ctl("backup", "restore", backup, "--private-key", one.backup_key, "--as-only-member")
        one.start()
        self.patch(number, cnam="LATER")
        gone, kept = self.events(None, f"number={number}")
        after = datetime.datetime.fromisoformat(gone["time"]) + datetime.timedelta(milliseconds=1)
        for query in "", f"number={number}&since={gone['time']}", f"since={after:%FT%T.%fZ}":
            slots = [change["slot"] for change in self.events(None, query, "/v1/changes")]
            self.assertIn(kept["slot"], slots, query)
        for query in f"since={gone['time']}", f"cursor={gone['slot']}-0":
            self.assertEqual(
                self.client(None).refusal("GET", f"/v1/changes?{query}"), (410, "not-found")
            )


@fixture.slow
class Later(Events):
    def test_end_of_aging_reveals_no_subscriber(self):
        """The holder of the block gets the number back, not its data."""
        number, one = "12045560017", self.registrar
        one.ctl("pool", "open", "1204", "--aging", "1")
        self.change("5678", ("*." + name("1204556"), "ocn=5678"))
        self.change(None, (name(number), "ocn=1510"))
        self.change("1510", (name(number, "w"), "assignee=Jo"))
        self.change("1510", (name(number), "status=released"))
        one.stop()
        clock = hosts.Clock()
        clock.set(3 * 86400)
        one.child = fixture.spawn(
            [fixture.program("e164d"), "--config", one.config],
            one.log,
            env={**os.environ, **clock.env},
        )
        fixture.until(
            "the new time",
            lambda: one.ctl("clock", "accept", expect=None).returncode == 0,
            log=one.log,
        )
        fixture.until(
            "the end of aging",
            lambda: self.events(None, f"number={number}")[-1]["by"] == "registry",
            log=one.log,
        )
        seen, whole = (self.events(ocn, f"number={number}")[-1] for ocn in ("5678", None))
        self.assertEqual((seen["slot"], seen.get("changes")), (whole["slot"], None))
        self.assertEqual(whole["changes"], {"assignee": ["Jo", None]})


@fixture.slow
class Timers(Events):
    def restart(self, ahead_s):
        one, clock = self.registrar, hosts.Clock()
        one.stop()
        clock.set(ahead_s)
        one.child = fixture.spawn(
            [fixture.program("e164d"), "--config", one.config],
            one.log,
            env={**os.environ, **clock.env},
        )
        one.ctl("wait")

    def metrics(self):
        """Pending orders, confirmed ones, and the seconds overdue."""
        return [
            float(line.split()[1])
            for line in self.registrar.ctl("metrics").stdout.splitlines()
            if line.startswith("e164d_port_orders")
        ]

    def test_silence_is_counted_and_delay_is_measured(self):
        self.change(None, ("1201._pool", "consent-hours=1"))
        silent, manual = self.allocate(), self.allocate()
        self.order([silent])
        self.order([manual], "activation=manual")
        self.assertEqual(self.metrics(), [2, 0, 0])
        self.step("1510", manual, "approve")
        self.assertEqual(self.metrics(), [1, 1, 0])
        for minutes in range(9, 64, 9):  # a longer gap would be an outage
            self.restart(minutes * 60)
            fixture.until(
                "the heartbeat",
                lambda: self.registrar.status()["last_change_ms"] / 1000
                > time.time() + (minutes - 4) * 60,
            )
        fixture.until("the port", lambda: self.metrics() == [0, 1, 0])
        self.assertEqual(self.activity(silent, "by_timer"), {"5678": 1})
        self.restart(31 * 86400)
        self.assertAlmostEqual(self.metrics()[2], 86400, delta=600)
        self.assertIn("[orders]", self.registrar.ctl("check", expect=2).stdout)
        self.registrar.ctl("clock", "accept")
        fixture.until("the expiry", lambda: self.metrics() == [0, 0, 0])


class Command(Events):
    def follow(self, *words):
        """A function that returns what it has printed so far."""
        log = pathlib.Path(fixture.scratch()) / "log"
        self.addCleanup(
            fixture.stop,
            fixture.spawn(
                [
                    fixture.program("e164ctl"),
                    "--config",
                    self.registrar.config,
                    "history",
                    "--follow",
                    *words,
                ],
                log,
            ),
        )
        return log.read_text

    def test_follow_across_a_restart(self):
        """--raw also has what makes no event."""
        since = str(self.slot())
        events, raw = (self.follow("--since", since, *words) for words in ((), ("--raw",)))
        first = self.allocate()
        fixture.until("the first", lambda: first in events() and first in raw())
        self.registrar.stop()
        self.registrar.start()
        self.registrar.ctl("pool", "open", "4999", "--digits", "7-15")
        second = self.allocate()
        fixture.until("the second", lambda: second in events() and second in raw())
        self.assertEqual(events().count("allocated"), 2)
        self.assertIn('+ 300 TXT "ocn=1510"', raw())
        self.assertIn("4999._pool", raw())

    @fixture.slow
    def test_position_beyond_the_last_slot(self):
        """It is an error. A follower goes on if the registrar was only behind."""
        for words in (), ("--raw",):
            self.assertIn(
                "beyond the last slot",
                self.registrar.ctl(
                    "history", *words, "--since", self.slot() + 999, expect=None
                ).stderr,
            )
        printed = self.follow("--since", str(self.slot() + 1))
        fixture.until("the error", lambda: "beyond the last slot" in printed())
        first, second = self.allocate(), self.allocate()
        fixture.until("the event", lambda: second in printed())
        self.assertNotIn(first, printed())


class Pools(Events):
    @fixture.slow
    def test_low_pool_is_reported_once(self):
        """To the authority alone, and again only after it has recovered."""

        def lows():
            return [
                (one["pool"][1:], one["available"]) for one in self.events(None, "type=pool-low")
            ]

        def change(pool, numbers, text="ocn=1510"):
            self.change("1510", *((name(f"{pool}{i:02}"), text) for i in numbers))

        first, second, third = "120159600", "120159601", "120159602"
        for pool in (first, second, third):
            self.registrar.ctl("pool", "open", pool, "--digits", "11")
        change(second, range(90))
        change(first, range(91))
        self.assertEqual(fixture.until("a low pool", lows), [(first, 9)])
        change(first, range(11), "status=released")
        change(third, range(99))
        fixture.until("the next count", lambda: len(lows()) > 1)
        change(third, [99])
        change(first, range(11))
        fixture.until("the next count", lambda: len(lows()) > 2)
        self.assertEqual(lows(), [(first, 9), (third, 1), (first, 9)])
        self.assertEqual(self.events("1510", "type=pool-low"), [])


class Holders(Events):
    def at(self, number, when="2099-01-01", ocn=None):
        return self.client(ocn).call("GET", f"/v1/numbers/{number}?at={when}")

    def test_holder_at_a_time(self):
        """A block's holder has a number until it is ported, and not while it
        ages. A carrier learns only of its own time."""

        def step(*line):
            time.sleep(0.01)  # so that the times differ
            self.change(None, line)
            return self.events(None, f"number={number}")[-1]["time"]

        number = "12025560017"
        self.registrar.ctl("pool", "open", "1202", "--aging", "45")
        taken = step("*." + name("1202556"), "ocn=1510")
        ported = step(name(number), "ocn=5678")
        released = step(name(number), "status=released")
        first = {"ocn": "1510", "since": taken, "until": ported, "block": "+1202556*"}
        self.assertEqual(self.at(number, taken, "1510").body["holders"], [first])
        self.assertEqual(self.at(number, taken[:10]).body["holders"][0], first)
        self.assertEqual(
            self.at(number, ported).body["holders"],
            [{"ocn": "5678", "since": ported, "until": released}],
        )
        self.assertEqual(self.at(number, released).body["status"], "aging")
        self.assertEqual(self.at(number, ported, "1510").status, 403)
        self.assertEqual(
            api.Client(self.registrar).refusal("GET", f"/v1/numbers/{number}?at={taken}")[0], 401
        )
        self.assertRegex(
            self.registrar.ctl("show", number, "--at", taken).stdout,
            r"(?s)1510.*Block +\+1202556\*",
        )
        self.registrar.ctl("show", number, "--at", "2020-03-03", expect=1)
        # a number that the block's holder took for itself does not follow it
        number = "12025560018"
        self.change("1510", (name(number), "ocn=1510"))
        self.change(None, ("*." + name("1202556"), "ocn=5678"))
        self.assertIn("ocn=" + self.at(number).body["carrier"]["ocn"], self.texts(name(number)))

    def holders(self, number, *days):
        return [
            " ".join(one["ocn"] for one in self.at(number, day).body["holders"]) for day in days
        ]

    def test_an_extension_had_the_holder_of_its_number(self):
        block, main = "*." + name("4930567"), "4930567810"
        self.change(None, (block, "ocn=1510"), (block, "digits=10-12"))
        self.change(None, (name(main), "ocn=5678"))
        for extension in f"+{main}12", f"+{main}*":
            then = self.at(extension, ocn="5678").body
            self.assertEqual((then["status"], then["carrier"]["ocn"]), ("assigned", "5678"))
            self.assertEqual(self.at(extension, ocn="1510").status, 403)

    def test_lengths_count_as_they_were(self):
        block, number = "*." + name("4930568"), "+493056881012"
        self.change(None, (block, "ocn=1510"), (block, "digits=10"))
        then = self.events(None, f"number={number}")[-1]["time"]
        time.sleep(0.01)  # so that the times differ
        self.change(None, (block, "digits=10-12"))
        self.assertEqual(self.holders(number, then, "2099-01-01"), ["", "1510"])
        self.assertEqual(self.at(number, then).body["status"], "invalid")

    def test_a_date_counts_if_it_is_later_than_that_of_the_replaced_holder(self):
        for prefix, since, holder in (
            ("1205550", "2001-01-01", "1510"),
            ("1205551", "2007-12-26", "1510"),
            ("1205552", "2015-06-01", "5678"),
        ):
            block = "*." + name(prefix)
            self.change(
                None, (block, "ocn=1510"), (block, "digits=11"), (block, "since=2007-12-26")
            )
            self.change(None, (block, "ocn=5678"), (block, "since=" + since))
            self.assertEqual(
                self.holders(
                    f"+{prefix}0017", "2005-01-01", "2010-01-01", "2020-01-01", "2099-01-01"
                ),
                ["", "1510", holder, "5678"],
                since,
            )

    def test_an_undo_takes_back_the_date_as_well(self):
        outer, inner = "*." + name("1207550"), "*." + name("12075500")
        self.change(None, (outer, "ocn=1510"), (outer, "digits=11"), (outer, "since=2010-01-01"))
        for block, text in (inner, "+12075500*"), (outer, "+1207550*"):
            self.change(None, (block, "ocn=5678"), (block, "since=2015-01-01"))
            self.assertEqual(self.holders("+12075500017", "2020-01-01"), ["5678"])
            self.registrar.ctl("undo", text, "--force")
            self.assertEqual(self.holders("+12075500017", "2020-01-01"), ["1510"])
        self.change(None, (outer, "ocn=5678"), (outer, "since=2021-01-01"))
        self.assertEqual(self.holders("+12075500017", "2020-01-01", "2022-01-01"), ["1510", "5678"])

    def test_an_aging_block_that_returns_with_its_old_date_keeps_its_past(self):
        block = "*." + name("1208550")
        self.registrar.ctl("pool", "open", "1208", "--aging", "45")
        self.change(None, (block, "ocn=1510"), (block, "since=2010-01-01"))
        self.change(None, (block, "status=released"))
        self.change(None, (block, "ocn=5678"), (block, "since=2010-01-01"))
        self.assertEqual(self.holders("+12085500017", "2020-01-01", "2099-01-01"), ["1510", "5678"])

    def test_blocks_and_ports_have_their_own_dates(self):
        """An undated plan voids no port's date, and a plan that comes second
        still says who had the number before its port."""
        undated, late = "*." + name("1206550"), "*." + name("1206551")
        self.change(None, (undated, "ocn=1510"), (undated, "digits=11"))
        for number in "12065500017", "12065510017":
            self.change(None, (name(number), "ocn=5678"), (name(number), "since=2015-06-01"))
        self.change(None, (late, "ocn=1510"), (late, "digits=11"), (late, "since=2007-12-26"))
        self.assertEqual(self.holders("+12065500017", "2010-01-01", "2020-01-01"), ["", "5678"])
        self.assertEqual(self.holders("+12065510017", "2010-01-01", "2020-01-01"), ["1510", "5678"])

    def test_the_allocation_of_one_number_is_in_its_history(self):
        number = "12045560017"
        block = "*." + name(number)
        self.change(None, (block, "ocn=1510"), (block, "digits=11"))
        self.change(None, (block, "ocn=5678"))
        self.assertEqual(
            [one["type"] for one in self.events(None, f"number={number}")],
            ["allocated", "transferred"],
        )
        then = self.at(number).body
        self.assertEqual((then["status"], then["carrier"]["ocn"]), ("allocated", "5678"))

    def test_events_lead_to_the_present_holder(self):
        """Also after a reinstatement, and under an entry, which decides no holder."""

        def holder(number):
            return [one.get("block") for one in self.at(number).body["holders"]]

        number = "12035560017"
        self.registrar.ctl("pool", "open", "1203", "--aging", "45")
        self.change("1510", ("*." + name("1203556"), "ocn=1510"))
        self.change("1510", (name(number), "ocn=1510"))
        self.change("1510", (name(number), "status=released"))
        self.change("1510", ("*." + name("12035560"), "cnam=SHOP"))
        self.assertEqual(holder("12035560018"), ["+1203556*"])
        self.assertEqual(holder(number), [])
        self.change("1510", (name(number), "status=reinstated"))
        self.assertEqual(holder(number), [None])
