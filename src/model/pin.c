/*
 * Encodes PIN verifiers and port codes, and detects weak PINs.
 */
#include "model/pin.h"

#include "base/check.h"
#include "base/text.h"
#include "model/attribute.h"
#include "model/rrset.h"

#include <string.h>

enum {
	PIN_LAYOUT = 1,
	CODE_LAYOUT = 2,
};
_Static_assert(PIN_RDATA_LEN == 1 + 4 + 4 + PIN_SALT_LEN + PIN_HASH_LEN + 4, "as drawn");
_Static_assert(CODE_RDATA_LEN == 1 + 8 + 8 + 1 + 4 + OCN_MAX, "as drawn");

static const uint8_t long_mark[4] = { 'l', 'o', 'n', 'g' };

bool
pin_is_valid(struct blob pin)
{
	return pin.len >= PIN_MIN && pin.len <= PIN_MAX && ascii_all_between(pin, '!', '~');
}

/* Whether pin consists of its first n characters over and over, as 1231231 does for n = 3. */
static bool
repeats(struct blob pin, size_t n)
{
	for (size_t i = n; i < pin.len; i++)
		if (pin.data[i] != pin.data[i - n])
			return false;
	return true;
}

/* The length of the longest prefix of text that occurs in known, forwards or
 * backwards. Case is ignored. */
static size_t
shared_len(struct blob text, const char *known)
{
	const size_t len = strlen(known);
	size_t max = 0;

	for (size_t at = 0; at < len; at++) {
		size_t forward = 0;
		size_t backward = 0;
		while (forward < text.len && at + forward < len &&
		    dns_equal(known + at + forward, text.data + forward, 1))
			forward++;
		while (backward < text.len && backward <= at &&
		    dns_equal(known + at - backward, text.data + backward, 1))
			backward++;
		max = forward > max ? forward : max;
		max = backward > max ? backward : max;
	}
	return max;
}

/* Whether pin consists of common fragments and a few other characters. */
static bool
is_common(struct blob pin)
{
	enum { PIECE_MIN = 5, OTHERS_MAX = 4 };
	/* Sequences, keyboard patterns, and words from published lists of leaked passwords. Spaces
	 * separate the entries. PINs contain no spaces, so no match spans two entries. */
	static const char common[] =
	    "01234567890123456789 abcdefghijklmnopqrstuvwxyz 11223344556677889900 123321 123654789 "
	    "142536 147258369 147852369 159357 159753 789456123 102030405060 qwertyuiop qwertzuiop "
	    "azertyuiop asdfghjkl zxcvbnm 1q2w3e4r5t6y7u8i9o0p 1qaz2wsx3edc4rfv zaq12wsx "
	    "qazwsxedcrfv qweasdzxc 123qwe abc123 abcd1234 a1b2c3d4e5 password passw0rd p@ssword "
	    "p@ssw0rd passwort passcode iloveyou letmein welcome changeme administrator default "
	    "secret trustno1 whatever hello sunshine princess football baseball basketball soccer "
	    "liverpool monkey dragon master shadow superman batman spiderman starwars pokemon "
	    "computer internet telephone mobile freedom chocolate butterfly summer winter michael "
	    "jennifer jessica charlie";
	size_t others = 0;

	for (size_t at = 0; at < pin.len;) {
		size_t len = shared_len((struct blob){ pin.data + at, pin.len - at }, common);
		others += len < PIECE_MIN;
		at += len < PIECE_MIN ? 1 : len;
	}
	return others <= OTHERS_MAX && pin.len - others >= PIN_MIN;
}

bool
pin_has_number(struct blob pin, struct tn number)
{
	char digits[TN_DIGITS_MAX + 1];
	uint8_t pin_digits[PIN_MAX];
	size_t len = tn_digits(digits, number);
	size_t n = 0;

	for (size_t i = 0; i < pin.len; i++)
		if (pin.data[i] >= '0' && pin.data[i] <= '9')
			pin_digits[n++] = pin.data[i];
	for (size_t at = 0; at < n; at++) {
		size_t shared = shared_len((struct blob){ pin_digits + at, n - at }, digits);
		if (shared >= PIN_MIN || shared == len)
			return true;
	}
	return false;
}

const char *
pin_weakness(struct blob pin, struct tn number)
{
	require(pin_is_valid(pin) && tn_count(number) > 0);
	if (pin_has_number(pin, number))
		return "this PIN contains part of the number: choose another";
	bool is_easy = is_common(pin);
	for (size_t n = 1; n <= pin.len / 2; n++)
		is_easy = is_easy || repeats(pin, n);
	return is_easy ? "this PIN is easy to guess: choose another" : NULL;
}

