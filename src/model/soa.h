/*
 * The fields of SOA records. The registry stores them with serial 0, because
 * the serial belongs to the version of the zone (model/rrset.h).
 */
#ifndef MODEL_SOA_H
#define MODEL_SOA_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/reason.h"

#include <stdint.h>

/* The serial after `serial` (RFC 1982 3.1). It skips 0, which means "none". */
uint32_t serial_next(uint32_t serial);

/* Whether a is newer than b (RFC 1982 3.2); false if they are 2^31 apart. */
bool serial_newer(uint32_t a, uint32_t b);

/* Return the SERIAL field. @param rdata well-formed SOA rdata. */
uint32_t soa_serial(struct blob rdata);

/* The EXPIRE field, seconds. @param rdata well-formed SOA rdata. */
uint32_t soa_expire(struct blob rdata);

/* Copy well-formed SOA rdata into arena, and set the copy's serial. */
struct blob soa_with_serial(struct arena *arena, struct blob rdata, uint32_t serial);

/* Copy SOA rdata into arena, and set the copy's serial to 0. */
struct blob soa_without_serial(struct arena *arena, struct blob rdata);

/*
 * Describe how the contact and the timers of one SOA record differ from those of another, as in
 * "expire 3600 instead of 604800". The primary server and the serial are not compared.
 * @param rdata, other well-formed SOA rdata.
 * @return false if they do not differ. `out` is then empty.
 */
bool soa_describe_differences(struct reason *out, struct blob rdata, struct blob other);

#endif
