/*
 * An import file of any form as the input of a fuzz entry.
 */
#ifndef FUZZ_IMPORT_INPUT_H
#define FUZZ_IMPORT_INPUT_H

#include <stddef.h>
#include <stdint.h>

enum import_format { IMPORT_CSV, IMPORT_RAW, IMPORT_ZONE };

/*
 * Read the bytes as a file of this format. Every accepted row has valid names
 * and rdata, every error has a reason and a position, and the reader
 * terminates.
 */
void import_input_run(enum import_format format, const uint8_t *data, size_t len);

#endif
