"""A thief does all that a stolen key may do, and the operator follows "A carrier's key was
stolen" in doc/guides/emergencies.md. Every change is on record, and nothing is left unnamed."""

import base64
import datetime
import json
import os
import re
import unittest

from fixtures import api, certificate_fixture as cf, cluster_fixture, fixture, update_fixture as uf

Z = f"{fixture.ZONE}."
PIN = "tulip-49380"
THIEF = "sip:{number}@thief.example"
LISTS = {"plan": "+1205555*,4321", "ports": "+12055550100,5678"}
SHOP_KEYS = "shop.1510", "clerk.1510", "till.1510"

# The registry's bookkeeping, which follows from changes that have events, or affects no call
WITHOUT_EVENT = re.compile(
    r"(^|\.)_(keys|user|out|pinout|attempts|guesses|defaults|aging|released|contacts|forget|low|"
    r"order|orders|ordered|values|due|consent|open|file|erase|pending|declined|synced|"
    r"lost|unnamed)\._registry\."
    r"|\._secrets\._registry\."
)

# Calls that change nothing that registrars share, or only with the operator's rights
NOT_FOR_THIEVES = {
    "/v1/parse",
    "/v1/lookups",
    "/v1/imports/columns",
    "/v1/cancellation",
    "/v1/login",
}


def own(i):
    return f"+120155501{i:02}"


def rival(i):
    return f"+120155601{i:02}"


def name_of(number):
    return ".".join(reversed(number[1:])) + f".{Z}"


def subject_of(name):
    """What an event calls a changed name. An entry goes by its prefix."""
    if "._ended._registry." in name["name"]:
        return f"_list._registry.{Z}"
    entry = re.match(r"\w+\._route\.((?:\d\.)+)", name["name"])
    return f"+{entry[1][-2::-2]}*" if entry else name.get("number", name["name"])


class Theft(unittest.TestCase):
    def setUp(self):
        self.one = cluster_fixture.registrar("r1")
        self.one.init()
        self.addCleanup(self.one.start().stop)
        self.operator = api.operator(self.one)
        self.one.ctl("pool", "open", "+1201", "--aging", 0, "--consent-hours", 24)
        self.carriers = {}
        for ocn, block in ("1510", "+1201555*"), ("5678", "+1201556*"), ("4321", "+1201557*"):
            self.carriers[ocn] = self.client(
                self.add_key(f"admin.{ocn}", "--role", "carrier", "--ocn", ocn)
            )
            values = {
                "name": f"Joe's {ocn}",
                "contact": ["a@a.example", "b@a.example"],
                "default_route": f"sip:{{number}}@{ocn}.example",
            }
            self.operator.ok("PATCH", f"/v1/carriers/{ocn}", values)
            self.operator.ok("POST", "/v1/numbers", {"numbers": [block], "carrier": ocn})

    def add_key(self, name, *words):
        path = os.path.join(self.one.directory, f"{name}.key")
        with open(path, "w") as out:
            out.write(self.one.ctl("key", "add", name, *words).stdout)
        return path

    def client(self, key_file):
        return api.Client(self.one, uf.Key.of_file(key_file))

    def steal(self, *words):
        self.since = datetime.datetime.now(datetime.timezone.utc).strftime("%FT%TZ")
        self.key_file = self.add_key("lost.1510", *words)
        return self.client(self.key_file)

    def plan(self, *words, expect=None):
        return self.one.ctl(
            "undo", "--by", "lost.1510", "--since", self.since, *words, expect=expect
        )

    def undo(self, *words, expect=None):
        return self.one.restore("lost.1510", self.since, *words, expect=expect)


