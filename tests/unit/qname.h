/*
 * A name ready for look-up, made of its owner step by step. nameserver/qname.c
 * does it in one pass over a message, and is held against this.
 */
#ifndef UNIT_QNAME_H
#define UNIT_QNAME_H

#include "dns/name.h"
#include "dns/tn.h"
#include "zone/image.h"

/* @param owner valid; kept by reference. */
static inline void
qname_make(struct qname *out, struct blob owner)
{
	*out = (struct qname){ .owner = owner };
	if (owner.len == 0)
		return;
	(void)e164_name_read(&out->tn, owner.data, owner.len);
	out->n_digits = (uint8_t)tn_count(out->tn);
	out->n_labels = (uint8_t)owner_labels(owner);
}

#endif
