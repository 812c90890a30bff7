/*
 * The input of fuzz_routes: one call of the API a line.
 *
 *	CALLERS METHOD TARGET [tab FIELD]... [tab tab BODY]
 *
 * Each letter of CALLERS makes the call once. A small letter calls the
 * registry of all numbers, and a capital the zone of +120. '*' is all of them.
 *
 *	o  the operator      c  carrier 1510     s  subscriber of +12015550100
 *	a  the authority     d  carrier 5678     n  nobody: no credentials
 *	r  a reader          l  1510, read-only  t  a key for zone transfers
 *
 * $name stands for the last string with that name in an answer, for the names
 * in VARIABLES. A contact is the name of its cancel link's token.
 * In the body, %0a is that byte.
 */
#ifndef FUZZ_CALLS_H
#define FUZZ_CALLS_H

#include "api/routes.h"

#define CALLERS "oarcdlsntOARCDLSNT"
#define VARIABLES "secret", "token", "action_id", "plan_id", "id", "next", "code", "a@b.example"
#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

/* Find the route of "METHOD TARGET ...". @return NULL: there is none. */
const struct http_route *call_route(const char *call);

/* Change or add a call, by the table of routes. libFuzzer calls it.
 * @return the new length, at most cap. */
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t len, size_t cap, unsigned seed);

#endif
