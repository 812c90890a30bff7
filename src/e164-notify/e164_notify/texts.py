"""The wording of subscribers' notices: the files of texts, and their placeholders."""

import collections
import configparser
import datetime
import pathlib
import re
from typing import Any

from .events import CarrierOf, Event, holder_of, is_due
from .process import fail, read_text

ENGLISH = pathlib.Path(__file__).resolve().parent.with_name("notices-en.ini")
PLACEHOLDER = re.compile(r"\{(\w+)\}")
ESSENTIAL = {"cancel", "link"}  # placeholders that a customized text must keep
PHONE = re.compile(r"\+?[0-9 ()-]{3,24}")


def read_texts(path: str) -> dict[tuple[str, str], str]:
    """The entries of a file of texts, by section and key."""
    # No section can have an empty name, so none supplies defaults.
    parser = configparser.ConfigParser(interpolation=None, default_section="")
    try:
        parser.read_string(read_text(path), path)
    except configparser.Error as error:
        fail(f"{path}: expected an INI file: {error}")
    return {
        (section, key): text.replace("\n", " ").strip()
        for section in parser.sections()
        for key, text in parser[section].items()
    }


class Texts:
    """The English texts, overridden by those in the file at `path`. A mistake in
    that file stops the program at startup, not later when a warning must be sent."""

    def __init__(self, path: str | None = None) -> None:
        self.entries = read_texts(str(ENGLISH))
        overrides = read_texts(path) if path else {}
        for (section, key), text in overrides.items():
            if problem := self.problem(section, key, text):
                fail(f"{path}: [{section}] {key}: {problem}; compare it with {ENGLISH}")
        self.entries.update(overrides)

    def problem(self, section: str, key: str, text: str) -> str | None:
        def placeholders(*keys: str) -> set[str]:
            return {
                name for entry in keys for name in PLACEHOLDER.findall(self.entries[section, entry])
            }

        if (section, key) not in self.entries:
            return "unknown entry"
        used = set(PLACEHOLDER.findall(text))
        known = placeholders(key) if section == "phrases" else placeholders("subject", "text")
        if not text or len(text.splitlines()) > 1:
            return "expected one paragraph"
        if re.search("[{}]", PLACEHOLDER.sub("", text)):
            return "a brace outside a placeholder"
        if unknown := used - known:
            return f"unknown placeholder {{{min(unknown)}}}"
        if missing := placeholders(key) & ESSENTIAL - used:
            return f"{{{min(missing)}}} is missing"
        if key == "months" and text.count(",") != 11:
            return "expected 12 names, separated by commas"
        return None

    def phrase(self, key: str, **values: object) -> str:
        return self.entries["phrases", key].format_map(values)

    def time(self, text: str) -> str:
        when = datetime.datetime.fromisoformat(text[:19])
        month = self.phrase("months").split(",")[when.month - 1].strip()
        return self.phrase("time", day=when.day, month=month, year=when.year, clock=f"{when:%H:%M}")

    def values(self, event: Event, carrier_of: CarrierOf) -> dict[str, Any]:
        """The values of the placeholders for an event. A carrier cannot put text of its own
        into a notice: the authority sets its name, and its contact is shown only if it is a
        telephone number."""

        def name(ocn: str | None) -> str:
            if not ocn:
                return self.phrase("carrier-hidden")
            if ocn == "OTHER":
                return self.phrase("carrier-other")
            given = " ".join(carrier_of(ocn).get("name", "").split())
            has_name = given not in ("", ocn)
            return self.phrase("carrier" if has_name else "carrier-unnamed", name=given, ocn=ocn)

        holder, attempts = holder_of(event), event.get("attempts")
        contacts = carrier_of(holder).get("contact", []) if holder else []
        phone = next(filter(PHONE.fullmatch, contacts), None)
        due = self.phrase("due-soon")
        if not is_due(event):
            due = self.phrase(
                "due-or-later" if "activation" in event else "due", time=self.time(event["due"])
            )
        # A placeholder that the event lacks becomes empty. A KeyError would stop all notices.
        return collections.defaultdict(
            str,
            {
                **event,
                "time": self.time(event["time"]),
                "due": due,
                "condition": self.phrase(
                    "by-silence" if event.get("consent_period") else "by-approval"
                ),
                "carrier": name(holder),
                "new_carrier": name(event.get("to")),
                "call": self.phrase(
                    "call-number" if phone else "call", carrier=name(holder), phone=phone
                ),
                "what": ", ".join(event.get("what", [])),
                "wrong_pins": self.phrase(
                    "wrong-pin" if attempts == 1 else "wrong-pins", count=attempts
                ),
            },
        )
