/*
 * Signed DNS messages to a registrar (RFC 8945).
 */
#include "e164ctl/remote.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/sys/file.h"
#include "base/sys/duration.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "crypto/key_file.h"
#include "crypto/tls.h"
#include "dns/message.h"
#include "dns/rdata.h"
#include "e164ctl/dns_exchange.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	KEY_TEXT_MAX = 4096, /* bytes of a key file */
	ATTEMPTS =
	    3, /* times that an UPDATE is sent if its result is unknown */
	PAUSE_MS = 100, /* between two of them */
};

static const struct tsig_env env = { .mac = &mac_ops_openssl,
	.mac_min = TSIG_MAC_MIN };

/* ----------------------------------------------------------------- messages */

void
remote_begin(struct remote_message *m, enum dns_opcode opcode,
    const struct dname *name, uint16_t type, uint16_t class_)
{
	uint16_t id;

	sec_random(&id, sizeof id);
	m->pin.len = 0;
	m->w = writer_make(m->bytes, sizeof m->bytes);
	write_u16(&m->w, id);
	write_u16(&m->w, (uint16_t)((unsigned)opcode << 11));
	write_u16(&m->w, 1);
	write_u16(&m->w, 0);
	write_u32(&m->w, 0);
	write_bytes(&m->w, name->bytes, name->len);
	write_u16(&m->w, type);
	write_u16(&m->w, class_);
}

void
remote_add(struct remote_message *m, enum message_section section,
    const struct remote_record *record)
{
	uint8_t *count = m->bytes + 4 + 2 * (size_t)section;

	write_bytes(&m->w, record->owner->bytes, record->owner->len);
	write_u16(&m->w, record->type);
	write_u16(&m->w, record->class_);
	write_u32(&m->w, record->ttl);
	write_u16(&m->w, (uint16_t)record->rdata.len);
	write_bytes(&m->w, record->rdata.data, record->rdata.len);
	put_u16(count, (uint16_t)(get_u16(count) + 1));
}

/* ------------------------------------------------------------------ answers */

/* Read the extended error (RFC 8914 2). */
static void
read_error(struct remote_reply *reply)
{
	struct blob option = message_option(&reply->message, EDNS_OPTION_ERROR);
	struct reason text = { "" }; /* replaces unprintable characters */

	reply->error = EDNS_ERROR_NONE;
	if (option.len >= 2) {
		reply->error = get_u16(option.data);
		reason_set(&text, "%.*s", (int)(option.len - 2),
		    (const char *)option.data + 2);
	}
	snprintf(reply->text, sizeof reply->text, "%s", text.text);
}

/* Explain why the server refused our signature. */
static void
explain_error(const struct remote *remote, const struct tsig *tsig,
    uint64_t now_s, struct reason *reason)
{
	struct reader r = reader_make(tsig->other.data, tsig->other.len);
	char name[NAME_TEXT_MAX];

	dname_format(name, sizeof name, &remote->key.name);
	if (tsig->error == RCODE_BADKEY) {
		reason_set(reason,
		    "%s knows no key %s for %s (BADKEY); 'e164ctl key list' on "
		    "the registrar shows its keys",
		    remote->text, name, mac_name(remote->key.algorithm));
	} else if (tsig->error == TSIG_BADSIG) {
		reason_set(reason,
		    "the key file has another secret for %s than the registrar "
		    "(BADSIG)",
		    name);
	} else if (tsig->error == RCODE_BADTIME && tsig->other.len == 6) {
		uint64_t there = (uint64_t)read_u16(&r) << 32;
		there |= read_u32(&r);
		reason_set(reason,
		    "the clock of this machine is %llu s %s that of %s, at "
		    "most 300 s are allowed (BADTIME); set it",
		    (unsigned long long)(there > now_s ? there - now_s :
							 now_s - there),
		    there > now_s ? "behind" : "ahead of", remote->text);
	} else {
		reason_set(reason, "%s refuses our signature (error %u)",
		    remote->text, tsig->error);
	}
}

