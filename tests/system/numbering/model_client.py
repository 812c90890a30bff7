"""Sends the steps of test_model.py to a registrar, and reads what they did."""

import collections
import csv
import functools
import json
import re
import socket
import types

from fixtures import api, fixture, update_fixture, wire
from numbering.model_facts import (
    AGING,
    ALLOCATION,
    ASSIGNMENT,
    ENTRY,
    EXTENSION,
    HELD,
    RESERVED,
    Answer,
    Carrier,
    Fact,
    Facts,
    Order,
    Pool,
    is_block,
    is_open_plan,
    prefixes_of,
)
from numbering.model_steps import AUTHORITY, LOCKS, SUBSCRIBER, Decide, GiveCode, Undo
from numbering.model_stories import CARRIERS, DESK

# `warnings` counts numbers by code; an UPDATE has None. `said` is the whole answer.
Result = collections.namedtuple(
    "Result", "is_done action warnings said was_confirmed", defaults=[False]
)


def digits_of(text):
    lengths = [int(one) for one in re.findall(r"\d+", text or "")]
    return (lengths[0], lengths[-1]) if lengths else None


def ocn_of(item, member="carrier"):
    return item.get(member, {}).get("ocn")


def pstn_of(properties):
    found = re.findall(r"^(\d+) .*;rn=(.*?)!", "\n".join(properties.get("naptr", ())), re.M)
    return tuple(sorted((int(order), rn.replace("-", "")) for order, rn in found)) or None


def values_of(properties):
    return {
        "pstn": pstn_of(properties),
        **{key: properties.get(key) for key in ("route", "lrn", "cnam")},
    }


def own_values(item):
    return values_of(
        {
            key: value
            for key, value in fixture.public(item).items()
            if key not in item.get("inherited", ())
        }
    )


def fact_of(item, items):
    """Convert the schema Number. `items` are all that are listed, by name."""
    name, allocation = item["number"], item.get("allocation", {})
    kind = item.get("kind") or (  # only an item with its own holder says
        ALLOCATION
        if allocation.get("number") == name and is_block(name)
        else EXTENSION
        if any(name[:length] in items for length in range(len(name)))
        else ASSIGNMENT
    )
    locks, code = item.get("locks", {}), item.get("port_code")
    return Fact(
        kind,
        ocn_of(item) or ocn_of(item, "last_carrier"),
        item["status"] if item["status"] in (AGING, RESERVED) else HELD,
        digits=digits_of(item.get("digits")) if kind == ALLOCATION else None,
        origin=ocn_of(allocation)
        if kind == ASSIGNMENT and allocation.get("number") == name
        else None,
        inherit=item.get("inherit") if kind == ASSIGNMENT else None,
        assignee=item.get("assignee"),
        has_pin=item.get("has_pin") or None,
        code=code and (code["for"], code["by"]),
        is_locked=locks.get("port") or None,
        is_frozen=item.get("frozen") or None,
        **{} if kind == ALLOCATION else own_values(item),
    )  # a block shows those of its holder's entry


@functools.cache
def queries_of(number):
    return [wire.query(wire.owner_of(number, fixture.ZONE), rrtype) for rrtype in ("TXT", "NAPTR")]


@functools.lru_cache(4096)
def answer_of(txt, naptr):
    """Convert two DNS responses."""
    texts = [record[3][1:].decode().split("=") for record in wire.sections(txt)[1][0]]
    rules = b" ".join(sorted(record[3] for record in wire.sections(naptr)[1][0])).decode("latin-1")
    said, routes = dict(texts), re.findall("!(sip:.*?)!", rules.replace(r"\1", "{number}"))
    spelled = re.findall(";rn=(.*?)!", rules)  # only WritePstn uses separators
    rns = [rn.replace("-", "") for rn in spelled]
    assert [rn for rn in spelled if "-" not in rn] == [
        value for key, value in texts if key == "lrn"
    ] and all(
        rn == said.get("lrn", rn) for rn in rns
    ), f"TXT {texts} disagrees with NAPTR {rules!r}"
    state = (
        HELD
        if "ocn" in said
        else AGING
        if "aging-until" in said
        else RESERVED
        if "reserved" in said
        else None
    )
    return Answer(
        state, said.get("ocn"), " ".join(routes) or None, rns[0] if rns else None, said.get("cnam")
    )


