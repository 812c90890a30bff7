"""Which events a change makes. The leader refuses a change that has none."""

from fixtures import lists
from fixtures.lists import route


class EventTypes(lists.Lists):
    def setUp(self):
        super().setUp()
        self.cursor = ""
        self.news()

    def news(self):
        """The events since the last call."""
        page = self.boss.get(f"/v1/events?limit=1000{self.cursor}")
        self.cursor = f"&cursor={page['next']}"
        self.events = page["items"]
        return [
            " ".join(
                filter(
                    None,
                    (
                        event["type"],
                        event.get("number", "")[8:],
                        event.get("to", event.get("carrier")),
                        ",".join(sorted(event.get("what", []))),
                    ),
                )
            )
            for event in self.events
        ]

    def test_only_what_nobody_held_is_allocated(self):
        self.assertIn("1* is allocated", self.ctl("allocate", "1*", "--ocn", "A").stdout)
        for digits in "1000", "2000":
            self.assertIn(
                f"{digits} is assigned", self.ctl("allocate", digits, "--ocn", "A").stdout
            )
        self.ctl("release", "2000")
        self.ctl("reinstate", "2000")
        self.assertEqual(
            self.news(),
            [
                "allocated 1* A",
                "assigned 1000 A",
                "allocated 2000 A",
                "released 2000",
                "reinstated 2000 A",
            ],
        )
        self.assertEqual(
            [
                event["type"]
                for event in self.a.get(f"/v1/events?type=assigned&number=%2B{self.prefix}1000")[
                    "items"
                ]
            ],
            ["assigned"],
        )
        rows = self.boss.get(f"/v1/reports/activity?prefix=%2B{self.prefix}")["items"]
        self.assertEqual(sum(row["allocated"] for row in rows), 4)

    def test_settings_have_the_names_and_types_of_their_members(self):
        self.registrar.ctl("pool", "open", self.prefix, "--aging", "30")
        self.boss.ok("PATCH", f"/v1/pools/+{self.prefix}", {"aging_days": 7, "open": False})
        self.boss.ok(
            "PATCH",
            "/v1/carriers/C",
            {"default_lrn": "D100", "quota_percent": 50, "frozen": True, "contact": ["noc"]},
        )
        self.assertEqual(
            self.news()[1:],
            [
                "pool-changed aging_days,open",
                "carrier-changed C contact,default_lrn,frozen,quota_percent",
            ],
        )
        self.assertEqual(
            [event["changes"] for event in self.events[1:]],
            [
                {"aging_days": [30, 7], "open": [True, False]},
                {
                    "default_lrn": [None, "D100"],
                    "quota_percent": [None, 50],
                    "frozen": [None, True],
                    "contact": [None, ["noc"]],
                },
            ],
        )
        self.assertIs(self.events[1]["changes"]["open"][0], True)

    def test_an_entry_has_its_event_beside_that_of_its_block(self):
        self.sync("plan", "1*,A,@old")
        self.assertEqual(self.news(), ["allocated 1* A", "changed 1* A NAPTR"])
        self.sync("plan", "1*,B,@new,Newark", columns="route,locality")
        self.assertEqual(
            self.news(), ["transferred 1* B", "changed 1* B NAPTR", "changed 1* A NAPTR"]
        )
        self.assertEqual(
            [event["changes"] for event in self.events],
            [
                {"locality": [None, "Newark"]},
                {"route": [None, route("new")]},
                {"route": [route("old"), None]},
            ],
        )

    def test_an_entry_has_an_event_if_only_its_list_or_marks_change(self):
        self.sync("plan", "1*,A")
        self.edit(self.a, "1*", route=route("own"), lrn="D101")
        self.news()
        self.sync("plan", "1*,A,@own")
        self.assertEqual(self.news(), ["changed 1* A list"])
        self.sync("plan", "1*,A,@own,D101")
        self.assertEqual(self.news(), ["changed 1* A other"])

    def test_an_entry_has_an_event_if_an_undo_deletes_it(self):
        self.sync("plan", "1*,A")
        self.news()
        self.edit(self.a, "11*", route=route("own"))
        self.assertEqual(self.news(), ["changed 11* A NAPTR"])
        self.registrar.ctl("undo", self.events[0]["action_id"])
        self.assertEqual((self.news(), self.table("A")), (["changed 11* A NAPTR"], {}))

    def test_an_entry_has_an_event_if_its_carrier_is_removed(self):
        self.registrar.ctl("carrier", "add", "D")
        self.send("1*,D,@old", "", "number,ocn,route")
        self.ctl("transfer", "1*", "--from", "D", "--to", "A", "--force")
        self.news()
        self.registrar.ctl("carrier", "remove", "D")
        self.assertCountEqual(self.news(), ["changed 1* D NAPTR", "carrier-changed D name"])

    def test_the_end_of_a_list_has_an_event_and_so_has_an_edit_that_clears_a_mark(self):
        self.sync("plan", "1*,A,@list")
        self.news()
        for words in (), ("--undo",), ():
            self.registrar.ctl("sync", "end", f"plan{self.prefix}", *words)
        self.edit(self.a, "1*", route=route("own"))
        self.assertEqual(
            self.news(),
            [
                "registry-changed list-ended",
                "registry-changed list-resumed",
                "registry-changed list-ended",
                "changed 1* A NAPTR",
            ],
        )
