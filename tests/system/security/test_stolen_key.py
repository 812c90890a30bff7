"""A thief does all that a stolen key may do, and the operator follows "When a carrier's key was
stolen" in doc/guides/operations.md. Every change is on record, and nothing is left unnamed."""

import base64
import datetime
import json
import os
import re
import shlex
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
    r"order|orders|ordered|values|due|consent|open|file|erase|pending|declined|synced)\._registry\."
    r"|\._secrets\._registry\.")

# Calls that change nothing that registrars share, or only with the operator's rights
NOT_FOR_THIEVES = {"/v1/parse", "/v1/lookups", "/v1/cancellation", "/v1/login"}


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
                self.add_key(f"admin.{ocn}", "--role", "carrier", "--ocn", ocn))
            self.one.ctl("carrier", "set", ocn, f"name=Joe's {ocn}", "contact=a@a.example",
                         "contact=b@a.example", f"default_route=sip:{{number}}@{ocn}.example")
            self.one.ctl("allocate", block, "--ocn", ocn)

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

    def undo(self):
        return self.one.ctl("undo", "--by", "lost.1510", "--since", self.since, expect=None)

    def follow_advice(self, done):
        """Paste what an undo has printed into a shell, with the lines for nsupdate in an unquoted
        here-document. All must succeed, and create no file. Returns whether there was anything."""
        commands = re.findall(r"^    (e164ctl .*)", done.stderr, re.M)
        updates = re.findall(r"^    (update .*)", done.stderr, re.M)
        ctl = shlex.join([fixture.program("e164ctl"), "--config", self.one.config])
        script = ["set -e", f'e164ctl() {{ {ctl} "$@"; }}', *commands]
        if updates:
            script += [
                shlex.join([fixture.tool("nsupdate"), "-v", "-k", f"{self.one.state}/authority.key"])
                + " <<EOF", "server {} {}".format(*self.one.address), f"zone {Z}", *updates, "send", "EOF"]
        home = fixture.scratch()
        fixture.run(["sh", "-c", "\n".join(script)], cwd=home)
        self.assertEqual(os.listdir(home), [])
        return bool(commands or updates)


