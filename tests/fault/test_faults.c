/*
 * Faults: every system call and allocation of a registrar's engine and of
 * Berkeley DB fails once, in each story of a registrar's life. Errors for lack
 * of space or of file descriptors also last. Then the power fails, or not.
 * After a start without faults, everything that was acknowledged is there, and
 * nothing that nobody asked for (J4). A process that cannot go on says why and
 * ends.
 *
 * usage: test_faults [--all] [--jobs N] [STORY [SITE KIND NTH]]
 *
 * A site is the functions that led to a call. Of many calls from one site the
 * 1st, 2nd, 4th, 8th and so on fail. Allocations that an earlier story made
 * from the same site are left out. Without --all a sample is tried.
 * Even that is thousands of processes, so everyday runs skip this test.
 * Threads race, so some faults never happen; if they are many, the test fails.
 */
#include "life.h"
#include "plan.h"

#include "base/check.h"
#include "crypto/crypto.h"
#include "thorough.h"
#include "unit/temp_dir.h"

#include <dirent.h>
#include <errno.h>
#include <execinfo.h>
#include <fcntl.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
	/* One fault in so many is tried; a prime, so that no row of a table is
	 * always left out. */
	QUOTA = 17,
	MEMORY_QUOTA = 139,     /* the same for allocations, most of which are inside libraries */
	LONG_QUOTA = 5,         /* the same for both, if CHECK_LONG is set */
	MISSED_FRACTION = 10,   /* of the faults, one may not happen: threads race */
	TRIED_MAX = 16 * 1024,  /* sites of allocations */
	FAULTS_MAX = 16 * 1024, /* of a story */
	JOBS_MAX = 64,
	HANG_S = 60,      /* a process that takes longer hangs */
	PATH_CAP = 512,   /* bytes with NUL */
	WORDS_CAP = 4096, /* bytes of stderr that are looked at, with NUL */
	SHOWN_MAX = 20,   /* failures told in full */
	FRAMES = 16,      /* of a stack */
};

/* A kind of failure of a call. */
static const struct {
	enum fault_call call;
	enum fault_kind kind;
} breaks[] = {
	{ CALL_OPEN, KIND_EIO },
	{ CALL_OPEN, KIND_FDS },
	{ CALL_OPEN, KIND_NO_FDS },
	{ CALL_READ, KIND_EIO },
	{ CALL_WRITE, KIND_EIO },
	{ CALL_WRITE, KIND_FULL },
	{ CALL_WRITE, KIND_SHORT },
	{ CALL_WRITE, KIND_TORN },
	{ CALL_SYNC, KIND_EIO },
	{ CALL_SYNC, KIND_STOP },
	{ CALL_RENAME, KIND_EIO },
	{ CALL_RENAME, KIND_FULL },
	{ CALL_RENAME, KIND_STOP },
	{ CALL_UNLINK, KIND_EIO },
	{ CALL_UNLINK, KIND_STOP },
	{ CALL_MKDIR, KIND_FULL },
	{ CALL_TRUNCATE, KIND_EIO },
	{ CALL_RESERVE, KIND_FULL },
	{ CALL_MAP, KIND_NULL },
	{ CALL_MEMORY, KIND_NULL },
};

enum { BREAKS = sizeof breaks / sizeof breaks[0] };

/* A state to begin with, and what was acknowledged before. */
struct start {
	char path[PATH_CAP];
	struct life life;
};

enum start_name {
	START_NOTHING,
	START_BEGUN,    /* after init */
	START_NO_SPARE, /* the same without the journal's next segment */
	START_FULL,     /* after an import */
	START_KILLED,   /* in the middle of one */
	START_BEHIND,   /* the store is older than the journal */
	START_NO_STORE,
	START_BROKEN,   /* the store failed in the run before */
	START_TRIMMED,  /* and a snapshot has replaced the old segments */
	START_UPGRADED, /* trimmed, with a store of another format */
	STARTS,
};

