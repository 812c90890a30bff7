/*
 * `events`: what happens to all numbers, or to those of a carrier. With --run a
 * command gets each event once it has happened: at least once, in order, also
 * after a restart.
 *
 * Events are fetched in pieces and then processed, so that no connection waits
 * for a slow command.
 */
#include "e164ctl/follower.h"
#include "e164ctl/history_line.h"
#include "e164ctl/remote.h"
#include "e164ctl/tool.h"

#include "base/text.h"
#include "base/xalloc.h"
#include "dns/message.h"
#include "dns/rdata.h"

#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	PIECE = 10000,    /* events fetched at once; one slot may have more */
	PAUSE_S = 1,      /* between two looks for new events */
	WAITS_MAX = 30,   /* such pauses, without --follow */
	LAGS_MAX = 6,     /* fetches in a row that find the registrar behind */
	PAUSE_MAX_S = 60, /* while the registrar does not answer */
};

struct piece {
	struct arena arena;
	struct blob *txts;
	size_t n;
	size_t cap;
	uint64_t slot; /* it has all events up to this one */
	bool is_full;  /* there may be more */
};

struct events_job {
	const struct tool *tool;
	struct remote remote; /* open if tool->server is set */
	bool is_open;
	uint64_t since_slot;
	char since_time[TIME_TEXT]; /* as events have it; "": none */
	bool is_since_now;
	bool is_following;
	struct follower follower;
	struct piece piece;
};

/* --- fetching */

/* Keep an event.
 * @return false: the piece is full. A piece never ends inside a slot. */
static bool
keep(struct piece *piece, struct blob txt)
{
	uint64_t slot = history_line_slot(txt);

	if (piece->n >= PIECE && slot != piece->slot) {
		piece->is_full = true;
		return false;
	}
	piece->slot = slot;
	if (piece->n == piece->cap) {
		piece->cap = piece->cap == 0 ? 64 : 2 * piece->cap;
		piece->txts = xrealloc(piece->txts,
		    piece->cap * sizeof *piece->txts);
	}
	piece->txts[piece->n++] = (struct blob){
		arena_copy(&piece->arena, txt.data, txt.len), txt.len
	};
	return true;
}

static enum status
on_frame(void *arg, struct blob payload)
{
	struct reader r = reader_make(payload.data, payload.len);

	while (reader_left(&r) > 0) {
		struct blob txt = { .len = read_u16(&r) };
		txt.data = reader_advance(&r, txt.len);
		if (txt.data == NULL)
			return ERR_MALFORMED;
		if (!keep(arg, txt))
			return ERR_FULL;
	}
	return OK;
}

static enum status
fetch_here(struct events_job *job, uint64_t slot, struct reason *reason)
{
	const struct client_sink sink = { .arg = &job->piece,
		.data = on_frame };
	struct json_message *call = message_create();

	message_set_text(call, "verb", "events");
	message_set_number(call, "slot", slot);
	message_set_flag(call, "holder", job->follower.command != NULL);
	enum status status = tool_stream(job->tool, call, &sink, reason);
	message_destroy(call);
	return job->piece.is_full ? OK : status;
}

static bool
on_record(void *arg, const struct dname *owner, const struct record *record)
{
	(void)owner;
	return record->type != TYPE_TXT || keep(arg, record->rdata);
}

/* Fetch events by DNS: those of the key's OCN, or all for the authority. */
static enum status
fetch_there(struct events_job *job, uint64_t slot, struct reason *reason)
{
	struct remote_reply *reply = xcalloc(1, sizeof *reply);
	uint32_t serial = (uint32_t)slot;
	struct dname name;
	char text[16];

	if (!job->is_open) {
		enum status opened = remote_open(&job->remote, job->tool,
		    reason);
		if (opened != OK) {
			remote_close(&job->remote);
			free(reply);
			return opened;
		}
		job->is_open = true;
	}
	snprintf(text, sizeof text, "%s.h",
	    job->remote.ocn[0] != '\0' ? job->remote.ocn : "all");
	enum status status = dname_parse(&name, text, strlen(text),
	    &job->remote.zone);
	if (status == OK)
		status = remote_fetch(&job->remote, &name, &serial, on_record,
		    &job->piece, reply, reason);
	if (status == OK && reply->rcode != RCODE_NOERROR) {
		status = reply->rcode == RCODE_SERVFAIL ? ERR_BUSY :
							  ERR_REFUSED;
		reason_set(reason, "%s answers %s", job->remote.text,
		    rcode_mnemonic(reply->rcode));
	}
	/* Go on from the registrar's slot. Otherwise it would read the events
	 * of all other carriers again each time. */
	if (status == OK && !job->piece.is_full) {
		uint32_t ahead = reply->serial - (uint32_t)job->piece.slot;
		if (ahead <= INT32_MAX)
			job->piece.slot += ahead;
	}
	free(reply);
	return status;
}

/* Fetch the next events after a slot. */
static enum status
fetch(struct events_job *job, uint64_t slot, struct reason *reason)
{
	arena_reset(&job->piece.arena);
	job->piece.n = 0;
	job->piece.slot = slot;
	job->piece.is_full = false;
	return job->tool->server == NULL ? fetch_here(job, slot, reason) :
					   fetch_there(job, slot, reason);
}

/* --- processing */

static bool
is_wanted(const struct events_job *job, struct blob txt)
{
	char time[TIME_TEXT];

	return strcmp(history_line_field(time, sizeof time, txt, "time"),
		   job->since_time) >= 0;
}

