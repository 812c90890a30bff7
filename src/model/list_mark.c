/* The names of lists and of their marks. */
#include "model/list_mark.h"

#include <string.h>

const struct blob list_mark_subtree = { (const uint8_t *)"\11_registry\5_list",
	16 };
