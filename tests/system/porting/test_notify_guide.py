"""The steps of doc/guides/notices.md, with a real Postfix and a real Kannel. Only paths, addresses
and credentials are changed. The test does what a block asks of systemd after the block has run."""

import os
import pathlib
import re
import shlex
import socketserver
import struct
import threading

from documents import test_operations
from fixtures import fixture, kannel_fixture, postfix_fixture, sms_services
from http_api.test_events import Events

SOURCE = f"{fixture.Options.top}/src/e164-notify"
MACHINE = """set -eu
systemctl() { echo "$*" >>asked; }
"""
SENDER, MOBILE = "+12015550100", "+12015550142"


class Operator(socketserver.StreamRequestHandler):
    """A mobile operator's SMS center, which speaks just enough of SMPP 3.4."""

    SUBMIT_SM, BIND_TRANSCEIVER, RESPONSE = 4, 9, 1 << 31
    GSM_TO_ASCII = bytes.maketrans(b"\x00\x02\x11", b"@$_")

    def handle(self):
        while head := self.rfile.read(16):
            length, command, _, sequence = struct.unpack("!4I", head)
            body = self.rfile.read(length - 16)
            if command == self.SUBMIT_SM:
                self.submit(body)
            answer = b"1\0" if command in (self.SUBMIT_SM, self.BIND_TRANSCEIVER) else b""
            head = struct.pack("!4I", 16 + len(answer), command | self.RESPONSE, 0, sequence)
            self.wfile.write(head + answer)

    def submit(self, body):
        # Both numbers must be of the type "international", and the text in the default alphabet.
        sender, recipient, esm_class, length, rest = re.fullmatch(
            rb"(?s)\0\x01\x01(\d+)\0\x01\x01(\d+)\0(.)..\0\0..\0.(.)(.*)", body
        ).groups()
        data = rest[: length[0]]
        start = data[0] + 1 if esm_class[0] & 0x40 else 0
        self.server.telephone.receive(
            f"+{sender.decode()}",
            f"+{recipient.decode()}",
            data[:start],
            data[start:].translate(self.GSM_TO_ASCII).decode(),
        )


