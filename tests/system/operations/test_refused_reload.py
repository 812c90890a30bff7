"""A refused reload stays visible, because the next start would fail too."""

import pathlib
import unittest

from fixtures import api, fixture


class RefusedReload(unittest.TestCase):
    def test_it_warns_until_a_reload_succeeds_and_fails_no_probe(self):
        one = fixture.Registrar()
        one.init()
        self.addCleanup(one.start().stop)
        path = pathlib.Path(one.config)
        good = path.read_text()
        first_tls = good.replace("listen:\n", "listen:\n  tls: [127.0.0.1:1]\n")
        for text, why in (
            (good + "treads: 2\n", "treads"),
            ("log: [\n" + good, "error"),
            (first_tls + "tls: {certificate: /no/a, key: /no/b}\n", "/no/"),
        ):
            with self.subTest(why):
                path.write_text(text)
                self.assertIn(why, one.ctl("reload", expect=1).stderr)
                self.assertRegex(one.ctl("check", expect=1).stdout, rf"\[reload\].*{why}")
                self.assertIn('e164d_check{check="reload"} 1', one.ctl("metrics").stdout)
                one.ctl("wait")
                api.Client(one).get("/readyz")
                path.write_text(good)
                one.ctl("check", expect=1)
                one.ctl("reload")
                self.assertIn('e164d_check{check="reload"} 0', one.ctl("metrics").stdout)