class Client:
    """A new registrar with the carriers of the stories. It gets each step
    through the API or by UPDATE, unless only the other can express it."""

    def __init__(self, prefers_update, area=None, registrar=None):
        self.area, self.prefers_update = area, prefers_update
        self.registrar = registrar or fixture.Registrar(extra="threads: 1\n")
        self.registrar.init("--ns", "ns1=127.0.0.1")
        self.registrar.start().hurry_hasher()
        self.keys = {AUTHORITY: update_fixture.authority(self.registrar), SUBSCRIBER: None}
        for actor, ocn, scope in *((ocn, ocn, "all") for ocn in CARRIERS), (DESK, "A", "change"):
            self.keys[actor] = update_fixture.Key(
                self.registrar.ctl(
                    "key",
                    "add",
                    f"{scope}.{ocn}",
                    "--role",
                    "carrier",
                    "--ocn",
                    ocn,
                    "--scope",
                    scope,
                ).stdout
            )
        self.actions = []  # the id of each step
        self.stream = None

    def close(self):
        if self.stream:
            self.stream.close()
        self.registrar.stop()

    def fetch(self, path, actor=AUTHORITY, method="GET", body="", fields=()):
        """(status, headers, text). A story makes thousands of calls, and
        api.Client would spend most of the test on connections and schemas."""
        kind, text = (
            ("text/csv", body) if isinstance(body, str) else ("application/json", json.dumps(body))
        )
        if self.keys[actor]:
            fields = [*fields, "Authorization: " + api.basic(self.keys[actor])]
        request = "\r\n".join(
            [
                f"{method} {path} HTTP/1.1",
                "Host: localhost",
                f"Content-Type: {kind}",
                f"Content-Length: {len(text)}",
                *fields,
                "",
                text,
            ]
        ).encode()
        return fixture.until("a decision", lambda: self.exchange(request))

    def exchange(self, request):
        """None means that the request has to be sent again."""
        if not self.stream:
            with socket.create_connection(
                (fixture.LOOPBACK, self.registrar.http_port), fixture.PATIENCE
            ) as made:
                self.stream = made.makefile("rwb")
        stream, self.stream = self.stream, None
        stream.write(request)
        stream.flush()
        if not (first := stream.readline()):  # the registrar has closed an idle connection
            return None
        headers = dict(
            line.decode().lower().strip().split(": ", 1) for line in iter(stream.readline, b"\r\n")
        )
        body = stream.read(int(headers.get("content-length", 0)))
        while "transfer-encoding" in headers and (
            chunk := stream.read(int(stream.readline(), 16) + 2)[:-2]
        ):
            body += chunk
        if headers.get("connection") != "close":
            self.stream = stream
        status = int(first.split()[1])
        return None if status == 503 else (status, headers, body.decode())

    # --- writing

    def take(self, step):
        if step.actor != SUBSCRIBER and step.update() and (self.prefers_update or not step.call()):
            result = self.update(step)
        else:
            result = self.call(step)
        self.actions.append(result.action)
        return result

    def call(self, step, is_dry_run=False, confirmation=""):
        if isinstance(step, Decide):
            step.id = self.order_id(step.names[0])
        method, path, body = step.call()
        path += confirmation
        fields = [f"Idempotency-Key: {len(self.actions)}{confirmation[-16:]}"]
        if step.actor == SUBSCRIBER:
            login = self.fetch(
                "/v1/login", SUBSCRIBER, "POST", {"number": "+" + step.selector, "pin": step.pin}
            )
            fields.append("Authorization: Bearer " + json.loads(login[2])["token"])
        if isinstance(step, Undo):
            body = {"action_id": self.actions[step.index]}
        if is_dry_run:
            path += ("&" if "?" in path else "?") + "dry_run=true"
        status, headers, text = self.fetch(path, step.actor, method, body, fields)
        assert status < 500 and "not-a-number" not in text, text
        if "ndjson" in headers["content-type"]:
            api.validate(method, path, status, headers["content-type"], text)
            said = [json.loads(line) for line in text.splitlines()]
            if not confirmation and (confirmation := api.confirmation(said)):
                return self.call(step, is_dry_run, confirmation)._replace(was_confirmed=True)
            last, warnings = said[-1], [line for line in said if line["type"] == "warning"]
        else:
            last = said = json.loads(text)
            warnings = said.get("warnings", ())
        if isinstance(step, GiveCode) and status < 300 and not is_dry_run:
            step.code = said["code"]
        counts = collections.Counter()
        # a sync warns twice of a block if one request ends two entries above it
        for warning in {str(one): one for one in warnings}.values():
            counts[warning.get("code")] += warning.get("count", 1)
        return Result(status < 300 and last.get("ok", True), last.get("action_id"), counts, said)

    def update(self, step):
        made = update_fixture.message(self.keys[step.actor], fixture.ZONE)
        update_fixture.renumber(
            made, len(self.actions)
        )  # the same bytes would get the first answer
        for verb, owner, text in step.update():
            if verb == "unused":
                made.absent(owner)
            elif verb == "require":
                made.present(owner, "TXT", f'"{text}"')
            elif verb == "delete":
                made.delete(owner, "TXT", *[f'"{text}"'] * bool(text))
            elif verb == "add-id":
                made.add(owner, 0, "TXT", f'"id={self.order_id(text)}"')
            elif verb == "add-naptr":
                made.add(owner, 300, "NAPTR", text)
            elif verb == "delete-naptr":
                made.delete(owner, "NAPTR", text)
            elif verb == "route":
                uri = text.replace("{number}", r"\\1")
                made.add(owner, 300, "NAPTR", f'100 10 "u" "E2U+sip" "!^(.*)$!{uri}!" .')
            else:
                made.add(owner, 86400 if owner.startswith("_code") else 300, "TXT", f'"{text}"')
        answer = update_fixture.send(self.registrar.address, made, "tcp")
        return Result(answer.rcode == "NOERROR", answer.action, None, answer)

    # --- reading

    def get(self, path, actor=AUTHORITY):
        status, _, text = self.fetch(path, actor)
        assert status == 200, f"GET {path}: {text}"
        return json.loads(text)

    def items(self, path, actor=AUTHORITY):
        path += ("&" if "?" in path else "?") + "limit=1000"
        pages = [self.get(path, actor)]
        while "next" in pages[-1]:
            pages.append(self.get(f"{path}&cursor={pages[-1]['next']}", actor))
        return [item for page in pages for item in page["items"]]

    def order_id(self, number):
        """The id of a number's open order. Each registry has chosen its own."""
        return self.items(f"/v1/ports?state=open&number=%2B{number}")[0]["id"]

    def ask(self, numbers):
        """{number: Answer}, from DNS."""
        got = wire.ask_many(
            self.registrar.address,
            [one for number in numbers for one in queries_of(number)],
            attempts=fixture.PATIENCE,
        )
        return dict(zip(numbers, map(answer_of, got[::2], got[1::2])))

    def observe(self):
        """The facts that the registrar lists, the items that they come from, and what DNS answers."""
        orders = {
            Order(
                tuple(number[1:] for number in item["numbers"]),
                ocn_of(item, "from"),
                ocn_of(item, "to"),
            )
            for item in self.items("/v1/ports?state=open")
        }
        items = {
            item["number"]: item
            for query in ("", "?status=aging")
            for item in self.items("/v1/numbers" + query)
        }
        routes = self.items("/v1/routes")
        facts = Facts(
            {
                name[1:]: fact_of(item, items)
                for name, item in items.items()
                if item.get("kind") != ENTRY
            },
            {
                (item["route_prefix"][1:], item["ocn"]): Fact(ENTRY, item["ocn"], **values_of(item))
                for item in routes
            },
            {
                item["ocn"]: Carrier(
                    item.get("default_route"),
                    item.get("default_lrn"),
                    item.get("outside_ports") or None,
                )
                for item in self.items("/v1/carriers")
            },
            {
                item["prefix"].lstrip("+"): Pool(
                    item["open"], digits_of(item["digits"]), item["aging_days"]
                )
                for item in self.items("/v1/pools")
            },
            orders,
        )
        for name in sorted(facts.names, key=len, reverse=True):  # a list also shows inherited locks
            for lock in LOCKS:
                if getattr(facts.get(name), lock) and any(
                    getattr(one, lock) for one in facts.lineage(name)[0][1:]
                ):
                    facts.change(name, **{lock: None})
        return types.SimpleNamespace(
            facts=facts,
            items=items,
            routes=routes,
            dns=self.ask(self.area.numbers),
        )


