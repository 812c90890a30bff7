"""Attacks on sessions: a token that is used after its sign-out, a planted
cookie, and a session that reaches for its key's secret."""

import http.client
import ssl
import unittest

from fixtures import api, cluster_fixture, fixture

LOGIN = "/v1/login"
PIN = "7391826450"


def bearer(login):
    return {"Authorization": "Bearer " + login["token"]}


@fixture.slow
class Sessions(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.https_port = fixture.free_port()
        cls.cluster = cluster_fixture.Cluster(0)
        cls.addClassCleanup(cls.cluster.stop)
        cls.first = cls.cluster.add(
            "r1",
            conf=(
                f"  https: [127.0.0.1@{cls.https_port}]\n"
                "proxy:\n  trusted: [127.0.0.1]\n  user-header: X-User\n"
            ),
        )
        cls.second = cls.cluster.add("r2")
        cls.operator = api.operator(cls.first)
        cls.here, cls.there = map(api.Client, cls.cluster.members)
        cls.operator.ok("POST", "/v1/carriers/1510", {})

    def key(self, name, maker=None, **members):
        made = (maker or self.operator).ok("POST", "/v1/keys", {"name": name, **members})
        return {"name": name, "secret": made["secret"]}

    def subscriber(self, number):
        self.operator.ok(
            "POST", "/v1/numbers", {"numbers": [number], "carrier": "1510", "pin": PIN}
        )
        return {"number": number, "pin": PIN}

    def sign_in(self, credentials):
        return bearer(self.here.ok("POST", LOGIN, credentials))

    def answers(self, *sessions):
        self.cluster.settle()
        return {
            client.call("GET", LOGIN, None, session).status
            for client in (self.here, self.there)
            for session in sessions
        }

    def test_sign_out_ends_one_session_everywhere_and_for_good(self):
        callers = [
            self.key("audit", role="reader"),
            self.key("ns", role="transfer"),
            self.key("boss", role="authority"),
            self.key("frozen", ocn="6666"),
            self.key("look", ocn="1510", scope="read"),
            self.subscriber("+4930123"),
        ]
        self.first.ctl("carrier", "set", "6666", "frozen=yes")
        self.cluster.settle()
        kept, ended = [self.sign_in(one) for one in callers], []
        for credentials in callers:
            for client in (self.here, self.there):
                session = self.sign_in(credentials)
                ended += [session, bearer(client.get(LOGIN, session))]
                client.ok("DELETE", LOGIN, None, {**session, "Idempotency-Key": "same"})
        self.assertEqual((self.answers(*ended), self.answers(*kept)), ({401}, {200}))
        self.second.kill()
        self.second.start()
        self.assertEqual((self.answers(*ended), self.answers(*kept)), ({401}, {200}))
        self.assertIn("sign-out", str(self.operator.get("/v1/changes")))

    def test_undo_revives_no_session(self):
        session = self.sign_in(self.subscriber("+4930124"))
        self.here.ok("DELETE", LOGIN, None, session)
        change = self.operator.ok("PATCH", "/v1/numbers/+4930124", {"pin": PIN[::-1]})
        self.first.ctl("undo", change["action_id"])
        self.assertEqual(self.answers(session), {401})

    def test_many_sign_outs_revive_no_session(self):
        key = self.key("loop", role="reader")
        sessions = [self.sign_in(key) for _ in range(34)]
        for session in sessions:
            self.here.call("DELETE", LOGIN, None, session)
        self.assertEqual(self.answers(*sessions), {401})
        fixture.until("a sign-in", lambda: self.here.call("POST", LOGIN, key).status != 429)
        self.assertEqual(self.answers(self.sign_in(key)), {200})

    def test_without_a_quorum_sign_out_claims_no_success(self):
        session = self.sign_in(self.key("alone", ocn="1510"))
        self.second.stop()
        try:
            got = self.here.call_once("DELETE", LOGIN, None, session)
        finally:
            self.second.start()
        self.assertEqual(got.status, 503)
        self.assertIn("Max-Age=0", got.headers["Set-Cookie"])
        self.assertIn(self.here.call("DELETE", LOGIN, None, session).status, (204, 401))
        self.assertEqual(self.answers(session), {401})

    def test_https_has_hsts_and_ignores_a_planted_cookie(self):
        key = self.key("web", ocn="1510")
        proxied = {"X-Forwarded-Proto": "https", "X-Forwarded-For": "192.0.2.1"}
        direct = api.Client(
            None,
            connect=lambda: http.client.HTTPSConnection(
                fixture.LOOPBACK, self.https_port, context=ssl._create_unverified_context()
            ),
        )
        for client in (direct, api.Client(self.first, None, proxied)):
            got = client.call("POST", LOGIN, key)
            self.assertRegex(
                got.headers["Set-Cookie"],
                r"^__Host-e164=[^;]+; Max-Age=\d+; " "Path=/; HttpOnly; SameSite=Strict; Secure$",
            )
            for name, status in (("__Host-e164", 200), ("e164", 401), ("__host-e164", 401)):
                used = client.call("GET", LOGIN, None, {"Cookie": f"{name}={got.body['token']}"})
                self.assertEqual(used.status, status, name)
                self.assertEqual(used.headers["Strict-Transport-Security"], "max-age=31536000")
        for client in (self.here, self.operator, api.Client(self.second, None, proxied)):
            self.assertNotIn("Strict-Transport-Security", client.call("GET", LOGIN).headers)

    def test_the_cookies_of_other_sites_do_not_matter(self):
        ours = "e164=" + self.here.call("POST", LOGIN, self.key("jar", ocn="1510")).body["token"]
        for other in 'consent={"ads":0}', "groups=a,b", "seen=3 Jan", 'screen=27"', "bare", "=":
            for fields in (
                {"Cookie": f"{other}; {ours}"},
                {"Cookie": f"{ours};{other}"},
                {"Cookie": other, "cookie": ours},
            ):
                self.assertEqual(self.here.call("GET", LOGIN, None, fields).status, 200, fields)
        for field in f"x{ours}", f"x={ours}", f"x=1, {ours}", f"{ours}x":
            self.assertEqual(self.here.call("GET", LOGIN, None, {"Cookie": field}).status, 401)

    def test_session_cannot_obtain_the_secret_of_its_key(self):
        for name, rights in (
            ("jo.1510", {"ocn": "1510", "scope": "all"}),
            ("chief", {"role": "authority"}),
        ):
            user = f"{name}@example.org"
            key = self.key(name, user=user, **rights)
            person = api.Client(self.first, None, {"X-User": user})
            heir = api.Client(
                self.first, "{name}:{secret}".format(**self.key("heir." + name, person, **rights))
            )
            for client in (person, api.Client(self.first, None, self.sign_in(key)), heir):
                for names in ([name], [name.upper() + "."], ["heir." + name, name]):
                    self.assertEqual(
                        client.refusal("POST", "/v1/keys/rotate", {"names": names})[0], 403
                    )
                for twin in ({"name": name}, {"name": "twin." + name, "user": user}):
                    self.assertIn(client.refusal("POST", "/v1/keys", twin | rights)[0], (403, 409))
            self.assertEqual(heir.refusal("DELETE", "/v1/keys/" + name)[0], 403)
            got = person.call("GET", LOGIN)
            self.assertFalse("token" in got.body or "Set-Cookie" in got.headers)
            self.assertNotIn("secret", str(person.get("/v1/keys")))
            api.Client(self.first, "{name}:{secret}".format(**key)).ok(
                "POST", "/v1/keys/rotate", {"names": [name]}
            )
            self.operator.ok("DELETE", "/v1/keys/" + name)
            self.assertEqual(heir.call("GET", LOGIN).status, 401)
