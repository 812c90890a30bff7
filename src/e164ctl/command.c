/*
 * Finds a command by its words and prints help, both from commands.def.
 */
#include "e164ctl/command.h"

#include "base/text.h"

#include <string.h>

static const struct command commands[] = {
#define COMMAND(verb, function, stability, group, way, arguments, summary, details, examples)      \
	{ verb, WAY_##way == WAY_SERVER ? NULL : (function), GROUP_##group, WAY_##way, arguments,  \
		summary, details, examples },
#include "e164ctl/commands.def"
#undef COMMAND
};

enum {
	HELP_COLUMNS = 80,
	USAGE_INDENT = 8,
	NAMES_INDENT = 13,
	/* A command is suggested for an unknown word that differs from it by at most this many
	 * typos. */
	TYPOS_MAX = 2,
};

enum { COMMAND_COUNT = sizeof commands / sizeof commands[0] };

/* Whether the command's name has two words, and the first equals the first word of `verb`. */
static bool
is_subcommand(const struct command *command, const char *verb)
{
	const size_t len = strcspn(verb, " ");

	return strncmp(command->verb, verb, len) == 0 && command->verb[len] == ' ';
}

/* Find the first command of two words that begins with this word; NULL if none does. */
static const struct command *
find_subcommand(const char *word)
{
	for (size_t i = 0; i < COMMAND_COUNT && strchr(word, ' ') == NULL; i++) {
		if (is_subcommand(&commands[i], word))
			return &commands[i];
	}
	return NULL;
}

static void
print_summary(FILE *out, const struct command *command)
{
	fprintf(out, "  %-15s  %s\n", command->verb, command->summary);
}

/* Join the names of the commands that share this one's first word and group, as in "pool
 * open|close|list".
 * @return false if one of them comes earlier in the table, and so has listed this one already. */
static bool
join_siblings(char out[HELP_COLUMNS], const struct command *command)
{
	snprintf(out, HELP_COLUMNS, "%s", command->verb);
	if (strchr(command->verb, ' ') == NULL)
		return true;
	for (const struct command *other = commands; other < commands + COMMAND_COUNT; other++) {
		if (other == command || other->group != command->group ||
		    !is_subcommand(other, command->verb))
			continue;
		if (other < command)
			return false;
		const size_t len = strlen(out);
		snprintf(out + len, HELP_COLUMNS - len, "|%s", strchr(other->verb, ' ') + 1);
	}
	return true;
}

static void
print_group(FILE *out, enum command_group group, const char *title)
{
	int column = fprintf(out, "  %-*s", NAMES_INDENT - 2, title);
	char names[HELP_COLUMNS];

	for (size_t i = 0; i < COMMAND_COUNT; i++) {
		if (commands[i].group != group || !join_siblings(names, &commands[i]))
			continue;
		if (column + 2 + (int)strlen(names) >= HELP_COLUMNS)
			column = fprintf(out, ",\n%*s", NAMES_INDENT, "") - 2;
		else if (column > NAMES_INDENT)
			column += fprintf(out, ", ");
		column += fprintf(out, "%s", names);
	}
	fputc('\n', out);
}

static void
print_common(FILE *out)
{
	static const char *const common[] = { "show", "list", "allocate", "set", "release",
		"import", "port", "history", "undo", "status", "explain" };

	for (size_t k = 0; k < sizeof common / sizeof common[0]; k++) {
		for (size_t i = 0; i < COMMAND_COUNT; i++) {
			if (strcmp(commands[i].verb, common[k]) == 0)
				print_summary(out, &commands[i]);
		}
	}
}

