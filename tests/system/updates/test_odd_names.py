"""No UPDATE stops a registrar, however it combines the labels and texts that have a meaning. A
fuzzer that mutates bytes hardly ever spells two of them in one name."""

import collections
import random
import unittest

from fixtures import fixture, update_fixture as uf

NUMBER, PIN = "1.0.1.0.5.5.5.1.0.2.1", "493821"
NAMES = f"""@ {NUMBER} {NUMBER}.w 2.0.1.0.5.5.5.1.0.2.1 *.5.5.5.1.0.2.1 5.5.5.1.0.2.1 1 w *
    0.0.1.5.2.1.3.2.0.3.9.4 {'1.' * 14}1 A._ocn B._ocn 1201._pool A._route.5.5.5.1.0.2.1
    shop.A._key.A._ocn _registry {NUMBER}._pin._registry""".split()
# pseudo-label: the texts that it takes
PSEUDO = {
    "_has": "ocn=A ocn=B ocn=OTHER etag=0",
    "_force": "1 ocn=A import sync sheet relabel",
    "_dryrun": "1",
    "_pin": PIN,
    "_code": "B:D04RTZ8VBN1HC7KQ2M9X D04RTZ8VBN1HC7KQ2M9X",
    "_port": "order approve cancel activate activation=manual reject=other note=x",
    "_undo": f"last {'0' * 24}",
}
LABELS = [*PSEUDO, *"_route _key _ocn _pool _registry _reason _sip A OTHER w * 0".split()]
TEXTS = """ocn=A ocn=B ocn=OTHER ocn cnam=X assignee=X lrn=+12015550000 lrn=D1 route route=none
    lock=port frozen=yes digits=11 digits=8-15 reserved=x inherit=defaults pool=open scope=change
    status=released status=reinstated status=returned aging-until=2099-01-01""".split()
OTHERS = ("NAPTR", '100 10 "u" "E2U+sip" "!^.*$!sip:a@b!" .'), ("NS", "ns."), ("CNAME", "a.")
NAME_MAX = 252 - len(fixture.ZONE)  # as text, without the zone


def add_line(update, dice, is_prerequisite):
    labels = dice.choices(LABELS, k=dice.choice([0, 0, 1, 2]))
    labels += [one for one in dice.choice(NAMES).split(".") if one != "@"]
    if dice.random() < (0.8 if is_prerequisite else 0.3):
        labels.insert(0, dice.choice([*PSEUDO]))
    if dice.random() < 0.1:
        at, filler = dice.randrange(3), dice.choice(["1", "x" * 9])
        while len(".".join([filler, *labels])) <= NAME_MAX:
            labels.insert(at, filler)
    name = ".".join(labels) or "@"
    text = dice.choice(PSEUDO.get(name.split(".")[0], "").split() or TEXTS)
    record = ("TXT", text) if dice.random() < 0.9 else dice.choice(OTHERS)
    if dice.random() < 0.25:
        verb = dice.choice([update.present, update.absent]) if is_prerequisite else update.delete
        verb(name, *record[: dice.randrange(2 if is_prerequisite else 3)])
    elif is_prerequisite:
        update.present(name, *record)
    else:
        update.add(name, dice.choice([0, 300]), *record)


@fixture.slow
class OddNames(unittest.TestCase):
    def test_each_gets_an_answer(self):
        for seed in fixture.seeds(1, 10):
            with self.subTest(seed=seed):
                self.play(random.Random(seed))

    def play(self, dice):
        registrar = fixture.Registrar()
        registrar.init()
        ctl = registrar.start().ctl
        keys = [
            uf.Key(ctl("key", "add", ocn, "--role", "carrier", "--ocn", ocn).stdout) for ocn in "AB"
        ]
        ctl("carrier", "set", "A", "outside_ports=yes", "default_route=sip:a@a.example")
        ctl("allocate", "+1201555*", "--ocn", "A")
        ctl("set", "+12015550101", "--new-pin-file", "-", input=PIN)
        rcodes = collections.Counter()
        for _ in range(1000):
            key = dice.choice([*keys, uf.authority(registrar)] * 8 + [None])
            update = uf.message(key, dice.choice([fixture.ZONE, None]))
            if key is None and dice.random() < 0.3:
                update.present(f"_pin.{NUMBER}", "TXT", PIN)
            for is_prerequisite in [True] * dice.randrange(2) + [False] * dice.choice([1, 1, 2, 3]):
                add_line(update, dice, is_prerequisite)
            try:
                rcodes[uf.send(registrar.address, update, "tcp").rcode] += 1
            except Exception:
                self.fail(f"{update}\n{registrar.log_text()[-2000:]}")
        self.assertGreater(rcodes["NOERROR"], 10, rcodes)
        registrar.stop()
