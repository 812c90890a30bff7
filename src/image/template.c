/*
 * Splitting records into templates and values, and putting them together again,
 * byte for byte. The engine thread splits; any thread may write.
 */
#include "image/template.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "record/rrset.h"
#include "record/scope.h"

#include <string.h>

_Static_assert(RRSET_RECORDS_MAX <= UINT8_MAX, "template_rrset.inherited");

enum {
	STEP_END = 0,
	STEP_BYTES = 1,
	STEP_LONG = 2,
	STEP_DIGITS = 3,
	STEP_STRING = 4,
	STEP_VALUE = 5,
	DIGITS_MIN = 7,     /* fewer digits in common may be chance */
	NUMBER_MIN = 4,     /* do not look for shorter numbers */
	ATTRIBUTE_MAX = 32, /* bytes before '=' */
	VALUE_NARROW = 128, /* in a value's first byte: six bits for each
			     * character */
	VALUE_LONG = 255,   /* in a value's first byte: two bytes of length
			     * follow */
	NARROW_BITS = 6,    /* for each character in this range: */
	NARROW_FIRST = ' ',
	NARROW_LAST = '_',
};

_Static_assert(NARROW_LAST - NARROW_FIRST + 1 == 1 << NARROW_BITS, "range");

/* Attributes whose values many numbers share: part of the template. */
static const char *const SHARED_ATTRIBUTES[] = { "ocn", "lrn", "status", "pool",
	"location" };

/* How the rdata of ocn=1510 begins. */
static const char OCN_RECORD[] = "\10ocn=";

/* Types without text: hardly two numbers have the same rdata. */
static const uint16_t OPAQUE_TYPES[] = { TYPE_A, TYPE_AAAA, TYPE_LOC, TYPE_CERT,
	TYPE_DS, TYPE_SSHFP, TYPE_DNSKEY, TYPE_TLSA, TYPE_OPENPGPKEY };

struct splitter {
	struct writer body;
	struct writer values;
	uint32_t n_values;
	struct template_digits digits;
	unsigned n_digits; /* 0: use no values */
	struct template_rrset entry;
	struct blob ocn;
};

void
template_digits_set(struct template_digits *digits, struct tn tn)
{
	uint64_t rest = tn.packed << 4;

	memset(digits, 0, sizeof *digits);
	for (unsigned i = 0; i < tn_count(tn); i++) {
		digits->text[i] = (uint8_t)('0' + (rest >> 60));
		rest <<= 4;
	}
}

static bool
is_opaque(uint16_t type)
{
	for (size_t i = 0; i < sizeof OPAQUE_TYPES / sizeof *OPAQUE_TYPES; i++)
		if (OPAQUE_TYPES[i] == type)
			return true;
	return false;
}

static bool
is_shared(const uint8_t *name, size_t len)
{
	size_t n = sizeof SHARED_ATTRIBUTES / sizeof *SHARED_ATTRIBUTES;

	for (size_t i = 0; i < n; i++)
		if (strlen(SHARED_ATTRIBUTES[i]) == len &&
		    memcmp(SHARED_ATTRIBUTES[i], name, len) == 0)
			return true;
	return false;
}

static void
put_bytes(struct splitter *s, const uint8_t *data, size_t len)
{
	require(len <= UINT16_MAX); /* STEP_LONG has two bytes for it */
	if (len == 0)
		return;
	if (len < 256) {
		write_u8(&s->body, STEP_BYTES);
		write_u8(&s->body, (uint8_t)len);
	} else {
		uint16_t native = (uint16_t)len;
		write_u8(&s->body, STEP_LONG);
		write_bytes(&s->body, &native, sizeof native);
	}
	write_bytes(&s->body, data, len);
	s->entry.fixed += (uint32_t)len;
}

static bool
is_narrow(const uint8_t *data, size_t len)
{
	if (len >= VALUE_LONG - VALUE_NARROW)
		return false;
	for (size_t i = 0; i < len; i++)
		if (data[i] < NARROW_FIRST || data[i] > NARROW_LAST)
			return false;
	return true;
}

static void
put_narrow(struct writer *w, const uint8_t *data, size_t len)
{
	uint32_t bits = 0;
	unsigned n = 0; /* bits that are not written yet */

	require(VALUE_NARROW + len < VALUE_LONG);
	for (size_t i = 0; i < len; i++) {
		bits = bits << NARROW_BITS | (uint32_t)(data[i] - NARROW_FIRST);
		n += NARROW_BITS;
		if (n >= 8) {
			n -= 8;
			write_u8(w, (uint8_t)(bits >> n));
		}
	}
	if (n > 0)
		write_u8(w, (uint8_t)(bits << (8 - n)));
}

