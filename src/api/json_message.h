/*
 * JSON objects, for the control socket and for `e164ctl --json`. Hides jansson
 * from the rest of the program. Only one thread may use a message at a time.
 */
#ifndef API_JSON_MESSAGE_H
#define API_JSON_MESSAGE_H

#include "base/bytes.h"
#include "base/reason.h"
#include "base/status.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

struct json_message;

/* Make an empty object; message_destroy frees it, and accepts NULL. These
 * functions, and those that set or append, end the process if there is no
 * memory. */
struct json_message *message_create(void);
void message_destroy(struct json_message *message);

/* Set a member. In a text, bytes that are not UTF-8 become '?'. */
void message_set_text(struct json_message *message, const char *key,
    const char *text);
void message_set_number(struct json_message *message, const char *key,
    uint64_t number);
void message_set_flag(struct json_message *message, const char *key, bool flag);

/* Set a member to an empty list. */
void message_set_list(struct json_message *message, const char *key);

/* Append a text to a list, or an empty object, which is returned and stays part
 * of the message. Makes the list if there is none. */
void message_append_text(struct json_message *message, const char *key,
    const char *text);
struct json_message *message_append(struct json_message *message,
    const char *key);

/* Get a text; it lives as long as the message. NULL: there is none. */
const char *message_text(const struct json_message *message, const char *key);

/* Get a number. @return false if there is none, or if it is negative. */
bool message_number(const struct json_message *message, const char *key,
    uint64_t *out);

/* Tell whether a member is true. */
bool message_flag(const struct json_message *message, const char *key);

/* Get the length of a list (0: there is no list) and its text number i (NULL:
 * there is none). */
size_t message_count(const struct json_message *message, const char *key);
const char *message_item(const struct json_message *message, const char *key,
    size_t i);

/* Get object number i of a list; it lives as long as the message. NULL: there
 * is none. */
const struct json_message *message_member(const struct json_message *message,
    const char *key, size_t i);

/* Write the object on one line. The caller frees the text. @param len out:
 * without the NUL. */
char *message_encode(const struct json_message *message, size_t *len);

/*
 * Read an object. Refuses duplicate keys and NUL characters.
 * @param out to be given to message_destroy.
 * @return OK; ERR_MALFORMED with reason.
 */
MUST_CHECK enum status message_decode(struct json_message **out,
    struct blob text, struct reason *reason);

/* Print with indentation, keys in the order in which they were set. */
void message_print(const struct json_message *message, FILE *out);

#endif
