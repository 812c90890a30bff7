/*
 * Mutates calls of the API. A call takes milliseconds, so there is no time for
 * random bytes to discover its syntax. Routes, parameters and members come from
 * api/routes.def, and values from the examples below.
 */
#include "fuzz/calls.h"

#include "csv/raw.h"
#include "fuzz/fuzz.h"

#include <stdio.h>
#include <string.h>

enum { TEXT_CAP = 8192, NAME_CAP = 64, LINES_KEPT = 3 };

/* It is missing without libFuzzer, and then nothing mutates. */
size_t LLVMFuzzerMutate(uint8_t *data, size_t len, size_t cap) __attribute__((weak));

/* Values, which '|' separates. "{a b" is an object with some of these members,
 * "[a" an array of values for that name, and "=" precedes JSON. */
static const struct {
	const char *names;
	const char *values;
} examples[] = {
	{ "number range text lrn default_lrn",
	    "+12015550100|+12015550100|+12015550101|+12015550102|+12015550103|"
	    "+12015550104|+12015550200|+12015560001|+1201556*|+12015561*|"
	    "+1201557*|+1201*|+120*|+12*|+1*|+120|+1|+1202|+1202*|+12025|"
	    "+12025*|+120255|+120255*|+1202551|+120255123456789|"
	    "+120255123456789*|+12015560010..+12015560029|+120250..+120259|"
	    "+12015550100..+12015550102|+12000000000..+12099999999|"
	    "+12099999999..+12100000001|+1 201 555 0100 - 09|(201) 555-0100|"
	    "+1 201 555 0100 .. +1 201 555 0109|"
	    "+12035550100|+4930123456|+49*|+999999999999999" },
	{ "prefix",
	    "+1|+12|+120|+1201|+1201|+1201555|+1201556|+12015550100|+1202|"
	    "+12025|+120255|+1203|+120255123456789|+49|+9|201" },
	{ "numbers", "[number" },
	{ "names", "[name" },
	{ "name key",
	    "c.1510|d.5678|l.1510|new.1510|reader|r1|r2|@|*|w|1510._ocn|plan|b|"
	    "1510._route|1510._route.6.5.5.1.0.2.1|5678._route.6.5.5.1|"
	    "0.0.1.0.5.5.5.1.w|0.0.1.0.5.5.5.1.0.2.1.e164.arpa" },
	{ "ocn carrier for from to origin", "1510|1510|5678|5678|9999|none" },
	{ "since until at expires due",
	    "0|1|20|1970-01-01T00:00:00Z|2020-02-29|2020-01-01/2999-01-01|"
	    "2999-01-01T00:00:00.5+01:00|9999-12-31T23:59:60Z|0000-01-01" },
	{ "pin current_pin", "tulip-49382177|tulip-49382177|8351|random|daisy-7710394" },
	{ "set",
	    "{route naptr lrn cnam otc line_type certificate x-a assignee zip location coordinates "
	    "contact note inherit pin locks frozen reserved" },
	{ "inherit", "table|defaults" },
	{ "line_type", "mobile|fixed|=null" },
	{ "mcc mnc", "310|01|=null" },
	{ "locks", "{port" },
	{ "claimant", "{name account zip" },
	{ "route backup_route default_route", "sip:{number}@a.example|tel:+12015550100|=null" },
	{ "naptr", "[rule" },
	{ "rule", "10 10 \"u\" \"E2U+sip\" \"!^(.*)$!sip:\\\\1@a.example!\" ." },
	{ "contact", "[mail" },
	{ "mail user", "a@b.example|+12015550100" },
	{ "coordinates", "=[40.7,-74]|=[-90,180]|=[1e308,0]" },
	{ "certificate website logo help_url sign_on_url sign_out_url",
	    "https://a.example/c|data:image/png;base64,AAAA" },
	{ "address", "127.0.0.1|127.0.0.1@9|::1" },
	{ "days_off", "sat,sun|none|mon,tue,wed,thu,fri,sat" },
	{ "holidays", "=[]|=[\"1970-01-01\",\"9999-12-31\"]|=null" },
	{ "utc_offset", "-12:00|+05:30|+14:00" },
	{ "digits", "11|11|1-15|3-11|4|5-15|6-7|15" },
	{ "count size limit ttl hours wait slot made_s block_digits aging_days consent_hours "
	  "quota_percent pin_attempts_per_day pending_limit max_affected",
	    "=0|=1|=1|=2|=7|=10|=15|=100" },
	{ "dry_run force take_over keep_going assignments allocations brief last open frozen "
	  "relabel sheet unused learner columns table port",
	    "=true|=true|=false" },
	{ "cursor", "$next|$next|1|120|1201556-|999999999999999|0-0|9-1" },
	{ "id action_id", "$id|$action_id" },
	{ "confirm", "$plan_id" },
	{ "code token secret", "$code|$code|$token|$secret" },
	{ "country", "1|US|49|IT|RU" },
	{ "q field pattern", "cnam|cnam=a|a|*00|555?1" },
	{ "status", "assigned|allocated|aging|reserved" },
	{ "only", "blocks|own-route|ported|locked" },
	{ "step", "approve|reject|cancel|postpone|activate" },
	{ "reason", "subscriber-declined|suspected-fraud|other" },
	{ "activation", "automatic|manual" },
	{ "action", "set|delete" },
	{ "sync", "plan|ports|b" },
	{ "confirm", "0123456789abcdef|x" },
	{ "max_affected", "0|5|1000000" },
	{ "direction", "in|out" },
	{ "state", "open|closed|pending|completed" },
	{ "report", "utilization|activity|ports" },
	{ "by", "pool|block|carrier|day|top" },
	{ "type", "allocated,ported|changed|help" },
	{ "order", "oldest|newest" },
	{ "role", "authority|carrier|reader|transfer" },
	{ "may lock", "read|change|port|all" },
	{ "algorithm", "hmac-sha1|hmac-sha512" },
	{ "command", "enable|roll|roll-now|resign|disable|ds-seen|ds-none" },
};

