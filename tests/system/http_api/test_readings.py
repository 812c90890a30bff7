"""Dates, times, names and TTLs mean the same in every interface."""

import itertools
import os
import time
import unittest
import urllib.parse

from fixtures import api, fixture

HOUR = 3600
DAY = 24 * HOUR


def after(seconds, form="%FT%TZ"):
    return time.strftime(form, time.gmtime(time.time() + seconds))


class Readings(unittest.TestCase):
    count = itertools.count(12015550100)

    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        registrar.init()
        cls.addClassCleanup(registrar.start().stop)
        registrar.ctl("pool", "open", "+1201")
        cls.holder, cls.gainer = (
            api.Client(
                registrar,
                registrar.ctl("key", "add", f"api.{ocn}", "--role", "carrier", "--ocn", ocn).stdout,
            )
            for ocn in "HG"
        )

    def setUp(self):
        self.number = f"+{next(self.count)}"
        self.path = f"/v1/numbers/{self.number}"
        self.holder.ok("POST", "/v1/numbers", {"numbers": [self.number]})

    def ctl(self, zone, *words, expect=0):
        return self.registrar.ctl(*words, expect=expect, env={**os.environ, "TZ": zone}).stdout

    def test_a_due_time_is_a_moment_that_has_not_passed(self):
        order = {"numbers": [self.number]}
        for due, code in (after(7 * DAY, "%F"), 2), (after(DAY, "%FT%T"), 2), (after(-360), 1):
            self.assertEqual(
                self.gainer.refusal("POST", "/v1/ports", {**order, "due": due})[0], 422
            )
            self.ctl(
                "UTC", "port", self.number, "--from", "H", "--to", "G", "--due", due, expect=code
            )
        self.ctl("UTC", "port", self.number, "--from", "H", "--to", "G", "--due", after(-120))

    def test_the_api_reads_a_date_as_the_whole_day(self):
        path = f"/v1/events?number={self.number[1:]}"
        events = self.holder.ok("GET", path)["items"]
        day = events[0]["time"][:10]
        self.assertEqual(self.holder.ok("GET", f"{path}&since={day}&until={day}")["items"], events)
        self.assertEqual(self.holder.call("GET", f"{self.path}?at={day}/2020-01-01").status, 400)

    def test_e164ctl_reads_a_date_as_the_local_day(self):
        hour = time.gmtime().tm_hour
        east = -hour - 3 if hour < 12 else 27 - hour  # there it is another day than in UTC
        zone = f"LOC{-east}"
        yesterday, today = (after(east * HOUR - ago, "%F") for ago in (DAY, 0))
        self.assertIn(
            "api.h",
            self.ctl(zone, "history", self.number, "--since", today, "--until", today).lower(),
        )
        self.ctl(zone, "show", self.number, "--at", today)
        self.ctl(zone, "show", self.number, "--at", yesterday, expect=1)

    def test_a_key_works_until_its_day_ends(self):
        for day, end in ("2099-03-07", "2099-03-08T07:59:59Z"), (
            "2099-03-08",
            "2099-03-09T06:59:59Z",
        ):
            self.ctl(
                "PST8PDT,M3.2.0,M11.1.0", "key", "add", day, "--role", "reader", "--expires", day
            )
            self.assertIn(end, self.ctl("UTC", "key", "list", "--json"))

    def test_a_search_ignores_case_and_accents_in_every_script(self):
        for name, text, found in (
            ("СЕМЁНОВ", "Семёнов", 1),
            ("ІВАНЕНКО", "іваненко", 1),
            ("STRAUSS", "Strauß", 1),
            ("ΝΊΚΟΣ", "Νίκος", 1),
            ("NGUYỄN", "nguyễn", 1),
            ("ALİ YILMAZ", "Ali Yılmaz", 1),
            ("MU\u0308LLER", "müller", 1),
            ("MÖLLER", "müller", 0),
            ("Müller", "muller", 1),
            ("MULLER", "müller", 1),
            ("Łukasz Sørensen", "lukasz sorensen", 1),
            ("Müller", "\u0308", 0),
        ):
            self.holder.ok("PATCH", self.path, {"assignee": name})
            page = self.holder.ok("GET", "/v1/numbers?q=" + urllib.parse.quote(text))
            self.assertEqual(len(page["items"]), found, name)

    def test_a_search_finds_digits_as_they_are_dialed(self):
        london, moscow = "+442079460001", "+74951234567"
        self.registrar.ctl("allocate", london, moscow, "+12016660000", "--ocn", "G")
        self.registrar.ctl("country", "GB")
        self.addCleanup(self.registrar.ctl, "country", "none")
        for query, found in (
            ("020-7946", [london]),
            ("020", [london]),
            ("0044-20", [london]),
            ("0001", [london]),
            ("0946", []),
            ("8(495)&country=RU", [moscow]),
            ("011-44&country=US", [london]),
            ("0111&country=US", []),
        ):
            page = self.gainer.get(f"/v1/numbers?q={query}")
            self.assertEqual([item["number"] for item in page["items"]], found, query)

    def test_a_list_says_where_available_numbers_are(self):
        self.assertIn(
            "e164ctl available PREFIX",
            self.registrar.ctl("list", "--status", "available", expect=None).stderr,
        )

    def test_a_missing_country_is_reported_once(self):
        path = os.path.join(fixture.scratch(), "national.csv")
        with open(path, "w") as file:
            file.write("number,ocn\n020 7946 0002,H\n020 7946 0003,H\nnonsense,H\n")
        said = self.registrar.ctl("import", path, expect=1).stderr
        self.assertEqual(said.count("has no country"), 1)
        self.assertIn("nonsense", said)

    def test_a_carriers_long_ttl_is_lowered(self):
        for ttl in HOUR, 7 * DAY:
            done = self.holder.ok("PATCH", f"{self.path}?ttl={ttl}", {"cnam": f"A{ttl}"})
            self.assertIn("ttl-lowered", [one["code"] for one in done["warnings"]])
