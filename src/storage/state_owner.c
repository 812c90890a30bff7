/*
 * Checks the owner and mode of a state directory before a program uses it. Single-threaded.
 */
#include "storage/state_owner.h"

#include "base/sys/file.h"
#include "storage/state_dir.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

static bool
is_group_volume(const char *path)
{
	struct stat info;

	return stat(path, &info) == 0 &&
	    (info.st_mode & (S_ISGID | S_IWGRP | S_IWOTH)) == (S_ISGID | S_IWGRP) &&
	    (info.st_uid == 0 || info.st_uid == geteuid()) &&
	    (info.st_gid == getegid() || group_member(info.st_gid));
}

/* Remove the group's permissions from a directory, and from those of its entries that we own. There
 * is no need to recurse, because the group can then no longer enter the subdirectories. Failures
 * are not reported here: the code that loads a secret file refuses one that others can read. */
static void
remove_group_access(const char *path)
{
	DIR *dir = opendir(path);
	bool is_complete = true;
	struct stat info;

	if (dir == NULL)
		return;
	for (const struct dirent *entry; (entry = readdir(dir)) != NULL;) {
		if (state_dir_is_content(entry->d_name) &&
		    fstatat(dirfd(dir), entry->d_name, &info, AT_SYMLINK_NOFOLLOW) == 0 &&
		    info.st_uid == geteuid() && !S_ISLNK(info.st_mode) &&
		    fchmodat(dirfd(dir), entry->d_name, info.st_mode & (S_IRWXU | S_IRWXO),
			AT_SYMLINK_NOFOLLOW) != 0)
			is_complete = false;
	}
	/* Change the directory's own mode last, so that the next start repeats an incomplete
	 * pass. */
	if (is_complete)
		(void)fchmod(dirfd(dir), 0700);
	closedir(dir);
}

enum status
state_owner_claim(const char *path, struct reason *reason)
{
	char identity[STATE_FILE_MAX];
	char unfinished[STATE_FILE_MAX];
	struct stat info;

	snprintf(identity, sizeof identity, "%s/identity", path);
	snprintf(unfinished, sizeof unfinished, "%s/identity.new", path);
	const bool has_state = stat(identity, &info) == 0 || stat(unfinished, &info) == 0;
	if (is_group_volume(path)) {
		if (has_state && info.st_uid == geteuid())
			remove_group_access(path);
	} else if (file_check_owner(path, reason) != OK) {
		const struct reason why = *reason;
		if (!has_state && access(path, W_OK) == 0 && geteuid() != 0)
			reason_set(
			    reason, "%.400s; or keep the state in a new subdirectory", why.text);
		return ERR_REFUSED;
	}
	return file_check_owner(identity, reason);
}
