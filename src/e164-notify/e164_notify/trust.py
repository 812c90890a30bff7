"""Connects to a registrar by TLS, and trusts what e164ctl would with the same options."""

import base64
import hashlib
import http.client
import os
import ssl
import stat

from .process import fail

PEM_BUNDLE_MAX = 4 * 1024 * 1024  # bytes, as in e164ctl
EXPLICIT_VERSION = 0xA0  # the tag of the optional first field of a certificate


def elements(der: bytes) -> list[bytes]:
    """The elements of a SEQUENCE in DER (X.690), each with its tag and length."""

    def bounds(at: int) -> tuple[int, int]:
        n_long = der[at + 1] & 0x7F if der[at + 1] & 0x80 else 0
        begin = at + 2 + n_long
        return begin, begin + (int.from_bytes(der[at + 2 : begin]) if n_long else der[at + 1])

    found, (at, end) = [], bounds(0)
    while at < end:
        found.append(der[at : bounds(at)[1]])
        at += len(found[-1])
    return found


def pin_of(certificate: bytes) -> bytes:
    """The SHA-256 of the public key in a certificate that OpenSSL has parsed (RFC 7469, 2.4).
    The key is the sixth field after the version (RFC 5280, 4.1)."""
    fields = elements(elements(certificate)[0])
    return hashlib.sha256(fields[6 if fields[0][0] == EXPLICIT_VERSION else 5]).digest()


def check_size(cacert: str) -> None:
    """OpenSSL would search a file of any length for certificates."""
    info = os.stat(cacert)
    if not stat.S_ISREG(info.st_mode) or info.st_size > PEM_BUNDLE_MAX:
        fail(
            f"--cacert {cacert} must be a regular file of at most {PEM_BUNDLE_MAX >> 20} MiB, in "
            "PEM format"
        )


class Trust:
    """A file of certificates replaces the system's. With only a pin, the key alone decides."""

    def __init__(self, cacert: str | None, pin: bytes | None) -> None:
        self.pin = pin
        try:
            if cacert:
                check_size(cacert)
            self.context = ssl.create_default_context(cafile=cacert)
        except OSError as error:
            fail(f"--cacert {cacert}: expected certificates in PEM format: {error.strerror}")
        # Like libcurl, accept a certificate of the file that is no well-formed root.
        self.context.verify_flags = ssl.VERIFY_X509_PARTIAL_CHAIN
        if pin and not cacert:
            self.context.check_hostname = False
            self.context.verify_mode = ssl.CERT_NONE

    def connect(self, host: str, timeout_s: float) -> http.client.HTTPSConnection:
        """Connect to HOST[:PORT]. If it is not trusted, end the program before anything is
        sent, because trying again would not help."""
        connection = http.client.HTTPSConnection(host, timeout=timeout_s, context=self.context)
        try:
            connection.connect()
        except ssl.SSLCertVerificationError as error:
            fail(
                f"{host}: its certificate is not trusted: {error.verify_message}; name the right "
                "one with --cacert, or its key with --pin-sha256"
            )
        if self.pin and (found := pin_of(connection.sock.getpeercert(True) or b"")) != self.pin:
            fail(
                f"{host}: its key has the pin {base64.b64encode(found).decode()}, and not that of "
                "--pin-sha256; ask its operator for the TLS pin in 'e164ctl status --verbose'"
            )
        return connection
