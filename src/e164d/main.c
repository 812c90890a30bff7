/*
 * The e164d program: parses the command line, loads the configuration, and runs
 * the server.
 */
#include "base/sys/clock.h"
#include "base/sys/file.h"
#include "base/sys/log.h"
#include "base/sys/memory.h"
#include "crypto/crypto.h"
#include "crypto/tls.h"
#include "e164ctl/tool.h"
#include "e164d/arguments.h"
#include "e164d/commands/commands.h"
#include "e164d/first_join.h"
#include "secondary/secondary.h"
#include "e164d/server.h"
#include "storage/state_dir.h"
#include "storage/state_owner.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

/* This environment variable passes the offset between the wall clock and the monotonic clock on to
 * the restarted process, which gives it to clock_pin. */
#define CLOCK_VARIABLE "E164D_CLOCK_OFFSET"

/* Refuse --init, --import and --country in a cluster. With them, a member that has lost its disk
 * would come back as an empty registry, or import an old file again. */
static bool
check_cluster_options(const struct conf *conf, const struct arguments *arguments)
{
	if (conf->n_peer == 0 && !conf->has_advertise)
		return true;
	if (arguments->zone != NULL)
		fputs("e164d: --init cannot be used with listen.peer or advertise: after the loss "
		      "of its state, the registrar would serve an empty registry. Leave it out. "
		      "To create a new cluster, run 'e164ctl init' once\n",
		    stderr);
	if (arguments->import != NULL)
		fputs(
		    "e164d: --import cannot be used in a cluster: use 'e164ctl import'\n", stderr);
	if (arguments->country != NULL)
		fputs("e164d: --country cannot be used in a cluster: use 'e164ctl country'\n",
		    stderr);
	return arguments->zone == NULL && arguments->import == NULL && arguments->country == NULL;
}

/* Check a secondary's options and settings early, so that --check finds their errors too. A
 * secondary has no registry of its own to create, join or fill.
 * @param config the name of the configuration, for error messages. */
static bool
check_secondary_options(
    const struct conf *conf, const struct arguments *arguments, const char *config)
{
	struct reason reason = { "" };
	struct dname apex;

	if (arguments->zone != NULL || arguments->invitation != NULL || arguments->import != NULL ||
	    arguments->country != NULL) {
		fputs(
		    "e164d: --init, --join, --import and --country need a registrar, but 'primary' "
		    "makes this a secondary: remove those options, or the setting 'primary'\n",
		    stderr);
		return false;
	}
	if (secondary_check_conf(&apex, conf, &reason) == OK)
		return true;
	fprintf(stderr, "%s: error: %s\n", config, reason.text);
	return false;
}

static void
log_starting(const struct conf *conf, const char *config)
{
	const bool is_secondary = conf_is_secondary(conf);
	const struct log_field fields[] = { log_text("version", PACKAGE_VERSION),
		is_secondary ? log_text("zone", conf->primary_zone) :
			       log_text("registrar", conf->registrar),
		log_text("config", config) };

	log_event(is_secondary ? LOG_SECONDARY_STARTING : LOG_STARTING, LOG_FIELDS(fields));
}

/* --init: create a registry, or check that the existing one has this zone. */
static enum status
init_if_new(const struct conf *conf, const struct init_options *options, struct reason *reason)
{
	char zone[NAME_TEXT_MAX];
	struct state_dir dir;

	enum status status = init_cluster(conf, options, reason);
	if (status != ERR_EXISTS)
		return status;
	*reason = (struct reason){ "" };
	status = state_dir_open(&dir, conf->state, conf->registrar, reason);
	if (status != OK)
		return status;
	state_dir_close(&dir);
	if (dname_equal(&dir.identity.zone, &options->zone))
		return OK;
	reason_set(reason,
	    "%s has the zone %s: give that name to --init, or choose another directory",
	    conf->state, dname_format(zone, sizeof zone, &dir.identity.zone));
	return ERR_NOT_OURS;
}