static const char hostile[] =
    "=null|=null|=true|=-1|=256|=65536|=4294967296|=9223372036854775807|=0.5|"
    "=[]|=[null]|={}|={\"\":\"\"}|=\"\"|=\"\"| |+|*|.|-|\\|\"|%s%n|\r\n|"
    "\xc3\xbc|{number}|99999999999999999999";

static const char fields[] =
    "Accept: text/csv|Accept: text/csv|Accept: application/x-ndjson|"
    "Accept-Encoding: gzip|Idempotency-Key: 1|Idempotency-Key: 2|If-Match: *|"
    "If-Match: \"1\"|If-None-Match: W/\"1\", *|E164-Min-Slot: 99|"
    "E164-Person: a|E164-Link: $token|Origin: null|X-User: a@b.example|"
    "Cookie: e164=$token|Content-Type: text/plain; charset=utf-8|"
    "X-Forwarded-For: 192.0.2.1, ::1|X-Forwarded-Proto: http";

static unsigned random_state;

static size_t
below(size_t n)
{
	return (size_t)rand_r(&random_state) % n;
}

/* Copy a random item of a list. @return out. */
static char *
pick(char *out, size_t cap, const char *list, const char *separators)
{
	out[0] = '\0';
	for (size_t n = 1; *list != '\0'; n++) {
		const size_t len = strcspn(list, separators);
		if (below(n) == 0)
			snprintf(out, cap, "%.*s", (int)len, list);
		list += len + strspn(list + len, separators);
	}
	return out;
}

static void
mutate_bytes(char text[TEXT_CAP])
{
	const size_t len = strlen(text);

	if (len + 16 < TEXT_CAP)
		text[LLVMFuzzerMutate((uint8_t *)text, len, len + 16)] = '\0';
}

/* Repeat the end of a text until it is about as long as some limit. */
static void
stretch(char text[TEXT_CAP])
{
	static const size_t limits[] = { 16, 32, 64, 128, 200, 240, 248, 255, 1024 };
	const size_t wanted = limits[below(COUNT(limits))] + below(8) - 4;
	size_t len = strlen(text);

	if (len == 0)
		return;
	for (const size_t period = 1 + below(len); len < wanted; len++)
		text[len] = text[len - period];
	text[len] = '\0';
}

static bool
has_word(const char *list, const char *word)
{
	for (size_t len; *list != '\0'; list += len + (list[len] == ' ')) {
		len = strcspn(list, " ");
		if (len == strlen(word) && strncmp(list, word, len) == 0)
			return true;
	}
	return false;
}

static json_t *
make_value(const char *name)
{
	const char *values = "a|Ann Smith|\xc3\xbc|=null";
	char member[NAME_CAP];
	char text[TEXT_CAP];

	for (size_t i = 0; i < COUNT(examples); i++) {
		if (has_word(examples[i].names, name))
			values = examples[i].values;
	}
	if (below(16) == 0)
		values = hostile;
	if (values[0] == '{' || values[0] == '[') {
		json_t *all = values[0] == '{' ? json_object() : json_array();
		do {
			json_t *one = make_value(pick(member, sizeof member, values + 1, " "));
			if (values[0] == '{')
				json_object_set_new(all, member, one);
			else
				json_array_append_new(all, one);
		} while (below(4) == 0);
		return all;
	}
	if (pick(text, sizeof text, values, "|")[0] == '=')
		return json_loads(text + 1, JSON_DECODE_ANY, NULL);
	if (below(10) == 0)
		mutate_bytes(text);
	if (below(10) == 0)
		stretch(text);
	return json_string(text);
}

