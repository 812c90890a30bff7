"""Registrars on hosts of their own. Each has a network namespace on one bridge,
so that any of them can be partitioned from any other, both ways or one way; a
disk that can fill; and a reader of its log that can stop."""

import os
import select
import signal
import subprocess
import unittest

import bed
import journals
import netns

NET = "10.99.0"
CLIENTS = f"{NET}.254"  # where the tests are
OTHER_CLIENTS = f"{NET}.253"  # an address of their host for other clients
DNS_PORT = 5300
PEER_PORT = 7300


def ip(*words):
    bed.run([bed.tool("ip"), *map(str, words)])


class Clock:
    """A wall clock for what is started with `env`; it can be set at any time."""

    def __init__(self):
        self.path = os.path.join(bed.scratch(), "clock")
        self.set(0)
        self.env = {
            "LD_PRELOAD": bed.FAKETIME, "FAKETIME_NO_CACHE": "1",
            "FAKETIME_TIMESTAMP_FILE": self.path,
            "FAKETIME_DONT_FAKE_MONOTONIC": "1",
            "FAKETIME_FORCE_MONOTONIC_FIX": "0"}

    def set(self, seconds):
        """That many seconds off the real one."""
        with open(self.path + ".new", "w") as out:
            out.write(f"{seconds:+}\n")
        os.rename(self.path + ".new", self.path)


class Host(bed.Registrar):
    """Registrar rN on its host, at 10.99.0.N."""

    def __init__(self, number):
        self.number = number
        self.env = {}  # of e164d, at every start
        self.ip = f"{NET}.{number}"
        # who keeps the namespace, whether e164d runs or not
        self.holder = bed.spawn([bed.tool("unshare"), "--net", "sleep",
                                 "infinity"], os.devnull)
        mine = os.readlink("/proc/thread-self/ns/net")
        bed.until("a network of its own", lambda: os.readlink(
            f"/proc/{self.holder.pid}/ns/net") != mine)
        self.inside = [bed.tool("nsenter"),
                       f"--net=/proc/{self.holder.pid}/ns/net"]
        ip("link", "add", f"h{number}", "type", "veth", "peer", "name", "eth0",
           "netns", self.holder.pid)
        ip("link", "set", f"h{number}", "master", "br0", "up")
        self.run("ip", "link", "set", "lo", "up")
        self.run("ip", "link", "set", "eth0", "up")
        self.run("ip", "address", "add", f"{self.ip}/24", "dev", "eth0")
        self.run("nft", "add table inet cut; add chain inet cut input "
                 "{ type filter hook input priority 0; }")
        super().__init__(name=f"r{number}", directory=bed.disk())
        self.address = (self.ip, DNS_PORT)
        self.log = os.path.join(bed.scratch(), "log")
        self.pipe = os.path.join(bed.scratch(), "pipe")
        os.mkfifo(self.pipe)
        self.unread = os.open(self.pipe, os.O_RDWR | os.O_NONBLOCK)
        self.log_reader = bed.spawn(["cat", self.pipe], self.log)

    def run(self, program, *words):
        bed.run([*self.inside, bed.tool(program), *words])

    def write_config(self, extra=""):
        with open(self.config, "w") as out:
            out.write(f"registrar: {self.name}\n"
                      f"state: {self.state}\n"
                      f"listen:\n"
                      f"  dns: [{self.ip}@{DNS_PORT}]\n"
                      f"  control: {self.directory}/control.sock\n"
                      f"  peer: {self.ip}@{PEER_PORT}\n"
                      f"threads: 1\n{bed.with_defaults(extra)}")

    def ctl(self, *words, expect=0, timeout=bed.PATIENCE, **kwargs):
        return bed.run([*self.inside, bed.program("e164ctl"), "--config",
                        self.config, *map(str, words)], timeout, expect,
                       **kwargs)

    def launch(self, before=(), env=None):
        """nsenter becomes the program, so the process is e164d's."""
        self.child = bed.spawn([*self.inside, *before, bed.program("e164d"),
                                "--config", self.config], self.pipe,
                               env={**os.environ, **self.env, **(env or {})})
        return self

    def log_text(self):
        """With all that is in the pipe."""
        self.log_reader.send_signal(signal.SIGCONT)
        bed.until("the log is read", lambda: not select.select(
            [self.unread], [], [], 0)[0])
        return super().log_text()

    def trace_syncs(self, fault):
        """From now on they are as strace's inject says; the tracer."""
        return bed.spawn([bed.tool("strace"), "-f", "-qq", "-e",
                          "trace=fdatasync", "-e", f"inject=fdatasync:{fault}",
                          "-p", str(self.child.pid)], os.devnull)

    def deaf_to(self, others):
        """Hear nothing of these any more; nothing: hear all again."""
        rules = "flush chain inet cut input"
        for other in others:
            rules += f"; add rule inet cut input ip saddr {other.ip} drop"
        self.run("nft", rules)

    def drop_longer_than(self, size):
        """Like a tunnel with a wrong MTU, until deaf_to() is called."""
        self.run("nft", f"add rule inet cut input meta length > {size} drop")


