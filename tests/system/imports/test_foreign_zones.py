"""A zone from another name server keeps its routes, or is refused."""

import itertools
import pathlib
import random
import re
import unittest

from fixtures import api, fixture, stock, update_fixture as uf, wire

HEAD = "$TTL 300\n@ SOA ns.other.test. root.other.test. 1 3600 600 86400 300\n@ NS ns.other.test.\n"
RECORDS = {
    "sip": r'NAPTR 10 10 "u" "E2U+sip" "!^(.*)$!sip:\\1@h{}.example!" .',
    "h323": r'NAPTR 10 15 "u" "E2U+h323" "!^(.*)$!h323:\\1@h{}.example!" .',
    "pstn": r'NAPTR 10 20 "u" "E2U+pstn:tel" "!^(.*)$!tel:\\1;npdi;rn=+1212555{:04}!" .',
    "sms": r'NAPTR 10 30 "u" "E2U+sms:mailto" "!^.*$!mailto:sms@h{}.example!" .',
    "text": 'TXT "x-site={}"',
    "none": 'TXT "route=none"',
    "uri": 'URI 10 1 "https://h{}.example/cert.pem"',
    "alias": "CNAME h{}.other.test.",
    "cut": "NS h{}.other.test.",
    "lrn": 'TXT "lrn=+12125550000"',
}
WILDCARDS = ["sip"] * 8 + ["sip pstn", "sip sms", "pstn", "text", "none"]
EXCEPTIONS = WILDCARDS + ["h323", "sip pstn sms", "pstn none", "uri", "alias", "cut"]
CATCH_ALL = [digit + "*" for digit in "123456789"]
NESTED = {
    "1201555*": "A",
    "12015550100": "A",
    "12015550200": "B",
    "12015551*": "B",
    "12015551100": "A",
    "12015551200": "B",
    "120155513*": "B",
    "120155514*": "A",
    "120155521*": "B",
}


def tails(length, digits="01"):
    return ["".join(tail) for tail in itertools.product(digits, repeat=length)]


def lines_of(names):
    """Names are {digits: kinds of records}; the digits of a wildcard end in *."""
    return [
        f"{'.'.join(name[::-1])} {RECORDS[kind].format(i)}\n"
        for i, (name, kinds) in enumerate(names.items())
        for kind in kinds.split()
    ]


def routes(server, number):
    answer = wire.ask_udp(server.address, wire.query(wire.owner_of(number, fixture.ZONE), "NAPTR"))
    return {rdata for _, rrtype, _, rdata in wire.gist(answer)[2] if rrtype == 35}


class Zones(unittest.TestCase):
    def setUp(self):
        self.registrar = fixture.Registrar()
        self.registrar.init_as_copy()
        self.addCleanup(self.registrar.start().stop)

    def load(self, lines, *words, expect=0):
        """Returns the names that the import objects to."""
        done = self.registrar.ctl(
            "import",
            "-",
            "--format",
            "zone",
            *words,
            input="$TTL 300\n" + "".join(lines),
            expect=expect,
        )
        self.said = done.stderr
        named = set(re.findall(r":\d+:1: \+(\S+) would inherit", done.stderr))
        self.assertEqual(done.returncode, int(bool(named)), done.stderr)
        return named