static void
write_escaped(FILE *out, const char *text, const char *special)
{
	for (; *text != '\0'; text++) {
		if ((uint8_t)*text < ' ' || strchr(special, *text) != NULL)
			fprintf(out, "%%%02x", (uint8_t)*text);
		else
			fputc(*text, out);
	}
}

/* Write a value for a path, a query or a table. */
static void
write_value(FILE *out, const char *name)
{
	json_t *value = make_value(name);
	json_t *one = json_is_array(value) ? json_array_get(value, 0) : value;

	if (json_is_string(one))
		write_escaped(out, json_string_value(one), " %&?#");
	else
		json_dumpf(one, out, JSON_ENCODE_ANY | JSON_COMPACT);
	json_decref(value);
}

static void
write_path(FILE *out, const char *pattern)
{
	char name[NAME_CAP];

	for (; *pattern != '\0'; pattern++) {
		if (sscanf(pattern, "{%63[^}]", name) == 1) {
			write_value(out, name);
			pattern += strlen(name) + 1;
		} else {
			fputc(*pattern, out);
		}
	}
}

/* Write a query, with a new value for one parameter. */
static void
write_query(FILE *out, char *query, const char *parameters)
{
	char name[NAME_CAP] = "country";

	if (parameters != NULL && parameters[0] != '\0' && below(16) != 0)
		pick(name, sizeof name, parameters, " ");
	fprintf(out, "?%s=", name);
	write_value(out, name);
	for (char *one; (one = strsep(&query, "&")) != NULL;) {
		if (strncmp(one, name, strlen(name)) != 0 && below(8) != 0)
			fprintf(out, "&%s", one);
	}
}

static void
write_table(FILE *out)
{
	char columns[4][NAME_CAP] = { "number", "ocn" };
	const size_t n = 2 + below(3);

	for (size_t i = 1 + (below(4) != 0); i < n; i++)
		pick(columns[i], NAME_CAP,
		    "digits digits route lrn cnam assignee contact location lock reserved origin "
		    "x-a action action from since naptr",
		    " ");
	for (size_t i = 0; i < n; i++)
		fprintf(out, "%s%s", columns[i], i + 1 < n ? "," : "%0a");
	for (size_t i = 0; i == 0 || i % n != 0 || below(2) == 0; i++) {
		write_value(out, columns[i % n]);
		fputs((i + 1) % n != 0 ? "," : "%0a", out);
	}
}

/* Write a raw record, unless its name comes out malformed. */
static void
write_record(FILE *out)
{
	static const uint16_t types[] = { TYPE_NS, TYPE_CNAME, TYPE_TXT, TYPE_TXT, TYPE_TXT,
		TYPE_TXT };
	static const struct dname root = { .len = 1 };
	const uint16_t type = types[below(COUNT(types))];
	char text[TEXT_CAP];
	struct dname name;
	struct owner owner;
	char *bytes = NULL;
	size_t len = 0;

	pick(text, sizeof text,
	    ". * w a. 1. 0.2.1 *.0.2.1 5.5.2.0.2.1 1.5.5.2.0.2.1 a.5.5.2.0.2.1 "
	    "5.5.2.0.2.1.w *.6.5.5.1.0.2.1 1510._ocn 1201._pool",
	    " ");
	if (below(8) == 0)
		stretch(text);
	if (dname_parse(&name, text, strlen(text), &root) != OK ||
	    owner_from_dname(&owner, &name, &root) != OK)
		return;
	text[0] = (char)strlen(pick(text + 1, NAME_CAP,
	    "ocn=1510 ocn=5678 digits=3-15 digits=6 origin=none list=plan zip=1 "
	    "aging-until=2999-01-01 reserved=a frozen=yes x-a=\xff a",
	    " "));
	const struct row_record record = {
		.rr = { owner_blob(&owner), type, CLASS_IN, 300,
		    { (uint8_t *)text, strlen(text) + (type != TYPE_TXT) } }
	};
	FILE *raw = open_memstream(&bytes, &len);
	raw_write(raw, &record);
	fclose(raw);
	for (size_t i = 0; i < len; i++)
		fprintf(out, "%%%02x", (uint8_t)bytes[i]);
	free(bytes);
}