class Network:
    """The hosts r1 to rN, all in one cluster, and a place for clients."""

    def __init__(self, size, conf=""):
        if os.geteuid() != 0:
            raise unittest.SkipTest("needs root for networks of its own")
        self.alone = netns.Alone()
        ip("link", "add", "br0", "type", "bridge")
        ip("link", "set", "br0", "up")
        for address in (CLIENTS, OTHER_CLIENTS):
            ip("address", "add", f"{address}/24", "dev", "br0")
        self.conf = conf
        self.members = []
        for number in range(1, size + 1):
            self.add(number)

    def add(self, number):
        new = Host(number)
        new.write_config(self.conf)
        ns = f"ns{number}={new.ip}"
        if not self.members:
            new.init("--ns", ns)
        else:
            invitation = bed.until("an invitation", lambda: self.members[0].ctl(
                "invite", new.name, expect=None).stdout.strip())
            new.ctl("join", "--invitation", invitation, "--ns", ns)
        new.start()
        self.members.append(new)
        return new

    def split(self, some):
        """These on one side, the rest on the other."""
        rest = [one for one in self.members if one not in some]
        for one in some:
            one.deaf_to(rest)
        for one in rest:
            one.deaf_to(some)

    def heal(self):
        for one in self.members:
            one.deaf_to([])

    def leader(self):
        """Who is the leader, as most of those that are up say; waits for it."""
        def agreed():
            names = [one.status()["leader"] for one in self.members
                     if one.is_alive()]
            name = max(names, key=names.count)
            return name if 2 * names.count(name) > len(names) else ""
        name = bed.until("a leader", agreed)
        return next(one for one in self.members if one.name == name)

    def settle(self):
        """All at one slot; their digest there, which has to be one."""
        def same():
            found = [one.status() for one in self.members]
            return found if len({one["slot_applied"]
                                 for one in found}) == 1 else None
        digests = {one["digest"] for one in bed.until("one slot", same)}
        if len(digests) != 1:
            raise bed.Failure(f"states differ: {digests}")
        return digests.pop()

    def written(self):
        """What is in the journals: {name: {slot: value}}, at least up to the
        last slot."""
        first = self.members[0]
        last = first.status()["slot_applied"]
        # that a slot is chosen is written together with the next one
        first.ctl("pool", "open", "1201")

        def complete():
            found = {one.name: journals.read(one.state)
                     for one in self.members}
            return found if all(last in one for one in found.values()) \
                else None
        return bed.until("journals up to one slot", complete)

    def close(self):
        for one in self.members:
            if one.child.poll() is None:
                one.child.kill()
                one.child.wait()
            one.holder.kill()
            one.holder.wait()
        subprocess.run([bed.tool("ip"), "link", "delete", "br0"], check=False)
        self.alone.close()
