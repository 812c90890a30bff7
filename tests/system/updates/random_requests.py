"""Random requests for test_same_rules.py, each worded for DNS UPDATE, the API and an import.

The wordings follow the manual, and add no check of their own. A request is drawn with the state of
the registry in view, so that most requests are plausible and the others are near misses."""

import dataclasses
import random

AUTHORITY = "authority"
# The last digits of the names in a story. The pool is closed at 9, 110 is too short, and 11001 is
# an extension if the story's pool allows any.
BLOCKS = "1* 1* 2* 2* 11* 11* 111* 20* 3* 9*".split()
NUMBERS = "1100 1101 1110 1200 2000 2001 2100 3000 4000 4001 9000".split() * 3 + ["110", "11001"]
SCOPES = "all", "port", "change", "read"
PINS = "tulip-49382177", "daisy-50493288"
CODE = "D04RTZ8VBN1HC7KQ2M9X"
ROUTES = [f"sip:desk@{host}.example" for host in ("east", "west", "north")]
PREFERENCES = {"route": 10, "backup_route": 20}
PRIVATE = "assignee", "contact", "note", "my-account", "suspended"
NOT_COLUMNS = "pin", "lock", "frozen", "suspended"


@dataclasses.dataclass
class Request:
    """One request in all its wordings. `call` or `row` is None if the interface cannot say it."""

    kind: str
    by: str
    name: str  # of a number, block or carrier
    before: dict  # what the API showed of that name
    prerequisites: list  # (owner, text), with None for "the name is not in use"
    records: list  # ("add" or "delete", owner, type, data)
    call: tuple = None  # method, path, body
    row: dict = None
    values: dict = dataclasses.field(default_factory=dict)
    options: dict = dataclasses.field(default_factory=dict)  # force, subscriber
    ocn: str = None  # the carrier that the request names
    scope: str = "all"  # of the sender's key

    @property
    def is_forced(self):
        return "force" in self.options

    @property
    def has_right_to_call(self):
        """False if the route of the API may refuse the key without a look at the request."""
        is_for_authority = self.kind in ("transfer", "add carrier", "remove carrier")
        return self.by == AUTHORITY or (self.scope == "all" and not is_for_authority)

    @property
    def is_block(self):
        return self.name.endswith("*")

    @property
    def holder(self):
        return self.before.get("carrier", {}).get("ocn")

    @property
    def status(self):
        return self.before.get("status")

    def __str__(self):
        said = self.call or self.row or self.records
        return f"{self.kind} by {self.by} ({self.scope}) {self.options or ''} {said}"


def owner(name):
    return ".".join(reversed(name.lstrip("+")))


def add(at, text):
    return "add", at, "TXT", f'"{text}"'


def delete(at, text):
    return "delete", at, "TXT", f'"{text}"'


def records_of(at, values):
    """The records of an UPDATE that set these values. None removes a value."""
    records = []
    for name, value in values.items():
        where = at + ".w" * (name in PRIVATE)
        if name == "pin":
            records.append(add(f"_pin.{at}", value) if value else ("delete", f"_pin.{at}", "TXT"))
        elif name in PREFERENCES and value not in (None, "none"):
            naptr = f'100 {PREFERENCES[name]} "u" "E2U+sip" "!^.*$!{value}!" .'
            records += [delete(at, name), ("add", at, "NAPTR", naptr)]
        elif name == "route" and value:
            records += [delete(at, name), add(at, "route=none")]
        elif value:
            records.append(add(where, f"{name}={value}"))
        else:
            records.append(
                delete(where, {"lock": "lock=port", "frozen": "frozen=yes"}.get(name, name))
            )
    return records


def members_of(values):
    """The same values in JSON."""
    members = dict(values)
    if "lock" in members:
        members["locks"] = {"port": bool(members.pop("lock"))}
    if "frozen" in members:
        members["frozen"] = bool(members["frozen"])
    if members.get("contact"):
        members["contact"] = [members["contact"]]
    return members


