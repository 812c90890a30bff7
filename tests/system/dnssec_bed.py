"""A signed zone with all kinds of names, and stock programs that check it."""

import functools
import os
import struct
import subprocess

import dns.name
import dns.query
import dns.tsig

import bed
import fleet
import stock
import update_bed
import wire

DO = b"\0" + struct.pack("!HHIH", 41, 1232, 0x8000, 0)
DS, RRSIG, NSEC, DNSKEY, CDS = 43, 46, 47, 48, 59
RD, AD = 0x100, 0x20
DIGEST = "38590 15 2 " + "67" * 32

# All that a zone may have. Numbers come beside these.
ODD = [
    ("1.5", "NS", "ns.1.5"), ("1.5", "DS", DIGEST), ("1.5", "A", "127.0.0.2"),
    ("ns.1.5", "A", "127.0.0.2"), ("x.3.1.5", "TXT", "hidden"),
    ("2.5", "NS", "NS1.Other.Example."),
    ("*.5", "TXT", "ocn=1510"), ("7.5", "TXT", "ocn=1510"),
    ("10.5", "TXT", "a"), ("1-.5", "TXT", "b"), ("\\000.5", "TXT", "c"),
    ("_sip._tcp.7.5", "SRV", "0 0 5060 Host.E164.Example."),
    ("mixed", "NAPTR", '100 10 "" "" "" Zz.Example.'),
    ("mixed", "NAPTR", '100 10 "" "" "" aa.Example.'),
    ("mixed", "MX", "10 Zz.Example."), ("mixed", "MX", "10 aa.Example."),
    ("mixed", "TYPE1000", r"\# 1 41"), ("mixed", "CAA", '0 issue ";"'),
    ("alias", "CNAME", "MIXED"), ("broken", "CNAME", "nothing"),
    ("*.wild", "CNAME", "9.9.5"), ("*.servers", "CNAME", "@"),
    ("a.*.empty", "A", "127.0.0.3"),
    ("a.b.c.deep", "AAAA", "::1"),
]
WILDCARDS = ("*.5", "*.wild", "*.empty")
LABELS = [*"0123456789", "*", "10", "1-", "a", "b", "c", "_tcp", "_sip", "zz"]
TOPS = ["", "1.0.2.1", "5", "7.5", "wild", "empty", "deep", "mixed",
        "alias", "broken", "_pool", "_ocn", "servers"]
TYPES = [35, 35, 16, 16, 1, 2, 5, 15, 33, DS]


def update(registrar, *changes):
    """RCODE of one message of the authority: (what, name, ...), ..."""
    message = update_bed.message(update_bed.authority(registrar),
                                 registrar.zone)
    message.present("_force", "TXT", '"1"')
    for what, *words in changes:
        getattr(message, what)(*words)
    return update_bed.send(registrar.address, message, "tcp").rcode


def number_changes(rng):
    """A number or block below +1201 comes, changes or goes."""
    digits = "1201" + "".join(rng.choices("0123", k=rng.randint(1, 7)))
    name = rng.choice(["", "", "", "*."]) + ".".join(reversed(digits))
    if rng.randrange(5) == 0:
        return [("add", name, 300, "TXT", "status=released")]
    return [("add", name, 300, "TXT", f"ocn={rng.choice([1510, 5678])}"),
            rng.choice([
                ("add", name, 60, "TXT", f"cnam=USER{rng.randrange(50)}"),
                ("add", name, 300, "NAPTR",
                 '100 10 "u" "E2U+sip" "!^(.*)$!sip:\\\\1@a.example!" .')])]


def fill(registrar, rng, count):
    """Put ODD and some numbers into the zone."""
    # only a forced UPDATE can open a pool for numbers of any length
    pool = (registrar.status()["prefix"] or "1").lstrip("+") + "._pool"
    for text in ("pool=open", "aging=0"):
        update(registrar, ("add", pool, 300, "TXT", text))
    for name, rrtype, text in ODD:
        rcode = update(registrar, ("add", name, 300, rrtype, text))
        if rcode != "NOERROR":
            raise bed.Failure(f"{name} {rrtype}: {rcode}")
    for _ in range(count):
        update(registrar, *number_changes(rng))


def random_question(rng, zone=bed.ZONE, for_unbound=True):
    """(name, type), of a name that no delegation hides."""
    while True:
        top = rng.choice(TOPS)
        labels = rng.choices("0123" if top == "1.0.2.1" else LABELS,
                             k=rng.randint(0, 7 if top == "1.0.2.1" else 3))
        name = ".".join(filter(None, [*labels, top]))
        rrtype = rng.choice(TYPES)
        if f".{name}".endswith((".1.5", ".2.5")):
            continue
        if rrtype == DS and (not name or top == "servers"):
            continue  # for that of the apex a resolver asks the parent
        # Unbound 1.17 rejects *.a.b from the wildcard *.b, also from stock
        # servers.
        if for_unbound and name.startswith("*.") and name not in WILDCARDS:
            continue
        return f"{name}.{zone}".lstrip("."), rrtype


