"""An operator whose cluster or state is in trouble does exactly what the message says, and that
ends the trouble. commands/test_advice.py has the refusals that need no such preparation."""

import os
import pathlib
import re
import shutil
import unittest

from fixtures import api, cluster_fixture, damage, fixture, hosts, update_fixture as uf
from storage import test_scrub

NUMBER = "+12015550100"


def check(one):
    return one.ctl("check", "--timeout", fixture.PATIENCE, expect=None).stdout


def refusal_to_start(one, *words, runner=()):
    command = [*runner, fixture.program("e164d"), "--config", one.config, *words]
    return fixture.run(command, expect=1).stderr


def configure(one, conf=""):
    one.write_config(f"  peer: {fixture.LOOPBACK}@{one.peer_port}\n{conf}")


class Case(unittest.TestCase):
    """r1 is the only voter of a registry with one number."""

    def setUp(self):
        self.addCleanup(fixture.clean_up)
        self.cluster = cluster_fixture.Cluster(1)
        self.r1 = self.cluster.members[0]
        self.r1.ctl("allocate", NUMBER, "--ocn", "A", "--force", "route=sip:jo@a.example")

    def assert_works(self, one):
        """It has the number, and accepts a change that is signed with the authority's key."""
        one.ctl("wait")
        self.assertEqual(one.show(NUMBER)["route"], "sip:jo@a.example")
        one.remote(f"{self.r1.state}/authority.key", "set", NUMBER, f"cnam={os.urandom(4).hex()}")

    def back_up(self, one):
        return one.ctl("backup", fixture.scratch()).stdout.split(": good")[0]

    def restored(self, one, backup):
        """Stop the registrar, restore a backup into a new directory, and return that."""
        one.stop()
        state = f"{fixture.scratch()}/state"
        key = "--private-key", self.r1.backup_key
        one.ctl("--state", state, "backup", "restore", backup, *key)
        return state


@fixture.slow
class ForeignFiles(Case):
    """A running registrar takes a change to these files for damage, and reverts it when it stops.
    So the advice must say to stop it first."""

    def start_with_foreign(self, one, name):
        other = fixture.Registrar()
        other.init()
        one.stop()
        shutil.copy(f"{other.state}/{name}", one.state)
        one.start()

    def put_back(self, one, path, said):
        if re.search("(?i)stop e164d", said):
            one.stop()
        shutil.copy(path, one.state)
        if one.is_alive():
            one.stop()
        self.assert_works(one.start())

    def test_secrets(self):
        r1, r2 = self.r1, self.cluster.add("r2", "--learner")
        r1.ctl("dnssec", "enable")
        self.cluster.settle()
        for advice in (
            lambda: re.search(r"\[dnssec] .*the file 'secrets'.*", check(r2))[0],
            lambda: re.findall("event=key-unusable .*", r2.log_text())[-1],
            lambda: r2.ctl("explain", "dnssec-no-key").stdout,
        ):
            self.start_with_foreign(r2, "secrets")
            self.put_back(r2, f"{r1.state}/secrets", advice())
            self.assertNotIn("[dnssec]", check(r2))

    def test_a_key_that_is_made_with_foreign_secrets(self):
        """The others cannot use it, so a new key is no remedy while they have the old one."""
        r2 = self.cluster.add("r2", "--learner")
        self.start_with_foreign(r2, "secrets")
        r2.ctl("wait")
        key = r2.ctl("key", "add", "another", "--role", "authority").stdout
        self.cluster.settle()
        self.assertEqual(api.Client(self.r1, key).call_once("GET", "/v1/keys").status, 401)
        self.assertIn("Only if no registrar can use the key, revoke it", r2.log_text())

    def test_tls_key(self):
        r1 = self.r1
        r1.ctl("dnssec", "enable")
        r1.ctl("secrets", "renew")
        backup = self.back_up(r1)
        own = shutil.copy(f"{r1.state}/tls.pem", fixture.scratch())
        self.start_with_foreign(r1, "tls.pem")
        self.put_back(r1, own, r1.ctl("secrets", "renew", expect=1).stderr)
        self.start_with_foreign(r1, "tls.pem")
        said = r1.ctl("backup", fixture.scratch(), expect=1).stderr
        self.assertRegex(said, "tls.pem does not open .* stop e164d, .* into another directory")
        self.assertRegex(check(r1), r"\[scrub] tls.pem .* unless the check 'scrub' blames tls.pem")
        self.put_back(r1, f"{self.restored(r1, backup)}/tls.pem", said)
        self.assertNotIn("[dnssec]", check(r1))
        r1.ctl("secrets", "renew")
        self.back_up(r1)

    def test_secrets_of_the_only_registrar(self):
        r1 = self.r1
        r1.ctl("dnssec", "enable")
        backup = self.back_up(r1)
        self.start_with_foreign(r1, "secrets")
        said = check(r1)
        self.assertIn("or a restored backup", said)
        self.put_back(r1, f"{self.restored(r1, backup)}/secrets", said)

    def test_a_backup_with_foreign_secrets(self):
        older = self.back_up(self.r1)
        self.start_with_foreign(self.r1, "secrets")
        verify = "backup", "verify", "--private-key", self.r1.backup_key
        done = self.r1.ctl(*verify, self.back_up(self.r1), expect=1)
        self.assertIn("use an older backup", done.stdout + done.stderr)
        self.r1.ctl(*verify, older)

        self.assertIn("revoke it and make another", self.r1.log_text())
        self.r1.ctl("key", "revoke", "authority")
        key = self.r1.ctl("key", "add", "another", "--role", "authority").stdout
        api.Client(self.r1, key).get("/v1/keys")


