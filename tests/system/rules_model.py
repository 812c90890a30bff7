"""The rules of doc/update.md once more, as simply as a program can say them.
test_model.py checks that a registrar does the same.

A name is a number ("12015550101") or a block ("1201556*"). `Registry.update`
validates a message; `Registry.answer` is what a query gets. Secrets are in the
clear here. The model does not count wrong PINs, and aging never ends.
"""

import datetime

AUTHORITY, SUBSCRIBER = "authority", "subscriber"  # every other actor is an OCN
CALLS = {"sip", "pstn", "voice", "h323", "iax"}
ROUTING = {"NAPTR", "CERT", "URI"}
ATTRIBUTES = {"cnam", "otc", "lrn", "route", "lock", "location"}
LRN_NAPTR = r'100 100 "u" "E2U+pstn:tel" "!^(.*)$!tel:\\1;npdi;rn=%s!" .'
TTL_MAX, MARK_TTL, DIGITS_MAX, BLOCK_DEFAULT, AGING_DEFAULT = 900, 300, 15, 7, 45


class Refused(Exception):
    """Says the RCODE and why."""


def refuse(why, rcode="REFUSED"):
    raise Refused(rcode, why)


def is_block(name):
    return name.endswith("*")


def digits_of(name):
    return name.rstrip("*")


def is_behind(name, top):
    """Whether name stands for longer numbers or blocks that begin with top."""
    digits, prefix = digits_of(name), digits_of(top)
    return name != top and digits.startswith(prefix) and not (
        digits == prefix and is_block(top))


def category(rrtype, text):
    """What a record is about. A name inherits what its own records are not about."""
    if rrtype == "NAPTR":
        use = text.split('"E2U+')[1].split('"')[0].split(":")[0]
        return "calls" if use in CALLS else use
    if rrtype == "TXT":
        attribute = text.partition("=")[0]
        return {"lrn": "calls", "lock": text}.get(attribute, attribute + "=")
    return rrtype


def place(naptr):
    """Order and preference."""
    return tuple(naptr.split()[:2])


def value(records, attribute):
    """The value of an attribute among records, or None."""
    for text in records.get("TXT", (0, ()))[1]:
        if text.startswith(attribute + "="):
            return text.partition("=")[2]
    return None


def without(records, is_gone):
    """The records but those for which is_gone(type, text)."""
    left = {rrtype: (ttl, frozenset(text for text in texts if not is_gone(rrtype, text)))
            for rrtype, (ttl, texts) in records.items()}
    return {rrtype: rrset for rrtype, rrset in left.items() if rrset[1]}


def with_record(records, ttl, rrtype, text):
    """The records and one more; an attribute takes the place of its old value,
    and the RRset gets the new TTL."""
    old = without(records, lambda kind, other: kind == rrtype == "TXT" and
                  text.partition("=")[0] == other.partition("=")[0] and
                  not text.startswith("lock="))
    texts = old.get(rrtype, (0, frozenset()))[1]
    return {**old, rrtype: (ttl, texts | {text})}