class EachKey(Theft):
    def setUp(self):
        super().setUp()
        for ocn, number in ("1510", own), ("5678", rival):
            self.carriers[ocn].ok("PATCH", "/v1/numbers", {
                "numbers": [f"{number(0)}..{number(19)}"],
                "set": {"pin": PIN, "subscriber": {"contact": ["jo@example.net"]}}})
        admin = self.carriers["1510"]
        admin.ok("PATCH", "/v1/carriers/1510", {"certificates": [cf.make("1510")]})
        admin.ok("POST", "/v1/port-codes", {"numbers": [own(4), own(14)], "for": "5678"})
        self.one.ctl("lock", own(8))
        self.one.ctl("pool", "open", "+1202")
        self.one.ctl("allocate", "+12025550100", "--ocn", "1510")
        self.one.ctl("release", "+12025550100")
        self.orders = [self.carriers["5678"].ok("POST", "/v1/ports", {"numbers": [own(i)]})["id"]
                       for i in (5, 15)]
        for name in "shop", "clerk", "till":
            self.add_key(f"{name}.1510", "--role", "carrier", "--ocn", "1510", "--scope", "change")
        self.one.ctl("set", "+12015553*", "+12015554*", "+12015558*", "cnam=ENTRY")
        self.one.ctl("transfer", "+12015558*", "--from", "1510", "--to", "4321")
        self.one.ctl("carrier", "add", "9999", "name=Idle", "contact=idle@a.example")
        self.one.ctl("member", "invite", "r2")
        for name in LISTS:
            self.sync(name)
        self.one.ctl("sync", "end", "ports")
        for i in 7, 17:
            admin.ok("PATCH", f"/v1/numbers/{own(i)}", {"properties": {"cnam": "HONEST"}})

    def sync(self, name, *words, expect=0):
        return self.one.ctl("import", "-", "--format", "csv", "--sync", name, *words,
                            input=f"number,ocn\n{LISTS[name]}\n", expect=expect)

    def calls(self, is_authority):
        routed = {"properties": {"route": THIEF}}
        holder = {"carrier": "1510"} if is_authority else {}
        proof = {"from": "5678", "to": "1510"} if is_authority else {"pin": PIN}
        return [
            ("PATCH", f"/v1/numbers/{own(0)}", routed),
            ("PATCH", f"/v1/numbers/{own(1)}", {"pin": "thief-38217"}),
            ("PATCH", f"/v1/numbers/{own(8)}", {"locks": {"port": False}}),
            ("PATCH", "/v1/numbers", {"numbers": ["+1201555*"], "set": routed}),
            ("POST", "/v1/numbers", {"numbers": ["+12015920000"], **holder}),
            ("POST", "/v1/numbers/release", {"numbers": [own(2)]}),
            ("POST", "/v1/numbers/reinstate", {"numbers": ["+12025550100"]}),
            ("POST", "/v1/port-codes", {"numbers": [own(3)], "for": "5678"}),
            ("DELETE", f"/v1/port-codes/{own(4)}", None),
            ("POST", "/v1/ports", {"numbers": [rival(0)], **proof}),
            ("POST", f"/v1/ports/{self.orders[0]}/approve", {}),
            ("POST", "/v1/undo", {"number": own(7), "last": True}),
            ("POST", "/v1/imports", f"number,ocn,route\n{own(6)},1510,{THIEF}\n",
             {"Content-Type": "text/csv"}),
            ("POST", "/v1/imports/records", b"\0\0\0\0\0\0\0\1\0\0\1\54\0\1\0\4\4\3www\300\0\2\1",
             {"Content-Type": "application/octet-stream"}),
            ("PATCH", "/v1/carriers/1510", {
                "default_route": THIEF, "default_lrn": "+12015550000", "website": "https://thief.example",
                "contact": ["a@a.example", "$(thief)'@a.example"],
                "certificates": [cf.make("1510")]}),
            ("PATCH", "/v1/numbers", {"numbers": ["+12015558*"], "carrier": "1510", "set": routed}),
            ("POST", "/v1/numbers/release", {"numbers": ["+12015553*"]}),
            ("POST", "/v1/imports?ocn=1510", f"route_prefix,route\n+12015555*,{THIEF}\n",
             {"Content-Type": "text/csv"}),
            ("POST", "/v1/imports?relabel=true&force=true", f"number,from,ocn\n{own(9)},1510,4321\n",
             {"Content-Type": "text/csv"}),
            ("PUT", "/v1/lists/plan/end", None),
            ("DELETE", "/v1/lists/ports/end", None),
            ("POST", "/v1/carriers/6666", {"name": "Thief"}),
            ("POST", "/v1/transfers", {"numbers": ["+1201556*"], "from": "5678", "to": "6666"}),
            ("DELETE", "/v1/carriers/9999", None),
            ("PATCH", "/v1/pools/1201", {"consent_hours": 1}),
            ("PATCH", "/v1/pools/1203", {"open": True}),
            ("PATCH", "/v1/authority", {"sign_on_url": "https://thief.example"}),
            ("PATCH", "/v1/registry", {"country": "GB"}),
            ("POST", "/v1/keys", {"name": "spare.1510", "role": "carrier", "ocn": "1510", "scope": "change"}),
            ("POST", "/v1/keys/rotate", {"names": ["shop.1510"]}),
            ("DELETE", "/v1/keys/clerk.1510", None),
            ("POST", "/v1/secrets/renew", None),
            ("POST", "/v1/pins/void?since=1", None),
            ("DELETE", "/v1/members/r2", None),
            ("PUT", "/v1/name-server", {"name": "ns9", "address": "192.0.2.66"}),
            ("POST", "/v1/dnssec/enable", None),
            ("PUT", "/v1/leader", {"name": "r1"}),
            ("PATCH", "/v1/members/r2", {"address": "192.0.2.66:7300"}),
            ("PATCH", "/v1/carriers/5678", {"frozen": True, "name": "Gone"})]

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
            f"add update.{Z} 3600 AAAA 2001:db8::66"]

    def state(self):
        """DNS and all rights, as a set of lines."""
        lines = {line for line in self.one.ctl("export", "--format", "zone").stdout.splitlines()
                 if not re.search(r"^;|\sSOA\s", line)}
        lines |= set(self.one.ctl("export", "--format", "csv").stdout.splitlines())
        for path, members in (("keys", "name role ocn scope"), ("port-codes", "number numbers for"),
                              ("members", "name state")):
            lines |= {json.dumps([path, *map(item.get, members.split())])
                      for item in self.operator.get(f"/v1/{path}")["items"]}
        for number in *map(own, range(20)), *map(rival, range(20)):
            lines.add(f"{number} {self.operator.get(f'/v1/numbers/{number}').get('has_pin')}")
        return lines | {f"{name} has ended" for name in LISTS
                        if "[list-ended]" in self.sync(name, "--dry-run", expect=None).stderr}

    def assert_on_record(self):
        """Each changed name has an event of its request."""
        events = self.operator.get("/v1/events?limit=1000")["items"]
        for request in self.operator.get("/v1/changes?cursor=1-0&limit=1000")["items"]:
            named = set()
            for event in (one for one in events if one["slot"] == request["slot"]):
                named |= {event.get("number")} | {{
                    "carrier-changed": f"{event.get('carrier')}._ocn.{Z}",
                    "pool-changed": f"{event.get('pool', '')[1:]}._pool.{Z}",
                    "zone-changed": event.get("name"),
                    "member-changed": f"{event.get('name')}._registrar._registry.{Z}",
                    "registry-changed": f"_{event.get('what', [''])[0].split('-')[0]}._registry.{Z}",
                }.get(event["type"], f"{event.get('name')}._key._registry.{Z}")}
            for name in request["names"]:
                if not WITHOUT_EVENT.search(name["name"]):
                    self.assertIn(subject_of(name), named, request["slot"])

    def play(self, *words):
        """Returns the calls and updates that were refused, and the errors of the last undo."""
        before = self.state()
        thief = self.steal(*words)
        refused = [line for line in self.updates() if uf.rcode_of(
            uf.nsupdate(self.one, [f"update {line}"], self.key_file)) != "NOERROR"]
        refused += [call[1] for call in self.calls("authority" in words)
                    if thief.call(*call).status >= 300]
        self.one.ctl("key", "revoke", "lost.1510")
        for _ in range(4):
            done = self.undo()
            if done.returncode == 0 or not self.follow_advice(done):
                break
        self.assertEqual(self.state(), before, done.stderr)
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
        self.assertRegex(errors, r"^error: DNSKEY was unset, and is now \d+$")

    def test_carrier_with_all_rights(self):
        refused, errors = self.play("--role", "carrier", "--ocn", "1510")
        self.assertNotIn("/v1/carriers/1510", refused)
        self.assertEqual(errors, "")

    @fixture.slow
    def test_porting_clerk(self):
        refused, errors = self.play("--role", "carrier", "--ocn", "1510", "--scope", "port")
        self.assertNotIn("/v1/ports", refused)
        self.assertEqual(len([one for one in refused if re.search(r" 1510._ocn|s/1510", one)]), 3)
        self.assertEqual(errors, "")

    @fixture.slow
    def test_key_that_changes_numbers(self):
        refused, errors = self.play("--role", "carrier", "--ocn", "1510", "--scope", "change")
        self.assertNotIn("/v1/numbers", refused)
        self.assertEqual(errors, "")

    @fixture.slow
    def test_carrier_that_reads(self):
        self.play("--role", "carrier", "--ocn", "1510", "--scope", "read")

    @fixture.slow
    def test_reader(self):
        self.play("--role", "reader")

    @fixture.slow
    def test_transfer(self):
        self.play("--role", "transfer")


