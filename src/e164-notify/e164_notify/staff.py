"""Turns events into webhooks, and into mail to staff: the carriers and the numbering authority.
These mails are always in English."""

import dataclasses
import json
from collections.abc import Iterator

from .events import CarrierOf, Event, type_of
from .notice import Content, Notice
from .texts import Texts

TITLES = {
    "allocated": "{number} was allocated to {new_carrier}",
    "assigned": "{number} was assigned by {new_carrier}",
    "reinstated": "{number} was reinstated for {new_carrier}",
    "ported": "{number} was ported from {carrier} to {new_carrier}",
    "transferred": "{number} was transferred from {carrier} to {new_carrier}",
    "relabeled": "{number} was relabeled from {carrier} to {new_carrier}",
    "port-pending": "{new_carrier} has ordered {number}; {carrier} may approve "
    "or reject the port",
    **{
        kind: "The port of {number} from {carrier} to {new_carrier} " + step
        for kind, step in {
            "port-confirmed": "is confirmed",
            "port-postponed": "was postponed",
            "port-refused": "was refused",
            "port-rejected": "was rejected",
            "port-canceled": "was canceled",
            "port-expired": "has expired",
            "port-failed": "has failed",
        }.items()
    },
    "released": "{number} was released",
    "changed": "{number} was changed: {what}",
    "pin-set": "{number} has a new PIN",
    "port-code-issued": "A port code was created for {number}",
    "locked": "{number} was locked ({lock})",
    "unlocked": "{number} was unlocked ({lock})",
    "frozen": "{number} was frozen",
    "unfrozen": "{number} was unfrozen",
    "pin-wrong": "Somebody tried {wrong_pins} for {number}",
    "key-created": "The key {name} has a new secret",
    "key-revoked": "The key {name} was revoked",
    "key-resealed": "The key {name} was encrypted again, and works as before",
    "carrier-changed": "Your carrier's record was changed: {what}",
    "pool-low": "The pool {pool} has only {available} numbers left",
}


@dataclasses.dataclass
class Staff:
    webhooks: list[str]  # their URLs, without credentials
    carriers: list[tuple[str, str]]  # pairs of an OCN and an address
    authority: list[str]  # addresses
    texts: Texts = dataclasses.field(default_factory=Texts)

    def notices(self, events: list[Event], carrier_of: CarrierOf) -> Iterator[Notice]:
        """A recipient gets one mail for all the events, so that an import does not cause
        thousands."""
        for event in events:
            # Leave out the tokens that cancel an order: only its own contact may see each.
            yield from self.hooks({key: event[key] for key in event if key != "cancel_tokens"})
        for ocn, address in self.carriers:
            if own := [one for one in events if ocn in map(one.get, ("from", "to", "carrier"))]:
                yield Notice("mail", address, self.mail(own, ocn, carrier_of))
        if low := [event for event in events if event["type"] == "pool-low"]:
            for address in self.authority:
                yield Notice("mail", address, self.mail(low, None, carrier_of))

    def notices_of_loss(self, slot: int, cursor: str) -> Iterator[Notice]:
        """Tell everybody that the events after `slot` are void."""
        yield from self.hooks({"id": cursor, "type": "history-lost", "lost_after": slot})
        content: Content = {
            "event": cursor,
            "subject": "The registry has lost recent changes",
            "text": "The registry was restored or recovered, and has lost the changes\n"
            f"after slot {slot}. Check your recent changes and port orders,\n"
            "and repeat those that are missing.\n",
        }
        for address in {*self.authority, *(address for _, address in self.carriers)}:
            yield Notice("mail", address, content)

    def hooks(self, event: Event) -> Iterator[Notice]:
        for url in self.webhooks:
            yield Notice("webhook", url, {"event": event["id"], "text": json.dumps(event)})

    def mail(self, events: list[Event], ocn: str | None, carrier_of: CarrierOf) -> Content:
        """A mail to a carrier, or to the authority if `ocn` is None. It names no subscriber,
        and no key of another carrier."""
        titles, paragraphs = [], []
        for event in events:
            values = self.texts.values(event, carrier_of)
            titles.append(TITLES.get(type_of(event), "{type}").format_map(values))
            details = [f"{values['time']}, slot {event['slot']}", f"by {event['by']}"]
            if "key" in event and ocn in (None, event["by"]):
                details.append(f"key {event['key']}")
            details += [
                f"{member}: {event[member]}"
                for member in ("proof", "reason", "due", "activation", "port")
                if member in event
            ]
            paragraphs.append(f"{titles[-1]}.\n  {', '.join(details)}")
        more = f" (and {len(events) - 1} more)" if len(events) > 1 else ""
        return {
            "event": events[0]["id"],
            "subject": titles[0] + more,
            "text": "\n\n".join(paragraphs),
        }