static const struct story {
	const char *name;
	enum start_name start;
	life_fn *run;
} stories[] = {
	{ "init", START_NOTHING, life_init },
	{ "import", START_BEGUN, life_import },
	{ "keys", START_BEGUN, life_keys },
	{ "restart", START_FULL, life_restart },
	{ "recover", START_KILLED, life_restart },
	{ "replay", START_BEHIND, life_restart },
	{ "rebuild", START_NO_STORE, life_restart },
	{ "broken", START_BROKEN, life_restart },
	{ "spare", START_NO_SPARE, life_spare },
	{ "trim", START_FULL, life_trim },
	{ "refill", START_TRIMMED, life_restart },
	{ "upgrade", START_UPGRADED, life_restart },
};

enum { STORIES = sizeof stories / sizeof stories[0] };

/* How the runs of a story ended. */
struct tally {
	unsigned fired;
	unsigned went_on; /* everything was done */
	unsigned said;    /* ended with a reason */
	unsigned ended;   /* ended by the plan, or without memory */
	unsigned missed;  /* the call was not made this time */
	unsigned bad;
};

static struct temp_dir scratch;
static char state[TEMP_PATH_MAX];
static char words_path[PATH_CAP];
static struct life *life;
static struct start starts[STARTS];
static bool is_all;
static unsigned n_jobs = 3; /* they wait more than they work */
static unsigned n_shown;
static struct fault faults[FAULTS_MAX]; /* of the story */
static unsigned n_faults;
static unsigned n_seen; /* faults, also those that are left out */
static uint64_t tried[TRIED_MAX];
static unsigned n_tried;

/* --- trees of files */

/* Keeps holes: most of Berkeley DB's log is zeroes. */
static void
snapshot_file(const char *from, const char *to)
{
	static uint8_t space[1 << 16];
	struct stat info;
	int in = open(from, O_RDONLY);
	int out = open(to, O_WRONLY | O_CREAT | O_TRUNC, 0600);

	if (in < 0 || out < 0 || fstat(in, &info) != 0 || ftruncate(out, info.st_size) != 0)
		abort();
	off_t at = lseek(in, 0, SEEK_DATA);
	while (at >= 0 && at < info.st_size) {
		off_t end = lseek(in, at, SEEK_HOLE);
		while (at < end) {
			size_t want = (size_t)(end - at);
			if (want > sizeof space)
				want = sizeof space;
			ssize_t n = pread(in, space, want, at);
			if (n <= 0 || pwrite(out, space, (size_t)n, at) != n)
				abort();
			at += n;
		}
		at = lseek(in, at, SEEK_DATA);
	}
	close(in);
	close(out);
}

static void
copy_tree(const char *from, const char *to)
{
	DIR *directory = opendir(from);

	if (directory == NULL)
		return; /* nothing is there to begin from */
	if (mkdir(to, 0700) != 0)
		abort();
	for (struct dirent *e = readdir(directory); e != NULL; e = readdir(directory)) {
		char a[2 * PATH_CAP];
		char b[2 * PATH_CAP];
		struct stat info;
		if (e->d_name[0] == '.')
			continue;
		snprintf(a, sizeof a, "%s/%s", from, e->d_name);
		snprintf(b, sizeof b, "%s/%s", to, e->d_name);
		if (stat(a, &info) == 0 && S_ISDIR(info.st_mode))
			copy_tree(a, b);
		else
			snapshot_file(a, b);
	}
	closedir(directory);
}

static void
remove_tree(const char *path)
{
	nftw(path, temp_dir_remove_one, 16, FTW_DEPTH | FTW_PHYS);
}

/* --- processes */

/* Print where a process crashed. */
static void
on_crash(int number)
{
	void *frames[FRAMES];
	int n = backtrace(frames, FRAMES);

	backtrace_symbols_fd(frames, n, STDERR_FILENO);
	signal(number, SIG_DFL);
	raise(number);
}

/* Run a story in a process of its own. @return its wait status. */
static int
run_process(life_fn *run)
{
	int status = 0;

	fflush(stdout);
	pid_t child = fork();
	if (child == 0) {
		int words = open(words_path, O_WRONLY | O_CREAT | O_TRUNC, 0600);
		if (words < 0 || dup2(words, STDERR_FILENO) < 0)
			abort();
		alarm(HANG_S);
		signal(SIGSEGV, on_crash);
		run(life);
		_exit(3);
	}
	if (child < 0 || waitpid(child, &status, 0) != child)
		abort();
	plan_disarm();
	return status;
}

