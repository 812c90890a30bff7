"""The files of contrib/proxy, in Caddy and nginx, in front of three registrars.
Only addresses and paths are changed."""

import http.client
import ssl
import unittest

import api
import bed
from proxy_bed import PERSON, SESSION, ProxyBed

NUMBER = "/v1/numbers/+12015550123"


@bed.slow
class Proxies(ProxyBed, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        first = cls.make_cluster().members[0]
        first.ctl("pool", "open", "+1201", "--digits", 11)
        made = api.operator(first).ok("POST", "/v1/keys", {
            "name": "jo.1510", "role": "carrier", "ocn": "1510", "user": PERSON})
        cls.key = f"jo.1510:{made['secret']}"
        api.Client(first, cls.key).ok("POST", "/v1/numbers",
                                      {"numbers": ["+12015550123"]})

    def client(self, source, key=None, headers=None):
        return api.Client(None, key, headers, lambda: http.client.HTTPSConnection(
            "localhost", self.port, timeout=bed.PATIENCE,
            source_address=(source, 0), context=ssl.create_default_context(
                cafile=self.directory / "fullchain.pem")))

    def check(self):
        self.clients_are_named()
        self.people_are_named()
        self.calls_go_on()

    def clients_are_named(self):
        self.assertIn("<html", self.client("127.2.0.1").get("/"))
        self.client("127.1.0.1").get(NUMBER)
        outsider = self.client("127.2.0.1", None,
                               {"X-Forwarded-For": "127.1.0.1"})
        self.assertEqual(outsider.call("GET", NUMBER).status, 401)

    def people_are_named(self):
        forged = {"X-Forwarded-User": PERSON, "X-Auth-Request-Email": PERSON}
        for headers, status in (
                (SESSION, 200), (forged, 401),
                ({**forged, "Cookie": "_oauth2_proxy=expired"}, 401)):
            got = self.client("127.2.0.1", None, headers).call(
                "GET", "/v1/login")
            self.assertEqual(got.status, status, headers)
            self.assertEqual("jo.1510" in str(got.body), status == 200)
        self.client("127.2.0.1", None, {
            **SESSION, "Origin": f"https://localhost:{self.port}",
            "Sec-Fetch-Site": "same-origin"}).ok(
                "PATCH", NUMBER, {"properties": {"cnam": "JO"}})
        self.client("127.1.0.1", None, {"Cookie": "_oauth2_proxy=expired"}).get(
            NUMBER)

    def calls_go_on(self):
        """With so many clients, some were served by the leader."""
        clients = [self.client(f"127.1.{i}.{i}", self.key) for i in range(1, 25)]
        for one in clients:
            one.get(NUMBER)
        leader = self.cluster.leader()
        leader.kill()
        self.addCleanup(leader.start)
        for one in clients:
            self.assertEqual(one.call_once("GET", NUMBER).status, 200)
        for one in clients[:6]:
            one.ok("PATCH", NUMBER, {"properties": {"cnam": "AFTER"}})

    def test_caddy(self):
        self.start_caddy()
        self.check()

    def test_nginx(self):
        self.start_nginx()
        self.check()
