"""Random requests by random actors: a model of the rules and the server agree
on every answer, and on the whole state in between and at the end."""

import collections
import os
import random
import select
import socket
import unittest

import dns.rcode

import bed
import rules_model
import update_bed

OCNS = ["1510", "5678", "9ABC"]
PINS = ["493821", "862047"]
CODES = ["0123456789abcdef", "fedcba9876543210"]
WINDOW = 64      # requests that are on their way
CHECK_EVERY = 5000


class Requests:
    """Random ones, close enough together to meet."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.set_lately = []  # PINs and port codes

    def digits(self):
        """Of a small tree below 12, now and then outside of the pool."""
        chance = self.random
        top = "12" if chance.random() < 0.95 else "99"
        return top + "".join(chance.choice("012")
                             for _ in range(chance.choice([1, 2, 2, 3, 3])))

    def name(self, blocks=0.3):
        digits = self.digits()
        if self.random.random() < blocks:
            return rules_model.block_name(digits[:self.random.randint(2, 4)])
        return rules_model.number_name(digits)

    def prereq(self, actor):
        chance = self.random
        which = chance.choice(["nx"] * 5 + ["has"] * 3 + [
            "yx", "yxrrset", "nxrrset", "value", "whois"])
        name = self.name()
        if which == "has":
            return "has", rules_model.number_name(self.digits()), \
                f"ocn={actor or '1510'}"
        if which in ("nx", "yx"):
            return which, name
        if which == "whois":
            return "nx", name + ".w"
        if which == "value":
            return "value", name, "TXT", f"ocn={chance.choice(OCNS)}"
        return which, name, chance.choice(["TXT", "NAPTR"])

    def change(self, actor):
        chance = self.random
        mine = actor or chance.choice(OCNS)
        which = chance.random()
        name = self.name()
        number = rules_model.number_name(self.digits())
        if which < 0.35:
            return "add", name, "TXT", f"ocn={mine}"
        if which < 0.38:
            return "add", name, "TXT", f"ocn={chance.choice(OCNS)}"
        if which < 0.42:
            return "add", name, "TXT", f"lrn=1201{chance.choice('12')}"
        if which < 0.50:
            return "add", name, "TXT", "cnam=" + chance.choice("ABC")
        if which < 0.52:
            return "add", name, *chance.choice([
                ("URI", '10 1 "sip:a@example.net"'),
                ("LOC", "40 42 0.000 N 74 00 0.000 W 10m 1m 10000m 10m")])
        if which < 0.60:
            at = chance.choice([10, 20])
            return "add", number, "NAPTR", f'100 {at} "u" "E2U+sip" ' \
                f'"!^.*$!sip:{at}@example.net!" .'
        if which < 0.72:
            return "add", name, "TXT", "status=released"
        if which < 0.76:
            return "delete", name, None, None
        if which < 0.79:
            return "delete", name, chance.choice(["TXT", "NAPTR", "URI"]), None
        if which < 0.81:
            return "delete", name, "TXT", f"ocn={mine}"
        if which < 0.90:
            return "add", name + ".w", "TXT", "zip=" + chance.choice("12")
        if which < 0.92:
            return "delete", name + ".w", None, None
        if which < 0.94:
            return "add", chance.choice(OCNS).lower() + "._ocn", "TXT", \
                chance.choice(["name=N", "contact=a", "contact=b"])
        if which < 0.96:
            return "add", name, "TXT", chance.choice(
                ["status=none", "x-own=1", "zip=1", "colour=red", "plain"])
        if which < 0.98:
            return "add", name, "TXT", "otc=1"
        if actor is None:
            return "add", "x." + number, "TXT", "hello"
        return "add", chance.choice(["host", "120._pool", "x." + number]), \
            "TXT", "pool=open"

    def request(self):
        """actor, prereqs, changes"""
        chance = self.random
        actor = chance.choice(OCNS * 6 + [None])
        prereqs = [self.prereq(actor) for _ in
                   range(chance.choice([0, 0, 0, 1, 1, 2]))]
        changes = [self.change(actor) for _ in
                   range(chance.choice([1, 1, 1, 2, 2, 3, 5]))]
        if actor is None:
            # what the authority writes badly is only a warning, and is not
            # what this is about
            changes = [change for change in changes
                       if change[3:] not in (("status=none",), ("zip=1",),
                                             ("colour=red",), ("plain",))]
        if chance.random() < 0.02:
            prereqs.append(("dry",))
        return actor, prereqs, changes

    def pin_request(self):
        """The same with PINs, which cost the server time, and port codes. What
        is shown was mostly set lately."""
        chance = self.random
        actor = chance.choice(OCNS * 6 + [None])
        name = rules_model.number_name(self.digits())
        new = chance.choice([
            ("pin", name, chance.choice(PINS)),
            ("code", name, f"{chance.choice(OCNS)}:{chance.choice(CODES)}")])
        which = chance.random()
        if which < 0.45:
            self.set_lately = [*self.set_lately[-3:], new]
            return chance.choice([actor, None]), [], [new]
        if which < 0.5:
            return actor, [], [(*new[:2], None)]
        kind, name, secret = chance.choice([new, *self.set_lately])
        if kind == "code":
            ocn, secret = secret.split(":")
            actor = chance.choice([actor, ocn])
        changes = [("add", name, "TXT", f"ocn={actor or '1510'}")]
        if chance.random() < 0.3:
            changes.append((new[0], name, new[2]))
        if chance.random() < 0.3:
            changes.append(self.change(actor))
        return actor, [(kind, name, secret)], changes


def full(name):
    return f"{name}.{bed.ZONE}." if name else f"{bed.ZONE}."


def quoted(rrtype, text):
    return f'"{text}"' if rrtype == "TXT" else text


def to_message(key, prereqs, changes):
    made = update_bed.message(key)
    for prereq in prereqs:
        which = prereq[0]
        if which == "nx":
            made.absent(full(prereq[1]))
        elif which == "yx":
            made.present(full(prereq[1]))
        elif which == "nxrrset":
            made.absent(full(prereq[1]), prereq[2])
        elif which == "yxrrset":
            made.present(full(prereq[1]), prereq[2])
        elif which == "value":
            made.present(full(prereq[1]), prereq[2], f'"{prereq[3]}"')
        elif which == "dry":
            made.present(full("_dryrun"), "TXT", '"1"')
        else:
            made.present(full(f"_{which}.{prereq[1]}"), "TXT",
                         f'"{prereq[2]}"')
    for change in changes:
        if change[0] in ("pin", "code") and change[2] is None:
            made.delete(full(f"_{change[0]}.{change[1]}"), "TXT")
        elif change[0] in ("pin", "code"):
            made.add(full(f"_{change[0]}.{change[1]}"), 3600, "TXT",
                     f'"{change[2]}"')
        elif change[0] == "add":
            made.add(full(change[1]), 300, change[2],
                     quoted(change[2], change[3]))
        elif change[3] is not None:
            made.delete(full(change[1]), change[2],
                        quoted(change[2], change[3]))
        elif change[2] is not None:
            made.delete(full(change[1]), change[2])
        else:
            made.delete(full(change[1]))
    return made


class Agreement(unittest.TestCase):
    def setUp(self):
        # the mark of a low pool would take a slot that the model does not know
        self.registrar = bed.Registrar(extra="pool-low: 0\n")
        self.registrar.init("--ns", "ns1=127.0.0.1")
        self.registrar.start()
        self.registrar.ctl("pool", "open", "+12", "--digits", "4-5",
                           "--block", "3", "--rest", "0")
        # numbers outside of the pool do not rest, either
        self.registrar.ctl("pool", "open", "+99", "--rest", "0")
        self.registrar.ctl("pool", "close", "+99")
        self.keys = {None: update_bed.authority(self.registrar)}
        self.model = rules_model.Model()
        for ocn in OCNS:
            self.keys[ocn] = update_bed.Key(self.registrar.ctl(
                "key", "add", f"admin.{ocn}", "--role", "carrier", "--ocn",
                ocn).stdout)
            # a carrier has a name from its first key on
            self.model.records[f"{ocn.lower()}._ocn"] = {
                "TXT": {f"name={ocn}"}}
        self.model.records["12._pool"] = {
            "TXT": {"pool=open", "digits=4-5", "block=3", "rest=0"}}
        self.model.records["99._pool"] = {"TXT": {"rest=0"}}
        self.sock = socket.socket(socket.AF_INET, socket.SOCK_STREAM)
        self.sock.connect(self.registrar.address)
        self.buffer = b""
        self.early = {}  # answers that came before their turn, by id
        self.sent = {}   # messages, by id
        self.whois = set()

    def tearDown(self):
        self.sock.close()
        self.registrar.stop()

    def receive(self):
        while len(self.buffer) < 2 or len(self.buffer) < 2 + \
                int.from_bytes(self.buffer[:2], "big"):
            ready, _, _ = select.select([self.sock], [], [],
                                        bed.PATIENCE)
            if not ready:
                raise bed.Failure("no answer")
            got = self.sock.recv(65536)
            if not got:
                raise bed.Failure("the server closed the connection")
            self.buffer += got
        length = int.from_bytes(self.buffer[:2], "big")
        data = self.buffer[2:2 + length]
        self.buffer = self.buffer[2 + length:]
        return data

    def public_records(self):
        """The explicit ones and the derived ones, as the model has them."""
        path = self.registrar.export(
            "zone", f"{self.registrar.directory}/zone")
        found = {}, {}
        with open(path) as lines:
            for line in lines:
                if line.startswith("$"):
                    continue
                is_derived = line.endswith("; derived\n")
                name, _, _, rrtype, text = line.split(" ", 4)
                text = text.removesuffix("; derived\n").strip()
                if name in ("@", "w", "h", "free", "ns1", "update"):
                    continue
                if rrtype == "TXT":
                    text = text.strip('"')
                found[is_derived].setdefault(name, {}).setdefault(
                    rrtype, set()).add(text)
        return found

    def compare_whois(self, seed, n):
        """Prerequisites see what is there itself; a query would be answered
        by a block's wildcard, too."""
        records = self.model.all_records()
        for name in sorted(self.whois):
            made = update_bed.message(self.keys[None])
            texts = records.get(name, {}).get("TXT", ())
            for text in texts:
                made.present(full(name), "TXT", f'"{text}"')
            if not texts:
                made.absent(full(name))
            answer = update_bed.send(self.registrar.address, made)
            self.assertEqual(
                answer.rcode, "NOERROR",
                f"seed {seed}, after {n} requests, {name}: model {texts}")

    def compare_states(self, seed, n):
        explicit, derived = self.public_records()
        public = {name: types
                  for name, types in self.model.all_records().items()
                  if not name.endswith(".w")}
        for what, mine, theirs in (
                ("explicit", public, explicit),
                ("derived", self.model.derived(), derived)):
            lines = [f"{what} {name}: model {mine.get(name)}, server "
                     f"{theirs.get(name)}"
                     for name in sorted(set(mine) | set(theirs))
                     if mine.get(name) != theirs.get(name)]
            if lines:
                self.fail(f"seed {seed}, after {n} requests:\n" +
                          "\n".join(lines[:20]))
        self.compare_whois(seed, n)

    def drive(self, seed, count, make):
        """Requests one after the other, but many on their way: over one
        connection the server judges them in the order they were sent."""
        waiting = collections.deque()
        codes = collections.Counter()
        for n in range(count):
            actor, prereqs, changes = make()
            self.whois |= {change[1] for change in changes
                           if change[1].endswith(".w")}
            made = to_message(self.keys[actor], prereqs, changes)
            update_bed.renumber(made, n & 0xffff)
            data = made.to_wire(max_size=65535)
            waiting.append((actor, prereqs, changes, made.id))
            self.sent[made.id] = data
            self.sock.sendall(len(data).to_bytes(2, "big") + data)
            while len(waiting) >= self.window or \
                    (n + 1) % CHECK_EVERY == 0 and waiting:
                self.take(seed, n, waiting, codes)
            if (n + 1) % CHECK_EVERY == 0:
                self.compare_states(seed, n)
        while waiting:
            self.take(seed, count, waiting, codes)
        self.compare_states(seed, count)
        return codes

    def take(self, seed, n, waiting, codes):
        """One more answer, and what it makes known in the order of sending."""
        data = self.receive()
        number = int.from_bytes(data[:2], "big")
        if data[3] & 15 == dns.rcode.SERVFAIL:
            # not known in time: the same bytes again, as a client does
            codes["SERVFAIL"] += 1
            self.assertLess(codes["SERVFAIL"], 1000)
            again = self.sent[number]
            self.sock.sendall(len(again).to_bytes(2, "big") + again)
            return
        self.early[number] = data
        while waiting and waiting[0][3] in self.early:
            actor, prereqs, changes, number = waiting.popleft()
            got = dns.rcode.to_text(self.early.pop(number)[3] & 15)
            wanted = self.model.judge(actor, prereqs, changes)
            codes[got] += 1
            if got != wanted:
                self.fail(f"seed {seed}, request {n}: server {got}, model "
                          f"{wanted}\n{actor} {prereqs} {changes}\n"
                          f"{self.registrar.log_text()[-600:]}")

    @bed.slow
    def test_random(self):
        seed = int(os.environ.get("SEED", random.randrange(1 << 30)))
        count = 100000 if bed.Options.is_long else 10000
        self.window = WINDOW
        made = Requests(seed)
        codes = self.drive(seed, count, made.request)
        print(f"# seed {seed}: {dict(codes)}")
        # none of the answers is rare
        for code in ("NOERROR", "REFUSED", "YXDOMAIN", "NXRRSET"):
            self.assertGreater(codes[code], count // 100)

    @bed.slow
    def test_random_pins(self):
        seed = int(os.environ.get("SEED", random.randrange(1 << 30)))
        count = 3000 if bed.Options.is_long else 300
        self.window = 1
        made = Requests(seed)

        def make():
            return made.pin_request() if made.random.random() < 0.5 else \
                made.request()
        codes = self.drive(seed, count, make)
        print(f"# seed {seed}: {dict(codes)}")
