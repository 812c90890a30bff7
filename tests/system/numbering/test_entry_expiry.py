"""Entries end with their block's aging and with their carrier, however many there are."""

import datetime
import json
import time
import unittest

from fixtures import api, fixture, hosts, update_fixture

DAY = 86400
MANY = 6000  # entries, which with PADDING are more than one changeset holds
PADDING = {f"x-{i}": "p" * 200 for i in range(4)}


class Expiry(unittest.TestCase):
    """1510 holds +1201555*, which ages for 30 days, and +1202*, which does not age."""

    def setUp(self):
        self.clock = hosts.Clock()
        self.registrar = registrar = fixture.Registrar()
        self.addCleanup(registrar.stop)
        registrar.init_as_copy("--ns", "ns1=127.0.0.1")
        registrar.launch(env=self.clock.env)
        self.ctl("wait")
        self.ctl("pool open +1201 --digits 11 --aging 30")
        self.ctl("pool open +1202 --digits 11 --aging 0")
        self.key = self.ctl("key add k.1510 --role carrier --ocn 1510").stdout
        self.ctl("carrier add 5678")
        self.ctl("carrier set 1510 default_route=sip:default@1510.test")
        self.ctl("allocate +1201555* +1202* --ocn 1510")

    def ctl(self, words, **more):
        return self.registrar.ctl(*words.split(), timeout=fixture.BULK_PATIENCE, **more)

    def prefixes(self):
        return [
            row["route_prefix"]
            for row in fixture.csv_rows(self.ctl("routes --format csv").stdout.splitlines())
        ]

    def route(self, number):
        """The URI that DNS gives."""
        name = ".".join(reversed(number[1:]))
        [record] = update_fixture.records(self.registrar.address, name, "NAPTR")
        return record.split("!")[2]

    def add_many(self):
        """Give 1510 entries in +1202*."""
        self.ctl(
            "import - --format csv --ocn 1510",
            input="".join(
                [f"route_prefix,{','.join(PADDING)}\n"]
                + [f"+1202{i:05}*,{','.join(PADDING.values())}\n" for i in range(MANY)]
            ),
        )
        self.assertEqual(len(self.prefixes()), MANY)

    def await_status(self, subject, status):
        fixture.until(
            f"{subject} is {status}", lambda: self.registrar.show(subject)["status"] == status
        )

    @fixture.slow
    def test_the_next_subscriber_does_not_get_the_last_ones_route(self):
        """When the aging period runs out, only the entry of a number that stayed is left. That
        holds even for a customer whose numbers were released with the block."""
        self.ctl("set +120155501* route=sip:stays@pbx.test")
        self.ctl("set +120155502* route=sip:left@pbx.test")
        self.ctl("set +12015550100 +12015550200 cnam=CUSTOMER")
        self.ctl("release +12015550200 +1201555* --force")
        self.assertEqual(self.prefixes(), ["+120155501*", "+120155502*"])
        self.clock.set(31 * DAY)
        self.ctl("clock accept")
        self.await_status("+12015550200", "available")
        self.assertEqual(self.prefixes(), ["+120155501*"])
        [last] = api.Client(self.registrar, self.key).get(
            "/v1/events?type=changed&order=newest&limit=1"
        )["items"]
        self.assertEqual(
            (last["number"], last["by"], last["changes"]),
            ("+120155502*", "registry", {"route": ["sip:left@pbx.test", None]}),
        )
        self.ctl("allocate +1201555* --ocn 1510")
        self.assertEqual(self.route("+12015550100"), "sip:stays@pbx.test")
        self.assertEqual(self.route("+12015550200"), "sip:default@1510.test")

    @fixture.slow
    def test_a_block_ages_until_a_large_table_is_deleted(self):
        self.add_many()
        self.ctl("clock accept")
        api.operator(self.registrar).ok(
            "POST", "/v1/numbers/release?force=true", {"numbers": ["+1202*"]}
        )
        self.await_status("+12025550100", "available")
        self.assertEqual(self.prefixes(), [])

    @fixture.slow
    def test_a_removed_carrier_leaves_no_entry(self):
        """A later carrier with the same OCN would be routed by them."""
        self.add_many()
        self.ctl("transfer +1201555* +1202* --from 1510 --to 5678")
        self.ctl("set +1202* route=sip:new@5678.test")
        self.ctl("key revoke k.1510")
        self.ctl("carrier remove 1510 --dry-run")
        self.assertEqual(len(self.prefixes()), MANY + 1)
        self.ctl("carrier remove 1510")
        self.assertEqual(self.prefixes(), ["+1202*"])
        self.assertEqual(self.route("+12025550100"), "sip:new@5678.test")

    @fixture.slow
    def test_the_entries_of_a_lost_block_end_after_90_days_by_a_trusted_clock(self):
        """They are too many for one request, and only the entry of a number that stayed is left."""
        self.add_many()
        self.ctl("set +120155501* route=sip:stays@pbx.test")
        self.ctl("set +120155502* route=sip:left@pbx.test")
        self.ctl("set +12015550100 cnam=CUSTOMER")
        self.ctl("transfer +1201555* +1202* --from 1510 --to 5678 --force")
        self.registrar.stop()
        self.clock.set(91 * DAY)
        self.registrar.launch(env=self.clock.env)
        self.ctl("wait")
        time.sleep(3)  # the leader looks for timers once a second
        self.assertEqual(len(self.prefixes()), MANY + 2)
        self.ctl("clock accept")
        fixture.until("they are gone", lambda: self.prefixes() == ["+120155501*"])
        self.ctl("transfer +1201555* --from 5678 --to 1510")
        self.assertEqual(self.route("+12015550100"), "sip:stays@pbx.test")
        self.assertEqual(self.route("+12015550200"), "sip:default@1510.test")

    def test_a_carriers_own_aging_period_needs_no_pool(self):
        self.ctl("carrier set 1510 aging_days=10")
        self.assertEqual(json.loads(self.ctl("carrier show 1510 --json").stdout)["aging_days"], 10)
        self.ctl("allocate +442079460001 --ocn 1510")
        self.ctl("release +442079460001")
        until = datetime.date.fromisoformat(self.registrar.show("+442079460001")["aging_until"])
        today = datetime.datetime.now(datetime.timezone.utc).date()
        self.assertIn((until - today).days, (9, 10))  # midnight may have passed

    def test_a_carrier_that_is_in_use_keeps_its_table(self):
        self.ctl("set +1202* route=sip:old@1510.test")
        self.ctl("carrier remove 1510", expect=1)
        self.assertEqual(self.prefixes(), ["+1202*"])
