"""The files of test_sheet_laws.py, and how people edit them.

The numbers are in Berlin, where a number with a digit too few or too many is valid too. They are
few, so that edits collide: a prefix of AREAS, 1 or 2, and 0, 1 or 2. A file is {name: Row}.
"""

import collections

OWN, OWN_TOO, SYNCED, FOREIGN = AREAS = [f"+49302312{digit}" for digit in "1234"]
LENGTH = 11
HOSTS = ["", *"abcdef"]
NAMES = ["", "", "X", "Y"]

# form: "number" if the name is written in that column, or else "range"
Row = collections.namedtuple("Row", "digits host cnam form", defaults=["number"])


def numbers_in(*areas):
    return [area + a + b for area in areas for a in "12" for b in "012"]


def stem(name):
    return name.rstrip("*")


def length(name):
    return len(stem(name)) - 1


def covers(outer, name):
    """Whether a name lies in a block, or extends a number. `N*` lies below the number N."""
    return (
        name != outer
        and name.startswith(stem(outer))
        and (length(name) > length(outer) or name.endswith("*"))
    )


def main_of(rows, name):
    """The number with a row that a name extends, or None."""
    return min(
        (
            outer
            for outer in rows
            if "*" not in outer
            and covers(outer, name)
            and (name not in rows or rows[name].form == "number")
        ),
        key=len,
        default=None,
    )


def text_of(rows, chance, columns=("digits", "route", "cnam", "lrn")):
    """The file as a spreadsheet program might save it. The routing numbers are left to lists."""

    def spell(number):
        return chance.choice([number, "'" + number, f"030 {number[5:]}", f"+49 (0)30 {number[5:]}"])

    lines = []
    for name, row in chance.sample(sorted(rows.items()), len(rows)):
        if row.form == "range":
            names = ["", *(spell(stem(name).ljust(LENGTH + 1, digit)) for digit in "09")]
        else:
            names = [name if "*" in name else spell(name), "", ""]
        cells = {"digits": row.digits, "route": row.host and "sip:x@" + row.host, "cnam": row.cnam}
        lines.append([*names, *(cells.get(column, "") for column in columns)])
    return "".join(
        map(
            (chance.choice(",;").join),
            (
                [*line[:-1], line[-1] + "\n"]
                for line in [["number", "block_first", "block_last", *columns], *lines]
            ),
        )
    )


def is_sound(rows, synced):
    """Whether each name has a length that the rows and the synced blocks around it allow."""
    for name, row in rows.items():
        blocks = [outer for outer in (*rows, *synced) if "*" in outer and covers(outer, name)]
        lengths = [
            rows[outer].digits or "11" if outer in rows else "11-13"
            for outer in sorted(blocks, key=len)
        ]
        main = main_of(rows, name)
        if main and (row.digits or not rows[main].digits.endswith("-13")):
            return False
        if main is None and "*" in name and row.form == "number" and not row.digits:
            return False
        if (
            main is None
            and "*" not in name
            and lengths
            and (
                length(name) < LENGTH
                or lengths[-1] == "11"
                and (length(name) > LENGTH or "-" in row.digits)
            )
        ):
            return False
        if (
            "*" in name
            and stem(name) in rows
            and main is None
            and (length(name) < LENGTH or "-" in rows[stem(name)].digits)
        ):
            return False
        if row.form == "range" and any(
            "*" not in outer and covers(outer, name) and outer != stem(name) for outer in rows
        ):
            return False
    return bool(rows)


class Editor:
    """Each method changes the rows as a person would, on purpose or not."""

    def __init__(self, chance, areas, synced):
        self.chance, self.pick = chance, chance.choice
        self.areas = areas  # in which the carrier may have numbers
        self.synced = synced  # blocks

    def edited(self, rows, ways, times):
        """(a sound file that differs, the ways in which it was edited)"""
        while True:
            new, taken = dict(rows), self.chance.choices(ways, k=times)
            for way in taken:
                getattr(self, way if new else "add_number")(new)
            if new != rows and is_sound(new, self.synced):
                return new, taken

    def number(self):
        return self.pick(numbers_in(*self.areas))

    def row(self, digits="", form="number"):
        return Row(digits, self.pick(HOSTS), self.pick(NAMES), form)

    def some(self, rows):
        return self.pick(sorted(rows))

    def add_number(self, rows):
        rows[self.number()] = self.row(self.pick(["", "", "11", "11-13", "11-13"]))

    def add_block(self, rows):
        rows[self.number()[: -self.pick([1, 2])] + "*"] = self.row("11-13")

    def add_range(self, rows):
        """Of ten numbers, or of one, as at the edge of a longer range."""
        number = self.number()
        is_single = self.pick([True, False]) and not number.startswith(SYNCED)
        rows[(number if is_single else number[:-1]) + "*"] = self.row(form="range")

    def add_extension(self, rows):
        if mains := sorted(
            name for name, row in rows.items() if "*" not in name and "-" in row.digits
        ):
            main = self.pick(mains)
            rows[
                (main + self.pick(["1", "12"]))[:14]
                + self.pick(["", "", "*"]) * (length(main) < 12)
            ] = self.row()

    def change_values(self, rows):
        name = self.some(rows)
        rows[name] = self.row(rows[name].digits, rows[name].form)

    def change_lengths(self, rows):
        name = self.some(rows)
        if "*" not in name and length(name) < 13:
            rows[name] = rows[name]._replace(
                digits=self.pick(["", str(length(name)), f"{length(name)}-13"])
            )

    def delete(self, rows):
        del rows[self.some(rows)]

    def mistype(self, rows):
        """A digit too few or too many, or a wrong one. It also corrects such a mistake."""
        name = self.some(rows)
        if "*" not in name and name.startswith(tuple(AREAS)):
            typos = [name[:-1], name + "1", name[:-1] + self.pick("012")]
            typo = self.pick([one for one in typos if 10 <= length(one) <= 12])
            rows[typo] = rows.pop(name)._replace(digits="")

    def sort_one_column(self, rows):
        for name, host in zip(sorted(rows), sorted(row.host for row in rows.values())):
            rows[name] = rows[name]._replace(host=host)

    def cut_off(self, rows):
        for name in sorted(rows)[self.chance.randrange(len(rows)) :]:
            del rows[name]

    EDITS = (
        ["add_number"] * 4
        + ["add_block", "add_extension", "change_values"] * 2
        + ["delete"] * 4
        + ["add_range", "change_lengths", "mistype"]
    )
    MISTAKES = EDITS + ["sort_one_column", "cut_off", "mistype"] * 2
