/*
 * Reloads the configuration. The new settings are first tried on a copy of the active
 * configuration, which itself changes only when nothing can fail any more. A whole reload runs
 * under reload->mutex.
 */
#include "serving/reload.h"

#include "base/sys/clock.h"
#include "base/sys/log.h"
#include "base/xalloc.h"
#include "crypto/tls.h"
#include "serving/systemd.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	LIST_CAP = 1024,  /* bytes for the list of changed settings */
	ERROR_LINES = 10, /* the most errors of the file that one reload logs */
};

static bool
is_all_loopback(const struct net_address *list, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (!net_address_is_loopback(&list[i]))
			return false;
	}
	return true;
}

static bool
serves_network(const struct conf *conf)
{
	return !is_all_loopback(conf->dns, conf->n_dns) || !is_all_loopback(conf->tls, conf->n_tls);
}

void
reload_init(struct reload *reload, const struct reload *how)
{
	*reload = *how;
	reload->serves_network = serves_network(reload->conf);
	pthread_mutex_init(&reload->mutex, NULL);
	pthread_mutex_init(&reload->refusal_mutex, NULL);
}

void
reload_fini(struct reload *reload)
{
	pthread_mutex_destroy(&reload->refusal_mutex);
	pthread_mutex_destroy(&reload->mutex);
}

static void
set_refusal(struct reload *reload, const char *why)
{
	pthread_mutex_lock(&reload->refusal_mutex);
	reason_set(&reload->refusal, "%s", why);
	pthread_mutex_unlock(&reload->refusal_mutex);
}

struct reason
reload_refusal(struct reload *reload)
{
	pthread_mutex_lock(&reload->refusal_mutex);
	const struct reason refusal = reload->refusal;
	pthread_mutex_unlock(&reload->refusal_mutex);
	return refusal;
}

/* Format the changed settings as a comma-separated list, or "nothing". */
static const char *
list_format(char out[LIST_CAP], const struct conf_changes *changes)
{
	size_t len = 0;

	snprintf(out, LIST_CAP, "nothing");
	for (size_t i = 0; i < changes->n; i++) {
		int n = snprintf(
		    out + len, LIST_CAP - len, "%s%s", i > 0 ? ", " : "", changes->paths[i]);
		if (n < 0 || (size_t)n >= LIST_CAP - len)
			break;
		len += (size_t)n;
	}
	return out;
}

static void
report_changes(FILE *out, const struct conf_changes *applied, const struct conf_changes *waiting)
{
	char list[LIST_CAP];
	const struct log_field done[] = { log_text("changes", list_format(list, applied)) };

	log_event(LOG_RELOADED, LOG_FIELDS(done));
	fprintf(out, "%s changed\n", list);
	for (size_t i = 0; i < waiting->n; i++) {
		const struct log_field field[] = { log_text("setting", waiting->paths[i]) };
		log_event(LOG_RESTART_NEEDED, LOG_FIELDS(field));
		fprintf(out, "%s has changed in the file; restart e164d to apply it\n",
		    waiting->paths[i]);
	}
}

/* Log the errors that conf_load has printed. Below each error, conf_load prints the faulty line and
 * a caret. Those two lines are not logged. */
static void
log_errors(struct reload *reload, const char *text)
{
	unsigned n = 0;

	while (*text != '\0' && n < ERROR_LINES) {
		char line[512];
		size_t len = strcspn(text, "\n");
		snprintf(line, sizeof line, "%.*s", (int)len, text);
		if (strstr(line, ": error: ") != NULL) {
			log_reason(LOG_RELOAD_REFUSED, line);
			if (n++ == 0)
				set_refusal(reload, line);
		}
		text += len;
		text += *text == '\n';
	}
}

/* Refuse to rename the registrar, or to turn a registrar into a secondary or the reverse, while the
 * state directory stays the same. That directory belongs to the old name or role, so the next start
 * would fail. */
static enum status
check_name(const struct conf *active, const struct conf *loaded, struct reason *reason)
{
	if (strcmp(active->state, loaded->state) != 0)
		return OK;
	if (conf_is_secondary(active) != conf_is_secondary(loaded)) {
		reason_set(reason, "%s is the state directory of a %s: %s the 'primary' settings",
		    active->state, conf_is_secondary(active) ? "secondary" : "registrar",
		    conf_is_secondary(active) ? "keep" : "remove");
		return ERR_NOT_OURS;
	}
	if (conf_is_secondary(active) || strcmp(active->registrar, loaded->registrar) == 0)
		return OK;
	reason_set(reason, "%s is the state of registrar '%s', not of '%s'", active->state,
	    active->registrar, loaded->registrar);
	return ERR_NOT_OURS;
}

