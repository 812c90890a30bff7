"""Makes STIR certificates (RFC 8226) with any scope and period. Their signature
is a dummy, which the registry does not verify."""

import base64
import ssl
import time

DAY = 86400


def element(tag, *parts):
    body = b"".join(parts)
    size = len(body).to_bytes(1 + (len(body) > 255), "big")
    return bytes([tag] + [0x80 + len(size)] * (len(body) > 127)) + size + body


def sequence(*parts):
    return element(0x30, *parts)


def entry(scope):
    """From an OCN, "+NUMBER", ("+NUMBER", count below 128), or raw bytes."""
    if isinstance(scope, bytes):
        return scope
    if isinstance(scope, tuple):
        return element(0xa1, sequence(element(0x16, scope[0][1:].encode()),
                                      element(2, bytes([scope[1]]))))
    return element(0xa2 if scope[0] == "+" else 0xa0,
                   element(0x16, scope.lstrip("+").encode()))


def make(*scope, start=-DAY, end=90 * DAY):
    """PEM. The times are in seconds from now."""
    ed25519 = sequence(bytes.fromhex("06032b6570"))
    name = sequence(element(0x31, sequence(bytes.fromhex("0603550403"),
                                           element(0x0c, b"SHAKEN"))))
    period = (element(0x18, time.strftime("%Y%m%d%H%M%SZ", time.gmtime(
        time.time() + offset)).encode()) for offset in (start, end))
    extensions = element(0xa3, sequence(sequence(
        bytes.fromhex("06082b0601050507011a"), element(4, sequence(*map(entry, scope))))))
    return ssl.DER_cert_to_PEM_cert(sequence(
        sequence(element(0xa0, element(2, b"\2")), element(2, b"\1"), ed25519, name,
                 sequence(*period), name, sequence(ed25519, element(3, bytes(33))),
                 extensions if scope else b""),
        ed25519, element(3, bytes(65))))


def record(pem, kind="PKIX"):
    """The data of a CERT record, as in a zone file."""
    return f"{kind} 0 0 {base64.b64encode(ssl.PEM_cert_to_DER_cert(pem)).decode()}"
