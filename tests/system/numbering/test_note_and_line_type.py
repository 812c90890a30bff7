"""A number's internal note and line type belong to its holder: they end with
every port, and survive all else. Only the holder, the authority and readers
see the note. A look-up adds the holder's network and the block's locality."""

import csv
import itertools
import json
import subprocess
import unittest

import dns.message

from fixtures import api, fixture, update_fixture as uf

PIN = "tulip-49382177"
SECRET = "arrears"
OWN = (SECRET, "voip")
NONE = (None, None)


def owner(number, *labels):
    return ".".join([*reversed(number[1:]), *labels, fixture.ZONE]) + "."


class Registry(unittest.TestCase):
    """A holds the blocks, and B gains numbers."""

    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        cls.ctl = registrar.ctl
        cls.ctl("pool", "open", "+1201", "--digits", 11, "--aging", 30)
        cls.keys = {
            ocn: cls.ctl(
                "key", "add", f"api.{ocn.lower()}", "--role", "carrier", "--ocn", ocn
            ).stdout
            for ocn in "AB"
        }
        cls.a, cls.b = (api.Client(registrar, key) for key in cls.keys.values())
        cls.operator, cls.public = api.operator(registrar), api.Client(registrar)
        cls.ctl("allocate", "+1201555*", "--ocn", "A", "locality=Newark")
        cls.serial = itertools.count(12015551000)

    def noted(self, number=None, **values):
        number = number or f"+{next(self.serial)}"
        self.a.ok("PATCH", f"/v1/numbers/{number}", {"note": SECRET, "line_type": "voip", **values})
        return number

    def values(self, number):
        found = self.operator.get(f"/v1/numbers/{number}")
        return found.get("note"), found.get("line_type")

    def load(self, query, *rows):
        """Import rows, and return the id of the action."""
        lines = self.operator.load(query, "".join(row + "\n" for row in rows), confirms=True)
        self.assertTrue(lines[-1]["ok"], lines)
        return lines[-1].get("action_id")

    def subscriber(self, number):
        token = self.public.ok("POST", "/v1/login", {"number": number, "pin": PIN})["token"]
        return api.Client(self.registrar, headers={"Authorization": f"Bearer {token}"})

    def whois(self, number, ocn):
        query = dns.message.make_query(owner(number, "w"), "TXT")
        if ocn:
            data = uf.sign(query.to_wire(), uf.Key(self.keys[ocn]))
        return uf.exchange(self.registrar.address, data if ocn else query.to_wire())

    def assert_hidden(self, client, number, text=SECRET):
        """No route that might tell this client about the number has the text."""
        quoted = number.replace("+", "%2B")
        for path, accept in itertools.product(
            (
                f"/v1/numbers/{number}",
                f"/v1/numbers/{number}?at=2020-01-01",
                f"/v1/numbers?prefix={quoted}",
                f"/v1/numbers?q={text}",
                f"/v1/numbers?field=note&q={text}",
                "/v1/numbers?status=aging",
                f"/v1/records?name={owner(number, 'w')}",
                f"/v1/records?prefix={quoted}",
                f"/v1/events?number={quoted}",
                f"/v1/changes?number={quoted}",
                f"/v1/ports?number={quoted}",
                f"/v1/ported?prefix={quoted}",
                f"/rdap/domain/{owner(number)[:-1]}",
            ),
            ("*/*", "text/csv"),
        ):
            body = client.call("GET", path, None, {"Accept": accept}).body
            self.assertNotIn(text, json.dumps(body), path)