class Switch:
    """A routing table that follows the port list and the allocations."""

    def __init__(self, client, has_allocations=True):
        self.client, self.rows, self.slot = client, {}, None
        self.path = "/v1/ported?allocations=" + json.dumps(has_allocations)

    def refresh(self):
        """Fetch the whole list at first, and then deltas. False: it got no delta."""
        status, headers, text = self.client.fetch(
            self.path + (f"&since={self.slot}" if self.slot else "")
        )
        if status == 410:
            self.rows, self.slot = {}, None
            return not self.refresh()
        assert status == 200, text
        for row in csv.DictReader(text.splitlines()):
            name, lrn = row["number"].lstrip("'+"), row["lrn"].lstrip("'-")
            if row["action"] == "delete":
                self.rows.pop(name, None)
            else:
                self.rows[name] = (
                    row["ocn"].lstrip("-") or None,
                    lrn or None,
                    digits_of(row.get("digits")),
                )
        self.slot = headers["e164-slot"]
        return True

    def look_up(self, number):
        """(holder, lrn) of the best match, as doc/reference/api-conventions.md defines it."""
        matches, padded = {}, number.ljust(15 * is_open_plan(number), "0")
        for name in filter(
            self.rows.get, (top for block in prefixes_of(padded) for top in (block, block[:-1]))
        ):
            length = len(name.rstrip("*"))
            least, greatest = self.rows[name][2] or (len(name), 15)
            if (
                least
                <= len(padded if self.rows[name][2] and greatest == 15 else number)
                <= greatest
            ):
                rank = 1 if not is_block(name) else 0 if least <= length else 2
                matches[length, rank] = self.rows[name][:2]
        return matches[max(matches)] if matches else (None, None)
