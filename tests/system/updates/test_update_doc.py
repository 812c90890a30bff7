"""The lines of doc/reference/update.md, run as they stand there."""

import os
import re
import shutil
import unittest

from fixtures import fixture, update_fixture

ATTEMPTS = 5  # SERVFAIL says: ask again; a busy machine hashes PINs slowly


@fixture.slow
class Lines(unittest.TestCase):
    def test_every_block(self):
        """Each block of lines gets the answer that it is marked with."""
        registrar = fixture.Registrar()
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        files = {"authority": f"{registrar.state}/authority.key"}
        for ocn in ("1510", "5678"):
            files[ocn] = f"{registrar.directory}/admin.{ocn}.key"
            with open(files[ocn], "w") as out:
                out.write(
                    registrar.ctl(
                        "key", "add", f"admin.{ocn}", "--role", "carrier", "--ocn", ocn
                    ).stdout
                )
        with open(os.path.join(fixture.Options.top, "doc/reference/update.md")) as page:
            page_text = page.read()
        blocks = re.findall(r"^```nsupdate\n; (\w+): (\w+)\n(.*?)^```", page_text, re.S | re.M)
        self.assertEqual(len(blocks), page_text.count("```nsupdate"))
        for who, rcode, lines in blocks:
            with self.subTest(lines=lines):
                for _ in range(ATTEMPTS):
                    done = update_fixture.nsupdate(registrar, lines.splitlines(), files[who])
                    got = update_fixture.rcode_of(done)
                    if got != "SERVFAIL":
                        break
                self.assertEqual(got, rcode, done.stdout + done.stderr)
        self.run_commands(registrar, page_text)
        registrar.stop()

    def run_commands(self, registrar, page):
        """What is typed into a shell, on the state that the lines left; with
        the port that is free here."""
        script = "".join(re.findall(r"^```sh\n(.*?)^```", page, re.S | re.M))
        shutil.copy(f"{registrar.state}/authority.key", registrar.directory)
        done = fixture.run(
            ["sh", "-e"], cwd=registrar.directory, input=script.replace("5300", str(registrar.port))
        )
        self.assertEqual(done.stderr, "")
        # The comments show lines of the output, in its sequence.
        printed = (" ".join(line.split()) for line in done.stdout.splitlines())
        for shown in re.findall(r"(?m)^# (.*)", script):
            pattern = re.escape(shown).replace(r"\.\.\.", ".*")
            self.assertTrue(any(re.fullmatch(pattern, line) for line in printed), (shown, done))
        # An inbox that cannot be read must not look empty.
        registrar.ctl("key", "revoke", "admin.1510")
        functions = re.findall(r"(?ms)^(?:ask|inbox)\(\) \{$.*?^\}\n", script)
        script = "".join(functions).replace("5300", str(registrar.port)) + "inbox 1510"
        done = fixture.run(["sh"], cwd=registrar.directory, input=script, expect=1)
        self.assertIn("cannot read open._port.1510._ocn", done.stderr)
