/* The rules of edition_rule.h. The engine thread calls this. */
#include "judge/edition_rule.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "registry/edition.h"

static enum status
refuse(struct judgement *judgement, size_t at)
{
	return judgement_refuse(judgement, at, CAUSE_MEMBERSHIP,
	    "edition %u of the rules is in force, and the leader knows "
	    "editions up to %d: only a later one of these can begin",
	    judgement->edition, EDITION_NEWEST);
}

/* Check a change of the record, and follow the edition that it begins. */
static enum status
follow(struct judgement *judgement, size_t at)
{
	const struct request_rr *rr = &judgement->request->changes[at];
	bool has_begun = judgement->edition != judgement->edition_before;

	/* the old record goes first */
	if (rr->rclass == CLASS_ANY && !has_begun)
		return OK;
	if (rr->rclass == CLASS_IN && rr->type == TYPE_EDITION_RECORD &&
	    rr->rdata.len == EDITION_RDATA_LEN &&
	    rr->rdata.data[0] > judgement->edition &&
	    rr->rdata.data[0] <= EDITION_NEWEST) {
		judgement->edition = rr->rdata.data[0];
		return OK;
	}
	return refuse(judgement, at);
}

enum status
edition_rule_read(struct judgement *judgement)
{
	const struct request *request = judgement->request;
	const struct view *view = judgement->env->view;
	struct node node;

	enum status status = view->get(view->arg, edition_owner(),
	    judgement->arena, &node);
	if (status != OK)
		return status;
	judgement->edition = edition_read(node.rrsets);
	judgement->edition_before = judgement->edition;
	if (judgement->edition == 0)
		return judgement_refuse(judgement, 0, CAUSE_MEMBERSHIP,
		    "the group follows newer rules than this registrar knows: "
		    "install the same version of e164d as on the others");
	/* prescan_check refuses these names to everybody else */
	if (request->door != DOOR_CONTROL || !judgement_is_inside(judgement))
		return OK;
	size_t n = 0;
	for (size_t i = 0; i < request->n_changes && status == OK; i++) {
		if (!blob_equal(request->changes[i].owner, edition_owner()))
			continue;
		status = follow(judgement, i);
		n++;
	}
	ensure(judgement->edition >= judgement->edition_before);
	if (status == OK && n > 0 &&
	    judgement->edition == judgement->edition_before)
		return refuse(judgement, 0); /* it only deletes */
	return status;
}
