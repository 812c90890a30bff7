"""The registry's rules (doc/reference/update.md) as carriers meet them with stock
clients: each row of the table, PINs, the reply cache, races."""

import collections
import concurrent.futures
import contextlib
import json
import os
import pathlib
import signal
import socket
import time
import unittest

import dns.message
import dns.rcode

from fixtures import api, fixture, update_fixture, wire


class Carriers(unittest.TestCase):
    """One registrar, a pool, and keys of two carriers."""

    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar(extra=cls.conf())
        cls.registrar.init("--ns", "ns1=127.0.0.1")
        cls.registrar.start().hurry_hasher()
        cls.registrar.ctl("pool", "open", "+1201", "--aging", "0")
        cls.files = {ocn: cls.add_key(f"admin.{ocn}", ocn) for ocn in ("1510", "5678")}
        cls.keys = {ocn: update_fixture.Key.of_file(path) for ocn, path in cls.files.items()}

    @classmethod
    def conf(cls):
        return ""

    @classmethod
    def tearDownClass(cls):
        cls.registrar.stop()

    @classmethod
    def add_key(cls, name, ocn):
        text = cls.registrar.ctl("key", "add", name, "--role", "carrier", "--ocn", ocn).stdout
        path = f"{cls.registrar.directory}/{name}.key"
        with open(path, "w") as out:
            out.write(text)
        return path

    def run_as(self, ocn, *lines, program="nsupdate"):
        """RCODE of these lines, sent with the carrier's key."""

        def rcode():
            return update_fixture.rcode_of(
                update_fixture.nsupdate(self.registrar, lines, self.files.get(ocn), program)
            )

        if not any("_pin." in line for line in lines):
            return rcode()
        # while others want the processor nobody looks at a PIN, and says so
        return fixture.until("a look at the PIN", lambda: (code := rcode()) != "SERVFAIL" and code)

    def texts(self, name):
        """Strings of the TXT records at a name."""
        return {
            line.split(" ", 2)[2].strip('"')
            for line in update_fixture.records(self.registrar.address, name, "TXT")
        }


def number(digits):
    return ".".join(reversed(str(digits)))


class Reasons(Carriers):
    """What a stock nsupdate prints."""

    def said(self, key_file, *lines):
        return update_fixture.nsupdate(self.registrar, lines, key_file).stdout

    def test_a_refusal_names_what_works(self):
        n = f"{number(12010003000)}.{fixture.ZONE}."
        add, route = f"add {n} 300", "NAPTR 100 10 u E2U+sip !^.*$!sip:bob@example.com! ."
        for first, advice, second in (
            (f"{add} {route}", "add TXT ocn=", f"{add} {route}\n{add} TXT ocn=1510"),
            (f"{add} TXT route=sip:bob@example.com", route, f"{add} {route}"),
            (f"{add} TXT caller_name=Bob", "cnam (caller name)", f"{add} TXT cnam=Bob"),
            (f"{add} TXT name=Bob", "use cnam", f"{add} TXT cnam=Bob"),
            (f"{add} A 192.0.2.1", "a route is NAPTR", f"{add} {route}"),
            (f"add 12010003000.{fixture.ZONE}. 300 {route}", "in reverse", f"{add} {route}"),
            (f"{add} TXT cnam=Bob Lee", "quote a text", f'{add} TXT "cnam=Bob Lee"'),
            (f"{add} TXT pin=739154", "add _pin.NAME 0 TXT PIN", f"add _pin.{n} 0 TXT 739154"),
            (f"delete {n}", "add TXT status=released", f"{add} TXT status=released"),
        ):
            self.assertIn(advice, self.said(self.files["1510"], first).partition("\n_reason.")[2])
            self.assertEqual(self.run_as("1510", second), "NOERROR", second)

    def test_a_port_without_proof_is_told_of_the_pin(self):
        add = f"add {number(12010003002)}.{fixture.ZONE}. 300 TXT"
        self.assertEqual(self.run_as("1510", f"{add} ocn=1510"), "NOERROR")
        self.assertIn("prereq yxrrset _pin.", self.said(self.files["5678"], f"{add} ocn=5678"))

    def test_a_warning_comes_with_the_action_id(self):
        add = f"add {number(12010003001)}.{fixture.ZONE}. 300 TXT"
        self.assertRegex(
            self.said(self.files["1510"], f"{add} ocn=1510", f"{add} cnam={'A' * 16}"),
            r"\n_undo\..*\n_reason\..*15 characters",
        )

    def test_an_unsigned_message_gets_no_longer_answer(self):
        said = self.said("", f"delete a.{fixture.ZONE}.")
        self.assertIn("REFUSED", said)
        self.assertNotIn("_reason", said)


