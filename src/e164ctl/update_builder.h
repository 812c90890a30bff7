/*
 * Builds the DNS UPDATE for an order, in the forms of doc/update.md. Reads
 * files with PINs; sends nothing.
 */
#ifndef E164CTL_UPDATE_BUILDER_H
#define E164CTL_UPDATE_BUILDER_H

#include "base/reason.h"
#include "base/status.h"
#include "e164ctl/order.h"
#include "e164ctl/remote.h"
#include "model/attribute.h"

/* Source and target of the functions below. */
struct update_builder {
	const struct order *order;
	const struct dname *zone;
	const char *ocn; /* of our key; "" if it has none */
	/* begun by the caller, who wipes it: it may have PINs */
	struct remote_message *update;
};

/*
 * Add the records of a command. Unset has functions of its own, below.
 *
 * @return OK; ERR_BAD_VALUE if the command line is wrong, ERR_IO if a file with
 * a PIN cannot be read; with reason.
 */
typedef enum status builder_fn(struct update_builder *builder,
    struct reason *reason);

builder_fn builder_allocate;
builder_fn builder_port;
builder_fn builder_code; /* order->code is the new port code */
builder_fn builder_set;
builder_fn builder_release;
builder_fn builder_reinstate;
builder_fn builder_lock;
builder_fn builder_unlock;
builder_fn builder_subscriber; /* of `my`; order->code as for builder_code */

/* Ask for a dry run, in which the registrar judges the request but changes
 * nothing: prerequisite `_dryrun.Z TXT "1"`. Call this before the other
 * functions. */
void builder_dry_run(struct update_builder *builder);

/* Say that the change is meant although something is in use: prerequisite
 * `_force.Z TXT "1"`. */
void builder_force(struct update_builder *builder);

/* Name the holder that the number is taken from: prerequisite `_has.N`.
 * @param rdata its ocn=, as TXT data. */
void builder_name_holder(struct update_builder *builder, struct blob rdata);

/*
 * Read the name of an attribute that is to be unset.
 *
 * @param out points into rdata, which has ATTRIBUTE_RDATA_MAX bytes.
 * @return OK; ERR_BAD_VALUE with reason if numbers or blocks have no such
 * attribute, or it cannot be unset.
 */
MUST_CHECK enum status builder_read_name(struct attribute *out, uint8_t *rdata,
    const struct order *order, const char *word, struct reason *reason);

/* Delete all NAPTR records. In section ANSWER: require that the name has
 * some. */
void builder_unset_naptr(struct update_builder *builder,
    enum message_section section);

/*
 * Unset an attribute. RFC 2136 2.5.4 deletes a record by its value, and the
 * values found may be the block's and not the number's own. So call this twice,
 * for both sections.
 *
 * @param section ANSWER: require that the name has TXT records of its own, if
 * the attribute was found; AUTHORITY: delete the attribute.
 * @param found answer to a query for the TXT records of owner.
 * @return how many records have the attribute.
 */
unsigned builder_unset(struct update_builder *builder,
    enum message_section section, const struct dname *owner,
    const struct message *found, const struct attribute *attribute);

#endif
