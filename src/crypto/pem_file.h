/*
 * Checks a file of certificates or keys before a TLS library reads it. Those libraries search a
 * file of any length for PEM text, and would never return from a device such as /dev/zero.
 */
#ifndef CRYPTO_PEM_FILE_H
#define CRYPTO_PEM_FILE_H

#include "base/reason.h"
#include "base/status.h"

/* In bytes. The bundle of all public certificate authorities has about 250 kB. */
enum { PEM_BUNDLE_MAX = 4 * 1024 * 1024 };

/* Check that a path names a regular file of at most PEM_BUNDLE_MAX bytes.
 * @return OK, also if there is no such file, which its reader reports; ERR_MALFORMED with reason.
 */
enum status pem_file_check(const char *path, struct reason *reason);

#endif
