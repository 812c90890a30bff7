/*
 * A story of fuzz_stories: well-formed but odd requests, one after the other, on the fixture of
 * the rules' tests. A story keeps to a few nested numbers, so that its requests meet.
 *
 *	story_words.c      makes random names and values
 *	story_requests.c   makes the requests of carriers, subscribers and the authority
 *	story_registrar.c  makes those of a registrar: timers, restores, membership, DNSSEC
 *	fuzz_stories.c     sends them, and checks the result
 *
 * All text lives in the fixture's arena, until the next request has been sent. Make at most one
 * random choice among the arguments of a call, or the story depends on the compiler.
 */
#ifndef FUZZ_STORY_H
#define FUZZ_STORY_H

#include "rules/numbering/number_state.h"
#include "unit/random.h"
#include "unit/rules/fixture.h"

enum { STORY_NUMBERS_MAX = 16 };

/* What DNS said about a number after the last change. */
struct story_answer {
	uint64_t hash; /* of its records, public and private */
	char holder[OCN_TEXT];
	bool has_records;
};

struct story {
	struct fixture *fixture;
	struct random random;
	char numbers[STORY_NUMBERS_MAX][TN_DIGITS_MAX + 1]; /* digits */
	unsigned n_numbers;
	unsigned length; /* the usual one of a number */
	unsigned oddity; /* one choice in so many is odd */
	/* One request in so many is the authority's. With 0 it only sets the registry up, so no
	 * carrier has an excuse for changing a rival's number. */
	unsigned authority_share;
	bool may_port; /* this request activates an order */
	struct story_answer answers[STORY_NUMBERS_MAX];
};

/* --- story_words.c */

/* A random number below n; true once in n times; true once in story->oddity times. */
unsigned story_below(struct story *story, unsigned n);
bool story_one_in(struct story *story, unsigned n);
bool story_is_odd(struct story *story);

/* Format a text. */
const char *story_text(struct story *story, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* One of the words in a list, which has | between them. */
const char *story_pick(struct story *story, const char *list);

/* The name of the first n digits of a number. */
const char *story_reverse(struct story *story, const char *digits, size_t n);

/* Random names: of a number; of a prefix; of a number or block; of anything else. */
const char *story_number(struct story *story);
const char *story_prefix(struct story *story);
const char *story_subject(struct story *story);
const char *story_odd_name(struct story *story);

/* Random values: an OCN; digits=; a time from now on; a record for story_rdata. */
const char *story_ocn(struct story *story);
const char *story_digits(struct story *story);
const char *story_time(struct story *story);
const char *story_value(struct story *story);

/* Encode a record: "NAPTR PREFERENCE SERVICE REGEXP", "CERT TEXT", the name of one of a few other
 * types, or else the text of a TXT record. */
struct blob story_rdata(struct story *story, uint16_t *type, const char *text);

/* The state of a number or block. */
struct number_state story_state(struct story *story, const char *name);

/* --- story_requests.c */

/* Choose the numbers, and have the authority set up the registry. */
void story_begin(struct story *story);

/* Make up and send one request. */
void story_continue(struct story *story);

/* --- story_registrar.c */

/* Let time pass, and send what the leader's timers would. */
void story_wait(struct story *story);

/* Send a request that only a registrar makes. */
void story_operate(struct story *story);

/* --- fuzz_stories.c */

/* Send the fixture's request, and abort if the result breaks a rule. */
void story_send(struct story *story);

#endif
