/*
 * bench_lists: the CPU time of a carrier's list and of a report in a large
 * zone.
 *
 *	bench_lists [NUMBERS]	(default 10000000)
 *
 * The zone is the stock of numgen.h with its blocks. Each number has a caller's
 * name of its own. One in ten was ported to one of five carriers of its area.
 * SCAT holds 1,000 numbers that are spread evenly over the zone, which is the
 * worst case, and NEAR holds 1,000 neighbours. The store has the events of an
 * import of all numbers, and each port as a request of its own.
 */
#include "numgen.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "replica/service/utilization.h"
#include "zone/walk.h"

#include <glob.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

enum { LISTED = 1000, LAPS = 5 };

static struct arena arena;
static struct reason reason;

static double
cpu_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t);
	return (double)t.tv_sec * 1e3 + (double)t.tv_nsec / 1e6;
}

static void
load_name(struct image *image, struct owner owner, const char *ocn, uint64_t i)
{
	char texts[2][32];
	struct record records[2];
	struct node node = { 0 };

	texts[0][0] = (char)snprintf(texts[0] + 1, 31, "ocn=%.4s", ocn);
	texts[1][0] = (char)snprintf(texts[1] + 1, 31, "cnam=NAME %u",
	    (unsigned)i);
	for (size_t k = 0; k < 2; k++)
		records[k] = (struct record){ TYPE_TXT, 300,
			blob_of_text(texts[k]) };
	ensure(rrsets_build(&arena, &node.rrsets, records, 2) == OK);
	ensure(image_load(image, owner_blob(&owner), &node) == OK);
}

/* Load a block with its numbers, and add their events as one slot. */
static void
load_block(struct image *image, struct store *store, const struct stock *stock,
    uint32_t slot)
{
	static struct history_event events[1000];
	static struct transaction transactions[1 + 1000];
	const struct block *b = &stock->b[slot - 1];
	struct history_event event = { .kind = EVENT_ALLOCATED };
	uint16_t n_transactions = 1;
	size_t n = 0;
	char digits[12];

	snprintf(event.to, OCN_TEXT, "%u", b->ocn % 10000u);
	for (unsigned x = 0; x < 1000; x++) {
		if (!in_block(stock, b, x))
			continue;
		const uint64_t i = b->first + n;
		e164(b->id, x, digits);
		ensure(tn_parse(&event.number, digits, 11, NULL) == OK);
		events[n++] = event;
		struct history_event port = event;
		if (i % (stock->n / LISTED) == 0)
			strcpy(port.to, "SCAT");
		else if (i <= LISTED)
			strcpy(port.to, "NEAR");
		else if (mix64(i) % 10 == 0)
			snprintf(port.to, OCN_TEXT, "%u",
			    1000 +
				(unsigned)(mix64(b->id / 8000 * 5 + i % 5) %
				    NCARRIER));
		load_name(image, numbers_owner(port.number, false), port.to, i);
		if (strcmp(port.to, event.to) == 0)
			continue;
		port.kind = EVENT_PORTED;
		memcpy(port.from, event.to, OCN_TEXT);
		transactions[n_transactions] = (struct transaction){
			.events = events_encode(&arena, &port, 1)
		};
		n_transactions++;
	}
	load_name(image, numbers_owner(tn_prefix(event.number, 8), true),
	    event.to, 0);
	transactions[0] = (struct transaction){ .events = events_encode(&arena,
						    events, n) };
	store_submit(store, &(struct store_position){ .slot = slot },
	    (struct blob){ .len = 0 }, transactions, n_transactions);
	arena_reset(&arena);
}

/* Find the numbers of a carrier. */
static void
list(const struct image_version *version, const struct selection *selection)
{
	struct image_number number;
	struct numbers_walk walk;
	enum numbers_result result;
	unsigned n = 0;

	printf("list of %s:", selection->holder);
	for (unsigned lap = 0; lap < LAPS; lap++) {
		const double start_ms = cpu_ms();
		numbers_begin(&walk, version, selection);
		for (n = 0;
		     (result = numbers_next(&walk, &number)) != NUMBERS_END;)
			n += result == NUMBERS_FOUND;
		printf(" %.2f", cpu_ms() - start_ms);
	}
	printf(" ms for %u numbers (goal: 10 ms)\n", n);
}

