/* Checks the type and size of a PEM file (pem_file.h). */
#include "crypto/pem_file.h"

#include <sys/stat.h>

enum status
pem_file_check(const char *path, struct reason *reason)
{
	struct stat info;

	if (stat(path, &info) != 0 || (S_ISREG(info.st_mode) && info.st_size <= PEM_BUNDLE_MAX))
		return OK;
	reason_set(reason, "%.300s must be a regular file of at most %d MiB, in PEM format", path,
	    PEM_BUNDLE_MAX >> 20);
	return ERR_MALFORMED;
}
