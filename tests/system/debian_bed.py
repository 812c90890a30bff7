"""A minimal Debian in a directory, and three ways to run it: by chroot, booted
with systemd, and as the base of a container image. All need root."""

import os
import shutil
import subprocess
import tempfile
import unittest

import bed

FETCH_S = 1800
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin", "LC_ALL": "C",
               "DEBIAN_FRONTEND": "noninteractive"}


def bootstrap(release):
    """Fetch it from a mirror; its path."""
    if not bed.Options.is_long or os.geteuid() != 0:
        raise unittest.SkipTest("needs --long and root")
    root = os.path.join(bed.scratch(), "root")
    bed.run([bed.tool("mmdebstrap"), "--variant=apt", "--mode=root",
             "--skip=cleanup/apt/lists", "--aptopt",
             'Acquire::Check-Valid-Until "false"', release, root,
             f"deb http://deb.debian.org/debian {release} main"], FETCH_S)
    shutil.copy("/etc/hosts", f"{root}/etc")
    return root


def need(program, packages):
    """contrib/packages leaves these out, because only --long uses them."""
    if shutil.which(program) is None:
        raise unittest.SkipTest(f"needs {program}: apt-get install {packages}")


def children(pid):
    with open(f"/proc/{pid}/task/{pid}/children") as text:
        return text.read().split()


class Shell:
    """Runs lines of shell behind the command in `enter`."""

    enter = ()
    environment = ENVIRONMENT

    def sh(self, line, expect=0, timeout=FETCH_S):
        return bed.run([*self.enter, "sh", "-ec", line], timeout, expect,
                       env=self.environment).stdout


class Chroot(Shell):
    """A copy of a root, with the network of this machine."""

    def __init__(self, original):
        self.root = os.path.join(bed.scratch(), "root")
        bed.run(["cp", "-a", original, self.root])
        # unshare and nsenter work in it only if it is mounted at /.
        self.enter = [bed.tool("unshare"), "--mount", "sh", "-ec",
                      'mount --bind "$0" "$0"; cd "$0"; '
                      'mount -t proc proc proc; mount --rbind /dev dev; '
                      'mount --move . /; exec chroot . "$@"', self.root]


class Apart(Shell):
    """The programs of this machine, with a network, a /run and a control group
    of their own. So systemd-nspawn and podman change none of its
    configuration."""

    def __init__(self, test):
        trees = bed.run(["findmnt", "-nt", "cgroup2", "-o", "TARGET"],
                        expect=None).stdout.split()
        if not trees or not os.access(trees[0], os.W_OK):
            raise unittest.SkipTest("needs a cgroup2 that root can write")
        self.group = tempfile.mkdtemp(prefix="e164d-test-", dir=trees[0])
        test.addCleanup(self.close)
        join = ["sh", "-c", 'echo $$ >"$0/cgroup.procs" && exec "$@"',
                self.group]
        unshare = [*join, bed.tool("unshare"), "--net", "--mount", "--cgroup",
                   "sh", "-ec"]
        prepare = ("mount -t tmpfs tmpfs /run; mount -t sysfs sysfs /sys; "
                   "mount -t cgroup2 cgroup2 /sys/fs/cgroup; "
                   f"{bed.tool('ip')} link set lo up")
        tried = bed.run([*unshare, prepare], expect=None)
        if tried.returncode != 0:
            raise unittest.SkipTest(f"needs namespaces: {tried.stderr.strip()}")
        log = os.path.join(bed.scratch(), "log")
        holder = bed.spawn([*unshare, f"{prepare}; echo ready; exec sleep 1d"],
                           log)
        bed.until("namespaces", lambda: os.path.getsize(log), child=holder)
        self.enter = [*join, bed.tool("nsenter"), "--target", str(holder.pid),
                      "--net", "--mount", "--cgroup"]

    def close(self):
        with open(f"{self.group}/cgroup.kill", "w") as out:
            out.write("1")
        bed.until("an empty control group", lambda: subprocess.run(
            ["find", self.group, "-type", "d", "-delete"],
            stderr=subprocess.DEVNULL, check=False).returncode == 0)


