/*
 * The program e164-web: serves the web console, and passes DNS messages between
 * browsers and a registrar. It has no key of the registry and decides nothing,
 * so that readers of HTTP never share a process with the cluster's secrets.
 */
#include "base/check.h"
#include "api/web/certificate.h"
#include "api/web/http_server.h"
#include "api/web/site.h"
#include "base/sys/file.h"
#include "base/sys/log.h"
#include "crypto/crypto.h"
#include "crypto/tls.h"
#include "net/listener.h"
#include "net/sockets.h"

#include <getopt.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	EXIT_USAGE = 2,
	LISTEN_MAX = 8,
	RENEW_S = 5, /* between two looks at the certificate */
	END_S = 10,  /* for the requests in hand */
};

static const char usage_text[] =
    "usage: e164-web --server ADDRESS@PORT --listen ADDRESS@PORT [OPTION]...\n"
    "\n"
    "Web console of a number registry, and DNS over HTTPS (RFC 8484). Passes\n"
    "messages on to a registrar. Runs in the foreground and logs to stderr.\n"
    "\n"
    "  --server ADDRESS@PORT  the registrar: its 'listen: proxy' address, or\n"
    "                         its 'listen: tls' address, with --tls\n"
    "  --tls HASH             key of the registrar, as 'e164ctl status' shows "
    "it\n"
    "  --listen ADDRESS@PORT  for browsers; several times for several "
    "addresses\n"
    "  --name HOST            name in the browser's address bar; several "
    "times\n"
    "  --certificate FILE     chain in PEM; needed unless --listen is "
    "loopback\n"
    "  --private-key FILE     its key; the same file if not given\n"
    "  --metrics-for NETWORK  may read /metrics and /healthz; several times\n"
    "  --behind-proxy         a web server in front of this one speaks HTTPS\n"
    "  --files DIR            read the console's files from DIR\n"
    "  --tiles URL            map tiles: https://HOST/{z}/{x}/{y}.png\n"
    "  --version, --help\n"
    "\n"
    "example: e164-web --server 127.0.0.1@5310 --listen 127.0.0.1@8080\n";

struct program {
	struct web web;
	struct net_address listen[LISTEN_MAX];
	unsigned n_listen;
	struct listener listeners[LISTEN_MAX];
	struct certificate certificate;
	struct tls registrar_tls;
	struct event *renewal;
	bool is_renewal_bad; /* the log has said so */
};

/* --- options */

enum option_id {
	OPT_SERVER = 256,
	OPT_TLS,
	OPT_LISTEN,
	OPT_NAME,
	OPT_CERTIFICATE,
	OPT_PRIVATE_KEY,
	OPT_METRICS_FOR,
	OPT_BEHIND_PROXY,
	OPT_FILES,
	OPT_TILES,
	OPT_HELP,
	OPT_VERSION,
};

static const struct option options[] = {
	{ "server", required_argument, NULL, OPT_SERVER },
	{ "tls", required_argument, NULL, OPT_TLS },
	{ "listen", required_argument, NULL, OPT_LISTEN },
	{ "name", required_argument, NULL, OPT_NAME },
	{ "certificate", required_argument, NULL, OPT_CERTIFICATE },
	{ "private-key", required_argument, NULL, OPT_PRIVATE_KEY },
	{ "metrics-for", required_argument, NULL, OPT_METRICS_FOR },
	{ "behind-proxy", no_argument, NULL, OPT_BEHIND_PROXY },
	{ "files", required_argument, NULL, OPT_FILES },
	{ "tiles", required_argument, NULL, OPT_TILES },
	{ "help", no_argument, NULL, OPT_HELP },
	{ "version", no_argument, NULL, OPT_VERSION },
	{ NULL, 0, NULL, 0 },
};

static enum status
parse_monitor(struct web *web, const char *value, struct reason *reason)
{
	if (web->n_monitors == WEB_NETWORKS_MAX)
		reason_set(reason, "--metrics-for is there too often");
	else if (!network_parse(&web->monitors[web->n_monitors++], value))
		reason_set(reason,
		    "--metrics-for %s: write a network as 192.0.2.0/24", value);
	else
		return OK;
	return ERR_BAD_VALUE;
}

