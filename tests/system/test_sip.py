"""contrib/sip: calls through Kamailio follow the registry. SIPp plays the
caller, two carriers and a gateway, in the network namespace of test_enum.py."""

import os
import re
import unittest

import bed
import test_enum
import test_operations

SIP = os.path.join(bed.Options.top, "contrib", "sip")
NUMBER = "+12015550123"
CARRIERS = {"1510": "127.0.0.15", "5678": "127.0.0.56"}  # as in doc/migration.md
GATEWAY = "127.0.0.2"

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
    def start_registrar(self):
        self.registrar = test_enum.Registrar(test_enum.Namespace)
        self.namespace, self.directory = self.registrar.namespace, self.registrar.directory
        self.addCleanup(self.namespace.close)
        self.registrar.init("--ns", "ns1=127.0.0.1")
        self.addCleanup(self.registrar.start().stop)
        self.registrar.ctl("pool", "open", "1201")
        for ocn in CARRIERS:
            self.write(f"{ocn}.key", self.registrar.ctl(
                "key", "add", ocn, "--role", "carrier", "--ocn", ocn).stdout)

    def start_kamailio(self, config):
        self.serve("127.0.0.1", bed.tool("kamailio"), "-f", f"{SIP}/{config}",
                   "-A", f'GATEWAY="{GATEWAY}"', "-A", 'CALLERS="127.0.0.0/29"',
                   "-DD", "-E", "-n", "1", "-T", "-m", "32", "-M", "4", "-w",
                   self.directory, "-Y", self.directory)

    def start_proxy(self):
        self.start_kamailio("kamailio.cfg")
        for address in (*CARRIERS.values(), GATEWAY):
            self.serve(address, *self.sipp(CALLED, address))

    def inside(self, *command, **how):
        return bed.run([*self.namespace.enter, *command], **how)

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
        child = bed.spawn([*self.namespace.enter, *command], log)
        self.addCleanup(bed.stop, child)
        bed.until(f"a server at {address}", lambda: f"{address}:5060" in
                  self.inside(bed.tool("ss"), "-uln").stdout,
                  child=child, log=log)

    def by(self, ocn, *words):
        return self.inside(
            bed.program("e164ctl"), "--server", self.registrar.url, "--key",
            f"{self.directory}/{ocn}.key", *words).stdout.strip()

    def call(self, number, address="127.0.0.4"):
        """The address that answered, or the code of the refusal."""
        done = self.inside(
            *self.sipp(CALLER, address), "-s", number, "-m", "1", "-timeout",
            str(bed.PATIENCE // 2), "127.0.0.1", expect=None)
        with open(f"{self.directory}/{address}.sip") as text:
            said = text.read()
        if done.returncode != 0:
            return re.findall(r"(?m)^SIP/2.0 ([4-6]\d\d)", said)[0]
        return re.search(r"(?m)^BYE sip:([\d.]+)", said).group(1)

    def ask(self, number, address="127.0.0.4"):
        """The Contact of a 302, or the code of the refusal."""
        self.inside(*self.sipp(QUERY, address), "-s", number, "-m", "1", "-timeout",
                    str(bed.PATIENCE // 2), "127.0.0.1", expect=None)
        with open(f"{self.directory}/{address}.sip") as text:
            answer = text.read().partition("\nSIP/2.0 ")[2]
        return re.search("Contact: (.*)", answer)[1] if answer[:3] == "302" else answer[:3]

    def reaches_gateway(self, number, parameters=""):
        self.assertEqual(self.call(number), GATEWAY)
        with open(f"{self.directory}/{GATEWAY}.sip") as text:
            self.assertEqual(re.findall(r"(?m)^INVITE (\S+)", text.read())[-1],
                             f"sip:{number}{parameters}@{GATEWAY};user=phone")


@bed.slow
class Calls(Kamailio):
    def setUp(self):
        self.start_registrar()
        self.start_proxy()

    def test_a_call_follows_the_port(self):
        def route(ocn):
            return f"route=sip:{{number}}@{CARRIERS[ocn]}"
        self.by("1510", "allocate", "1201555*", route("1510"))
        self.by("1510", "set", NUMBER, "cnam=BOB")
        self.assertEqual(self.call(NUMBER), CARRIERS["1510"])
        code = self.by("1510", "port-code", NUMBER, "--for", "5678")
        self.by("5678", "port", NUMBER, "--code", code, route("5678"))
        self.assertEqual(self.call(NUMBER), CARRIERS["5678"])
        self.assertEqual(self.call("+12015550124"), CARRIERS["1510"])
        with open(f"{self.directory}/{CARRIERS['5678']}.sip") as text:
            self.assertIn(f"INVITE sip:{NUMBER}@{CARRIERS['5678']}", text.read())
        self.assertEqual(self.call(NUMBER, "127.0.0.9"), "403")
        self.assertEqual(self.call("5550123"), "484")

    def test_without_a_route_the_gateway_gets_the_call(self):
        """It has npdi only if the registry answered with a routing number."""
        self.by("1510", "allocate", "1201555*")
        self.reaches_gateway(NUMBER)
        self.registrar.ctl("port", NUMBER, "--from", "1510", "--ocn", "5678",
                           "lrn=+12012000000")
        self.reaches_gateway(NUMBER, ";npdi;rn=+12012000000")
        self.registrar.stop()
        self.reaches_gateway(NUMBER)

    def test_the_routing_number_is_tried_after_the_route(self):
        self.by("1510", "allocate", "1201555*", f"route=sip:a@{CARRIERS['1510']}")
        self.by("1510", "set", NUMBER, "lrn=+12015550000")
        self.assertEqual(self.call(NUMBER), CARRIERS["1510"])
        self.by("1510", "set", NUMBER, "route=sip:nobody@127.0.0.5")
        self.reaches_gateway(NUMBER, ";npdi;rn=+12015550000")

    def test_the_next_route_is_tried(self):
        """Nobody answers at the first one."""
        self.registrar.ctl("import", self.write("two.zone", "".join(
            f"{test_enum.owner(NUMBER[1:])} 300 {record}\n" for record in (
                'TXT "ocn=1510"',
                'NAPTR 10 10 "u" "E2U+sip" "!^.*$!sip:a@127.0.0.5!" .',
                'NAPTR 10 20 "u" "E2U+sip" "!^.*$!sip:a@127.0.0.56!" .',
                'NAPTR 10 30 "u" "E2U+sip" "!^.*$!sip:a@127.0.0.2!" .'))))
        self.assertEqual(self.call(NUMBER), "127.0.0.56")


@bed.slow
class Redirects(Kamailio):
    def setUp(self):
        self.start_registrar()
        self.start_kamailio("redirect.cfg")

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


@bed.slow
class AfterMigration(Kamailio):
    """The registry has had nothing but the commands of doc/migration.md."""

    def setUp(self):
        self.directory = bed.scratch()
        self.namespace = test_enum.Namespace(self.directory)
        self.addCleanup(self.namespace.close)
        test_operations.follow(self, "migration", namespace=self.namespace)

    def test_calls_reach_the_holder(self):
        self.start_proxy()
        for kind, number, ocn in (
                ("not ported", "+12045550100", "1510"),
                ("in a block of a later plan", "+12045570100", "5678"),
                ("in the list of ports", "+12045550123", "5678"),
                ("in the list of ports", "+12045560199", "1510"),
                ("ported after the switch", "+12045550125", "5678")):
            self.assertEqual(self.call(number), CARRIERS[ocn], kind)

    def test_only_ported_numbers_have_a_routing_number(self):
        self.start_kamailio("redirect.cfg")
        for number, more in (("+12045550100", ""), ("+12045550123", ";rn=+12045560000"),
                             ("+12045550125", ";rn=+12045560000")):
            self.assertEqual(self.ask(number),
                             f"<sip:{number};npdi{more}@127.0.0.1;user=phone>")
