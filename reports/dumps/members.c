/* The names of the fields in a dump, and how the fields that were read become a record. */
#include "reports/dumps/reader_internal.h"

#include "sim/base/fnv.h"

#include <ctype.h>

#define NAME_BYTES 64u

static const struct name {
    const char *text;
    enum dump_member member;
} members[] = {{"position", DUMP_POSITION},
               {"partitionId", DUMP_PARTITION_ID},
               {"partition_id", DUMP_PARTITION_ID},
               {"key", DUMP_KEY},
               {"timestamp", DUMP_TIMESTAMP},
               {"sequence", DUMP_SEQUENCE},
               {"_version", DUMP_VERSION},
               {"offset", DUMP_OFFSET},
               {"partition", DUMP_LANE},
               {"term", DUMP_TERM},
               {"total", DUMP_TOTAL},
               {"failed", DUMP_FAILED},
               {"successful", DUMP_SUCCESSFUL},
               {"valueType", DUMP_VALUE_TYPE},
               {"value_type", DUMP_VALUE_TYPE},
               {"intent", DUMP_INTENT},
               {"recordType", DUMP_RECORD_TYPE},
               {"record_type", DUMP_RECORD_TYPE},
               {"relation", DUMP_RELATION},
               {"_index", DUMP_INDEX_NAME},
               {"topic", DUMP_TOPIC},
               {"_id", DUMP_ID},
               {"_routing", DUMP_ROUTING},
               {"routing", DUMP_ROUTING},
               {"_source", DUMP_SOURCE},
               {"payload", DUMP_PAYLOAD},
               {"message", DUMP_PAYLOAD},
               {"log", DUMP_PAYLOAD},
               {"record", DUMP_PAYLOAD},
               {"textPayload", DUMP_PAYLOAD},
               {"jsonPayload", DUMP_PAYLOAD},
               {"value", DUMP_VALUE},
               {"index", DUMP_ACTION},
               {"create", DUMP_ACTION},
               {"hits", DUMP_LIST},
               {"records", DUMP_LIST},
               {"docs", DUMP_LIST},
               {"responses", DUMP_LIST},
               {"entries", DUMP_ENTRIES},
               {"recordValue", DUMP_RECORD_VALUE},
               {"metadata", DUMP_METADATA},
               {"fields", DUMP_FIELDS},
               {"_shards", DUMP_SHARDS},
               {"timed_out", DUMP_ENDED_EARLY},
               {"terminated_early", DUMP_ENDED_EARLY},
               {"found", DUMP_FOUND}};

/* No timestamp: in a table it is usually formatted, or the time at which the row was written. */
static const struct name columns[] = {
    {"position", DUMP_POSITION},        {"pos", DUMP_POSITION},
    {"recordposition", DUMP_POSITION},  {"logposition", DUMP_POSITION},
    {"partitionid", DUMP_PARTITION_ID}, {"partition", DUMP_LANE},
    {"part", DUMP_LANE},                {"key", DUMP_KEY},
    {"recordkey", DUMP_KEY},            {"sequence", DUMP_SEQUENCE},
    {"valuetype", DUMP_VALUE_TYPE},     {"recordtype", DUMP_RECORD_TYPE},
    {"intent", DUMP_INTENT},            {"topic", DUMP_TOPIC},
    {"offset", DUMP_OFFSET},            {"_index", DUMP_INDEX_NAME},
    {"_id", DUMP_ID},                   {"_routing", DUMP_ROUTING},
    {"_version", DUMP_VERSION}};

/* --- names ------------------------------------------------------------------------------------ */

/* The slot of that name, or the free one where it belongs. */
static size_t slot_of(const struct dump_reader *reader, const char *name, size_t len) {
    size_t slot = (len * 37 + (size_t)(unsigned char)name[0] * 11 + (unsigned char)name[len / 2]) %
                  DUMP_SLOTS;
    while (reader->slots[slot].name != NULL &&
           (reader->slots[slot].len != len || memcmp(reader->slots[slot].name, name, len) != 0)) {
        slot = (slot + 1) % DUMP_SLOTS;
    }
    return slot;
}

void dump_index_members(struct dump_reader *reader) {
    for (size_t i = 0; i < sizeof members / sizeof *members; i++) {
        size_t len = strlen(members[i].text), slot = slot_of(reader, members[i].text, len);
        reader->slots[slot].name = members[i].text;
        reader->slots[slot].len = len;
        reader->slots[slot].member = members[i].member;
    }
}

