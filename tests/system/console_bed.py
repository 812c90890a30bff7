"""A cluster of three with carriers and numbers, and a browser."""

import functools
import os
import pathlib
import unittest

import bed
import browser
import cluster_bed
import update_bed as ub

PIN = "4938217730"
HOSTILE = "<img src=x onerror=alert(1)>"
CARRIERS = {
    "1510": ("First Telephone", "noc@first.example"),
    "5678": ("Harbour Mobile", "porting@harbour.example"),
    "2207": ("شركة الاتصالات المتحدة", "noc@united.example"),
    "071A": ("The Cooperative Rural Telephone and Broadband Association of "
             "the Upper Delaware Valley", "+16095550100"),
    "9031": ("Quick VoIP", "abuse@quick.example"),
}
NAMES = "ADLER BRANDT CHEN DIAZ ELLIS GUPTA HOLM JANSEN MORENO ROSSI SATO".split()
TRADES = "BAKERY DENTAL PLUMBING SCHOOL CLINIC HOTEL FLORIST".split()

# name, width, medium, colours
VIEWS = (("390", 390, "screen", "light"), ("dark", 1280, "screen", "dark"),
         ("print", 800, "print", "light"), ("1280", 1280, "screen", "light"))
AXE_PACKAGE = "axe-core@4.10.3"
# The themes differ only in their colors.
AXE_RULES = {
    "dark": ["color-contrast", "link-in-text-block"],
    "light": ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa",
              "best-practice"]}
AXE = """axe.run({ runOnly: %r, resultTypes: ['violations'], preload: false })
    .then(found => found.violations.map(one =>
        `${one.id}: ${one.nodes[0].html} ${one.nodes[0].failureSummary}`))"""


@functools.cache
def axe_script():
    where = bed.scratch()
    bed.run([bed.tool("npm"), "install", "--no-audit", "--no-fund",
             "--ignore-scripts", "--prefer-offline", "--prefix", where,
             AXE_PACKAGE])
    return pathlib.Path(where, "node_modules/axe-core/axe.min.js").read_text(
        encoding="utf-8")


def name_of(number):
    return f"{'.'.join(reversed(number))}.{bed.ZONE}."


def sample_numbers():
    """The lines of a CSV file."""
    yield "number,ocn,route,cnam,assignee,zip,location"
    yield r'1201555*,1510,sip:\1@gw.first.example,,,,"Hackensack, NJ"'
    yield r'1609555*,5678,sip:\1@harbour.example,,,,"Trenton, NJ"'
    for i in range(100, 300):
        route = "" if i % 6 else f"sip:+12015550{i}@pbx{i % 7}.first.example"
        yield (f"12015550{i},1510,{route},{NAMES[i % 11]} {TRADES[i % 7]},"
               "Columbia University,07605,")
    for i in range(1500):
        if i * i % 17 > i // 100:
            yield f"1201556{i:04},5678,,,,,"
    yield "12015570150,2207,,,,,"
    yield "12015570151,071A,,,,,"


