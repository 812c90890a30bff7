/* The vocabulary of a story (story.h). */
#include "fuzz/story.h"

#include "base/text.h"
#include "fuzz/fuzz.h"
#include "model/subject.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define PSEUDO_LABELS "_has|_force|_dryrun|_pin|_code|_port|_undo"

enum { TEXT_MAX = 512 };

unsigned
story_below(struct story *story, unsigned n)
{
	return random_below(&story->random, n);
}

bool
story_one_in(struct story *story, unsigned n)
{
	return story_below(story, n) == 0;
}

bool
story_is_odd(struct story *story)
{
	return story_one_in(story, story->oddity);
}

const char *
story_text(struct story *story, const char *format, ...)
{
	char text[TEXT_MAX];
	va_list args;

	va_start(args, format);
	const int len = vsnprintf(text, sizeof text, format, args);
	va_end(args);
	FUZZ_CHECK(len >= 0 && len < TEXT_MAX);
	return arena_copy(&story->fixture->arena, text, (size_t)len + 1);
}

const char *
story_pick(struct story *story, const char *list)
{
	unsigned n = 1;

	for (const char *at = list; *at != '\0'; at++)
		n += *at == '|';
	for (n = story_below(story, n); n > 0; n--)
		list += strcspn(list, "|") + 1;
	return story_text(story, "%.*s", (int)strcspn(list, "|"), list);
}

/* --- names */

const char *
story_reverse(struct story *story, const char *digits, size_t n)
{
	char *name = arena_alloc(&story->fixture->arena, 2 * n);

	for (size_t i = 0; i < n; i++) {
		name[2 * i] = digits[n - 1 - i];
		name[2 * i + 1] = i + 1 < n ? '.' : '\0';
	}
	return name;
}

/* The first numbers are chosen more often. */
const char *
story_number(struct story *story)
{
	const unsigned among = 1 + story_below(story, story->n_numbers);
	const char *digits = story->numbers[story_below(story, among)];
	unsigned n = (unsigned)strlen(digits);

	if (story_is_odd(story))
		n = 1 + story_below(story, n);
	return story_reverse(story, digits, n);
}

const char *
story_prefix(struct story *story)
{
	const char *digits = story->numbers[story_below(story, story->n_numbers)];
	const size_t cut = story_below(story, 4);

	return story_reverse(story, digits, strlen(digits) > cut ? strlen(digits) - cut : 1);
}

const char *
story_subject(struct story *story)
{
	if (story_one_in(story, 4))
		return story_text(story, "*.%s", story_prefix(story));
	return story_number(story);
}

const char *
story_odd_name(struct story *story)
{
	const char *name = story_subject(story);

	if (story_one_in(story, 3))
		name = story_pick(story,
		    "w|*|ns1|_ocn|A._ocn|_pool|_registry|_country|_key.A._ocn|"
		    "_key._authority._ocn|" PSEUDO_LABELS);
	if (story_one_in(story, 6))
		name = story_text(story, "%s.w", name);
	for (unsigned n = story_below(story, 4); n > 0; n--) {
		const char *labels = story_one_in(story, 2) ?
		    PSEUDO_LABELS :
		    "_route|A._route|OTHER._route|_key|_ocn|_pool|_sip|A|w|*|0|00";
		name = story_text(story, "%s.%s", story_pick(story, labels), name);
	}
	if (story_one_in(story, 10)) {
		const char *label = story_pick(story, "1|xxxxxxxxx");
		while (strlen(name) + strlen(label) < 238)
			name = story_text(story, "%s.%s", label, name);
	}
	return name;
}

/* --- values */

const char *
story_ocn(struct story *story)
{
	if (story_is_odd(story))
		return story_pick(story, "other|a|ZZ|ABCDEFGHIJKLMNOP|ABCDEFGHIJKLMNOPQ|none|a-b");
	return story_pick(story, "A|A|B|B|C|OTHER");
}

const char *
story_digits(struct story *story)
{
	unsigned min = story->length;
	unsigned max = TN_DIGITS_MAX;

	if (story_one_in(story, 2))
		min = 1 + story_below(story, TN_DIGITS_MAX);
	if (story_one_in(story, 2))
		return story_text(story, "digits=%u", min);
	if (story_one_in(story, 2))
		max = min + story_below(story, TN_DIGITS_MAX + 1 - min);
	return story_text(story, "digits=%u-%u", min, max);
}

const char *
story_time(struct story *story)
{
	static const uint64_t minutes[] = { 0, 50, 100, 10000, 20000, 200000 };
	const uint64_t delay_ms = minutes[story_below(story, 6)] * 60000;

	return time_format(
	    arena_alloc(&story->fixture->arena, TIME_TEXT), story->fixture->now_ms + delay_ms);
}

/* Any attribute with any value. */
static const char *
odd_value(struct story *story)
{
	const char *name = story_pick(story,
	    "ocn|OCN|lrn|cnam|inherit|route|status|Status|name|pool|digits|block-digits|aging|"
	    "aging-until|lock|frozen|reserved|list|origin|since|consent-hours|days-off|"
	    "default-route|default-lrn|contact|x-|etag");

	if (story_one_in(story, 6))
		return story_text(story, "%s=%0*d", name, 190 + (int)story_below(story, 50), 1);
	return story_text(story, "%s=%s", name,
	    story_pick(story,
		"|0|16|A|OTHER|yes|none|port|released|RELEASED|reserved|1970-01-01|2027-03-01|"
		"9999-12-31|xxxxxxxxxx|+1|\xff|15-1"));
}

