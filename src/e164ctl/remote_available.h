/*
 * `free` with --server: queries <prefix>.free.<zone> (nameserver/available.h).
 */
#ifndef E164CTL_REMOTE_AVAILABLE_H
#define E164CTL_REMOTE_AVAILABLE_H

#include "api/json_message.h"
#include "base/reason.h"
#include "base/status.h"
#include "dns/tn.h"
#include "e164ctl/tool.h"

#include <stdint.h>

struct available_wanted {
	struct tn prefix;
	uint64_t count;
	uint64_t digits;  /* 0: numbers of any length */
	const char *like; /* pattern of the shell, such as "*77"; NULL: all */
	bool is_own;      /* unused numbers in a block of the key's carrier */
};

/*
 * Add the numbers to the list "numbers" of a message.
 * @return OK; ERR_NOT_FOUND: none is free; as remote_ask; with reason.
 */
MUST_CHECK enum status remote_available(const struct tool *tool,
    const struct available_wanted *wanted, struct json_message *found,
    struct reason *reason);

#endif