static enum status
check_signature(const struct remote *remote, struct remote_reply *reply,
    struct tsig_state *state, bool is_later, struct reason *reason)
{
	struct message *m = &reply->message;
	uint64_t signed_s = reply->signed_s;
	struct tsig tsig;

	if (remote->key.mac == NULL)
		return OK;
	const char *rcode = rcode_mnemonic(m->flags & FLAG_RCODE);
	if (m->tsig == 0) {
		reason_set(reason, "%s answered %s without a signature",
		    remote->text, rcode != NULL ? rcode : "something");
		return ERR_REFUSED;
	}
	if (tsig_read(&tsig, m->bytes, m->len, m->tsig) != OK)
		return ERR_MALFORMED;
	/* the answer to BADTIME is signed with our own time (RFC 8945 5.2.3) */
	uint64_t now_s = tsig.error == RCODE_BADTIME ? signed_s :
						       clock_wall_ms() / 1000;
	enum status status = is_later ?
	    tsig_check_next(state, &env, m, &tsig, now_s) :
	    tsig_check_reply(state, &env, m, &tsig, now_s);
	if (status == ERR_REFUSED && tsig.error == 0)
		reason_set(reason,
		    "the answer of %s is not signed with our "
		    "key",
		    remote->text);
	if (tsig.error != 0) {
		explain_error(remote, &tsig, signed_s, reason);
		return ERR_REFUSED;
	}
	return status;
}

/* Parse a message of len bytes in reply->bytes and check its signature. */
static enum status
read_reply(const struct remote *remote, struct remote_reply *reply, size_t len,
    struct tsig_state *state, bool is_later, struct reason *reason)
{
	reason_set(reason, "%s sent an answer that cannot be read",
	    remote->text);
	if (len < MESSAGE_HEADER ||
	    message_parse(&reply->message, reply->bytes, len) != OK ||
	    (reply->message.flags & FLAG_QR) == 0 ||
	    reply->message.id != reply->id)
		return ERR_MALFORMED;
	enum status status = check_signature(remote, reply, state, is_later,
	    reason);
	if (status != OK)
		return status;
	reply->rcode = reply->message.flags & FLAG_RCODE;
	read_error(reply);
	return OK;
}

/* Finish a message with OPT record and signature. */
static enum status
finish(const struct remote *remote, struct remote_message *m,
    struct remote_reply *reply, struct tsig_state *state, struct reason *reason)
{
	static const uint8_t opt[EDNS_LEN - 2] = { 0, 0, TYPE_OPT,
		EDNS_UDP_SIZE >> 8, EDNS_UDP_SIZE & 0xff };

	reply->signed_s = clock_wall_ms() / 1000;
	reply->serial = 0;
	reply->id = get_u16(m->bytes);
	write_bytes(&m->w, opt, sizeof opt);
	write_u16(&m->w, m->pin.len > 0 ? (uint16_t)(4 + m->pin.len) : 0);
	if (m->pin.len > 0) {
		write_u16(&m->w, EDNS_OPTION_PIN);
		write_u16(&m->w, (uint16_t)m->pin.len);
		write_bytes(&m->w, m->pin.data, m->pin.len);
	}
	put_u16(m->bytes + 10, 1);
	if (!m->w.bad &&
	    (remote->key.mac == NULL ||
		tsig_sign_request(&m->w, &env, &remote->key, state,
		    reply->signed_s) == OK))
		return OK;
	reason_set(reason, "that is too much for one DNS message");
	return ERR_TOO_LONG;
}

/* Send a message once and wait for the answer. @return as exchange, with
 * reason. */
static enum status
send_once(const struct remote *remote, const struct remote_message *m,
    struct exchange_answer *answer, struct reason *reason)
{
	const struct blob query = { m->bytes, writer_len(&m->w) };
	const struct exchange_server server = { .address = remote->address,
		.limit_ms = answer->on_message != NULL ? REMOTE_TRANSFER_MS :
							 REMOTE_TIMEOUT_MS,
		.tls = remote->tls.context != NULL ? &remote->tls : NULL,
		.key = remote->server_key };

