"""doc/guides/caller-id.md: a call is verified only if it was signed for the caller's
current holder. SIPp calls through a carrier's kamailio.cfg, which signs, and
then verify.cfg, to another SIPp as the switch. Attackers skip the first proxy."""

import functools
import itertools
import json
import pathlib
import re
import select
import shutil
import signal
import socket
import time

from fixtures import fixture
from telephony import test_sip
from telephony.test_sip import CARRIERS, DUESSELDORF, EMDEN, NUMBER, WITHOUT_PLUS

PASSED, FAILED, UNCHECKED = "TN-Validation-Passed", "TN-Validation-Failed", "No-TN-Validation"
VERIFIER, SWITCH, PHONE = "127.0.0.1", "127.0.0.20", "127.0.0.4"
NEIGHBOR, CALLEE = "+12015550124", "+12016660100"
X5U = "http://127.0.0.66/stir.pem"
PAI = "P-Asserted-Identity"
IDENTITIES = PAI, PAI.lower() + " ", "P-Preferred-Identity", "Remote-Party-ID"
PAGE = pathlib.Path(fixture.Options.top, "doc/guides/caller-id.md")


class Carriers(test_sip.Kamailio):
    """Two carriers with certificates: one holds the caller, the other the callee."""

    def setUp(self):
        self.start_registrar()
        self.files = pathlib.Path(self.directory)
        self.by("1510", "allocate", "+1201555*")
        self.by("5678", "allocate", CALLEE, f"route=sip:{{number}}@{VERIFIER}")
        for ocn in CARRIERS:
            self.store(ocn, self.certificate(ocn, ocn))

    def start_verifier(self, *defines, timeout=fixture.PATIENCE // 4, pause=3600, server=None):
        self.start_kamailio(
            "verify.cfg",
            f'REGISTRY="{(server or self.registrar).url}"',
            f'SWITCH="{SWITCH}"',
            f"REGISTRY_TIMEOUT={timeout}",
            f"REGISTRY_PAUSE={pause}",
            *defines,
        )

    def start(self, *signers, defines=(), **how):
        self.start_verifier(*defines, **how)
        self.serve(SWITCH, *self.sipp(test_sip.CALLED, SWITCH))
        for ocn in signers:
            self.start_signer(ocn, *defines)

    def start_signer(self, ocn, *defines):
        self.start_kamailio(
            "kamailio.cfg",
            f'SIGNING_KEY="{self.files}/{ocn}/stir.key"',
            *defines,
            address=CARRIERS[ocn],
        )

    def certificate(self, name, ocn, options=""):
        """Make NAME/stir.key with the page's commands, and return its certificate."""
        commands = re.search(r"(?s)```sh\n(.*?)```", PAGE.read_text())[1]
        (self.files / name).mkdir()
        commands = commands.replace("1510", ocn).replace("-x509", f"-x509 {options}")
        fixture.run(["sh", "-ec", commands], cwd=self.files / name)
        return self.files / name / "stir.pem"

    def store(self, ocn, *paths):
        self.by(ocn, "carrier", "set", ocn, *(f"certificate=@{one}" for one in paths))

    def identity(self, key="1510", caller=NUMBER, age=0, **claims):
        header = {"alg": "ES256", "ppt": "shaken", "typ": "passport", "x5u": X5U}
        claims = {
            "attest": "A",
            "dest": {"tn": [CALLEE[1:]]},
            "iat": int(time.time()) - age,
            "orig": {"tn": caller[1:]},
            "origid": "1",
            **claims,
        }
        token = fixture.run(
            [
                fixture.tool("secsipidx"),
                "-sign",
                "-header",
                json.dumps(header),
                "-payload",
                json.dumps(claims),
                "-k",
                self.files / key / "stir.key",
            ]
        ).stdout.split()[-1]
        return f"Identity: {token};info=<{X5U}>;alg=ES256;ppt=shaken"


@fixture.slow
class CallerId(Carriers):
    def verstat(self, *fields, through=None, caller=NUMBER, sender=None, callee=CALLEE):
        """Complete a call, and return the only verstat that the switch saw."""
        steps = (
            test_sip.CALLER.replace(
                "From: <sip:caller@[local_ip]>", "From: " + (sender or f"<sip:{caller}@a.example>")
            )
            .replace("INVITE sip:[service]", f"INVITE sip:{callee}")
            .replace("Max-Forwards", "\n".join([*fields, "Max-Forwards"]))
        )
        log = self.files / f"{SWITCH}.sip"
        before = len(log.read_text())
        self.inside(
            *self.sipp(steps, PHONE),
            "-s",
            CALLEE,
            "-m",
            "1",
            "-r",
            "1000",
            "-timeout",
            str(fixture.PATIENCE // 2),
            "-timeout_error",
            CARRIERS.get(through, VERIFIER),
        )
        self.seen = log.read_text()[before:]
        lines = set(re.findall(r"(?im)^.*(?:erstat|Validation).*", self.seen))
        self.assertEqual(len(lines), 1, lines)
        return re.fullmatch(r"X-Verstat: ([\w-]+)(;tn=\+\d+)?", lines.pop())[1]

    def test_only_the_current_holder_is_verified(self):
        self.start(*CARRIERS)
        self.assertEqual(self.verstat(through="1510"), PASSED)
        recorded = re.search(r"(?m)^Identity: .*", self.seen)[0]
        self.assertEqual(self.verstat(recorded, caller=NEIGHBOR), FAILED)
        self.assertEqual(self.verstat(recorded, callee="+12016660101"), FAILED)
        self.assertEqual(self.verstat(recorded, through="5678"), PASSED, "in transit")
        self.assertEqual(self.verstat(through="5678"), FAILED)
        self.assertEqual(
            self.verstat(f"{PAI}: <tel:{NUMBER}>", caller="anonymous", through="1510"), PASSED
        )
        self.assertEqual(self.verstat(caller="anonymous", through="1510"), UNCHECKED)

        code = self.by("1510", "port-code", NUMBER, "--for", "5678")
        self.by("5678", "port", NUMBER, "--code", code)
        self.assertEqual(self.verstat(through="1510"), FAILED)
        self.assertEqual(self.verstat(through="5678"), PASSED)
        self.assertEqual(self.verstat(through="1510", caller=NEIGHBOR), PASSED)

    def add_german_numbers(self):
        """Return a signature for a call from Düsseldorf to Emden."""
        self.registrar.ctl(
            "import",
            self.write(
                "german.csv",
                f"number,ocn,route\n{DUESSELDORF},1510,\n"
                f"{EMDEN},5678,sip:{{number}}@{VERIFIER}\n",
            ),
        )
        return self.identity(caller=DUESSELDORF, dest={"tn": [EMDEN[1:]]})

    def test_a_number_without_a_plus_is_neither_signed_nor_verified(self):
        self.start("1510")
        signed = self.add_german_numbers()
        self.assertEqual(self.verstat(signed, caller=DUESSELDORF, callee=EMDEN), PASSED)
        self.assertEqual(self.verstat(signed, caller=DUESSELDORF[1:], callee=EMDEN), UNCHECKED)
        self.assertEqual(self.verstat(signed, caller=DUESSELDORF, callee=EMDEN[1:]), UNCHECKED)
        self.verstat(through="1510", caller=DUESSELDORF[1:])
        self.assertNotIn("\nIdentity:", self.seen)

    def test_with_the_setting_a_number_needs_no_plus(self):
        self.start("1510", defines=[WITHOUT_PLUS])
        signed = self.add_german_numbers()
        bare = {"caller": DUESSELDORF[1:], "callee": EMDEN[1:]}
        self.assertEqual(self.verstat(signed, **bare), PASSED)
        self.assertIn(f"INVITE sip:{EMDEN}@", self.seen)
        self.assertIn(f";tn={DUESSELDORF}\n", self.seen)
        self.assertEqual(self.verstat(signed, caller=DUESSELDORF, callee=EMDEN), PASSED)
        self.assertEqual(self.verstat(through="1510", **bare), PASSED)
        self.assertEqual(self.verstat(through="1510", caller="021123456"), UNCHECKED)

    def test_a_rollover_fails_no_call(self):
        self.start("1510")
        old, new = self.files / "1510/stir.pem", self.certificate("new", "1510")
        self.store("1510", old, new)
        self.assertEqual(self.verstat(through="1510"), PASSED)
        by_old_key = self.identity()
        shutil.move(self.files / "new/stir.key", self.files / "1510/stir.key")
        self.assertEqual(self.verstat(through="1510"), PASSED)
        self.assertEqual(self.verstat(by_old_key), PASSED)
        self.store("1510", new)
        self.assertEqual(self.verstat(through="1510"), PASSED)
        self.assertEqual(self.verstat(by_old_key), FAILED)
        (self.files / "1510/stir.key").unlink()
        self.assertEqual(self.verstat(through="1510"), UNCHECKED)

    def test_each_of_eight_large_certificates_verifies(self):
        self.start()
        keys, padding = "abcdefgh", "-addext nsComment=" + "x" * 1200
        self.store("1510", *(self.certificate(key, "1510", padding) for key in keys))
        for key in keys:
            self.assertEqual(self.verstat(self.identity(key)), PASSED, key)
        self.assertEqual(self.verstat(self.identity("5678")), FAILED)

    def test_forged_signatures_fail_and_x5u_is_never_fetched(self):
        self.start()
        x5u = self.open_socket(socket.SOCK_STREAM)
        x5u.bind(("127.0.0.66", 80))
        x5u.listen()
        good = self.identity()
        head, claims, rest = good.split(".", 2)
        for kind, field in {
            "rival": self.identity("5678"),
            "stale": self.identity(age=90),
            "from the future": self.identity(age=-3600),
            "from the far future": self.identity(age=-(2**32)),
            "no caller": self.identity(orig={}),
            "no callee": self.identity(dest={"tn": []}),
            "wrong types": self.identity(orig={"tn": 0}, dest={"tn": [None]}, iat="now"),
            "no token": "Identity: nonsense",
            "no claims": f"{head}..{rest}",
            "no JSON": f"{head}.AAAAA.{rest}",
            "short signature": f"{head}.{claims}.{rest[40:]}",
        }.items():
            with self.subTest(kind):
                # A worker keeps its variables from one call to the next.
                self.assertEqual(self.verstat(good), PASSED)
                self.assertEqual(self.verstat(field), FAILED)
        spliced = self.identity("5678", NEIGHBOR)
        for pair in itertools.permutations((good, spliced)):
            for names in itertools.product(
                ("Identity", "IDENTITY ", "y", "Identity-Info"), repeat=2
            ):
                fields = [one.replace("Identity", name) for one, name in zip(pair, names)]
                with self.subTest(names=names, good=pair.index(good)):
                    self.assertNotEqual(self.verstat(*fields, caller=NEIGHBOR), PASSED)
        self.assertEqual(self.verstat(good, f"{PAI}: <tel:{NEIGHBOR}>"), FAILED)
        self.assertEqual(self.verstat(good, f"{PAI}: <tel:{NUMBER}>", caller=NEIGHBOR), FAILED)
        for nobody in "+12017770100", "+4930123456", "+00", f"{NUMBER}/certificates?":
            self.assertEqual(self.verstat(self.identity(caller=nobody), caller=nobody), UNCHECKED)
            self.assertEqual(self.verstat(self.identity()), PASSED)
        self.assertFalse(select.select([x5u], [], [], 0)[0])

    def test_a_signed_call_has_one_current_date(self):
        self.start("1510")
        for fields in [], ["Date: Sat, 01 Jan 2000 00:00:00 GMT"]:
            self.assertEqual(self.verstat(*fields, through="1510"), PASSED)
            invite = self.seen[self.seen.index("INVITE sip:") :].partition("\n\n")[0]
            self.assertEqual(invite.count("\nDate:"), 1)
            self.assertNotIn("Jan 2000", invite)

    def test_only_attestation_a_passes(self):
        self.start()
        for level in "B", "C", "a", "", None, 0:
            self.assertEqual(self.verstat(self.identity()), PASSED)
            self.assertEqual(self.verstat(self.identity(attest=level)), UNCHECKED, level)

    def test_every_identity_is_compared_and_kept(self):
        self.start()
        for name, (value, result) in zip(
            itertools.cycle(IDENTITIES),
            {
                "<tel:+1-(201)-555.0123>": PASSED,
                f"sip:%2B{NUMBER[1:]}@a.example": PASSED,
                rf'"Lee, \"Ann\" <100%>" <sip:Anonymous@a.example>, <tel:{NUMBER}>': PASSED,
                f"<tel:{NUMBER}>, <tel:{NEIGHBOR}>": FAILED,
                f"<tel:{NEIGHBOR}>, <tel:{NUMBER}>": FAILED,
                f'"<tel:{NUMBER}>" <tel:{NEIGHBOR}>': FAILED,
                f"<tel:{NUMBER}>\n" + "X: x\n" * 110 + f"{PAI}: <tel:{NEIGHBOR}>": FAILED,
                f"<tel:{NEIGHBOR}>, <sip:1@a.example>": FAILED,
                "<sip:IRS@a.example>": UNCHECKED,
                f"<tel:{NUMBER}> <tel:{NEIGHBOR}>": UNCHECKED,
                f'"{"x" * 2100}" <sip:{NEIGHBOR[2:]}@a.example>': UNCHECKED,
                f"<sip:{NUMBER[2:]}@a.example>": UNCHECKED,
            }.items(),
        ):
            with self.subTest(value[:80]):
                fields = f"{name}: {value}\nPrivacy: id"
                self.assertEqual(self.verstat(self.identity(), fields), result)
                self.assertIn(fields, self.seen)

    def test_the_compact_header_is_verified(self):
        self.start()
        for key, result in ("1510", PASSED), ("5678", FAILED):
            self.assertEqual(self.verstat(self.identity(key).replace("Identity:", "y:")), result)

    def test_the_called_party_is_not_a_caller(self):
        self.start()
        called = f"<tel:{NEIGHBOR}>;party=called"
        self.assertEqual(self.verstat(self.identity(), f"Remote-Party-ID: {called}"), PASSED)
        self.assertNotIn(called, self.seen.partition("SIP/2.0 200")[0])
        self.assertEqual(self.verstat(self.identity(), f"{PAI}: {called}"), FAILED)

    def test_a_folded_verstat_is_removed_but_other_parameters_and_the_body_stay(self):
        self.start_verifier()
        phone, switch = test_sip.Party(self, PHONE), test_sip.Party(self, SWITCH)
        kept, body = f"{PAI}: <tel:{NUMBER}>;x-verstat=abc", "s=;verstat=abc\0d"
        phone.send = functools.partial(phone.send, body=body)
        phone.request(
            "UPDATE",
            f"sip:me@{SWITCH}",
            "call",
            "caller",
            "called",
            f"{kept};verstat=\r\n {PASSED};last",
        )
        seen = switch.receive()
        self.assertIn(f"{kept};last", seen)
        self.assertIn(body, seen)

    def test_the_senders_verstat_is_removed_and_the_rest_stays(self):
        self.start()
        for address, claim in (
            (f'"Ann" <sip:{NUMBER}|@a.example;user=phone>', f";verstat={PASSED}" * 2),
            (f"<sip:{NUMBER}@a.example|>", f";VerStat={PASSED}"),
            (f"<sip:{NUMBER}@a.example>|", f'; verstat = "{PASSED}"'),
            (f"<sip:{NUMBER}@a.example>|", ';verstat="TN Validation"'),
            (f"<tel:{NUMBER}|>", f"%3B%76e%52st%61t%3d{PASSED}"),
        ):
            forged, clean = address.replace("|", claim), address.replace("|", "")
            with self.subTest(forged):
                names = *IDENTITIES, "Diversion"
                self.assertEqual(
                    self.verstat(
                        self.identity(), *(f"{name}: {forged}" for name in names), sender=forged
                    ),
                    PASSED,
                )
                for name in "From", *names:
                    self.assertIn(f"{name.strip()}: {clean}", self.seen)
        self.assertEqual(
            self.verstat(
                f"X-Verstat: {PASSED}",
                f"x-verstat : {PASSED};verstat=x",
                callee=f"{CALLEE};verstat={PASSED}",
            ),
            UNCHECKED,
        )

    def test_a_request_that_hides_a_result_is_refused(self):
        self.start_verifier()
        phone = test_sip.Party(self, PHONE)
        for field in (
            f"X: x\rX-Verstat: {PASSED}",
            f"X: \0\r\n{PAI}: <tel:{NUMBER};verstat={PASSED}>",
            f"{PAI}: <tel:{NUMBER};verstat;verstat=x={PASSED}>",
        ):
            phone.request("INVITE", f"sip:{CALLEE}@{VERIFIER}", "call", "caller", None, field)
            self.assertEqual(phone.status(), 400)

    def test_a_request_that_the_verifier_cannot_edit_is_not_relayed(self):
        self.start_verifier(WITHOUT_PLUS)
        phone, switch = test_sip.Party(self, PHONE), test_sip.Party(self, SWITCH)
        for sender, receiver in (phone, switch), (switch, phone):
            uri = f"sip:me@{receiver.address}"
            for field in test_sip.UNPARSABLE, test_sip.LONE_CR, test_sip.NUL:
                for method in "ACK", "UPDATE":
                    sender.request(method, uri, "call", "a", "b", "Max-Forwards: 9", field)
            # Kamailio cannot even answer the unparsable request.
            self.assertEqual([sender.status(), sender.status()], [400, 400])
            self.assertFalse(receiver.has_mail())
        too_long = f"sip:{EMDEN[1:]}@{VERIFIER};x={'x' * 1500}"
        phone.request("INVITE", too_long, "new", "caller")
        self.assertEqual(phone.status(), 414)
        self.assertFalse(switch.has_mail())

    def test_a_reply_that_the_verifier_cannot_edit_is_dropped_and_logged(self):
        self.start_verifier()
        phone, switch = test_sip.Party(self, PHONE), test_sip.Party(self, SWITCH)
        switch.request("UPDATE", f"sip:me@{PHONE}", "call", "called", "caller")
        update, start = phone.receive(), time.time()
        for field in (test_sip.UNPARSABLE, test_sip.LONE_CR, test_sip.NUL) * 5:
            phone.answer(update, 200, more=[f"X-Verstat: {PASSED}", field])
        phone.answer(update, 488)
        self.assertEqual(switch.status(), 488)
        drops = self.logged_drops()
        self.assertEqual(set(drops), {f"from {PHONE}"})
        self.assertLessEqual(len(drops), 2 + time.time() - start)

    def test_a_result_within_a_call_is_removed(self):
        self.start_verifier()
        phone, switch = test_sip.Party(self, PHONE), test_sip.Party(self, SWITCH)
        forged = f"tel:{NUMBER};verstat={PASSED}"
        phone.request(
            "UPDATE",
            f"sip:me@{SWITCH}",
            "call",
            "caller",
            "called",
            f"{PAI}: <{forged}>",
            f"X-Verstat: {PASSED}",
        )
        self.assertNotIn(PASSED, switch.receive())
        switch.request("UPDATE", f"sip:me@{PHONE}", "call", "called", "caller")
        phone.answer(phone.receive(), 200, forged)
        self.assertIn(f"Contact: <tel:{NUMBER}>", switch.receive())

    def test_calls_go_on_while_the_registry_is_down(self):
        self.start(pause=0)
        self.assertEqual(self.verstat(self.identity()), PASSED)
        self.registrar.stop()
        self.assertEqual(self.verstat(self.identity()), UNCHECKED)
        self.registrar.start()
        self.assertEqual(self.verstat(self.identity()), PASSED)

    def test_only_one_call_waits_for_a_registry_that_hangs(self):
        self.start(timeout=1)
        self.registrar.child.send_signal(signal.SIGSTOP)
        self.addCleanup(self.registrar.child.send_signal, signal.SIGCONT)
        for _ in range(3):
            self.assertEqual(self.verstat(self.identity()), UNCHECKED)
        self.assertEqual((self.files / f"{VERIFIER}.log").read_text().count("not verified"), 1)

    def test_others_reach_only_the_switch_which_can_hang_up(self):
        self.start_verifier()
        phone, switch = test_sip.Party(self, PHONE), test_sip.Party(self, SWITCH)
        target = test_sip.Fraud.TARGET
        for tag in None, "called":
            phone.request("INVITE", target, "call", "caller", tag, f"Route: <{target};lr>")
            request = switch.receive()
            self.assertNotIn("\nRoute:", request)
            switch.answer(request, 200)
            self.assertEqual(phone.status(), 200)
        switch.request("BYE", f"sip:me@{PHONE}", "call", "called", "caller")
        self.assertRegex(phone.receive(), "^BYE ")

    def test_the_switch_hangs_up_without_a_look_up_of_the_callers_names(self):
        """A worker would wait for the caller's name server. Nor does a caller get a digest."""
        self.start_verifier()
        name, address = test_sip.GATEWAY_NAME, "127.0.0.5"
        phone, other, switch = (test_sip.Party(self, one) for one in (PHONE, address, SWITCH))
        for call, (contact, hops, party) in enumerate(
            (
                (f"sip:me@{name}", [], phone),
                (f"sip:me@{address};MADDR={name}", [], phone),
                (f"sip:me@{address}", [f"<sip:{name};lr>"], phone),
                (f"sip:me@{address}", [f"<sip:{name}>"], phone),
                (f"sip:me@{address}", [f"<sip:{address};lr;maddr={name}>"], phone),
                (f"sip:me@{address}", [], other),
                (f"sip:me@{name}", [f"<sip:{address};lr>"], other),
            )
        ):
            fields = (f"Record-Route: {one}" for one in hops)
            phone.request("INVITE", f"sip:{CALLEE}@{VERIFIER}", call, "caller", None, *fields)
            invite = switch.receive()
            switch.answer(invite, 200)
            self.assertEqual(phone.status(), 200)
            route = ", ".join(test_sip.record_route(invite))
            switch.request(
                "BYE",
                contact,
                call,
                "called",
                "caller",
                *test_sip.CREDENTIALS,
                route=route,
            )
            bye = party.receive()
            self.assertNotIn("5ec2e7", bye)
            party.answer(bye, 200)
            self.assertEqual(switch.status(), 200)

        forged = f"<sip:{VERIFIER};lr;source={f'sip:{name}'.encode().hex()}>"
        switch.request("BYE", f"sip:me@{name}", "call", "called", "caller", route=forged)
        self.assertEqual(switch.status(), 403)

    def test_the_verifier_stays_in_every_dialog(self):
        self.start_verifier()
        phone, switch = test_sip.Party(self, PHONE), test_sip.Party(self, SWITCH)
        for method, tag in ("SUBSCRIBE", None), ("REFER", None), ("INVITE", "invented"):
            phone.request(method, f"sip:{CALLEE}@{VERIFIER}", method, "caller", tag)
            request = switch.receive()
            switch.answer(request, 486)
            self.assertRegex(" ".join(test_sip.record_route(request)), f"^<sip:{VERIFIER};")