/* The output of the last process on stderr. */
static const char *
words(void)
{
	static char text[WORDS_CAP];
	ssize_t n = -1;
	int fd = open(words_path, O_RDONLY);

	if (fd >= 0)
		n = read(fd, text, sizeof text - 1);
	if (fd >= 0)
		close(fd);
	text[n > 0 ? n : 0] = '\0';
	return text;
}

static void
prepare(const struct start *start)
{
	remove_tree(state);
	copy_tree(start->path, state);
	*life = start->life;
	snprintf(life->state, sizeof life->state, "%s", state);
}

static void
keep(enum start_name name)
{
	starts[name].life = *life;
	snprintf(starts[name].path, PATH_CAP, "%s/start%d", scratch.path, (int)name);
	remove_tree(starts[name].path);
	copy_tree(state, starts[name].path);
}

static void
remove_below(const char *name)
{
	char path[2 * PATH_CAP];

	snprintf(path, sizeof path, "%s/%s", state, name);
	remove_tree(path);
}

static void
must_run(life_fn *run, const char *what)
{
	plan_begin(state, NULL);
	int status = run_process(run);
	if (status == 0)
		return;
	fprintf(stderr, "without faults, %s: wait status %x; said: %s\n%s\n", what,
	    (unsigned)status, life->said.text, words());
	exit(1);
}

static void
make_starts(void)
{
	char store[2 * PATH_CAP];
	char from[2 * PATH_CAP];

	keep(START_NOTHING);
	must_run(life_init, "init");
	must_run(life_spare, "a start");
	keep(START_BEGUN);
	remove_below("journal/00000002.seg");
	keep(START_NO_SPARE);
	prepare(&starts[START_BEGUN]);
	must_run(life_killed, "an import");
	keep(START_KILLED);
	prepare(&starts[START_BEGUN]);
	must_run(life_import, "an import");
	keep(START_FULL);
	life_break_store(life);
	keep(START_BROKEN);
	remove_below("store");
	keep(START_NO_STORE);
	snprintf(store, sizeof store, "%s/store", state);
	snprintf(from, sizeof from, "%s/store", starts[START_BEGUN].path);
	copy_tree(from, store);
	keep(START_BEHIND);
	prepare(&starts[START_FULL]);
	must_run(life_trim, "trimming");
	life_break_store(life);
	keep(START_TRIMMED);
	remove_below("store/BROKEN");
	snprintf(store, sizeof store, "%s/store/FORMAT", state);
	FILE *format = fopen(store, "w");
	ensure(format != NULL && fputs("e164d store 99\n", format) >= 0 && fclose(format) == 0);
	keep(START_UPGRADED);
}

/* --- one fault */

/* Why a process should not have ended this way; NULL: it should. */
static const char *
validate(const struct fault *fault, int status, struct tally *tally)
{
	int code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
	const struct site *site = &fault->site;
	bool is_memory = site->place == PLACE_MEMORY;

	if (!plan_fired()) {
		tally->missed++;
		return status == 0 ? NULL : "failed without a fault";
	}
	tally->fired++;
	if (code == PLAN_STOPPED) {
		tally->ended++;
		return NULL;
	}
	if (code == LIFE_SAID) {
		tally->said++;
		/* init reports errors like a command */
		bool is_said = life->said.text[0] != '\0' || strstr(words(), "e164ctl: ") != NULL;
		return is_said ? NULL : "ended without a reason";
	}
	if (code == LIFE_DONE) {
		tally->went_on++;
		bool is_vital = site->place == PLACE_JOURNAL || site->place == PLACE_MARK;
		bool is_write = site->call == CALL_SYNC ||
		    (site->call == CALL_WRITE && fault->kind != KIND_SHORT &&
			fault->kind != KIND_FULL);
		return is_vital && is_write ? "went on as if nothing were" : NULL;
	}
	if (is_memory && WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT &&
	    strstr(words(), "fatal: memory failed") != NULL) {
		tally->ended++;
		return NULL;
	}
	/* without memory for a lock, OpenSSL crashes at its first use */
	if (is_memory && WIFSIGNALED(status) && strstr(words(), "libcrypto") != NULL) {
		tally->ended++;
		return NULL;
	}
	return "ended in no way that is foreseen";
}

