/* Flags the names that somebody has added or rerouted outside a sheet (sheet_rule.h). */
#include "rules/numbering/sheet_rule.h"

#include "rules/numbering/list_rule.h"

static bool
is_rerouted(const struct write_set_name *name)
{
	struct record_cursor now = record_cursor_make(name, NOW);

	for (struct record record; record_cursor_next(&now, &record);) {
		if (routing_covering(record.type, record.rdata) != 0 &&
		    !rrsets_have(write_set_before(name), record.type, record.rdata))
			return true;
	}
	return list_rule_routing_lost(name) != 0;
}

bool
sheet_rule_is_edited(const struct validation *validation, const struct write_set_name *name,
    const struct numbering *old, bool is_new)
{
	if (validation->import == IMPORT_SHEET)
		return false;
	if (old->is_edited && old->list.len == 0)
		return true;
	return !validation_is_import(validation) && (is_new || is_rerouted(name));
}
