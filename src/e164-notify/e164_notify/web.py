"""HTTP requests to SMS gateways and webhooks."""

import base64
import contextlib
import email.utils
import http.client
import time
import urllib.error
import urllib.parse
import urllib.request
from typing import Any, NamedTuple

from .failures import ChannelDown, Refused
from .version import VERSION

USER_AGENT = f"e164-notify/{VERSION}"
# If we hung up on a gateway that is only slow, the subscriber would get the notice twice.
TIMEOUT_S = 300
REPLY_MAX = 64 * 1024  # bytes that are read of a reply


class Reply(NamedTuple):
    status: int
    text: str
    retry_after: float | None  # seconds


class EveryStatus(urllib.request.HTTPErrorProcessor):
    """Returns each reply as it is. Following a redirect would drop the request's body, and
    send our credentials to the new URL."""

    def http_response(self, request: urllib.request.Request, response: Any) -> Any:
        return response

    https_response = http_response


OPENER = urllib.request.build_opener(EveryStatus)


def is_url(text: str) -> bool:
    """Whether text is an HTTP or HTTPS URL. An unescaped "/" in a password normally
    fails this test, because the text before it is then parsed as HOST:PORT."""
    try:
        url = urllib.parse.urlsplit(text)
        return url.scheme in ("http", "https") and bool(url.hostname) and url.port != 0
    except ValueError:
        return False


def without_login(url: str) -> str:
    parts = urllib.parse.urlsplit(url)
    return parts._replace(netloc=parts.netloc.rpartition("@")[2]).geturl()


def basic_login(login: bytes) -> dict[str, str]:
    """The header that presents USER:PASSWORD (RFC 7617)."""
    return {"Authorization": f"Basic {base64.b64encode(login).decode()}"}


def seconds_of(retry_after: str) -> float | None:
    """Read the header Retry-After, which has seconds or a date (RFC 9110, 10.2.3)."""
    try:
        if retry_after.isdecimal():
            return float(retry_after)
        return email.utils.parsedate_to_datetime(retry_after).timestamp() - time.time()
    except (ValueError, OverflowError):
        return None


def post(url: str, body: str, headers: dict[str, str], timeout_s: float = TIMEOUT_S) -> Reply:
    """Post a body, which is JSON unless the headers say otherwise, and return the reply whatever
    its status. USER:PASSWORD@ in the URL becomes basic authentication. Raise ChannelDown if the
    request cannot be sent."""
    parts = urllib.parse.urlsplit(url)
    if parts.username is not None:
        login = urllib.parse.unquote_to_bytes(f"{parts.username}:{parts.password or ''}")
        headers = {**basic_login(login), **headers}
    headers = {"User-Agent": USER_AGENT, "Content-Type": "application/json", **headers}
    question = urllib.request.Request(without_login(url), body.encode(), headers)
    try:
        answer = OPENER.open(question, timeout=timeout_s)
    except urllib.error.URLError as error:
        raise ChannelDown(str(error.reason)) from None
    except (ValueError, http.client.InvalidURL):  # its text would quote the credentials
        raise ChannelDown("the URL or the token has a character that HTTP forbids") from None
    text = ""
    with answer, contextlib.suppress(OSError, http.client.HTTPException):  # the status stands
        text = answer.read(REPLY_MAX).decode(errors="replace")
    return Reply(answer.status, text, seconds_of(answer.headers.get("Retry-After", "").strip()))


def check(reply: Reply) -> None:
    """Raise the failure that a reply's status stands for, unless it is 2xx."""
    text = f"HTTP {reply.status} {reply.text}"
    # These four are about our credentials or our speed, and not about the notice.
    if 400 <= reply.status < 500 and reply.status not in (401, 407, 408, 429):
        raise Refused(text)
    if not 200 <= reply.status < 300:
        raise ChannelDown(text, reply.retry_after)