@fixture.slow
class ForeignZones(Zones):
    def test_one_run_lists_all_names_and_imports_nothing(self):
        numbers = {f"1201555{i:04}": "pstn" for i in range(1100)}  # more than one batch
        for words in (), ("--keep-going",), ("--force",), ("--dry-run",):
            self.assertEqual(
                self.load(lines_of({**numbers, "1201555*": "sip"}), *words, expect=1), {*numbers}
            )
        self.assertEqual(routes(self.registrar, "12015559999"), set())

    def test_each_remedy_works(self):
        for i, (wildcard, own, remedy, n_routes) in enumerate(
            (
                ("sip", "pstn", "none", 1),
                ("sip", "pstn", "sip", 2),
                ("sip pstn", "sip", "lrn", 2),
                ("sip sms", "sip", "sms", 2),
                ("sip sms", "text", "none", 0),
            )
        ):
            block, number = f"120155{i}*", f"120155{i}0123"
            self.load(lines_of({block: wildcard, number: own}), expect=1)
            self.load(lines_of({block: wildcard, number: f"{own} {remedy}"}))
            served = routes(self.registrar, number)
            self.assertEqual(len(served), n_routes)
            self.assertFalse(served & routes(self.registrar, f"120155{i}9999"))

    def test_a_newer_file_leaves_no_old_route_beside_a_new_one(self):
        def load(text, expect=0):
            return self.registrar.ctl(
                "import", "-", "--format", "zone", input="$TTL 300\n" + text, expect=expect
            )

        for i, (tail, text) in enumerate(itertools.product(("0123", "*"), ("x-a=b", "ocn=A"))):
            name, number = ".".join(f"120155{i}{tail}"[::-1]), f"120155{i}0123"
            # the records of a name need not be adjacent
            old = (
                f'{name} TXT "{text}"\n{name} {RECORDS["sip"].format(1)}\nwww A 192.0.2.1\n'
                f'{name} {RECORDS["sms"].format(3)}\n{name} {RECORDS["lrn"]}\n'
            ).replace('"u"', '"U"')
            new = old.replace("h1", "h2")
            load(old)
            load(old)
            before = routes(self.registrar, number)
            self.assertIn("unset", load(new, expect=1).stderr)
            self.assertEqual(routes(self.registrar, number), before)
            self.registrar.ctl("unset", f"+120155{i}{tail}", "route", "lrn", "naptr")
            load(new)
            self.assertEqual(
                routes(self.registrar, number), {one.replace(b"h1", b"h2") for one in before}
            )

    def test_a_look_up_has_the_uri_of_a_number_without_a_holder(self):
        self.load(lines_of({"1201555*": "sip"}))
        self.assertEqual(
            api.Client(self.registrar).get("/v1/numbers/+12015550123").get("uri"),
            "sip:+12015550123@h0.example",
        )

    def test_a_new_route_replaces_one_of_any_style(self):
        for i, service in enumerate(("sip+E2U", "E2U+voice:sip")):
            number = f"1201555012{i}"
            [line] = lines_of({number: "sip"})
            self.load([line.replace("E2U+sip", service), ' TXT "ocn=A"\n'])
            self.registrar.ctl("set", "+" + number, "route=sip:a@new.example")
            self.assertEqual(
                [b"new.example" in one for one in routes(self.registrar, number)], [True], service
            )

    def test_names_get_their_holder_before_or_after_the_import(self):
        self.registrar.ctl("carrier", "add", "A", "name=A")
        self.registrar.ctl("allocate", "+1201555*", "--ocn", "A")
        names = "1201555*", "12015550123", "1201556*", "12015560123"
        self.load(lines_of(dict.fromkeys(names, "sip")))
        self.registrar.ctl(
            "import", "-", "--format", "csv", input="number,ocn\n+1201556*,A\n+12015560123,A\n"
        )
        for i, name in enumerate(names):
            found = api.operator(self.registrar).get("/v1/numbers/+" + name.replace("*", "9999"))
            self.assertEqual(found["status"], "allocated" if "*" in name else "assigned")
            self.assertIn(f"@h{i}.", found["uri"])

    def give_holders(self, holders, *words, more_rows=""):
        """Import a zone without holders, and then {name: OCN}. No route may change."""
        self.load(lines_of(dict.fromkeys(holders, "sip")))
        probes = {name.replace("*", "8").ljust(11, "8"): ocn for name, ocn in holders.items()}
        wanted = {number: (ocn, routes(self.registrar, number)) for number, ocn in probes.items()}
        rows = "".join(f"+{name},{ocn},\n" for name, ocn in holders.items()) + more_rows
        for _ in range(2):
            self.registrar.ctl(
                "import", "-", "--format", "csv", *words, input="number,ocn,digits\n" + rows
            )
            self.assertEqual(
                {
                    number: (self.look_up(number)["carrier"]["ocn"], routes(self.registrar, number))
                    for number in probes
                },
                wanted,
            )

    def look_up(self, number):
        return api.operator(self.registrar).get("/v1/numbers/+" + number)

    def test_a_first_holder_keeps_the_route_inside_another_carriers_block(self):
        self.give_holders(
            NESTED, "--force", more_rows="+12015552*,B,\n"
        )  # that block loses its route
        self.assertEqual(
            [self.look_up(number)["ported"] for number in ("12015550100", "12015550200")],
            [False, True],
        )

    def test_a_first_holder_from_a_sync_keeps_the_route(self):
        self.give_holders(NESTED, "--sync", "all")

    def test_a_name_that_is_no_number_is_not_taken_for_an_extension(self):
        self.load(['note.0.3.2.1.5.5.5.0.3.9.4 TXT "hello"\n'])
        self.give_holders({}, more_rows="+49305551230,A,11-14\n")
        self.assertEqual(self.look_up("49305551230")["carrier"]["ocn"], "A")

    def test_the_lengths_of_a_block_may_stand_apart_from_its_holder(self):
        self.load(
            ['*.0.3.9.4 TXT "ocn=A"\n', 'note TXT "hello"\n', '*.0.3.9.4 TXT "digits=10-12"\n']
        )
        self.assertEqual(self.look_up("4930123456")["digits"], "10-12")

    def test_a_name_with_two_holders_is_refused_at_the_second(self):
        text = "".join(f'*.5.5.5.1.0.2.1 60 TXT "ocn={ocn}"\n' for ocn in "AB")
        done = self.registrar.ctl("import", "-", "--format", "zone", input=text, expect=1)
        self.assertRegex(done.stderr, ":2:.* has the holder A already")
        self.assertNotIn("carrier", self.look_up("12015550100"))

    def soa(self):
        """The fields of the registry's SOA record, without the serial."""
        fields = self.registrar.ctl("show", "@").stdout.split(" SOA ")[1].split()[:7]
        return fields[:2] + fields[3:]

    def test_the_registry_keeps_its_soa_and_says_so_once(self):
        own = self.soa()
        soa = "@ SOA ns.test. ann.test. 4000000000 3600 600 3600 86400\n"
        for words in ("--dry-run",), ():
            self.load([soa, *lines_of({"4930550": "sip"}), soa], *words)
            self.assertEqual(self.soa(), own)
            (warning,) = re.findall(r":2:1: warning: (.*)", self.said)
            self.assertEqual(self.said.count("SOA record,"), 1)
            self.assertRegex(warning, r'"Change the SOA record" .* \[soa-kept\]$')
            self.assertIn(
                f"has contact ann.test. instead of {own[1]}, retry 600 instead of 900, "
                "expire 3600 instead of 604800, negative TTL 86400 instead of 300.",
                warning,
            )

    def test_another_primary_or_serial_draws_no_warning(self):
        self.load(["@ SOA ns.test. HostMaster 7 3600 900 604800 300\n"])
        self.assertIn(" 0 warnings", self.said)

    def test_an_export_does_not_bring_its_soa_to_a_new_registry(self):
        old = fixture.Registrar()
        old.init("--serial", "1")
        self.addCleanup(old.start().stop)
        update = uf.message(uf.authority(old))
        update.add("@", 900, "SOA", "update noc.example. 1000 3600 900 604800 60")
        self.assertEqual(uf.send(old.address, update).rcode, "NOERROR")
        own = self.soa()
        export = old.ctl("export", "--format", "zone").stdout
        said = self.registrar.ctl("import", "-", "--format", "zone", input=export).stderr
        self.assertRegex(said, "contact noc.example. .*, negative TTL 60 instead of 300")
        self.assertEqual(self.soa(), own)

    def test_a_first_holder_keeps_the_routes_of_extensions(self):
        for block, has_pool in ("4930550", False), ("4930551", True):
            if has_pool:
                self.registrar.ctl("pool", "close", "+" + block, "--digits", "11-14")
            pbxs = {
                f"{block}{main}{tail}": ocn
                for main, ocn in ((1230, "A"), (4560, "B"))
                for tail in ("", "*", "9")
            }
            self.give_holders(
                {**pbxs, block + "7890": "B"},
                more_rows=f"+{block}*,A,{'' if has_pool else '11-14'}\n",
            )
            self.assertEqual(
                [self.look_up(f"{block}{main}8")["ported"] for main in (1230, 4560, 7890)],
                [False, True, True],
            )

    def test_extensions_get_their_first_holder_only_with_their_number(self):
        self.load(lines_of({"49305551230": "sip", "49305551230*": "sip"}))
        for ocn, words in itertools.product("AB", ((), ("--sync", "all"))):
            for row in "", f"+49305551230*,{ocn},11-14\n", f"+49305551230*,{ocn},12-14\n":
                done = self.registrar.ctl(
                    "import",
                    "-",
                    "--format",
                    "csv",
                    *words,
                    expect=1,
                    input=f"number,ocn,digits\n+4930555*,A,11-14\n+49305551230,{ocn},\n{row}",
                )
                self.assertIn("its extension +49305551230*", done.stderr)

    def test_extensions_do_not_become_a_block_below_their_number(self):
        self.load(lines_of({"49305551230": "sip", "49305551230*": "sip"}))
        done = self.registrar.ctl(
            "import",
            "-",
            "--format",
            "csv",
            expect=1,
            input=(
                "number,ocn,digits\n+4930555*,A,11-14\n+49305551230,B,11\n+49305551230*,B,12-14\n"
            ),
        )
        self.assertIn("[overlap]", done.stderr)

    def test_a_main_number_needs_no_records_to_keep_those_of_its_extensions(self):
        self.give_holders({"49305551230*": "B"}, more_rows="+4930555*,A,11-14\n+49305551230,B,\n")
        self.assertTrue(self.look_up("493055512308")["ported"])

    def test_a_row_with_from_is_a_port_and_ends_the_route(self):
        for ocn in "AB":
            self.registrar.ctl("carrier", "add", ocn, f"name={ocn}")
        self.load(lines_of({"12015550200": "sip"}))
        self.registrar.ctl(
            "import",
            "-",
            "--format",
            "csv",
            input="number,ocn,from\n+1201555*,A,\n+12015550200,B,A\n",
        )
        self.assertFalse(routes(self.registrar, "12015550200"))

    def refusal(self, *names):
        """What the import says to a zone in which these names have a route."""
        return self.registrar.ctl(
            "import",
            "-",
            "--format",
            "zone",
            expect=1,
            input=HEAD + "".join(lines_of(dict.fromkeys(names, "sip"))),
        ).stderr

    def unrouted(self, *names):
        """The blocks and numbers to which such a zone is told to copy a wildcard's records."""
        return re.findall(r"\+(\S+) would not get the route", self.refusal(*names))

    def test_one_run_lists_up_to_5000_blocks_that_a_wildcard_would_not_route(self):
        # A copy for one block hides the wildcard from its neighbors, so a second run would pass.
        blocks = [f"1201{i:04}*" for i in range(5001)]
        self.registrar.ctl(
            "import",
            "-",
            "--format",
            "csv",
            input="number,ocn\n" + "".join(f"+{block},A\n" for block in blocks),
        )
        self.assertEqual(self.unrouted("1*"), blocks[:5000])

    def test_the_advice_for_a_wildcard_above_blocks_keeps_every_route(self):
        self.registrar.ctl("carrier", "add", "A", "name=A")
        self.registrar.ctl("allocate", "+4420794*", "+4420795*", "--ocn", "A", "--digits", 12)
        self.registrar.ctl("allocate", "+442079460000", "--ocn", "A")
        self.assertIn(" *.4", self.refusal("*"))
        self.assertEqual(self.unrouted("*", "4*"), ["4420794*", "4420795*"])
        self.load(lines_of(dict.fromkeys((*CATCH_ALL, "4420794*", "4420795*"), "sip")))
        for number in "12015550123", "4930123456", "442079460000", "442079560000", "442079660000":
            self.assertTrue(routes(self.registrar, number), number)

    def test_a_catch_all_needs_first_digits_and_then_survives_a_customer(self):
        self.assertIn(
            "wildcards *.2 *.3 *.4 *.6 *.7 *.8 *.9 ", self.refusal("*", "12015550123", "5*")
        )
        self.assertIn("delete it", self.refusal("*", *CATCH_ALL))
        self.load(lines_of(dict.fromkeys(CATCH_ALL, "sip")))
        self.registrar.ctl("carrier", "add", "A", "name=A")
        self.registrar.ctl("allocate", "+442079460000", "--ocn", "A", "route=sip:own@a.example")
        for number in "442079460001", "4930123456":
            self.assertTrue(routes(self.registrar, number), number)

    def test_a_block_with_its_own_route_needs_no_wildcard(self):
        self.registrar.ctl("carrier", "add", "A", "name=A")
        self.registrar.ctl("carrier", "add", "B", "name=B", "default_route=sip:{number}@b.example")
        self.registrar.ctl(
            "allocate",
            "+1201555*",
            "+4*",
            "--ocn",
            "A",
            "--digits",
            11,
            "--force",
            "route=sip:own@a.example",
        )
        self.registrar.ctl(
            "import", "-", "--format", "csv", "--take-over", input="number,ocn\n+12015550123,B\n"
        )
        self.load(lines_of({"3*": "sip", "1*": "sip"}))
        for number, host in (
            ("12015550123", b"b"),
            ("12015559999", b"a"),
            ("49301234567", b"a"),
            ("14155550123", b"h1"),
            ("33123456789", b"h0"),
        ):
            self.assertIn(b"@%s.example" % host, routes(self.registrar, number).pop())

    def test_a_block_inside_another_needs_its_own_wildcard(self):
        self.registrar.ctl("pool", "close", "+1", "--digits", 11)
        self.registrar.ctl(
            "import", "-", "--format", "csv", input="number,ocn\n+1201555*,A\n+12015551*,B\n"
        )
        self.assertEqual(self.unrouted("1201*"), ["1201555*", "12015551*"])
        self.registrar.ctl("set", "+1201555*", "route=sip:own@a.example")
        self.assertEqual(self.unrouted("1201*"), ["12015551*"])
        self.load(lines_of({"1201*": "sip", "12015551*": "sip"}))
        for number in "12015550123", "12015551234", "12014440123":
            self.assertTrue(routes(self.registrar, number), number)

    def test_nobody_is_told_to_route_what_is_meant_to_have_no_route(self):
        self.registrar.ctl("pool", "close", "+1", "--digits", 11)
        self.registrar.ctl("carrier", "add", "A", "name=A")
        self.registrar.ctl("allocate", "+1201551*", "+12015520123", "--ocn", "A", "route=none")
        self.registrar.ctl("allocate", "+1201553*", "--ocn", "A")
        self.registrar.ctl("release", "+1201553*")
        self.registrar.ctl("reserve", "+1201554*", "--reason", "drama")
        self.load(lines_of({"1201*": "sip"}))
        self.assertEqual(
            [bool(routes(self.registrar, f"120155{i}0123")) for i in range(1, 6)],
            [False] * 4 + [True],
        )

    def test_a_wildcard_needs_a_holder_to_route_an_allocated_range(self):
        self.registrar.ctl("carrier", "add", "A", "name=A")
        self.registrar.ctl("allocate", "+12015550100..+12015550198", "--ocn", "A")
        self.registrar.ctl("allocate", "+12015550199", "--ocn", "A", "route=sip:own@a.example")
        numbers = [f"120155501{i:02}" for i in range(99)]
        self.assertEqual(self.unrouted("120155501*"), numbers)
        self.assertEqual(self.unrouted("1201555019*"), numbers[90:])
        self.assertEqual(self.unrouted("1201555019*", "12015550190"), numbers[91:])
        self.load(lines_of({"120155501*": "sip"}) + ['*.1.0.5.5.5.1.0.2.1 TXT "ocn=A"\n'])
        self.assertTrue(routes(self.registrar, "12015550123"))

    def test_a_wildcard_need_not_serve_the_blocks_that_closer_names_hide(self):
        self.registrar.ctl("carrier", "add", "A", "name=A")
        self.registrar.ctl("allocate", "+1201555*", "+1301555*", "--ocn", "A")
        names = "4*", "1*", "1201555*", "13015550123"
        self.load(lines_of(dict.fromkeys(names, "sip")))
        for i, number in enumerate(("442079460000", "14155550123", "12015550123", "13015550123")):
            self.assertEqual(
                [b"@h%d." % i in one for one in routes(self.registrar, number)], [True]
            )

    def test_a_name_hides_a_wildcard_only_in_its_own_branch(self):
        self.registrar.ctl("carrier", "add", "A", "name=A")
        self.registrar.ctl("allocate", "+12015550*", "+12015559*", "--ocn", "A")
        for named, other in itertools.permutations(("12015550*", "12015559*")):
            self.assertEqual(self.unrouted("1201555*", named), [other])

    def test_nobody_is_told_to_delete_a_route_that_the_file_could_not_replace(self):
        self.load(lines_of({"1*": "sip"}))
        self.registrar.ctl("carrier", "add", "A", "name=A")
        self.registrar.ctl("allocate", "+1201555*", "--ocn", "A", "--force")
        done = self.registrar.ctl(
            "import",
            "-",
            "--format",
            "zone",
            expect=1,
            input=HEAD + lines_of({"1*": "sip"})[0].replace("h0", "new"),
        )
        self.assertIn("would not route", done.stderr)
        self.assertNotIn("unset", done.stderr)

    def test_a_routing_number_without_its_plus_is_not_forced(self):
        done = self.registrar.ctl(
            "import",
            "-",
            "--format",
            "zone",
            expect=1,
            input='3.2.1.0.5.5.5.1.0.2.1 300 TXT "lrn=12125550000"\n',
        )
        self.assertIn("expected + before the country code", done.stderr)

    def test_only_a_name_with_its_own_holder_is_meant_to_inherit(self):
        lines = [
            *lines_of({"1201555*": "sip", "12015550123": "text"}),
            '*.5.5.5.1.0.2.1 TXT "ocn=A"\n',
        ]
        self.load(lines, expect=1)
        self.load([*lines, '3.2.1.0.5.5.5.1.0.2.1 TXT "ocn=A"\n'])

    @fixture.group("stories")
    def test_generated_zones_get_the_routes_of_bind_unless_a_name_would_gain_one(self):
        zones = {}
        for i, seed in enumerate(fixture.seeds(25, 800)):
            dice, prefix = random.Random(seed), str(12015000 + i)
            names = {
                prefix + tail + "*": dice.choice(WILDCARDS)
                for tail in dice.sample(["", *tails(1), *tails(2)], 3)
            }
            names.update(
                {prefix + tail: dice.choice(EXCEPTIONS) for tail in dice.sample(tails(3), 3)}
            )
            zones[prefix] = seed, names, dice.sample(lines_of(names), len(lines_of(names)))
        path = pathlib.Path(fixture.scratch(), "zone")
        path.write_text(HEAD + "".join(line for _, _, lines in zones.values() for line in lines))
        bind = stock.Bind(str(path)).start()
        self.addCleanup(bind.stop)
        refused = [self.compare(bind, prefix, *zone) for prefix, zone in zones.items()]
        if len(zones) > 1:
            self.assertEqual({*refused}, {False, True})

    def compare(self, bind, prefix, seed, names, lines):
        """Returns whether the zone is refused."""
        named = self.load(lines, expect=None)
        for name in names if named else ():  # one at a time, to see what the zone would have served
            self.load(line for line in lines if line.startswith(".".join(name[::-1]) + " "))
        probes = {name: name.rstrip("*").ljust(11, "9") for name in names}
        self.assertEqual(
            {
                name
                for name, number in probes.items()
                if routes(self.registrar, number) != routes(bind, number)
            },
            named,
            (seed, names),
        )
        if named:
            return True
        wanted = {
            prefix + tail: found
            for tail in tails(3, "019")
            if (found := routes(bind, prefix + tail))
        }
        dice = random.Random(seed)
        steps = [
            f"number,ocn\n+{prefix}*,A\n",
            f"number,ocn\n+{dice.choice([*names])},A\n",
            f"number,ocn\n+{prefix}{dice.choice(tails(3, '019'))},A\n",
            f"number,cnam\n+{prefix}{dice.choice(tails(3, '019'))},ACME\n",
        ]
        for step in None, *dice.sample(
            steps, 3
        ):  # none names a route, so each moves no call or is refused
            if step:
                self.registrar.ctl("import", "-", "--format", "csv", input=step, expect=None)
            self.assertEqual(
                {one: routes(self.registrar, one) for one in wanted}, wanted, (seed, names, step)
            )
        return False


