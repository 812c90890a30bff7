/*
 * Parses an UPDATE and verifies its signature, on a query thread.
 */
#include "e164d/update_verify.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/sys/log.h"
#include "replica/intake/update_report.h"
#include "serving/no_engine.h"

size_t
update_answer_write(const struct tsig_env *env, const struct message *m, struct tsig_state *tsig,
    struct update_answer answer, uint8_t *out, size_t cap)
{
	size_t space = tsig == NULL ? 0 : tsig_space(tsig);

	answer.is_signed = tsig != NULL;
	size_t len = update_reply(m, &answer, out, cap, space);
	if (tsig == NULL)
		return len;
	struct writer w = writer_make(out, cap);
	w.pos += len;
	ensure(tsig_sign_reply(&w, env, tsig, clock_wall_ms() / 1000) ==
	    OK); /* update_reply has left the space for it */
	return writer_len(&w);
}

/*
 * Refuse a message from an unauthenticated sender. Log it anyway, because a
 * carrier with a wrong key or a broken client will ask why. The log rate-limits
 * such lines itself.
 */
static struct update_answer
refuse_unverified(const struct update_arrival *arrival, const struct dname *key,
    enum error_code error_code, const char *text)
{
	char client[NET_ADDRESS_TEXT];

	counter_add(error_code == ERROR_CODE_FORMAT ? &arrival->counters->malformed :
						      &arrival->counters->unverified,
	    1);
	update_log_refusal(LOG_UPDATE_UNVERIFIED, key,
	    net_origin_format(client, sizeof client, arrival->origin), error_code, text);
	return (struct update_answer){
		.rcode = error_code_rcode(error_code), .error_code = error_code, .text = text
	};
}

static const struct update_answer bad_version = { .rcode = RCODE_BADVERS, .text = "" };

static size_t
on_unsigned(const struct update_arrival *arrival)
{
	struct update_refusal refusal = { .error_code = ERROR_CODE_NOT_SIGNED };
	const struct message *m = &arrival->message;
	struct update_answer answer = bad_version;

	if (m->edns.version > EDNS_VERSION) {
		counter_add(&arrival->counters->unverified, 1);
	} else {
		if (update_check_zone(m, arrival->apex, &refusal) == OK)
			reason_set(&refusal.reason, "%s", error_code_text(refusal.error_code));
		answer = refuse_unverified(arrival, NULL, refusal.error_code, refusal.reason.text);
	}
	return update_answer_write(arrival->env, m, NULL, answer, arrival->out, arrival->cap);
}

/* Refuse a signature that got BADKEY or BADSIG. @param key the active key of that name, or NULL.
 * @param why holds the text of the result. */
static struct update_answer
refuse_signature(const struct update_arrival *arrival, uint16_t error, const struct tsig *tsig,
    const struct keyring_key *key, struct reason *why)
{
	char algorithm[NAME_TEXT_MAX];

	if (arrival->is_secondary) {
		struct update_answer answer =
		    refuse_unverified(arrival, &tsig->key, ERROR_CODE_NOT_OUR_ZONE,
			"this server is a secondary: send changes to a registrar");
		/* A secondary cannot tell a valid signature from a wrong one, so it explains itself
		 * to every client that signs, even without EDNS. */
		answer.is_signed = true;
		return answer;
	}
	if (error == TSIG_BADSIG)
		reason_set(why, "BADSIG: signed with another secret");
	else if (key == NULL)
		reason_set(why, "BADKEY: no such key is active");
	else
		reason_set(why, "BADKEY: the key's algorithm is %s, but the client used %.40s",
		    mac_name(key->tsig.algorithm),
		    dname_format(algorithm, sizeof algorithm, &tsig->algorithm));
	return refuse_unverified(arrival, &tsig->key, ERROR_CODE_BAD_SIGNATURE, why->text);
}

/*
 * Verify the signature. RFC 8945 5.2 requires this order: key, MAC, time, truncation. However, the
 * time of an otherwise valid message is checked only later, when the request is validated, so that
 * a retransmission gets the cached reply however late it arrives.
 */
static size_t
on_signed(struct update_arrival *arrival, const struct keyring *keyring)
{
	const struct message *m = &arrival->message;
	struct tsig_state *signer = NULL; /* signs the answer, once the MAC is known to be valid */
	struct update_answer answer;
	struct tsig tsig;
	struct tsig_state state;
	const struct keyring_key *key = NULL;

	if (tsig_read(&tsig, m->bytes, m->len, m->tsig) != OK) {
		answer = refuse_unverified(
		    arrival, NULL, ERROR_CODE_FORMAT, "the TSIG record is malformed");
		goto refused;
	}
	key = keyring_find(keyring, &tsig.key);
	if (tsig_check(&state, arrival->env, m, &tsig, key != NULL ? &key->tsig : NULL) != OK) {
		answer = refuse_unverified(arrival, &tsig.key, ERROR_CODE_FORMAT,
		    "the TSIG MAC is too long or too short for its algorithm");
		goto refused;
	}
	if (state.error == RCODE_BADKEY || state.error == TSIG_BADSIG) {
		struct reason why;
		answer = refuse_signature(arrival, state.error, &tsig, key, &why);
		/* A BADKEY or BADSIG answer is never signed (RFC 8945 5.3.2). */
		size_t len =
		    update_reply(m, &answer, arrival->out, arrival->cap, tsig_error_space(&tsig));
		struct writer w = writer_make(arrival->out, arrival->cap);
		w.pos += len;
		tsig_write_error(&w, &tsig, state.error);
		return writer_len(&w);
	}
	signer = &state;
	/* Also refuse a Time Signed of 0 here, because validation would later read it as "not
	 * signed". */
	if (state.error == RCODE_BADTRUNC || state.time_signed_s == 0) {
		bool is_late = !tsig_check_time(&state, clock_wall_ms() / 1000);
		answer = refuse_unverified(arrival, &tsig.key,
		    is_late ? ERROR_CODE_BAD_TIME : ERROR_CODE_BAD_SIGNATURE,
		    is_late ? error_code_text(ERROR_CODE_BAD_TIME) :
			      "BADTRUNC: the TSIG MAC is truncated: send it in full");
		goto refused;
	}
	arrival->tsig = state;
	answer = bad_version;
	if (m->edns.version <= EDNS_VERSION) {
		arrival->key = key;
		return 0;
	}
refused:
	return update_answer_write(arrival->env, m, signer, answer, arrival->out, arrival->cap);
}

size_t
update_verify(struct update_arrival *arrival, const struct keyring *keyring, struct blob in)
{
	arrival->key = NULL;
	arrival->tsig.error = RCODE_BADKEY;
	if (in.len < MESSAGE_HEADER || (in.data[2] & (FLAG_QR >> 8)) != 0)
		return 0; /* responses are never answered */
	counter_add(&arrival->counters->received, 1);
	enum status status = message_parse(&arrival->message, in.data, in.len);
	arrival->message.is_encrypted = net_origin_is_tls(arrival->origin);
	if (status != OK)
		return update_answer_write(arrival->env, &arrival->message, NULL,
		    refuse_unverified(
			arrival, NULL, ERROR_CODE_FORMAT, error_code_text(ERROR_CODE_FORMAT)),
		    arrival->out, arrival->cap);
	if (arrival->message.tsig == 0)
		return on_unsigned(arrival);
	return on_signed(arrival, keyring);
}
