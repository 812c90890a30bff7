/* Records the end of a session. The engine thread calls this. */
#include "rules/access/sign_out_rule.h"

#include "model/pin.h"
#include "model/sign_outs.h"

static enum status
end_session(struct validation *validation, struct owner owner, uint64_t version)
{
	const struct blob session = validation->request->changes[0].rdata;
	struct reader r = reader_make(session.data, session.len);
	uint8_t *rdata = arena_alloc(validation->arena, SIGN_OUTS_RDATA_MAX);
	struct write_set_name *name;
	struct sign_outs list;

	const enum status status = write_set_get(&name, &validation->write_set, owner_blob(&owner));
	if (status != OK)
		return status;
	sign_outs_read(&list, name->before.rrsets);
	sign_outs_add(&list, version, read_u64(&r), validation->env->now_ms);
	const struct record record = { .type = TYPE_SIGN_OUTS,
		.rdata = { rdata, sign_outs_encode(rdata, &list) } };
	write_set_clear(&validation->write_set, name);
	return write_set_put(&validation->write_set, name, &record);
}

enum status
sign_out_rule_apply(struct validation *validation)
{
	const struct request *request = validation->request;
	const struct pin_result *result = request->pin_results;
	struct write_set_name *name;
	struct pin_record pin;
	struct owner owner;

	if (request->n_changes != 1 || request->changes[0].rdata.len != sizeof(uint64_t) ||
	    (validation->key == NULL &&
		(request->n_pin_results != 1 || result->outcome != PIN_IS_RIGHT)))
		return validation_refuse(validation, 0, ERROR_CODE_NOT_AUTHORIZED,
		    "a sign-out ends one session of a key or a subscriber");
	if (validation->key != NULL)
		return end_session(validation, sign_outs_key_owner(validation->key->owner),
		    request->actor.key_version);
	pin_owner(&owner, result->number);
	const enum status status = write_set_get(&name, &validation->write_set, owner_blob(&owner));
	/* Ignore a session that began with a former PIN. Recording its end would displace the
	 * sign-outs of the current PIN. */
	if (status != OK || pin_read(&pin, name->before.rrsets) != OK ||
	    pin_id(&pin) != result->verifier)
		return status;
	return end_session(
	    validation, owner_join(subscriber_sign_outs_subtree, result->number), result->verifier);
}

enum status
sign_out_rule_forget(struct validation *validation, const struct write_set_name *pin)
{
	struct write_set_name *name;
	struct blob number;

	if (pin->before.rrsets.len == 0 || !pin_number(&number, pin->owner))
		return OK;
	const struct owner owner = owner_join(subscriber_sign_outs_subtree, number);
	const enum status status =
	    write_set_lookup(&name, &validation->write_set, owner_blob(&owner));
	if (status == OK && name != NULL)
		write_set_clear(&validation->write_set, name);
	return status;
}
