/*
 * The e164d program: parses the command line, loads the configuration, and runs
 * the server.
 */
#include "base/xalloc.h"
#include "base/sys/clock.h"
#include "base/sys/file.h"
#include "base/sys/log.h"
#include "base/sys/memory.h"
#include "crypto/crypto.h"
#include "crypto/tls.h"
#include "e164d/server.h"

#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

enum { EXIT_USAGE = 2 };

/* Carries the clock offset across restart; see clock_pin. */
#define CLOCK_VARIABLE "E164D_CLOCK_OFFSET"

static const char usage_text[] =
    "usage: e164d --config FILE [--check]\n"
    "\n"
    "Registrar of telephone numbers that speaks DNS. Runs in the foreground\n"
    "and logs to stderr. Logs \"ready\" with its addresses when it serves.\n"
    "\n"
    "  -c, --config FILE  configuration file (YAML)\n"
    "      --check        check the configuration and exit; 0 if it is valid\n"
    "      --version      print the version\n"
    "      --help         print this text\n"
    "\n"
    "Make a new registrar with 'e164ctl --config FILE init --zone ZONE'.\n";

/* Refuse a state directory that belongs to another Unix user, who could not
 * read the files that this process creates in it. */
static enum status
check_state_owner(const struct conf *conf, struct reason *reason)
{
	char identity[CONF_PATH_MAX + 16];

	snprintf(identity, sizeof identity, "%s/identity", conf->state);
	enum status status = file_check_owner(conf->state, reason);
	if (status == OK)
		status = file_check_owner(identity, reason);
	if (status == OK && geteuid() == 0)
		log_event(LOG_RUNS_AS_ROOT, NULL, 0);
	return status;
}

/* Restart with the fetched state. This re-executes the program, because threads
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
run(const char *config, int is_check, char **argv)
{
	struct conf *conf = xcalloc(1, sizeof *conf);
	struct reason reason = { "" };

	if (conf_load(conf, config, stderr) != OK) {
		if (!is_check)
			log_reason(LOG_START_FAILED, "the configuration is not valid");
		free(conf);
		return EXIT_FAILURE;
	}
	if (is_check) {
		int code = check_files(conf, config);
		free(conf);
		return code;
	}
	if (sec_init() != OK) {
		free(conf);
		fputs("e164d: cannot start libsodium\n", stderr);
		return EXIT_FAILURE;
	}
	const char *offset_ms = getenv(CLOCK_VARIABLE);
	if (offset_ms != NULL)
		clock_pin(strtoll(offset_ms, NULL, 10));
	server_block_signals();
	log_configure(conf->log_format, conf->log_level);
	const struct log_field fields[] = { log_text("version", PACKAGE_VERSION),
		log_text("registrar", conf->registrar), log_text("config", config) };
	log_event(LOG_STARTING, LOG_FIELDS(fields));
	enum status status = check_state_owner(conf, &reason);
	bool must_restart = false;
	if (status == OK)
		status = server_run(conf, config, &must_restart, &reason);
	if (status != OK)
		log_reason(
		    LOG_START_FAILED, reason.text[0] != '\0' ? reason.text : status_text(status));
	free(conf);
	if (status == OK && must_restart)
		return restart(argv);
	return status == OK ? EXIT_SUCCESS : EXIT_FAILURE;
}

int
main(int argc, char **argv)
{
	enum { OPT_CHECK = 256, OPT_HELP, OPT_VERSION };
	static const struct option options[] = {
		{ "config", required_argument, NULL, 'c' },
		{ "check", no_argument, NULL, OPT_CHECK },
		{ "help", no_argument, NULL, OPT_HELP },
		{ "version", no_argument, NULL, OPT_VERSION },
		{ NULL, 0, NULL, 0 },
	};
	const char *config = NULL;
	int is_check = 0;
	int opt;

	/* After restart, the kernel would call the process "exe". */
	(void)prctl(PR_SET_NAME, "e164d");
	memory_init();
	if (!file_open_standard())
		return EXIT_FAILURE;
	while ((opt = getopt_long(argc, argv, "c:", options, NULL)) != -1) {
		switch (opt) {
		case 'c':
			if (config != NULL) {
				fputs("e164d: --config is given twice\n", stderr);
				return EXIT_USAGE;
			}
			config = optarg;
			break;
		case OPT_CHECK:
			is_check = 1;
			break;
		case OPT_HELP:
			fputs(usage_text, stdout);
			return EXIT_SUCCESS;
		case OPT_VERSION:
			puts(PACKAGE_STRING);
			return EXIT_SUCCESS;
		default:
			fputs(usage_text, stderr);
			return EXIT_USAGE;
		}
	}
	if (config == NULL || optind != argc) {
		fputs(usage_text, stderr);
		return EXIT_USAGE;
	}
	return run(config, is_check, argv);
}