static void
tell(const struct story *story, const struct fault *fault, enum fault_loss loss, int status,
    const char *why)
{
	const struct site *sites = NULL;
	unsigned i = 0;

	if (++n_shown > SHOWN_MAX)
		return;
	unsigned n = plan_sites(&sites);
	while (i < n && memcmp(&sites[i], &fault->site, sizeof *sites) != 0)
		i++;
	printf("not ok %s %u %s %u: %s %s, loss %d: %s\n", story->name, i, kind_names[fault->kind],
	    fault->nth, place_names[fault->site.place], call_names[fault->site.call], (int)loss,
	    why);
	printf(
	    "    wait status %x; said: %s\n    %s\n", (unsigned)status, life->said.text, words());
	fflush(stdout);
	plan_tell_stack(STDOUT_FILENO);
}

static void
run_fault(
    const struct story *story, const struct fault *fault, enum fault_loss loss, struct tally *tally)
{
	prepare(&starts[story->start]);
	plan_begin(state, fault);
	int status = run_process(story->run);
	const char *why = validate(fault, status, tally);
	if (why == NULL) {
		plan_lose(loss, fault->nth);
		status = run_process(life_check);
		if (status != 0)
			why = "afterwards, without faults";
	}
	if (why == NULL)
		return;
	tally->bad++;
	tell(story, fault, loss, status, why);
}

/* --- all faults of a story */

/* Run a story without faults. @return how many sites it has. */
static unsigned
learn(const struct story *story, const struct site **sites)
{
	prepare(&starts[story->start]);
	must_run(story->run, story->name);
	return plan_sites(sites);
}

/* Whether an allocation from this site has failed before. Notes the site. */
static bool
is_tried(const struct site *site)
{
	for (unsigned i = 0; i < n_tried; i++) {
		if (tried[i] == site->stack)
			return true;
	}
	if (n_tried == TRIED_MAX)
		abort();
	tried[n_tried++] = site->stack;
	return false;
}

/* Plan all faults of a site. */
static void
add_faults(const struct site *site)
{
	if (site->place == PLACE_MEMORY && is_tried(site))
		return;
	unsigned quota = site->place == PLACE_MEMORY ? MEMORY_QUOTA : QUOTA;
	if (is_long_check())
		quota = LONG_QUOTA;
	for (size_t row = 0; row < BREAKS; row++) {
		if (breaks[row].call != site->call)
			continue;
		for (unsigned nth = 1; nth <= site->n_calls; nth *= 2) {
			if (n_seen++ % quota != 0 && !is_all)
				continue;
			if (n_faults == FAULTS_MAX)
				abort();
			faults[n_faults++] = (struct fault){ *site, breaks[row].kind, nth };
		}
	}
}

/* Run a part of the faults. Each job has a state directory of its own. */
static _Noreturn void
run_job(const struct story *story, unsigned job, struct tally *tally)
{
	snprintf(state, sizeof state, "%.200s/state%u", scratch.path, job);
	snprintf(words_path, sizeof words_path, "%s/words%u", scratch.path, job);
	life = life_create(state);
	if (life == NULL || !plan_init())
		abort();
	for (unsigned i = job; i < n_faults; i += n_jobs)
		run_fault(story, &faults[i], (enum fault_loss)(i % LOSSES), tally);
	fflush(stdout);
	_exit(0);
}

