"""A frozen number follows its carrier's routing, unless the authority also sets its route and its
routing number. The help of `e164ctl set` and `e164ctl lock` gives that advice."""

import re
import unittest

from fixtures import api, fixture, update_fixture

BLOCK, NUMBER = "+1201555*", "+12015550123"
LRNS = {"old": "+12015550001", "new": "+12015550002", "fixed": "+12015550003"}


def route(host):
    return f"sip:{{number}}@{host}.example"


class FrozenRoutes(unittest.TestCase):
    def setUp(self):
        self.registrar = fixture.Registrar()
        self.registrar.init_as_copy()
        self.addCleanup(self.registrar.start().stop)
        self.ctl = self.registrar.ctl
        self.ctl("pool", "open", "+1201", "--digits", 11)
        key = self.ctl("key", "add", "acme", "--role", "carrier", "--ocn", "1510").stdout
        self.carrier = api.Client(self.registrar, key)
        self.ctl("allocate", BLOCK, "--ocn", "1510")
        self.ctl("set", NUMBER, "cnam=ANN")

    def set_entry(self, prefix, switch):
        """Return the code of the refusal, or None."""
        values = {"route": route(switch), "backup_route": route("backup"), "lrn": LRNS[switch]}
        got = self.carrier.call("PATCH", "/v1/numbers", {"numbers": [prefix], **values})
        return None if got.status == 200 else got.body["code"]

    def set_defaults(self, switch):
        values = {"default_route": route(switch), "default_lrn": LRNS[switch]}
        self.carrier.ok("PATCH", "/v1/carriers/1510", values)

    def assert_calls_go(self, hosts, lrn=None):
        name = ".".join(reversed(NUMBER[1:]))
        served = " ".join(update_fixture.records(self.registrar.address, name, "NAPTR"))
        self.assertCountEqual(re.findall(r"@([\w-]+)\.example", served), hosts)
        self.assertEqual(re.findall(r";rn=(\+\d+)", served), [LRNS[lrn]] if lrn else [])

    def test_a_number_follows_the_table_until_the_authority_routes_it(self):
        self.assertIsNone(self.set_entry(BLOCK, "old"))
        self.ctl("set", NUMBER, "frozen=yes")
        self.assert_calls_go(["old", "backup"], "old")
        self.assertIsNone(self.set_entry(BLOCK, "new"))
        self.assert_calls_go(["new", "backup"], "new")

        # The route replaces the backups too, but the routing number still follows.
        self.ctl("set", NUMBER, f"route={route('fixed')}")
        self.assertIsNone(self.set_entry(BLOCK, "old"))
        self.assert_calls_go(["fixed"], "old")

        self.ctl("set", NUMBER, f"lrn={LRNS['fixed']}")
        self.set_defaults("new")
        for prefix in BLOCK, NUMBER[:-1] + "*":
            self.assertIsNone(self.set_entry(prefix, "new"))
        self.assertEqual(self.set_entry(NUMBER, "new"), "locked")
        self.assert_calls_go(["fixed"], "fixed")

    def test_a_block_follows_the_defaults_until_the_authority_routes_it(self):
        self.set_defaults("old")
        self.ctl("set", BLOCK, "frozen=yes")
        self.set_defaults("new")
        self.assert_calls_go(["new"])  # only ported numbers get the default routing number

        self.ctl("set", BLOCK, f"route={route('fixed')}", f"lrn={LRNS['fixed']}")
        self.set_defaults("old")
        for prefix in BLOCK, NUMBER[:-1] + "*", NUMBER:
            self.assertEqual(self.set_entry(prefix, "old"), "locked")
        self.assert_calls_go(["fixed"], "fixed")
