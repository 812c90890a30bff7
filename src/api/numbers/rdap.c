/*
 * Answers RDAP queries (RFC 9082, RFC 9083). A number appears as a domain object, which names the
 * carrier that serves it. The answer has only the data that a DNS query without a key would get.
 */
#include "api/routes.h"

#include "dns/rdata.h"
#include "model/attribute.h"
#include "nameserver/image_states.h"
#include "rules/numbering/holder.h"

#include <string.h>

/* Send the JSON object `top` as an RDAP response. This takes over the reference to `top`. */
static void
reply(struct http_call *call, unsigned status, json_t *top)
{
	json_object_set_new(top, "rdapConformance", json_pack("[s]", "rdap_level_0"));
	http_reply(call, status, top);
	http_reply_header(call, "Content-Type", "application/rdap+json");
	/* Allow cross-origin requests (RFC 7480 5.6), but not in a closed registry. Any web page
	 * could otherwise read the registry through a browser in one of the allowed networks. */
	if (http_is_registry_open(call))
		http_reply_header(call, "Access-Control-Allow-Origin", "*");
}

/* Answer with an RDAP error (RFC 9083 6). */
static void
refuse(struct http_call *call, unsigned status, const char *why)
{
	reply(call, status, json_pack("{si,s[s]}", "errorCode", (int)status, "description", why));
}

/* List a number's RDAP status values, as defined in RFC 9083 10.2.2 and RFC 8056 2. */
static json_t *
describe_status(struct blob rrsets)
{
	json_t *status = json_pack("[s]", "active");
	struct blob value;

	if (attribute_in(rrsets, ATTRIBUTE_FROZEN, &value))
		json_array_append_new(status, json_string("locked"));
	if (attribute_in(rrsets, ATTRIBUTE_LOCK, &value))
		json_array_append_new(status, json_string("transfer prohibited"));
	return status;
}

/* A carrier's contact= is free text, so guess which vCard property (RFC 6350) fits it. */
static json_t *
describe_contact(const char *text)
{
	if (text_begins_with(text, "mailto:"))
		text += 7;
	const char *property = "note";
	if (strchr(text, '@') != NULL && strpbrk(text, " :") == NULL)
		property = "email";
	else if (text[0] == '+')
		property = "tel";
	return json_pack("[s{}ss]", property, "text", text);
}

/* Describe a carrier as an RDAP entity with a jCard (RFC 7095). */
static json_t *
describe_holder(struct http_call *call, const struct image_version *version, struct blob ocn)
{
	const struct owner owner = ocn_owner(ocn);
	struct blob name = blob_of_text("");
	struct rrset texts = { .count = 0 };
	struct blob contact;
	struct blob rdata;
	struct node node;

	image_get(version, owner_blob(&owner), &call->arena, &node);
	(void)attribute_in(node.rrsets, ATTRIBUTE_NAME, &name);
	json_t *card = json_pack("[[s{}ss][s{}ss][s{}so]]", "version", "text", "4.0", "kind",
	    "text", "org", "fn", "text", http_string(name.data, name.len));
	(void)rrset_find(node.rrsets, TYPE_TXT, &texts);
	while (rrset_next_rdata(&texts.rdatas, &rdata)) {
		if (!attribute_is(rdata, ATTRIBUTE_CONTACT, &contact))
			continue;
		json_t *text = http_string(contact.data, contact.len);
		json_array_append_new(card, describe_contact(json_string_value(text)));
		json_decref(text);
	}
	return json_pack("{ss,so,s[s],s[so]}", "objectClassName", "entity", "handle",
	    http_string(ocn.data, ocn.len), "roles", "registrant", "vcardArray", "vcard", card);
}

/* Describe a number's status and its carrier. For a released number that is aging (being held back
 * from reuse), give the date on which that ends instead of a carrier.
 * @return a new object; NULL if nobody holds the number and it is not aging. */
static json_t *
describe_number(
    struct http_call *call, const struct image_version *version, const struct owner *owner)
{
	struct image_states states;
	json_t *domain = NULL;
	struct node node;

	image_states_init(&states, version);
	const struct number_state state =
	    image_states_dialed(&states, subject_of(owner_blob(owner)));
	if (state.status == NUMBER_AGING) {
		domain = json_pack("{s[ss],s[{ss,ss%+}]}", "status", "inactive",
		    "redemption period", "events", "eventAction", "expiration", "eventDate",
		    (const char *)state.aging_until.data, state.aging_until.len, "T00:00:00Z");
	} else if (number_is_held(&state) && ocn_is_valid(state.holder)) {
		image_get_answer(version, owner_blob(owner), &call->arena, &node);
		domain = json_pack("{so,s[o]}", "status",
		    describe_status(node_served(&call->arena, &node)), "entities",
		    describe_holder(call, version, state.holder));
	}
	image_states_fini(&states);
	return domain;
}

void
http_get_rdap_domain(struct http_call *call)
{
	const struct dname *apex = &call->serving->apex;
	char text[NAME_TEXT_MAX];
	char handle[TN_TEXT_MAX];
	struct dname name;
	struct owner owner;
	struct tn number;

	if (dname_parse(&name, call->args[0], strlen(call->args[0]), NULL) != OK) {
		refuse(call, 400, "This is not a domain name.");
		return;
	}
	if (owner_from_dname(&owner, &name, apex) != OK || owner.len == 0 ||
	    e164_name_read(&number, owner.bytes, owner.len) != owner.len) {
		refuse(call, 404,
		    "This is not the name of a number in this registry; see /rdap/help.");
		return;
	}
	const struct image_version *version = http_version_acquire(call);
	json_t *domain = version == NULL ? NULL : describe_number(call, version, &owner);
	http_version_release(call);
	if (version == NULL) {
		refuse(call, 503, "This registrar has no current zone; ask another.");
	} else if (domain == NULL) {
		refuse(call, 404, "No carrier holds this number in this registry.");
	} else {
		dname_format(text, sizeof text, &name);
		json_object_update_new(domain,
		    json_pack("{ss,ss,ss%}", "objectClassName", "domain", "handle",
			tn_format(handle, number), "ldhName", text, strlen(text) - 1));
		reply(call, 200, domain);
	}
}

/* Answer /rdap/help. Any other kind of query that reaches this function gets 501 (RFC 9082 1). */
void
http_get_rdap_other(struct http_call *call)
{
	if (strcmp(call->args[0], "help") != 0) {
		refuse(call, 501, "This server answers /rdap/domain/NAME and /rdap/help.");
		return;
	}
	reply(call, 200,
	    json_pack("{s[{ss,s[ss]}]}", "notices", "title", "Registry of telephone numbers",
		"description", "/rdap/domain/NAME tells which carrier serves a number.",
		"NAME is its ENUM name: +1 201 555 0123 is 3.2.1.0.5.5.5.1.0.2.1 before the name "
		"of the zone."));
}