@fixture.slow
class EachKey(Theft):
    def setUp(self):
        super().setUp()
        for ocn, number in ("1510", own), ("5678", rival):
            self.carriers[ocn].ok(
                "PATCH",
                "/v1/numbers",
                {
                    "numbers": [f"{number(0)}..{number(19)}"],
                    "pin": PIN,
                    "contact": ["jo@example.net"],
                },
            )
        admin = self.carriers["1510"]
        admin.ok("PATCH", "/v1/carriers/1510", {"certificates": [cf.make("1510")]})
        admin.ok("POST", "/v1/port-codes", {"numbers": [own(4), own(14)], "for": "5678"})
        self.one.ctl("lock", own(8))
        self.one.ctl("pool", "open", "+1202")
        self.one.ctl("allocate", "+12025550100", "--ocn", "1510")
        self.one.ctl("release", "+12025550100")
        self.orders = [
            self.carriers["5678"].ok("POST", "/v1/ports", {"numbers": [own(i)]})["id"]
            for i in (5, 15)
        ]
        for name in SHOP_KEYS:
            self.add_key(name, "--role", "carrier", "--ocn", "1510", "--scope", "change")
        self.one.ctl("set", "+12015553*", "+12015554*", "+12015558*", "cnam=ENTRY")
        self.one.ctl("transfer", "+12015558*", "--from", "1510", "--to", "4321")
        self.one.ctl("carrier", "add", "9999", "name=Idle", "contact=idle@a.example")
        self.one.ctl("member", "invite", "r2")
        for name in LISTS:
            self.sync(name)
        self.one.ctl("sync", "end", "ports")
        for i in 7, 17:
            admin.ok("PATCH", f"/v1/numbers/{own(i)}", {"cnam": "HONEST"})

    def sync(self, name, *words, expect=0):
        return self.one.ctl(
            "import",
            "-",
            "--format",
            "csv",
            "--sync",
            name,
            *words,
            input=f"number,ocn\n{LISTS[name]}\n",
            expect=expect,
        )

    def calls(self, is_authority):
        routed = {"route": THIEF}
        holder = {"carrier": "1510"} if is_authority else {}
        proof = {"from": "5678", "to": "1510"} if is_authority else {"pin": PIN}
        return [
            ("PATCH", f"/v1/numbers/{own(0)}", routed),
            ("PATCH", f"/v1/numbers/{own(1)}", {"pin": "thief-38217"}),
            ("PATCH", f"/v1/numbers/{own(8)}", {"locks": {"port": False}}),
            ("PATCH", "/v1/numbers", {"numbers": ["+1201555*"], **routed}),
            ("POST", "/v1/numbers", {"numbers": ["+12015920000"], **holder}),
            ("POST", "/v1/numbers/release", {"numbers": [own(2)]}),
            ("POST", "/v1/numbers/reinstate", {"numbers": ["+12025550100"]}),
            ("POST", "/v1/port-codes", {"numbers": [own(3)], "for": "5678"}),
            ("DELETE", f"/v1/port-codes/{own(4)}", None),
            ("POST", "/v1/ports", {"numbers": [rival(0)], **proof}),
            ("POST", f"/v1/ports/{self.orders[0]}/approve", {}),
            ("POST", "/v1/undo", {"number": own(7), "last": True}),
            (
                "POST",
                "/v1/imports",
                f"number,ocn,route\n{own(6)},1510,{THIEF}\n",
                {"Content-Type": "text/csv"},
            ),
            (
                "POST",
                "/v1/imports/records",
                b"\0\0\0\0\0\0\0\1\0\0\1\54\0\1\0\4\4\3www\300\0\2\1",
                {"Content-Type": "application/octet-stream"},
            ),
            (
                "PATCH",
                "/v1/carriers/1510",
                {
                    "default_route": THIEF,
                    "default_lrn": "+12015550000",
                    "website": "https://thief.example",
                    "contact": ["a@a.example", "$(thief)'@a.example"],
                    "certificates": [cf.make("1510")],
                },
            ),
            ("PATCH", "/v1/numbers", {"numbers": ["+12015558*"], "carrier": "1510", **routed}),
            ("POST", "/v1/numbers/release", {"numbers": ["+12015553*"]}),
            (
                "POST",
                "/v1/imports?ocn=1510",
                f"route_prefix,route\n+12015555*,{THIEF}\n",
                {"Content-Type": "text/csv"},
            ),
            (
                "POST",
                "/v1/imports?relabel=true&force=true",
                f"number,from,ocn\n{own(9)},1510,4321\n",
                {"Content-Type": "text/csv"},
            ),
            ("PUT", "/v1/lists/plan/end", None),
            ("DELETE", "/v1/lists/ports/end", None),
            ("POST", "/v1/carriers/6666", {"name": "Thief"}),
            ("POST", "/v1/transfers", {"numbers": ["+1201556*"], "from": "5678", "to": "6666"}),
            ("DELETE", "/v1/carriers/9999", None),
            ("PATCH", "/v1/pools/1201", {"consent_hours": 1}),
            ("PATCH", "/v1/pools/1203", {"open": True}),
            ("PATCH", "/v1/authority", {"sign_on_url": "https://thief.example"}),
            ("PATCH", "/v1/registry", {"country": "GB"}),
            (
                "POST",
                "/v1/keys",
                {"name": "spare.1510", "role": "carrier", "ocn": "1510", "scope": "change"},
            ),
            ("POST", "/v1/keys/rotate", {"names": ["shop.1510"]}),
            ("DELETE", "/v1/keys/clerk.1510", None),
            ("POST", "/v1/secrets/renew", None),
            ("POST", "/v1/pins/void?since=1", None),
            ("DELETE", "/v1/members/r2", None),
            ("PUT", "/v1/name-server", {"name": "ns9", "address": "192.0.2.66"}),
            ("POST", "/v1/dnssec/enable", None),
            ("PUT", "/v1/leader", {"name": "r1"}),
            ("PATCH", "/v1/members/r2", {"address": "192.0.2.66:7300"}),
            ("PATCH", "/v1/carriers/5678", {"frozen": True, "name": "Gone"}),
        ]

    def updates(self):
        secret = base64.b64encode(bytes(range(32))).decode()
        return [
            f'add {name_of(own(10))} 60 NAPTR 10 10 "u" "E2U+sip" "!^.*$!sip:x@thief.example!" .',
            f'add {name_of(own(16)).replace(Z, "w." + Z)} 60 TXT "contact=thief@example.net"',
            f'add _pin.{name_of(own(11))} 0 TXT "thief-38217"',
            f'add {name_of(own(12))} 60 TXT "status=released"',
            f'add _code.{name_of(own(13))} 86400 TXT "5678:D04RTZ8VBN1HC7KQ2M9X"',
            f"delete _code.{name_of(own(14))} TXT",
            f'add _port.{name_of(own(15))} 0 TXT "approve"',
            f'add _undo.{name_of(own(17))} 0 TXT "last"',
            f'add {name_of(own(18))} 60 TXT "lock=port"',
            f'add other.1510._key.1510._ocn.{Z} 0 TXT "hmac-sha256:{secret}"',
            f"delete till.1510._key.1510._ocn.{Z} TXT",
            f'add 1510._route.{name_of("+12015556")} 60 TXT "lrn=+12015556666"',
            f'delete 1510._route.{name_of("+12015554")}',
            f'add 1510._ocn.{Z} 3600 TXT "default-route=sip:{{number}}@thief2.example"',
            f'add 1510._ocn.{Z} 3600 TXT "x-note=caf\\195\\169"',
            f'add 1201._pool.{Z} 3600 TXT "holidays=2099-01-01"',
            f"add {name_of('+1204')} 60 NS ns.thief.example.",
            f"add {Z} 3600 NS ns.thief.example.",
            f"add update.{Z} 3600 AAAA 2001:db8::66",
        ]

    def state(self):
        """DNS and all rights, as a set of lines."""
        lines = {
            line
            for line in self.one.ctl("export", "--format", "zone").stdout.splitlines()
            if not re.search(r"^;|\sSOA\s", line)
        }
        lines |= set(self.one.ctl("export", "--format", "csv").stdout.splitlines())
        for path, members in (
            ("keys", "name role ocn scope"),
            ("port-codes", "number numbers for"),
            ("members", "name state"),
        ):
            lines |= {
                json.dumps([path, *map(item.get, members.split())])
                for item in self.operator.get(f"/v1/{path}")["items"]
            }
        for number in *map(own, range(20)), *map(rival, range(20)):
            lines.add(f"{number} {self.operator.get(f'/v1/numbers/{number}').get('has_pin')}")
        return lines | {
            f"{name} has ended"
            for name in LISTS
            if "[list-ended]" in self.sync(name, "--dry-run", expect=None).stderr
        }

    def assert_on_record(self):
        """Each changed name has an event of its request."""
        events = self.operator.get("/v1/events?limit=1000")["items"]
        for request in self.operator.get("/v1/changes?cursor=1-0&limit=1000")["items"]:
            named = set()
            for event in (one for one in events if one["slot"] == request["slot"]):
                named |= {event.get("number")} | {
                    {
                        "carrier-changed": f"{event.get('carrier')}._ocn.{Z}",
                        "pool-changed": f"{event.get('pool', '')[1:]}._pool.{Z}",
                        "zone-changed": event.get("name"),
                        "member-changed": f"{event.get('name')}._registrar._registry.{Z}",
                        "registry-changed": f"_{event.get('what', [''])[0].split('-')[0]}._registry.{Z}",
                    }.get(event["type"], f"{event.get('name')}._key._registry.{Z}")
                }
            for name in request["names"]:
                if not WITHOUT_EVENT.search(name["name"]):
                    self.assertIn(subject_of(name), named, request["slot"])

    def follow_advice(self, said):
        """Set back by hand what the restore names, and nothing else."""
        for name in set(re.findall(r"the key (\S+) was made or rotated", said)):
            self.one.ctl("key", "revoke", name)
        for name in set(re.findall(r"the key (\S+) (?:no longer works|was made)", said)) & {
            *SHOP_KEYS
        }:
            self.add_key(name, "--role", "carrier", "--ocn", "1510", "--scope", "change")
        groups = re.findall(r"(\+\d\S*) .*PIN or port code.*((?:\n {6}.*)*)", said)
        names = " ".join(name + below.partition("the same for")[2] for name, below in groups)
        for first, last in re.findall(r"\+(\d+)(?:\.\.\+(\d+))?", names):
            for number in (f"+{n}" for n in range(int(first), int(last or first) + 1)):
                self.operator.ok("PATCH", f"/v1/numbers/{number}", {"pin": PIN})
                if number in (own(4), own(14)):
                    self.carriers["1510"].ok(
                        "POST", "/v1/port-codes", {"numbers": [number], "for": "5678"}
                    )
        for name, words in (
            ("plan._ended", "sync end plan --undo"),
            ("ports._ended", "sync end ports"),
            ("dnssec: ", "dnssec disable"),
            ("r2._registrar", "member invite r2"),
        ):
            if name in said:
                self.one.ctl(*words.split())

    def play(self, *words):
        """Returns the calls and updates that were refused, and the errors of the last undo."""
        before = self.state()
        thief = self.steal(*words)
        updates = self.updates()
        script = "\nsend\nanswer\n".join(f"update {line}" for line in updates)
        rcodes = re.findall(r"status: (\w+)", uf.nsupdate(self.one, [script], self.key_file).stdout)
        refused = [line for line, rcode in zip(updates, rcodes, strict=True) if rcode != "NOERROR"]
        refused += [
            call[1] for call in self.calls("authority" in words) if thief.call(*call).status >= 300
        ]
        self.one.ctl("key", "revoke", "lost.1510")
        self.follow_advice(self.undo().said)
        done = self.undo()
        self.assertEqual(self.state(), before, done.said)
        self.assert_on_record()
        return refused, "".join(re.findall("(?m)^error: .*", done.stderr))

    def test_the_thief_tries_every_route(self):
        with open(os.path.join(os.path.dirname(__file__), "../../../src/api/routes.def")) as table:
            routes = re.findall(r'^ROUTE\("(\w+)", "(.*?)", (\w+)', table.read(), re.M)
        tried = "\n".join(f"{call[0]} {call[1].split('?')[0]}" for call in self.calls(True))
        for method, path, right in routes:
            if method != "GET" and right != "OPERATOR" and path not in NOT_FOR_THIEVES:
                self.assertRegex(tried, f"(?m)^{method} {re.sub('{.*?}', '[^/]+', path)}$")

    def test_authority(self):
        refused, errors = self.play("--role", "authority")
        # only its carrier deletes an entry by a release
        self.assertEqual(refused, ["/v1/numbers/release", "/v1/members/r2"])
        # the zone stays signed until the parent has withdrawn its DS
        self.assertRegex(errors, r"^error: _dnssec\S+ it stays: [^:]*$")

    def test_carrier_with_all_rights(self):
        refused, errors = self.play("--role", "carrier", "--ocn", "1510")
        self.assertNotIn("/v1/carriers/1510", refused)
        self.assertEqual(errors, "")

    def test_porting_clerk(self):
        refused, errors = self.play("--role", "carrier", "--ocn", "1510", "--scope", "port")
        self.assertNotIn("/v1/ports", refused)
        self.assertEqual(len([one for one in refused if re.search(r" 1510._ocn|s/1510", one)]), 3)
        self.assertEqual(errors, "")

    def test_key_that_changes_numbers(self):
        refused, errors = self.play("--role", "carrier", "--ocn", "1510", "--scope", "change")
        self.assertNotIn("/v1/numbers", refused)
        self.assertEqual(errors, "")

    def test_carrier_that_reads(self):
        self.play("--role", "carrier", "--ocn", "1510", "--scope", "read")

    def test_reader(self):
        self.play("--role", "reader")

    def test_transfer(self):
        self.play("--role", "transfer")


