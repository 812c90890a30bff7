/* Encodes and looks up the claimant and the notes of a port order. */
#include "model/order_details.h"

#include "base/check.h"
#include "base/text.h"

enum {
	NOTE_LEN_MAX = ACTION_LEN + 8 + 2 * (1 + ORDER_TEXT_MAX),
	ENCODED_MAX =
	    8 + (1 + CLAIMANT_FIELDS) * (1 + ORDER_TEXT_MAX) + ORDER_NOTES_MAX * NOTE_LEN_MAX,
};

const struct claimant_field claimant_fields[] = {
	{ "name", "claimant" },
	{ "account", "claimant-account" },
	{ "zip", "claimant-zip" },
};

bool
order_text_is_valid(struct blob text)
{
	return text.len <= ORDER_TEXT_MAX && utf8_is_text(text.data, text.len);
}

static struct blob
read_text(struct reader *r)
{
	const struct blob text = read_blob(r, read_u8(r));

	r->bad = r->bad || !order_text_is_valid(text);
	return text;
}

struct blob
order_details_encode(struct arena *arena, const struct order_details *file)
{
	uint8_t bytes[ENCODED_MAX];
	struct writer w = writer_make(bytes, sizeof bytes);

	write_u64(&w, file->erase_ms);
	write_short_blob(&w, file->from);
	for (size_t i = 0; i < CLAIMANT_FIELDS; i++)
		write_short_blob(&w, file->claimant[i]);
	for (size_t i = 0; i < file->n_notes; i++) {
		const struct step_note *note = &file->notes[i];
		write_bytes(&w, note->action.bytes, ACTION_LEN);
		write_u64(&w, note->time_ms);
		write_short_blob(&w, note->by);
		write_short_blob(&w, note->text);
	}
	ensure(!w.bad);
	return arena_copy_blob(arena, (struct blob){ bytes, writer_len(&w) });
}

bool
order_details_read(struct order_details *out, struct blob rrsets)
{
	struct order_details file = { .n_notes = 0 };
	struct blob data;

	if (rrset_only(rrsets, TYPE_ORDER_RECORD, &data) != OK)
		return false;
	struct reader r = reader_make(data.data, data.len);
	file.erase_ms = read_u64(&r);
	file.from = read_text(&r);
	for (size_t i = 0; i < CLAIMANT_FIELDS; i++)
		file.claimant[i] = read_text(&r);
	while (!reader_done(&r) && file.n_notes < ORDER_NOTES_MAX) {
		struct step_note *note = &file.notes[file.n_notes++];
		read_bytes(&r, note->action.bytes, ACTION_LEN);
		note->time_ms = read_u64(&r);
		note->by = read_text(&r);
		note->text = read_text(&r);
	}
	if (!reader_done(&r))
		return false;
	*out = file;
	return true;
}

enum status
order_details_load(
    struct order_details *out, const struct order_source *source, const struct action *id)
{
	const struct owner owner = order_owner(order_details_subtree, id);
	struct node node;

	*out = (struct order_details){ .n_notes = 0 };
	enum status status = source->get(source->arg, owner_blob(&owner), source->arena, &node);
	if (status != OK)
		return status;
	if (node.rrsets.len == 0)
		return ERR_NOT_FOUND;
	return order_details_read(out, node.rrsets) ? OK : ERR_UNREADABLE;
}
