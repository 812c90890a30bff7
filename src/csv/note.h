/*
 * Notes on cells that cannot simply be taken as text, such as #N/A or a merged cell. Whether that
 * matters depends on the column: an ignored one refuses nothing. So the reader of tables only notes
 * it, and leaves the decision to the code that knows the columns. Any thread may call these
 * functions.
 */
#ifndef CSV_NOTE_H
#define CSV_NOTE_H

#include "base/bytes.h"
#include "base/reason.h"

/* A worksheet's CSV has these letters (src/workbook/README.md). */
enum note_kind {
	NOTE_NONE = 0,
	NOTE_ERROR = 'e',    /* the cell of a text file is an error value, which the text repeats */
	NOTE_REFUSED = 'r',  /* the text says why the workbook's cell cannot be read */
	NOTE_REPEATED = 'm', /* it has the value of a merged cell above, whose range the text is */
	NOTE_COVERED = 'c',  /* it is empty, and belongs to a merged cell further left; likewise */
	NOTE_SEPARATED = 's', /* the text is the cell's number without its format's separators */
};

struct note {
	enum note_kind kind;
	struct blob text;
};

/* Whether a text is what a spreadsheet shows for a failed formula, such as #N/A or #REF!. */
bool note_is_error_value(struct blob text);

/* Remove the note from a cell of a worksheet's CSV, and return it. It points into the cell. */
struct note note_split(struct blob *cell);

/* Whether the cell has no usable value in any column. */
static inline bool
note_is_fault(struct note note)
{
	return note.kind == NOTE_ERROR || note.kind == NOTE_REFUSED;
}

/*
 * Whether a cell with this note is refused in a column that is in use.
 * @param names_row whether the column has the numbers that the rows are about.
 * @param why is set if the cell is refused.
 */
bool note_refuses(struct note note, bool names_row, struct reason *why);

#endif
