"""Recognizes the differences between the interfaces that the manual lists, for test_same_rules.py.

Each function stands for the row whose title it has. Keep them narrow: whatever a function accepts,
the test no longer sees."""

import collections
import pathlib
import re

from fixtures import fixture
from updates.random_requests import AUTHORITY

PAGE, HEADING = "doc/concepts/security.md", "### The same rules in every interface"
UPDATE, API, IMPORT = "UPDATE", "API", "import"
ACCEPTED = "accepted"
EDITS = "set", "whois", "pin", "lock", "freeze", "suspend", "reserve"

# `update` and `other` are the codes that UPDATE and `interface` have answered. If the codes differ,
# `lines` has what the request has removed (-) and added (+) where it was accepted. If they are
# equal, it has what only the registry of UPDATE (-) or only the other one (+) now contains.
Difference = collections.namedtuple("Difference", "request interface update other lines")
ROWS = {}


def row(title):
    return lambda function: ROWS.setdefault(title, function)


def listed_titles():
    """The titles of the rows in the manual."""
    text = pathlib.Path(fixture.Options.top, PAGE).read_text()
    section = text.split(HEADING + "\n")[1].split("\n#")[0]
    rows = re.findall(r"^\|(.*?)\|", section, re.M)[2:]
    return [title.strip() for title in rows]


def explain(difference):
    """The title of the row that covers a difference, or None."""
    return next((title for title, covers in ROWS.items() if covers(*difference)), None)


@row("No effect")
def no_effect(request, interface, update, other, lines):
    # The registry's contents show that a number has a PIN or port code, but not which.
    sets_secret = request.kind == "code" or request.values.get("pin")
    accepts = update == ACCEPTED or (interface, other) == (IMPORT, ACCEPTED)
    return accepts and not lines and not sets_secret


@row("Error codes")
def error_codes(request, interface, update, other, lines):
    kind, codes = request.kind, (update, other)
    if ACCEPTED in codes:
        return False
    if kind == "whois" and request.is_block and other in ("invalid-value", "format"):
        return True
    if kind in ("transfer", "reassign") and codes == ("records-missing", "not-holder"):
        return True
    if interface == IMPORT:
        return kind == "entry" and codes == ("not-authorized", "unknown-ocn")
    return (
        (kind == "add carrier" and codes == ("name-in-use", "in-use"))
        or (kind == "default" and codes == ("not-authorized", "unknown-ocn"))
        or (request.holder == request.by and codes == ("pin-wrong", "in-use"))
        or (other == "not-authorized" and not request.has_right_to_call)
    )


@row("Raw records")
def raw_records(request, interface, update, other, lines):
    kind = request.kind
    if request.by != AUTHORITY or (request.is_forced and kind != "entry"):
        return False
    if kind in EDITS and not request.is_block and not request.holder:
        return other in ("not-allocated", "aging", "reserved")
    if kind == "entry":
        return other == "unknown-ocn"
    return interface == API and (
        (kind == "allocate" and request.status == other == "reserved")
        or (kind in ("default", "freeze carrier") and other == "unknown-ocn")
        or (kind == "add carrier" and other == "in-use" and request.values["name"] != request.name)
    )


@row("Allocation")
def allocation(request, interface, update, other, lines):
    if (interface, request.kind) != (API, "allocate"):
        return False
    if request.is_block and request.holder == request.ocn:
        return other == "name-in-use" or (other == "overlap" and not request.values)
    return "extension_of" in request.before and other == "name-in-use"


@row("Retired hosts")
def retired_hosts(request, interface, update, other, lines):
    return (interface, request.kind, update, other) == (API, "reinstate", ACCEPTED, "reroutes")


@row("Removing a carrier")
def removing_carrier(request, interface, update, other, lines):
    if request.kind != "remove carrier":
        return False
    if request.by == request.name:
        return update == ACCEPTED and all(" default_" in line for line in lines)
    return other == ACCEPTED and (update == "in-use" or (update == ACCEPTED and request.is_forced))


@row("Rows")
def rows(request, interface, update, other, lines):
    kind, is_free = request.kind, request.status != "assigned"
    if interface != IMPORT:
        return False
    if request.values.keys() == {"my-account"} and is_free and other == "not-allocated":
        return True
    if kind in EDITS and request.by != AUTHORITY:  # the row implies the carrier's OCN
        only_removes = not request.is_block and not any(request.values.values())
        if request.holder != request.by and ACCEPTED not in (update, other):
            return True
        return is_free and (update == "not-allocated" or only_removes)
    if kind == "allocate":
        return update == "name-in-use"
    if kind == "release":
        return update == other == ACCEPTED and is_free
    if kind in ("transfer", "reassign") and update == "records-missing":
        last_holder = request.before.get("last_carrier", {}).get("ocn")
        return request.holder == request.ocn or last_holder == request.row["from"]
    return False


@row("New subscribers")
def new_subscribers(request, interface, update, other, lines):
    return (
        (interface, other) == (IMPORT, ACCEPTED)
        and request.options.get("subscriber") == "new"
        and request.before.get("assignee") in (None, request.values["assignee"])
    )


@row("Old files")
def old_files(request, interface, update, other, lines):
    return (
        (interface, request.by, other) == (IMPORT, AUTHORITY, "not-holder")
        and request.kind in ("allocate", "claim")
        and request.holder not in (None, request.ocn)
    )


@row("Reported facts")
def reported_facts(request, interface, update, other, lines):
    kind = request.kind
    if (interface, request.by) != (IMPORT, AUTHORITY):
        return False
    if request.ocn and kind != "entry":
        adds_carrier = any(line.startswith(f"+ carrier {request.ocn} ") for line in lines)
        if update == "unknown-ocn" or adds_carrier:
            return True
    if kind == "reassign" and update == other:
        return all(line.startswith("+ order ") for line in lines)
    # Where one of these checks spares an import, a later check may still refuse it.
    if kind == "reserve" and update == "in-use":
        return request.before.get("kind") not in ("assignment", "allocation")
    if kind == "set":
        return request.is_block and not request.holder and update == "not-allocated"
    if update == "order-open":
        return kind in ("reserve", "reassign")
    return update == "reroutes" and request.is_block and kind != "entry"