class Table(Carriers):
    """Every row, with nsupdate and with knsupdate."""

    def check_row(self, program, base):
        n = f"{number(base)}.{fixture.ZONE}."
        block = f"*.{number(base // 10 + 9)}.{fixture.ZONE}."
        inside = f"7.{number(base // 10 + 9)}.{fixture.ZONE}."
        pin = f"_pin.{n}"

        def absent(name):
            return f"prereq nxdomain {name}"

        def go(ocn, *lines):
            return self.run_as(ocn, *lines, program=program)

        # allocate
        self.assertEqual(go("1510", absent(n), f'update add {n} 300 TXT "ocn=1510"'), "NOERROR")
        self.assertEqual(go("5678", absent(n), f'update add {n} 300 TXT "ocn=5678"'), "YXDOMAIN")
        outside = f"{number(99000)}.{fixture.ZONE}."
        self.assertEqual(
            go("1510", absent(outside), f"update add {outside} " '300 TXT "ocn=1510"'), "REFUSED"
        )
        # allocate a block, number inside
        self.assertEqual(
            go("1510", absent(block), f"update add {block} 300 " 'TXT "ocn=1510"'), "NOERROR"
        )
        self.assertEqual(
            go("5678", absent(inside), f"update add {inside} 300" ' TXT "ocn=5678"'), "REFUSED"
        )
        self.assertEqual(
            go(
                "5678", f"update add *.{number(base // 100)}." f'{fixture.ZONE}. 300 TXT "ocn=5678"'
            ),
            "REFUSED",
        )
        self.assertEqual(
            go(
                "1510",
                f"update add {inside} 300 NAPTR 100 10 "
                f'"u" "E2U+sip" "!^.*$!sip:7@example.net!" .',
            ),
            "NOERROR",
        )
        self.assertIn("ocn=1510", self.texts(inside))
        # attributes
        self.assertEqual(go("1510", f'update add {n} 300 TXT "cnam=ACME"'), "NOERROR")
        self.assertEqual(go("1510", f'update add {n} 300 TXT "cnam=ACME 2"'), "NOERROR")
        self.assertEqual(self.texts(n), {"ocn=1510", "cnam=ACME 2"})
        self.assertEqual(go("5678", f'update add {n} 300 TXT "cnam=X"'), "REFUSED")
        self.assertEqual(go("1510", f"update delete {n}"), "REFUSED")
        self.assertEqual(go("1510", f"update delete {n} TXT"), "NOERROR")
        self.assertEqual(self.texts(n), {"ocn=1510"})
        # only if I still hold it
        has = f'prereq yxrrset _has.{n} TXT "ocn=%s"'
        add = f'update add {n} 300 TXT "cnam=ACME"'
        self.assertEqual(go("1510", has % "1510", add), "NOERROR")
        self.assertEqual(go("1510", has % "5678", add), "NXRRSET")
        # PIN, port
        self.assertEqual(go("1510", f'update add {pin} 0 TXT "493821"'), "NOERROR")
        self.assertEqual(go("5678", f'update add {pin} 0 TXT "111111"'), "REFUSED")
        port = f'update add {n} 300 TXT "ocn=5678"'
        self.assertEqual(go("5678", port), "REFUSED")
        self.assertEqual(go("5678", f'prereq yxrrset {pin} TXT "493822"', port), "NXRRSET")
        # NXRRSET: it was done, the answer came too late, and it is asked again
        self.assertIn(
            go(
                "5678",
                f'prereq yxrrset {pin} TXT "493821"',
                port,
                f'update add {pin} 0 TXT "abc-defg"',
            ),
            ("NOERROR", "NXRRSET"),
        )
        self.assertEqual(self.texts(n), {"ocn=5678", "cnam=ACME"})
        self.assertEqual(
            go("1510", f'prereq yxrrset {pin} TXT "493821"', f'update add {n} 300 TXT "ocn=1510"'),
            "NXRRSET",
        )
        # whois data, OCN information, pools
        self.assertEqual(
            go(
                "5678",
                f'prereq yxrrset _force.{n} TXT "same-subscriber"',
                f"update add {number(base)}.w.{fixture.ZONE}."
                ' 300 TXT "assignee=Example University"',
            ),
            "NOERROR",
        )
        self.assertEqual(
            go("1510", f"update add {number(base)}.w.{fixture.ZONE}." ' 300 TXT "assignee=X"'),
            "REFUSED",
        )
        self.assertEqual(
            go(
                "1510",
                f"update add 1510._ocn.{fixture.ZONE}. 3600 " 'TXT "contact=noc@example.net"',
            ),
            "NOERROR",
        )
        self.assertEqual(
            go("5678", f"update add 1510._ocn.{fixture.ZONE}. 3600 " 'TXT "contact=X"'), "REFUSED"
        )
        pool = f"update add 1{base % 1000}._pool.{fixture.ZONE}. 3600 TXT " '"pool=open"'
        self.assertEqual(go("1510", pool), "REFUSED")
        self.assertEqual(go("authority", pool, pool.replace("pool=open", "digits=11")), "NOERROR")
        # release
        release = f'update add {n} 300 TXT "status=released"'
        self.assertEqual(go("1510", release), "REFUSED")
        self.assertEqual(go("5678", release), "NOERROR")
        self.assertEqual(self.texts(n), set())
        self.assertEqual(go("1510", absent(n), f'update add {n} 300 TXT "ocn=1510"'), "NOERROR")
        # bulk: all or nothing
        names = [f"{number(base + 500 + i)}.{fixture.ZONE}." for i in range(200)]
        lines = [f'update add {name} 300 TXT "ocn=1510"' for name in names]
        self.assertEqual(go("1510", *lines, f'update add {outside} 300 TXT "ocn=1510"'), "REFUSED")
        self.assertEqual(self.texts(names[0]), set())
        self.assertEqual(go("1510", *lines), "NOERROR")
        self.assertEqual(self.texts(names[-1]), {"ocn=1510"})

    def test_nsupdate(self):
        self.check_row("nsupdate", 12010001000)

    @fixture.slow
    def test_knsupdate(self):
        self.check_row("knsupdate", 12010002000)

    def test_delete_then_add_in_two_messages(self):
        """external-dns edits so: nothing is lost."""
        n = f"{number(12010003000)}.{fixture.ZONE}."
        self.run_as("1510", f'update add {n} 300 TXT "ocn=1510"')
        self.assertEqual(
            self.run_as(
                "1510", f'update delete {n} TXT "ocn=1510"', f'update delete {n} TXT "cnam=A"'
            ),
            "NOERROR",
        )
        self.assertEqual(self.texts(n), {"ocn=1510"})
        self.assertEqual(
            self.run_as(
                "1510", f'update add {n} 300 TXT "ocn=1510"', f'update add {n} 300 TXT "cnam=B"'
            ),
            "NOERROR",
        )
        self.assertEqual(self.texts(n), {"ocn=1510", "cnam=B"})

    def test_dry_run(self):
        n = f"{number(12010004000)}.{fixture.ZONE}."
        dry = f'prereq yxrrset _dryrun.{fixture.ZONE}. TXT "1"'
        serial = self.registrar.status()["serial"]
        self.assertEqual(self.run_as("1510", dry, f'update add {n} 300 TXT "ocn=1510"'), "NOERROR")
        self.assertEqual(self.run_as("1510", dry, f'update add {n} 300 TXT "ocn=5678"'), "REFUSED")
        self.assertEqual(self.texts(n), set())
        self.assertEqual(self.registrar.status()["serial"], serial)