	reason_set(reason, "no answer from %s", remote->text);
	return exchange(&server, query, answer, reason);
}

/* Whether an UPDATE may have been applied or not. For a query SERVFAIL is a
 * result. */
static bool
is_unknown(enum status status, const struct remote_reply *reply)
{
	return status == ERR_TIMED_OUT ||
	    (status == OK && reply->rcode == RCODE_SERVFAIL &&
		(reply->message.flags >> 11 & 15) == OPCODE_UPDATE);
}

enum status
remote_ask(const struct remote *remote, struct remote_message *m,
    struct remote_reply *reply, struct reason *reason)
{
	struct exchange_answer answer = { .bytes = reply->bytes };
	struct tsig_state sent = { .key = NULL };

	enum status status = finish(remote, m, reply, &sent, reason);
	if (status != OK)
		return status;
	for (unsigned n = 1;; n++) {
		struct tsig_state state = sent;
		status = send_once(remote, m, &answer, reason);
		if (status == OK)
			status = read_reply(remote, reply, answer.len, &state,
			    false, reason);
		if (n == ATTEMPTS || remote->key.mac == NULL ||
		    !is_unknown(status, reply))
			return status;
		duration_sleep(PAUSE_MS);
	}
}

/* ---------------------------------------------------------------- transfers */

struct transfer {
	const struct remote *remote;
	struct remote_reply *reply;
	struct exchange_answer answer;
	struct tsig_state state;
	remote_record_fn *visit;
	void *arg;
	struct reason *reason;
	enum status status;
	unsigned n_soas;    /* the second one ends it, RFC 5936 2.2 */
	unsigned n_records; /* before this one */
	bool is_diff;       /* the fourth SOA ends it, RFC 1995 4 */
	bool is_later;
	bool is_incremental;
	uint8_t rdata[RDATA_MAX];
};

/* @return false to stop. */
static bool
on_record(struct transfer *transfer, const struct message_rr *rr)
{
	const struct message *m = &transfer->reply->message;
	struct record record = {
		.type = rr->type, .ttl = rr->ttl, .rdata.data = transfer->rdata
	};
	struct dname owner;
	size_t at = rr->owner;

	transfer->n_records++;
	if (rr->type == TYPE_SOA) {
		if (rr->rdlen >= SOA_TAIL_LEN)
			transfer->reply->serial = get_u32(m->bytes + rr->rdata +
			    rr->rdlen - SOA_TAIL_LEN);
		transfer->n_soas++;
		if (transfer->n_records == 2)
			transfer->is_diff = transfer->is_incremental;
		return transfer->n_soas < (transfer->is_diff ? 4 : 2);
	}
	if (dname_read(&owner, m->bytes, m->len, &at) == OK &&
	    rdata_read(transfer->rdata, sizeof transfer->rdata,
		&record.rdata.len, rr->type, m->bytes, m->len, rr->rdata,
		rr->rdlen) == OK)
		return transfer->visit(transfer->arg, &owner, &record);
	transfer->status = ERR_MALFORMED;
	return false;
}

static bool
on_message(void *arg)
{
	struct transfer *transfer = arg;
	const struct message *m = &transfer->reply->message;
	struct message_rr rr;
	bool is_more = true;

	transfer->status = read_reply(transfer->remote, transfer->reply,
	    transfer->answer.len, &transfer->state, transfer->is_later,
	    transfer->reason);
	transfer->is_later = true;
	if (transfer->status != OK || transfer->reply->rcode != RCODE_NOERROR)
		return false;
	size_t at = message_records(m);
	for (unsigned i = 0; i < m->counts[SECTION_ANSWER] && is_more; i++) {
		at = message_rr_at(m, at, &rr);
		is_more = on_record(transfer, &rr);
	}
	/* one SOA alone: nothing is newer */
	if (transfer->is_incremental && transfer->n_records == 1)
		return false;
	return is_more;
}

