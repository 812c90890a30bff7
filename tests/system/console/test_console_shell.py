"""What all pages of the console share: sign-in, languages, times, the header,
the authority's settings, and failover behind a proxy."""

from fixtures import api, fixture, update_fixture as uf
from fixtures.console_fixture import HOSTILE, ConsoleTest
from fixtures.proxy_fixture import ProxyFixture

SVG = """<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 9 9">
    <script>throw 1</script><circle cx="4.5" cy="4.5" r="4" fill="navy"/></svg>"""


@fixture.slow
class Shell(ProxyFixture, ConsoleTest):
    allow_query = ""

    def type_key(self, ocn):
        self.page.fill(username=f"admin.{ocn}", secret=uf.Key.of_file(self.keys[ocn]).secret)
        self.page.press("Sign in")

    def test_a_form_survives_the_end_of_a_sign_in(self):
        page = self.visit("routing")
        page.fill(username="admin.5678", secret="wrong")
        page.press("Sign in")
        self.screen("sign-in-wrong", "The name or secret is wrong")
        self.type_key("5678")
        page.fill(default_route="sip:{number}@in.example", default_lrn="+1 609 555 0000")
        page.call("Network.clearBrowserCookies")
        page.press("Save defaults")
        self.screen("sign-in-again", "Nothing that you typed is lost")
        self.type_key("5678")
        page.press("Save defaults")
        page.sees("The defaults are saved")
        page.press("Carrier")
        self.screen("carrier-porting", "Porting", "by the authority")
        self.sign_in("authority", "carriers?ocn=5678")
        page.fill(pending_limit="2,500")
        page.press("Save")
        page.sees("Saved.")
        saved = api.Client(self.registrar).get("/v1/carriers/5678")
        self.assertEqual(
            (saved["default_route"], saved["default_lrn"], saved["pending_limit"]),
            ("sip:{number}@in.example", "+16095550000", 2500),
        )

    def test_signing_out_clears_the_other_tabs(self):
        page = self.sign_in("1510")
        page.sees("Example University")
        first = page.session
        tab = page.call("Target.createTarget", url=f"{self.registrar.url}/", **page.context)
        page.session = page.call("Target.attachToTarget", flatten=True, **tab)["sessionId"]
        try:
            page.resize(1280)
            page.press("Sign out")
            page.sees("Sign in")
        finally:
            page.session = first
            page.call("Target.closeTarget", **tab)
        page.sees("Sign in")
        self.assertNotIn("Example University", page.text())

    def test_a_sign_out_that_fails_says_so(self):
        page = self.sign_in("1510")
        page.sees("Example University")
        page.run(
            """(real => window.fetch = async (url, how) => {
            if (how?.method !== 'DELETE') return real(url, how);
            if (window.arrives) await real(url, how);
            return new Response(null, {status: 503});
        })(fetch), 0"""
        )
        page.press("Sign out")
        page.sees("This was not done")
        page.run("window.arrives = true")
        page.press("Close", "Sign out")
        page.sees("could not confirm")
        self.assertNotIn("Example University", page.text())
        page.press("Close")
        page.sees("Sign in")

    def test_authority_sets_name_logo_and_links(self):
        page = self.sign_in("authority", "settings")
        page.choose_file(self.keys["1510"])
        page.sees("This image cannot be used")
        page.choose_file(self.file("logo.svg", SVG))
        page.sees("Remove the logo")
        page.fill(name=HOSTILE, help_url="javascript:alert(1)", sign_on_url="/oauth2/start")
        page.press("Save")
        page.has_focus("[name=help_url][aria-invalid=true]")
        page.fill(help_url="https://help.example/")
        page.press("Save", "Add a key")
        page.fill(label="audit", expires="2099-01-31", user="jo@example.org")
        self.screen("settings-key")
        page.press("Add key", "Done")
        self.screen("settings", "jo@example.org Read 31 Jan 2099", "by authority")
        self.cluster.settle()
        self.visit("sign-in", self.cluster.members[1])
        self.screen("sign-in-branded", HOSTILE, "Help", "Use single sign-on")
        page.until("the logo", "document.querySelector('.zone img').naturalWidth")

    def test_header_is_one_row_on_a_phone(self):
        page = self.sign_in("071A", "carrier")
        self.addCleanup(page.resize, 1280)
        page.resize(390)
        self.assertLessEqual(page.run("main.offsetTop"), 48)
        page.press("Menu")
        self.assertEqual(self.violations(), [])
        self.screen("menu", "Sign out")
        page.resize(390)
        page.press("Numbers")
        page.until("the menu is closed", "main.offsetTop <= 48")

    def test_language_and_time_zone_are_the_browsers(self):
        page = self.new_browser(time_zone="America/New_York", languages="it,de-CH,en")
        self.visit("?q=+12015550123")
        self.screen("home-de", "Anmelden", "First Telephone")
        page.fill(language="fr")
        page.press("Se connecter")
        page.choose_file(self.keys["1510"])
        page.sees("Sign out")  # the staff's pages exist only in English
        self.assertEqual(
            page.run(
                """import('/console/base/dom.js').then(m =>
            [m.minute('2024-03-03T02:00:00Z'), m.day('2024-03-03')])"""
            ),
            ["2 Mar 2024, 21:00 EST", "3 Mar 2024"],
        )

    def test_registrar_dies_in_a_bulk_edit(self):
        """It is the leader and serves the browser. The page does not get its
        last answer. Each number is changed once, without a click."""
        self.start_nginx()
        page = self.page
        page.go(f"https://localhost:{self.port}/#/settings")
        page.choose_file(self.keys["authority"])
        page.sees("Sign out")
        name = page.run("fetch('/v1/status').then(got => got.json())")["registrar"]
        (victim,) = (one for one in self.cluster.members if one.name == name)
        if self.cluster.leader() is not victim:
            api.operator(victim).ok("PUT", "/v1/leader", {"name": name})
        page.press("Sign out", "Sign in")
        self.type_key("5678")
        page.press("Numbers")
        page.fill(q="+1201556")
        page.until("the filter", "location.hash.includes('556')")
        page.press("Select all", "Change")
        size = page.run("parseInt(sum.innerText)")
        self.assertGreater(size, 700)
        page.run(
            """window.answered = 0;
            const gate = new Promise(open => (window.openGate = open));
            window.fetch = (real => async (path, options) => {
                const answer = await real(path, options);
                if (options.method == 'GET' || path.includes('dry_run')) return answer;
                await answer.clone().text();
                const isLost = ++answered == 1;
                await gate;
                return isLost ? new Response('', { status: 502 }) : answer;
            })(fetch)"""
        )
        page.fill(cnam="SURVIVES")
        page.press("Preview", f"Apply {size} changes")
        page.until("the import has ended", "answered > 0")
        victim.kill()
        self.addCleanup(self.wait_for_majority)
        self.addCleanup(victim.start)
        page.run("openGate()")
        page.sees(f"{size} numbers changed")
        events = page.run(
            """import('/console/base/api.js').then(m =>
            m.getAll('events', { key: 'admin.5678' }))"""
        )
        changed = [one["number"] for one in events if "SURVIVES" in str(one)]
        self.assertEqual((len(changed), len(set(changed))), (size, size))
        page.press("Undo")
        page.until(
            "the undo has reached every number",
            """import('/console/base/api.js').then(async m =>
            !(await m.getAll('numbers', { q: 'SURVIVES' })).length)""",
        )
