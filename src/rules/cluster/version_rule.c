/*
 * A registrar stops when it receives a change that needs a newer cluster version than its build
 * supports. So the leader raises the cluster version only if it knows that no registrar will stop.
 * An open invitation counts as a member, because nobody knows which release will use it. The engine
 * thread calls this.
 */
#include "rules/cluster/version_rule.h"

#include "model/version.h"

/* Return why a member is not ready for the new version, as a phrase to follow its name, or NULL if
 * it is ready. */
static const char *
member_error(const struct peers_view *peers, const struct registrar *row, uint8_t version)
{
	if (row->record.state == REGISTRAR_INVITED)
		return "is invited and has not joined";
	const struct version_range range = peers->versions(peers->arg, row->record.id);
	if (range.max == 0)
		return "is not connected to the leader";
	return range.max < version ? "runs an older release" : NULL;
}

static enum status
check_members(struct validation *validation, const struct write_set_name *name)
{
	const struct rules_env *env = validation->env;
	const uint8_t version = version_read(name->now.rrsets);
	struct reason list = { "" };

	for (unsigned i = 0; i < env->registrars->n; i++) {
		const struct registrar *row = &env->registrars->rows[i];
		const char *error = member_error(&env->peers, row, version);
		if (error == NULL)
			continue;
		const struct reason before = list;
		reason_set(&list, "%s%s%s %s", before.text, before.text[0] != '\0' ? ", " : "",
		    row->name, error);
	}
	if (list.text[0] == '\0')
		return OK;
	return validation_refuse(validation, name->change, ERROR_CODE_MEMBERSHIP,
	    "every registrar must support cluster version %u, but %.380s; upgrade and start "
	    "them, or remove them",
	    version, list.text);
}

enum status
version_rule_check(struct validation *validation)
{
	if (validation->request->channel == CHANNEL_BOOTSTRAP ||
	    validation->env->peers.versions == NULL)
		return OK;
	for (const struct write_set_name *name = validation->write_set.names; name != NULL;
	    name = name->next) {
		if (blob_equal(name->owner, version_owner) &&
		    !blob_equal(name->before.rrsets, name->now.rrsets))
			return check_members(validation, name);
	}
	return OK;
}
