"""A law for random stories: after a hand-over, a reissue, a port by import or a return to the block,
nothing of the last subscriber can be read, used or called.

The subscriber gets a value for every attribute of src/model/attribute.def, so a new attribute is
covered by itself. A failure prints its seed and story. STORIES=17 or STORIES=100-200 in the
environment chooses the seeds."""

import collections
import json
import pathlib
import random
import re

import dns.message
import dns.query

from fixtures import api, fixture, lists, update_fixture

MARK = "leaver"  # is in each free text of the last subscriber
PINS = "tulip-49382177", "daisy-50493288"  # the leaver's and the successor's
Attribute = collections.namedtuple("Attribute", "name is_private kind flags")

# A value for each kind. A free text names its attribute, so that a failure does too.
SAMPLES = {
    "TEXT": MARK + "-{name}",
    "ASCII": MARK + "-{name:.9}",
    "CNAM": MARK + "-{name}",
    "SUSPENSION": f"sip:{MARK}@barred.example",
    "LOCK": "port",
    "LRN": "+{prefix}0000",
    "LINE_TYPE": "voip",
    "STATUS": "assigned",
}
# These say who holds a number and how, so a carrier does not store them as plain values.
NOT_VALUES = "ocn inherit route digits aging-until frozen reserved list origin since".split()
RECORDS = {  # for each RECORD_VALUE: whether it is private, and its record
    "route": (False, "NAPTR", f'100 10 "u" "E2U+sip" "!^.*$!sip:{MARK}@pbx.example!" .'),
    "backup_route": (False, "NAPTR", f'100 20 "u" "E2U+sip" "!^.*$!sip:{MARK}@mobile.example!" .'),
    "naptr": (False, "NAPTR", f'100 50 "u" "E2U+sms:mailto" "!^.*$!mailto:{MARK}@a.example!" .'),
    "certificate": (False, "URI", f'10 1 "https://{MARK}.example/"'),
    "coordinates": (True, "LOC", "40 41 21 N 74 2 40 W 0m"),
}


def read_table():
    """Return the attributes that a number can have, and the names of the other values."""
    text = pathlib.Path(fixture.Options.top, "src/model/attribute.def").read_text()
    rows = re.findall(
        r'^ATTRIBUTE\(\w+, "([\w-]+)",([^,]+),\s+\w+,\s+VALUE_(\w+),(?:\s+\d+,){3}([^,]+),',
        text,
        re.M,
    )
    assert len(rows) == text.count("\nATTRIBUTE(")
    attributes = [
        Attribute(name + "own" * name.endswith("-"), is_private, kind, flags)
        for name, places, kind, flags in rows
        for is_private, place in ((False, "AT_NUMBER"), (True, "AT_WHOIS"))
        if {place, "AT_ANY"} & {*re.findall(r"\w+", places)} and name not in NOT_VALUES
    ]
    return attributes, re.findall(r'^RECORD_VALUE\("(\w+)"', text, re.M)


def owner(number):
    return ".".join(reversed(number.lstrip("+")))


