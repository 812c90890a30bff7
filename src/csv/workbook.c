/*
 * Runs the Python program that converts a workbook, and reads its report. The program sets its own
 * limits on memory and CPU time; src/workbook/README.md describes it. The child gets four files and
 * a lifeline, and nothing else: no other descriptor, no environment, and no memory of this process.
 * The files that it writes are in memory, because a container may have no directory for temporary
 * files.
 */
#include "csv/workbook.h"

#include "base/sys/clock.h"
#include "base/sys/file.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define PYTHON "/usr/bin/python3"

enum {
	CHILDREN_MAX = 2,
	TURN_TIMEOUT_S = 60,
	CHILD_TIMEOUT_S = 180, /* by the clock, so it allows for a busy machine */
	POLL_MS = 5,
	EXIT_REFUSED = 65, /* the exit code with which the child blames the workbook */
};

/* The descriptors of the child. */
enum { FD_WORKBOOK, FD_CSV, FD_REPORT, FD_PROGRAM, N_FDS };
enum { FD_LIFELINE = N_FDS };

/* The Python program that converts a workbook to CSV: two modules, with a NUL between them. */
static const uint8_t program[] = {
#embed "../workbook/e164_format.py" suffix(, 0, )
#embed "../workbook/e164_workbook.py"
};

/* Runs that program. 3 is FD_PROGRAM. */
static const char loader[] = "import sys\n"
			     "texts = open(3).read().split('\\0')\n"
			     "module = sys.modules['e164_format'] = type(sys)('e164_format')\n"
			     "exec(compile(texts[0], 'e164_format.py', 'exec'), vars(module))\n"
			     "exec(compile(texts[1], 'e164_workbook.py', 'exec'))\n";

static atomic_int n_children;

bool
workbook_begins_with(struct blob start)
{
	static const char zip[] = "PK\x03\x04";
	static const char ole[] = "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"; /* .xls, or encrypted */

	return (start.len >= strlen(zip) && memcmp(start.data, zip, strlen(zip)) == 0) ||
	    (start.len >= strlen(ole) && memcmp(start.data, ole, strlen(ole)) == 0);
}

/* Sleep briefly. @return false, with a reason, if the caller no longer wants the workbook. */
static bool
keep_waiting(struct workbook_watch watch, struct reason *reason)
{
	(void)poll(NULL, 0, POLL_MS);
	if (watch.should_stop == NULL || !watch.should_stop(watch.arg))
		return true;
	reason_set(reason, "the call was canceled before the workbook was read: try again");
	return false;
}

/* Wait until fewer than CHILDREN_MAX children run, and count one more. */
static enum status
take_turn(struct workbook_watch watch, struct reason *reason)
{
	const uint64_t deadline_ms = clock_mono_ms() + (uint64_t)TURN_TIMEOUT_S * 1000;

	do {
		int n = atomic_load(&n_children);
		if (n < CHILDREN_MAX && atomic_compare_exchange_strong(&n_children, &n, n + 1))
			return OK;
		if (!keep_waiting(watch, reason))
			return ERR_CLOSED;
	} while (clock_mono_ms() < deadline_ms);
	reason_set(reason, "the registrar is busy with other workbooks: try again in a minute");
	return ERR_IO;
}

/* Open the child's files. Their descriptors are all above the child's, so that giving one to the
 * child cannot overwrite another. The caller closes them, even after an error. */
static enum status
open_files(int fds[N_FDS], int workbook_fd, struct reason *reason)
{
	for (int i = 0; i < N_FDS; i++) {
		const int fd =
		    i == FD_WORKBOOK ? workbook_fd : memfd_create("workbook", MFD_CLOEXEC);
		fds[i] = fd < 0 ? -1 : fcntl(fd, F_DUPFD_CLOEXEC, N_FDS);
		const int error = errno;
		if (fd >= 0 && i != FD_WORKBOOK)
			(void)close(fd);
		if (fds[i] < 0) {
			reason_set(reason, "cannot open a file to convert the workbook: %s",
			    strerror(error));
			return ERR_IO;
		}
	}
	const enum status status = file_write_at(&file_ops_system, fds[FD_PROGRAM],
	    "the program that converts workbooks", program, sizeof program, 0, reason);
	return status == OK ? OK : ERR_IO;
}

