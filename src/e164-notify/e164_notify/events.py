"""What the notifier needs to know of the registry's events (doc/reference/events.md)."""

from collections.abc import Callable
from typing import Any

Event = dict[str, Any]  # the schema Event of doc/openapi.yaml
CarrierOf = Callable[[str], dict[str, Any]]  # returns the record of the carrier with an OCN

ORDER_WARNINGS = ("port-pending", "port-confirmed")
ORDER_ENDS = ("port-rejected", "port-canceled", "port-expired", "port-failed")


def is_due(event: Event) -> bool:
    return bool(event.get("due", "")[:19] <= event["time"][:19])


def holder_of(event: Event) -> str | None:
    holder: str | None = event.get("from", event.get("carrier"))
    return holder


def type_of(event: Event) -> str:
    """The type under which an event is reported. The undo of a port can have the
    type "released", but the number stays in service, so it is reported as "ported"."""
    return "ported" if event.get("proof") == "undo" else str(event["type"])


def is_about_port(event: Event) -> bool:
    return type_of(event).startswith("port") and event["type"] != "port-code-issued"
