/* Collects, encodes and finds the recipients of a transaction's notices. */
#include "model/recipients.h"

#include "base/check.h"
#include "base/list_sort.h"
#include "dns/rdata.h"
#include "model/attribute.h"

enum { HEAD_LEN = 5, ENTRY_LEN = 12, RECIPIENT_HEAD_LEN = 18 };
enum { WAS_CONTACT = 1, IS_CONTACT = 2 };

/* Find or add an address.
 * @return NULL if the address is too long, or there are more addresses than the rules allow. */
static struct recipient *
find_or_add(struct recipients *all, struct blob address)
{
	for (size_t i = 0; i < all->n; i++) {
		if (blob_equal(all->at[i].contact.address, address))
			return &all->at[i];
	}
	if (all->n == RECIPIENTS_MAX || address.len > UINT8_MAX)
		return NULL;
	all->at[all->n] = (struct recipient){ .contact.address = address };
	return &all->at[all->n++];
}

static void
add_whois(struct recipients *all, struct blob records, bool is_after)
{
	struct recipient *recipient;
	struct blob address;
	struct rrset rrset;
	struct blob rdata;

	if (!rrset_find(records, TYPE_TXT, &rrset))
		return;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (!attribute_is(rdata, ATTRIBUTE_CONTACT, &address) ||
		    (recipient = find_or_add(all, address)) == NULL)
			continue;
		recipient->was_contact |= !is_after;
		recipient->is_contact |= is_after;
	}
}

void
recipients_read(struct recipients *out, struct blob log, struct blob before, struct blob after)
{
	struct contact_log logged;

	out->n = 0;
	add_whois(out, before, false);
	add_whois(out, after, true);
	if (log.len == 0)
		return;
	contact_log_read(&logged, log);
	for (size_t i = 0; i < logged.n; i++) {
		struct recipient *recipient = find_or_add(out, logged.at[i].address);
		if (recipient != NULL)
			recipient->contact = logged.at[i];
	}
}

static int
compare_by_number(const void *left, const void *right)
{
	const struct number_recipients *a = left;
	const struct number_recipients *b = right;
	const int order = tn_compare(a->number, b->number);

	return order != 0 ? order : (int)b->n - (int)a->n;
}

static size_t
list_len(const struct number_recipients *list)
{
	size_t len = 1;

	for (size_t i = 0; i < list->n; i++)
		len += RECIPIENT_HEAD_LEN + list->at[i].contact.address.len;
	return len;
}

static void
write_list(struct writer *w, const struct number_recipients *list)
{
	write_u8(w, (uint8_t)list->n);
	for (size_t i = 0; i < list->n; i++) {
		const struct recipient *recipient = &list->at[i];
		const struct blob address = recipient->contact.address;
		write_u8(w,
		    (recipient->was_contact ? WAS_CONTACT : 0) |
			(recipient->is_contact ? IS_CONTACT : 0));
		write_u64(w, recipient->contact.since_ms);
		write_u64(w, recipient->contact.until_ms);
		write_short_blob(w, address);
	}
}

struct blob
recipients_encode(struct arena *arena, struct number_recipients *list, size_t cap)
{
	struct number_recipients *entry;
	struct tn last = { 0 };
	bool is_complete = true;
	size_t len = HEAD_LEN;
	size_t n = 0;

	list = list_sort(list, offsetof(struct number_recipients, next), compare_by_number);
	for (struct number_recipients **link = &list; (entry = *link) != NULL;) {
		const bool is_repeat = tn_compare(entry->number, last) == 0;
		const size_t entry_len = ENTRY_LEN + list_len(entry);
		last = entry->number;
		if (is_repeat || len + entry_len > cap) {
			is_complete &= is_repeat;
			*link = entry->next;
			continue;
		}
		len += entry_len;
		n++;
		link = &entry->next;
	}
	if (n == 0)
		return (struct blob){ .len = 0 };
	struct writer w = writer_make(arena_alloc(arena, len), len);
	size_t offset = HEAD_LEN + n * ENTRY_LEN;
	write_u8(&w, is_complete);
	write_u32(&w, (uint32_t)n);
	for (entry = list; entry != NULL; entry = entry->next) {
		write_u64(&w, entry->number.packed);
		write_u32(&w, (uint32_t)offset);
		offset += list_len(entry);
	}
	for (entry = list; entry != NULL; entry = entry->next)
		write_list(&w, entry);
	ensure(!w.bad && writer_len(&w) == len);
	return (struct blob){ w.start, len };
}

static bool
read_list(struct recipients *out, struct blob encoded, size_t offset)
{
	struct reader r = reader_make(encoded.data, encoded.len);

	(void)reader_advance(&r, offset);
	const size_t n = read_u8(&r);
	if (n > RECIPIENTS_MAX)
		return false;
	for (size_t i = 0; i < n; i++) {
		struct logged_contact *contact = &out->at[i].contact;
		const uint8_t flags = read_u8(&r);
		out->at[i].was_contact = (flags & WAS_CONTACT) != 0;
		out->at[i].is_contact = (flags & IS_CONTACT) != 0;
		contact->since_ms = read_u64(&r);
		contact->until_ms = read_u64(&r);
		contact->address = read_blob(&r, read_u8(&r));
	}
	out->n = r.bad ? 0 : n;
	return !r.bad;
}

bool
recipients_find(struct recipients *out, struct blob encoded, struct tn number)
{
	out->n = 0;
	if (encoded.len < HEAD_LEN)
		return false;
	size_t high = get_u32(encoded.data + 1);
	if (high > (encoded.len - HEAD_LEN) / ENTRY_LEN)
		return false;
	for (size_t low = 0; low < high;) {
		const size_t middle = low + (high - low) / 2;
		const size_t at = HEAD_LEN + middle * ENTRY_LEN;
		struct reader r = reader_make(encoded.data + at, ENTRY_LEN);
		const struct tn found = { read_u64(&r) };
		const int order = tn_compare(number, found);
		if (order == 0)
			return read_list(out, encoded, read_u32(&r));
		if (order < 0)
			high = middle;
		else
			low = middle + 1;
	}
	return encoded.data[0] == 1;
}