/* Start the child. Unlike fork, posix_spawn does not copy a large server's page tables.
 * @return 0 or an errno. */
static int
spawn(pid_t *child, const int fds[N_FDS], int lifeline_fd, const char *worksheet,
    enum workbook_use use)
{
	static const char *const uses[] = {
		[WORKBOOK_ALL] = "all",
		[WORKBOOK_SAMPLE] = "sample",
		[WORKBOOK_LIST] = "list",
	};
	/* -I ignores the working directory and the user's own modules. */
	const char *const words[] = { PYTHON, "-I", "-B", "-Xutf8", "-c", loader, uses[use],
		worksheet, NULL };
	char *argv[sizeof words / sizeof words[0]];
	char *environment[] = { NULL };
	posix_spawn_file_actions_t actions;
	posix_spawnattr_t attributes;
	sigset_t none;

	memcpy((void *)argv, (const void *)words, sizeof argv); /* a copy, to get rid of const */
	(void)signal(SIGCHLD, SIG_DFL); /* with an inherited SIG_IGN, waitpid would fail */
	int error = posix_spawnattr_init(&attributes);
	if (error != 0)
		return error;
	/* The server blocks SIGTERM, but that signal must end the child when the service stops. */
	(void)sigemptyset(&none);
	(void)posix_spawnattr_setsigmask(&attributes, &none);
	(void)posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
	error = posix_spawn_file_actions_init(&actions);
	if (error == 0) {
		for (int i = 0; i < N_FDS && error == 0; i++)
			error = posix_spawn_file_actions_adddup2(&actions, fds[i], i);
		if (error == 0)
			error =
			    posix_spawn_file_actions_adddup2(&actions, lifeline_fd, FD_LIFELINE);
		if (error == 0)
			error = posix_spawn_file_actions_addclosefrom_np(&actions, FD_LIFELINE + 1);
		if (error == 0)
			error =
			    posix_spawn(child, PYTHON, &actions, &attributes, argv, environment);
		(void)posix_spawn_file_actions_destroy(&actions);
	}
	(void)posix_spawnattr_destroy(&attributes);
	return error;
}

/*
 * Start the child so that it dies with this process, however that ends. posix_spawn cannot set
 * PR_SET_PDEATHSIG, so the child inherits the reading end of a pipe instead: its lifeline. With
 * O_ASYNC, the kernel sends it SIGKILL once the writing end is closed.
 * @param writer_fd out: the writing end, which the caller closes after the child has ended.
 * @return 0 or an errno.
 */
static int
spawn_with_lifeline(pid_t *child, int *writer_fd, const int fds[N_FDS], const char *worksheet,
    enum workbook_use use)
{
	int ends[2];

	if (pipe2(ends, O_CLOEXEC) != 0)
		return errno;
	const int reader_fd = fcntl(ends[0], F_DUPFD_CLOEXEC, FD_LIFELINE + 1); /* see open_files */
	const int error = reader_fd < 0 ? errno : spawn(child, fds, reader_fd, worksheet, use);
	if (error == 0) {
		(void)fcntl(reader_fd, F_SETSIG, SIGKILL);
		(void)fcntl(reader_fd, F_SETOWN, *child);
		(void)fcntl(reader_fd, F_SETFL, O_ASYNC);
		*writer_fd = ends[1];
	} else {
		(void)close(ends[1]);
	}
	(void)close(ends[0]);
	if (reader_fd >= 0)
		(void)close(reader_fd);
	return error;
}

