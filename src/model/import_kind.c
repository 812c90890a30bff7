/* The wire form of an import's kind. */
#include "model/import_kind.h"

#include "base/check.h"

static const char *const rdatas[] = {
	[IMPORT_PLAIN] = "\6import",
	[IMPORT_SYNC] = "\4sync",
	[IMPORT_SHEET] = "\5sheet",
	[IMPORT_RELABELING] = "\7relabel",
};

struct blob
import_kind_rdata(enum import_kind kind)
{
	require(kind != IMPORT_NONE);
	return blob_of_text(rdatas[kind]);
}

enum import_kind
import_kind_read(struct blob rdata)
{
	for (unsigned kind = IMPORT_PLAIN; kind < sizeof rdatas / sizeof *rdatas; kind++) {
		if (blob_is(rdata, rdatas[kind]))
			return (enum import_kind)kind;
	}
	return IMPORT_NONE;
}