static void
put_value(struct splitter *s, const uint8_t *data, size_t len)
{
	require(s->n_digits > 0); /* only numbers have values */
	require(len <= UINT16_MAX);
	if (is_narrow(data, len)) {
		write_u8(&s->values, (uint8_t)(VALUE_NARROW + len));
		put_narrow(&s->values, data, len);
	} else if (len < VALUE_NARROW) {
		write_u8(&s->values, (uint8_t)len);
		write_bytes(&s->values, data, len);
	} else {
		uint16_t native = (uint16_t)len;
		write_u8(&s->values, VALUE_LONG);
		write_bytes(&s->values, &native, sizeof native);
		write_bytes(&s->values, data, len);
	}
	s->n_values++;
	s->entry.values++;
}

/* How many digits before `end` are also the last ones of the number. */
static size_t
common_digits(const struct splitter *s, const uint8_t *data, size_t end)
{
	size_t n = 0;

	while (n < s->n_digits && n < end &&
	    data[end - 1 - n] == s->digits.text[s->n_digits - 1 - n])
		n++;
	return n;
}

static bool
is_digit(uint8_t c)
{
	return c >= '0' && c <= '9';
}

/* Add rdata in which the number may occur. */
static void
put_text(struct splitter *s, struct blob rdata)
{
	size_t done = 0;
	size_t min = s->n_digits < DIGITS_MIN ? s->n_digits : DIGITS_MIN;

	for (size_t i = 0; s->n_digits >= NUMBER_MIN && i < rdata.len; i++) {
		if (!is_digit(rdata.data[i]) ||
		    (i + 1 < rdata.len && is_digit(rdata.data[i + 1])))
			continue; /* a run of digits does not end here */
		size_t n = common_digits(s, rdata.data + done, i + 1 - done);
		if (n < min)
			continue;
		put_bytes(s, rdata.data + done, i + 1 - n - done);
		write_u8(&s->body, STEP_DIGITS);
		write_u8(&s->body, (uint8_t)(s->n_digits - n));
		write_u8(&s->body, (uint8_t)n);
		s->entry.fixed += (uint32_t)n;
		s->entry.digits = 1;
		done = i + 1;
	}
	put_bytes(s, rdata.data + done, rdata.len - done);
}

/* Bytes of `attribute=` in a TXT record whose value is not shared; else 0. */
static size_t
attribute_len(struct blob rdata)
{
	if (rdata.len < 3 || rdata.data[0] != rdata.len - 1)
		return 0;
	size_t room = rdata.len - 1 < ATTRIBUTE_MAX + 1 ? rdata.len - 1 :
							  ATTRIBUTE_MAX + 1;
	const uint8_t *name = rdata.data + 1;
	const uint8_t *equals = memchr(name, '=', room);
	if (equals == NULL || is_shared(name, (size_t)(equals - name)))
		return 0;
	return (size_t)(equals - name) + 1;
}

/* Whether a TXT record says who holds the number. */
static bool
is_ocn(struct blob rdata)
{
	size_t len = sizeof OCN_RECORD - 1;

	return rdata.len == len + OCN_LEN &&
	    memcmp(rdata.data, OCN_RECORD, len) == 0;
}

static void
put_rdata(struct splitter *s, uint16_t type, struct blob rdata)
{
	size_t attribute = type == TYPE_TXT ? attribute_len(rdata) : 0;

	if (type == TYPE_TXT && is_ocn(rdata))
		s->ocn = (struct blob){ rdata.data + sizeof OCN_RECORD - 1,
			OCN_LEN };
	s->entry.fixed += TEMPLATE_RECORD_HEAD;
	if (s->n_digits == 0) {
		put_bytes(s, rdata.data, rdata.len);
	} else if (attribute != 0) {
		ensure(attribute <= UINT8_MAX && attribute < rdata.len);
		write_u8(&s->body, STEP_STRING);
		write_u8(&s->body, (uint8_t)attribute);
		write_bytes(&s->body, rdata.data + 1, attribute);
		s->entry.fixed += (uint32_t)attribute + 1;
		put_value(s, rdata.data + 1 + attribute,
		    rdata.len - 1 - attribute);
	} else if (is_opaque(type)) {
		write_u8(&s->body, STEP_VALUE);
		put_value(s, rdata.data, rdata.len);
	} else {
		put_text(s, rdata);
	}
	write_u8(&s->body, STEP_END);
}

