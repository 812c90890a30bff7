"""A notice, as the feeds make it and the channels send it."""

import hashlib
import json
from collections.abc import Sequence
from typing import Literal, NamedTuple, NotRequired, TypedDict

from .events import Event

Channel = Literal["mail", "sms", "webhook"]
CHANNELS: tuple[Channel, ...] = ("mail", "sms", "webhook")


class Content(TypedDict):
    """What a notice says. The state file has it as JSON."""

    event: str  # the id of its first event
    subject: NotRequired[str]  # only in mail
    text: str


class Notice(NamedTuple):
    channel: Channel
    address: str
    content: Content
    about: Sequence[Event] = ()  # in a notice to a subscriber, the event of each number


def fingerprint(address: str, content: Content) -> str:
    """An id for a notice. It is the same in every attempt to send the notice, so
    that the receiver can drop duplicates."""
    return hashlib.sha256(json.dumps([address, content]).encode()).hexdigest()[:32]
