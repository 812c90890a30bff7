"""What a carrier stores does not stop the authority. Where it can stop one row, the error says
which, and the guide's cure works."""

import concurrent.futures
import json
import re
import unittest

from fixtures import api, fixture, update_fixture

SMS = r'naptr=100 10 "u" "E2U+sms:tel" "!^(.*)$!tel:\\1!" .'
MAIL = 'naptr=100 100 "u" "E2U+email:mailto" "!^.*$!mailto:jo@a.test!" .'


@fixture.slow
class Obstacles(unittest.TestCase):
    """1510 holds +4930*, and 5678 holds +4940*. Their numbers have 10 to 14 digits."""

    def setUp(self):
        self.registrar = registrar = fixture.Registrar()
        self.addCleanup(registrar.stop)
        registrar.init_as_copy()
        registrar.start()
        self.carriers = {
            ocn: api.Client(
                registrar, self.ctl(f"key add k.{ocn} --role carrier --ocn {ocn}").stdout
            )
            for ocn in ("1510", "5678")
        }
        self.load("--sync plan", "number,digits,ocn +4930*,10-14,1510 +4940*,10-14,5678")

    def ctl(self, words, *values, **more):
        return self.registrar.ctl(*words.split(), *values, timeout=fixture.BULK_PATIENCE, **more)

    def load(self, options, rows, **more):
        """Import rows that are separated by spaces. Return all that is printed."""
        said = self.ctl(
            f"import - --format csv {options}", input="\n".join(rows.split()) + "\n", **more
        )
        return said.stdout + said.stderr

    def holder(self, number):
        return self.registrar.show(number)["carrier"]["ocn"]

    def test_a_new_backup_rings_second_or_is_refused(self):
        number, backup = "+4930444444", "backup_route=sip:new@a.test"
        first, second = (
            f'{order} 100 "u" "E2U+sip" "!^.*$!sip:{order}@a.test!" .' for order in (10, 20)
        )
        both = json.dumps([first, second])
        self.ctl(f"allocate {number} --ocn 1510", f"naptr={both}")
        self.ctl(f"set {number}", backup, expect=1)
        self.ctl(f"set {number}", backup, f"naptr={both}", expect=1)  # as an edited export does
        self.ctl(f"set {number}", backup, f"naptr={first}")
        self.ctl(f"set {number}", f"naptr={both}")  # a raw record states its own place
        self.ctl("allocate +4930444445 --ocn 1510", backup, f"naptr={both}")

    def test_other_records_stop_no_route_or_lrn_of_a_file(self):
        rows = "number,ocn,route,lrn {},1510,sip:list@a.test,+4930000000"
        for options, subject in (
            ("--sync ports", "+4930111111"),
            ("", "+4930222222"),
            ("--sync parts", "+49303*"),
            ("", "+49304*"),
        ):
            with self.subTest(options=options, subject=subject):
                self.ctl(f"set {subject}", SMS, MAIL)
                self.load(options, rows.format(subject))
                shown = self.registrar.show(subject.replace("*", "00000"))
                self.assertEqual(shown["uri"], "sip:list@a.test")
                self.assertEqual(shown["lrn"], "+4930000000")

    def test_an_entry_below_a_row_is_named_with_its_table(self):
        self.ctl("set +49301234567* route=sip:pbx@a.test")
        rows = "number,ocn +4930123456,5678 +4930777777,5678"
        said = self.load("--sync ports --keep-going", rows, expect=1)
        self.assertIn("+4930123456: +49301234567* is in the routing table of 1510", said)
        self.assertEqual(self.holder("+4930777777"), "5678")
        self.ctl("unset +49301234567* route --ocn 1510")
        self.load("--sync ports", rows)
        self.assertEqual(self.holder("+4930123456"), "5678")

    def test_an_overlapping_number_stops_a_row_until_it_is_returned(self):
        self.ctl("pool open +4950 --digits 10-14")
        for row, obstacle in (
            ("+4930123456", "+49301234567"),
            ("+49302222221", "+4930222222"),
            ("+4950123456", "+49501234567"),
        ):
            with self.subTest(row=row):
                options, rows = f"--sync ports{row[1:]}", f"number,ocn {row},5678"
                self.ctl(f"allocate {obstacle} --ocn 1510")
                self.ctl(f"release {obstacle}")
                self.assertIn(obstacle, self.load(options, rows, expect=1))
                forced = update_fixture.message(update_fixture.authority(self.registrar))
                forced.add(".".join(reversed(obstacle[1:])), 300, "TXT", "status=returned")
                self.assertEqual(
                    update_fixture.send(self.registrar.address, forced).rcode, "NOERROR"
                )
                self.load(options, rows)
                self.assertEqual(self.holder(row), "5678")

    def test_a_row_that_has_left_the_file_is_named_if_it_is_too_large(self):
        self.load("--sync ports", "number,ocn +4930123456,5678 +4930222222,5678")
        padding = [f"x-{i}={'p' * 240}" for i in range(11)]
        ranges = [f"+4930123456{i}000..+4930123456{i}249" for i in range(8)]
        for extensions in ranges:
            self.ctl(f"set {extensions}", *padding)
        rows = "number,ocn +4930222222,5678 +4930777777,5678"
        said = self.load("--sync ports --keep-going", rows, expect=1)
        self.assertRegex(said, r"\+4930123456: too large .* extensions")
        self.assertEqual(self.holder("+4930777777"), "5678")
        for extensions in ranges:
            self.ctl(f"release {extensions}")
        self.load("--sync ports", rows)
        self.assertEqual(self.holder("+4930123456"), "1510")

    def sync_until_overtaken(self, rows_of):
        """Sync longer and longer versions of a list, until 1510 manages to release +4930923456
        between the first change and that row. Return that version, and all that is printed."""
        carrier, number = self.carriers["1510"], {"numbers": ["+4930923456"]}
        self.load("--sync ports", rows_of(0))
        for version in range(1, 5):
            rows = rows_of(version) + "".join(
                f" +49301{i:06},1510,+4930000{version:03}" for i in range(10000 << version)
            )
            newest = carrier.get("/v1/events?order=newest&limit=1")["items"][0]["id"]
            with concurrent.futures.ThreadPoolExecutor() as pool:
                sync = pool.submit(
                    self.load, "--sync ports --max-affected 1000000000", rows, expect=None
                )
                carrier.get(f"/v1/events?cursor={newest}&wait=60&limit=1")
                carrier.ok("POST", "/v1/numbers/release", number)
            if "+4930923456: it has changed during the import" in sync.result():
                return version, sync.result()
            carrier.ok("POST", "/v1/numbers/reinstate", number)
        return self.fail("the carrier never came first")

    def test_a_number_that_changes_during_a_sync_stops_no_other_row(self):
        """Each version changes the number, the block around it and a later row, and drops a row."""

        def rows_of(version):
            lrn = f"+4930000{version:03}"
            return (
                f"number,ocn,lrn +4930923456,1510,{lrn} +49309*,1510,{lrn} +4940222222,1510,{lrn} "
                f"+4940333{version:03},1510,"
            )

        version, said = self.sync_until_overtaken(rows_of)
        self.assertNotIn("stopped", said)
        self.assertEqual(self.registrar.show("+4930923456")["status"], "aging")
        for number in "+4930900000", "+4940222222":
            self.assertEqual(self.registrar.show(number)["lrn"], f"+4930000{version:03}")
        self.assertEqual(self.holder(f"+4940333{version:03}"), "1510")
        self.assertEqual(self.holder(f"+4940333{version - 1:03}"), "5678")

    def test_a_row_waits_for_the_number_that_it_extends(self):
        def rows_of(version):
            lrn = f"+4930000{version:03}"
            return f"number,ocn,lrn +4930923456,1510,{lrn} +49309234561,1510,{lrn}"

        _, said = self.sync_until_overtaken(rows_of)
        self.assertIn("+49309234561: it depends on a row that has just been refused", said)

    def test_a_number_whose_block_has_followed_keeps_its_extensions(self):
        self.load("--sync ports", "number,ocn +4930111111,5678 +4940222222,1510")
        self.carriers["5678"].ok("PATCH", "/v1/numbers/+493011111112", {"route": "sip:fax@a.test"})
        self.ctl("transfer +4930* --from 1510 --to 5678")
        self.load("--sync ports", "number,ocn +4940222222,1510")
        self.assertEqual(self.registrar.show("+493011111112").get("uri"), "sip:fax@a.test")

    def test_a_longer_row_does_not_vanish_with_the_number_that_it_replaces(self):
        self.load("--sync ports", "number,ocn +4930111111,5678")
        longer = "number,ocn +49301111112,5678"
        deletion = "action,number,from,ocn delete,+4930111111,5678,"
        for options, rows in ("--sync ports", longer), ("", deletion + " set,+49301111112,,5678"):
            self.assertIn("delete the shorter number", self.load(options, rows, expect=1))
        self.load("", deletion)
        self.load("--sync ports", longer)
        self.assertEqual(
            (self.holder("+49301111112"), self.holder("+49301111113")), ("5678", "1510")
        )

    def test_a_deletion_warns_of_the_extensions_that_have_no_row(self):
        self.load("", "number,from,ocn +4930111111,1510,5678")
        self.ctl("set +49301111111 +49301111112 route=sip:fax@a.test")
        said = self.load("", "action,number delete,+4930111111 delete,+49301111112")
        self.assertEqual(self.holder("+49301111111"), "1510")
        self.assertEqual(re.findall(r"(\+\d+).*also-removed", said), ["+49301111111"], said)

    def test_a_row_that_returns_warns_of_the_extensions_that_get_no_new_route(self):
        rows = "number,ocn,digits,route +4940222222,1510,,"
        main = " +4950111111,1510,10-14,"
        self.load("--sync ports", rows + main)
        self.ctl("set +49501111111 +49501111112 route=sip:fax@a.test")
        self.load("--sync ports", rows)
        said = self.load("--sync ports", rows + main + " +49501111112,1510,,sip:fax@a.test")
        self.assertEqual(re.findall(r"(\+\d+).*also-reinstated", said), ["+49501111111"], said)

    def test_an_extension_whose_deletion_is_not_due_goes_with_its_number(self):
        self.load("", "number,ocn +4930111111,1510")
        self.ctl("set +49301111112 route=sip:fax@a.test")
        self.load("", "action,number,since delete,+4930111111, delete,+49301111112,2099-01-01")
        self.assertEqual(self.registrar.show("+49301111112")["status"], "aging")

    def test_a_number_leaves_before_the_transfer_of_the_block_with_its_digits(self):
        self.ctl("carrier add 9031 name=Third")
        self.load("", "number,ocn,digits +4950111111*,1510,10")
        self.load("", "number,from,ocn,digits +4950111111*,1510,5678,10 +4950111111,1510,9031,")
        self.assertEqual(self.holder("+4950111111"), "9031")

    def test_a_port_of_a_number_with_a_wrong_length_is_refused_for_its_length(self):
        said = self.load("", "number,from,ocn +493011111,1510,5678", expect=1)
        self.assertIn("[length]", said)
        self.assertNotIn("5678", str(self.registrar.show("+493011111").get("carrier")))

    def test_a_released_short_main_number_is_ported_with_its_extensions(self):
        self.ctl("carrier add 9031 name=Third")
        for number, options, rows in (
            ("+493011111", "", "number,from,ocn {},5678,9031"),
            ("+493022222", "--sync ports", "number,ocn {},9031"),
        ):
            self.load("--take-over " + options, f"number,ocn,digits {number},5678,9-14")
            self.carriers["5678"].ok("POST", "/v1/numbers/release", {"numbers": [number]})
            self.load(options, rows.format(number))
            self.assertEqual(self.holder(number + "123"), "9031")

    def test_allocate_names_the_order_that_stops_it(self):
        self.carriers["5678"].ok("POST", "/v1/ports", {"numbers": ["+4930123456"]})
        said = self.ctl("allocate +4930123456 --ocn 1510", expect=1)
        self.assertIn("+4930123456: it is in use: an open port order names it", said.stderr)

    def test_other_services_do_not_take_the_place_of_the_route_in_a_look_up(self):
        self.ctl("set +4930* route=sip:{number}@a.test")
        self.ctl(
            "set +4930123456 --force",
            r'naptr=10 10 "u" "E2U+pstn:tel" "!^(.*)$!tel:\\1;npdi;rn=+4930000000!" .',
            'naptr=10 20 "u" "E2U+voicemsg:sips" "!^.*$!sips:box@a.test!" .',
        )
        self.assertEqual(self.registrar.show("+4930123456")["uri"], "sip:+4930123456@a.test")

    def test_a_file_with_a_capital_flag_settles(self):
        """The dry run of a sync or sheet exits with 1 if it finds a difference."""
        cell = '"100 20 ""U"" ""E2U+email:mailto"" ""!^.*$!mailto:jo@a.test!"" ."'
        for options, prefix, ocn in (
            ("--sync ports", "+4930", "1510"),
            ("--sheet --ocn 5678", "+4940", "5678"),
        ):
            rows = f"number,ocn,naptr\n{prefix}123456,{ocn},{cell}\n{prefix}5*,{ocn},{cell}\n"
            command = f"import - --format csv {options} --max-affected {10**15}"
            with self.subTest(options=options):
                said = self.ctl(f"{command} --dry-run", input=rows, expect=1).stderr
                self.ctl(command + "".join(re.findall(r" --confirm \w+$", said)), input=rows)
                self.ctl(f"{command} --dry-run", input=rows)
