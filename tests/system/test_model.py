"""A registrar and the model of the rules get the same random requests. They
agree on every RCODE, and on what queries get afterwards.

Each story of 250 requests has a prefix and a seed of its own. STORIES=17-17
in the environment plays only that one.

Thieves play stories of their own, which need no model: whatever they do, the
number stays. The journal of all stories must have the events of its changes.

Some stories of both kinds are played twice more, by UPDATE and through the API,
in the form that both can express (rules_calls.py)."""

import collections
import datetime
import functools
import os
import random
import re
import unittest
import urllib.parse

import dns.message
import dns.rcode
import dns.rdata
import dns.rdatatype

import api
import bed
import journals
import rules_calls
import rules_model
import rules_requests
import update_bed
import wire
from rules_model import AUTHORITY, SUBSCRIBER

STORY_LENGTH = 250
Result = collections.namedtuple("Result", "rcode reason action")
TYPES = "TXT", "NAPTR", "URI", "LOC"
DAY = re.compile(rb"(?<=aging=).*")  # midnight may pass during the test


def owner(name, front="", top=""):
    return ".".join(filter(None, [front, *reversed(name), top, bed.ZONE])) + "."


@functools.cache
def rdata(rrtype, text):
    return dns.rdata.from_text("IN", rrtype,
                               f'"{text}"' if rrtype == "TXT" else text)


def add_prereq(made, kind, name, *what):
    if kind[:2] in ("nx", "yx"):
        (made.absent if kind[0] == "n" else made.present)(owner(name), *what)
    else:
        made.present(owner(name, "_" + kind), rdata("TXT", *what or "1"))


def add_change(made, kind, name, *what):
    if kind == "add":
        made.add(owner(name), what[0], rdata(*what[1:]))
    elif kind == "unset":
        made.delete(owner(name), rdata("TXT", *what))
    elif kind == "delete" and what[1]:
        made.delete(owner(name), rdata(*what))
    elif kind == "delete":
        made.delete(owner(name), *filter(None, what))
    elif kind == "whois":
        made.add(owner(name, top="w"), 300, rdata("TXT", *what))
    elif kind == "pool":
        said = "%d-%d" % what[1] if what[0] == "digits" else what[1]
        made.add(f"{name}._pool", 300, rdata("TXT", f"{what[0]}={said}"))
    elif kind == "successor":
        made.replace(f"{name}._ocn", 300, rdata(
            "TXT", f"successor={what[0]}" if what[0] else "name=Carrier"))
    elif what[0] is None:
        made.delete(owner(name, "_" + kind), "TXT")
    else:
        made.add(owner(name, "_" + kind), 86400, rdata("TXT", *what))


@functools.cache
def rcodes_of_errors():
    with open(os.path.join(bed.Options.top, "src/model/error_code.def")) as text:
        return {code: dns.rcode.to_text(int(rcode)) for code, rcode in re.findall(
            r'(?m)^ERROR_CODE\(\w+, "([^"]+)", (\d+)', text.read())}