static enum status
parse_option(struct program *program, int id, const char *value,
    struct reason *reason)
{
	struct web *web = &program->web;

	switch (id) {
	case OPT_SERVER:
		return net_address_parse(&web->registrar.address, value,
		    reason);
	case OPT_TLS:
		web->registrar.tls = &program->registrar_tls;
		reason_set(reason, "--tls %s is no hash of a key", value);
		return tls_pin_parse(&web->registrar.key, value);
	case OPT_LISTEN:
		if (program->n_listen == LISTEN_MAX) {
			reason_set(reason, "--listen is there too often");
			return ERR_BAD_VALUE;
		}
		return net_address_parse(&program->listen[program->n_listen++],
		    value, reason);
	case OPT_NAME:
		if (web->n_names == WEB_NAMES_MAX) {
			reason_set(reason, "--name is there too often");
			return ERR_BAD_VALUE;
		}
		web->names[web->n_names++] = value;
		return OK;
	case OPT_CERTIFICATE:
		program->certificate.chain = value;
		return OK;
	case OPT_PRIVATE_KEY:
		program->certificate.private_key = value;
		return OK;
	case OPT_METRICS_FOR:
		return parse_monitor(web, value, reason);
	case OPT_TILES:
		web->tiles = value;
		reason_set(reason,
		    "--tiles %s: write it as https://HOST/{z}/{x}/{y}.png",
		    value);
		return site_allow_tiles(value) ? OK : ERR_BAD_VALUE;
	case OPT_BEHIND_PROXY:
		web->is_behind_proxy = true;
		return OK;
	default:
		ensure(id == OPT_FILES);
		web->directory = value;
		return OK;
	}
}

/* Check what the options say together. */
static enum status
check_options(struct program *program, struct reason *reason)
{
	static const char *const local[] = { "localhost", "127.0.0.1",
		"[::1]" };
	struct web *web = &program->web;
	struct certificate *certificate = &program->certificate;
	const char *why = NULL;

	if (certificate->private_key == NULL)
		certificate->private_key = certificate->chain;
	if (web->registrar.address.len == 0)
		why = "--server is missing: which registrar?";
	else if (program->n_listen == 0)
		why = "--listen is missing";
	else if (web->registrar.tls == NULL &&
	    !net_address_is_loopback(&web->registrar.address))
		why = "--server is another machine, so --tls is needed: PINs "
		      "would cross the network in clear";
	else if (web->is_behind_proxy && certificate->chain != NULL)
		why = "--behind-proxy and --certificate exclude each other";
	else if (web->is_behind_proxy && web->n_names == 0)
		why = "--behind-proxy needs --name: the name that browsers use";
	for (unsigned i = 0; i < program->n_listen && why == NULL; i++) {
		if (certificate->chain == NULL &&
		    !net_address_is_loopback(&program->listen[i]))
			why = "--listen is not on loopback, so --certificate "
			      "is needed";
	}
	if (why != NULL) {
		reason_set(reason, "%s", why);
		return ERR_BAD_VALUE;
	}
	for (unsigned i = 0; i < sizeof local / sizeof local[0]; i++) {
		if (web->n_names < WEB_NAMES_MAX)
			web->names[web->n_names++] = local[i];
	}
	return OK;
}

/* --- running */

/* Take a renewed certificate. */
static void
on_renewal(int fd, short what, void *arg)
{
	struct program *program = arg;
	struct reason reason;

	(void)fd;
	(void)what;
	enum status status = certificate_load(&program->certificate,
	    &program->web.tls, &reason);
	if (status == OK)
		log_reason(LOG_CERTIFICATE_RELOADED,
		    program->certificate.chain);
	bool is_bad = status != OK && status != ERR_NOT_FOUND;
	if (is_bad && !program->is_renewal_bad)
		log_reason(LOG_CERTIFICATE_REJECTED, reason.text);
	program->is_renewal_bad = is_bad;
}

