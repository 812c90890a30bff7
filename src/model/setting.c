/* Decides which names are settings, as opposed to numbers, keys and internal bookkeeping. */
#include "model/setting.h"

#include "base/text.h"
#include "dns/rdata.h"
#include "model/backup_key.h"
#include "model/ended_list.h"
#include "model/registrar.h"
#include "model/secrets.h"
#include "model/signing.h"
#include "model/version.h"

#include <string.h>

const char *
setting_of_registry(struct blob owner)
{
	if (blob_equal(owner, signing_owner))
		return "dnssec";
	if (blob_equal(owner, secrets_owner))
		return "secrets";
	if (blob_equal(owner, version_owner))
		return "version";
	return blob_equal(owner, backup_key_owner) ? "backup-key" : NULL;
}

bool
setting_kind(enum event_kind *out, struct blob owner)
{
	const struct name_class class = name_classify(owner);

	if (class.kind == NAME_OCN)
		*out = EVENT_CARRIER_CHANGED;
	else if (class.kind == NAME_POOL)
		*out = EVENT_POOL_CHANGED;
	else if (class.kind == NAME_APEX ||
	    (class.kind == NAME_OTHER && class.scope == SCOPE_PUBLIC))
		*out = EVENT_ZONE_CHANGED;
	else if (owner_is_at_or_below(owner, registrar_subtree()))
		*out = EVENT_MEMBER_CHANGED;
	else if (setting_of_registry(owner) != NULL || ended_list_is_owner(owner))
		*out = EVENT_REGISTRY_CHANGED;
	else
		return false;
	return true;
}

bool
setting_attribute(struct attribute *out, enum name_kind kind, uint16_t type, struct blob rdata)
{
	return type == TYPE_TXT && attribute_is_required_at(kind) && attribute_read(out, rdata) &&
	    out->id != ATTRIBUTE_COUNT && utf8_is_text(rdata.data + 1, rdata.len - 1);
}

bool
setting_member(struct attribute_member *out, enum name_kind kind, const char *attribute)
{
	const size_t len = strlen(attribute);

	if (kind != NAME_OCN && kind != NAME_POOL)
		return false;
	*out = (struct attribute_member){ 0 };
	while (attribute_next_member(out, kind == NAME_OCN ? AT_OCN : AT_POOL)) {
		/* For a flag, out->attribute continues with the value, as in "frozen=yes". */
		if (strncmp(out->attribute, attribute, len) == 0 &&
		    (out->attribute[len] == '\0' || out->attribute[len] == '='))
			return true;
	}
	return false;
}
