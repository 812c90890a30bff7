/* Finds the notes on cells, and words the refusals that follow from them (note.h). */
#include "csv/note.h"

#include <string.h>

enum { NOTE_MARK = 0x18 };

bool
note_is_error_value(struct blob text)
{
	/* A CSV file has them in the language of its spreadsheet. e164_workbook.py has this list
	 * too. */
	static const char *const values[] = { "#N/A", "#REF!", "#VALUE!", "#NAME?", "#DIV/0!",
		"#NUM!", "#NULL!", "#SPILL!", "#CALC!", "#ERROR!",
		/* German, French and Dutch */
		"#NV", "#BEZUG!", "#WERT!", "#ZAHL!", "#VALEUR!", "#NOM?", "#NOMBRE!", "#N/B",
		"#VERW!", "#WAARDE!", "#NAAM?",
		/* Italian and Portuguese */
		"#N/D", "#RIF!", "#VALORE!", "#NOME?", "#VALOR!",
		/* Spanish */
		"#¡REF!", "#¡VALOR!", "#¿NOMBRE?", "#¡DIV/0!" };

	if (text.len == 0 || text.data[0] != '#')
		return false;
	for (size_t i = 0; i < sizeof values / sizeof values[0]; i++) {
		if (blob_is(text, values[i]))
			return true;
	}
	return false;
}

struct note
note_split(struct blob *cell)
{
	const uint8_t *mark = memchr(cell->data, NOTE_MARK, cell->len);
	const uint8_t *end = cell->data + cell->len;

	if (mark == nullptr || end - mark < 2)
		return (struct note){ .kind = NOTE_NONE };
	cell->len = (size_t)(mark - cell->data);
	return (struct note){ (enum note_kind)mark[1], { mark + 2, (size_t)(end - mark - 2) } };
}

bool
note_refuses(struct note note, bool names_row, struct reason *why)
{
	const int len = (int)note.text.len;
	const char *text = (const char *)note.text.data;

	if (note.kind == NOTE_ERROR)
		reason_set(why,
		    "the cell has the error %.*s: correct or clear it, or write '%.*s if you mean "
		    "that text",
		    len, text, len, text);
	else if (note.kind == NOTE_REFUSED)
		reason_set(why, "%.*s", len, text);
	else if (note.kind == NOTE_COVERED || (note.kind == NOTE_REPEATED && names_row))
		reason_set(
		    why, "the cells %.*s are merged: unmerge them, and fill in each", len, text);
	else
		return false;
	return true;
}
