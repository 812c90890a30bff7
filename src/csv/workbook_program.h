/*
 * The text of src/workbook/e164_workbook.py, which the build copies into workbook_program.c.
 */
#ifndef CSV_WORKBOOK_PROGRAM_H
#define CSV_WORKBOOK_PROGRAM_H

#include "base/bytes.h"

/* The Python program that converts a workbook to CSV. */
extern const struct blob workbook_program;

#endif
