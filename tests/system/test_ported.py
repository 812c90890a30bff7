"""The port list and its deltas, and a second registry that follows them."""

import random
import unittest

import api
import bed

HEADER = "action,number,ocn,lrn"
PLAN = ("set,1201555*,AAAA,+12015550000", "set,1201556*,BBBB,",
        "set,12015570000,CCCC,")


def load(registrar, *rows):
    registrar.ctl("import", "-", "--format", "csv", "--take-over",
                  input="\n".join((HEADER, *rows, "")))


class PortList(unittest.TestCase):
    def registry(self):
        registrar = bed.Registrar()
        registrar.init()
        self.addCleanup(registrar.start().stop)
        load(registrar, *PLAN)
        return registrar

    def setUp(self):
        self.registrar = self.registry()
        self.carrier = api.Client(self.registrar, self.registrar.ctl(
            "key", "add", "c", "--role", "carrier", "--ocn", "CCCC").stdout)

    def rows(self, query=""):
        """Also notes the slot."""
        got = self.carrier.call("GET", "/v1/ported?" + query)
        self.assertEqual(got.status, 200, got.body)
        self.slot = got.headers["E164-Slot"]
        header, *rows = got.body.splitlines()
        self.assertEqual(header, HEADER)
        return rows

    def delta(self, *changes):
        for change in changes:
            load(self.registrar, change)
        return self.rows(f"since={self.slot}")

    def test_a_delta_has_only_what_differs(self):
        self.assertEqual(self.rows(), [])
        for row in ("set,12015550123,BBBB,D2701", "set,12015550123,BBBB,-",
                    "set,12015570000,AAAA,-",  # from its donor
                    "set,12015550124,AAAA,D09"):  # to another switch
            self.assertEqual(self.delta(row), [row])
        self.registrar.ctl("set", "12015550123", "cnam=BOB")
        self.assertEqual(self.delta("set,12015550125,BBBB,",
                                    "set,12015550125,AAAA,"), [])
        self.registrar.ctl("release", "12015550123", "--force")
        self.assertEqual(self.delta("set,12015570000,CCCC,",
                                    "set,12015550124,AAAA,+12015550000"),
                         ["delete,12015550123,BBBB,",
                          "delete,12015550124,AAAA,",
                          "delete,12015570000,AAAA,"])
        self.assertEqual(self.rows(), [])

    def test_a_block_decides_about_the_names_inside(self):
        load(self.registrar, "set,12015550123,BBBB,", "set,12015550200,CCCC,",
             "set,12015560000,CCCC,")
        self.rows()
        query = f"prefix=120155502&since={self.slot}"
        self.assertEqual(self.delta("set,12015550*,BBBB,D01"),
                         ["set,12015550*,BBBB,D01", "delete,12015550123,BBBB,"])
        self.assertEqual(self.rows(query), ["set,12015550*,BBBB,D01"])
        self.assertEqual(self.rows("prefix=120155502"),
                         ["set,12015550*,BBBB,D01", "set,12015550200,CCCC,-"])

    def test_a_number_that_leaves_the_list_does_not_age(self):
        load(self.registrar, "set,12015550124,AAAA,D09")
        load(self.registrar, "delete,12015550124,AAAA,")
        number = self.carrier.get("/v1/numbers/12015550124")
        self.assertEqual(number.get("properties"), {"lrn": "+12015550000"})

    def test_refusals(self):
        for client, query, status in (
                (api.Client(self.registrar), "", 401),
                (self.carrier, "since=x", 400),
                (self.carrier, "since=1000", 410)):
            self.assertEqual(client.call("GET", "/v1/ported?" + query).status,
                             status)

    def test_the_command_names_its_slot(self):
        load(self.registrar, "set,12015550123,BBBB,")
        full = self.registrar.ctl("ported")
        self.assertEqual(full.stdout, f"{HEADER}\nset,12015550123,BBBB,-\n")
        load(self.registrar, "set,12015550124,CCCC,", "set,12015560124,CCCC,")
        delta = self.registrar.ctl("ported", "1201555", "--since",
                                   full.stderr.split()[-1])
        self.assertEqual(delta.stdout, f"{HEADER}\nset,12015550124,CCCC,-\n")

    def test_a_switch_and_a_second_registry_follow(self):
        """After random ports, the deltas add up to the full list, and give a
        second registry the same holders and routing numbers."""
        donors = {"1201556*": "BBBB", "12015570000": "CCCC"}
        names = ["12015550*", "120155501*", "12015550123", "12015550200",
                 "12015551000", "12015560*", "12015560000", *donors]

        def answers(registrar):
            client = api.Client(registrar)
            found = {name: client.get("/v1/numbers/" +
                                      name.rstrip("*").ljust(11, "9"))
                     for name in names}
            return {name: (one.get("carrier", {}).get("ocn"),
                           one.get("properties", {}).get("lrn"))
                    for name, one in found.items()}

        rng = random.Random(31)
        second = self.registry()
        switch = {}
        for turn in range(400 if bed.Options.is_long else 25):
            changes = []
            for name in rng.choices(names, k=rng.randint(1, 5)):
                ocn = rng.choice(("AAAA", "BBBB", "CCCC"))
                # the routing number of a block at home is part of the plan
                lrn = "-" if donors.get(name) == ocn else \
                    rng.choice(("-", "D01", "+12015550000"))
                changes.append(f"set,{name},{ocn},{lrn}")
                load(self.registrar, changes[-1])
            rows = self.delta() if turn else self.rows()
            story = f"turn {turn}: {[*switch.values()]}, {changes}, {rows}"
            for row in rows:
                action, name, _ = row.split(",", 2)
                if action == "set":
                    switch[name] = row
                else:
                    del switch[name]
            self.assertCountEqual(switch.values(), self.rows(), story)
            for _ in range(1 + turn % 2):  # a repeat does no harm
                load(second, *rows)
            self.assertEqual(answers(second), answers(self.registrar), story)