@fixture.slow
class Members(Case):
    def invite(self, name="r2"):
        return self.r1.ctl("member", "invite", name).stdout.strip()

    def join(self, one, invitation, *words, expect=0):
        return one.ctl(
            "join", "--learner", "--invitation", invitation, *words, expect=expect
        ).stderr

    def test_an_open_invitation(self):
        invitation = self.invite()
        self.assertIn("withdraw it with 'e164ctl member remove NAME'", check(self.r1))
        self.r1.ctl("member", "remove", "r2")
        self.assertNotIn("open invitation", check(self.r1))
        r2 = cluster_fixture.registrar("r2")
        self.assertIn("invite it again", self.join(r2, invitation, expect=1))
        self.join(r2, self.invite())
        self.assert_works(r2.start())

    def test_a_lost_state(self):
        r2, invitation = cluster_fixture.registrar("r2"), self.invite()
        self.join(r2, invitation)
        self.assertIn("start e164d", self.join(r2, invitation, expect=1))
        self.assert_works(r2.start())
        r2.stop()
        shutil.rmtree(r2.state)
        said = self.join(r2, invitation, expect=1)
        self.assertIn("remove the registrar from the cluster and invite it again", said)

        # The same happens to a container, which joins by itself.
        path = pathlib.Path(r2.directory, "invitation")
        path.touch(0o600)
        path.write_text(invitation)
        r2.write_config()
        self.assertIn("needs the setting listen.peer", refusal_to_start(r2, "--join", path))
        configure(r2)
        said = refusal_to_start(r2, "--join", path)
        self.r1.ctl(*re.search("run 'e164ctl (.*?)' on another one", said)[1].split())
        path.write_text(self.invite())
        command = [fixture.program("e164d"), "--config", r2.config, "--join", path]
        r2.child = fixture.spawn(command, r2.log)
        self.assert_works(r2)

    def test_a_join_that_is_repeated_with_other_options(self):
        r2 = cluster_fixture.registrar("r2")
        join = "join", "--invitation", self.invite()
        r2.ctl(*join, "--ns", "ns2=127.0.0.2")
        os.rename(f"{r2.state}/identity", f"{r2.state}/identity.new")  # as if it had been killed
        said = r2.ctl(*join, "--ns", "ns2=127.0.0.3", "--learner", expect=1).stderr
        self.assertIn("leave out --learner", said)
        said = r2.ctl(*join, "--ns", "ns2=127.0.0.3", expect=1).stderr
        self.assertIn("--ns: use the original one", said)
        r2.ctl(*join, "--ns", "ns2=127.0.0.2")
        self.assert_works(r2.start())

    def test_a_learner_whose_join_is_repeated_as_a_voter(self):
        r2, invitation = cluster_fixture.registrar("r2"), self.invite()
        self.join(r2, invitation)
        os.rename(f"{r2.state}/identity", f"{r2.state}/identity.new")
        said = r2.ctl("join", "--invitation", invitation, expect=1).stderr
        self.assertIn("use --learner again", said)
        self.join(r2, invitation)
        self.assert_works(r2.start())

    def test_commands_about_a_peer_that_name_the_registrar_itself(self):
        r1, r2 = self.r1, self.cluster.add("r2", "--learner")
        said = r2.ctl("member", "locate", f"r2={fixture.LOOPBACK}", expect=2).stderr
        self.assertIn("port is missing, write it as 127.0.0.1:5300", said)
        said = r2.ctl("member", "locate", f"r2={fixture.LOOPBACK}:{r2.peer_port}", expect=1).stderr
        self.assertIn("give names of other registrars that have joined", said)
        r2.ctl("member", "locate", f"r1={fixture.LOOPBACK}:{r1.peer_port}")
        self.assert_works(r2)
        said = r2.ctl("member", "fence", "r2", expect=1).stderr
        self.assertIn("run the command on the others", said)
        r1.ctl("member", "fence", "r2")
        self.assertRegex(r1.ctl("member", "list").stdout, "r2 .*fenced")

    def test_a_join_that_is_repeated_after_the_registrar_has_run(self):
        r2, invitation = cluster_fixture.registrar("r2"), self.invite()
        self.join(r2, invitation)
        r2.start()
        fixture.until("its admission", lambda: r2.status()["role"] == "learner")
        r2.stop()
        os.rename(f"{r2.state}/identity", f"{r2.state}/identity.new")
        said = self.join(r2, invitation, expect=1)
        self.assertRegex(said, "has run; .* remove it from the cluster and invite it again")
        self.r1.ctl("member", "remove", "r2")
        self.join(r2, self.invite())
        self.assert_works(r2.start())

    def test_an_expired_invitation(self):
        invitation, clock = self.invite(), hosts.Clock(30 * 86400)
        self.r1.stop()
        self.r1.launch(clock.env).ctl("wait")
        self.r1.ctl("clock", "accept")
        r2 = cluster_fixture.registrar("r2")
        self.assertIn("invite the registrar again", self.join(r2, invitation, expect=1))
        self.join(r2, self.invite())

    def test_a_removed_registrar(self):
        r1, r2 = self.r1, self.cluster.add("r2", "--learner")
        r2.ctl("wait")
        r1.ctl("member", "remove", "r2")
        fixture.until("word of the removal", lambda: "SERVFAIL: stop it" in check(r2))
        self.assertIn("use another one", r2.ctl("backup", fixture.scratch(), expect=1).stderr)
        self.back_up(r1)
        r2.ctl("stop")
        r2.child.wait(fixture.PATIENCE)
        recover = "recover", "--as-only-member"
        said = r2.ctl(*recover, input=f"{fixture.ZONE}\n", expect=1).stderr
        self.assertIn("use another registrar", said)
        r1.stop()
        r1.ctl(*recover, input=f"{fixture.ZONE}\n")
        r1.start().ctl("wait")

        self.assertIn(f"invite it again, empty {r2.state}, and join", refusal_to_start(r2))
        invitation = self.invite()
        shutil.rmtree(r2.state)
        self.join(r2, invitation)
        self.assert_works(r2.start())

    def test_the_address_for_peers(self):
        r2 = self.cluster.add("r2", "--learner")
        r2.stop()
        r2.write_config()
        self.assertIn("listen.peer is missing: set the address", refusal_to_start(r2))
        wildcard = f"  peer: 0.0.0.0@{r2.peer_port}\n"
        r2.write_config(wildcard)
        self.assertRegex(refusal_to_start(r2), "listen.peer to another address, or set advertise")
        configure(r2)
        self.assert_works(r2.start())

    def test_a_repair_needs_a_peer(self):
        r1, r2 = self.r1, self.cluster.add("r2", "--learner")
        test_scrub.add_keys(r1, "flipme", "second", "third")
        self.cluster.settle()
        self.cluster.stop()
        test_scrub.flip_change(r2, "flipme")
        test_scrub.flip_middle(r2, "store/records.db")
        self.assertIn("start the other registrars, then this one again", refusal_to_start(r2))
        r1.start()
        self.assert_works(r2.start())


