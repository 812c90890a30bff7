/* Gathers and prints the results for the numbers of a selection (selection_summary.h). */
#include "e164ctl/output/selection_summary.h"

#include "e164ctl/output/answer.h"

#include <string.h>

static void
tally_add(struct run_tally *tally, const char *text)
{
	struct subject next;

	tally->n_numbers++;
	if (tally->has_more || subject_parse(&next, text, strlen(text)) != OK) {
		tally->has_more = true;
		return;
	}
	if (tally->n_runs > 0 && range_extend(&tally->runs[tally->n_runs - 1], next))
		return;
	tally->has_more = tally->n_runs == SUMMARY_RUNS_MAX;
	if (!tally->has_more)
		tally->runs[tally->n_runs++] = (struct range){ next.tn, next.tn, next.is_block };
}

void
selection_summary_add(struct selection_summary *summary, const json_t *answer)
{
	for (size_t i = 0; i < json_array_size(json_object_get(answer, "numbers")); i++)
		tally_add(&summary->changed, rest_text_at(answer, "numbers", i));
}

bool
selection_summary_fold(struct selection_summary *summary, const json_t *problem)
{
	const char *number = rest_text(problem, "number");
	const char *text = strchr(rest_text(problem, "detail"), ':'); /* what follows the number */
	struct folded_refusal refusal = { .first = "" };

	if (text == NULL)
		return false;
	reason_set(&refusal.why, "%s%s", rest_text(problem, "code"), text);
	for (size_t i = 0; i < summary->n_refusals; i++) {
		if (strcmp(summary->refusals[i].why.text, refusal.why.text) == 0) {
			tally_add(&summary->refusals[i].others, number);
			return true;
		}
	}
	(void)snprintf(refusal.first, sizeof refusal.first, "%s", number);
	if (summary->n_refusals < SUMMARY_REFUSALS_MAX)
		summary->refusals[summary->n_refusals++] = refusal;
	return false;
}

static void
print_changed(const struct run_tally *tally, const char *done, bool is_dry_run)
{
	const char *plural = is_dry_run ? "would be" : "are";
	const char *singular = is_dry_run ? "would be" : "is";
	char text[RANGE_TEXT];
	struct reason line;

	if (tally->has_more) {
		reason_set(&line, "%zu numbers %s %s", tally->n_numbers, plural, done);
		answer_print_line(stdout, "", line.text);
		return;
	}
	for (size_t i = 0; i < tally->n_runs; i++) {
		reason_set(
		    &line, "%s %s", range_size(tally->runs[i]) > 1 ? plural : singular, done);
		answer_print_line(stdout, range_format(text, tally->runs[i]), line.text);
	}
}

static void
print_folded(const struct folded_refusal *refusal)
{
	const struct run_tally *tally = &refusal->others;
	char text[RANGE_TEXT];
	struct reason head; /* replaces control characters */

	if (tally->n_numbers == 0)
		return;
	reason_set(&head, "%zu more refused like %s", tally->n_numbers, refusal->first);
	(void)fprintf(stderr, "e164ctl: %s:", head.text);
	for (size_t i = 0; i < tally->n_runs; i++)
		(void)fprintf(stderr, " %s", range_format(text, tally->runs[i]));
	(void)fputs(tally->has_more ? " ... (--json lists all)\n" : "\n", stderr);
}

void
selection_summary_print(const struct selection_summary *summary, const char *done, bool is_dry_run)
{
	print_changed(&summary->changed, done, is_dry_run);
	(void)fflush(stdout);
	for (size_t i = 0; i < summary->n_refusals; i++)
		print_folded(&summary->refusals[i]);
}