enum dump_member dump_member_named(const struct dump_reader *reader, const char *name, size_t len) {
    return reader->slots[slot_of(reader, name, len)].member;
}

enum dump_member dump_column_named(text_view name) {
    char plain[NAME_BYTES];
    size_t len = 0;
    for (size_t i = 0; i < name.len && len + 1 < sizeof plain; i++) {
        if (i == 0 || (name.ptr[i] != '_' && name.ptr[i] != ' ')) {
            plain[len++] = (char)tolower((unsigned char)name.ptr[i]);
        }
    }
    plain[len] = '\0';
    const char *dot = strchr(plain, '.');
    if (dot != NULL && strcmp(dot, ".keyword") == 0) {
        plain[dot - plain] = '\0';
    }
    for (size_t i = 0; i < sizeof columns / sizeof *columns; i++) {
        if (strcmp(plain, columns[i].text) == 0) {
            return columns[i].member;
        }
    }
    return DUMP_OTHER;
}

/* --- values ----------------------------------------------------------------------------------- */

/* 0 unless it is one to 18 digits. */
static int64_t number_of(text_view digits) {
    int64_t number = 0;
    for (size_t i = 0; i < digits.len; i++) {
        if (!isdigit((unsigned char)digits.ptr[i]) || i == 18) {
            return 0;
        }
        number = number * 10 + (digits.ptr[i] - '0');
    }
    return number;
}

static int64_t value_of_string(struct dump_reader *reader, enum dump_member member,
                               text_view string) {
    const struct wg_dump_consumer *consumer = reader->consumer;
    switch (member) {
    case DUMP_RECORD_TYPE:
        return text_is(string, "EVENT")               ? WG_COPY_EVENT
               : text_is(string, "COMMAND")           ? WG_COPY_COMMAND
               : text_is(string, "COMMAND_REJECTION") ? WG_COPY_REJECTION
                                                      : WG_COPY_OTHER;
    case DUMP_RELATION:
        return text_is(string, "gte");
    case DUMP_ID:
    case DUMP_ROUTING:
        return (int64_t)sim_fnv(SIM_FNV_EMPTY, string.ptr, string.len);
    default:
        return consumer->intern == NULL ? 0
                                        : consumer->intern(consumer->ctx, string.ptr, string.len);
    }
}

void dump_set_string(struct dump_reader *reader, struct dump_object *object,
                     enum dump_member member, text_view string) {
    dump_set(object, member, value_of_string(reader, member, string));
    if (member == DUMP_ID) {
        object->id_partition = number_of(text_cut(&string, '-'));
        object->id_position = number_of(string);
    }
}

void dump_merge(struct dump_object *object, const struct dump_object *other) {
    static const enum dump_member fields[] = {DUMP_POSITION,  DUMP_PARTITION_ID, DUMP_KEY,
                                              DUMP_TIMESTAMP, DUMP_SEQUENCE,     DUMP_VALUE_TYPE,
                                              DUMP_INTENT,    DUMP_RECORD_TYPE};
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        if (!dump_has(object, fields[i]) && dump_has(other, fields[i])) {
            dump_set(object, fields[i], other->values[fields[i]]);
        }
    }
    object->has_inexact_number = object->has_inexact_number || other->has_inexact_number;
}

/* --- records ---------------------------------------------------------------------------------- */

bool dump_is_record(const struct dump_object *object) {
    return dump_has(object, DUMP_VALUE_TYPE) || dump_has(object, DUMP_RECORD_TYPE) ||
           (dump_has(object, DUMP_POSITION) &&
            (dump_has(object, DUMP_KEY) || dump_has(object, DUMP_METADATA)));
}

bool dump_names_record(const struct dump_object *object) {
    return dump_has(object, DUMP_POSITION) &&
           (dump_has(object, DUMP_PARTITION_ID) || dump_has(object, DUMP_LANE));
}

void dump_complete_from_id(struct dump_object *record, const struct dump_object *envelope) {
    if (dump_has(envelope, DUMP_ID) && envelope->id_partition > 0 && envelope->id_position > 0) {
        struct dump_object id = {0};
        dump_set(&id, DUMP_PARTITION_ID, envelope->id_partition);
        dump_set(&id, DUMP_POSITION, envelope->id_position);
        dump_merge(record, &id);
    }
}

