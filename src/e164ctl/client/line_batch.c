/* Chooses the lines of --list that share a call, and divides its answer (line_batch.h). */
#include "e164ctl/client/line_batch.h"

#include "base/check.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Read "+DIGITS", "+DIGITS*" or "+DIGITS..+DIGITS". @return false for any other text. */
static bool
read_line(struct batch_line *out, const char *text)
{
	static const char digits[] = "0123456789";
	const size_t n_digits = text[0] == '+' ? strspn(text + 1, digits) : 0;
	const char *last = text + 1;

	if (n_digits == 0 || n_digits > TN_DIGITS_MAX)
		return false;
	const char *rest = last + n_digits;
	if (strncmp(rest, "..+", 3) == 0 && strspn(rest + 3, digits) == n_digits) {
		last = rest + 3;
		rest = last + n_digits;
	} else if (*rest == '*') {
		rest++;
	}
	struct span span = { strtoull(text + 1, NULL, 10), strtoull(last, NULL, 10) };
	if (*rest != '\0' || span.high < span.low || span.high - span.low >= RANGE_NUMBERS_MAX)
		return false;
	out->n_numbers = (size_t)(span.high - span.low) + 1;
	for (size_t i = n_digits; i < TN_DIGITS_MAX; i++)
		span = (struct span){ span.low * 10, (span.high * 10) + 9 };
	out->span = span;
	(void)snprintf(out->text, sizeof out->text, "%s", text);
	return true;
}

/* Return the index of the first of n lines that overlaps a span, or n if none does. */
static size_t
find_span(const struct batch_line *lines, size_t n, struct span span)
{
	size_t i = 0;

	while (i < n && (lines[i].span.high < span.low || span.high < lines[i].span.low))
		i++;
	return i;
}

/* Like find_span, for a number or block. @param number may be NULL. */
static size_t
find_number(const struct batch_line *lines, size_t n, const char *number)
{
	struct batch_line named;

	return number != NULL && read_line(&named, number) ? find_span(lines, n, named.span) : n;
}

bool
line_batch_add(struct line_batch *batch, const char *text, uint64_t place)
{
	struct batch_line line = { .place = place };

	if (!read_line(&line, text) || batch->n_numbers + line.n_numbers > RANGE_NUMBERS_MAX ||
	    (batch->cap > 0 && batch->n_lines == batch->cap))
		return false;
	if (line.span.low <= batch->high &&
	    find_span(batch->lines, batch->n_lines, line.span) < batch->n_lines)
		return false;
	batch->lines[batch->n_lines++] = line;
	batch->n_numbers += line.n_numbers;
	if (line.span.high > batch->high)
		batch->high = line.span.high;
	return true;
}

uint64_t
line_batch_place(const struct line_batch *batch, size_t i)
{
	require(batch->at + i < batch->n_lines);
	return batch->lines[batch->at + i].place;
}

static size_t
lines_max(const struct line_batch *batch)
{
	return (size_t)RANGE_NUMBERS_MAX >> batch->n_halvings;
}

json_t *
line_batch_next(const struct line_batch *batch)
{
	size_t end = batch->n_lines;
	json_t *texts = json_array();

	/* Stop before the suspect, and then send it alone. */
	if (batch->suspect > batch->at)
		end = batch->suspect == batch->at + 1 ? batch->suspect : batch->suspect - 1;
	for (size_t i = batch->at; i < end && i - batch->at < lines_max(batch); i++)
		json_array_append_new(texts, json_string(batch->lines[i].text));
	return texts;
}

/* Append a value to the array object[name], which is created if necessary. */
static void
append_to(json_t *object, const char *name, json_t *value)
{
	if (json_object_get(object, name) == NULL)
		json_object_set_new(object, name, json_array());
	json_array_append(json_object_get(object, name), value);
}

/* Give each element of an answer's array to its line. An element is either an object that names
 * its number, or one of a text for each number, in the order of the request. */
static void
divide_array(json_t *answers, const struct batch_line *lines, const char *name, const json_t *array)
{
	const size_t n = json_array_size(answers);
	size_t end = lines[0].n_numbers;
	size_t line = 0;

	for (size_t i = 0; i < json_array_size(array); i++) {
		json_t *element = json_array_get(array, i);
		if (json_is_object(element))
			line = find_number(
			    lines, n, json_string_value(json_object_get(element, "number")));
		else if (i == end && line + 1 < n)
			end += lines[++line].n_numbers;
		append_to(json_array_get(answers, line < n ? line : n - 1), name, element);
	}
}

/* Give each line the PINs of its own numbers. */
static void
divide_pins(json_t *answers, const struct batch_line *lines, json_t *pins)
{
	for (void *at = json_object_iter(pins); at != NULL; at = json_object_iter_next(pins, at)) {
		const char *number = json_object_iter_key(at);
		json_t *share =
		    json_array_get(answers, find_number(lines, json_array_size(answers), number));
		if (json_object_get(share, "pins") == NULL)
			json_object_set_new(share, "pins", json_object());
		json_object_set(json_object_get(share, "pins"), number, json_object_iter_value(at));
	}
}

json_t *
line_batch_divide(const struct line_batch *batch, size_t n, json_t *answer)
{
	json_t *answers = json_array();

	require(n > 0 && batch->at + n <= batch->n_lines);
	for (size_t i = 0; i < n; i++)
		json_array_append_new(answers, json_object());
	for (void *at = json_object_iter(answer); at != NULL;
	    at = json_object_iter_next(answer, at)) {
		const char *name = json_object_iter_key(at);
		json_t *value = json_object_iter_value(at);
		if (strcmp(name, "pins") == 0) {
			divide_pins(answers, &batch->lines[batch->at], value);
			continue;
		}
		if (json_array_size(value) > 0) {
			divide_array(answers, &batch->lines[batch->at], name, value);
			continue;
		}
		for (size_t i = 0; i < n; i++)
			json_object_set(json_array_get(answers, i), name, value);
	}
	return answers;
}

void
line_batch_advance(struct line_batch *batch, size_t n, bool is_accepted)
{
	require(batch->at + n <= batch->n_lines);
	if (is_accepted && n == lines_max(batch) && batch->n_halvings > 0)
		batch->n_halvings--;
	batch->at += n;
	if (batch->at < batch->n_lines)
		return;
	batch->n_lines = batch->n_numbers = batch->at = batch->suspect = 0;
	batch->high = 0;
}

void
line_batch_narrow(struct line_batch *batch, size_t n, const char *number)
{
	require(n > 1 && n <= lines_max(batch));
	const size_t named = find_number(&batch->lines[batch->at], n, number);

	batch->n_halvings++;
	if (named < n)
		batch->suspect = batch->at + named + 1;
	while (named == n && lines_max(batch) >= n)
		batch->n_halvings++;
}
