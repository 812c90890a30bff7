/* Names, writes and parses the timers of entries in lost blocks. */
#include "model/entry_timer.h"

#include "base/text.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/rrset.h"

const struct blob entry_timer_subtree = { (const uint8_t *)"\11_registry\5_lost", 16 };

struct owner
entry_timer_owner(struct tn prefix, struct blob ocn)
{
	const struct owner table = whois_table_owner(ocn);
	const struct blob label = owner_last_label(owner_blob(&table));
	const struct owner carrier = owner_child(entry_timer_subtree, label.data, label.len);
	char digits[TN_DIGITS_MAX + 1];

	const size_t n = tn_digits(digits, prefix);
	return owner_child(owner_blob(&carrier), digits, n);
}

struct blob
entry_timer_write(struct arena *arena, uint64_t now_ms, bool is_watching)
{
	enum { CAP = 1 + sizeof "expire=" + DATE_LEN };
	const struct blob word = blob_of_text(is_watching ? "watch=" : "expire=");
	struct writer w = writer_make(arena_alloc(arena, CAP), CAP);
	char date[DATE_TEXT];

	write_u8(&w, (uint8_t)(word.len + DATE_LEN));
	write_bytes(&w, word.data, word.len);
	write_bytes(&w, date_format(date, now_ms + ENTRY_TIMER_DAYS * DAY_MS), DATE_LEN);
	return (struct blob){ w.start, writer_len(&w) };
}

static bool
read_name(struct entry_timer *out, struct blob owner)
{
	if (!owner_is_at_or_below(owner, entry_timer_subtree) ||
	    owner_labels(owner) != owner_labels(entry_timer_subtree) + 2)
		return false;
	const struct blob digits = owner_last_label(owner);
	const struct blob label = owner_last_label(owner_parent(owner));
	for (size_t i = 0; i < digits.len; i++) {
		const uint8_t c = digits.data[i];
		if (c < '0' || c > '9' || !tn_push(&out->prefix, (unsigned)(c - '0')))
			return false;
	}
	if (label.len > OCN_MAX)
		return false;
	for (size_t i = 0; i < label.len; i++) {
		const uint8_t c = label.data[i];
		out->ocn[i] = (char)(c >= 'a' && c <= 'z' ? c - 'a' + 'A' : c);
	}
	return ocn_is_valid(blob_of_text(out->ocn));
}

bool
entry_timer_read(struct entry_timer *out, struct blob owner, struct blob rrsets)
{
	struct blob rdata;

	*out = (struct entry_timer){ .is_watching = false };
	if (!read_name(out, owner) || rrset_only(rrsets, TYPE_TXT, &rdata) != OK ||
	    rdata.len <= DATE_LEN)
		return false;
	const struct blob word = { rdata.data + 1, rdata.len - 1 - DATE_LEN };
	out->is_watching = blob_is(word, "watch=");
	return (out->is_watching || blob_is(word, "expire=")) &&
	    date_parse(&out->due_ms, (struct blob){ word.data + word.len, DATE_LEN });
}
