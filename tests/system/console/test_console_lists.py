"""The pages Numbers and Number say what is so, also to two clerks at once."""

from fixtures import api, fixture
from fixtures.console_fixture import CARRIERS, ConsoleTest

REGISTRY = "The Office of Communications, Numbering Registry"
CLERK = "porting-desk.manchester.071A"
NUMBERS = """number,ocn,digits,route,assignee,cnam
+442079460*,1510,12,sip:{number}@sbc.example,,BIG BLOCK
+442079460100,1510,,sip:ann@pbx.example,Ann,ANN
+442079460102,1510,,,Bob,
+442079460210,1510,,,Cy,
+442079460300,1510,,,Dee,
+442079460302,1510,,,Eve,
+442079460304,1510,,,Fay,
+442079460306,1510,,,Gus,
+442079460400,1510,,,Hal,
+442079460402,1510,,,Hal,
+441134960*,071A,12,sip:{number}@valley.example,,
+441134960400,071A,,,,
"""
# The texts that an element's overflow hides in part
HIDDEN = """[...document.querySelectorAll(%r)].filter(one => one.checkVisibility() &&
    (one.scrollWidth > one.clientWidth + 1 || one.scrollHeight > one.clientHeight + 2 ||
        one.getBoundingClientRect().right > innerWidth)).map(one => one.innerText)"""