@fixture.slow
class SecondSteps(Zones):
    NUMBER = "12015550123"

    def setUp(self):
        super().setUp()
        self.ctl = self.registrar.ctl
        self.key = uf.Key(self.ctl("key", "add", "a", "--role", "carrier", "--ocn", "A").stdout)
        self.carrier = api.Client(self.registrar, self.key)

    def rows(self, *lines, options=(), **how):
        return self.ctl(
            "import", "-", "--format", "csv", *options, input="\n".join([*lines, ""]), **how
        )

    def hosts(self, number):
        """In the order in which callers try them."""
        return re.findall(r"@(\w+)", str(sorted(routes(self.registrar, number))))

    def test_a_new_route_gets_the_calls_or_is_refused(self):
        self.ctl("allocate", "+1201555*", "--ocn", "A")
        for i, (service, scheme, is_call) in enumerate(
            (
                ("sips", "sips", True),
                ("voice:h323", "h323", True),
                ("h323", "h323", True),
                ("iax", "iax", True),
                ("video:sip+voice:sip", "sip", True),
                ("sip+h323", "sip", True),
                ("sms:mailto", "mailto", False),
            )
        ):
            for name in f"1201555010{i}", f"12015551{i}*":
                number = name.replace("*", "00")
                self.load(
                    [
                        f'{".".join(name[::-1])} NAPTR 20 10 "u" "E2U+{service}" "!^.*$!{scheme}:a@old.example!" .\n'
                    ]
                )
                answer = self.carrier.call(
                    "PATCH", "/v1/numbers/+" + name, {"route": "sip:a@new.example"}
                )
                self.assertEqual(answer.status, 422 if is_call else 200, service)
                self.ctl("set", "+" + name, "route=sip:a@new.example")
                self.assertEqual(
                    self.hosts(number), ["new"] if is_call else ["old", "new"], service
                )
                if is_call:
                    self.ctl("undo", "+" + name)
                    self.assertEqual(self.hosts(number), ["old"])

    def test_an_edited_export_must_drop_the_old_record(self):
        self.load(lines_of({self.NUMBER: "sip"}) + [' TXT "ocn=A"\n'])
        edited = re.sub(f"({self.NUMBER},A,)", r"\1sip:a@new.example", self.ctl("export").stdout)
        for options in (), ("--sheet",):
            self.assertIn(
                "order 10 and preference 10", self.rows(edited, options=options, expect=1).stderr
            )
        self.rows("number,route", f"+{self.NUMBER},sip:a@new.example")
        self.assertEqual(self.hosts(self.NUMBER), ["new"])

    def test_an_old_record_stops_no_port_or_sync(self):
        self.ctl("allocate", "+1201555*", "--ocn", "A")
        self.ctl("carrier", "add", "B", "name=B")
        self.load(lines_of({"12015550100": "h323", "12015550101": "h323"}))
        self.ctl("port", "+12015550100", "--from", "A", "--to", "B", "route=sip:a@new.example")
        self.rows(
            "number,ocn,route", "+12015550101,A,sip:a@new.example", options=("--sync", "ports")
        )
        self.assertEqual([self.hosts("12015550100"), self.hosts("12015550101")], [["new"]] * 2)

    def test_a_first_holder_needs_a_route_below_a_wildcard_without_one(self):
        self.load(lines_of({"1201555*": "sip"}))
        for default in "", "sip:a@default.example":
            self.ctl("carrier", "set", "A", "default_route=" + default)
            for name in self.NUMBER, "12015550*":
                self.assertIn(
                    "route of +1201555*", self.ctl("allocate", "+" + name, expect=1).stderr
                )
                self.rows("number,ocn", "+12015540100,A", f"+{name},A", expect=1)
        self.assertNotIn("+12015540100", self.ctl("list").stdout, "nothing is half done")
        self.assertIn("import a row", self.ctl("allocate", "+1201555*", expect=1).stderr)
        self.rows("number,ocn", "+1201555*,A")
        self.ctl("set", "+" + self.NUMBER, "cnam=ACME")
        self.assertEqual(self.hosts(self.NUMBER), ["h0"])

    def test_a_first_holder_takes_no_lone_routing_number_away(self):
        self.load(lines_of({"1201555*": "pstn"}))
        said = self.rows("number,ocn", f"+{self.NUMBER},A", expect=1).stderr
        self.assertIn("route of +1201555*", said)

    def test_a_block_above_a_pbx_is_refused_with_the_rows_that_work(self):
        for main, digits in (
            ("49305551230", "11-14"),
            ("4930556123", "12"),
            ("39025551230", "11-13"),
        ):
            self.load(lines_of({main: "sip", main + "*": "sip"}))
            allocate = "allocate", f"+{main[:7]}*", "--digits", digits
            self.rows(*re.findall("'([^' ]*,[^' ]*)'", self.ctl(*allocate, expect=1).stderr))
            self.ctl(*allocate)
            self.ctl("set", "+" + main, "cnam=FIRM")
            self.assertEqual([self.hosts(main), self.hosts(main + "12")], [["h0"], ["h1"]])

    def test_an_undone_first_holder_gives_the_calls_back(self):
        self.load(lines_of({"1*": "sip"}))
        for name, options in ("1617555*", ()), (self.NUMBER, ()), ("1415555*", ("--sync", "plan")):
            number = name.replace("*", "0100")
            said = self.rows("number,ocn,route", f"+{name},A,sip:a@new.example", options=options)
            self.assertEqual(self.hosts(number), ["new"])
            self.ctl("undo", re.search(r"undo (\w{8,})", said.stdout + said.stderr)[1])
            self.assertEqual(self.hosts(number), ["h0"])

    def test_a_main_number_takes_no_calls_from_its_older_wildcard(self):
        self.ctl("allocate", "+493023125*", "--ocn", "A", "--digits", "10-15")
        self.load(lines_of({"4930231254*": "sip"}))

        def add_main_number():
            update = uf.message(uf.authority(self.registrar), fixture.ZONE)
            update.add(".".join("4930231254"[::-1]), 300, *RECORDS["sip"].format(1).split(" ", 1))
            return uf.send(self.registrar.address, update, "tcp")

        self.assertEqual(add_main_number().rcode, "REFUSED")
        self.ctl("set", "+4930231254", "cnam=FIRM")
        self.assertIn("unset", add_main_number().reason)
        self.assertEqual(self.hosts("493023125412"), ["h0"])
        self.ctl("unset", "+4930231254*", "naptr")
        self.assertEqual(add_main_number().rcode, "NOERROR")
        self.ctl("set", "+4930231254*", "route=sip:a@firm.example")
        self.assertEqual([self.hosts("4930231254"), self.hosts("493023125412")], [["h1"], ["firm"]])

    def test_a_port_in_leaves_no_route_to_the_old_carrier(self):
        self.ctl("carrier", "set", "A", "outside_ports=yes", "default_route=sip:x@own.example")
        for number, digits, names in (
            ("442079460123", "", ["442079460123"]),
            ("43158801", "8-15", ["43158801", "43158801*", "4315880112"]),
            ("4930231251", "10-15", ["4930231251*"]),
        ):
            dialed = [name.replace("*", "7") for name in names]
            self.load(lines_of(dict.fromkeys(names, "sip")))
            before = [*map(self.hosts, dialed)]
            order = "POST", "/v1/ports", {"numbers": ["+" + number], "activation": "manual"}
            self.assertGreaterEqual(self.carrier.refusal(*order)[0], 400)
            refused = self.ctl("port", "+" + number, "--from", "OTHER", "--to", "A", expect=1)
            self.assertIn("import", refused.stderr)
            more = (f"+{name},OTHER," for name in names if name != number)
            self.rows("number,ocn,digits", f"+{number},OTHER,{digits}", *more)
            path = "/v1/ports/" + self.carrier.ok(*order)["id"]
            self.assertEqual([*map(self.hosts, dialed)], before)
            self.assertEqual(self.carrier.ok("POST", path + "/activate")["state"], "completed")
            self.assertEqual([*map(self.hosts, dialed)], [["own"]] * len(names))

    def test_a_port_in_leaves_no_switchboard_with_the_old_carrier(self):
        firm = "4971145678"
        self.load(lines_of({firm + "0": "sip", firm + "*": "sip"}))
        words = f"port +{firm}00..+{firm}29 --from OTHER --to A route=sip:x@own.example".split()
        self.assertIn(f"release +{firm}0,", self.ctl(*words, expect=1).stderr)
        self.ctl("release", f"+{firm}0")
        self.ctl(*words)
        self.assertEqual([self.hosts(firm + tail) for tail in ("0", "12")], [["own"]] * 2)

    def test_an_old_scripts_port_out_is_refused_with_the_line_that_works(self):
        self.ctl("allocate", "+1201555*", "--ocn", "A")
        self.load(lines_of(dict.fromkeys(("1201555*", self.NUMBER, "1201556*"), "sip")))
        for number, key in (self.NUMBER, None), ("12015560123", None), ("12015550124", self.key):
            name, update = ".".join(number[::-1]), uf.message(
                key or uf.authority(self.registrar), fixture.ZONE
            )
            update.delete(name, "NAPTR")
            update.add(name, 300, *RECORDS["pstn"].format(0).split(" ", 1))
            answer = uf.send(self.registrar.address, update, "tcp")
            self.assertEqual(answer.rcode, "REFUSED")
            owner = re.search(r"update add (\S+) 300 TXT route=none", str(answer))[1]
            update.add(owner, 300, "TXT", "route=none")
            self.assertEqual(uf.send(self.registrar.address, update, "tcp").rcode, "NOERROR")
            self.assertEqual(self.hosts(number), [])

    def test_a_carriers_pstn_record_for_its_own_switch_is_no_port_out(self):
        self.ctl("allocate", "+1201555*", "+1212555*", "--ocn", "A")
        self.load(lines_of({"1201555*": "sip"}))
        update = uf.message(self.key, fixture.ZONE)
        update.add(".".join(self.NUMBER[::-1]), 300, *RECORDS["pstn"].format(0).split(" ", 1))
        self.assertEqual(uf.send(self.registrar.address, update, "tcp").rcode, "NOERROR")
        self.assertEqual(self.hosts(self.NUMBER), ["h0"])

    def test_numbers_with_and_without_a_holder_are_changed_in_any_order(self):
        self.ctl("allocate", "+1201555*", "--ocn", "A")
        self.load(lines_of({"13125550111": "sip"}))
        for host, numbers in (
            ("a", ["+13125550111", "+12015550124"]),
            ("b", ["+12015550125", "+13125550111"]),
        ):
            refused = self.ctl("set", *numbers, "+13125550112", "cnam=TYPO", expect=1)
            self.assertIn("+13125550112: nobody holds it", refused.stderr)
            self.ctl("set", *numbers, f"route=sip:x@{host}.example")
            self.assertEqual([self.hosts(number[1:]) for number in numbers], [[host]] * 2)

    def test_a_route_of_any_rank_is_listed_and_can_be_changed(self):
        self.ctl("allocate", "+1201555*", "--ocn", "A")
        self.load(lines_of(dict.fromkeys(("1201555*", self.NUMBER, "1312*", "13125550111"), "sip")))
        self.assertEqual(re.findall(r"sip:{number}@h(\d)", self.ctl("list").stdout), [*"0123"])
        self.assertIn("sip:{number}@h0", self.ctl("routes").stdout)
        self.assertNotIn(
            "{number}", self.ctl("list", "--format", "csv").stdout + self.ctl("export").stdout
        )
        self.assertNotIn("route", self.registrar.show("+" + self.NUMBER))
        self.ctl("set", "+13125550111", "route=sip:a@new.example")
        self.assertEqual(
            (self.hosts("13125550111"), self.registrar.holder("13125550111")), (["new"], None)
        )

    def test_the_named_copies_of_a_wildcard_go_without_moving_a_call(self):
        self.ctl("allocate", "+4930555*", "--ocn", "A", "--digits", "11-14")
        copies = "493*", "4930*", "49305551*", "4930555123*", "493055599*", "493055512309*"
        others = "4*", "4930555*", "49305551230*", "493055581*"  # the last lacks a backup
        sip = RECORDS["sip"].format("same")
        self.load(
            [
                *(f"{'.'.join(name[::-1])} {sip}\n" for name in (*copies, *others, "49305558*")),
                *lines_of({"49305551230": "sip", "49305558*": "h323"}),
            ]
        )
        commands = re.findall(r"e164ctl (unset) '(\S+)' (route) (lrn) (naptr)", self.said)
        self.assertEqual({words[1][1:] for words in commands}, {*copies})
        probes = [name.replace("*", "77").ljust(11, "7") for name in copies + others]
        before = [routes(self.registrar, one) for one in probes]
        for words in commands:
            self.ctl(*words)
        self.assertEqual([routes(self.registrar, one) for one in probes], before)
        self.ctl("set", "+4*", "+4930555*", "+49305551230*", "route=sip:a@new.example")
        self.assertEqual(
            [self.hosts(one) for one in probes[: len(copies)]], [["new"]] * len(copies)
        )

    def test_a_wildcard_with_another_route_or_holder_is_no_copy(self):
        self.load(lines_of({"44*": "sip", "4420*": "sip"}))
        self.assertNotIn("repeats", self.said)
        for block, inner in ("5.5.5.1.0.2.1", "B"), ("5.5.5.2.1.3.1", "A"):
            self.load([f'*.{block} TXT "ocn=A"\n', f'*.1.{block} TXT "ocn={inner}"\n'])
            self.assertEqual("repeats" in self.said, inner == "A", self.said)

    def test_scattered_records_and_an_export_draw_no_false_warning(self):
        self.rows(
            "number,route,digits",
            "+4930555*,sip:in@own.example,11-14",
            "+49305551230,sip:a@desk.example,11",
        )
        self.load(
            lines_of({"442079460000": "pstn", "4*": "sip"}) + lines_of({"442079460000": "none"})
        )
        self.assertNotIn("warning:", self.said)
        probes = "442079460000", "442079460001", "49305551230", "4930555123012", "49305559999"
        export, before = self.ctl("export", "--format", "zone").stdout, [
            routes(self.registrar, one) for one in probes
        ]
        super().setUp()
        self.assertNotIn(
            "warning:", self.registrar.ctl("import", "-", "--format", "zone", input=export).stderr
        )
        self.assertEqual([routes(self.registrar, one) for one in probes], before)
