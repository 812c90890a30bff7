"""What registrars wrote down: their journals, read by doc/disk-format.md alone,
with no code of the server, and gone through change by change.

    read       the chosen values in a state directory
    merge      all registrars have the same one in each slot
    replay     each value is made of the state that those before it make, and no
               carrier gets what is another's
    compare    what clients were told is what was written, once, in an order in
               which one careful clerk (clerk.py) says the same
"""

import collections
import contextlib
import glob
import hashlib
import mmap
import os
import struct
import subprocess
from dataclasses import dataclass, field

import dns.rcode

import bed
import clerk

BLOCK_LEN = 4096
BEGINS_HERE = 2
ACCEPTED, CHOSEN = 3, 4
CHANGESET = 48  # a frame of a snapshot
ZSTD_MAGIC = b"\x28\xb5\x2f\xfd"
TXT = 16
CARRIER = 2
PIN_RECORD, PINS, KEYS = 65282, b"\11_registry\4_pin", b"\11_registry\4_key"
# rows of src/model/event.def
(ALLOCATED, PORTED, RELEASED, CHANGED, PIN_SET, _, LOCKED, UNLOCKED, _,
 KEY_MADE, KEY_REVOKED) = range(11)
TRANSFERRED, RENAMED = 23, 24
MOVES = {ALLOCATED, PORTED, RELEASED, TRANSFERRED, RENAMED}


class Wrong(AssertionError):
    """They cannot have been written by one careful registry."""


def blake2b(data):
    return hashlib.blake2b(data, digest_size=32).digest()


# --- files

def segments(state):
    """Contents of a journal's segments, the oldest first."""
    with contextlib.ExitStack() as stack:
        files = []
        with contextlib.suppress(FileNotFoundError):  # the oldest go first
            for path in sorted(glob.glob(f"{state}/journal/*.seg"), reverse=True):
                files.append(stack.enter_context(open(path, "rb")))
        for file in reversed(files):
            with mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as data:
                yield data


def records(data, chain):
    """(its chain, its entries) of each record of a segment."""
    at = BLOCK_LEN
    while at + 48 <= len(data):
        length, count = struct.unpack_from("!IH", data, at + 32)
        record = data[at:at + length]
        if length < 48 or record[:32] != blake2b(chain + record[32:]):
            return
        chain = record[:32]
        entries = []
        entry = 48
        for _ in range(count):
            kind, size = struct.unpack_from("!B3xI", record, entry)
            entries.append((kind, record[entry + 8:entry + 8 + size]))
            entry += 8 + size
        yield chain, entries
        at += (length + 7) // 8 * 8


def entries_of(state):
    """(kind, body) of all entries; kind None: what was before does not count."""
    last = None
    for data in segments(state):
        if blake2b(data[:BLOCK_LEN - 32]) != data[BLOCK_LEN - 32:BLOCK_LEN]:
            break  # the spare one
        chain = data[32:64]
        if struct.unpack_from("!I", data, 116)[0] == BEGINS_HERE:
            yield None, b""
        elif last not in (None, chain):
            raise Wrong(f"{state}: a segment does not follow the one before")
        last = chain
        for last, entries in records(data, chain):
            yield from entries


def frames(snapshot):
    """(type, bytes with the head) of each frame of a snapshot file."""
    data = subprocess.check_output([bed.tool("zstd"), "-dc", snapshot])
    at = 0
    while at < len(data):
        length, kind = struct.unpack_from("!IxB", data, at)
        yield kind, data[at:at + 8 + length]
        at += 8 + length


def retained(state):
    """{slot: value} of the snapshot, which covers the deleted segments."""
    if not os.path.exists(f"{state}/snapshot"):
        return {}
    return {struct.unpack_from("!Q", frame, 16)[0]: frame[8:]
            for kind, frame in frames(f"{state}/snapshot") if kind == CHANGESET}


def read(state):
    """{slot: value} of what a registrar knows to be chosen."""
    values = {}
    accepted = {}  # by hash
    for kind, body in entries_of(state):
        if kind is None:
            values.clear()
        elif kind == ACCEPTED:
            accepted[body[20:52]] = body[52:]
        elif kind == CHOSEN:
            slot, = struct.unpack_from("!Q", body)
            value = body[40:] or accepted.get(body[8:40])
            if value is None and not values:
                continue  # accepted in a segment that is gone
            if value and value.startswith(ZSTD_MAGIC):
                value = subprocess.check_output([bed.tool("zstd"), "-dc"], input=value)
            if blake2b(value or b"") != body[8:40]:
                raise Wrong(f"{state}: another value in slot {slot}")
            values[slot] = value
            accepted.clear()
    older = retained(state)
    if any(values.get(slot, value) != value for slot, value in older.items()):
        raise Wrong(f"{state}: snapshot and journal have different values")
    return older | values


