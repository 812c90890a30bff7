"""Labels, reservations and suspension follow the table "What other changes do" of
doc/reference/stock.md in random stories. After each step, DNS must send every call where the model
of model_stock.py does, and each carrier must see and select the model's values.

test_model.py checks the laws of holders and routes, so these stories take a ported number's
`inherit` from the registry. A failure prints its seed and story. STORIES=17 or STORIES=100-200 in
the environment chooses the seeds."""

import collections
import contextlib
import copy
import csv
import io
import itertools
import json
import os
import random
import re
import struct
import time
import unittest
import urllib.parse

from fixtures import api, fixture, frozen, journals, secondary_fixture, update_fixture, wire
from numbering.model_client import Client
from numbering.model_laws import same
from numbering.model_steps import AUTHORITY
from numbering.model_stock import (
    BLOCKS,
    DIALED,
    DIGITS,
    EXTENSIONS,
    LABELS,
    NUMBERS,
    PREFIXES,
    ROUTES,
    VALUES,
    Quote,
    Stock,
    block_of,
    edit,
    number_of,
    only,
)
from numbering.model_stories import CARRIERS

EPISODES_IN_STORY = 55
DAY = 86400
DAYS_MAX = 80  # later, the unused entries of a lost block would expire
MISSED_MAX = 4  # how many of the table's 39 cells the stories may miss without --long
PIN = "tulip-4938"
QUERIES = [wire.query(wire.owner_of(digits, fixture.ZONE), "NAPTR") for digits in DIALED]

# A change of values that can be undone later. `count` tells whether they were written again.
Edit = collections.namedtuple("Edit", "action name ocn old new count")


def calls_in(answer):
    records = sorted(wire.sections(answer)[1][0], key=lambda one: struct.unpack("!HH", one[3][:4]))
    rules = b" ".join(record[3] for record in records).decode("latin-1")
    return re.findall("!(sip:.*?)!", rules.replace(r"\1", "{number}"))


def csv_text(rows, columns=None):
    out = io.StringIO()
    writer = csv.DictWriter(out, columns or rows[0], extrasaction="ignore", lineterminator="\n")
    writer.writeheader()
    writer.writerows(rows)
    return out.getvalue()


def time_text(seconds):
    return time.strftime("%FT%TZ", time.gmtime(seconds))


def codes_in(said):
    return {line.get("code") for line in (said if isinstance(said, list) else [said])}


