"""Stock secondaries as contrib/secondaries has them, as they stand there: the
registrar at 127.0.0.1@5300, NSD, Knot, BIND and PowerDNS behind it."""

import os
import shutil

import dns.name
import dns.query
import dns.rdatatype
import dns.tsig

import bed
import update_bed
import wire

PORT = 5300
PORTS = {"nsd": 5401, "knot": 5402, "bind": 5403, "pdns": 5404,
         "dnsdist": 5405, "unbound": 5406}
COMMANDS = {
    "nsd": ["nsd", "-d", "-c", "nsd.conf"],
    "knot": ["knotd", "-c", "knot.conf"],
    "bind": ["named", "-g", "-c", "named.conf"],
    "pdns": ["pdns_server", "--config-dir=."],
    "dnsdist": ["dnsdist", "--supervised", "--disable-syslog", "-C",
                "dnsdist.conf"],
    "unbound": ["unbound", "-d", "-c", "unbound.conf"],
}
RD = 0x100  # a resolver answers nothing without it
SECONDARIES = ("nsd", "knot", "bind", "pdns")


def here(name=""):
    return os.path.join(bed.Options.top, "contrib", "secondaries", name)


def registrar(secondaries=SECONDARIES, serial=1, extra=""):
    """A registrar at PORT that tells these; its key file is secondary.key."""
    made = bed.Registrar()
    made.port = PORT
    made.address = (bed.LOOPBACK, PORT)
    aims = ", ".join(f"{bed.LOOPBACK}@{PORTS[name]}" for name in secondaries)
    made.write_config(f"secondaries: [{aims}]\n{extra}")
    made.init("--ns", "ns1=127.0.0.1", "--serial", str(serial))
    made.start()
    with open(f"{made.directory}/secondary.key", "w") as out:
        out.write(made.ctl("key", "add", "secondary", "--role",
                           "transfer").stdout)
    return made


def soa_serial(address):
    """None without an answer."""
    answer = wire.ask_udp(address, wire.query(bed.ZONE, "SOA", flags=RD),
                          0.5)
    if answer is None or wire.gist(answer)[0] != 0:
        return None
    found = update_bed.Answer(answer).message.answer
    return found[0][0].serial if found else None


def content(address, key):
    """(serial, records) as AXFR gives them."""
    records = set()
    serial = None
    name = dns.name.from_text(key.name)
    for message in dns.query.xfr(
            address[0], bed.ZONE, port=address[1], relativize=False,
            keyring=key.ring, keyname=name,
            keyalgorithm=dns.tsig.HMAC_SHA256, lifetime=60):
        for rrset in message.answer:
            kind = dns.rdatatype.to_text(rrset.rdtype)
            for rdata in rrset:
                if kind == "SOA":
                    serial = rdata.serial
                records.add(f"{rrset.name} {rrset.ttl} {kind} "
                            f"{rdata.to_text()}".lower())
    return serial, records


def every(config, line, ports):
    """The configuration with such a line for each registrar."""
    if config.count(line) != 1:
        raise bed.Failure(f"not there once: {line!r}")
    return config.replace(line, "".join(
        line.replace(str(PORT), str(port)) for port in ports))


def primaries(name, config, ports):
    """The configuration of a secondary with registrars at all these ports."""
    if name == "nsd":
        return every(config, f"  request-xfr: 127.0.0.1@{PORT} secondary\n",
                     ports)
    if name == "bind":
        return every(config, f' 127.0.0.1 port {PORT} key "secondary";', ports)
    if name == "knot":
        remotes = "".join(f"  - id: r{port}\n    address: 127.0.0.1@{port}\n"
                          "    key: secondary\n" for port in ports)
        names = ", ".join(f"r{port}" for port in ports)
        return config.replace("remote:\n", "remote:\n" + remotes).replace(
            "master: registrar", f"master: [{names}]")
    return config


class Server:
    """One of them, in a directory of its own."""

    def __init__(self, name, key_file, ports=(PORT,)):
        self.name = name
        self.directory = bed.scratch()
        self.address = (bed.LOOPBACK, PORTS[name])
        self.log = os.path.join(self.directory, "out")
        config = {"bind": "named.conf"}.get(name, f"{name}.conf")
        with open(here(config)) as text, \
                open(f"{self.directory}/{config}", "w") as out:
            out.write(primaries(name, text.read(), ports))
        if name == "pdns":
            bed.run([here("pdns-zone"), key_file, bed.ZONE,
                     *(f"{bed.LOOPBACK}:{port}" for port in ports)],
                    cwd=self.directory)
        elif name in ("nsd", "knot"):
            with open(f"{self.directory}/key.conf", "w") as out:
                out.write(bed.run([here("key"), name, key_file]).stdout)
        elif name == "bind":
            shutil.copy(key_file, f"{self.directory}/key.conf")
        self.child = None

    def follow(self, registrars, ip=bed.LOOPBACK):
        """NSD: be at this address, and follow these in place of the one at
        PORT."""
        path = os.path.join(self.directory, "nsd.conf")
        with open(path) as text:
            config = text.read()
        line = f"  request-xfr: {bed.LOOPBACK}@{PORT} secondary\n"
        assert line in config
        lines = "".join(f"  request-xfr: {host}@{port} secondary\n"
                        f"  allow-notify: {host} NOKEY\n"
                        for host, port in (one.address for one in registrars))
        with open(path, "w") as out:
            out.write(config.replace(line, lines).replace(
                f"ip-address: {bed.LOOPBACK}", f"ip-address: {ip}"))
        self.address = (ip, PORTS["nsd"])

    def start(self):
        command = COMMANDS[self.name]
        self.child = bed.spawn([bed.tool(command[0]), *command[1:]], self.log,
                               cwd=self.directory)
        bed.until(f"{self.name} serves", self.serial, child=self.child,
                  log=self.log)
        return self

    def stop(self):
        bed.stop(self.child)

    def serial(self):
        return soa_serial(self.address)

    def content(self, key):
        """NSD cuts a transfer when it takes in a new zone: then once more."""
        def whole():
            try:
                return content(self.address, key)
            except (ConnectionResetError, EOFError):
                return None
        return bed.until("a transfer", whole, log=self.log)
