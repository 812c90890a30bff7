"""Advice works: whoever does what a refusal says gets what they wanted. The stories are in advice/,
and fixtures/advice.py explains their notation."""

import json
import pathlib
import re
import resource
import socket
import unittest

from fixtures import advice, api, fixture, secondary_fixture


class Case(unittest.TestCase):
    def follow(self, name):
        stories = advice.read_stories(name)
        registry = advice.Registry(len(stories))
        self.addCleanup(registry.registrar.stop)
        for place, (title, lines) in enumerate(stories, advice.FIRST_PLACE):
            with self.subTest(title):
                advice.Story(registry, place).play(lines)


@fixture.slow
class Users(Case):
    def test_numbering(self):
        self.follow("numbering")

    def test_routes(self):
        self.follow("routes")

    def test_ports_and_keys(self):
        self.follow("access")

    def test_imports(self):
        self.follow("imports")

    def test_commands_and_calls(self):
        self.follow("requests")

    def test_spellings_and_details(self):
        self.follow("details")

    def test_subscribers_and_undos(self):
        self.follow("subscribers")

    def test_limits(self):
        self.follow("limits")


@fixture.slow
class Scripted(unittest.TestCase):
    """Advice that needs a loop, or more than the notation of the stories can say."""

    @classmethod
    def setUpClass(cls):
        cls.registry = advice.Registry(7)
        cls.addClassCleanup(cls.registry.registrar.stop)
        cls.registry.registrar.hurry_hasher()

    def story(self, place):
        return advice.Story(self.registry, advice.FIRST_PLACE + place)

    def test_a_long_range_is_ported_with_the_lines_of_its_codes(self):
        story = self.story(0)
        story.play(["A port-code OWN0000..OWN1000 --for B"])
        lines = "|".join(line for line in story.said.splitlines() if line.startswith("+"))
        story.play(
            [
                f"B port OWN0000..OWN1000 --code {lines.split()[-1]} route=sip:a@b.test",
                "! give the lines that 'port-code' printed to (...)",
                f"B port $1 [[{lines}]] route=sip:a@b.test",
                "= OWN0000 ocn=B",
                "= OWN1000 ocn=B",
            ]
        )

    def test_numbers_with_many_pins_are_ported_in_parts_or_with_a_code(self):
        pin = "[[4938217750]]"
        self.story(1).play(
            [
                *(f"A allocate OWN01{i:02} --new-pin-file {pin}" for i in range(17)),
                f"B port OWN0100..OWN0116 --pin-file {pin} route=sip:a@b.test",
                "! name fewer numbers, or use a port code",
                f"B port OWN0100..OWN0101 --pin-file {pin} route=sip:a@b.test --dry-run",
                "A port-code OWN0100..OWN0116 --for B --json",
                '> "code": "(...)"',
                "B port OWN0100..OWN0116 --code $1 route=sip:a@b.test",
                "= OWN0116 ocn=B",
            ]
        )

    def test_a_carrier_that_has_tried_too_many_pins_ports_with_a_code(self):
        self.story(2).play(
            [
                "op carrier add OCN1 pin_attempts_per_day=1",
                "A allocate OWN0100..OWN0101 --new-pin-file [[4938217750]]",
                "OCN1 port OWN0100 --pin-file [[5049328861]] route=sip:a@b.test",
                "! wrong",
                "OCN1 again",
                "! wrong",
                "OCN1 port OWN0101 --pin-file [[4938217750]] route=sip:a@b.test",
                "! at all numbers together; ... or port with a code",
                "A port-code OWN0101 --for OCN1 --json",
                '> "code": "(...)"',
                "OCN1 port OWN0101 --code $1 route=sip:a@b.test",
                "= OWN0101 ocn=OCN1",
            ]
        )

    def test_a_carrier_with_too_many_keys_gets_one_from_the_authority(self):
        story = self.story(3)
        client = api.Client(self.registry.registrar, self.registry.key_of("D").read_text())
        for i in range(100):
            client.ok("POST", "/v1/keys", {"name": f"k{i}.D", "role": "carrier", "scope": "read"})
        story.play(
            [
                "D key revoke k0.D",
                "D key add last.D --role carrier --scope read",
                "! revoke one, and wait until it is a day old; or ask the authority for this key",
                "op again --ocn D",
                "LAST.D whoami",
            ]
        )

    def test_what_a_secondary_cannot_answer_is_asked_of_a_registrar(self):
        registrar, key = self.registry.registrar, self.registry.key_of("A").read_text()
        secondary = secondary_fixture.Secondary(
            secondary_fixture.transfer_key(registrar), [registrar]
        )
        self.addCleanup(secondary.start().stop)
        secondary.catch_up(registrar)
        path = "/v1/numbers/+12012209999"
        for query, headers in ("?last_ported=true", {}), ("", {"E164-Min-Slot": "1"}):
            got = api.Client(secondary, key).call_once("GET", path + query, None, headers)
            self.assertIn("needs a registrar: ask one", got.body["detail"])
            api.Client(registrar, key).get(path + query, headers)
        api.Client(secondary, key).get(path)

    def test_a_body_is_sent_in_larger_chunks(self):
        client = api.Client(self.registry.registrar, self.registry.key_of("A").read_text())
        body = json.dumps({"numbers": ["+12012200100"] * 25}).encode()

        def send(size):
            chunks = [body[at : at + size] for at in range(0, len(body), size)]
            return client.call("POST", "/v1/lookups", iter(chunks)).body

        advised = re.search(r"send (\d+) bytes or more in each", send(1)["detail"])
        self.assertEqual(len(send(int(advised[1]))["items"]), 25)

    def test_a_subscriber_asks_the_carrier(self):
        story = self.story(4)
        story.play(["A allocate OWN0100 --new-pin-file [[4938217750]]"])
        number = story.expand("OWN0100")
        subscriber = api.subscriber(self.registry.registrar, number, "4938217750")
        got = subscriber.call("POST", "/v1/numbers/release", {"numbers": [number]})
        self.assertIn("ask your carrier", got.body["detail"])
        story.play(["A release OWN0100", "= OWN0100 status=aging"])

    def test_a_carriers_large_file_is_split(self):
        path = self.registry.write("number,cnam\n")
        self.addCleanup(path.unlink)
        with open(path, "r+") as file:
            file.truncate((128 << 20) + 1)
        story = self.story(5)
        story.play(
            [
                f"A import {path}",
                "! split it, or if it is a sheet, let the authority import it",
                "A import [[number,cnam OWN0100,ANN]]",
                "= OWN0100 cnam=ANN",
            ]
        )

    def test_a_client_keeps_its_connection_open_while_it_waits(self):
        story, key = self.story(6), api.basic(self.registry.key_of("A").read_text())
        number = story.expand("OWN0100")
        head = (
            f"GET /v1/events?number={number}&type=released&wait=60 HTTP/1.0\r\nAuthorization: {key}"
        )
        address = fixture.LOOPBACK, self.registry.registrar.http_port
        for closes, expected in (True, "keep it open"), (False, number):
            with socket.create_connection(address, fixture.PATIENCE) as connection:
                connection.sendall(f"{head}\r\n\r\n".encode())
                if closes:
                    connection.shutdown(socket.SHUT_WR)
                else:
                    story.play(["A allocate OWN0100", "A release OWN0100"])
                with connection.makefile() as answer:
                    self.assertIn(expected, answer.read())


