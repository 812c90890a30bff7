"""The ways in which a relay or gateway turns a notice down. After any other exception,
nobody knows whether the notice has arrived."""

import re

SHOWN_MAX = 200  # characters of a reply in the log
PERSONAL = re.compile(r"\S+(@|%40|://|%3A%2F%2F)\S+|[0-9]([ ()-]?[0-9]){6,}", re.IGNORECASE)


class Failure(Exception):
    """`wait_s` is how long the other side has asked us to wait, if it has."""

    def __init__(self, text: str, wait_s: float | None = None) -> None:
        super().__init__(text)
        self.wait_s = wait_s


class Refused(Failure):
    """This notice or its recipient is refused. The next notice may pass."""


class Deferred(Failure):
    """This recipient cannot take a notice now, but others can."""


class ChannelDown(Failure):
    """The channel takes no notice now, for example because of a rate limit, an outage or
    a wrong password."""


class Held(Exception):
    """The gateway has accepted the notice, but says that it cannot pass it on yet. The notice
    must not be sent again."""


def describe(error: Exception, address: str) -> str:
    """The start of an error's text, as one line for the log. A reply may quote the
    recipient or the link that cancels an order, so addresses, telephone numbers and URLs
    are left out."""
    text = str(error) if isinstance(error, Failure) else repr(error)
    words = text[: 10 * SHOWN_MAX].replace(address, "...").split()
    return "".join(filter(str.isprintable, PERSONAL.sub("...", " ".join(words))))[:SHOWN_MAX]
