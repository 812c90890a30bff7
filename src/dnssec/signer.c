/* The signer of signer.h. */
#include "dnssec/signer.h"

bool
signer_sign(struct signer *signer, struct sign_job *jobs, size_t n, bool keeps)
{
	size_t n_missing = 0;

	for (size_t i = 0; i < n; i++) {
		struct sign_job *job = &jobs[i];
		signer->hash->blake2b(&job->hash, job->data.data,
		    job->data.len);
		if (!signature_cache_get(signer->cache, &job->hash,
			job->signature))
			jobs[n_missing++] = *job;
	}
	counter_add(&signer->n_cached, n - n_missing);
	if (n_missing == 0)
		return true;
	if (!signer->ops.sign(signer->ops.arg, jobs, n_missing))
		return false;
	counter_add(&signer->n_made, n_missing);
	for (size_t i = 0; i < n_missing && keeps; i++)
		signature_cache_put(signer->cache, &jobs[i].hash,
		    jobs[i].signature);
	return true;
}
