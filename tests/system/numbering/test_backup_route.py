"""A backup belongs to the route beside it: calls neither go to it first, nor fail over to the
server of an earlier customer or carrier."""

from fixtures import fixture, sheets, update_fixture as uf, wire

BLOCK, ANN, BOB = "+1201555*", "+12015550100", "+12015550102"
NAMES = ANN, "+120155501*"  # a number and an entry; ANN is served by either
HEAD = "number,route,backup_route"
LIST_HEAD = "number,ocn,route,backup_route"
SMS = '100 50 "u" "E2U+sms:tel" "!^(.*)$!tel:\\\\1!" .'


def uri(host):
    return f"sip:x@{host}"


def record(host, preference):
    return f'100 {preference} "u" "E2U+sip" "!^.*$!{uri(host)}!" .'


def owner(name):
    return ".".join(reversed(name[1:])) + f".{fixture.ZONE}."


class Registry(sheets.Registry):
    def setUp(self):
        super().setUp()
        self.a, self.b = self.carrier("A"), self.carrier("B")

    def hosts(self, number=ANN):
        """Where DNS sends calls, in the order in which callers try."""
        query = wire.query(wire.owner_of(number[1:], fixture.ZONE), "NAPTR")
        answer = wire.sections(wire.ask_udp(self.registrar.address, query))[1][0]
        return " ".join(
            rdata.split(b"@")[1].split(b"!")[0].decode()
            for rdata in sorted(one[3] for one in answer)
            if b"@" in rdata
        )

    def patch(self, name, query="", client=None, **properties):
        """The answer's body."""
        return (client or self.a).call("PATCH", f"/v1/numbers/{name}{query}", properties).body

    def pair(self, name, route="pbx", backup="spare"):
        self.assertNotIn("code", self.patch(name, route=uri(route), backup_route=uri(backup)))

    def update(self, *lines):
        """By the authority, without force."""
        return uf.rcode_of(uf.nsupdate(self.registrar, [f"update {line}" for line in lines]))


class Block(Registry):
    def setUp(self):
        super().setUp()
        self.ctl(
            "allocate", BLOCK, "--ocn", "A", f"route={uri('one')}", f"backup_route={uri('two')}"
        )

    def each_name(self):
        for name in NAMES:
            yield name
            self.ctl("unset", name, "route")