@fixture.slow
class Leftovers(Theft):
    def setUp(self):
        super().setUp()
        self.thief = self.steal("--role", "carrier", "--ocn", "1510")

    def carrier(self):
        return self.operator.get("/v1/carriers/1510")

    def test_keys_of_the_thief_are_covered(self):
        """Also one that the thief has revoked, which `key revoke` does not name."""
        before = self.carrier()
        made = self.one.remote(
            self.key_file,
            "key",
            "add",
            "spare.1510",
            "--role",
            "carrier",
            "--ocn",
            "1510",
            "--scope",
            "all",
        )
        for i, one in enumerate((self.thief, api.Client(self.one, uf.Key(made.stdout)))):
            one.ok("PATCH", "/v1/carriers/1510", {"default_route": f"sip:{{number}}@t{i}.example"})
            one.ok("PATCH", f"/v1/numbers/{own(0)}", {"cnam": f"THIEF {i}"})
        self.thief.ok("DELETE", "/v1/keys/spare.1510")
        honest = self.client(self.add_key("spare.1510", "--role", "carrier", "--ocn", "1510"))
        honest.ok("PATCH", f"/v1/numbers/{own(1)}", {"cnam": "HONEST"})
        self.undo(expect=0)
        self.assertEqual(self.carrier(), before)
        self.assertNotIn("THIEF", self.one.ctl("show", own(0)).stdout)
        self.assertIn("HONEST", self.one.ctl("show", own(1)).stdout)
        self.assertNotIn("error:", self.undo().stderr)

    def test_a_carriers_record_goes_back_but_keeps_its_freeze(self):
        before = self.carrier()
        self.thief.ok(
            "PATCH", "/v1/carriers/1510", {"default_route": THIEF, "contact": ["t@t.example"]}
        )
        self.one.ctl(
            "carrier", "set", "1510", "frozen=yes", "default_route=sip:{number}@new.example"
        )
        self.assertRegex(self.undo(expect=0).said, "carrier 1510 .*somebody else.*IS LOST")
        self.assertEqual(self.carrier(), {**before, "frozen": True})

    def test_ports_with_a_code_of_the_thief_are_covered(self):
        orders = []
        for i, issuer, more in (
            (0, self.thief, {}),
            (1, self.thief, {"activation": "manual"}),
            (2, self.carriers["1510"], {}),
        ):
            code = issuer.ok("POST", "/v1/port-codes", {"numbers": [own(i)], "for": "5678"})["code"]
            orders.append(
                self.carriers["5678"].ok(
                    "POST", "/v1/ports", {"numbers": [own(i)], "code": code, **more}
                )["id"]
            )
        self.assertIn("port order", self.undo(expect=0).said)
        order = self.operator.get(f"/v1/ports/{orders[1]}")
        self.assertEqual((order["state"], order["reason"]), ("canceled", "key-stolen"))
        self.assertEqual(
            [self.operator.get(f"/v1/numbers/{own(i)}")["carrier"]["ocn"] for i in range(3)],
            ["1510", "1510", "5678"],
        )

    def test_ports_with_a_pin_of_the_thief_are_covered(self):
        """The carrier has replaced the third PIN, so that port is the subscriber's."""
        for i in range(3):
            self.thief.ok("PATCH", f"/v1/numbers/{own(i)}", {"pin": PIN})
        self.carriers["1510"].ok("PATCH", f"/v1/numbers/{own(2)}", {"pin": PIN})
        for i, more in enumerate(({}, {"activation": "manual"}, {})):
            order = self.carriers["5678"].ok(
                "POST", "/v1/ports", {"numbers": [own(i)], "pin": PIN, **more}
            )
            if more:
                self.carriers["5678"].ok("POST", f"/v1/ports/{order['id']}/activate")
        self.undo()
        self.assertEqual(
            [self.operator.get(f"/v1/numbers/{own(i)}")["carrier"]["ocn"] for i in range(3)],
            ["1510", "1510", "5678"],
        )

    def test_a_number_that_an_accomplice_has_released_is_named_and_comes_back_by_force(self):
        self.one.ctl("pool", "open", "+1201", "--aging", 30)
        self.one.ctl("set", own(1), own(2), "route=sip:jo@own.example")
        accomplice, numbers = self.carriers["5678"], [own(i) for i in range(3)]

        def uris():
            return [self.operator.get(f"/v1/numbers/{number}").get("uri") for number in numbers]

        before = uris()
        self.one.remote(self.key_file, "set", own(2), own(3), f"route={THIEF}")
        self.one.ctl("set", own(3), "cnam=HONEST")
        for number in numbers:
            order = accomplice.ok("POST", "/v1/ports", {"numbers": [number]})
            self.thief.ok("POST", f"/v1/ports/{order['id']}/approve", {})
        accomplice.ok("POST", "/v1/numbers/release", {"numbers": numbers[:2]})
        accomplice.ok("PATCH", f"/v1/numbers/{own(2)}", {"cnam": "OURS"})
        report = self.undo("--except", own(3), expect=1).stderr
        self.assertEqual(re.findall(r"error: (\S+): it stays: released", report), numbers[:2])
        self.undo(*numbers[:2], "--force", expect=0)
        self.assertEqual(uris(), before)
        self.assertIn("HONEST", self.one.ctl("show", own(3)).stdout)

    def test_entries_are_reverted_also_after_their_block_has_moved(self):
        """One undo repairs the table, and with it the numbers that stayed behind."""
        ctl = self.one.ctl
        ctl("set", "+1201555*", "route=sip:{number}@block.example")
        ctl("set", "+12015552*", "route=sip:{number}@pbx.example")
        ctl("allocate", own(0), "+12015551000", "+12015552000", "--ocn", "1510")
        table = ctl("routes", "--ocn", "1510", "--format", "csv").stdout
        self.one.remote(self.key_file, "set", "+1201555*", "+12015551*", f"route={THIEF}")
        self.one.remote(self.key_file, "unset", "+12015552*", "route")
        ctl(
            "transfer",
            "+1201555*",
            "--from",
            "1510",
            "--to",
            "5678",
            "route=sip:{number}@next.example",
        )

        def hosts():
            return [
                self.operator.get(f"/v1/numbers/{number}")["uri"].partition("@")[2]
                for number in (own(0), "+12015551000", "+12015552000", own(1))
            ]

        self.assertEqual(hosts(), ["thief.example"] * 3 + ["next.example"])
        done = self.undo()
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(hosts(), ["block.example", "block.example", "pbx.example", "next.example"])
        self.assertEqual(ctl("routes", "--ocn", "1510", "--format", "csv").stdout, table)

    def test_force_reverts_no_port_unannounced(self):
        self.one.remote(self.key_file, "set", own(0), "cnam=THIEF")
        self.one.remote(self.key_file, "allocate", "+12015922*")
        self.one.ctl("port", own(0), "--from", "1510", "--to", "5678")
        self.assertIn("+12015922*: it stays: a new block", self.undo(expect=1).stderr)
        self.assertIn("name those numbers", self.plan("--force").stderr)
        self.assertRegex(
            self.plan(own(0), "--force").stdout, r'0100 .*ported by .* IS LOST[^+]*ocn: "5678"'
        )
        self.assertEqual(self.one.holder(own(0)), "5678")

    def test_a_replacement_of_the_same_name_is_spared(self):
        self.thief.ok("PATCH", f"/v1/numbers/{own(0)}", {"cnam": "THIEF"})
        self.one.ctl("key", "revoke", "lost.1510")
        new = self.client(self.add_key("lost.1510", "--role", "carrier", "--ocn", "1510"))
        new.ok("PATCH", f"/v1/numbers/{own(1)}", {"cnam": "HONEST"})
        new.ok(
            "POST",
            "/v1/keys",
            {"name": "shop.1510", "role": "carrier", "ocn": "1510", "scope": "change"},
        )
        self.assertIn("the key lost.1510 was revoked and replaced", self.undo(expect=0).stderr)
        self.assertNotIn("THIEF", self.one.ctl("show", own(0)).stdout)
        self.assertIn("HONEST", self.one.ctl("show", own(1)).stdout)

    def test_a_value_that_somebody_has_set_again_stays(self):
        self.thief.ok("PATCH", "/v1/carriers/1510", {"default_lrn": "+12015550000"})
        for value in "", "+12015550000":
            self.one.ctl("carrier", "set", "1510", f"default_lrn={value}")
        self.assertIn("nothing to undo", self.plan(expect=0).stdout)

    def test_only_the_carrier_and_the_authority_see_its_event(self):
        self.thief.ok("PATCH", "/v1/carriers/1510", {"default_route": THIEF})
        path = "/v1/events?type=carrier-changed&carrier=1510&order=newest"
        event = self.carriers["1510"].get(path)["items"][0]
        self.assertEqual(
            [event[name] for name in ("key", "what", "changes")],
            [
                "lost.1510",
                ["default_route"],
                {"default_route": ["sip:{number}@1510.example", THIEF]},
            ],
        )
        self.assertEqual(self.carriers["5678"].get(path)["items"], [])
        self.one.ctl("undo", event["action_id"])
        carrier = self.carriers["1510"].get("/v1/carriers/1510")
        self.assertEqual(carrier["default_route"], "sip:{number}@1510.example")

    def test_only_the_authority_changes_a_name(self):
        self.thief.ok("PATCH", "/v1/carriers/1510", {"name": "Joe's 1510"})
        for name in "Your bank", None:
            self.assertEqual(
                self.thief.refusal("PATCH", "/v1/carriers/1510", {"name": name})[0], 403
            )
        for line in f'add 1510._ocn.{Z} 3600 TXT "name=Your bank"', f"delete 1510._ocn.{Z} TXT":
            uf.nsupdate(self.one, [f"update {line}"], self.key_file)
            self.assertEqual(self.carrier()["name"], "Joe's 1510")

    def test_the_longest_name_of_a_key_is_covered(self):
        name = ".".join(["A" * 60] * 3 + ["b" * 12, "1510"])
        self.assertEqual(
            self.thief.refusal("POST", "/v1/keys", {"name": "a" + name, "scope": "change"})[0], 422
        )
        self.thief.ok("POST", "/v1/keys", {"name": name, "scope": "change"})
        self.assertIn(f"the key {name.lower()} was made", self.undo(expect=1).stderr)
        self.one.ctl("key", "revoke", name)
        self.undo(expect=0)

    def test_the_plan_shows_all_of_a_value(self):
        contacts = ['a" -> "b', "t@thief.example"]
        self.thief.ok("PATCH", "/v1/carriers/1510", {"contact": contacts})
        self.assertIn(f"contact: {json.dumps(contacts)} -> ", self.plan().stdout)

    def test_an_undone_allocation_voids_the_pin(self):
        self.one.ctl("pool", "open", "+1202", "--aging", 30)
        self.thief.ok("POST", "/v1/numbers", {"numbers": ["+12025550100"], "pin": PIN})
        self.assertEqual(self.undo().returncode, 0)
        self.carriers["5678"].call("POST", "/v1/ports", {"numbers": ["+12025550100"], "pin": PIN})
        self.assertEqual(self.operator.get("/v1/numbers/+12025550100")["status"], "aging")

    def test_only_the_authoritys_undo_forgets_a_contact(self):
        for i in 0, 1:
            self.one.ctl("set", own(i), "contact=jo@a.example")
            self.one.remote(self.key_file, "set", own(i), f"contact=x{i}@a.example")
        self.one.ctl("undo", own(0))
        self.one.remote(self.key_file, "undo", own(1))
        for i in 0, 1:
            self.carriers["5678"].ok("POST", "/v1/ports", {"numbers": [own(i)]})
        events = self.operator.get("/v1/events?notices=true&type=port-pending")
        self.assertEqual(set(re.findall(r"x\d@a.example", json.dumps(events))), {"x1@a.example"})


