/*
 * PINs are read from files or from standard input. They are never taken from the command line,
 * because other users of the machine can read that.
 */
#ifndef E164CTL_INPUT_PIN_FILE_H
#define E164CTL_INPUT_PIN_FILE_H

#include "base/reason.h"
#include "base/status.h"
#include "model/pin.h"

enum { PIN_TEXT = 2 * PIN_MAX }; /* bytes, with room for blanks, a newline and NUL */

/*
 * Read a PIN from the first line of a file.
 * @param path the file, or "-" for standard input. At a terminal, the PIN is not echoed.
 * @return OK; ERR_IO with reason.
 */
enum status pin_file_read(char out[PIN_TEXT], const char *path, struct reason *reason);

#endif
