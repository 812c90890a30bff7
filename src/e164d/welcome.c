/*
 * Prints commands that can be pasted into another terminal, in any directory.
 */
#include "e164d/welcome.h"

#include "base/sys/file.h"
#include "e164d/startup_import.h"
#include "model/subject.h"
#include "phone/spelling.h"
#include "replica/service/service.h"

#include <netdb.h>
#include <stdlib.h>
#include <string.h>

/* Return a number for the examples: the registry's first number, or one in its first block. The
 * result has no digits if the registry has neither. */
static struct tn
find_example(struct publish *publish)
{
	struct subject first = first_served_subject(publish);
	struct digits_range lengths;

	if (first.is_block && phone_lengths(&lengths, first.tn)) {
		while (tn_count(first.tn) < lengths.min)
			(void)tn_push(&first.tn, 0);
	}
	return first.tn;
}

/* Print a path in full, quoted for the shell if necessary. */
static void
print_path(const char *before, const char *path)
{
	char full[PATH_MAX];

	if (realpath(path, full) != NULL)
		path = full;
	const char *quote = strpbrk(path, " '&();") != NULL ? "\"" : "";
	printf("%s%s%s%s", before, quote, path, quote);
}

static void
print_dig(const struct net_address *server, const struct dname *zone, struct tn number)
{
	char host[NET_ADDRESS_TEXT] = "";
	char name[NAME_TEXT_MAX];
	uint8_t labels[E164_NAME_MAX];
	const struct blob owner = { labels, e164_name_write(labels, number) };

	(void)getnameinfo((const struct sockaddr *)&server->storage, server->len, host, sizeof host,
	    NULL, 0, NI_NUMERICHOST);
	printf("  DNS      dig @%s -p %u +short %s %s\n", host, (unsigned)net_address_port(server),
	    owner_format(name, sizeof name, owner, zone), owner.len > 0 ? "NAPTR" : "SOA");
}

void
welcome_print(struct service *service, const struct conf_source *source)
{
	const struct conf *conf = service->serving->conf;
	const struct dname *zone = &engine_identity(service->engine)->zone;
	const struct tn number = find_example(service->serving->publish);
	char text[PATH_MAX];

	puts("\nThe registry is running. Try it in another terminal:\n");
	print_dig(&conf->dns[0], zone, number);
	if (conf->n_http + conf->n_https > 0) {
		const char *scheme = conf->n_http > 0 ? "http" : "https";
		char host[NET_ADDRESS_TEXT];
		net_address_format(host, sizeof host, conf->n_http > 0 ? conf->http : conf->https);
		if (conf->n_http > 0 && tn_count(number) > 0)
			printf("  API      curl --noproxy '*' http://%s/v1/numbers/%s\n", host,
			    tn_format(text, number));
		printf("  Console  %s://%s/\n", scheme, host);
		snprintf(text, sizeof text, "%s/authority.key", conf->state);
		print_path("           sign in with the key file ", text);
		putchar('\n');
	}
	print_path("  Manage   ", file_find_program(text, "e164ctl"));
	if (source->path != NULL)
		print_path(" --config ", source->path);
	if (source->path == NULL || source->state != NULL)
		print_path(" --state ", conf->state);
	for (size_t i = 0; i < source->n_settings; i++) {
		if (strstr(source->settings[i], "listen.control=") != NULL)
			print_path(" --set listen.control=", conf->control);
	}
	puts(" list\n");
	fflush(stdout);
}