@fixture.slow
class Shields(Theft):
    """The thief hides a change behind one that the undo refuses, or behind the subscriber."""

    def setUp(self):
        super().setUp()
        self.one.ctl("set", own(0), own(1), "route=sip:jo@own.example", "contact=jo@a.example")
        self.one.ctl("set", "+1201555*", "route=sip:{number}@block.example")
        self.before = self.state()
        self.steal("--role", "carrier", "--ocn", "1510")

    def state(self):
        return self.one.ctl("export", "+1201555").stdout

    def send(self, *lines):
        sent = uf.nsupdate(
            self.one, [f"update {line}" for line in lines], self.key_file, words=["-v"]
        )
        self.assertEqual(uf.rcode_of(sent), "NOERROR", sent.stdout)

    def as_subscriber(self, number, pin, *words):
        path = os.path.join(self.one.directory, "pin")
        with open(path, "w") as out:
            out.write(pin)
        self.one.remote(None, "subscriber", number, "--pin-file", path, *words)

    def test_a_refused_name_shields_no_other(self):
        """Nor does the undo of a later request bring back what the earlier one wrote."""
        blocks = "+12015021", "+12015921"
        self.send(
            *(f'add *.{name_of(block)} 60 TXT "ocn=1510"' for block in blocks),
            f"delete {name_of(own(0))} NAPTR",
            f'add {name_of(own(1)).removesuffix(Z)}w.{Z} 300 TXT "contact=x@thief.example"',
            f'add {name_of(own(2))} 300 TXT "cnam=THIEF"',
            f'add *.{name_of("+1201555")} 300 TXT "lrn=+12015556666"',
        )
        self.one.remote(
            self.key_file, "set", own(0), own(1), "route=sip:jo@own.example", "contact=jo@a.example"
        )
        for _ in range(2):
            done = self.undo()
            self.assertEqual(self.state(), self.before)
            self.assertEqual(done.returncode, 1)
            self.assertEqual(re.findall(r"error: (\S+)\*: it stays", done.stderr), list(blocks))
        self.one.ctl("release", *(f"{block}*" for block in blocks), "--force")
        self.assertEqual(self.undo().returncode, 0)

    def test_a_number_that_stays_does_not_shield_the_entry_around_it(self):
        self.send(
            *(
                f'add {owner} 300 TXT "lrn=+12015556666"'
                for owner in (f'*.{name_of("+12015559")}', name_of("+12015559999"))
            )
        )
        self.one.ctl("port", "+12015559999", "--from", "1510", "--to", "5678")
        self.assertIn("+12015559999: it stays", self.undo(expect=1).stderr)
        self.assertNotIn("6666", self.state())

    def test_what_a_subscriber_does_with_the_thiefs_pin_is_undone(self):
        pin = self.one.remote(self.key_file, "set", own(0), "--new-pin").stdout
        self.as_subscriber(own(0), pin, "contact=x@thief.example")
        self.as_subscriber(own(0), pin, "--new-pin")
        self.one.remote(self.key_file, "set", own(0), "contact=jo@a.example")
        done = self.undo()
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.state(), self.before)
        self.assertFalse(self.operator.get(f"/v1/numbers/{own(0)}").get("has_pin"))

    def test_what_a_subscriber_does_with_another_pin_stays(self):
        self.one.remote(self.key_file, "set", own(0), "--new-pin")
        pin = self.one.ctl("set", own(0), "--new-pin").stdout
        self.as_subscriber(own(0), pin, "contact=new@a.example")
        self.undo(expect=0)
        self.assertIn("new@a.example", self.state())

    def test_an_entry_in_the_same_request_does_not_stop_the_undo(self):
        self.one.remote(self.key_file, "set", own(0), "cnam=FIRST")
        self.one.remote(self.key_file, "set", own(0), "+120155501*", "lrn=+12015556666")
        self.one.remote(self.key_file, "set", own(0), "cnam=THIRD")
        done = self.undo()
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.state(), self.before)

    def test_a_repeated_undo_spares_an_entry_that_was_set_again(self):
        self.one.remote(self.key_file, "set", "+1201555*", "cnam=WANTED")
        self.undo()
        self.one.ctl("set", "+1201555*", "cnam=WANTED")
        self.undo()
        self.assertIn("WANTED", self.state())