/* Run the child to its end, and get its exit code. */
static enum status
run_child(int *code, const int fds[N_FDS], const char *worksheet, enum workbook_use use,
    struct workbook_watch watch, struct reason *reason)
{
	const uint64_t deadline_ms = clock_mono_ms() + (uint64_t)CHILD_TIMEOUT_S * 1000;
	pid_t child = 0;
	pid_t ended = 0;
	int how = 0;
	int lifeline_fd = -1;
	bool is_wanted = true;

	const int error = spawn_with_lifeline(&child, &lifeline_fd, fds, worksheet, use);
	if (error != 0) {
		reason_set(reason, "cannot run " PYTHON " to read the workbook (%s): %s",
		    strerror(error),
		    error == ENOENT ? "install the package python3-openpyxl, or save the worksheet "
				      "as CSV in UTF-8" :
				      "try again, or save the worksheet as CSV in UTF-8");
		return ERR_IO;
	}
	while (is_wanted && (ended = waitpid(child, &how, WNOHANG)) == 0 &&
	    clock_mono_ms() < deadline_ms)
		is_wanted = keep_waiting(watch, reason);
	if (ended == 0) {
		(void)kill(child, SIGKILL);
		(void)waitpid(child, NULL, 0);
	}
	(void)close(lifeline_fd);
	if (!is_wanted)
		return ERR_CLOSED;
	if (ended == 0) {
		reason_set(reason,
		    "the workbook was not read within %d seconds: split it, or save the worksheet "
		    "as CSV in UTF-8",
		    CHILD_TIMEOUT_S);
		return ERR_IO;
	}
	if (ended < 0 || !WIFEXITED(how)) {
		reason_set(reason,
		    "the process that reads the workbook was killed, perhaps for lack of memory: "
		    "try again, or save the worksheet as CSV in UTF-8");
		return ERR_IO;
	}
	*code = WEXITSTATUS(how);
	return OK;
}

/* Find out why the child has failed. It has read a stranger's file, so check what it reports. */
static enum status
read_report(int fd, int code, json_t **worksheets, struct reason *reason)
{
	json_t *report = lseek(fd, 0, SEEK_SET) == 0 ? json_loadfd(fd, 0, NULL) : NULL;
	const char *text = json_string_value(json_object_get(report, "reason"));
	json_t *names = json_object_get(report, "worksheets");

	if (text != NULL)
		reason_set(reason, "%s", text);
	else
		reason_set(reason,
		    PYTHON
		    " failed with exit code %d while it read the workbook: check the package "
		    "python3-openpyxl, or save the worksheet as CSV in UTF-8",
		    code);
	if (json_array_size(names) > 0)
		*worksheets = json_incref(names);
	json_decref(report);
	return code == EXIT_REFUSED ? ERR_MALFORMED : ERR_IO;
}

enum status
workbook_convert(int *csv_fd, int workbook_fd, const char *worksheet, enum workbook_use use,
    struct workbook_watch watch, json_t **worksheets, struct reason *reason)
{
	const off_t position = lseek(workbook_fd, 0, SEEK_CUR); /* the child shares it */
	int fds[N_FDS] = { -1, -1, -1, -1 };
	int code = 0;

	*csv_fd = -1;
	*worksheets = NULL;
	enum status status = take_turn(watch, reason);
	if (status != OK)
		return status;
	status = open_files(fds, workbook_fd, reason);
	if (status == OK)
		status = run_child(&code, fds, worksheet, use, watch, reason);
	(void)atomic_fetch_sub(&n_children, 1);
	if (status == OK && code != 0)
		status = read_report(fds[FD_REPORT], code, worksheets, reason);
	if (status == OK) {
		*csv_fd = fds[FD_CSV];
		fds[FD_CSV] = -1;
		(void)lseek(*csv_fd, 0, SEEK_SET);
	}
	(void)lseek(workbook_fd, position, SEEK_SET);
	for (int i = 0; i < N_FDS; i++) {
		if (fds[i] >= 0)
			(void)close(fds[i]);
	}
	return status;
}
