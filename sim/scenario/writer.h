/* Writes a struct as a YAML mapping, by the table that reads it (loader.h).
 *
 * A key is left out if it is unset or has its default. A nested mapping is written in full, or not
 * at all if every key in it has its default. */
#ifndef SIM_SCENARIO_WRITER_H
#define SIM_SCENARIO_WRITER_H

#include "sim/scenario/loader.h"
#include "sim/scenario/origin.h"

#include <stdio.h>

#define SIM_ALL_KEYS "*"

struct sim_writer {
    struct sim_copy *copy;
    FILE *out;
    int indent;  /* of the keys of a block mapping; 0 = flow style, on one line */
    bool nested; /* in a mapping below the one that the caller asked for */
    const char *first; /* precedes the next key in place of the separator; then NULL */
    /* Keys that are written even with their default, separated by spaces, or SIM_ALL_KEYS. */
    const char *always;
    /* Sees each key first, also those of nested mappings, and returns true if it has written the
     * key or wants it left out. It must handle the keys that have a reader of their own, unless
     * they are mappings or use sim_read_nothing. May be NULL. */
    bool (*special)(struct sim_writer *writer, const struct sim_field *field, const void *source);
};

/* `defaults` has the type of `source`. No line break or brace follows the last key. */
void sim_write_fields(struct sim_writer *writer, const struct sim_table *table, const void *source,
                      const void *defaults);
/* Writes the separator and `key: `, and returns the stream for the value. */
FILE *sim_write_key(struct sim_writer *writer, const char *key);
/* Whether `keys`, separated by spaces, has `key`. NULL has none. */
bool sim_is_listed(const char *keys, const char *key);

void sim_write_duration(wg_time ns, FILE *out);
void sim_write_size(uint64_t bytes, FILE *out);
void sim_write_percent(uint64_t per_million, FILE *out);

#endif