class Registry:
    STATE = "records", "aging", "pins", "codes", "whois", "pools", "ocns"

    def __init__(self, today):
        self.records = {}  # name -> what was written there, and its ocn=
        self.aging = {}    # name -> the day on which its aging period ends
        self.pins = {}     # number -> PIN
        self.codes = {}    # name -> (OCN, port code, whether made with the PIN)
        self.whois = {}    # name -> {attribute: text}
        self.pools = {}    # prefix -> {"pool", "digits", "block", "aging"}
        self.ocns = {}     # OCN -> its successor, or None
        self.today = today
        self.renamings = set()  # actions in which a successor wrote its OCN
        self.log = {}      # action -> actor, {name: (before, after)}

    # --- what everybody reads
    def said(self, name, what):
        """What the innermost pool name around a name says about it."""
        digits = digits_of(name)
        for length in range(len(digits), 0, -1):
            if what in self.pools.get(digits[:length], {}):
                return self.pools[digits[:length]][what]
        return None

    def outwards(self, name):
        """The blocks and numbers with records that a name begins with."""
        digits = digits_of(name)
        return [top for length in range(len(digits) - (not is_block(name)), 0, -1)
                for top in (digits[:length] + "*", digits[:length])
                if top in self.records and top != name]

    def is_whole(self, number):
        """Whether its pool says that a number is long enough."""
        return len(number) >= (self.said(number, "digits") or [DIGITS_MAX + 1])[0]

    def has_inside(self, name):
        """Whether it is a block, or a number that can have extensions."""
        return is_block(name) or self.is_whole(name) and \
            len(name) < self.said(name, "digits")[1]

    def around(self, name):
        """The innermost block or whole number that gives a name its holder, or
        is aging or reserved."""
        return next((top for top in self.outwards(name)
                     if (is_block(top) or self.is_whole(top)) and self.is_taken(top)), None)

    def is_taken(self, name):
        return self.own_ocn(name) or self.reserved(name)

    def reserved(self, name):
        return value(self.own(name), "reserved")

    def check_reserved(self, actor, name):
        """No carrier gets a name at or inside a reserved one."""
        while name and (name in self.aging or not self.is_taken(name)):
            name = self.around(name)
        if actor != AUTHORITY and self.reserved(name):
            refuse(f"{name} is reserved")

    def put(self, name, attribute, new):
        """The registry sets an attribute, or removes it if new is None."""
        records = without(self.records.pop(name, {}),
                          lambda _, text: text.startswith(attribute + "="))
        if new:
            records = with_record(records, records.get("TXT", (MARK_TTL,))[0], "TXT",
                                  f"{attribute}={new}")
        if records:
            self.records[name] = records

    def source(self, name):
        """The block or number whose records answer at a name, or None."""
        for top in self.outwards(name):
            if is_block(top) or self.is_whole(top):
                return top if self.has_inside(top) else None
            by = top if self.is_taken(top) else self.around(top)
            is_closed = by in self.aging or self.reserved(by)
            if self.said(top, "digits") is None and not is_closed and not (
                    self.holder(top) and self.holder(top) == self.holder(self.source(top))):
                return None
        return None

    def own_ocn(self, name):
        return value(self.records.get(name, {}), "ocn")

    def holder(self, name):
        """Its own ocn=, else the holder of what it is in. Nobody holds a name
        that is aging or reserved."""
        if name is None or name in self.aging or self.reserved(name):
            return None
        return self.own_ocn(name) or self.holder(self.around(name))

    def last_holder(self, name):
        return self.own_ocn(name) or self.holder(name)

    def is_inside_own(self, name):
        return self.last_holder(name) == self.holder(self.around(name)) is not None

    def is_frozen(self, name):
        for one in [name, *self.outwards(name)]:
            if one == name or is_block(one) or self.is_whole(one):
                if one != name and self.holder(one) != self.last_holder(name):
                    return False
                if self.has_own(one, "lock=all"):
                    return True
        return False

    def has_own(self, name, text):
        return text in self.records.get(name, {}).get("TXT", (0, ()))[1]

    def own(self, name):
        return self.records.get(name, {})

    def follow_lrn(self, name):
        """The NAPTR that lrn= stands for comes, changes and goes with it."""
        lrn = value(self.own(name), "lrn")
        if lrn and lrn[0] != "+":
            lrn += ";rn-context=+1"
        records = without(self.own(name), lambda _, text: ";rn=" in text and text != LRN_NAPTR % lrn)
        if lrn:
            ttl = records.get("NAPTR", records["TXT"])[0]
            records = with_record(records, ttl, "NAPTR", LRN_NAPTR % lrn)
        self.records.pop(name, None)
        if records:
            self.records[name] = records

    def answer(self, name):
        """The records that a query gets: own ones, and inherited ones."""
        if name in self.aging:
            return {"TXT": (MARK_TTL, frozenset({f"aging-until={self.aging[name]}"}))}
        own = self.own(name)
        top = self.source(name)
        if top is None or self.reserved(name) or own and self.holder(name) != self.holder(top):
            return own
        # a prefix that is too short for a number, above one that has records
        if not own and not is_block(name) and len(name) < (self.said(name, "digits") or [0])[0] \
                and any(digits_of(other).startswith(name) for other in self.records):
            return {}
        places = {place(text) for text in own.get("NAPTR", (0, ()))[1]}
        has = {category(rrtype, text)
               for rrtype in own for text in own[rrtype][1]} | ({"donor="} if own else set())
        is_routed = value(own, "route") != "own"
        answer = dict(own)
        for rrtype, (ttl, texts) in self.answer(top).items():
            more = {text for text in texts
                    if category(rrtype, text) not in has and
                    (is_routed or rrtype != "NAPTR" and text[:4] != "lrn=") and
                    not (rrtype == "NAPTR" and place(text) in places)}
            if more and rrtype in own:
                ttl = min(ttl, own[rrtype][0])
            if more:
                answer[rrtype] = ttl, own.get(rrtype, (0, frozenset()))[1] | more
        return answer

    def zone(self):
        """All names of the public zone: of each that exists, and of the wildcard
        below it, what a query gets (RFC 4592 has no other way)."""
        nodes = {digits_of(name)[:length] for name in self.records
                 for length in range(1, len(digits_of(name)) + 1)}
        names = {node + star for node in nodes for star in ("", "*")
                 if len(node + star) <= DIGITS_MAX or node + star in self.records}
        found = {name: self.answer(name) for name in names}
        return {name: records for name, records in found.items() if records}

    # --- messages
    def update(self, actor, prereqs, changes, action):
        """Validate a message: RCODE and reason. All of it is done, or nothing.

        A prerequisite has the arguments of `check`. A change is a word, such
        as "add", with the arguments of its method, `do_add`."""
        before = {part: dict(getattr(self, part)) for part in self.STATE}
        self.action, self.existed = action, before["records"].keys()
        self.ported = set()
        try:
            self.shown, self.known, self.has_force, self.force = set(), set(), False, False
            for prereq in prereqs:
                self.check(actor, *prereq)
            # whose it is comes first, in whatever order a client writes
            for change in sorted(changes, key=lambda one: one[0] != "add" or
                                 one[4][:4] not in ("ocn=", "stat")):
                getattr(self, "do_" + change[0])(actor, *change[1:])
            for change in changes:
                if change[0] in ("add", "delete", "unset", "undo"):
                    self.follow_lrn(change[1])
                    self.check_twins(change[1], before["records"].get(change[1], {}), change[0] == "undo")
                if change[0] == "pool" and self.pools[change[1]].get("pool") == "open" and \
                        not self.said(change[1], "digits") and not self.force:
                    refuse("an open pool needs digits=")
            self.void_codes(before, changes)
            for name in self.records.keys() - before["records"].keys() - self.aging.keys():
                self.check_extensions(actor, name, before["records"])
            if ("dryrun", "") in prereqs:
                refuse("only tried", "NOERROR")
        except Refused as refused:
            for part, old in before.items():
                setattr(self, part, old)
            return refused.args
        self.log[action] = actor, {
            name: (self.state_of(name, before), self.state_of(name))
            for part in self.STATE[:5] for name in
            {*before[part], *getattr(self, part)}
            if self.state_of(name, before) != self.state_of(name)}
        return "NOERROR", ""

    def void_codes(self, before, changes):
        """A code made with the PIN ends with that PIN, or with a lock. Any code
        ends when its name is reinstated."""
        for name, code in list(self.codes.items()):
            old = before["records"].get(name, {}).get("TXT", (0, ()))[1]
            is_locked = any(self.has_own(name, lock) and lock not in old
                            for lock in ("lock=port", "lock=all"))
            if code is not before["codes"].get(name):
                if code[2] and is_locked:
                    refuse("locked: its carrier gives out codes")
            elif name in before["aging"] and name not in self.aging or code[2] and (
                    is_locked or any(one[:2] == ("pin", name) for one in changes)):
                del self.codes[name]

    def state_of(self, name, state=None):
        """All that undo compares and brings back."""
        state = state or vars(self)
        return tuple(state[part].get(name) for part in
                     ("records", "aging", "pins", "whois"))

    def check(self, actor, kind, name, *what):
        """One prerequisite."""
        if kind == "pin" and self.pins.get(name) == what[0] or \
                kind == "code" and self.codes.get(name, ())[:2] == (actor, what[0]):
            self.shown.add((kind, name))
        elif kind in ("pin", "code"):
            refuse("wrong, or there is none", "NXRRSET")
        elif kind == "dryrun":
            pass
        elif kind == "force":
            self.has_force, self.force = True, actor == AUTHORITY
        elif kind in ("nxdomain", "yxdomain"):  # is something written there?
            is_there = name in self.records and name not in self.aging and not self.reserved(name)
            if is_there != (kind == "yxdomain"):
                refuse("", "YXDOMAIN" if is_there else "NXDOMAIN")
        elif kind == "has":                     # the others see what callers see
            if what[0] not in self.answer(name).get("TXT", (0, ()))[1]:
                refuse("it has not", "NXRRSET")
            self.known.add((name, what[0]))
        elif (what[0] in self.answer(name)) != (kind == "yxrrset"):
            refuse("", "NXRRSET" if kind == "yxrrset" else "YXRRSET")

    # --- who may do what
    def acts_for(self, actor, ocn):
        return ocn is not None and actor in (ocn, self.ocns.get(ocn))

    def permit(self, actor, name, text=""):
        """To change a name: its holder, the authority; little by the subscriber
        with the PIN."""
        if actor == AUTHORITY:
            return
        # a number that comes back into a frozen block may bring its route
        if self.is_frozen(name) and name not in self.ported:
            refuse("the authority has frozen it")
        if actor == SUBSCRIBER and ("pin", name) in self.shown and text[:8] in (
                "lock=por", "contact="):
            return
        if not self.acts_for(actor, self.holder(name)):
            refuse(f"{self.holder(name) or 'nobody'} holds it")

    def check_place(self, name):
        """A name gets something of its own: is it as long as numbers are?"""
        low, high = self.said(name, "digits") or (1, DIGITS_MAX)
        length = len(digits_of(name))
        is_good = length < high if is_block(name) else low <= length <= high
        if not is_good and name not in self.existed and not self.force:
            refuse(f"numbers there have {low} to {high} digits")

    def check_above(self, actor, name):
        """Where lengths are unknown, a new name does not begin with another's number."""
        if actor == AUTHORITY or name in self.records:
            return
        for top in self.outwards(name):
            if not is_block(top) and self.said(top, "digits") is None and \
                    self.is_taken(top) and not self.acts_for(
                        self.holder(name) if actor == SUBSCRIBER else actor, self.holder(top)):
                refuse(f"{top} is not yours")

    def check_extensions(self, actor, name, before):
        """A new number turns no existing name into its extension, unless their
        holder uses force. One with a PIN or code is not new."""
        if actor != AUTHORITY and not is_block(name) and self.own_ocn(name) and \
                self.has_inside(name) and any(is_behind(one, name) for one in before) and \
                not self.has_force and all(shown != name for _, shown in self.shown):
            refuse(f"{name} would get extensions")

    def check_twins(self, name, before, is_undo):
        """Callers' programs need all NAPTR in one order. An own one hides the
        call route of the block only if the client uses force."""
        own = self.own(name)
        texts = own.get("NAPTR", (0, ()))[1]
        places = {place(text) for text in texts}
        if len(places) < len(texts):
            refuse(f"{name}: two NAPTR of the same order and preference")
        top = self.around(name)
        if top is None or self.holder(name) != self.holder(top) or self.has_force or is_undo or \
                texts == before.get("NAPTR", (0, ()))[1] and not value(before, "route") or \
                value(own, "route") or \
                any(category("NAPTR", text) == "calls" for text in texts):
            return
        if any(category("NAPTR", text) == "calls" and place(text) in places
               for text in self.answer(self.source(name) or top).get("NAPTR", (0, ()))[1]):
            refuse(f"{name}: it would hide the call route of its block")

    def behind(self, top):
        """Names with anything of their own, private or not, behind another."""
        return {name for part in self.STATE[:5] for name in getattr(self, part)
                if is_behind(name, top)}

    # --- changes
    def do_add(self, actor, name, ttl, rrtype, text):
        attribute, _, new = text.partition("=")
        if rrtype == "TXT" and attribute == "status":
            do = {"released": self.release, "reinstated": self.restore, "returned": self.give_back}
            return do[new](actor, name) if new in do else refuse("no such status")
        if rrtype == "TXT" and attribute == "reserved":
            return self.reserve(actor, name, ttl, text)
        if ttl > TTL_MAX and actor != AUTHORITY:
            refuse(f"callers would follow it for {ttl} s after a port")
        ttl = min(ttl, TTL_MAX)
        if rrtype == "TXT" and attribute == "ocn":
            return self.give(actor, name, ttl, new)
        if rrtype == "TXT" and attribute not in ATTRIBUTES and text[:2] != "x-" or \
                attribute == "lock" and new != "port" and (new, actor) != ("all", AUTHORITY) or \
                attribute == "route" and new != "own" or \
                is_block(name) and text == "lock=port" or \
                not is_block(name) and attribute == "location":
            refuse("no such attribute or value there")
        if rrtype == "LOC":
            refuse("a position is subscriber data")
        self.permit(actor, name, text)
        if text == "lock=port" and actor != AUTHORITY and ("pin", name) not in self.shown:
            refuse("its subscriber locks it: show the PIN")  # a carrier must not keep its customers by it
        if name in self.aging:
            refuse("it is aging")
        self.check_place(name)
        self.check_above(actor, name)
        records = with_record(self.records.get(name, {}), ttl, rrtype, text)
        holder = self.holder(name)
        if holder and value(records, "ocn") is None and \
                (actor != AUTHORITY or not is_block(name)):
            # in use from now on: two clerks cannot give it out twice
            ttl = records.get("TXT", (ttl,))[0]
            records = with_record(records, ttl, "TXT", "ocn=" + holder)
        closes = text == "lock=all" and not (
            self.has_own(name, text) or self.is_taken(name) or self.around(name))
        self.records[name] = records
        if closes:
            self.put(name, "reserved", "by lock")

    def reserve(self, actor, name, ttl, text):
        if actor != AUTHORITY or self.holder(name) and self.own_ocn(name) or \
                self.last_holder(name) and not self.force:
            refuse("the authority reserves what nobody holds")
        self.check_place(name)
        if name in self.aging:
            self.forget(name)
        holders = {one: self.holder(one) for one in {name, *self.behind(name)}}
        self.records[name] = with_record(self.own(name), ttl, "TXT", text)
        self.drop_orphans(holders)

    def give_back(self, actor, name):
        if actor != AUTHORITY:
            refuse("only the authority returns")
        if name not in self.records:
            return
        donor = value(self.own(name), "donor")
        if not (donor or self.holder(self.around(name)) or self.force):
            refuse("nobody takes it back")
        holders = {one: self.holder(one) for one in self.behind(name) if self.around(one) == name}
        if donor and self.holder(name):
            self.move(name, self.holder(name), donor, True)
        self.forget(name)
        self.put(name, "ocn", donor)
        self.drop_orphans(holders)

    def drop_orphans(self, holders):
        """Private data go with the holder that a name has by its block."""
        for name, holder in holders.items():
            if holder not in (None, self.holder(name)) and not self.own_ocn(name):
                for part in self.pins, self.codes, self.whois:
                    part.pop(name, None)

    def do_delete(self, actor, name, rrtype, text):
        """Own records go, and the block's are back. Never ocn=; a lock only by
        its own text."""
        self.permit(actor, name)
        if name in self.aging:
            refuse("it is aging")
        self.records[name] = without(
            self.records.get(name, {}), lambda kind, other:
            rrtype in (None, kind) and text in (None, other) and other[:4] != "ocn=" and
            (text or other[:5] != "lock=") and (actor == AUTHORITY or other[:6] != "donor="))
        if not self.records[name]:
            del self.records[name]
        if text == "lock=all" and self.reserved(name) == "by lock":
            self.put(name, "reserved", None)

    def do_unset(self, actor, name, attribute):
        """By name. "route" deletes all NAPTR for SIP, and "naptr" all NAPTR but
        the one that a route template gives."""
        naptrs = self.own(name).get("NAPTR", (0, ()))[1]
        sips = {text for text in naptrs if '"E2U+sip"' in text}
        routes = {text for text in sips
                  if place(text) == ("100", "10") and ("(.*)" in text) == (r"\\1" in text)}
        gone = {"route": sips, "naptr": {*naptrs} - routes}.get(attribute, ())
        self.do_delete(actor, name, "TXT", f"{attribute}={value(self.own(name), attribute)}")
        for text in gone:
            self.do_delete(actor, name, "NAPTR", text)

    def give(self, actor, name, ttl, new):
        """ocn=: allocation, port, or nothing new."""
        old = self.holder(name)
        secrets = {kind for kind, shown in self.shown if shown == name}
        self.check_reserved(actor, name)
        if name in self.aging and (secrets or self.force):
            old = value(self.records[name], "ocn")
        elif name in self.aging or not old and self.around(name) in self.aging and not (
                self.force or self.reserved(name)):
            refuse("it is aging")
        if actor == AUTHORITY:
            if new not in (old, *self.ocns) and not self.force:
                refuse("no such OCN")
            if old not in (None, new) and not self.force and \
                    (name, "ocn=" + old) not in self.known:
                refuse(f"{old} holds it: say so with _has, or use _force")
        elif not self.acts_for(actor, new):
            refuse("another's OCN")
        elif old is None:
            self.check_allocation(actor, name)
        elif self.acts_for(actor, old) and (old == new or not secrets):
            for one in [name, *self.inside(name)] if old != new else [name]:
                if self.is_frozen(one):
                    refuse("the authority has frozen it")
            if old != new and self.is_inside_own(name):
                refuse("it is in a block: change that")
        else:
            self.check_port(name, secrets)
        self.check_place(name)
        self.check_above(actor, name)
        is_port = secrets or not self.acts_for(actor, old)
        was_aging = self.aging.pop(name, None)
        self.put(name, "reserved", None)
        if old not in (None, new):
            if is_port and not (was_aging and actor == AUTHORITY) and \
                    not self.holder(self.around(name)):
                self.put(name, "donor", value(self.own(name), "donor") or old)
            self.move(name, old, new, is_port)
            if is_port:
                self.ported.add(name)
            else:
                self.renamings.add(self.action)
        self.records[name] = with_record(self.records.get(name, {}), ttl, "TXT",
                                         "ocn=" + new)

    def check_allocation(self, actor, name):
        digits = digits_of(name)
        if not any(self.pools.get(digits[:length], {}).get("pool") == "open"
                   for length in range(1, len(digits) + 1)):
            refuse("in no open pool")
        if name in self.records:
            refuse("the authority has records there")
        if (is_block(name) or self.said(name, "digits") is None) and \
                len(digits) < (self.said(name, "block") or BLOCK_DEFAULT):
            refuse("larger than carriers may take there")
        self.check_overlap(actor, name)

    def check_overlap(self, actor, name):
        self.check_above(actor, name)
        for other in self.behind(name):
            if other in self.records and not self.acts_for(actor, self.last_holder(other)) and \
                    (self.is_taken(other) or not is_block(other)):
                refuse(f"{other} is not yours")

    def check_port(self, name, secrets):
        live = {name, *self.inside(name)} - {*self.aging}
        if not secrets:
            refuse(f"{self.holder(name)} holds it")
        if any(self.is_frozen(one) for one in {name, *live}):
            refuse("the authority has frozen it")
        if any(self.has_own(one, "lock=port") and (
                ("code", one) not in self.shown or self.codes[one][2]) for one in live):
            refuse("locked: only its holder's port code for it moves it")

    def inside(self, top):
        """The names that go along with a name: they are in it and have its
        holder, with no name of another in between."""
        return {name for name in self.behind(top) if self.has_inside(top) and all(
            self.own_ocn(one) in (None, self.last_holder(top)) and not self.reserved(one)
            for one in [name, *filter(self.has_inside, self.outwards(name))]
            if is_behind(one, top))}

    def move(self, top, old, new, is_port):
        for name in {top, *self.inside(top)}:
            records = self.records.get(name, {})
            if is_port:
                records = without(records, lambda rrtype, text: rrtype in ROUTING or
                                  text.partition("=")[0] in ("lrn", "otc", "route"))
                self.pins.pop(name, None)
                self.codes.pop(name, None)
            if value(records, "ocn") == old:
                records = with_record(records, records["TXT"][0], "TXT", "ocn=" + new)
            if name not in self.aging:
                records = without(records, lambda _, text: text == "donor=" + new)
            self.records.pop(name, None)
            if records:
                self.records[name] = records

    def release(self, actor, name):
        """The subscriber has gone, or the block is given back."""
        self.permit(actor, name)
        self.check_place(name)
        holder = self.holder(name)
        if holder is None:  # the authority removes its own records so
            if {name, self.around(name)} & {*self.aging} and not self.reserved(name) or \
                    name not in self.records and not self.force:
                refuse("nobody holds it")
            for other in self.behind(name):
                if is_block(name) and not self.is_taken(other) and \
                        not is_behind(self.around(other) or name, name):
                    self.whois.pop(other, None)
            return self.forget(name)
        if is_block(name) and self.is_inside_own(name):
            return self.vacate(name)  # the larger block answers there again
        if is_block(name) and "NAPTR" in self.answer(name) and not self.has_force:
            refuse("it routes calls: use _force")
        self.check_unused(name)
        days = self.said(name, "aging")
        days = AGING_DEFAULT if days is None else days
        if days == 0:
            self.vacate(name)
        else:
            self.check_above(actor, name)
            records = self.records.get(name, {})
            self.records[name] = records if value(records, "ocn") else with_record(
                records, MARK_TTL, "TXT", "ocn=" + holder)
            self.aging[name] = self.today + datetime.timedelta(days)

    def check_unused(self, top):
        """No other name gets records or its holder from this one."""
        for name in self.inside(top) - {*self.aging}:
            if is_behind(self.around(name) or top, top):
                continue
            if self.answer(name) != self.own(name) if self.own_ocn(name) else \
                    not is_block(name) or name in {*self.whois, *self.codes}:
                refuse(f"{name} lives by it")

    def vacate(self, name):
        donor = value(self.own(name), "donor")
        self.forget(name)
        self.put(name, "ocn", donor)

    def forget(self, name):
        for part in self.STATE[:5]:
            getattr(self, part).pop(name, None)

    def restore(self, actor, name):
        """As it was: records, PIN and whois data never went."""
        if name not in self.aging:
            refuse("it is not aging")
        if actor != AUTHORITY and not self.acts_for(
                actor, value(self.records[name], "ocn")):
            refuse("another had it")
        self.check_reserved(actor, name)
        del self.aging[name]
        if value(self.own(name), "donor") == self.own_ocn(name):
            self.put(name, "donor", None)
        self.permit(actor, name)

    def do_pin(self, actor, name, pin):
        self.do_secret(actor, name, self.pins, pin)

    def do_code(self, actor, name, code):
        if code and actor == SUBSCRIBER and name not in self.aging and \
                self.has_own(name, "lock=port"):
            refuse("locked: its carrier gives out codes")
        self.do_secret(actor, name, self.codes, code and (*code.split(":"), actor == SUBSCRIBER))

    def do_secret(self, actor, name, secrets, secret):
        """By the holder, or the subscriber who knows the PIN; also while it is
        aging."""
        holder = self.last_holder(name)
        if holder is None and secret or actor == SUBSCRIBER and ("pin", name) not in self.shown or \
                actor not in (SUBSCRIBER, AUTHORITY) and not self.acts_for(actor, holder):
            refuse("for its holder, or with the PIN")
        if name not in self.aging:
            self.permit(AUTHORITY if actor == AUTHORITY else holder, name)
        secrets.pop(name, None)
        if secret:
            self.check_place(name)
            secrets[name] = secret

    def do_pool(self, actor, prefix, what, said):
        if actor != AUTHORITY:
            refuse("pools are the authority's")
        self.pools[prefix] = {**self.pools.get(prefix, {}), what: said}

    def do_successor(self, actor, ocn, successor):
        if actor != AUTHORITY:
            refuse("the authority names successors")
        self.ocns[ocn] = successor

    def do_whois(self, actor, name, text):
        self.permit(actor, name, text)
        self.check_place(name)
        self.whois[name] = {**self.whois.get(name, {}), text.partition("=")[0]: text}

    def do_undo(self, actor, top, action):
        """A name, and what is behind it, as before that action."""
        by, changed = self.log.get(action, (None, {}))
        names = [name for name in changed if name == top or is_behind(name, top)]
        if not names or actor != AUTHORITY and not self.acts_for(actor, by):
            refuse("not done there, or by another")
        holders = {name: self.holder(name) for name in {top, *self.behind(top)}}
        for name in list(names):
            now, (old, new) = self.state_of(name), changed[name]
            # a PIN that is gone makes no difference
            is_old, is_new = (now == (*one[:2], now[2] and one[2], one[3])
                              for one in (old, new))
            if not is_new and not self.force:
                if not is_old and (old[0] or name not in self.aging):
                    refuse(f"{name} has changed since")
                names.remove(name)  # it is undone already
                continue
            if actor != AUTHORITY:
                self.permit_undo(actor, name, changed[name][0][0])
        allocated = {name for name in names if not changed[name][0][0] and
                     self.holder(name) and not self.holder(self.around(name)) and
                     not self.reserved(self.around(name))}
        for name in {*names} - allocated:
            old = changed[name][0]
            if self.pins.get(name) != old[2]:  # no PIN comes back
                old = *old[:2], None, old[3]
            self.revert(name, old)
        for name, holder in holders.items():  # its secrets go with a holder
            if holder not in (None, self.last_holder(name)) and action not in self.renamings:
                self.codes.pop(name, None)
                if name not in names:
                    self.pins.pop(name, None)
        for name in allocated:
            self.release(actor, name)
            if self.force:
                self.forget(name)

    def permit_undo(self, actor, name, old_records):
        self.check_reserved(actor, name)
        if self.last_holder(name):
            if not self.acts_for(actor, self.last_holder(name)):
                refuse("another holds it now")
            if name not in self.aging:
                self.permit(actor, name)
        elif not old_records or self.around(name) in self.aging:
            refuse("nobody holds it now")
        else:
            self.check_overlap(actor, name)

    def revert(self, name, state):
        if self.pins.get(name) != state[2]:
            self.codes.pop(name, None)
        for part, old in zip((self.records, self.aging, self.pins, self.whois), state):
            part.pop(name, None)
            if old is not None:
                part[name] = old
