/*
 * The file RUNNING says that the databases are complete as long as the system
 * runs. A process that is killed leaves all its writes with the system, so the
 * next one need not read the whole store before its first change. The file
 * counts only under these conditions:
 *
 *	- The system has not started again: it may have lost writes then.
 *	- The databases are the same files, and nobody has changed them after
 *	  the last write of Berkeley DB. Each write sets the time of RUNNING.
 *	- No write was under way. The system copies it in pieces of 4 KiB, so a
 *	  killed process can leave half a page. During a write the time of
 *	  RUNNING is 1970, which is before all changes of the databases. Pages
 *	  are written one by one, so a longer write goes to the log. A kill
 *	  during that one does no harm: recovery cuts off half a record.
 *
 * The file is never synced, and errors are ignored: without it the next start
 * takes longer, no more.
 */
#include "store/internal.h"

#include "sys/file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	BOOT_CAP = 64,                  /* bytes of the boot id, with NUL */
	TEXT_CAP = 256,                 /* bytes of the file, with NUL */
	PATH_CAP = STORE_PATH_CAP + 16, /* bytes with NUL */
};

static const char running_name[] = "RUNNING";
static const char boot_path[] = "/proc/sys/kernel/random/boot_id";

/* Berkeley DB has one set of functions for all environments of a process, so
 * one store at a time has the file. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static const struct store *holder;
static int holder_fd;
static unsigned n_writes; /* under way */

static char *
path_of(char out[PATH_CAP], const struct store *store, const char *name)
{
	snprintf(out, PATH_CAP, "%s/%s", store->directory, name);
	return out;
}

/* Whether a file has changed after a time. */
static bool
is_changed_after(const struct stat *info, const struct timespec *time)
{
	return info->st_ctim.tv_sec != time->tv_sec ?
	    info->st_ctim.tv_sec > time->tv_sec :
	    info->st_ctim.tv_nsec > time->tv_nsec;
}

/* Make the text of the file. @param written time of the last write; NULL: any.
 * @return false: a database has changed later, or something is not known. */
static bool
describe(char out[TEXT_CAP], const struct store *store,
    const struct timespec *written)
{
	char path[PATH_CAP];
	char boot[BOOT_CAP] = "";
	struct stat records;
	struct stat meta;
	struct reason unused;
	size_t len = 0;

	if (stat(path_of(path, store, "records.db"), &records) != 0 ||
	    stat(path_of(path, store, "meta.db"), &meta) != 0 ||
	    file_load(boot_path, boot, sizeof boot - 1, &len, &unused) != OK ||
	    len == 0)
		return false;
	snprintf(out, TEXT_CAP, "%ju %ju %ju %s", (uintmax_t)records.st_dev,
	    (uintmax_t)records.st_ino, (uintmax_t)meta.st_ino, boot);
	return written == NULL ||
	    !(is_changed_after(&records, written) ||
		is_changed_after(&meta, written));
}

bool
running_is_marked(const struct store *store)
{
	char path[PATH_CAP];
	char text[TEXT_CAP] = "";
	char wanted[TEXT_CAP];
	struct stat info;
	struct reason unused;
	size_t len = 0;

	path_of(path, store, running_name);
	return stat(path, &info) == 0 &&
	    file_load(path, text, sizeof text - 1, &len, &unused) == OK &&
	    describe(wanted, store, &info.st_mtim) && strcmp(text, wanted) == 0;
}

/* Set the time of the file. Under lock. @return false: that failed. */
static bool
set_time(void)
{
	static const struct timespec long_ago[2] = { { .tv_sec = 0 } };

	return futimens(holder_fd, n_writes > 0 ? long_ago : NULL) == 0;
}

void
running_mark(const struct store *store)
{
	char path[PATH_CAP];
	char final[PATH_CAP];
	char text[TEXT_CAP];

	if (!describe(text, store, NULL))
		return;
	path_of(path, store, "RUNNING.new");
	path_of(final, store, running_name);
	pthread_mutex_lock(&lock);
	if (holder == NULL) {
		holder_fd = open(path,
		    O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW,
		    0600);
		if (holder_fd >= 0 &&
		    write(holder_fd, text, strlen(text)) > 0 && set_time() &&
		    rename(path, final) == 0)
			holder = store;
		else if (holder_fd >= 0)
			(void)close(holder_fd);
	}
	pthread_mutex_unlock(&lock);
}

void
running_unmark(const struct store *store)
{
	char path[PATH_CAP];

	pthread_mutex_lock(&lock);
	if (holder == store) {
		(void)close(holder_fd);
		holder = NULL;
	}
	(void)unlink(path_of(path, store, running_name));
	pthread_mutex_unlock(&lock);
}

/* @param more 1, 0 or -1. @param is_sound false: empty the file, so that it
 * never counts again. */
static void
count_write(int more, bool is_sound)
{
	const int error = errno;

	pthread_mutex_lock(&lock);
	n_writes += (unsigned)more;
	if (holder != NULL && !(is_sound && set_time()))
		(void)!ftruncate(holder_fd, 0);
	pthread_mutex_unlock(&lock);
	errno = error;
}

void
running_begin_write(size_t len)
{
	if (len <= STORE_PAGE)
		count_write(1, true);
}

void
running_end_write(size_t len, bool is_complete)
{
	count_write(len <= STORE_PAGE ? -1 : 0, is_complete);
}