/* Count types and records. */
static enum status
count(struct blob own, struct blob inherited, struct template *head)
{
	struct blob rest[] = { own, inherited };
	struct rrset rrset;
	struct rrset other;

	for (size_t i = 0; i < 2; i++) {
		while (rrset_next(&rest[i], &rrset)) {
			if (rrset.count > RRSET_RECORDS_MAX ||
			    head->n_rrsets == 2 * NODE_TYPES_MAX)
				return ERR_MALFORMED;
			if (i == 0 || !rrset_find(own, rrset.type, &other))
				head->n_rrsets++;
			head->n_records = (uint16_t)(head->n_records +
			    rrset.count);
			if (rrset.type == TYPE_NS || rrset.type == TYPE_DNAME)
				head->flags |= TEMPLATE_HAS_CUT;
			if (i == 1)
				head->flags |= TEMPLATE_INHERITS;
		}
		if (rest[i].len > 0)
			return ERR_MALFORMED;
	}
	return OK;
}

/* Add the records of an RRset to the current entry. */
static enum status
put_records(struct splitter *s, const struct rrset *rrset)
{
	struct blob rdatas = rrset->rdatas;
	struct blob rdata;
	unsigned n = 0;

	for (; rrset_next_rdata(&rdatas, &rdata); n++)
		put_rdata(s, rrset->type, rdata);
	s->entry.count = (uint16_t)(s->entry.count + n);
	return rdatas.len == 0 && n == rrset->count ? OK : ERR_MALFORMED;
}

/* Write the entry of a type. @param own, inherited either may have no records.
 */
static enum status
put_type(struct splitter *s, const struct rrset *own,
    const struct rrset *inherited, size_t entry_at)
{
	unsigned n_digits = s->n_digits;
	enum status status = OK;

	require(own->count > 0 || inherited->count > 0);
	require(own->count == 0 || inherited->count == 0 ||
	    own->type == inherited->type);
	s->entry = (struct template_rrset){
		.type = own->count > 0 ? own->type : inherited->type,
		.ttl = own->count > 0 ? own->ttl : inherited->ttl,
		.own_ttl = own->ttl,
		.inherited_ttl = inherited->ttl,
		.inherited = (uint8_t)inherited->count,
		.program = (uint32_t)(writer_len(&s->body) - entry_at),
		.before = s->n_values,
	};
	if (inherited->count > 0 && inherited->ttl < s->entry.ttl)
		s->entry.ttl = inherited->ttl;
	if (own->count > 0)
		status = put_records(s, own);
	s->n_digits = 0; /* no values: other names inherit the same */
	if (status == OK && inherited->count > 0)
		status = put_records(s, inherited);
	s->n_digits = n_digits;
	ensure(entry_at + sizeof s->entry <= writer_len(&s->body));
	memcpy(s->body.start + entry_at, &s->entry, sizeof s->entry);
	return status;
}

/* Take the next RRset. At the end, return an empty one that sorts last. */
static struct rrset
take_rrset(struct blob *rest)
{
	struct rrset rrset;

	if (!rrset_next(rest, &rrset))
		return (struct rrset){ .type = UINT16_MAX };
	return rrset;
}

/* Write the entries of all types, each with its own and inherited records.
 * @param n out: how many there are. */
static enum status
put_types(struct splitter *s, struct blob own, struct blob inherited,
    size_t entry_at, uint16_t *n)
{
	struct rrset first = take_rrset(&own);
	struct rrset second = take_rrset(&inherited);

	for (*n = 0; first.count + second.count > 0; ++*n) {
		const struct rrset none = { 0 };
		bool has_own = first.count > 0 &&
		    (second.count == 0 || first.type <= second.type);
		bool has_inherited = second.count > 0 &&
		    (first.count == 0 || second.type <= first.type);
		enum status status = put_type(s, has_own ? &first : &none,
		    has_inherited ? &second : &none, entry_at);
		if (status != OK)
			return status;
		entry_at += sizeof(struct template_rrset);
		if (has_own)
			first = take_rrset(&own);
		if (has_inherited)
			second = take_rrset(&inherited);
	}
	return OK;
}

enum status
template_split(struct arena *arena, struct template_parts *out,
    struct blob rrsets, struct tn tn)
{
	struct blob inherited = rrsets_inherited(rrsets);
	struct blob own = { rrsets.data, rrsets.len - inherited.len };
	struct template head = { 0 };
	enum status status = count(own, inherited, &head);

