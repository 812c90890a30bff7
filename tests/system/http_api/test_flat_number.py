"""A number is one flat JSON object, in which each caller sees only what it may."""

from fixtures import api, fixture, sheets, update_fixture, wire

NUMBER, PIN = "+12015550100", "tulip-49382177"
PATH = f"/v1/numbers/{NUMBER}"
PUBLIC = {"route": "sip:ann@pbx.example", "cnam": "ANN", "x-desk": "7"}
PRIVATE = {
    "assignee": "Ann Lee",
    "zip": "07030",
    "location": "1 Main St",
    "coordinates": [40.5, -74.25],
    "contact": ["ann@example.net"],
    "note": "pays late",
}


@fixture.slow
class Number(sheets.Registry):
    def setUp(self):
        super().setUp()
        self.ctl("pool", "open", "+1201", "--digits", 11)
        self.holder = self.carrier("A")
        self.holder.ok(
            "POST", "/v1/numbers", {"numbers": [NUMBER], **PUBLIC, **PRIVATE, "pin": PIN}
        )

    def add_text(self, text, below=""):
        name = wire.owner_of(NUMBER[1:], below + fixture.ZONE)
        done = update_fixture.nsupdate(self.registrar, [f'update add {name} 300 TXT "{text}"'])
        self.assertEqual(update_fixture.rcode_of(done), "NOERROR")

    def client(self, name, *words):
        return api.Client(self.registrar, self.ctl("key", "add", name, "--role", *words).stdout)

    def test_each_caller_sees_exactly_its_private_values(self):
        self.add_text("x-tariff=gold", "w.")
        anybody = api.Client(self.registrar)
        token = anybody.ok("POST", "/v1/login", {"number": NUMBER, "pin": PIN})["token"]
        everything = {**PRIVATE, "private_x": {"x-tariff": "gold"}}
        for who, shown, private in (
            ("holder", self.holder.get(PATH), everything),
            ("holder's list", self.holder.get("/v1/numbers")["items"][0], everything),
            (
                "clerk",
                self.client("r.A", "carrier", "--ocn", "A", "--scope", "read").get(PATH),
                everything,
            ),
            ("operator", self.boss.get(PATH), everything),
            ("authority", self.client("boss", "authority").get(PATH), everything),
            ("reader", self.client("audit", "reader").get(PATH), everything),
            (
                "subscriber",
                anybody.ok("GET", PATH, None, {"Authorization": f"Bearer {token}"}),
                {name: value for name, value in everything.items() if name != "note"},
            ),
            ("rival", self.carrier("B").get(PATH), {}),
            ("secondary", self.client("ns", "transfer").get(PATH), {}),
            (
                "bulk",
                self.holder.ok("POST", "/v1/lookups", {"numbers": [NUMBER]})["items"][0]["result"],
                {},
            ),
            ("anybody", api.Client(self.registrar).get(PATH), {}),
        ):
            self.assertEqual(
                (fixture.public(shown), fixture.private(shown), "has_pin" in shown),
                (PUBLIC, private, bool(private)),
                who,
            )

    def test_writing_an_answer_back_publishes_nothing(self):
        self.add_text("x-desk=secret", "w.")
        self.add_text("status=assigned")
        shown = self.holder.get(PATH)
        self.assertEqual((shown["status"], shown["status_label"]), ("assigned", "assigned"))
        self.holder.ok("PATCH", PATH, {**shown, "cnam": "LEE"})
        self.assertEqual(self.holder.get(PATH), {**shown, "cnam": "LEE"})

    def test_the_edit_of_a_read_only_member_does_not_pass_for_a_change(self):
        shown = self.holder.get(PATH)
        for edit in (
            {"uri": "sip:new@pbx.example"},
            {"status": "allocated"},
            {"private_x": {"x-desk": "8"}},
        ):
            self.assertEqual(self.holder.refusal("PATCH", PATH, shown | edit)[0], 422)

    def test_the_advice_for_a_backup_of_an_inherited_route_works(self):
        pair = {"route": "sip:{number}@one.example", "backup_route": "sip:{number}@two.example"}
        self.ctl("carrier", "set", "A", "default_route=" + pair["route"])
        self.ctl("unset", NUMBER, "Route", "PIN")
        self.assertIn(
            "send only route and backup_route",
            self.holder.call("PATCH", PATH, self.holder.get(PATH) | pair).body["detail"],
        )
        self.holder.ok("PATCH", PATH, pair)

    def test_the_carriers_line_type_is_inherited_until_it_is_edited(self):
        self.ctl("carrier", "set", "A", "line_type=voip")
        for edit, wanted in ({"cnam": "LEE"}, ("voip", ["line_type"])), (
            {"line_type": "fixed"},
            ("fixed", []),
        ):
            self.holder.ok("PATCH", PATH, self.holder.get(PATH) | edit)
            shown = self.holder.get(PATH)
            self.assertEqual((shown["line_type"], shown["inherited"]), wanted)

    def test_a_routing_table_takes_only_public_values(self):
        entry = {"numbers": ["+1201555*"], "carrier": "A", "cnam": "SHOP"}
        for more in {"assignee": "Ann"}, {"pin": PIN}, {"frozen": True}:
            self.assertEqual(self.boss.refusal("PATCH", "/v1/numbers", entry | more)[0], 400)
        self.boss.ok("PATCH", "/v1/numbers", entry)

    def test_a_refusal_names_all_that_is_wrong_and_the_form_that_works(self):
        flat = '{"route": "sip:..."}'
        for method, path, body, *words in (
            *(
                ("PATCH", PATH, {group: {"cnam": "A"}}, flat)
                for group in ("properties", "subscriber", "fields")
            ),
            ("POST", "/v1/numbers", {"numbers": [NUMBER], "set": {"cnam": "A"}}, flat),
            (
                "POST",
                "/v1/numbers",
                {"number": NUMBER, "caller_name": "A"},
                '"numbers": [',
                "write cnam",
            ),
            ("POST", "/v1/ports", {"numbers": [NUMBER], "route": "none"}, '"set": {"route"'),
            (
                "POST",
                "/v1/numbers",
                {"count": "1"},
                "'prefix' is missing",
                "'count' must be an integer",
            ),
            ("PATCH", PATH, {"private_x": {"x-a": "1"}}, "read-only; x- members are public"),
            ("GET", "/v1/numbers?format=csv", None, "Accept: text/csv"),
            ("DELETE", PATH, None, "/v1/numbers/release"),
            ("GET", "/numbers", None, "/v1/numbers"),
        ):
            detail = self.holder.call(method, path, body).body["detail"]
            self.assertEqual([word for word in words if word not in detail], [], detail)

    def test_the_common_calls_exist(self):
        calls = self.holder.call("GET", "/v1/nothing").body["detail"].partition("common calls: ")[2]
        for part in calls.replace("NUMBER", "{number}").split("; ")[:-1]:
            words = part.replace(",", "").split()
            for path in (word for word in words if word.startswith("/")):
                self.assertIn(words[0].lower(), api.contract()["paths"][path])

    def test_a_file_may_have_the_usual_headings_of_private_values(self):
        name = PRIVATE["assignee"] + " and Bob"
        self.load("Number,Customer,Notes,Postcode", f"{NUMBER},{name},new,10001", subscriber="same")
        self.assertEqual(
            fixture.private(self.show(NUMBER)),
            {**PRIVATE, "assignee": name, "note": "new", "zip": "10001"},
        )
