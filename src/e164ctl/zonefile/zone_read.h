/*
 * Reads a zone file record by record (RFC 1035 5, RFC 2308 4), with $ORIGIN, $TTL and $INCLUDE. An
 * included file must be in or below the directory of the including file. DNSSEC records, and
 * records that an export has marked "; derived", are counted and skipped, because the registry
 * generates its own.
 */
#ifndef E164CTL_ZONEFILE_ZONE_READ_H
#define E164CTL_ZONEFILE_ZONE_READ_H

#include "csv/row.h"
#include "dns/name.h"

#include <stdint.h>

struct zone_reader;

enum {
	ZONE_INCLUDES_MAX = 64, /* how many files a zone may include */
	ZONE_DEPTH_MAX = 8,     /* nesting of $INCLUDE */
};

/*
 * Open a file.
 * @param apex the name of the zone, which is also the initial origin. It is copied.
 * @return OK; ERR_IO with reason.
 */
enum status zone_reader_open(
    struct zone_reader **out, const char *path, const struct dname *apex, struct reason *reason);
void zone_reader_close(struct zone_reader *reader);

/*
 * Read the next record.
 *
 * @param out is valid until the next call. Its owner name points into *error, so keep that too.
 * @param error error->path is set even on success, and stays valid until the reader is closed.
 * @return OK; ERR_NOT_FOUND at the end of the file; ERR_MALFORMED, after which reading may
 * continue; ERR_NOT_OURS (the file belongs to another zone), ERR_TOO_LONG (a record does not end)
 * or ERR_IO, which are fatal. The last four set error.
 */
enum status zone_reader_next(
    struct zone_reader *reader, struct row_record *out, struct row_error *error);

/* How many DNSSEC records, and records marked as derived, were skipped. */
uint64_t zone_reader_signatures(const struct zone_reader *reader);
uint64_t zone_reader_derived(const struct zone_reader *reader);

/* Whether the file is an export of a registry, as far as it has been read. Only exports have the
 * comments "; derived" and ";e164d: ". */
bool zone_reader_is_export(const struct zone_reader *reader);

#endif