class Note(Registry):
    def test_an_export_hides_the_note_of_a_number_that_is_ported_meanwhile(self):
        """The export is much longer than all buffers, so it waits for us before its last row."""
        registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        self.addCleanup(registrar.stop)
        for ocn in "AB":
            registrar.ctl("carrier", "add", ocn)
        numbers = [f"+{12015550000 + i}" for i in range(5000)]
        rows = "".join(f"{number},A{(',' + 'x' * 200) * 3}\n" for number in numbers)
        load = "import", "-", "--format", "csv"
        registrar.ctl(*load, input="number,ocn,assignee,location,note\n" + rows)
        command = fixture.program("e164ctl"), "--config", registrar.config, "export", "--ocn", "A"
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as export:
            header = export.stdout.readline()
            ported = f"number,ocn,note\n{numbers[-1]},B,{SECRET}\n"
            registrar.ctl(*load, "--take-over", input=ported)
            *_, kept, lost = csv.DictReader([header, *export.stdout])
        self.assertEqual(kept["note"], "x" * 200)
        self.assertEqual((lost["number"], lost["ocn"], lost["note"]), ("'" + numbers[-1], "A", ""))

    def test_a_search_in_a_private_field_skips_public_records(self):
        forced, noted = self.noted(), self.noted(zip="misplaced")
        record = f'{owner(forced)} 300 IN TXT "zip=misplaced"\n'
        self.ctl("import", "-", "--format", "zone", "--force", input=record)
        for query, numbers in ("", [forced, noted]), ("&field=zip", [noted]):
            items = self.a.get("/v1/numbers?q=misplaced" + query)["items"]
            self.assertEqual([item["number"] for item in items], numbers)

    def test_only_the_holder_and_the_authority_read_it(self):
        number = self.noted(pin=PIN)
        self.assertEqual(fixture.private(self.a.get(f"/v1/numbers/{number}")), {"note": SECRET})
        self.assertIn(number, self.ctl("list", "--search", SECRET).stdout)
        self.assertRegex(self.ctl("show", number).stdout, f"Internal note +{SECRET}")
        for client in self.public, self.b, self.subscriber(number):
            self.assert_hidden(client, number)
        self.assertEqual(
            [SECRET.encode() in self.whois(number, ocn) for ocn in ("A", "B", None)],
            [True, False, False],
        )
        self.assertNotIn(
            SECRET, str(uf.records(self.registrar.address, ".".join(number[:0:-1]), "TXT"))
        )

    def test_no_event_has_its_text(self):
        number = self.noted()
        self.ctl("set", number, f"note={SECRET} again")
        self.ctl("release", number)
        for client, accept in itertools.product((self.a, self.operator), ("*/*", "text/csv")):
            events = json.dumps(client.get(f"/v1/events?number={number[1:]}", {"Accept": accept}))
            self.assertIn("note", events)
            self.assertNotIn(SECRET, events)

    def test_the_subscriber_cannot_tell_that_there_is_one(self):
        number = self.noted(pin=PIN)
        path, events = f"/v1/numbers/{number}", f"/v1/events?number={number[1:]}"
        subscriber = self.subscriber(number)
        before, history = subscriber.call("GET", path), subscriber.get(events)["items"]
        self.ctl("unset", number, "note")
        self.assertEqual(subscriber.call("GET", path).headers["ETag"], before.headers["ETag"])
        self.ctl("set", number, "note=paid")
        self.assertEqual(subscriber.get(events)["items"], history)
        # the leader computes the same tag
        subscriber.ok(
            "PATCH", path, {"contact": ["jo@mail.example"]}, {"If-Match": before.headers["ETag"]}
        )
        for other in "assignee=Jo", "zip=07024", "assignee=Jo Bo":  # the note is first or last
            self.ctl("set", number, f"note=with {other}", other, "--same-subscriber")
            self.assertEqual(subscriber.get(events)["items"][-1]["what"], [other.split("=")[0]])
        self.assertNotIn("note", json.dumps(subscriber.get(events)))

    def test_the_subscriber_cannot_write_or_test_it(self):
        number = self.noted(pin=PIN)
        path, subscriber = f"/v1/numbers/{number}", self.subscriber(number)
        for note, more in itertools.product((SECRET, "wrong", None), ({}, {"number": number})):
            self.assertEqual(
                subscriber.refusal("PATCH", path, {"note": note, **more}), (403, "not-authorized")
            )
        found = subscriber.get(path)
        found["contact"] = ["jo@mail.example"]
        subscriber.ok("PATCH", path, found)
        self.assertEqual(self.values(number), OWN)
        answers = set()
        for guess in SECRET, "wrong":
            update = uf.message(None, fixture.ZONE)
            update.present("_pin." + owner(number), "TXT", PIN)
            update.present("_has." + owner(number, "w"), "TXT", f"note={guess}")
            update.add(owner(number, "w"), 300, "TXT", "contact=al@mail.example")
            answers.add(uf.send(self.registrar.address, update, "tcp").rcode)
        self.assertEqual(answers, {"REFUSED"})

    def test_nothing_puts_it_at_a_public_name(self):
        number = self.noted()
        self.ctl("set", "--force", "+1201555*", "note=A", expect=1)
        for name in owner(number), "*." + owner("+1201555"), f"a._ocn.{fixture.ZONE}.":
            self.ctl(
                "import", "-", "--format", "zone", input=f'{name} 300 TXT "note=A"\n', expect=1
            )

    def test_it_assigns_the_number_and_has_200_bytes(self):
        number = f"+{next(self.serial)}"
        self.ctl("set", number, "note=" + "a" * 201, expect=1)
        self.ctl("set", number, "note=" + "a" * 200)
        self.assertEqual(self.public.get(f"/v1/numbers/{number}")["status"], "assigned")

    def test_an_order_keeps_both_carriers_notes_apart(self):
        number = self.noted(pin=PIN)
        order = self.b.ok("POST", "/v1/ports", {"numbers": [number], "set": {"note": "bargain"}})
        for client in self.a, self.subscriber(number):
            self.assert_hidden(client, number, "bargain")
            self.assertNotIn("bargain", json.dumps(client.get(f"/v1/ports/{order['id']}")))
        self.assert_hidden(self.b, number)
        self.a.ok("POST", f"/v1/ports/{order['id']}/approve", {})
        self.assertEqual(self.values(number), ("bargain", None))
        self.assert_hidden(self.a, number, "bargain")
        self.assert_hidden(self.b, number)


