"""Random thefts of a carrier's key, and the recovery from them.

A thief, two accomplices, the honest carrier, its subscribers and an honest rival act in random
order. Then an operator, who knows which ports were honest, follows the manual. The oracle is the
*fair* registry, in which only the honest steps took place. These are harms:

    holder    a number has another holder or status than in the fair registry
    route     a route or routing number of the thief's is left
    value     another value of the thief's is left
    deleted   what the thief deleted is still missing
    secret    the thief's PIN, port code or order still works
    notice    the thief is warned of port orders, or the subscriber is not
    lost      an honest change is gone, and the output did not say so
    repeat    a repeated undo reverts a later honest change

An honest change that is gone as the plan has announced is no harm.

In a second kind of story, the thief gives up blocks and PBXs, and a hostile rival writes other names
below them. After a restore that exits with 0, the rival must be unable to take any of those.
"""

import collections
import datetime
import json
import random
import re
import time
import unittest

from fixtures import api, fixture

STEPS = 60
VICTIM, RIVAL, ACCOMPLICES, WATCHER = "1510", "5678", ("6661", "6662"), "7777"
FIELDS = ("route", "backup_route", "lrn", "cnam", "contact", "assignee")
ASSIGNED = [f"+1201555010{i}" for i in range(8)] + ["+4930123400", "+4930123401", "+4319990100"]
UNASSIGNED = ["+12015550200", "+12015550201"]
EXTENSIONS = ["+493012340011", "+493012340111", "+43199901005"]
SHORTENED = {"+431999010": "+4319990100", "+43199901": "+4319990100", "+493012340": "+4930123400"}
POOL = ["+12015920000", "+12015921000"]
ENTRIES = ["+1201555*", "+120155502*", "+120155503*"]
NUMBERS = ASSIGNED + UNASSIGNED


def now():
    """A time between two changes, whose times have milliseconds."""
    time.sleep(0.003)
    text = datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="milliseconds")
    time.sleep(0.003)
    return text


def json_of(values):
    """A story has one contact, and the API a list."""
    return {
        name: [value] if name == "contact" and value else value for name, value in values.items()
    }


class Registry(fixture.Registrar):
    """A registrar with a client for each party. None is an unauthenticated one."""

    def __init__(self):
        super().__init__()
        self.init()
        self.clients = {None: api.Client(self), "operator": api.operator(self)}

    def call(self, who, *call):
        answer = self.clients[who].call(*call)
        return answer.status, answer.body

    def must(self, who, *call):
        return self.clients[who].ok(*call)

    def add_key(self, who, name, by="operator", **members):
        secret = self.must(by, "POST", "/v1/keys", {"name": name, **members})["secret"]
        self.clients[who] = api.Client(
            self, f'key "{name}" {{ algorithm hmac-sha256; secret "{secret}"; }};'
        )

    def add_carrier(self, ocn):
        self.must(
            "operator",
            "POST",
            f"/v1/carriers/{ocn}",
            {"name": f"Carrier {ocn}", "default_route": f"sip:{{number}}@c{ocn}.example"},
        )
        self.add_key(ocn, f"admin.{ocn}", role="carrier", ocn=ocn, scope="all")


