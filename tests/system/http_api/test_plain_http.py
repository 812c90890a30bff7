"""HTTP as RFC 9110 and RFC 9112 have it, and stock clients at their defaults."""

import ctypes
import itertools
import json
import os
import pathlib
import unittest
import urllib.request

from fixtures import api, fixture
from http_api.test_http import LAST, NUMBER, Registrar, read_all, statuses

FORM = "application/x-www-form-urlencoded"
CHUNKED = "Transfer-Encoding: chunked"
CHANGE = '{"cnam": "ACME"}'
MIB = b" " * 2**20

FETCH = """
const [key, method, url, body] = process.argv.slice(1);
fetch(url, { method, body, headers: { Authorization: `Basic ${btoa(key)}` } });
"""
JAVA = """
import java.net.*;
import java.net.http.*;

class Call {
    public static void main(String[] args) throws Exception {
        String[] key = args[0].split(":");
        var client = HttpClient.newBuilder().authenticator(new Authenticator() {
            protected PasswordAuthentication getPasswordAuthentication() {
                return new PasswordAuthentication(key[0], key[1].toCharArray());
            }
        }).build();
        for (int i = 1; i < args.length; i += 3)
            client.send(HttpRequest.newBuilder(URI.create(args[i + 1]))
                .method(args[i], HttpRequest.BodyPublishers.ofString(args[i + 2]))
                .build(), HttpResponse.BodyHandlers.ofString());
    }
}
"""


def has_old_library():
    version = ctypes.CDLL("libmicrohttpd.so.12").MHD_get_version
    version.restype = ctypes.c_char_p
    return version().startswith(b"0")


