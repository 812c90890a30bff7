/*
 * Recognizes letters from a fixed table, so that all registrars accept the same names whichever
 * version of Unicode their libraries have. Thai and the Indic scripts are absent because they need
 * combining marks.
 */
#include "model/letter.h"

#include "base/text.h"

/* The ranges of code points that count as letters. They leave out each script's symbols and marks,
 * and the letters that resemble punctuation. */
static const struct {
	uint32_t first;
	uint32_t last;
} letters[] = {
	/* Latin */
	{ 'A', 'Z' }, { 'a', 'z' }, { 0xc0, 0xd6 }, { 0xd8, 0xf6 }, { 0xf8, 0x148 },
	{ 0x14a, 0x1bf }, { 0x1c4, 0x2af }, { 0x1e00, 0x1e99 }, { 0x1e9e, 0x1eff },
	/* Greek */
	{ 0x386, 0x386 }, { 0x388, 0x38a }, { 0x38c, 0x38c }, { 0x38e, 0x3a1 }, { 0x3a3, 0x3ce },
	/* Cyrillic */
	{ 0x400, 0x481 }, { 0x48a, 0x52f },
	/* Hebrew */
	{ 0x5d0, 0x5ea },
	/* Arabic */
	{ 0x620, 0x64a }, { 0x671, 0x673 }, { 0x679, 0x6d3 }, { 0x6d5, 0x6d5 },
	/* kana, with the dot between the parts of a name */
	{ 0x3041, 0x3096 }, { 0x30a1, 0x30fc },
	/* Han, with its iteration mark */
	{ 0x3005, 0x3005 }, { 0x4e00, 0x9fff },
	/* Hangul */
	{ 0xac00, 0xd7a3 }
};

size_t
letter_length(const uint8_t *text, size_t left)
{
	const size_t len = utf8_length(text, left);

	if (len == 0)
		return 0;
	uint32_t code_point = text[0] & (0xffu >> len);
	for (size_t i = 1; i < len; i++)
		code_point = code_point << 6 | (text[i] & 0x3fu);
	for (size_t i = 0; i < sizeof letters / sizeof letters[0]; i++) {
		if (code_point >= letters[i].first && code_point <= letters[i].last)
			return len;
	}
	return 0;
}