@fixture.slow
class Race(Carriers):
    """Two at once: one winner."""

    ROUNDS = 1000 if fixture.Options.is_long else 16

    def run_rounds(self, make):
        """make(i) -> the two scripts; how often each combination came."""
        found = {}
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            for pair in pool.map(
                lambda i: self.pair(*make(i), is_reversed=i % 2 == 1), range(self.ROUNDS)
            ):
                found[pair] = found.get(pair, 0) + 1
        return found

    def pair(self, one, other, is_reversed):
        """The carriers take turns to start first, so that each wins in a few rounds."""
        scripts = sorted({"1510": one, "5678": other}.items(), reverse=is_reversed)
        with concurrent.futures.ThreadPoolExecutor(2) as two:
            jobs = {ocn: two.submit(self.run_as, ocn, *lines) for ocn, lines in scripts}
        return jobs["1510"].result(), jobs["5678"].result()

    def test_same_number(self):
        """Exactly one wins, the other hears YXDOMAIN."""

        def make(i):
            n = f"{number(12012000000 + i)}.{fixture.ZONE}."
            return [
                [f"prereq nxdomain {n}", f'update add {n} 300 TXT "ocn={ocn}"']
                for ocn in ("1510", "5678")
            ]

        found = self.run_rounds(make)
        self.assertEqual(set(found), {("NOERROR", "YXDOMAIN"), ("YXDOMAIN", "NOERROR")})
        self.assertEqual(sum(found.values()), self.ROUNDS)

    def test_block_against_number(self):
        """A block and a number inside it: never both."""

        def make(i):
            prefix = 12013000 + i
            n = f"{number(prefix * 1000 + 5)}.{fixture.ZONE}."
            block = f"*.{number(prefix)}.{fixture.ZONE}."
            return [
                [f"prereq nxdomain {n}", f'update add {n} 300 TXT "ocn=1510"'],
                [f"prereq nxdomain {block}", f'update add {block} 300 TXT "ocn=5678"'],
            ]

        found = self.run_rounds(make)
        self.assertEqual(set(found), {("NOERROR", "REFUSED"), ("REFUSED", "NOERROR")})


