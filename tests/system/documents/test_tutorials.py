"""The commands of the README and the guides, and the example programs."""

import contextlib
import http.client
import http.server
import os
import pathlib
import re
import signal
import subprocess
import sys
import threading
import unittest

from fixtures import fixture, namespaces
from http_api import test_api

# In this order, on one registry
PAGES = (
    "doc/tutorials/first-registry.md",
    "README.md",
    "doc/tutorials/first-day.md",
    "doc/guides/api.md",
    "doc/reference/api-conventions.md",
    "doc/internals/recipes.md",
    "zones/README.md",
    "doc/tutorials/first-port.md",
)
SINGLE_CARRIER = "doc/tutorials/single-carrier.md"
# Each needs only the first tutorial.
CARRIER_GUIDES = [
    f"doc/guides/{page}.md" for page in ("porting", "reading", "history", "subscribers")
]
BIND = "doc/guides/bind.md"
MOBILE = "doc/guides/mobile.md"
OUTSIDE_PORTS = "doc/guides/outside-ports.md"
RECIPES = "doc/guides/recipes.md"
ROUTING = "doc/guides/routing.md"
PBX = "doc/guides/pbx.md"
SHEETS = "doc/guides/spreadsheets.md"
STOCK = "doc/guides/stock.md"
PORTS = ("5300", "8164", "5070", "5080", "5090", "5403")
# A refusal fails the script. A busy machine may put off the check of a PIN.
PRELUDE = """set -eu
curl() { command curl -sS --fail --retry 5 "$@"; echo; }
nsupdate() {
    lines=$(cat)
    for attempt in 1 2 3 4 5; do
        printf '%s\\n' "$lines" | command nsupdate "$@" && return
    done
}
"""
ON_TEST_PORTS = (
    'e164d() { exec e164d "$@" --set listen.dns=127.0.0.1:5300 '
    "--set listen.http=127.0.0.1:8164; }\n"
)
# The reader sits at a terminal, and answers each question with y.
AGREEING = """e164ctl() {
    case $* in
    *--max-affected* | *--confirm*) command e164ctl "$@" ;;
    *--sheet* | *--where* | *--for*)
        echo y | NO_COLOR=1 script -qec "e164ctl $(printf "'%s' " "$@")" /dev/null ;;
    *) command e164ctl "$@" ;;
    esac
}
"""
# The output of `soffice --headless --convert-to csv` (7.4), in UTF-8.
LIBREOFFICE = (
    b"Number,Route,#Notes\n"
    b'(201) 555-0100,sip:reception@pbx.example,"Front desk, ""main line""\n'
    b"\n"
    b'(201) 555-0199, the old one, is gone"\n'
    b"2015550101,sip:{number}@pbx.example,\n"
    b"201-555-0102,sip:{number}@pbx.example,Support; weekdays\n"
    b",,\n"
    b'(201) 555-0110..(201) 555-0119,sip:{number}@pbx.example,"Workshop\n'
    b'#2 is in the caf\xc3\xa9"\n'
    b"+44 20 7946 0123,sip:london@pbx.example,London\n"
)


def assert_output(test, script, said):
    """A comment line is output of its block. '...' stands for any text, and the width of
    columns does not matter."""
    for block, output in zip(
        script.split("echo NEXT-BLOCK\n"), re.split("(?<!echo )NEXT-BLOCK\n", said), strict=True
    ):
        for line in re.findall("(?m)^# +(.*)", block):
            with test.subTest(line):
                test.assertRegex(
                    re.sub(r"[ \t]+", " ", output),
                    ".*".join(map(re.escape, " ".join(line.split()).split("..."))),
                )