@fixture.slow
class Edits(Block):
    def test_they_are_inherited_as_a_pair(self):
        self.assertEqual(self.hosts(), "one two")
        self.assertRegex(
            self.ctl("show", ANN).stdout, r"Backup route +sip:x@two +\(from the entry \+1201555\*\)"
        )
        self.assertEqual(self.a.get("/v1/routes")["items"][0]["backup_route"], uri("two"))
        for name in self.each_name():
            self.patch(name, route=uri("pbx"))
            self.assertEqual(self.hosts(), "pbx")
            self.assertEqual(fixture.public(self.show(ANN)), {"route": uri("pbx")})

    def test_a_backup_alone_is_refused_unless_forced(self):
        for name in self.each_name():
            for values in {"backup_route": uri("spare")}, {"naptr": [record("spare", 30)]}:
                self.assertEqual(self.patch(name, **values)["code"], "invalid-value")
            self.assertEqual(
                self.patch(name, route=None, backup_route=uri("x"))["code"], "invalid-value"
            )
            self.assertEqual(self.hosts(), "one two")
            self.ctl("set", name, f"backup_route={uri('spare')}", "--force")
            self.assertNotIn("code", self.patch(name, cnam="LATER", backup_route=uri("spare")))
            self.assertEqual(self.hosts(), "spare")

    def test_a_route_cannot_be_removed_from_under_its_backup(self):
        for name in self.each_name():
            self.pair(name)
            self.assertEqual(
                self.patch(name, route=None, backup_route=uri("spare"))["code"], "invalid-value"
            )

    def test_none_has_no_backup_and_is_none(self):
        for name in self.each_name():
            self.ctl("set", name, "route=none", f"backup_route={uri('spare')}", "--force", expect=1)
            self.pair(name)
            self.assertIn("remove the value", self.patch(name, backup_route="none")["detail"])
            self.patch(name, route="none")
            self.assertEqual(self.hosts(), "")

    def test_backups_stay_while_a_route_is_beside_them(self):
        for name in self.each_name():
            self.pair(name)
            self.patch(name, naptr=[record("last", 30)])
            self.assertFalse(self.patch(name, route=uri("pbx")).get("warnings"))
            self.assertEqual(self.hosts(), "pbx spare last")
            warnings = self.patch(name, route=uri("next"))["warnings"]
            self.assertEqual({one["code"] for one in warnings}, {"backup-stays"})
            self.assertEqual(self.hosts(), "next spare last")
            warnings = self.patch(name, route="none")["warnings"]
            self.assertIn("naptr-removed", {one["code"] for one in warnings})
            self.pair(name)
            self.pair(name, route="moved")
            self.assertEqual(self.hosts(), "moved spare")
            self.patch(name, route=None)
            self.assertEqual(self.hosts(), "one two")

    def test_naptr_neither_shows_nor_deletes_it(self):
        self.pair(ANN)
        self.patch(ANN, naptr=[SMS])
        self.assertEqual(self.show(ANN)["naptr"], [SMS])
        self.patch(ANN, naptr=None)
        self.assertEqual(self.hosts(), "pbx spare")

    def test_an_update_follows_the_same_rules(self):
        for name in self.each_name():
            at = owner(name)
            self.assertEqual(self.update(f"add {at} 300 NAPTR {record('spare', 20)}"), "REFUSED")
            self.pair(name)
            self.update(f'delete {at} TXT "backup_route"')
            self.assertEqual(self.hosts(), "pbx")
            for more, hosts in ([f'delete {at} TXT "backup_route"'], "next"), ([], "next spare"):
                self.pair(name)
                self.update(
                    f"delete {at} NAPTR {record('pbx', 10)}",
                    f"add {at} 300 NAPTR {record('next', 10)}",
                    *more,
                )
                self.assertEqual(self.hosts(), hosts)
            self.assertEqual(self.update(f"delete {at} NAPTR {record('next', 10)}"), "REFUSED")
            self.update(f'delete {at} TXT "route"')
            self.assertEqual(self.hosts(), "one two")

    def test_deleting_one_record_deletes_no_other(self):
        for name in self.each_name():
            first, second = (
                f"{owner(name)} 300 NAPTR {record(*one)}" for one in (("a", 10), ("b", 50))
            )
            self.update(f"add {first}", f"add {second}")
            self.update(f"delete {first}")
            self.assertEqual(self.hosts(), "b")
            self.update(f"add {first}")
            self.assertEqual(self.hosts(), "a b")

    def write_back(self, number, **properties):
        answer = self.a.get(f"/v1/numbers/{number}")
        answer.update(properties)
        return self.a.call("PATCH", f"/v1/numbers/{number}", answer).body.get("code")

    def test_an_answer_that_is_written_back_keeps_only_its_own_backup(self):
        self.pair(ANN)
        for number in ANN, BOB:
            self.write_back(number, route=uri("moved"))
        self.assertEqual((self.hosts(ANN), self.hosts(BOB)), ("moved spare", "moved"))
        self.write_back(ANN, route=None)
        self.assertEqual(self.hosts(), "one two")

    def test_an_answer_that_is_written_back_copies_no_route(self):
        self.assertEqual(self.write_back(ANN, backup_route=uri("spare")), "invalid-value")
        self.write_back(ANN, naptr=[SMS])
        self.assertCountEqual(self.show(ANN)["inherited"], ["route", "backup_route"])

    def test_a_carriers_record_does_not_stop_the_authority(self):
        for name in self.each_name():
            self.patch(name, route=uri("pbx"), naptr=[SMS.replace("50", "20")])
            self.assertEqual(self.patch(name, backup_route=uri("spare"))["code"], "invalid-value")
            self.ctl("set", name, f"backup_route={uri('spare')}")
            self.assertEqual(self.hosts(), "pbx spare")