class ConsoleTest(unittest.TestCase):
    """The tests of a class share the registry, and each uses its own numbers."""

    make_cluster = cluster_bed.Cluster

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.make_cluster()
        cls.addClassCleanup(cls.cluster.stop)
        cls.registrar = cls.cluster.members[0]
        cls.keys = {"authority": f"{cls.registrar.state}/authority.key"}
        cls.wait_for_majority()
        cls.fill_registry()
        cls.page = browser.Page()
        cls.addClassCleanup(cls.page.close)

    @classmethod
    def wait_for_majority(cls):
        bed.until("a majority", lambda: ub.rcode_of(ub.nsupdate(
            cls.registrar, [f"update delete none.{bed.ZONE}."])) == "NOERROR")

    @classmethod
    def fill_registry(cls):
        cls.registrar.ctl("pool", "open", "1201556", "--digits", "11")
        for ocn, (name, contact) in CARRIERS.items():
            cls.keys[ocn] = cls.add_key(f"admin.{ocn}")
            coded = "".join(f"\\{byte:03}" for byte in name.encode())
            cls.add(f"{ocn}._ocn.{bed.ZONE}.", f"name={coded}",
                    f"contact={contact}")
        cls.registrar.ctl("import", cls.file(
            "sample.csv", "\n".join(sample_numbers()) + "\n"))
        cls.add(name_of("1201556*"), "location=Hackensack, NJ")

    @classmethod
    def file(cls, name, text):
        path = pathlib.Path(cls.registrar.directory, name)
        path.write_text(text, encoding="utf-8")
        return str(path)

    @classmethod
    def add_key(cls, name, *words):
        return cls.file(f"{name}.key", cls.registrar.ctl(
            "key", "add", name, "--role", "carrier", "--ocn", name[-4:],
            *words).stdout)

    @classmethod
    def add(cls, name, *texts, by="authority", ttl=300):
        """Add TXT records, without the console."""
        key = ub.Key.of_file(cls.keys[by])
        update = ub.message(key)
        for text in texts:
            update.add(name, ttl, "TXT", f'"{text}"')

        def decided():
            answer = ub.send(cls.registrar.address, update, "tcp")
            return answer.rcode != "SERVFAIL" and answer
        answer = bed.until("a decision", decided)
        if answer.rcode != "NOERROR":
            raise bed.Failure(f"{name} {texts}: {answer}")

    def set_pin(self, number, by):
        self.add(f"_pin.{name_of(number)}", PIN, by=by, ttl=0)

    def answer(self, number, rrtype="TXT"):
        """The records that callers get, as one text."""
        return " ".join(ub.records(self.registrar.address,
                                   ".".join(reversed(number)), rrtype))

    def tearDown(self):
        errors, self.page.errors = self.page.errors, []
        self.assertEqual(errors, [])

    def new_browser(self, **settings):
        """For this test only."""
        self.page = browser.Page(**settings)
        self.addCleanup(self.page.close)
        return self.page

    def visit(self, address="", registrar=None):
        """Load a page, signed out."""
        self.page.go("about:blank")  # or a late answer sets the cookie again
        self.page.call("Network.clearBrowserCookies")
        self.page.go(f"{(registrar or self.registrar).url}/#/{address}")
        return self.page

    def sign_in(self, key, address=None, registrar=None):
        """With the key of an OCN, of the authority, or in a file."""
        if address is None:
            address = "holders" if key == "authority" else "numbers"
        self.visit(address, registrar).choose_file(self.keys.get(key, key))
        self.page.sees("Sign out")
        return self.page

    def lists(self, rows):
        """The list of numbers has so many numbers and blocks."""
        self.page.until(f"{rows} rows", "window.sum?.innerText.startsWith("
                        f"'{rows:,} numbers and blocks')")

    def open_range(self, words):
        """The first row of the list is this range; show its numbers."""
        self.page.sees(words)
        self.page.run("r0.click()")

    def secret(self):
        """The code or PIN that a dialog shows."""
        return self.page.until(
            "a secret", "document.querySelector('dialog output')?.innerText")

    def screen(self, name, *words):
        """A screen says these words, fits into 320 pixels, and passes
        axe-core in both themes. console-pictures makes pictures of it."""
        page = self.page
        page.sees(*words)
        page.resize(320)
        width = page.run("document.documentElement.scrollWidth - innerWidth")
        page.resize(1280)
        if os.environ.get("CONSOLE_PICTURES"):
            self.make_pictures(name)
        with self.subTest(screen=name):
            if found := self.violations():
                self.fail("\n".join(found))
            self.assertLessEqual(width, 0, "it scrolls sideways")

    def emulate(self, medium, colours):
        self.page.call("Emulation.setEmulatedMedia", media=medium, features=[
            {"name": "prefers-color-scheme", "value": colours}])

    def violations(self):
        """What axe-core finds on the screen."""
        page, found = self.page, []
        if not page.run("'axe' in window"):
            page.run(axe_script())
        for colours, rules in AXE_RULES.items():
            self.emulate("screen", colours)
            found += [f"{colours}: {one}" for one in page.run(AXE % rules)]
        return found

    def make_pictures(self, name):
        page = self.page
        for view, width, medium, colours in VIEWS:
            page.resize(width)
            self.emulate(medium, colours)
            page.resize(width, min(1600, page.run(
                "document.documentElement.scrollHeight")))
            page.picture(f"{os.environ['CONSOLE_PICTURES']}/{name}-{view}.png")
        page.resize(1280)
