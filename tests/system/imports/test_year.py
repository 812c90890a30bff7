"""An authority's ordinary year, with one night for each week.

The story knows only what subscribers and carriers do, and none of the rules of a sync. The nightly
job never confirms or takes over. It must succeed on each night with right files, and all calls must
then go where their subscribers expect them. It also runs without a new export, and may then fail, but
must reverse no increment.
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
        # After a port back, a missed increment would take a person: see the last test.
        if 0.15 < luck < 0.6 or number in self.ported_back:
            self.send(f"{number},{losing},set,{gaining}", "", "number,from,action,ocn")
            self.increments.add(number)
            if gaining == self.home(number):
                self.ported_back.add(number)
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
        ports = [
            f"{number},{ocn}" for number, ocn in self.carriers.items() if ocn != self.home(number)
        ]
        ports = " ".join([*ports, f"9{week:03},B"])
        self.job(
            "plan",
            " ".join(
                [
                    *(f"{block}*,{ocn}" for block, ocn in self.plan.items()),
                    "9*,A",
                    *(f"8{i:02}*,C" for i in range(week)),
                ]
            ),
        )
        self.job("ports", ports)
        return ports

    def repeat_the_last_night(self, ports):
        """There is no new export, or the job runs again after the morning's increment."""
        self.job("ports", ports, ok=None)
        self.assertLessEqual({number for number, _ in self.said("difference")}, self.increments)
        self.assertEqual(self.said("error"), [])
        for number in self.increments:
            self.assertEqual(self.answer(number).split()[0], self.carriers[number], number)

    def check_calls(self):
        self.expect(
            **{
                "_" + number: f"{ocn} {self.hosts.get(number, 'sbc' + ocn.lower())}"
                for number, ocn in self.carriers.items()
            }
        )
        for number in self.vacant[-5:]:
            self.assertNotIn("pbx", self.answer(number))

    def live(self, seed):
        self.dice = random.Random(seed)
        self.plan, self.carriers, self.hosts, self.vacant = dict(zip("123", "ABC")), {}, {}, []
        self.unused = [str(number) for number in self.dice.sample(range(1000, 4000), 100)]
        files, self.ported_back = [], set()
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
                self.edit(
                    getattr(self, self.carriers[number].lower()),
                    number,
                    route=route(self.hosts[number]),
                )
            self.increments = set()
            self.day()
            if week % 6 == 5:
                self.next_week()
            if week % 3 == 2:
                self.repeat_the_last_night(files[-1])

    @fixture.slow
    @fixture.group("stories")
    def test_right_files_need_no_person_and_misroute_no_call(self):
        for ocn in "ABC":
            self.registrar.ctl("carrier", "set", ocn, "default_route=" + route("sbc" + ocn.lower()))
        for seed in fixture.seeds(1, 5):
            with self.subTest(seed=seed):
                self.setUp()
                self.live(seed)

    def test_a_row_that_contradicts_a_port_back_is_reported_with_its_time(self):
        self.job("plan", "1*,A")
        self.job("ports", "1000,B 1001,B")
        self.send("1000,B,set,A", "", "number,from,action,ocn")
        when = self.registrar.history(f"+{self.prefix}1000")[-1]["time"][:19]
        for rows in "1000,B 1001,B", "1000,C 1001,B":  # an old list; one after a missed increment
            self.job("ports", rows, ok=False)
            self.assertRegex(str(self.lines), f"at {when}.*only with a later export")
            self.assertEqual(self.show("1000")["carrier"]["ocn"], "A")
        self.sync("ports", rows, "take_over=true")
        self.assertEqual(self.show("1000")["carrier"]["ocn"], "C")
