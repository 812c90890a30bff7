"""No record that the registry accepts stops a stock secondary.

Each record of odd_records.TABLE is in a zone of its own, which a primary of this
test offers to NSD, Knot, BIND and PowerDNS. A server refuses the whole zone if
it does not like the record.
"""

import socket
import socketserver
import sqlite3
import struct
import threading
import unittest

from fixtures import fixture, fleet, netns, odd_records, update_fixture, wire

SCHEMA = "/usr/share/doc/pdns-backend-sqlite3/schema.sqlite3.sql"
PRIMARY = 5300
PORTS = {"nsd": 5401, "knot": 5402, "bind": 5403, "pdns": 5404}
AXFR, IXFR = 252, 251


def zone(i):
    return f"c{i}.test"


def record(owner, number, data):
    return odd_records.name(owner) + struct.pack(">HHIH", number, 1, 300, len(data)) + data


def answer(query, is_tcp):
    """The SOA of a zone, or all of it."""
    labels = []
    at = 12
    while query[at] > 0:
        labels.append(query[at + 1 : at + 1 + query[at]].decode())
        at += 1 + query[at]
    question = query[12 : at + 5]
    i = int(labels[0][1:])
    host = odd_records.name("ns." + zone(i))
    soa = record(zone(i), 6, host + host + odd_records.longs(1, 3600, 900, 604800, 300))
    records = [soa]
    if is_tcp and question[-3] in (AXFR, IXFR):
        number, data, _ = odd_records.TABLE[i]
        records += [
            record(zone(i), 2, host),
            record("ns." + zone(i), 1, b"\x7f\0\0\1"),
            record("x." + zone(i), number, data),
            soa,
        ]
    return (
        query[:2] + struct.pack(">5H", 0x8400, 1, len(records), 0, 0) + question + b"".join(records)
    )


class Udp(socketserver.BaseRequestHandler):
    def handle(self):
        data, sock = self.request
        sock.sendto(answer(data, False), self.client_address)


class Tcp(socketserver.BaseRequestHandler):
    def handle(self):
        head = self.request.recv(2, socket.MSG_WAITALL)
        while len(head) == 2:
            (size,) = struct.unpack(">H", head)
            reply = answer(self.request.recv(size, socket.MSG_WAITALL), True)
            self.request.sendall(struct.pack(">H", len(reply)) + reply)
            head = self.request.recv(2, socket.MSG_WAITALL)