static enum status
begin_tls(struct program *program, struct reason *reason)
{
	const struct timeval often = { .tv_sec = RENEW_S };

	if (program->certificate.chain == NULL)
		return OK;
	enum status status = certificate_load(&program->certificate,
	    &program->web.tls, reason);
	if (status != OK)
		return status;
	program->renewal = event_new(program->web.base, -1, EV_PERSIST,
	    on_renewal, program);
	event_add(program->renewal, &often);
	return OK;
}

static enum status
begin_listening(struct program *program, struct reason *reason)
{
	char text[NET_ADDRESSES_TEXT];

	for (unsigned i = 0; i < program->n_listen; i++) {
		struct listener *listener = &program->listeners[i];
		listener->on_accept = http_server_accept;
		listener->arg = &program->web;
		listener->exhaustion.listener = "web";
		enum status status = listener_open(listener, program->web.base,
		    &program->listen[i], reason);
		if (status != OK)
			return status;
	}
	const struct log_field fields[] = { log_text("version",
						PACKAGE_VERSION),
		log_text("listen",
		    net_addresses_format(text, program->listen,
			program->n_listen)) };
	log_event(LOG_WEB_READY, LOG_FIELDS(fields));
	return OK;
}

static void
on_end_of_time(int fd, short what, void *arg)
{
	struct program *program = arg;

	(void)fd;
	(void)what;
	event_base_loopbreak(program->web.base);
}

/* Stop accepting, and answer what was asked. */
static void
on_signal(int fd, short what, void *arg)
{
	struct program *program = arg;
	struct web *web = &program->web;
	const struct timeval left = { .tv_sec = END_S };

	(void)fd;
	(void)what;
	for (unsigned i = 0; i < program->n_listen; i++)
		listener_close(&program->listeners[i]);
	web->is_ending = true;
	http_server_close(web, true);
	if (web->n_clients == 0)
		event_base_loopbreak(web->base);
	event_base_once(web->base, -1, EV_TIMEOUT, on_end_of_time, program,
	    &left);
}

static enum status
run(struct program *program, struct reason *reason)
{
	struct web *web = &program->web;
	const int signals[] = { SIGTERM, SIGINT };

	if (web->registrar.tls != NULL)
		tls_open_client(&program->registrar_tls);
	/* one for the browser, and one for each of a few requests */
	(void)descriptors_for_clients(WEB_CLIENTS_MAX, 4);
	site_prepare();
	sec_random(&web->seed, sizeof web->seed);
	enum status status = begin_tls(program, reason);
	if (status == OK)
		status = begin_listening(program, reason);
	if (status != OK)
		return status;
	for (unsigned i = 0; i < 2; i++)
		event_add(evsignal_new(web->base, signals[i], on_signal,
			      program),
		    NULL);
	event_base_dispatch(web->base);
	http_server_close(web, false);
	log_finish();
	return OK;
}

int
main(int argc, char **argv)
{
	static struct program program;
	struct reason reason = { "" };
	enum status status = OK;
	int id;

	if (!file_open_standard())
		return EXIT_FAILURE;
	while (status == OK &&
	    (id = getopt_long(argc, argv, "", options, NULL)) != -1) {
		if (id == OPT_HELP || id == OPT_VERSION) {
			fputs(id == OPT_HELP ? usage_text : PACKAGE_STRING "\n",
			    stdout);
			return EXIT_SUCCESS;
		}
		if (id == '?') {
			fputs(usage_text, stderr);
			return EXIT_USAGE;
		}
		status = parse_option(&program, id, optarg, &reason);
	}
	if (status == OK)
		status = check_options(&program, &reason);
	if (status != OK || optind != argc) {
		fprintf(stderr, "e164-web: %s\n",
		    status != OK ? reason.text : "only options are expected");
		return EXIT_USAGE;
	}
	signal(SIGPIPE, SIG_IGN);
	signal(SIGXFSZ, SIG_IGN);
	TAILQ_INIT(&program.web.clients);
	program.web.base = event_base_new();
	if (sec_init() != OK || program.web.base == NULL) {
		fputs("e164-web: cannot start its libraries\n", stderr);
		return EXIT_FAILURE;
	}
	status = run(&program, &reason);
	if (status != OK)
		log_reason(LOG_START_FAILED, reason.text);
	return status == OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