static void take_message(const struct dump_object *envelope, struct wg_dump_record *out) {
    out->shape = WG_SHAPE_KAFKA;
    out->store = (uint16_t)dump_value_or(envelope, DUMP_TOPIC, 0);
    out->lane = dump_value_or(envelope, DUMP_LANE, 0);
    if (dump_has(envelope, DUMP_OFFSET)) {
        out->document = ((uint64_t)out->lane << 48) + (uint64_t)envelope->values[DUMP_OFFSET] + 1;
    }
}

static void take_document(const struct dump_object *envelope, enum wg_shape shape,
                          struct wg_dump_record *out) {
    out->shape = shape;
    out->store = (uint16_t)dump_value_or(envelope, DUMP_INDEX_NAME, 0);
    out->version = dump_value_or(envelope, DUMP_VERSION, 0);
    /* With another routing the same ID is another document, on another shard. */
    if (dump_has(envelope, DUMP_ID)) {
        out->document = (uint64_t)envelope->values[DUMP_ID] * 31 +
                        (uint64_t)dump_value_or(envelope, DUMP_ROUTING, 0);
    }
}

static bool is_in_row(const struct dump_reader *reader, const struct dump_object *record) {
    bool has_position = reader->row_number_count == 0;
    for (size_t i = 0; i < reader->row_number_count; i++) {
        has_position |= reader->row_numbers[i] == dump_value_or(record, DUMP_POSITION, -1);
    }
    return reader->in_row && has_position;
}

static struct wg_dump_record fields_of(const struct dump_reader *reader,
                                       const struct dump_object *record) {
    int64_t lane = dump_value_or(record, DUMP_LANE, WG_DUMP_UNKNOWN);
    struct wg_dump_record out = {
        .partition = reader->is_listing && lane != WG_DUMP_UNKNOWN
                         ? lane
                         : dump_value_or(record, DUMP_PARTITION_ID, lane),
        .position = dump_value_or(record, DUMP_POSITION, WG_DUMP_UNKNOWN),
        .key = dump_value_or(record, DUMP_KEY, WG_DUMP_UNKNOWN),
        .timestamp = dump_value_or(record, DUMP_TIMESTAMP, WG_DUMP_UNKNOWN),
        .sequence = dump_value_or(record, DUMP_SEQUENCE, WG_DUMP_UNKNOWN),
        .record_type = (enum wg_copy_type)dump_value_or(record, DUMP_RECORD_TYPE, WG_COPY_OTHER),
        .value_type = (uint16_t)dump_value_or(record, DUMP_VALUE_TYPE, 0),
        .intent = (uint16_t)dump_value_or(record, DUMP_INTENT, 0),
        .is_in_table = is_in_row(reader, record) || (reader->in_list && record->has_column_names),
        .has_inexact_number = record->has_inexact_number};
    if (record->kept != NULL) {
        out.json = (text_view){record->kept->ptr + record->from, record->to - record->from};
    }
    return out;
}

void dump_deliver(struct dump_reader *reader, const struct dump_object *record,
                  const struct dump_object *envelope) {
    struct wg_dump_record out = fields_of(reader, record);
    bool is_hit = dump_has(envelope, DUMP_SOURCE) || dump_has(envelope, DUMP_INDEX_NAME) ||
                  (envelope != record && dump_has(envelope, DUMP_ID));
    out.line = envelope->line;
    if (reader->in_log || dump_has(record, DUMP_RECORD_VALUE) || dump_has(record, DUMP_TERM)) {
        out.shape = WG_SHAPE_ZDB;
    } else if (is_hit) {
        take_document(envelope, WG_SHAPE_HITS, &out);
        reader->hits++;
    } else if (dump_has(envelope, DUMP_TOPIC) || dump_has(envelope, DUMP_OFFSET)) {
        take_message(envelope, &out);
    } else if (dump_has(&reader->action, DUMP_ACTION)) {
        take_document(&reader->action, WG_SHAPE_BULK, &out);
    } else if (reader->astray && reader->hits > 0) {
        return; /* the rest of a broken hit */
    } else if (out.is_in_table) {
        out.shape = WG_SHAPE_ROWS;
    }
    reader->action.has = 0;
    reader->understood = true;
    reader->records++;
    reader->has_ended = reader->has_ended || !reader->consumer->record(reader->consumer->ctx, &out);
}

void dump_complain(struct dump_reader *reader, uint64_t line, const char *why) {
    if (line != reader->complained_at && !reader->has_ended) {
        reader->has_ended = !reader->consumer->malformed(reader->consumer->ctx, line, why);
    }
    reader->complained_at = line;
    reader->understood = true;
    reader->action.has = 0;
}
