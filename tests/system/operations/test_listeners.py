"""The image's configuration, on hosts with various addresses."""

import os
import pathlib
import re
import socket
import ssl
import unittest

from fixtures import fixture, hosts, netns
from fixtures.container_fixture import SAMPLES, TOP


class Listeners(unittest.TestCase):
    def setUp(self):
        self.addCleanup(netns.Alone().close)
        self.r1 = fixture.Registrar()
        peer = re.search("listen.peer=(.*)", (SAMPLES / "statefulset.yaml").read_text())[1]
        self.conf = (SAMPLES / "e164d.yaml").read_text().replace(
            "/var/lib/e164d", self.r1.directory
        ) + f"  peer: {peer}\nadvertise: r1:7300\n"
        pathlib.Path(self.r1.config).write_text(self.conf)
        self.r1.init("--ns", "ns1=192.0.2.1")
        self.addCleanup(self.r1.start().stop)

    def assert_listens(self, host):
        for port in 5300, 7300, 8443:
            socket.create_connection((host, port)).close()

    def problems(self):
        return self.r1.ctl("check", expect=None).stdout

    def test_both_families_are_served(self):
        self.assert_listens("127.0.0.1")
        self.assert_listens("::1")

    def test_ipv6_may_be_switched_off(self):
        self.r1.stop()
        hosts.ip("address", "del", "::1/128", "dev", "lo")
        self.r1.start()
        self.assertNotIn("[queries]", self.problems())

    def test_the_certificate_survives_a_move_to_a_host_without_ipv6(self):
        before = ssl.get_server_certificate(("127.0.0.1", 8443))
        self.r1.stop()
        hosts.ip("address", "add", "192.0.2.9/32", "dev", "lo")
        library = fixture.compile_c(
            f"{TOP}/tests/system/fixtures/no_ipv6.c", self.r1.directory, "-shared", "-fPIC"
        )
        self.r1.launch({"LD_PRELOAD": f"{library} {os.environ.get('LD_PRELOAD', '')}"})
        self.r1.ctl("wait")
        self.assert_listens("192.0.2.9")
        self.assertRaises(OSError, self.assert_listens, "::1")
        self.assertEqual(ssl.get_server_certificate(("192.0.2.9", 8443)), before)

    def test_a_network_should_not_get_a_loopback_name_server(self):
        for address, warns in ("::1", True), ("192.0.2.1", False), ("127.0.0.1", True):
            self.r1.ctl("ns", f"ns1={address}")
            self.assertEqual("[name_servers]" in self.problems(), warns, address)
        pathlib.Path(self.r1.config).write_text(
            re.sub("dns: .*", "dns: [127.0.0.1:5300]", self.conf)
        )
        self.r1.ctl("reload")
        self.assertNotIn("[name_servers]", self.problems())
