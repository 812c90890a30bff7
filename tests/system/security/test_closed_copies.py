"""A secondary, a new member and a reverse proxy do not open a closed registry."""

import os
import pathlib
import re
import socket
import ssl
import unittest

import dns.message
import dns.query
import dns.rcode

from fixtures import api, cluster_fixture, fixture, netns, secondary_fixture, wire
from fixtures.secondary_fixture import Secondary

NUMBER = "12015550123"
PATH = f"/v1/numbers/+{NUMBER}"
CLOSED = "allow-query: [192.0.2.0/24, 127.0.0.0/8]\n"
PUBLIC = 'allow-query: [0.0.0.0/0, "::/0"]\n'
TRUSTED = "proxy: {trusted: [127.0.0.0/8]}\n"
SWITCH, STRANGER = "10.1.1.1", "203.0.113.9"


def configure(registrar, conf):
    registrar.write_config(f"  peer: {fixture.LOOPBACK}@{registrar.peer_port}\n{conf}")
    registrar.ctl("reload")


def status_for(server, client, path=PATH):
    """The status of a request that a proxy passes on for this client."""
    return api.Client(server, headers={"X-Forwarded-For": client}).call_once("GET", path).status


class Registry(unittest.TestCase):
    def setUp(self):
        self.cluster = cluster_fixture.Cluster(0)
        self.addCleanup(self.cluster.stop)
        self.first = self.cluster.add("r1", conf=CLOSED)
        self.first.ctl("carrier", "add", "1510")
        self.first.ctl("allocate", f"+{NUMBER}", "--ocn", "1510", "route=sip:ann@pbx.example")

    def secondary(self, *primaries, extra=TRUSTED):
        made = Secondary(secondary_fixture.transfer_key(self.first), primaries, extra=extra)
        self.addCleanup(lambda: made.is_alive() and made.stop())
        return made

    def follower(self, *primaries, extra=TRUSTED):
        made = self.secondary(*primaries, extra=extra).start()
        made.catch_up(self.first)
        return made


class Transports(Registry):
    """The clients have real addresses, in a network namespace."""

    def setUp(self):
        self.addCleanup(netns.Alone().close)
        for address in SWITCH, STRANGER:
            fixture.run([fixture.tool("ip"), "address", "add", address, "dev", "lo"])
        super().setUp()

    def test_a_secondary_answers_only_private_addresses(self):
        tls_port = fixture.free_port()
        secondary = self.follower(self.first, extra=f"  tls: [{fixture.LOOPBACK}@{tls_port}]\n")
        context = ssl.create_default_context(cafile=f"{secondary.state}/tls.pem")
        context.check_hostname = False

        def rcodes(source):
            query = dns.message.make_query(wire.owner_of(NUMBER, fixture.ZONE), "NAPTR")
            where = query, fixture.LOOPBACK, fixture.PATIENCE
            answers = (
                dns.query.udp(*where, secondary.port, source),
                dns.query.tcp(*where, secondary.port, source),
                dns.query.tls(*where, tls_port, source, ssl_context=context),
            )
            return {dns.rcode.to_text(answer.rcode()) for answer in answers}

        self.assertEqual(rcodes(STRANGER), {"REFUSED"})
        self.assertEqual(rcodes(SWITCH), {"NOERROR"})
        configure(self.first, "")
        secondary.until("an answer for everybody", lambda: rcodes(STRANGER) == {"NOERROR"})


@fixture.slow
class Inheritance(Registry):
    def gauge(self, secondary):
        return re.search(r"^e164d_registry_closed (.*)", secondary.ctl("metrics").stdout, re.M)[1]

    def pass_rounds(self, secondary):
        """Wait until the secondary has evaluated a whole round of polls that began after now."""
        for _ in range(2):
            self.first.ctl("set", f"+{NUMBER}", f"cnam={os.urandom(4).hex()}")
            secondary.catch_up(self.first)

    def test_private_networks_and_its_own_setting(self):
        secondary = self.follower(self.first)
        private = "10.255.0.1 172.31.0.1 192.168.0.1 169.254.0.1 ::1 fd00::1 fe80::1".split()
        public = "11.0.0.1 172.32.0.1 192.0.2.1 100.64.0.1 2001:db8::1 fec0::1".split()
        self.assertEqual(
            [one for one in private + public if status_for(secondary, one) == 200], private
        )
        self.assertEqual(status_for(secondary, SWITCH, "/metrics"), 403)
        self.assertEqual(
            (self.gauge(secondary), len(secondary.events("registry-closed"))), ("1", 1)
        )
        for conf, statuses in (PUBLIC, [200, 200]), (f"allow-query: [{STRANGER}]\n", [403, 200]):
            secondary.write_config(TRUSTED + conf)
            secondary.ctl("reload")
            self.assertEqual([status_for(secondary, one) for one in (SWITCH, STRANGER)], statuses)

    def test_a_restart_without_a_registrar_changes_nothing(self):
        secondary = self.follower(self.first)

        def status_after_restart():
            self.first.stop()
            secondary.stop()
            status = status_for(secondary.start(), STRANGER)
            self.assertEqual(status_for(secondary, SWITCH), 200)
            self.first.start()
            return status

        self.assertEqual(status_after_restart(), 403)
        configure(self.first, PUBLIC)
        secondary.logs("registry-open")
        self.assertEqual((status_after_restart(), self.gauge(secondary)), (200, "0"))
        pathlib.Path(f"{secondary.file}.access").write_text("damaged")
        self.assertEqual(status_after_restart(), 403)

    def test_no_copy_is_saved_before_its_closedness(self):
        secondary = self.secondary(self.first)
        obstacle = pathlib.Path(f"{secondary.file}.access.new")
        os.mkdir(secondary.state, 0o700)
        obstacle.mkdir()
        secondary.start().logs("copy-unsaved").catch_up(self.first)
        self.assertEqual(status_for(secondary, STRANGER), 403)
        secondary.stop()
        self.assertFalse(os.path.exists(secondary.file))
        secondary.start().logs("copy-unsaved", 1)
        obstacle.rmdir()
        secondary.until("the saved copy", lambda: os.path.exists(secondary.file))

    def test_an_outage_of_the_open_registrar_locks_nobody_out(self):
        second = self.cluster.add("r2", "--learner", conf=PUBLIC)
        secondary = self.follower(self.first, second)
        secondary.until("an answer for everybody", lambda: status_for(secondary, STRANGER) == 200)
        second.stop()
        secondary.stop()
        self.pass_rounds(secondary.start())
        self.assertEqual(status_for(secondary, STRANGER), 200)
        configure(second.start(), CLOSED)
        secondary.until("a refusal", lambda: status_for(secondary, STRANGER) == 403)

    def test_a_new_secondary_needs_only_one_closed_registrar(self):
        secondary = self.follower(cluster_fixture.registrar("down"), self.first)
        self.assertEqual(status_for(secondary, STRANGER), 403)


