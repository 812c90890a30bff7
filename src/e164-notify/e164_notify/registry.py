"""Reads events and carriers from a registrar's API."""

import contextlib
import http.client
import json
import re
import socket
import time
import urllib.parse
from typing import Any

from .options import Options
from .process import fail, log, read_text
from .trust import Trust
from .web import USER_AGENT, basic_login

TIMEOUT_S = 90
ANSWER_MAX = 256 * 1024 * 1024  # bytes, as in e164ctl
ONCE_PATIENCE_S = 30  # for so long, --once waits for a registrar that is down
# The forms of a key file: that of BIND, and ALGORITHM:NAME:SECRET of Knot DNS.
KNOT_KEY = re.compile(r"^\s*hmac-\w+:([^:\s]+?)\.?:([\w+/=]+)\s*$", re.M | re.I)
BIND_KEY = re.compile(r'key\s+"?([^"\s]+?)\.?"?\s*\{.*?secret\s+"([^"]+)"', re.S)


class HistoryLost(Exception):
    """The cursor points into history that the registry has lost, for example by restoring a
    backup. The events after `slot` are void, and the history continues at `cursor`."""

    def __init__(self, slot: int, cursor: str) -> None:
        self.slot, self.cursor = slot, cursor


class Registry:
    def __init__(self, options: Options) -> None:
        self.options = options
        self.url = urllib.parse.urlsplit(options.server or "http://localhost")
        self.trust = Trust(options.cacert, options.pin) if self.url.scheme == "https" else None
        self.headers = {"User-Agent": USER_AGENT}
        if options.key:
            text = read_text(options.key)
            if not (found := BIND_KEY.search(text) or KNOT_KEY.search(text)):
                fail(f"{options.key}: expected a key file")
            self.headers |= basic_login(":".join(found.groups()).encode())

    def ask(self, target: str) -> tuple[http.client.HTTPResponse, dict[str, Any]]:
        connection = http.client.HTTPConnection(self.url.netloc, timeout=TIMEOUT_S)
        if self.trust:
            connection = self.trust.connect(self.url.netloc, TIMEOUT_S)
        with contextlib.closing(connection):
            if not self.options.server:
                connection.sock = socket.socket(socket.AF_UNIX)
                connection.sock.settimeout(TIMEOUT_S)
                connection.sock.connect(self.options.socket)
            connection.request("GET", self.url.path.rstrip("/") + target, headers=self.headers)
            answer = connection.getresponse()
            body = answer.read(ANSWER_MAX + 1)
            if len(body) > ANSWER_MAX:
                raise ValueError(f"its answer is longer than {ANSWER_MAX >> 20} MiB")
            return answer, json.loads(body)

    def get(self, path: str, **query: object) -> tuple[dict[str, Any], int]:
        """GET a path, and return the answer's JSON body and its header E164-Slot.
        Retry while the registrar is down or busy. For an unknown carrier, the body
        is {}."""
        target = f"{path}?{urllib.parse.urlencode(query)}".rstrip("?")
        reported, give_up_at = None, time.monotonic() + ONCE_PATIENCE_S
        while True:
            try:
                answer, body = self.ask(target)
                slot = int(answer.getheader("E164-Slot", "0"))
                if answer.status == 200:
                    return body, slot
                if answer.status == 404 and path.startswith("/v1/carriers/"):
                    return {}, slot
                if body.get("code") == "history-lost":
                    raise HistoryLost(body["lost_after"], body["next"])
                problem = body.get("detail", answer.status)
                if answer.status < 500 and answer.status != 429:
                    fail(f"{path}: {problem}")
            except (OSError, ValueError, http.client.HTTPException) as error:
                problem = error
            problem = f"{self.options.server or self.options.socket}: {problem}"
            if self.options.once and time.monotonic() >= give_up_at:
                fail(f"{problem}; run it again when the registrar answers")
            if problem != reported:
                reported = problem
                log(f"{problem}; will retry")
            time.sleep(1)

    def carrier(self, ocn: str) -> dict[str, Any]:
        return self.get(f"/v1/carriers/{ocn}")[0]
