"""Each call is charged to one account, and an account delays only itself."""

import contextlib
import http.client
import json
import select
import socket
import unittest

from fixtures import api, fixture

FIRST, SECOND, PIN = "+12015550101", "+12015550102", "tulip-49382177"
LOCK = {"locks": {"port": True}}
COSTLY = ("POST", "/v1/parse?country=US", json.dumps({"text": "201 5 " * 600}))


def answered(connections, seconds=0):
    ready = select.select([each.sock for each in connections], [], [], seconds)[0]
    return [each for each in connections if each.sock in ready]


class Accounts(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init()
        cls.registrar.start()
        cls.addClassCleanup(cls.registrar.stop)
        cls.registrar.hurry_hasher()
        cls.registrar.ctl("pool", "open", "+1201", "--digits", 11)
        cls.carrier = api.Client(
            cls.registrar,
            cls.registrar.ctl(
                "key", "add", "api.1510", "--role", "carrier", "--ocn", "1510"
            ).stdout,
        )
        cls.carrier.ok("POST", "/v1/numbers", {"numbers": [FIRST, SECOND], "pin": PIN})

    def sign_in(self, number):
        answer = api.Client(self.registrar).ok("POST", "/v1/login", {"number": number, "pin": PIN})
        return api.Client(self.registrar, headers={"Authorization": "Bearer " + answer["token"]})

    def send(self, count, client, method, path, body=None):
        """Calls from another address, whose answers are not read yet."""
        connections = [
            http.client.HTTPConnection(
                fixture.LOOPBACK, self.registrar.http_port, 120, ("127.9.0.1", 0)
            )
            for _ in range(count)
        ]
        for each in connections:
            self.addCleanup(each.close)
            each.request(method, path, body, {**client.headers, "Content-Type": "application/json"})
        return connections

    def assert_overtakes(self, client, count, *call):
        """The call ends before a backlog does. A test that is short of CPU may come too late to see
        that, so it tries again; with a single queue, every attempt would fail."""

        def overtakes():
            backlog = self.send(count, client, *COSTLY)
            client.ok(*call)
            waiting = count - len(answered(backlog))
            statuses = {each.getresponse().status for each in backlog}
            for each in backlog:
                each.close()
            return waiting > count // 4 and 200 in statuses

        fixture.until("a call that overtakes the backlog", overtakes)

    def test_a_network_delays_only_itself(self):
        self.assert_overtakes(api.Client(self.registrar), 30, "GET", f"/v1/numbers/{FIRST}")

    def test_a_change_overtakes_the_reads_of_its_own_account(self):
        self.assert_overtakes(self.carrier, 100, "PATCH", f"/v1/numbers/{FIRST}", {"cnam": "ACME"})

    def test_a_thief_keeps_out_neither_the_subscriber_nor_a_neighbor(self):
        stolen, neighbor = self.sign_in(FIRST), self.sign_in(SECOND)
        polls = self.send(13, stolen, "GET", "/v1/events?type=released&wait=30")
        self.assertEqual([each.getresponse().status for each in answered(polls, 60)], [429])
        self.assertEqual(stolen.call_once("PATCH", f"/v1/numbers/{FIRST}", LOCK).status, 200)
        (lock,) = self.send(1, neighbor, "PATCH", f"/v1/numbers/{SECOND}", json.dumps(LOCK))
        self.assertEqual(lock.getresponse().status, 200)

    def test_only_a_key_sends_a_long_list(self):
        call = ("POST", "/v1/parse", {"text": f"{FIRST}\n" * 400})
        self.assertEqual(self.sign_in(FIRST).call(*call).status, 413)
        self.carrier.ok(*call)

    def test_without_a_key_a_list_is_cheap_to_parse(self):
        def items(client, text):
            return client.ok("POST", "/v1/parse?country=US", {"text": text})["items"]

        anybody = api.Client(self.registrar)
        self.assertEqual(
            [item["number"] for item in items(anybody, f"{FIRST} " * 100)], [FIRST] * 100
        )
        for text in "1\n" * 101, "2 " * 700:
            self.assertEqual(
                [item["error"] for item in items(anybody, text)], ["the list is too long: split it"]
            )
            self.assertGreater(len(items(self.carrier, text)), 1)
        million = "+12015550000..+12016549999"
        self.assertEqual(
            [len(items(client, million)[0]["parts"]) for client in (anybody, self.carrier)],
            [1, 1000],
        )

    def test_tiny_chunks_do_not_occupy_the_http_thread(self):
        def answer(path, chunks):
            with socket.create_connection((fixture.LOOPBACK, self.registrar.http_port), 120) as own:
                own.sendall(
                    b"POST %s HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n" % path
                    + b"1\r\n \r\n" * chunks
                    + b'c\r\n{"text":"1"}\r\n0\r\n\r\n'
                )
                return own.recv(12)[9:]

        self.assertEqual(answer(b"/v1/parse", 200), b"200")
        self.assertEqual(answer(b"/v1/parse", 400), b"413")
        self.assertEqual(answer(b"/no/route", 400), b"404")
        with contextlib.suppress(ConnectionError):
            self.assertEqual(answer(b"/no/route", 600), b"")
