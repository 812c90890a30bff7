"""Every sample call of the API reference succeeds on a real cluster."""

import json
import os
import pathlib
import re
import unittest

from fixtures import api, cluster_fixture, fixture, update_fixture

PAGES = [f"doc/reference/api-{tag['name']}.md" for tag in api.contract()["tags"]]
CURL = """curl() {
    command curl -s -w '%{stderr}%{http_code} %{content_type}' "$@"
}
"""


def samples():
    """(operationId, shell commands), in the order of the reference."""
    for page in PAGES:
        yield from re.findall(
            r"(?ms)^## (\w+)$.*?^```sh\n(.*?)^```",
            pathlib.Path(fixture.Options.top, page).read_text(),
        )


def credentials(key_file_text):
    key = update_fixture.Key(key_file_text)
    return f"{key.name}:{key.secret}"


@fixture.slow
class Samples(unittest.TestCase):
    def setUp(self):
        self.cluster = cluster_fixture.Cluster()
        self.addCleanup(self.cluster.stop)
        self.r1 = r1 = self.cluster.members[0]
        r1.hurry_hasher()
        r1.ctl("pool", "open", "+1201592", "--digits", 11, "--consent-hours", 72)
        self.variables = {
            "PATH": os.environ["PATH"],
            "API": f"http://{fixture.LOOPBACK}:{r1.http_port}",
            "SOCKET": f"{r1.directory}/control.sock",
            "AUTHORITY": credentials(r1.ctl("key", "add", "office", "--role", "authority").stdout),
            "PUBLIC_KEY": os.urandom(32).hex(),
        }
        for name, ocn in ("FIRST", 1510), ("SECOND", 5678):
            self.variables[name] = credentials(
                r1.ctl("key", "add", f"admin.{ocn}", "--role", "carrier", "--ocn", ocn).stdout
            )

    def call(self, sample):
        """(status, content type, body), or None if a busy registrar asks for another try."""
        done = fixture.run(["sh", "-ec", CURL + sample], cwd=self.r1.directory, env=self.variables)
        status, kind = done.stderr.split(" ", 1)
        return None if status in ("429", "503") else (int(status), kind, done.stdout)

    def remember(self, operation, body):
        """Set the variables that a reader takes from an answer, or from a warning."""
        if operation == "createPort":
            self.variables["ORDER"] = json.loads(body)["id"]
            events = api.operator(self.r1).get("/v1/events?order=newest&limit=1")["items"]
            (self.variables["LINK"],) = events[0]["cancel_tokens"].values()
        elif operation == "logIn":
            self.variables["TOKEN"] = json.loads(body)["token"]

    def test_each_succeeds(self):
        r3 = f"{fixture.LOOPBACK}:{self.cluster.members[2].peer_port}"
        for operation, sample in samples():
            with self.subTest(operation):
                status, kind, body = fixture.until(
                    operation, lambda: self.call(sample.replace("192.0.2.3:7300", r3))
                )
                self.assertIn(
                    status, [501] if operation == "getRdapOther" else range(200, 300), body
                )
                if kind == "application/x-ndjson":
                    self.assertTrue(json.loads(body.splitlines()[-1])["ok"], body)
                self.remember(operation, body)
        fixture.until("the last sample has stopped r1", lambda: not self.r1.is_alive())
