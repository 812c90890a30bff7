"""e164-notify's SMS gateways: a real Kannel, and stand-ins for Twilio and Vonage."""

import importlib
import pathlib
import sys
import unittest
from unittest import mock

from fixtures import fixture, kannel_fixture, sms_services
from http_api.test_events import Events

SOURCE = f"{fixture.Options.top}/src/e164-notify"
with mock.patch.object(sys, "path", [SOURCE, *sys.path]):
    sms = importlib.import_module("e164_notify.sms")
    failures = importlib.import_module("e164_notify.failures")
Refused, Deferred, ChannelDown = failures.Refused, failures.Deferred, failures.ChannelDown

SENDER, JO, ABROAD = "+12015550100", "+12015550142", "+447700900123"
LINK = "https://registry.example.net/#/cancel/+12015550123/aB3_x-9&y=%41"
TEXTS = (
    "Your PIN was changed.",
    "Ihre Nummer gehört künftig zu Müller & Söhne, Straße 1: 5 € [ÄÖÜ]",
    "Votre numéro va être porté, s’il vous plaît, ça",
    "Łódź Telekom 電話",
    *(start + "x" * 150 + f" {LINK} " + "y" * 200 for start in ("Für ", "Łódź ")),
)


def login_file(login):
    path = pathlib.Path(fixture.scratch(), "login")
    path.write_text(f"{login}\n", encoding="utf-8")
    return str(path)


class GatewayTest(unittest.TestCase):
    """setUp() of a subclass calls use()."""

    def use(self, kind, url, login):
        self.gateway = sms.Gateway(kind, url, SENDER, login_file(login))
        self.assertIsNone(self.gateway.problem())

    def change_login(self, login):
        pathlib.Path(self.gateway.token_file).write_text(f"{login}\n", encoding="utf-8")

    def send(self, text="Hello", to=JO):
        self.gateway.send(to, {"event": "1-0", "text": text})

    def fails(self, failure, pattern, text="Hello", to=JO):
        with self.assertRaisesRegex(failure, pattern) as caught:
            self.send(text, to)
        return caught.exception


class Hosted:
    """What holds for both Twilio and Vonage."""

    def test_texts_arrive_intact(self):
        for text in TEXTS:
            self.send(text)
        self.assertEqual(self.service.texts, [(SENDER, JO, text) for text in TEXTS])

    def test_each_error_is_charged_to_the_recipient_or_the_channel(self):
        for failure, codes in self.ERRORS.items():
            for code in codes:
                with self.subTest(code):
                    self.service.errors[JO] = code
                    self.fails(failure, f" {code}: Not sent")

    def test_a_country_that_forbids_the_sender_does_not_pause_the_channel(self):
        self.gateway.sender = "Registry"
        self.fails(Refused, "21612|15")
        self.send(to=ABROAD)
        self.assertEqual(self.service.texts, [("Registry", ABROAD, "Hello")])

    def test_a_text_that_is_too_long_is_refused(self):
        self.fails(Refused, "too long", "x" * 3201)

    def test_credentials_are_read_at_each_use(self):
        self.change_login(self.service.LOGIN + "0")
        self.fails(ChannelDown, "Authenticate|Bad Credentials")
        self.change_login("half-written")
        self.assertNotIn("half", str(self.fails(ChannelDown, "expected USER:PASSWORD")))
        pathlib.Path(self.gateway.token_file).unlink()
        self.fails(ChannelDown, "No such file")
        self.change_login(self.service.LOGIN)
        self.send()
        self.assertEqual(len(self.service.texts), 1)

    def test_an_answer_of_another_server_is_no_delivery_and_no_refusal(self):
        for status in 200, 201, 302, 400, 403, 404, 429, 500, 503:
            for body in "<html>Hello</html>", "", {}, [], {"messages": []}:
                with self.subTest(status=status, body=body):
                    self.service.outage = status, body
                    self.fails(ChannelDown, f"HTTP {status}")

    def test_retry_after_is_passed_on(self):
        self.service.outage, self.service.retry_after = (429, {"code": 20429}), "7"
        self.assertEqual(self.fails(ChannelDown, "429").wait_s, 7)

    def test_a_reply_that_quotes_the_credentials_loses_them(self):
        header = sms.web.basic_login(self.service.LOGIN.encode())["Authorization"]
        self.service.outage = 500, f"{self.service.LOGIN} in {header}"
        self.assertEqual(str(self.fails(ChannelDown, "")), "HTTP 500 ...:... in Basic ...")


