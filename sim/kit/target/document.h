/* Scenarios and their parts as Jansson trees. YAML is parsed into such a tree before any code looks
 * at it, and only kit_document_text writes it again.
 *
 * Every scalar is a string with the text that it has in YAML, so `1.10` stays as it is. */
#ifndef SIM_KIT_DOCUMENT_H
#define SIM_KIT_DOCUMENT_H

#include <jansson.h>

/* The YAML is Waggle's own, so invalid text is an internal error that ends the program. */
json_t *kit_parse(const char *yaml);
/* A mapping with these keys, which are in flow style, but without the braces. */
json_t *kit_keys(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* For the constants of tables: each text is parsed once, and is never freed. */
const json_t *kit_literal(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* A scalar that is written in quotes. NULL for NULL. */
json_t *kit_quoted(const char *text);
/* A member that is a string, or "". */
const char *kit_text_in(const json_t *object, const char *name);
/* The entry with this index in the mapping's `list`, or NULL. */
json_t *kit_entry(const json_t *mapping, const char *list, size_t index);

/* Takes `from` over, which may be NULL. Merges mappings, and extends lists. Returns `into`. */
json_t *kit_merge(json_t *into, json_t *from);
/* Takes `entry` over, and returns it. The mapping gets that `list` if it has none. */
json_t *kit_add_entry(json_t *mapping, const char *list, json_t *entry);
#define KIT_SET(mapping, ...) kit_merge((mapping), kit_keys(__VA_ARGS__))
#define KIT_ADD(mapping, list, ...) kit_add_entry((mapping), (list), kit_keys(__VA_ARGS__))

/* To be freed. */
char *kit_document_text(json_t *document);

#endif