class Leftovers(Theft):
    def setUp(self):
        super().setUp()
        self.thief = self.steal("--role", "carrier", "--ocn", "1510")

    def carrier(self):
        return self.operator.get("/v1/carriers/1510")

    def test_keys_of_the_thief_are_covered(self):
        """Also one that the thief has revoked, which `key revoke` does not name."""
        before = self.carrier()
        made = self.one.remote(self.key_file, "key", "add", "spare.1510", "--role", "carrier",
                               "--ocn", "1510", "--scope", "all")
        for i, one in enumerate((self.thief, api.Client(self.one, uf.Key(made.stdout)))):
            one.ok("PATCH", "/v1/carriers/1510", {"default_route": f"sip:{{number}}@t{i}.example"})
            one.ok("PATCH", f"/v1/numbers/{own(0)}", {"properties": {"cnam": f"THIEF {i}"}})
        self.thief.ok("DELETE", "/v1/keys/spare.1510")
        honest = self.client(self.add_key("spare.1510", "--role", "carrier", "--ocn", "1510"))
        honest.ok("PATCH", f"/v1/numbers/{own(1)}", {"properties": {"cnam": "HONEST"}})
        self.assertTrue(self.follow_advice(self.undo()))
        self.assertEqual(self.carrier(), before)
        self.assertNotIn("THIEF", self.one.ctl("show", own(0)).stdout)
        self.assertIn("HONEST", self.one.ctl("show", own(1)).stdout)
        self.assertNotIn("error:", self.undo().stderr)

    def test_advice_spares_what_others_have_set_since(self):
        self.thief.ok("PATCH", "/v1/carriers/1510", {"default_route": THIEF, "contact": ["t@t.example"]})
        self.one.ctl("carrier", "set", "1510", "frozen=yes", "default_route=sip:{number}@new.example",
                     "contact=t@t.example", "contact=c@a.example")
        done = self.undo()
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, r"was sip:{number}@1510.example, .*somebody else")
        self.follow_advice(done)
        self.assertEqual([self.carrier()[name] for name in ("frozen", "default_route", "contact")], [
            True, "sip:{number}@new.example", ["a@a.example", "b@a.example", "c@a.example"]])

    def test_a_former_holder_does_not_learn_that_a_number_has_no_pin(self):
        carrier = self.carriers["1510"]
        for i in 0, 1:
            carrier.ok("PATCH", f"/v1/numbers/{own(i)}", {"pin": PIN})
            self.thief.ok("PATCH", f"/v1/numbers/{own(i)}", {"pin": "thief-38217"})
        self.one.ctl("port", own(1), "--from", "1510", "--to", "5678")
        admin = os.path.join(self.one.directory, "admin.1510.key")
        told = self.one.remote(admin, "undo", "--by", "lost.1510", "--since", self.since, expect=None)
        for done, numbers in (told, [own(0)]), (self.undo(), [own(0), own(1)]):
            self.assertEqual(re.findall(r"(\+\d+).*lost its PIN", done.stderr), numbers)

    def test_ports_with_a_code_of_the_thief_are_covered(self):
        orders = []
        for i, issuer, more in ((0, self.thief, {}), (1, self.thief, {"activation": "manual"}),
                                (2, self.carriers["1510"], {})):
            code = issuer.ok("POST", "/v1/port-codes", {"numbers": [own(i)], "for": "5678"})["code"]
            orders.append(self.carriers["5678"].ok(
                "POST", "/v1/ports", {"numbers": [own(i)], "code": code, **more})["id"])
        self.assertIn(f"the port order {orders[1]} stands", self.undo().stderr)
        self.assertEqual([self.operator.get(f"/v1/numbers/{own(i)}")["carrier"]["ocn"]
                          for i in range(3)], ["1510", "1510", "5678"])

    def test_ports_with_a_pin_of_the_thief_are_covered(self):
        """The carrier has replaced the third PIN, so that port is the subscriber's."""
        for i in range(3):
            self.thief.ok("PATCH", f"/v1/numbers/{own(i)}", {"pin": PIN})
        self.carriers["1510"].ok("PATCH", f"/v1/numbers/{own(2)}", {"pin": PIN})
        for i, more in enumerate(({}, {"activation": "manual"}, {})):
            order = self.carriers["5678"].ok("POST", "/v1/ports", {"numbers": [own(i)], "pin": PIN, **more})
            if more:
                self.carriers["5678"].ok("POST", f"/v1/ports/{order['id']}/activate")
        self.undo()
        self.assertEqual([self.operator.get(f"/v1/numbers/{own(i)}")["carrier"]["ocn"]
                          for i in range(3)], ["1510", "1510", "5678"])

    def test_a_number_that_an_accomplice_has_changed_is_named_and_comes_back_alone(self):
        """The first number was unassigned, so its release looks like the end of an allocation."""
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
        accomplice.ok("PATCH", f"/v1/numbers/{own(2)}", {"properties": {"cnam": "OURS"}})
        report = self.undo().stderr
        self.assertIn("e164ctl undo ACTION_ID NUMBER --force", report)
        for number in numbers:
            self.assertIn(f"{number}: it has changed since", report)
            port = json.loads(self.one.ctl("history", number, "--type", "ported", "--json").stdout)
            self.one.ctl("undo", port["action_id"], number, "--force")
        self.assertEqual(set(re.findall(r"(\+\d+): it has changed", self.undo().stderr)), {own(3)})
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
        ctl("transfer", "+1201555*", "--from", "1510", "--to", "5678", "route=sip:{number}@next.example")

        def hosts():
            return [self.operator.get(f"/v1/numbers/{number}")["uri"].partition("@")[2]
                    for number in (own(0), "+12015551000", "+12015552000", own(1))]

        self.assertEqual(hosts(), ["thief.example"] * 3 + ["next.example"])
        done = self.undo()
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(hosts(), ["block.example", "block.example", "pbx.example", "next.example"])
        self.assertEqual(ctl("routes", "--ocn", "1510", "--format", "csv").stdout, table)

    def test_force_reverts_no_port_unannounced(self):
        self.one.remote(self.key_file, "set", own(0), "cnam=THIEF")
        self.one.remote(self.key_file, "allocate", "+12015922*")
        self.one.ctl("port", own(0), "--from", "1510", "--to", "5678")
        self.assertIn("force its release", self.undo().stderr)
        forced = self.one.ctl("undo", "--by", "lost.1510", "--since", self.since, "--force")
        self.assertRegex(forced.stderr, "0100: .* takes it from 5678")

    def test_a_replacement_of_the_same_name_is_spared(self):
        self.thief.ok("PATCH", f"/v1/numbers/{own(0)}", {"properties": {"cnam": "THIEF"}})
        self.one.ctl("key", "revoke", "lost.1510")
        new = self.client(self.add_key("lost.1510", "--role", "carrier", "--ocn", "1510"))
        new.ok("PATCH", f"/v1/numbers/{own(1)}", {"properties": {"cnam": "HONEST"}})
        new.ok("POST", "/v1/keys", {"name": "shop.1510", "role": "carrier", "ocn": "1510", "scope": "change"})
        self.assertRegex(self.undo().stderr, "^warning: the key was revoked and replaced.*\n$")
        self.assertNotIn("THIEF", self.one.ctl("show", own(0)).stdout)
        self.assertIn("HONEST", self.one.ctl("show", own(1)).stdout)

    def test_a_value_that_somebody_has_set_again_stays(self):
        self.thief.ok("PATCH", "/v1/carriers/1510", {"default_lrn": "+12015550000"})
        for value in "", "+12015550000":
            self.one.ctl("carrier", "set", "1510", f"default_lrn={value}")
        self.assertEqual(self.undo().stderr, "")

    def test_only_the_carrier_and_the_authority_see_its_event(self):
        self.thief.ok("PATCH", "/v1/carriers/1510", {"default_route": THIEF})
        path = "/v1/events?type=carrier-changed&carrier=1510&order=newest"
        event = self.carriers["1510"].get(path)["items"][0]
        self.assertEqual([event[name] for name in ("key", "what", "changes")], [
            "lost.1510", ["default_route"], {"default_route": ["sip:{number}@1510.example", THIEF]}])
        self.assertEqual(self.carriers["5678"].get(path)["items"], [])
        self.assertIn("carrier set 1510", self.one.ctl("undo", event["action_id"], expect=1).stderr)

    def test_only_the_authority_changes_a_name(self):
        self.thief.ok("PATCH", "/v1/carriers/1510", {"name": "Joe's 1510"})
        for name in "Your bank", None:
            self.assertEqual(self.thief.refusal("PATCH", "/v1/carriers/1510", {"name": name})[0], 403)
        for line in f'add 1510._ocn.{Z} 3600 TXT "name=Your bank"', f"delete 1510._ocn.{Z} TXT":
            uf.nsupdate(self.one, [f"update {line}"], self.key_file)
            self.assertEqual(self.carrier()["name"], "Joe's 1510")

    def test_the_longest_name_of_a_key_is_covered(self):
        name = ".".join(["A" * 60] * 3 + ["b" * 12, "1510"])
        self.assertEqual(self.thief.refusal("POST", "/v1/keys", {"name": "a" + name, "scope": "change"})[0], 422)
        self.thief.ok("POST", "/v1/keys", {"name": name, "scope": "change"})
        done = self.undo()
        self.assertIn(f"e164ctl key revoke {name.lower()}\n", done.stderr)
        self.follow_advice(done)
        self.assertEqual(self.undo().stderr, "")

    def test_the_report_shows_all_of_a_value(self):
        self.thief.ok("PATCH", "/v1/carriers/1510", {"contact": ["a;`b`  c", "t@thief.example"]})
        report = self.undo().stderr
        self.assertIn(r"a\059\096b\096 \032c", report)
        self.assertIn("t@thief.example", report)

    def test_an_undone_allocation_voids_the_pin(self):
        self.one.ctl("pool", "open", "+1202", "--aging", 30)
        self.thief.ok("POST", "/v1/numbers", {"numbers": ["+12025550100"], "set": {"pin": PIN}})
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
        sent = uf.nsupdate(self.one, [f"update {line}" for line in lines], self.key_file, words=["-v"])
        self.assertEqual(uf.rcode_of(sent), "NOERROR", sent.stdout)

    def as_subscriber(self, number, pin, *words):
        path = os.path.join(self.one.directory, "pin")
        with open(path, "w") as out:
            out.write(pin)
        self.one.remote(None, "subscriber", number, "--pin-file", path, *words)

    def test_a_refused_name_shields_no_other(self):
        """Nor does the undo of a later request bring back what the earlier one wrote."""
        blocks = "+12015021", "+12015921"
        self.send(*(f'add *.{name_of(block)} 60 TXT "ocn=1510"' for block in blocks),
                  f"delete {name_of(own(0))} NAPTR",
                  f'add {name_of(own(1)).removesuffix(Z)}w.{Z} 300 TXT "contact=x@thief.example"',
                  f'add {name_of(own(2))} 300 TXT "cnam=THIEF"',
                  f'add *.{name_of("+1201555")} 300 TXT "lrn=+12015556666"')
        self.one.remote(self.key_file, "set", own(0), own(1), "route=sip:jo@own.example",
                        "contact=jo@a.example")
        for _ in range(2):
            done = self.undo()
            self.assertEqual(self.state(), self.before)
            self.assertEqual(done.returncode, 1)
            self.assertEqual(re.findall(r"error: (\S+)\*: it routes calls", done.stderr), list(blocks))
        self.one.ctl("release", *(f"{block}*" for block in blocks), "--force")
        self.assertEqual(self.undo().returncode, 0)

    def test_a_refused_name_does_not_shield_the_block_around_it(self):
        self.one.ctl("allocate", "+12015559999", "--ocn", "1510")
        self.one.ctl("set", "+12015559*", "cnam=HONEST")
        self.send(f'add *.{name_of("+12015921")} 60 TXT "ocn=1510"',
                  *(f'add {owner} 300 TXT "cnam=THIEF"' for owner in (
                      f'*.{name_of("+12015559")}', name_of("+12015559999"))))
        self.one.ctl("set", "+12015559999", "cnam=LATER")
        self.assertIn("+12015559999: it has changed since", self.undo().stderr)
        self.assertNotIn("THIEF", self.state())
        self.assertIn("LATER", self.state())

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
        self.assertEqual(self.undo().returncode, 1)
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