class Twilio(Hosted, GatewayTest):
    ERRORS = {
        Refused: (21211, 21408, 21606, 21608, 21610, 21612, 21614, 21657, 21659, 29999),
        ChannelDown: (10001, 20005, 21212, 21611, 21660, 21661),
    }

    def setUp(self):
        self.service = sms_services.Twilio(self)
        self.use("twilio", self.service.url, self.service.LOGIN)

    def test_the_default_url_names_the_account(self):
        self.gateway.url = None
        url = self.gateway.url_for(self.service.LOGIN)
        self.assertEqual(url, f"https://api.twilio.com{self.service.PATH}")

    def test_an_api_key_needs_the_url(self):
        self.change_login(self.service.KEY_LOGIN)
        self.send()
        self.assertEqual(len(self.service.texts), 1)
        self.gateway.url = None
        self.assertIn("for an API key, give --sms-url", self.gateway.problem())

    def test_a_wrong_account_pauses_the_channel(self):
        self.gateway.url = self.service.url.replace("AC0", "AC1")
        self.fails(ChannelDown, "20404")

    def test_the_rate_limit_pauses_the_channel(self):
        self.service.per_second = 0
        self.fails(ChannelDown, "20429")

    def test_a_message_that_is_created_as_failed_is_sent_again(self):
        self.service.outage = 201, {"sid": "SM0", "status": "failed", "error_code": 30001}
        self.fails(Deferred, "30001")


class Vonage(Hosted, GatewayTest):
    ERRORS = {
        Refused: (3, 6, 7, 12, 15, 22, 29, 33, 99),
        Deferred: (5,),
        ChannelDown: (1, 2, 4, 8, 9, 10, 11, 14),
    }

    def setUp(self):
        self.service = sms_services.Vonage(self)
        self.use("vonage", self.service.url, self.service.LOGIN)

    def test_the_default_url(self):
        self.gateway.url = None
        url = self.gateway.url_for(self.service.LOGIN)
        self.assertEqual(url, "https://rest.nexmo.com/sms/json")

    def test_a_text_in_the_default_alphabet_is_not_sent_as_unicode(self):
        """That would cost more than twice as much."""
        self.send("ü" * 160)
        self.assertEqual(self.service.parts, 1)

    def test_a_message_has_failed_if_its_last_part_is_throttled(self):
        self.service.per_second = 1
        self.assertEqual(self.fails(ChannelDown, "Throttled", "x" * 200).wait_s, 1)


