/*
 * A number or prefix as its holder sees it. Beyond what DNS serves and its own whois data, that
 * includes the labels that it inherits and its reservation. If it is suspended, its parked routes
 * take the place of the announcement. Look-ups, lists, selections and exports all read this view,
 * so that they agree. The authority and readers get it too.
 *
 * Completing a view may read the store, and so must not run on the HTTP thread.
 */
#ifndef API_NUMBERS_HOLDER_VIEW_H
#define API_NUMBERS_HOLDER_VIEW_H

#include "api/numbers/number_lookup.h"
#include "api/numbers/private_table.h"

/* A label, or the suspension of the number that an extension extends. */
struct inherited_value {
	const char *name;
	struct blob value;
	struct tn entry; /* the prefix that has it, or empty if it comes from the extended number */
};

struct holder_view {
	struct subject subject;
	/* If the name is suspended, these two are what they will be once it is resumed. */
	struct number_state state;
	struct node answer; /* the records with which DNS answers (image_get_answer) */
	/* The remaining members are empty until holder_view_complete sets them. */
	const struct image_version *version;
	char holder[OCN_TEXT]; /* of an aging number, its last holder */
	/* A number's own whois data without the parked routes, or a prefix's own labels. */
	struct blob whois;
	struct inherited_value *inherited;
	size_t n_inherited;
	bool is_suspended;  /* by itself, or with the number that it extends */
	struct node served; /* if it is suspended, the answer that DNS gives meanwhile */
	struct blob reserved_for;
	struct blob reserved_until;
};

/* The data from which views are completed. */
struct holder_source {
	const struct image_version *version;
	const struct private_table *table;
	struct whois_source whois; /* must not hide the parked routes, as service_get does */
};

/* Make a source that reads whois data from the call's store. */
struct holder_source holder_source_make(
    struct http_call *call, const struct image_version *version, const struct private_table *table);

/*
 * Add the private facts to a view. The caller must have checked that the client may read them.
 * @param view has its subject and state, and its answer if the caller needs that.
 * @param holder the carrier to which the name's whois data belong, or "".
 * @param whois those data as they are stored.
 * @param arena holds what is added.
 * @return OK, or an error of whois_find.
 */
enum status holder_view_complete(struct holder_view *view, const char *holder, struct blob whois,
    const struct holder_source *source, struct arena *arena);

/* Return the own labels of a prefix, or nothing for a number. The view need not be complete. */
struct blob holder_view_labels(const struct holder_view *view, const struct private_table *table);

/* Return the row with a number's reservation, or NULL if it has none that counts. The view need not
 * be complete. */
const struct private_row *holder_view_reservation(
    const struct holder_view *view, const struct private_table *table);

/* Return those of some records that a suspension parks (suspension_stops). */
struct blob holder_view_routes(struct arena *arena, struct blob rrsets);

/* Whether the name follows an assigned number other than itself. */
static inline bool
holder_view_is_extension(const struct holder_view *view)
{
	return view->state.status == NUMBER_ASSIGNED &&
	    subject_compare(view->subject, (struct subject){ .tn = view->state.assignment }) != 0;
}

/* Return the facts from which number_describe describes the view. They point into it. */
static inline struct number_facts
holder_view_facts(const struct holder_view *view)
{
	return (struct number_facts){ .subject = view->subject,
		.state = &view->state,
		.answer = &view->answer,
		.view = view };
}

#endif