class PlainHttp(unittest.TestCase):
    numbers = (f"+{n}" for n in itertools.count(12015560000))

    @classmethod
    def setUpClass(cls):
        cls.registrar = Registrar()
        cls.addClassCleanup(cls.registrar.stop)
        cls.name, cls.secret = "api.1510", cls.registrar.first.secret
        cls.key = f"{cls.name}:{cls.secret}"
        cls.anybody = cls.registrar.client()
        cls.carrier = cls.registrar.client(cls.key)
        cls.carrier.ok("POST", "/v1/numbers", {"numbers": ["+12015550123"]})

    # --- stock clients

    def calls(self):
        """Yield (method, URL, body) to allocate and change a number."""
        number, url = next(self.numbers), f"{self.registrar.url}/v1/numbers"
        self.addCleanup(
            lambda: self.assertEqual(self.anybody.get(f"/v1/numbers/{number}")["cnam"], "ACME")
        )
        yield "POST", url, json.dumps({"numbers": [number]})
        yield "PATCH", f"{url}/{number}", CHANGE

    def run_tool(self, name, *words):
        fixture.run([fixture.tool(name), *words])

    def opener(self):
        keys = urllib.request.HTTPPasswordMgrWithDefaultRealm()
        keys.add_password(None, self.registrar.url, self.name, self.secret)
        return urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPBasicAuthHandler(keys)
        )

    def test_curl(self):
        for method, url, body in self.calls():
            self.run_tool("curl", "-f", "-u", self.key, "-X", method, "-d", body, url)

    def test_urllib(self):
        for method, url, body in self.calls():
            self.opener().open(urllib.request.Request(url, body.encode(), method=method)).close()

    @fixture.slow
    def test_wget(self):
        for method, url, body in self.calls():
            self.run_tool(
                "wget",
                "-O-",
                "--user",
                self.name,
                "--password",
                self.secret,
                "--method",
                method,
                "--body-data",
                body,
                url,
            )

    @fixture.slow
    def test_fetch(self):
        for call in self.calls():
            self.run_tool("node", "-e", FETCH, self.key, *call)

    @fixture.slow
    def test_java(self):
        source = pathlib.Path(self.registrar.directory, "Call.java")
        source.write_text(JAVA)
        self.run_tool(
            "java", "-XX:TieredStopAtLevel=1", source, self.key, *itertools.chain(*self.calls())
        )

    # --- bodies

    def send(self, line, *fields, body=b"", version="1.1"):
        """All that is answered to a carrier's request and a probe behind it."""
        head = (
            f"{line} HTTP/{version}",
            "Host: a",
            f"Authorization: {api.basic(self.key)}",
            *fields,
            "",
            "",
        )
        with self.registrar.connect() as one:
            one.sendall("\r\n".join(head).encode() + body + LAST)
            return read_all(one)

    def status(self, *args, **kwargs):
        return statuses(self.send(*args, **kwargs))[0]

    def test_chunks(self):
        self.carrier.ok("PATCH", NUMBER, (bytes([c]) for c in CHANGE.encode()))
        number = next(self.numbers)
        self.carrier.ok(
            "POST",
            "/v1/imports",
            iter([b"number,cnam\n", f"{number},A\n".encode()]),
            {"Content-Type": "text/csv"},
        )
        self.assertEqual(self.anybody.get(f"/v1/numbers/{number}")["status"], "assigned")
        self.assertEqual(self.anybody.call("GET", NUMBER, iter([b"x"])).status, 400)

    def test_only_the_old_library_closes_after_chunks(self):
        self.assertEqual(
            statuses(self.send(f"GET {NUMBER}", CHUNKED, body=b"0\r\n\r\n")),
            [200] if has_old_library() else [200, 200],
        )

    def test_the_old_library_gets_zeroed_buffers_with_large_pages_too(self):
        """The check of a request's head reads on until it finds a zero."""
        if not has_old_library():
            self.skipTest("libmicrohttpd 1.0 needs no such check")
        one = fixture.Registrar()
        one.init()
        source = f"{fixture.Options.top}/tests/system/fixtures/large_pages.c"
        library = fixture.compile_c(source, one.directory, "-D_GNU_SOURCE", "-shared", "-fPIC")
        one.launch({"LD_PRELOAD": f"{library} {os.environ.get('LD_PRELOAD', '')}"})
        self.addCleanup(one.stop)
        one.ctl("wait")
        self.assertIn("libmicrohttpd maps memory", pathlib.Path(one.log).read_text())

    def test_chunks_have_the_same_limits(self):
        for client, path, pieces in (
            (self.anybody, "/v1/login", [b" " * 4096, b" "]),
            (self.carrier, "/v1/numbers", [MIB]),
            (self.carrier, "/v1/imports", [MIB] * 129),
        ):
            self.assertEqual(
                client.call("POST", path, iter(pieces), {"Content-Type": FORM}).status, 413
            )
        with self.assertRaises(ConnectionError):
            self.anybody.call_once("POST", "/v1/login", iter([MIB] * 300))

    def test_a_long_body_does_not_lose_its_challenge(self):
        self.assertEqual(self.anybody.call_once("POST", "/v1/imports", MIB * 16).status, 401)

    def test_unclear_framing_ends_the_connection(self):
        for fields, version, allowed in (
            ([CHUNKED], "1.0", [400]),
            ([CHUNKED, "Content-Length: 5"], "1.1", [400]),
            (["Host: b"], "1.1", [400]),
            # libmicrohttpd 1.0 refuses these itself, and chooses the status
            ([CHUNKED, "Transfer-Encoding: gzip"], "1.1", [400, 501]),
            (["Transfer-Encoding: identity"], "1.1", [400, 501]),
            (["Transfer-Encoding: gzip, chunked"], "1.1", [400, 501]),
        ):
            (status,) = set(
                statuses(self.send("GET /healthz", *fields, body=b"0\r\n\r\n", version=version))
            )
            self.assertIn(status, allowed, fields)
        self.assertEqual(self.status("POST /v1/imports"), 411)

    def test_expect(self):
        head = (
            f"PATCH {NUMBER} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n"
            f"Expect: 100-continue\r\nContent-Length: {len(CHANGE)}\r\n"
        )
        with self.registrar.connect() as one:
            one.sendall(f"{head}\r\n".encode())
            self.assertEqual(statuses(read_all(one)), [401])
        with self.registrar.connect() as one:
            one.sendall(f"{head}Authorization: {api.basic(self.key)}\r\n\r\n".encode())
            self.assertEqual(statuses(one.recv(4096)), [100])
            one.sendall(CHANGE.encode())
            self.assertEqual(statuses(read_all(one)), [200])
        self.assertEqual(self.status(f"GET {NUMBER}", "Expect: more"), 417)

    def test_media_types(self):
        for kind, status in (
            ('Application/JSON\t; charset="utf-8"', 200),
            ("application/merge-patch+json", 200),
            ("application/jsonp", 415),
            ("application/json-patch+json", 415),
            ("multipart/form-data", 415),
        ):
            self.assertEqual(
                self.carrier.call("PATCH", NUMBER, CHANGE, {"Content-Type": kind}).status,
                status,
                kind,
            )
        got = self.carrier.call("PATCH", NUMBER, CHANGE, {"Content-Encoding": "gzip"})
        self.assertEqual((got.status, got.headers["Accept-Encoding"]), (415, "identity"))

    def test_a_file_without_its_line_ends_is_no_success(self):
        """curl -d @FILE removes them."""
        got = self.carrier.call(
            "POST", "/v1/imports", "number,cnam12015550124,ACME", {"Content-Type": FORM}
        )
        self.assertFalse(got.status == 200 and got.body[-1]["ok"], got.body)

    # --- credentials

    def test_another_site_cannot_forge_a_call(self):
        """Not with Basic that the browser has cached, nor with a form."""
        login = {"name": self.name, "secret": self.secret}
        form = {"Content-Type": "text/plain"}
        for other in {"Origin": "https://evil.example"}, {"Sec-Fetch-Site": "cross-site"}:
            self.assertEqual(
                self.carrier.call("POST", "/v1/secrets/renew", None, other).status, 401
            )
            self.assertEqual(
                self.anybody.call("POST", "/v1/login", login, form | other).status, 415
            )
            self.assertNotIn(
                b"Access-Control", self.send("OPTIONS /v1/numbers", *map(": ".join, other.items()))
            )
        cookie = self.anybody.call("POST", "/v1/login", login, form).headers["Set-Cookie"]
        self.assertEqual(
            self.anybody.call(
                "POST", "/v1/numbers", "{}", form | {"Cookie": cookie.split(";")[0]}
            ).status,
            415,
        )

    def test_challenges(self):
        def schemes(*call):
            return [
                one.split()[0]
                for one in self.anybody.call(*call).headers.get_all("WWW-Authenticate")
            ]

        self.assertEqual(schemes("GET", "/v1/login"), ["Basic", "Bearer"])
        for browser in {"Sec-Fetch-Site": "same-origin"}, {"X-Requested-With": "console"}:
            self.assertEqual(schemes("GET", "/v1/login", None, browser), ["Bearer"])
        self.assertEqual(schemes("POST", "/v1/login", {"name": "a", "secret": "b"}), ["Bearer"])
        right = api.basic(self.key)[6:]
        for field, status in (
            (f"bASIC  {right}", 200),
            (f"Digest {right}", 401),
            ("Basic", 401),
            (api.basic(self.key + "\0"), 401),
            (api.basic("a:" * 5000), 401),
        ):
            self.assertEqual(
                self.anybody.call("GET", "/v1/login", None, {"Authorization": field}).status, status
            )

    # --- methods, targets and answers

    def test_methods(self):
        for method, status in ("PUT", 405), ("BREW", 405), ("OPTIONS", 204):
            got = self.send(f"{method} {NUMBER}")
            self.assertEqual(statuses(got), [status, 200])
            self.assertIn(b"Allow: GET, HEAD, PATCH, OPTIONS\r\n", got)
        self.assertEqual(self.status("OPTIONS *"), 204)
        self.assertEqual(self.status("OPTIONS /v1/nothing"), 404)

    def test_head_and_304_have_no_body(self):
        for request, status in (
            ([f"HEAD {NUMBER}"], 200),
            (["HEAD /v1/nothing"], 404),
            (["HEAD /v1/numbers", "Accept: text/csv"], 200),
            (["GET /", "If-None-Match: *"], 304),
        ):
            head, rest = self.send(*request).split(b"\r\n\r\n", 1)
            self.assertEqual((statuses(head), rest[:12]), ([status], b"HTTP/1.1 200"))

    def test_absolute_form(self):
        for target in "http://a", "HTTPS://a:1/v1/pools?limit=1":
            self.assertEqual(self.status(f"GET {target}"), 200)
        for origin, status in ("b", 200), ("a", 401):  # it overrides Host
            self.assertEqual(
                self.status("GET http://b/v1/login", f"Origin: http://{origin}"), status
            )

    def test_negotiation(self):
        for accept, kind in (
            ("TEXT/CSV", "/csv"),
            ("text/*", "/csv"),
            ("text/csv, */*", "/csv"),
            ("text/csv;q=0, */*", "/json"),
            ("text/html, *; q=.2", "/json"),
            ("application/json, text/csv; q=0.5", "/json"),
            ('*/*;a=",text/csv,"', "/json"),
        ):
            self.assertIn(
                kind,
                self.anybody.call("GET", "/v1/pools", None, {"Accept": accept}).headers[
                    "Content-Type"
                ],
                accept,
            )
        self.assertEqual(self.status(f"GET {NUMBER}", "Accept: text/csv"), 406)
        self.assertNotIn(b"Content-Encoding", self.send("GET /", "Accept-Encoding: gzip;q=0, *"))

    def test_conditional_reads(self):
        path = "/v1/numbers/+12025550123"
        tag = self.carrier.call("GET", path).headers["ETag"]
        for *fields, status in (
            ('If-None-Match: "x"', f'If-None-Match: "y", W/{tag}', 304),
            ('If-None-Match: "x"', 200),
            (f"If-Match: {tag}", 200),
            ('If-Match: "x"', f"If-None-Match: {tag}", 412),
        ):
            self.assertEqual(self.status(f"GET {path}", *fields), status, fields)
        self.registrar.ctl("pool", "open", "+1202", "--digits", 11)  # changes only its status
        self.assertEqual(self.status(f"GET {path}", f"If-None-Match: {tag}"), 200)

    def test_conditional_changes(self):
        tag = self.carrier.call("GET", NUMBER).headers["ETag"]
        for name, value, status in (
            ("If-None-Match", "*", 412),
            ("If-Match", '"x", "*"', 412),
            ("If-Match", "", 412),
            ("If-Match", f'"{"x" * 99}", ' * 6 + tag, 200),
            ("If-Match", tag, 412),
            ("If-Match", '"x",' * 8, 400),
            ("If-Match", "*", 200),
        ):
            self.assertEqual(
                self.carrier.call("PATCH", NUMBER, {"cnam": "IF"}, {name: value}).status,
                status,
                value,
            )