class Pages(unittest.TestCase):
    def setUp(self):
        self.addCleanup(fixture.clean_up)  # with the manual's settings, a registrar takes 200 MB

    def test_commands_print_what_the_pages_say(self):
        self.follow(PAGES)

    def test_guides_for_carriers(self):
        self.follow(["doc/tutorials/first-registry.md", *CARRIER_GUIDES])

    def test_routing(self):
        self.follow([PAGES[0], ROUTING])

    def test_pbx(self):
        self.follow([PAGES[0], PBX])

    def test_mobile_portability(self):
        self.follow([MOBILE], ON_TEST_PORTS)

    def test_outside_ports(self):
        self.follow([OUTSIDE_PORTS], ON_TEST_PORTS)

    @fixture.slow
    def test_move_from_bind(self):
        """test_stock_debian.py runs it in BIND's own directory, under AppArmor."""
        stay_here = f'sudo() {{ :; }}; cd() {{ :; }}; alias named={fixture.tool("named")}\n'
        self.follow([BIND], ON_TEST_PORTS + stay_here)

    def test_sheets(self):
        self.follow([SHEETS], ON_TEST_PORTS + AGREEING)

    def test_stock(self):
        self.follow([STOCK], ON_TEST_PORTS + AGREEING)

    @fixture.slow
    def test_recipes(self):
        self.follow([PAGES[0], RECIPES], 'export PATH="$PWD/src/e164-notify:$PATH"\n')

    @fixture.slow
    def test_from_a_spreadsheet_to_a_call(self):
        self.follow_to_a_call()

    @fixture.slow
    def test_from_libreoffice_to_a_call(self):
        said = self.follow_to_a_call(LIBREOFFICE)
        self.assertEqual(
            re.findall(r"(?m)^(\+\S+) +LOCAL", said),
            [
                "+12015550100",
                "+12015550101..+12015550102",
                "+12015550110..+12015550119",
                "+442079460123",
            ],
        )

    def follow_to_a_call(self, sheet=None):
        """The tutorial's resolver needs port 53, /etc/unbound and a PID file, and becomes a daemon.
        So it gets namespaces of its own, in which the test is root."""
        unshare = namespaces.unshare("--net", "--pid", "--fork", "--mount-proc")
        settings = "pidfile: $PWD/unbound.pid"
        if os.geteuid() != 0:
            settings += ' username: \\"\\"'  # there is no other user to become
        as_root = f"""{fixture.tool("ip")} link set lo up
mount -t tmpfs none /etc/unbound
sudo() {{ "$@"; }}
unbound() {{ echo "server: {settings}" >>"$2"; {fixture.tool("unbound")} "$@"; }}
"""
        return self.follow([SINGLE_CARRIER], ON_TEST_PORTS + AGREEING + as_root, sheet, unshare)

    def follow(self, pages, prelude="", sheet=None, wrapper=()):
        """Run the blocks of the pages, and return all output."""
        blocks = [
            block
            for page in pages
            for block in re.findall(r"(?ms)^```sh\n(.*?)^```", test_api.source(page))
        ]
        port = fixture.free_ports(len(PORTS))
        script = re.sub(
            rf"\b({'|'.join(PORTS)})\b",
            lambda found: str(port + PORTS.index(found[0])),
            prelude + "echo NEXT-BLOCK\n".join(blocks),
        ).replace("/run/unbound.pid", "unbound.pid")
        directory = fixture.scratch()
        for name in "zones", "contrib", "src":
            os.symlink(f"{fixture.Options.top}/{name}", f"{directory}/{name}")
        if sheet:
            pathlib.Path(directory, "numbers.csv").write_bytes(sheet)
        with subprocess.Popen(
            [*wrapper, "sh", "-c", PRELUDE + script],
            cwd=directory,
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            stdin=subprocess.DEVNULL,
            start_new_session=True,
            env={
                **os.environ,
                **fixture.BEHIND_PROXY,
                "PATH": f"{fixture.Options.builddir}:{os.environ['PATH']}",
            },
        ) as shell:
            try:
                said = shell.communicate(timeout=2 * fixture.PATIENCE)[0]
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(shell.pid, signal.SIGKILL)
        self.assertEqual(shell.returncode, 0, said)
        assert_output(self, script, said)
        return said


class LossyProxy(http.server.BaseHTTPRequestHandler):
    """Passes calls on, but answers the first of each kind with 503."""

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with contextlib.suppress(OSError, http.client.HTTPException), contextlib.closing(
            http.client.HTTPConnection(fixture.LOOPBACK, self.server.upstream)
        ) as upstream:
            upstream.request(self.command, self.path, body or None, self.headers)
            answer = upstream.getresponse()
            if answer.status == 503 or (self.path, body) in self.server.seen:
                self.send_response_only(answer.status)
            else:
                self.server.seen.add((self.path, body))
                self.send_response_only(503)
                self.send_header("Retry-After", "0")
            self.end_headers()
            self.wfile.write(answer.read())

    do_POST = do_GET


class Programs(unittest.TestCase):
    def allocate_port_and_follow(self, interpreter, suffix):
        """Each change is made once, although its first answer is lost."""
        registrar = test_api.Api()
        self.addCleanup(registrar.stop)
        proxy = self.enterContext(
            http.server.ThreadingHTTPServer((fixture.LOOPBACK, fixture.free_port()), LossyProxy)
        )
        proxy.upstream, proxy.seen = registrar.http, set()
        threading.Thread(target=proxy.serve_forever, args=(0.05,)).start()
        self.addCleanup(proxy.shutdown)

        def start(name, key, *words):
            path = pathlib.Path(fixture.Options.top, "doc/examples", name + suffix)
            self.assertLessEqual(len(path.read_text().splitlines()), 25)
            child = self.enterContext(
                subprocess.Popen(
                    ["timeout", str(fixture.PATIENCE), interpreter, path, *words],
                    stdout=subprocess.PIPE,
                    stderr=subprocess.PIPE,
                    text=True,
                    env={
                        "PATH": os.environ["PATH"],
                        "KEY": key,
                        "API": f"http://{fixture.LOOPBACK}:{proxy.server_port}",
                    },
                )
            )
            self.addCleanup(child.terminate)
            return child

        def run(code, *words):
            child = start(*words)
            said = "".join(child.communicate())
            self.assertEqual(child.returncode, code, said)
            return said

        first, second, route = registrar.first, registrar.second, "sip:a@b.example"
        events = (line.split() for line in start("follow", first).stdout)
        self.assertIn("pool", run(1, "allocate", first, "+1202", route))
        number, pin = run(0, "allocate", first, "+1201592", route).split()
        self.assertEqual(next(one[3] for one in events if one[2] == "allocated"), number)
        self.assertIn("PIN", run(1, "port", second, number, route, "wrong-4938"))
        self.assertIn("completed", run(0, "port", second, number, route, pin))
        self.assertEqual(registrar.show(number)["uri"], route)
        cursor = next(one[0] for one in events if one[2] == "ported")
        self.assertIn("pending", run(0, "port", first, number, route))
        self.assertIn("port-pending", start("follow", first, cursor).stdout.readline())

    def test_python(self):
        self.allocate_port_and_follow(sys.executable, ".py")

    @fixture.slow
    def test_javascript(self):
        self.allocate_port_and_follow(fixture.tool("node"), ".mjs")
