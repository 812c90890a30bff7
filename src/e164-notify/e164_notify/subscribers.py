"""Turns events into notices to subscribers.

A contact is an address at which a subscriber is warned, above all of a port order: another
carrier's request to take over the number. The registry validates contacts, and names the
channel of each."""

import collections
import dataclasses
import functools
import textwrap
from collections.abc import Iterator

from .events import ORDER_ENDS, ORDER_WARNINGS, CarrierOf, Event, is_due, type_of
from .notice import Channel, Content, Notice
from .texts import Texts

NUMBERS_SHOWN = {"mail": 1000, "sms": 3}  # how many numbers a notice lists besides its first
# An event lists contacts in up to three JSON members. For each member, this maps
# the kinds of notice that its contacts get to their sections in the file of texts.
# A contact that appears in several members gets the text for the first one here.
AUDIENCES = {
    "contacts": {
        kind: kind
        for kind in (
            *ORDER_WARNINGS,
            "port-postponed",
            *ORDER_ENDS,
            "ported",
            "port-code-issued",
            "pin-set",
            "pin-wrong",
            "contact",
            "released",
            "aging",
            "locked",
            "unlocked",
            "frozen",
            "unfrozen",
        )
    },
    "previous_contacts": {  # recently removed contacts, which may belong to other people
        **dict.fromkeys(ORDER_WARNINGS, "former-ordered"),
        "ported": "former-ported",
    },
    "extension_contacts": dict.fromkeys(ORDER_WARNINGS, "extension-ordered"),
}

Mention = tuple[Event, str]  # an event, and the key of AUDIENCES under which it lists a contact


def kind_of(event: Event) -> str | None:
    """The kind of notice, or None if no subscriber needs to hear of the event."""
    kind = type_of(event)
    if kind == "changed" and "contact" in event.get("what", []):
        kind = "contact"
    if kind == "released" and "from" not in event:
        return None  # the number was released earlier, and now only its aging has ended
    if kind == "released" and "aging_until" in event:
        kind = "aging"
    if kind == "port-confirmed" and is_due(event) and "activation" not in event:
        return None  # it is too late to cancel, because the same commit ports the number
    if event.get("reason") == "superseded" and event["by"] == event["to"]:
        return None  # the carrier has replaced its own order
    if event.get("from") == "OTHER" or (event.get("to") == "OTHER" and kind != "ported"):
        return None  # the port is arranged outside the registry
    is_number = not event.get("number", "*").endswith("*")
    return kind if kind in AUDIENCES["contacts"] and is_number else None


@dataclasses.dataclass
class Subscribers:
    texts: Texts
    console: str | None  # the public URL of the console

    def notices(self, events: list[Event], carrier_of: CarrierOf) -> Iterator[Notice]:
        """If a step of a port order, such as its confirmation, affects several numbers of a
        contact, one notice covers them all."""
        steps: dict[tuple[object, str, Channel, str], list[Mention]] = collections.defaultdict(list)
        for event in events:
            kind, step = kind_of(event) or "", (event["slot"], event.get("port", event["id"]))
            for member, kinds in AUDIENCES.items():
                for contact in event.get(member, []) if kind in kinds else []:
                    # Send no SMS about a wrong PIN from an unauthenticated client, because
                    # anybody can cause that event for any number, and SMS cost money.
                    if (contact["type"], kind, event["by"]) != ("sms", "pin-wrong", "anonymous"):
                        key = step, kind, contact["type"], contact["address"]
                        steps[key].append((event, member))
        for (_, kind, channel, address), mentions in steps.items():
            content = self.content(kind, channel, address, mentions, carrier_of)
            yield Notice(channel, address, content, [event for event, _ in mentions])

    def content(
        self,
        kind: str,
        channel: Channel,
        address: str,
        mentions: list[Mention],
        carrier_of: CarrierOf,
    ) -> Content:
        (event, member), *others = sorted(mentions, key=lambda pair: list(AUDIENCES).index(pair[1]))
        texts, section = self.texts, AUDIENCES[member][kind]
        shown = event if member == "contacts" else {key: event[key] for key in ("number", "time")}
        values = texts.values(shown, carrier_of)
        call = values["call"]
        values["cancel"] = self.how_to_cancel(address, [pair[0] for pair in mentions], call)
        subject = texts.entries[section, "subject"].format_map(values)
        text = texts.entries[section, "text"].format_map(values)
        if event.get("ordered"):  # a contact that is added during an open order missed its warning
            text += " " + texts.phrase("open-order", call=call)
        if others:
            numbers = [other["number"] for other, _ in others[: NUMBERS_SHOWN[channel]]]
            rest = len(others) - len(numbers)
            subject += " " + texts.phrase("more-subject", count=len(others))
            text += " " + texts.phrase(
                "more-unlisted" if rest else "more", numbers=", ".join(numbers), count=rest
            )
        if channel == "sms":
            return {"event": event["id"], "text": text}
        return {
            "event": event["id"],
            "subject": subject,
            "text": textwrap.fill(text, 72, break_long_words=False, break_on_hyphens=False),
        }

    def how_to_cancel(self, address: str, events: list[Event], call: str) -> str:
        phrase = functools.partial(self.texts.phrase, call=call)
        if events[0].get("proof") == "authority":  # no PIN or link can cancel the authority's order
            return phrase("by-authority")
        if not self.console:
            return phrase("cancel")
        for event in reversed(events):
            if token := event.get("cancel_tokens", {}).get(address):
                return phrase("cancel-by-link", link=f"{self.console.rstrip('/')}/#/cancel/{token}")
        return phrase("cancel-at-console", console=self.console)
