/*
 * api/pin_list: numbers with a short PIN, and their holders.
 */
#include "unit/unit.h"

#include "api/pin_list.h"
#include "dns/rdata.h"
#include "model/pin.h"

#include <stdlib.h>

enum { REGION_LEN = 4 * 1024 * 1024 };

static struct arena arena;

static struct node
node_of(uint16_t type, struct blob rdata)
{
	const struct record record = { type, 300, rdata };
	struct node node = { 0 };

	assert_int_equal(rrsets_build(&arena, &node.rrsets, &record, 1), OK);
	return node;
}

static void
load(struct image *image, const char *owner, const char *txt)
{
	const struct node node = node_of(TYPE_TXT, blob_of_text(txt));

	assert_int_equal(image_load(image, blob_of_text(owner), &node), OK);
}

enum status __wrap_service_walk(struct service *arg, struct blob subtree,
    enum status (*each)(void *, struct blob, const struct node *),
    void *each_arg, struct reason *reason);

/* The store has one short PIN, of +1234. */
enum status
__wrap_service_walk(struct service *arg, struct blob subtree,
    enum status (*each)(void *, struct blob, const struct node *),
    void *each_arg, struct reason *reason)
{
	const struct pin_record pin = {
		.memory_kib = 8192, .passes = 1, .salt = { 1 }
	};
	uint8_t rdata[PIN_RDATA_LEN];
	struct owner owner;

	(void)arg;
	(void)subtree;
	(void)reason;
	pin_encode(rdata, &pin);
	pin_owner(&owner, blob_of_text("\0011\0012\0013\0014"));
	const struct node node = node_of(TYPE_PIN_RECORD,
	    (struct blob){ rdata, sizeof rdata });
	return each(each_arg, owner_blob(&owner), &node);
}

static enum status
note_holder(void *arg, struct blob number, struct blob ocn)
{
	(void)number;
	write_bytes(arg, ocn.data, ocn.len);
	return OK;
}

/* Rule: an extension of a ported number has that number's holder, not the
 * block's. */
static void
pin_list__extension__holder_of_its_number(void **state)
{
	static struct service service;
	void *region = aligned_alloc(8, REGION_LEN);
	char holder[OCN_TEXT] = "";
	struct writer w = writer_make(holder, OCN_LEN);
	struct reason reason;
	struct image *image;

	(void)state;
	arena_init(&arena);
	assert_int_equal(image_create(&image, region, REGION_LEN), OK);
	image_begin(image);
	load(image, "\0011\0012\1*", "\10ocn=1510");
	load(image, "\0011\0012\0013", "\10ocn=2000");
	load(image, "\5_pool\0011", "\12digits=3-5");
	assert_int_equal(pin_list(&service, image_commit(image, 1, 1), NULL,
			     note_holder, &w, &reason),
	    OK);
	assert_string_equal(holder, "2000");
	image_destroy(image);
	free(region);
	arena_fini(&arena);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(pin_list__extension__holder_of_its_number),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
