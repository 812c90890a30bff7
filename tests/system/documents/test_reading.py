"""What everybody reads: the commands of three pages as they stand there,
who sees which events, and that events outlive registrars."""

import os
import pathlib
import re
import shutil
import unittest

from fixtures import api, fixture, hosts, update_fixture as uf

PAGES = ("reading", "history", "subscribers")


def plain(text):
    """Without slots and times, which differ from run to run."""
    text = re.sub(r"(slot[= ])\d+", r"\1S", text)
    text = re.sub(r"action [0-9a-f]{24}", "action A", text)
    return re.sub(r"\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:[\d.]+Z)?", "T", text)


def events(registrar, number):
    """The events of a number as "ported 1510>5678 pin"."""
    return [" ".join(filter(None, (
        one["type"], "{}>{}".format(one.get("from", ""), one["to"]).strip(">"),
        one.get("proof")))) for one in api.operator(registrar).get(
            f"/v1/events?number={number}")["items"]]


class Page(unittest.TestCase):
    def test_every_event(self):
        """The page has each event of the source's table, with its fields."""
        top = pathlib.Path(fixture.Options.top)
        rows = re.findall(r'EVENT\(\w+, "(.*?)", (?:NULL|"(\w+)"), ([^,]*)',
                          (top / "src/model/event.def").read_text())
        self.assertGreater(len(rows), 11)
        for event, detail, shown in rows:
            fields = [*re.findall("from|to", shown.lower()), *detail.split()]
            self.assertRegex(
                (top / "doc/guides/history.md").read_text(), rf"\| .*`{event}`.*\|" +
                "".join(f".*`{field}`" for field in fields))

    def test_every_command(self):
        """Each command prints what the page says. '...' stands for any lines."""
        registrar = fixture.Registrar()
        registrar.init("--country", "US", "--ns", "ns1=127.0.0.1")
        registrar.start()
        registrar.hurry_hasher()
        registrar.ctl("pool", "open", "+1201592", "--digits", "11")
        for name, *role in (("admin.1510", "carrier", "--ocn", "1510"),
                            ("secondary", "transfer")):
            with open(f"{registrar.directory}/{name}.key", "w") as out:
                out.write(registrar.ctl("key", "add", name, "--role",
                                        *role).stdout)
        doc = pathlib.Path(fixture.Options.top, "doc/guides")
        blocks = [block for page in PAGES
                  for block in re.findall(r"^```console\n(.*?)^```",
                                          (doc / f"{page}.md").read_text(),
                                          re.S | re.M)]
        self.assertGreater(len(blocks), 1)
        path = f"{os.path.dirname(fixture.program('e164ctl'))}:{os.environ['PATH']}"
        for block in blocks:
            for step in re.split(r"^\$ ", block, flags=re.M)[1:]:
                command, expected = step.split("\n", 1)
                with self.subTest(command=command):
                    done = fixture.run(
                        ["sh", "-ec", re.sub("5300|8164", lambda found: str(
                            registrar.port if found[0] == "5300" else
                            registrar.http_port), command)],
                        cwd=registrar.directory,
                        env={**os.environ, "PATH": path})
                    pattern = re.escape(plain(expected)).replace(
                        re.escape("...\n"), "(?:.*\n)*")
                    self.assertRegex(plain(done.stdout), f"^{pattern}$")
        registrar.stop()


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
            self.assertEqual(uf.send(first.address, made, "tcp").rcode,
                             "NOERROR")
        expected = ["allocated 1510", "ported 1510>5678 authority",
                    "ported 5678>1510 authority"]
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
        fixture.until("it answers", lambda: new.ctl(
            "history", number, expect=None).returncode == 0)
        self.assertEqual(events(new, number), expected)
