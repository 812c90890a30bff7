"""What a text means depends only on that text and one stated country
(doc/reference/api-conventions.md)."""

import pathlib
import random
import unittest

from fixtures import api, fixture, update_fixture

CSV = {"Content-Type": "text/csv"}
COUNTRIES = "US CA GB DE AT IT FR ES NO SE HU RU KZ IN CN JP AU BR AR EG".split()
SCALE = 4 if fixture.Options.is_long else 1  # of the random spellings and pools


@fixture.slow
class Country(unittest.TestCase):
    def start(self, *words, zone=fixture.ZONE):
        registrar = fixture.Registrar(zone)
        registrar.init(*words)
        registrar.start()
        self.addCleanup(registrar.stop)
        return registrar, api.operator(registrar)

    def test_it_is_stored_shown_and_changed_only_by_the_authority(self):
        registrar, boss = self.start("--country", "uk")
        self.assertRegex(registrar.ctl("status").stdout, r"Country +GB")
        self.assertEqual(boss.get("/v1/numbers/02079460123")["number"], "+442079460123")
        self.assertEqual(boss.get("/v1/numbers/2015550123?country=US")["number"], "+12015550123")
        carrier = api.Client(
            registrar, registrar.ctl("key", "add", "a", "--role", "carrier", "--ocn", "A").stdout
        )
        self.assertEqual(carrier.refusal("PATCH", "/v1/registry", {"country": "US"})[0], 403)
        registrar.ctl("country", "QQ", expect=1)
        registrar.ctl("country", "DE")
        registrar.stop()
        registrar.start()
        self.assertEqual(boss.get("/v1/registry")["country"], "DE")
        self.assertIn("none", registrar.ctl("country", "none").stdout)
        self.assertEqual(boss.refusal("GET", "/v1/numbers/03023125100"), (400, "not-a-number"))

    def test_an_update_leaves_one_known_country(self):
        registrar, boss = self.start("--country", "US")
        name = f"_country.{fixture.ZONE}."
        delete = f"update delete {name} TXT"
        for lines, country in (
            ([f"update add {name} 60 TXT DE"], "US"),
            ([delete, f"update add {name} 60 TXT QQ"], "US"),
            ([delete, f"update add {name} 60 TXT DE"], "DE"),
        ):
            update_fixture.nsupdate(registrar, lines)
            self.assertEqual(boss.get("/v1/registry")["country"], country)

    def test_a_refusal_says_if_the_length_is_that_of_libphonenumber(self):
        """Its data can be older than a country's numbering plan."""
        registrar, _ = self.start("--country", "US")
        registrar.ctl("carrier", "add", "1510")
        registrar.ctl("pool", "open", "+1201")
        registrar.ctl("pool", "open", "+1202", "--digits", 12)
        registrar.ctl("allocate", "+1203555*", "--ocn", "1510", "--force")
        file = pathlib.Path(registrar.directory, "numbers.csv")
        for number, is_from_library in (
            ("+1201555012345", True),
            ("201555012345", True),
            ("+1203555012345", True),
            ("+1204555012345", True),
            ("204555012345", True),
            ("+1202555012345", False),
            ("202555012345", False),
        ):
            file.write_text(f"number,ocn\n{number},1510\n")
            for words in ("allocate", number, "--ocn", "1510"), ("import", file):
                with self.subTest(words=words, number=number):
                    said = registrar.ctl(*words, expect=None).stderr
                    self.assertRegex(said, "too (long|many digits)|numbers there have")
                    self.assertEqual("libphonenumber" in said, is_from_library, said)

    def test_a_national_zone_has_its_country(self):
        registrar, boss = self.start(zone="1.e164.arpa")
        self.assertEqual(boss.get("/v1/registry")["country"], "US")
        self.assertIn("CA", registrar.ctl("country", "CA").stdout)

    def test_storing_an_unknown_national_number_warns_in_every_channel(self):
        registrar, boss = self.start("--country", "US")
        lines = boss.ok("POST", "/v1/imports?ocn=A", "number\n2995550100\n2015550100\n", CSV)
        self.assertEqual(lines[-1]["warning_counts"]["unknown-number"], 1)
        made = boss.ok("POST", "/v1/numbers", {"numbers": ["2995550101"]})
        self.assertIn("unknown-number", [one["code"] for one in made["warnings"]])
        self.assertIn("no such number", registrar.ctl("allocate", "2995550102").stderr)
        self.assertNotIn("no such number", registrar.ctl("allocate", "+12995550103").stderr)

    def test_exports_have_a_plus_and_mean_the_same_in_another_country(self):
        registrar, boss = self.start("--country", "IT")
        boss.ok(
            "POST",
            "/v1/imports",
            "number,block_first,block_last,ocn\n"
            ",+393331234499,+393331234599,A\n"
            "+393331234567,,,B\n",
            CSV,
        )
        export = registrar.ctl("export").stdout
        self.assertEqual(export.count("'+39"), 4)
        self.assertEqual(boss.get("/v1/ported?allocations=true").count("set,+39"), 3)
        registrar.ctl("country", "DE")
        self.assertEqual(boss.ok("POST", "/v1/imports", export, CSV)[-1]["unchanged"], 3)

    @staticmethod
    def spellings(rng, country):
        """[(text, number)] of valid numbers, as people write them there."""
        import phonenumbers as library

        forms, kinds = library.PhoneNumberFormat, library.PhoneNumberType
        found = []
        while len(found) < 50 * SCALE:
            home = country if rng.random() < 0.8 else rng.choice(COUNTRIES)
            text = library.format_number(
                library.example_number_for_type(home, rng.choice([kinds.FIXED_LINE, kinds.MOBILE])),
                forms.E164,
            )
            kept = rng.randint(4, len(text) - 3)
            number = library.parse(
                text[:kept] + "".join(rng.choices("0123456789", k=len(text) - kept))
            )
            if not library.is_valid_number_for_region(number, home):
                continue
            plain = library.format_number(number, forms.E164)
            texts = [
                plain,
                library.format_number(number, forms.INTERNATIONAL),
                library.format_out_of_country_calling_number(number, country),
            ]
            if home == country:
                texts += [plain[1:], library.format_number(number, forms.NATIONAL)]
            found.append((rng.choice(texts).replace(" ", rng.choice([" ", "", "-", " – "])), plain))
        return found

    def test_contents_can_refuse_a_number_but_never_make_it_another(self):
        rng = random.Random(1)
        cases = {country: self.spellings(rng, country) for country in COUNTRIES}
        (_, empty), (_, numbers), (_, pools) = (self.start() for _ in range(3))
        # Store the wrong readings too: the digits as E.164, and behind the country's code.
        rivals = set()
        for text, plain in sum(cases.values(), []):
            digits = "".join(filter(str.isdigit, text)).lstrip("0")
            rivals |= {one[:16] for one in ("+" + digits, plain[:3] + digits)}
        rivals = sorted(rivals)
        stored = numbers.ok(
            "POST",
            "/v1/imports?force=true&keep_going=true&ocn=A",
            "number\n" + "\n".join(rivals),
            CSV,
        )[-1]
        self.assertGreater(stored["added"], 1250 * SCALE)
        for rival in rng.sample(rivals, 100 * SCALE):
            pools.call(
                "PATCH",
                f"/v1/pools/{rival[:rng.randint(4, 7)]}",
                {"open": True, "digits": str(len(rival) - 1)},
            )
        self.assertGreater(len(pools.get("/v1/pools?limit=1000")["items"]), 50 * SCALE)

        def read(client, texts, columns=False):
            return client.ok("POST", "/v1/parse", {"text": "\n".join(texts), "columns": columns})[
                "items"
            ]

        for country, pairs in cases.items():
            texts = [text for text, _ in pairs]
            # typing errors and lists have no right reading, but only one
            odd = [
                rng.choice([text[:-1], text[1:], text + " 1", f"{text} {rng.choice(texts)}"])
                for text in texts
            ]
            readings = []
            for client in empty, numbers, pools:
                client.ok("PATCH", "/v1/registry", {"country": country})
                accepted = [item for item in read(client, texts) if "number" in item]
                self.assertGreater(
                    len(accepted), (37.5 if client is empty else 12.5) * SCALE, country
                )
                for item in accepted:
                    self.assertEqual(item["number"], pairs[item["line"] - 1][1], (country, item))
                readings.append(read(client, odd) + read(client, odd, columns=True))
            for items in zip(*readings, strict=True):
                self.assertEqual(len({item["text"] for item in items}), 1, items)
                self.assertLess(len({item.get("number") for item in items} - {None}), 2, items)
