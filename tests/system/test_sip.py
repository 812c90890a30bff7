"""contrib/sip: calls through Kamailio follow the registry. SIPp plays the
caller and two carriers, in the network namespace of test_enum.py."""

import os
import re
import unittest
import xml.dom.minidom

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


@bed.slow
class Calls(unittest.TestCase):
    def setUp(self):
        self.registrar = test_enum.Registrar(test_enum.Namespace)
        self.addCleanup(self.registrar.namespace.close)
        self.directory = self.registrar.directory
        self.registrar.init("--ns", "ns1=127.0.0.1")
        self.addCleanup(self.registrar.start().stop)
        self.registrar.ctl("pool", "open", "1201")
        self.serve("127.0.0.1", bed.tool("kamailio"), "-f",
                   f"{SIP}/kamailio.cfg", "-A", 'CALLERS="127.0.0.0/29"',
                   "-DD", "-E", "-n", "1", "-T", "-m", "32", "-M", "4", "-w",
                   self.directory, "-Y", self.directory)
        for ocn, address in CARRIERS.items():
            self.write(f"{ocn}.key", self.registrar.ctl(
                "key", "add", ocn, "--role", "carrier", "--ocn", ocn).stdout)
            self.serve(address, *self.sipp(CALLED, address))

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

    def test_the_next_route_is_tried(self):
        """Nobody answers at the first one."""
        self.registrar.ctl("import", self.write("two.zone", "".join(
            f"{test_enum.owner(NUMBER[1:])} 300 {record}\n" for record in (
                'TXT "ocn=1510"',
                'NAPTR 10 10 "u" "E2U+sip" "!^.*$!sip:a@127.0.0.5!" .',
                'NAPTR 10 20 "u" "E2U+sip" "!^.*$!sip:a@127.0.0.3!" .',
                'NAPTR 10 30 "u" "E2U+sip" "!^.*$!sip:a@127.0.0.2!" .'))))
        self.assertEqual(self.call(NUMBER), "127.0.0.3")


class OtherServers(unittest.TestCase):
    """Asterisk and FreeSWITCH do not run here; their files are only read."""

    def test_the_filters(self):
        """Usual URIs pass, and what a dial string takes for a command does
        not."""
        route = xml.dom.minidom.parse(f"{SIP}/freeswitch-enum.conf.xml")
        (route,) = route.getElementsByTagName("route")
        with open(f"{SIP}/asterisk-extensions.conf") as text:
            allowed = re.search(r"FILTER\((a-z[^,]+),", text.read())[1]
        for pattern in (route.getAttribute("regex"), f"^[{allowed}]+$"):
            for uri in (f"sip:{NUMBER}@a-b.example:5060;user=phone",
                        "sip:a%21b@192.0.2.1", "sip:~a_b*1@example.net"):
                self.assertRegex(uri, pattern)
            for character in ",&|/${}^?'\" \\":
                self.assertNotRegex(f"sip:a{character}b@example.net", pattern)

    def test_the_xml_is_well_formed(self):
        for name in ("freeswitch-enum.conf.xml", "freeswitch-dialplan.xml"):
            xml.dom.minidom.parse(os.path.join(SIP, name))
