/*
 * What completion offers for the placeholders of usage lines. The words come
 * from the tables that the registrar itself uses.
 */
#include "doc/gen/gen.h"

#include "model/attribute.h"
#include "model/port_order.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

static void
print_number_values(const char *suffix)
{
	for (enum attribute_id id = 0; id < ATTRIBUTE_LABEL; id++) {
		if (attribute_has(id, CLIENT_VALUE))
			printf(" %s%s", attribute_name(id), suffix);
	}
#define ATTRIBUTE(...)
#define RECORD_VALUE(name, ...) printf(" %s%s", name, suffix);
#include "model/attribute.def"
#undef RECORD_VALUE
#undef ATTRIBUTE
}

static void
print_carrier_values(void)
{
	struct attribute_member member = { 0 };

	while (attribute_next_member(&member, AT_OCN))
		printf(" %s=", member.name);
	fputs(" website= certificate=", stdout); /* records, not attributes */
}

static void
print_reject_reasons(void)
{
#define REJECT_REASON(name) printf(" %s", name);
#include "model/reject_reason.def"
#undef REJECT_REASON
}

static void
print_event_types(void)
{
#define EVENT(id, name, ...) printf(" %s", name);
#include "model/event.def"
#undef EVENT
}

static void
print_explained_ids(void)
{
#define EVENT(code, id, ...) printf(" %s", id);
#define ERROR_CODE EVENT
#define WARNING_CODE EVENT
#include "base/sys/log.def"
#include "model/error_code.def"
#include "model/warning_code.def"
#undef WARNING_CODE
#undef ERROR_CODE
#undef EVENT
#define CHECK(name, help) printf(" %s", #name);
#define CLIENT_CHECK CHECK
#include "api/operations/checks.def"
#undef CLIENT_CHECK
#undef CHECK
}

/* Print the choices of "csv|zone", or the "contact=" of "contact=ADDRESS". */
static void
print_literals(const char *word)
{
	putchar(' ');
	for (; *word != '\0' && !isupper((unsigned char)*word); word++)
		putchar(*word == '|' ? ' ' : *word);
}

void
vocabulary_print(const char *verb, const char *word)
{
	if (strcmp(word, "NAME=VALUE") == 0 && strstr(verb, "carrier ") == verb) {
		print_carrier_values();
	} else if (strcmp(word, "NAME=VALUE") == 0) {
		print_number_values("=");
	} else if (strcmp(word, "NAME") == 0 && strcmp(verb, "unset") == 0) {
		print_number_values("");
		fputs(" pin", stdout);
	} else if (strcmp(word, "ID") == 0 && strcmp(verb, "explain") == 0) {
		print_explained_ids();
	} else if (strcmp(word, "REASON") == 0) {
		print_reject_reasons();
	} else if (strcmp(word, "TYPE") == 0) {
		print_event_types();
	} else if (strcmp(word, "STATUS") == 0) {
		for (size_t i = 0; i < ORDER_STATES; i++)
			printf(" %s", order_state_names[i]);
	} else if (islower((unsigned char)word[0]) || isdigit((unsigned char)word[0])) {
		print_literals(word);
	}
}