class ReplyCache(Carriers):
    """A byte-identical repeat gets the first result."""

    def request(self, ocn, digits, *, truncate=None):
        made = update_fixture.message(self.keys[ocn])
        n = f"{number(digits)}.{fixture.ZONE}."
        made.absent(n)
        made.add(n, 300, "TXT", f'"ocn={ocn}"')
        return made, made.to_wire()

    def ask(self, made, data, transport="udp"):
        return update_fixture.Answer(
            update_fixture.exchange(self.registrar.address, data, transport), made.keyring, made.mac
        ).rcode

    def test_repeats(self):
        """Same port, new port, TCP; done and refused ones; a restart."""
        done, data = self.request("1510", 12014000001)
        refused, no = self.request("1510", 1999)
        taken, late = self.request("5678", 12014000001)
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sock:
            sock.settimeout(fixture.PATIENCE)
            answers = []
            for _ in range(3):
                sock.sendto(data, self.registrar.address)
                answers.append(sock.recv(65535))
            for answer in answers:
                self.assertEqual(
                    dns.message.from_wire(
                        answer, keyring=done.keyring, request_mac=done.mac
                    ).rcode(),
                    0,
                )
        before = self.registrar.status()["slot_applied"]
        for transport in ("udp", "tcp", "udp"):
            self.assertEqual(self.ask(done, data, transport), "NOERROR")
        self.assertEqual(self.registrar.status()["slot_applied"], before)
        self.assertEqual(self.ask(refused, no), "REFUSED")
        self.assertEqual(self.ask(taken, late), "YXDOMAIN")
        self.assertEqual(
            self.run_as(
                "1510",
                f"update add {number(12014000001)}.{fixture.ZONE}. 300 TXT " '"status=released"',
            ),
            "NOERROR",
        )
        for how in (self.registrar.stop, self.registrar.kill):
            how()
            self.registrar.start()
            # each would have another result now
            self.assertEqual(self.ask(done, data), "NOERROR")
            self.assertEqual(self.ask(taken, late), "YXDOMAIN")
            self.assertEqual(self.ask(refused, no), "REFUSED")
            self.assertEqual(self.texts(number(12014000001)), set())

    def test_many_at_once(self):
        """Duplicates in one batch take effect once, and each gets an answer."""
        made, data = self.request("1510", 12014000002)
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sock:
            sock.settimeout(fixture.PATIENCE)
            for _ in range(50):
                sock.sendto(data, self.registrar.address)
            answers = [sock.recv(65535) for _ in range(50)]
        for answer in answers:
            self.assertEqual(
                dns.message.from_wire(answer, keyring=made.keyring, request_mac=made.mac).rcode(), 0
            )


