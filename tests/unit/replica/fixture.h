/*
 * A registrar r1 that is a cluster of its own, in a directory of its own, and
 * requests to its engine: what tests of whole engines begin with.
 */
#ifndef UNIT_REPLICA_FIXTURE_H
#define UNIT_REPLICA_FIXTURE_H

#include "unit/unit.h"

#include "dns/rdata.h"
#include "replica/engine.h"
#include "replica/setup/init.h"
#include "unit/temp_dir.h"
#include "unit/random.h"

#include <unistd.h>

static struct temp_dir dir;
static struct conf conf;
static struct reason reason;

static inline void
on_fatal(void *arg, const char *why)
{
	(void)arg;
	fprintf(stderr, "%s\n", why);
	_exit(99);
}

/* Make the directory and slot 1. */
static inline void
fixture_make(uint32_t serial)
{
	char path[2 * TEMP_PATH_MAX];
	struct init_options options = { .serial = serial };

	temp_dir_make(&dir);
	conf = (struct conf){ .registrar = "r1",
		.n_dns = 1,
		.image_bytes = (uint64_t)1 << 30,
		.segment_bytes = 6 << 20 };
	snprintf(conf.state, sizeof conf.state, "%s", temp_dir_file(path, &dir, "r1"));
	assert_int_equal(net_address_parse(&conf.dns[0], "127.0.0.1@5300", NULL), OK);
	assert_int_equal(dname_parse(&options.zone, "e164.example.", 13, NULL), OK);
	if (init_cluster(&conf, &options, &reason) != OK)
		fail_msg("%s", reason.text);
}

/* How to open it; more may be set. */
static inline struct engine_config
fixture_config(void)
{
	return (struct engine_config){
		.state = conf.state,
		.registrar = conf.registrar,
		.image_bytes = conf.image_bytes,
		.segment_len = conf.segment_bytes,
		.fatal = on_fatal,
	};
}

static inline struct engine *
fixture_open(const struct engine_config *config)
{
	struct engine *engine = NULL;

	if (engine_open(&engine, config, &reason) != OK)
		fail_msg("%s", reason.text);
	return engine;
}

static inline void
on_done(struct submission *submission)
{
	submission->arg = submission; /* answered */
}

enum { LONG_RDATA = 60000, LONG_RECORDS_MAX = 15 }; /* bytes; records */

/* Have n records of len bytes added at a name, each of another type. */
static inline void
fixture_add(struct engine *engine, const char *name, size_t n, size_t len)
{
	static uint8_t rdata[LONG_RECORDS_MAX][LONG_RDATA];
	struct submission submission = { .done = on_done };
	struct request_rr rrs[LONG_RECORDS_MAX];
	struct owner owner = { 0 };

	assert_int_equal(owner_push(&owner, name, strlen(name)), OK);
	for (size_t i = 0; i < n; i++) {
		random_fill(rdata[i], len, i + 1);
		rrs[i] = (struct request_rr){ .owner = owner_blob(&owner),
			.type = (uint16_t)(1000 + i),
			.rclass = CLASS_IN,
			.ttl = 300,
			.rdata = { rdata[i], len } };
	}
	arena_init(&submission.arena);
	submission.request = (struct request){
		.channel = CHANNEL_CONTROL,
		.actor = { .role = ROLE_AUTHORITY, .registrar = "r1" },
		.changes = rrs,
		.n_changes = n,
	};
	engine_submit(engine, &submission);
	/* after a slow write the leader steps down briefly */
	while (submission.arg == NULL)
		engine_run(engine);
	assert_int_equal(submission.outcome.rcode, 0);
	arena_fini(&submission.arena);
}

static inline void
fixture_add_long(struct engine *engine, const char *name, size_t n)
{
	fixture_add(engine, name, n, LONG_RDATA);
}

#endif
