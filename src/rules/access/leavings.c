/* Lists or removes what a subscriber has at a number (leavings.h). Both share one walk over the
 * records, so that a question and its hand-over cannot disagree. */
#include "rules/access/leavings.h"

#include "dns/rdata.h"
#include "model/backup_route.h"
#include "model/ended_list.h"
#include "model/inherit.h"
#include "model/pin.h"
#include "rules/access/pin_rule.h"
#include "rules/numbering/holder.h"
#include "rules/numbering/nesting_rule.h"
#include "rules/numbering/release.h"
#include "rules/stock/suspension_rule.h"

#include <string.h>

void
leavings_add(struct leavings *leavings, const char *word)
{
	size_t i = 0;

	while (leavings->words[i] != NULL && strcmp(leavings->words[i], word) != 0)
		i++;
	ensure(i < LEAVINGS_MAX);
	leavings->words[i] = word;
}

/* If a record is the subscriber's, return a word for it, and otherwise NULL.
 * @param listed the ROUTING_ bits of the values that a synced list supplies. */
static const char *
word_for(uint16_t type, struct blob rdata, unsigned listed)
{
	const unsigned routing = routing_covering(type, rdata);
	struct attribute attribute;

	if (type >= TYPE_PRIVATE_FIRST || type == TYPE_NS || type == TYPE_DS ||
	    (routing & listed) != 0 || attribute_record_has(type, rdata, NUMBER_FACT) ||
	    (type == TYPE_NAPTR && inherit_category(type, rdata) == CATEGORY_LRN))
		return NULL;
	if (routing != 0)
		return record_is_backup(type, rdata) ? "backup_route" : "route";
	if (type == TYPE_NAPTR)
		return "naptr";
	if (type == TYPE_CERT)
		return "certificate";
	if (type == TYPE_LOC)
		return "coordinates";
	if (type != TYPE_TXT || !attribute_read(&attribute, rdata) ||
	    attribute.id == ATTRIBUTE_COUNT)
		return "other records";
	if (attribute.id == ATTRIBUTE_OWN)
		return "x- values";
	return attribute.id == ATTRIBUTE_LABEL ? "labels" : attribute_name(attribute.id);
}

bool
leavings_include(uint16_t type, struct blob rdata)
{
	return word_for(type, rdata, 0) != NULL;
}

/* Visit the subscriber's records at one name.
 * @param found gets a word for each; if this is NULL, the records are removed instead. */
static void
visit_name(struct leavings *found, struct validation *validation, struct write_set_name *name,
    unsigned listed)
{
	struct blob value;

	write_set_decode(&validation->write_set, name);
	for (struct write_set_rrset *set = name->sets, *next; set != NULL; set = next) {
		next = set->next; /* unlinking its last record drops set */
		for (struct write_set_record **at = &set->records; *at != NULL;) {
			const struct blob rdata = (*at)->rdata;
			const char *word =
			    (*at)->is_added ? NULL : word_for(set->type, rdata, listed);
			if (word != NULL && found == NULL) {
				write_set_unlink(name, set, at);
				continue;
			}
			at = &(*at)->next;
			if (word == NULL)
				continue;
			leavings_add(found, word);
			found->has_secret |=
			    set->type == TYPE_TXT && attribute_is(rdata, ATTRIBUTE_CONTACT, &value);
		}
	}
}

/* Find the ROUTING_ bits of the values that a synced list supplies at a name. */
static enum status
find_listed(unsigned *out, struct validation *validation, struct write_set_name *name)
{
	const struct numbering numbering = numbering_of(name, NOW);
	struct write_set_name *ended;

	*out = 0;
	if (numbering.list.len == 0)
		return OK;
	const struct owner owner = ended_list_owner(numbering.list);
	const enum status status =
	    write_set_lookup(&ended, &validation->write_set, owner_blob(&owner));
	if (status == OK && (ended == NULL || ended->before.rrsets.len == 0))
		*out = numbering.marked;
	return status;
}