bool
code_parse(char ocn[OCN_TEXT], struct blob *text)
{
	struct blob front = { text->data, 0 };

	while (front.len < text->len && text->data[front.len] != ':')
		front.len++;
	const size_t skipped = front.len + 1;
	if (text->len < skipped + CODE_MIN || !ocn_is_valid(front))
		return false;
	const struct blob code = { text->data + skipped, text->len - skipped };
	if (!pin_is_valid(code))
		return false;
	ocn_copy(ocn, front);
	*text = code;
	return true;
}

void
pin_owner(struct owner *out, struct blob number)
{
	*out = owner_join(pin_subtree, number);
}

bool
pin_number(struct blob *number, struct blob owner)
{
	if (!owner_is_at_or_below(owner, pin_subtree))
		return false;
	*number = (struct blob){ owner.data + pin_subtree.len, owner.len - pin_subtree.len };
	return true;
}

void
pin_encode(uint8_t *out, const struct pin_record *pin)
{
	require(pin_id(pin) != 0);
	out[0] = PIN_LAYOUT;
	put_u32(out + 1, pin->memory_kib);
	put_u32(out + 5, pin->passes);
	memcpy(out + 9, pin->salt, PIN_SALT_LEN);
	memcpy(out + 9 + PIN_SALT_LEN, pin->hash, PIN_HASH_LEN);
	put_u32(out + 9 + PIN_SALT_LEN + PIN_HASH_LEN, pin->pepper_version);
}

enum status
pin_decode(struct pin_record *out, struct blob rdata)
{
	struct reader r = reader_make(rdata.data, rdata.len);
	struct pin_record pin = { .memory_kib = 0 };

	unsigned layout = read_u8(&r);
	if (!r.bad && layout != PIN_LAYOUT)
		return layout > PIN_LAYOUT ? ERR_NEWER : ERR_MALFORMED;
	pin.memory_kib = read_u32(&r);
	pin.passes = read_u32(&r);
	read_bytes(&r, pin.salt, PIN_SALT_LEN);
	read_bytes(&r, pin.hash, PIN_HASH_LEN);
	pin.pepper_version = read_u32(&r);
	if (!reader_done(&r) || pin.memory_kib == 0 || pin.passes == 0 || pin_id(&pin) == 0)
		return ERR_MALFORMED;
	*out = pin;
	return OK;
}

enum status
pin_read(struct pin_record *out, struct blob rrsets)
{
	struct blob rdata;

	enum status status = rrset_only(rrsets, TYPE_PIN_RECORD, &rdata);
	return status == OK ? pin_decode(out, rdata) : status;
}

uint64_t
pin_id(const struct pin_record *pin)
{
	return get_u64(pin->salt);
}

void
pin_mark_long(struct pin_record *pin)
{
	memcpy(pin->salt + PIN_SALT_LEN - sizeof long_mark, long_mark, sizeof long_mark);
}

bool
pin_is_long(const struct pin_record *pin)
{
	return memcmp(pin->salt + PIN_SALT_LEN - sizeof long_mark, long_mark, sizeof long_mark) ==
	    0;
}

void
code_encode(uint8_t *out, const struct code_record *code)
{
	out[0] = CODE_LAYOUT;
	put_u64(out + 1, code->until_ms);
	put_u64(out + 9, code->id);
	out[17] = (uint8_t)code->maker;
	put_u32(out + 18, code->pepper_version);
	memcpy(out + 22, code->ocn, OCN_MAX);
}

enum status
code_decode(struct code_record *out, struct blob rdata)
{
	struct reader r = reader_make(rdata.data, rdata.len);
	struct code_record code;

	unsigned layout = read_u8(&r);
	if (!r.bad && layout != CODE_LAYOUT)
		return layout > CODE_LAYOUT ? ERR_NEWER : ERR_MALFORMED;
	code.until_ms = read_u64(&r);
	code.id = read_u64(&r);
	code.maker = read_u8(&r);
	code.pepper_version = read_u32(&r);
	read_bytes(&r, code.ocn, OCN_MAX);
	code.ocn[OCN_MAX] = '\0';
	if (!reader_done(&r) || code.maker > CODE_BY_AUTHORITY)
		return ERR_MALFORMED;
	*out = code;
	return OK;
}

enum status
code_read(struct code_record *out, struct blob rrsets)
{
	struct blob rdata;

	enum status status = rrset_only(rrsets, TYPE_CODE_RECORD, &rdata);
	return status == OK ? code_decode(out, rdata) : status;
}
