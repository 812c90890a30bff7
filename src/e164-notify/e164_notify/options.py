"""The command line."""

import argparse
import base64
import os
import re
from typing import Any

from . import sms
from .web import is_url

HOST_PORT = re.compile(r"(?:\[([^][\s]+)\]|([^][:\s]+))(?::([0-9]{1,5}))?")


class Options(argparse.Namespace):
    socket: str
    server: str | None
    key: str | None
    cacert: str | None
    pin: bytes | None
    state: str
    since: int | None
    once: bool
    dry_run: bool
    console: str | None
    texts: str | None
    mail_from: str | None
    smtp: tuple[str, int]
    carrier: list[tuple[str, str]]  # pairs of an OCN and an address
    authority: list[str]
    sms_gateway: str
    sms_url: str | None
    sms_from: str | None
    sms_token_file: str | None
    sms_allow: list[str]
    sms_rate: float  # segments a second
    webhook: list[tuple[str, str]]  # pairs of a URL and the file with its secret
    metrics: tuple[str, int] | None

    @property
    def gateway(self) -> sms.Gateway:
        return sms.Gateway(self.sms_gateway, self.sms_url, self.sms_from, self.sms_token_file)

    def problem(self) -> str | None:
        """What is wrong with the combination of options, if anything."""
        urls = [self.console, self.server, self.sms_url, *(url for url, _ in self.webhook)]
        if not all(map(is_url, filter(None, urls))):
            return (
                "--console, --server, --sms-url and --webhook need an http or https URL; "
                "percent-encode a password in it"
            )
        if not self.sms_allow and (self.sms_url or self.sms_gateway != sms.KINDS[0]):
            return "SMS cost money, so name the prefixes that may get them with --sms-allow"
        if self.sms_allow and (problem := self.gateway.problem()):
            return problem
        if not (self.mail_from or self.sms_allow or self.webhook):
            return "nothing to do: give --mail-from, --sms-url, --sms-gateway or --webhook"
        if (self.carrier or self.authority) and not self.mail_from:
            return "--carrier and --authority need --mail-from"
        if bool(self.server) != bool(self.key):
            return "--server and --key go together"
        if self.server and not (self.webhook or self.carrier or self.authority):
            return "--server cannot notify subscribers: give --webhook, --carrier or --authority"
        if (self.cacert or self.pin) and not (self.server or "").lower().startswith("https:"):
            return "--cacert and --pin-sha256 need --server with an https URL"
        return None


def carrier_option(text: str) -> tuple[str, str]:
    ocn, _, address = text.partition("=")
    if not ocn or "@" not in address:
        raise argparse.ArgumentTypeError(f"expected OCN=ADDRESS, found {text}")
    return ocn, address


def host_option(text: str, default_port: int = -1) -> tuple[str, int]:
    found = HOST_PORT.fullmatch(text)
    if not found or not 0 <= (port := int(found[3] or default_port)) <= 65535:
        raise argparse.ArgumentTypeError(
            f"expected HOST:PORT, such as localhost:25 or [::1]:25, found {text}"
        )
    return found[1] or found[2], port


def pin_option(text: str) -> bytes:
    if not re.fullmatch("[A-Za-z0-9+/]{43}=", text):
        raise argparse.ArgumentTypeError(
            f"expected the TLS pin in 'e164ctl status --verbose', found {text}"
        )
    return base64.b64decode(text)


def prefix_option(text: str) -> str:
    if not re.fullmatch(r"\+[0-9]*", text):
        raise argparse.ArgumentTypeError(f"expected + and digits, such as +49, found {text}")
    return text


def rate_option(text: str) -> float:
    if not re.fullmatch(r"[0-9]{1,6}(\.[0-9]{1,3})?", text) or float(text) == 0:
        raise argparse.ArgumentTypeError(
            f"expected segments a second above 0, such as 10 or 0.5, found {text}"
        )
    return float(text)


class StoreOnce(argparse.Action):
    """Refuses a repeated option, of which argparse would keep only the last."""

    def __call__(
        self,
        parser: argparse.ArgumentParser,
        namespace: argparse.Namespace,
        values: Any,
        option_string: str | None = None,
    ) -> None:
        if getattr(namespace, self.dest) not in (self.default, values):
            parser.error(f"{option_string} is given twice, but takes only one value")
        setattr(namespace, self.dest, values)


def read_options() -> Options:
    parser = argparse.ArgumentParser(
        description="Follow the events of a number registry, and notify subscribers, carriers "
        "and programs by e-mail, SMS and webhook. See e164-notify(8).",
        allow_abbrev=False,
    )
    parser.register("action", None, StoreOnce)
    add = parser.add_argument
    many: dict[str, Any] = {"action": "append", "default": []}
    add(
        "--socket",
        default="/run/e164d/control.sock",
        metavar="PATH",
        help="the registrar's listen.control (default: %(default)s)",
    )
    add("--server", metavar="URL", help="follow this registrar, instead of the one at --socket")
    add("--key", metavar="FILE", help="the key for --server")
    add("--cacert", metavar="FILE", help="trust this certificate for --server, not the system's")
    add(
        "--pin-sha256",
        dest="pin",
        type=pin_option,
        metavar="HASH",
        help="accept only a --server with this public key",
    )
    add(
        "--state",
        default=os.environ.get("STATE_DIRECTORY", "."),
        metavar="DIRECTORY",
        help="where the queues and the position are kept",
    )
    add(
        "--since",
        type=int,
        metavar="SLOT",
        help="at the first start, begin after this slot (default: now)",
    )
    add("--once", action="store_true", help="exit after the last event")
    add("--dry-run", action="store_true", help="print the notices; send and store nothing")
    add("--console", metavar="URL", help="where subscribers sign in to cancel a port order")
    add(
        "--texts",
        metavar="FILE",
        help="what subscribers are told (default: the English texts)",
    )
    add("--mail-from", metavar="ADDRESS", help="send mail, from this address")
    add(
        "--smtp",
        type=lambda text: host_option(text, 25),
        default="localhost",
        metavar="HOST[:PORT]",
        help="the mail relay (default: %(default)s)",
    )
    add(
        "--carrier",
        type=carrier_option,
        metavar="OCN=ADDRESS",
        **many,
        help="mail a carrier its events",
    )
    add("--authority", metavar="ADDRESS", **many, help="mail this address when a pool runs low")
    add(
        "--sms-gateway",
        choices=sms.KINDS,
        default=sms.KINDS[0],
        help="the kind of SMS gateway (default: %(default)s)",
    )
    add("--sms-url", metavar="URL", help="send SMS through the gateway at this URL")
    add("--sms-from", metavar="SENDER", help="the number or name that SMS come from")
    add("--sms-token-file", metavar="FILE", help="the file with the SMS gateway's credentials")
    add(
        "--sms-allow",
        type=prefix_option,
        metavar="+PREFIX",
        **many,
        help="send SMS only to numbers with this prefix",
    )
    add(
        "--sms-rate",
        type=rate_option,
        default=1,
        metavar="SEGMENTS",
        help="how many SMS segments a second the sender may send (default: %(default)s)",
    )
    add(
        "--webhook",
        nargs=2,
        metavar=("URL", "SECRET_FILE"),
        **many,
        help="post each event to this URL, signed",
    )
    add(
        "--metrics",
        type=host_option,
        metavar="HOST:PORT",
        help="serve metrics for Prometheus here",
    )
    options = parser.parse_args(namespace=Options())
    if problem := options.problem():
        parser.error(problem)
    return options