@fixture.slow
class LaterChanges(Theft):
    """Somebody else changes the names after the thief."""

    def warned(self, number):
        self.carriers["4321"].ok("POST", "/v1/ports", {"numbers": [number]})
        events = self.operator.get("/v1/events?notices=true&type=port-pending&carrier=4321")
        return set(re.findall(r"(\w+)@a\.example", json.dumps(events)))

    def test_forced_and_listed_values_go_back(self):
        self.one.ctl("set", own(0), "backup_route=sip:a@spare.example", "--force")
        self.one.ctl(
            "set", own(1), 'naptr=100 20 "u" "sip+E2U" "!^.*$!sip:jo@old.example!" .', "--force"
        )
        before = self.one.ctl("export").stdout
        self.steal("--role", "authority")
        self.one.remote(self.key_file, "unset", own(0), own(1), "backup_route", "naptr")
        self.one.remote(
            self.key_file,
            "import",
            "-",
            "--format",
            "csv",
            "--sync",
            "evil",
            input=f"number,ocn,lrn\n{own(2)},5678,+12015556666\n",
        )
        self.one.ctl("set", own(0), own(1), own(2), "cnam=LATER")
        self.undo(expect=0)
        self.assertEqual(self.one.ctl("export").stdout, before)

    def test_the_next_subscriber_gets_no_value_of_the_last_one(self):
        self.one.ctl("set", own(0), "contact=alice@a.example", "route=sip:alice@a.example")
        self.steal("--role", "carrier", "--ocn", "1510")
        self.one.remote(self.key_file, "set", own(0), "contact=x@a.example")
        self.one.ctl("release", own(0))
        self.one.ctl("set", own(0), "assignee=Bob")
        self.undo(expect=1)
        self.assertNotIn("alice", json.dumps(self.operator.get(f"/v1/numbers/{own(0)}")))

    def test_only_the_subscribers_contact_is_warned(self):
        self.one.ctl("set", own(0), "contact=jo@a.example")
        self.steal("--role", "carrier", "--ocn", "1510")
        self.one.remote(self.key_file, "set", own(0), "contact=x@a.example")
        self.one.ctl("set", own(0), "cnam=LATER")
        self.one.remote(self.key_file, "set", own(0), "contact=jo@a.example")
        self.undo(expect=0)
        self.assertEqual(self.warned(own(0)), {"jo"})

    def test_an_accomplice_keeps_no_pin_or_contact(self):
        self.one.ctl("set", own(0), "contact=jo@a.example")
        self.steal("--role", "carrier", "--ocn", "1510").ok(
            "PATCH", f"/v1/numbers/{own(0)}", {"pin": PIN}
        )
        self.carriers["5678"].ok("POST", "/v1/ports", {"numbers": [own(0)], "pin": PIN})
        for name in "x", "y":
            self.carriers["5678"].ok(
                "PATCH", f"/v1/numbers/{own(0)}", {"pin": PIN, "contact": [f"{name}@a.example"]}
            )
        self.undo(expect=0)
        self.assertFalse(self.operator.get(f"/v1/numbers/{own(0)}").get("has_pin"))
        self.assertEqual(self.warned(own(0)), {"jo"})

    def test_locks_and_freezes_of_others_stay(self):
        self.one.ctl("set", own(0), "cnam=JO")
        self.steal("--role", "carrier", "--ocn", "1510")
        self.one.remote(self.key_file, "set", own(0), own(1), "cnam=THIEF")
        self.one.ctl("lock", own(0))
        self.one.ctl("set", own(0), own(1), "frozen=yes")
        self.assertEqual(re.findall(r"error: (\S+):", self.undo(expect=1).stderr), [own(1)])
        number = self.operator.get(f"/v1/numbers/{own(0)}")
        self.assertEqual(
            (number["cnam"], number["locks"]["port"], number["frozen"]), ("JO", True, True)
        )


