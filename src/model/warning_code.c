/*
 * Looks up warning codes in model/warning_code.def.
 */
#include "model/warning_code.h"

#include "base/check.h"

static const struct {
	const char *id;
	const char *text;
} rows[] = {
#define WARNING_CODE(code, id, text, meaning, action) { id, text },
#include "model/warning_code.def"
#undef WARNING_CODE
};

const char *
warning_code_id(enum warning_code code)
{
	require(code < WARNING_CODE_COUNT);
	return rows[code].id;
}

const char *
warning_code_text(enum warning_code code)
{
	require(code < WARNING_CODE_COUNT);
	return rows[code].text;
}
