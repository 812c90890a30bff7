/*
 * Generates Ed25519 keys and signs with them. A large batch is spread over temporary threads, since
 * starting a thread takes only as long as making one or two signatures.
 */
#include "crypto/sign.h"

#include "base/check.h"
#include "base/sys/thread.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "zone/rrsig.h"

#include <pthread.h>
#include <sodium.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

enum {
	THREADS_MAX = 16,
	JOBS_PER_THREAD = 32, /* use at most one thread per this many jobs */
};

_Static_assert(SIGNING_PUBLIC_LEN == crypto_sign_PUBLICKEYBYTES, "public key");
_Static_assert(SIGNING_SEALED_LEN == crypto_sign_SECRETKEYBYTES + SEAL_EXTRA, "private key");
_Static_assert(RRSIG_SIGNATURE == crypto_sign_BYTES, "signature");
_Static_assert(SIGNING_DIGEST_LEN == crypto_hash_sha256_BYTES, "digest");

void
sign_key_generate(
    struct signing_key *out, const struct dname *apex, const struct cluster_secrets *secrets)
{
	uint8_t private[crypto_sign_SECRETKEYBYTES];
	uint8_t named[RRSIG_NAME_MAX + SIGNING_DNSKEY_LEN];

	*out = (struct signing_key){ .ready = 0 };
	ensure(crypto_sign_keypair(out->public, private) == 0);
	(void)secret_seal(out->sealed, private, sizeof private, secrets);
	sec_wipe(private, sizeof private);
	/* Compute the digest for the DS record (RFC 4034 5.1.4). */
	size_t len = rrsig_name(named, apex, (struct blob){ .data = NULL });
	signing_dnskey(named + len, out);
	crypto_hash_sha256(out->digest, named, len + SIGNING_DNSKEY_LEN);
}

/* Decrypt a private key, and check that it belongs to key->public. In libsodium, the second half of
 * a private key is the public key. */
static bool
key_open(uint8_t out[crypto_sign_SECRETKEYBYTES], const struct signing_key *key,
    const struct cluster_secrets *secrets)
{
	return secret_open(out, key->sealed, sizeof key->sealed, secrets) == OK &&
	    memcmp(out + crypto_sign_SEEDBYTES, key->public, sizeof key->public) == 0;
}

bool
sign_key_is_usable(const struct signing_key *key, const struct cluster_secrets *secrets)
{
	uint8_t private[crypto_sign_SECRETKEYBYTES];
	bool is_usable = key_open(private, key, secrets);

	sec_wipe(private, sizeof private);
	return is_usable;
}

/* A batch of signatures to make. Each thread takes the job at `next` until none is left. */
struct work {
	const struct cluster_secrets *secrets;
	const struct sign_job *jobs;
	size_t n;
	atomic_size_t next;
	atomic_bool has_failed;
	pthread_t others[THREADS_MAX - 1];
	size_t n_others;
};

static void *
do_work(void *arg)
{
	struct work *work = arg;
	uint8_t private[crypto_sign_SECRETKEYBYTES];
	const struct signing_key *decrypted_key = NULL;
	size_t i;

	while ((i = atomic_fetch_add(&work->next, 1)) < work->n) {
		const struct sign_job *job = &work->jobs[i];
		if (job->key != decrypted_key && !key_open(private, job->key, work->secrets)) {
			work->has_failed = true;
			break;
		}
		decrypted_key = job->key;
		crypto_sign_detached(job->signature, NULL, job->data.data + SIGNING_PUBLIC_LEN,
		    job->data.len - SIGNING_PUBLIC_LEN, private);
	}
	sec_wipe(private, sizeof private);
	return NULL;
}

static bool
sign(void *arg, const struct sign_job *jobs, size_t n)
{
	const struct sign_env *env = arg;
	struct work work = { .secrets = env->secrets, .jobs = jobs, .n = n };

	do_work(&work);
	return !work.has_failed;
}

static void *
begin(void *arg, const struct sign_job *jobs, size_t n)
{
	const struct sign_env *env = arg;
	size_t n_threads = n / JOBS_PER_THREAD; /* including the calling thread */

	if (n_threads > env->n_threads)
		n_threads = env->n_threads;
	if (n_threads > THREADS_MAX)
		n_threads = THREADS_MAX;
	if (n_threads <= 1)
		return NULL;
	struct work *work = xcalloc(1, sizeof *work);
	*work = (struct work){ .secrets = env->secrets, .jobs = jobs, .n = n };
	/* If a thread cannot be started, the others and the caller share its jobs. */
	while (work->n_others + 1 < n_threads &&
	    thread_spawn(&work->others[work->n_others], "sign", do_work, work) == 0)
		work->n_others++;
	return work;
}

static bool
end(void *arg)
{
	struct work *work = arg;

	do_work(work);
	while (work->n_others > 0)
		pthread_join(work->others[--work->n_others], NULL);
	bool is_signed = !work->has_failed;
	free(work);
	return is_signed;
}

struct sign_ops
sign_ops_sodium(struct sign_env *env)
{
	return (struct sign_ops){ .arg = env, .sign = sign, .begin = begin, .end = end };
}
