/*
 * Makes TLS contexts of certificate files. See certificate.h.
 */
#include "api/web/certificate.h"

#include "base/check.h"
#include "crypto/tls.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

/* In our order of preference (RFC 7301). */
static const unsigned char protocols[] = "\2h2\10http/1.1";

static int
choose_protocol(SSL *ssl, const unsigned char **out, unsigned char *out_len,
    const unsigned char *in, unsigned in_len, void *arg)
{
	unsigned char *chosen = NULL;

	(void)ssl;
	(void)arg;
	if (SSL_select_next_proto(&chosen, out_len, protocols,
		sizeof protocols - 1, in, in_len) != OPENSSL_NPN_NEGOTIATED)
		return SSL_TLSEXT_ERR_ALERT_FATAL;
	*out = chosen;
	return SSL_TLSEXT_ERR_OK;
}

static SSL_CTX *
make_context(const struct certificate *certificate)
{
	SSL_CTX *tls = SSL_CTX_new(TLS_server_method());

	if (tls == NULL || !tls_limit_groups(tls))
		check_fail("memory", "a TLS context", __FILE__, __LINE__);
	SSL_CTX_set_min_proto_version(tls, TLS1_2_VERSION);
	SSL_CTX_set_options(tls, SSL_OP_NO_RENEGOTIATION);
	SSL_CTX_set_mode(tls, SSL_MODE_RELEASE_BUFFERS);
	SSL_CTX_set_alpn_select_cb(tls, choose_protocol, NULL);
	if (SSL_CTX_use_certificate_chain_file(tls, certificate->chain) == 1 &&
	    SSL_CTX_use_PrivateKey_file(tls, certificate->private_key,
		SSL_FILETYPE_PEM) == 1 &&
	    SSL_CTX_check_private_key(tls) == 1)
		return tls;
	SSL_CTX_free(tls);
	return NULL;
}

enum status
certificate_load(struct certificate *certificate, SSL_CTX **tls,
    struct reason *reason)
{
	const char *paths[] = { certificate->chain, certificate->private_key };
	struct timespec now[2];

	for (unsigned i = 0; i < 2; i++) {
		struct stat info;
		if (stat(paths[i], &info) != 0) {
			reason_set(reason, "cannot open %s: %s", paths[i],
			    strerror(errno));
			return ERR_IO;
		}
		now[i] = info.st_mtim;
	}
	if (memcmp(now, certificate->seen, sizeof now) == 0)
		return ERR_NOT_FOUND;
	memcpy(certificate->seen, now, sizeof now);
	ERR_clear_error();
	SSL_CTX *next = make_context(certificate);
	if (next == NULL) {
		reason_set(reason,
		    "%s and %s do not fit together, or are no PEM files (%s)",
		    paths[0], paths[1],
		    ERR_reason_error_string(ERR_peek_error()));
		ERR_clear_error();
		memset(certificate->seen, 0, sizeof certificate->seen);
		return ERR_CORRUPT;
	}
	SSL_CTX_free(*tls);
	*tls = next;
	return OK;
}
