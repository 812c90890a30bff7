"""The guide to history lists every event, and events outlive registrars."""

import pathlib
import re
import shutil
import unittest

from fixtures import api, fixture, hosts, update_fixture as uf


def events(registrar, number):
    """The events of a number as "ported 1510>5678 pin"."""
    return [
        " ".join(
            filter(
                None,
                (
                    one["type"],
                    "{}>{}".format(one.get("from", ""), one["to"]).strip(">"),
                    one.get("proof"),
                ),
            )
        )
        for one in api.operator(registrar).get(f"/v1/events?number={number}")["items"]
    ]


class Page(unittest.TestCase):
    def test_every_event(self):
        """The page has each event of the source's table, with its fields."""
        top = pathlib.Path(fixture.Options.top)
        rows = re.findall(
            r'EVENT\(\w+, "(.*?)", (?:NULL|"(\w+)"), ([^,]*)',
            (top / "src/model/event.def").read_text(),
        )
        self.assertGreater(len(rows), 11)
        for event, detail, shown in rows:
            fields = [*re.findall("from|to", shown.lower()), *detail.split()]
            self.assertRegex(
                (top / "doc/reference/events.md").read_text(),
                rf"\| .*`{event}`.*\|" + "".join(f".*`{field}`" for field in fields),
            )


@fixture.slow
class Cluster(unittest.TestCase):
    def test_events_outlive_registrars(self):
        """A new registrar has the same history, including slots from before its join. So does one
        that was killed."""
        cluster = hosts.Network(1)
        self.addCleanup(cluster.close)
        first = cluster.members[0]
        key = uf.authority(first)
        number = "12015920017"
        first.ctl("pool", "open", "+1201592", "--digits", "11")
        for ocn in ("1510", "5678", "1510"):
            made = uf.message(key)
            made.add(".".join(reversed(number)), 300, "TXT", f"ocn={ocn}")
            self.assertEqual(uf.send(first.address, made, "tcp").rcode, "NOERROR")
        expected = ["allocated 1510", "ported 1510>5678 authority", "ported 5678>1510 authority"]
        self.assertEqual(events(first, number), expected)
        new = cluster.add(2)
        self.assertEqual(events(new, number), expected)
        new.kill()
        new.start()
        new.ctl("wait")
        self.assertEqual(events(new, number), expected)
        # the snapshot alone has them, too
        first.kill()
        new.kill()
        shutil.rmtree(f"{new.state}/store")
        new.launch()
        fixture.until("it answers", lambda: new.ctl("history", number, expect=None).returncode == 0)
        self.assertEqual(events(new, number), expected)
