/* Validates the addresses of subscribers, and encodes the contact log. */
#include "model/contact.h"

#include "base/text.h"

#include <string.h>

enum {
	PHONE_DIGITS_MIN = 7,
	LOCAL_PART_MAX = 64, /* RFC 5321 4.5.3.1.1 */
	DOMAIN_LABEL_MAX = 63,
	TIMES_LEN = 16,
};

const struct blob contact_log_subtree = { (const uint8_t *)"\11_registry\11_contacts", 20 };
const struct blob contact_timer_subtree = { (const uint8_t *)"\11_registry\7_forget", 18 };

static bool
read_phone(struct tn *out, struct blob text)
{
	return text.len > 0 && text.data[0] == '+' &&
	    tn_parse(out, (const char *)text.data, text.len, NULL) == OK &&
	    tn_count(*out) >= PHONE_DIGITS_MIN && tn_digit(*out, 0) != 0;
}

/* Count the words of a text such as "mail.example.com". A word has 1 to len_max letters, digits or
 * characters of `others`, and single dots separate the words.
 * @return 0 if the text has any other form. */
static size_t
count_words(struct blob text, const char *others, size_t len_max)
{
	size_t n = 1;
	size_t len = 0;

	for (size_t i = 0; i < text.len; i++) {
		const uint8_t c = dns_lower(text.data[i]);
		const bool is_allowed =
		    (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || ascii_is_one_of(c, others);
		if (c == '.' && len > 0) {
			n++;
			len = 0;
		} else if (!is_allowed || ++len > len_max) {
			return 0;
		}
	}
	return len > 0 ? n : 0;
}

static bool
is_mailbox(struct blob text)
{
	const uint8_t *sign;

	if (text.len == 0 || (sign = memchr(text.data, '@', text.len)) == NULL)
		return false;
	const struct blob local = { text.data, (size_t)(sign - text.data) };
	const struct blob domain = { sign + 1, text.len - local.len - 1 };
	/* The local part may not contain '?', because mail software would decode an encoded word
	 * (RFC 2047). */
	return local.len <= LOCAL_PART_MAX &&
	    count_words(local, "!#$%&'*+-/=^_`{|}~", LOCAL_PART_MAX) > 0 &&
	    count_words(domain, "-", DOMAIN_LABEL_MAX) > 1;
}

enum contact_type
contact_type_of(struct blob address)
{
	struct tn phone;

	if (read_phone(&phone, address))
		return CONTACT_SMS;
	return is_mailbox(address) ? CONTACT_MAIL : CONTACT_INVALID;
}

struct blob
contact_normalize(struct arena *arena, struct blob address)
{
	struct tn phone;

	if (read_phone(&phone, address))
		return blob_of_text(tn_format(arena_alloc(arena, TN_TEXT_MAX), phone));
	if (!is_mailbox(address))
		return address;
	uint8_t *out = arena_copy(arena, address.data, address.len);
	for (size_t i = address.len - 1; out[i] != '@'; i--)
		out[i] = dns_lower(out[i]);
	return (struct blob){ out, address.len };
}

struct action
contact_log_id(struct tn number)
{
	struct action id = { { 0 } };

	put_u64(id.bytes + 4, number.packed);
	return id;
}

bool
contact_log_number(struct tn *out, const struct action *id)
{
	out->packed = get_u64(id->bytes + 4);
	for (unsigned i = 0; i < tn_count(*out); i++) {
		if (tn_digit(*out, i) > 9)
			return false;
	}
	return get_u32(id->bytes) == 0 && tn_count(*out) > 0;
}

bool
contact_log_read(struct contact_log *out, struct blob rrsets)
{
	struct rrset rrset;
	struct blob rdata;

	*out = (struct contact_log){ .n = 0 };
	if (!rrset_find(rrsets, TYPE_ORDER_RECORD, &rrset))
		return true;
	/* The records are sorted and begin with since_ms, so the oldest contact comes first. */
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		struct reader r = reader_make(rdata.data, rdata.len);
		const uint64_t time_ms = read_u64(&r);
		if (rdata.len == sizeof out->timer_ms)
			out->timer_ms = time_ms;
		else if (rdata.len <= TIMES_LEN || out->n == CONTACT_LOG_MAX)
			return false;
		else
			out->at[out->n++] = (struct logged_contact){ time_ms, read_u64(&r),
				{ rdata.data + TIMES_LEN, rdata.len - TIMES_LEN } };
	}
	return true;
}

struct blob
contact_encode(struct arena *arena, const struct logged_contact *contact)
{
	const size_t len = TIMES_LEN + contact->address.len;
	uint8_t *out = arena_alloc(arena, len);

	put_u64(out, contact->since_ms);
	put_u64(out + 8, contact->until_ms);
	memcpy(out + TIMES_LEN, contact->address.data, contact->address.len);
	return (struct blob){ out, len };
}

uint64_t
contact_expiry_ms(const struct logged_contact *contact)
{
	if (contact->until_ms == 0)
		return UINT64_MAX;
	return contact->until_ms + (uint64_t)CONTACT_DAYS * DAY_MS;
}

bool
contact_is_warned_at(const struct logged_contact *contact, uint64_t time_ms)
{
	return contact->since_ms <= time_ms && time_ms < contact_expiry_ms(contact);
}