@fixture.slow
class Lists(ConsoleTest):
    @classmethod
    def fill_registry(cls):
        cls.ctl = cls.registrar.ctl
        cls.api = api.operator(cls.registrar)
        cls.ctl("country", "GB")
        for ocn, name in ("1510", "admin.1510"), ("071A", CLERK):
            cls.keys[ocn] = cls.add_key(name)
            cls.add(f"{ocn}._ocn.{fixture.ZONE}.", f"name={CARRIERS[ocn][0]}")
        cls.ctl("import", cls.file("numbers.csv", NUMBERS))
        cls.ctl("set", "+4420794602*", "route=sip:{number}@floor2.example")
        cls.api.ok(
            "PATCH", "/v1/authority", {"name": REGISTRY, "help_url": "https://help.example/"}
        )

    def value(self, number, name):
        return self.api.get(f"/v1/numbers/{number}").get(name)

    def route(self, number):
        return self.answer(number[1:], "NAPTR")

    def hand_over(self, number, name):
        """What another clerk does while the page is open"""
        self.ctl("set", "--force", number, f"assignee={name}")

    def test_a_block_that_a_search_finds_is_called_a_block(self):
        self.ctl("allocate", "+441614960*", "--ocn", "1510", "--digits", "12")
        self.ctl("set", "+441614960*", "route=sip:a@one.example", "backup_route=sip:a@two.example")
        page = self.sign_in("1510", "numbers?q=0161 496 0700")
        page.press("Select all")
        page.sees("1 block (1,000 numbers) selected")
        self.assertNotIn("Release", page.text())
        page.press("Change")
        self.screen(
            "lists-block", "Change 1 block (1,000 numbers)", "To change only +44 161 496 0700,"
        )
        page.fill(route="sip:bob@pbx.example")
        page.press("Preview", "Apply 1 change")
        page.sees("1 block (1,000 numbers) changed. +44 161 496 0*: its calls still fail over")
        self.assertIn("sip:bob@pbx.example", self.route("+441614960999"))

    def test_the_registrar_counts_what_a_prefix_routes(self):
        # Ann has her own route, and Cy has that of a longer prefix, which is no number.
        page = self.sign_in("1510", "numbers/+442079460*")
        page.sees("1 number has its own")
        page.run("performance.clearResourceTimings()")
        page.fill(route="sip:{number}@new.example")
        page.sees("This prefix routes 7 of its 9 assigned numbers.", "It routes 892 unassigned")
        calls = page.run("performance.getEntriesByType('resource').map(one => one.name).join()")
        self.assertNotIn("/v1/numbers?", calls)
        page.press("Discard")

    def test_a_number_is_grouped_alike_in_titles_and_messages(self):
        page = self.sign_in("authority", "numbers/+442079460100")
        page.sees("+44 20 7946 0100")
        # The page has only seen London's numbers, whose groups differ from those of Leeds.
        said = page.run(
            """(async () => {
            const api = await import('/console/base/api.js');
            const { spell } = await import('/console/model/number-format.js');
            const { items } = await api.get('numbers', { carrier: '071A', prefix: '+44113' });
            return [...items.map(one => spell(one.number)), spell('+441134960'),
                api.sentence("+441134960400 has sip:+441134960400@a.example, not '+441134960400'")];
        })()"""
        )
        self.assertEqual(
            said,
            [
                "+44 113 496 0*",
                "+44 113 496 0400",
                "+44 113 496 0",
                "+44 113 496 0400 has sip:+441134960400@a.example, not '+441134960400'.",
            ],
        )
        page.open("numbers/+441134960400")
        page.sees("From the entry +44 113 496 0*", "In the block +44 113 496 0*")
        self.assertRegex(page.run("document.title"), r"^\+44 113 496 0400 ")

    def test_a_prefix_may_be_national(self):
        page = self.sign_in("1510", "numbers?q=020 7946 04*")
        self.lists(2)
        page.open("routing?prefix=020 7946 02")
        page.sees("+44 20 7946 02*", "floor2.example")
        self.assertNotIn("sbc.example", page.run("document.querySelector('table').innerText"))

    def test_no_name_is_cut_off(self):
        page = self.sign_in("071A", "routing")
        page.sees(REGISTRY, CLERK.lower(), CARRIERS["071A"][0])
        self.assertEqual(page.run(HIDDEN % "#top > *, #top button, #top bdi"), [])
        spare = """(({ value, placeholder, clientWidth }, input) => {
            input.value = placeholder;
            const spare = clientWidth - input.scrollWidth;
            input.value = value;
            return spare;
        })(...Array(2).fill(document.querySelector('#top [name=find]')))"""
        self.assertEqual(page.run(spare), 0)
        self.screen("lists-header")
        self.sign_in("authority", "numbers?q=0113 496 0*")
        self.lists(2)
        self.addCleanup(page.resize, 1280)
        for width in 390, 1280:
            page.resize(width)
            self.assertEqual(
                page.run(HIDDEN % "#top > *, #top bdi, .rows .text, .route"), [], width
            )
        self.assertEqual(page.run("document.documentElement.scrollHeight - innerHeight"), 0)
        page.fill(q="")
        self.screen("lists-carriers", "First Telephone", CARRIERS["071A"][0])

    def test_an_edit_stops_once_at_another_subscriber(self):
        number = "+442079460300"
        page = self.sign_in("1510", f"numbers/{number}")
        page.fill(cnam="DEE", route="sip:dee@pbx.example")
        self.hand_over(number, "Zed")
        self.ctl("set", number, "cnam=ZED", "route=sip:zed@pbx.example")
        self.addCleanup(self.ctl, "unset", number, "route")  # another test counts own routes
        page.press("Save 2 changes")
        page.sees("changed its subscriber to “Zed”", "“ZED”", "“sip:zed@pbx.example”", "→ Zed")
        self.assertEqual(page.run("[vassignee.value, vcnam.value]"), ["Zed", "DEE"])
        self.assertNotIn("DEE", self.answer(number[1:]))
        page.press("Save 2 changes")
        page.sees("is saved")
        self.assertIn("DEE", self.answer(number[1:]))
        # An edit that was never saved does not wait for the next subscriber.
        page.fill(note="Zed pays late")
        page.open("numbers")
        self.hand_over(number, "Yan")
        page.open(f"numbers/{number}")
        page.sees("Zed → Yan")
        self.assertEqual(page.run("vnote.value"), "")

    def test_actions_are_for_the_subscriber_on_the_page(self):
        number = "+442079460302"
        page = self.sign_in("1510", f"numbers/{number}")
        for action, values in ("Set PIN", {}), ("Release", {"again": number}), ("Suspend", {}):
            page.press(action)
            self.hand_over(number, f"Before {action}")
            page.fill(**values)
            page.press(action)
            page.sees("changed meanwhile", f"→ Before {action}")
            page.keys("Escape")
        found = [self.value(number, name) for name in ("status", "has_pin", "suspended")]
        self.assertEqual([found[0], any(found[1:])], ["assigned", False])

    def test_a_list_does_not_rename_or_release_a_new_subscriber(self):
        kept, other = "+442079460304", "+442079460306"
        page = self.sign_in("1510", f"numbers?q={kept}..{other}")
        page.press("Select all", "Change")
        self.hand_over(kept, "Zed")
        page.fill(assignee="Fay and Gus")
        page.press("Preview")
        page.sees("1 is left out", "changed meanwhile")
        page.keys("Escape")
        page.press("Release")
        page.fill(again="2")
        page.press("Release")
        page.sees("1 done, 1 not")
        self.assertEqual(self.value(kept, "assignee"), "Zed")
        self.assertEqual(self.value(other, "status"), "aging")
        self.ctl("reinstate", other)

    def test_a_bulk_change_by_keyboard_alone(self):
        page = self.sign_in("1510", "numbers")
        page.has_focus("[name=q]")
        page.keys(*"Hal", "Enter")
        self.lists(2)
        page.has_focus(".list")
        page.keys(" ", "Shift+ArrowDown")
        page.sees("2 numbers selected")

        def tab_to(what, key="Tab"):
            for _ in range(40):
                if page.run("(one => one.name || one.innerText)(document.activeElement)") == what:
                    return
                page.keys(key)
            self.fail(f"{key} does not reach {what}")

        tab_to("Change", "Shift+Tab")
        page.keys("Enter")
        page.has_focus("dialog input")
        page.keys("Escape")
        page.has_focus("#sum button")
        page.keys("Enter")
        tab_to("cnam")
        page.keys(*"HAL", "Enter")
        page.sees("Apply 2 changes")
        tab_to("Apply 2 changes")
        page.keys("Enter")
        page.sees("2 numbers changed.")
        page.has_focus(".list")
        self.assertIn("HAL", self.answer("442079460402"))
        # The selection ends with the visit, and a button that disappears hands on the focus.
        page.open("routing")
        page.sees("Routing table")
        page.open("numbers?q=Hal")
        self.lists(2)
        page.fill(q="nobody")
        page.press("Show all")
        page.has_focus("[name=q]")

    def test_a_withdrawal_is_not_called_a_release(self):
        self.ctl("allocate", "+441214960*", "--ocn", "071A", "--digits", "12")
        page = self.sign_in("authority", "numbers/+441214960*")
        page.press("Withdraw")
        page.fill(again="+441214960")
        page.press("Withdraw")
        page.sees("+44 121 496 0* is withdrawn.")
        page.open("numbers?kind=aging&q=0121 496*")
        page.press("Select all", "Reinstate")
        page.sees("Reinstate 1 block")
        page.press("Reinstate")
        page.sees("reinstated.")
        self.assertIn("ocn=071A", self.answer("441214960001"))

    def test_a_row_says_only_what_holds_for_it(self):
        self.ctl("allocate", "+441174960001..+441174960002", "--ocn", "071A")
        self.ctl("allocate", "+441174960009", "--ocn", "071A", "route=none")
        page = self.sign_in("071A", "numbers?q=0117 496*")
        page.sees("+44 117 496 0009 No route")
        page.until("a number has its date", "r1.querySelector('.when').innerText")
        self.assertEqual(page.run("r0.querySelector('.when').innerText"), "")