/*
 * Always reload the certificate, because a renewal does not change its path. Refuse an expired
 * certificate, unless it is the one already in use, which should not block the reload of other
 * settings. The two are compared by their expiry times.
 */
static enum status
load_chain(
    struct tls_chain **out, const struct tls *tls, const struct conf *next, struct reason *reason)
{
	enum status status = tls_chain_load(out, next->tls_certificate, next->tls_key, reason);
	uint64_t expiry_s = tls_chain_expiry_s(*out);

	if (*out == NULL || expiry_s > clock_wall_ms() / 1000 || expiry_s == tls_expiry_s(tls))
		return status;
	reason_set(reason, "the certificate in %s has expired: renew it", next->tls_certificate);
	return ERR_MALFORMED;
}

/* Apply the parts that can fail: addresses, limits and the certificate.
 * @param next scratch space for the new configuration. */
static enum status
try_conf(struct reload *reload, struct conf *next, const struct conf *loaded,
    struct conf_changes *applied, struct conf_changes *waiting, FILE *out)
{
	struct reason reason = { "" };
	struct tls_chain *chain = NULL;

	*next = *reload->conf;
	conf_apply(next, loaded, applied, waiting);
	enum status status = check_name(reload->conf, loaded, &reason);
	if (status == OK && reload->prepare != NULL)
		status = reload->prepare(reload->arg, next, applied, &reason);
	/* If the file adds the first TLS listener, that listener opens only at the next start. Load
	 * the certificate and key anyway, to make sure that the next start can read them. */
	if (status == OK && (reload->tls->context != NULL || loaded->n_tls + loaded->n_https > 0))
		status = load_chain(&chain, reload->tls, next, &reason);
	if (status == OK)
		status = net_change(reload->net, next->dns, next->n_dns, &next->tcp, &reason);
	if (status == OK && reload->tls->context != NULL)
		tls_set_chain(reload->tls, chain);
	else
		tls_chain_free(chain);
	if (status != OK) {
		log_reason(LOG_RELOAD_REFUSED, reason.text);
		set_refusal(reload, reason.text);
		fprintf(out, "nothing changed: %s\n", reason.text);
	} else if (reason.text[0] != '\0') {
		log_reason(LOG_RELOAD_WARNING, reason.text);
		fprintf(out, "%s\n", reason.text);
	}
	return status;
}

/*
 * Load the file, and apply it if it is valid.
 * @param out receives the report for the operator.
 * @param text the buffer behind `out`.
 */
static enum status
reload_into(struct reload *reload, FILE *out, char **text)
{
	struct conf_changes applied;
	struct conf_changes waiting;
	struct conf *loaded = xcalloc(2, sizeof *loaded);
	const uint64_t expiry_s = tls_expiry_s(reload->tls);

	enum status status = conf_load(loaded, reload->source, out);
	if (status != OK) {
		fputs("nothing changed\n", out);
		if (fflush(out) == 0)
			log_errors(reload, *text);
	} else {
		status = try_conf(reload, &loaded[1], loaded, &applied, &waiting, out);
	}
	if (status == OK) {
		set_refusal(reload, "");
		/* This list is not used, because try_conf has already put the same changes into
		 * `applied`. */
		struct conf_changes again;
		conf_apply(reload->conf, loaded, &again, &waiting);
		reload->serves_network = serves_network(reload->conf);
		if (tls_expiry_s(reload->tls) != expiry_s)
			applied.paths[applied.n++] = "the certificate";
		report_changes(out, &applied, &waiting);
		log_configure(reload->conf->log_format, reload->conf->log_level);
		reload->on_change(reload->arg, reload->conf);
	}
	free(loaded);
	return status;
}

enum status
reload_run(struct reload *reload, char **text)
{
	enum status status = ERR_FULL;
	char line[128];
	size_t len = 0;

	*text = NULL;
	pthread_mutex_lock(&reload->mutex);
	snprintf(line, sizeof line,
	    "RELOADING=1\nMONOTONIC_USEC=%" PRIu64 "\nSTATUS=reloading the configuration",
	    clock_mono_ms() * 1000);
	systemd_notify(line);
	FILE *out = open_memstream(text, &len);
	if (out != NULL) {
		status = reload_into(reload, out, text);
		if (fclose(out) != 0)
			status = ERR_FULL;
	}
	systemd_notify("READY=1\nSTATUS=running");
	pthread_mutex_unlock(&reload->mutex);
	return status;
}

size_t
reload_dns_addresses(struct reload *reload, struct net_address out[CONF_ADDRESSES_MAX])
{
	pthread_mutex_lock(&reload->mutex);
	const size_t n = reload->conf->n_dns;
	memcpy(out, reload->conf->dns, n * sizeof out[0]);
	pthread_mutex_unlock(&reload->mutex);
	return n;
}