/* Call visit_name for a number, its whois data, and the names below it, such as _sip._tcp. */
static enum status
visit_number(struct leavings *found, struct validation *validation, struct write_set_name *number)
{
	const struct owner whois = owner_join(whois_subtree, number->owner);
	struct owner at = { .len = 0 };
	struct write_set_name *name;
	unsigned listed;

	enum status status = find_listed(&listed, validation, number);
	if (status == OK)
		status = write_set_get(&name, &validation->write_set, owner_blob(&whois));
	if (status != OK)
		return status;
	visit_name(found, validation, name, 0);
	visit_name(found, validation, number, listed);
	while ((status = release_next_below(&name, validation, number, &at)) == OK && name != NULL)
		visit_name(found, validation, name, 0);
	return status;
}

/* Whether the request writes to an extension, which then survives with what the request sets. */
static bool
is_addressed(const struct validation *validation, const struct write_set_name *extension)
{
	const struct owner owner = owner_join(whois_subtree, extension->owner);
	const struct write_set_name *whois =
	    write_set_peek(&validation->write_set, owner_blob(&owner));

	return extension->is_targeted || (whois != NULL && whois->is_targeted);
}

/* --- listing */

static enum status
find_secrets(struct leavings *out, struct validation *validation, struct blob number)
{
	struct write_set *write_set = &validation->write_set;
	struct write_set_name *pin;
	struct code_record code;
	struct owner owner;

	pin_owner(&owner, number);
	const enum status status = write_set_lookup(&pin, write_set, owner_blob(&owner));
	if (status != OK || pin == NULL)
		return status;
	const struct write_set_rrset *set = write_set_find(write_set, pin, TYPE_PIN_RECORD);
	if (set != NULL && !set->records->is_added)
		leavings_add(out, "PIN");
	set = write_set_find(write_set, pin, TYPE_CODE_RECORD);
	if (set != NULL && !set->records->is_added &&
	    code_decode(&code, set->records->rdata) == OK &&
	    validation->env->now_ms < code.until_ms)
		leavings_add(out, "port code");
	out->has_secret = out->words[0] != NULL;
	return OK;
}

enum status
leavings_find(struct leavings *out, struct validation *validation, struct write_set_name *number)
{
	struct owner at = { .len = 0 };
	struct write_set_name *extension;

	*out = (struct leavings){ .has_secret = false };
	enum status status = find_secrets(out, validation, number->owner);
	if (status == OK)
		status = visit_number(out, validation, number);
	while (status == OK &&
	    (status = nesting_next_extension(&extension, validation, number, &at)) == OK &&
	    extension != NULL) {
		if (is_addressed(validation, extension)) {
			status = visit_number(out, validation, extension);
		} else if (write_set_has_explicit(extension)) {
			leavings_add(out, "extensions");
			break;
		}
	}
	return status;
}

/* --- removing */

static enum status
drop_records(struct validation *validation, struct write_set_name *name)
{
	const enum status status = suspension_rule_unpark(validation, name);

	return status == OK ? visit_number(NULL, validation, name) : status;
}

static enum status
drop_extension(
    struct validation *validation, struct write_set_name *name, struct write_set_name *number)
{
	if (is_addressed(validation, name))
		return drop_records(validation, name);
	if (validation->scope != KEY_SCOPE_ALL)
		return validation_refuse_name(validation, number->change, ERROR_CODE_NOT_AUTHORIZED,
		    number->owner,
		    "a hand-over releases its extensions, which needs the scope 'all'");
	return release_remove(validation, name);
}

enum status
leavings_drop(struct validation *validation, struct write_set_name *number)
{
	enum status status = drop_records(validation, number);

	if (status == OK)
		status = nesting_each_extension(validation, number, drop_extension);
	return status == OK ? pin_rule_void(validation, number->owner) : status;
}
