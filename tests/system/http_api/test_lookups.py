"""The day of the last port, look-ups of many numbers, and the caller name as text."""

import csv
import datetime
import io
import json
import os
import time
import unittest

from fixtures import api, fixture

COLUMNS = "text,number,status,ocn,carrier,ported,lrn,line_type,mcc,mnc,error".split(",")
CSV = {"Accept": "text/csv"}


def today():
    return datetime.datetime.now(datetime.timezone.utc).strftime("%F")


def rows_of(text):
    return list(csv.DictReader(io.StringIO(text)))


class Registry(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        cls.addClassCleanup(registrar.stop)
        registrar.init("--ns", "ns1=127.0.0.1", "--country", "US")
        registrar.start()
        cls.ctl = registrar.ctl
        cls.ctl("pool", "open", "+1201", "--digits", "11")
        cls.anybody = api.Client(registrar)
        cls.api = {}
        for name in "1510", "5678", "9031", "transfer":
            role = ["carrier", "--ocn", name] if name.isdigit() else [name]
            key = cls.ctl("key", "add", f"k.{name}", "--role", *role).stdout
            cls.api[name] = api.Client(registrar, key)
        cls.key_file = os.path.join(registrar.directory, "transfer.key")
        with open(cls.key_file, "w") as out:
            out.write(key)
        cls.ctl("allocate", "+1201555*", "--ocn", "1510", "route=sip:{number}@first.example")

    def load(self, rows, *words):
        """The id of the action."""
        said = self.ctl("import", "-", "--format", "csv", "--json", *words, input=rows).stdout
        return json.loads(said.splitlines()[-1]).get("action_id")

    def remote(self, *words, **kwargs):
        return fixture.run(
            [fixture.program("e164ctl"), "--server", self.registrar.url, *words], **kwargs
        )

    def subscriber(self, number):
        api.operator(self.registrar).ok("PATCH", f"/v1/numbers/{number}", {"pin": "tulip-49380"})
        login = self.anybody.ok("POST", "/v1/login", {"number": number, "pin": "tulip-49380"})
        return api.Client(self.registrar, headers={"Authorization": f"Bearer {login['token']}"})


class LastPort(Registry):
    def last(self, number):
        return self.api["transfer"].get(f"/v1/numbers/{number}?last_ported=true").get("last_ported")

    def port(self, number, losing, gaining):
        said = self.ctl("port", number, "--from", losing, "--to", gaining, "--json").stdout
        return json.loads(said)["action_id"]

    def dated(self, number):
        self.load(f"number,ocn,since\n{number},5678,2019-05-01\n", "--take-over")

    def test_a_port_has_its_own_day_also_back_to_the_blocks_carrier(self):
        number, first_day = "+12015550100", today()
        self.assertIsNone(self.last(number))
        self.ctl("set", number, "cnam=SHOP")
        self.assertIsNone(self.last(number))
        for losing, gaining in ("1510", "5678"), ("5678", "1510"):
            self.port(number, losing, gaining)
            self.assertIn(self.last(number), (first_day, today()))

    def test_an_imported_port_has_the_day_of_its_row_or_none(self):
        self.load(
            "number,ocn,since\n+12015550110,5678,2019-05-01\n+12015550111,5678,\n", "--take-over"
        )
        self.assertEqual(
            (self.last("+12015550110"), self.last("+12015550111")), ("2019-05-01", None)
        )
        self.load("number,ocn\n+12015550110,9031\n", "--take-over")
        self.assertIsNone(self.last("+12015550110"))

    def test_a_row_of_today_dates_its_port_too(self):
        """These are the ports that a fraud check is about."""
        today = time.strftime("%F", time.gmtime())
        self.load(f"number,ocn,since\n+12015550112,5678,{today}\n", "--take-over")
        self.assertGreaterEqual(self.last("+12015550112") or "", today)

    def test_a_sync_dates_a_port_likewise(self):
        self.load("number,ocn,since\n+12015550115,5678,2020-02-29\n", "--sync", "ports")
        self.assertEqual(self.last("+12015550115"), "2020-02-29")

    def test_a_sheet_keeps_the_day_and_an_export_lacks_it(self):
        self.ctl("carrier", "add", "7777")
        self.load("number,ocn,since\n+12015550116,7777,2019-05-01\n", "--take-over")
        api.operator(self.registrar).load(
            "sheet=true&ocn=7777", "number,cnam\n+12015550116,NEW\n", confirms=True
        )
        self.assertEqual(self.anybody.get("/v1/numbers/+12015550116/cnam"), "NEW")
        self.assertEqual(self.last("+12015550116"), "2019-05-01")
        self.assertNotIn("last_ported", self.ctl("export").stdout)

    def test_an_undone_port_does_not_count(self):
        self.dated(number := "+12015550120")
        self.ctl("undo", self.port(number, "5678", "9031"))
        self.assertEqual(self.last(number), "2019-05-01")
        self.ctl("undo", self.port("+12015550121", "1510", "5678"))
        self.assertIsNone(self.last("+12015550121"))

    def test_an_undone_port_to_the_present_holder_does_not_count(self):
        self.dated(number := "+12015550122")
        actions = [self.port(number, "5678", "9031"), self.port(number, "9031", "5678")]
        for action in reversed(actions):
            self.ctl("undo", action)
        self.assertEqual(self.last(number), "2019-05-01")

    def test_a_port_counts_again_when_its_undo_is_undone(self):
        self.dated(number := "+12015550123")
        first_day = today()
        self.ctl("undo", self.port(number, "5678", "9031"))
        self.ctl("undo", self.registrar.history(number)[-1]["action_id"])
        self.assertIn(self.last(number), (first_day, today()))

    def test_a_relabeling_is_no_port_and_keeps_the_day(self):
        self.dated(number := "+12015550130")
        action = self.load(f"number,from,ocn,since\n{number},5678,9031,2021-01-01\n", "--relabel")
        self.assertEqual(self.anybody.get(f"/v1/numbers/{number}")["carrier"]["ocn"], "9031")
        self.assertEqual(self.last(number), "2019-05-01")
        self.ctl("undo", action)
        self.assertEqual(self.last(number), "2019-05-01")

    def test_the_day_returns_with_a_reinstated_number(self):
        self.dated(number := "+12015550140")
        self.ctl("release", number)
        self.assertIsNone(self.last(number))
        self.ctl("reinstate", number)
        self.assertEqual(self.last(number), "2019-05-01")

    def test_the_next_subscriber_has_no_day(self):
        self.ctl("pool", "open", "+1202", "--digits", "11", "--aging", 0)
        self.ctl("allocate", "+1202555*", "--ocn", "1510")
        self.dated(number := "+12025550100")
        self.port(number, "5678", "1510")
        self.ctl("release", number)
        self.ctl("set", number, "cnam=NEXT")
        self.assertIsNone(self.last(number))

    def test_an_extension_has_the_day_of_its_number(self):
        self.ctl("pool", "open", "+4930", "--digits", "10-13")
        self.ctl("allocate", "+4930123*", "--ocn", "1510")
        self.dated("+4930123456")
        self.assertEqual(self.last("+493012345612"), "2019-05-01")

    def test_many_edits_hide_no_port_but_the_search_is_bounded(self):
        self.dated(number := "+12015550150")
        for i in range(120):
            self.api["5678"].ok("PATCH", f"/v1/numbers/{number}", {"cnam": f"N{i}"})
        self.assertEqual(self.last(number), "2019-05-01")
        for ocn in ("9031", "5678") * 51:
            api.operator(self.registrar).load(
                "relabel=true&take_over=true", f"number,ocn\n{number},{ocn}\n"
            )
        self.assertIsNone(self.last(number))

    def test_it_needs_a_key_and_the_parameter(self):
        self.dated(number := "+12015550160")
        path = f"/v1/numbers/{number}"
        for client, status in (self.anybody, 401), (self.subscriber(number), 403):
            self.assertEqual(
                client.refusal("GET", f"{path}?last_ported=true"), (status, "not-authorized")
            )
            self.assertNotIn("last_ported", client.get(f"{path}?last_ported=false"))
        self.assertNotIn("last_ported", self.api["5678"].get(path))

    def test_it_can_be_written_back_but_not_changed(self):
        self.dated(number := "+12015550170")
        got = self.api["5678"].call("GET", f"/v1/numbers/{number}?last_ported=true")
        self.api["5678"].ok(
            "PATCH",
            f"/v1/numbers/{number}",
            {**got.body, "last_ported": "2001-01-01", "cnam": "A"},
            {"If-Match": got.headers["ETag"]},
        )
        self.assertEqual(self.last(number), "2019-05-01")

    def test_show_asks_for_it_only_with_a_key(self):
        self.dated(number := "+12015550180")
        self.assertRegex(self.ctl("show", number).stdout, "Last ported +2019-05-01")
        self.assertIn("2019-05-01", self.remote("--key", self.key_file, "show", number).stdout)
        self.assertNotIn("Last ported", self.remote("show", number).stdout)


class Many(Registry):
    def look_up(self, texts, headers=None):
        return self.api["1510"].ok("POST", "/v1/lookups", {"numbers": texts}, headers)

    def test_each_result_is_that_of_a_caller_without_a_key(self):
        self.ctl("set", "+12015550100..+12015550101", "cnam=SHOP", "assignee=Ann")
        self.ctl("release", "+12015550101")
        texts = [
            "+12015550100",
            "+12015550101",
            "(201) 555-0102",
            "+12019990000",
            "+442079460123",
            "+12015550100",
        ]
        self.assertEqual(
            self.look_up(texts)["items"],
            [
                {"text": text, "result": self.anybody.get(f"/v1/numbers/{text.replace(' ', '')}")}
                for text in texts
            ],
        )

    def test_a_text_that_is_no_single_number_stops_no_other(self):
        bad = ["", "n/a", "+1201555*", "+12015550100..+12015550101", "+" + "1" * 300, '"\\\n\u00e9']
        *errors, last = self.look_up([*bad, "+12015550100"])["items"]
        self.assertEqual(errors, [{"text": text, "error": "not-a-number"} for text in bad])
        self.assertEqual(last["result"]["carrier"]["ocn"], "1510")

    def test_the_country_reads_national_numbers(self):
        found = self.api["1510"].ok(
            "POST", "/v1/lookups?country=GB", {"numbers": ["020 7946 0123"]}
        )
        self.assertEqual(found["items"][0]["result"]["number"], "+442079460123")

    def test_it_needs_a_key_of_any_role(self):
        call = "POST", "/v1/lookups", {"numbers": []}
        self.assertEqual(self.api["transfer"].ok(*call), {"items": []})
        self.assertEqual(self.anybody.call(*call).status, 401)
        self.assertEqual(self.subscriber("+12015550110").call(*call).status, 403)

    def test_a_malformed_or_long_list_is_refused(self):
        self.assertEqual(len(self.look_up(["+12015550100"] * 1000)["items"]), 1000)
        for body, status, field in (
            ({}, 400, "/numbers"),
            ({"numbers": "1"}, 400, "/numbers"),
            ({"numbers": ["1", 12015550100]}, 400, "/numbers/1"),
            ({"numbers": ["1"] * 1001}, 413, "/numbers"),
        ):
            got = self.api["1510"].call("POST", "/v1/lookups", body)
            self.assertEqual((got.status, got.body["field"]), (status, field))

    def test_numbers_with_many_records_cannot_make_an_answer_of_any_size(self):
        for subject, name in ("+120155508*", "a"), ("+12015550800", "b"):
            self.api["1510"].ok(
                "PATCH", f"/v1/numbers/{subject}", {f"x-{name}{i}": '"' * 240 for i in range(10)}
            )
        texts = ["+12015550800"] * 1000
        self.assertEqual(
            self.api["5678"].refusal("POST", "/v1/lookups", {"numbers": texts}), (413, "too-large")
        )
        self.assertEqual(len(rows_of(self.look_up(texts, CSV))), 1000)

    def test_csv_has_a_row_for_each_text_and_no_formula(self):
        self.ctl(
            "carrier", "set", "5678", "name==SUM(1,2)", "line_type=mobile", "mcc=310", "mnc=012"
        )
        self.load("number,ocn,lrn\n+12015550130,5678,+12015560000\n", "--take-over")
        self.ctl("set", "+120155509*", "line_type=voip")
        text = self.look_up(["201-555-0130", "+12015550900", "=1+1\n@x", "+12019990000"], CSV)
        self.assertEqual(
            list(csv.reader(io.StringIO(text))),
            [
                COLUMNS,
                [
                    "201-555-0130",
                    "+12015550130",
                    "assigned",
                    "5678",
                    "'=SUM(1,2)",
                    "true",
                    "+12015560000",
                    "mobile",
                    "310",
                    "012",
                    "",
                ],
                [
                    "+12015550900",
                    "+12015550900",
                    "allocated",
                    "1510",
                    "1510",
                    "false",
                    "",
                    "voip",
                    "",
                    "",
                    "",
                ],
                ["'=1+1 @x", *[""] * 9, "not-a-number"],
                ["+12019990000", "+12019990000", "available", *[""] * 8],
            ],
        )

    def show(self, data, **kwargs):
        path = os.path.join(fixture.scratch(), "list")
        with open(path, "wb") as out:
            out.write(data)
        return self.remote("--key", self.key_file, "show", "--list", path, **kwargs)

    def test_show_prints_a_list_of_any_length_under_one_header(self):
        numbers = [f"+1201555{n:04}" for n in range(2500)]
        shown = self.show(b"\xef\xbb\xbf" + "\r\n\r\n".join(numbers).encode())
        self.assertEqual([row["number"] for row in rows_of(shown.stdout)], numbers)
        self.assertEqual(self.show(b"").stdout, ",".join(COLUMNS) + "\n")

    def test_show_gives_each_bad_line_a_row_and_then_fails(self):
        bad = [
            b"phone 1",
            b"phone",
            b'"+12015550100" 1',
            b"+12015550100\1",
            b"+12015550100" + b" " * 10_000 + b"1",
            *[b'"' * 500] * 400,
        ]
        shown = self.show(b"\n".join([*bad, b"+12015550100\n"]), expect=1)
        self.assertEqual(
            [row["error"] for row in rows_of(shown.stdout)], ["not-a-number"] * len(bad) + [""]
        )
        self.assertIn(f"{len(bad)} of {len(bad) + 1} lines failed", shown.stderr)

    def test_show_needs_a_key_and_nothing_but_the_list(self):
        shown = self.remote("show", "--list", "-", input="+12015550100\n", expect=1)
        self.assertEqual((shown.stdout, shown.stderr.count("needs a key")), ("", 1))
        for word in "+12015550100", "--json":
            self.ctl("show", "--list", "-", word, input="", expect=2)


class CallerName(Registry):
    def name(self, number):
        return self.anybody.get(f"/v1/numbers/{number}/cnam")

    def test_the_name_is_the_own_or_inherited_one_or_empty(self):
        self.ctl("set", "+120155501*", "cnam=BLOCK")
        self.ctl("set", "+12015550100", "cnam=OWN")
        self.ctl("set", "+12015550101..+12015550102", "assignee=Ann")
        self.ctl("release", "+12015550102")
        for number, name in (
            ("+12015550100", "OWN"),
            ("+12015550101", "BLOCK"),
            ("+12015550102", ""),
            ("+12015550103", "BLOCK"),
            ("+12015550200", ""),
            ("+442079460123", ""),
        ):
            self.assertEqual(self.name(number), name, number)

    def test_it_keeps_only_harmless_characters(self):
        self.ctl("set", "+12015550300", "cnam=a-Z 0.9&!#%'()*+,/:;=?@_")
        self.assertEqual(self.name("+12015550300"), "a-Z 0.9&")

    def test_words_stay_apart(self):
        for stored, served in (
            ("DOE,JANE", "DOE JANE"),
            ("(O'NEIL, JO)", "ONEIL JO"),
            ("CAFÉ/BAR", "CAFÉ BAR"),
            ("?", ""),
        ):
            self.ctl("set", "+12015550301", f"cnam={stored}")
            self.assertEqual(self.name("+12015550301"), served)

    def test_letters_of_each_script_are_imported_and_served_whole(self):
        names = dict(
            enumerate(
                ("José Müller", "Nguyễn", "Νίκος", "Иванов", "כהן", "محمد", "佐々木 さくら", "김민준"),
                12015550310,
            )
        )
        path = os.path.join(fixture.scratch(), "names.csv")
        with open(path, "w", encoding="utf-8") as file:
            csv.writer(file).writerows([("number", "cnam"), *((f"+{n}", names[n]) for n in names)])
        self.ctl("import", path)
        exported = self.ctl("export").stdout
        for number, name in names.items():
            self.assertEqual(self.name(f"+{number}"), name)
            self.assertIn(name, exported)

    def test_every_error_has_an_empty_body(self):
        path = "/v1/numbers/+12015550100/cnam"
        for status, client, *call in (
            (400, self.anybody, "GET", "/v1/numbers/+anonymous/cnam"),
            (400, self.anybody, "GET", f"{path}?x=1"),
            (400, self.anybody, "GET", path, None, {"E164-Min-Slot": "x"}),
            (401, api.Client(self.registrar, "no:AAAA"), "GET", path),
            (412, self.anybody, "GET", path, None, {"If-Match": '"x"'}),
        ):
            got = client.call(*call)
            self.assertEqual((got.status, got.body), (status, ""))

    def test_so_has_a_path_that_fits_no_route(self):
        for path in "/cnam", "+1/2/cnam", "+12015550100/cnam/", "+12015550100/cnam.txt":
            connection = self.anybody.connect()
            self.addCleanup(connection.close)
            connection.request("GET", f"/v1/numbers/{path}")
            answer = connection.getresponse()
            self.assertEqual((answer.status, answer.read()), (404, b""))
