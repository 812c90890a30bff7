"""Records of all types in their shortest, odd and broken forms: TABLE has
(TYPE, data, whether the registry accepts it from the authority)."""

import struct


def name(text):
    labels = [label.encode() for label in text.split(".") if label]
    return b"".join(bytes([len(label)]) + label for label in labels) + b"\0"


def string(text):
    return bytes([len(text)]) + text


def words(*values):
    return struct.pack(f">{len(values)}H", *values)


def longs(*values):
    return struct.pack(f">{len(values)}I", *values)


def naptr(regexp, replacement="", services=b"E2U+sip"):
    return (words(100, 10) + string(b"u") + string(services) +
            string(regexp) + name(replacement))


def params(*pairs):
    return b"".join(words(key, len(value)) + value for key, value in pairs)


HOST = name("a.example")
MIDDLE = 2 ** 31  # of latitude and longitude
KEY = words(257) + b"\3"

GOOD = {
    1: [bytes(4), b"\xff" * 4],
    # names: NS, MD, MF, CNAME, MB, MG, MR, PTR
    **{number: [name(""), HOST, name("*.a"), b"\1\0\0", b"\3a.b\0",
                b"\1\xff\0"] for number in (2, 3, 4, 5, 7, 8, 9, 12)},
    13: [string(b"") * 2, string(b"a b") + string(b'"')],
    14: [name("") * 2, HOST * 2],
    15: [words(0) + name(""), words(10) + HOST, words(1) + name("1.2.3.4")],
    16: [string(b""), string(b"") * 2, string(b"\0"), string(b"\xff" * 255),
         string(b"a") * 300],
    17: [name("") * 2, HOST * 2],
    **{number: [words(0) + name(""), words(1) + HOST]
       for number in (18, 21, 36)},
    26: [words(0) + name("") * 2, words(1) + HOST * 2],
    28: [bytes(16), b"\xff" * 16],
    29: [b"\0\x12\x16\x13" + longs(MIDDLE, MIDDLE, 10000000),
         b"\0\x99\x99\x99" + longs(MIDDLE + 90 * 3600000,
                                   MIDDLE - 180 * 3600000, 2 ** 32 - 1),
         b"\0\0\0\0" + longs(MIDDLE, MIDDLE, 0)],
    33: [words(0, 0, 0) + name(""), words(1, 2, 3) + HOST],
    35: [words(0, 0) + string(b"") * 3 + name(""),
         naptr(b"", "a.b"), naptr(b"", "", b""),
         *map(naptr, (b"!^.*$!sip:a@b!", b"!a!b!i", b"/a/b/", b"!(a)!\\1!",
                      b"!a\\!b!c!", b"!a{1,2}!b!", b"!a!b\\\\!", b"!a!b c!",
                      b"!a!!", b"![]a]!b!", b" a b ", b"![0-9+-]+!b!",
                      b"!(a)(b)(c)(d)(e)(f)(g)(h)(i)!\\9!"))],
    37: [words(1, 0) + b"\0a", words(253, 1) + b"\5abc",
         words(65535, 65535) + b"\xffa"],
    44: [b"\4\1" + b"x" * 20, b"\4\2" + b"x" * 32],
    **{number: [b"\0\0\0x", b"\3\1\1" + b"x" * 32, b"\xff\xff\xffx"]
       for number in (52, 53)},
    61: [b"x", b"\0"],
    **{number: [words(0) + HOST, words(1) + name(""),
                words(1) + name("") + params((1, string(b"h2")),
                                             (3, words(443)),
                                             (4, b"\1\2\3\4"),
                                             (6, bytes(16))),
                words(1) + name("") + params((0, words(3)), (3, words(443))),
                words(1) + name("") + params((1, string(b"h2")), (2, b"")),
                words(1) + name("") + params((7, b"/dns-query{?dns}")),
                words(1) + name("") + params((5, b"x"), (65535, b""))]
       for number in (64, 65)},
    99: [string(b""), string(b"v=spf1")],
    108: [bytes(6)],
    109: [bytes(8)],
    256: [words(0, 0) + b"x", words(1, 1) + b'"\xff\0 '],
    257: [b"\0" + string(b"a"), b"\x80" + string(b"issue") + b";"],
    # types that nobody knows
    1000: [b"", b"x"],
    65400: [b"", b"x"],
    65534: [b"x"],
}

BAD = {
    29: [b"\0\1\0\0" + longs(MIDDLE, MIDDLE, 0)],
    35: [*map(naptr, (b"!^.*$!sip:a@b", b"!^.*$!", b"!", b"!!", b"!!!",
                      b"!!b!", b"!a!b!x", b"!a!b!!", b"!(a!b!", b"!a!\\1!",
                      b"!(a)!\\2!", b"!(a)!\\0!", b"1a1b1", b"iaibi",
                      b"\\a\\b\\", b"![a!b!", b"!a{1!b!", b"!a{2,1}!b!",
                      b"!a**!b!", b"!*a!b!", b"!a|!b!", b"!a!b\\!",
                      b"![[:foo:]]!b!", b"!a{65536}!b!", b"![z-a]!b!",
                      b"![+0-9-]+!b!", b"![0-9[-a]!b!",
                      b")(0\\))b)", b"(\\(a)(\\1(", b"-[\\-1*]-b-",
                      b"!a\\1!b!", b"!\0!b!", b"!a!\0!", b"a"))],
    37: [words(1, 0) + b"\0", words(0, 0) + b"\0a"],
    # also the good ones: DS needs NS beside it, and the registry makes keys
    **{number: [words(1) + b"\10\1x", words(1) + b"\10\2" + b"x" * 33,
                words(1) + b"\10\2" + b"x" * 32,
                words(1) + b"\10\4" + b"x" * 20] for number in (43, 59)},
    44: [b"\1\1x", b"\1\2" + b"x" * 20],
    46: [words(1) + b"\5\2" + longs(1, 2, 3) + words(4) + name("") + b"x"],
    47: [HOST + b"\0\1\x40"],
    **{number: [KEY + b"\xfdx", KEY + b"\x0d" + b"x" * 64]
       for number in (48, 60)},
    50: [b"\1\0\0\0\0\1x"],
    51: [b"\1\0\0\0\0"],
    **{number: [words(0) + HOST + params((3, words(443))),
                *(words(1) + name("") + params(*pairs) for pairs in (
                    [(0, b"")], [(0, words(1))], [(0, words(0))],
                    [(1, b"")], [(1, string(b""))], [(1, b"\5a")],
                    [(2, b"")], [(3, b"x")], [(4, b"")], [(4, b"abc")],
                    [(6, b"")], [(6, bytes(15))], [(7, b"")], [(7, b"x")]))]
       for number in (64, 65)},
    # types that a secondary knows and the registry does not
    **{number: [b""] for number in (
        10, 11, 19, 20, 22, 23, 24, 25, 27, 30, 31, 32, 34, 38, 40, 42, 45, 49,
        55, 56, 57, 58, 62, 63, 66, 67, 68, 104, 105, 106, 107, 258, 259, 260,
        261, 262, 32768, 32769, 65401, 65402)},
    63: [longs(1) + b"\1\1" + b"x"],
    104: [words(1) + bytes(7)],
}

TABLE = [(number, data, is_good)
         for forms, is_good in ((GOOD, True), (BAD, False))
         for number in sorted(forms) for data in forms[number]]