class Play:
    """A registry and its model, which are compared after each step."""

    def __init__(self):
        self.registrar = frozen.Registrar(int(time.time()))
        self.client = Client(False, registrar=self.registrar)
        self.stock, self.told = Stock(), []
        self.dead = set()  # the reservations that the daily sweep may have deleted

    def attempt(self, actor, method, path, body=""):
        """Return whether the request succeeds, and its answer. A plan is confirmed."""
        self.told.append(f"{actor}: {method} {path} {body}")
        status, headers, text = self.client.fetch(path, actor, method, body)
        if "ndjson" not in headers.get("content-type", ""):
            return status < 300, json.loads(text or "{}")
        lines = [json.loads(line) for line in text.splitlines()]
        if "confirm" not in path and (more := api.confirmation(lines)) and "?" in path:
            return self.attempt(actor, method, path + more, body)
        return lines[-1]["ok"], lines

    def do(self, *request):
        """Return the answer to a request that must succeed; of several lines, the last."""
        is_done, said = self.attempt(*request)
        assert is_done, said
        return said[-1] if isinstance(said, list) else said

    def refused(self, code, *request):
        is_done, said = self.attempt(*request)
        assert not is_done and code in codes_in(said), f"expected {code}: {said}"

    def update(self, actor, name, changes):
        """Change values by DNS UPDATE, and return the action's id."""
        self.told.append(f"{actor}: UPDATE {name} {changes}")
        made = update_fixture.message(self.client.keys[actor], fixture.ZONE)
        public = ".".join(reversed(name))
        for key, value in changes.items():
            owner = public if key in (*ROUTES, "cnam") else public + ".w"
            if value is None or key in ROUTES:
                made.delete(owner, "TXT", f'"{key}"')
            if key in ROUTES and value not in (None, "none"):
                rank, uri = 10 + 10 * ROUTES.index(key), value.replace("{number}", r"\\1")
                made.add(owner, 300, "NAPTR", f'100 {rank} "u" "E2U+sip" "!^(.*)$!{uri}!" .')
            elif value:
                made.add(owner, 300, "TXT", f'"{key}={value}"')
        with self.registrar.same_time():
            answer = update_fixture.send(self.registrar.address, made, "tcp")
        assert answer.rcode == "NOERROR", answer
        return answer.action

    def show(self, name, actor=AUTHORITY):
        return self.client.get(f"/v1/numbers/+{name}", actor)

    def selected(self, ocn, name, value, **more):
        query = urllib.parse.urlencode({"where": f"{name}={value}", **more})
        found = [item["number"][1:] for item in self.client.items(f"/v1/numbers?{query}", ocn)]
        return [name for name in found if name in NUMBERS]

    def doubtful(self):
        """The numbers whose reservation counts again, unless the sweep has deleted it."""
        stock = self.stock
        return [
            one for one in NUMBERS if stock.quote(one) and (one, stock.holder(one)) in self.dead
        ]

    def check(self):
        self.check_calls()
        self.check_numbers()
        self.check_tables()
        self.check_selections()

    def check_calls(self):
        answers = wire.ask_many(self.registrar.address, QUERIES, attempts=fixture.PATIENCE)
        for digits, answer in zip(DIALED, answers):
            same(calls_in(answer), self.stock.calls(digits), f"the calls of {digits}")

    def check_numbers(self):
        stock = self.stock
        self.dead |= {key for key, one in stock.quotes.items() if stock.quote(key[0]) is not one}
        for number in NUMBERS:
            ocn, status = stock.holder(number), stock.status(number)
            item = self.show(number, ocn)
            same(item["status"], status, f"the status of {number}")
            quote = stock.quote(number)
            if "reserved_for" in item or (number, ocn) not in self.dead:
                same(item.get("reserved_for"), quote and quote.text, f"the quote of {number}")
            if status == "aging":
                continue
            same(item["carrier"]["ocn"], ocn, f"the holder of {number}")
            same(only(item, VALUES), stock.shown(number), f"the values of {number}")
            for digits in (number + "13", number + "25") if status == "assigned" else ():
                shown = only(self.show(digits, ocn), VALUES)
                same(shown, stock.shown(digits), f"the values of {digits}")

    def check_tables(self):
        entries = {
            (item["route_prefix"][1:], item["ocn"]): only(item, VALUES)
            for item in self.client.items("/v1/routes")
        }
        same(entries, {key: one for key, one in self.stock.entries.items() if one}, "the tables")

    def check_selections(self):
        """Select by one value of one number. They take turns."""
        stock, turn = self.stock, len(self.told)
        number, names = NUMBERS[turn % len(NUMBERS)], ("route", "suspended", *LABELS)
        ocn, status, name = stock.holder(number), stock.status(number), names[turn % len(names)]
        if status == "assigned":
            values = {one: stock.shown(one).get(name) for one in stock.having(status)}
        elif status == "aging" and name != "route":
            values = {one: stock.own(one, ocn).get(name) for one in stock.having(status)}
        elif stock.quote(number) and not self.doubtful():
            name, status = "reserved_for", None
            values = {one: stock.quote(one).text for one in NUMBERS if stock.quote(one)}
        else:
            return
        same(
            self.selected(ocn, name, values[number] or "", **{"status": status} if status else {}),
            [one for one in values if (stock.holder(one), values[one]) == (ocn, values[number])],
            f"the selection of {ocn} by {name}={values[number]}, with the status {status}",
        )


