/*
 * Error codes say why a request was refused; model/error_code.def lists them.
 * Cached replies store the row number on disk, so add new rows at the end. Any
 * thread may call these functions.
 */
#ifndef MODEL_ERROR_CODE_H
#define MODEL_ERROR_CODE_H

#include <stdint.h>

enum error_code {
#define ERROR_CODE(code, id, rcode, text, meaning, action) ERROR_CODE_##code,
#include "model/error_code.def"
#undef ERROR_CODE
	ERROR_CODE_COUNT
};

/* The RCODE that the client gets. */
uint16_t error_code_rcode(enum error_code error_code);

/* A static, human-readable message. Accepts unknown codes. */
const char *error_code_text(enum error_code error_code);

/* The id in logs and for `e164ctl explain`, such as "not-authorized". */
const char *error_code_id(enum error_code error_code);

#endif
