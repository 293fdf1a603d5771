/* Reads and writes BSON documents. The reader accepts any bytes: it stops at the first field that
 * is malformed, and looks into a nested document only when asked. */
#ifndef SIM_WIRE_BSON_H
#define SIM_WIRE_BSON_H

#include "sim/base/text.h"

#include <stdint.h>

enum sim_bson_type {
    SIM_BSON_ABSENT = 0,
    SIM_BSON_DOUBLE = 1,
    SIM_BSON_STRING = 2,
    SIM_BSON_DOCUMENT = 3,
    SIM_BSON_ARRAY = 4,
    SIM_BSON_BINARY = 5,
    SIM_BSON_OBJECT_ID = 7,
    SIM_BSON_BOOL = 8,
    SIM_BSON_DATE = 9,
    SIM_BSON_INT32 = 16,
    SIM_BSON_INT64 = 18
};

/* All-zero is a field that is absent. */
struct sim_bson_field {
    uint8_t type;
    text_view name; /* a NUL follows it */
    text_view value;
    text_view whole; /* the type, the name and the value */
};

/* Little-endian, like all numbers of BSON and of MongoDB's protocol. */
uint32_t sim_bson_u32(const char *bytes);

/* The document with which `bytes` begins; empty if there is none. */
text_view sim_bson_front(text_view bytes);
/* Start with an all-zero field. False: there is no further one. */
bool sim_bson_next(text_view document, struct sim_bson_field *field);
struct sim_bson_field sim_bson_first(text_view document);
struct sim_bson_field sim_bson_find(text_view document, const char *name);
bool sim_bson_has(text_view document, const char *name);
/* Whether its fields fill it exactly. */
bool sim_bson_is_whole(text_view document);

/* `names` ends with NULL. */
bool sim_bson_is_among(text_view name, const char *const *names);
#define SIM_BSON_IS_AMONG(name, ...)                                                               \
    sim_bson_is_among(name, (const char *const[]){__VA_ARGS__, NULL})

/* These two are empty for a field of another type. An array is a document too. */
text_view sim_bson_string(struct sim_bson_field field);
text_view sim_bson_document(struct sim_bson_field field);
/* A number of any type, or a boolean as 0 or 1. */
double sim_bson_number(struct sim_bson_field field, double otherwise);

void sim_bson_put_u32(struct text *out, uint32_t number);
/* Starts anything that begins with its own length. Pass the result to one of the two ends. */
size_t sim_bson_begin(struct text *out);
size_t sim_bson_begin_field(struct text *out, enum sim_bson_type type, const char *name);
void sim_bson_end(struct text *out, size_t start);
/* For messages and their sections, which have no final NUL. */
void sim_bson_end_length(struct text *out, size_t start);

/* The value must follow. */
void sim_bson_put_name(struct text *out, uint8_t type, const char *name);
void sim_bson_put_string(struct text *out, const char *name, text_view string);
void sim_bson_put_int32(struct text *out, const char *name, int32_t number);
void sim_bson_put_double(struct text *out, const char *name, double number);
void sim_bson_put_bool(struct text *out, const char *name, bool value);

/* Writes what replaces the field, which may be nothing, or returns false to keep it. */
typedef bool sim_bson_editor(struct text *out, struct sim_bson_field field, const void *context);
void sim_bson_put_edited(struct text *out, text_view document, sim_bson_editor *edit,
                         const void *context);
/* The same for a field that holds a document or an array. False: it holds neither. */
bool sim_bson_put_edited_field(struct text *out, struct sim_bson_field field, sim_bson_editor *edit,
                               const void *context);

#endif
