"""An authority's ordinary year, with one night for each week.

The story knows only what subscribers and carriers do, and none of the rules of a sync. The nightly
job never confirms or takes over. It must succeed on each night with right files, and all calls must
then go where their subscribers expect them.
"""

import random

from fixtures import fixture, hosts, lists
from fixtures.lists import route

WEEK_S = 7 * 86400
WEEKS = 52


class Year(lists.Lists):
    @classmethod
    def setUpClass(cls):
        cls.clock, cls.weeks = hosts.Clock(), 0
        cls.env = cls.clock.env
        super().setUpClass()

    def next_week(self):
        self.weeks += 1
        self.clock.set(self.weeks * WEEK_S)
        self.registrar.ctl("clock", "accept", expect=None)

    def home(self, number):
        return self.plan[number[0]]

    def arrive(self):
        number = self.unused.pop()
        self.carriers[number] = self.home(number)
        return number

    def move(self, number, gaining):
        """A subscriber ports. The losing carrier may tidy up, and an increment may come first."""
        losing, luck = self.carriers[number], self.dice.random()
        if gaining == losing:
            return
        if luck < 0.3:
            self.ctl("release", number)
        if 0.15 < luck < 0.6:
            row = "delete," if gaining == self.home(number) else "set," + gaining
            self.send(f"{number},{losing},{row}", "", "number,from,action,ocn")
        self.carriers[number] = gaining
        del self.hosts[number]

    def leave(self, number):
        if self.carriers.pop(number) == self.home(number) or self.dice.random() < 0.5:
            self.ctl("release", number)
        del self.hosts[number]
        self.vacant.append(number)

    def day(self):
        if self.dice.random() < 0.2:
            self.plan[self.dice.choice("123")] = self.dice.choice("ABC")
        elif self.hosts:
            leaver, *movers = self.dice.sample(sorted(self.hosts), 6)
            self.leave(leaver)
            for number in movers:
                self.move(number, self.dice.choice("ABC"))
            self.arrive()

    def job(self, name, rows, ok=True):
        self.send(rows, f"sync={name}{self.prefix}&max_affected=2000", "number,ocn", ok)

    def night(self, week):
        """Both files also have news from elsewhere in the country. Returns the list of ports."""
        ports = [f"{number},{ocn}" for number, ocn in self.carriers.items() if ocn != self.home(number)]
        ports = " ".join([*ports, f"9{week:03},B"])
        self.job("plan", " ".join([*(f"{block}*,{ocn}" for block, ocn in self.plan.items()), "9*,A",
                                   *(f"8{i:02}*,C" for i in range(week))]))
        self.job("ports", ports)
        return ports

    def check_calls(self):
        self.expect(**{"_" + number: f"{ocn} {self.hosts.get(number, 'sbc' + ocn.lower())}"
                       for number, ocn in self.carriers.items()})
        for number in self.vacant[-5:]:
            self.assertNotIn("pbx", self.answer(number))

    def live(self, seed):
        self.dice = random.Random(seed)
        self.plan, self.carriers, self.hosts, self.vacant = dict(zip("123", "ABC")), {}, {}, []
        self.unused = [str(number) for number in self.dice.sample(range(1000, 4000), 100)]
        files = []
        for _ in range(12):
            self.arrive()
        for week in range(WEEKS):
            self.next_week()
            files.append(self.night(week))
            if week % 10 == 9:
                self.job("ports", files[-3], ok=False)
            self.check_calls()
            for number in sorted(self.carriers.keys() - self.hosts.keys()):
                self.hosts[number] = f"pbx{number}w{week}"
                self.edit(getattr(self, self.carriers[number].lower()), number, route=route(self.hosts[number]))
            self.day()

    @fixture.slow
    @fixture.group("stories")
    def test_right_files_need_no_person_and_misroute_no_call(self):
        for ocn in "ABC":
            self.registrar.ctl("carrier", "set", ocn, "default_route=" + route("sbc" + ocn.lower()))
        for seed in fixture.seeds(1, 5):
            with self.subTest(seed=seed):
                self.setUp()
                self.live(seed)
