"""The store and the zone cache are caches. If another version wrote them, a registrar rebuilds
them from its own snapshot and journal. It loses nothing, and reports no damage."""

import pathlib
import shutil
import unittest

from fixtures import api, fixture


@fixture.slow
class OtherVersion(unittest.TestCase):
    def setUp(self):
        self.one = fixture.Registrar()
        self.one.init()
        self.addCleanup(self.one.start().kill)
        self.state = pathlib.Path(self.one.state)
        self.one.ctl("pool", "open", "+1201", "--digits", 11)
        self.losing, self.gaining = (
            api.Client(
                self.one,
                self.one.ctl("key", "add", f"k.{ocn}", "--role", "carrier", "--ocn", ocn).stdout,
            )
            for ocn in ("1510", "5678")
        )
        self.transfer_key = pathlib.Path(self.one.directory, "transfer.key")
        self.transfer_key.write_text(self.one.ctl("key", "add", "t", "--role", "transfer").stdout)

    def allocate(self, number):
        return self.losing.ok(
            "POST", "/v1/numbers", {"numbers": [number]}, {"Idempotency-Key": number}
        )

    def work(self, number):
        self.allocate(number)
        self.one.ctl("set", number, "cnam=BOB", "assignee=Bob")
        self.gaining.ok("POST", "/v1/ports", {"numbers": [number]})
        self.one.ctl("set", number, "cnam=EVE")

    def observe(self, number, since):
        """All that is read from the store."""
        self.one.ctl("wait")
        ixfr = fixture.run(
            [
                fixture.tool("dig"),
                f"@{fixture.LOOPBACK}",
                "-p",
                str(self.one.port),
                "-k",
                str(self.transfer_key),
                "+noall",
                "+answer",
                fixture.ZONE,
                f"ixfr={since['serial']}",
            ]
        ).stdout
        self.assertEqual(ixfr.count("SOA"), 4, "incremental")
        return [
            ixfr,
            self.allocate(number),
            self.gaining.get("/v1/events")["items"],
            *(
                self.one.ctl(*command.split()).stdout
                for command in (
                    "export",
                    "history --json",
                    "port list --json",
                    "report --format csv",
                    f"undo {number} --dry-run",
                    f"ported --since {since['slot_applied']}",
                )
            ),
        ]

    def disguise(self, store_format):
        (self.state / "store/FORMAT").write_text(f"e164d store {store_format}\n")
        (self.state / "store/records.db").write_text("another layout")
        (self.state / "store/tables").mkdir()
        (self.state / "store/tables/1.sst").touch()
        (self.state / "image").write_bytes(b"e164img\x63another layout")

    def assert_survives(self, number, end, store_format):
        since = self.one.status()
        self.work(number)
        before = self.observe(number, since)
        end()
        self.disguise(store_format)
        self.one.start()
        self.assertEqual(self.observe(number, since), before)
        self.assertFalse((self.state / "store/tables").exists())
        self.assertIn("no corruption", self.one.ctl("scrub").stdout)
        self.assertIn("e164d_repairs_total 0", api.operator(self.one).get("/metrics"))
        self.assertIn("store-replaced", self.one.log_text())
        self.assertNotRegex(self.one.log_text(), "store-rebuilt|corrupt|cache-ignored")

    def test_from_the_journal_alone(self):
        self.assert_survives("+12015550100", self.one.kill, 99)
        self.assert_survives("+12015550101", self.one.stop, 0)

    def test_in_recover_and_then_from_a_snapshot(self):
        self.work("+12015550100")
        self.one.kill()
        self.disguise(99)
        self.one.ctl("recover", "--as-only-member", input=fixture.ZONE + "\n")
        self.assertIn("EVE", self.one.start().ctl("export").stdout)
        self.assertTrue((self.state / "snapshot").exists())
        self.assert_survives("+12015550101", self.one.kill, 99)

    def test_a_store_that_cannot_be_rebuilt_is_left_to_its_release(self):
        """A restore would lose changes that the store still has."""
        self.one.stop()
        self.one.ctl("recover", "--as-only-member", input=fixture.ZONE + "\n")
        (self.state / "snapshot").write_text("damaged")
        readable = shutil.copytree(self.state / "store", f"{fixture.scratch()}/store")
        self.disguise(99)
        for done in (
            fixture.run([fixture.program("e164d"), "--config", self.one.config], expect=1),
            self.one.ctl("recover", "--as-only-member", input=fixture.ZONE + "\n", expect=1),
        ):
            self.assertIn("first go back to the release", done.stderr)
        self.assertTrue((self.state / "store/tables").exists())

        # With its own store back, this build plays the release that last ran here.
        shutil.rmtree(self.state / "store")
        shutil.move(readable, self.state)
        self.assertRegex(self.one.start().ctl("scrub").stdout, "snapshot.*repaired")
        self.one.stop()
        self.disguise(99)
        self.assertIn("k.1510", self.one.start().ctl("key", "list").stdout)
