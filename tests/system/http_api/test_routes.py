"""Routing tables as readers see them: their own list, look-ups, and exports."""

import csv
import json
import unittest

from fixtures import api, fixture

A, B, C = (f"sip:{{number}}@{host}.test" for host in "abc")


class Registry:
    """Two carriers with defaults, and nothing else."""

    def __init__(self, test):
        self.registrar = registrar = fixture.Registrar()
        test.addCleanup(registrar.stop)
        registrar.init("--ns", "ns1=127.0.0.1")
        registrar.start()
        registrar.ctl("pool", "open", "+1201", "--digits", "11")
        self.api = {None: api.operator(registrar)}
        for ocn in "1510", "5678":
            key = registrar.ctl("key", "add", f"k.{ocn}", "--role", "carrier", "--ocn", ocn).stdout
            self.api[ocn] = api.Client(registrar, key)
            registrar.ctl("carrier", "set", ocn, f"default_route=sip:{{number}}@{ocn}.test")

    def ctl(self, words, **more):
        return self.registrar.ctl(*words.split(), **more)

    def load(self, text, options=""):
        return self.ctl(f"import - --format csv {options}", input=text)

    def show(self, number):
        return self.api[None].get(f"/v1/numbers/{number}")

    def routes(self, query="", who=None):
        """The items of all pages."""
        page = self.api[who].get(f"/v1/routes?{query}")
        items = page["items"]
        while "next" in page:
            page = self.api[who].get(f"/v1/routes?{query}&cursor={page['next']}")
            items += page["items"]
        return items

    def names(self, query="", who=None):
        return [f"{one['route_prefix']} {one['ocn']}" for one in self.routes(query, who)]


