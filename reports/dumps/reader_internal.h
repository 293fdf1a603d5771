/* What the files of the dump reader share. */
#ifndef WG_REPORTS_DUMPS_READER_INTERNAL_H
#define WG_REPORTS_DUMPS_READER_INTERNAL_H

#include "reports/dumps/dump_reader.h"

/* The members of records and of their envelopes; also the columns of tables. */
enum dump_member {
    DUMP_OTHER,
    /* numbers */
    DUMP_POSITION,
    DUMP_PARTITION_ID,
    DUMP_KEY,
    DUMP_TIMESTAMP,
    DUMP_SEQUENCE,
    DUMP_VERSION,
    DUMP_OFFSET,
    DUMP_LANE,
    DUMP_TERM,
    DUMP_TOTAL,
    DUMP_FAILED,
    DUMP_SUCCESSFUL,
    /* strings */
    DUMP_VALUE_TYPE,
    DUMP_INTENT,
    DUMP_RECORD_TYPE,
    DUMP_RELATION,
    DUMP_INDEX_NAME,
    DUMP_TOPIC,
    DUMP_ID,
    DUMP_ROUTING,
    /* what may hold a record */
    DUMP_SOURCE,
    DUMP_PAYLOAD,
    DUMP_VALUE,
    DUMP_ACTION,
    /* others */
    DUMP_LIST,
    DUMP_ENTRIES,
    DUMP_RECORD_VALUE,
    DUMP_METADATA,
    DUMP_FIELDS,
    DUMP_SHARDS,
    DUMP_ENDED_EARLY,
    DUMP_FOUND
};

#define DUMP_BIT(member) (UINT64_C(1) << (member))

struct dump_object {
    uint64_t has; /* bits of members */
    bool has_inexact_number;
    bool has_column_names; /* partition_id, as in the JSON that SQL clients print */
    int64_t values[DUMP_ROUTING + 1];
    int64_t id_partition, id_position; /* if it has an ID: of one like "1-1001", or else 0 */
    uint64_t line;
    const char *error; /* of JSON within a string; it does not matter in a record's own member */
    const struct text *kept; /* where its JSON is; NULL = nowhere */
    size_t from, to;
};

#define DUMP_SLOTS 256u
#define DUMP_ROW_NUMBERS 16u

struct dump_reader {
    const struct wg_dump_consumer *consumer;
    struct {
        const char *name;
        size_t len;
        enum dump_member member;
    } slots[DUMP_SLOTS];
    struct text text;          /* JSON that was within a string */
    struct text kept[2];       /* the JSON of the current item, and of what is in `text` */
    struct dump_object action; /* of a bulk body, for the next record */
    int64_t row_numbers[DUMP_ROW_NUMBERS]; /* before the JSON of what may be a row */
    size_t row_number_count;
    uint32_t depth;
    uint64_t items, records, hits; /* so far */
    uint64_t complained_at;        /* line */
    bool is_listing, is_container_log;
    bool in_text, in_list, in_log, in_row;
    bool is_shallow; /* only numbers and strings are read */
    bool understood; /* something in this line */
    bool astray;     /* within a document that is broken, whose rest is searched for records */
    bool has_list, has_pairs, has_ended;
};

static inline bool dump_has(const struct dump_object *object, enum dump_member member) {
    return (object->has & DUMP_BIT(member)) != 0;
}

static inline int64_t dump_value_or(const struct dump_object *object, enum dump_member member,
                                    int64_t otherwise) {
    /* A member that is present has a value. */
    /* NOLINTNEXTLINE(clang-analyzer-core.uninitialized.UndefReturn) */
    return dump_has(object, member) ? object->values[member] : otherwise;
}

static inline void dump_set(struct dump_object *object, enum dump_member member, int64_t value) {
    object->has |= DUMP_BIT(member);
    object->values[member] = value;
}

/* --- members.c -------------------------------------------------------------------------------- */

void dump_index_members(struct dump_reader *reader);
enum dump_member dump_member_named(const struct dump_reader *reader, const char *name, size_t len);
/* Ignores case, underscores and a suffix `.keyword`. */
enum dump_member dump_column_named(text_view name);
void dump_set_string(struct dump_reader *reader, struct dump_object *object,
                     enum dump_member member, text_view string);
/* Adds the fields of a record that `object` lacks and `other` has. */
void dump_merge(struct dump_object *object, const struct dump_object *other);
/* It has fields that only a record has. */
bool dump_is_record(const struct dump_object *object);
/* It has a partition and a position. */
bool dump_names_record(const struct dump_object *object);
/* The envelope is a search hit: completes the record from its ID. */
void dump_complete_from_id(struct dump_object *record, const struct dump_object *envelope);
/* Hands a record to the consumer. `envelope` is the record itself if it has none. */
void dump_deliver(struct dump_reader *reader, const struct dump_object *record,
                  const struct dump_object *envelope);
void dump_complain(struct dump_reader *reader, uint64_t line, const char *why);

/* --- json_records.c --------------------------------------------------------------------------- */

/* Reads the object at the cursor and delivers its records. False: it complained. */
bool dump_read_item(struct dump_reader *reader, struct wg_cursor *cursor);
/* The same for a list. False: see the cursor's error. */
bool dump_read_list(struct dump_reader *reader, struct wg_cursor *cursor, bool of_log);
/* Reads the JSON object in reader->text, which may follow other text. False: see *ret_error. */
bool dump_read_text(struct dump_reader *reader, uint64_t line, struct dump_object *ret_object,
                    const char **ret_error);

/* --- lines.c, tables.c, container_logs.c: each reads the whole text --------------------------- */

void dump_read_lines(struct dump_reader *reader, struct wg_cursor *cursor);
/* These two return false, and consume nothing, if the text does not begin in their format. */
bool dump_read_table(struct dump_reader *reader, struct wg_cursor *cursor);
bool dump_read_container_log(struct dump_reader *reader, struct wg_cursor *cursor);

#endif