class AddressSpace(unittest.TestCase):
    def test_an_import_gets_its_memory_with_a_smaller_zone(self):
        if re.search(b"__[at]san_init", pathlib.Path(fixture.program("e164d")).read_bytes()):
            self.skipTest("a sanitizer needs all the address space")
        registrar = fixture.Registrar()
        registrar.init()

        def load(setting, expect):
            """Import a number, with only 2 GiB of address space to spare."""
            registrar.write_config(f"zone-max-size: {setting}\n")
            pid = registrar.start().child.pid
            try:
                pages = int(pathlib.Path(f"/proc/{pid}/statm").read_text().split()[0])
                limit = pages * resource.getpagesize() + (2 << 30)
                resource.prlimit(pid, resource.RLIMIT_AS, (limit, limit))
                text = "number,ocn\n+12015550100,A\n"
                return registrar.ctl("import", "-", "--format", "csv", input=text, expect=expect)
            finally:
                registrar.stop()

        said = load("4G", 4).stderr
        self.assertIn("lower its setting 'zone-max-size'", said)
        self.assertIn("run the command again when that cause is removed", said)
        load("64M", 0)


@fixture.slow
@unittest.skipUnless(fixture.Options.is_long, "only with --long")
class Large(Case):
    def test_limits_that_take_long_to_reach(self):
        self.follow("large")

    def test_limits_of_bulk_work(self):
        self.follow("huge")


@fixture.slow
class Operator(unittest.TestCase):
    def test_setup_and_operation(self):
        for title, lines in advice.read_stories("operator"):
            with self.subTest(title):
                advice.Story(advice.Machine(), advice.FIRST_PLACE).play(lines)
            fixture.clean_up()