@fixture.slow
class Guide(Events):
    def setUp(self):
        self.root = pathlib.Path(fixture.scratch())
        for name in "etc/e164d", "etc/default", "etc/kannel", "var/log/kannel":
            (self.root / name).mkdir(parents=True)
        self.since, self.number = self.slot(), f"+1201593{next(self.count):04}"
        self.provider = postfix_fixture.Postfix(self).start()
        self.postfix = postfix_fixture.Postfix(
            self, virtual_mailbox_domains="", default_transport=None
        )
        self.changes = {
            r"(?m)^.*apt-get install .*": "",
            r" -o (kannel|e164d)": "",
            r"/etc/|/var/": rf"{self.root}\g<0>",
            r"/usr/share/e164d": SOURCE,
            r"(?m)^postconf": f"{self.postfix.postconf} -c {self.postfix.config}",
            r"(?m)^e164ctl": f"{fixture.program('e164ctl')} --config {self.registrar.config}",
            r"\[mail.example.net\]:25": f"[{fixture.LOOPBACK}]:{self.provider.port}",
            r"--smtp localhost": f"--smtp {self.postfix.address}",
            r":9164": f":{fixture.free_port()}",
            r"\+12015550199": self.number,
        }
        asked = self.follow("Send e-mail")
        self.assertEqual(asked, ["restart postfix", "daemon-reload", "enable --now e164-notify"])
        self.postfix.start()

    def follow(self, heading):
        """Run the blocks of a section, and return what they ask of systemctl."""
        page = pathlib.Path(fixture.Options.top, "doc/guides/notices.md").read_text()
        (section,) = (one for one in re.split(r"\n##+ ", page) if one.startswith(f"{heading}\n"))
        script = "".join(block for _, block in test_operations.BLOCK.findall(section))
        for old, new in self.changes.items():
            script = re.sub(old, new, script)
        self.assertNotRegex(script, r"(mail|smpp)\.example")
        (self.root / "asked").write_text("")
        fixture.run(["sh", "-c", MACHINE + script], cwd=self.root)
        return (self.root / "asked").read_text().splitlines()

    def notify(self, *more):
        """Run the command of the unit's drop-ins, until it has sent everything."""
        drop_ins = sorted(self.root.glob("etc/systemd/system/e164-notify.service.d/*.conf"))
        unit = "".join(path.read_text() for path in drop_ins).replace("\\\n", " ")
        environment = dict(
            word.split("=", 1)
            for line in re.findall(r"(?m)^Environment=(.*)", unit)
            for word in shlex.split(line)
        )
        (command,) = re.findall(r"(?m)^ExecStart=(.+)", unit)
        command = re.sub(r"\$(\w+)", lambda found: environment.get(found[1], ""), command)
        fixture.run(
            [
                *command.split(),
                *("--socket", f"{self.registrar.directory}/control.sock", "--state", self.root),
                *("--since", str(self.since), "--once", *more),
            ],
            env={**os.environ, "PATH": f"{SOURCE}:{os.environ['PATH']}"},
        )

    def follow_for_sms(self, heading):
        asked = self.follow(heading)
        self.assertEqual(asked[-2:], ["daemon-reload", "restart e164-notify"])
        self.assertEqual((self.root / "etc/e164d/sms.login").stat().st_mode & 0o077, 0)
        self.follow("Try it")
        return asked[:-2]

    def test_mail_reaches_the_provider_through_postfix(self):
        self.follow("Try it")
        self.order([self.number])
        self.notify()
        mail = self.provider.await_mail(2)
        self.assertEqual({one["Delivered-To"] for one in mail}, {"you@example.net"})
        self.assertIn(f"New PIN for your number {self.number}", [one["Subject"] for one in mail])
        self.assertIn(
            "https://registry.example.net/#/cancel/", "".join(one.get_content() for one in mail)
        )
        self.assertIn("from r1.example.net", mail[0]["Received"])

    def test_sms_reach_the_operator_through_kannel(self):
        operator = socketserver.ThreadingTCPServer((fixture.LOOPBACK, 0), Operator)
        operator.daemon_threads, operator.telephone = True, kannel_fixture.Telephone()
        threading.Thread(target=operator.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(operator.server_close)
        self.addCleanup(operator.shutdown)
        ports = {old: fixture.free_port() for old in (13000, 13001, 13013)}
        for old, new in {**ports, 2775: operator.server_address[1]}.items():
            self.changes[rf"(?<=[ :]){old}\b"] = str(new)
        self.changes["smpp.example.net"] = fixture.LOOPBACK
        self.assertEqual(self.follow_for_sms("Kannel"), ["stop kannel", "start kannel"])

        # Debian's init script starts smsbox only if it is told to, and wapbox would not start.
        self.assertEqual((self.root / "etc/default/kannel").read_text(), "START_SMSBOX=1\n")
        configuration = self.root / "etc/kannel/kannel.conf"
        kannel_fixture.start_box(self, "bearerbox", configuration, ports[13001])
        kannel_fixture.start_box(self, "smsbox", configuration, ports[13013])
        self.order([self.number])
        self.notify()
        texts = operator.telephone.texts
        fixture.until("both messages", lambda: len(texts) == 2)
        self.assertEqual({text[:2] for text in texts}, {(SENDER, MOBILE)})
        mail = "".join(one.get_content() for one in self.provider.await_mail(2))
        token = re.search(r"/#/cancel/(\S+)", mail)[1]
        self.assertRegex(str(texts), rf"https://registry.example.net/#/cancel/\S{{{len(token)}}}")
        for log in self.root.glob("var/log/kannel/*"):
            self.assertNotIn(b"/cancel/", log.read_bytes())

    def test_sms_reach_twilio_and_vonage(self):
        for service, placeholder in (
            (sms_services.Twilio(self), "ACCOUNT_SID:AUTH_TOKEN"),
            (sms_services.Vonage(self), "API_KEY:API_SECRET"),
        ):
            self.changes[placeholder] = service.LOGIN
            self.changes[r"\+12015550199"] = number = f"+1201593{next(self.count):04}"
            self.follow_for_sms(type(service).__name__)
            self.notify("--sms-url", service.url)
            ((sender, recipient, text),) = service.texts
            self.assertEqual((sender, recipient), (SENDER, MOBILE))
            self.assertRegex(text, f"PIN.*{re.escape(number)}")
