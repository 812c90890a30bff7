"""Three registrars behind a proxy from contrib/proxy. Only addresses and paths
are changed in its file."""

import contextlib
import http.server
import os
import pathlib
import re
import socket
import threading

import bed
import cluster_bed

SAMPLES = pathlib.Path(bed.Options.top, "contrib/proxy")
PERSON = "jo@example.org"
SESSION = {"Cookie": "_oauth2_proxy=good"}

CADDY_OPTIONS = "{\n\tadmin off\n\tauto_https off\n" \
    "\tservers {\n\t\tprotocols h1 h2\n\t}\n}\n"
NGINX_MAIN = """daemon off; master_process off; pid nginx.pid; error_log stderr;
events {}
http { access_log off; client_body_temp_path .; proxy_temp_path .;
       fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .; %s }"""


class SignOn(http.server.BaseHTTPRequestHandler):
    """Answers /oauth2/auth as oauth2-proxy does."""

    def do_GET(self):
        is_good = self.headers["Cookie"] == SESSION["Cookie"]
        self.send_response(202 if is_good else 401)
        if is_good:
            self.send_header("X-Auth-Request-Email", PERSON)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *args):
        pass


class ProxyBed:
    """A mixin for test cases."""

    allow_query = "allow-query: [127.1.0.0/16]\n"

    @classmethod
    def make_cluster(cls):
        cls.directory = pathlib.Path(bed.scratch())
        cls.cluster = cluster_bed.Cluster(0)
        cls.addClassCleanup(cls.cluster.stop)
        cls.upstreams = [bed.free_port() for _ in range(3)]
        for i, port in enumerate(cls.upstreams):
            cls.cluster.add(f"r{i + 1}", conf=(
                f"  https: [127.0.0.1@{port}]\n{cls.allow_query}"
                "proxy:\n  trusted: [127.0.0.1]\n"
                "  user-header: X-Forwarded-User\n"))
        (cls.directory / "registrars.crt").write_text("".join(
            bed.run([bed.tool("openssl"), "x509", "-in",
                     f"{one.state}/tls.pem"]).stdout
            for one in cls.cluster.members))
        bed.run([bed.tool("openssl"), "req", "-x509", "-newkey", "ec",
                 "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
                 "/CN=localhost", "-addext", "subjectAltName=DNS:localhost",
                 "-out", "fullchain.pem", "-keyout", "privkey.pem"],
                cwd=cls.directory)
        cls.sign_on = http.server.ThreadingHTTPServer(
            (bed.LOOPBACK, bed.free_port()), SignOn)
        threading.Thread(target=cls.sign_on.serve_forever).start()
        cls.addClassCleanup(cls.sign_on.server_close)
        cls.addClassCleanup(cls.sign_on.shutdown)
        return cls.cluster

    def sample(self, name):
        self.port = bed.free_port()
        text = re.sub(r"192\.0\.2\.(\d):8443", lambda found:
                      f"127.0.0.1:{self.upstreams[int(found[1]) - 1]}",
                      (SAMPLES / name).read_text())
        text = re.sub(r"/etc/\S+/", f"{self.directory}/", text)
        return text.replace(":4180", f":{self.sign_on.server_port}")

    def start_proxy(self, command):
        log = f"{self.directory}/{self.port}.log"
        self.cluster.settle()
        child = bed.spawn(command, log, cwd=self.directory, env={
            "PATH": os.environ["PATH"], "HOME": str(self.directory)})
        self.addCleanup(bed.stop, child)

        def listens():
            with contextlib.suppress(OSError), socket.create_connection(
                    (bed.LOOPBACK, self.port)):
                return True
            return False
        bed.until("the proxy listens", listens, child=child, log=log)

    def start_caddy(self):
        text = self.sample("Caddyfile").replace(
            "numbers.example {", f"https://localhost:{self.port} {{\n"
            "\tbind 127.0.0.1\n\ttls fullchain.pem privkey.pem")
        (self.directory / "Caddyfile").write_text(CADDY_OPTIONS + text)
        self.start_proxy([bed.tool("caddy"), "run", "--config", "Caddyfile"])

    def start_nginx(self):
        text = self.sample("nginx.conf").replace(
            "listen 443", f"listen 127.0.0.1:{self.port}")
        (self.directory / "nginx.conf").write_text(NGINX_MAIN % text)
        self.start_proxy([bed.tool("nginx"), "-e", "stderr", "-p", str(self.directory),
                          "-c", "nginx.conf"])
