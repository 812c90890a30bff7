/*
 * Compares the attributes of a name with patterns.
 */
#include "e164ctl/where.h"

#include "dns/rdata.h"
#include "model/rrset.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

/* Where each attribute may be; an unknown one nowhere. */
static const unsigned places_of[ATTRIBUTE_COUNT + 1] = {
#define ATTRIBUTE(id, name, places, valued, kind, min, max, warn) places,
#include "model/attribute.def"
#undef ATTRIBUTE
};

bool
where_add(struct where *where, const char *text, struct reason *reason)
{
	uint8_t rdata[ATTRIBUTE_RDATA_MAX];
	const size_t len = strnlen(text, sizeof rdata - 1);
	struct attribute attribute;

	rdata[0] = (uint8_t)len;
	memcpy(rdata + 1, text, len);
	if (!attribute_read(&attribute, (struct blob){ rdata, 1 + len }) ||
	    (places_of[attribute.id] & (AT_NUMBER | AT_BLOCK | AT_WHOIS)) ==
		0) {
		reason_set(reason,
		    "expected an attribute of numbers and a pattern, such as "
		    "'cnam=ACME*', found '%.60s'",
		    text);
		return false;
	}
	if (where->n == WHERE_MAX) {
		reason_set(reason, "give at most %d conditions", WHERE_MAX);
		return false;
	}
	where->conditions[where->n++] = (struct where_condition){
		.attribute = { .id = attribute.id,
		    .name = { (const uint8_t *)text, attribute.name.len } },
		.pattern = text + attribute.name.len + 1,
	};
	if ((places_of[attribute.id] & (AT_NUMBER | AT_BLOCK)) == 0)
		where->needs_whois = true;
	return true;
}

/* Whether a value of the attribute matches the pattern. */
static bool
has_value(struct blob rrsets, const struct attribute *wanted,
    const char *pattern)
{
	char value[ATTRIBUTE_RDATA_MAX];
	struct attribute found;
	struct rrset rrset;
	struct blob rdata;

	while (rrset_next(&rrsets, &rrset)) {
		while (rrset.type == TYPE_TXT &&
		    rrset_next_rdata(&rrset.rdatas, &rdata)) {
			if (!attribute_read(&found, rdata) ||
			    !attribute_same_name(&found, wanted))
				continue;
			snprintf(value, sizeof value, "%.*s",
			    (int)found.value.len,
			    (const char *)found.value.data);
			if (fnmatch(pattern, value, 0) == 0)
				return true;
		}
	}
	return false;
}

bool
where_matches(const struct where *where, struct blob rrsets, struct blob whois)
{
	for (size_t i = 0; i < where->n; i++) {
		const struct where_condition *c = &where->conditions[i];
		const bool must_lack = c->pattern[0] == '\0';
		const char *pattern = must_lack ? "*" : c->pattern;
		const bool has = has_value(rrsets, &c->attribute, pattern) ||
		    has_value(whois, &c->attribute, pattern);
		if (has == must_lack)
			return false;
	}
	return true;
}