/* Find the last slot that the registrar has applied. */
static enum status
find_present(const struct tool *tool, uint64_t *slot, struct reason *reason)
{
	struct json_message *reply = NULL;
	struct remote remote;
	enum status status;

	if (tool->server != NULL) {
		status = remote_open(&remote, tool, reason);
		*slot = remote.slot;
		remote_close(&remote);
		return status;
	}
	status = tool_ask(tool, "status", &reply, reason);
	if (status == OK && !message_number(reply, "slot_applied", slot))
		status = ERR_MALFORMED;
	message_destroy(reply);
	return status;
}

/* Whether a fetch has failed because the registrar lacks the slot. */
static bool
is_beyond(const struct tool *tool, uint64_t slot, struct reason *reason)
{
	struct reason unused;
	uint64_t last = 0;

	if (find_present(tool, &last, &unused) != OK || slot <= last)
		return false;
	reason_set(reason,
	    "slot %llu is beyond the last slot, %llu: try again if this "
	    "registrar lags; otherwise the position is not from this "
	    "registry's history: remove the place file, if any, and "
	    "choose another --since",
	    (unsigned long long)slot, (unsigned long long)last);
	return true;
}

static int
run(struct events_job *job)
{
	uint64_t slot = follower_begins_after(&job->follower, job->since_slot);
	unsigned pause_s = PAUSE_S;
	unsigned n_waits = 0;
	unsigned n_lags = 0;

	if (job->is_since_now && !job->follower.has_cursor) {
		struct reason reason = { "" };
		enum status status = find_present(job->tool, &slot, &reason);
		if (status != OK)
			return tool_fail(status, &reason);
		if (!follower_skip(&job->follower, slot))
			return EXIT_REFUSED;
	}
	for (;;) {
		struct reason reason = { "" };
		enum status status = fetch(job, slot, &reason);
		n_lags = status == ERR_BUSY &&
			is_beyond(job->tool, slot, &reason) ?
		    n_lags + 1 :
		    0;
		if (status != OK &&
		    (!job->is_following || n_lags > LAGS_MAX ||
			!follower_is_passing(status)))
			return tool_fail(status, &reason);
		if (status != OK && pause_s == PAUSE_S)
			(void)tool_fail(status, &reason); /* once */
		for (size_t i = 0; i < job->piece.n && status == OK; i++) {
			if (is_wanted(job, job->piece.txts[i]) &&
			    !follower_feed(&job->follower, job->piece.txts[i]))
				return EXIT_REFUSED;
		}
		if (status == OK)
			slot = job->piece.slot;
		if (job->piece.is_full && status == OK)
			continue;
		/* the events of the newest slots come a moment later */
		if (!job->is_following && slot >= job->remote.slot)
			return EXIT_DONE;
		if (!job->is_following && ++n_waits > WAITS_MAX)
			return tool_fail(ERR_BUSY,
			    &(struct reason){ "this registrar does not have "
					      "all events yet" });
		sleep(pause_s);
		pause_s = status == OK        ? PAUSE_S :
		    pause_s < PAUSE_MAX_S / 2 ? 2 * pause_s :
						PAUSE_MAX_S;
	}
}

/* --- the command line */

static int
parse(struct events_job *job)
{
	static const struct option long_options[] = {
		{ "since", required_argument, NULL, 's' },
		{ "follow", no_argument, NULL, 'f' },
		{ "json", no_argument, NULL, 'j' },
		{ "run", required_argument, NULL, 'r' },
		{ "place", required_argument, NULL, 'p' },
		{ NULL, 0, NULL, 0 },
	};
	const struct tool *tool = job->tool;
	uint64_t time_ms = 0;
	int opt;

	while ((opt = tool_option(tool, long_options)) != -1) {
		if (opt == '?')
			return EXIT_USAGE;
		if (opt == 'f')
			job->is_following = true;
		if (opt == 'j')
			job->follower.is_json = true;
		if (opt == 'r')
			job->follower.command = optarg;
		if (opt == 'p')
			job->follower.cursor_path = optarg;
		if (opt == 's')
			job->is_since_now = strcmp(optarg, "now") == 0;
		if (opt == 's' && !job->is_since_now &&
		    !tool_since(optarg, &job->since_slot, &time_ms))
			return tool_usage(tool,
			    "--since: expected a slot, now, or a time such as "
			    "2026-11-01T00:00Z, found '%.40s'",
			    optarg);
	}
	if (time_ms > 0)
		time_format(job->since_time, time_ms);
	if ((job->follower.command == NULL) !=
	    (job->follower.cursor_path == NULL))
		return tool_usage(tool, "--run and --place go together");
	return tool_is_over(tool) ? EXIT_DONE : EXIT_USAGE;
}

int
run_events(const struct tool *tool)
{
	struct events_job *job = xcalloc(1, sizeof *job);

	job->tool = tool;
	job->follower.tool = tool;
	arena_init(&job->piece.arena);
	int code = parse(job);
	if (code == EXIT_DONE && !follower_open(&job->follower))
		code = EXIT_REFUSED;
	if (job->follower.has_cursor)
		job->since_time[0] = '\0';
	if (code == EXIT_DONE)
		code = run(job);
	if (job->is_open)
		remote_close(&job->remote);
	arena_fini(&job->piece.arena);
	free(job->piece.txts);
	free(job);
	return code;
}
