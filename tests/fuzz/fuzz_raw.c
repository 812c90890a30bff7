/*
 * Raw records, as e164ctl uploads them for a zone file.
 */
#include "fuzz/fuzz.h"
#include "fuzz/import_input.h"

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	import_input_run(IMPORT_RAW, data, len);
	return 0;
}
