"""A carrier reads its port orders by signed DNS queries."""

import itertools
import re
import unittest

import dns.message
import dns.query
import dns.rcode
import dns.tsig

from fixtures import cluster_fixture, fixture, update_fixture, wire


def name(number):
    return ".".join(reversed(str(number)))


class Base(unittest.TestCase):
    """L holds +1201555*, and G holds +1201666*. X is a third carrier."""

    size = 1

    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster_fixture.Cluster(cls.size)
        cls.addClassCleanup(cls.cluster.stop)
        cls.registrar = first = cls.cluster.members[0]
        first.ctl("pool", "open", "1201", "--consent-hours", "24")
        cls.keys = {"authority": update_fixture.authority(first)}
        for ocn in "LGX":
            cls.add_carrier(ocn)
        first.ctl("allocate", "+1201555*", "--ocn", "L")
        first.ctl("allocate", "+1201666*", "--ocn", "G")

    @classmethod
    def add_carrier(cls, ocn):
        done = cls.registrar.ctl("key", "add", f"k.{ocn}", "--role", "carrier", "--ocn", ocn)
        cls.keys[ocn] = update_fixture.Key(done.stdout)

    def make(self, who, texts, needs=()):
        made = update_fixture.message(self.keys[who], fixture.ZONE)
        for owner, text in needs:
            made.present(owner, "TXT", f'"{text}"')
        for owner, text in texts:
            made.add(owner, 300, "TXT", f'"{text}"')
        return made

    def send(self, who, texts, needs=()):
        answer = update_fixture.send(
            self.registrar.address, self.make(who, texts, needs), "tcp", is_slow=True
        )
        self.assertEqual(answer.rcode, "NOERROR", answer)
        return answer.action

    def order(self, who, numbers, *texts):
        ports = [(name(number), f"ocn={who}") for number in numbers]
        return self.send(who, ports + [("_port", text) for text in ("order", *texts)])

    def step(self, who, number, *texts):
        self.send(who, [(f"_port.{name(number)}", text) for text in texts])

    def query(self, who, owner, registrar=None):
        """The strings of each record at a name below w, or the RCODE of a failure."""
        made = dns.message.make_query(f"{owner}.w.{fixture.ZONE}", "TXT")
        made.use_tsig(dns.tsig.Key(self.keys[who].name, self.keys[who].secret))
        port = (registrar or self.registrar).port
        got = dns.query.tcp(made, fixture.LOOPBACK, fixture.PATIENCE, port, one_rr_per_rrset=True)
        if got.rcode() != dns.rcode.NOERROR:
            return dns.rcode.to_text(got.rcode())
        return [[text.decode() for text in rrset[0].strings] for rrset in got.answer]

    def read(self, who, owner):
        """An order as a dictionary, in which "number" is a list."""
        got = self.query(who, owner)
        if isinstance(got, str):
            return got
        pairs = [text.split("=", 1) for record in got for text in record]
        return {**dict(pairs), "number": [value for key, value in pairs if key == "number"]}

    def pages(self, who, kind, registrars=None):
        """Yield each page of a list, as dictionaries."""
        cursor = ""
        for registrar in registrars or itertools.repeat(None):
            records = self.query(who, f"{cursor}{kind}._port.{who}._ocn", registrar)
            rows = [dict(text.split("=", 1) for text in record) for record in records]
            yield [row for row in rows if "id" in row]
            cursor = "".join(row["next"] + "." for row in rows if "next" in row)
            if not cursor:
                return

    def listed(self, who, kind):
        rows = [row for page in self.pages(who, kind) for row in page]
        self.assertEqual(len(rows), len({row["id"] for row in rows}))
        return {row.pop("id"): row for row in rows}


