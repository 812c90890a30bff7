/*
 * Compares the changes of a row with stored records (unchanged.h).
 *
 * This file knows only which records a change can touch. What an equal row means for a number's
 * flags is left to the rules, which get a step without the values (step_of_agreement).
 */
#include "import/unchanged.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "import/step.h"
#include "model/account.h"
#include "model/backup_route.h"
#include "model/inherit.h"
#include "model/lrn.h"
#include "rules/access/quota_rule.h"

/* Whether a change that deletes a value would also cover this record. */
static bool
may_delete(const struct request_rr *rr, uint16_t type, struct blob rdata)
{
	struct attribute attribute;

	if (rr->rclass == CLASS_ANY)
		return type == rr->type;
	const struct attribute deleted = { .name = { rr->rdata.data + 1, rr->rdata.len - 1 } };
	if (type == TYPE_NAPTR)
		return blob_is(deleted.name, "route") || blob_is(deleted.name, "backup_route") ||
		    blob_is(deleted.name, "naptr") || rank_read(&(uint32_t){ 0 }, deleted.name) > 0;
	/* Most attributes have a name of another length, which is quick to see. */
	return type == TYPE_TXT && rdata.len > rr->rdata.len && rdata.data[rr->rdata.len] == '=' &&
	    attribute_read(&attribute, rdata) && attribute_same_name(&attribute, &deleted);
}

/* Whether the deletion `rr` has no net effect on `records`, because the row adds again every record
 * that it would delete. */
static bool
deletes_nothing(const struct row *row, const struct request_rr *rr, struct blob records)
{
	struct blob lrn = { .len = 0 };
	struct rrset rrset;
	struct blob rdata;

	(void)attribute_in(records, ATTRIBUTE_LRN, &lrn);
	while (rrset_next(&records, &rrset)) {
		while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
			if (may_delete(rr, rrset.type, rdata) &&
			    !row_adds(row, rrset.type, rdata) &&
			    (rrset.type != TYPE_NAPTR || !lrn_is_naptr(lrn, rdata)))
				return false;
		}
	}
	return true;
}

bool
unchanged_by(struct blob records, const struct row *row, const struct request_rr *rr)
{
	if (rr->rclass == CLASS_IN)
		return rrsets_have(records, rr->type, rr->rdata);
	return deletes_nothing(row, rr, records);
}

/* --- the step for an assigned number */

/* Whether a change only repeats what an assignment's numbering record says. */
static bool
repeats_numbering(
    const struct import *import, const struct target *target, const struct request_rr *rr)
{
	const struct numbering *stored = &target->state.stored;
	const unsigned n = tn_count(target->subject.tn);
	struct digits_range digits;
	struct blob value;

	if (rr->rclass != CLASS_IN || rr->type != TYPE_TXT)
		return false;
	if (attribute_is(rr->rdata, ATTRIBUTE_INHERIT, &value))
		return blob_is(value, number_inherit_name(stored->skips_table));
	return !import_is_by_carrier(import) && attribute_is(rr->rdata, ATTRIBUTE_DIGITS, &value) &&
	    digits_range_read(&digits, value) && digits.min == n &&
	    digits.max == (stored->digits.max != 0 ? stored->digits.max : n);
}

/* Whether the rules may read more into a change than unchanged_by knows. They check even a stored
 * certificate. Deleting "lrn" or "naptr" can remove NAPTR records that give a routing number, and
 * "list" is in the numbering record. */
static bool
has_side_effects(struct blob records, const struct request_rr *rr)
{
	struct rrset rrset;
	struct blob rdata;

	if (rr->rclass == CLASS_IN)
		return rr->type == TYPE_CERT;
	if (rr->type == TYPE_ANY || blob_is(rr->rdata, "\4list"))
		return true;
	if ((!blob_is(rr->rdata, "\3lrn") && !blob_is(rr->rdata, "\5naptr")) ||
	    !rrset_find(records, TYPE_NAPTR, &rrset))
		return false;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (inherit_category(TYPE_NAPTR, rdata) == CATEGORY_LRN)
			return true;
	}
	return false;
}

/* Whether the rules accept every row that repeats a number's values, unless it is frozen. */
static bool
is_comparable(const struct import *import, const struct target *target)
{
	const struct number_state *state = &target->state;

	/* A zone file also sets TTLs. */
	if (import->options.is_raw || target->subject.is_block ||
	    state->stored.kind != NUMBERING_ASSIGNMENT || state->status != NUMBER_ASSIGNED ||
	    blob_is(state->holder, OCN_OTHER))
		return false;
	/* A carrier must not learn whether it has guessed the subscriber of another's number. */
	return !import_is_by_carrier(import) ||
	    (blob_is(state->holder, import->call->actor.ocn) &&
		state->records.len <= NUMBER_DATA_MAX);
}

