"""The plan of a restore, its confirmation, and its requests. test_stolen_key.py has what it reverts."""

import concurrent.futures
import re
import shutil
import struct
import unittest

from fixtures import api, cluster_fixture, fixture, terminal, update_fixture as uf
from security.test_stolen_key import THIEF, Theft, Z, own


class Restores(Theft):
    def harm(self, *words):
        self.one.remote(self.key_file, *words)

    def lines(self, query="", **members):
        """The client validates them against the description of the API."""
        return self.operator.ok(
            "POST", "/v1/undo" + query, {"key": "lost.1510", "since": self.since, **members}
        )


@fixture.slow
class LostBlocks(Restores):
    """Only a key of the authority can release a block."""

    def setUp(self):
        super().setUp()
        self.steal("--role", "authority")

    def release_inner_block(self):
        self.one.ctl("allocate", "+1908300*", "--ocn", "5678")
        self.one.ctl("transfer", "+19083007*", "--from", "5678", "--to", "1510")
        self.harm("release", "+19083007*", "--force")

    def test_an_order_in_a_released_block_keeps_no_number_from_returning(self):
        self.release_inner_block()
        order = self.carriers["4321"].ok("POST", "/v1/ports", {"numbers": ["+19083007000"]})
        self.undo(expect=0)
        self.assertEqual(
            self.carriers["5678"].ok("POST", f"/v1/ports/{order['id']}/approve", {})["state"],
            "failed",
        )
        self.assertEqual(self.one.holder("19083007000"), "1510")

    def test_a_number_that_is_taken_from_a_released_block_after_the_plan_is_reported(self):
        self.release_inner_block()
        plan_id = self.lines()[-1]["plan_id"]
        self.carriers["5678"].ok("POST", "/v1/numbers", {"numbers": ["+19083007000"]})
        self.assertEqual(
            [line["number"] for line in self.lines(confirm=plan_id) if line["type"] == "error"],
            ["+19083007000"],
        )
        self.assertIn("+19083007000: it stays", self.undo(expect=1).stderr)  # the new plan
        self.undo("+19083007000", "--force", expect=0)
        self.assertEqual(self.one.holder("19083007000"), "1510")

    def test_a_number_that_is_taken_from_a_released_block_by_an_undo_is_listed(self):
        def assign_and_undo(name):
            made = rival.ok("POST", "/v1/numbers", {"numbers": ["+19083007000"], "cnam": name})
            return rival.ok("POST", "/v1/undo", {"action_id": made["action_id"]})[-1]["action_id"]

        self.release_inner_block()
        rival = self.carriers["5678"]
        first, _ = map(assign_and_undo, "AB")
        rival.ok("POST", "/v1/undo", {"action_id": first})
        self.assertIn("+19083007000: it stays", self.undo(expect=1).stderr)

    def test_a_forced_restore_takes_all_that_others_have_put_below_a_lost_name(self):
        self.one.ctl("pool", "open", "+4940", "--digits", "10-14", "--aging", "0")
        self.one.ctl("allocate", "+4940555012", "+4940666*", "--ocn", "1510")
        self.harm("release", "+4940555012", "+4940666*", "--force")
        self.carriers["5678"].ok("POST", "/v1/numbers", {"numbers": ["+49405550123", "+49406661*"]})
        self.undo(expect=1)
        self.carriers["5678"].ok("POST", "/v1/numbers", {"numbers": ["+4940666100"]})
        self.undo("+4940555012", "+4940666*", "--force", expect=0)
        self.assertEqual([*map(self.one.holder, ("+49405550123", "+4940666100"))], ["1510"] * 2)

    def test_a_forced_block_returns_with_the_numbers_that_its_next_holder_has_assigned(self):
        self.one.ctl("pool", "open", "+1908300", "--digits", "11", "--aging", "0")
        self.one.ctl("allocate", "+19083007*", "--ocn", "1510")
        self.harm("release", "+19083007*", "--force")
        for name in "+19083007*", "+19083007000":
            self.carriers["5678"].ok("POST", "/v1/numbers", {"numbers": [name]})
        self.undo("+19083007*", "--force", expect=0)
        self.assertEqual(self.one.holder("19083007000"), "1510")

    def test_numbers_that_others_took_in_a_released_block_are_listed_and_can_be_forced(self):
        self.release_inner_block()
        self.carriers["5678"].ok(
            "POST",
            "/v1/numbers",
            {"numbers": ["+19083006000", "+19083007000"], "route": THIEF, "assignee": "Eve"},
        )
        self.assertEqual(
            re.findall(r"(\S+): it stays: assigned", self.undo(expect=1).stderr), ["+19083007000"]
        )
        self.undo("+19083007000", "--force", expect=0)
        found = self.operator.get("/v1/numbers/+19083007000")
        self.assertEqual((found["carrier"]["ocn"], found.get("assignee")), ("1510", None))
        self.undo(expect=0)

    def test_numbers_that_a_rival_has_only_released_return_with_their_block(self):
        self.release_inner_block()
        numbers = {"numbers": ["+19083007000..+19083007009"]}
        self.carriers["5678"].ok("POST", "/v1/numbers/release", numbers)
        self.undo(expect=1)
        self.undo("+19083007*", "--force", expect=0)
        self.carriers["5678"].call("POST", "/v1/numbers/reinstate", numbers)
        self.assertEqual(self.one.holder("19083007003"), "1510")


