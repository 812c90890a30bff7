/*
 * The keys of DNS cookies. They follow from the newest secrets of the group and
 * the date. So all registrars accept each other's cookies, and change keys
 * together without a word. Any thread may call this; it takes no lock and no
 * memory.
 */
#ifndef SEC_COOKIE_KEYS_H
#define SEC_COOKIE_KEYS_H

#include "dns/cookie.h"
#include "sec/seal.h"

/* Make the keys of a day and of the day before. Wipe them after use.
 * @param last_day as from cookie_last_day. */
void cookie_keys_make(struct cookie_keys *out,
    const struct group_secrets *secrets, uint32_t last_day);

#endif