class Orders(Base):
    def test_an_order_from_the_inbox_to_its_rejection(self):
        first = 12015550100
        order = self.order("G", [first, first + 1, first + 2, first + 50], "claimant=Ada Byron")
        for who in "LG":
            row = self.listed(who, "open")[order]
            shown = self.read(who, f"{order}._port.{who}._ocn")
            self.assertEqual(row.pop("consent-at"), shown["consent-at"])
            self.assertEqual(
                row, {"state": "pending", "from": "L", "to": "G", "number": f"+{first}"}
            )
            self.assertEqual(shown["number"], [f"+{first}..+{first + 2}", f"+{first + 50}"])
            self.assertEqual((shown["size"], shown["claimant"]), ("4", "Ada Byron"))
            self.assertEqual(self.read(who, f"_port.{name(first + 50)}"), shown)
            self.assertEqual(self.read("authority", f"{order}._port.{who}._ocn"), shown)
        self.step("L", first, "reject=data-mismatch", "note=Wrong postal code", f"id={order}")
        for who in "LG":
            self.assertNotIn(order, self.listed(who, "open"))
            self.assertEqual(self.listed(who, "closed")[order]["reason"], "data-mismatch")
            shown = self.read(who, f"{order}._port.{who}._ocn")
            self.assertEqual(
                [shown[key] for key in ("state", "reason", "ended-by", "size", "note-1")],
                ["rejected", "data-mismatch", "losing", "4", "L: Wrong postal code"],
            )
        at_number = f"_port.{name(first + 1)}"
        self.assertEqual(self.read("G", at_number), shown)
        self.assertEqual([self.read(who, at_number) for who in "LX"], ["NXDOMAIN", "REFUSED"])
        # Another carrier's new order stays hidden from G.
        self.order("X", [first + 1])
        self.assertEqual(self.read("G", at_number), shown)

    def test_a_third_carrier_reads_nothing(self):
        number = 12015550200
        order = self.order("G", [number])
        for _ in ("open", "closed"):
            for owner in ("open.", "closed.", f"{order}.", "", "x."):
                self.assertEqual(self.query("X", f"{owner}_port.L._ocn"), "REFUSED")
            self.assertEqual(self.query("X", f"{order}._port.X._ocn"), "NXDOMAIN")
            self.assertEqual(self.query("X", f"_port.{name(number)}"), "REFUSED")
            self.assertNotIn(order, {**self.listed("X", "open"), **self.listed("X", "closed")})
            if order in self.listed("L", "open"):
                self.step("L", number, "approve")
        self.assertEqual(self.listed("L", "closed")[order]["state"], "completed")

    def test_a_number_that_leaves_an_order(self):
        """X ports one of three numbers with a code. Both orders close once for L."""
        first, code = 12015550300, "D04RTZ8VBN1HC7KQ2M9X"
        order = self.order("G", [first, first + 1, first + 2])
        self.send("L", [(f"_code.{name(first + 1)}", f"X:{code}")])
        port = self.send("X", [(name(first + 1), "ocn=X")], [(f"_code.{name(first + 1)}", code)])
        self.assertEqual(
            self.read("G", f"{order}._port.G._ocn")["number"], [f"+{first}", f"+{first + 2}"]
        )
        shown = self.read("G", f"_port.{name(first + 1)}")
        self.assertEqual(
            [shown[key] for key in ("id", "state", "reason", "number")],
            [order, "canceled", "superseded", [f"+{first + 1}"]],
        )
        self.assertNotIn(order, self.listed("L", "closed"))
        self.assertNotIn(port, self.listed("G", "closed"))
        self.step("G", first, "cancel")
        closed = self.listed("L", "closed")
        self.assertEqual((closed[order]["state"], closed[port]["to"]), ("canceled", "X"))

    def test_orders_that_one_request_closes_are_listed_once(self):
        first, code = 12015550400, "D04RTZ8VBN1HC7KQ2M9X"
        orders = [self.order("G", [first + n, first + n + 2]) for n in (0, 1)]
        names = [name(first + n) for n in range(4)]
        self.send("L", [(f"_code.{one}", f"X:{code}") for one in names])
        port = self.send(
            "X", [(one, "ocn=X") for one in names], [(f"_code.{one}", code) for one in names]
        )
        self.assertLessEqual({*orders, port}, set(self.listed("L", "closed")))

    def test_a_later_carrier_with_the_same_code_reads_nothing(self):
        number = 12015550500
        self.add_carrier("OLD")
        order = self.order("OLD", [number], "claimant=Ada")
        self.step("OLD", number, "cancel")
        self.assertIn(order, self.listed("OLD", "closed"))
        self.registrar.ctl("key", "revoke", "k.OLD")
        self.registrar.ctl("carrier", "remove", "OLD")
        self.add_carrier("OLD")
        self.assertEqual(self.listed("OLD", "closed"), {})
        self.assertEqual(self.query("OLD", f"{order}._port.OLD._ocn"), "NXDOMAIN")
        self.assertEqual(self.query("OLD", f"_port.{name(number)}"), "REFUSED")

    def test_names_that_mean_nothing(self):
        self.assertEqual(self.query("L", "_port.L._ocn"), [])
        for owner in (
            "x",
            "x.open",
            "x.closed",
            "0-0.open",
            "2-0-0-" + "0" * 24 + ".open",
            "1-.closed",
            "0" * 24,
        ):
            self.assertEqual(self.query("L", f"{owner}._port.L._ocn"), "NXDOMAIN", owner)


