/*
 * Makes the first registrar of a new cluster: `e164ctl init`. Creates its state
 * directory and decides slot 1, which has SOA, NS and their addresses, the zone
 * cut at w, and the authority's key. Slot 1 is judged and decided like every
 * later slot. Offline, one thread.
 */
#ifndef REPLICA_SETUP_INIT_H
#define REPLICA_SETUP_INIT_H

#include "base/reason.h"
#include "base/status.h"
#include "dns/name.h"
#include "net/conf/conf.h"

#include <stddef.h>
#include <stdint.h>

enum { INIT_NS_MAX = 20 }; /* name servers */

struct init_ns {
	struct dname name;
	struct net_address address; /* its port does not matter */
};

struct init_options {
	struct dname zone;
	uint32_t serial; /* of the first version; 0: 1 */
	struct init_ns ns[INIT_NS_MAX];
	size_t n_ns; /* 0: ns1.<zone>, at the settings' first dns address */
};

/*
 * Make the state directory settings->state, and in it authority.key, a key file
 * as tsig-keygen writes them, and backup.key, the private key for backups.
 * @return OK: all is durable, and e164d can be started. Otherwise no state is
 * left: as state_dir_create; ERR_BAD_VALUE: the options are wrong; ERR_IO,
 * ERR_FULL; with reason.
 */
MUST_CHECK enum status init_cluster(const struct conf *conf,
    const struct init_options *options, struct reason *reason);

#endif