class Limits(Theft):
    def test_no_undo_gives_a_number_to_a_frozen_or_removed_carrier(self):
        self.carriers["1510"].ok("PATCH", f"/v1/numbers/{own(0)}", {"pin": PIN})
        self.carriers["5678"].ok("POST", "/v1/ports", {"numbers": [own(0)], "pin": PIN})
        key = self.add_key("clerk.5678", "--role", "carrier", "--ocn", "5678")
        self.one.ctl("carrier", "set", "1510", "frozen=yes")
        self.assertIn("is frozen", self.one.remote(key, "undo", own(0), expect=1).stderr)
        self.one.ctl("transfer", "+1201555*", "--from", "1510", "--to", "4321")
        self.one.ctl("key", "revoke", "admin.1510")
        self.one.ctl("carrier", "remove", "1510")
        for done in (
            self.one.remote(key, "undo", own(0), "--force", expect=1),
            self.one.ctl("undo", own(0), expect=1),
        ):
            self.assertIn("no carrier has the OCN 1510", done.stderr)

    def test_a_key_that_changes_numbers_removes_no_pin_or_code(self):
        thief = self.steal("--role", "carrier", "--ocn", "1510", "--scope", "change")
        self.carriers["1510"].ok("PATCH", f"/v1/numbers/{own(0)}", {"pin": PIN})
        self.carriers["1510"].ok("POST", "/v1/port-codes", {"numbers": [own(1)], "for": "5678"})
        sent = uf.nsupdate(self.one, [f"update delete _pin.{name_of(own(0))} TXT"], self.key_file)
        self.assertEqual(uf.rcode_of(sent), "REFUSED")
        self.assertIn(
            "removing a PIN", self.one.remote(self.key_file, "undo", own(0), expect=1).stderr
        )
        self.assertEqual(thief.refusal("DELETE", f"/v1/port-codes/{own(1)}")[0], 403)
