"""An attribute is one row of src/model/attribute.def: the contract and the
console agree with it, and every way in gives it the same meaning."""

import csv
import pathlib
import re
import unittest

from fixtures import api, fixture, update_fixture


def source(path):
    return pathlib.Path(fixture.Options.top, path).read_text("utf-8")


def rows():
    """Yield the name, label, member and text of each row."""
    for text in re.split(r"\n(?=[A-Z_]+\()", source("src/model/attribute.def"))[1:]:
        name, label, member, *_ = re.findall(r'"([^"]*)"', text)
        yield name, label, member if text.startswith("ATTRIBUTE") else "", text


def writable(schema):
    members = api.contract()["components"]["schemas"][schema]["properties"]
    return {name for name, member in members.items() if not member.get("readOnly")}


class Attributes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registrar = registrar = fixture.Registrar()
        registrar.init()
        registrar.start()
        cls.addClassCleanup(registrar.stop)
        cls.ctl = registrar.ctl
        cls.ctl("pool", "open", "+1201", "--digits", 11)
        cls.client = api.Client(
            registrar,
            cls.ctl("key", "add", "api.1510", "--role", "carrier", "--ocn", "1510").stdout,
        )
        cls.ctl("allocate", "1201555*", "1201556*", "--ocn", "1510")

    def shown(self, number, group):
        return group(self.client.get(f"/v1/numbers/{number}"))

    def load(self, text):
        path = pathlib.Path(self.registrar.directory, "values.csv")
        path.write_text(text)
        self.ctl("import", path)

    def test_contract_has_every_value(self):
        fields = self.client.get("/v1/registry")["fields"]
        del fields["x-"], fields["my-"]
        for schema, side in ("PublicValues", "public"), ("PrivateValues", "private"):
            self.assertEqual(writable(schema), {name for name in fields if fields[name][side]})
        for schema, place in ("Pool", "AT_POOL"), ("Carrier", "AT_OCN"):
            self.assertLessEqual(
                {member for _, _, member, text in rows() if member and place in text},
                writable(schema),
            )

    def test_a_refusal_lists_every_value(self):
        said = self.client.call("PATCH", "/v1/numbers", {"color": "red"}).body["detail"]
        self.assertLessEqual(
            {"numbers", *self.client.get("/v1/registry")["fields"], "pin"},
            set(said.partition("expected: ")[2].split()),
        )

    def test_console_has_every_label(self):
        labels = re.search(r"(?s)const LABELS = {.*?};", source("src/console/model/fields.js"))[0]
        self.assertEqual(
            dict(re.findall(r"\n\t'?([\w-]+)'?: t\('(.*)'\),", labels)),
            {name: label for name, label, _, _ in rows() if label},
        )

    def test_every_text_takes_every_way(self):
        number = "12015550100"
        plain = [
            (name, label, "AT_WHOIS" in text)
            for name, label, _, text in rows()
            if label
            and "ANNOTATION" not in text
            and re.search(r"SINGLE,\s+VALUE_(ASCII|CNAM|TEXT)", text)
        ]
        self.assertIn(("zip", "Postal code", True), plain)
        for name, label, is_private in plain:
            group = fixture.private if is_private else fixture.public
            owner = ".".join([*reversed(number), *["w"] * is_private, fixture.ZONE])

            def expect(value):
                self.assertEqual(self.shown(number, group).get(name), value, name)
                self.assertFalse(
                    is_private and name in api.Client(self.registrar).get(f"/v1/numbers/{number}")
                )

            self.ctl("set", number, f"{name}=A")
            expect("A")
            self.ctl("set", number, label.lower().replace(" ", "_") + "=AA")
            expect("AA")
            self.client.ok("PATCH", f"/v1/numbers/{number}", {name: "B"})
            expect("B")
            update_fixture.nsupdate(self.registrar, [f'update add {owner}. 300 TXT "{name}=C"'])
            expect("C")
            for heading, value in (name, "D"), (label, "E"):
                self.load(f"Number,{heading}\n{number},{value}\n")
                expect(value)
            exported = csv.DictReader(self.ctl("export", "--format", "csv").stdout.splitlines())
            self.assertIn("E", [row[name] for row in exported])
            self.assertEqual(
                len(self.client.get(f"/v1/numbers?prefix={number[:-1]}&field={name}&q=E")["items"]),
                1,
            )
            self.ctl("unset", number, name)
            expect(None)

    def test_text_means_the_same_in_a_file_and_a_command(self):
        point, contacts = "40.5, -73.5", "a@a.example; +1 201 555 0199"
        self.ctl("set", "12015550201", f"coordinates={point}", f"contact={contacts}")
        self.load(f'number,ocn,Coordinates,Contact\n12015550202,1510,"{point}","{contacts}"\n')
        for number in "12015550201", "12015550202":
            shown = self.shown(number, fixture.private)
            self.assertEqual(shown["coordinates"], [40.5, -73.5])
            self.assertCountEqual(shown["contact"], ["a@a.example", "+12015550199"])

    def test_routing_number_may_have_punctuation(self):
        lrn = "+1 (201) 555-0000"
        self.ctl("set", "12015550601", f"lrn={lrn}")
        self.load(f"number,ocn,lrn\n12015550602,1510,{lrn}\n")
        for number in "12015550601", "12015550602":
            self.assertEqual(self.shown(number, fixture.public)["lrn"], "+12015550000")
        self.assertIn(
            "+12015550000",
            self.ctl("carrier", "set", "1510", f"default_lrn={lrn}", "--json").stdout,
        )
        self.ctl("set", "12015550601", "lrn=1.2E11", expect=1)

    def test_locality_is_public_and_location_is_private(self):
        self.ctl("set", "1201556*", "locality=Newark")
        self.ctl("set", "12015560400..12015560409", "location=1 Main St")
        self.assertEqual(self.shown("12015560409", fixture.public), {"locality": "Newark"})
        self.assertEqual(self.shown("12015560409", fixture.private), {"location": "1 Main St"})
        served = update_fixture.records(self.registrar.address, "9.0.4.0.6.5.5.1.0.2.1", "TXT")
        self.assertCountEqual(
            [text.split('"')[1] for text in served], ["ocn=1510", "locality=Newark"]
        )
        self.assertIn(
            "Newark",
            self.ctl(
                "pool", "open", "+1202", "--digits", 11, "--locality", "Newark", "--json"
            ).stdout,
        )
        self.assertNotIn("locality", self.ctl("routes", "--format", "csv").stdout)

    def assert_refused(self, advice, *words, text=None):
        with self.subTest(words=words, text=text):
            done = self.ctl(*words, input=text, expect=1)
            self.assertIn(advice, done.stdout + done.stderr)

    def assert_refused_everywhere(self, name, advice, subject, *owners):
        """Not even force, which a zone file implies, publishes the wrong one."""
        self.assert_refused(advice, "set", "--force", subject, f"{name}=A")
        for heading in name, name.title():
            for options in ["--force"], ["--sheet", "--dry-run"], ["--sync", "plan", "--dry-run"]:
                self.assert_refused(
                    advice,
                    "import",
                    "-",
                    "--format",
                    "csv",
                    *options,
                    text=f"number,ocn,{heading}\n{subject},1510,A\n",
                )
        for owner in owners:
            self.assert_refused(
                advice,
                "import",
                "-",
                "--format",
                "zone",
                text=f'{owner}.{fixture.ZONE}. 300 TXT "{name}=A"\n',
            )
            update = update_fixture.message(update_fixture.authority(self.registrar), fixture.ZONE)
            update.add(owner, 300, "TXT", f"{name}=A")
            self.assertEqual(update_fixture.send(self.registrar.address, update).rcode, "REFUSED")

    def test_only_a_subscriber_has_a_location(self):
        advice = "use locality"
        self.assert_refused_everywhere(
            "location",
            advice,
            "+1201555*",
            "*.5.5.5.1.0.2.1",
            "1510._route.5.5.5.1.0.2.1",
            "1201._pool",
        )
        self.assert_refused("only public values", "set", "+1201555*", "--ocn", "1510", "location=A")
        self.assert_refused(advice, "unset", "+1201555*", "location")
        self.assert_refused(
            advice,
            "import",
            "-",
            "--format",
            "csv",
            text="route_prefix,ocn,location\n+1201555*,1510,A\n",
        )
        self.assertIn(
            "--locality", self.ctl("pool", "open", "+1201", "--location", "A", expect=2).stderr
        )
        operator = api.operator(self.registrar)
        for path, body in (
            ("numbers/+1201555*", {"location": "A"}),
            ("numbers/+1201555*", {"location": "A"}),
            ("pools/+1201", {"location": "A"}),
        ):
            self.assertIn("locality", operator.call("PATCH", f"/v1/{path}", body).body["detail"])

    def test_a_number_has_no_locality(self):
        advice = "use location"
        self.assert_refused_everywhere(
            "locality", advice, "+12015550300", "0.0.3.0.5.5.5.1.0.2.1", "0.0.3.0.5.5.5.1.0.2.1.w"
        )
        self.assert_refused(advice, "set", "+12015550400..+12015550499", "locality=A")

    def test_mistakes_are_refused(self):
        for words, code, advice in (
            ("cnam=A cnam=B", 2, "one value"),
            ("coordinates=40", 1, "degrees"),
            ("coordinates=nan,1", 1, "degrees"),
            ("contact=,", 1, "a list"),
            ("naptr_sip=none", 2, "public:  route"),
            ("subscriber.location=A", 2, " location "),
            ("ocn=1510", 2, "unknown attribute"),
        ):
            self.assertIn(
                advice, self.ctl("set", "12015550500", *words.split(), expect=code).stderr
            )
        self.ctl("carrier", "set", "1510", "name=A", "name=B", expect=2)
