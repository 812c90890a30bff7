/*
 * Sends NOTIFY (RFC 1996) to the configured secondaries as soon as the zone changes. A secondary
 * gets the next message only after answering the previous one, so one message may cover several
 * changes. A NOTIFY is retransmitted with backoff until the secondary has answered and caught up.
 * The notifier has its own thread.
 */
#ifndef REPLICA_SERVICE_NOTIFIER_H
#define REPLICA_SERVICE_NOTIFIER_H

#include "base/status.h"
#include "conf/conf.h"
#include "dns/tsig.h"
#include "replica/report.h"
#include "serving/publish.h"

#include <stdint.h>

enum {
	NOTIFIER_GAP_MS = 10,    /* between an answer and the next message */
	NOTIFIER_RETRY_MS = 500, /* until the first retry; doubles with each retry */
	NOTIFIER_RETRY_MAX_MS = 60 * 1000,
	NOTIFIER_SILENT = 5,          /* unanswered messages before a warning is logged */
	NOTIFIER_CHECK_MS = 2 * 1000, /* between two queries for the SOA */
};

struct notifier;

/*
 * Start the thread. It sends nothing before notifier_configure.
 * @param apex, tsig, publish must outlive the notifier.
 * @return OK; ERR_BUSY if no thread can be made.
 */
enum status notifier_start(struct notifier **out, const struct dname *apex,
    const struct tsig_env *tsig, struct publish *publish);

/*
 * Copy the list of secondaries from the configuration. The server must already
 * be listening, because secondaries react immediately. Any thread may call it.
 */
void notifier_configure(struct notifier *notifier, const struct conf *conf);

/* Stop notifying. Call this before the server stops listening. NULL is allowed. */
void notifier_mute(struct notifier *notifier);

/* Tell the notifier that the zone is now served with this serial. Any thread may call this.
 * `notifier` may be NULL. */
void notifier_on_publish(struct notifier *notifier, uint32_t serial);

/* Tell the notifier whether the cluster may have changes that this registrar lacks. While that is
 * so, the notifier does not conclude that a secondary is ahead. Any thread may call it. */
void notifier_set_stale(struct notifier *notifier, bool is_stale);

/*
 * Report the secondaries and their serials (replica/service/secondary_check.h). Any thread may call
 * this. `notifier` may be NULL.
 * @return the number of secondaries in `out`.
 */
size_t notifier_report(
    struct notifier *notifier, struct engine_secondary out[CONF_SECONDARIES_MAX]);

/* Tell the notifier that serving has stopped or resumed (publish_shut). Any thread may call it.
 * NULL is allowed. */
void notifier_wake(const struct notifier *notifier);

/* Stop the thread. NULL is allowed. */
void notifier_stop(struct notifier *notifier);

#endif