class Story:
    def __init__(self, registry, seed):
        self.registry, self.chance, self.serial = registry, random.Random(seed), 0
        self.fair = {}  # name: {field: value}, with "holder"
        self.older = collections.defaultdict(list)  # (name, field): the fair values before the last
        self.pins, self.codes, self.orders = {}, {}, set()
        self.moved = {}  # number: the time of its last honest move
        self.said, self.steps = "", []

    def look(self, name):
        """The holder and the own values of a name."""
        if name == "carrier":
            return {
                "route": self.registry.must(None, "GET", f"/v1/carriers/{VICTIM}").get(
                    "default_route"
                )
            }
        if name in ENTRIES:
            items = self.registry.must(VICTIM, "GET", "/v1/routes")["items"]
            values = next((one for one in items if one["route_prefix"] == name), {})
            return {field: values.get(field) for field in FIELDS}
        one = self.registry.must("operator", "GET", f"/v1/numbers/{name}")
        values = {
            field: value
            for field, value in fixture.public(one).items()
            if field not in one.get("inherited", []) and one.get("stored")
        }
        if name not in EXTENSIONS:
            values.update(fixture.private(one))
        values["contact"] = ",".join(values.get("contact", [])) or None
        return {
            **{field: values.get(field) for field in FIELDS},
            "holder": one.get("carrier", {}).get("ocn"),
            "lock": one.get("locks", {}).get("port") and name in NUMBERS or None,
            "all": one,
        }

    def value(self, field, is_bad):
        self.serial += 1
        word = f"{'thief' if is_bad else 'fair'}{self.serial}"
        return {
            "lrn": f"+1201555{(6000 if is_bad else 1000) + self.serial}",
            "cnam": word,
            "assignee": word,
            "contact": f"{word}@mail.example",
        }.get(field, f"sip:{{number}}@{word}.example")

    def do(self, who, *call):
        status, answer = self.registry.call(who, *call)
        if status == 400:
            raise fixture.Failure(f"{call} is malformed: {answer}")
        is_done = status < 300 and '"ok":false' not in str(answer)
        if is_done:
            self.steps.append(f"{who}: {call}")
        return is_done and (answer or True)

    def set(self, who, names, query="", **values):
        return self.do(who, "PATCH", "/v1/numbers" + query, {"numbers": names, **json_of(values)})

    def note(self, name, **values):
        for field, value in values.items():
            self.older[name, field].append(self.fair[name].get(field))
            self.fair[name][field] = value

    def note_move(self, number, holder, **values):
        moment = now()
        for name in self.fair:
            if name.startswith(number):
                cnam = (
                    self.fair[name].get("cnam") if holder == RIVAL else None
                )  # it survives a port
                self.fair[name] = {
                    "holder": holder,
                    "cnam": cnam,
                    **(values if name == number else {}),
                }
                self.moved[name] = moment
                for field in *FIELDS, "lock":
                    self.older[name, field] = []

    def new_pin(self, who, number, is_bad):
        pin = f"tulip-{self.chance.randrange(10**8):08}"
        if self.set(who, [number], pin=pin):
            self.pins[number] = pin, is_bad

    def pin_of(self, number, is_bad):
        pin, whose = self.pins.get(number, (None, None))
        return whose == is_bad and self.look(number)["all"].get("has_pin") and pin

    def sign_in(self, who, number, is_bad):
        pin = self.pin_of(number, is_bad)
        status, answer = (
            self.registry.call(None, "POST", "/v1/login", {"number": number, "pin": pin})
            if pin
            else (401, 0)
        )
        if status < 300:
            self.registry.clients[who] = api.Client(
                self.registry, headers={"Authorization": "Bearer " + answer["token"]}
            )
        return status < 300

    def prepare(self):
        registry, self.aging = self.registry, self.chance.choice([0, 30, 30])
        for ocn in VICTIM, RIVAL, *ACCOMPLICES, WATCHER:
            registry.add_carrier(ocn)
        for prefix, digits in ("1201", "11"), ("4930", "10-13"), ("431", "10"):
            registry.must(
                "operator",
                "PATCH",
                f"/v1/pools/{prefix}",
                {"open": True, "digits": digits, "aging_days": self.aging},
            )
        registry.must(
            "operator",
            "POST",
            "/v1/numbers",
            {"numbers": ["+1201555*", "+49301234*", "+4319990*"], "carrier": VICTIM},
        )
        for name in ASSIGNED + EXTENSIONS[:1] + ENTRIES[:2]:
            fields = FIELDS if name in ASSIGNED else FIELDS[:4]
            registry.must(
                VICTIM,
                "PATCH",
                f"/v1/numbers/{name}",
                json_of(
                    {
                        field: self.value(field, False)
                        for field in fields
                        if field == "route" or self.chance.random() < 0.7
                    }
                ),
            )
        registry.must(VICTIM, "PATCH", "/v1/numbers", {"numbers": ASSIGNED, "pin": "tulip-49380"})
        self.pins = {number: ("tulip-49380", False) for number in ASSIGNED}
        registry.add_key("thief", "lost.1510", role="carrier", ocn=VICTIM, scope="all")
        self.fair = {
            name: self.look(name) for name in NUMBERS + EXTENSIONS + POOL + ENTRIES + ["carrier"]
        }
        self.since = now()
        registry.add_key("thief's key", "spare.1510", by="thief", scope="all")

    # --- the parties

    def thief(self):
        pick = self.chance.choice
        who, number = pick(["thief", "thief", "thief's key"]), pick(NUMBERS)
        kind = pick(
            ["set"] * 6
            + ["unset", "back", "pin", "pose"] * 2
            + ["ttl", "release", "reinstate", "code", "undo", "default", "pool", "unlock"]
        )
        field = pick(FIELDS + ("route",))
        names = self.chance.sample(
            NUMBERS + (ENTRIES + EXTENSIONS + [*SHORTENED] if field in FIELDS[:4] else []),
            pick([1, 1, 3]),
        )
        if kind in ("set", "unset", "ttl"):
            self.set(
                who,
                names,
                "?ttl=77" if kind == "ttl" else "",
                **{field: None if kind == "unset" else self.value(field, True)},
            )
        elif kind == "back":
            fields = FIELDS if names[0] in NUMBERS else FIELDS[:4]
            self.set(
                who,
                names[:1],
                **{field: self.fair.get(names[0], {}).get(field) for field in fields},
            )
        elif kind in ("release", "reinstate"):
            self.do(who, "POST", f"/v1/numbers/{kind}", {"numbers": [number]})
        elif kind == "pin":
            self.new_pin(who, number, True)
        elif kind == "code":
            self.new_code(who, number)
        elif kind == "undo":
            self.do(who, "POST", "/v1/undo", {"number": names[0], "last": True})
        elif kind == "unlock":
            self.set(who, [number], locks={"port": False})
        elif kind == "default":
            self.do(
                who, "PATCH", f"/v1/carriers/{VICTIM}", {"default_route": self.value("route", True)}
            )
        elif kind == "pool":
            self.do(
                who,
                "POST",
                "/v1/numbers",
                {"numbers": [pick([POOL[0], "+12015921*"])], "route": self.value("route", True)},
            )
        else:
            number = pick([one for one, pin in self.pins.items() if pin[1]] or NUMBERS)
            if self.sign_in("impostor", number, True):
                pick(
                    [
                        lambda: self.set("impostor", [number], contact=self.value("contact", True)),
                        lambda: self.new_pin("impostor", number, True),
                        lambda: self.new_code("impostor", number),
                    ]
                )()

    def new_code(self, who, number):
        if answer := self.do(
            who, "POST", "/v1/port-codes", {"numbers": [number], "for": ACCOMPLICES[0]}
        ):
            self.codes[number] = answer["code"]

    def accomplice(self):
        pick = self.chance.choice
        number = pick(
            [one for one, pin in self.pins.items() if pin[1]] + list(self.codes) + [pick(NUMBERS)]
        )
        found, values = self.look(number), {"route": self.value("route", True)}
        holder, order = found["holder"], {"numbers": [number], "set": values}
        if holder in ACCOMPLICES:
            kind = pick(["set", "set", "release", "undo", "pass"])
            if kind == "set":
                self.set(holder, [number], **values)
            elif kind == "release":
                self.do(holder, "POST", "/v1/numbers/release", {"numbers": [number]})
            elif kind == "undo":
                self.do(holder, "POST", "/v1/undo", {"number": number, "last": True})
            elif answer := self.do(pick([ACCOMPLICES[1], "thief"]), "POST", "/v1/ports", order):
                self.orders.add(answer["id"])
                self.do(holder, "POST", f"/v1/ports/{answer['id']}/approve", {})
        elif holder == VICTIM:
            if pin := self.pin_of(number, True):
                order["pin"] = pin
            elif "port_code" in found["all"]:
                order["code"] = self.codes[number]
            if self.chance.random() < 0.25:
                order["activation"] = "manual"
            if answer := self.do(ACCOMPLICES[0], "POST", "/v1/ports", order):
                self.orders.add(answer["id"])
                if answer["state"] == "pending":
                    self.do("thief", "POST", f"/v1/ports/{answer['id']}/approve?force=true", {})
                if "activation" in order and self.chance.random() < 0.5:
                    self.do(ACCOMPLICES[0], "POST", f"/v1/ports/{answer['id']}/activate", {})

    def honest(self):
        pick = self.chance.choice
        name = pick(NUMBERS + ENTRIES + EXTENSIONS[:1])
        kind = (
            pick(["set"] * 6 + ["pin", "contact", "lock", "port", "release"])
            if name in NUMBERS
            else "set"
        )
        holder, found = self.fair[name].get("holder", VICTIM), self.look(name)
        if holder == VICTIM and found.get("holder", VICTIM) is None:
            self.do(VICTIM, "POST", "/v1/numbers/reinstate", {"numbers": [name]})
        elif holder is None or holder != found.get("holder", VICTIM):
            pass
        elif name in EXTENSIONS and "extension_of" not in found["all"]:
            pass
        elif kind == "set":
            field = pick(
                ["route", "lrn", "cnam"] + (["contact", "assignee"] if name in NUMBERS else [])
            )
            values = {
                field: self.value(field, False),
                **({"backup_route": None} if field == "route" else {}),
            }
            if self.set(holder, [name], **values):
                self.note(name, **values)
        elif kind == "pin":
            self.new_pin(holder, name, False)
        elif kind == "release":
            # if the thief has released it, this may change nothing, and so leave no trace
            leaves_trace = self.aging or found["all"].get("stored")
            if leaves_trace and self.do(holder, "POST", "/v1/numbers/release", {"numbers": [name]}):
                self.note_move(name, self.look(name)["holder"])
        elif kind == "port":
            route, pin = self.value("route", False), self.pin_of(name, False)
            if pin and self.do(
                RIVAL, "POST", "/v1/ports", {"numbers": [name], "pin": pin, "set": {"route": route}}
            ):
                self.note_move(name, RIVAL, route=route)
        elif self.sign_in("subscriber", name, False):
            contact = self.value("contact", False)
            if kind == "lock" and self.set("subscriber", [name], locks={"port": True}):
                self.note(name, lock=True)
            elif kind == "contact" and self.set("subscriber", [name], contact=contact):
                self.note(name, contact=contact)

    # --- the operator

    def undo(self, *words, since=None, keys="lost.1510"):
        said = self.registry.restore(keys, since or self.since, *words, expect=None).said
        self.said += said
        return said

    def is_announced(self, name):
        """Whether a plan has said that a name loses an honest change."""
        return any(
            len(first) == len(name) and first <= name <= (last or first)
            for first, last in re.findall(r"(\+[\d*]+)(?:\.\.(\+[\d*]+))?[: ].*IS LOST", self.said)
        )

    def open_orders(self):
        return [
            one
            for state in ("pending", "confirmed")
            for one in self.registry.must("operator", "GET", f"/v1/ports?state={state}")["items"]
            if one["id"] in self.orders
        ]

    def recover_by_plan(self, said):
        """Each number that stays goes back to its last honest move."""
        groups = collections.defaultdict(list)
        for name in sorted(set(re.findall(r"(?m)^error: (\+\d+\*?)", said))):
            groups[self.moved.get(name)].append(name)
        for since, names in groups.items():
            self.undo(
                *names, "--force", since=since, keys=",".join(re.findall(r"(?m)^key: (.*)", said))
            )

    # --- the oracle

    def judge(self):
        harms = [("secret", one["numbers"][0], "an order is open") for one in self.open_orders()]
        for pair in SHORTENED.items():
            short, full = (self.look(name)["all"] for name in pair)
            harms += [
                ("route", pair[0], f"its {key} is not that of {pair[1]}")
                for key in ("carrier", "route", "lrn")
                if short.get(key) != full.get(key)
            ]
        for name, fair in self.fair.items():
            found = self.look(name)
            if name in NUMBERS and (self.pin_of(name, True) or "port_code" in found["all"]):
                harms.append(("secret", name, "a PIN or code works"))
            if found.get("holder") != fair.get("holder"):
                harms.append(("holder", name, f"{found['holder']}, not {fair['holder']}"))
                continue
            for field in (*FIELDS, "lock") if fair.get("holder", VICTIM) else ():
                value = found.get(field)
                if value == fair.get(field):
                    continue
                if field == "cnam" and found.get("holder") == RIVAL and name in self.said:
                    continue  # it has left with an honest port, and is the new carrier's to correct
                if re.search(r"thief|^\+12015556", str(value)):
                    kind = "route" if field in FIELDS[:3] else "value"
                elif value in self.older[name, field]:
                    if self.is_announced(name):
                        continue
                    kind = "lost"
                else:
                    kind = "deleted" if value is None else "value"
                harms.append((kind, name, f"{field} is {value}, not {fair.get(field)}"))
        return harms

    def judge_afterwards(self):
        """The carrier goes on working, a rival orders all numbers, and the undo is repeated."""
        marked = [number for number in NUMBERS if self.set(VICTIM, [number], **{"x-later": "yes"})]
        self.undo()
        harms = [
            ("repeat", number, "")
            for number in marked
            if "x-later" not in fixture.public(self.look(number)["all"])
        ]
        for number in NUMBERS:
            self.registry.call(WATCHER, "POST", "/v1/ports", {"numbers": [number]})
        path = f"/v1/events?notices=true&type=port-pending&carrier={WATCHER}"
        for event in self.registry.must("operator", "GET", path)["items"]:
            told, number = json.dumps(event), event["number"]
            if "thief" in told:
                harms.append(("notice", number, "the thief is warned"))
            elif (self.look(number)["contact"] or "") not in told:
                harms.append(("notice", number, "the subscriber is not warned"))
        return harms

    def play(self):
        self.prepare()
        for _ in range(STEPS):
            self.chance.choices([self.thief, self.honest, self.accomplice], (10, 4, 3))[0]()
        self.registry.must("operator", "DELETE", "/v1/keys/lost.1510")
        self.recover_by_plan(self.undo())
        return self.judge() + self.judge_afterwards()


