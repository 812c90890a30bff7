/*
 * The events of numbers and keys (model/event.def) as mdoc.
 */
#include "doc/gen/gen.h"

#include <stdio.h>

enum { SHOW_NOBODY = 0, SHOW_FROM = 1, SHOW_TO = 2 };

static void
print_row(const char *name, const char *detail, int shown, const char *help)
{
	printf(".It Cm %s%s%s%s%s\n", name, shown & SHOW_FROM ? " Ar from" : "",
	    shown & SHOW_TO ? " Ar to" : "", detail != NULL ? " Ar " : "",
	    detail != NULL ? detail : "");
	mdoc_text(help);
}

void
print_number_events(void)
{
	puts(".Bl -tag -width Ds");
#define EVENT(id, name, detail, shown, help) print_row(name, detail, shown, help);
#include "model/event.def"
#undef EVENT
	puts(".El");
}