class Story(Play):
    """An episode is a method that takes a few steps, or none if no name suits it."""

    def __init__(self, seed, reached):
        super().__init__()
        self.chance, self.reached = random.Random(seed), reached
        self.pick, self.serial = self.chance.choice, itertools.count()
        self.began, self.days = self.registrar.now(), 0
        self.edits, self.writes = [], collections.Counter()
        self.imported = set()  # the (number, carrier) whose values a sync might give back
        self.listed = set()  # the numbers whose route may be a list's, which is not given back
        self.thief = None  # the (key, carrier) that acts during a theft

    def run(self):
        self.do(AUTHORITY, "PATCH", "/v1/pools/+3902", {"digits": DIGITS, "aging_days": 1})
        for block, ocn in zip(BLOCKS, CARRIERS):
            self.allocate_block(block, ocn)
        for _ in range(3):
            self.assign()
        for episode in self.chance.choices(list(EPISODES), EPISODES.values(), k=EPISODES_IN_STORY):
            self.told.append(f"--- {episode.__name__}")
            episode(self)
            self.check()
            for number in self.doubtful():  # the story must not depend on when the sweep runs
                self.keep(number, self.stock.quote(number))

    # --- choices

    def maybe(self, probability=0.5):
        return self.chance.random() < probability

    def some(self, *statuses):
        """A number with one of the statuses, in a list that may be empty."""
        numbers = [one for one in self.stock.having(*statuses) if self.key(self.stock.holder(one))]
        return [self.pick(numbers)] if numbers else []

    def key(self, ocn):
        """Who acts for a carrier. During a theft, the other carriers have nobody."""
        if self.thief:
            return self.thief[0] if self.thief[1] == ocn else None
        return ocn

    def rival(self, ocn):
        return self.pick([one for one in CARRIERS if one != ocn])

    def route(self):
        return f"sip:{{number}}@h{next(self.serial)}.example"

    def changes(self, *kinds):
        """New values of some of these kinds. A backup needs its route."""
        made = {}
        for kind in self.chance.sample(kinds, min(len(kinds), self.pick([1, 1, 2, 3]))):
            if kind == "route":
                made[kind] = self.pick([self.route(), self.route(), self.route(), None, "none"])
                has_backup = made[kind] not in (None, "none") and self.maybe()
                made["backup_route"] = self.route() if has_backup else None
            elif kind == "suspended":
                made[kind] = self.pick(["yes", "sip:barred@media.example", self.route(), None])
            else:
                made[kind] = self.pick(["X", "Y", "Z", None])
        return made

    def values(self, *kinds):
        return {name: value for name, value in self.changes(*kinds).items() if value}

    def note(self, change, number):
        """Record which cells of the table a change of this number or block meets."""
        stock, own = self.stock, self.stock.numbers.get(number)
        values = own.names[number] if own else {}
        cells = {
            "labels": only(values, LABELS),
            "suspension": "suspended" in values,
            "table": stock.quote(number)
            or any(only(one, LABELS) for one in stock.lineage(number)[bool(own) :]),
        }
        self.reached.update((change, column) for column in cells if cells[column])

    def note_all(self, change, ocn=None, block=None):
        for number in NUMBERS:
            if ocn in (None, self.stock.holder(number)) and block in (None, block_of(number)):
                self.note(change, number)

    # --- undos

    def forget(self, *numbers):
        """Leave the earlier edits of these numbers, or of all names, alone."""
        self.edits = [one for one in self.edits if numbers and number_of(one.name) not in numbers]

    def perhaps_undo(self, action, before, *numbers):
        """Sometimes undo the action that has just changed the model from `before`."""
        self.check()
        self.forget(*numbers)
        if action and not self.thief and self.maybe(0.25):
            self.do(AUTHORITY, "POST", "/v1/undo", {"action_id": action})
            self.stock = before
            for number in {*numbers} & {*NUMBERS}:
                self.note("undo", number)

    def undo_edit(self):
        """An undo reverts just the edit's values, and none if one of them has changed again."""
        if not self.edits:
            return
        one = self.edits.pop(self.chance.randrange(len(self.edits)))
        own = self.stock.own(one.name, one.ocn)
        now = {name: own.get(name) for name in one.new}
        request = one.ocn, "POST", "/v1/undo", {"action_id": one.action}
        if one.count == [self.writes[one.name, one.ocn, name] for name in one.new]:
            self.do(*request)
            self.write(one.name, one.ocn, one.old)
        elif now != one.new and now != one.old:
            same(self.do(*request)["refused"], 1, f"the names that the undo of {one} leaves")

    def undo_suspension(self):
        """The undo must also reach an extension that has got its route meanwhile."""
        for number in self.some("assigned"):
            ocn, old = self.stock.holder(number), self.stock.shown(number).get("suspended")
            changes = {"suspended": None if old else "sip:barred@media.example"}
            said = self.do(ocn, "PATCH", f"/v1/numbers/+{number}", changes)
            self.write(number, ocn, changes)
            self.change(number + self.pick(EXTENSIONS), ocn, self.changes("route"))
            self.check()
            self.do(ocn, "POST", "/v1/undo", {"action_id": said["action_id"]})
            self.write(number, ocn, {"suspended": old})

    def steal(self):
        ocn, name = self.stock.holder(self.pick(NUMBERS)), f"stolen{next(self.serial)}"
        made = self.registrar.ctl("key", "add", name, "--role", "carrier", "--ocn", ocn)
        self.client.keys[name] = update_fixture.Key(made.stdout)
        before, self.thief = copy.deepcopy(self.stock), (name, ocn)
        steps = [self.edit_number, self.edit_extension, self.edit_prefix, self.suspend_or_resume]
        for step in self.chance.choices([*steps, self.reserve, self.release], k=5):
            step()
            self.check()
        self.thief = None
        self.do(AUTHORITY, "DELETE", f"/v1/keys/{name}")
        body = {"key": name, "since": time_text(self.began)}
        _, said = self.attempt(AUTHORITY, "POST", "/v1/undo", body)
        if "unconfirmed" in codes_in(said):
            self.do(AUTHORITY, "POST", "/v1/undo", body | {"confirm": said[-1]["plan_id"]})
        self.stock = before
        self.forget()
        self.note_all("undo by key", ocn)

    # --- a carrier's own work

    def write(self, name, ocn, changes):
        edit(self.stock.own(name, ocn), changes)
        self.writes.update((name, ocn, key) for key in changes)

    def change(self, name, ocn, changes):
        """Edit values by the API, an UPDATE or an import."""
        actor, before = self.key(ocn), copy.deepcopy(self.stock)
        old = dict(self.stock.own(name, ocn))
        around = old, self.stock.own(number_of(name), ocn) if name not in PREFIXES else {}
        if changes.get("route") == "none" and any(one.get("suspended") == "yes" for one in around):
            changes = changes | {"route": self.route()}  # the stand-in would be refused
        is_extension = name not in (*NUMBERS, *PREFIXES)
        sent = {"cnam": "DESK"} | changes if is_extension else changes  # this creates it
        way = self.pick(["api", "update"] + ["import"] * ("suspended" not in changes))
        if way == "api":
            action = self.do(actor, "PATCH", f"/v1/numbers/+{name}", sent).get("action_id")
        elif way == "update":
            action = self.update(actor, name, sent)
        else:
            row = {"number": "+" + name} | {key: value or "-" for key, value in sent.items()}
            action = self.do(actor, "POST", "/v1/imports", csv_text([row])).get("action_id")
        self.write(name, ocn, changes)
        new = {key: value for key, value in changes.items() if value != old.get(key)}
        if new.keys() & ROUTES:
            new |= only(changes, ROUTES)
        if new and (is_extension and not old or self.maybe(0.2)):
            self.perhaps_undo(action, before, number_of(name))
        elif new and not self.thief:
            count = [self.writes[name, ocn, key] for key in new]
            self.edits.append(Edit(action, name, ocn, {k: old.get(k) for k in new}, new, count))

    def edit_number(self):
        for number in self.some("assigned"):
            self.change(number, self.stock.holder(number), self.changes("route", *VALUES[2:]))

    def suspend_or_resume(self):
        for number in self.some("assigned"):
            is_suspended = "suspended" in self.stock.shown(number)
            value = None if is_suspended else self.pick(["yes", "sip:barred@media.example"])
            self.change(number, self.stock.holder(number), {"suspended": value})

    def edit_extension(self):
        for number in self.some("assigned"):
            name = number + self.pick(EXTENSIONS)
            kinds = VALUES[2:] if "*" not in name and self.maybe() else ()
            self.change(name, self.stock.holder(number), self.changes("route", *kinds))

    def release_extension(self):
        """Its undo follows a change of the number's suspension."""
        for number in self.some("assigned"):
            ocn, names = self.stock.holder(number), self.stock.numbers[number].names
            name = number + self.pick(EXTENSIONS[1:])
            if not names.get(name):
                return
            self.forget(number)
            said = self.do(ocn, "POST", "/v1/numbers/release", {"numbers": ["+" + name]})
            values = names.pop(name)
            self.check()
            if self.maybe():
                self.change(number, ocn, self.changes("suspended"))
                self.do(ocn, "POST", "/v1/undo", {"action_id": said["action_id"]})
                self.write(name, ocn, values)

    def edit_prefix(self):
        prefix = self.pick(PREFIXES)
        if self.key(ocn := self.stock.blocks[block_of(prefix)]):
            self.change(prefix, ocn, self.changes("route", *LABELS))

    def edit_default(self):
        ocn, route = self.pick(CARRIERS), self.pick([self.route(), self.route(), None])
        self.do(ocn, "PATCH", f"/v1/carriers/{ocn}", {"default_route": route})
        self.stock.defaults[ocn] = route

    def keep(self, number, quote):
        ocn, body = self.stock.holder(number), {"reserved_for": quote.text}
        if quote.lapses:
            body["reserved_until"] = time_text(self.registrar.now() + DAY)
        self.stock.quotes[number, ocn] = quote
        self.dead.discard((number, ocn))
        return self.do(self.key(ocn), "PATCH", f"/v1/numbers/+{number}", body)

    def reserve(self):
        for number in self.some("allocated"):
            ocn, old = self.stock.holder(number), self.stock.quote(number)
            before, quote = copy.deepcopy(self.stock), Quote(self.pick(["Q1", "Q2"]), self.maybe())
            if old and old.text != quote.text:
                request = self.key(ocn), "PATCH", f"/v1/numbers/+{number}"
                self.refused("reserved", *request, {"reserved_for": quote.text})
                said = self.do(*request, {"reserved_for": None})
                del self.stock.quotes[number, ocn]
            else:
                said = self.keep(number, quote)
            if before != self.stock:
                self.perhaps_undo(said["action_id"], before, number)

    def assign(self):
        for number in self.some("allocated"):
            ocn, values = self.stock.holder(number), self.values("route", *VALUES[2:])
            body = {"numbers": ["+" + number], **values}
            self.refused("not-allocated", ocn, "PATCH", f"/v1/numbers/+{number}", {LABELS[0]: "X"})
            if quote := self.stock.quote(number):
                self.refused("reserved", ocn, "POST", "/v1/numbers", body)
                body["reserved_for"] = quote.text
                del self.stock.quotes[number, ocn]
            self.do(ocn, "POST", "/v1/numbers", body)
            self.stock.port(number, ocn, values)

    def release(self, status="assigned", verb="release"):
        for number in self.some(status):
            before, actor = copy.deepcopy(self.stock), self.key(self.stock.holder(number))
            self.note(verb, number)
            said = self.do(actor, "POST", f"/v1/numbers/{verb}", {"numbers": ["+" + number]})
            self.stock.numbers[number].is_aging = verb == "release"
            self.perhaps_undo(said["action_id"], before, number)

    def reinstate(self):
        self.release("aging", "reinstate")

    # --- ports

    def ported(self, number, ocn, values):
        self.stock.port(number, ocn, values)
        self.learn_inherit(number)

    def learn_inherit(self, number):
        self.stock.numbers[number].skips_table = self.show(number).get("inherit") == "defaults"

    def port_by_pin(self):
        for number in self.some("assigned"):
            loser, values = self.stock.holder(number), self.values("route", *LABELS)
            gainer, before = self.rival(loser), copy.deepcopy(self.stock)
            self.note("port", number)
            self.do(loser, "PATCH", f"/v1/numbers/+{number}", {"pin": PIN})
            body = {"numbers": ["+" + number], "pin": PIN, "set": values}
            order = self.do(gainer, "POST", "/v1/ports", body)
            self.ported(number, gainer, values)
            self.perhaps_undo(order["id"], before, number)

    def port_by_order(self):
        for number in self.some("assigned", "allocated"):
            loser, values = self.stock.holder(number), self.values("route", *VALUES[2:])
            gainer, is_free = self.rival(loser), number not in self.stock.numbers
            order = self.do(gainer, "POST", "/v1/ports", {"numbers": ["+" + number], "set": values})
            path = f"/v1/ports/{order['id']}"
            self.note("open order", number)
            for ocn, wanted in (gainer, only(values, LABELS)), (loser, {}):
                shown = self.client.get(path, ocn).get("values") or [{}]
                same(only(shown[0], LABELS), wanted, f"the order's labels for {ocn}")
            if is_free:
                quote = self.stock.quote(number)
                body = {"reserved_for": quote.text if quote else "Q1"}
                self.refused("order-open", loser, "PATCH", f"/v1/numbers/+{number}", body)
            else:
                self.change(number, loser, self.changes("route", *VALUES[2:]))
            self.check()
            if self.maybe(0.2):
                self.do(gainer, "POST", f"{path}/cancel", {})
                return
            before = copy.deepcopy(self.stock)
            self.note("port", number)
            self.do(loser, "POST", f"{path}/approve", {})
            self.ported(number, gainer, values)
            self.perhaps_undo(order["id"], before, number)

    def port_by_authority(self):
        for number in self.some("assigned", "allocated"):
            loser, values = self.stock.holder(number), self.values("route", *VALUES[2:])
            gainer, before = self.rival(loser), copy.deepcopy(self.stock)
            self.note("port", number)
            body = {"numbers": ["+" + number], "from": loser, "to": gainer, "set": values}
            order = self.do(AUTHORITY, "POST", "/v1/ports", body)
            self.ported(number, gainer, values)
            self.perhaps_undo(order["id"], before, number)

    def port_by_import(self):
        for number in self.some("assigned", "allocated", "aging"):
            loser, values = self.stock.holder(number), self.values("route", *LABELS)
            gainer, before = self.rival(loser), copy.deepcopy(self.stock)
            self.note("imported port", number)
            row = {"number": "+" + number, "from": loser, "ocn": gainer, **values}
            path = self.pick(["/v1/imports", "/v1/imports?take_over=true"])
            said = self.do(AUTHORITY, "POST", path, csv_text([row]))
            self.imported.add((number, loser))
            self.ported(number, gainer, values)
            self.perhaps_undo(said["action_id"], before, number)

    # --- the authority's work

    def allocate_block(self, block, ocn):
        body = {"numbers": ["+" + block], "carrier": ocn, "digits": DIGITS}
        self.do(AUTHORITY, "POST", "/v1/numbers", body)
        self.stock.blocks[block] = ocn

    def transfer(self):
        block, before = self.pick(BLOCKS), copy.deepcopy(self.stock)
        loser = self.stock.blocks[block]
        self.note_all("block transfer", loser, block)
        self.stock.blocks[block] = gainer = self.rival(loser)
        body = {"numbers": ["+" + block], "from": loser, "to": gainer}
        said = self.do(AUTHORITY, "POST", "/v1/transfers?force=true", body)
        self.perhaps_undo(said["action_id"], before)

    def relabel(self):
        """It must not move the calls, not even those that would follow a resumption."""
        for number in self.some("assigned"):
            seller, before = self.stock.holder(number), copy.deepcopy(self.stock)
            row = {"number": "+" + number, "from": seller, "ocn": self.rival(seller)}
            path = "/v1/imports?relabel=true"
            is_done, said = self.attempt(AUTHORITY, "POST", path, csv_text([row]))
            if not is_done:
                assert "reroutes" in codes_in(said), said
                assert "route" not in self.stock.own(number, seller), said
                return
            self.note("relabeling", number)
            self.imported.add((number, seller))
            self.stock.numbers[number].ocn = row["ocn"]
            self.learn_inherit(number)
            old, new = (only(stock.shown(number), ROUTES) for stock in (before, self.stock))
            none = {"route": "none"}
            same(new or none, old or none, f"the routes of {number} after its relabeling")
            self.perhaps_undo(said[-1]["action_id"], before, number)

    def freeze(self):
        number = self.pick(NUMBERS)
        block, status = block_of(number), self.stock.status(number)
        ocn, names = self.stock.holder(number), []
        if status == "assigned":
            names.append(number)
        if status != "aging" and ocn == self.stock.blocks[block]:
            names.append(block)
        if not names:
            return
        name = self.pick(names)
        self.note("freeze", number)
        self.do(AUTHORITY, "PATCH", f"/v1/numbers/+{name}", {"frozen": True})
        attempts = [(block, {LABELS[0]: "F"})] if name == block else []
        if status == "assigned":
            own = self.stock.own(number, ocn)
            attempts += [(number, {LABELS[0]: "F"}), (number, {"suspended": self.route()})]
            attempts += [(number, {key: None}) for key in only(own, VALUES[2:])]
        else:
            attempts.append((number, {"reserved_for": None if self.stock.quote(number) else "Q1"}))
        for target, body in attempts:
            self.refused("locked", ocn, "PATCH", f"/v1/numbers/+{target}", body)
        self.check()
        self.do(AUTHORITY, "PATCH", f"/v1/numbers/+{name}", {"frozen": False})
        self.forget()

    def sheet(self):
        """Import a carrier's export, with one column of labels, and with some edits."""
        stock, before = self.stock, copy.deepcopy(self.stock)
        ocn, label = stock.holder(self.pick(NUMBERS)), self.pick(LABELS)
        text = self.client.fetch("/v1/numbers", ocn, fields=["Accept: text/csv"])[2]
        rows = fixture.csv_rows(text.splitlines())
        if not rows:
            return
        self.note_all("sheet", ocn)
        for row in rows:
            name = row["number"][1:]
            is_own = (
                number_of(name) in NUMBERS
                or name in PREFIXES
                and stock.blocks[block_of(name)] == ocn
            )
            if is_own and self.maybe(0.4):
                changes = self.changes("route", *[label] * (name in (*NUMBERS, *PREFIXES)))
                row |= {key: value or "" for key, value in changes.items()}
                self.write(name, ocn, changes)
        reserved = ["+" + one for one in NUMBERS if stock.quote(one) and stock.holder(one) == ocn]
        columns = [*(name for name in rows[0] if name not in (*LABELS, *ROUTES)), *ROUTES, label]
        rows += [{"number": one, "ocn": ocn} for one in reserved]
        # Numbers are reissued after a day here, and no name shows that a row is up to date.
        path = f"/v1/imports?sheet=true&ocn={ocn}&take_over=true"
        is_done, said = self.attempt(AUTHORITY, "POST", path, csv_text(rows, columns))
        kept = [line["number"] for line in said if line.get("code") == "kept"]
        same((is_done, kept), (not reserved, reserved), f"the result of the sheet {said}")
        self.perhaps_undo(said[-1]["changed"] and said[-1]["action_id"], before)

    def sync(self):
        """A new list names a number's holder or another carrier, perhaps by mistake."""
        for number in self.some("assigned", "allocated"):
            name, loser = f"list{next(self.serial)}", self.stock.holder(number)
            old = copy.deepcopy(self.stock.numbers.get(number))

            def send(ocn, values):
                path = f"/v1/imports?sync={name}&assignments=true&take_over=true"
                row = {"number": "+" + number, "ocn": ocn, **values}
                self.do(AUTHORITY, "POST", path, csv_text([row]))

            gainer = self.pick([loser, self.rival(loser)])
            if (number, gainer) in self.imported:
                return
            self.note("sync", number)
            self.forget(number)
            values = {"route": self.route()} if self.maybe() else {}
            send(gainer, values)
            if gainer != loser or not old:
                self.ported(number, gainer, values)
            elif values:
                self.write(number, gainer, values | {"backup_route": None})
            if values and "suspended" not in self.stock.own(number, gainer):
                body = {"suspended": "yes"}
                self.refused("listed", gainer, "PATCH", f"/v1/numbers/+{number}", body)
            self.check()
            if gainer != loser and old and number not in self.listed and self.maybe():
                send(loser, {})
                self.stock.numbers[number] = old
                self.learn_inherit(number)
                self.imported.add((number, gainer))
            if gainer != loser:
                self.imported.add((number, loser))
            if values:
                self.listed.add(number)
            self.do(AUTHORITY, "PUT", f"/v1/lists/{name}/end")

    # --- time

    def wait(self, *names):
        """Let the aging of all numbers end, and that of these names."""
        if self.days >= DAYS_MAX:
            return
        for number in self.stock.having("aging"):
            self.note("end of aging", number)
        self.days += 3
        self.registrar.set_clock(self.registrar.now() + 3 * DAY)
        if names or self.stock.having("aging"):
            self.restart()  # otherwise the registrar looks only every ten seconds
        self.registrar.ctl("clock", "accept")
        for name in *self.stock.having("aging"), *names:
            fixture.until(f"{name} is free", lambda: self.show(name)["status"] != "aging")
        self.stock.let_days_pass()

    def withdraw(self):
        """A block ages, and goes to a carrier again."""
        if self.days + 3 >= DAYS_MAX:
            return
        block = self.pick(BLOCKS)
        self.wait()
        self.do(AUTHORITY, "POST", "/v1/numbers/release?force=true", {"numbers": ["+" + block]})
        self.wait(block)
        self.stock.end_aging_of(block)
        self.dead |= set(self.stock.quotes)
        self.allocate_block(block, self.pick([self.stock.blocks[block], *CARRIERS]))
        self.forget()

    def restart(self):
        self.client.close()
        self.client.stream = None
        self.registrar.start().hurry_hasher()

    @contextlib.contextmanager
    def followed(self):
        """A secondary follows the story, and then gives the registrar's bytes."""
        key = secondary_fixture.transfer_key(self.registrar)
        secondary = secondary_fixture.Secondary(key, [self.registrar]).start(self.registrar.env)
        yield
        secondary.check_same(self.registrar, QUERIES, by_http=False)
        secondary.stop()