def suits_stock(port, name):
    """Knot 3.2 and BIND 9.18 give no proof for a wildcard that has only names
    below it. Knot gives none for *.a.b from the wildcard *.b, also in a zone
    that it has signed itself."""
    return ".empty." not in name and not (
        port == fleet.PORTS["knot"] and name.startswith("*.") and
        name.removesuffix(f".{bed.ZONE}") not in WILDCARDS)


def ask(address, name, rrtype, flags=0):
    """(header, sections) of the answer to a query with DO."""
    query = wire.query(name, rrtype, flags=flags)[:-len(DO)] + DO
    answer = bed.until("an answer", lambda: wire.ask_udp(address, query, 20))
    head, sections = wire.sections(answer)
    head["ad"] = bool(answer[3] & AD)
    return head, sections


def transfer(address, key, zone=bed.ZONE):
    """The lines of an AXFR, in its order."""
    lines = []
    for message in dns.query.xfr(
            address[0], zone, port=address[1], relativize=False,
            keyring=key.ring, keyname=dns.name.from_text(key.name),
            keyalgorithm=dns.tsig.HMAC_SHA256, lifetime=bed.PATIENCE):
        for rrset in message.answer:
            lines += rrset.to_text().split("\n")
    return lines[:-1]


def verify(lines, zone=bed.ZONE):
    """Have stock programs check a signed zone; its file."""
    path = os.path.join(bed.scratch(), "zone")
    with open(path, "w") as out:
        out.write("\n".join(lines) + "\n")
    bed.run([bed.tool("dnssec-verify"), "-z", "-o", zone, path])
    bed.run([bed.tool("ldns-verify-zone"), path])
    # Knot 3.2 fails any zone with two keys of flags 257 and no other
    if sum(line.split()[3] == "DNSKEY" for line in lines) == 1:
        bed.run([bed.tool("kzonecheck"), "-d", "on", "-o", zone, path])
    return path


def ds_of(registrar):
    return registrar.ctl("dnssec", "ds").stdout.strip()


@functools.cache
def anchor_of(ds):
    """A file for delv with the DS as its trust anchor."""
    zone, _, _, _, tag, algorithm, kind, digest = ds.split()
    path = os.path.join(bed.scratch(), "anchor")
    with open(path, "w") as out:
        out.write(f'trust-anchors {{ {zone} static-ds {tag} {algorithm} '
                  f'{kind} "{digest}"; }};\n')
    return path


def delv(address, ds, name, rrtype):
    """What delv says of an answer, with the DS as its trust anchor."""
    command = [bed.tool("delv"), f"@{address[0]}", "-p", str(address[1]),
               "-a", anchor_of(ds), f"+root={ds.split()[0]}", "-q", name,
               "-t", f"TYPE{rrtype}"]
    try:
        done = bed.run(command, 60)
    except subprocess.TimeoutExpired:
        # Rarely, delv 9.18 hangs. It gives up on a silent server much sooner.
        done = bed.run(command)
    return done.stdout + done.stderr


class Validator(stock.Unbound):
    """Unbound that validates, with a DS as its trust anchor."""

    def __init__(self, authorities, ds, zone=bed.ZONE, env=None, extra=""):
        self.others = authorities[1:]
        self.ds = ds
        self.env = env
        self.extra = extra
        super().__init__(authorities[0], zone)

    def conf(self):
        return super().conf().replace(
            '  module-config: "iterator"\n',
            f'  trust-anchor: "{self.ds}"\n  val-log-level: 2\n'
            "  aggressive-nsec: no\n  harden-below-nxdomain: no\n"
            "  qname-minimisation: no\n  trust-anchor-signaling: no\n"
        ) + "".join(f"  stub-addr: {host}@{port}\n"
                    for host, port in self.others) + self.extra

    def start(self):
        self.child = bed.spawn(self.command(), self.log, cwd=self.directory,
                               env=self.env)
        bed.until("Unbound serves", lambda: wire.ask_udp(
            self.address, wire.query("localhost", "A", flags=RD), 0.3),
            child=self.child, log=self.log)
        return self

    def verdict(self, name, rrtype):
        """secure, insecure, or failed with the end of the log"""
        head, _ = ask(self.address, name, rrtype, RD)
        if head["rcode"] in (wire.NOERROR, wire.NXDOMAIN):
            return "secure" if head["ad"] else "insecure"
        with open(self.log, errors="replace") as text:
            return "failed: " + text.read()[-600:]