class Pins(Carriers):
    """Guessing does not pay."""

    def guess(self, ocn, digits, pin):
        made = update_fixture.message(self.keys[ocn])
        n = f"{number(digits)}.{fixture.ZONE}."
        made.present(f"_pin.{n}", "TXT", f'"{pin}"')
        made.add(n, 300, "TXT", f'"ocn={ocn}"')
        return made

    def hold(self, digits, pin):
        n = f"{number(digits)}.{fixture.ZONE}."
        self.assertEqual(
            self.run_as(
                "1510", f'update add {n} 300 TXT "ocn=1510"', f'update add _pin.{n} 0 TXT "{pin}"'
            ),
            "NOERROR",
        )

    def answers(self, wires):
        """RCODEs of messages, {id: bytes}, sent at once; who hears SERVFAIL
        asks again, as clients do."""
        codes = {}
        connections = [wire.Tcp(self.registrar.address, 60) for _ in range(4)]
        with concurrent.futures.ThreadPoolExecutor(4) as senders:
            while wires:
                for i, one in enumerate(connections):
                    senders.submit(one.send, *list(wires.values())[i::4])
                for i, one in enumerate(connections):
                    for _ in range(len(wires) - i + 3 >> 2):
                        answer = one.recv()
                        codes[answer[0] << 8 | answer[1]] = answer[3] & 15
                wires = {
                    ident: data for ident, data in wires.items() if codes[ident] == wire.SERVFAIL
                }
        for one in connections:
            one.close()
        return codes

    @fixture.slow
    def test_thousands_at_once(self):
        """Parallel guesses get no further than sequential ones: five are free, the sixth starts the
        backoff, and the rest are not checked, even the right one."""
        self.hold(12015000001, "900000")
        count = 10000 if fixture.Options.is_long else 2000
        wires = {}
        for i in range(count):
            is_right = i > count / 2 and i % 100 == 0
            guess = self.guess("5678", 12015000001, "900000" if is_right else 100000 + i)
            guess.id = i
            wires[i] = guess.to_wire()
        codes = collections.Counter(
            dns.rcode.to_text(code) for code in self.answers(wires).values()
        )
        self.assertEqual(codes, {"NXRRSET": 6, "REFUSED": count - 6})
        self.assertEqual(self.texts(number(12015000001)), {"ocn=1510"})
        last = update_fixture.send(
            self.registrar.address, self.guess("5678", 12015000001, "900000")
        )
        self.assertEqual(last.rcode, "REFUSED")
        self.assertIn("6 wrong PINs; try again", last.reason)

    def test_slow_hashes_are_not_wasted(self):
        """A batch succeeds although it outlasts the timeout of an UPDATE. The
        next one is not begun, because its client has left meanwhile."""

        def slow_down(seconds):
            for _ in range(int(seconds * 200)):
                for hasher in self.registrar.hashers():
                    os.kill(hasher, signal.SIGSTOP)  # the registrar resumes it
                time.sleep(0.005)

        made = update_fixture.message(self.keys["1510"])
        for i in range(8):
            name = f"{number(12015002000 + i)}.{fixture.ZONE}."
            made.add(name, 300, "TXT", '"ocn=1510"')
            made.add(f"_pin.{name}", 300, "TXT", f'"tulip-493{i}"')
        body = {"numbers": ["+12015002100", "+12015002102", "+12015002104"], "pin": "random"}
        client = api.Client(self.registrar, pathlib.Path(self.files["5678"]).read_text())
        with wire.Tcp(self.registrar.address, 60) as connection:
            connection.send(made.to_wire())
            slow_down(0.5)
            with contextlib.closing(client.connect()) as leaving:
                leaving.request(
                    "POST",
                    "/v1/numbers",
                    json.dumps(body),
                    {"Content-Type": "application/json", **client.headers},
                )
                slow_down(0.5)
            slow_down(1)
            self.assertEqual(connection.recv()[3] & 15, dns.rcode.NOERROR)
        client.ok("POST", "/v1/numbers", body)
        self.assertIn("too many PINs", self.registrar.log_text())

    def test_no_pin_like_wrong(self):
        """A number without a PIN answers like a wrong PIN."""
        self.run_as(
            "1510", f"update add {number(12015000002)}.{fixture.ZONE}. " '300 TXT "ocn=1510"'
        )
        self.hold(12015000003, "900000")
        none, wrong = [
            update_fixture.send(self.registrar.address, self.guess("5678", digits, "123456"))
            for digits in (12015000002, 12015000003)
        ]
        self.assertEqual(none.rcode, "NXRRSET")
        self.assertEqual(wrong.rcode, "NXRRSET")
        self.assertEqual(none.reason.split(": ", 1)[1], wrong.reason.split(": ", 1)[1])

    def test_seventeen(self):
        """At most 16 different PINs a message."""
        made = update_fixture.message(self.keys["5678"])
        for i in range(17):
            made.present(f"_pin.{number(12015000100 + i)}.{fixture.ZONE}.", "TXT", f'"1234{i:02}"')
        self.assertEqual(update_fixture.send(self.registrar.address, made).rcode, "REFUSED")

    def test_never_told(self):
        """Neither log nor journal nor an answer has the PIN."""
        self.hold(12015000004, "zq7Xk29vB")
        self.assertEqual(
            update_fixture.send(
                self.registrar.address, self.guess("5678", 12015000004, "zq7Xk29vC")
            ).rcode,
            "NXRRSET",
        )
        found = fixture.run(
            ["grep", "-rlE", "zq7Xk29v", self.registrar.state, self.registrar.log], expect=1
        )
        self.assertEqual(found.stdout, "")
        for name in ("_pin", "_has", "_code"):
            self.assertEqual(
                update_fixture.records(self.registrar.address, f"{name}.{number(12015000004)}"), []
            )