class Invitations(Registry):
    def invite(self, name, conf, *words):
        invitation = self.first.ctl("member", "invite", name, *words).stdout.strip()
        return cluster_fixture.registrar(name, conf), invitation

    def check_learner(self, new):
        """It is listed as a learner, and changes go on without it."""
        listed = rf"^{new.name} .* learner "
        fixture.until(listed, lambda: re.search(listed, new.ctl("member", "list").stdout, re.M))
        new.stop()
        self.first.ctl("set", f"+{NUMBER}", "cnam=ANN")

    def test_join_follows_the_terms(self):
        new, invitation = self.invite("r2", "", "--learner")
        self.assertIn("allow-query", new.ctl("join", "--invitation", invitation, expect=1).stderr)
        self.assertFalse(os.path.exists(new.state) and os.listdir(new.state))
        new = cluster_fixture.registrar("r2", PUBLIC)
        new.ctl("join", "--invitation", invitation)
        self.check_learner(new.start())

    def test_the_first_start_follows_the_terms(self):
        new, invitation = self.invite("r2", "", "--learner")
        path = pathlib.Path(new.directory, "invitation")
        path.write_text(invitation)

        def command():
            return [fixture.program("e164d"), "--config", new.config, "--join", path]

        self.assertIn("allow-query", fixture.run(command(), expect=1).stderr)
        new = cluster_fixture.registrar("r2", CLOSED)
        new.child = fixture.spawn(command(), new.log)
        new.ctl("wait")
        self.check_learner(new)

    def test_the_terms_follow_a_reload(self):
        configure(self.first, PUBLIC)
        new, invitation = self.invite("r2", "")
        new.ctl("join", "--learner", "--invitation", invitation)


class Proxies(Registry):
    def test_nginx_with_its_defaults_lends_no_address(self):
        """It adds no field, and speaks HTTP/1.0."""
        for path in PATH, "/metrics":
            for version, status in ("1.1", "200"), ("1.0", "401"):
                with socket.create_connection(
                    (fixture.LOOPBACK, self.first.http_port)
                ) as connection:
                    head = f"GET {path} HTTP/{version}\r\nHost: 127.0.0.1\r\n\r\n"
                    connection.sendall(head.encode())
                    self.assertEqual(connection.recv(12).decode()[9:], status, (path, version))

    def test_a_proxy_that_hides_its_client_lends_no_address(self):
        secondary = self.follower(self.first, extra="")
        for server in self.first, secondary:
            api.Client(server).get(PATH)
            for field in "X-Forwarded-For", "X-Real-IP", "Forwarded", "Via":
                answer = api.Client(server, headers={field: "192.0.2.1"}).call_once("GET", PATH)
                self.assertEqual(answer.status, 401 if server is self.first else 403, field)
                self.assertIn("proxy.trusted", answer.body["detail"])
        key = self.first.ctl("key", "add", "reader", "--role", "reader").stdout
        api.Client(self.first, key, {"X-Forwarded-For": STRANGER}).get(PATH)

        configure(self.first, CLOSED + TRUSTED)
        self.assertEqual(status_for(self.first, "192.0.2.1"), 200)
        nameless = api.Client(self.first, headers={"X-Real-IP": STRANGER})
        self.assertEqual(nameless.call_once("GET", PATH).status, 401)

        for conf in "", PUBLIC:
            configure(self.first, conf)
            self.assertEqual(status_for(self.first, STRANGER), 200)
