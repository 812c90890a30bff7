"""contrib/e164d.lua: what registrars say to each other, read back by tshark
from their recorded traffic and the secrets that SSLKEYLOGFILE asks for."""

import os
import pathlib
import re
import unittest

from fixtures import fixture, namespaces, peer_fixture

PROGRAM = "tests/unit/cluster/test_stream_open"  # registrars in one process
SCRIPT = """
await() { # a datagram that says so is recorded, and all that came before it
    while ! grep -q "$1" "$dir/traffic"; do
        kill -0 $recorder
        echo "$1" >/dev/udp/127.0.0.1/9 || true
        sleep 0.05
    done
}
dir=$4
"$1" link set lo up
"$2" -q -i lo -w "$dir/traffic" 2>"$dir/log" &
recorder=$!
await the-first
SSLKEYLOGFILE="$dir/secrets" "$3"
await the-last
kill $recorder
wait $recorder
"""


@fixture.slow
class Dissector(unittest.TestCase):
    def read(self, directory, *options):
        """What the documented command prints, from the recording."""
        page = pathlib.Path(fixture.Options.top, "doc/internals/peer-protocol.md").read_text()
        words = (
            re.search(r"tshark -i lo (.*)", page)[1].replace("KEYS", f"{directory}/secrets").split()
        )
        done = fixture.run(
            [fixture.tool("tshark"), "-r", directory + "/traffic", *words, *options],
            cwd=fixture.Options.top,
        )
        return done.stdout.splitlines()

    def test_recorded_traffic_is_read(self):
        unshare = namespaces.unshare("--net")
        directory = fixture.scratch()
        program = os.path.join(fixture.Options.builddir, PROGRAM)
        fixture.run(["make", "-C", fixture.Options.builddir, PROGRAM], timeout=600)
        fixture.run(
            [
                *unshare,
                "bash",
                "-eu",
                "-c",
                SCRIPT,
                "bash",
                fixture.tool("ip"),
                fixture.tool("dumpcap"),
                program,
                directory,
            ]
        )
        fields = self.read(directory, "-T", "fields", "-e", "e164d.type", "-e", "e164d.registrar")
        seen = {kind for line in fields for kind in line.split("\t")[0].split(",")}
        # greeting, refusal, join, welcome
        self.assertLessEqual({"1", "2", "33", "51"}, seen)
        registrars = {line.split("\t")[1] for line in fields}
        self.assertIn("1", registrars)
        text = "\n".join(self.read(directory, "-O", "e164d"))
        self.assertIn("Type: GREETING (1)", text)
        self.assertIn(f"Newest cluster version: {peer_fixture.VERSION}", text)
        self.assertRegex(text, r"Version of e164d: \d+\.\d+")
        self.assertNotIn("Lua Error", text)
