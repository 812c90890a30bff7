/*
 * Raw records: the form in which e164ctl uploads a zone file, so that the
 * registrar needs no parser for zone files. It is a sequence of records of
 * class IN:
 *
 *	0  8  line, which the registrar quotes in errors and warnings
 *	8  4  TTL
 *	12 2  type
 *	14 2  length of the rdata
 *	16 1  length of the owner
 *	17 n  owner, relative to the zone (dns/name.h)
 *	   n  rdata, uncompressed
 */
#ifndef CSV_RAW_H
#define CSV_RAW_H

#include "csv/row.h"
#include "csv/source.h"
#include "dns/rdata.h"

#include <stdio.h>

struct raw_record {
	struct row_record record; /* points into bytes */
	uint8_t bytes[UINT8_MAX + UINT16_MAX];
};

/* Append a record. The caller checks ferror. */
void raw_write(FILE *out, const struct row_record *record);

/*
 * Read and check the next record.
 * @return OK; ERR_NOT_FOUND at the end of the file; ERR_IO with reason if the record is cut short
 * or malformed, or if its name belongs neither to the public zone nor to the subscribers' whois
 * data.
 */
enum status raw_read(struct raw_record *out, struct source *source, struct reason *reason);

#endif
