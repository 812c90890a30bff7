"""A law for random stories: DNS UPDATE, the API and an ordinary import give a request the same
verdict, and leave the same registry behind.

Each interface has a registry of its own, and UPDATE is the one that the others are compared with.
The exceptions are the rows of a table in the manual. The test fails on a difference that the table
lacks, and on a row that no story meets. A failure prints its seed and story. STORIES=17 or
STORIES=100-200 in the environment chooses the seeds."""

import base64
import collections
import functools
import itertools
import json
import os
import re
import socket
import unittest
import urllib.parse

from fixtures import api, fixture, update_fixture
from updates import intended_differences as intended
from updates.intended_differences import ACCEPTED, API, IMPORT, UPDATE, Difference
from updates.random_requests import AUTHORITY, CODE, SCOPES, Author, Request, add

STATUSES = "", "&status=aging", "&status=reserved"  # together they list all numbers
STEPS = 60  # requests in a story
SPARE_STORIES = 30  # are played only as long as the others have left gaps
# What differs between any two registries: times, and the ids of orders.
INCIDENTAL = re.compile(r"\d{4}-\d\d-\d\d(T[\d:.]+Z)?|\b[0-9a-f]{24}\b")
# The stories must make each of these changes, and meet each of these refusals, alike in UPDATE and
# in the other interface. Otherwise the interfaces might agree merely because too little was tried.
COMMON_CHANGES = "allocate, set, entry, whois, reserve, release, withdraw, reassign, transfer"
CHANGES = {
    IMPORT: f"{COMMON_CHANGES}, claim, return".split(", "),
    API: f"{COMMON_CHANGES}, default, pin, code, lock, freeze, suspend, quote, reinstate, approve, "
    "port by pin, port by code, port by order, add carrier, remove carrier".split(", "),
}
COMMON_REFUSALS = "not-authorized not-holder in-use invalid-value aging locked reserved unknown-ocn"
REFUSALS = {
    IMPORT: COMMON_REFUSALS.split(),
    API: f"{COMMON_REFUSALS} not-allocated name-in-use length reroutes "
    "pin-wrong pin-invalid".split(),
}
CHANGES_MIN = 150  # for each interface

Verdict = collections.namedtuple("Verdict", "code text")


