"""Reinstating numbers whose route leads to a host that their carrier has left since the release."""

import itertools

from commands import test_stock_commands as stock

ANY = stock.ANY


class RetiredHosts(stock.Provider):
    others = ("B",)
    hundreds = itertools.count(312073000)

    def setUp(self):
        super().setUp()
        self.host = f"sbc{self.prefix[1:]}.example"
        self.old = f"sip:{{number}}@{self.host}"
        self.new = f"sip:{{number}}@new.{self.host}"
        self.move = "--host", f"{self.host}=new.{self.host}"
        self.by("allocate", self.span(0, 1), self.account, f"route={self.old}")
        self.by("allocate", self.number(9), f"route={self.old}")

    def release(self):
        self.by("release", *self.where, *ANY)

    def drain(self):
        self.by("set", "--where", f"route={self.old}", f"route={self.new}", *ANY)

    def assert_refused(self, host):
        said = self.by("reinstate", *self.where, *ANY, expect=1).stderr
        self.assertEqual(said.count("[reroutes]"), 1, said)
        self.assertIn(f"--host {host}=", said)
        self.assertEqual(self.values("status", 2), ["aging"] * 2)
        return said

    def test_a_drained_host_is_refused_and_only_that_host_is_replaced(self):
        pbx = "sip:{digits}@pbx.example"
        self.by(
            "allocate", self.number(2), self.account, f"route={pbx}", f"backup_route={self.old}"
        )
        self.by("allocate", self.number(3), self.account)
        self.by("set", self.number(1), "suspended=yes")
        self.release()
        self.drain()
        self.assertIn(" ".join(self.move), self.assert_refused(self.host))
        stranger = self.registrar.remote(self.keys["B"], "reinstate", self.number(0), expect=1)
        self.assertNotIn(self.host, stranger.stderr)
        self.by("reinstate", *self.where, *ANY, *self.move)
        self.assertEqual(self.values("suspended", 2), [None, "yes"])
        self.by("unset", self.number(1), "suspended")
        self.assertEqual(self.values("route", 4), [self.new, self.new, pbx, None])
        self.assertEqual(self.values("backup_route", 3), [None, None, self.new])

    def test_an_import_drains_too_and_the_host_can_be_kept(self):
        self.release()
        self.by(
            "import", "-", "--format", "csv", input=f"number,route\n{self.number(9)},{self.new}\n"
        )
        self.assert_refused(self.host)
        for bad in self.host, f"{self.host}=sip:x@y", "=a":
            done = self.by("reinstate", self.number(0), "--host", bad, expect=None)
            self.assertIn("expected", done.stderr)
        self.registrar.ctl("reinstate", self.span(0, 1), "--host", f"{self.host}={self.host}")
        self.assertEqual(self.values("route", 2), [self.old] * 2)

    def test_an_entry_that_moves_and_an_extension_that_stays(self):
        self.registrar.ctl("allocate", "+4930555*", "--ocn", "A", "--digits", "10-13")
        self.by("set", "+4930555*", "route=sip:{number}@de.example")
        self.by("allocate", "+4930555100")
        self.by("set", "+493055510012", "route=sip:fax@DE.example:5070")
        self.by("release", "+4930555100")
        self.by("set", "+4930555*", "route=sip:{number}@de2.example")
        self.assertIn("[reroutes]", self.by("reinstate", "+4930555100", expect=1).stderr)
        self.by("reinstate", "+4930555100", "--host", "de.example=de2.example")
        route = self.client.get("/v1/numbers/+493055510012")["route"]
        self.assertEqual(route, "sip:fax@de2.example:5070")

    def test_a_host_that_nobody_has_left_since_the_release_is_fine(self):
        self.by("set", self.number(9), f"route={self.new}")
        self.by("allocate", self.span(7, 8), f"route={self.old}")
        self.release()
        self.by("set", self.number(7), "suspended=yes")
        self.by("release", self.number(8))
        self.by("reinstate", *self.where, *ANY)
        self.assertEqual(self.values("route", 2), [self.old] * 2)

    def test_a_host_that_is_still_in_use_is_fine(self):
        self.by("set", f"{self.prefix}8*", f"route={self.old}")
        self.release()
        self.by("set", self.number(9), f"route={self.new}")
        self.by("reinstate", *self.where, *ANY)
        self.assertEqual(self.values("route", 2), [self.old] * 2)
