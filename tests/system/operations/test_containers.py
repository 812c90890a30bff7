"""The clusters of doc/guides/containers.md, with the commands of that guide and of the
files in contrib/containers. No real engine runs here: see container_fixture."""

import ipaddress
import json
import pathlib
import re
import shlex
import signal
import unittest

import yaml

from fixtures import fixture
from fixtures.container_fixture import SAMPLES, TOP, Container, Engine, guide

EXEC = re.compile(r"docker compose exec -T (\S+)|kubectl exec (?:-i )?(\S+) --")
ENGINE_ONLY = ("docker compose up", "kubectl apply", "kubectl wait")


def curl(*words):
    return fixture.run([fixture.tool("curl"), "-fsik", *words], expect=None).stdout


@fixture.slow
class Containers(unittest.TestCase):
    def follow(self, block):
        for line in block:
            if not line.startswith(ENGINE_ONLY):
                self.assertRegex(line, EXEC)
                fixture.run(
                    [
                        "bash",
                        "-o",
                        "pipefail",
                        "-c",
                        EXEC.sub(lambda found: self.registrars[found[1] or found[2]].enter(), line),
                    ]
                )

    def assert_replicates(self, number):
        first, *_ = everybody = self.registrars.values()
        for one in everybody:
            one.sh("e164ctl wait")
        fixture.until(
            "three voters",
            lambda: 3 * ["voter"]
            == [
                peer["state"]
                for peer in json.loads(first.sh("e164ctl member list --json"))["items"]
            ],
        )
        first.sh(
            "sh -c 'cat >/tmp/n.csv; e164ctl import /tmp/n.csv'",
            input=f"number,ocn\n{number},1510\n",
        )
        for one in everybody:
            fixture.until(
                f"{number} at {one.host}",
                lambda: "ocn=1510"
                in fixture.run(
                    [
                        fixture.tool("dig"),
                        f"@{one.ip}",
                        "-p",
                        "5300",
                        "TXT",
                        ".".join(reversed(number)) + ".e164.example",
                    ]
                ).stdout,
            )

    def life_cycle(self, heading, is_ready):
        """Found the cluster, change all addresses, and lose the founder's volume."""
        found, rejoin = guide(heading)
        first, second, _ = everybody = self.registrars.values()
        for one in everybody:
            one.start()
        self.follow(found)
        self.assert_replicates("12015550101")

        for one in everybody:
            self.assertEqual(one.stop(), 0)
        for one in everybody:
            one.start()
        self.assert_replicates("12015550102")

        first.stop()
        first.new_volume()
        first.start()
        first.wait_for_log("join-waiting")
        self.assertFalse(is_ready(first))
        self.assertEqual(list(pathlib.Path(first.volume).rglob("identity")), [])
        second.sh("e164ctl wait")
        self.follow(rejoin)
        self.assertTrue(is_ready(first))
        self.assertIn("1510", first.sh("e164ctl show +12015550101"))
        self.assert_replicates("12015550103")

    def assert_warns(self, notifier, registrar):
        """There is no mail relay, so the warning stays in the queue."""
        notifier.start("following events", beside=registrar)
        registrar.sh("e164ctl set +12015550101 contact=jo@example.org")
        registrar.sh("e164ctl key add admin.5678 --role carrier --ocn 5678")
        registrar.sh("e164ctl port +12015550101 --from 1510 --to 5678 --manual")
        notifier.wait_for_log("mail for event")
        self.assertEqual(notifier.stop(), 0)

    def test_sample_numbers(self):
        ((_, run, *others),) = guide("Try it with sample numbers")
        engine = Engine(self, "192.0.2.254", ipaddress.ip_network("192.0.2.0/24").hosts())
        command = shlex.split(run.partition(" e164d ")[2])  # it follows the name of the image
        sample = Container(engine, "sample", command, "/var/lib/e164d", 10164)
        sample.start()
        for line in others:
            said = sample.sh(re.fullmatch(r"podman exec (?:-i )?sample (.*)", line)[1], cwd=TOP)
        key = ":".join(re.findall(r'"(.*?)"', said))
        site = f"https://{sample.ip}:8443"
        self.assertIn("<html", curl(site))
        self.assertIn("Alice Example", curl("-u", key, f"{site}/v1/numbers/(201)%20555-0123"))

    def test_compose(self):
        # Compose replaces a variable that is not set with its default.
        text = re.sub(r"\$\{\w+:-([^}]*)\}", r"\1", (SAMPLES / "compose.yaml").read_text())
        compose = yaml.safe_load(text)
        (network,) = compose["networks"]["default"]["ipam"]["config"]
        engine = Engine(self, network["gateway"], ipaddress.ip_network(network["ip_range"]).hosts())
        fixture.tool("caddy")
        caddy = Container(
            engine,
            "caddy",
            compose["services"].pop("caddy")["command"],
            "/data",
            0,
            env=["SITE=localhost"],
        )
        self.registrars = {
            name: Container(
                engine,
                name,
                service["entrypoint"] + service["command"],
                service["volumes"][0].split(":")[1],
                uid=54321,
            )
            for name, service in compose["services"].items()
        }
        notifier = self.registrars.pop("notify")
        caddy.start()
        self.life_cycle("Compose", lambda one: "ok" in curl(f"https://{one.ip}:8443/healthz"))
        self.assert_warns(notifier, self.registrars["r1"])
        self.registrars["r2"].stop()
        for path, text in ("/", "<html"), ("/v1/numbers/+12015550103", "1510"):
            fixture.until(
                f"{path} through Caddy",
                lambda: text
                in curl("--resolve", f"localhost:443:{caddy.ip}", f"https://localhost{path}"),
                child=caddy.child,
                log=caddy.log,
            )

    def test_secondary(self):
        """The commands of doc/guides/secondaries.md make the image a secondary, which takes a new
        key at a reload, and starts again without a registrar."""
        ((save_key, run, wait),) = guide("e164d as a secondary in a container", "secondaries")
        engine = Engine(self, "192.0.2.254", ipaddress.ip_network("192.0.2.0/24").hosts())
        volume = "/var/lib/e164d"
        command = "e164d --config /etc/e164d/e164d.yaml --init e164.example --ns ns1=192.0.2.1"
        registrar = Container(engine, "r1", command.split(), volume, 10164)
        registrar.start("ready")
        # Containers get their commands, which follow the name of the image.
        save_key = save_key.partition(" e164d ")[2].removesuffix(" <s1.key")
        run = run.partition(" e164d ")[2].replace(":53,", ":5300,", 1)
        wait = wait.removeprefix("podman exec s1 ")
        idle = ["sh", "-c", "echo idle; exec sleep infinity"]
        secondary = Container(engine, "s1", idle, volume, 10164)
        secondary.start("idle")
        secondary.sh(save_key, input=registrar.sh("e164ctl key add s1 --role transfer"))
        fixture.stop(secondary.child, signal.SIGKILL)
        secondary.command = shlex.split(run)

        def is_served():
            name = "1.0.1.0.5.5.5.1.0.2.1.e164.example"
            dig = [fixture.tool("dig"), f"@{secondary.ip}", "-p", "5300", "TXT", name]
            return "ocn=1510" in fixture.run(dig).stdout

        secondary.start()
        secondary.sh(wait)
        secondary.sh(save_key, input=registrar.sh("e164ctl key add s1-next --role transfer"))
        secondary.sh("e164ctl reload")
        registrar.sh("e164ctl key revoke s1")
        registrar.sh("e164ctl import - --format csv", input="number,ocn\n12015550101,1510\n")
        fixture.until("the number at the secondary", is_served, log=secondary.log)
        self.assertEqual((registrar.stop(), secondary.stop()), (0, 0))
        secondary.start()
        secondary.sh(wait)
        self.assertTrue(is_served())

    def pods(self, *options):
        """Make the StatefulSet's containers. Returns a function that probes one."""
        stateful, peers, *_ = yaml.safe_load_all((SAMPLES / "statefulset.yaml").read_text())
        spec = stateful["spec"]
        self.assertEqual(spec["serviceName"], peers["metadata"]["name"])
        self.assertTrue(peers["spec"]["publishNotReadyAddresses"])
        container, notify = spec["template"]["spec"]["containers"]
        context = spec["template"]["spec"]["securityContext"]
        engine = Engine(self, "10.99.0.254", ipaddress.ip_network("10.99.0.0/25").hosts())
        self.registrars = {
            pod: Container(
                engine,
                f"{pod}.{spec['serviceName']}",
                [word.replace("$(POD)", pod) for word in container["command"]] + list(options),
                container["volumeMounts"][0]["mountPath"],
                context["runAsUser"],
                context["fsGroup"],
            )
            for pod in (f"{stateful['metadata']['name']}-{n}" for n in range(spec["replicas"]))
        }
        self.notifiers = [
            Container(
                engine,
                f"notify.{pod}",
                notify["command"] + notify["args"],
                notify["volumeMounts"][0]["mountPath"],
                context["runAsUser"],
                context["fsGroup"],
                env=[f"POD={pod}"],
            )
            for pod in self.registrars
        ]
        return lambda one: all(
            "ok"
            in curl("{scheme}://{ip}:{port}{path}".format(ip=one.ip, **container[probe]["httpGet"]))
            for probe in ("startupProbe", "readinessProbe")
        )

    def test_stateful_set(self):
        self.life_cycle("Kubernetes", self.pods())
        active, idle, _ = self.notifiers
        self.assert_warns(active, self.registrars["e164d-0"])
        idle.start("runs in e164d-0")
        self.assertEqual(idle.stop(), 0)

    def test_state_at_the_top_of_a_volume(self):
        """It belongs to root and has lost+found. A used invitation, as a mounted
        secret would keep it, starts nothing on a new volume; a restore does."""
        state = "--set=state=/var/lib/e164d"
        self.pods(state)
        first, second, _ = self.registrars.values()
        first.start()
        first.wait_for_log("join-waiting")
        self.assertEqual(first.stop(), 128 + 15)
        first.start()
        first.sh(f"e164ctl {state} --set registrar=e164d-0 init --zone e164.example")
        first.sh("e164ctl wait")
        first.stop()
        first.start()
        first.sh("e164ctl wait")
        self.assertEqual(first.sh("stat -c %a /var/lib/e164d/authority.key"), "600\n")

        invitation = first.sh("e164ctl member invite e164d-1")
        first.sh("e164ctl backup /tmp/backup")
        files = first.sh("sh -c 'tar -c -C /tmp backup -C /var/lib/e164d backup.key | base64'")
        second.start()
        second.sh("tee /tmp/invitation", input=invitation)
        second.sh("e164ctl wait")
        second.stop()
        second.new_volume()
        second.start()
        second.sh("tee /tmp/invitation", input=invitation, expect=None)
        self.assertEqual(second.child.wait(fixture.PATIENCE), 1)
        self.assertIn("e164ctl member remove e164d-1", second.log.read_text())

        first.stop()
        first.new_volume()
        first.start()
        first.sh("sh -c 'base64 -d | tar -x -C /tmp'", input=files)
        first.sh(
            f"e164ctl {state} --set registrar=e164d-0 backup restore /tmp/backup "
            "--as-only-member --private-key /tmp/backup.key"
        )
        first.sh("e164ctl wait")
        self.assertTrue(pathlib.Path(first.volume, "lost+found").is_dir())

    def test_join_excludes_init_and_import(self):
        """After the loss of a volume, either would replace the cluster's data."""
        for other in "--init=e164.example", "--import=numbers.csv":
            self.assertIn(
                "--join cannot",
                fixture.run(
                    [fixture.program("e164d"), "--state", fixture.scratch(), "--join=file", other],
                    expect=2,
                ).stderr,
            )
