"""Sends SMS through a gateway: Twilio, Vonage, Kannel, or any that takes our own request.

Only an error that cannot depend on the recipient pauses the channel. Carriers choose the
recipients, and could otherwise hold up every warning. For example, a sender that some
countries forbid is a refusal, although it may be wrong for all countries."""

import contextlib
import dataclasses
import json
import re
import urllib.parse
from typing import Any, NamedTuple

from . import web
from .failures import ChannelDown, Deferred, Failure, Held, Refused
from .notice import Content, fingerprint
from .process import read_secret

LOGIN = re.compile(r"[!-9;-~]+:[ -~]+")
SENDER = re.compile(r"\+?[0-9]{1,15}|(?=.*[A-Za-z])[!-~][ -~]{0,10}")

TWILIO_URL = "https://api.twilio.com/2010-04-01/Accounts/{}/Messages.json"
TWILIO_ACCOUNT = re.compile("AC[0-9a-fA-F]{32}")
# These errors come with status 400, as refusals do, but concern every message.
TWILIO_DOWN = {
    10001,  # the account is not active
    20005,  # the same
    21212,  # the sender is invalid
    21611,  # the sender's queue is full
    21660,  # the sender belongs to another account
    21661,  # the sender cannot send SMS
}

VONAGE_URL = "https://rest.nexmo.com/sms/json"
VONAGE_THROTTLED = "1"
# Any other status, except 0, is a refusal.
VONAGE_FAILURES: dict[str, type[Failure]] = {
    VONAGE_THROTTLED: ChannelDown,
    "2": ChannelDown,  # a parameter is missing, which can only be the login
    "4": ChannelDown,  # wrong credentials
    "5": Deferred,  # an internal error with this message
    "8": ChannelDown,  # the account is suspended
    "9": ChannelDown,  # no credit
    "10": ChannelDown,  # too many connections
    "11": ChannelDown,  # the account may not use this API
    "14": ChannelDown,  # the account demands signed requests
}

# The start of Kannel's replies that concern one recipient. It also uses their statuses, 403
# and 400, for a wrong password and a wrong request.
KANNEL_REFUSALS = ("Not routable", "Number(s) has/have been denied")
KANNEL_HELD = "3: Queued"

# The default alphabet of SMS (3GPP TS 23.038, 6.2.1). The extended characters count twice.
GSM_EXTENDED = set("\f^{}\\[~]|€")
GSM = GSM_EXTENDED | set(
    "@£$¥èéùìòÇ\nØø\rÅåΔ_ΦΓΛΩΠΨΣΘΞÆæßÉ !\"#¤%&'()*+,-./0123456789:;<=>?"
    "¡ABCDEFGHIJKLMNOPQRSTUVWXYZÄÖÑÜ§¿abcdefghijklmnopqrstuvwxyzäöñüà"
)


class Message(NamedTuple):
    sender: str
    address: str
    text: str
    key: str  # hexadecimal digits, which are the same in a retry


def is_gsm(text: str) -> bool:
    """Whether a text can be sent in the default alphabet. Any other needs UCS-2."""
    return GSM.issuperset(text)


def segments(text: str) -> list[str]:
    """Split a text into the parts of a concatenated SMS, unless it fits into one SMS."""
    if is_gsm(text):
        alone_max, part_max = 160, 153
        sizes = [1 + (character in GSM_EXTENDED) for character in text]
    else:
        alone_max, part_max = 70, 67
        sizes = [1 + (ord(character) > 0xFFFF) for character in text]
    if sum(sizes) <= alone_max:
        return [text]
    parts, room = [""], part_max
    for character, size in zip(text, sizes):
        if size > room:
            parts.append("")
            room = part_max
        parts[-1] += character
        room -= size
    return parts


def post_form(url: str, login: str, form: dict[str, str]) -> tuple[web.Reply, dict[str, Any]]:
    """Return the reply and its JSON object, which is empty if the reply has none."""
    headers = {"Content-Type": "application/x-www-form-urlencoded"}
    reply = web.post(url, urllib.parse.urlencode(form), headers | web.basic_login(login.encode()))
    with contextlib.suppress(ValueError):
        if isinstance(answer := json.loads(reply.text), dict):
            return reply, answer
    return reply, {}


def unexpected(reply: web.Reply) -> ChannelDown:
    """The failure for a reply that neither accepts a message nor refuses its recipient. That
    includes status 200 from a server that is not the gateway."""
    return ChannelDown(f"HTTP {reply.status} {reply.text}", reply.retry_after)


def send_generic(url: str, token: str, message: Message) -> None:
    """Post our own JSON request. Only the status of the reply counts."""
    headers = {"Idempotency-Key": message.key}
    if token:
        headers["Authorization"] = f"Bearer {token}"
    web.check(web.post(url, json.dumps({"to": message.address, "text": message.text}), headers))


def send_twilio(url: str, login: str, message: Message) -> None:
    """Create a Message resource, in version 2010-04-01 of Twilio's API."""
    form = {"To": message.address, "From": message.sender, "Body": message.text}
    reply, answer = post_form(url, login, form)
    if 200 <= reply.status < 300 and "sid" in answer:
        if answer.get("status") == "failed":
            raise Deferred(f"Twilio error {answer.get('error_code')}: the message has failed")
        return
    if not isinstance(code := answer.get("code"), int):
        raise unexpected(reply)
    failure = Refused if reply.status == 400 and code not in TWILIO_DOWN else ChannelDown
    raise failure(f"Twilio error {code}: {answer.get('message')}", reply.retry_after)