def row_of(cells, values):
    """A row with these cells and values, or None if a value has no column."""
    if values.keys() & NOT_COLUMNS:
        return None
    return cells | {name: value or "-" for name, value in values.items()}


class Author:
    """Draws the requests of one story, which has a prefix and carriers of its own. Of the three
    that exist at first, only the `members` have keys. `view` reads the API of a registry."""

    def __init__(self, seed, view):
        self.chance, self.view = random.Random(seed), view
        self.prefix = f"+{1201200 + seed}"
        self.carriers = [f"{letter}{seed}" for letter in "ABC"]
        self.members, self.visitor, self.unknown = self.carriers[:2], f"D{seed}", f"X{seed}"
        self.digits = "11-12" if seed % 3 == 0 else "11"

    def requests(self):
        """Yield requests until a member is removed. Play each before taking the next."""
        for digits, ocn in zip(("1*", "2*"), self.members):
            yield self.allocation(self.prefix + digits, AUTHORITY, ocn, {})
        for digits, ocn in zip(("1100", "2000"), self.members):
            yield self.allocation(self.prefix + digits, ocn, ocn, self.first_values())
        while all("ocn" in self.view(f"/v1/carriers/{ocn}") for ocn in self.members):
            drawn = self.chance.choices(list(WEIGHTS), WEIGHTS.values())[0](self)
            for request in [drawn] if isinstance(drawn, Request) else drawn:
                if request.by != AUTHORITY and self.odds(0.12):
                    request.scope = self.pick(*SCOPES)
                yield request

    # --- the parts of a request

    def odds(self, probability):
        return self.chance.random() < probability

    def pick(self, *choices):
        return self.chance.choice(choices)

    def any_of(self, names):
        return self.prefix + self.pick(*names)

    def listed(self, query, names):
        """Mostly a name that the list with this query has, and otherwise any of `names`."""
        items = self.view(f"/v1/numbers?prefix={self.prefix[1:]}&{query}")["items"]
        found = [one["number"] for one in items if one["number"][8:] in names]
        return self.pick(*found) if found and self.odds(0.85) else self.any_of(names)

    def assigned(self):
        return self.listed("status=assigned", NUMBERS)

    def block(self):
        return self.listed("only=blocks", BLOCKS)

    def free_number(self):
        """A number in a block, which only a few kinds of request assign."""
        return self.block()[:-1].ljust(len(self.prefix) + 4, self.pick(*"678"))

    def unused_number(self):
        """A number in the pool, away from all other names."""
        return self.prefix + str(self.chance.randrange(5000, 9000))

    def holder(self, name):
        shown = self.view(f"/v1/numbers/{name}")
        return (shown.get("carrier") or shown.get("last_carrier") or {}).get("ocn")

    def sender(self, holder, authority=0.3):
        """Mostly the holder or the authority."""
        if self.odds(0.1):
            return self.pick(*self.members)
        return holder if holder in self.members and not self.odds(authority) else AUTHORITY

    def carrier(self, but=None):
        if self.odds(0.04):
            return self.unknown
        return self.pick(*(one for one in self.carriers + self.members if one != but))

    def rival(self, holder):
        return self.pick(*(one for one in self.members if one != holder or self.odds(0.1)))

    def lrn(self):
        return self.prefix + self.pick("1100", "1199", "1999", "2000", "2999")

    def some(self, choices, most=2):
        names = self.chance.sample(list(choices), self.chance.randint(1, most))
        return {name: self.pick(*choices[name]) for name in choices if name in names}

    def public_values(self):
        return self.some(
            self.pick(
                {"route": [*ROUTES, "none", None], "lrn": [self.lrn(), self.lrn(), None]},
                {"route": ROUTES, "lrn": [self.lrn()]},
                {
                    "route": ROUTES,
                    "backup_route": ["sip:desk@spare.example", None],
                    "cnam": ["ACME", "BOB", "ACME", "A<B", None],
                    "line_type": ["voip", "mobile", "pigeon", None],
                },
            )
        )

    def first_values(self):
        values = self.public_values() if self.odds(0.7) else {}
        return {name: value for name, value in values.items() if value}

    def request(self, kind, by, name, *wordings, force=0.2, **more):
        path = f"/v1/numbers/{name}" if name.startswith("+") else f"/v1/carriers/{name}"
        request = Request(kind, by, name, self.view(path), *wordings, **more)
        if self.odds(force):
            request.options["force"] = "true"
        return request

    def change(self, kind, name, values, by=None, **more):
        by = by or self.sender(self.holder(name))
        call = "PATCH", f"/v1/numbers/{name}", members_of(values)
        row = row_of({"number": name}, values)
        records = records_of(owner(name), values)
        return self.request(kind, by, name, [], records, call, row, values=values, **more)

    def allocation(self, name, by, ocn, values, force=0):
        at = owner(name)
        records = [add(at, f"ocn={ocn}"), *records_of(at, values)]
        call = "POST", "/v1/numbers", {"numbers": [name], "carrier": ocn, **members_of(values)}
        row = row_of({"number": name, "ocn": ocn}, values)
        wordings = [(at, None)], records, call, row
        return self.request("allocate", by, name, *wordings, force=force, values=values, ocn=ocn)

    # --- the kinds of request

    def allocate(self, name=None):
        name = name or self.any_of(self.pick(NUMBERS, NUMBERS, BLOCKS))
        holder = self.holder(name)
        ocn = holder if holder and self.odds(0.7) else self.carrier()
        request = self.allocation(name, self.sender(ocn), ocn, self.first_values(), force=0.2)
        if request.holder and self.odds(0.4):  # only the API must require that the name is unused
            request.kind, request.prerequisites, request.call = "claim", [], None
        return request

    def set_values(self):
        name = self.pick(self.assigned, self.assigned, self.block)()
        if self.odds(0.25):
            name = self.any_of(NUMBERS + BLOCKS * 2)
        return self.change("set", name, self.public_values())

    def set_entry(self, ocn=None):
        name, values = self.any_of(BLOCKS), self.public_values()
        ocn = ocn or (self.odds(0.6) and self.holder(name)) or self.carrier()
        records = records_of(f"{ocn}._route.{owner(name[:-1])}", values)
        call = "PATCH", "/v1/numbers", {"numbers": [name], "carrier": ocn, **values}
        wordings = [], records, call, row_of({"route_prefix": name, "ocn": ocn}, values)
        return self.request("entry", self.sender(ocn), name, *wordings, values=values, ocn=ocn)

    def set_default(self):
        ocn = self.carrier()
        name, value = self.pick(("lrn", self.lrn()), ("route", self.pick(*ROUTES)))
        value = self.pick(value, value, value, None)
        records = records_of(f"{ocn}._ocn", {f"default-{name}": value})
        call = "PATCH", f"/v1/carriers/{ocn}", {f"default_{name}": value}
        wordings = [], records, call
        return self.request("default", self.sender(ocn), ocn, *wordings, force=0, values=call[2])

    def set_whois(self):
        name = self.assigned() if self.odds(0.95) else self.block()
        choices = {
            "contact": ["ann@a.example", "bob@b.example", None],
            "note": ["pays late", None],
            "my-account": ["C12", "C13", None],
        }
        values = self.some(choices) if self.odds(0.6) else {}
        if not values or self.odds(0.5):
            values["assignee"] = self.pick("Ann", "Bob", "Ann", "Bob", None)
        return self.name_subscriber(name, values)

    def name_subscriber(self, name, values):
        request = self.change("whois", name, values, force=0.1)
        if "assignee" in values and not request.is_block and self.odds(0.7):
            request.options["subscriber"] = answer = self.pick("same", "new", "new")
            request.prerequisites.append((f"_force.{owner(name)}", f"{answer}-subscriber"))
        return request

    def set_pin(self, name=None):
        pin = PINS[0] if name else self.pick(PINS[1], "1111", None)
        return self.change("pin", name or self.assigned(), {"pin": pin})

    def lock(self, name=None):
        values = {"lock": "port" if name else self.pick("port", None)}
        request = self.change("lock", name or self.assigned(), values)
        if name:
            request.prerequisites.append((f"_pin.{owner(name)}", PINS[0]))
            request.call[2]["current_pin"] = PINS[0]
        return request

    def freeze(self, name=None):
        values = {"frozen": "yes" if name else self.pick("yes", None, None)}
        name = name or self.pick(self.assigned, self.block)()
        return self.change("freeze", name, values, self.sender(self.holder(name), 0.9))

    def freeze_carrier(self):
        ocn, is_frozen = self.carrier(), self.odds(0.3)
        records = records_of(f"{ocn}._ocn", {"frozen": is_frozen and "yes"})
        call = "PATCH", f"/v1/carriers/{ocn}", {"frozen": is_frozen}
        by = self.sender(ocn, 0.8)
        return self.request("freeze carrier", by, ocn, [], records, call, force=0, values=call[2])

    def suspend(self):
        value = self.pick("yes", "sip:barred@east.example", None)
        return self.change("suspend", self.assigned(), {"suspended": value})

    def reserve(self, name=None):
        if name or self.odds(0.7):
            name, reason = name or self.any_of(NUMBERS + BLOCKS), "emergency"
        else:
            name, reason = self.listed("status=reserved", NUMBERS + BLOCKS), None
        by = self.sender(self.holder(name), 0.9)
        return self.change("reserve", name, {"reserved": reason}, by)

    def quote(self, name):
        """Keep a free number of a carrier's block for a customer."""
        ocn = self.holder(name) or self.carrier()
        values = {"reserved_for": "Q-1", "reserved_until": "2099-02-01T00:00:00Z"}
        at = f"{owner(name)}.{ocn}._ocn.w"
        records = [add(at, f"{key.replace('_', '-')}={value}") for key, value in values.items()]
        call = "PATCH", "/v1/numbers", {"numbers": [name], "carrier": ocn, **values}
        return self.request("quote", self.sender(ocn), name, [], records, call, force=0, ocn=ocn)

    def cancel_code(self, name):
        records = [("delete", f"_code.{owner(name)}", "TXT")]
        wordings = [], records, ("DELETE", f"/v1/port-codes/{name}", None)
        return self.request("cancel code", self.sender(self.holder(name)), name, *wordings, force=0)

    def issue_code(self, name):
        holder = self.holder(name)
        ocn = self.rival(holder) if self.odds(0.8) else self.carrier()
        at = f"_code.{owner(name)}"
        call = "POST", "/v1/port-codes", {"numbers": [name], "for": ocn, "hours": 1}
        wordings = [], [add(at, f"{ocn}:{CODE}")], call
        return self.request("code", self.sender(holder), name, *wordings, force=0, ocn=ocn)

    def port(self, name, proof=None, secret=None):
        """A carrier ports with a PIN or a code, or places an order without either."""
        at, values, by = owner(name), self.first_values(), self.rival(self.holder(name))
        body = {"numbers": [name], "set": members_of(values)}
        prerequisites, records = [], [add(at, f"ocn={by}"), *records_of(at, values)]
        if proof:
            body[proof] = secret
            prerequisites.append((f"_{proof}.{at}", secret))
        # Without `order`, the holder's own UPDATE would be an ordinary change.
        if not proof or by == self.holder(name) or self.odds(0.3):
            records.append(add(f"_port.{at}", "order"))
        wordings = prerequisites, records, ("POST", "/v1/ports", body)
        return self.request(
            f"port by {proof or 'order'}", by, name, *wordings, values=values, ocn=by
        )

    def answer_order(self):
        orders = self.view(f"/v1/ports?state=open&number={self.prefix}*")["items"]
        if not orders:
            return self.port(self.assigned())
        order = self.pick(*sorted(orders, key=lambda one: one["numbers"]))
        name, step = order["numbers"][0], self.pick("approve", "approve", "reject", "cancel")
        by = self.sender(order["to" if step == "cancel" else "from"]["ocn"], 0.2)
        body = {"reason": "data-mismatch"} if step == "reject" else {}
        records = [add(f"_port.{owner(name)}", "=".join([step, *body.values()]))]
        call = "POST", f"/v1/ports/ORDER/{step}", body
        return self.request(step, by, name, [], records, call, force=0.2 * (step == "approve"))

    def move(self, kind, name, path):
        at, holder, values = owner(name), self.holder(name), self.first_values()
        losing = holder if holder and self.odds(0.9) else self.pick(*self.carriers)
        ocn = self.carrier(but=losing)
        records = [add(at, f"ocn={ocn}"), *records_of(at, values)]
        body = {"numbers": [name], "from": losing, "to": ocn, "set": members_of(values)}
        row = row_of({"number": name, "from": losing, "ocn": ocn}, values)
        by = self.sender(ocn, 0.95)
        # For a carrier, the call for a number would be an order.
        call = ("POST", path, body) if by == AUTHORITY or kind == "transfer" else None
        if call and "extension_of" in self.view(f"/v1/numbers/{name}"):
            # The call is an order, which cannot separate an extension from its number.
            records, row = [*records, add(f"_port.{at}", "order")], None
        wordings = [(f"_has.{at}", f"ocn={losing}")], records, call, row
        return self.request(kind, by, name, *wordings, values=values, ocn=ocn)

    def reassign(self):
        return self.move("reassign", self.assigned(), "/v1/ports")

    def transfer(self, name=None):
        name = name or (self.block() if self.odds(0.7) else self.any_of(BLOCKS))
        return self.move("transfer", name, "/v1/transfers")

    def status(self, kind, name, status, by, *wordings, **more):
        records = [add(owner(name), f"status={status}")]
        return self.request(kind, by, name, [], records, *wordings, **more)

    def release(self, kind="release", name=None, authority=0.3):
        name = name or self.assigned()
        call = "POST", "/v1/numbers/release", {"numbers": [name]}
        by, row = self.sender(self.holder(name), authority), {"number": name, "action": "delete"}
        request = self.status(kind, name, "released", by, call, row)
        if by == AUTHORITY and request.before.get("ported"):
            request.row = None  # the row would return the number
        return request

    def withdraw(self, name=None):
        return self.release("withdraw", name or self.block(), 0.85)

    def give_back(self):
        """The API cannot return a number, and a row returns only a ported number."""
        name = self.listed("only=ported", NUMBERS)
        request = self.status("return", name, "returned", self.sender(self.holder(name), 0.9))
        has_block = "carrier" in request.before.get("block", {})
        if request.by == AUTHORITY and request.before.get("ported") and has_block:
            request.row = {"number": name, "action": "delete"}
        return request

    def reinstate(self, name=None):
        name = name or self.listed("status=aging", NUMBERS + BLOCKS)
        call = "POST", "/v1/numbers/reinstate", {"numbers": [name]}
        by = self.sender(self.holder(name))
        return self.status("reinstate", name, "reinstated", by, call, force=0)

    def remove_carrier(self, ocn=None):
        ocn = ocn or self.carrier()
        at = f"{ocn}._ocn"
        records = [("delete", at), delete(at, "frozen=yes")]
        wordings = [], records, ("DELETE", f"/v1/carriers/{ocn}", None)
        return self.request("remove carrier", self.sender(ocn, 0.9), ocn, *wordings)

    def add_carrier(self):
        ocn = self.visitor
        at, values = f"{ocn}._ocn", {"name": self.pick(ocn, ocn, ocn, self.members[0])}
        wordings = [(at, None)], records_of(at, values), ("POST", f"/v1/carriers/{ocn}", values)
        return self.request(
            "add carrier", self.sender(ocn, 0.9), ocn, *wordings, force=0, values=values
        )

    # --- requests that build on each other, and that chance alone would seldom bring together

    def port_by_pin(self):
        name = self.assigned()
        yield self.set_pin(name)
        if self.odds(0.3):
            yield self.lock(name)
        yield self.port(name, "pin", self.pick(*PINS, PINS[0], PINS[0]))

    def port_by_code(self):
        name = self.assigned()
        yield self.issue_code(name)
        if self.odds(0.25):
            yield self.cancel_code(name)
        yield self.port(name, "code", self.pick(CODE, CODE, CODE, CODE[::-1]))

    def port_by_order(self):
        yield self.port(self.assigned())
        if self.odds(0.7):
            yield self.answer_order()

    def rename_subscriber(self):
        name = self.assigned()
        yield self.change("whois", name, {"assignee": "Ann", "contact": "ann@a.example"})
        yield self.name_subscriber(name, {"assignee": self.pick("Ann", "Ann", "Bob", "Bob", None)})

    def allocate_reserved(self):
        name = self.any_of(NUMBERS)
        yield self.reserve(name)
        yield self.allocate(name)

    def allocate_quoted(self):
        name = self.free_number()
        yield self.quote(name)
        yield self.allocate(name)

    def allocate_around(self):
        """A carrier allocates a prefix of its block that has a subscriber already."""
        name = self.assigned()[: len(self.prefix) + 3] + "*"
        ocn = self.holder(name) or self.carrier()
        return self.allocation(name, self.sender(ocn), ocn, {"route": self.pick(*ROUTES)})

    def allocate_in_foreign_block(self):
        name = self.free_number()
        ocn = self.carrier(but=self.holder(name))
        return self.allocation(name, self.sender(ocn, 0.8), ocn, self.first_values(), force=0.5)

    def take_block_in_use(self):
        """A block leaves its carrier while it has a routing number of that carrier, or a freeze."""
        number = self.assigned()
        name = number[: len(self.prefix) + self.pick(1, 1, 2)] + "*"
        if self.odds(0.6):
            yield self.change("set", number, {"lrn": name[:-1].ljust(len(self.prefix) + 4, "9")})
        else:
            yield self.freeze(name)
        yield self.pick(self.transfer, self.transfer, self.withdraw)(name)

    def retire_host(self):
        """A carrier leaves a SIP server while one of the numbers that used it is aging."""
        ocn = self.pick(*self.members)
        names = self.unused_number(), self.unused_number()
        for name in names:
            yield self.allocation(name, ocn, ocn, {"route": "sip:desk@old.example"})
        yield self.release(name=names[0])
        yield self.change("set", names[1], {"route": ROUTES[0]}, ocn)
        yield self.reinstate(names[0])

    def come_and_go(self):
        """A carrier joins, and is removed while it may have an aging number or a routing table."""
        yield self.add_carrier()
        if self.odds(0.4):
            name = self.unused_number()
            yield self.allocation(name, AUTHORITY, self.visitor, self.first_values())
            yield self.release(name=name)
        elif self.odds(0.5):
            yield self.set_entry(self.visitor)
        yield self.remove_carrier(self.visitor)


WEIGHTS = {
    Author.allocate: 11,
    Author.set_values: 9,
    Author.set_entry: 5,
    Author.set_default: 4,
    Author.set_whois: 5,
    Author.set_pin: 1,
    Author.lock: 1,
    Author.freeze: 3,
    Author.freeze_carrier: 1,
    Author.suspend: 3,
    Author.reserve: 4,
    Author.answer_order: 1,
    Author.reassign: 4,
    Author.transfer: 5,
    Author.release: 5,
    Author.withdraw: 3,
    Author.give_back: 2,
    Author.reinstate: 2,
    Author.remove_carrier: 2,
    Author.port_by_pin: 4,
    Author.port_by_code: 3,
    Author.port_by_order: 3,
    Author.rename_subscriber: 4,
    Author.allocate_reserved: 2,
    Author.allocate_quoted: 2,
    Author.allocate_around: 2,
    Author.allocate_in_foreign_block: 3,
    Author.take_block_in_use: 4,
    Author.retire_host: 2,
    Author.come_and_go: 3,
}