@fixture.slow
class Kannel(GatewayTest):
    def start(self, **groups):
        kannel = kannel_fixture.Kannel(self, **groups)
        self.use("kannel", kannel.url, kannel_fixture.LOGIN)
        return kannel

    def test_texts_arrive_whole_whatever_kannel_allows_for_long_ones(self):
        for user in "", "max-messages = 2", "max-messages = 10\nconcatenation = true":
            with self.subTest(user):
                kannel = self.start(user=user).connect()
                for text in TEXTS:
                    self.send(text)
                self.assertEqual(
                    kannel.await_texts(len(TEXTS)), [(SENDER, JO, text) for text in TEXTS]
                )

    def test_parts_are_full_and_no_character_is_split(self):
        kannel = self.start().connect()
        for count, (text, lengths) in enumerate(
            (
                ("x" * 160, [160]),
                ("x" * 161, [153, 8]),
                ("x" * 159 + "€", [153, 7]),
                ("x" * 152 + "€" + "x" * 152, [152, 152, 1]),
                ("".join(sorted(sms.GSM - {"\n"})), [136]),
                ("ê" * 70, [70]),
                ("ê" * 71, [67, 4]),
                ("x" * 66 + "📞" + "x" * 66, [66, 66, 1]),
            ),
            1,
        ):
            with self.subTest(text):
                kannel.telephone.parts.clear()
                self.send(text)
                self.assertEqual(kannel.await_texts(count)[-1][2], text)
                self.assertEqual(list(map(len, kannel.telephone.parts)), lengths)

    def test_a_queued_text_counts_as_sent_and_a_full_queue_pauses_the_channel(self):
        """The queue has room for only some parts. After the retry, the telephone has each."""
        kannel = self.start(core="sms-outgoing-queue-limit = 5")
        self.assertRaisesRegex(failures.Held, "no SMS center", self.send)
        text = "0123456789" * 100
        self.fails(ChannelDown, "503 Temporal failure", text)
        kannel.connect()

        def is_sent():
            try:
                return self.send(text) is None
            except ChannelDown:
                return False

        fixture.until("room in the queue", is_sent)
        self.assertCountEqual([one[2] for one in kannel.await_texts(2)], ["Hello", text])

    def test_a_number_without_a_route_or_on_a_black_list_is_refused(self):
        kannel = self.start(smsc='allowed-prefix = "+1"', user="black-list-regex = 0199$").connect()
        self.fails(Refused, "403 Not routable", to=ABROAD)
        self.fails(Refused, "400 .* denied", to="+12015550199")
        self.send()
        self.assertEqual(kannel.await_texts(1), [(SENDER, JO, "Hello")])

    def test_a_wrong_password_or_url_pauses_the_channel(self):
        kannel = self.start()
        self.change_login("registry:wrong")
        self.fails(ChannelDown, "403 Authorization failed")
        self.change_login(kannel_fixture.LOGIN)
        self.gateway.url = kannel.url + "x"
        self.fails(ChannelDown, "404")
        self.gateway.url = f"http://{fixture.LOOPBACK}:{kannel.ports['admin']}/status"
        self.fails(ChannelDown, "HTTP 200")

    def test_the_channel_pauses_while_bearerbox_is_down(self):
        kannel = self.start()
        fixture.discard(kannel.bearerbox)
        fixture.until("smsbox closes", lambda: not kannel_fixture.listens(kannel.ports["sendsms"]))
        self.fails(ChannelDown, "refused")
        fixture.discard(kannel.smsbox)
        kannel.start()
        kannel.connect()
        self.send()
        self.assertEqual(kannel.await_texts(1), [(SENDER, JO, "Hello")])


class Alphabet(unittest.TestCase):
    def test_it_has_the_characters_of_the_standard(self):
        characters = set(map(chr, range(0x2100)))
        self.assertEqual(
            set(filter(sms.is_gsm, characters)), set(filter(sms_services.GSM.match, characters))
        )
        self.assertEqual(len(sms.GSM), 127 + 10)


