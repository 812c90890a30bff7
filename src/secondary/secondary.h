/*
 * e164d as a secondary (doc/internals/stored-transfer.md). It runs in place of a registrar's
 * replication engine: one thread follows the primaries, and publishes each complete transfer to the
 * query threads. At the same serial, a secondary gives the same answers as a registrar, because it
 * runs the same code on the same records.
 *
 * The main thread calls these functions, except where they say otherwise.
 */
#ifndef SECONDARY_SECONDARY_H
#define SECONDARY_SECONDARY_H

#include "serving/serving.h"

struct secondary;

/* Check the settings of the section `primary`, and read the key file and the CA file.
 * @param apex out: the zone. @return OK; otherwise with reason. */
enum status secondary_check_conf(
    struct dname *apex, const struct conf *conf, struct reason *reason);

/*
 * Publish the saved copy of the zone, if there is one, and begin to follow the primaries. With a
 * copy, this waits up to 2 s for the changes that the copy lacks.
 * @param out set even after a failure; give it to secondary_stop.
 * @param serving has `conf` and `publish`. This function sets its `apex` and `secrets`, and the
 * thread keeps its `copy` up to date.
 * @param path of the saved copy, in a directory that the caller has locked.
 * @return OK, even if there is no saved copy and no primary answers; otherwise an error with a
 * reason.
 */
enum status secondary_start(
    struct secondary **out, struct serving *serving, const char *path, struct reason *reason);

/*
 * The two steps of a reload (serving/reload.h), on the thread that runs it. secondary_prepare reads
 * the key file and the CA file, but puts nothing into effect. After secondary_configure, the next
 * poll uses those files and the new primaries.
 * @return as secondary_check_conf.
 */
enum status secondary_prepare(
    struct secondary *secondary, const struct conf *conf, struct reason *reason);
void secondary_configure(struct secondary *secondary);

/* Whether the reload changes the key. Call this between secondary_prepare and
 * secondary_configure. */
bool secondary_has_new_key(const struct secondary *secondary);

/* Stop following, and save the copy. This waits for the disk, so call it while queries are still
 * answered. NULL is allowed. */
void secondary_end(struct secondary *secondary);

/* Free the secondary and its zone. Call this after secondary_end, once no thread reads the zone
 * anymore. NULL is allowed. */
void secondary_stop(struct secondary *secondary);

#endif
