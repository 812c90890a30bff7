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
	/* The cell of a text file is an error value, such as #N/A. The note's text repeats it. */
	NOTE_ERROR = 'e',
	/* The workbook's cell cannot be read. The note's text says why. */
	NOTE_REFUSED = 'r',
	/* The cell repeats the value of a merged cell above. The note's text is the range. */
	NOTE_REPEATED = 'm',
	/* A merged cell further left covers this empty cell. The note's text is the range. */
	NOTE_COVERED = 'c',
	/* The cell's format separates its digits. The note's text is the bare number. */
	NOTE_SEPARATED = 's',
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
