"""Turns the requests of rules_requests.py into calls of the API.

An UPDATE can say more than a call: any prerequisite, a TTL for each record. So
`nearest` returns a call together with the request that means exactly the same.
test_model.py gives that request to the model and to one registrar, and the call
to another."""

import collections

from rules_model import AUTHORITY, SUBSCRIBER, category, is_block

Call = collections.namedtuple("Call", "method path query body")
PROPERTIES = {"cnam", "otc", "lrn", "location", "x-a", "x-b"}
FORCE, DRY_RUN = ("force", ""), ("dryrun", "")


def values_of(changes):
    """The schema Values for these changes; it omits what it cannot express."""
    values = collections.defaultdict(dict)
    for kind, _, *what in changes:
        if kind == "pin":
            values["pin"] = what[0]
        elif kind == "whois":
            name, _, value = what[0].partition("=")
            values["subscriber"][name] = [value] if name == "contact" else value
        elif kind in ("add", "delete") and what[-1]:
            rrtype, text = what[-2:]
            name, _, value = text.partition("=")
            if rrtype == "NAPTR" and category(rrtype, text) == "calls":
                route = text.split("!")[2].replace(r"\\1", "{number}")
                values["properties"]["route"] = route if kind == "add" else None
            elif rrtype == "NAPTR":
                values["properties"]["naptr"] = [text] if kind == "add" else None
            elif name == "route":
                values["properties"]["route"] = "none" if kind == "add" else None
            elif name == "lock" and value in ("port", "all"):
                values["locks"][value] = kind == "add"
            elif name in PROPERTIES:
                values["properties"][name] = value if kind == "add" else None
    return dict(values)


def changes_of(name, values, ttl):
    """What doc/api.md says that values do."""
    properties = values.get("properties", {})
    changes = [("unset", name, key) for key, value in properties.items()
               if value is None or key in ("route", "naptr")]
    for key, value in properties.items():
        if key == "naptr":
            changes += [("add", name, ttl, "NAPTR", text) for text in value or []]
        elif key == "route" and value not in (None, "none"):
            rule = "^(.*)$" if "{" in value else "^.*$"
            uri = value.replace("{number}", r"\\1")
            changes.append(("add", name, ttl, "NAPTR", f'100 10 "u" "E2U+sip" "!{rule}!{uri}!" .'))
        elif value is not None:
            changes.append(("add", name, ttl, "TXT", f"{key}={'own' if key == 'route' else value}"))
    for key, value in values.get("subscriber", {}).items():
        changes.append(("whois", name, f"{key}={value[0] if key == 'contact' else value}"))
    for key, is_set in values.get("locks", {}).items():
        changes.append(("add", name, ttl, "TXT", "lock=" + key) if is_set else
                       ("delete", name, "TXT", "lock=" + key))
    return changes + ([("pin", name, values["pin"])] if "pin" in values else [])


def nearest(actor, prereqs, changes):
    """(request, call). The call is None if the API has nothing like it. A
    subscriber signs in with the PIN of the prerequisites."""
    kind, name, *what = changes[0]
    flags = [one for one in prereqs if one in (FORCE, DRY_RUN)]
    query = {"dry_run": "true"} if DRY_RUN in flags else {}
    shown = [one for one in prereqs if one[0] in ("pin", "code")]
    texts = [one[4] for one in changes if one[0] == "add"]
    body = {"numbers": ["+" + name]}

    def result(method, path, body, prereqs=(), changes=changes):
        return (actor, [*shown, *prereqs, *flags], changes), Call(method, path, query, body)

    if kind == "code" and what[0] is None:
        return result("DELETE", f"/v1/port-codes/+{name}", None)
    if kind == "code":
        return result("POST", "/v1/port-codes", {**body, "for": what[0].split(":")[0], "hours": 24})
    if texts == ["status=released"]:
        return result("POST", "/v1/numbers/release", {**body, "force": FORCE in flags})
    if texts == ["status=reinstated"]:
        return result("POST", "/v1/numbers/reinstate", body)

    ttl = next((one[2] for one in changes if one[0] == "add"), 300)
    query.update(ttl=ttl, **({"force": "true"} if FORCE in flags else {}))
    values = values_of(changes)
    made = changes_of(name, values, ttl)
    ocn = next((text[4:] for text in texts if text.startswith("ocn=")), None)
    if ocn is None and values:
        if shown and actor != SUBSCRIBER:
            values["current_pin"] = shown[0][2]
        is_guarded = actor == AUTHORITY and not is_block(name) and FORCE not in flags
        return result("PATCH", f"/v1/numbers/+{name}", values,
                      [("yxrrset", name, "TXT")] if is_guarded else [], made)
    if ocn is None:
        return (actor, prereqs, changes), None
    made.insert(0, ("add", name, ttl, "TXT", "ocn=" + ocn))
    body["set"] = values
    has = [one for one in prereqs if one[0] == "has"]
    if not shown and not has:
        return result("POST", "/v1/numbers", {**body, "carrier": ocn}, [("nxdomain", name)], made)
    body.update({one[0]: one[2] for one in shown}, **{"from": one[2][4:] for one in has}, to=ocn)
    return result("POST", "/v1/ports", body, has, made)
