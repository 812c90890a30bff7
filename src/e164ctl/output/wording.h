/*
 * Turns values of the API into text for people: carriers, times, and the proofs that authorize
 * ports. An OCN is the code that identifies a carrier.
 */
#ifndef E164CTL_OUTPUT_WORDING_H
#define E164CTL_OUTPUT_WORDING_H

#include "e164ctl/client/rest.h"

/* Write "Next Mobile (5678)", or only the OCN of a carrier without a name.
 * @param carrier a JSON object with `ocn` and `name`. NULL gives "".
 * @return out->text. */
const char *wording_carrier(struct reason *out, const json_t *carrier);

/*
 * Like wording_carrier, but given only an OCN. The carrier's name is fetched from the registrar,
 * once for each OCN.
 * @param cache a JSON object that keeps the fetched names, and owns the result.
 * @return the text. It equals `ocn` if that is not a known carrier, as with "authority".
 */
const char *wording_ocn(const struct tool *tool, json_t *cache, const char *ocn);

/* Write a time of the API as "2026-03-03 09:15", in UTC; "" stays "". @return out. */
const char *wording_time(char out[RFC3339_TEXT], const char *time);

/* Say what allowed a port: "with the PIN" for the proof "pin"; "" stays "". */
const char *wording_proof(const char *proof);

#endif