EPISODES = {
    Story.edit_number: 10,
    Story.suspend_or_resume: 6,
    Story.edit_extension: 7,
    Story.release_extension: 3,
    Story.edit_prefix: 7,
    Story.edit_default: 2,
    Story.reserve: 5,
    Story.assign: 2,
    Story.release: 5,
    Story.reinstate: 5,
    Story.undo_edit: 6,
    Story.undo_suspension: 3,
    Story.steal: 2,
    Story.port_by_pin: 0.5,
    Story.port_by_order: 3,
    Story.port_by_authority: 1.5,
    Story.port_by_import: 2,
    Story.transfer: 2,
    Story.relabel: 3,
    Story.freeze: 2,
    Story.sheet: 3,
    Story.sync: 3,
    Story.wait: 3,
    Story.withdraw: 0.5,
    Story.restart: 0.5,
}
CHANGES = (
    "port, imported port, open order, release, reinstate, end of aging, block transfer, "
    "relabeling, undo, undo by key, sheet, sync, freeze"
).split(", ")


@fixture.slow
@fixture.group("stories")
class Stories(unittest.TestCase):
    def test_stories(self):
        reached = collections.Counter()
        for seed in fixture.seeds(4, 80):
            with self.subTest(seed=seed):
                story = Story(seed, reached)
                try:
                    with story.followed():
                        story.run()
                except AssertionError as error:
                    told = "\n".join([f"STORIES={seed}: {error}", *story.told])
                    raise fixture.Failure(told) from error
                finally:
                    story.client.close()
                journals.check_events(journals.read(story.registrar.state))
                story.registrar.discard()
        if "STORIES" not in os.environ:
            cells = itertools.product(CHANGES, ("labels", "table", "suspension"))
            missed = [cell for cell in cells if not reached[cell]]
            print("# not reached:", missed)
            self.assertLessEqual(len(missed), 0 if fixture.Options.is_long else MISSED_MAX, missed)
