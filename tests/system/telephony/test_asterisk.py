"""doc/guides/asterisk.md: a real Asterisk, set up by the page's commands, routes calls
by the registry and works with the signer and the verifier. It runs in a chroot
of Debian unstable, because Debian 12 and 13 have no Asterisk."""

import pathlib
import re
import shutil
import unittest
import uuid

from fixtures import debian_fixture, fixture
from telephony import test_caller_id, test_sip
from telephony.test_caller_id import (
    CALLEE,
    FAILED,
    NEIGHBOR,
    PAI,
    PASSED,
    PHONE,
    SWITCH,
    UNCHECKED,
    VERIFIER,
)
from telephony.test_sip import CARRIERS, GATEWAY, NUMBER, PREMIUM

PAGE = pathlib.Path(fixture.Options.top, "doc/guides/asterisk.md")
DESK, FIRST, BACKUP, WEB = "127.0.0.21", "127.0.0.31", "127.0.0.32", "127.0.0.66"
# What the page expects its reader to have.
OWN_SETTINGS = f"""
[udp]
type=transport
bind={SWITCH}
[desk]
type=endpoint
context=phones
allow=ulaw
aors=desk
[desk]
type=aor
contact=sip:{DESK}
[desk]
type=identify
endpoint=desk
match={DESK}
"""
OWN_VERIFICATION = f"""
[verification]
ca_file=/etc/asterisk/stir.pem
cert_cache_dir=/tmp
max_iat_age={fixture.PATIENCE}
max_date_header_age={fixture.PATIENCE}
x5u_permit={WEB}
[strict]
type=profile
endpoint_behavior=verify
failure_action=reject_request
"""