@fixture.slow
class Moves(Registry):
    def ports(self):
        """Yield ways to port a number to B, each of which returns its action."""
        yield "pin", lambda n: self.b.ok("POST", "/v1/ports", {"numbers": [n], "pin": PIN})[
            "action_id"
        ]
        yield "authority", lambda n: self.operator.ok(
            "POST", "/v1/ports", {"numbers": [n], "from": "A", "to": "B"}
        )["action_id"]
        yield "import", lambda n: self.load("take_over=true", "number,ocn", f"{n},B")
        yield "empty cells", lambda n: self.load(
            "take_over=true", "number,ocn,note,line_type", f"{n},B,,"
        )
        yield "sync", lambda n: self.load(
            f"sync=list{n[1:]}&take_over=true", "number,ocn", f"{n},B"
        )
        yield "zone", lambda n: json.loads(
            self.ctl(
                "import",
                "-",
                "--format",
                "zone",
                "--take-over",
                "--json",
                input=f'{owner(n)} 300 TXT "ocn=B"\n',
            ).stdout.splitlines()[-1]
        )["action_id"]

    def test_every_port_removes_them_and_its_undo_restores_them(self):
        for name, port in self.ports():
            with self.subTest(name):
                number = self.noted(pin=PIN)
                action = port(number)
                self.assertEqual(self.values(number), NONE)
                self.assert_hidden(self.b, number)
                self.ctl("undo", action)
                self.assertEqual(self.values(number), OWN)
                self.assert_hidden(self.b, number)

    def test_a_forced_undo_takes_no_note_along(self):
        for name, port in self.ports():
            with self.subTest(name):
                number = f"+{next(self.serial)}"
                self.a.ok("PATCH", f"/v1/numbers/{number}", {"pin": PIN})
                action = port(number)
                self.ctl("set", number, f"note={SECRET}", "line_type=voip")
                self.ctl("undo", action, "--force")
                self.assertEqual(self.registrar.holder(number), "A")
                self.assertEqual(self.values(number), NONE)

    def test_an_imported_port_keeps_the_subscriber_and_what_its_row_gives(self):
        kept, given = self.noted(), self.noted()
        self.ctl("set", kept, "assignee=Jo", "coordinates=40,-70")
        self.addCleanup(self.ctl, "unset", given, "note")
        self.load(
            "take_over=true", "number,ocn,note,line_type", f"{kept},B,,", f"{given},B,{SECRET},voip"
        )
        self.assertEqual(
            fixture.private(self.b.get(f"/v1/numbers/{kept}")),
            {"assignee": "Jo", "coordinates": [40, -70]},
        )
        self.assertEqual(self.values(given), OWN)

    def test_a_port_removes_those_of_extensions(self):
        self.ctl("pool", "open", "+43720", "--digits", "9-13")
        self.ctl("allocate", "+43720*", "--ocn", "A")
        for k, (name, port) in enumerate(self.ports()):
            with self.subTest(name):
                number = self.noted(f"+43720880{k}", pin=PIN)
                extension = self.noted(number + "12")
                action = port(number)
                self.assertEqual(self.values(extension), NONE)
                later = number + "13"
                self.ctl("set", later, "note=bargain")
                self.ctl("undo", action, "--force")
                self.assertEqual((self.values(extension), self.values(later)[0]), (OWN, None))

    def test_a_number_that_leaves_a_list_takes_no_note_to_its_block(self):
        number, stays = (f"+{next(self.serial)}" for _ in range(2))
        self.load(
            "sync=ports", "number,ocn,note,line_type", f"{number},B,{SECRET},voip", f"{stays},B,,"
        )
        self.assertEqual(self.values(number), OWN)
        self.load("sync=ports", "number,ocn", f"{number},B", f"{stays},B")
        self.assertEqual(self.values(number), OWN)
        self.load("sync=ports", "number,ocn", f"{stays},B")
        self.assertEqual(self.values(number), NONE)
        self.assert_hidden(self.a, number)

    def test_a_relabeling_keeps_them_whatever_the_carriers_say(self):
        self.ctl("carrier", "add", "M", "line_type=mobile", "mcc=310", "mnc=01")
        own, plain = self.noted(), f"+{next(self.serial)}"
        self.ctl("set", plain, "cnam=PLAIN")
        action = self.load("relabel=true", "number,from,ocn", f"{own},A,M", f"{plain},A,M")
        self.assertEqual((self.values(own), self.values(plain)), (OWN, (None, "mobile")))
        self.ctl("undo", action)
        self.assertEqual((self.values(own), self.values(plain)), (OWN, NONE))

    def test_a_relabeling_does_not_lose_the_line_type_of_an_entry(self):
        self.ctl("set", "+12015557*", "line_type=fixed")
        self.ctl("set", "+12015557000", "cnam=A")
        lines = self.operator.load("relabel=true", "number,from,ocn\n+12015557000,A,B\n")
        self.assertIn("reroutes", [line.get("code") for line in lines])

    def test_they_age_with_the_number(self):
        number = self.noted()
        self.ctl("release", number)
        self.assertEqual(fixture.private(self.a.get(f"/v1/numbers/{number}")), {"note": SECRET})
        self.assertNotIn("line_type", self.public.get(f"/v1/numbers/{number}"))
        self.assert_hidden(self.b, number)
        self.ctl("reinstate", number)
        self.assertEqual(self.values(number), OWN)

    def test_the_next_holder_of_an_aging_number_gets_neither(self):
        for name, take in (
            ("pin", lambda n: self.b.ok("POST", "/v1/ports", {"numbers": [n], "pin": PIN})),
            ("force", lambda n: self.ctl("allocate", n, "--ocn", "B", "--force")),
            ("import", lambda n: self.load("take_over=true&force=true", "number,ocn", f"{n},B")),
            ("sync", lambda n: self.load("sync=aging&take_over=true", "number,ocn", f"{n},B")),
        ):
            with self.subTest(name):
                number = self.noted(pin=PIN)
                self.ctl("release", number)
                take(number)
                self.assertEqual(self.registrar.holder(number), "B")
                self.assertEqual(self.values(number), NONE)
                self.assert_hidden(self.b, number)

    def test_an_undo_restores_an_edit(self):
        number = self.noted()
        self.ctl("set", number, "note=paid", "line_type=fixed")
        self.ctl("undo", number)
        self.assertEqual(self.values(number), OWN)

    def test_a_sheet_writes_and_empties_them_and_an_export_is_one(self):
        self.ctl("carrier", "add", "S")
        block, number, taken = "+1201600*", "+12016000001", self.noted()
        head = "number,ocn,Internal note,Line type"
        self.load(
            "sheet=true&take_over=true", head, f"{block},S,,fixed", f"{number},S,{SECRET},voip"
        )
        self.assertEqual((self.values(number), self.values("+12016000002")), (OWN, (None, "fixed")))
        exported = self.ctl("export", "--ocn", "S").stdout.splitlines()
        self.assertEqual(
            [(row["note"], row["line_type"]) for row in csv.DictReader(exported)],
            [("", "fixed"), OWN],
        )
        self.load(
            "sheet=true&take_over=true", "number,ocn", f"{block},S", f"{number},S", f"{taken},S"
        )
        self.assertEqual((self.values(number), self.values(taken)), (OWN, NONE))
        self.load("sheet=true", head, f"{block},S,,", f"{number},S,,")
        self.assertEqual(self.values(number), NONE)
        self.load("sheet=true", *exported)
        self.assertEqual(self.values(number), OWN)