class LeftRoutes(Theft):
    """Somebody else changes the names after the thief, so that the undo leaves them."""

    def shielded(self, *lines):
        self.steal("--role", "carrier", "--ocn", "1510")
        sent = uf.nsupdate(self.one, [f"update {line}" for line in lines], self.key_file, words=["-v"])
        self.assertEqual(uf.rcode_of(sent), "NOERROR", sent.stdout)
        owners = {line.split()[1].replace(f"w.{Z}", Z) for line in lines}
        sent = uf.nsupdate(self.one, [f'update add {owner} 300 TXT "x-later=yes"' for owner in owners],
                           f"{self.one.state}/authority.key", words=["-v"])
        self.assertEqual(uf.rcode_of(sent), "NOERROR", sent.stdout)

    def commands(self):
        done = self.undo()
        self.assertEqual(done.returncode, 1)
        self.follow_advice(done)
        return re.findall("(?m)^    e164ctl (.*)", done.stderr)

    def test_what_others_have_set_since_is_not_listed(self):
        self.one.ctl("set", f"{own(0)}..{own(3)}", "lrn=+12015550000")
        self.shielded(*(f'add {name_of(own(i))} 60 TXT "{text}"' for i in range(4)
                        for text in ("lrn=+12015556666", *["inherit=defaults"][:i == 3])))
        self.one.ctl("set", own(1), "lrn=+12015551111")
        self.one.ctl("unset", own(2), "lrn")
        self.one.ctl("port", own(3), "--from", "1510", "--to", "5678")
        self.assertEqual(self.commands(), [f"set {own(0)} lrn=+12015550000"])

    def test_the_undo_brings_back_no_route_or_contact_of_the_thiefs(self):
        """The thief has put the right values back, so reverting that request alone would do harm."""
        names = own(0), own(1), "+120155509*"
        right = {"route": "sip:{number}@own.example", "backup_route": "sip:{number}@spare.example",
                 "lrn": "+12015550000"}
        words = [f"{name}={value}" for name, value in right.items()]
        self.one.ctl("set", *names, *words)
        self.one.ctl("set", own(0), "contact=jo@a.example")
        self.steal("--role", "carrier", "--ocn", "1510")
        self.one.remote(self.key_file, "set", own(0), names[2], f"route={THIEF}", "lrn=+12015556666")
        self.one.remote(self.key_file, "set", own(0), "contact=x@thief.example")
        self.one.remote(self.key_file, "unset", own(1), "route")
        self.one.ctl("set", *names, "cnam=LATER")
        self.one.remote(self.key_file, "set", *names, *words)
        self.one.remote(self.key_file, "set", own(0), "contact=jo@a.example")
        self.assertEqual(self.commands(), [])
        for name in names:
            values = self.operator.get(f"/v1/numbers/{name}")["properties"]
            self.assertEqual({key: values.get(key) for key in (*right, "cnam")}, {**right, "cnam": "LATER"})
        self.assertEqual(self.operator.get(f"/v1/numbers/{own(0)}")["subscriber"]["contact"], ["jo@a.example"])

    def test_a_repeated_undo_reverts_nothing_that_was_set_after_the_first(self):
        self.shielded(f'add {name_of(own(0))} 300 TXT "lrn=+12015556666"')
        self.one.remote(self.key_file, "set", own(0), "lrn=+12015557777")
        self.assertEqual(self.commands(), [])
        self.assertNotIn("lrn", self.operator.get(f"/v1/numbers/{own(0)}")["properties"])
        for lrn in "+12015556666", "+12015557777":
            self.one.ctl("set", own(0), f"lrn={lrn}")
            self.undo()
            self.assertEqual(self.operator.get(f"/v1/numbers/{own(0)}")["properties"]["lrn"], lrn)

    def test_the_next_subscriber_gets_no_value_of_the_last_one(self):
        self.one.ctl("set", own(0), own(1), own(2), "contact=alice@a.example", "route=sip:alice@a.example")
        self.steal("--role", "carrier", "--ocn", "1510")
        self.one.remote(self.key_file, "set", own(0), "contact=x@thief.example")
        self.one.remote(self.key_file, "unset", own(1), own(2), "contact", "route")
        self.one.ctl("release", own(0), own(1), own(2))
        self.one.ctl("set", own(0), own(1), "assignee=Bob")
        self.one.remote(self.key_file, "set", own(0), own(1), "contact=y@thief.example")
        self.one.ctl("set", own(0), own(1), "cnam=BOB")
        self.one.remote(self.key_file, "set", own(0), own(1), "contact=z@thief.example")
        self.one.remote(self.key_file, "set", own(2), "route=sip:alice@a.example")
        self.commands()
        for i in range(3):
            self.assertNotRegex(json.dumps(self.operator.get(f"/v1/numbers/{own(i)}")), "alice|thief")

    def test_a_route_that_the_undo_removes_and_cannot_set_again_is_listed(self):
        self.one.ctl("set", own(0), "backup_route=sip:a@spare.example", "--force")
        self.steal("--role", "authority")
        self.one.remote(self.key_file, "unset", own(0), "backup_route")
        self.one.ctl("set", own(0), "cnam=LATER")
        self.one.remote(self.key_file, "set", own(0), "backup_route=sip:a@spare.example", "--force")
        self.assertEqual(self.commands(), [f"set {own(0)} backup_route=sip:a@spare.example --force"])

    def test_a_contact_of_the_thiefs_is_listed_but_not_to_a_former_holder(self):
        self.one.ctl("set", own(0), own(1), "contact=jo@a.example")
        self.shielded(*(f'add {name_of(own(i)).removesuffix(Z)}w.{Z} 300 TXT "contact=x@a.example"'
                        for i in (0, 1)))
        self.one.ctl("port", own(1), "--from", "1510", "--to", "5678")
        self.one.ctl("set", own(1), "contact=x@a.example", "contact=new@a.example")
        done = self.one.remote(os.path.join(self.one.directory, "admin.1510.key"),
                               "undo", "--by", "lost.1510", "--since", self.since, expect=1)
        self.assertEqual(re.findall("(?m)^    e164ctl (.*)", done.stderr),
                         [f"set {own(0)} contact=jo@a.example"])
        self.assertNotIn("new@a.example", done.stderr)

    def test_the_subscribers_contact_is_not_forgotten_for_the_thiefs(self):
        """The undo reverts the request that put it back, but not the one that had removed it."""
        self.one.ctl("set", own(0), "contact=jo@a.example")
        whois = name_of(own(0)).removesuffix(Z) + f"w.{Z}"
        self.shielded(f'delete {whois} TXT "contact=jo@a.example"', f'add {whois} 300 TXT "contact=x@a.example"')
        self.one.remote(self.key_file, "set", own(0), "contact=jo@a.example")
        self.commands()
        self.carriers["5678"].ok("POST", "/v1/ports", {"numbers": [own(0)]})
        self.assertIn("jo@a.example", json.dumps(self.operator.get("/v1/events?notices=true&type=port-pending")))

    def test_an_entry_is_repaired_in_its_table_after_its_block_has_moved(self):
        self.shielded(f'add 1510._route.{name_of("+1201555")} 60 TXT "lrn=+12015556666"')
        self.one.ctl("transfer", "+1201555*", "--from", "1510", "--to", "5678", "lrn=+12015560000")
        self.assertEqual(self.commands(), ["unset '+1201555*' lrn --ocn 1510"])
        self.assertEqual(self.operator.get(f"/v1/numbers/{own(0)}")["properties"]["lrn"], "+12015560000")

    def test_the_repair_of_a_route_gives_its_backup_again(self):
        self.one.ctl("set", own(0), "route=sip:a@own.example", "backup_route=sip:a@spare.example")
        self.shielded(f"delete {name_of(own(0))} NAPTR", *(
            f'add {name_of(own(0))} 60 NAPTR 100 {preference} u E2U+sip "!^.*$!sip:a@{host}.example!" .'
            for preference, host in ((10, "thief"), (20, "spare"))))
        self.commands()
        values = self.operator.get(f"/v1/numbers/{own(0)}")["properties"]
        self.assertEqual((values["route"], values["backup_route"]),
                         ("sip:a@own.example", "sip:a@spare.example"))

    def test_a_value_that_was_forced_is_forced_again(self):
        record = '100 20 "u" "sip+E2U" "!^.*$!sip:jo@old.example!" .'
        self.one.ctl("set", own(0), f"naptr={record}", "--force")
        self.shielded(f"delete {name_of(own(0))} NAPTR", f'add {name_of(own(0))} 60 TXT "lrn=+12015556666"')
        self.commands()
        self.assertEqual(self.operator.get(f"/v1/numbers/{own(0)}")["properties"]["naptr"], [record])

    def test_a_backup_without_a_route_is_forced_again(self):
        self.one.ctl("set", own(0), "backup_route=sip:a@spare.example", "--force")
        self.one.ctl("set", own(1), 'naptr=200 10 "u" "E2U+sip" "!^.*$!sip:a@spare.example!" .', "--force")
        self.shielded(*(line for i in (0, 1) for line in (
            f"delete {name_of(own(i))} NAPTR",
            f'add {name_of(own(i))} 60 NAPTR 100 10 u E2U+sip "!^.*$!sip:a@thief.example!" .')))
        self.commands()
        for i in 0, 1:
            self.assertEqual(self.operator.get(f"/v1/numbers/{own(i)}")["uri"], "sip:a@spare.example")

    def test_a_value_of_a_list_gets_a_command_once_the_list_has_ended(self):
        self.steal("--role", "authority")
        self.one.remote(self.key_file, "import", "-", "--format", "csv", "--sync", "evil",
                        input=f"number,ocn,lrn\n{own(0)},5678,+12015556666\n")
        self.one.ctl("set", own(0), "cnam=LATER")
        self.assertIn("comes from the list 'evil'", self.undo().stderr)
        self.assertEqual(self.commands(), [])
        self.one.ctl("sync", "end", "evil")
        self.assertEqual(self.commands(), [f"unset {own(0)} lrn"])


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
        for done in (self.one.remote(key, "undo", own(0), "--force", expect=1),
                     self.one.ctl("undo", own(0), expect=1)):
            self.assertIn("no carrier has the OCN 1510", done.stderr)

    def test_a_key_that_changes_numbers_removes_no_pin_or_code(self):
        thief = self.steal("--role", "carrier", "--ocn", "1510", "--scope", "change")
        self.carriers["1510"].ok("PATCH", f"/v1/numbers/{own(0)}", {"pin": PIN})
        self.carriers["1510"].ok("POST", "/v1/port-codes", {"numbers": [own(1)], "for": "5678"})
        sent = uf.nsupdate(self.one, [f"update delete _pin.{name_of(own(0))} TXT"], self.key_file)
        self.assertEqual(uf.rcode_of(sent), "REFUSED")
        self.assertIn("removing a PIN", self.one.remote(self.key_file, "undo", own(0), expect=1).stderr)
        self.assertEqual(thief.refusal("DELETE", f"/v1/port-codes/{own(1)}")[0], 403)
