/*
 * Looks up error codes in model/error_code.def. A code may come from a newer
 * registrar, so unknown codes have a message too.
 */
#include "model/error_code.h"

struct error_code_row {
	const char *id;
	const char *text;
	uint16_t rcode;
};

static const struct error_code_row rows[] = {
#define ERROR_CODE(code, id, rcode, text, meaning, action) { id, text, rcode },
#include "model/error_code.def"
#undef ERROR_CODE
};

_Static_assert(sizeof rows / sizeof rows[0] == ERROR_CODE_COUNT, "a row for each error code");
_Static_assert(ERROR_CODE_NONE == 0, "a cached error code 0 means success");

/* The row for codes that are not in the table. RCODE 5 is REFUSED. */
static const struct error_code_row unknown = { "unknown", "an error unknown to this version", 5 };

static const struct error_code_row *
error_code_row(enum error_code error_code)
{
	return (unsigned)error_code < ERROR_CODE_COUNT ? &rows[error_code] : &unknown;
}

uint16_t
error_code_rcode(enum error_code error_code)
{
	return error_code_row(error_code)->rcode;
}

const char *
error_code_text(enum error_code error_code)
{
	return error_code_row(error_code)->text;
}

const char *
error_code_id(enum error_code error_code)
{
	return error_code_row(error_code)->id;
}
