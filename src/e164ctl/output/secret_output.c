/*
 * Makes the file that receives a command's secrets private.
 */
#include "e164ctl/output/secret_output.h"

#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

bool
secret_output_protect(void)
{
	struct stat file;

	if (fstat(STDOUT_FILENO, &file) != 0 || !S_ISREG(file.st_mode))
		return true;
	/* Only the owner can change the mode. That may be another user, as after `sudo -u e164d
	 * e164ctl ... >FILE`. Accept the file then, unless it is open to everybody. */
	if (fchmod(STDOUT_FILENO, file.st_mode & S_IRWXU) == 0 || (file.st_mode & S_IROTH) == 0)
		return true;
	(void)fputs("e164ctl: all users can read the output file, and e164ctl may not change its "
		    "mode: run 'chmod 600' on it, and repeat the command\n",
	    stderr);
	return false;
}
