"""The console in a real browser."""

import os
import unittest

import bed
import browser
import update_bed as ub
from test_web import Web


@bed.slow
class Console(unittest.TestCase):
    """A day at two companies."""

    @classmethod
    def setUpClass(cls):
        cls.registrar = bed.Registrar()
        cls.registrar.init("--ns", "ns1=127.0.0.1")
        cls.registrar.start()
        cls.registrar.ctl("pool", "open", "1201556", "--digits", "11")
        cls.keys = {}
        for ocn in ("1510", "5678"):
            made = cls.registrar.ctl("key", "add", f"admin.{ocn}", "--role",
                                     "carrier", "--ocn", ocn).stdout
            path = os.path.join(cls.registrar.directory, f"admin.{ocn}.key")
            with open(path, "w") as out:
                out.write(made)
            cls.keys[ocn] = path
        cls.web = Web(cls.registrar)
        cls.page = browser.Page()

    @classmethod
    def tearDownClass(cls):
        cls.page.close()
        bed.stop(cls.web.child)
        cls.registrar.stop()

    def sign_in(self, ocn):
        self.page.go(f"http://localhost:{self.web.port}/#/sign-in")
        self.page.sees("You sign in with the key file")
        self.page.choose_file(self.keys[ocn])
        self.page.sees("Our numbers", "Sign out")

    def test_a_number_is_taken_changed_and_ported(self):
        page = self.page
        self.sign_in("1510")
        page.press("Get numbers")
        page.fill("begin", "+1 201 556 00")
        page.press("Find free numbers")
        page.press("+1 201 556 0000")
        page.press("Take 1 number")
        page.press("Yours. Set its name and route")
        # a hostile name stays text
        page.fill("cnam", "<img src=x onerror=alert(1)>")
        page.fill("route", "sip:desk@first.example")
        page.press("Send these 2 changes")
        page.sees("+1 201 556 0000 is changed")
        page.press("Port code")
        page.fill("ocn", "5678")
        page.press("Make the code")
        page.sees("It works once, for 5678")
        code = page.run("document.querySelector('dialog output').innerText")

        self.sign_in("5678")
        page.press("Port in")
        page.sees("Move numbers of other companies to yours")
        page.fill("lines", f"(201) 556-0000 {code}\n+1 201 556 0001 493821")
        page.press("Port in")
        page.sees("1 ported, 1 not", "The PIN or code is wrong")
        page.press("Numbers")
        page.sees("<img src=x onerror=alert(1)>")
        self.assertEqual(
            ub.records(self.registrar.address, "0.0.0.0.6.5.5.1.0.2.1",
                       "TXT")[-1], '300 TXT "ocn=5678"')
        self.assertEqual(page.errors, [])

    def test_wrong_key(self):
        path = os.path.join(self.registrar.directory, "wrong.key")
        with open(path, "w") as out:
            out.write('key "nobody." { algorithm hmac-sha256; '
                      'secret "c2VjcmV0IG9mIG5vYm9keSBhdCBhbGw="; };')
        self.page.go("about:blank")
        self.page.go(f"http://localhost:{self.web.port}/#/sign-in")
        self.page.sees("You sign in with the key file")
        self.page.choose_file(path)
        self.page.sees("This key was revoked, or it is for another registry.")
