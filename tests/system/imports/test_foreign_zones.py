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
NESTED = {"1201555*": "A", "12015550100": "A", "12015550200": "B", "12015551*": "B", "12015551100": "A",
          "12015551200": "B", "120155513*": "B", "120155514*": "A", "120155521*": "B"}


def tails(length, digits="01"):
    return ["".join(tail) for tail in itertools.product(digits, repeat=length)]


def lines_of(names):
    """Names are {digits: kinds of records}; the digits of a wildcard end in *."""
    return [f"{'.'.join(name[::-1])} {RECORDS[kind].format(i)}\n"
            for i, (name, kinds) in enumerate(names.items()) for kind in kinds.split()]


def routes(server, number):
    answer = wire.ask_udp(server.address, wire.query(wire.owner_of(number, fixture.ZONE), "NAPTR"))
    return {rdata for _, rrtype, _, rdata in wire.gist(answer)[2] if rrtype == 35}


class ForeignZones(unittest.TestCase):
    def setUp(self):
        self.registrar = fixture.Registrar()
        self.registrar.init()
        self.addCleanup(self.registrar.start().stop)

    def load(self, lines, *words, expect=0):
        """Returns the names that the import objects to."""
        done = self.registrar.ctl("import", "-", "--format", "zone", *words,
                                  input="$TTL 300\n" + "".join(lines), expect=expect)
        named = set(re.findall(r":\d+:1: \+(\S+) would inherit", done.stderr))
        self.assertEqual(done.returncode, int(bool(named)), done.stderr)
        return named

    def test_one_run_lists_all_names_and_imports_nothing(self):
        numbers = {f"1201555{i:04}": "pstn" for i in range(1500)}
        for words in (), ("--keep-going",), ("--force",), ("--dry-run",):
            self.assertEqual(self.load(lines_of({**numbers, "1201555*": "sip"}), *words, expect=1), {*numbers})
        self.assertEqual(routes(self.registrar, "12015559999"), set())

    def test_each_remedy_works(self):
        for i, (wildcard, own, remedy, n_routes) in enumerate((
                ("sip", "pstn", "none", 1), ("sip", "pstn", "sip", 2), ("sip pstn", "sip", "lrn", 2),
                ("sip sms", "sip", "sms", 2), ("sip sms", "text", "none", 0))):
            block, number = f"120155{i}*", f"120155{i}0123"
            self.load(lines_of({block: wildcard, number: own}), expect=1)
            self.load(lines_of({block: wildcard, number: f"{own} {remedy}"}))
            served = routes(self.registrar, number)
            self.assertEqual(len(served), n_routes)
            self.assertFalse(served & routes(self.registrar, f"120155{i}9999"))

    def test_a_newer_file_leaves_no_old_route_beside_a_new_one(self):
        def load(text, expect=0):
            return self.registrar.ctl("import", "-", "--format", "zone", input="$TTL 300\n" + text, expect=expect)
        for i, (tail, text) in enumerate(itertools.product(("0123", "*"), ("x-a=b", "ocn=A"))):
            name, number = ".".join(f"120155{i}{tail}"[::-1]), f"120155{i}0123"
            # the records of a name need not be adjacent
            old = (f'{name} TXT "{text}"\n{name} {RECORDS["sip"].format(1)}\nwww A 192.0.2.1\n'
                   f'{name} {RECORDS["sms"].format(3)}\n{name} {RECORDS["lrn"]}\n').replace('"u"', '"U"')
            new = old.replace("h1", "h2")
            load(old)
            load(old)
            before = routes(self.registrar, number)
            self.assertIn("unset", load(new, expect=1).stderr)
            self.assertEqual(routes(self.registrar, number), before)
            self.registrar.ctl("unset", f"+120155{i}{tail}", "route", "lrn", "naptr")
            load(new)
            self.assertEqual(routes(self.registrar, number), {one.replace(b"h1", b"h2") for one in before})

    def test_a_newer_file_leaves_no_old_route_at_the_wildcard_for_all_numbers(self):
        old = lines_of({"*": "sip"})
        new = [old[0].replace("h0", "new")]
        self.load(old)
        self.load(old)
        done = self.registrar.ctl("import", "-", "--format", "zone", input=HEAD + new[0], expect=1)
        self.assertIn("DNS UPDATE", done.stderr)
        uf.nsupdate(self.registrar, [f"delete *.{fixture.ZONE} NAPTR"])
        self.load(new)
        self.assertEqual([b"new.example" in one for one in routes(self.registrar, "12015550123")], [True])

    def test_a_look_up_has_the_uri_of_a_number_without_a_holder(self):
        self.load(lines_of({"1201555*": "sip"}))
        self.assertEqual(api.Client(self.registrar).get("/v1/numbers/+12015550123").get("uri"),
                         "sip:+12015550123@h0.example")

    def test_a_new_route_replaces_one_of_any_style(self):
        for i, service in enumerate(("sip+E2U", "E2U+voice:sip")):
            number = f"1201555012{i}"
            [line] = lines_of({number: "sip"})
            self.load([line.replace("E2U+sip", service), ' TXT "ocn=A"\n'])
            self.registrar.ctl("set", "+" + number, "route=sip:a@new.example")
            self.assertEqual([b"new.example" in one for one in routes(self.registrar, number)], [True], service)

    def test_names_get_their_holder_before_or_after_the_import(self):
        self.registrar.ctl("carrier", "add", "A", "name=A")
        self.registrar.ctl("allocate", "+1201555*", "--ocn", "A")
        names = "1201555*", "12015550123", "1201556*", "12015560123"
        self.load(lines_of(dict.fromkeys(names, "sip")))
        self.registrar.ctl("import", "-", "--format", "csv", input="number,ocn\n+1201556*,A\n+12015560123,A\n")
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
            self.registrar.ctl("import", "-", "--format", "csv", *words, input="number,ocn,digits\n" + rows)
            self.assertEqual({number: (self.look_up(number)["carrier"]["ocn"], routes(self.registrar, number))
                              for number in probes}, wanted)

    def look_up(self, number):
        return api.operator(self.registrar).get("/v1/numbers/+" + number)

    def test_a_first_holder_keeps_the_route_inside_another_carriers_block(self):
        self.give_holders(NESTED, more_rows="+12015552*,B,\n")
        self.assertEqual([self.look_up(number)["ported"] for number in ("12015550100", "12015550200")],
                         [False, True])

    def test_a_first_holder_from_a_sync_keeps_the_route(self):
        self.give_holders(NESTED, "--sync", "all")

    def test_a_first_holder_keeps_the_routes_of_extensions(self):
        for block, has_pool in ("4930550", False), ("4930551", True):
            if has_pool:
                self.registrar.ctl("pool", "close", "+" + block, "--digits", "11-14")
            pbxs = {f"{block}{main}{tail}": ocn for main, ocn in ((1230, "A"), (4560, "B")) for tail in ("", "*", "9")}
            self.give_holders({**pbxs, block + "7890": "B"}, more_rows=f"+{block}*,A,{'' if has_pool else '11-14'}\n")
            self.assertEqual([self.look_up(f"{block}{main}8")["ported"] for main in (1230, 4560, 7890)],
                             [False, True, True])

    def test_extensions_get_their_first_holder_only_with_their_number(self):
        self.load(lines_of({"49305551230": "sip", "49305551230*": "sip"}))
        for ocn, words in itertools.product("AB", ((), ("--sync", "all"))):
            for row in "", f"+49305551230*,{ocn},11-14\n", f"+49305551230*,{ocn},12-14\n":
                done = self.registrar.ctl(
                    "import", "-", "--format", "csv", *words, expect=1,
                    input=f"number,ocn,digits\n+4930555*,A,11-14\n+49305551230,{ocn},\n{row}")
                self.assertIn("its extension +49305551230*", done.stderr)

    def test_extensions_do_not_become_a_block_below_their_number(self):
        self.load(lines_of({"49305551230": "sip", "49305551230*": "sip"}))
        done = self.registrar.ctl("import", "-", "--format", "csv", expect=1, input=(
            "number,ocn,digits\n+4930555*,A,11-14\n+49305551230,B,11\n+49305551230*,B,12-14\n"))
        self.assertIn("[overlap]", done.stderr)

    def test_a_main_number_needs_no_records_to_keep_those_of_its_extensions(self):
        self.give_holders({"49305551230*": "B"}, more_rows="+4930555*,A,11-14\n+49305551230,B,\n")
        self.assertTrue(self.look_up("493055512308")["ported"])

    def test_a_row_with_from_is_a_port_and_ends_the_route(self):
        for ocn in "AB":
            self.registrar.ctl("carrier", "add", ocn, f"name={ocn}")
        self.load(lines_of({"12015550200": "sip"}))
        self.registrar.ctl("import", "-", "--format", "csv", input="number,ocn,from\n+1201555*,A,\n+12015550200,B,A\n")
        self.assertFalse(routes(self.registrar, "12015550200"))

    def refusal(self, *names):
        """What the import says to a zone in which these names have a route."""
        return self.registrar.ctl("import", "-", "--format", "zone", expect=1,
                                  input=HEAD + "".join(lines_of(dict.fromkeys(names, "sip")))).stderr

    def unrouted(self, *names):
        """The blocks and numbers to which such a zone is told to copy a wildcard's records."""
        return re.findall(r"\+(\S+) would not get the route", self.refusal(*names))

    def test_one_run_lists_up_to_5000_blocks_that_a_wildcard_would_not_route(self):
        # A copy for one block hides the wildcard from its neighbors, so a second run would pass.
        blocks = [f"1201{i:04}*" for i in range(5001)]
        self.registrar.ctl("import", "-", "--format", "csv",
                           input="number,ocn\n" + "".join(f"+{block},A\n" for block in blocks))
        self.assertEqual(self.unrouted("1*"), blocks[:5000])

    def test_the_advice_for_a_wildcard_above_blocks_keeps_every_route(self):
        self.registrar.ctl("carrier", "add", "A", "name=A")
        self.registrar.ctl("allocate", "+4420794*", "+4420795*", "--ocn", "A", "--digits", 12)
        self.registrar.ctl("allocate", "+442079460000", "--ocn", "A")
        self.assertIn("copy its records to the wildcard +4*", self.refusal("*"))
        self.assertEqual(self.unrouted("*", "4*"), ["4420794*", "4420795*"])
        self.load(lines_of(dict.fromkeys(("*", "4*", "4420794*", "4420795*"), "sip")))
        for number in "12015550123", "4930123456", "442079460000", "442079560000", "442079660000":
            self.assertTrue(routes(self.registrar, number), number)

    def test_any_stored_name_hides_the_wildcard_for_all_numbers(self):
        self.registrar.ctl("carrier", "add", "A", "name=A")
        self.registrar.ctl("allocate", "+12015550199", "--ocn", "A", "route=sip:own@a.example")
        self.registrar.ctl("set", "+331*", "--ocn", "A", "route=sip:entry@a.example")
        self.load(lines_of({"4930123456": "sip", "5*": "sip"}))
        for kind in "pstn", "alias":
            done = self.registrar.ctl("import", "-", "--format", "zone", expect=1,
                                      input=HEAD + lines_of({"*": kind})[0])
            self.assertIn("copy its records", done.stderr)
        names = ["*"]
        for digit in "134":
            self.assertIn(f"copy its records to the wildcard +{digit}*", self.refusal(*names))
            names.append(digit + "*")
        self.load(lines_of(dict.fromkeys(names, "sip")))
        for digit in "123456":
            self.assertTrue(routes(self.registrar, digit + "4155550123"), digit)
        self.assertIn(b"own@", routes(self.registrar, "12015550199").pop())

    def test_a_block_with_its_own_route_needs_no_wildcard(self):
        self.registrar.ctl("carrier", "add", "A", "name=A")
        self.registrar.ctl("carrier", "add", "B", "name=B", "default_route=sip:{number}@b.example")
        self.registrar.ctl("allocate", "+1201555*", "+4*", "--ocn", "A", "--digits", 11, "--force",
                           "route=sip:own@a.example")
        self.registrar.ctl("import", "-", "--format", "csv", "--take-over", input="number,ocn\n+12015550123,B\n")
        self.assertIn("copy its records to the wildcard +1*", self.refusal("*"))
        self.load(lines_of({"*": "sip", "1*": "sip"}))
        for number, host in (("12015550123", b"b"), ("12015559999", b"a"), ("49301234567", b"a"),
                             ("14155550123", b"h1"), ("33123456789", b"h0")):
            self.assertIn(b"@%s.example" % host, routes(self.registrar, number).pop())

    def test_a_block_inside_another_needs_its_own_wildcard(self):
        self.registrar.ctl("pool", "close", "+1", "--digits", 11)
        self.registrar.ctl("import", "-", "--format", "csv", input="number,ocn\n+1201555*,A\n+12015551*,B\n")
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
        self.assertEqual([bool(routes(self.registrar, f"120155{i}0123")) for i in range(1, 6)],
                         [False] * 4 + [True])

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
        names = "*", "1*", "1201555*", "13015550123"
        self.load(lines_of(dict.fromkeys(names, "sip")))
        for i, number in enumerate(("442079460000", "14155550123", "12015550123", "13015550123")):
            self.assertEqual([b"@h%d." % i in one for one in routes(self.registrar, number)], [True])

    def test_a_name_hides_a_wildcard_only_in_its_own_branch(self):
        self.registrar.ctl("carrier", "add", "A", "name=A")
        self.registrar.ctl("allocate", "+12015550*", "+12015559*", "--ocn", "A")
        for named, other in itertools.permutations(("12015550*", "12015559*")):
            self.assertEqual(self.unrouted("1201555*", named), [other])

    def test_nobody_is_told_to_delete_a_route_that_the_file_could_not_replace(self):
        self.load(lines_of({"1*": "sip"}))
        self.registrar.ctl("carrier", "add", "A", "name=A")
        self.registrar.ctl("allocate", "+1201555*", "--ocn", "A")
        done = self.registrar.ctl("import", "-", "--format", "zone", expect=1,
                                  input=HEAD + lines_of({"1*": "sip"})[0].replace("h0", "new"))
        self.assertIn("would not route", done.stderr)
        self.assertNotIn("unset", done.stderr)

    def test_a_routing_number_without_its_plus_is_not_forced(self):
        done = self.registrar.ctl("import", "-", "--format", "zone", expect=1,
                                  input='3.2.1.0.5.5.5.1.0.2.1 300 TXT "lrn=12125550000"\n')
        self.assertIn("expected + before the country code", done.stderr)

    def test_only_a_name_with_its_own_holder_is_meant_to_inherit(self):
        lines = [*lines_of({"1201555*": "sip", "12015550123": "text"}), '*.5.5.5.1.0.2.1 TXT "ocn=A"\n']
        self.load(lines, expect=1)
        self.load([*lines, '3.2.1.0.5.5.5.1.0.2.1 TXT "ocn=A"\n'])

    @fixture.slow
    @fixture.group("stories")
    def test_generated_zones_get_the_routes_of_bind_unless_a_name_would_gain_one(self):
        zones = {}
        for i, seed in enumerate(fixture.seeds(80, 800)):
            dice, prefix = random.Random(seed), str(12015000 + i)
            names = {prefix + tail + "*": dice.choice(WILDCARDS)
                     for tail in dice.sample(["", *tails(1), *tails(2)], 3)}
            names.update({prefix + tail: dice.choice(EXCEPTIONS) for tail in dice.sample(tails(3), 3)})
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
        self.assertEqual({name for name, number in probes.items()
                          if routes(self.registrar, number) != routes(bind, number)}, named, (seed, names))
        for tail in () if named else tails(3, "019"):
            if wanted := routes(bind, prefix + tail):
                self.assertEqual(routes(self.registrar, prefix + tail), wanted, (seed, tail))
        return bool(named)
