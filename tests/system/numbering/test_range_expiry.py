"""The entry of a customer's range lasts while the range ages, and no longer."""

from fixtures import fixture, hosts, lists
from fixtures.lists import route

DAY = 86400


class RangeExpiry(lists.Lists):
    """A holds 1*, and routes a clinic's ten numbers by the entry 101*."""

    @classmethod
    def setUpClass(cls):
        cls.clock, cls.days = hosts.Clock(), 0
        cls.env = cls.clock.env
        super().setUpClass()
        cls.registrar.ctl("pool", "open", "1201", "--aging", 30)

    def setUp(self):
        super().setUp()
        self.ctl("allocate", "1*", "--ocn", "A", "--digits", "11", "route=" + route("sbc"))
        self.edit(self.a, "101*", route=route("clinic"))

    def span(self, verb, first, last, *words):
        self.ctl(verb, f"{first}..+{self.prefix}{last}", *words)

    def leave(self, first="1010", last="1019"):
        self.span("set", first, last, "assignee=Clinic")
        self.span("release", first, last)

    def wait(self, days, free=None):
        type(self).days += days
        self.clock.set(self.days * DAY)
        self.registrar.ctl("clock", "accept")
        if free:
            fixture.until("the aging has ended", lambda: self.show(free)["status"] != "aging")

    def test_a_reinstated_range_has_its_route(self):
        self.leave()
        self.wait(20)
        self.span("reinstate", "1010", "1019")
        self.expect(_1010="A clinic", _1019="A clinic")

    @fixture.slow
    def test_the_next_subscriber_does_not_get_it(self):
        self.leave()
        self.wait(31, free="1010")
        self.expect(_1010="A sbc")
        self.assertEqual(list(self.table("A")), ["1*"])

    @fixture.slow
    def test_it_ends_when_the_first_number_of_a_range_that_left_in_parts_is_free(self):
        self.leave("1010", "1014")
        self.wait(10)
        self.leave("1015", "1018")
        self.port("1019", "A", "B")
        self.wait(21, free="1010")
        self.expect(_1010="A sbc", _1015="aging")

    @fixture.slow
    def test_it_stays_for_a_number_in_service_or_in_stock(self):
        self.edit(self.a, "102*", route=route("town"))
        self.edit(self.a, "1019", assignee="Clinic")
        self.leave("1010", "1018")
        self.leave("1020", "1028")
        self.wait(31, free="1028")
        self.expect(_1019="A clinic", _1029="A town")

    def test_without_aging_it_ends_at_the_release_and_an_undo_brings_it_back(self):
        self.registrar.ctl("pool", "open", self.prefix, "--aging", 0)
        self.leave()
        self.expect(_1010="A sbc")
        [last] = self.boss.get("/v1/events?type=released&order=newest&limit=1")["items"]
        self.registrar.ctl("undo", last["action_id"])
        self.expect(_1010="A clinic")

    @fixture.slow
    def test_the_entry_of_a_whole_block_stays(self):
        self.ctl("allocate", "201*", "--ocn", "A", "--digits", "11", "route=" + route("whole"))
        self.leave("2010", "2019")
        self.wait(31, free="2019")
        self.expect(_2010="A whole")