@fixture.slow
class Routes(unittest.TestCase):
    """1510 had +1201555* and +1201556*, and lost both to 5678. One of its numbers stayed."""

    def setUp(self):
        self.one = one = Registry(self)
        one.ctl(f"allocate +1201555* --ocn 1510 route={A} lrn=+12015550000 x-trunk=7")
        one.ctl(f"allocate +1201556* +1201557* --ocn 1510 route={A}")
        one.ctl(f"set +12015571* route={B} cnam=SHOP")
        one.ctl("set +12015550100 cnam=STAYS")
        one.ctl(f"transfer +1201555* +1201556* --from 1510 --to 5678 route={C} x-pop=EWR --force")

    def test_pages_have_each_entry_once(self):
        everything = [
            "+1201555* 1510",
            "+1201555* 5678",
            "+1201556* 1510",
            "+1201556* 5678",
            "+1201557* 1510",
            "+12015571* 1510",
        ]
        for limit in 1, 2, 3, 100:
            self.assertEqual(self.one.names(f"limit={limit}"), everything)
            self.assertEqual(
                self.one.names(f"limit={limit}", "1510"),
                [name for name in everything if name.endswith("1510")],
            )
        self.assertEqual(self.one.names("limit=1&prefix=1201557"), everything[-2:])
        self.assertEqual(self.one.names("carrier=5678&prefix=1201556"), ["+1201556* 5678"])

    def test_page_goes_on_after_a_deleted_entry(self):
        cursor = self.one.api[None].get("/v1/routes?limit=3")["next"]
        self.one.ctl("unset +1201556* route --ocn 1510")
        self.assertEqual(self.one.names(f"limit=100&cursor={cursor}")[0], "+1201556* 5678")

    def test_mistakes_are_refused(self):
        client = self.one.api["1510"]
        self.assertEqual(client.call("GET", "/v1/routes?carrier=5678").status, 403)
        for query in "cursor=1201", "cursor=-1510", "cursor=1-x", "only=old", "prefix=x":
            self.assertEqual(client.call("GET", f"/v1/routes?{query}").status, 400, query)
        self.assertIn(
            "PREFIX*", self.one.ctl("set +12015550100 cnam=X --ocn 1510", expect=1).stderr
        )

    def test_call_that_would_do_nothing_is_refused(self):
        self.assertIn(
            "no carrier has the OCN 9999",
            self.one.ctl("unset +1201557* route --ocn 9999", expect=1).stderr,
        )
        self.assertEqual(
            self.one.api["1510"].call("POST", "/v1/numbers", {"numbers": ["+12015579*"]}).status,
            409,
        )

    def test_refusal_names_the_prefix_once(self):
        problem = (
            self.one.api["1510"]
            .call(
                "PATCH", "/v1/numbers", {"numbers": ["+1201555*"], "carrier": "5678", "cnam": "X"}
            )
            .body
        )
        self.assertEqual(
            (problem["number"], problem["detail"].count("+1201555*")), ("+1201555*", 1)
        )

    def test_entry_takes_no_private_value(self):
        before = self.one.routes()
        for values in (
            {"pin": "tulip-4938"},
            {"assignee": "Jo"},
            {"assignee": "Jo"},
            {"frozen": True},
        ):
            self.assertGreaterEqual(
                self.one.api[None]
                .call(
                    "PATCH", "/v1/numbers", {"numbers": ["+1201557*"], "carrier": "1510", **values}
                )
                .status,
                400,
                values,
            )
        self.assertEqual(self.one.routes(), before)
        self.assertNotIn("tulip", self.one.ctl("export --format zone").stdout)

    def test_item_says_how_the_entry_fits_the_allocations(self):
        self.assertEqual(
            self.one.routes("limit=2", "1510")[:2],
            [
                {
                    "route_prefix": "+1201555*",
                    "ocn": "1510",
                    "holder": "5678",
                    "foreign_lrn": True,
                    "route": A,
                    "lrn": "+12015550000",
                    "x-trunk": "7",
                },
                {
                    "route_prefix": "+1201556*",
                    "ocn": "1510",
                    "holder": "5678",
                    "unused": True,
                    "route": A,
                },
            ],
        )
        self.assertEqual(self.one.names("only=foreign-lrn"), ["+1201555* 1510"])
        self.assertEqual(self.one.names("only=unused"), ["+1201556* 1510"])
        self.one.ctl("transfer +12015567* --from 5678 --to 1510")
        self.one.ctl("set +12015550100 inherit=defaults")
        self.assertEqual(self.one.names("only=unused"), ["+1201555* 1510"])
        self.assertEqual(self.one.names("only=foreign-lrn"), [])

    def test_entry_that_routes_only_the_number_of_its_prefix_is_in_use(self):
        two = Registry(self)
        two.ctl("pool open +4640 --digits 10-14")
        two.ctl("allocate +4640123* --ocn 1510")
        two.ctl(f"set +4640123456* route={A}")
        two.ctl("transfer +4640123456* --from 1510 --to 5678")
        self.assertEqual(two.show("+4640123456")["from_entry"], {"route": "+4640123456*"})
        self.assertEqual(two.names("only=unused"), [])

    def test_command_lists_all_tables_in_each_format(self):
        self.assertRegex(self.one.ctl("routes").stdout, r"\n\+1201556\* +1510 .* 5678 +yes\n")
        self.assertEqual(
            json.loads(self.one.ctl("routes --json").stdout)["items"], self.one.routes()
        )
        rows = list(csv.DictReader(self.one.ctl("routes --format csv").stdout.splitlines()))
        self.assertEqual(
            [(row["ocn"], row["x-trunk"], row["x-pop"]) for row in rows[:2]],
            [("1510", "7", ""), ("5678", "", "EWR")],
        )
        self.assertNotIn("ocn", self.one.ctl("routes --ocn 1510 --format csv").stdout)

    def test_files_restore_every_table_and_answer(self):
        naptr = '10 20 "u" "E2U+email:mailto" "!^.*$!mailto:a@a.test!" .'
        self.one.api["1510"].ok("PATCH", "/v1/numbers/+12015571*", {"naptr": [naptr]})
        self.one.ctl("set +12015570001 inherit=defaults")
        tables, numbers = self.one.ctl("routes --format csv"), self.one.ctl("export")
        self.assertEqual(tables.stderr, "")
        copy = Registry(self)
        copy.load(numbers.stdout)
        copy.load(tables.stdout, "--force")
        self.assertEqual(copy.routes(), self.one.routes())
        for number in "+12015550100", "+12015570001", "+12015571000":
            self.assertEqual(copy.show(number), self.one.show(number))
        for text in numbers.stdout, tables.stdout:
            result = json.loads(copy.load(text, "--json").stdout.splitlines()[-1])
            self.assertEqual((result["added"], result["changed"]), (0, 0))

    def test_export_has_the_own_values_of_each_holder(self):
        rows = {
            row["number"].lstrip("'"): row
            for row in csv.DictReader(self.one.ctl("export").stdout.splitlines())
        }
        self.assertEqual(
            {number: (row["ocn"], row["route"], row["inherit"]) for number, row in rows.items()},
            {
                "+1201555*": ("5678", C, ""),
                "+12015550100": ("1510", "", "table"),
                "+1201556*": ("5678", C, ""),
                "+1201557*": ("1510", A, ""),
                "+12015571*": ("", B, ""),
            },
        )
        self.assertEqual(rows["+1201555*"]["x-pop"], "EWR")

    def test_export_warns_of_an_entry_that_it_leaves_out(self):
        self.assertRegex(self.one.ctl("export").stderr, "on which 1 of its rows.*e164ctl routes")
        self.assertEqual(self.one.ctl("export --ocn 5678").stderr, "")

    def test_zone_file_of_a_carrier_has_its_entries(self):
        self.one.ctl("set +12015570001 inherit=defaults")
        for selection, prefix in ("--ocn 1510", "carrier=1510&prefix=1201557"), ("+1201", ""):
            copy = Registry(self)
            copy.ctl(
                "import - --format zone",
                input=self.one.ctl(f"export --format zone {selection}").stdout,
            )
            self.assertEqual(copy.routes(prefix), self.one.routes(prefix))
            self.assertEqual(copy.show("+12015570001")["inherit"], "defaults")

    def test_lists_have_only_the_entries_of_holders(self):
        def listed(query, who=None):
            return [one["number"] for one in self.one.api[who].get(f"/v1/numbers?{query}")["items"]]

        self.one.ctl(f"set +12015551* +1201999* route={B} --ocn 1510 --force")
        self.assertEqual(listed("", "1510"), ["+12015550100", "+1201557*", "+12015571*"])
        self.assertEqual(
            listed("only=blocks"), ["+1201555*", "+1201556*", "+1201557*", "+12015571*"]
        )
        self.assertEqual(listed("q=a.test"), ["+12015550100", "+1201557*"])
        self.assertEqual(self.one.show("+12015571*")["kind"], "entry")
        self.assertNotIn("kind", self.one.show("+12015551*"))
        self.assertEqual(self.one.show("+12019990000")["status"], "available")
        self.assertEqual(
            self.one.api["5678"].get("/v1/available?prefix=1201999&limit=1")["items"],
            ["+12019990000"],
        )
        self.assertEqual(
            [
                row["number"]
                for row in self.one.api[None].get("/v1/reports/utilization?by=block")["items"]
            ],
            ["+1201555*", "+1201556*", "+1201557*"],
        )
        self.assertEqual(
            self.one.api[None].get(f"/rdap/domain/0.0.0.1.5.5.5.1.0.2.1.{fixture.ZONE}")[
                "entities"
            ][0]["handle"],
            "5678",
        )

    def test_look_up_names_each_source(self):
        def sources(number):
            shown = self.one.show(number)
            return shown["from_entry"], shown["from_carrier"], shown.get("inherit")

        self.one.ctl("set +1201557* lrn=+12015570000")
        self.one.ctl("set +12015572* route=none")
        self.assertEqual(
            sources("+12015571234"), ({"route": "+12015571*", "lrn": "+1201557*"}, [], None)
        )
        self.assertEqual(
            sources("+12015572000"), ({"route": "+12015572*", "lrn": "+1201557*"}, [], None)
        )
        self.assertEqual(
            sources("+12015550100"), ({"route": "+1201555*", "lrn": "+1201555*"}, [], "table")
        )
        self.assertRegex(
            self.one.ctl("show +12015550100").stdout,
            r"(?s)a.test \(from the entry \+1201555\*\)\n.*Inherit +table\n",
        )
        self.one.ctl("port +12015571234 --from 1510 --to 5678")
        self.assertEqual(sources("+12015571234"), ({}, ["route"], "defaults"))

    def test_inherit_is_set_like_a_value(self):
        client, path = self.one.api["1510"], "/v1/numbers/+12015550100"
        client.ok("PATCH", path, {**client.get(path), "inherit": "defaults"})
        self.assertEqual(client.get(path)["uri"], "sip:+12015550100@1510.test")
        self.assertEqual(
            client.get("/v1/events?number=12015550100&order=newest")["items"][0]["changes"],
            {"inherit": ["table", "defaults"]},
        )
        for words in (
            "unset +12015550100 inherit",
            "set +12015550100 inherit=block",
            "set +1201557* inherit=table",
        ):
            self.one.ctl(words, expect=1)

    def test_etag_notices_entries_and_inherit(self):
        self.one.ctl("allocate +12019000000 --ocn 1510")  # no answer depends on its inherit
        for number, change in (
            ("+12019000000", "set +12019000000 inherit=defaults"),
            ("+12015550100", f"set +1201555* route={B} --ocn 1510"),
            ("+12015571*", "set +12015571* cnam=OTHER"),
        ):
            client, path = self.one.api["1510"], f"/v1/numbers/{number}"
            tag = client.call("GET", path).headers["ETag"]
            self.one.ctl(change)
            self.assertEqual(client.call("GET", path, None, {"If-None-Match": tag}).status, 200)
            self.assertEqual(
                client.call("PATCH", path, {"otc": "X"}, {"If-Match": tag}).status, 412, change
            )

    def test_entry_changes_no_holder_of_the_past(self):
        self.one.ctl("unset +1201556* route --ocn 1510")
        self.one.ctl(f"set +12015561* route={B}")
        day = self.one.api[None].get("/v1/events?order=newest")["items"][0]["time"][:10]
        self.assertEqual(
            [
                (one["ocn"], one["block"])
                for one in self.one.show(f"+12015561000?at=2020-01-01/{day}")["holders"]
            ],
            [("1510", "+1201556*"), ("5678", "+1201556*")],
        )

    def test_history_has_the_values_of_the_carriers_own_entry(self):
        self.one.ctl(f"set +1201555* route={B} --ocn 1510")
        event = self.one.api["1510"].get("/v1/events?order=newest")["items"][0]
        self.assertEqual((event["number"], event["changes"]), ("+1201555*", {"route": [A, B]}))
        self.assertRegex(self.one.ctl("history +1201555*").stdout, r"changed .* of 1510")

    def test_numbers_under_an_entry_do_not_depend_on_the_default(self):
        self.one.ctl("unset +1201557* route")
        self.one.ctl("set +12015572* cnam=INN")
        self.one.ctl(f"set +12015573* route={C} --ocn 5678 --force")
        answer = self.one.api["1510"].ok(
            "PATCH", "/v1/carriers/1510?dry_run=true", {"default_route": None}
        )
        self.assertIn(9000, [one.get("count") for one in answer["warnings"]])

    def test_plan_names_a_lost_lrn_only_while_it_serves_a_number(self):
        plan = "number,ocn\n+1201555*,5678\n+1201556*,5678\n+1201557*,1510\n"
        self.one.load(plan, "--sync plan --take-over")
        self.assertIn("+12015550000 of 1510", self.one.load(plan, "--sync plan --dry-run").stderr)
        self.one.ctl("set +12015550100 lrn=+12015570000")
        self.assertNotIn("+12015550000", self.one.load(plan, "--sync plan --dry-run").stderr)