class Codes(Carriers):
    """A port code does once, for one OCN, what a PIN does."""

    def hold(self, digits, code=None):
        n = f"{number(digits)}.{fixture.ZONE}."
        self.assertEqual(
            self.run_as(
                "1510",
                f'update add {n} 300 TXT "ocn=1510"',
                *([f'update add _code.{n} 3600 TXT "{code}"'] if code else []),
            ),
            "NOERROR",
        )

    def port(self, digits, code):
        made = update_fixture.message(self.keys["5678"])
        n = f"{number(digits)}.{fixture.ZONE}."
        made.present(f"_code.{n}", "TXT", f'"{code}"')
        made.add(n, 300, "TXT", '"ocn=5678"')
        return made

    def test_once(self):
        """The same bytes again get the first answer, also after a crash."""
        self.hold(12015000001, "5678:0123456789abcdef")
        made = self.port(12015000001, "0123456789abcdef")
        data = made.to_wire()
        for _ in range(2):
            self.assertEqual(
                update_fixture.Answer(
                    update_fixture.exchange(self.registrar.address, data, "udp"),
                    made.keyring,
                    made.mac,
                ).rcode,
                "NOERROR",
            )
            self.registrar.kill()
            self.registrar.start()
        self.assertEqual(self.texts(number(12015000001)), {"ocn=5678"})
        self.assertEqual(
            update_fixture.send(
                self.registrar.address, self.port(12015000001, "0123456789abcdef")
            ).rcode,
            "NXRRSET",
        )

    def test_mistyped_carrier(self):
        """A code for an unknown OCN is refused, and leaves the previous code valid."""
        self.hold(12015000009, "5678:0123456789abcdef")
        made = update_fixture.message(self.keys["1510"])
        made.add(f"_code.{number(12015000009)}", 3600, "TXT", '"5687:fedcba9876543210"')
        self.assertEqual(update_fixture.send(self.registrar.address, made).error, "unknown-ocn")
        port = self.port(12015000009, "0123456789abcdef")
        self.assertEqual(update_fixture.send(self.registrar.address, port).rcode, "NOERROR")

    def test_alike(self):
        """A wrong code, another carrier's code and a missing code all get the same answer."""
        self.hold(12015000002, "5678:fedcba9876543210")
        self.registrar.ctl("carrier", "add", "9ABC")
        self.hold(12015000003, "9ABC:0123456789abcdef")
        self.hold(12015000004)
        answers = [
            update_fixture.send(self.registrar.address, self.port(digits, "0123456789abcdef"))
            for digits in range(12015000002, 12015000005)
            for _ in range(8)
        ]
        self.assertEqual(
            {(one.rcode, one.reason.split(": ", 1)[1]) for one in answers},
            {("NXRRSET", "the PIN or port code is wrong, or " "none is set")},
        )

    def test_never_told(self):
        """Neither log nor journal nor an answer has the code."""
        self.hold(12015000005, "5678:zq7Xk29vBzq7Xk29vB")
        self.assertEqual(
            update_fixture.send(
                self.registrar.address, self.port(12015000005, "zq7Xk29vBzq7Xk29vC")
            ).rcode,
            "NXRRSET",
        )
        found = fixture.run(
            ["grep", "-rlE", "zq7Xk29v", self.registrar.state, self.registrar.log], expect=1
        )
        self.assertEqual(found.stdout, "")
        self.assertNotIn("zq7Xk29v", self.registrar.ctl("history", "--raw", "--since", "1").stdout)
        self.assertEqual(
            update_fixture.records(self.registrar.address, f"_code.{number(12015000005)}"), []
        )


