"""Handshakes that never end: a client that sends a byte now and then is
disconnected at each port that speaks TLS, and keeps nobody out meanwhile."""

import socket
import time
import unittest

from fixtures import fixture

HELLO = bytes.fromhex("160301020001") + bytes(200)  # of a ClientHello
LIMIT_S = 5


@fixture.slow
class Slow(unittest.TestCase):
    def test_handshake_has_a_limit(self):
        ports = [fixture.free_port(), fixture.free_port()]
        registrar = fixture.Registrar(
            extra=f"  tls: [{fixture.LOOPBACK}@{ports[0]}]\n"
            f"  peer: {fixture.LOOPBACK}@{ports[1]}\n"
        )
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        began = time.monotonic()
        clients = [socket.create_connection((fixture.LOOPBACK, port)) for port in ports]
        for client in clients:
            client.settimeout(0.2)
        for byte in HELLO:
            for client in list(clients):
                try:
                    client.sendall(bytes([byte]))
                    if client.recv(1) == b"":
                        clients.remove(client)
                except TimeoutError:
                    pass
                except ConnectionError:
                    clients.remove(client)
            if not clients:
                break
        self.assertEqual(clients, [])
        self.assertGreater(time.monotonic() - began, LIMIT_S - 1)
        registrar.stop()