class LookUp(Registry):
    def test_line_type_is_the_numbers_then_the_entrys_then_the_holders(self):
        self.ctl("carrier", "add", "L")
        self.ctl("allocate", "+1201700*", "--ocn", "L")
        path = "/v1/numbers/+12017000001"
        self.assertNotIn("line_type", self.public.get(path))
        for words, expected in (
            (("carrier", "set", "L"), "other"),
            (("set", "+1201700*"), "fixed"),
            (("set", "+120170000*"), "premium"),
            (("set", "+12017000001"), "toll-free"),
        ):
            self.ctl(*words, f"line_type={expected}")
            self.assertEqual(self.public.get(path)["line_type"], expected)
            self.assertRegex(self.ctl("show", "+12017000001").stdout, f"Line type +{expected}")
        self.assertEqual(self.public.get("/v1/numbers/+120170000*")["line_type"], "premium")
        table = self.ctl("routes", "--ocn", "L", "--format", "csv").stdout.splitlines()
        self.assertEqual([row["line_type"] for row in csv.DictReader(table)], ["fixed", "premium"])

    def test_a_ported_number_has_its_new_network_and_its_old_locality(self):
        self.ctl("carrier", "add", "M", "line_type=mobile", "mcc=310", "mnc=012")
        self.ctl("set", "+12015558*", "line_type=fixed")
        self.ctl("port", "+12015558000", "--from", "A", "--to", "M")
        found = self.public.get("/v1/numbers/+12015558000")
        self.assertEqual(
            (found["line_type"], found["carrier"], found["allocation"]["locality"]),
            ("mobile", {"ocn": "M", "name": "M", "mcc": "310", "mnc": "012"}, "Newark"),
        )
        shown = self.ctl("show", "+12015558000").stdout
        self.assertRegex(shown, r"MCC +310\nMNC +012\n")
        self.assertEqual(shown.count("Newark"), 1)
        self.assertIn('"mnc=012"', str(uf.records(self.registrar.address, "m._ocn", "TXT")))

    def test_an_allocation_inside_another_has_only_its_own_locality(self):
        self.ctl("transfer", "+12015559*", "--from", "A", "--to", "B")
        self.assertNotIn("locality", self.public.get("/v1/numbers/+12015559000")["allocation"])
        self.ctl("set", "+12015559*", "locality=Anytown")
        for number in "+12015559000", "+12015559*":
            self.assertEqual(
                self.public.get(f"/v1/numbers/{number}")["allocation"]["locality"], "Anytown"
            )

    def test_writing_a_look_up_back_copies_nothing(self):
        self.ctl("carrier", "add", "W", "line_type=mobile", "mcc=310", "mnc=01")
        self.ctl("allocate", "+1201701*", "--ocn", "W", "locality=Anytown")
        path = "/v1/numbers/+12017010001"
        self.operator.ok("PATCH", path, self.operator.get(path))
        self.assertEqual(self.public.get(path)["status"], "allocated")

    def test_only_the_authority_sets_the_codes_of_a_network(self):
        self.ctl("carrier", "set", "B", "mcc=262", "mnc=001")
        for body in {"mcc": "310"}, {"mnc": None}:
            self.assertEqual(
                self.b.refusal("PATCH", "/v1/carriers/B", body), (403, "not-authorized")
            )
        for change, rcode in (
            lambda update, name: update.add(name, 300, "TXT", "mnc=02"),
            "REFUSED",
        ), (lambda update, name: update.delete(name, "TXT"), "NOERROR"):
            update = uf.message(uf.Key(self.keys["B"]), fixture.ZONE)
            change(update, "b._ocn")
            self.assertEqual(uf.send(self.registrar.address, update).rcode, rcode)
        carrier = self.b.ok("PATCH", "/v1/carriers/B", {"line_type": "voip"})
        self.assertEqual(
            [carrier[name] for name in ("mcc", "mnc", "line_type")], ["262", "001", "voip"]
        )

    def test_wrong_values_are_refused_even_with_force(self):
        for word, advice in (
            ("mcc=31", "3 digits"),
            ("mnc=1", "2 to 3 digits"),
            ("mnc=1a", "only digits"),
            ("line_type=Mobile", "fixed, mobile"),
        ):
            self.assertIn(advice, self.ctl("carrier", "set", "A", word, expect=1).stderr)
        self.assertEqual(self.operator.refusal("PATCH", "/v1/carriers/A", {"mnc": 1})[0], 400)
        self.ctl("set", "--force", "+12015550001", "line_type=cell", expect=1)
