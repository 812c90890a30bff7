/*
 * Finds a command by its words and prints help, both from commands.def.
 */
#include "e164ctl/command.h"

#include "base/text.h"

#include <string.h>

static const struct command commands[] = {
#define COMMAND(verb, function, group, way, arguments, summary, details, examples)                 \
	{ verb, function, GROUP_##group, WAY_##way, arguments, summary, details, examples },
#include "e164ctl/commands.def"
#undef COMMAND
};

enum {
	HELP_COLUMNS = 80,
	USAGE_INDENT = 8,
	NEAR_MAX = 2, /* typing errors up to which a command is suggested */
};

enum { COMMAND_COUNT = sizeof commands / sizeof commands[0] };

void
command_list(FILE *out)
{
	static const char *const titles[] = { "Numbers", "Porting", "History",
		"Login, keys and carriers", "For the authority", "For operators: the cluster",
		"For operators: one registrar" };

	fputs("usage: e164ctl [--config FILE] COMMAND [ARGUMENTS]\n"
	      "       e164ctl --server URL[,URL...] [--key FILE] COMMAND [ARGUMENTS]\n\n"
	      "Manages a registry of telephone numbers, through the API of e164d.\n"
	      "Carriers begin with: e164ctl login --server URL --key FILE\n",
	    out);
	for (unsigned group = 0; group <= GROUP_REGISTRAR; group++) {
		fprintf(out, "\n%s:\n", titles[group]);
		for (size_t i = 0; i < COMMAND_COUNT; i++) {
			if (commands[i].group == group)
				fprintf(
				    out, "  %-15s  %s\n", commands[i].verb, commands[i].summary);
		}
	}
	fputs("\nOptions of all commands:\n"
	      "  -c, --config FILE  act as the operator of this registrar, on its machine;\n"
	      "                     the default is /etc/e164d/e164d.yaml\n"
	      "  --state DIR        the same, for a registrar without a configuration file\n"
	      "  --set NAME=VALUE   override a setting, as for e164d\n"
	      "  -s, --server URL   use this registrar's API; of several, one that answers\n"
	      "  -k, --key FILE     the key for --server, as 'key add' prints it\n"
	      "  --cacert FILE      trust this private certificate\n"
	      "  --pin-sha256 HASH  or this public key: tls_pin in the registrar's status\n"
	      "  -h, --help         explain a command\n"
	      "  --version          print the version\n"
	      "E164_SERVER and E164_KEY, or else 'login', give the defaults.\n\n"
	      "Exit codes: 0 done, 1 refused or failed, 2 usage, 3 not running, 4 no quorum.\n",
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
	if (command->details[0] != '\0')
		printf("\n%s", command->details);
	if (command->examples[0] == '\0')
		return;
	printf("\nexample:\n  ");
	for (const char *c = command->examples; *c != '\0'; c++) {
		putchar(*c);
		if (*c == '\n' && c[1] != '\0')
			fputs("  ", stdout);
	}
}

/* Number of words of argv that are this verb; 0 if it is another one. */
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

/* Find the command whose first word is most similar; NULL if none is. */
static const struct command *
find_similar(const char *word)
{
	const struct command *found = NULL;
	unsigned min = NEAR_MAX + 1;

	for (size_t i = 0; i < COMMAND_COUNT; i++) {
		unsigned steps = spelling_distance(
		    word, strlen(word), commands[i].verb, strcspn(commands[i].verb, " "));
		if (steps < min) {
			min = steps;
			found = &commands[i];
		}
	}
	return found;
}

/* Whether the command has two words and this is the first. */
static bool
is_first_word_of(const char *word, const struct command *command)
{
	size_t len = strlen(word);

	return strncmp(command->verb, word, len) == 0 && command->verb[len] == ' ';
}

/* @return false if no command has two words and begins with this one. */
static bool
print_help_for_first_word(const char *word)
{
	bool is_found = false;

	for (size_t i = 0; i < COMMAND_COUNT; i++) {
		if (!is_first_word_of(word, &commands[i]))
			continue;
		if (is_found)
			putchar('\n');
		is_found = true;
		command_explain(&commands[i]);
	}
	return is_found;
}

int
command_unknown(const char *word, bool wants_help)
{
	bool is_found = false;

	if (wants_help && print_help_for_first_word(word))
		return EXIT_DONE;
	for (size_t i = 0; i < COMMAND_COUNT; i++) {
		if (!is_first_word_of(word, &commands[i]))
			continue;
		if (!is_found)
			fprintf(stderr, "e164ctl: '%s' needs a second word:\n", word);
		is_found = true;
		fprintf(stderr, "  %s %s\n", commands[i].verb, commands[i].arguments);
	}
	const struct command *similar = find_similar(word);
	if (!is_found && similar != NULL)
		fprintf(stderr, "e164ctl: no command '%s'; did you mean '%.*s'?\n", word,
		    (int)strcspn(similar->verb, " "), similar->verb);
	else if (!is_found)
		fprintf(stderr, "e164ctl: no command '%s'\n", word);
	fputs("try 'e164ctl --help'\n", stderr);
	return EXIT_USAGE;
}
