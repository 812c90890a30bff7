"""What every system test uses: registrars in temporary directories, commands,
ports that are free. Loopback only; processes are stopped by their pid."""

import atexit
import contextlib
import csv
import hashlib
import json
import os
import random
import re
import resource
import shutil
import signal
import socket
import subprocess
import tempfile
import time
import unittest

ZONE = "e164.example"
LOOPBACK = "127.0.0.1"
ZEROES = bytes(1 << 20)
PATIENCE = 180  # s, for what has to come: the machine may be busy
FAKETIME = "/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1"
# What is there after contrib/packages --quick.
QUICK_TOOLS = {"bash", "curl", "dig", "drill", "ip", "kdig", "knsupdate",
               "mandoc", "mount", "nft", "nsenter", "nsupdate", "openssl",
               "prlimit", "setpriv", "umount", "unshare"}
# A build with AddressSanitizer would refuse to run with a preloaded library.
os.environ.setdefault("ASAN_OPTIONS", "verify_asan_link_order=0")
os.environ["TZ"] = "UTC"  # e164ctl reads dates in the local time zone


class Options:
    """Set by tests/system/run."""
    builddir = None
    is_long = False
    is_quick = False
    defaults = {}  # options that a registrar gets unless its test sets them
    top = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", ".."))


def slow(test):
    """Mark a test or a class that `run --quick` leaves out: it needs much data,
    waits for timeouts, or needs more than contrib/packages --quick."""
    test.is_slow = True
    return test


def _raise_file_limit(ample=65536):
    """An ordinary user's soft limit of 1024 is too low for floods of clients."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE,
                       (max(soft, min(hard, ample)), hard))


_raise_file_limit()


def need_files(count):
    """Skip the test if even the hard limit allows fewer open files."""
    if resource.getrlimit(resource.RLIMIT_NOFILE)[0] < count:
        raise unittest.SkipTest(f"needs {count} open files: raise ulimit -Hn")


class Failure(AssertionError):
    """Something outside did not do what it has to; says what it printed."""


_dirs = []
_disks = []
_children = []


def scratch():
    """A new directory, gone when the run ends."""
    path = tempfile.mkdtemp(prefix="e164d-test-")
    _dirs.append(path)
    return path


def disk(size=1 << 30):
    """A new directory on a small disk of its own, a tmpfs; gone when the run
    ends. Needs root."""
    path = scratch()
    run([tool("mount"), "-t", "tmpfs", "-o", f"size={size},mode=700", "tmpfs",
         path])
    _disks.append(path)
    return path


def leave_space(path, left):
    """Make the disk larger or smaller, until so many bytes are free."""
    def resized():
        info = os.statvfs(path)
        used = (info.f_blocks - info.f_bfree) * info.f_frsize
        return subprocess.run(
            [tool("mount"), "-o", f"remount,size={used + left}", path],
            stderr=subprocess.DEVNULL, check=False).returncode == 0
    until("a disk of that size", resized)  # more may be in use by now


def _remove_faketime_files(pid):
    """libfaketime removes them only if its process calls exit()."""
    if os.path.exists(f"/proc/{pid}"):  # another process has that id by now
        return
    for name in (f"faketime_shm_{pid}", f"sem.faketime_sem_{pid}"):
        with contextlib.suppress(OSError):
            os.remove(f"/dev/shm/{name}")


@atexit.register
def _clean_up():
    for child in _children:
        if child.poll() is None:
            child.kill()
            child.wait()
        _remove_faketime_files(child.pid)
    for path in _disks:
        subprocess.run([tool("umount"), "-l", path], check=False)
    for path in _dirs:
        shutil.rmtree(path, ignore_errors=True)


def cpu_time():
    """Seconds of CPU time that this process and its children have used."""
    ticks = 0
    for child in _children:
        if child.returncode is None:  # else os.times() includes it
            with contextlib.suppress(OSError), \
                    open(f"/proc/{child.pid}/stat") as stat:
                fields = stat.read().rpartition(")")[2].split()
                ticks += sum(map(int, fields[11:15]))  # utime to cstime
    return sum(os.times()[:4]) + ticks / os.sysconf("SC_CLK_TCK")


def program(name):
    """Path of a program of ours in the build directory."""
    path = os.path.join(Options.builddir, name)
    if os.access(path, os.X_OK):
        return path
    raise Failure(f"{name} is not in {Options.builddir}: build first")


def tool(name):
    """Path of somebody else's program, wherever Debian puts it."""
    if Options.is_quick and name not in QUICK_TOOLS:
        raise Failure(f"the quick run does not install {name}: mark the test "
                      "@bed.slow")
    path = os.environ.get("PATH", "") + ":/usr/sbin:/sbin:/usr/local/sbin"
    found = shutil.which(name, path=path)
    if found is None:
        raise Failure(f"{name} is not installed (contrib/packages --tests)")
    return found


