/*
 * Parses and formats numbers and blocks, and builds their owner names.
 */
#include "model/subject.h"

#include "base/check.h"
#include "dns/tn.h"

#include <string.h>

enum status
subject_parse(struct subject *out, const char *text, size_t len,
    struct reason *reason)
{
	return subject_parse_national(out, text, len, (struct tn){ 0 }, reason);
}

enum status
subject_parse_national(struct subject *out, const char *text, size_t len,
    struct tn country, struct reason *reason)
{
	bool is_block = len > 1 && text[len - 1] == '*';
	struct tn tn;

	if (len == 0) {
		reason_set(reason, "the number is missing");
		return ERR_MALFORMED;
	}
	enum status status = tn_parse_national(&tn, text, len - is_block,
	    country, reason);
	if (status == OK)
		*out = (struct subject){ .tn = tn, .is_block = is_block };
	return status;
}

char *
subject_format(char *out, struct subject subject)
{
	tn_format(out, subject.tn);
	if (subject.is_block)
		memcpy(out + strlen(out), "*", 2);
	return out;
}

char *
subject_spell(char *out, struct subject subject)
{
	char digits[TN_DIGITS_MAX + 1];

	if (subject.is_block || tn_digits(digits, subject.tn) != 11 ||
	    digits[0] != '1')
		return subject_format(out, subject);
	const char *next = digits;
	const char *form = "+# ### ### ####";
	for (size_t i = 0; i <= strlen(form); i++)
		out[i] = form[i] == '#' ? *next++ : form[i];
	return out;
}

static void
push(struct owner *owner, const char *label)
{
	enum status status = label[0] == '\0' ?
	    OK :
	    owner_push(owner, label, strlen(label));
	ensure(status == OK); /* 15 digits and three labels always fit */
}

struct owner
subject_owner(struct subject subject, const char *label, const char *top)
{
	struct owner owner = { .len = 0 };

	push(&owner, top);
	owner.len = (uint8_t)(owner.len +
	    e164_name_write(owner.bytes + owner.len, subject.tn));
	push(&owner, subject.is_block ? "*" : "");
	push(&owner, label);
	return owner;
}

struct dname
subject_name(struct subject subject, const char *label, const char *top,
    const struct dname *zone)
{
	struct owner owner = subject_owner(subject, label, top);
	struct dname out;

	if (owner_to_dname(&out, owner_blob(&owner), zone) != OK)
		out = (struct dname){ .len = 1 };
	return out;
}
