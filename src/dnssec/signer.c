/* The signer of signer.h. */
#include "dnssec/signer.h"

void
signer_look_up(struct signer *signer, struct sign_batch *batch)
{
	size_t n_missing = 0;

	for (size_t i = 0; i < batch->n; i++) {
		struct sign_job *job = &batch->jobs[i];
		signer->hash->blake2b(&job->hash, job->data.data,
		    job->data.len);
		if (!signature_cache_get(signer->cache, &job->hash,
			job->signature))
			batch->jobs[n_missing++] = *job;
	}
	counter_add(&signer->n_cached, batch->n - n_missing);
	batch->n = n_missing;
}

void
signer_begin(struct signer *signer, struct sign_batch *batch)
{
	if (signer->ops.begin != NULL)
		batch->work = signer->ops.begin(signer->ops.arg, batch->jobs,
		    batch->n);
}

bool
signer_end(struct signer *signer, struct sign_batch *batch)
{
	const struct sign_batch due = *batch;

	*batch = (struct sign_batch){ .n = 0 };
	if (due.n == 0)
		return true;
	bool is_made = due.work != NULL ?
	    signer->ops.end(due.work) :
	    signer->ops.sign(signer->ops.arg, due.jobs, due.n);
	if (!is_made)
		return false;
	counter_add(&signer->n_made, due.n);
	for (size_t i = 0; i < due.n && due.keeps; i++)
		signature_cache_put(signer->cache, &due.jobs[i].hash,
		    due.jobs[i].signature);
	return true;
}