_claims = []


def claim(port):
    """Whether it is ours now, among all tests that run on this network, until
    the run ends."""
    name = socket.socket(socket.AF_UNIX)
    try:
        name.bind(f"\0e164d-test-port-{port}")
    except OSError:
        name.close()
        return False
    _claims.append(name)
    return True


def free_ports(count):
    """The first of so many ports in a row that nobody uses, for UDP and for
    TCP, given out once. None is one that the kernel gives to clients, which
    could have it while a server is down."""
    for _ in range(200):
        first = random.randrange(10000, 32768 - count)
        held = []
        try:
            for port in range(first, first + count):
                for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM):
                    held.append(socket.socket(socket.AF_INET, kind))
                    held[-1].bind((LOOPBACK, port))
            if all(claim(port) for port in range(first, first + count)):
                return first
        except OSError:
            continue
        finally:
            for one in held:
                one.close()
    raise Failure(f"no {count} free ports in a row")


def free_port():
    return free_ports(1)


def run(command, timeout=PATIENCE, expect=0, **kwargs):
    """Run to the end; another exit code than expected is a failure. Repeat the
    command if it says so: on a busy machine the check of a PIN has to wait."""
    def in_time():
        done = subprocess.run(command, capture_output=True, text=True,
                              timeout=timeout, **kwargs)
        return None if "not decided in time: try again" in done.stderr \
            else done
    done = until("an answer in time", in_time)
    if expect is not None and done.returncode != expect:
        raise Failure(f"{' '.join(map(str, command))}: exit code "
                      f"{done.returncode}, expected {expect}\n"
                      f"{done.stdout[-2000:]}{done.stderr[-2000:]}")
    return done


def spawn(command, log, **kwargs):
    """Start in the background, output to a file, gone when the run ends."""
    with open(log, "ab") as out:
        child = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=out,
                                 stderr=subprocess.STDOUT, **kwargs)
    _children.append(child)
    return child


def spawn_to(command, output):
    """Start in the background with a descriptor as its output."""
    child = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output,
                             stderr=subprocess.DEVNULL)
    _children.append(child)
    return child


def csv_rows(lines):
    """The rows of an export, without the apostrophes for spreadsheets."""
    return [{name: value.removeprefix("'") for name, value in row.items()}
            for row in csv.DictReader(lines)]


def until(what, condition, timeout=PATIENCE, child=None, log=None):
    """Wait for a condition; the only place where tests wait for others. The
    longer it takes, the less often it is tested: many start a process."""
    began = time.monotonic()
    while True:
        value = condition()
        if value:
            return value
        tail = ""
        if log and os.path.exists(log):
            with open(log, errors="replace") as text:
                tail = "\n" + text.read()[-3000:]
        if child is not None and child.poll() is not None:
            raise Failure(f"{what}: ended with {child.returncode}{tail}")
        waited = time.monotonic() - began
        if waited > timeout:
            raise Failure(f"{what}: not within {timeout} s{tail}")
        time.sleep(min(max(0.02, waited / 20), 0.25))


def stop(child, how=signal.SIGTERM, timeout=PATIENCE):
    """End a process by its pid and wait for it."""
    if child.poll() is None:
        child.send_signal(how)
        try:
            child.wait(timeout)
        except subprocess.TimeoutExpired:
            child.kill()
            child.wait()
            raise Failure(f"{child.args[0]} did not stop within {timeout} s")
    return child.returncode


def fingerprint(directory):
    """Every file below with its hash: equal means untouched."""
    found = {}
    for where, dirs, files in os.walk(directory):
        for name in dirs:
            path = os.path.join(where, name)
            found[os.path.relpath(path, directory)] = "directory"
        for name in files:
            path = os.path.join(where, name)
            digest = hashlib.blake2b(digest_size=16)
            with open(path, "rb") as data:
                while block := data.read(len(ZEROES)):
                    if block != ZEROES:  # most of what is preallocated
                        digest.update(block)
            found[os.path.relpath(path, directory)] = (
                os.path.getsize(path), digest.hexdigest())
    return found


