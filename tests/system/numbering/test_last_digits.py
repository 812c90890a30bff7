"""The placeholder {lastN}: it gives the last N digits, and needs numbers that have as many."""

import json
import unittest

from fixtures import fixture

NUMBER = "+12015550123"


def route(n):
    return f"route=sip:{{last{n}}}@pbx.example"


class LastDigits(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = fixture.Registrar()
        cls.registrar.init()
        cls.registrar.start()
        cls.addClassCleanup(cls.registrar.stop)
        cls.ctl = cls.registrar.ctl
        cls.ctl("pool", "open", "+1201", "--digits", "11")
        cls.ctl("pool", "open", "+4930", "--digits", "9-13")
        cls.ctl("carrier", "add", "1510")
        cls.ctl("allocate", "+1201555*", "+4930555*", "--ocn", "1510")

    def show(self, number):
        return json.loads(self.ctl("show", number, "--json").stdout)

    def refused(self, *words):
        return self.ctl(*words, expect=1).stderr

    def test_each_count_routes_and_reads_as_it_was_written(self):
        for name in "+1201555*", NUMBER:
            for n in range(1, 12):
                self.ctl("set", name, route(n))
                shown = self.show(NUMBER)
                self.assertEqual(
                    (shown["uri"], "route=" + shown["route"]),
                    (f"sip:{NUMBER[-n:]}@pbx.example", route(n)),
                )

    def test_more_digits_than_the_shortest_number_has_are_refused(self):
        """With one digit too many, the pattern would still match, and take the plus sign."""
        self.assertIn("the number has 11", self.refused("set", NUMBER, route(12)))
        self.assertIn("may have only 11", self.refused("set", "+120155501*", route(12)))
        self.assertIn("may have only 9", self.refused("set", "+4930555*", route(10)))
        self.ctl("set", "+4930555*", route(9))

    def test_a_new_block_is_judged_by_the_lengths_that_it_gets(self):
        allocate = "allocate", "+4940555*", "--ocn", "1510", "--digits", "10"
        self.assertIn("may have only 10", self.refused(*allocate, route(11)))
        self.ctl(*allocate, route(10))

    def test_without_known_lengths_the_prefix_counts(self):
        entry = "set", "+33199*", "--ocn", "1510"
        self.assertIn("may have only 5", self.refused(*entry, route(6)))
        self.ctl(*entry, route(5))

    def test_a_route_has_one_count(self):
        self.assertIn(
            "the same N", self.refused("set", NUMBER, "route=sip:{last3}{last4}@a.example")
        )
        for n in 0, 13, "03":
            self.assertIn("{last1} to {last12}", self.refused("set", NUMBER, route(n)))

    def test_a_later_plan_may_shorten_the_numbers(self):
        self.ctl("allocate", "+4950555*", "--ocn", "1510", "--digits", "12", route(12))
        self.ctl(
            "import",
            "-",
            "--format",
            "csv",
            input="number,ocn,digits,route\n" "+4950555*,1510,10-12,sip:{last12}@pbx.example\n",
        )
