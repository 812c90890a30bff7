/*
 * Hexadecimal and base64 text (RFC 4648). libsodium does the conversion; this file lets the pure
 * folders use it without including its header. All functions are thread-safe.
 */
#ifndef BASE_ENCODING_H
#define BASE_ENCODING_H

#include "base/bytes.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Write `len` bytes as hexadecimal digits in lower case, followed by a NUL.
 * @param out has room for 2 * len + 1 characters.
 * @return out. */
char *hex_format(char *out, const void *bytes, size_t len);

/* Work like hex_format, but write upper case, which is the custom for the digest of a DS record. */
char *hex_format_upper(char *out, const void *bytes, size_t len);

/* Whether a text has only the digits that hex_format writes. An empty text passes. */
bool hex_is_lower(struct blob text);

/* Parse exactly 2 * len hexadecimal digits, in either case. If a value must have only one spelling,
 * also call hex_is_lower.
 * @return false if the text is anything else. The contents of `out` are then undefined. */
bool hex_parse(void *out, size_t len, struct blob text);

enum base64_variant {
	BASE64_PADDED, /* RFC 4648 4 */
	BASE64_URL,    /* RFC 4648 5, without the final "=" */
};

/* Write bytes in base64, followed by a NUL.
 * @param cap the size of `out`, at least (bytes.len + 2) / 3 * 4 + 1. All `cap` bytes are written:
 * those after the text become NULs.
 * @return out. */
char *base64_format(char *out, size_t cap, struct blob bytes, enum base64_variant variant);

/* Decode base64 into `out`, which has room for `cap` bytes, and set `len` to their number.
 * @return false if the bytes do not fit, or if the text is not what base64_format writes. */
bool base64_parse(
    uint8_t *out, size_t cap, size_t *len, struct blob text, enum base64_variant variant);

#endif