/* RFC 1995 3: the SOA that the client has; only its serial counts. */
static void
add_serial(struct remote_message *m, const struct dname *zone, uint32_t serial)
{
	uint8_t rdata[2 + SOA_TAIL_LEN] = { 0 }; /* both names are the root */
	const struct remote_record soa = { .owner = zone,
		.type = TYPE_SOA,
		.class_ = CLASS_IN,
		.rdata = { rdata, sizeof rdata } };

	put_u32(rdata + 2, serial);
	remote_add(m, SECTION_AUTHORITY, &soa);
}

enum status
remote_fetch(const struct remote *remote, const struct dname *name,
    const uint32_t *serial, remote_record_fn *visit, void *arg,
    struct remote_reply *reply, struct reason *reason)
{
	struct remote_message *m = xcalloc(1, sizeof *m);
	struct transfer *transfer = xcalloc(1, sizeof *transfer);

	*transfer = (struct transfer){ .remote = remote,
		.reply = reply,
		.visit = visit,
		.arg = arg,
		.reason = reason,
		.is_incremental = serial != NULL,
		.answer = { .bytes = reply->bytes,
		    .on_message = on_message,
		    .arg = transfer } };
	remote_begin(m, OPCODE_QUERY, name,
	    serial != NULL ? TYPE_IXFR : TYPE_AXFR, CLASS_IN);
	if (serial != NULL)
		add_serial(m, name, *serial);
	enum status status = finish(remote, m, reply, &transfer->state, reason);
	if (status == OK)
		status = send_once(remote, m, &transfer->answer, reason);
	if (status == ERR_TIMED_OUT)
		reason_set(reason, "the transfer from %s broke off",
		    remote->text);
	if (status == OK)
		status = transfer->status;
	free(m);
	free(transfer);
	return status;
}

int
remote_exit_code(const struct remote_reply *reply)
{
	if (reply->rcode == RCODE_NOERROR)
		return EXIT_DONE;
	return reply->rcode == RCODE_SERVFAIL ? EXIT_NO_QUORUM : EXIT_REFUSED;
}

void
remote_print_refusal(const char *title, const struct remote_reply *reply)
{
	const char *rcode = rcode_mnemonic(reply->rcode);
	const char *text = reply->text[0] == '\0' &&
		reply->rcode == RCODE_SERVFAIL ?
	    "the registrar cannot decide now; try again" :
	    reply->text;

	size_t len = strlen(title); /* most reasons begin with it */
	if (strncmp(text, title, len) == 0 && strncmp(text + len, ": ", 2) == 0)
		text += len + 2;
	fprintf(stderr, "e164ctl: %s: %s%s%s\n", title,
	    rcode != NULL ? rcode : "refused", text[0] != '\0' ? ": " : "",
	    text);
}

/* ------------------------------------------------------------------ opening */

static enum status
load_key(struct remote *out, const char *path, struct reason *reason)
{
	char text[KEY_TEXT_MAX];
	struct key_file key;
	struct reason why = { "" };
	size_t len = 0;

	enum status status = file_load(path, text, sizeof text, &len, reason);
	if (status != OK)
		return status;
	status = key_file_parse(&key, text, len, &why);
	sec_wipe(text, sizeof text);
	if (status != OK) {
		reason_set(reason, "%s: %s", path, why.text);
		return status;
	}
	out->key.name = key.name;
	out->key.algorithm = key.algorithm;
	out->key.mac = mac_ops_openssl.prepare(key.algorithm, key.secret,
	    key.len);
	sec_wipe(&key, sizeof key);
	return OK;
}

/* Copy the value of "name=value" to out, if the string has this name and the
 * value fits. */
static void
read_value(struct blob string, const char *name, char *out, size_t cap)
{
	size_t len = strlen(name);

	if (string.len <= len || memcmp(string.data, name, len) != 0 ||
	    string.len - len >= cap)
		return;
	memcpy(out, string.data + len, string.len - len);
	out[string.len - len] = '\0';
}