class Keys(Carriers):
    """An OCN's administrators manage keys of their own OCN."""

    def test_never_of_use(self):
        """A key that this registrar would not accept cannot be created."""
        made = update_fixture.message(self.keys["1510"])
        made.add(
            f"old.1510._key.1510._ocn.{fixture.ZONE}.",
            0,
            "TXT",
            '"hmac-sha1:c2VjcmV0IG9mIHNlY29uZCBhZG1pbg=="',
        )
        answer = update_fixture.send(self.registrar.address, made)
        self.assertEqual(answer.rcode, "REFUSED")
        self.assertIn("tsig.sha1", answer.reason)

    def test_descendants(self):
        """Limits arrive by UPDATE; a revocation names the keys that it ends."""

        def add(signer, label, *limits):
            secret = "c2VjcmV0IG9mIHNlY29uZCBhZG1pbg=="
            made = update_fixture.message(signer)
            for text in (f"hmac-sha256:{secret}", *limits):
                made.add(f"{label}.1510._key.1510._ocn.{fixture.ZONE}.", 0, "TXT", f'"{text}"')
            answer = update_fixture.send(self.registrar.address, made)
            self.assertEqual(answer.rcode, "NOERROR", answer.reason)
            return update_fixture.Key(
                f'key "{label}.1510" {{\n\talgorithm ' f'hmac-sha256;\n\tsecret "{secret}";\n}};\n'
            )

        admin = self.keys["1510"]
        add(add(admin, "intern", "until=2999-03-31"), "billing", "scope=read")
        self.registrar.ctl("key", "rotate", "intern.1510")
        self.assertRegex(
            self.registrar.ctl("key", "list").stdout,
            r"billing.1510 +carrier +1510 +read +" r"2999-03-31T23:59:59Z +- +intern.1510",
        )
        self.assertEqual(
            self.registrar.ctl("key", "revoke", "intern.1510").stdout,
            "also revoked: billing.1510\n",
        )
        add(add(admin, "intern"), "billing")
        made = update_fixture.message(admin)
        made.delete(f"intern.1510._key.1510._ocn.{fixture.ZONE}.")
        self.assertIn(
            "also revoked: billing.1510", update_fixture.send(self.registrar.address, made).reason
        )
        self.assertNotIn("billing", self.registrar.ctl("key", "list").stdout)

    def test_add_use_revoke(self):
        own = f"second.1510._key.1510._ocn.{fixture.ZONE}."
        secret = "c2VjcmV0IG9mIHNlY29uZCBhZG1pbg=="
        self.assertEqual(
            self.run_as("1510", f'update add {own} 0 TXT "hmac-sha512:{secret}"'), "NOERROR"
        )
        path = f"{self.registrar.directory}/second.key"
        with open(path, "w") as out:
            out.write(
                'key "second.1510" {\n\talgorithm hmac-sha512;\n' f'\tsecret "{secret}";\n}};\n'
            )
        self.files["second"] = path
        n = f"{number(12016000001)}.{fixture.ZONE}."
        self.assertEqual(self.run_as("second", f'update add {n} 300 TXT "ocn=1510"'), "NOERROR")
        self.assertEqual(
            self.run_as(
                "second",
                f"update add second._key.5678._ocn.{fixture.ZONE}. 0 TXT "
                f'"hmac-sha256:{secret}"',
            ),
            "REFUSED",
        )
        self.assertEqual(
            self.run_as("1510", f'update add {own[1:]} 0 TXT "hmac-sha256:short"'), "REFUSED"
        )
        self.assertEqual(self.run_as("5678", f"update delete {own}"), "REFUSED")
        self.assertEqual(self.run_as("1510", f"update delete {own}"), "NOERROR")
        self.assertEqual(self.run_as("second", f'update add {n} 300 TXT "cnam=X"'), "NOTAUTH")
        found = fixture.run(
            ["grep", "-rlE", secret[:20], self.registrar.state, self.registrar.log], expect=1
        )
        self.assertEqual(found.stdout, "")
