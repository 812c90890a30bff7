/*
 * Signed DNS messages to a registrar, from wherever a carrier's key is, over
 * TCP or TLS. Answers that are not signed with the same key are refused.
 *
 * An UPDATE that gets no answer, or SERVFAIL, may have been applied. It is sent
 * again unchanged and then gets its first result, because the registrar keeps
 * receipts. Without a key nothing is signed, and nothing is sent again.
 */
#ifndef E164CTL_REMOTE_H
#define E164CTL_REMOTE_H

#include "base/bytes.h"
#include "base/hash.h"
#include "base/reason.h"
#include "base/status.h"
#include "base/sys/tls.h"
#include "dns/message.h"
#include "dns/name.h"
#include "dns/tsig.h"
#include "e164ctl/tool.h"
#include "model/attribute.h"
#include "model/rrset.h"
#include "model/scope.h"
#include "net/net.h"

#include <stdint.h>

enum {
	REMOTE_TIMEOUT_MS = 5000, /* for one answer */
	/* for one message of a transfer: it may have to wait for its turn */
	REMOTE_TRANSFER_MS = 60000,
	REMOTE_ERROR_MAX = 512, /* bytes of an explanation, with its NUL */
};

struct remote {
	struct net_address address;
	char text[NET_ADDRESS_TEXT]; /* the address as text */
	struct tls tls;              /* context NULL without --tls */
	struct hash server_key;      /* with --tls */
	struct tsig_key key;
	struct dname zone;  /* its apex */
	char role[16];      /* of our key, such as "carrier" */
	char ocn[OCN_TEXT]; /* of our key; "" if it has none */
	uint64_t slot;      /* the registrar's applied slot at that time */
};

/* A message that is being written, section after section. */
struct remote_message {
	struct writer w;
	struct blob pin; /* goes with a query; len 0: none */
	uint8_t bytes[MESSAGE_MAX];
};

/* An answer whose signature has been checked. */
struct remote_reply {
	struct message message;
	uint16_t rcode;
	/* of an extended error (RFC 8914), or "" */
	char text[REMOTE_ERROR_MAX];
	int error;         /* its code, or EDNS_ERROR_NONE */
	uint16_t id;       /* id of the query */
	uint32_t serial;   /* of the last SOA of a transfer */
	uint64_t signed_s; /* when the query was signed */
	uint8_t bytes[MESSAGE_MAX];
};

/*
 * Read the key file, and ask the registrar for its zone and for the role of the
 * key.
 *
 * @return OK; ERR_NOT_RUNNING if nobody answers, other errors; with reason.
 * Call remote_close in all cases.
 */
MUST_CHECK enum status remote_open(struct remote *out, const struct tool *tool,
    struct reason *reason);

/* Check that nobody can read a PIN on its way to the registrar.
 * @return OK; ERR_REFUSED with reason. */
MUST_CHECK enum status remote_check_private(const struct tool *tool,
    struct reason *reason);

/* Ask for zone, role and slot again. @return as remote_open. */
MUST_CHECK enum status remote_identify(struct remote *remote,
    struct reason *reason);

/* Wipe and release the keys. */
void remote_close(struct remote *remote);

/* Begin a message with its one question, or the zone of an UPDATE. */
void remote_begin(struct remote_message *m, enum dns_opcode opcode,
    const struct dname *name, uint16_t type, uint16_t class_);

/* A record to add to a message. */
struct remote_record {
	const struct dname *owner;
	uint16_t type;
	uint16_t class_;
	uint32_t ttl;
	struct blob rdata;
};

/* Append a record. If the message becomes too long, remote_ask fails. */
void remote_add(struct remote_message *m, enum message_section section,
    const struct remote_record *record);

/*
 * Sign a message, send it, and check the answer.
 *
 * @return OK, whatever the RCODE; ERR_NOT_RUNNING, ERR_TIMED_OUT, ERR_NOT_OURS
 * (not the server of --tls), ERR_REFUSED (the key or the answer's signature is
 * wrong), ERR_MALFORMED, ERR_TOO_LONG; with reason.
 */
MUST_CHECK enum status remote_ask(const struct remote *remote,
    struct remote_message *m, struct remote_reply *reply,
    struct reason *reason);

/* Called for each record of a transfer except the SOA. The data has no
 * compressed names.
 * @return false to stop. */
typedef bool remote_record_fn(void *arg, const struct dname *owner,
    const struct record *record);

/*
 * Transfer a zone record by record: all of it (AXFR, RFC 5936), or what was
 * added since a serial (IXFR, RFC 1995), if it is one that only grows. Each
 * message is checked before its records are used. A transfer that breaks off is
 * not repeated.
 *
 * @param name the zone's name. @param serial NULL: all of it.
 * @return as remote_ask; ERR_TIMED_OUT if it broke off. reply has the RCODE.
 */
MUST_CHECK enum status remote_fetch(const struct remote *remote,
    const struct dname *name, const uint32_t *serial, remote_record_fn *visit,
    void *arg, struct remote_reply *reply, struct reason *reason);

/* @return the exit code for an answer. EXIT_NO_QUORUM for SERVFAIL: try
 * again. */
int remote_exit_code(const struct remote_reply *reply);

/* Print an answer other than NOERROR to stderr. @param title what it is
 * about. */
void remote_print_refusal(const char *title, const struct remote_reply *reply);

/* Find an attribute among the TXT records of an answer.
 * @param value out: points into reply. @return false: there is none. */
bool remote_attribute(const struct remote_reply *reply, enum attribute_id id,
    struct blob *value);

#endif