def votes(state):
    """{slot: id of the leader for whom this registrar accepted a value}."""
    return {slot: leader for slot, _, leader in (
        struct.unpack_from("!QQI", body) for kind, body in entries_of(state)
        if kind == ACCEPTED)}


# --- changesets

class Cursor:
    """Reads numbers and strings one after the other."""

    def __init__(self, data):
        self.data = data
        self.at = 0

    def number(self, size):
        return int.from_bytes(self.take(size), "big")

    def take(self, size):
        self.at += size
        if self.at > len(self.data):
            raise Wrong("a changeset is cut")
        return self.data[self.at - size:self.at]


def records_of_name(data):
    """{(type, TTL, data)}."""
    found = set()
    cursor = Cursor(data)
    while cursor.at < len(data):
        rrtype, ttl, count = (cursor.number(size) for size in (2, 4, 2))
        found |= {(rrtype, ttl, cursor.take(cursor.number(2)))
                  for _ in range(count)}
    return found


@dataclass
class Change:
    """What happened to a name."""
    owner: bytes
    removed: set
    added: set


@dataclass
class Part:
    """What became of a request."""
    slot: int
    role: int
    ocn: str
    id: bytes
    signed: int
    rcode: str
    changes: list = field(default_factory=list)
    events: list = field(default_factory=list)  # (kind, number or block)