class Agreement(unittest.TestCase):
    maxDiff = None
    is_narrowed = False  # to requests that the API can express
    uses_api = False

    def setUp(self):
        self.registrar = bed.Registrar()
        self.registrar.init("--ns", "ns1=127.0.0.1")
        self.registrar.start()
        self.addCleanup(self.registrar.stop)
        self.registrar.hurry_hasher()
        self.keys = {AUTHORITY: update_bed.authority(self.registrar), SUBSCRIBER: None}
        for ocn in rules_requests.OCNS:
            self.keys[ocn] = update_bed.Key(self.registrar.ctl(
                "key", "add", f"admin.{ocn}", "--role", "carrier", "--ocn",
                ocn).stdout)
        self.keys[rules_requests.DESK] = update_bed.Key(self.registrar.ctl(
            "key", "add", "desk.1510", "--role", "carrier", "--ocn", "1510",
            "--may", "change").stdout)
        self.rcodes = collections.Counter()
        self.results = []
        self.codes = {}  # a story's port code at a name -> the one that the API made

    def send(self, request):
        """The request as it was sent, and its answer."""
        request, call = rules_calls.nearest(*request) if self.is_narrowed else (request, None)
        answer = self.call(*request, call) if call and self.uses_api else self.update(*request)
        self.rcodes[answer.rcode] += 1
        self.results.append((answer.rcode, bool(call)))
        return request, answer

    def call(self, actor, prereqs, changes, call):
        kind, name, *what = changes[0]
        client = api.Client(self.registrar, self.keys[actor])
        if actor == SUBSCRIBER:
            client.headers["Authorization"] = "Bearer " + client.ok(
                "POST", "/v1/login", {"number": "+" + name, "pin": prereqs[0][2]})["token"]
        if "code" in (call.body or ()):
            call.body["code"] = self.codes.get((name, call.body["code"]), call.body["code"])
        status, body, _ = client.call(
            call.method, f"{call.path}?{urllib.parse.urlencode(call.query)}", call.body,
            {"Idempotency-Key": str(len(self.results))})
        if status >= 400 and re.search("holds it already|nothing to port", body["detail"]):
            # an order must move its numbers; a plain UPDATE need not
            return self.update(actor, [(*one[:2], call.body["code"]) if one[0] == "code" else one
                                       for one in prereqs], changes)
        if status >= 400:
            # the API has words of its own for the prerequisites that it adds
            is_prereq = re.search("allocate it first|losing carrier does not|spent or wrong",
                                  body["detail"])
            return Result("NXRRSET" if is_prereq else rcodes_of_errors()[body["code"]],
                          body["detail"], None)
        if "dry_run" in call.query:
            return Result("NOERROR", "", None)
        if kind != "code":
            return Result("NOERROR", "", body["action_id"])
        if what[0]:
            self.codes[name, what[0].split(":")[1]] = body["code"]
        return Result("NOERROR", "", f"{len(self.results):024}")  # nothing undoes a code

    def update(self, actor, prereqs, changes):
        made = update_bed.message(self.keys[actor], bed.ZONE)
        # the same bytes again would get the first answer
        update_bed.renumber(made, self.rcodes.total() & 0xffff)
        for prereq in prereqs:
            add_prereq(made, *prereq)
        for change in changes:
            add_change(made, *change)
        data = made.to_wire()

        def decided():
            answer = update_bed.Answer(wire.ask_udp(self.registrar.address, data),
                                       made.keyring, made.mac)
            return answer.rcode != "SERVFAIL" and answer
        return bed.until("a decision", decided)

    def compare_answers(self, model, names, types):
        asked = [(name, rrtype) for name in sorted(names) for rrtype in types]
        answers = wire.ask_many(self.registrar.address, [
            wire.query(owner(name)[:-1], rrtype) for name, rrtype in asked])
        for (name, rrtype), answer in zip(asked, answers):
            ttl, texts = model.answer(name).get(rrtype, (0, ()))
            self.assertEqual(
                {(one[2], DAY.sub(b"", one[3])) for one in wire.sections(answer)[1][0]},
                {(ttl, DAY.sub(b"", rdata(rrtype, text).to_wire())) for text in texts},
                f"{name}: first the server, second the model")

    def compare_whois(self, model, names):
        """Prerequisites see a name's own whois data; a query gets a block's, too."""
        made = update_bed.message(self.keys[AUTHORITY])
        for name in names:
            for text in model.whois.get(name, {}).values():
                made.present(owner(name, top="w"), rdata("TXT", text))
            if name not in model.whois:
                made.absent(owner(name, top="w"))
        answer = update_bed.send(self.registrar.address, made, "tcp")
        self.assertEqual(answer.rcode, "NOERROR", answer)

    def play(self, story, told):
        """Play one story. told gets each request that the registrar has done."""
        model = rules_model.Registry(datetime.date.today())
        # a PIN costs as much time as fifty other requests
        requests = rules_requests.Requests(
            random.Random(story), model, str(1000 + story),
            pin_weight=4 if story % 4 == 0 else 0)
        names = set()
        for request in requests.some(STORY_LENGTH):
            request, answer = self.send(request)
            action = answer.action
            rcode, why = model.update(*request, action)
            self.assertEqual(answer.rcode, rcode,
                             f"{request}\nserver: {answer.reason}\nmodel: {why}")
            names.update(requests.recent)
            if action:
                told.append(f"action {action}: {request}")
                self.compare_answers(model, {*requests.recent, *model.log.get(
                    action, (None, ()))[1]}, TYPES[:2])
        self.compare_answers(model, {*names, *model.zone(), *(
            name.rstrip("*") + "7" for name in names)}, TYPES)
        self.compare_whois(model, names)

    def play_all(self, play, stories):
        first, last = map(int, os.environ.get("STORIES", stories).split("-"))
        for story in range(first, last + 1):
            told = []
            try:
                play(story, told)
            except AssertionError as failure:
                raise bed.Failure("\n".join([f"story {story}", *told])) from failure
        print(f"# {dict(self.rcodes)}")

    @bed.slow
    def test_random(self):
        self.play_all(self.play, "1-400" if bed.Options.is_long else "1-16")
        self.check_events()

    @bed.slow
    def test_update_and_api(self):
        def play():
            self.play_all(self.play, "3-100" if bed.Options.is_long else "3-4")
            self.play_all(self.play_thief, "1-2")
            self.check_events()
            return self.results

        self.is_narrowed = True
        by_update = play()
        self.setUp()
        self.uses_api = True
        self.assertEqual(play(), by_update)
        self.assertGreater(sum(is_call for _, is_call in by_update), 0.7 * len(by_update))

    def check_events(self):
        self.registrar.stop()
        journals.check_events(journals.read(self.registrar.state))

    def play_thief(self, story, told):
        """The thief prepares, the subscriber is warned, the thief goes on."""
        def send(*request):
            request, answer = self.send(request)
            rcode = answer.rcode
            told.append(f"{rcode}: {request}")
            if rcode == "NOERROR":
                thief.actions.append(answer.action)
            return rcode == "NOERROR"

        thief = rules_requests.Thief(random.Random(story), str(2000 + story))
        for request in thief.opening():
            self.assertTrue(send(*request))
        for request in thief.some(4, thief.preparations):
            send(*request)
        for request in thief.defense():
            self.assertTrue(send(*request))
        for request in thief.some(10, thief.attacks):
            send(*request)
        for request in thief.ports():
            send(*request)
            self.assertTrue(self.holds("1510", thief.number), "the number has moved")

    def holds(self, ocn, number):
        answer = wire.ask_udp(self.registrar.address, wire.query(owner(number)[:-1], "TXT"))
        return f"ocn={ocn}".encode() in answer

    @bed.slow
    def test_thieves(self):
        """No number moves after its subscriber has set a new PIN and locked it."""
        self.play_all(self.play_thief, "1-30" if bed.Options.is_long else "1-8")
        self.check_events()