class Booted(Shell):
    """A root that has systemd, booted. Its network has only loopback."""

    def __init__(self, test, root):
        need("systemd-nspawn", "systemd-container")
        self.apart = Apart(test)
        self.log = os.path.join(bed.scratch(), "console")
        # systemd-nspawn looks for the control group of process 1.
        self.nspawn = [*self.apart.enter, bed.tool("unshare"), "--pid",
                       "--fork", "--mount-proc", "systemd-nspawn",
                       "--quiet", "--directory", root, "--register=no",
                       "--keep-unit", "--private-network", "--link-journal=no"]
        tried = bed.run([*self.nspawn, "--pipe", "true"], expect=None)
        if tried.returncode != 0:
            raise unittest.SkipTest("systemd-nspawn does not work here: "
                                    + tried.stderr.strip())
        self.boot()

    def boot(self):
        self.child = bed.spawn([*self.nspawn, "--boot"], self.log)

        def is_up():
            first = [pid for nspawn in children(self.child.pid)
                     for pid in children(nspawn)][:1]
            self.enter = [bed.tool("nsenter"), "--all", "--target", *first]
            return first and self.sh(
                "[ /proc/1/exe -ef /lib/systemd/systemd ]; "
                "systemctl is-system-running", None) in ("running\n",
                                                         "degraded\n")
        bed.until("the boot", is_up, child=self.child, log=self.log)

    def reboot(self):
        self.sh("systemctl poweroff", None)
        self.child.wait(bed.PATIENCE)
        self.boot()


class Podman(Apart):
    """podman with a store of its own, in which a root stands in for the image
    debian:12-slim. So no registry of images is needed."""

    def __init__(self, test, root):
        need("podman", "podman crun")
        super().__init__(test)
        home = bed.scratch()
        with open(f"{home}/storage.conf", "w") as out:
            out.write('[storage]\ndriver = "overlay"\nrunroot = "/run/store"\n'
                      'graphroot = "/run/home/store"\n')
        with open(f"{home}/containers.conf", "w") as out:
            # podman's own limits may be more than this machine allows.
            out.write('[containers]\ncgroups = "disabled"\ndefault_ulimits = '
                      '["nofile=4096:4096", "nproc=4096:4096"]\n'
                      '[engine]\ncgroup_manager = "cgroupfs"\n'
                      'events_logger = "none"\nlock_type = "file"\n'
                      '[network]\nnetwork_config_dir = "/run/home"\n')
        self.environment = {
            **ENVIRONMENT, "CONTAINERS_CONF": "/run/home/containers.conf",
            "CONTAINERS_STORAGE_CONF": "/run/home/storage.conf"}
        # Both may be in /dev/shm, which is covered next.
        self.sh(f"mount --mkdir --bind {home} /run/home; "
                f"mount --mkdir --bind {root} /run/root")
        # It also writes below /var/lib and /dev/shm, whatever the configuration says.
        self.sh("mount -t tmpfs tmpfs /dev/shm; "
                "for one in cni containers; do mkdir -p /var/lib/$one; "
                "mount -t tmpfs tmpfs /var/lib/$one; done")
        # Like that image, it has no package lists.
        tried = bed.run([*self.enter, "sh", "-ec", (
            "tar -C /run/root -c --exclude './var/lib/apt/lists/*' . | "
            "podman import --change ENV=PATH=/usr/sbin:/usr/bin - "
            "docker.io/library/debian:12-slim; "
            "podman run --rm debian:12-slim true")], FETCH_S, None,
            env=self.environment)
        if tried.returncode != 0:
            raise unittest.SkipTest("podman does not work here: "
                                    + tried.stderr.strip()[-300:])

    def build(self, line):
        """Run a `podman build` with the network of this machine, because it
        fetches packages, and by chroot, which raises no limits."""
        bed.run([*(word for word in self.enter if word != "--net"), "sh", "-ec",
                 f"cd {bed.Options.top}; "
                 + line.replace(" build ", " build --network host "
                                "--isolation chroot ")],
                2 * FETCH_S, env=self.environment)
