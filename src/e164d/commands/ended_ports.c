/* Prints one line for each ended order and port code. */
#include "e164d/commands/ended_ports.h"

#include "base/text.h"

#include <stdio.h>

void
ended_ports_print(const struct stale_ports *ended)
{
	char number[SUBJECT_TEXT];
	char time[TIME_TEXT];
	char id[ACTION_TEXT];

	if (ended->orders == NULL && ended->codes == NULL)
		return;
	puts("These orders and port codes may have been canceled or used in the lost changes,\n"
	     "so they were ended. Ask the carriers to repeat those that they need.\n");
	for (const struct stale_order *stale = ended->orders; stale != NULL; stale = stale->next) {
		const struct port_order *order = &stale->order;
		action_format(id, &order->id);
		printf("order %s from %s to %s, was %s:", id, order->from, order->to,
		    order_state_names[order->state]);
		for (size_t i = 0; i < order->n_numbers; i++)
			printf(" %s", subject_format(number, order->numbers[i]));
		putchar('\n');
	}
	for (const struct stale_code *code = ended->codes; code != NULL; code = code->next)
		printf("port code of %s for %s, was valid until %s\n",
		    subject_format(number, code->number), code->ocn,
		    time_format(time, code->until_ms));
	putchar('\n');
}