@fixture.slow
class Plans(Restores):
    def setUp(self):
        super().setUp()
        self.one.ctl("set", f"{own(0)}..{own(9)}", "cnam=JO", "assignee=Jo")
        self.thief = self.steal("--role", "carrier", "--ocn", "1510")

    def give_away(self, number):
        order = self.carriers["5678"].ok("POST", "/v1/ports", {"numbers": [number]})
        self.thief.ok("POST", f"/v1/ports/{order['id']}/approve", {})

    def names(self, *numbers):
        return [self.operator.get(f"/v1/numbers/{own(i)}").get("cnam") for i in numbers]

    def test_the_printed_command_applies_the_plan_and_does_not_repeat_it(self):
        self.harm("set", f"{own(0)}..{own(9)}", "cnam=THIEF")
        plan = self.one.ctl("undo", "--by", "lost.1510", "--since", "1h", "+1201555*", expect=1)
        self.assertIn(
            f'~ {own(0)}..{own(9)}  (10 numbers)\n      cnam: "THIEF" -> "JO"\n', plan.stdout
        )
        command = plan.stderr.splitlines()[-1]
        self.assertNotIn("--since 1h", command)
        fixture.run(["sh", "-c", command + " --dry-run"])
        self.assertEqual(self.names(0), ["THIEF"])
        done = fixture.run(["sh", "-c", command])
        self.assertRegex(
            done.stdout, r"^undone: 10; left as they are: 0\nthis undo is action \w+\n$"
        )
        self.assertEqual(self.names(0, 9), ["JO"] * 2)
        self.one.ctl("undo", done.stdout.split()[-1])
        self.assertEqual(self.names(0), ["THIEF"])

    def test_narrowing_spares_values_but_no_secret_however_much_it_leaves_out(self):
        self.one.ctl("allocate", "+1201558*", "--ocn", "1510")
        self.harm("set", "+12015580000..+12015589999", "cnam=HONEST")
        self.harm("set", f"{own(0)}..{own(3)}", "cnam=NEW")
        self.thief.ok("PATCH", f"/v1/numbers/{own(1)}", {"pin": "thief-38217"})
        self.thief.ok(
            "POST", "/v1/port-codes", {"numbers": [own(2), "+12015580000"], "for": "5678"}
        )
        order = self.carriers["5678"].ok(
            "POST", "/v1/ports", {"numbers": [own(3)], "activation": "manual"}
        )
        self.thief.ok("POST", f"/v1/ports/{order['id']}/approve", {})
        lines = self.lines(numbers=[own(0)])
        self.assertEqual(
            {line["number"]: line["loses"] for line in lines if "loses" in line},
            {
                own(1): ["PIN"],
                own(2): ["port code"],
                own(3): ["port order"],
                "+12015580000": ["port code"],
            },
        )
        self.assertEqual(lines[-1]["restore"]["left_out"], 10000)
        self.undo(own(0), expect=0)
        self.assertEqual(self.names(0, 1, 2, 3), ["JO", "NEW", "NEW", "NEW"])
        self.assertFalse(self.operator.get(f"/v1/numbers/{own(1)}")["has_pin"])
        self.assertEqual(self.operator.get("/v1/port-codes")["items"], [])
        self.assertEqual(self.operator.get(f"/v1/ports/{order['id']}")["state"], "canceled")

    def test_a_left_out_number_that_leaves_by_the_thiefs_code_after_the_plan_is_reported(self):
        code = self.thief.ok("POST", "/v1/port-codes", {"numbers": [own(1)], "for": "5678"})["code"]
        plan_id = self.lines(numbers=[own(0)])[-1]["plan_id"]
        self.carriers["5678"].ok("POST", "/v1/ports", {"numbers": [own(1)], "code": code})
        self.assertEqual(
            [
                line["number"]
                for line in self.lines(numbers=[own(0)], confirm=plan_id)
                if line["type"] == "error"
            ],
            [own(1)],
        )

    def test_no_value_passes_for_advice_at_any_width(self):
        for pad in " " * 40, "\u00a0" * 20, " \u200b" * 15, "\u2800 " * 15, "x" * 78 + " ":
            value = f"x{pad}e164ctl port $(id) `id`"
            self.harm("set", own(0), f"assignee={value}", f"x-a={value}", "--force")
            self.harm("carrier", "set", "1510", f"contact={value}")
            for words in (
                ["show", own(0)],
                ["history"],
                ["carrier", "show", "1510"],
                ["list"],
                ["undo", "--by", "lost.1510", "--since", self.since],
            ):
                with self.subTest(pad=pad, words=words):
                    said = self.one.ctl(*words, expect=None).stdout.replace("\u200b", "")
                    self.assertIn("e164ctl", said)
                    self.assertNotRegex(said, r"[\s\u2800]{2}e164ctl port|\$\(|`")
            self.assertEqual(self.one.show(own(0))["assignee"], value)
            self.assertIn(value, self.one.ctl("export", "--format", "csv").stdout)

    def test_the_history_shows_what_one_key_did(self):
        self.harm("set", own(4), "cnam=THIEF")
        self.assertEqual(
            [event["number"] for event in self.one.history("--by", "lost.1510")], [own(4)]
        )

    def test_a_malformed_call_is_refused_with_its_field(self):
        self.harm("set", own(0), "cnam=THIEF")
        good = {"key": "lost.1510", "since": self.since, "confirm": self.lines()[-1]["plan_id"]}
        for field, value, code in (
            ("numbers", [], "format"),
            ("numbers", own(1), "format"),
            ("except", [], "format"),
            ("numbers", [own(0), "+12012000000..+12012999999"], "too-large"),
            ("key", "lost..1510", "format"),
            ("key", "lost.1510,", "format"),
            ("since", "soon", "format"),
            ("confirm", "yes", "format"),
            ("confirm", good["confirm"] + "0", "format"),
        ):
            with self.subTest(field=field, value=value):
                got = self.operator.call("POST", "/v1/undo", {**good, field: value})
                self.assertEqual(
                    (got.status, got.body["code"], got.body["field"]), (400, code, f"/{field}")
                )
        self.assertEqual(self.names(0), ["THIEF"])

    def test_a_terminal_asks(self):
        self.harm("set", own(0), "cnam=THIEF")
        for answer, name, code in ("n\n", "THIEF", 1), ("y\n", "JO", 0):
            user = terminal.Terminal(
                self,
                [
                    fixture.program("e164ctl"),
                    "--config",
                    self.one.config,
                    "undo",
                    "--by",
                    "lost.1510",
                    "--since",
                    "1h",
                ],
            )
            user.sees("Apply this plan? [y/N]")
            user.type(answer)
            self.assertEqual((user.end()[0], self.names(0)), (code, [name]))
            self.assertEqual(user.screen().count("Plan:"), 1)

    def test_a_time_whose_changes_are_gone_is_refused(self):
        """A backup has the events, but no changesets."""
        self.harm("set", own(0), "cnam=THIEF")
        backup = fixture.scratch() + "/backup"
        self.one.ctl("backup", backup)
        self.one.stop()
        shutil.rmtree(self.one.state)
        self.one.ctl(
            "backup", "restore", backup, "--private-key", self.one.backup_key, "--as-only-member"
        )
        self.one.start()
        self.harm("set", own(1), "cnam=THIEF")
        self.assertIn("give a later time", self.plan(expect=1).stderr)
        self.since = self.operator.get(f"/v1/events?number={own(1)}&order=newest")["items"][0][
            "time"
        ]
        self.undo(expect=0)
        self.assertEqual(self.names(0, 1), ["THIEF", "JO"])

    def test_a_confirmation_skips_what_has_changed_since_and_fits_no_other_plan(self):
        self.harm("set", own(0), own(1), own(2), "cnam=THIEF")
        plan_id = self.lines(numbers=[own(0), own(1)])[-1]["plan_id"]
        self.assertTrue(self.lines(confirm=plan_id)[-1]["stopped"])
        self.one.ctl("set", own(1), "cnam=LATER")
        lines = self.lines(numbers=[own(0), own(1)], confirm=plan_id)
        self.assertEqual(
            [(line["number"], line["code"]) for line in lines if line["type"] == "error"],
            [(own(1), "changed-since")],
        )
        self.assertIn("progress", [line["type"] for line in lines])
        self.assertEqual(self.names(0, 1, 2), ["JO", "LATER", "THIEF"])

    def test_a_thiefs_code_that_is_used_after_the_plan_is_not_missed(self):
        codes = [
            self.thief.ok("POST", "/v1/port-codes", {"numbers": [own(i)], "for": "5678"})["code"]
            for i in (0, 1)
        ]
        plan_id = self.lines()[-1]["plan_id"]
        rival = self.carriers["5678"]
        rival.ok("POST", "/v1/ports", {"numbers": [own(0)], "code": codes[0]})
        order = rival.ok(
            "POST", "/v1/ports", {"numbers": [own(1)], "code": codes[1], "activation": "manual"}
        )
        self.assertEqual(
            [
                (line["number"], line["code"])
                for line in self.lines(confirm=plan_id)
                if line["type"] == "error"
            ],
            [(own(0), "changed-since")],
        )
        self.assertEqual(rival.get(f"/v1/ports/{order['id']}")["state"], "canceled")
        self.undo(expect=None)
        self.assertEqual(self.one.holder(own(0)), "1510")

    def test_a_left_out_number_that_is_ported_after_the_plan_returns_with_a_new_plan(self):
        self.harm("set", own(1), "cnam=THIEF")
        code = self.thief.ok("POST", "/v1/port-codes", {"numbers": [own(0)], "for": "5678"})["code"]
        plan_id = self.lines(numbers=[own(1)])[-1]["plan_id"]
        self.carriers["5678"].ok("POST", "/v1/ports", {"numbers": [own(0)], "code": code})
        said = str(self.lines(numbers=[own(1)], confirm=plan_id))
        self.assertIn("make a new plan that includes it", said)
        self.undo(own(0), expect=0)
        self.assertEqual(self.one.holder(own(0)), "1510")

    def test_flagged_lines_come_last(self):
        self.harm("set", own(0), own(3), own(5), "cnam=THIEF")
        self.one.ctl("set", own(0), "zip=07102")
        self.harm("unset", own(1), "assignee", "--same-subscriber")
        self.harm("set", own(2), "assignee=Bo", "--force")
        self.one.ctl("release", own(3))
        self.assertEqual(
            {line["number"]: line.get("flags") for line in self.lines() if "number" in line},
            {
                own(0): ["changed-since"],
                own(1): ["erased-data"],
                own(2): ["new-subscriber"],
                own(3): ["moved-since"],
                own(5): None,
            },
        )
        self.assertEqual(
            re.findall(r"(?m)^  ~ (\S+)", self.plan().stdout), [own(i) for i in (5, 0, 1, 2)]
        )

    def test_the_plan_has_all_that_changes_but_no_note(self):
        self.harm("set", own(0), "inherit=defaults", "coordinates=40.5,-74", "note=secret")
        self.harm("set", own(1), "cnam=JO", "--ttl", "77")
        self.harm("allocate", "+12015921*")
        self.assertEqual(
            [line["changes"] for line in self.lines() if "changes" in line],
            [
                {
                    "inherit": ["defaults", "table"],
                    "coordinates": [[40.5, -74], None],
                    "note": ["...", None],
                },
                {"ttl": [77, 300]},
                {"ocn": ["1510", None], "digits": ["11", None]},
            ],
        )

    def test_a_narrowed_plan_names_the_settings_and_entries_that_it_leaves_out(self):
        self.harm("set", own(0), own(1), own(2), "+12015559*", "cnam=THIEF")
        self.harm("carrier", "set", "1510", f"default_route={THIEF}")
        self.undo(own(0), expect=0)
        path = fixture.scratch() + "/numbers"
        with open(path, "w") as out:
            out.write(own(1) + "\n")
        said = self.undo("--list", path, expect=0).said
        self.assertEqual(
            re.findall("warning: (.*): .*left it out", said),
            ["carrier 1510", "+12015559* in the routing table of 1510"],
        )
        self.assertIn("left out: 3\n", said)  # without the one that is restored
        self.assertEqual(self.names(0, 1, 2), ["JO", "JO", "THIEF"])
        self.plan("--except", own(1), own(2), expect=2)

    def test_the_plan_names_the_honest_orders_that_the_thief_has_held_up(self):
        order = self.carriers["5678"].ok("POST", "/v1/ports", {"numbers": [own(0)]})["id"]
        self.thief.ok("POST", f"/v1/ports/{order}/reject", {"reason": "other"})
        own_order = self.thief.ok("POST", "/v1/ports", {"numbers": ["+12015560100"]})["id"]
        self.thief.ok("POST", f"/v1/ports/{own_order}/cancel", {})
        self.assertEqual(
            re.findall(r"port order (\w+) for (\S+) was (\w+)", self.plan().stderr),
            [(order, own(0), "rejected")],
        )

    def test_the_leaders_warnings_are_printed(self):
        self.harm("carrier", "set", "1510", "default_lrn=+12015556666")
        self.assertIn("relied on this default", self.undo(expect=0).stderr)

    def test_extensions_that_others_have_added_are_in_the_plan(self):
        self.one.ctl("allocate", "+49301234*", "--ocn", "1510", "--digits", "10-13")
        self.harm("set", "+4930123400", "cnam=THIEF")
        self.one.ctl("set", "+493012340011", "cnam=DESK")
        self.undo(expect=1)
        self.assertIn("DESK", self.one.ctl("export").stdout)
        self.assertRegex(
            self.undo("+4930123400", "--force", expect=0).said, r"- \+493012340011 .*IS LOST"
        )
        self.assertNotRegex(self.one.ctl("export").stdout, "DESK|THIEF")

    def test_a_number_and_its_extension_stay_in_one_batch(self):
        """They are the middle two of 252 names, which are too many for one request."""
        self.one.ctl("allocate", "+4930123*", "--ocn", "1510", "--digits", "10-13")
        self.harm("set", "+4930123000..+4930123250", "cnam=THIEF")
        self.harm("set", "+493012312511", "cnam=THIEF")
        self.undo(expect=0)
        self.assertNotIn("THIEF", self.one.ctl("export").stdout)

    def test_a_stolen_number_returns_without_the_accomplices_extensions(self):
        self.one.ctl("allocate", "+49301234*", "--ocn", "1510", "--digits", "10-13")
        self.one.ctl("set", "+4930123400", "cnam=JO")
        self.give_away("+4930123400")
        self.carriers["5678"].ok("PATCH", "/v1/numbers/+493012340011", {"cnam": "EVIL"})
        self.assertIn("- +493012340011", self.undo(expect=0).said)
        self.assertNotIn("EVIL", self.one.ctl("export").stdout)

    def test_an_honest_change_that_the_accomplice_has_erased_is_reported(self):
        number = "+4930123400"
        self.one.ctl("pool", "open", "+49", "--digits", 10, "--aging", 0)
        self.one.ctl("allocate", "+49301234*", "--ocn", "1510")
        self.harm("set", number, "cnam=THIEF")
        self.carriers["1510"].ok("PATCH", f"/v1/numbers/{number}", {"assignee": "Ann"})
        self.give_away(number)
        self.carriers["5678"].ok("POST", "/v1/numbers/release", {"numbers": [number]})
        self.assertIn("IS LOST", self.plan(expect=None).stderr)

    def test_an_honest_lock_that_the_thief_has_removed_is_reported(self):
        self.harm("set", own(0), own(1), "cnam=THIEF")
        self.one.ctl("lock", own(0))
        self.harm("unlock", own(0))
        self.harm("set", own(0), own(1), "cnam=JO")
        self.assertEqual(re.findall(r"(\+\d+): .*IS LOST", self.plan().stderr), [own(0)])

    @unittest.skipUnless(fixture.Options.is_long, "only with --long")
    def test_records_that_are_too_large_for_one_request_all_return(self):
        """A request takes 250 names, but only 2 MB."""
        ranges = [f"+12015551{i:02}0..+12015551{i:02}9" for i in range(25)]
        names = [f"x-{i}" for i in range(36)]
        for numbers in ranges:
            self.one.ctl("set", numbers, *(f"{name}={'x' * 240}" for name in names))
        before = self.one.ctl("export").stdout
        for numbers in ranges:
            self.harm("unset", numbers, *names)
        self.assertIn("undone: 250; left as they are: 0", self.undo(expect=0).stdout)
        self.assertTrue(self.one.ctl("export").stdout == before)

    def test_a_restore_that_was_undone_can_be_made_again(self):
        before = self.one.ctl("export").stdout
        self.harm("set", own(0), own(15), "+12015559*", "cnam=THIEF")
        self.harm("set", own(1), "contact=x@thief.example")
        self.harm("release", own(2))
        self.harm("allocate", "+12015920000")
        self.give_away(own(3))
        self.one.ctl("undo", self.undo(expect=0).stdout.split()[-1])
        self.undo(expect=0)
        self.assertEqual(self.one.ctl("export").stdout, before)
        self.one.ctl("set", own(0), "cnam=LATER")
        self.one.ctl("undo", own(0))
        self.assertIn("nothing to undo", self.plan(expect=0).stdout)

    def test_any_number_of_keys_is_covered_and_none_may_be_mistyped(self):
        keys = [f"k{i}.1510" for i in range(20)]
        for i, name in enumerate(keys):
            self.one.remote(
                self.add_key(name, "--role", "carrier", "--ocn", "1510"),
                "set",
                own(0),
                f"cnam=T{i}",
            )
        self.assertIn(
            "'typo.1510'", self.one.restore("k0.1510,typo.1510", self.since, expect=1).said
        )
        self.one.restore(",".join([*keys, "admin.4321"]), self.since)
        self.assertEqual(self.names(0), ["JO"])

    def test_a_new_carrier_stays_while_it_holds_numbers(self):
        boss = self.add_key("boss", "--role", "authority")
        for ocn, i in ("6661", 0), ("6662", 1):
            self.one.remote(boss, "carrier", "add", ocn)
            self.one.remote(boss, "port", own(i), "--from", "1510", "--to", ocn)
        self.one.ctl("allocate", "+12015920000", "--ocn", "6662")
        self.assertIn(
            "carrier 6662: it stays", self.one.restore("boss", self.since, expect=1).stderr
        )
        self.assertEqual(
            [self.operator.call("GET", f"/v1/carriers/{ocn}").status for ocn in (6661, 6662)],
            [404, 200],
        )

    def test_only_the_authoritys_restore_sends_its_request(self):
        self.harm("set", own(0), "cnam=THIEF")
        reader = self.client(self.add_key("reader", "--role", "reader"))
        for client in self.thief, self.carriers["1510"], reader:
            for query in "", "?dry_run=true":
                body = {"key": "lost.1510", "since": self.since}
                self.assertEqual(client.refusal("POST", "/v1/undo" + query, body)[0], 403)
        rdata = b"\1\2\0011\1\0\0"  # void the PIN of +1
        for key in self.key_file, f"{self.one.state}/authority.key":
            sent = uf.nsupdate(
                self.one, [f"update add _undo.{Z} 0 TYPE65311 \\# {len(rdata)} {rdata.hex()}"], key
            )
            self.assertEqual(uf.rcode_of(sent), "REFUSED")
        record = struct.pack(">QIHHB", 1, 0, 65311, len(rdata), 6) + b"\5_undo" + rdata
        lines = self.operator.ok(
            "POST", "/v1/imports/records", record, {"Content-Type": "application/octet-stream"}
        )
        self.assertFalse(lines[-1]["ok"])


