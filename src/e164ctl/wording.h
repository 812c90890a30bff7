/*
 * Turns the carriers, times and proofs of the API into text for people.
 */
#ifndef E164CTL_WORDING_H
#define E164CTL_WORDING_H

#include "e164ctl/rest.h"

/* Write "Next Mobile (5678)", or only the OCN of a carrier without a name.
 * @param carrier has `ocn` and `name`; NULL gives "". @return the text of out. */
const char *wording_carrier(struct reason *out, const json_t *carrier);

/* The same for an OCN, whose name the registrar is asked for once.
 * @param cache an object, which owns the result.
 * @return the text of `ocn` if that is no known carrier, such as "authority". */
const char *wording_ocn(const struct tool *tool, json_t *cache, const char *ocn);

/* Write a time of the API as "2026-03-03 09:15", in UTC; "" stays "". @return out. */
const char *wording_time(char out[RFC3339_TEXT], const char *time);

/* Say what allowed a port: "with the PIN" for the proof "pin"; "" stays "". */
const char *wording_proof(const char *proof);

#endif