static void
run_jobs(const struct story *story, struct tally *tally)
{
	struct tally *tallies = mmap(NULL, sizeof *tallies * n_jobs, PROT_READ | PROT_WRITE,
	    MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	if (tallies == MAP_FAILED)
		abort();
	fflush(stdout);
	for (unsigned job = 0; job < n_jobs; job++) {
		pid_t child = fork();
		if (child == 0)
			run_job(story, job, &tallies[job]);
		if (child < 0)
			abort();
	}
	int status = 0;
	while (wait(&status) > 0)
		tally->bad += status != 0;
	for (unsigned job = 0; job < n_jobs; job++) {
		tally->fired += tallies[job].fired;
		tally->went_on += tallies[job].went_on;
		tally->said += tallies[job].said;
		tally->ended += tallies[job].ended;
		tally->missed += tallies[job].missed;
		tally->bad += tallies[job].bad;
	}
	munmap(tallies, sizeof *tallies * n_jobs);
}

static bool
run_story(const struct story *story)
{
	const struct site *sites = NULL;
	struct tally tally = { 0 };

	unsigned n = learn(story, &sites);
	n_faults = 0;
	for (unsigned i = 0; i < n; i++)
		add_faults(&sites[i]);
	run_jobs(story, &tally);
	bool is_good =
	    tally.bad == 0 && tally.missed * MISSED_FRACTION <= tally.fired && tally.fired > 0;
	printf("%s %s: %u faults: %u went on, %u ended with a reason, %u were ended; %u never "
	       "happened\n",
	    is_good ? "ok" : "not ok", story->name, tally.fired, tally.went_on, tally.said,
	    tally.ended, tally.missed);
	return is_good;
}

/* Run one fault with each loss. @param names site, kind and number. */
static bool
run_one(const struct story *story, char **names)
{
	const struct site *sites = NULL;
	struct tally tally = { 0 };
	int kind = 0;

	unsigned n = learn(story, &sites);
	unsigned site = (unsigned)strtoul(names[0], NULL, 10);
	while (kind < KINDS && strcmp(kind_names[kind], names[1]) != 0)
		kind++;
	if (site >= n || kind == KINDS) {
		fprintf(stderr, "no such site (0..%u) or kind\n", n - 1);
		return false;
	}
	const struct fault fault = { sites[site], (enum fault_kind)kind,
		(unsigned)strtoul(names[2], NULL, 10) };
	for (int loss = 0; loss < LOSSES; loss++) {
		run_fault(story, &fault, (enum fault_loss)loss, &tally);
		printf("loss %d: said: %s\n", loss, life->said.text);
	}
	fflush(stdout);
	plan_tell_stack(STDOUT_FILENO);
	return tally.bad == 0;
}

int
main(int argc, char **argv)
{
	const char *wanted = NULL;
	char **one = NULL;
	bool is_good = true;
	void *frame;

	if (argc == 1 && !is_thorough()) {
		puts("skipped: set CHECK_ALL=1, or name a story");
		return TEST_SKIPPED;
	}
	for (int i = 1; i < argc; i++) {
		if (strcmp(argv[i], "--all") == 0) {
			is_all = true;
		} else if (strcmp(argv[i], "--jobs") == 0 && i + 1 < argc) {
			n_jobs = (unsigned)strtoul(argv[++i], NULL, 10);
		} else {
			wanted = argv[i];
			one = i + 3 < argc ? argv + i + 1 : NULL;
			break;
		}
	}
	if (n_jobs < 1 || n_jobs > JOBS_MAX)
		n_jobs = 1;
	/* syncs are played, so a disk would only cost time */
	if (access("/dev/shm", W_OK) == 0)
		setenv("TMPDIR", "/dev/shm", 0);
	(void)backtrace(&frame, 1); /* it loads a library the first time */
	temp_dir_make(&scratch);
	snprintf(state, sizeof state, "%.200s/state", scratch.path);
	snprintf(words_path, sizeof words_path, "%s/words", scratch.path);
	life = life_create(state);
	if (life == NULL || !plan_init() || sec_init() != OK)
		return 1;
	make_starts();
	for (size_t i = 0; i < STORIES; i++) {
		const struct story *story = &stories[i];
		if (wanted != NULL && strcmp(wanted, story->name) != 0)
			continue;
		is_good = (one != NULL ? run_one(story, one) : run_story(story)) && is_good;
	}
	temp_dir_remove(&scratch);
	return is_good ? 0 : 1;
}