class Registry:
    """A registrar that takes a request in any of its wordings."""

    def __init__(self):
        self.registrar = fixture.Registrar()
        self.registrar.init()
        self.registrar.start()
        self.registrar.hurry_hasher()
        self.keys = {(AUTHORITY, "all"): update_fixture.authority(self.registrar)}
        self.codes = {}  # the port codes that the API has chosen in place of CODE, by number
        self.lines = {}  # of the current story, by the path that has shown them

    def read(self, path):
        """The text of an answer. Stories read so much that api.Client would be too slow."""
        with socket.socket(socket.AF_UNIX) as own:
            own.settimeout(fixture.PATIENCE)
            own.connect(f"{self.registrar.directory}/control.sock")
            own.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
            answer = b"".join(iter(lambda: own.recv(65536), b"")).decode()
        head, _, text = answer.partition("\r\n\r\n")
        assert head.split()[1] == "200" or "unknown-ocn" in text, f"{path}: {answer}"
        return text

    def view(self, path):
        return json.loads(self.read(path))

    def prepare(self, author):
        """Add the pools, carriers and keys of a story."""
        self.lines.clear()
        digits, records = author.prefix[1:], []
        for text in "pool=open", f"digits={author.digits}", "block-digits=8":
            records.append(add(f"{digits}._pool", text))
        records.append(add(f"{digits}9._pool", "pool=closed"))
        records += [add(f"{ocn}._ocn", f"name={ocn}") for ocn in author.carriers]
        for ocn, scope in itertools.product(author.members, SCOPES):
            name, secret = f"{scope}.{ocn.lower()}", base64.b64encode(os.urandom(32)).decode()
            for text in f"hmac-sha256:{secret}", f"scope={scope}":
                records.append(add(f"{name}._key.{ocn}._ocn", text))
            self.keys[ocn, scope] = update_fixture.Key(
                f'key "{name}" {{ algorithm hmac-sha256; secret "{secret}"; }};'
            )
        verdict = self.update(Request("prepare", AUTHORITY, "", {}, [], records))
        assert verdict.code == ACCEPTED, verdict

    def update(self, request):
        made = update_fixture.message(self.keys[request.by, request.scope], fixture.ZONE)
        if request.is_forced:
            made.present("_force", "TXT", "1")
        for at, text in request.prerequisites:
            if text is None:
                made.absent(at)
            else:
                made.present(
                    at, "TXT", self.codes.get(request.name, text) if text == CODE else text
                )
        for verb, at, *data in request.records:
            if verb == "add":
                made.add(at, 3600 if re.match(r"_code|.*\._ocn$", at) else 300, *data)
            else:
                made.delete(at, *data)
        got = update_fixture.send(self.registrar.address, made, "tcp", is_slow=True)
        if got.rcode == "NOERROR":
            if request.kind == "code":
                self.codes.pop(request.name, None)
            return Verdict(ACCEPTED, got.reason)
        return Verdict(got.error, got.reason)

    def call(self, request):
        method, path, body = request.call
        if "ORDER" in path:
            (order,) = self.view(f"/v1/ports?state=open&number=%2B{request.name[1:]}")["items"]
            path = path.replace("ORDER", order["id"])
        if body and body.get("code") == CODE:
            body = body | {"code": self.codes.get(request.name, CODE)}
        client = api.Client(self.registrar, self.keys[request.by, request.scope])
        got = client.call(method, f"{path}?{urllib.parse.urlencode(request.options)}", body)
        if got.status >= 400:
            return Verdict(got.body["code"], got.body["detail"])
        if request.kind == "code":
            self.codes[request.name] = got.body["code"]
        return Verdict(ACCEPTED, "")

    def load(self, request):
        text = f"{','.join(request.row)}\n{','.join(request.row.values())}\n"
        client = api.Client(self.registrar, self.keys[request.by, request.scope])
        query = urllib.parse.urlencode(request.options)
        got = client.call("POST", f"/v1/imports?{query}", text, {"Content-Type": "text/csv"})
        if got.status >= 400:
            return Verdict(got.body["code"], got.body["detail"])
        if got.body[-1]["ok"]:
            return Verdict(ACCEPTED, "")
        error = next(line for line in got.body if line["type"] == "error")
        return Verdict(error["code"], error["detail"])

    def send(self, request, interface):
        return {UPDATE: self.update, API: self.call, IMPORT: self.load}[interface](request)

    def contents(self, author, carriers):
        """All that the registry has of a story, as a set of lines. To save time, the settings of
        other carriers than `carriers` are those that were read last."""
        digits = author.prefix[1:]
        paths = [f"/v1/records?prefix={digits}", f"/v1/routes?prefix={digits}"]
        paths += [f"/v1/numbers?prefix={digits}{status}" for status in STATUSES]
        paths += [f"/v1/ports?state=open&number={digits}*"]
        paths += [f"/v1/carriers/{ocn}" for ocn in carriers]
        self.lines |= {path: lines_of(self.read(path)) for path in paths}
        return set().union(*self.lines.values())


@functools.lru_cache(64)
def lines_of(text):
    """A line for each record or value in an answer of the API."""
    lines = []
    if text.startswith("$ORIGIN"):
        for line in text.splitlines():
            head, is_generic, data = line.partition(" \\# ")
            lines.append(f"{head} {bytes.fromhex(data.split()[1])}" if is_generic else line)
    elif "code" not in (shown := json.loads(text)):
        for item in shown.get("items", [shown]):
            if "route_prefix" in item:
                name = f"entry {item['route_prefix']} of {item['ocn']}"
            elif "numbers" in item:
                name = f"order {item['numbers']}"
            else:
                name = item.get("number") or f"carrier {item['ocn']}"
            item.pop("foreign_lrn", None)  # a carrier's changes with requests that do not name it
            lines += [f"{name} {member}: {value}" for member, value in item.items()]
    return [INCIDENTAL.sub("...", line) for line in lines]


def changes(old, new):
    return sorted([f"- {line}" for line in old - new] + [f"+ {line}" for line in new - old])


class Tally:
    """What all stories together have reached."""

    def __init__(self):
        self.refusals = {API: set(), IMPORT: set()}  # the codes on which each agreed with UPDATE
        self.changes = {API: collections.Counter(), IMPORT: collections.Counter()}  # by kind
        self.differences = collections.Counter()  # by title

    def gaps(self):
        """What the stories have yet to reach."""
        gaps = [f"the row '{title}'" for title in intended.ROWS if not self.differences[title]]
        for interface, made in self.changes.items():
            gaps += [f"{interface}: {kind}" for kind in CHANGES[interface] if not made[kind]]
            unmet = set(REFUSALS[interface]) - self.refusals[interface]
            gaps += [f"{interface}: {code}" for code in sorted(unmet)]
            if made.total() < CHANGES_MIN:
                gaps.append(f"{interface}: {CHANGES_MIN} changes")
        return gaps