class Moves(Block):
    def setUp(self):
        super().setUp()
        self.pair(ANN)
        self.ctl("carrier", "set", "B", f"default_route={uri('gainer')}")

    def test_a_port_removes_it_and_an_undo_restores_it(self):
        self.ctl("port", ANN, "--from", "A", "--to", "B", f"backup_route={uri('spare')}", expect=1)
        for head, row, hosts in (
            ("number,ocn", "B", "gainer"),
            ("number,ocn,route", f"B,{uri('pbx')}", "pbx"),
        ):
            done = self.load(head, f"{ANN},{row}", take_over=True)
            self.assertEqual(self.hosts(), hosts)
            self.undo(done)
            self.assertEqual(self.hosts(), "pbx spare")
        self.ctl("port", ANN, "--from", "A", "--to", "B")
        self.assertEqual(self.hosts(), "gainer")

    def test_a_relabeling_keeps_it(self):
        self.load("number,ocn,route", f"{ANN},B,{uri('pbx')}", relabel=True, take_over=True)
        self.assertEqual((self.served(ANN)[0], self.hosts()), ("B", "pbx spare"))

    def test_a_relabeling_does_not_lose_an_inherited_backup(self):
        self.patch(BOB, cnam="BOB")
        self.ctl("set", BLOCK, "--ocn", "B", f"route={uri('one')}")
        self.assertEqual(
            self.send(f"number,ocn\n{BOB},B\n", relabel=True, take_over=True).errors, ["reroutes"]
        )

    def test_it_ages_and_returns_with_its_number(self):
        self.ctl("release", ANN)
        self.assertEqual(self.hosts(), "")
        self.ctl("reinstate", ANN)
        self.assertEqual(self.hosts(), "pbx spare")

    def test_an_undo_restores_both(self):
        self.pair(NAMES[1])
        for name, number in zip(NAMES, (ANN, BOB)):
            self.ctl("undo", self.patch(name, route=uri("next"))["action_id"])
            self.assertEqual(self.hosts(number), "pbx spare")


class Files(Block):
    def test_an_export_restores_it(self):
        self.pair(ANN)
        lines = self.export()
        self.assertEqual(
            [(row["backup_route"], row["naptr"]) for row in self.exported().values()],
            [(uri("two"), ""), (uri("spare"), "")],
        )
        self.assertEqual(self.unattended(*lines).plan, [])
        self.ctl("unset", ANN, BLOCK, "backup_route")
        self.load(*lines)
        self.assertEqual((self.hosts(ANN), self.hosts(BOB)), ("pbx spare", "one two"))

    def test_a_row_keeps_it_unless_its_cell_removes_it(self):
        for name in self.each_name():
            self.pair(name)
            for cells, hosts in (
                (f"{uri('pbx')},", "pbx spare"),
                (f"{uri('moved')},{uri('spare')}", "moved spare"),
                (f"{uri('next')},", "next spare"),
                (f"{uri('last')},-", "last"),
            ):
                self.load(HEAD, f"{name},{cells}")
                self.assertEqual(self.hosts(), hosts)

    def test_a_sheet_sets_and_empties_it(self):
        for backup, hosts in (uri("spare"), "pbx spare"), ("", "pbx"):
            self.apply(HEAD, f"{BLOCK},{uri('one')},", f"{ANN},{uri('pbx')},{backup}")
            self.assertEqual((self.hosts(ANN), self.hosts(BOB)), (hosts, "one"))
        self.refused(HEAD, f"{BLOCK},{uri('one')},", f"{ANN},,{uri('spare')}")

    def test_a_sheet_without_the_column_objects_to_its_loss(self):
        self.assertEqual(self.unattended("number,route", f"{BLOCK},{uri('one')}").plan, [])
        self.unattended("number,route", f"{BLOCK},{uri('new')}")
        self.assertEqual(self.hosts(), "new two")
        self.assertEqual(
            self.objected("number,route", f"{BLOCK},").losses, {BLOCK: ["backup_route"]}
        )


