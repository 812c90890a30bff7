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
# The columns of the two tables of ratios, and how each server tells its version.
DNS_SERVERS = {"Knot": "knotd -V", "NSD": "nsd -v", "BIND": "named -v"}
ETCD = {"etcd": "etcd --version"}
# For wrk: send the requests of a file in turn, and print the statuses.
WRK_SCRIPT = r"""
local requests, turn, only = {}, 0
statuses = {}
function setup(thread) only = thread end
function init(args)
    for one in io.open(args[1]):read("*a"):gmatch("[^%z]+") do table.insert(requests, one) end
end
function request() turn = turn % #requests + 1 return requests[turn] end
function response(status) statuses[status] = (statuses[status] or 0) + 1 end
function done()
    for status, count in pairs(only:get("statuses")) do print("status", status, count) end
end
"""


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


def wait_idle(*pids):
    """Wait for a second in which each of these trees does nearly nothing. After
    a start or an import a server has work in the background."""

    def is_idle():
        before = [cpu_seconds(pid) for pid in pids]
        time.sleep(1)
        return all(cpu_seconds(pid) - spent < 0.025 for pid, spent in zip(pids, before))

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


def wait_stored(*registrars):
    """The store collects changes for some seconds before it writes them."""

    def is_stored():
        time.sleep(0.5)  # asking costs CPU time, too
        statuses = (registrar.status() for registrar in registrars)
        return all(status["slot_stored"] >= status["slot_applied"] for status in statuses)

    fixture.until("the store", is_stored, 3600)
    wait_idle(*(registrar.child.pid for registrar in registrars))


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


def version(command):
    program, option = command.split()
    done = fixture.run([fixture.tool(program), option])
    return re.search(r"\d+\.\d+\.\d+", done.stdout + done.stderr)[0]


def add_ratios(path, title, ratios, columns=DNS_SERVERS):
    """Append a row to one of the tables of ratios. `ratios` has a value for each server that
    was measured."""
    with open(path, "a", encoding="utf-8") as out:
        if out.tell() == 0:
            heads = (f"{name} {version(command)}" for name, command in columns.items())
            print("| relative to e164d |", " | ".join(heads), "|", file=out)
            print("| --- |" + " ---: |" * len(columns), file=out)
        print(
            f"| {title} |",
            " | ".join(
                f"{ratios[name]:.{int(ratios[name] < 10)}f}×" if name in ratios else "not run"
                for name in columns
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


def wrk_command(where, url, requests, connections, seconds):
    """The command with which wrk sends these HTTP requests in turn. It reads files that this
    function writes into the directory `where`."""
    script, listed = pathlib.Path(where, "wrk.lua"), pathlib.Path(where, "requests")
    script.write_text(WRK_SCRIPT)
    listed.write_text("\0".join(requests))
    options = "-t1", f"-c{connections}", f"-d{seconds}s", "-s", str(script)
    return [fixture.tool("wrk"), *options, url, "--", str(listed)]


def wrk_statuses(output):
    """How often that command got each status, such as {"200": 5120}."""
    found = re.findall(r"status\t(\d+)\t(\d+)", output)
    return {status: int(count) for status, count in sorted(found)}


def reset_peak(registrar):
    pathlib.Path(f"/proc/{registrar.child.pid}/clear_refs").write_text("5")


def peak_megabytes(registrar):
    status = pathlib.Path(f"/proc/{registrar.child.pid}/status").read_text()
    return int(re.search(r"VmHWM:\s+(\d+)", status)[1]) * 1024 / 1e6