enum status __wrap_service_walk(struct service *arg, struct blob top,
    enum status (*each)(void *, struct blob, const struct node *),
    void *each_arg, struct reason *why);

enum status
__wrap_service_walk(struct service *arg, struct blob top,
    enum status (*each)(void *, struct blob, const struct node *),
    void *each_arg, struct reason *why)
{
	(void)arg, (void)top, (void)each, (void)each_arg, (void)why;
	return OK;
}

static struct store *events_store;

enum status __wrap_service_events_since(struct service *service, uint64_t slot,
    history_visit_fn *visit, void *arg);

enum status
__wrap_service_events_since(struct service *service, uint64_t slot,
    history_visit_fn *visit, void *arg)
{
	(void)service;
	return store_events_after(events_store, slot, visit, arg);
}

static enum status
on_remove(void *arg, const char *why, struct reason *unused)
{
	(void)arg, (void)why, (void)unused;
	return OK;
}

static void
on_fatal(void *arg, const char *why)
{
	(void)arg;
	fprintf(stderr, "%s\n", why);
	exit(1);
}

static enum status
add_up(void *arg, const struct utilization_row *row)
{
	uint64_t *sums = arg;

	for (size_t i = 0;
	     row->kind == UTILIZATION_CARRIER && i < UTILIZATION_STATUSES; i++)
		sums[i] += row->counts[i];
	return OK;
}

static bool
never_over(void *arg)
{
	(void)arg;
	return false;
}

static void
report(const struct image_version *version)
{
	uint64_t sums[UTILIZATION_STATUSES] = { 0 };
	struct service service = { .engine = NULL };
	const struct utilization_sink sink = { sums, add_up, never_over };
	const struct utilization_query order = { .since_ms = 0 };
	const double start_ms = cpu_ms();

	ensure(utilization_report(&service, version, &order, &sink, &reason) ==
	    OK);
	printf("report: %.0f ms for %llu numbers (goal: 2000 ms)\n",
	    cpu_ms() - start_ms, (unsigned long long)sums[NUMBER_ASSIGNED]);
}

int
main(int argc, char **argv)
{
	const uint64_t n = argc > 1 ? strtoull(argv[1], NULL, 10) : 10000000;
	char directory[] = "/tmp/bench_lists.XXXXXX";
	struct image *image = NULL;
	struct stock stock;
	glob_t files;
	void *region = mmap(NULL, IMAGE_MAX, PROT_READ | PROT_WRITE,
	    MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);

	ensure(n >= LISTED && region != MAP_FAILED);
	(void)madvise(region, IMAGE_MAX, MADV_HUGEPAGE);
	ensure(image_create(&image, region, IMAGE_MAX) == OK);
	ensure(mkdtemp(directory) != NULL && chdir(directory) == 0);
	ensure(store_open(&events_store,
		   &(struct store_config){ .directory = directory,
		       .remove = on_remove,
		       .fatal = on_fatal },
		   &reason) == OK);
	stock_init(&stock, n, 1);
	image_begin(image);
	for (uint32_t slot = 1; slot <= stock.nb; slot++)
		load_block(image, events_store, &stock, slot);
	store_wait(events_store, stock.nb);
	const struct image_version *version = image_commit(image, stock.nb, 1);
	list(version, &(struct selection){ .holder = "SCAT" });
	list(version, &(struct selection){ .holder = "NEAR" });
	report(version);
	store_close(events_store);
	ensure(glob("*", 0, NULL, &files) == 0);
	for (size_t i = 0; i < files.gl_pathc; i++)
		(void)unlink(files.gl_pathv[i]);
	globfree(&files);
	return rmdir(directory) == 0 ? 0 : 1;
}
