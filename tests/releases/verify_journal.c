/*
 * Verifies each slot of a journal as a follower does before it accepts one, and prints its number.
 * A registrar trusts its own journal, so a start would apply these slots without that check.
 *
 *	verify_journal STATE REGISTRAR
 *
 * It begins after the store's last slot, or else after the snapshot's. It writes to the state.
 */
#include "base/check.h"
#include "crypto/crypto.h"
#include "storage/rebuild.h"
#include "storage/state_dir.h"
#include "storage/state_machine.h"
#include "storage/stored_version.h"

#include <err.h>
#include <inttypes.h>
#include <stdio.h>

enum { IMAGE_LEN = 64 << 20 };

static void
on_progress(void *arg, const char *what)
{
	(void)arg;
	(void)what;
}

static void
on_fatal(void *arg, const char *why)
{
	(void)arg;
	errx(1, "%s", why);
}

static enum status
on_slot(void *arg, uint64_t slot, struct hash hash, struct blob value)
{
	struct state_machine *machine = arg;
	struct changeset_header header;
	struct reason reason = { "" };
	const char *error;

	enum status status = state_machine_check_value(machine, slot, value, &header, &error);
	if (status != OK)
		errx(1, "a follower would refuse slot %" PRIu64 ": %s", slot,
		    error != NULL ? error : status_text(status));
	/* The check skips a slot that was made for another state, but this refuses it. */
	if (state_machine_apply(machine, slot, &hash, value, &reason) != OK)
		errx(1, "%s", reason.text);
	state_machine_release(machine, slot);
	printf("%" PRIu64 "\n", slot);
	return OK;
}

int
main(int argc, char **argv)
{
	static struct state_machine machine;
	struct corruption corruption = { 0 };
	struct reason reason = { "" };
	struct state_dir dir;
	struct rebuild rebuild = { .dir = &dir,
		.machine = &machine,
		.corruption = &corruption,
		.progress = on_progress,
		.fatal = on_fatal };
	struct paxos_durable durable;
	struct journal *journal;
	struct arena arena;

	if (argc != 3)
		errx(2, "usage: verify_journal STATE REGISTRAR");
	ensure(sec_init() == OK);
	machine.keys.secrets = &machine.secrets.first;
	machine.signing.secrets = &machine.secrets.first;
	if (state_dir_open(&dir, argv[1], argv[2], &reason) != OK ||
	    secrets_table_open(&machine.secrets, &dir, &reason) != OK ||
	    rebuild_store(&rebuild, &reason) != OK ||
	    stored_version(&machine.version, machine.store, &reason) != OK ||
	    state_machine_init(&machine, IMAGE_LEN, &reason) != OK ||
	    state_machine_load_image(&machine, &reason) != OK ||
	    state_machine_load_tables(&machine, &reason) != OK)
		errx(1, "%s", reason.text);

	const struct journal_config config = rebuild_journal(&rebuild);
	arena_init(&arena);
	if (journal_open(&journal, &config, &arena, machine.at.slot, on_slot, &machine, &durable,
		&reason) != OK)
		errx(1, "%s", reason.text);
	if (durable.accepted.is_set)
		(void)on_slot(
		    &machine, machine.at.slot + 1, durable.accepted.hash, durable.accepted.value);
	journal_close(journal);
	arena_fini(&arena);
	state_machine_fini(&machine);
	state_dir_close(&dir);
	return 0;
}