@fixture.slow
class Outages(unittest.TestCase):
    """The leader dies when the first of many numbers is back."""

    COUNT = 20000 if fixture.Options.is_long else 1500  # a request takes 250

    def interrupt(self, is_at_leader):
        cluster = cluster_fixture.Cluster(3)
        self.addCleanup(cluster.stop)
        leader = cluster.leader()
        self.other = next(one for one in cluster.members if one is not leader)
        thief = api.Client(
            leader,
            leader.ctl("key", "add", "lost.1510", "--role", "carrier", "--ocn", "1510").stdout,
        )
        for client, name in (api.operator(leader), "JO"), (thief, "THIEF"):
            text = f"number,ocn,cnam\n+12015540000..+{12015540000 + self.COUNT - 1},1510,{name}\n"
            self.assertTrue(client.load("assignments=true", text)[-1]["ok"])
        words = "undo", "--by", "lost.1510", "--since", "1h"
        self.words = *words, "--confirm", leader.ctl(*words, expect=1).stderr.split()[-1]
        for one in cluster.members:
            if one is not self.other:
                cluster_fixture.slow_down(one)  # so that the work outlasts the killing
        with concurrent.futures.ThreadPoolExecutor() as pool:
            run = pool.submit(
                (leader if is_at_leader else self.other).ctl, *self.words, expect=None
            )
            fixture.until(
                "the first part", lambda: "JO" in str(thief.get("/v1/numbers/+12015540000"))
            )
            self.assertFalse(run.done())
            leader.kill()
        return run.result()

    def test_a_follower_waits_for_the_next_leader(self):
        self.assertIn(
            f"undone: {self.COUNT}; left as they are: 0", self.interrupt(is_at_leader=False).stdout
        )
        self.assertEqual(self.other.ctl("export").stdout.count("JO"), self.COUNT)

    def test_a_second_run_finishes_the_work(self):
        self.interrupt(is_at_leader=True)
        fixture.until(
            "a leader",
            lambda: self.other.ctl("set", "+12015540000", "cnam=LATER", expect=None).returncode
            == 0,
        )
        self.other.ctl(*self.words)
        self.assertEqual(self.other.ctl("export").stdout.count("JO"), self.COUNT - 1)
