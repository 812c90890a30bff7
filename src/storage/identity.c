/*
 * Formats and parses the `identity` file, which ties a state directory to one
 * registrar of one cluster. Any thread.
 */
#include "storage/identity.h"

#include "base/bytes.h"
#include "base/encoding.h"
#include "base/quick_hash.h"
#include "crypto/crypto.h"
#include "crypto/key_file.h"
#include "model/version.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	CHECK_LINE_LEN = sizeof "check 0123456789abcdef\n" - 1,
	CLUSTER_HEX_LEN = 2 * PEER_CLUSTER_LEN,
	REGISTRY_ID_LEN = 8,
};

static const char identity_word[] = "e164d state ";

uint64_t
identity_registry(const uint8_t cluster[PEER_CLUSTER_LEN])
{
	struct reader r = reader_make(cluster, REGISTRY_ID_LEN);

	return read_u64(&r);
}

void
identity_leave_cluster(struct identity *identity)
{
	sec_random(identity->cluster + REGISTRY_ID_LEN, PEER_CLUSTER_LEN - REGISTRY_ID_LEN);
	identity->lost_vote_reason[0] = '\0';
}

/* Format the file's last line, the checksum of `lines`. Its format is the same in all versions. */
static void
format_check(char out[CHECK_LINE_LEN + 1], const char *lines, size_t len)
{
	const uint64_t sum = fnv_add(FNV_START, (struct blob){ (const uint8_t *)lines, len });

	snprintf(out, CHECK_LINE_LEN + 1, "check %016llx\n", (unsigned long long)sum);
}

static bool
has_right_check(const char *text, size_t len)
{
	char line[CHECK_LINE_LEN + 1];

	if (len < CHECK_LINE_LEN)
		return false;
	format_check(line, text, len - CHECK_LINE_LEN);
	return strcmp(line, text + len - CHECK_LINE_LEN) == 0;
}

size_t
identity_write(char text[IDENTITY_CAP], const struct identity *identity)
{
	char zone[NAME_TEXT_MAX];
	char cluster[CLUSTER_HEX_LEN + 1];
	char digits[APEX_DIGITS_CAP];

	hex_format(cluster, identity->cluster, PEER_CLUSTER_LEN);
	int len = snprintf(text, IDENTITY_CAP, "%s%d\nregistrar %s\nid %u\ncluster %s\nzone %s\n",
	    identity_word, identity->version, identity->registrar, identity->id, cluster,
	    dname_format(zone, sizeof zone, &identity->zone));
	if (identity->zone.n_digits > 0)
		len += snprintf(text + len, IDENTITY_CAP - (size_t)len, "prefix %s\n",
		    apex_digits(digits, &identity->zone));
	if (identity->lost_vote_reason[0] != '\0')
		len += snprintf(text + len, IDENTITY_CAP - (size_t)len, "lost %s\n",
		    identity->lost_vote_reason);
	format_check(text + len, text, (size_t)len);
	return (size_t)len + CHECK_LINE_LEN;
}

/* Read a line "word value", and move *at to the next line.
 * @return the value, or NULL if the line begins with another word. */
static char *
read_line(char **at, const char *word)
{
	size_t word_len = strlen(word);
	char *end = strchr(*at, '\n');

	if (end == NULL || strncmp(*at, word, word_len) != 0 || (*at)[word_len] != ' ')
		return NULL;
	char *value = *at + word_len + 1;
	*end = '\0';
	*at = end + 1;
	return value;
}

static bool
read_hex(uint8_t *out, size_t len, const char *text)
{
	return hex_is_lower(blob_of_text(text)) && hex_parse(out, len, blob_of_text(text));
}

static bool
read_fields(struct identity *out, char *at)
{
	const char *registrar = read_line(&at, "registrar");
	const char *id = registrar ? read_line(&at, "id") : NULL;
	const char *cluster = id ? read_line(&at, "cluster") : NULL;
	const char *zone = cluster ? read_line(&at, "zone") : NULL;

	if (zone == NULL || strlen(registrar) >= sizeof out->registrar)
		return false;
	unsigned long number = strtoul(id, NULL, 10);
	if (number == 0 || number > UINT32_MAX)
		return false;
	snprintf(out->registrar, sizeof out->registrar, "%s", registrar);
	out->id = (uint32_t)number;
	const char *digits = read_line(&at, "prefix");
	const char *lost = read_line(&at, "lost");
	snprintf(
	    out->lost_vote_reason, sizeof out->lost_vote_reason, "%s", lost != NULL ? lost : "");
	return read_hex(out->cluster, PEER_CLUSTER_LEN, cluster) &&
	    dname_parse(&out->zone, zone, strlen(zone), NULL) == OK &&
	    apex_set_digits(&out->zone, digits != NULL ? digits : "") == OK;
}

enum status
identity_read(struct identity *out, char *text, size_t len, const char *path, struct reason *reason)
{
	size_t word_len = sizeof identity_word - 1;

	text[len] = '\0';
	if (strncmp(text, identity_word, word_len) != 0) {
		reason_set(reason,
		    "%s is not an e164d file: the directory belongs to another program, or the "
		    "file is corrupt. In that case, " VITAL_FILE_ADVICE,
		    path);
		return ERR_NOT_OURS;
	}
	char *at = NULL;
	unsigned long version = strtoul(text + word_len, &at, 10);
	if (version > VERSION_MAX && has_right_check(text, len))
		return version_check(version, path, reason);
	out->version = (uint8_t)version;
	/* Formatting the result must reproduce the input exactly. */
	char again[IDENTITY_CAP];
	char copy[IDENTITY_CAP];
	memcpy(copy, text, len + 1);
	if (*at != '\n' || !read_fields(out, copy + (at + 1 - text)) ||
	    identity_write(again, out) != len || memcmp(again, text, len) != 0) {
		reason_set(reason, "%s is corrupt; " VITAL_FILE_ADVICE, path);
		return ERR_CORRUPT;
	}
	return OK;
}
