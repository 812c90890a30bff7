/*
 * Warning codes classify the warnings of an accepted request;
 * model/warning_code.def lists them. Any thread may call these functions.
 */
#ifndef MODEL_WARNING_CODE_H
#define MODEL_WARNING_CODE_H

enum warning_code {
#define WARNING_CODE(code, id, text, meaning, action) WARNING_CODE_##code,
#include "model/warning_code.def"
#undef WARNING_CODE
	WARNING_CODE_COUNT
};

/* No release may have more codes than this, so that a registrar has room for the codes of a leader
 * that runs a newer release. */
enum { WARNING_CODES_MAX = 128 };
_Static_assert((int)WARNING_CODE_COUNT <= (int)WARNING_CODES_MAX, "older registrars have room");

/* The id in the API and for `e164ctl explain`, such as "no-route". */
const char *warning_code_id(enum warning_code code);

/* Return the short text of a warning, a static string that names no particular number. */
const char *warning_code_text(enum warning_code code);

#endif