	if (status != OK)
		return status;
	/* The 8 bytes of an RRset's head become an entry of 32. Records grow
	 * by less than that factor. */
	size_t cap = 4 * rrsets.len + 64;
	struct splitter s = { .n_digits = tn_count(tn) };
	s.body = writer_make(arena_alloc(arena, cap), cap);
	s.values = writer_make(arena_alloc(arena, cap), cap);
	template_digits_set(&s.digits, tn);
	write_bytes(&s.body, &head.n_rrsets, sizeof head.n_rrsets);
	write_bytes(&s.body, &head.n_records, sizeof head.n_records);
	write_bytes(&s.body, &head.flags, sizeof head.flags);
	size_t entry_at = writer_len(&s.body);
	writer_take(&s.body, head.n_rrsets * sizeof(struct template_rrset));
	uint16_t n = 0;
	status = put_types(&s, own, inherited, entry_at, &n);
	if (status != OK)
		return status;
	ensure(n == head.n_rrsets && !s.body.bad && !s.values.bad);
	out->body = (struct blob){ s.body.start, writer_len(&s.body) };
	out->values = (struct blob){ s.values.start, writer_len(&s.values) };
	out->n_values = s.n_values;
	out->ocn = s.ocn;
	return OK;
}

/* A value in the data of a name. */
struct value {
	const uint8_t *bytes;
	size_t kept; /* bytes here */
	size_t len;  /* bytes in an answer */
	bool is_narrow;
};

static inline struct value
value_at(const uint8_t *p)
{
	uint16_t len = p[0];

	if (len < VALUE_NARROW)
		return (struct value){ p + 1, len, len, false };
	if (len < VALUE_LONG) {
		len -= VALUE_NARROW;
		return (struct value){ p + 1, (len * NARROW_BITS + 7u) / 8, len,
			true };
	}
	memcpy(&len, p + 1, sizeof len);
	return (struct value){ p + 3, len, len, false };
}

const uint8_t *
template_skip_values(const uint8_t *values, size_t n)
{
	for (; n > 0; n--) {
		const struct value value = value_at(values);
		values = value.bytes + value.kept;
	}
	return values;
}

size_t
template_values_len(const uint8_t *values, size_t n)
{
	size_t sum = 0;

	for (; n > 0; n--) {
		const struct value value = value_at(values);
		sum += value.len;
		values = value.bytes + value.kept;
	}
	return sum;
}

/* Copy a short piece. memcpy would be a call. */
static inline uint8_t *
copy(uint8_t *out, const uint8_t *data, size_t len)
{
	if (len > 64) {
		memcpy(out, data, len);
	} else if (len >= 16) {
		for (size_t i = 0; i + 16 <= len; i += 16)
			memcpy(out + i, data + i, 16);
		memcpy(out + len - 16, data + len - 16, 16);
	} else if (len >= 8) {
		memcpy(out, data, 8);
		memcpy(out + len - 8, data + len - 8, 8);
	} else if (len >= 4) {
		memcpy(out, data, 4);
		memcpy(out + len - 4, data + len - 4, 4);
	} else {
		for (size_t i = 0; i < len; i++)
			out[i] = data[i];
	}
	return out + len;
}

static uint8_t *
widen(uint8_t *out, const uint8_t *bytes, size_t len)
{
	uint32_t bits = 0;
	unsigned n = 0; /* bits that are not used yet */

	for (size_t i = 0; i < len; i++) {
		if (n < NARROW_BITS) {
			bits = bits << 8 | *bytes++;
			n += 8;
		}
		n -= NARROW_BITS;
		*out++ = (uint8_t)(NARROW_FIRST +
		    (bits >> n & ((1u << NARROW_BITS) - 1)));
	}
	return out;
}

static inline uint8_t *
copy_value(uint8_t *out, const uint8_t **values)
{
	const struct value value = value_at(*values);

	*values = value.bytes + value.kept;
	return value.is_narrow ? widen(out, value.bytes, value.len) :
				 copy(out, value.bytes, value.len);
}

uint8_t *
template_write(const uint8_t **step, const uint8_t **values,
    const struct template_digits *digits, uint8_t *out)
{
	const uint8_t *p = *step;

	for (;;) {
		uint8_t kind = *p++;
		if (kind == STEP_BYTES) {
			out = copy(out, p + 1, p[0]);
			p += 1 + p[0];
		} else if (kind == STEP_DIGITS) {
			out = copy(out, digits->text + p[0], p[1]);
			p += 2;
		} else if (kind == STEP_STRING) {
			uint8_t *start = out;
			out = copy(out + 1, p + 1, p[0]);
			out = copy_value(out, values);
			start[0] = (uint8_t)(out - start - 1);
			p += 1 + p[0];
		} else if (kind == STEP_VALUE) {
			out = copy_value(out, values);
		} else if (kind == STEP_LONG) {
			uint16_t n = 0;
			memcpy(&n, p, sizeof n);
			out = copy(out, p + sizeof n, n);
			p += sizeof n + n;
		} else {
			break;
		}
	}
	*step = p;
	return out;
}