def with_defaults(conf):
    """The configuration text, followed by the defaults that it does not
    set."""
    return conf + "".join(
        f"{name}: {value}\n" for name, value in Options.defaults.items()
        if not re.search(f"^{name}:", conf, re.MULTILINE))


class Registrar:
    """One e164d with its own directory, configuration and ports."""

    def __init__(self, zone=ZONE, extra="", directory=None, name="r1"):
        self.zone = zone
        self.name = name
        self.directory = directory or scratch()
        self.state = os.path.join(self.directory, "state")
        self.backup_key = os.path.join(self.directory, "backup.key")
        self.config = os.path.join(self.directory, "e164.yaml")
        self.log = os.path.join(self.directory, "log")
        self.port = free_port()
        self.address = (LOOPBACK, self.port)
        self.http_port = free_port()
        self.url = f"http://{LOOPBACK}:{self.http_port}"
        self.child = None
        self.write_config(extra)

    def write_config(self, extra=""):
        with open(self.config, "w") as out:
            out.write(f"registrar: {self.name}\n"
                      f"state: {self.state}\n"
                      f"listen:\n"
                      f"  dns: [{LOOPBACK}@{self.port}]\n"
                      f"  http: [{LOOPBACK}@{self.http_port}]\n"
                      f"  control: {self.directory}/control.sock\n"
                      f"{with_defaults(extra)}")

    def ctl(self, *words, expect=0, timeout=PATIENCE, **kwargs):
        """e164ctl --config ... words; the finished process."""
        return run([program("e164ctl"), "--config", self.config,
                    *map(str, words)], timeout, expect, **kwargs)

    def remote(self, key_file, *words, expect=0, timeout=PATIENCE, **kwargs):
        """e164ctl --server ... --key key_file words; None: without a key."""
        key = ["--key", key_file] if key_file else []
        return run([program("e164ctl"), "--server", self.url, *key,
                    *map(str, words)], timeout, expect, **kwargs)

    def init(self, *words, expect=0):
        done = self.ctl("init", "--zone", self.zone, *words, expect=expect)
        if done.returncode == 0:
            self.move_backup_key()
        return done

    def move_backup_key(self):
        """As init tells the operator; `check` warns until then."""
        shutil.move(os.path.join(self.state, "backup.key"), self.backup_key)

    def launch(self, env=None):
        """Start without waiting."""
        self.child = spawn([program("e164d"), "--config", self.config],
                           self.log, env=env)
        return self

    def start(self):
        """Start, return when it serves."""
        self.launch()
        done = self.ctl("wait", "--timeout", PATIENCE, expect=None,
                        timeout=PATIENCE + 10)
        if done.returncode != 0 or self.child.poll() is not None:
            raise Failure(f"no start: {done.stderr}\n{self.log_text()}")
        return self

    def kill(self):
        """kill -9"""
        stop(self.child, signal.SIGKILL)

    def stop(self):
        code = stop(self.child)
        if code != 0:
            raise Failure(f"e164d ended with {code}\n{self.log_text()}")

    def hashers(self):
        pid = self.child.pid
        with open(f"/proc/{pid}/task/{pid}/children") as children:
            return [int(child) for child in children.read().split()]

    def hurry_hasher(self):
        """A subscriber's PIN that waits for a second is not checked, and other
        tests may overload the machine. So the hashers get priority."""
        for hasher in self.hashers():
            with contextlib.suppress(PermissionError):
                os.setpriority(os.PRIO_PROCESS, hasher, -15)

    def is_alive(self):
        return self.child.poll() is None

    def status(self):
        return json.loads(self.ctl("status", "--json").stdout)

    def log_text(self):
        with open(self.log, errors="replace") as text:
            return text.read()[-4000:]

    def export(self, form, path, timeout=PATIENCE):
        """Export into a file; its path."""
        with open(path, "wb") as out:
            done = subprocess.run(
                [program("e164ctl"), "--config", self.config, "export",
                 "--format", form], stdout=out, stderr=subprocess.PIPE,
                timeout=timeout)
        if done.returncode != 0:
            raise Failure(f"export: {done.stderr.decode(errors='replace')}")
        return path

    def memory(self):
        """Resident bytes of the daemon."""
        with open(f"/proc/{self.child.pid}/status") as text:
            kilobytes = re.search(r"VmRSS:\s+(\d+)", text.read()).group(1)
        return int(kilobytes) * 1024
