/*
 * Bootstraps the first registrar of a new cluster: `e164ctl init`. This creates its state directory
 * and writes slot 1, the first entry of the cluster's log. Slot 1 holds the SOA, the NS records and
 * their addresses, the delegation of w.<zone> (for whois data), and the numbering authority's key.
 * It is validated and decided like any later slot. This code runs on one thread, in e164ctl or in
 * `e164d --init` before the server starts.
 */
#ifndef REPLICA_SETUP_INIT_H
#define REPLICA_SETUP_INIT_H

#include "base/reason.h"
#include "base/status.h"
#include "conf/conf.h"
#include "dns/name.h"
#include "model/country.h"

#include <stddef.h>
#include <stdint.h>

enum { INIT_NS_MAX = 20 }; /* the limit on name servers */

struct init_ns {
	struct dname name;
	struct net_address address; /* its port does not matter */
};

struct init_options {
	struct dname zone;
	char country[COUNTRY_TEXT]; /* may be empty */
	uint32_t serial;            /* the zone's first serial; 0 means 1 */
	struct init_ns ns[INIT_NS_MAX];
	size_t n_ns; /* if 0, use ns1.<zone> at the first listen.dns address */
};

/* Parse the value of --ns, NAME=ADDRESS. @param zone completes a relative name.
 * @return OK; ERR_MALFORMED with reason. */
enum status init_ns_parse(
    struct init_ns *out, const char *text, const struct dname *zone, struct reason *reason);

/*
 * Create the state directory conf->state. It contains authority.key, in the
 * format of tsig-keygen, and backup.key, the private key for backups.
 * @return OK if everything is durable, so that e164d can be started; ERR_BAD_VALUE if the options
 * are invalid; ERR_IO, ERR_FULL; the errors of state_dir_create. An error sets `reason` and leaves
 * no state behind.
 */
enum status init_cluster(
    const struct conf *conf, const struct init_options *options, struct reason *reason);

#endif
