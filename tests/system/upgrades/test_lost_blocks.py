"""Finalizing cluster version 2 starts the timers of the blocks that were lost before."""

import json
import pathlib
import unittest

from fixtures import fixture, frozen

DAY = 86400


@fixture.slow
class LostBlocks(unittest.TestCase):
    def test_an_unused_entry_of_version_1_ends_90_days_after_finalizing(self):
        folder = pathlib.Path(frozen.RELEASES, "1.2")
        registrar = frozen.Registrar(json.loads((folder / "facts.json").read_text())["time"])
        self.addCleanup(registrar.unpack(folder).start().stop)

        def ctl(words):
            return registrar.ctl(*words.split()).stdout

        def prefixes():
            rows = fixture.csv_rows(ctl("routes +3120 --format csv").splitlines())
            return [row["route_prefix"] for row in rows]

        def skip(days):
            registrar.stop()  # the leader reads only the timers that have reached the disk
            registrar.set_clock(registrar.now() + days * DAY)
            registrar.start()
            ctl("wait")
            ctl("clock accept")

        def latest_slot():
            return registrar.status()["slot_applied"]

        ctl("wait")
        ctl("carrier add OLD")
        ctl("carrier add NEW")
        ctl("allocate +3120710* +3120711* --ocn OLD --digits 11 route=sip:old@old.test")
        ctl("transfer +3120710* --from OLD --to NEW")
        before = latest_slot()
        ctl("upgrade --finalize")
        fixture.until("the leader starts the timers", lambda: latest_slot() >= before + 2)
        self.assertEqual(prefixes(), ["+3120710*", "+3120711*"])
        skip(91)
        fixture.until("the unused entry is gone", lambda: prefixes() == ["+3120711*"])