class Lists(Registry):
    """A plan supplies the block, and a port list the number."""

    def sync(self, cells, head=LIST_HEAD):
        return [
            self.load(head, f"{name},A,{cells}", sync=name_of_list).result
            for name, name_of_list in ((BLOCK, "plan"), (ANN, "ports"))
        ]

    def expect(self, hosts):
        self.assertEqual((self.hosts(ANN), self.hosts(BOB)), (hosts, hosts))

    def test_the_mark_of_a_route_covers_its_backups(self):
        self.sync(f"{uri('list')},{uri('spare')}")
        for name in BLOCK, ANN:
            for values in (
                {"backup_route": None},
                {"backup_route": uri("own")},
                {"naptr": [record("own", 30)]},
            ):
                self.assertEqual(self.patch(name, **values)["code"], "listed")
            self.assertNotIn("code", self.patch(name, backup_route=uri("spare"), naptr=[SMS]))
        self.sync(uri("list"), head="number,ocn,route")
        self.expect("list spare")
        self.sync(f"{uri('list')},")
        self.expect("list")
        self.assertEqual([one["unchanged"] for one in self.sync(f"{uri('list')},")], [1, 1])
        self.assertEqual(self.patch(ANN, backup_route=uri("own"))["code"], "listed")

    def test_a_list_leaves_the_backup_of_a_carriers_route(self):
        self.sync(",")
        for name in BLOCK, ANN:
            self.pair(name)
        self.sync(",")
        self.expect("pbx spare")
        self.sync(f"{uri('list')},")
        self.expect("list")

    def test_a_row_that_goes_leaves_the_backup_of_a_carriers_route(self):
        head, other = f"{LIST_HEAD},lrn", "+1312555*,A,,,"
        self.load(head, f"{BLOCK},A,,,D101", other, sync="plan")
        self.pair(BLOCK)
        for holder in "B", "A":
            self.load(head, f"{BLOCK},{holder},,,", other, sync="plan")
        self.assertEqual(self.hosts(BOB), "pbx spare")

    def test_a_list_gives_no_backup_to_a_carriers_route(self):
        """The next customer's calls would fail over to it too."""
        self.sync(",")
        self.pair(ANN)
        quoted = '"' + record("list", 30).replace('"', '""') + '"'
        for head, cells in (LIST_HEAD, f",{uri('list')}"), ("number,ocn,naptr", quoted):
            done = self.send(f"{head}\n{ANN},A,{cells}\n", sync="ports", confirms=True)
            self.assertEqual((done.errors, self.hosts(ANN)), (["format"], "pbx spare"))

    def test_a_row_outside_its_list_changes_no_backup(self):
        self.sync(",")
        self.send(f"{LIST_HEAD}\n{BOB},B,,\n", sync="other")
        self.ctl("set", BOB, f"route={uri('pbx')}", f"backup_route={uri('spare')}")
        for backup, kept in ("", []), (uri("list"), [BOB]):
            done = self.send(
                f"{LIST_HEAD}\n{ANN},A,,\n{BOB},B,{uri('pbx')},{backup}\n", sync="ports"
            )
            self.assertEqual((done.kept, self.hosts(BOB)), (kept, "pbx spare"))

    def test_a_sheet_leaves_the_backups_of_a_list(self):
        quoted = '"' + record("last", 30).replace('"', '""') + '"'
        self.sync(f"{uri('list')},{uri('spare')},{quoted}", head=f"{LIST_HEAD},naptr")
        head, other = f"{HEAD},naptr,cnam", "+13125550100,,,,"
        for rows in [f"{BLOCK},,,,SHOP", f"{ANN},,,,SHOP"], []:
            self.unattended(head, other, *rows)
            self.expect("list spare last")
        self.assertEqual(self.sheet(head, other, f"{ANN},,{uri('own')},,").kept, [ANN])
