/*
 * Writes numbers and blocks as CSV. Records that have no column are counted, so
 * that the caller can report an incomplete export.
 */
#include "api/csv/csv.h"

#include "base/text.h"
#include "base/xalloc.h"
#include "dns/name.h"
#include "dns/rdata.h"
#include "model/subject.h"
#include "model/route_template.h"
#include "model/scope.h"
#include "rules/holder.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* The row that is being filled. */
struct csv_pending {
	struct subject subject;
	bool is_used; /* a row has begun */
	uint8_t len[CSV_COLUMNS];
	uint8_t value[CSV_COLUMNS][ROW_TEXT_MAX];
};

/* Write a field, quoted if RFC 4180 2.6 or 2.7 requires it. A value that looks
 * like a formula gets a leading apostrophe, which csv_read strips. */
static void
write_field(FILE *out, const uint8_t *value, size_t len)
{
	size_t n = 0;

	while (n < len && value[n] == '\'')
		n++;
	const char *mark = n < len && csv_is_formula(value[n]) ? "'" : "";
	if (memchr(value, ',', len) == NULL &&
	    memchr(value, '"', len) == NULL) {
		fputs(mark, out);
		fwrite(value, 1, len, out);
		return;
	}
	fprintf(out, "\"%s", mark);
	for (size_t i = 0; i < len; i++) {
		if (value[i] == '"')
			putc('"', out);
		putc(value[i], out);
	}
	putc('"', out);
}

static void
write_row(struct csv_writer *writer)
{
	struct csv_pending *row = writer->pending;
	char digits[TN_DIGITS_MAX + 1];
	unsigned n_others = 0; /* values other than the OCN */

	if (!row->is_used)
		return;
	row->is_used = false;
	for (unsigned c = CSV_OCN + 1; c < CSV_COLUMNS; c++)
		n_others += row->len[c] > 0;
	/* csv_read would reject a number without a holder */
	if (row->len[CSV_OCN] == 0 &&
	    (!row->subject.is_block || n_others == 0)) {
		writer->n_without_column += n_others;
		return;
	}
	fwrite(digits, 1, tn_digits(digits, row->subject.tn), writer->out);
	if (row->subject.is_block)
		putc('*', writer->out);
	for (size_t c = CSV_OCN; c < CSV_COLUMNS; c++) {
		putc(',', writer->out);
		write_field(writer->out, row->value[c], row->len[c]);
	}
	putc('\n', writer->out);
	writer->rows++;
}

static bool
set_value(struct csv_pending *row, enum csv_column column, struct blob value)
{
	if (row->len[column] != 0 || value.len == 0 ||
	    !utf8_is_text(value.data, value.len))
		return false;
	memcpy(row->value[column], value.data, value.len);
	row->len[column] = (uint8_t)value.len;
	return true;
}

static bool
add_text(struct csv_pending *row, bool is_whois, struct blob rdata)
{
	if (rdata.len == 0 || rdata.len != 1 + (size_t)rdata.data[0])
		return false;
	struct blob text = { rdata.data + 1, rdata.len - 1 };
	for (unsigned c = CSV_OCN; c < CSV_COLUMNS; c++) {
		size_t len = strlen(csv_names[c]);
		if (c == CSV_NAPTR_SIP || text.len <= len ||
		    text.data[len] != '=' ||
		    memcmp(text.data, csv_names[c], len) != 0)
			continue;
		if (is_whois !=
		    csv_is_whois((enum csv_column)c, row->subject.is_block))
			return false;
		return set_value(row, (enum csv_column)c,
		    (struct blob){ text.data + len + 1, text.len - len - 1 });
	}
	return false;
}

/* The URI from which route_template_encode builds this regular expression or,
 * if there is none, the expression itself. */
