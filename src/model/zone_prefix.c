/* Checks numbers, blocks and prefixes against the digits of the apex. */
#include "model/zone_prefix.h"

#include "base/reason.h"
#include "model/scope.h"

#include <string.h>

static bool
refuse(const struct dname *apex, struct reason *reason)
{
	char digits[APEX_DIGITS_CAP];

	reason_set(reason,
	    "numbers and blocks in this zone must begin with +%s, followed by more digits",
	    apex_digits(digits, apex));
	return false;
}

struct tn
zone_prefix(const struct dname *apex)
{
	char digits[APEX_DIGITS_CAP];
	struct tn prefix = { 0 };

	for (const char *c = apex_digits(digits, apex); *c != '\0'; c++)
		(void)tn_push(&prefix, (unsigned)(*c - '0'));
	return prefix;
}

bool
zone_admits_prefix(const struct dname *apex, struct tn prefix, struct reason *reason)
{
	const struct tn own = zone_prefix(apex);

	return tn_is_prefix(own, prefix) || tn_is_prefix(prefix, own) || refuse(apex, reason);
}

bool
zone_admits_owner(const struct dname *apex, struct blob owner, struct reason *reason)
{
	if (apex->n_digits == 0)
		return true;
	struct dname name;
	if (owner_to_dname(&name, owner, apex) == ERR_NOT_FOUND)
		return refuse(apex, reason);
	const struct name_class class = name_classify(owner);
	return class.kind != NAME_POOL || zone_admits_prefix(apex, class.tn, reason);
}

bool
zone_admits_subject(const struct dname *apex, struct subject subject, struct reason *reason)
{
	const struct owner owner = subject_owner(subject, "", "");

	return zone_admits_owner(apex, owner_blob(&owner), reason);
}

enum status
zone_name_parse(struct dname *out, const char *text, const char *prefix, struct reason *reason)
{
	char digits[APEX_DIGITS_CAP] = "";
	char name[NAME_TEXT_MAX];
	size_t n = 0;

	if (dname_parse(out, text, strlen(text), NULL) != OK || out->len == 1) {
		reason_set(reason,
		    "'%.100s' is not a domain name; expected one such as e164.example", text);
		return ERR_MALFORMED;
	}
	while (out->bytes[2 * n] == 1 && out->bytes[2 * n + 1] >= '0' &&
	    out->bytes[2 * n + 1] <= '9' && n < sizeof digits - 1)
		n++;
	for (size_t i = 0; i < n; i++)
		digits[i] = (char)out->bytes[2 * (n - 1 - i) + 1];
	if (prefix != NULL && strcmp(prefix, digits) != 0) {
		reason_set(reason, "the zone %s has %s%s, not those of '%.20s'",
		    dname_format(name, sizeof name, out),
		    n > 0 ? "the numbers of +" : "all numbers", digits, prefix);
		return ERR_BAD_VALUE;
	}
	return apex_set_digits(out, digits);
}