/* Restart after SIGUSR1. This re-executes the program, because threads
 * that are waiting for disk space may never exit. */
static int
restart(char **argv)
{
	char offset_ms[24];

	snprintf(
	    offset_ms, sizeof offset_ms, "%lld", (long long)(clock_wall_ms() - clock_mono_ms()));
	(void)setenv(CLOCK_VARIABLE, offset_ms, 1);
	execv("/proc/self/exe", argv);
	log_reason(LOG_START_FAILED, "cannot execute /proc/self/exe");
	return EXIT_FAILURE;
}

/*
 * Check the files named in the configuration. An expired certificate is only a
 * warning, because it must not prevent the registrar from starting.
 * @return the exit code.
 */
static int
check_files(const struct conf *conf, const char *config)
{
	struct tls_chain *chain = NULL;
	struct reason reason = { "" };

	if (tls_chain_load(&chain, conf->tls_certificate, conf->tls_key, &reason) != OK) {
		fprintf(stderr, "%s: error: %s\n", config, reason.text);
		return EXIT_FAILURE;
	}
	if (chain != NULL && tls_chain_expiry_s(chain) <= clock_wall_ms() / 1000)
		fprintf(stderr, "%s: warning: the certificate in %s has expired: renew it\n",
		    config, conf->tls_certificate);
	tls_chain_free(chain);
	printf("%s: good\n", config);
	return EXIT_SUCCESS;
}

static int
run(struct conf *conf, const struct arguments *arguments, char **argv)
{
	const char *config = conf_source_name(&arguments->source);
	struct reason reason = { "" };

	if (conf_load(conf, &arguments->source, stderr) != OK) {
		if (!arguments->is_check)
			log_reason(LOG_START_FAILED, "the configuration is not valid");
		return EXIT_FAILURE;
	}
	if (sec_init() != OK) {
		fputs("e164d: cannot start libsodium\n", stderr);
		return EXIT_FAILURE;
	}
	if (conf_is_secondary(conf) ? !check_secondary_options(conf, arguments, config) :
				      !check_cluster_options(conf, arguments))
		return EXIT_FAILURE;
	if (arguments->is_check)
		return check_files(conf, config);
	const char *offset_ms = getenv(CLOCK_VARIABLE);
	if (offset_ms != NULL)
		clock_pin(strtoll(offset_ms, NULL, 10));
	server_block_signals();
	log_configure(conf->log_format, conf->log_level);
	log_starting(conf, config);
	enum status status = state_owner_claim(conf->state, &reason);
	if (status == OK && geteuid() == 0)
		log_event(LOG_RUNS_AS_ROOT, NULL, 0);
	if (status == OK && arguments->invitation != NULL)
		status = first_join(conf, arguments->invitation, &reason);
	if (status == OK && arguments->zone != NULL)
		status = init_if_new(conf, &arguments->init, &reason);
	bool must_restart = false;
	if (status == OK)
		status = server_run(conf, arguments, &must_restart, &reason);
	if (status != OK)
		log_reason(LOG_START_FAILED, reason_text(&reason, status));
	if (status == OK && must_restart)
		return restart(argv);
	return status == OK ? EXIT_SUCCESS : EXIT_FAILURE;
}

int
main(int argc, char **argv)
{
	static struct arguments arguments;
	static struct conf conf;

	/* restart() executes /proc/self/exe, after which the kernel would call the process
	 * "exe". */
	(void)prctl(PR_SET_NAME, "e164d");
	memory_init();
	memory_forbid_dumps();
	if (!file_open_standard())
		return EXIT_FAILURE;
	if (argc > 2 && strcmp(argv[1], TOOL_SERVER_OPTION) == 0)
		return commands_run(argv[2], argc - 3, argv + 3);
	arguments_parse(&arguments, argc, argv);
	return run(&conf, &arguments, argv);
}
