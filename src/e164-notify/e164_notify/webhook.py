"""Posts events to webhooks, with a signature."""

import hmac
import time

from . import web
from .failures import Deferred, Failure
from .notice import Content
from .process import read_secret

TIMEOUT_S = 30


def send(url: str, secret_file: str, content: Content) -> None:
    """Each URL is a server of its own, and gets its events in order. So every failure defers
    that URL, and none pauses the channel or lets a later event overtake."""
    now, body = int(time.time()), content["text"]
    mac = hmac.digest(read_secret(secret_file).encode(), f"{now}.{body}".encode(), "sha256").hex()
    headers = {"E164-Signature": f"t={now},v1={mac}", "E164-Event": content["event"]}
    try:
        web.check(web.post(url, body, headers, TIMEOUT_S))
    except Failure as failure:
        raise Deferred(str(failure), failure.wait_s) from None
