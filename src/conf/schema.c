/*
 * Expands conf.def into the option table, and looks up options and suggestions
 * in it.
 */
#include "conf/schema.h"

#include "base/text.h"
#include "conf/conf.h"

#include <string.h>

#define SIZE_LIMIT (UINT64_C(1) << 46)

const struct option option_table[] = {
#define OPTION(path, kind, field, companion, default_text, min, max, when, stability, help)        \
	{ path, KIND_##kind, offsetof(struct conf, field), offsetof(struct conf, companion),       \
		default_text, min, max, AT_##when, help },
#include "conf/conf.def"
#undef OPTION
};

const size_t option_table_len = sizeof option_table / sizeof option_table[0];

#define SIZE_OF(field) sizeof((struct conf *)0)->field

/* The parser writes fields through their offsets, so the compiler cannot check their types.
 * These assertions catch a numeric option whose field has the wrong size. */
#define FITS(kind, field, checked_kind, type)                                                      \
	((kind) != (checked_kind) || SIZE_OF(field) == sizeof(type))
#define OPTION(path, kind, field, ...)                                                             \
	_Static_assert(FITS(KIND_##kind, field, KIND_COUNT, unsigned) &&                           \
		FITS(KIND_##kind, field, KIND_SIZE, uint64_t) &&                                   \
		FITS(KIND_##kind, field, KIND_TIME, uint32_t) &&                                   \
		FITS(KIND_##kind, field, KIND_SWITCH, bool),                                       \
	    path ": the field needs the type that enum option_kind names");
#include "conf/conf.def"
#undef OPTION

/* The limit of a list of addresses is also the bound of its array. */
#define OPTION(path, kind, field, companion, default_text, min, max, ...)                          \
	static_assert((KIND_##kind != KIND_ADDRESSES && KIND_##kind != KIND_SECONDARIES &&         \
			  KIND_##kind != KIND_PRIMARIES && KIND_##kind != KIND_SOURCES) ||         \
		SIZE_OF(field) == (max) * sizeof(struct net_address),                              \
	    path ": the field needs an element for each address");
#include "conf/conf.def"
#undef OPTION

static const struct {
	const char *expected;
	size_t size; /* the size of the field, or 0 for a list of addresses */
} kinds[] = {
	[KIND_NAME] = { "a name of letters, digits, '-' and '_'", SIZE_OF(registrar) },
	[KIND_PATH] = { "a path", CONF_PATH_MAX },
	[KIND_SOCKET] = { "a path", CONF_PATH_MAX },
	[KIND_ENDPOINT] = { "a host and port such as r1.example.net:7300",
	    sizeof(struct endpoint) },
	[KIND_ADDRESSES] = { "a list of addresses such as [127.0.0.1:5300]", 0 },
	[KIND_SECONDARIES] = { "a list of addresses such as [127.0.0.1:5401]", 0 },
	[KIND_PRIMARIES] = { "a list of addresses such as [192.0.2.1:53]", 0 },
	[KIND_SOURCES] = { "a list of addresses such as [192.0.2.1]", 0 },
	[KIND_NETWORKS] = { "a list of networks such as [192.0.2.0/24]",
	    sizeof(struct network_acl) },
	[KIND_COUNT] = { "a number", sizeof(unsigned) },
	[KIND_SIZE] = { "a size such as 48M or 2G", sizeof(uint64_t) },
	[KIND_TIME] = { "a time such as 10s or 500ms", sizeof(uint32_t) },
	[KIND_PERIOD] = { "a time such as 90d or 12h", sizeof(uint64_t) },
	[KIND_TEXT] = { "a text", SIZE_OF(version_bind) },
	[KIND_SWITCH] = { "yes or no", sizeof(bool) },
	[KIND_LOG_FORMAT] = { "auto, text, keyvalue or json", sizeof(enum log_format) },
	[KIND_LOG_LEVEL] = { "error, warning, info or debug", sizeof(enum log_level) },
};

_Static_assert(sizeof kinds / sizeof kinds[0] == KIND_COUNT_OF, "every kind has a description");

const char *
option_expected(enum option_kind kind)
{
	return kinds[kind].expected;
}

bool
option_is_list(enum option_kind kind)
{
	return kinds[kind].size == 0 || kind == KIND_NETWORKS;
}

size_t
option_size(enum option_kind kind)
{
	return kinds[kind].size;
}

const struct option *
option_find(const char *path)
{
	for (size_t i = 0; i < option_table_len; i++) {
		if (strcmp(option_table[i].path, path) == 0)
			return &option_table[i];
	}
	return NULL;
}

size_t
option_section_first(const char *path)
{
	size_t len = strlen(path);
	size_t i = 0;

	while (i < option_table_len &&
	    (strncmp(option_table[i].path, path, len) != 0 ||
		(len > 0 && option_table[i].path[len] != '.')))
		i++;
	return i;
}

bool
option_is_section(const char *path)
{
	return option_section_first(path) < option_table_len;
}

static void
copy_piece(char *out, const char *text, size_t len)
{
	if (len > OPTION_PATH_MAX - 1)
		len = OPTION_PATH_MAX - 1;
	memcpy(out, text, len);
	out[len] = '\0';
}

/* Find an option or section with this name in another section. */
static bool
suggest_elsewhere(char *out, const char *name)
{
	for (size_t i = 0; i < option_table_len; i++) {
		const char *dot = strrchr(option_table[i].path, '.');
		if (dot != NULL && strcmp(dot + 1, name) == 0) {
			copy_piece(out, option_table[i].path, strlen(option_table[i].path));
			return true;
		}
	}
	if (option_find(name) == NULL && !option_is_section(name))
		return false;
	copy_piece(out, name, strlen(name));
	return true;
}

bool
option_suggest(char *out, const char *path)
{
	const char *dot = strrchr(path, '.');
	size_t section_len = dot == NULL ? 0 : (size_t)(dot + 1 - path);
	const char *name = path + section_len;
	size_t name_len = strlen(name);
	unsigned best = 1 + (unsigned)name_len / 3;
	bool found = false;

	if (name_len == 0)
		return false;
	for (size_t i = 0; i < option_table_len; i++) {
		const char *sibling = option_table[i].path + section_len;
		if (strncmp(option_table[i].path, path, section_len) != 0)
			continue;
		size_t len = strcspn(sibling, ".");
		unsigned distance = spelling_distance(name, name_len, sibling, len);
		if (distance < best + !found) {
			best = distance;
			found = true;
			copy_piece(out, sibling, len);
		}
	}
	return suggest_elsewhere(out, name) || found;
}
