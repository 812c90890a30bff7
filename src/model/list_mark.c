/* The names of lists and of their marks. */
#include "model/list_mark.h"

#include <string.h>

const struct blob list_mark_subtree = { (const uint8_t *)"\11_registry\5_list",
	16 };

bool
list_name_is_valid(const char *name)
{
	for (const char *c = name; *c != '\0'; c++) {
		if ((*c < 'a' || *c > 'z') && (*c < '0' || *c > '9') &&
		    *c != '-' && *c != '_')
			return false;
	}
	return name[0] != '\0' && strlen(name) <= LIST_NAME_MAX;
}