def send_vonage(url: str, login: str, message: Message) -> None:
    """Use Vonage's SMS API. It answers 200 even to a wrong password, with a status for each
    part of the message. If one part has failed, the whole message must be sent again."""
    form = {
        "to": message.address.removeprefix("+"),
        "from": message.sender.removeprefix("+"),
        "text": message.text,
        "type": "text" if is_gsm(message.text) else "unicode",
    }
    reply, answer = post_form(url, login, form)
    if reply.status != 200 or not (parts := answer.get("messages")):
        raise unexpected(reply)
    for part in parts:
        if (status := str(part["status"])) != "0":
            # The rate limit is per second. An earlier retry would pay for some parts in vain.
            raise VONAGE_FAILURES.get(status, Refused)(
                f"Vonage status {status}: {part.get('error-text')}",
                1 if status == VONAGE_THROTTLED else None,
            )


def send_kannel(url: str, login: str, message: Message) -> None:
    """Post to the sendsms interface of Kannel's smsbox, which keeps the password out of the URL.

    By default Kannel cuts a text off after one SMS, and still reports success. So each part is
    posted by itself, with the header that joins it to the others (3GPP TS 23.040, 9.2.3.24.1).
    Its reference number is the same in a retry, so that the telephone can recognize the parts
    that it already has."""
    user, _, password = login.partition(":")
    headers = {
        "Content-Type": "text/plain; charset=UTF-8",
        "X-Kannel-Username": user,
        "X-Kannel-Password": password,
        "X-Kannel-From": message.sender,
        "X-Kannel-To": message.address,
        "X-Kannel-Coding": "0" if is_gsm(message.text) else "2",
    }
    parts = segments(message.text)
    for index, part in enumerate(parts, 1):
        if len(parts) > 1:
            headers["X-Kannel-UDH"] = f"050003{message.key[:2]}{len(parts):02x}{index:02x}"
        reply = web.post(url, part, headers)
        if reply.text.startswith(KANNEL_REFUSALS):
            raise Refused(f"HTTP {reply.status} {reply.text}")
        if reply.status != 202:
            raise unexpected(reply)
    if reply.text.startswith(KANNEL_HELD):
        raise Held("Kannel has queued it, because no SMS center is connected")


PROTOCOLS = {
    "generic": send_generic,
    "twilio": send_twilio,
    "vonage": send_vonage,
    "kannel": send_kannel,
}
KINDS = tuple(PROTOCOLS)


def without_secrets(text: str, login: str) -> str:
    """Remove credentials from a reply, which may quote our request."""
    encoded = web.basic_login(login.encode())["Authorization"].removeprefix("Basic ")
    for secret in filter(None, [encoded, *reversed(login.split(":", 1))]):
        text = text.replace(secret, "...")
    return text


@dataclasses.dataclass
class Gateway:
    """The members are the options --sms-gateway, --sms-url, --sms-from and --sms-token-file."""

    kind: str
    url: str | None
    sender: str | None
    token_file: str | None

    def problem(self) -> str | None:
        """What is wrong with the options, if anything. The program then does not start."""
        if self.kind == "generic":
            if self.sender:
                return "--sms-from needs --sms-gateway twilio, vonage or kannel"
            return None if self.url else "--sms-allow needs --sms-url or --sms-gateway"
        if self.kind == "kannel" and not self.url:
            return "Kannel needs --sms-url, such as http://127.0.0.1:13013/cgi-bin/sendsms"
        if not (self.sender and self.token_file):
            return f"--sms-gateway {self.kind} needs --sms-from and --sms-token-file"
        if not SENDER.fullmatch(self.sender):
            return (
                "--sms-from: expected a number such as +12015550100, or a name of at most "
                f"11 ASCII characters, found {self.sender}"
            )
        try:
            self.url_for(self.read_login())
        except ChannelDown as error:
            return str(error)
        return None

    def read_login(self) -> str:
        """Return USER:PASSWORD, or the generic gateway's token. Raise ChannelDown if the file
        is unusable."""
        try:
            login = read_secret(self.token_file) if self.token_file else ""
        except OSError as error:
            raise ChannelDown(str(error)) from None
        if self.kind != "generic" and not LOGIN.fullmatch(login):
            raise ChannelDown(f"{self.token_file}: expected USER:PASSWORD in ASCII on line 1")
        return login

    def url_for(self, login: str) -> str:
        """Where messages are posted. Raise ChannelDown if the login does not tell."""
        if self.url or self.kind == "vonage":
            return self.url or VONAGE_URL
        account = login.partition(":")[0]
        if not TWILIO_ACCOUNT.fullmatch(account):
            raise ChannelDown(
                f"{self.token_file}: expected an account SID (AC...) before the colon; "
                f"for an API key, give --sms-url {TWILIO_URL.format('ACCOUNT_SID')}"
            )
        return TWILIO_URL.format(account)

    def send(self, address: str, content: Content) -> None:
        """Hand a notice to the gateway, or raise a Failure whose text has no credentials."""
        login = self.read_login()
        message = Message(
            self.sender or "", address, content["text"], fingerprint(address, content)
        )
        try:
            PROTOCOLS[self.kind](self.url_for(login), login, message)
        except Failure as failure:
            raise type(failure)(without_secrets(str(failure), login), failure.wait_s) from None
