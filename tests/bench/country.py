"""An invented country in +1, as the data of run-country.

Blocks of 10,000 numbers belong to 200 carriers of very different sizes. Some
numbers have been ported to another carrier: 60 % one by one, and 40 % in runs
of 10 to 200, as those of a carrier are. The same sizes give the same country.
"""

import bisect
import collections
import functools
import itertools
import random

BLOCK_SIZE = 10_000
CARRIERS = 200
BLOCKS_PER_AREA = 400  # of the 800 exchanges that an area code can have

Port = collections.namedtuple("Port", "ocn lrn")
shared_port = functools.cache(Port)  # or 100 million ports would take 4 GB more


class Country:
    """holders: the OCN of each block, by its prefix of 7 digits.
    ports: the Port of each ported number, in the order of porting.
    hosts: the SIP server of each block whose route was changed."""

    def __init__(self, n_blocks, n_ports):
        # Only random() gives the same values in every version of Python.
        self.random = random.Random(1).random
        self.shares = list(itertools.accumulate(1 / (rank + 2) for rank in range(CARRIERS)))
        self.holders = {}
        self.ports = {}
        self.hosts = {}
        n_areas = -(-n_blocks // BLOCKS_PER_AREA)
        while len(self.holders) < n_blocks:
            area = 201 + self.below(n_areas) * (790 // n_areas)
            prefix = 1_000_000 + area * 1000 + 200 + self.below(800)
            self.holders.setdefault(prefix, self.carrier())
        self.blocks = sorted(self.holders)
        self.carriers = set(self.holders.values())  # a small country lacks some
        self.lrns = {}
        for ocn in map(str, range(1000, 1000 + CARRIERS)):
            own = [block for block in self.blocks if self.holders[block] == ocn]
            self.lrns[ocn] = [
                self.pick(own or self.blocks) * BLOCK_SIZE for _ in range(2 + self.below(7))
            ]
        self.port(n_ports * 2 // 5, lambda: 10 + self.below(191))
        self.port(n_ports - len(self.ports))

    def below(self, limit):
        return int(self.random() * limit)

    def pick(self, choices):
        return choices[self.below(len(choices))]

    def carrier(self):
        """An OCN; a larger carrier is more likely."""
        return str(1000 + bisect.bisect(self.shares, self.random() * self.shares[-1]))

    def port(self, count, run_length=lambda: 1):
        """Port so many more numbers out of their blocks; those numbers."""
        ported = []
        while len(ported) < count:
            prefix = self.pick(self.blocks)
            ocn = self.carrier()
            if ocn == self.holders[prefix] or ocn not in self.carriers:
                continue
            port = shared_port(ocn, self.pick(self.lrns[ocn]))
            length = min(run_length(), count - len(ported))
            first = prefix * BLOCK_SIZE + self.below(BLOCK_SIZE + 1 - length)
            for number in range(first, first + length):
                if number not in self.ports:
                    self.ports[number] = port
                    ported.append(number)
        return ported

    def reroute(self, count):
        """Give up to so many blocks of the largest carrier another SIP server;
        those blocks."""
        blocks = [prefix for prefix in self.blocks if self.holders[prefix] == "1000"][:count]
        self.hosts.update(dict.fromkeys(blocks, "sbc2"))
        return blocks

    def host(self, prefix):
        return f"{self.hosts.get(prefix, 'sbc1')}." f"c{self.holders[prefix]}.example"

    def called(self, count):
        """Numbers that callers ask for: a third of them are ported."""
        ported = list(self.ports)
        return [
            self.pick(ported)
            if i % 3 == 0
            else self.pick(self.blocks) * BLOCK_SIZE + self.below(BLOCK_SIZE)
            for i in range(count)
        ]

    def expected(self, number):
        """The number's OCN, and a text that its only NAPTR contains."""
        if port := self.ports.get(number):
            return port.ocn, f";rn=+{port.lrn}!"
        prefix = number // BLOCK_SIZE
        return self.holders[prefix], f"@{self.host(prefix)}!"

    def blocks_csv(self, blocks):
        yield "number,ocn,route"
        for prefix in blocks:
            yield (f"{prefix}*,{self.holders[prefix]}," f"sip:\\1@{self.host(prefix)}")

    def ports_csv(self):
        yield "number,ocn,lrn"
        for number, port in self.ports.items():
            yield f"{number},{port.ocn},+{port.lrn}"
