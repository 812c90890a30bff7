"""The start pages of a carrier and of the authority, in a real browser."""

import signal
import time

from fixtures import api, cluster_fixture, fixture, update_fixture as uf
from fixtures.console_fixture import ConsoleTest


@fixture.slow
class Overview(ConsoleTest):
    make_cluster = cluster_fixture.Cluster

    def client(self, who):
        return api.Client(self.registrar, uf.Key.of_file(self.keys[who]))

    def order(self, numbers, step=None, **body):
        """1510 orders numbers of 5678, which may answer."""
        order = self.client("1510").ok("POST", "/v1/ports", {"numbers": numbers})
        if step:
            self.client("5678").ok("POST", f"/v1/ports/{order['id']}/{step}", body)

    def draws(self, totals):
        """The bars of each series add up to these totals."""
        self.page.until(
            f"bars of {totals}",
            f"""window.Chart?.getChart(
            document.querySelector('.bar-chart canvas'))?.data.datasets.map(
                one => one.data.reduce((a, b) => a + b)).join() == '{totals}'""",
        )

    def test_routing_number_in_a_lost_block_needs_attention(self):
        ctl = self.registrar.ctl
        ctl("allocate", "+1201777*", "--ocn", "5678")
        ctl("carrier", "set", "5678", "default_lrn=+12017770000")
        self.addCleanup(self.client("5678").ok, "PATCH", "/v1/carriers/5678", {"default_lrn": None})
        self.assertNotIn("foreign_lrn", self.client("5678").get("/v1/carriers/5678"))
        for words in ("--force", "--dry-run"), ("--force",):
            self.assertIn(
                "[foreign-lrn-default]",
                ctl("transfer", "+1201777*", "--from", "5678", "--to", "1510", *words).stderr,
            )
        self.sign_in("5678", "overview")
        self.screen("overview-lrn", "Your default +1 201 777 0000 is outside your blocks")

    def test_a_pool_gets_days_off(self):
        year = time.gmtime().tm_year + 2
        page = self.sign_in("authority", "pools/+1201556")
        page.press("Change settings")
        page.fill(days_off="Sat, Sun", holidays=f"{year}-02-30", utc_offset="-05:00")
        page.press("Save settings")
        self.screen("pool-calendar-settings", f"not '{year}-02-30'")
        page.fill(holidays=f"{year}-12-25, 2020-01-01 {year}-07-04")
        page.press("Save settings")
        self.screen("pool-calendar", "Days off sat, sun", "Next holidays 4 Jul", "-05:00")
        page.press("Change settings")
        page.fill(days_off="", holidays="none", utc_offset="")
        page.press("Save settings")
        page.sees("Days off None", "Next holidays None")

    def test_each_role_sees_its_side_of_the_ports(self):
        page = self.sign_in("5678", "sign-in")
        self.screen("overview-quiet", "Nothing needs your attention", "Unassigned in blocks")
        self.assertNotRegex(page.text(), "Ports by day|90 days")
        self.sign_in("authority", "pools/+1201556")
        page.press("Change settings")
        page.fill(consent_hours="two days")
        page.press("Save settings")
        page.sees("Write a whole number")
        page.fill(consent_hours="720")
        page.press("Save settings")
        self.screen("pool-settings", "1 to 719 hours")
        page.fill(consent_hours="48")
        page.press("Save settings")
        self.screen("pool-consent", "Consent period 48 hours", "Hackensack")

        self.order(["+12015560001", "+12015560002"], "approve")
        self.order(["+12015560003"], "reject", reason="data-mismatch")
        self.order(["+12015560004", "+12015560005"])
        self.set_pin("12015560006", "5678")
        self.client("1510").refusal(
            "POST", "/v1/ports", {"numbers": ["+12015560006"], "pin": "2580147369"}
        )
        for name, days in (("soon.5678", 9), ("later.5678", 90)):
            self.client("5678").ok(
                "POST",
                "/v1/keys",
                {
                    "name": name,
                    "scope": "change",
                    "expires": time.strftime("%FT%TZ", time.gmtime(time.time() + days * 86400)),
                },
            )

        page.press("Overview", "90 days")
        self.draws("2,-1")
        self.screen(
            "overview-authority",
            "gained First Telephone 1510 2",
            "lost Harbour Mobile 5678 2",
            "stopped Harbour Mobile 5678 1",
            "+1 201 556 Hackensack",
        )
        self.assertNotIn("Possible", page.text())  # two orders make no suspect
        page.press("Port report")
        page.fill(carrier="5678")
        self.screen(
            "port-report",
            "Refused Registry the PIN or code was wrong or void 1 1 0",
        )
        self.sign_in("1510", "sign-in")
        page.sees(
            "Port rejected +1 201 556 0003 from Harbour Mobile",
            "Ported in 2 Ported out 0",
            "Unassigned in blocks 9,800",
        )
        self.assertNotRegex(page.text(), "Port-out request|Wrong PIN")
        self.sign_in("5678", "sign-in")
        self.draws("0,-2")
        self.screen(
            "overview-carrier",
            "0004 and 1 more Counts as approved on",
            "Key expires soon.5678",
            "Wrong PIN +1 201 556 0006",
        )
        self.assertNotRegex(page.text(), "Port rejected|later.5678")
        page.press("+1 201 556 0004 and 1 more")
        page.sees("Approve", "0005")

    def test_expiring_key_is_rotated_where_the_warning_leads(self):
        soon = time.strftime("%FT%TZ", time.gmtime(time.time() + 9 * 86400))
        for creator, name in (("9031", "own.9031"), ("authority", "given.9031")):
            self.client(creator).ok(
                "POST", "/v1/keys", {"name": name, "ocn": "9031", "scope": "port", "expires": soon}
            )
        page = self.sign_in("9031", "sign-in")
        page.press("own.9031")
        page.has_focus("[aria-label='Rotate own.9031']")
        self.screen("keys-expiring", "Total: 3")
        page.press("Rotate own.9031", "Rotate", "Save own.9031.key", "Done", "Rotate given.9031")
        page.sees("Your key did not create given.9031")
        page.fill(label="next")
        page.press("Add key", "Save next.9031.key", "Done", "Overview")
        page.sees("Key expires given.9031")
        self.assertNotRegex(page.text(), "own.9031|next.9031")
        for name in "own.9031", "next.9031":
            self.keys[name] = page.saved(f"{name}.key")
            self.assertEqual(self.client(name).get("/v1/login")["scope"], "port")

    def test_carriers_are_sorted_by_name_or_by_a_column(self):
        def lists(ocns):
            page.until(
                ocns,
                "[...document.querySelectorAll('td .code')]"
                f".map(one => one.innerText).join(' ').startsWith('{ocns}')",
            )

        page = self.sign_in("authority", "carriers")
        lists("1510 5678 9031 071A 2207")
        page.press("Sort by Numbers")
        lists("9031 071A 2207 1510 5678")
        page.keys("Enter")
        lists("5678 1510")
        self.screen("carriers-sorted", "Total: 5")

    def test_health_of_other_registrars_needs_no_click(self):
        _, second, third = self.cluster.members
        page = self.sign_in("authority", "sign-in")
        page.sees("3 of 3 servers are up")
        # Only the second registrar can know this.
        with open(f"{second.state}/last-backup", "w", encoding="ascii") as note:
            note.write("1 1\n")
        page.sees("r2 Warning")
        third.kill()
        self.addCleanup(third.start)
        self.screen("overview-down", "2 of 3 servers are up", "r3 Down")
        items = self.client("authority").get("/v1/cluster/checks")["items"]
        self.assertEqual(
            [one["name"] for one in items if "last backup" in str(one["failed"])], ["r2"]
        )
        page.press("Details")
        self.screen("cluster-down", "r3 Voter Down", "Version", "backup: the last backup is")
        # A registrar that hangs keeps its connections.
        second.child.send_signal(signal.SIGSTOP)
        self.addCleanup(second.child.send_signal, signal.SIGCONT)
        page.until(
            "r2 is missed", r"/r2\s+\w+\s+(Down|Not reporting)/" ".test(document.body.innerText)"
        )