@fixture.slow
class Alone(Case):
    def test_a_state_that_cannot_be_repaired(self):
        """Each way to save the data that the scrub names has the number."""
        r1 = self.r1
        test_scrub.add_keys(r1, "flipme", "second")
        r1.ctl("scrub")
        damage.flip(f"{r1.state}/store/time.db", 100)
        test_scrub.flip_change(r1, "flipme")
        said = r1.ctl("scrub", expect=1).stdout
        self.assertIn("run 'e164ctl export --format zone' and 'e164ctl backup' now", said)
        self.assertIn("sip:jo@a.example", r1.ctl("export", "--format", "zone").stdout)
        backup = self.back_up(r1)
        self.assertIn("restore the newest backup", r1.ctl("explain", "corruption-found").stdout)
        r1.kill()
        shutil.rmtree(r1.state)
        r1.ctl("backup", "restore", backup, "--private-key", r1.backup_key)
        self.assertEqual(r1.start().show(NUMBER)["route"], "sip:jo@a.example")

    def test_a_state_that_is_gone(self):
        """Without a backup, the two exports bring the numbers into a new registry."""
        r1 = self.r1
        r1.ctl("set", NUMBER, "assignee=Jo")
        shutil.rmtree(r1.state)
        for said in (
            fixture.until("the check", lambda: "removed" in (line := check(r1)) and line),
            r1.ctl("backup", fixture.scratch(), expect=1).stderr,
            r1.ctl("scrub", expect=1).stdout,
        ):
            self.assertIn("'e164ctl export' in both formats", said)
        files = [r1.export(form, f"{r1.directory}/saved.{form}") for form in ("zone", "csv")]
        fixture.stop(r1.child)
        r1.init()
        r1.start()
        for path in files:
            r1.ctl("import", path)
        found = r1.show(NUMBER)
        self.assertEqual((found["route"], found["assignee"]), ("sip:jo@a.example", "Jo"))

    def test_backups_of_which_the_newest_is_damaged(self):
        r1, backups = self.r1, fixture.scratch()
        r1.ctl("backup", backups)
        r1.ctl("set", NUMBER, "cnam=JO")
        os.truncate(r1.ctl("backup", backups).stdout.split(": good")[0], 0)
        r1.stop()
        shutil.rmtree(r1.state)
        restore = "backup", "restore", "--private-key", r1.backup_key
        said = r1.ctl(*restore, backups, expect=1).stderr
        self.assertIn("name one file ('e164ctl backup verify' lists them)", said)
        listed = r1.ctl("backup", "verify", backups, expect=1).stdout
        r1.ctl(*restore, re.search("(.*): good", listed)[1])
        self.assertEqual(r1.start().show(NUMBER)["route"], "sip:jo@a.example")

    def test_a_repair_that_fails(self):
        r1, obstacle = self.r1, f"{self.r1.state}/snapshot.new"
        test_scrub.add_keys(r1, "flipme", "second")
        r1.ctl("scrub")
        os.mkdir(obstacle)
        test_scrub.flip_change(r1, "flipme")
        said = r1.ctl("scrub", expect=1).stdout
        self.assertRegex(said, f"{obstacle}.* now; then remove the cause, and scrub again")
        self.assertIn("sip:jo@a.example", r1.ctl("export", "--format", "zone").stdout)
        self.back_up(r1)
        os.rmdir(obstacle)
        self.assertIn("is repaired", r1.ctl("scrub").stdout)

    def test_a_signed_zone_needs_the_delegation_of_whois(self):
        r1, whois = self.r1, f"w.{fixture.ZONE}."
        uf.nsupdate(r1, [f"update delete {whois} NS"])
        self.assertIn("needs an NS record", r1.ctl("dnssec", "enable", expect=1).stderr)
        uf.nsupdate(r1, [f"update add {whois} 300 NS ns1.{fixture.ZONE}."])
        r1.ctl("dnssec", "enable")

    def test_too_little_address_space(self):
        r1 = self.r1
        if re.search(b"__[at]san_init", pathlib.Path(fixture.program("e164d")).read_bytes()):
            self.skipTest("a sanitizer needs all the address space")
        r1.stop()
        limit = fixture.tool("prlimit"), f"--as={8 << 30}"
        self.assertIn("lower the setting 'zone-max-size'", refusal_to_start(r1, runner=limit))
        configure(r1, "zone-max-size: 64M\nthreads: 1\n")
        r1.child = fixture.spawn([*limit, fixture.program("e164d"), "--config", r1.config], r1.log)
        self.assert_works(r1)

    def test_each_command_that_messages_name_for_a_closer_look_works(self):
        verbs = "explain|help|check|status|member list|dnssec status|history"
        commands = set()
        for path in pathlib.Path(fixture.Options.top, "src").glob("**/*.[ch]"):
            text = re.sub(r'"[\s\\]*\n\s*"', "", path.read_text())  # joins adjacent strings
            commands.update(re.findall(f"'e164ctl ((?:{verbs})[^'%\n]*)'", text))
        self.assertIn("explain write-failed", commands)
        self.r1.ctl("wait")
        for command in sorted(commands - {"check"}):  # its exit code tells the registrar's health
            with self.subTest(command):
                self.assertTrue(self.r1.ctl(*command.split()).stdout)

    def test_a_state_directory_that_others_share(self):
        """As a volume in a container often is. Root gets no such advice."""
        one, user = fixture.Registrar(), {}
        programs = [shutil.copy(fixture.program(p), one.directory) for p in ("e164ctl", "e164d")]
        if os.geteuid() == 0:
            if fixture.Options.has_coverage:
                self.skipTest("another user cannot write gcov's counters")
            user = {"user": "nobody"}
            os.chmod(one.directory, 0o755)
        os.mkdir(one.state)
        os.chmod(one.state, 0o777)
        init = [programs[0], "--config", one.config, "init", "--zone", fixture.ZONE]
        said = fixture.run(init, expect=1, **user).stderr
        self.assertIn("or keep the state in a new subdirectory", said)
        fixture.run([*init, "--state", f"{one.state}/own"], **user)

    def test_a_caller_who_is_not_listed(self):
        configure(self.r1, "allow-query: [192.0.2.1]\n")
        self.r1.ctl("reload")
        path = f"/v1/numbers/{NUMBER}"
        said = api.Client(self.r1).call_once("GET", path).body["detail"]
        self.assertIn("does not list this address: use a key", said)
        api.Client(self.r1, uf.authority(self.r1)).get(path)

    def test_a_proxy_without_https(self):
        configure(self.r1, "proxy: {trusted: [127.0.0.0/8]}\n")
        self.r1.ctl("reload")

        def answer(scheme):
            headers = {"X-Forwarded-For": "192.0.2.1", "X-Forwarded-Proto": scheme}
            return api.Client(self.r1, uf.authority(self.r1), headers).call_once("GET", "/v1/keys")

        self.assertIn("send keys and PINs by HTTPS", answer("http").body["detail"])
        self.assertEqual(answer("https").status, 200)
