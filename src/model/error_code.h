/*
 * Why requests are refused: one table, model/error_code.def. Receipts on disk
 * hold the number of a row, so new rows go at the end. Any thread may call
 * these functions.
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

/* A text for people, for any number. A static string. */
const char *error_code_text(enum error_code error_code);

/* The id that logs show and `e164ctl explain` takes: "not-authorised". */
const char *error_code_id(enum error_code error_code);

#endif