@fixture.slow
@fixture.group("debian")
class Asterisk(test_caller_id.Carriers):
    @classmethod
    def setUpClass(cls):
        try:
            cls.chroot = debian_fixture.Chroot(
                debian_fixture.bootstrap("unstable", "asterisk", "ca-certificates")
            )
        except fixture.Failure as failure:
            raise unittest.SkipTest(
                "cannot install Asterisk from Debian unstable: " + str(failure)[-300:]
            )
        cls.root = pathlib.Path(cls.chroot.root)
        shutil.copytree(test_sip.SIP, cls.root / "usr/share/doc/e164d/examples/sip")
        cls.chroot.sh(
            "cp -a /etc/asterisk /etc/asterisk.stock; "
            "echo nameserver 127.0.0.1 >/etc/resolv.conf"
        )

    def setUp(self):
        super().setUp()
        self.chroot.sh("rm -r /etc/asterisk; cp -a /etc/asterisk.stock /etc/asterisk")
        self.append("asterisk/pjsip.conf", OWN_SETTINGS)
        for commands in re.findall(r"(?s)```sh\n(.*?)```", PAGE.read_text()):
            self.chroot.sh(commands)
        self.chroot.sh(
            f"sed -i 's,http://127.0.0.1:8164,{self.registrar.url},; "
            f"s/192.0.2.20/{GATEWAY}/; s/192.0.2.30/{VERIFIER}/' /etc/asterisk/e164/*"
        )
        self.desk, self.gateway = self.party(DESK), self.party(GATEWAY)

    def party(self, address, server=SWITCH):
        return test_sip.Party(self, address, server)

    def append(self, name, text):
        with open(self.root / "etc" / name, "a", encoding="utf-8") as out:
            out.write(text)

    def start_asterisk(self):
        self.log = self.files / "asterisk.log"
        child = fixture.spawn(
            [*self.namespace.enter, *self.chroot.enter, "asterisk", "-fnv"],
            self.log,
            env=debian_fixture.ENVIRONMENT,
        )
        self.addCleanup(fixture.stop, child)
        fixture.until(
            "Asterisk", lambda: "Asterisk Ready" in self.log.read_text(), child=child, log=self.log
        )

    def invite(self, party, number, sender=f"<sip:{NUMBER}@a.example>", *fields):
        call, uri = uuid.uuid4().hex, f"sip:{number}@{party.server}"
        party.send(
            f"INVITE {uri} SIP/2.0",
            f"Via: SIP/2.0/UDP {party.address};branch=z9hG4bK{call}",
            f"From: {sender};tag={call}",
            f"To: <{uri}>",
            f"Call-ID: {call}",
            "CSeq: 1 INVITE",
            f"Contact: <sip:{party.address}>",
            "Max-Forwards: 70",
            *fields,
        )

    def dial(self, routes, *attempts, result=486):
        """Each attempt is the party that is called, the user part, and its answer."""
        self.route(*routes)
        self.invite(self.desk, NUMBER)
        for party, user, *answer in attempts:
            request = party.receive()
            self.assertEqual(request.split()[1], f"sip:{user}@{party.address}")
            party.answer(request, *answer)
        while (status := self.desk.status()) < 200:
            continue
        self.assertEqual(status, result)

    def shown(self, party, *fields):
        """Call the desk. Return the caller that it shows, and VERSTAT."""
        before = len(self.log.read_text())
        self.invite(party, CALLEE, *fields)
        request = self.desk.receive()
        self.desk.answer(request, 486)
        self.assertEqual(party.status(), 486)
        logged = fixture.until(
            "the log line",
            lambda: re.search(r"call from .*: (.*)\n", self.log.read_text()[before:]),
        )
        return re.search(r"(?m)^From: (.*)@", request)[1].replace("<sip:", ""), logged[1]

    def test_calls_follow_the_routes_and_dial_no_other_number(self):
        self.start_asterisk()
        self.serve(
            CARRIERS["1510"],
            fixture.tool("sipp"),
            "-sn",
            "uas",
            "-i",
            CARRIERS["1510"],
            "-p",
            "5060",
            "-nostdin",
        )
        self.by("1510", "set", NUMBER, f"route=sip:{{number}}@{CARRIERS['1510']}")
        self.inside(
            fixture.tool("sipp"),
            "-sn",
            "uac",
            "-i",
            DESK,
            "-p",
            "5062",
            "-s",
            NUMBER,
            "-m",
            "1",
            "-nostdin",
            SWITCH,
        )

        first, backup, gateway = self.party(FIRST), self.party(BACKUP), self.gateway
        both = f"sip:{NUMBER[1:]}@{FIRST}", f"sip:alice@{BACKUP}"
        self.dial(both, (first, NUMBER[1:], 486))
        self.dial(both, (first, NUMBER[1:], 503), (backup, "alice", 503), (gateway, NUMBER, 486))
        self.dial(["sip:silent@127.0.0.99", both[1]], (backup, "alice", 486))
        self.dial([], (gateway, NUMBER, 486))

        for user in PREMIUM, f"{NUMBER};rn={PREMIUM}":
            self.dial([f"sip:{user}@{GATEWAY}"], (gateway, NUMBER, 486))
        for route in (
            f"sip:a*b@{FIRST}",
            f"sip:{NUMBER}@{FIRST};Rn={PREMIUM[1:]}",
            f"sip:{PREMIUM[-2:]}@{FIRST};Phone-Context={PREMIUM[1:-2]}",
        ):
            self.dial([route, both[1]], (backup, "alice", 486))
        self.dial(both, (first, NUMBER[1:], 302, f"sip:{PREMIUM}@{GATEWAY}"), result=603)

        for party in self.desk, gateway:
            self.invite(party, f"{NUMBER})%3A0(")
            while (status := party.status()) < 200:
                continue
            self.assertEqual(status, 484)

        self.registrar.stop()
        self.invite(self.desk, NUMBER)
        self.assertEqual(gateway.receive().split()[1], f"sip:{NUMBER}@{GATEWAY}")

    def test_the_verifier_adds_its_result_and_changes_no_caller(self):
        self.by("1510", "set", NUMBER, "cnam=MÜLLER, JO")
        self.start_verifier()
        self.start_asterisk()
        carrier, forged = self.party(PHONE, VERIFIER), f"X-Verstat: {PASSED};tn={NUMBER}"
        sender, named = f'"Al" <sip:{NUMBER}@a.example>', f'"MÜLLER, JO" {NUMBER}'
        for caller, verstat, *fields in (
            (named, PASSED, sender, self.identity()),
            (named, FAILED, sender, self.identity("5678")),
            (named, UNCHECKED, sender, forged),
            (f'"Al" {NEIGHBOR}', UNCHECKED, f'"Al" <sip:{NEIGHBOR}@a.example>'),
            ('"Al" 201-555-0124', UNCHECKED, '"Al" <sip:201-555-0124@a.example>'),
            (
                f'"Bo" {NEIGHBOR}',
                UNCHECKED,
                "<sip:trunk@a.example>",
                f'{PAI}: "Bo" <sip:{NEIGHBOR}@a.example>',
            ),
            (
                f'"Bo" {NEIGHBOR}',
                UNCHECKED,
                "<sip:trunk@a.example>",
                f'Remote-Party-ID: "Bo" <sip:{NEIGHBOR}@a.example>',
            ),
            (
                '"Anonymous" anonymous',
                PASSED,
                "<sip:anonymous@anonymous.invalid>",
                f"{PAI}: {sender}",
                "Privacy: id",
                self.identity(),
            ),
        ):
            with self.subTest(fields):
                self.assertEqual(self.shown(self.gateway, *fields), (caller, UNCHECKED))
                self.assertEqual(self.shown(carrier, *fields), (caller, verstat))

        impostor = self.party(FIRST)
        self.invite(impostor, CALLEE, "<sip:e164-verifier@a.example>", forged)
        self.assertEqual(impostor.status(), 401)
        self.registrar.stop()
        self.assertEqual(self.shown(self.gateway, sender), (f'"Al" {NUMBER}', UNCHECKED))

    def test_calls_ring_through_a_secondary_while_the_registry_is_down(self):
        carrier = self.party(CARRIERS["1510"])
        self.add_secondary()
        self.by("1510", "set", NUMBER, "cnam=JO", f"route=sip:{{number}}@{carrier.address}")
        self.wait_for_route("1510")
        self.registrar.stop()
        self.chroot.sh(f"sed -i s,{self.registrar.url},{self.secondary.url}, /etc/asterisk/e164/*")
        self.start_verifier(server=self.secondary)
        self.start_asterisk()

        self.invite(self.desk, NUMBER)
        request = carrier.receive()
        self.assertEqual(request.split()[1], f"sip:{NUMBER}@{carrier.address}")
        carrier.answer(request, 180)
        while (status := self.desk.status()) == 100:
            continue
        self.assertEqual(status, 180)
        carrier.answer(request, 486)
        self.assertEqual(self.desk.status(), 486)

        fields = f'"Al" <sip:{NUMBER}@a.example>', self.identity()
        self.assertEqual(
            self.shown(self.party(PHONE, VERIFIER), *fields), (f'"JO" {NUMBER}', PASSED)
        )

    def test_its_own_verification_accepts_our_signature(self):
        openssl, log = fixture.tool("openssl"), self.files / "web.log"
        fixture.run(
            [
                openssl,
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-subj",
                "/CN=web",
                "-addext",
                f"subjectAltName=IP:{WEB}",
                "-keyout",
                "web.key",
                "-out",
                "web.pem",
            ],
            cwd=self.files,
        )
        web = fixture.spawn(
            [
                *self.namespace.enter,
                "env",
                "-C",
                self.files,
                openssl,
                "s_server",
                "-WWW",
                "-accept",
                f"{WEB}:443",
                "-cert",
                "web.pem",
                "-key",
                "web.key",
            ],
            log,
        )
        self.addCleanup(fixture.stop, web)
        fixture.until("the web server", lambda: "ACCEPT" in log.read_text(), child=web, log=log)
        self.append("ssl/certs/ca-certificates.crt", (self.files / "web.pem").read_text())
        self.append("asterisk/stir.pem", (self.files / "1510/stir.pem").read_text())
        self.append("asterisk/stir_shaken.conf", OWN_VERIFICATION)
        self.append(
            "asterisk/pjsip.conf", "[e164-verifier](+type=endpoint)\nstir_shaken_profile=strict\n"
        )
        self.start_verifier()
        for ocn in CARRIERS:
            self.start_signer(ocn, f'CERTIFICATE_URL="https://{WEB}/1510/stir.pem"')
        self.start_asterisk()
        self.assertEqual(self.shown(self.party(PHONE, CARRIERS["1510"])), (NUMBER, PASSED))
        rival = self.party("127.0.0.5", CARRIERS["5678"])
        self.invite(rival, CALLEE)
        self.assertEqual(rival.status(), 438)
