/*
 * Verifies the TSIG of queries, in the order of RFC 8945 5.2, and signs
 * answers.
 */
#include "nameserver/query_tsig.h"

#include "base/check.h"
#include "dns/message.h"

uint16_t
signature_check(struct signature *out, const struct query_env *env, const struct query_view *view,
    const struct message *m)
{
	out->kind = SIGNATURE_NONE;
	out->key = NULL;
	if (m->tsig == 0)
		return RCODE_NOERROR;
	if (tsig_read(&out->tsig, m->bytes, m->len, m->tsig) != OK)
		return RCODE_FORMERR;
	const struct keyring_key *key = keyring_find(view->keyring, &out->tsig.key);
	if (key != NULL && key->until_s != 0 && view->now_s >= key->until_s)
		key = NULL;
	if (tsig_check(&out->state, &env->tsig, m, &out->tsig, key != NULL ? &key->tsig : NULL) !=
	    OK)
		return RCODE_FORMERR;
	if (out->state.error == RCODE_BADKEY || out->state.error == TSIG_BADSIG) {
		out->kind = SIGNATURE_BADKEY;
		return RCODE_NOTAUTH;
	}
	/* Check the time (RFC 8945 5.2.3). A truncated MAC (5.2.4) is reported only if the time is
	 * right. */
	if (!tsig_check_time(&out->state, view->now_s) || out->state.error != RCODE_NOERROR) {
		out->kind = SIGNATURE_BADTIME;
		return RCODE_NOTAUTH;
	}
	out->kind = SIGNATURE_GOOD;
	out->key = key;
	return RCODE_NOERROR;
}

void
signature_reserve(const struct signature *signature, struct reply *reply)
{
	if (signature->kind == SIGNATURE_NONE)
		return;
	/* Reserve no space, because the unsigned TSIG error is sent only if it fits. */
	if (signature->kind == SIGNATURE_BADKEY) {
		reply->tsig_len = (uint16_t)tsig_error_space(&signature->tsig);
		return;
	}
	size_t space = tsig_space(&signature->state);
	reply->tsig_len = (uint16_t)space;
	size_t limit = reply->limit > space ? reply->limit - space : 0;
	reply->limit = limit > reply->len ? limit : reply->len;
}

/* Append the unsigned TSIG record that reports the error (RFC 8945 5.3.2). The record may not fit,
 * because its key name and QNAME can each have 255 bytes. The client then gets only the RCODE. */
static size_t
write_error(const struct signature *signature, const struct reply *reply, size_t len)
{
	size_t max = reply->limit;

	if (reply->query->edns.is_present)
		max += EDNS_LEN; /* the OPT record is already written */
	struct writer w = writer_make(reply->bytes, max);
	w.pos += len;
	tsig_write_error(&w, &signature->tsig, signature->state.error);
	return writer_len(&w);
}

size_t
signature_finish(struct signature *signature, const struct query_env *env,
    const struct query_view *view, const struct reply *reply, size_t len)
{
	struct writer w = writer_make(reply->bytes, reply->cap);

	switch (signature->kind) {
	case SIGNATURE_NONE:
		return len;
	case SIGNATURE_BADKEY:
		return write_error(signature, reply, len);
	case SIGNATURE_GOOD:
	case SIGNATURE_BADTIME:
		break;
	}
	w.pos += len;
	/* signature_reserve has reserved the space */
	ensure(tsig_sign_reply(&w, &env->tsig, &signature->state, view->now_s) == OK);
	return writer_len(&w);
}