/* Write a body, with one member changed. */
static void
write_object(FILE *out, const char *old, const char *members)
{
	json_t *body = json_loads(old, 0, NULL);
	char name[NAME_CAP];
	struct arena arena;

	if (body == NULL)
		body = json_object();
	arena_init(&arena);
	members = http_expand_members(&arena, members);
	/* prefer the members that it has */
	for (size_t n = 1 + below(4); n > 0; n--) {
		if (json_object_get(body, pick(name, sizeof name, members, " |")) != NULL)
			break;
	}
	if (below(8) == 0)
		json_object_del(body, name);
	else
		json_object_set_new(body, name, make_value(name));
	char *text = json_dumps(body, JSON_COMPACT);
	write_escaped(out, text, "%");
	free(text);
	json_decref(body);
	arena_fini(&arena);
}

const struct http_route *
call_route(const char *call)
{
	for (const struct http_route *route = api_routes; route->method != NULL; route++) {
		const size_t len = strlen(route->method);
		const char *pattern = route->path;
		if (strncmp(call, route->method, len) != 0 || call[len] != ' ')
			continue;
		const char *path = call + len + 1;
		for (; *pattern != '\0'; pattern++) {
			if (*pattern == '{') {
				path += strcspn(path, "/?\t");
				pattern = strchr(pattern, '}');
			} else if (*pattern != *path++) {
				break;
			}
		}
		if (*pattern == '\0' && strchr("?\t", *path) != NULL)
			return route;
	}
	return NULL;
}

static void
write_new_call(FILE *out)
{
	size_t n = 1;

	while (api_routes[n].method != NULL)
		n++;
	const struct http_route *route = &api_routes[below(n)];
	fprintf(out, "%c %s ", "oOcC"[below(4)], route -> method);
	write_path(out, route->path);
}

/* Write a call with some of its parts changed. */
static void
write_changed_call(FILE *out, char *line)
{
	const char *callers = strsep(&line, " ");
	const struct http_route *route = line != NULL ? call_route(line) : NULL;
	char field[NAME_CAP];

	if (route == NULL) {
		write_new_call(out);
		return;
	}
	line += strlen(route->method) + 1;
	char *end = strstr(line, "\t\t");
	const char *body = end != NULL ? end + 2 : "";
	if (end != NULL)
		*end = '\0';
	char *query = strsep(&line, "\t");
	const char *path = strsep(&query, "?");
	if (strspn(callers, CALLERS) == 0 || below(6) == 0)
		callers = CALLERS;
	fprintf(out, "%c %s ", callers[below(strlen(callers))], route->method);
	if (below(3) == 0)
		write_path(out, route->path);
	else
		fputs(path, out);
	if (below(4) < (route->body == NULL ? 3u : 1u))
		write_query(out, query, route->parameters);
	else if (query != NULL)
		fprintf(out, "?%s", query);
	if (below(8) == 0)
		fprintf(out, "\t%s", pick(field, sizeof field, fields, "|"));
	else if (line != NULL && below(4) != 0)
		fprintf(out, "\t%s", line);
	if (route->body == NULL)
		return;
	fputs("\t\t", out);
	if (route->run == http_import_records)
		write_record(out);
	if (strcmp(route->body, "text/csv") == 0 && below(2) == 0)
		write_table(out);
	else if (strchr(route->body, '/') == NULL && below(4) != 0)
		write_object(out, body, route->body);
	else
		fputs(body, out);
}

size_t
LLVMFuzzerCustomMutator(uint8_t *data, size_t len, size_t cap, unsigned seed)
{
	char *input = strndup((const char *)data, len);
	char *rest = input;
	char *output = NULL;
	char *lines[256];
	char text[TEXT_CAP];
	size_t n = 0;
	FILE *out = open_memstream(&output, &len);

	FUZZ_CHECK(input != NULL && out != NULL);
	random_state = seed;
	do
		lines[n++] = strsep(&rest, "\n");
	while (rest != NULL && *rest != '\0' && n < COUNT(lines));
	/* keep a few neighbors, which may prepare the call or depend on it */
	const size_t at = below(n);
	const size_t n_kept = below(LINES_KEPT);
	for (size_t i = at > n_kept ? at - n_kept : 0; i < n && i <= at + n_kept; i++) {
		snprintf(text, sizeof text, "%s", lines[i]);
		if (text[0] == '*')
			text[0] = CALLERS[below(strlen(CALLERS))];
		if (i == at && below(8) != 0) {
			write_changed_call(out, text);
		} else {
			if (i == at)
				mutate_bytes(text);
			fputs(text, out);
		}
		fputc('\n', out);
	}
	if (below(16) == 0)
		write_new_call(out);
	fclose(out);
	len = len < cap ? len : cap;
	memcpy(data, output, len);
	free(output);
	free(input);
	return len;
}