class Story:
    """One number, with two carriers of its own. Ann has it first, and then Bob."""

    def __init__(self, test, seed):
        self.test, self.registrar, self.boss = test, test.registrar, test.boss
        self.chance, self.told = random.Random(seed), []
        self.prefix = f"4930{1000 + seed}"
        self.number, self.extension = f"+{self.prefix}1234", f"+{self.prefix}123456"
        self.path = f"/v1/numbers/{self.number}"
        self.first, self.second = f"A{seed}", f"B{seed}"
        self.keys = {
            ocn: self.registrar.ctl("key", "add", ocn, "--role", "carrier", "--ocn", ocn).stdout
            for ocn in (self.first, self.second)
        }
        self.holder = self.first
        self.is_in_block, self.has_new_pin = True, False
        self.given = {}  # the text of each Attribute that Ann has

    def maybe(self):
        return self.chance.random() < 0.5

    def carrier(self, ocn=None):
        return api.Client(self.registrar, self.keys[ocn or self.holder])

    def do(self, client, *request):
        self.told.append(request)
        return client.ok(*request)

    def load(self, query, **cells):
        rows = [{"number": self.number, **cells}] if cells else []
        if "sheet" in query and self.is_in_block:
            rows.append({**dict.fromkeys(rows[0], ""), "number": f"+{self.prefix}*"})
            query += f"&ocn={self.holder}"
        text = "\n".join(map(",".join, [rows[0], *(row.values() for row in rows)])) + "\n"
        self.told.append((query, text))
        lines = self.boss.load(query, text, confirms=True)
        assert lines[-1]["ok"], lines

    def update(self, records, answer=None, key=None):
        self.told.append(("UPDATE", answer, records))
        made = update_fixture.message(key or update_fixture.Key(self.keys[self.holder]))
        if answer:
            made.present("_force." + owner(self.number), "TXT", answer)
        for name, kind, text in records:
            made.add(name, 300, kind, text)
        got = update_fixture.send(self.registrar.address, made, "tcp")
        assert got.rcode == "NOERROR", got

    def sign_in(self, pin):
        return api.subscriber(self.registrar, self.number, pin)

    # --- Ann

    def begin(self, ending):
        self.is_in_block = ending not in WITHOUT_BLOCK
        name = f"+{self.prefix}*" if self.is_in_block else self.number
        self.registrar.ctl("allocate", name, "--ocn", self.first, "--digits", "12-14")
        if ending in AFTER_PORT:
            self.holder = self.second
            self.load(f"sync=ports{self.prefix}", ocn=self.second)
        public, below = owner(self.number), owner(self.extension)
        first = {"assignee": f"{MARK}-assignee", "contact": [f"{MARK}-former@a.example"]}
        self.do(self.carrier(), "PATCH", self.path, first)
        attributes, other_values = read_table()
        # Most values are there in each story, but one of them must not hide the loss of another.
        chosen = [one for one in attributes if self.chance.random() < 0.8]
        for one in chosen:
            value = SAMPLES[one.kind].format(name=one.name, prefix=self.prefix)
            if "NUMBER_FACT" in one.flags:
                value = value.replace(MARK, "fact")
            self.given[one] = f"{one.name}={value}" + "@a.example" * (one.name == "contact")
        records = []
        for is_private, kind, text in map(RECORDS.__getitem__, other_values):
            records.append((public + ".w" * is_private, kind, text))
        records += [
            (below, *RECORDS["route"][1:]),
            (below + ".w", "TXT", f"location={MARK}-desk"),
            ("_sip._tcp." + public, "URI", f'10 1 "sip:{MARK}@service.example"'),
            ("_pin." + public, "TXT", PINS[0]),
        ]
        records += [
            (public + ".w" * one.is_private, "TXT", text) for one, text in self.given.items()
        ]
        self.update(records, key=update_fixture.authority(self.registrar))
        self.session = self.sign_in(PINS[0])
        if self.maybe():  # a subscriber sees the old values of such a change
            self.do(self.session, "PATCH", self.path, {"contact": [f"{MARK}-own@a.example"]})
        if self.maybe():
            self.do(self.carrier(), "PATCH", self.path + "?subscriber=same", {"assignee": MARK})
        self.rival = self.first if self.holder == self.second else self.second
        terms = {"numbers": [self.number], "for": self.rival}
        self.code = self.do(self.carrier(), "POST", "/v1/port-codes", terms)["code"]
        assert MARK in self.everything(), "the law would see nothing"

    # --- how Ann leaves

    def hand_over_by_api(self):
        client = self.chance.choice([self.carrier(), self.boss])
        body = {"assignee": self.chance.choice(["Bob", None])}
        self.has_new_pin = self.maybe()
        if self.has_new_pin:
            body["pin"] = PINS[1]
        self.do(client, "PATCH", self.path + "?subscriber=new", body)

    def hand_over_by_update(self):
        self.update([(owner(self.number) + ".w", "TXT", "assignee=Bob")], "new-subscriber")

    def hand_over_by_command(self):
        words = "set", self.number, "assignee=Bob", "--new-subscriber", "--new-pin-file", "-"
        self.registrar.ctl(*words, input=PINS[1])
        self.has_new_pin = True

    def hand_over_by_import(self):
        self.load("subscriber=new" + "&force=true" * self.maybe(), assignee="Bob")

    def hand_over_by_sheet(self):
        self.load("sheet=true&subscriber=new&take_over=true", assignee="Bob")

    def hand_over_by_sync(self):
        self.load(f"sync=names{self.prefix}&subscriber=new", ocn=self.holder, assignee="Bob")

    def hand_over_by_take_over(self):
        self.holder = self.rival
        self.load("take_over=true&subscriber=new", ocn=self.holder, assignee="Bob")

    def release(self):
        self.do(self.carrier(), "POST", "/v1/numbers/release", {"numbers": [self.number]})

    def reissue_by_api(self):
        self.release()
        self.holder = self.chance.choice([self.first, self.second])
        body = {"numbers": [self.number], "carrier": self.holder}
        self.do(self.boss, "POST", "/v1/numbers?force=true", body)

    def reissue_by_update(self):
        self.release()
        records = [(owner(self.number), "TXT", f"ocn={self.holder}")]
        self.update(records, key=update_fixture.authority(self.registrar))

    def reissue_by_import(self):
        self.release()
        self.load("force=true", ocn=self.holder)

    def reissue_by_sheet(self):
        self.release()
        self.load("sheet=true", assignee="Bob")

    def reissue_from_outside(self):
        terms = {"numbers": [self.number], "from": self.holder, "to": "OTHER"}
        self.do(self.boss, "POST", "/v1/ports?force=true", terms)
        if self.maybe():
            self.load("", **{"from": "OTHER", "ocn": self.holder})
        else:
            terms |= {"from": "OTHER", "to": self.holder, "set": {"route": "sip:bob@b.example"}}
            self.do(self.boss, "POST", "/v1/ports", terms)

    def port_by_import(self):
        self.load("", **{"from": self.holder, "ocn": self.rival})
        self.holder = self.rival

    def port_by_sync(self):
        self.holder = self.rival
        self.load(f"sync=ports{self.prefix}", ocn=self.holder)

    def return_by_sync(self):
        self.holder = self.first
        self.load(f"sync=ports{self.prefix}", number=f"+{self.prefix}9999", ocn=self.second)

    def return_by_import(self):
        self.load("", **{"from": self.holder, "action": "delete"})
        self.holder = self.first

    def return_to_its_origin(self):
        """The number lies in no block, so it stays assigned."""
        self.return_by_import()

    # --- the law

    def served(self, name, kind):
        query = dns.message.make_query(f"{name}.{fixture.ZONE}", kind)
        key = update_fixture.Key(self.keys[self.holder])
        query.use_tsig(key.ring)
        host, port = self.registrar.address
        answer = dns.query.tcp(query, host, fixture.PATIENCE, port).answer
        return [f"{name} {kind} {record}" for rrset in answer for record in rrset]

    def records(self):
        """What DNS shows the holder."""
        public = owner(self.number)
        names = public, public + ".w", owner(self.extension), owner(self.extension) + ".w"
        return [
            record
            for name in (*names, "_sip._tcp." + public)
            for kind in ("TXT", "NAPTR", "URI", "LOC")
            for record in self.served(name, kind)
        ]

    def everything(self):
        shown = [self.carrier().get(f"/v1/numbers/{one}") for one in (self.number, self.extension)]
        return "\n".join([*self.records(), *map(json.dumps, shown)])

    def check(self, ending):
        """A port keeps the subscriber, so the public values that do not end at a port stay. A
        number from outside keeps only its lock."""
        is_port = ending.__name__.startswith("port")
        stay = {
            text: one
            for one, text in self.given.items()
            if (is_port and not one.is_private and "ENDS_AT_PORT" not in one.flags)
            or (ending is Story.reissue_from_outside and one.name == "lock")
        }

        def assert_clean(text, where):
            for value in filter(re.compile(MARK).search, stay):
                text = text.replace(value.partition("=")[2], "")
            found = re.findall(rf"(?i)\S*{MARK}\S*| LOC .*", text)
            assert not found, f"{where} has {found}"

        records = "\n".join(self.records())
        for one, text in self.given.items():
            if "NUMBER_FACT" not in one.flags:
                assert text in stay or text not in records, f"{text} has survived"
            elif ending.__name__.startswith("hand_over") and self.holder == self.first:
                assert text in records, f"{text} has been lost"
        assert_clean(self.everything(), "the holder's view")
        assert self.session.call("GET", self.path).status == 401, "the session has survived"
        assert not self.sign_in(PINS[0]), "the PIN has survived"

        if not self.has_new_pin:
            self.do(self.carrier(), "PATCH", self.path, {"pin": PINS[1]})
        self.do(self.carrier(), "PATCH", self.path, {"contact": ["bob@b.example"]})
        bob = self.sign_in(PINS[1])
        assert_clean(json.dumps(bob.get(self.path)), "Bob's view")
        events = bob.get("/v1/events")["items"]
        assert_clean(json.dumps(events), "Bob's history")
        assert is_port or "port-code-issued" not in str(events), "Bob's history has the code"

        gaining = self.first if self.holder == self.second else self.second
        terms = {"numbers": [self.number]}
        refusal = self.carrier(gaining).refusal("POST", "/v1/ports", {**terms, "code": self.code})
        assert refusal[1] == "pin-wrong", f"the port code gets {refusal}"
        order = self.do(self.carrier(gaining), "POST", "/v1/ports", terms)
        notices = self.boss.get(f"/v1/events?notices=true&number={self.number}")["items"]
        warned = json.dumps([one for one in notices if order["id"] in json.dumps(one)])
        assert "bob@b.example" in warned, notices
        assert is_port or MARK not in warned, f"the warning of Bob's order has {warned}"


ENDINGS = [
    method
    for name, method in vars(Story).items()
    if re.match("(hand_over|reissue|port|return)_", name)
]
AFTER_PORT = Story.return_by_sync, Story.return_by_import, Story.return_to_its_origin
WITHOUT_BLOCK = (Story.return_to_its_origin,)


@fixture.slow
@fixture.group("stories")
class Leavers(lists.Lists):
    def test_nothing_of_the_last_subscriber_remains(self):
        self.registrar.hurry_hasher()
        for seed in fixture.seeds(len(ENDINGS), 10 * len(ENDINGS)):
            with self.subTest(seed=seed):
                ending, story = ENDINGS[seed % len(ENDINGS)], Story(self, seed)
                try:
                    story.begin(ending)
                    ending(story)
                    story.check(ending)
                except AssertionError as error:
                    told = [f"STORIES={seed}, {ending.__name__}: {error}", *map(str, story.told)]
                    raise fixture.Failure("\n".join(told)) from error
