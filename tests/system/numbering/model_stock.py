"""A model of labels, reservations and suspension (doc/reference/stock.md), for
test_stock_stories.py. It parks nothing: a suspended number keeps its routes, and only its calls
go elsewhere.

A name is a number, an extension or a prefix, without its "+". Values are dicts with the API's
names, and lack what is not set."""

import dataclasses

BLOCKS = "3902551*", "3902552*"
PREFIXES = *BLOCKS, "39025511*", "39025521*"
NUMBERS = "3902551101", "3902551102", "3902551201", "3902552101", "3902552201"
DIGITS = "10-12"
EXTENSIONS = "1", "13", "2*"  # what follows the number
DIALED = [number + rest for number in NUMBERS for rest in ("", "1", "13", "14", "25", "3")]

LABELS = "my-account", "my-supplier"
ROUTES = "route", "backup_route"
VALUES = *ROUTES, *LABELS, "suspended"


def block_of(name):
    return name[:7] + "*"


def number_of(name):
    return name[:10]


def edit(values, changes):
    """None removes a value."""
    values.update(changes)
    for name in [name for name in changes if changes[name] is None]:
        del values[name]


def only(values, names):
    return {name: values[name] for name in names if name in values}


@dataclasses.dataclass
class Number:
    ocn: str
    names: dict  # the own values of the number, and of each extension
    skips_table: bool = False
    is_aging: bool = False


@dataclasses.dataclass
class Quote:
    text: str
    lapses: bool  # before the next wait is over


@dataclasses.dataclass
class Stock:
    blocks: dict = dataclasses.field(default_factory=dict)  # the holder of each
    defaults: dict = dataclasses.field(default_factory=dict)  # each carrier's route
    entries: dict = dataclasses.field(default_factory=dict)  # values by (prefix, carrier)
    numbers: dict = dataclasses.field(default_factory=dict)
    quotes: dict = dataclasses.field(default_factory=dict)  # by (number, carrier)

    def status(self, name):
        number = self.numbers.get(number_of(name))
        return "allocated" if not number else "aging" if number.is_aging else "assigned"

    def having(self, *statuses):
        return [number for number in NUMBERS if self.status(number) in statuses]

    def holder(self, name):
        """The last holder, if the number is aging."""
        number = self.numbers.get(number_of(name))
        return number.ocn if number else self.blocks[block_of(name)]

    def own(self, name, ocn):
        """The values at a name itself, which the caller may change."""
        if name in PREFIXES:
            return self.entries.setdefault((name, ocn), {})
        return self.numbers[number_of(name)].names.setdefault(name, {})

    def quote(self, number):
        """The reservation that counts, or None."""
        if number not in self.numbers:
            return self.quotes.get((number, self.holder(number)))
        return None

    def lineage(self, digits):
        """The values from which these digits inherit, the nearest first."""
        ocn, number = self.holder(digits), self.numbers.get(number_of(digits))
        found = dict(number.names) if number else {}
        if not (number and number.skips_table):
            found |= {prefix: one for (prefix, by), one in self.entries.items() if by == ocn}
        names = [name for name in found if digits.startswith(name.rstrip("*"))]
        default = {"route": self.defaults[ocn]} if self.defaults.get(ocn) else {}
        return [found[name] for name in sorted(names, key=len, reverse=True)] + [default]

    def shown(self, digits):
        """The own and inherited values that the holder sees. A backup goes with its route."""
        values = {}
        for source in reversed(self.lineage(digits)):
            if "route" in source:
                values.pop("backup_route", None)
            values |= source
        return values

    def calls(self, digits):
        """The URIs that a caller tries, in order."""
        values = self.shown(digits)
        if "suspended" in values:
            values = {"route": values["suspended"]}
        if self.status(digits) == "aging" or values.get("route") in ("yes", "none"):
            return []
        return list(only(values, ROUTES).values())

    # --- the table "What other changes do". What it does not mention stays.

    def port(self, number, ocn, values):
        self.numbers[number] = Number(ocn, {number: dict(values)})

    def let_days_pass(self):
        self.numbers = {name: one for name, one in self.numbers.items() if not one.is_aging}
        self.quotes = {key: one for key, one in self.quotes.items() if not one.lapses}

    def end_aging_of(self, block):
        """The last holder's entries in it expire, unless it has numbers under them."""
        ocn = self.blocks[block]
        for prefix in PREFIXES:
            if block_of(prefix) == block and not any(
                number.startswith(prefix[:-1]) and one.ocn == ocn
                for number, one in self.numbers.items()
            ):
                self.entries.pop((prefix, ocn), None)
