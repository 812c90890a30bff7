"""Each refusal of a signed UPDATE has its error code, and names the real cause."""

import itertools
import time
import unittest

from fixtures import api, cluster_fixture, fixture, update_fixture

OWN, LOST, FREE = "12015550100", "12015550101", "12015560100"
NOT_HOLDER = ("REFUSED", "not-holder")


def name(number, top=""):
    return ".".join(reversed(number)) + top


def route(host):
    return "NAPTR", f'100 10 "u" "E2U+sip" "!^.*$!sip:ann@{host}!" .'


class Refusals(unittest.TestCase):
    """A holds +1201555*, and has lost the number LOST to B, which has routed it."""

    @classmethod
    def setUpClass(cls):
        cluster = cluster_fixture.Cluster(1)
        cls.addClassCleanup(cluster.stop)
        cls.leader = leader = cluster.members[0]
        leader.hurry_hasher()
        cls.texts = {
            key: leader.ctl("key", "add", key, *words.split()).stdout
            for key, words in {
                "a": "--role carrier --ocn A",
                "b": "--role carrier --ocn B",
                "read": "--role carrier --ocn A --scope read",
                "transfer": "--role transfer",
            }.items()
        }
        cls.keys = {key: update_fixture.Key(text) for key, text in cls.texts.items()}
        leader.ctl("allocate", "+1201555*", "--ocn", "A", "--digits", 11)
        leader.ctl("port", "+" + LOST, "--from", "A", "--to", "B", "route=sip:ann@b.example")
        cls.follower = cluster.add("r2", "--learner")
        cls.follower.hurry_hasher()

    def add(self, *records, key="a", **options):
        """Return an UPDATE that adds records, each given as name, type and data."""
        made = update_fixture.message(self.keys[key], **options)
        for owner, *rest in records:
            made.add(owner, 300, *rest)
        return made

    def verdict(self, made, registrar=None):
        answer = update_fixture.send((registrar or self.leader).address, made)
        return answer.rcode, answer.error

    def messages(self, edns):
        """Yield the expected RCODE and code, and a message, for each stage that refuses."""
        cnam = name(OWN), "TXT", "cnam=ANN"

        def add(*records, **options):
            return self.add(*records, edns=edns, **options)

        def requiring(method, *words):
            made = add(cnam)
            getattr(made, method)(*words)
            return made

        yield "NOERROR", None, add(cnam)
        # the query thread
        yield "REFUSED", "not-authorized", add(cnam, key="read")
        yield "REFUSED", "not-authorized", add(cnam, key="transfer")
        yield "NOTAUTH", "not-our-zone", add(cnam, zone="other.example")
        yield "NOTZONE", "outside-zone", add(("other.example.", "TXT", "a"))
        yield "REFUSED", "pin-invalid", add((f"_pin.{name(OWN)}", "TXT", "1"))
        malformed = requiring("present", name(OWN), "TXT", "cnam=ANN")
        malformed.prerequisite[0].ttl = 1
        yield "FORMERR", "format", malformed
        # the worker for keys
        yield "REFUSED", "invalid-value", add(("new._key.A._ocn", "TXT", "md4:AAAA"))
        # the rules
        yield "YXDOMAIN", "name-in-use", requiring("absent", name(LOST))
        yield "NXDOMAIN", "name-missing", requiring("present", name(FREE))
        yield "YXRRSET", "records-exist", requiring("absent", name(LOST), "NAPTR")
        yield "NXRRSET", "records-missing", requiring("present", name(LOST), "URI")
        yield "NXRRSET", "pin-wrong", requiring("present", f"_code.{name(LOST)}", "TXT", "x" * 16)
        yield "REFUSED", "type-not-allowed", add((name(OWN), "DNAME", "a.example."))
        yield "REFUSED", "not-allocated", add((name(FREE), "TXT", "cnam=ANN"))
        yield "REFUSED", "limit", add(*((name(OWN), "TXT", f"x-{i}=1") for i in range(101)))

    def test_each_stage_gives_its_code(self):
        for registrar, edns in itertools.product((self.leader, self.follower), (False, True)):
            for rcode, code, made in self.messages(edns):
                with self.subTest(code, registrar=registrar.address, edns=edns):
                    self.assertEqual(self.verdict(made, registrar), (rcode, code))

    def test_a_retransmission_gets_the_code_again(self):
        data = self.add((name(FREE), "TXT", "cnam=ANN"))
        data.tsig = data.keyring = None
        signed = update_fixture.sign(data.to_wire(), self.keys["a"])
        for registrar in self.leader, self.follower:
            self.assertEqual(
                update_fixture.send_bytes(registrar.address, signed).error, "not-allocated"
            )

    def test_a_late_signature_gets_its_code(self):
        data = update_fixture.message().to_wire()
        signed = update_fixture.sign(data, self.keys["a"], int(time.time()) - 3600)
        self.assertRegex(
            update_fixture.exchange(self.follower.address, signed), rb"(?s)_error.{13}bad-time"
        )

    def test_stock_clients_print_the_code(self):
        path = f"{self.leader.directory}/a.key"
        with open(path, "w") as out:
            out.write(self.texts["a"])
        line = f"add {name(FREE)}.{fixture.ZONE}. 300 TXT cnam=ANN"
        for program in "nsupdate", "knsupdate":
            said = update_fixture.nsupdate(self.leader, [line], path, program).stdout
            self.assertRegex(said, rf'\n_error\.{fixture.ZONE}\.\s.*TXT\s+"not-allocated"\n')
        said = update_fixture.nsupdate(self.leader, ["class CH", "delete a.example."], path).stdout
        self.assertIn('"not-our-zone"', said)

    def test_a_change_at_a_lost_number_names_its_holder(self):
        own = name(OWN), "TXT", "ocn=A"
        for records in (
            [(name(LOST), *route("a.example"))],
            [(name(LOST), "TXT", "ocn=B"), (name(LOST), *route("a.example"))],
            [own, (name(LOST), *route("a.example"))],
            [(name(LOST), "TXT", "colour=red")],
            [(name(LOST), "TXT", "status=released")],
            [(name(LOST, ".w"), "TXT", "colour=red")],
            [(f"_code.{name(LOST)}", "TXT", "B:8FJ2K4M6P8R0T2V4")],
        ):
            with self.subTest(records):
                answer = update_fixture.send(self.follower.address, self.add(*records))
                self.assertEqual((answer.rcode, answer.error), NOT_HOLDER)
                self.assertRegex(answer.reason, rf"\+{LOST}\b.*: B holds it$")

    def test_a_redirect_of_a_ported_out_number_keeps_its_cause(self):
        """OTHER holds the number, but its last carrier may still set its lrn."""
        self.leader.ctl("carrier", "set", "A", "outside_ports=yes")
        self.leader.ctl("port", "+12015550102", "--from", "A", "--to", "OTHER", "lrn=+13125550000")
        redirect = self.add((name("12015550102"), "TXT", "lrn=nowhere"))
        self.assertEqual(self.verdict(redirect), ("REFUSED", "invalid-value"))

    def test_the_api_names_the_holder_too(self):
        client = api.Client(self.leader, self.texts["a"])
        body = {"naptr": [route("a.example")[1], route("c.example")[1]]}
        answer = client.call("PATCH", f"/v1/numbers/+{LOST}", body)
        self.assertIn("B holds it", answer.body["detail"])

    def test_other_mistakes_keep_their_cause(self):
        """They are at the carrier's own number, or in a port of the number or its extension."""
        port = name(LOST), "TXT", "ocn=A"
        for records in (
            [(name(OWN), "TXT", "colour=red"), (name(LOST), "TXT", "cnam=ANN")],
            [port, (name(LOST), "TXT", "colour=red")],
            [port, (name(LOST, ".w"), "TXT", "colour=red")],
            [port, (name(LOST + "1"), "TXT", "colour=red")],
        ):
            with self.subTest(records):
                self.assertEqual(self.verdict(self.add(*records)), ("REFUSED", "unknown-attribute"))