static struct blob
uri_of_regexp(struct blob regexp)
{
	static const char plain[] = "!^.*$!";
	static const char with_number[] = "!^(.*)$!";
	const char *front = plain;
	struct blob uri;

	if (regexp.len > sizeof with_number &&
	    memcmp(regexp.data, with_number, sizeof with_number - 1) == 0)
		front = with_number;
	size_t len = strlen(front);
	if (regexp.len < len + 5 || memcmp(regexp.data, front, len) != 0 ||
	    regexp.data[regexp.len - 1] != '!')
		return regexp;
	uri.data = regexp.data + len;
	uri.len = regexp.len - len - 1;
	bool has_number = false;
	for (size_t i = 0; i < uri.len; i++) {
		uint8_t c = uri.data[i];
		if (c == '!' || c <= 0x20 || c > 0x7e)
			return regexp;
		if (c == '\\' && (i + 1 == uri.len || uri.data[i + 1] != '1'))
			return regexp;
		has_number = has_number || c == '\\';
	}
	if (has_number != (front == with_number))
		return regexp;
	if (strncasecmp((const char *)uri.data, "sip:", 4) != 0 &&
	    strncasecmp((const char *)uri.data, "sips:", 5) != 0)
		return regexp;
	return uri;
}

/* Add a NAPTR record. The NAPTR derived from lrn is omitted, because the
 * registry regenerates it.
 * @return false if the record has no column. */
static bool
add_naptr(struct csv_pending *row, struct blob rdata, bool has_lrn)
{
	static const char lrn[] = "E2U+pstn:tel";
	struct reader r = reader_make(rdata.data, rdata.len);

	(void)reader_advance(&r, 4);
	(void)reader_advance(&r, read_u8(&r));
	size_t service_len = read_u8(&r);
	const uint8_t *service = reader_advance(&r, service_len);
	struct blob regexp;
	regexp.len = read_u8(&r);
	regexp.data = reader_advance(&r, regexp.len);
	if (r.bad)
		return false;
	if (has_lrn && service_len == sizeof lrn - 1 &&
	    strncasecmp((const char *)service, lrn, service_len) == 0)
		return true;
	if (!route_is_plain(rdata) || read_u8(&r) != 0 || !reader_done(&r) ||
	    regexp.len == 0 || regexp.data[0] != '!')
		return false;
	return set_value(row, CSV_NAPTR_SIP, uri_of_regexp(regexp));
}

static void
add_rrset(struct csv_writer *writer, bool is_whois, const struct rrset *rrset,
    bool has_lrn)
{
	struct blob rest = rrset->rdatas;
	struct blob rdata;

	while (rrset_next_rdata(&rest, &rdata)) {
		bool is_stored = false;
		if (rrset->type == TYPE_TXT)
			is_stored = add_text(writer->pending, is_whois, rdata);
		else if (rrset->type == TYPE_NAPTR && !is_whois)
			is_stored = add_naptr(writer->pending, rdata, has_lrn);
		writer->n_without_column += !is_stored;
	}
}

enum status
csv_write_start(struct csv_writer *out, FILE *file)
{
	struct csv_pending *pending = xcalloc(1, sizeof *pending);

	*out = (struct csv_writer){ .out = file, .pending = pending };
	for (size_t c = 0; c < CSV_COLUMNS; c++)
		fprintf(file, "%s%s", c > 0 ? "," : "", csv_names[c]);
	putc('\n', file);
	return OK;
}

void
csv_write_node(struct csv_writer *writer, struct blob owner,
    const struct node *node)
{
	struct csv_pending *row = writer->pending;
	const struct blob own = node->rrsets;
	struct blob rest = own;
	struct rrset rrset;
	struct blob lrn;

	if (own.len == 0)
		return;
	const struct name_class class = name_classify(owner);
	const struct subject subject = { class.tn,
		class.kind == NAME_BLOCK || class.kind == NAME_WHOIS_BLOCK };
	if (!subject.is_block && class.kind != NAME_NUMBER &&
	    class.kind != NAME_WHOIS_NUMBER) {
		while (rrset_next(&rest, &rrset))
			writer->n_other_names += rrset.count;
		return;
	}
	if (!row->is_used || tn_compare(row->subject.tn, subject.tn) != 0 ||
	    row->subject.is_block != subject.is_block) {
		write_row(writer);
		memset(row->len, 0, sizeof row->len);
		row->subject = subject;
		row->is_used = true;
	}
	bool has_lrn = attribute_in(own, ATTRIBUTE_LRN, &lrn);
	while (rrset_next(&rest, &rrset))
		add_rrset(writer, class.scope == SCOPE_WHOIS, &rrset, has_lrn);
}

enum status
csv_write_end(struct csv_writer *writer)
{
	write_row(writer);
	free(writer->pending);
	writer->pending = NULL;
	return fflush(writer->out) == 0 && ferror(writer->out) == 0 ? OK :
								      ERR_IO;
}