@fixture.slow
class LargeInbox(Base):
    size = 3

    def place(self, who, numbers):
        """Place one order for each number, and return their ids."""
        texts = [("_port", "order"), ("_port", "activation=manual")]
        return self.send_all(self.make(who, [(name(one), f"ocn={who}"), *texts]) for one in numbers)

    def send_all(self, made):
        """Send many messages at a time, and return their action ids."""
        ids = []
        with wire.Tcp(self.registrar.address, fixture.PATIENCE) as connection:
            while batch := [one.to_wire() for one in itertools.islice(made, 25)]:
                found = {}

                def are_accepted():
                    """A busy machine may answer SERVFAIL, so resend those messages."""
                    missing = [data for data in batch if data[:2] not in found]
                    for data in missing:
                        connection.send(data)
                    for answer in (connection.recv() for _ in missing):
                        if action := re.search(rb"\x05_undo.*?\x18([0-9a-f]{24})", answer, re.S):
                            found[answer[:2]] = action[1].decode()
                    return len(found) == len(batch)

                fixture.until("answers", are_accepted)
                ids += [found[data[:2]] for data in batch]
        return ids

    def test_no_order_is_lost_or_repeated_across_a_change_of_leader(self):
        awaiting = self.place("G", range(12015550000, 12015554800))
        own = self.place("L", range(12016660000, 12016660200))
        early = range(12015550000, 12015551200, 2)
        self.send_all(self.make("L", [(f"_port.{name(one)}", "approve")]) for one in early)
        later = {*own, *awaiting[:1200:2]}
        self.cluster.settle()
        leader = self.cluster.leader()
        others = [one for one in self.cluster.members if one is not leader]
        self.registrar = others[0]
        seen, rejected = [], []
        for n, page in enumerate(
            self.pages("L", "open", itertools.chain([leader] * 10, itertools.cycle(others)))
        ):
            seen += [row["id"] for row in page]
            if n == 9:
                leader.kill()
                self.cluster.leader()
            # Answer orders of this page, and approve one of a page that is still to come.
            if n < 35:
                pending = [row for row in page if row["state"] == "pending"]
                self.step("L", pending[0]["number"][1:], "approve")
                self.step("L", 12015550101 + 2 * n, "approve")
                for row in pending[1:4]:
                    self.step("L", row["number"][1:], "reject=other")
                    rejected.append(row["id"])
        self.assertEqual(sorted(seen), sorted(awaiting + own))
        self.assertFalse(later & set(seen[: 4200 - 99]))
        self.cluster.settle()
        closed = [
            {row["id"] for row in page}
            for page in self.pages("G", "closed", itertools.cycle(others))
        ]
        self.assertEqual(closed, [set(rejected[-99:]), set(rejected[:-99])])
        for kind in ("open", "closed"):
            self.assertEqual(self.query("X", f"{kind}._port.X._ocn"), [])
            self.assertEqual(self.query("X", f"{kind}._port.L._ocn"), "REFUSED")