class TcpServer(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = 512

    def handle_error(self, request, client_address):
        """A secondary that has refused a zone resets the connection."""


def conf(kind, zones):
    """Files of a secondary of all these zones."""
    if kind == "nsd":
        return {
            "nsd.conf": f"""server:
  ip-address: 127.0.0.1@{PORTS[kind]}
  username: ""
  zonesdir: "."
  database: ""
  zonelistfile: "zone.list"
  xfrdfile: "xfrd.state"
  xfrdir: "."
  pidfile: "nsd.pid"
  xfrd-reload-timeout: 1
  rrl-ratelimit: 0
remote-control:
  control-enable: no
"""
            + "".join(
                f"""zone:
  name: {one}
  request-xfr: AXFR 127.0.0.1@{PRIMARY} NOKEY
"""
                for one in zones
            )
        }
    if kind == "knot":
        return {
            "knot.conf": f"""server:
    listen: 127.0.0.1@{PORTS[kind]}
    rundir: .
database:
    storage: .
log:
  - target: stderr
    any: error
remote:
  - id: primary
    address: 127.0.0.1@{PRIMARY}
template:
  - id: default
    storage: .
    master: primary
    semantic-checks: off
zone:
"""
            + "".join(f"  - domain: {one}\n" for one in zones)
        }
    if kind == "bind":
        return {
            "named.conf": f"""controls {{ }};
options {{
  directory "."; pid-file "named.pid"; session-keyfile "session.key";
  managed-keys-directory ".";
  listen-on port {PORTS[kind]} {{ 127.0.0.1; }}; listen-on-v6 {{ none; }};
  recursion no; dnssec-validation no; notify no;
  serial-query-rate 1000; transfers-in 50; transfers-per-ns 50;
}};
"""
            + "".join(
                f"""zone "{one}" {{ type secondary; file "{one}";
  primaries {{ 127.0.0.1 port {PRIMARY}; }}; }};
"""
                for one in zones
            )
        }
    return {
        "pdns.conf": f"""launch=gsqlite3
gsqlite3-database=pdns.sqlite3
local-address=127.0.0.1
local-port={PORTS[kind]}
socket-dir=.
secondary=yes
xfr-cycle-interval=1
zone-cache-refresh-interval=0
"""
    }


COMMANDS = {
    "nsd": ["nsd", "-d", "-c", "nsd.conf"],
    "knot": ["knotd", "-c", "knot.conf"],
    "bind": ["named", "-g", "-c", "named.conf"],
    "pdns": ["pdns_server", "--config-dir=."],
}


def is_served(kind, i):
    reply = wire.ask_udp(("127.0.0.1", PORTS[kind]), wire.query(zone(i), "SOA"), 1)
    return reply is not None and wire.gist(reply)[0] == 0 and len(wire.gist(reply)[2]) == 1


class OddRecords(unittest.TestCase):
    def start(self, kind, zones):
        directory = fixture.scratch()
        for path, text in conf(kind, zones).items():
            with open(f"{directory}/{path}", "w") as out:
                out.write(text)
        if kind == "pdns":
            with open(SCHEMA) as schema, sqlite3.connect(f"{directory}/pdns.sqlite3") as df:
                df.executescript(schema.read())
                df.executemany(
                    "insert into domains(name, master, type) "
                    f"values(?, '127.0.0.1:{PRIMARY}', 'SLAVE')",
                    [(one,) for one in zones],
                )
        command = COMMANDS[kind]
        child = fixture.spawn(
            [fixture.tool(command[0]), *command[1:]], f"{directory}/out", cwd=directory
        )
        self.addCleanup(fixture.stop, child)

    def refusals(self):
        """(secondary, number of the zone) of good records that are refused."""
        zones = [zone(i) for i in range(len(odd_records.TABLE))]
        for server in (
            socketserver.ThreadingUDPServer(("127.0.0.1", PRIMARY), Udp),
            TcpServer(("127.0.0.1", PRIMARY), Tcp),
        ):
            threading.Thread(target=server.serve_forever, daemon=True).start()
            self.addCleanup(server.server_close)
            self.addCleanup(server.shutdown)
        for kind in PORTS:
            self.start(kind, zones)
        missing = {
            (kind, i) for kind in PORTS for i in range(len(zones)) if odd_records.TABLE[i][2]
        }

        def all_served():
            missing.difference_update([one for one in missing if is_served(*one)])
            return not missing

        try:
            fixture.until("all zones with good records", all_served, timeout=90)
        except fixture.Failure:
            pass  # the test names the records
        return missing

    def verdicts(self):
        """Whether the registry accepts each record from the authority."""
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        self.addCleanup(registrar.stop)
        key = update_fixture.authority(registrar)
        verdicts = []
        for i, (number, data, _) in enumerate(odd_records.TABLE):
            message = (
                struct.pack(">6H", i, 0x2800, 1, 0, 1, 0)
                + odd_records.name(fixture.ZONE)
                + struct.pack(">HH", 6, 1)
                + record(f"x{i}.{fixture.ZONE}", number, data)
            )
            rcode = update_fixture.send_bytes(
                registrar.address, update_fixture.sign(message, key), "tcp"
            ).rcode
            self.assertIn(rcode, ("NOERROR", "REFUSED", "FORMERR"))
            verdicts.append(rcode == "NOERROR")
        return verdicts

    def test_wrong_places(self):
        """BIND or Knot refuses a zone that has these good records at such a
        name. The registry never keeps all records of a row."""
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        self.addCleanup(registrar.start().stop)
        key = update_fixture.authority(registrar)
        for owner, *records in (
            ("*.a", "NS a."),
            ("*.2.1", "NS a."),
            ("@", "CNAME a."),
            ("b", "SOA a. a. 99 1 1 1 1"),
            ("d", "CNAME a.", "DNSKEY 257 3 13 eA=="),
            ("e", "CNAME a.", "DS 1 8 9 00"),
            ("f", "CNAME a.", "CNAME b."),
        ):
            before = len(fleet.content(registrar.address, key)[1])
            made = update_fixture.message(key)
            for text in records:
                made.add(owner, 300, *text.split(" ", 1))
            update_fixture.send(registrar.address, made)
            with self.subTest(owner=owner):
                self.assertLess(
                    len(fleet.content(registrar.address, key)[1]), before + len(records)
                )

    @fixture.slow
    def test_no_secondary_stops(self):
        network = netns.Alone()
        self.addCleanup(network.close)
        verdicts = self.verdicts()
        refusals = self.refusals()
        for i, (number, data, is_good) in enumerate(odd_records.TABLE):
            with self.subTest(type=number, data=data.hex()):
                self.assertEqual(verdicts[i], is_good)
                self.assertEqual([kind for kind in PORTS if (kind, i) in refusals], [])
        # they do refuse: the record with which this began
        empty_cert = odd_records.TABLE.index((37, b"\0\1\0\0\0", False))
        self.assertFalse(is_served("bind", empty_cert))