@fixture.slow
class Program(Events):
    def setUp(self):
        self.state, self.since = pathlib.Path(fixture.scratch()), self.slot()

    def notify(self, *words, expect=0):
        return fixture.run(
            [
                f"{SOURCE}/e164-notify",
                *("--socket", f"{self.registrar.directory}/control.sock", "--state", self.state),
                *("--since", str(self.since), "--once", "--sms-allow", "+1"),
                *("--sms-rate", "1000"),
                *("--console", "https://registry.example.net", *words),
            ],
            expect=expect,
        )

    def options(self, kind, url, login):
        words = f"--sms-gateway {kind} --sms-url {url} --sms-from {SENDER} --sms-token-file"
        return [*words.split(), login_file(login)]

    def test_wrong_options_are_explained(self):
        url = f"--sms-url http://{fixture.LOOPBACK}:{fixture.free_port()}/"
        good, bad = (f"--sms-token-file {login_file(one)}" for one in ("a:b", "a:sésame"))
        for words, message in (
            ("", "needs --sms-url or --sms-gateway"),
            (f"{url} --sms-rate 0", "expected segments a second"),
            (f"{url} --sms-rate nan", "expected segments a second"),
            (f"{url} --sms-from Us", "--sms-from needs --sms-gateway"),
            (f"--sms-gateway kannel --sms-from Us {good}", "Kannel needs --sms-url"),
            (f"--sms-gateway vonage {url} {good}", "needs --sms-from and --sms-token-file"),
            (f"--sms-gateway twilio {url} --sms-from Us", "needs --sms-from and --sms-token-file"),
            (f"--sms-gateway vonage {url} --sms-from NumberRegistry {good}", "at most 11"),
            (f"--sms-gateway vonage {url} --sms-from 201-5550100 {good}", "expected a number"),
            (f"--sms-gateway kannel {url} --sms-from Us {bad}", "login: expected USER:PASSWORD"),
        ):
            with self.subTest(words):
                said = self.notify(*words.split(), expect=2).stderr
                self.assertIn(message, said)
                self.assertNotIn("sésame", said)

    def test_a_refused_warning_is_kept_and_no_secret_is_logged_or_stored(self):
        for service, code in (sms_services.Twilio(self), 21610), (sms_services.Vonage(self), 7):
            self.setUp()
            self.order([self.allocate(contact=[JO])])
            options = self.options(type(service).__name__.lower(), service.url, service.LOGIN)
            service.errors[JO] = code
            said = self.notify(*options, expect=1).stderr
            self.assertIn(f" {code}: Not sent to ", said)
            self.assertNotIn(JO[1:], said)
            stored = b"".join(path.read_bytes() for path in self.state.iterdir())
            for secret in service.LOGIN.split(":"):
                self.assertNotIn(secret.encode(), stored + said.encode())
            service.errors.clear()
            fixture.until("a retry", lambda: self.notify(*options, expect=None).returncode == 0)
            self.assertIn("/#/cancel/", service.texts[0][2])

    def test_each_warning_arrives_once_through_a_rate_limit(self):
        contacts = [f"+120155501{i}" for i in range(10, 22)]
        for contact in contacts:
            self.order([self.allocate(contact=[contact])])
        for service, limit in (sms_services.Twilio(self), 6), (sms_services.Vonage(self), 20):
            self.state, service.per_second = pathlib.Path(fixture.scratch()), limit
            options = self.options(type(service).__name__.lower(), service.url, service.LOGIN)
            fixture.until("all are sent", lambda: not self.notify(*options, expect=None).returncode)
            self.assertCountEqual([to for _, to, _ in service.texts], contacts)

    def test_warnings_arrive_through_kannel_as_they_were_written(self):
        kannel = kannel_fixture.Kannel(self).connect()
        options = self.options("kannel", kannel.url, kannel_fixture.LOGIN)
        for name in "Next", "Łódź Telekom":
            self.registrar.ctl("carrier", "set", "5678", f"name={name}")
            self.since = self.slot()
            self.order([self.allocate(contact=[JO])])
            for language in "en", "de", "fr":
                with self.subTest(name=name, language=language):
                    self.state = pathlib.Path(fixture.scratch())
                    texts = "--texts", f"{SOURCE}/notices-{language}.ini"
                    written = self.notify(*options, *texts, "--dry-run").stdout
                    kannel.telephone.texts.clear()
                    self.notify(*options, *texts)
                    ((_, _, text),) = kannel.await_texts(1)
                    self.assertEqual(f"To: {JO}\n\n{text}\n\n", written)
                    self.assertIn(name, text)
                    self.assertIn("/#/cancel/", text)
