/* Opens the file of the option --list (list_file.h). */
#include "e164ctl/input/list_file.h"

#include "base/xalloc.h"
#include "e164ctl/output/answer.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

struct list_reader *
list_file_open(const struct tool *tool)
{
	const struct table_options options = { .encoding = tool_value(tool, "encoding"),
		.worksheet = tool_value(tool, "worksheet") };
	const char *path = tool_value(tool, tool_flag(tool, "compare") ? "compare" : "list");
	const char *rule = tool_value(tool, "column");
	struct list_reader *reader = xmalloc(sizeof *reader);
	struct row_error error;

	if (list_open(reader, path, rule, options, &error) == OK)
		return reader;
	(void)list_file_fail(tool, &error);
	list_file_close(reader);
	return NULL;
}

void
list_file_close(struct list_reader *reader)
{
	source_close(&reader->source);
	free(reader);
}

void
list_file_show_progress(const struct list_reader *reader, struct progress *progress, uint64_t count)
{
	const int fd = reader->source.fd;
	struct stat file;

	if (fstat(fd, &file) == 0 && S_ISREG(file.st_mode))
		progress_show(
		    progress, count, (uint64_t)lseek(fd, 0, SEEK_CUR), (uint64_t)file.st_size);
	else
		progress_show(progress, count, 0, 0);
}

int
list_file_fail(const struct tool *tool, const struct row_error *error)
{
	struct reason place = { "" };
	struct reason advice = { "" };
	struct tool_option option;
	struct reason text;

	if (error->at.line > 0)
		reason_set(&place, "%.120s:%" PRIu64 ": ", error->path, error->at.line);
	else if (error->path != NULL)
		reason_set(&place, "%.120s: ", error->path);
	if (error->advice != ADVICE_NONE &&
	    tool_option_for(tool, &option, advice_parameter(error->advice)))
		reason_set(
		    &advice, "; to %s, use --%s", advice_purpose(error->advice), option.name);
	reason_set(&text, "%s%s%s", place.text, error->reason.text, advice.text);
	answer_print_line(stderr, "e164ctl:", text.text);
	return EXIT_USAGE;
}