class Story:
    """The requests of one seed."""

    def __init__(self, seed, registries, tally):
        self.registries, self.tally, self.told = dict(registries), tally, []
        self.author = Author(seed, registries[UPDATE].view)
        self.carriers = [*self.author.carriers, self.author.visitor, self.author.unknown]
        self.contents = None  # of all registries, before the current request

    def play(self):
        for interface, registry in self.registries.items():
            registry.prepare(self.author)
            self.contents = self.read(interface)
        for request in itertools.islice(self.author.requests(), STEPS):
            self.told.append(str(request))
            codes = self.compare_verdicts(request)
            if ACCEPTED in codes.values():
                self.compare_registries(request, codes)
            if len(self.registries) == 1:
                break
        for interface in self.registries:
            lines = self.effect(interface)
            assert not lines, f"the {interface}'s registry has changed unnoticed: {lines}"

    def read(self, interface, request=None):
        named = [one for one in self.carriers if not request or one in (request.name, request.ocn)]
        return self.registries[interface].contents(self.author, named)

    def effect(self, interface, request=None):
        return changes(self.contents, self.read(interface, request))

    def excuse(self, difference):
        title = intended.explain(difference)
        complaint = f"UPDATE and the {difference.interface} differ on the last request"
        assert title, "\n    ".join([complaint, *difference.lines])
        self.told.append(f"    intended for the {difference.interface}: {title}")
        self.tally.differences[title] += 1

    def compare_verdicts(self, request):
        """Send a request to all registries, and return the code of each interface that has it."""
        wordings, codes = {UPDATE: request.records, API: request.call, IMPORT: request.row}, {}
        for interface, registry in self.registries.items():
            if wordings[interface]:
                codes[interface], text = registry.send(request, interface)
                self.told.append(f"    {interface}: {codes[interface]} {text}")
        for interface, code in codes.items():
            if code != codes[UPDATE]:
                takers = [one for one in (UPDATE, interface) if codes[one] == ACCEPTED]
                lines = [line for one in takers for line in self.effect(one, request)]
                self.excuse(Difference(request, interface, codes[UPDATE], code, lines))
            elif interface != UPDATE and code != ACCEPTED:
                self.tally.refusals[interface].add(code)
        # Keep the registries in step. If any interface has accepted the request, the others repeat
        # it in that wording. A registry whose interface has no wording needs even a refused
        # request, because a wrong PIN counts.
        model = next((one for one, code in codes.items() if code == ACCEPTED), UPDATE)
        for interface, registry in self.registries.items():
            if interface not in codes or codes[model] == ACCEPTED != codes[interface]:
                verdict = registry.send(request, model)
                assert verdict.code == codes[model], f"the {interface}'s registry says {verdict}"
        return codes

    def compare_registries(self, request, codes):
        """A registry that differs, as intended, sits out the rest of the story."""
        before, self.contents = self.contents, self.read(UPDATE, request)
        for interface in list(self.registries)[1:]:
            code = codes.get(interface)
            if lines := self.effect(interface, request):
                self.excuse(Difference(request, interface, codes[UPDATE], code, lines))
                del self.registries[interface]
            elif code == codes[UPDATE] and self.contents != before:
                self.tally.changes[interface][request.kind] += 1


@fixture.slow
@fixture.group("stories")
class Interfaces(unittest.TestCase):
    def test_same_verdicts_and_registries(self):
        self.assertCountEqual(intended.ROWS, intended.listed_titles())
        self.registries, self.tally = {one: Registry() for one in (UPDATE, API, IMPORT)}, Tally()
        for registry in self.registries.values():
            self.addCleanup(registry.registrar.stop)
        seeds = fixture.seeds(10, 200)
        if all([self.play(seed) for seed in seeds]) and "STORIES" not in os.environ:
            # A change of the rules gives the stories another course, which may miss a rare case.
            for seed in range(seeds.stop, seeds.stop + SPARE_STORIES):
                if self.tally.gaps():
                    self.play(seed)
            self.assertEqual(self.tally.gaps(), [], "no story has met these")

    def play(self, seed):
        """Return whether the story has passed."""
        with self.subTest(seed=seed):
            story = Story(seed, self.registries, self.tally)
            try:
                story.play()
            except AssertionError as error:
                told = [f"STORIES={seed}: {error}", *story.told]
                raise fixture.Failure("\n".join(told)) from error
            return True
        return False
