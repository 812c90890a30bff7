/*
 * Maintains the file of each port order, and erases it ORDER_DETAILS_DAYS after the order has
 * closed. The file has the claimant, who is the customer that asks for the port, and the notes that
 * came with the order's steps, such as its approval.
 */
#include "rules/porting/order_details_rule.h"

#include "base/text.h"
#include "rules/porting/open_orders.h"
#include "rules/porting/order_command.h"

#include <string.h>

/* Replace the record of a type at a name. Empty rdata clears the name. */
static enum status
put(struct validation *validation, struct owner owner, uint16_t type, struct blob rdata)
{
	struct write_set *write_set = &validation->write_set;
	struct write_set_name *name;

	enum status status = write_set_get(&name, write_set, owner_blob(&owner));
	if (status != OK)
		return status;
	if (rdata.len == 0) {
		write_set_clear(write_set, name);
		return OK;
	}
	write_set_remove_type(write_set, name, type);
	return write_set_put(write_set, name,
	    &(struct record){ type, 0, arena_copy_blob(validation->arena, rdata) });
}

/* Write an order's file. If the order is closed, also start the timer that will erase the file. */
static enum status
save(struct validation *validation, const struct action *id, struct order_details *file)
{
	const struct order_source source = orders_source(validation);
	struct port_order open;

	enum status status = order_load(&open, &source, id);
	if (status == ERR_NOT_FOUND) {
		if (file->erase_ms == 0)
			file->erase_ms =
			    validation->env->now_ms + (uint64_t)ORDER_DETAILS_DAYS * DAY_MS;
		status = put(validation, order_timer_owner(order_erase_subtree, file->erase_ms, id),
		    TYPE_ORDER_RECORD, blob_of_text("1"));
	}
	if (status != OK)
		return status;
	return put(validation, order_owner(order_details_subtree, id), TYPE_ORDER_RECORD,
	    order_details_encode(validation->arena, file));
}

static enum status
erase_if_due(
    struct validation *validation, const struct action *id, const struct order_details *file)
{
	const struct blob nothing = { .len = 0 };

	if (file->erase_ms == 0 || file->erase_ms > validation->env->now_ms)
		return OK;
	enum status status = put(validation,
	    order_timer_owner(order_erase_subtree, file->erase_ms, id), TYPE_ORDER_RECORD, nothing);
	if (status != OK)
		return status;
	return put(validation, order_owner(order_details_subtree, id), TYPE_ORDER_RECORD, nothing);
}

static enum status
add_command_to_file(struct validation *validation, const struct order_command *command)
{
	const struct order_source source = orders_source(validation);
	const struct port_order *order = &command->given;
	bool has_text = command->note.text.len > 0;
	struct order_details file;

	enum status status = order_details_load(&file, &source, &order->id);
	if (status != OK && status != ERR_NOT_FOUND)
		return status;
	if (command->verb == VERB_TICK)
		return erase_if_due(validation, &order->id, &file);
	/* A new order must not reuse the id of an order that still has a file. Otherwise its losing
	 * carrier could read the earlier order's file. */
	if (command->verb == VERB_ORDER && status == OK)
		return validation_refuse(validation, 0, ERROR_CODE_ORDER_OPEN,
		    "this action has made an order already: send the next one with an idempotency "
		    "key of its own");
	/* A full file must not make the step fail. Drop the second note instead, which keeps the
	 * first one and the latest ones. */
	if (has_text && file.n_notes == ORDER_NOTES_MAX) {
		file.n_notes--;
		memmove(&file.notes[1], &file.notes[2], (file.n_notes - 1) * sizeof file.notes[0]);
	}
	if (has_text)
		file.notes[file.n_notes++] = command->note;
	for (size_t i = 0; i < CLAIMANT_FIELDS; i++) {
		if (command->claimant[i].len > 0) {
			file.claimant[i] = command->claimant[i];
			has_text = true;
		}
	}
	if (!has_text)
		return OK;
	file.from = blob_of_text(order->from);
	status = put(validation, order_owner(order_details_subtree, &order->id),
	    TYPE_ACCOUNT_RECORD, blob_of_text(order_carrier(order)));
	return status == OK ? save(validation, &order->id, &file) : status;
}

enum status
order_details_rule_apply(struct validation *validation)
{
	const struct order_source source = orders_source(validation);
	enum status status = OK;

	if (validation->command != NULL)
		status = add_command_to_file(validation, validation->command);
	for (const struct closed_order *closed = validation->closed_orders;
	    closed != NULL && status == OK; closed = closed->next) {
		struct order_details file;
		status = order_details_load(&file, &source, &closed->id);
		if (status == OK)
			status = save(validation, &closed->id, &file);
		else if (status == ERR_NOT_FOUND)
			status = OK;
	}
	return status;
}
