"""What the benchmarks share: processes pinned to a CPU, and what they cost."""

import os
import sys
import time

import bed

TICK = os.sysconf("SC_CLK_TCK")


def say(text):
    print(text, file=sys.stderr, flush=True)


def build_tool(where, name, *libraries):
    """Compile a program of this folder into a directory; its path."""
    source = os.path.join(os.path.dirname(__file__), name + ".c")
    path = os.path.join(where, name)
    bed.run(os.environ.get("CC", "cc").split() +
            ["-O2", "-w", "-o", path, source, *libraries, "-lm"])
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


def cpu_seconds(pid):
    spent = 0
    for one in tree(pid):
        try:
            with open(f"/proc/{one}/stat") as text:
                fields = text.read().rsplit(")", 1)[1].split()
            spent += int(fields[11]) + int(fields[12])
        except OSError:
            pass
    return spent / TICK


def wait_idle(pid):
    """Wait for a second in which the tree does nearly nothing. After a start
    or an import a server has work in the background."""
    def is_idle():
        before = cpu_seconds(pid)
        time.sleep(1)
        return cpu_seconds(pid) - before < 0.025
    bed.until("an idle server", is_idle, 1800)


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
    return nice + [bed.tool("taskset"), "-c", str(cpu)] + command
