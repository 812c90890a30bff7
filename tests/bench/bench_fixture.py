"""What the benchmarks share: processes pinned to a CPU, and what they cost."""

import json
import os
import pathlib
import re
import resource
import sys
import time

from fixtures import fixture, stock, wire

TICK = os.sysconf("SC_CLK_TCK")
TURN_MS = 40
# The columns of the README's table, and how each server tells its version.
PEERS = {"Knot": "knotd -V", "NSD": "nsd -v", "BIND": "named -v", "etcd": "etcd --version"}


def say(text):
    print(text, file=sys.stderr, flush=True)


def expect(condition, complaint):
    if not condition:
        raise fixture.Failure(complaint)


def transfer(address, query):
    """Yield the messages of a transfer. The answer to a second query on the
    same connection marks the end."""
    marker = (query[0] ^ 1) << 8 | query[1]
    with wire.Tcp(address, 3600) as connection:
        connection.send(query, wire.query(fixture.ZONE, "SOA", marker))
        while (message := connection.recv())[:2] == query[:2]:
            expect(message[3] & 15 == wire.NOERROR, "a transfer has failed")
            yield message


def build_tool(where, name, *libraries):
    """Compile a program of this folder into a directory; its path."""
    source = os.path.join(os.path.dirname(__file__), name + ".c")
    return fixture.compile_c(source, where, *libraries, "-lm")


def write_lines(path, lines):
    """Write a file; its path."""
    with open(path, "w") as out:
        out.writelines(line + "\n" for line in lines)
    return path


def tree(pid):
    """A process and all its descendants."""
    children = {}
    for entry in os.listdir("/proc"):
        if entry.isdigit():
            try:
                with open(f"/proc/{entry}/stat") as text:
                    fields = text.read().rsplit(")", 1)[1].split()
            except OSError:
                continue
            children.setdefault(int(fields[1]), []).append(int(entry))
    found, todo = [], [pid]
    while todo:
        one = todo.pop()
        found.append(one)
        todo += children.get(one, [])
    return found


def cpu_clock(pid):
    """Seconds of CPU time of one process. /proc would round short work to zero."""
    return time.clock_gettime(~pid << 3 | 2)  # what clock_getcpuclockid(3) gives


def cpu_seconds(pid):
    spent = 0
    for one in tree(pid):
        try:
            spent += cpu_clock(one)
        except OSError:
            pass
    return spent


def wait_idle(pid):
    """Wait for a second in which the tree does nearly nothing. After a start
    or an import a server has work in the background."""

    def is_idle():
        before = cpu_seconds(pid)
        time.sleep(1)
        return cpu_seconds(pid) - before < 0.025

    fixture.until("an idle server", is_idle, 1800)


def ended_cpu_seconds():
    """CPU time of all our children that have ended."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def megabytes(directory):
    return (
        sum(path.stat().st_size for path in pathlib.Path(directory).rglob("*") if path.is_file())
        / 1e6
    )


def wait_stored(registrar):
    """The store collects changes for some seconds before it writes them."""

    def is_stored():
        time.sleep(0.5)  # asking costs CPU time, too
        status = registrar.status()
        return status["slot_stored"] >= status["slot_applied"]

    fixture.until("the store", is_stored, 3600)
    wait_idle(registrar.child.pid)


def stolen_seconds():
    """Time in which the host of this virtual machine gave our CPUs to others,
    summed over the CPUs."""
    with open("/proc/stat") as text:
        return int(text.readline().split()[8]) / TICK


def memory(pid):
    """Proportional set size of the tree, bytes."""
    total = 0
    for one in tree(pid):
        try:
            with open(f"/proc/{one}/smaps_rollup") as text:
                for line in text:
                    if line.startswith("Pss:"):
                        total += int(line.split()[1]) * 1024
        except OSError:
            pass
    return total


def on_cpu(cpu, command):
    nice = ["nice", "-n", "-20"] if os.geteuid() == 0 else []
    return nice + [fixture.tool("taskset"), "-c", str(cpu)] + command


def pin(registrar, cpus):
    for thread in os.listdir(f"/proc/{registrar.child.pid}/task"):
        os.sched_setaffinity(int(thread), cpus)


class PinnedNsd(stock.Nsd):
    def conf(self):
        return (
            super()
            .conf()
            .replace(
                "server-count: 1\n",
                "server-count: 1\n  tcp-count: 500\n"
                "  tcp-query-count: 0\n  minimal-responses: yes\n",
            )
        )

    def command(self):
        return on_cpu(0, super().command())


class PinnedKnot(stock.Knot):
    def conf(self):
        return (
            super()
            .conf()
            .replace(
                "udp-workers: 1\n",
                "udp-workers: 1\n  tcp-max-clients: 1000\n" "  tcp-io-timeout: 2000\n",
            )
        )

    def command(self):
        return on_cpu(0, super().command())


class PinnedBind(stock.Bind):
    def conf(self):
        return super().conf().replace("recursion no;", "recursion no; minimal-responses yes;")

    def command(self):
        return on_cpu(0, super().command())


def version(peer):
    program, option = PEERS[peer].split()
    done = fixture.run([fixture.tool(program), option])
    return re.search(r"\d+\.\d+\.\d+", done.stdout + done.stderr)[0]


def add_ratios(path, title, ratios):
    """Append a row to the README's table. ratios: by name of the other server."""
    with open(path, "a", encoding="utf-8") as out:
        if out.tell() == 0:
            heads = (f"{name} {version(name)}" for name in PEERS)
            print("| relative to e164d |", " | ".join(heads), "|", file=out)
            print("| --- |" + " ---: |" * len(PEERS), file=out)
        print(
            f"| {title} |",
            " | ".join(
                f"{ratios[name]:.{int(ratios[name] < 10)}f}×" if name in ratios else ""
                for name in PEERS
            ),
            "|",
            file=out,
        )


def null_responder(where):
    """Start udpnull on CPU 0; its process and its port."""
    port = fixture.free_port()
    child = fixture.spawn(
        on_cpu(0, [build_tool(where, "udpnull"), str(port), "mmsg"]),
        os.path.join(where, "udpnull.log"),
    )
    wait_idle(child.pid)
    return child, port


def take_turns(where, queries, seconds, servers):
    """Let the servers answer the queries of a file in turns, for so many
    seconds each. servers has the process and the port for each name; the first
    is the one that the others are compared with. turnload's report for each
    name."""
    command = [
        build_tool(where, "turnload"),
        str(queries),
        str(int(seconds * 1000 / TURN_MS)),
        str(TURN_MS),
    ]
    command += [f"{port}:{','.join(map(str, tree(child.pid)))}" for child, port in servers.values()]
    before = stolen_seconds()
    lines = fixture.run(on_cpu(1, command), timeout=3600).stdout.splitlines()
    say(f"    {stolen_seconds() - before:.2f} s stolen by the host")
    for name, line in zip(servers, lines):
        say(f"    {name}: {line}")
        expect(json.loads(line)["odd"] == 0, f"{name} has refused queries")
    return dict(zip(servers, map(json.loads, lines)))


def reset_peak(registrar):
    pathlib.Path(f"/proc/{registrar.child.pid}/clear_refs").write_text("5")


def peak_megabytes(registrar):
    status = pathlib.Path(f"/proc/{registrar.child.pid}/status").read_text()
    return int(re.search(r"VmHWM:\s+(\d+)", status)[1]) * 1024 / 1e6
