/*
 * TSIG key files, in the forms that the clients of BIND and of Knot DNS read with -k. Also loads
 * other files that hold secrets. Thread-safe.
 */
#ifndef CRYPTO_KEY_FILE_H
#define CRYPTO_KEY_FILE_H

#include "base/mac.h"
#include "base/reason.h"
#include "base/status.h"
#include "dns/name.h"

#include <stddef.h>
#include <stdint.h>

enum {
	KEY_FILE_MAX = 1400,  /* bytes of the text that we write, with NUL */
	KEY_SECRET_MAX = 64,  /* bytes of a secret */
	KEY_BASE64_TEXT = 89, /* bytes of a secret in base64, with NUL */
};

/* The content of a key file. Wipe it after use. */
struct key_file {
	struct dname name;
	enum mac_algorithm algorithm;
	uint8_t secret[KEY_SECRET_MAX];
	size_t len; /* bytes of the secret, at least 1 */
};

enum key_form {
	KEY_FORM_BIND, /* a key statement as tsig-keygen writes it, for nsupdate and dig */
	KEY_FORM_KNOT, /* the line ALGORITHM:NAME:SECRET, for knsupdate and kdig */
};

/* Generate a secret as long as the MAC of key->algorithm (RFC 2104 section
 * 3). */
void key_file_generate(struct key_file *key);

/*
 * Format a key file. The name has no trailing dot.
 * @param out NUL-terminated. Wipe it after use.
 * @return length of the text.
 */
size_t key_file_format(char out[KEY_FILE_MAX], const struct key_file *key, enum key_form form);

/* Format a secret in base64. @param out wipe it after use. @return out. */
char *key_secret_format(char out[KEY_BASE64_TEXT], const struct key_file *key);

/*
 * Parse "algorithm:base64", as in the argument of nsupdate -y without the name.
 * @param out its algorithm, secret and len are set, but not its name.
 * @return OK; ERR_MALFORMED; ERR_UNSUPPORTED if the algorithm is unknown.
 */
enum status key_secret_parse(struct key_file *out, const char *text, size_t len);

/*
 * Read the text of a key file: one key in either form, and comments as in named.conf.
 * @param out unchanged on failure.
 * @return OK; ERR_MALFORMED, or ERR_UNSUPPORTED if the algorithm is unknown, with reason.
 */
enum status key_file_parse(
    struct key_file *out, const char *text, size_t len, struct reason *reason);

/* --- files that only their owner may read */

/* The advice to print if a registrar is not running and one of its files `identity`, `secrets`
 * or `tls.pem` is damaged. */
#define VITAL_FILE_ADVICE                                                                          \
	"replace this registrar; if it has no peers, restore a backup into another directory "     \
	"(--state), and copy this file from there"

/* Refuse a file that other users can read. @return OK; ERR_CORRUPT with reason. */
enum status private_file_check(const char *path, struct reason *reason);

/*
 * Read a whole file, as file_load does.
 * @param advice is appended to the reason if the content seems lost, that is, if the file is
 * missing, is too long, or fails with EIO.
 */
enum status file_load_or_advise(const char *path, char *out, size_t cap, size_t *len,
    const char *advice, struct reason *reason);

/*
 * Read a whole file, but refuse one that other users can read.
 * @param out `cap` bytes; the text ends with a NUL. Wipe it after use.
 * @param advice as in file_load_or_advise.
 * @return OK; ERR_NOT_FOUND; ERR_CORRUPT (other users can read it);
 * ERR_TOO_LONG; ERR_BUSY, ERR_IO; with reason.
 */
enum status private_file_load(
    char *out, size_t cap, const char *path, const char *advice, struct reason *reason);

/*
 * Decode the credentials of HTTP Basic (RFC 7617): "NAME:SECRET" in base64.
 * @param name out: a buffer of `cap` bytes that receives the name and, after its NUL, the secret.
 * Wipe all of it after use.
 * @return the secret within that buffer, or NULL if the credentials are malformed.
 */
const char *key_basic_parse(char *name, size_t cap, const char *base64);

#endif