/* Whether writing a number's subscriber data again has no effect. It charges them to the holder,
 * and a carrier cannot write as much as the authority may have stored. */
static bool
is_comparable_subscriber(const struct import *import, struct blob holder, struct blob records)
{
	struct blob account;

	return records.len == 0 ||
	    (account_find(&account, records) && blob_equal(account, holder) &&
		(!import_is_by_carrier(import) || records.len <= WHOIS_DATA_MAX));
}

static bool
repeats_values(struct planner *planner, const struct target *target, const struct row *step)
{
	const struct import *import = planner->import;
	const struct blob records = target->state.records;
	const struct owner whois = owner_join(whois_subtree, step->name);
	struct blob subscriber = { .len = 0 };
	bool has_read = false;
	bool writes = false;

	for (size_t i = 0; i < step->n; i++) {
		const struct request_rr *rr = &step->records[i].rr;
		bool is_equal = true;
		if (blob_equal(rr->owner, step->name)) {
			is_equal = !has_side_effects(records, rr) &&
			    (unchanged_by(records, step, rr) ||
				repeats_numbering(import, target, rr));
		} else if (blob_equal(rr->owner, owner_blob(&whois))) {
			if (!has_read) {
				subscriber = planner_records(planner, rr->owner);
				is_equal = is_comparable_subscriber(
				    import, target->state.holder, subscriber);
				has_read = true;
			}
			is_equal =
			    is_equal && rr->type != TYPE_ANY && unchanged_by(subscriber, step, rr);
		} else if (blob_is(owner_last_label(rr->owner), "_has")) {
			continue; /* the prerequisite names the holder that the planner has read */
		} else {
			is_equal = false;
		}
		if (!is_equal)
			return false;
		writes |= rr->rclass == CLASS_IN;
	}
	/* A step that only deletes what is absent would not even change the flags. */
	return writes;
}

/* Let the rules say what a step without values does. */
static enum likeness
probe(struct planner *planner, const struct row *step)
{
	struct outcome outcome;

	if (!planner_probe(&outcome, planner, step))
		return MAY_DIFFER;
	/* A freeze forbids changes, and an equal row asks for none. */
	if (outcome.rcode != RCODE_NOERROR)
		return outcome.error_code == ERROR_CODE_LOCKED ? KEEPS_ALL : MAY_DIFFER;
	return outcome.transaction.n_changes > 0 ? CHANGES_FLAGS : KEEPS_ALL;
}

/* The record may also be absent, because a number with the usual values needs none. */
static bool
is_only_numbering(struct blob rrsets)
{
	struct rrset rrset;

	return !rrset_next(&rrsets, &rrset) || (rrset.type == TYPE_NUMBERING && rrsets.len == 0);
}

/* Assert that the rules come to the same result for the whole step. */
static void
confirm(struct planner *planner, const struct row *step, enum likeness likeness)
{
	struct outcome outcome;

	/* The key may be revoked at any time. */
	if (likeness == MAY_DIFFER || !planner_probe(&outcome, planner, step) ||
	    outcome.error_code == ERROR_CODE_KEY_UNKNOWN)
		return;
	const struct transaction *transaction = &outcome.transaction;
	ensure(outcome.rcode == RCODE_NOERROR ||
	    (outcome.error_code == ERROR_CODE_LOCKED && import_is_by_carrier(planner->import)));
	ensure(transaction->n_changes == (likeness == CHANGES_FLAGS));
	if (likeness == KEEPS_ALL)
		return;
	ensure(blob_equal(transaction->changes[0].owner, step->name));
	ensure(is_only_numbering(transaction->changes[0].removed));
	ensure(is_only_numbering(transaction->changes[0].added));
	ensure(outcome.n_warnings == 0);
}

enum likeness
unchanged_compare(struct planner *planner, const struct target *target, const struct row *step)
{
	const struct numbering *stored = &target->state.stored;
	enum likeness likeness = KEEPS_ALL;

	if (!is_comparable(planner->import, target) || !repeats_values(planner, target, step))
		return MAY_DIFFER;
	/* Even equal values may change the flags. A sheet's row always clears is_edited outside a
	 * list (rules/numbering/sheet_rule.h), which the first sheet after an ordinary import does
	 * for every number. In the other cases, ask the rules. */
	if (planner->import->options.kind == IMPORT_SHEET && stored->is_edited &&
	    stored->list.len == 0) {
		likeness = CHANGES_FLAGS;
	} else if (stored->is_edited || stored->list.len > 0 || stored->marked != 0 ||
	    import_is_by_carrier(planner->import)) {
		const struct row agreement = step_of_agreement(planner, target, false);
		likeness = probe(planner, &agreement);
	}
	debug_check(confirm(planner, step, likeness));
	return likeness;
}
