"""contrib/sip: calls through Kamailio follow the registry. SIPp plays the
caller and two carriers, in the network namespace of test_enum.py."""

import os
import re
import unittest

import bed
import test_enum

SIP = os.path.join(bed.Options.top, "contrib", "sip")
NUMBER = "+12015550123"
CARRIERS = {"1510": "127.0.0.2", "5678": "127.0.0.3"}

# A whole call. Unlike SIPp's own caller, it follows Record-Route.
REQUEST = """<send{retrans}><![CDATA[
{method} {uri} SIP/2.0
Via: SIP/2.0/UDP [local_ip]:[local_port];branch=[branch]
From: <sip:caller@[local_ip]>;tag=[pid]
To: <sip:[service]@[remote_ip]>[peer_tag_param]
Call-ID: [call_id]
CSeq: {cseq} {method}
Contact: <sip:caller@[local_ip]:[local_port]>
[routes]
Max-Forwards: 70
Content-Length: 0

]]></send>"""
AGAIN = ' retrans="500"'
CALLER = (
    REQUEST.format(method="INVITE", uri="sip:[service]@[remote_ip]", cseq=1,
                   retrans=AGAIN) +
    '<recv response="100" optional="true"/><recv response="200" rrs="true"/>' +
    REQUEST.format(method="ACK", uri="[next_url]", cseq=1, retrans="") +
    REQUEST.format(method="BYE", uri="[next_url]", cseq=2, retrans=AGAIN) +
    '<recv response="200"/>')
ANSWER = """<send><![CDATA[
SIP/2.0 200 OK
[last_Via:]
[last_Record-Route:]
[last_From:]
[last_To:]{tag}
[last_Call-ID:]
[last_CSeq:]
Contact: <sip:[local_ip]:[local_port]>
Content-Length: 0

]]></send>"""
CALLED = ('<recv request="INVITE"/>' + ANSWER.format(tag=";tag=[pid]") +
          '<recv request="ACK" optional="true"/><recv request="BYE"/>' +
          ANSWER.format(tag=""))
# A portability query. SIPp logs the answer, also if it is another.
QUERY = (REQUEST.format(method="INVITE", uri="sip:[service]@[remote_ip]", cseq=1,
                        retrans=AGAIN) + '<recv response="302"/>')


class Kamailio(unittest.TestCase):
    config = None

    def setUp(self):
        self.registrar = test_enum.Registrar(test_enum.Namespace)
        self.addCleanup(self.registrar.namespace.close)
        self.directory = self.registrar.directory
        self.registrar.init("--ns", "ns1=127.0.0.1")
        self.addCleanup(self.registrar.start().stop)
        self.registrar.ctl("pool", "open", "1201")
        self.serve("127.0.0.1", bed.tool("kamailio"), "-f",
                   f"{SIP}/{self.config}", "-A", 'GATEWAY="127.0.0.2"',
                   "-A", 'CALLERS="127.0.0.0/29"',
                   "-DD", "-E", "-n", "1", "-T", "-m", "32", "-M", "4", "-w",
                   self.directory, "-Y", self.directory)
        for ocn, address in CARRIERS.items():
            self.write(f"{ocn}.key", self.registrar.ctl(
                "key", "add", ocn, "--role", "carrier", "--ocn", ocn).stdout)

    def write(self, name, text):
        path = os.path.join(self.directory, name)
        with open(path, "w", encoding="utf-8") as out:
            out.write(text)
        return path

    def sipp(self, steps, address):
        scenario = self.write(f"{address}.xml", '<?xml version="1.0"?>\n'
                              f"<scenario>{steps}</scenario>")
        return [bed.tool("sipp"), "-sf", scenario, "-i", address, "-p", "5060",
                "-mi", address, "-nostdin", "-trace_msg", "-message_file",
                f"{self.directory}/{address}.sip"]

    def serve(self, address, *command):
        log = f"{self.directory}/{address}.log"
        child = bed.spawn([*self.registrar.namespace.enter, *command], log)
        self.addCleanup(bed.stop, child)
        bed.until(f"a server at {address}", lambda: f"{address}:5060" in
                  self.registrar.inside(bed.tool("ss"), "-uln").stdout,
                  child=child, log=log)

    def by(self, ocn, *words):
        return self.registrar.inside(
            bed.program("e164ctl"), "--server", self.registrar.url, "--key",
            f"{self.directory}/{ocn}.key", *words).stdout.strip()


