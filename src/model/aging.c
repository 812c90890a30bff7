/* Builds and parses the private names of aging numbers and blocks. */
#include "model/aging.h"

#include "base/check.h"
#include "base/text.h"
#include "dns/tn.h"
#include "model/scope.h"

const struct blob aging_subtree = { (const uint8_t *)"\11_registry\6_aging", 17 };

void
aging_owner(struct owner *out, struct blob subject, struct blob date)
{
	struct name_class class = name_classify(subject);
	char digits[TN_DIGITS_MAX + 1];
	size_t n = tn_digits(digits, class.tn);

	require(name_is_subject(class.kind));
	require(date.len == DATE_LEN);
	if (class.kind == NAME_BLOCK)
		digits[n++] = '*';
	const struct owner day = owner_child(aging_subtree, date.data, date.len);
	*out = owner_child(owner_blob(&day), digits, n);
}

bool
aging_read(struct owner *subject, struct blob *date, struct blob owner)
{
	struct tn tn = { 0 };

	if (!owner_is_at_or_below(owner, aging_subtree) ||
	    owner_labels(owner) != owner_labels(aging_subtree) + 2)
		return false;
	struct blob digits = owner_last_label(owner);
	*date = owner_last_label(owner_parent(owner));
	bool is_block = digits.data[digits.len - 1] == '*';
	digits.len -= is_block;
	for (size_t i = 0; i < digits.len; i++) {
		uint8_t c = digits.data[i];
		if (c < '0' || c > '9' || !tn_push(&tn, (unsigned)(c - '0')))
			return false;
	}
	if (digits.len == 0 || !date_is_valid(*date))
		return false;
	subject->len = (uint8_t)e164_name_write(subject->bytes, tn);
	return !is_block || owner_push(subject, "*", 1) == OK;
}
