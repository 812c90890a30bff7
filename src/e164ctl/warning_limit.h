/*
 * Limits the warnings that an import prints to a few of each kind.
 */
#ifndef E164CTL_WARNING_LIMIT_H
#define E164CTL_WARNING_LIMIT_H

#include <stdbool.h>
#include <stdint.h>

enum {
	WARNING_KINDS_MAX = 32,
	WARNINGS_OF_KIND_MAX = 3,
	WARNING_TEXT_MAX = 64, /* bytes of a kind, with its NUL */
};

struct warning_kind {
	char text[WARNING_TEXT_MAX];
	unsigned n;
};

struct warning_limit {
	struct warning_kind kinds[WARNING_KINDS_MAX];
	unsigned n_kinds;
};

/*
 * Whether to print another warning of this kind. It is counted as printed if
 * so.
 *
 * @param limit all zero at first.
 * @param text "name: ...: kind"; the kind is what follows the last ": ".
 */
bool warning_limit_allows(struct warning_limit *limit, const char *text);

#endif
