"""The history says where a change entered the cluster, and the log of that
registrar says from which address."""

import csv
import os
import signal
import socket
import struct
import unittest

from fixtures import api, cluster_fixture, fixture, peer_fixture, update_fixture as uf


class Audit(unittest.TestCase):
    """r1 leads; r2 is a learner, and so forwards all changes."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster_fixture.Cluster(1)
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.add("r2", "--learner")
        cls.r1, cls.r2 = cls.cluster.members
        cls.r2.ctl("pool", "open", "+1201", "--digits", 11)
        cls.keys = {
            ocn: uf.Key(
                cls.r2.ctl("key", "add", f"admin.{ocn}", "--role", "carrier", "--ocn", ocn).stdout
            )
            for ocn in ("1510", "5678", "9999")
        }

    def post(self, ocn, path, number, **body):
        return api.Client(self.r2, self.keys[ocn]).ok("POST", path, {"numbers": [number], **body})

    def order(self, number):
        """The UPDATE by which 5678 orders a port."""
        made = uf.message(self.keys["5678"])
        made.add(".".join(reversed(number[1:])), 300, "TXT", "ocn=5678")
        made.add("_port", 300, "TXT", "order")
        return made

    def event(self, number, kind, ocn=None):
        client = api.Client(self.r2, self.keys[ocn]) if ocn else api.operator(self.r2)
        return client.get(f"/v1/events?number={number}&type={kind}&wait=30")["items"][0]

    def assert_logged(self, event, *words):
        """At the event's registrar, and only there."""
        here, other = (self.r1, self.r2) if event["registrar"] == "r1" else (self.r2, self.r1)
        lines = fixture.until(
            "the line",
            lambda: [line for line in here.log_text().splitlines() if event["action_id"] in line],
        )
        for word in ("change-accepted", event["type"], *words):
            self.assertIn(word, lines[0])
        self.assertNotIn(event["action_id"], other.log_text())

    def test_control_socket(self):
        """The user is named, but not to carriers."""
        number, user = "+12015550100", f"eve@r1 (uid {os.getuid()})"
        self.post("1510", "/v1/numbers", number)
        api.operator(self.r2).ok(
            "POST",
            "/v1/ports",
            {"numbers": [number], "from": "1510", "to": "5678"},
            {"E164-Person": "eve@r1"},
        )
        event = self.event(number, "ported")
        (row,) = csv.DictReader(
            api.operator(self.r2)
            .get(f"/v1/events?number={number}&type=ported", {"Accept": "text/csv"})
            .splitlines()
        )
        for one in (event, row):
            self.assertEqual((one["user"], one["registrar"], one["leader"]), (user, "r2", "r1"))
        self.assertIn(
            f"user {user} registrar r2 leader r1",
            " ".join(self.r2.ctl("history", number, "--verbose").stdout.split()),
        )
        self.assert_logged(event, user, "control socket")
        seen = self.event(number, "ported", "1510")
        self.assertEqual((seen.get("user"), seen["registrar"]), (None, "r2"))

    def test_order_by_update_and_approval_by_api(self):
        """Both are logged with key and address; an allocation is not."""
        number = "+12015550101"
        self.post("1510", "/v1/numbers", number)
        self.assertEqual(uf.send(self.r2.address, self.order(number), "tcp").rcode, "NOERROR")
        order = self.event(number, "port-pending")
        self.assertEqual((order["registrar"], order.get("user")), ("r2", None))
        self.assert_logged(order, "admin.5678", fixture.LOOPBACK)
        api.Client(self.r1, self.keys["1510"]).ok("POST", f"/v1/ports/{order['port']}/approve", {})
        approval = self.event(number, "port-confirmed")
        self.assertEqual((approval["registrar"], approval.get("leader")), ("r1", None))
        self.assert_logged(approval, "admin.1510", fixture.LOOPBACK)
        self.assertNotIn(self.event(number, "allocated")["action_id"], self.r2.log_text())

    def test_client_that_resets_its_connection(self):
        """Its address is logged, though the socket no longer knows it."""
        number = "+12015550104"
        self.post("1510", "/v1/numbers", number)
        data = self.order(number).to_wire()
        self.r2.child.send_signal(signal.SIGSTOP)
        try:
            with socket.create_connection(self.r2.address) as line:
                line.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                line.sendall(struct.pack(">H", len(data)) + data)
        finally:
            self.r2.child.send_signal(signal.SIGCONT)
        self.assert_logged(self.event(number, "port-pending"), fixture.LOOPBACK)

    def test_keys(self):
        """A new key, its repeat and its revocation are logged."""
        client = api.Client(self.r2, self.keys["1510"])
        for _ in range(2):
            client.ok(
                "POST",
                "/v1/keys",
                {"name": "desk.1510", "scope": "change"},
                {"Idempotency-Key": "k" * 32},
            )
        client.ok("DELETE", "/v1/keys/desk.1510")
        for kind in ("key-created", "key-revoked"):
            (event,) = client.get(f"/v1/events?type={kind}&key=admin.1510&wait=30")["items"]
            self.assert_logged(event, "admin.1510", fixture.LOOPBACK)
        self.assertRegex(self.r2.log_text(), "change-repeated.*admin.1510")

    def test_third_carrier_stays_unnamed(self):
        """Its registrar could give it away."""
        number = "+12015550102"
        self.post("1510", "/v1/numbers", number)
        self.post("5678", "/v1/ports", number)
        code = self.post("1510", "/v1/port-codes", number, **{"for": "9999"})["code"]
        self.post("9999", "/v1/ports", number, code=code)
        self.assertEqual(self.event(number, "port-canceled")["registrar"], "r2")
        self.assertNotIn("registrar", self.event(number, "port-canceled", "5678"))

    def test_registrar_cannot_name_another(self):
        """The leader believes the connection, not the request."""

        def counted(data):
            return bytes([len(data)]) + data

        number = "+12015550103"
        self.post("1510", "/v1/numbers", number)
        liar = self.cluster.add("r3", "--learner")
        liar.stop()
        rdata = counted(b"cnam=EVE")
        request = (  # doc/internals/disk-format.md: the authority on a control socket adds a record
            struct.pack(">BBQ32sHH", 1, 1, 0, os.urandom(32), 0, 1)
            + struct.pack(">BBBI", 1, 0, 0, 0)
            + counted(b"bob@r2")
            + struct.pack(">I", 7)
            + counted(b"".join(counted(digit.encode()) for digit in number[1:]))
            + struct.pack(">HHIH", 16, 1, 300, len(rdata))
            + rdata
        )
        line, _ = peer_fixture.greet(self.r1, liar, "")
        with line:
            line.sendall(peer_fixture.frame(peer_fixture.REQUEST, struct.pack(">Q", 1) + request))
            event = self.event(number, "changed")
        self.assertEqual((event["user"], event["registrar"]), ("bob (uid 7)", "r3"))
