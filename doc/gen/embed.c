/*
 * Writes the C source of the files that e164d serves (api/site.h), each also
 * compressed with gzip. An argument FILE.yaml becomes FILE.json. A file is
 * served by its base name, or after --root by its path below that directory.
 *
 *	embed FILE... [--root DIR/ FILE...] >site_files.c
 */
#include <jansson.h>
#include <yaml.h>
#include <zlib.h>

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	FILE_MAX = 1 << 21,    /* bytes */
	GZIP = 16 + MAX_WBITS, /* for zlib: write the header of gzip */
};

static const struct {
	const char *suffix;
	const char *type;
} types[] = {
	{ ".css", "text/css; charset=utf-8" },
	{ ".html", "text/html; charset=utf-8" },
	{ ".js", "text/javascript; charset=utf-8" },
	{ ".json", "application/json" },
	{ ".svg", "image/svg+xml" },
	{ ".txt", "text/plain; charset=utf-8" },
	{ ".yaml", "application/json" },
};

static unsigned char data[FILE_MAX];
static unsigned char gzip[2 * FILE_MAX];

static _Noreturn void
fail(const char *path, const char *why)
{
	fprintf(stderr, "embed: %s: %s\n", path, why);
	exit(EXIT_FAILURE);
}

/* A plain scalar that is also JSON is a number, a boolean or null. */
static json_t *
convert_scalar(const yaml_node_t *node)
{
	const char *text = (const char *)node->data.scalar.value;
	json_t *value = node->data.scalar.style == YAML_PLAIN_SCALAR_STYLE ?
	    json_loads(text, JSON_DECODE_ANY, NULL) :
	    NULL;

	return value != NULL ? value : json_string(text);
}

static json_t *
convert(yaml_document_t *document, int id)
{
	const yaml_node_t *node = yaml_document_get_node(document, id);

	if (node->type == YAML_SCALAR_NODE)
		return convert_scalar(node);
	if (node->type == YAML_SEQUENCE_NODE) {
		json_t *array = json_array();
		for (const yaml_node_item_t *item = node->data.sequence.items.start;
		    item < node->data.sequence.items.top; item++)
			json_array_append_new(array, convert(document, *item));
		return array;
	}
	json_t *object = json_object();
	for (const yaml_node_pair_t *pair = node->data.mapping.pairs.start;
	    pair < node->data.mapping.pairs.top; pair++) {
		const yaml_node_t *key = yaml_document_get_node(document, pair->key);
		json_object_set_new(
		    object, (const char *)key->data.scalar.value, convert(document, pair->value));
	}
	return object;
}

/* Replace the YAML in `data` with JSON. @return its length. */
static size_t
yaml_to_json(const char *path, size_t len)
{
	yaml_document_t document;
	yaml_parser_t parser;

	yaml_parser_initialize(&parser);
	yaml_parser_set_input_string(&parser, data, len);
	if (!yaml_parser_load(&parser, &document)) {
		fprintf(stderr, "%s:%zu: %s\n", path, parser.problem_mark.line + 1, parser.problem);
		fail(path, "expected YAML");
	}
	json_t *root = convert(&document, 1);
	len = json_dumpb(root, (char *)data, sizeof data, JSON_INDENT(1));
	json_decref(root);
	yaml_document_delete(&document);
	yaml_parser_delete(&parser);
	return len;
}

/* Compress `data` into `gzip`. @return its length. */
static size_t
compress_data(const char *path, size_t len)
{
	z_stream stream = {
		.next_in = data, .avail_in = (uInt)len, .next_out = gzip, .avail_out = sizeof gzip
	};

	if (deflateInit2(&stream, Z_BEST_COMPRESSION, Z_DEFLATED, GZIP, MAX_MEM_LEVEL,
		Z_DEFAULT_STRATEGY) != Z_OK ||
	    deflate(&stream, Z_FINISH) != Z_STREAM_END)
		fail(path, "zlib has failed");
	deflateEnd(&stream);
	return stream.total_out;
}

static void
print_blob(const unsigned char *bytes, size_t len)
{
	printf("{ (const uint8_t *)\"");
	for (size_t i = 0; i < len; i++)
		printf("%s\\%o", i % 256 == 255 ? "\"\n\"" : "", bytes[i]);
	printf("\", %zu },\n", len);
}

/* Print a row for a file. Files of other types, such as README.md, get none. */
static void
print_file(const char *path, const char *name)
{
	const char *suffix = strrchr(name, '.') != NULL ? strrchr(name, '.') : "";
	const bool is_yaml = strcmp(suffix, ".yaml") == 0;
	const char *type = NULL;

	for (size_t i = 0; i < sizeof types / sizeof types[0]; i++) {
		if (strcmp(types[i].suffix, suffix) == 0)
			type = types[i].type;
	}
	if (type == NULL)
		return;
	FILE *in = fopen(path, "rb");
	if (in == NULL)
		fail(path, "cannot open it");
	size_t len = fread(data, 1, sizeof data, in);
	if (ferror(in) || fclose(in) != 0)
		fail(path, "cannot read it");
	if (is_yaml)
		len = yaml_to_json(path, len);
	if (len >= sizeof data)
		fail(path, "it is too large");
	printf("{ \"%.*s%s\", \"%s\", \"W/\\\"%zx-%lx\\\"\",\n", (int)(suffix - name), name,
	    is_yaml ? ".json" : suffix, type, len, crc32(0, data, (uInt)len));
	print_blob(data, len);
	print_blob(gzip, compress_data(path, len));
	puts("},");
}

int
main(int argc, char **argv)
{
	const char *root = NULL;

	puts("#include \"api/site.h\"\n"
	     "#pragma GCC diagnostic ignored \"-Woverlength-strings\"\n"
	     "const struct site_file site_files[] = {");
	for (int i = 1; i < argc; i++) {
		const char *path = argv[i];
		const char *slash = strrchr(path, '/');
		if (strcmp(path, "--root") == 0)
			root = argv[++i];
		else if (root == NULL)
			print_file(path, slash != NULL ? slash + 1 : path);
		else if (strncmp(path, root, strlen(root)) == 0)
			print_file(path, path + strlen(root));
		else
			fail(path, "it is not below the root");
	}
	puts("{ .name = NULL } };");
	return fflush(stdout) == 0 && !ferror(stdout) ? EXIT_SUCCESS : EXIT_FAILURE;
}