void
command_list(FILE *out)
{
	static const char *const titles[] = { "Numbers", "Porting", "History", "Access",
		"Authority", "Cluster", "Registrar" };

	fputs("usage: e164ctl [--config FILE] COMMAND [ARGUMENTS]\n"
	      "       e164ctl --server URL[,URL...] [--key FILE] COMMAND [ARGUMENTS]\n\n"
	      "Manages a registry of telephone numbers, through the API of e164d.\n\n"
	      "Examples:\n"
	      "  e164ctl login --server https://registry.example --key acme.key\n"
	      "  e164ctl show +12015550123\n"
	      "  e164ctl help port\n\n"
	      "Common commands:\n",
	    out);
	print_common(out);
	fputs("\nAll commands:\n", out);
	for (enum command_group group = 0; group <= GROUP_REGISTRAR; group++)
		print_group(out, group, titles[group]);
	fputs("\nOptions of all commands:\n"
	      "  -c, --config FILE  act as the operator of this registrar, on its machine;\n"
	      "                     the default is /etc/e164d/e164d.yaml\n"
	      "  --state DIR        the same, for a registrar without a configuration file\n"
	      "  --set NAME=VALUE   override a setting, as for e164d\n"
	      "  -s, --server URL   use this registrar's API; of several, one that answers\n"
	      "  -k, --key FILE     the key for --server, as 'key add' prints it\n"
	      "  --cacert FILE      trust this private certificate\n"
	      "  --pin-sha256 HASH  or this public key: the TLS pin in 'status --verbose'\n"
	      "  -h, --help         explain a command\n"
	      "  --version          print the version\n"
	      "E164_SERVER and E164_KEY, or else 'login', give the defaults.\n\n"
	      "Exit codes: 0 done, 1 refused or failed, 2 usage, 3 not running,\n"
	      "4 no quorum, or a change may have been made.\n",
	    out);
}

/* Length of the next piece of a usage line: a word, or everything in
 * brackets. */
static size_t
piece_len(const char *text)
{
	size_t len = 0;
	int depth = 0;

	for (; text[len] != '\0' && (text[len] != ' ' || depth > 0); len++) {
		depth += text[len] == '[';
		depth -= text[len] == ']';
	}
	return len;
}

/* Print the usage line, folded at 80 columns between pieces. */
static void
print_usage(const struct command *command)
{
	static const char *const before[] = {
		[WAY_API] = "",
		[WAY_CONFIG] = "--config FILE ",
		[WAY_SERVER] = "--config FILE ",
		[WAY_NOTHING] = "",
	};
	const char *rest = command->arguments;
	int column = printf("usage: e164ctl %s%s", before[command->way], command->verb);

	while (*rest != '\0') {
		int len = (int)piece_len(rest);
		if (column + 1 + len > HELP_COLUMNS)
			column = printf("\n%*s", USAGE_INDENT, "") - 1;
		else
			column += printf(" ");
		column += printf("%.*s", len, rest);
		rest += len;
		rest += *rest == ' ';
	}
	putchar('\n');
}

void
command_explain(const struct command *command)
{
	print_usage(command);
	printf("\n%s\n", command->summary);
	puts("\nExamples:");
	for (const char *c = command->examples; *c != '\0'; c++) {
		if (c == command->examples || c[-1] == '\n')
			fputs("  ", stdout);
		putchar(*c);
	}
	if (command->details[0] != '\0')
		printf("\n%s", command->details);
	const struct command *subcommand = find_subcommand(command->verb);
	char names[HELP_COLUMNS];
	if (subcommand != NULL && join_siblings(names, subcommand))
		printf("\nSee also: %s\n", names);
}

/* Return how many words the command name `verb` has if argv begins with it, or else 0. */
static int
match_verb(const char *verb, int argc, char **argv)
{
	const char *space = strchr(verb, ' ');

	if (space == NULL)
		return argc >= 1 && strcmp(argv[0], verb) == 0 ? 1 : 0;
	size_t len = (size_t)(space - verb);
	if (argc >= 2 && strlen(argv[0]) == len && strncmp(argv[0], verb, len) == 0 &&
	    strcmp(argv[1], space + 1) == 0)
		return 2;
	return 0;
}

const struct command *
command_find(int argc, char **argv, int *words)
{
	const struct command *found = NULL;

	*words = 0;
	for (size_t i = 0; i < COMMAND_COUNT; i++) {
		const int n = match_verb(commands[i].verb, argc, argv);
		if (n > *words) { /* "backup verify" rather than "backup" */
			*words = n;
			found = &commands[i];
		}
	}
	return found;
}

/* Find our equivalent of another program's command, such as "ls". The equivalent is only suggested,
 * never run.
 * @return NULL for an unknown word. */