const char *
story_value(struct story *story)
{
	if (story_is_odd(story))
		return odd_value(story);
	if (story_one_in(story, 2))
		return story_pick(story,
		    "cnam=X|cnam=Y|lrn=+12015550000|lrn=+12015550000|lrn=D123|route=none|"
		    "inherit=table|inherit=defaults|lock=port|x-a=1|line_type=voip|"
		    "status=assigned");
	if (story_one_in(story, 5))
		return story_pick(
		    story, "URI|ODD|CERT A|CERT B|CERT expired|CERT junk|CERT https://a.b");
	return story_pick(story,
	    "NAPTR 10 E2U+sip !^.*$!sip:a@a.example!|"
	    "NAPTR 10 E2U+sip !^(.*)$!sip:\\1@b.example!|"
	    "NAPTR 10 E2U+sip !^.*(....)$!sip:\\1@b.example!|"
	    "NAPTR 20 E2U+sip !^.*$!sip:c@c.example!|"
	    "NAPTR 5 E2U+sip !^.*$!sip:d@d.example!|"
	    "NAPTR 15 E2U+sip !^.*$!sip:e@e.example!|"
	    "NAPTR 5 E2U+h323 !^.*$!h323:a@a.example!|"
	    "NAPTR 100 E2U+pstn:tel !^(.*)$!tel:\\1;npdi;rn=+12015550000!|"
	    "NAPTR 10 E2U+sms:tel !^(.*)$!tel:\\1!");
}

static struct blob
cert_rdata(struct story *story, const char *text)
{
	uint8_t *rdata = arena_alloc(&story->fixture->arena, CERT_HEAD_LEN + strlen(text));

	put_u16(rdata, strchr(text, ':') != NULL ? CERT_IPKIX : CERT_PKIX);
	memcpy(rdata + CERT_HEAD_LEN, text, strlen(text));
	return (struct blob){ rdata, CERT_HEAD_LEN + strlen(text) };
}

/* Small bytes are often valid lengths, keys and algorithms. */
static struct blob
odd_rdata(struct story *story, uint16_t *type)
{
	static const uint16_t types[] = { TYPE_LOC, TYPE_CERT, TYPE_DS, TYPE_SSHFP, TYPE_DNSKEY,
		TYPE_SVCB, TYPE_SVCB, TYPE_HTTPS, TYPE_MX, 65280 };
	uint8_t *rdata = arena_alloc(&story->fixture->arena, 32);
	size_t len = 16;

	*type = types[story_below(story, sizeof types / sizeof types[0])];
	for (size_t i = 1; i < 32; i++)
		rdata[i] = (uint8_t)story_below(story, 3);
	if (*type == TYPE_SVCB) { /* the root as its target, and one parameter */
		len = 7 + story_below(story, 5);
		rdata[2] = 0;
		put_u16(rdata + 3, (uint16_t)story_below(story, 8));
		put_u16(rdata + 5, (uint16_t)(len - 7));
	}
	return (struct blob){ rdata, len };
}

struct blob
story_rdata(struct story *story, uint16_t *type, const char *text)
{
	struct fixture *fixture = story->fixture;
	const struct {
		const char *name;
		uint16_t type;
		const char *rdata; /* NULL: a host name */
	} others[] = {
		{ "NS", TYPE_NS, NULL },
		{ "CNAME", TYPE_CNAME, NULL },
		{ "A", TYPE_A, "\1\2\3\4" },
		{ "URI", TYPE_URI, "\1\1\1\1https://a.example/" },
		{ "DS", TYPE_DS, "\1\1\15\2abcdefghijklmnopqrstuvwxyz012345" },
	};
	char service[64];
	unsigned preference;
	int at;

	for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
		if (strcmp(text, others[i].name) != 0)
			continue;
		*type = others[i].type;
		return others[i].rdata != NULL ? blob_of_text(others[i].rdata) :
						 fixture_name(fixture, "ns1");
	}
	if (strcmp(text, "ODD") == 0)
		return odd_rdata(story, type);
	if (strcmp(text, "SOA") == 0) {
		*type = TYPE_SOA;
		return fixture_soa(fixture, "update", story_below(story, 1000));
	}
	if (sscanf(text, "NAPTR %u %63s %n", &preference, service, &at) == 2) {
		*type = TYPE_NAPTR;
		return fixture_naptr(fixture, preference, service, text + at);
	}
	if (strncmp(text, "CERT ", 5) == 0) {
		*type = TYPE_CERT;
		return cert_rdata(story, text + 5);
	}
	*type = TYPE_TXT;
	return fixture_txt(fixture, text);
}

struct number_state
story_state(struct story *story, const char *name)
{
	struct fixture *fixture = story->fixture;
	struct number_reader *reader = number_reader_make(&fixture->arena, &fixture->fake.view);
	struct number_state state;

	FUZZ_CHECK(
	    number_state_find(&state, reader, subject_of(fixture_owner(fixture, name))) == OK);
	return state;
}
