"""Sends SMS through a gateway."""

import dataclasses
import json

from . import web
from .notice import Content, fingerprint
from .process import read_secret

KINDS = ("generic",)


@dataclasses.dataclass
class Gateway:
    """The members are the options --sms-gateway, --sms-url, --sms-from and --sms-token-file."""

    kind: str
    url: str | None
    sender: str | None
    token_file: str | None

    def problem(self) -> str | None:
        """What is wrong with the options, if anything. The program then does not start."""
        return None if self.url else "--sms-allow needs --sms-url"

    def send(self, address: str, content: Content) -> None:
        headers = {"Idempotency-Key": fingerprint(address, content)}
        if self.token_file:
            headers["Authorization"] = f"Bearer {read_secret(self.token_file)}"
        body = json.dumps({"to": address, "text": content["text"]})
        web.check(web.post(self.url or "", body, headers))