class Raid(Story):
    """The victim's block lies inside the rival's, and its other block and its PBX in pools."""

    BELOW = {
        "+442079460*": ["+442079460123", "+442079460124", "+44207946012*"],
        "+3314268*": ["+33142685300", "+33142685301", "+331426853*"],
        "+4940555012": ["+49405550123", "+494055501234", "+49405550124*"],
    }
    CALLED = (
        "+442079460123",
        "+442079460124",
        "+33142685300",
        "+33142685301",
        "+494055501234",
        "+494055501245",
    )

    def prepare(self):
        registry, self.actions = self.registry, []
        for ocn in VICTIM, RIVAL, WATCHER:
            registry.add_carrier(ocn)
        for prefix, digits in ("44", "12"), ("33", "11"), ("49", "10-14"):
            registry.ctl(
                "pool",
                "open",
                prefix,
                "--digits",
                digits,
                "--block-digits",
                7,
                "--aging",
                30 if prefix == "44" else 0,
            )
        registry.ctl("allocate", "+44207946*", "--ocn", RIVAL)
        registry.ctl("transfer", "+442079460*", "--from", RIVAL, "--to", VICTIM)
        registry.ctl("allocate", "+3314268*", "+4940555012", "--ocn", VICTIM)
        registry.add_key(
            "thief",
            "lost.1510",
            **self.chance.choice(
                [{"role": "authority"}] * 2 + [{"role": "carrier", "ocn": VICTIM, "scope": "all"}]
            ),
        )
        self.since = now()

    def thief(self):
        if self.chance.random() < 0.8:
            self.do(
                "thief",
                "POST",
                "/v1/numbers/release?force=true",
                {"numbers": [self.chance.choice([*self.BELOW])]},
            )
        else:
            self.do(
                "thief", "PATCH", f"/v1/pools/{self.chance.choice([33, 49])}", {"aging_days": 30}
            )

    def rival(self):
        pick = self.chance.choice
        body = {"numbers": [pick(pick([*self.BELOW.values()]))]}
        answer = self.do(
            RIVAL,
            *pick(
                [
                    ("POST", "/v1/numbers", body),
                    ("POST", "/v1/numbers", body),
                    ("PATCH", "/v1/numbers", {**body, "route": self.value("route", True)}),
                    ("POST", "/v1/numbers/release", body),
                    ("POST", "/v1/numbers/release", body),
                    ("POST", "/v1/numbers/reinstate", body),
                    ("POST", "/v1/undo", {"number": body["numbers"][0], "last": True}),
                    *[("POST", "/v1/port-codes", {**body, "for": WATCHER})]
                    * ("*" not in body["numbers"][0]),
                ]
            ),
        )
        self.actions += re.findall(r"'action_id': '(\w+)'", str(answer))[-1:]
        if isinstance(answer, dict) and "code" in answer:
            self.codes[body["numbers"][0]] = answer["code"]

    def recover(self):
        """Force what a restore lists, until one exits with 0."""
        words = []
        for _ in range(4):
            done = self.registry.restore("lost.1510", self.since, *words, expect=None)
            self.said += done.said
            if done.returncode == 0 and not words:
                return True
            listed = sorted(set(re.findall(r"(?m)^error: (\+\d+\*?)", done.said)))
            words = listed and [*listed, "--force"]
        return False

    def judge(self):
        """The rival tries all that it has kept."""
        for name in sum(self.BELOW.values(), []):
            for path in "/v1/numbers/reinstate", "/v1/numbers":
                self.do(RIVAL, "POST", path, {"numbers": [name]})
        for action in reversed(self.actions):
            self.do(RIVAL, "POST", "/v1/undo", {"action_id": action})
        for number, code in self.codes.items():
            self.do(WATCHER, "POST", "/v1/ports", {"numbers": [number], "code": code})
        found = {number: self.look(number)["all"].get("uri") for number in self.CALLED}
        return [("route", *one) for one in found.items() if f"@c{VICTIM}." not in str(one[1])]

    def play(self):
        self.prepare()
        for step in range(STEPS):
            (self.thief if step < 4 or step % 8 == 0 else self.rival)()
        self.registry.must("operator", "DELETE", "/v1/keys/lost.1510")
        return self.judge() if self.recover() else [("holder", "", "no restore exits with 0")]


@fixture.slow
@fixture.group("stories")
class RandomRaids(unittest.TestCase):
    def test_stories(self):
        steps = []
        for seed in fixture.seeds(5, 100):
            with self.subTest(seed=seed):
                story = Raid(Registry().start(), seed)
                try:
                    harms = story.play()
                finally:
                    story.registry.stop()
                    story.registry.discard()
                steps += story.steps
                self.assertEqual(harms, [], "\n".join([*story.steps, story.said]))
        self.assertIn(f"{RIVAL}: ('POST', '/v1/numbers/release'", "".join(steps))


@fixture.group("stories")
class RandomThefts(unittest.TestCase):
    @fixture.slow
    def test_stories(self):
        for seed in fixture.seeds(3, 60):
            with self.subTest(seed=seed):
                story = Story(Registry().start(), seed)
                try:
                    harms = story.play()
                finally:
                    story.registry.stop()
                    story.registry.discard()
                self.assertGreater(len(story.steps), STEPS // 3)
                self.assertEqual(harms, [], "\n".join([*story.steps, story.said]))
