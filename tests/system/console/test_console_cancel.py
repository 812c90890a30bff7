"""The page behind the link in a warning, in a closed registry."""

import pathlib

from fixtures import api, cluster_fixture, fixture
from fixtures.console_fixture import ConsoleTest
from porting.test_cancel_link import JO, tokens_of


@fixture.slow
class CancelPage(ConsoleTest):
    @classmethod
    def make_cluster(cls):
        cluster = cluster_fixture.Cluster(0)
        for name in "r1", "r2":
            cluster.add(name, conf="allow-query: [192.0.2.0/24]\n")
        return cluster

    def test_only_the_button_cancels_at_any_registrar(self):
        loser, gainer = (
            api.Client(self.registrar, pathlib.Path(self.keys[ocn]).read_text())
            for ocn in ("5678", "1510")
        )
        numbers = ["+16095550141", "+16095550142"]
        for number in numbers:
            loser.ok("PATCH", f"/v1/numbers/{number}", {"contact": [JO]})
        order = gainer.ok("POST", "/v1/ports", {"numbers": numbers})["id"]
        link = "cancel/" + tokens_of(self.registrar, order)[JO]

        self.visit(link[:-3])
        self.screen("cancel-broken", "This link does not work")
        page = self.visit(link + ".", self.cluster.members[1])
        self.screen("cancel", "First Telephone (1510) has asked", "+1 609 555 0142")
        self.assertEqual(gainer.get(f"/v1/ports/{order}")["state"], "pending")
        page.press("Cancel the port")
        self.screen("cancel-done", "The port is canceled", "+1 609 555 0142")
        self.assertEqual(gainer.get(f"/v1/ports/{order}")["state"], "canceled")
