/* Finds labels in encoded records, and passes them on to the names that inherit them. */
#include "model/label.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/rrset.h"

bool
record_is_label(uint16_t type, struct blob rdata)
{
	struct attribute attribute;

	return type == TYPE_TXT && attribute_read(&attribute, rdata) &&
	    attribute.id == ATTRIBUTE_LABEL;
}

bool
record_needs_assignment(uint16_t type, struct blob rdata)
{
	struct blob value;

	return record_is_label(type, rdata) ||
	    (type == TYPE_TXT && attribute_is(rdata, ATTRIBUTE_SUSPENDED, &value));
}

bool
label_find(struct blob rrsets, struct blob name, struct blob *value)
{
	const size_t head_len = 1 + name.len + 1; /* length, name, '=' */
	struct rrset texts = { .count = 0 };
	struct blob rdata;

	(void)rrset_find(rrsets, TYPE_TXT, &texts);
	while (rrset_next_rdata(&texts.rdatas, &rdata)) {
		if (rdata.len < head_len || rdata.data[head_len - 1] != '=' ||
		    rdata.data[0] != rdata.len - 1 ||
		    !dns_equal(rdata.data + 1, name.data, name.len))
			continue;
		*value = (struct blob){ rdata.data + head_len, rdata.len - head_len };
		return true;
	}
	return false;
}

struct blob
labels_inherit(struct arena *arena, struct blob own, struct blob source)
{
	struct rrset offered;
	struct attribute label;
	struct blob rdata;
	struct blob value;
	size_t n_own;

	if (!rrset_find(source, TYPE_TXT, &offered))
		return own;
	struct rrset texts = { .ttl = offered.ttl };
	(void)rrset_find(own, TYPE_TXT, &texts);
	struct record *records = rrsets_list(arena, own, &n_own, offered.count);
	size_t n = n_own;
	while (texts.count + (n - n_own) < RRSET_RECORDS_MAX &&
	    rrset_next_rdata(&offered.rdatas, &rdata)) {
		if (attribute_read(&label, rdata) && label.id == ATTRIBUTE_LABEL &&
		    !label_find(own, label.name, &value))
			records[n++] = (struct record){ TYPE_TXT, texts.ttl, rdata };
	}
	struct blob all;
	return n > n_own && rrsets_build(arena, &all, records, n) == OK ? all : own;
}
