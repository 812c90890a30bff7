/*
 * Stores the records of one name in compressed form, called its data: a
 * reference to a shared template, and the values that fill the template's gaps
 * (template.h). Creating or freeing data updates the template's reference count
 * and the carrier's memory usage (carrier_usage.h); only the engine thread does
 * that. Any thread may expand data back into records.
 */
#include "zone/region_layout.h"

#include "base/check.h"
#include "model/numbering.h"
#include "model/rrset.h"

#include <string.h>

static void
template_unref(struct image *image, uint32_t ref, bool is_undone)
{
	struct template *template = region_at(&image->region, ref);

	ensure(template->refcount > 0);
	template->refcount--;
	if (template->refcount > 0)
		return;
	usage_table_subtract(
	    &image->usage_table, &image->region, template->usage, TEMPLATE_HEAD + template->len);
	intern_unlink(&image->intern, &image->region, ref);
	if (!is_undone)
		region_free(&image->region, ref, TEMPLATE_HEAD + template->len);
}

/* Link a new template to the usage entry of the carrier in its ocn=.
 * @return false if the region is full. */
static bool
template_set_carrier(struct image *image, struct template *template)
{
	const bool has_ocn = template->holder > TEMPLATE_NOBODY;

	template->usage = has_ocn ?
	    usage_table_get(&image->usage_table, &image->region, template_holder(template)) :
	    0;
	return !has_ocn || template->usage != 0;
}

/* Bytes that a carrier is charged for a name, without the template. */
static size_t
data_cost(const uint8_t *base, uint32_t data)
{
	return USAGE_NAME_BYTES + data_len(base, data);
}

enum status
data_create(struct image *image, uint32_t *out, struct blob rrsets, struct tn tn)
{
	struct region *region = &image->region;
	struct template_parts parts;

	enum status status = template_split(&image->scratch, &parts, rrsets, tn);
	if (status != OK)
		return status;
	uint32_t ref = intern_get(&image->intern, region, parts.body);
	if (ref == 0)
		return ERR_FULL;
	struct template *template = region_at(region, ref);
	uint32_t data = ref;
	if (template->refcount == 0 && !template_set_carrier(image, template))
		goto full;
	if (parts.n_values > 0) {
		data = region_alloc(region, sizeof ref + parts.values.len);
		if (data == 0)
			goto full;
		uint8_t *block = region_at(region, data);
		memcpy(block, &ref, sizeof ref);
		memcpy(block + sizeof ref, parts.values.data, parts.values.len);
	}
	if (!region->is_bulk && !ref_list_push(region, &region->log, REF_DATA, data, 0))
		goto full;
	if (template->refcount++ == 0) {
		/* The template is new, so no reader sees this write. */
		template->values = parts.n_values;
		usage_table_add(
		    &image->usage_table, region, template->usage, TEMPLATE_HEAD + template->len);
	}
	usage_table_add(
	    &image->usage_table, region, template->usage, data_cost((const uint8_t *)region, data));
	debug_check(template_check_invariants((const uint8_t *)region, template));
	*out = data;
	return OK;
full:
	if (template->refcount == 0)
		intern_unlink(&image->intern, region, ref);
	return ERR_FULL;
}

void
data_retire(struct image *image, uint32_t data)
{
	struct region *region = &image->region;

	if (region->is_bulk)
		data_drop(image, data);
	else
		(void)ref_list_push(region, &region->retired, REF_DATA, data, 0);
}

static uint32_t
template_ref(const uint8_t *base, uint32_t data)
{
	uint32_t first = 0;

	memcpy(&first, ref_at(base, data), sizeof first);
	return first == 0 ? data : first;
}

size_t
data_len(const uint8_t *base, uint32_t data)
{
	const uint8_t *values = NULL;
	const struct template *template = data_template(base, data, &values);

	if (values == NULL)
		return 0;
	const uint8_t *end = template_skip_values(values, template->values);
	return (size_t)(end - values) + sizeof(uint32_t);
}

/* Subtract the size of a name's data from its carrier's total. */
static void
data_uncount(struct image *image, uint32_t data)
{
	const uint8_t *base = (const uint8_t *)image;
	const uint8_t *values = NULL;

	usage_table_subtract(&image->usage_table, &image->region,
	    data_template(base, data, &values)->usage, data_cost(base, data));
}

void
data_drop(struct image *image, uint32_t data)
{
	const uint8_t *base = (const uint8_t *)image;

	require(data != 0);
	uint32_t template = template_ref(base, data);
	size_t len = data_len(base, data);

	data_uncount(image, data);
	if (len > 0)
		region_free(&image->region, data, len);
	template_unref(image, template, false);
}

void
data_undo(struct image *image, uint32_t data)
{
	data_uncount(image, data);
	template_unref(image, template_ref((const uint8_t *)image, data), true);
}

/*
 * Return an upper bound for the length of the records in the encoding of model/rrset.h. The member
 * `fixed` counts each record's head as in a DNS answer, which is longer than its head in that
 * encoding.
 */
static size_t
expanded_max(const struct template *template, const uint8_t *values)
{
	const struct template_rrset *entry = template_rrsets(template);
	size_t sum = values == NULL ? 0 : template_values_len(values, template->values);

	for (unsigned i = 0; i < template->n_rrsets; i++)
		sum += entry[i].fixed + RRSET_HEAD_LEN;
	return sum;
}

static struct blob
expand(struct image_data data, struct tn tn, bool is_served, struct arena *arena)
{
	struct template_digits digits;

	if (data.template == NULL)
		return (struct blob){ .data = NULL };
	const struct template_rrset *entry = template_rrsets(data.template);
	const size_t cap = expanded_max(data.template, data.values);
	uint8_t *start = arena_alloc(arena, cap);
	uint8_t *out = start;
	template_digits_set(&digits, tn);
	for (unsigned i = 0; i < data.template->n_rrsets; i++, entry++) {
		if (is_served && entry->type == TYPE_NUMBERING)
			/* The numbering record has no values, so data.values need not advance. */
			continue;
		const uint8_t *pc = (const uint8_t *)entry + entry->bytecode;
		put_u16(out, entry->type);
		put_u32(out + 2, entry->ttl);
		put_u16(out + 6, entry->count);
		out += RRSET_HEAD_LEN;
		for (unsigned k = 0; k < entry->count; k++) {
			uint8_t *rdata = out + RDATA_HEAD_LEN;
			out = template_write(&pc, &data.values, &digits, rdata);
			put_u16(rdata - RDATA_HEAD_LEN, (uint16_t)(out - rdata));
		}
	}
	ensure((size_t)(out - start) <= cap);
	return (struct blob){ start, (size_t)(out - start) };
}

struct blob
data_expand(struct image_data data, struct tn tn, struct arena *arena)
{
	return expand(data, tn, false, arena);
}

struct blob
data_expand_served(struct image_data data, struct tn tn, struct arena *arena)
{
	return expand(data, tn, true, arena);
}