@bed.slow
class Calls(Kamailio):
    config = "kamailio.cfg"

    def setUp(self):
        super().setUp()
        for address in CARRIERS.values():
            self.serve(address, *self.sipp(CALLED, address))

    def call(self, number, address="127.0.0.4"):
        """The address that answered, or the code of the refusal."""
        done = self.registrar.inside(
            *self.sipp(CALLER, address), "-s", number, "-m", "1", "-timeout",
            str(bed.PATIENCE // 2), "127.0.0.1", expect=None)
        with open(f"{self.directory}/{address}.sip") as text:
            said = text.read()
        if done.returncode != 0:
            return re.findall(r"(?m)^SIP/2.0 ([4-6]\d\d)", said)[0]
        return re.search(r"(?m)^BYE sip:([\d.]+)", said).group(1)

    def test_a_call_follows_the_port(self):
        def route(ocn):
            return f"route=sip:{{number}}@{CARRIERS[ocn]}"
        self.assertEqual(self.call(NUMBER), "404")
        self.by("1510", "allocate", "1201555*", route("1510"))
        self.by("1510", "set", NUMBER, "cnam=BOB")
        self.assertEqual(self.call(NUMBER), CARRIERS["1510"])
        code = self.by("1510", "port-code", NUMBER, "--for", "5678")
        self.by("5678", "port", NUMBER, "--code", code, route("5678"))
        self.assertEqual(self.call(NUMBER), CARRIERS["5678"])
        self.assertEqual(self.call("+12015550124"), CARRIERS["1510"])
        with open(f"{self.directory}/{CARRIERS['5678']}.sip") as text:
            self.assertIn(f"INVITE sip:{NUMBER}@127.0.0.3", text.read())
        self.assertEqual(self.call(NUMBER, "127.0.0.9"), "403")
        self.assertEqual(self.call("5550123"), "484")
        # with only a routing number, the call goes to the gateway
        self.registrar.ctl("port", "+12015550125", "--from", "1510", "--ocn", "5678",
                           "lrn=+12012000000")
        self.assertEqual(self.call("+12015550125"), "127.0.0.2")
        with open(f"{self.directory}/127.0.0.2.sip") as text:
            self.assertIn("INVITE sip:+12015550125;npdi;rn=+12012000000@127.0.0.2;user=phone",
                          text.read())

    def test_the_next_route_is_tried(self):
        """Nobody answers at the first one."""
        self.registrar.ctl("import", self.write("two.zone", "".join(
            f"{test_enum.owner(NUMBER[1:])} 300 {record}\n" for record in (
                'TXT "ocn=1510"',
                'NAPTR 10 10 "u" "E2U+sip" "!^.*$!sip:a@127.0.0.5!" .',
                'NAPTR 10 20 "u" "E2U+sip" "!^.*$!sip:a@127.0.0.3!" .',
                'NAPTR 10 30 "u" "E2U+sip" "!^.*$!sip:a@127.0.0.2!" .'))))
        self.assertEqual(self.call(NUMBER), "127.0.0.3")


@bed.slow
class Redirects(Kamailio):
    config = "redirect.cfg"

    def ask(self, number, address="127.0.0.4"):
        """The Contact of a 302, or the code of the refusal."""
        self.registrar.inside(*self.sipp(QUERY, address), "-s", number, "-m", "1", "-timeout",
                              str(bed.PATIENCE // 2), "127.0.0.1", expect=None)
        with open(f"{self.directory}/{address}.sip") as text:
            answer = text.read().partition("\nSIP/2.0 ")[2]
        return re.search("Contact: (.*)", answer)[1] if answer[:3] == "302" else answer[:3]

    def test_npdi_is_only_given_if_the_registry_answered(self):
        route = "route=sip:{number}@a.example"
        self.by("1510", "allocate", "1201555*", route)
        self.by("1510", "set", NUMBER, "lrn=+12012000000", route)
        self.by("1510", "set", "+12015550124", "lrn=D2701")
        for number, more in ((NUMBER, ";rn=+12012000000"),
                             ("+12015550124", ";rn=D2701;rn-context=+1"),
                             ("+12015550125;rn=+1666", ""), ("+12016660000", "")):
            self.assertEqual(self.ask(number),
                             f"<sip:{number[:12]};npdi{more}@127.0.0.1;user=phone>")
        self.assertEqual(self.ask(NUMBER, "127.0.0.9"), "403")
        self.assertEqual(self.ask("5550123"), "484")
        self.registrar.stop()
        self.assertEqual(self.ask(NUMBER), "503")