def alike_events(cursor):
    """(kind, number or block) of events that stand together."""
    kind, flags = cursor.number(1), cursor.number(1)
    for _ in range(bin(flags & 11).count("1") + 1):  # from, to, detail, order
        cursor.take(cursor.number(1))
    digits = ""
    for _ in range(cursor.number(2)):
        common, more = divmod(cursor.number(1), 16)
        digits = digits[:common] + cursor.take((more + 1) // 2).hex()[:more]
        yield kind, digits + "*" * (flags >> 2 & 1)


def parts(slot, value):
    cursor = Cursor(value)
    cursor.take(2)
    count = cursor.number(2)
    cursor.take(84)
    cursor.take(cursor.number(1))  # proposer
    for _ in range(count):
        end = cursor.number(4) + cursor.at
        cursor.take(1)
        role = cursor.number(1)
        ocn = cursor.take(cursor.number(1)).decode()
        cursor.take(cursor.number(1) + 4)  # key
        cursor.take(cursor.number(1) + 4)  # registrar
        part = Part(slot, role, ocn, cursor.take(32), cursor.number(8),
                    dns.rcode.to_text(cursor.number(2)))
        cursor.take(2)
        for _ in range(cursor.number(4)):
            owner = cursor.take(cursor.number(1))
            removed, added = (records_of_name(cursor.take(cursor.number(4)))
                              for _ in range(2))
            part.changes.append(Change(owner, removed, added))
        while cursor.at < end:
            part.events += alike_events(cursor)
        yield part


# --- the registry that they make

def thing(owner):
    """A number's digits, a block's with `*`; "" for any other name."""
    labels = [owner[i + 1:i + 2].decode("latin-1")
              for i in range(0, len(owner), 2)]
    if any(owner[i] != 1 for i in range(0, len(owner), 2)) or \
            not "".join(labels).replace("*", "", 1).isdigit():
        return ""
    return "".join(labels)


class Registry:
    """All names, and who holds what."""

    def __init__(self):
        self.names = {}    # owner: records
        self.digest = [0] * 4
        self.holders = {}  # number or block: OCN

    def count(self, owner, record, sign):
        rrtype, ttl, data = record
        inside = data if len(data) <= 1024 else blake2b(data)
        hashed = blake2b(bytes([len(owner)]) + owner + struct.pack(
            "!HIH", rrtype, ttl, len(data)) + inside)
        for i, lane in enumerate(struct.unpack("!4Q", hashed)):
            self.digest[i] = (self.digest[i] + sign * lane) % (1 << 64)

    def change(self, change):
        there = self.names.get(change.owner, set())
        if not change.removed <= there or \
                change.added & (there - change.removed):
            raise Wrong(f"{change.owner} was not what was changed")
        for record in change.removed:
            self.count(change.owner, record, -1)
        for record in change.added:
            self.count(change.owner, record, 1)
        self.names[change.owner] = (there - change.removed) | change.added

    def holder(self, owner):
        there = self.names.get(owner, ())
        texts = [data[5:].decode() for rrtype, _, data in there
                 if rrtype == TXT and data[1:5] == b"ocn="]
        if len(texts) > 1:
            raise Wrong(f"{thing(owner)} is held by {texts}")
        return texts[0] if texts else None

    def others(self, name, ocn):
        """Who else holds it, what is in it, or the block around it."""
        digits = name.rstrip("*")
        around = next((block for block in
                       (f"{digits[:n]}*" for n in range(len(digits), 0, -1))
                       if block in self.holders and block != name), name)
        return {other: by for other, by in self.holders.items()
                if by != ocn and (other in (name, around) or
                                  other.startswith(digits))}

    def take(self, part):
        """A carrier gets only what is nobody else's; ports with a PIN are not
        looked at. The authority may do anything."""
        for change in part.changes:
            self.change(change)
            name = thing(change.owner)
            ocn = self.holder(change.owner) if name else None
            if ocn is None:
                self.holders.pop(name, None)
                continue
            if part.role == CARRIER and self.holders.get(name) != ocn:
                others = self.others(name, ocn)
                if others:
                    raise Wrong(f"slot {part.slot}: +{name} goes to {ocn}, "
                                f"and there is {others}")
            self.holders[name] = ocn


def check_events(values):
    """No holder, PIN, lock or key changes without an event."""
    registry = Registry()

    def texts(records, front):
        return {data for rrtype, _, data in records
                if rrtype == TXT and data[1:].startswith(front)}

    for part in (one for slot in sorted(values) for one in parts(slot, values[slot])):
        ended = set()  # aging periods: nobody holds what loses its PIN with them
        for change in part.changes:
            registry.change(change)
            if texts(change.removed, b"aging-until="):
                ended.add(thing(change.owner).rstrip("*"))
        for change in part.changes:
            name, wanted = thing(change.owner), None
            if change.owner.startswith(KEYS):
                wanted = {KEY_MADE, KEY_REVOKED}
            elif change.owner.startswith(PINS):
                name = thing(change.owner[len(PINS):])
                if any(record[0] == PIN_RECORD for record in change.added):
                    wanted = {PIN_SET}
                elif any(record[0] == PIN_RECORD for record in change.removed) and not any(
                        name.startswith(top.rstrip("*")) for top in
                        [*ended, *(top for kind, top in part.events if kind in MOVES)] if top):
                    wanted = {CHANGED}
            elif name and texts(change.removed, b"ocn=") != texts(change.added, b"ocn="):
                wanted = MOVES
            elif name and registry.holder(change.owner):
                gone, new = (texts(side, b"lock=") for side in (change.removed, change.added))
                wanted = {UNLOCKED} if gone - new else {LOCKED} if new - gone else None
            if wanted and not any((kind, name) in part.events for kind in wanted):
                raise Wrong(f"no event among {part.events} for {change}, slot {part.slot}")


def merge(journals):
    """One {slot: value} of {registrar: {slot: value}}."""
    merged = {}
    for name, values in journals.items():
        for slot, value in values.items():
            if merged.setdefault(slot, value) != value:
                raise Wrong(f"{name} has another value in slot {slot}")
    missing = set(range(1, max(merged) + 1)) - set(merged)
    if missing:
        raise Wrong(f"nobody has slots {sorted(missing)[:9]}")
    return merged


def replay(values):
    """All parts in order; they are those of one registry, each done once."""
    registry = Registry()
    previous = bytes(32)
    done = []
    ids = set()
    for slot, value in sorted(values.items()):
        if struct.unpack_from("!Q", value, 8)[0] != slot or \
                value[24:56] != previous:
            raise Wrong(f"slot {slot} does not follow the one before")
        if value[56:88] != struct.pack("!4Q", *registry.digest):
            raise Wrong(f"slot {slot} is for another state")
        previous = blake2b(value)
        for part in parts(slot, value):
            registry.take(part)
            if part.signed and part.id in ids:
                raise Wrong(f"slot {slot}: a request is done again")
            ids.add(part.id)
            done.append(part)
    return done


# --- what clients know

def request_id(message):
    """By which a signed message is known; its key is the first of its name."""
    return blake2b(message.keyname.canonicalize().to_wire() +
                   struct.pack("!I", 1) + message.mac)


def compare(done, calls):
    """All parts in order against pairs (cluster of names, call of a client): each
    was done between question and answer, if at all. {cluster: {name: holder}}"""
    by_id = {call.id: (cluster, call) for cluster, call in calls}
    holders = collections.defaultdict(dict)
    latest = 0  # when a call that is before this one began
    for part in done:
        if part.id not in by_id:
            continue
        cluster, call = by_id.pop(part.id)
        answer = clerk.decide(holders[cluster], call)
        if answer != part.rcode:
            raise Wrong(f"slot {part.slot}: {part.rcode}, and {answer} is "
                        f"right for {call}")
        if call.answer not in (clerk.UNKNOWN, answer):
            raise Wrong(f"slot {part.slot}: {answer}, and {call.client} was "
                        f"told {call.answer}")
        if call.ended < latest:
            raise Wrong(f"slot {part.slot}: too late for {call}")
        latest = max(latest, call.began)
    lost = [call for _, call in by_id.values()
            if call.answer is not clerk.UNKNOWN]
    if lost:
        raise Wrong(f"answered and not written: {lost[:3]}")
    return holders