static const char *
find_suggestion(const char *word)
{
	static const struct {
		const char *words; /* each word has a space on both sides */
		const char *commands;
	} table[] = {
		{ " get describe info inspect lookup query resolve view whois ",
		    "'show NUMBER', 'list', 'carrier list', 'pool list' or 'member list'" },
		{ " ls number numbers ", "'list', 'show NUMBER' or 'allocate NUMBER'" },
		{ " find grep search ", "'list --search TEXT' or 'available PREFIX'" },
		{ " free next ", "'available PREFIX' or 'release NUMBER'" },
		{ " add assign buy claim create new provision register ", "'allocate NUMBER'" },
		{ " change edit forward modify patch put update ", "'set NUMBER NAME=VALUE'" },
		{ " route ", "'set NUMBER route=URI' or 'routes'" },
		{ " pin reset-pin set-pin ", "'set NUMBER' with --new-pin or --new-pin-file FILE" },
		{ " clear deallocate del delete disconnect remove rm unassign ",
		    "'release' for a number, or 'unset' for a value" },
		{ " move mv port-in ", "'port' for a number, or 'transfer' for a block" },
		{ " audit changes events log logs ", "'history'" },
		{ " restore revert rollback ", "'undo', 'reinstate' or 'backup restore'" },
		{ " apply load upload ", "'import FILE'" },
		{ " download dump save ", "'export'" },
		{ " block blocks ", "'list --status allocated' or 'allocate PREFIX*'" },
		{ " cluster health nodes ping ", "'status' or 'member list'" },
		{ " count stats usage ", "'report' or 'status'" },
		{ " auth config configure ", "'login' or 'whoami'" },
		{ " token user users ", "'key add' or 'key list'" },
	};
	char spaced[HELP_COLUMNS];

	snprintf(spaced, sizeof spaced, " %s ", word);
	for (size_t i = 0; i < sizeof table / sizeof table[0]; i++) {
		if (strstr(table[i].words, spaced) != NULL)
			return table[i].commands;
	}
	return NULL;
}

/* Find the command whose first word is most similar; NULL if none is. */
static const struct command *
find_similar(const char *word)
{
	const struct command *found = NULL;
	unsigned min = TYPOS_MAX + 1;

	for (size_t i = 0; i < COMMAND_COUNT; i++) {
		unsigned distance = spelling_distance(
		    word, strlen(word), commands[i].verb, strcspn(commands[i].verb, " "));
		if (distance < min) {
			min = distance;
			found = &commands[i];
		}
	}
	return found;
}

static void
print_subcommands(FILE *out, const char *word)
{
	for (size_t i = 0; i < COMMAND_COUNT; i++) {
		if (is_subcommand(&commands[i], word))
			print_summary(out, &commands[i]);
	}
	fprintf(out, "\n'e164ctl help %s COMMAND' explains one, with examples.\n", word);
}

int
command_unknown(const char *word, bool wants_help)
{
	const bool is_first_word = find_subcommand(word) != NULL;

	if (is_first_word && wants_help) {
		printf("usage: e164ctl %s COMMAND [ARGUMENTS]\n\n", word);
		print_subcommands(stdout, word);
		return EXIT_DONE;
	}
	if (is_first_word) {
		fprintf(stderr, "e164ctl: '%s' has these commands:\n", word);
		print_subcommands(stderr, word);
		return EXIT_USAGE;
	}
	const char *suggestion = find_suggestion(word);
	const struct command *similar = find_similar(word);
	fprintf(stderr, "e164ctl: no command '%s'; ", word);
	if (strcmp(word, "completion") == 0 || strcmp(word, "completions") == 0) {
		fputs("the scripts are installed beside bin/e164ctl:\n"
		      "  bash  source share/bash-completion/completions/e164ctl\n"
		      "  zsh   add share/zsh/site-functions to fpath\n"
		      "Below /usr and /usr/local, zsh and the package bash-completion find them.\n",
		    stderr);
	} else if (suggestion != NULL) {
		fprintf(stderr, "did you mean %s?\n", suggestion);
	} else if (similar != NULL) {
		char names[HELP_COLUMNS];
		(void)join_siblings(names, similar);
		fprintf(stderr, "did you mean '%s'?\n", names);
	} else {
		fputs("the common ones are:\n", stderr);
		print_common(stderr);
	}
	fputs("try 'e164ctl --help'\n", stderr);
	return EXIT_USAGE;
}