/* Read zone, role and OCN from the TXT record of the answer. @return false:
 * it names no zone. */
static bool
read_identity(struct remote *out, const struct remote_reply *reply)
{
	char zone[DNAME_MAX + 1] = "";
	char digits[APEX_DIGITS_CAP] = "";
	char slot[21] = "0";
	const struct message *m = &reply->message;
	struct message_rr rr;

	(void)message_rr_at(m, message_records(m), &rr);
	struct reader r = reader_make(m->bytes + rr.rdata, rr.rdlen);
	while (reader_left(&r) > 0) {
		size_t len = read_u8(&r);
		struct blob string = { reader_advance(&r, len), len };
		if (string.data == NULL)
			return false;
		read_value(string, "zone=", zone, sizeof zone);
		read_value(string, "prefix=", digits, sizeof digits);
		read_value(string, "role=", out->role, sizeof out->role);
		read_value(string, "ocn=", out->ocn, sizeof out->ocn);
		read_value(string, "slot=", slot, sizeof slot);
	}
	out->slot = strtoull(slot, NULL, 10);
	return dname_parse(&out->zone, zone, strlen(zone), NULL) == OK &&
	    apex_set_digits(&out->zone, digits) == OK;
}

/* Ask the registrar for its zone and for the role of our key
 * (nameserver/chaos.h). */
enum status
remote_identify(struct remote *out, struct reason *reason)
{
	static const char who[] = "whoami.e164d.";
	struct remote_message *m = xcalloc(1, sizeof *m);
	struct remote_reply *reply = xcalloc(1, sizeof *reply);
	struct dname name;
	bool is_known = false;

	enum status status = dname_parse(&name, who, sizeof who - 1, NULL);
	ensure(status == OK);
	remote_begin(m, OPCODE_QUERY, &name, TYPE_TXT, CLASS_CH);
	status = remote_ask(out, m, reply, reason);
	if (status == OK && reply->rcode == RCODE_NOERROR &&
	    reply->message.counts[SECTION_ANSWER] == 1)
		is_known = read_identity(out, reply);
	if (status == OK && !is_known) {
		reason_set(reason, "%s does not name its zone: is it e164d?",
		    out->text);
		status = ERR_MALFORMED;
	}
	free(m);
	free(reply);
	return status;
}

enum status
remote_check_private(const struct tool *tool, struct reason *reason)
{
	char text[NET_ADDRESS_TEXT];

	if (tool->tls != NULL || net_address_is_loopback(tool->server))
		return OK;
	net_address_format(text, sizeof text, tool->server);
	reason_set(reason,
	    "nothing was sent: without TLS everybody on the way to %s "
	    "could read the PIN; use --tls and an address of the "
	    "registrar's listen.tls, or run this on its machine",
	    text);
	return ERR_REFUSED;
}

enum status
remote_open(struct remote *out, const struct tool *tool, struct reason *reason)
{
	memset(out, 0, sizeof *out);
	out->address = *tool->server;
	net_address_format(out->text, sizeof out->text, &out->address);
	if (tool->tls != NULL) {
		out->server_key = *tool->tls;
		tls_open_client(&out->tls);
	}
	enum status status = tool->key == NULL ?
	    OK :
	    load_key(out, tool->key, reason);
	if (status != OK)
		return status;
	return remote_identify(out, reason);
}

void
remote_close(struct remote *remote)
{
	mac_ops_openssl.release(remote->key.mac);
	remote->key.mac = NULL;
	tls_close(&remote->tls);
}

bool
remote_attribute(const struct remote_reply *reply, enum attribute_id id,
    struct blob *value)
{
	size_t at = message_records(&reply->message);
	struct message_rr rr;

	for (unsigned i = 0; i < reply->message.counts[SECTION_ANSWER]; i++) {
		at = message_rr_at(&reply->message, at, &rr);
		const struct blob rdata = { reply->bytes + rr.rdata, rr.rdlen };
		if (rr.type == TYPE_TXT && attribute_is(rdata, id, value))
			return true;
	}
	return false;
}
