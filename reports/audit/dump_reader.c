/* All dumps hold the same JSON record and differ in what is around it. So there is one reader of
 * objects, which knows the members of records and of envelopes; what an object was is seen at its
 * end, as members come in any order. Text between objects is passed over: the beginnings of log
 * lines, the keys that Kafka's tools print. */
#include "reports/audit/dump_reader.h"

#include <stdlib.h>
#include <string.h>

#define DEEPEST 8u /* envelopes in envelopes */
#define SLOTS 256u

enum member {
    OTHER,
    /* numbers */
    POSITION,
    PARTITION_ID,
    KEY,
    TIMESTAMP,
    SEQUENCE,
    VERSION,
    OFFSET,
    LANE,
    TERM,
    TOTAL,
    /* strings */
    VALUE_TYPE,
    INTENT,
    RECORD_TYPE,
    INDEX_NAME,
    TOPIC,
    ID,
    ROUTING,
    /* what may hold more */
    SOURCE,
    PAYLOAD,
    VALUE,
    ACTION,
    LIST,
    ENTRIES,
    RECORD_VALUE,
    METADATA
};

static const struct known {
    const char *name;
    enum member member;
} members[] = {{"position", POSITION},
               {"partitionId", PARTITION_ID},
               {"key", KEY},
               {"timestamp", TIMESTAMP},
               {"sequence", SEQUENCE},
               {"_version", VERSION},
               {"offset", OFFSET},
               {"partition", LANE},
               {"term", TERM},
               {"total", TOTAL},
               {"valueType", VALUE_TYPE},
               {"intent", INTENT},
               {"recordType", RECORD_TYPE},
               {"_index", INDEX_NAME},
               {"topic", TOPIC},
               {"_id", ID},
               {"_routing", ROUTING},
               {"routing", ROUTING},
               {"_source", SOURCE},
               {"payload", PAYLOAD},
               {"message", PAYLOAD},
               {"value", VALUE},
               {"index", ACTION},
               {"create", ACTION},
               {"hits", LIST},
               {"records", LIST},
               {"docs", LIST},
               {"responses", LIST},
               {"entries", ENTRIES},
               {"recordValue", RECORD_VALUE},
               {"metadata", METADATA}};

struct object {
    uint32_t has, odd; /* bits of members: that were read; that are not what they should be */
    int64_t values[ROUTING + 1];
    uint64_t line;
};

struct reader {
    struct wg_audit *audit;
    struct {
        const struct known *known;
        size_t len;
    } slots[SLOTS];
    struct text text;
    struct object action; /* of a bulk body, for the next record */
    uint32_t depth;
    uint64_t complained_at; /* line */
    bool in_text, in_list, in_log;
    bool understood; /* something in this line */
    bool astray;     /* within a document that is broken, whose rest is searched for records */
};

static bool has(const struct object *object, enum member member) {
    return (object->has >> member & 1) != 0;
}

static int64_t value_or(const struct object *object, enum member member, int64_t otherwise) {
    /* A member that is present has a value. */
    /* NOLINTNEXTLINE(clang-analyzer-core.uninitialized.UndefReturn) */
    return has(object, member) ? object->values[member] : otherwise;
}

/* The slot of that name, or the free one where it belongs. */
static size_t slot_of(const struct reader *reader, const char *name, size_t len) {
    size_t slot =
        (len * 37 + (size_t)(unsigned char)name[0] * 11 + (unsigned char)name[len / 2]) % SLOTS;
    while (reader->slots[slot].known != NULL &&
           (reader->slots[slot].len != len ||
            memcmp(reader->slots[slot].known->name, name, len) != 0)) {
        slot = (slot + 1) % SLOTS;
    }
    return slot;
}

static void complain(struct reader *reader, uint64_t line, const char *why) {
    if (line != reader->complained_at) {
        wg_audit_broken(reader->audit, line, why);
    }
    reader->complained_at = line;
    reader->understood = true;
    reader->action.has = 0;
}

/* --- what an object was ----------------------------------------------------------------------- */

/* Whatever else it has or lacks. */
static bool is_record(const struct object *object) {
    return has(object, VALUE_TYPE) || has(object, RECORD_TYPE) ||
           (has(object, POSITION) && (has(object, KEY) || has(object, METADATA)));
}

/* A record of which only that was fetched; or a key of Kafka, if more follows in its line. */
static bool names_record(const struct object *object) {
    return has(object, POSITION) && has(object, PARTITION_ID);
}

static const char *flaw_of(const struct object *record, bool of_log) {
    int64_t partition = value_or(record, PARTITION_ID, of_log);
    if (has(record, METADATA) && !has(record, VALUE_TYPE)) {
        return "the record format is too old: its type is in `metadata`";
    }
    if (value_or(record, POSITION, -1) < 0) {
        return "the record has no position that is a non-negative integer";
    }
    if (partition < 1 || partition >= WG_AUDIT_PARTITIONS) {
        return "the record has no partitionId from 1 to 8191";
    }
    return (record->odd & (1u << KEY | 1u << SEQUENCE)) != 0
               ? "key or sequence is not an integer; jq and JavaScript round large ones"
               : NULL;
}

static void take_envelope(const struct object *envelope, enum wg_shape shape,
                          struct wg_copy *copy) {
    int64_t version = value_or(envelope, VERSION, 0);
    copy->shape = (uint8_t)shape;
    if (shape == WG_SHAPE_KAFKA) {
        copy->store = (uint16_t)value_or(envelope, TOPIC, 0);
        copy->document = !has(envelope, OFFSET) ? 0
                                                : ((uint64_t)value_or(envelope, LANE, 0) << 48) +
                                                      (uint64_t)envelope->values[OFFSET] + 1;
        return;
    }
    copy->store = (uint16_t)value_or(envelope, INDEX_NAME, 0);
    copy->version = version > 0 && version <= UINT32_MAX ? (uint32_t)version : 0;
    /* With another routing the same ID is another document, on another shard. */
    copy->document = !has(envelope, ID) ? 0
                                        : (uint64_t)envelope->values[ID] * 31 +
                                              (uint64_t)value_or(envelope, ROUTING, 0);
}

static void take_record(struct reader *reader, const struct object *record,
                        const struct object *envelope) {
    bool of_log = reader->in_log || has(record, RECORD_VALUE) || has(record, TERM);
    const char *flaw = flaw_of(record, of_log);
    if (flaw != NULL) {
        complain(reader, envelope->line, flaw);
        return;
    }
    struct wg_copy copy = {.position = record->values[POSITION],
                           .key = value_or(record, KEY, WG_AUDIT_UNKNOWN),
                           .timestamp = value_or(record, TIMESTAMP, WG_AUDIT_UNKNOWN),
                           .sequence = value_or(record, SEQUENCE, WG_AUDIT_UNKNOWN),
                           .partition = (uint16_t)value_or(record, PARTITION_ID, 0),
                           .value_type = (uint16_t)value_or(record, VALUE_TYPE, 0),
                           .intent = (uint16_t)value_or(record, INTENT, 0),
                           .record_type = (uint8_t)value_or(record, RECORD_TYPE, WG_COPY_OTHER)};
    if (of_log) {
        copy.shape = WG_SHAPE_ZDB;
    } else if (has(envelope, SOURCE) || has(envelope, TOPIC) || has(envelope, OFFSET)) {
        take_envelope(envelope, has(envelope, SOURCE) ? WG_SHAPE_HITS : WG_SHAPE_KAFKA, &copy);
    } else if (has(&reader->action, ACTION)) {
        take_envelope(&reader->action, WG_SHAPE_BULK, &copy);
    } else if (reader->astray && reader->audit->copies[WG_SHAPE_HITS] > 0) {
        return; /* the rest of a broken hit */
    }
    reader->action.has = 0;
    reader->understood = true;
    wg_audit_add(reader->audit, copy, envelope->line, value_or(envelope, LANE, 0));
}

/* --- objects ---------------------------------------------------------------------------------- */

static bool read_object(struct reader *reader, struct wg_cursor *cursor, struct object *object,
                        struct object *inner);

/* An object that stands for itself: at the top, or in a list. */
static bool read_item(struct reader *reader, struct wg_cursor *cursor) {
    struct object object, inner;
    wg_cursor_look(cursor);
    cursor->one_line = cursor->at[1] != '\n' && cursor->at[1] != '\r';
    if (!read_object(reader, cursor, &object, &inner)) {
        complain(reader, cursor->one_line && !reader->in_list ? object.line : cursor->line,
                 cursor->error);
        return false;
    }
    cursor->one_line = false;
    int next = wg_cursor_look(cursor);
    bool alone = reader->in_list || next == '\n' || next == '\r' || next == WG_CURSOR_END;
    if (is_record(&object) || (alone && names_record(&object))) {
        take_record(reader, &object, &object);
    } else if (is_record(&inner) || names_record(&inner)) {
        take_record(reader, &inner, &object);
    } else if (has(&object, ACTION)) {
        reader->action = inner;
        reader->action.has |= 1u << ACTION;
    } else if (has(&object, INDEX_NAME)) {
        complain(reader, object.line, "the hit has no Zeebe record as its _source");
    } else if (has(&object, LIST) && value_or(&object, TOTAL, 0) > reader->audit->hits_found) {
        reader->audit->hits_found = value_or(&object, TOTAL, 0);
    }
    reader->understood =
        reader->understood || has(&object, ACTION) || has(&object, TERM) || has(&object, LIST);
    return true;
}

/* After an error the marks stay set: the records that follow are still in that list. */
static bool read_list(struct reader *reader, struct wg_cursor *cursor, bool of_log) {
    bool in_list = reader->in_list, in_log = reader->in_log;
    reader->in_list = true;
    reader->in_log = in_log || of_log;
    cursor->one_line = false;
    cursor->at++;
    for (bool more = wg_cursor_next(cursor) != ']'; more; more = wg_cursor_take(cursor, ',')) {
        bool is_object = wg_cursor_next(cursor) == '{';
        uint64_t line = cursor->line;
        reader->understood = false;
        if (!(is_object ? read_item(reader, cursor) : wg_cursor_skip_value(cursor))) {
            return false;
        }
        if (!reader->understood) {
            complain(reader, line, "an item of the list is not a record");
        }
        if (reader->audit->error.text[0] != '\0') {
            return wg_cursor_fail(cursor, "the audit has ended");
        }
    }
    if (!wg_cursor_take(cursor, ']')) {
        return wg_cursor_fail(cursor, "a comma was expected");
    }
    reader->in_list = in_list;
    reader->in_log = in_log;
    reader->audit->files[reader->audit->file_count - 1].has_list = true;
    return reader->understood = true;
}

/* What an envelope holds: an object, or a string with one. */
static bool read_inner(struct reader *reader, struct wg_cursor *cursor, struct object *inner) {
    struct object deeper;
    int c = wg_cursor_next(cursor);
    if (c != '"' || reader->in_text) {
        return c == '{' ? read_object(reader, cursor, inner, &deeper)
                        : wg_cursor_skip_value(cursor);
    }
    reader->text.len = 0;
    if (!wg_cursor_unquote(cursor, &reader->text)) {
        return false;
    }
    struct wg_cursor within = wg_cursor_of_text(&reader->text, cursor->line);
    reader->in_text = true;
    bool good = wg_cursor_next(&within) != '{' || read_object(reader, &within, inner, &deeper);
    reader->in_text = false;
    cursor->error = within.error;
    return good;
}

static bool is_word(struct wg_cursor_word word, const char *text) {
    return word.len == strlen(text) && memcmp(word.text, text, word.len) == 0;
}

static int64_t value_of_word(struct reader *reader, enum member member,
                             struct wg_cursor_word word) {
    if (member == RECORD_TYPE) {
        return is_word(word, "EVENT")               ? WG_COPY_EVENT
               : is_word(word, "COMMAND")           ? WG_COPY_COMMAND
               : is_word(word, "COMMAND_REJECTION") ? WG_COPY_REJECTION
                                                    : WG_COPY_OTHER;
    }
    if (member != ID && member != ROUTING) {
        return wg_audit_number(reader->audit, word.text, word.len);
    }
    uint64_t hash = UINT64_C(0xcbf29ce484222325); /* FNV-1a */
    for (size_t i = 0; i < word.len; i++) {
        hash = (hash ^ (unsigned char)word.text[i]) * UINT64_C(0x100000001b3);
    }
    return (int64_t)hash;
}

static bool read_plain(struct reader *reader, struct wg_cursor *cursor, enum member member,
                       struct object *object) {
    int c = wg_cursor_next(cursor);
    struct wg_cursor_word word;
    if (member >= VALUE_TYPE && c == '"') {
        if (!wg_cursor_word(cursor, &word)) {
            return false;
        }
        object->values[member] = value_of_word(reader, member, word);
    } else if (member >= VALUE_TYPE || !wg_cursor_integer(cursor, &object->values[member])) {
        object->odd |= (uint32_t)(c != 'n') << member;
        return wg_cursor_skip_value(cursor);
    }
    object->has |= 1u << member;
    return true;
}

/* Since version 7 of Elasticsearch: {"value": 10000, "relation": "gte"} */
static bool read_total(struct reader *reader, struct wg_cursor *cursor, struct object *object) {
    struct object total = {0};
    bool good = read_inner(reader, cursor, &total);
    object->has |= 1u << TOTAL;
    object->values[TOTAL] = value_or(&total, TOTAL, 0);
    return good;
}

static bool read_member(struct reader *reader, struct wg_cursor *cursor, enum member member,
                        struct object *object, struct object *inner) {
    int c = wg_cursor_next(cursor);
    member = member == VALUE && c >= '0' && c <= '9' ? TOTAL : member;
    if (member == OTHER || reader->depth >= DEEPEST || (member == ACTION && c != '{')) {
        return wg_cursor_skip_value(cursor);
    }
    if (member <= ROUTING) {
        return member == TOTAL && c == '{' ? read_total(reader, cursor, object)
                                           : read_plain(reader, cursor, member, object);
    }
    object->has |= 1u << member;
    if ((member == LIST || member == ENTRIES) && (c == '[' || c == '{')) {
        return c == '[' ? read_list(reader, cursor, member == ENTRIES) : read_item(reader, cursor);
    }
    /* The value of a record is the users' own: nothing in it must be taken for ours. */
    bool holds =
        member == VALUE ? c == '"' || has(object, TOPIC) || has(object, OFFSET) : member <= ACTION;
    return holds && !is_record(object) ? read_inner(reader, cursor, inner)
                                       : wg_cursor_skip_value(cursor);
}

static bool read_object(struct reader *reader, struct wg_cursor *cursor, struct object *object,
                        struct object *inner) {
    object->has = object->odd = inner->has = 0;
    object->line = cursor->line;
    cursor->at++;
    reader->depth++;
    for (bool more = wg_cursor_next(cursor) != '}'; more; more = wg_cursor_take(cursor, ',')) {
        struct wg_cursor_word name;
        if (!wg_cursor_word(cursor, &name)) {
            return false;
        }
        const struct known *known = reader->slots[slot_of(reader, name.text, name.len)].known;
        if (!wg_cursor_take(cursor, ':')) {
            return wg_cursor_fail(cursor, "a colon was expected");
        }
        if (!read_member(reader, cursor, known == NULL ? OTHER : known->member, object, inner)) {
            return false;
        }
    }
    reader->depth--;
    return wg_cursor_take(cursor, '}') || wg_cursor_fail(cursor, "a comma was expected");
}

/* --- lines ------------------------------------------------------------------------------------ */

/* Whether that text follows the bracket at the cursor, behind white space. */
static bool is_followed_by(const struct wg_cursor *cursor, const char *text) {
    size_t space = cursor->at[1] > ' ' ? 0 : strspn(cursor->at + 1, " \t\r\n");
    return space < WG_CURSOR_AHEAD / 2 && memcmp(cursor->at + 1 + space, text, strlen(text)) == 0;
}

static void read_curly(struct reader *reader, struct wg_cursor *cursor) {
    if (wg_cursor_straighten(cursor, &reader->text)) {
        struct wg_cursor within = wg_cursor_of_text(&reader->text, cursor->line);
        reader->in_text = true;
        read_item(reader, &within);
        reader->in_text = false;
    }
}

/* A broken line of NDJSON is given up. In anything larger there may be more records; and a broken
 * line that has run into the next leaves that one to be read. */
static void recover(struct reader *reader, struct wg_cursor *cursor, uint64_t line) {
    reader->astray = reader->astray || reader->in_list || !cursor->one_line;
    while (!reader->astray && cursor->line == line && wg_cursor_look(cursor) != '\n' &&
           cursor->at != cursor->end) {
        cursor->at++;
    }
}

/* Up to the end of the line in which its last value ends. */
static void read_line(struct reader *reader, struct wg_cursor *cursor) {
    uint64_t line = cursor->line;
    bool blank = true;
    reader->understood = false;
    for (int c; (c = wg_cursor_look(cursor)) != '\n' && c != WG_CURSOR_END &&
                reader->audit->error.text[0] == '\0';) {
        bool is_list =
            c == '[' && blank && (is_followed_by(cursor, "{") || is_followed_by(cursor, "]"));
        reader->depth = 0;
        reader->in_list = false;
        if (is_list && !read_list(reader, cursor, false)) {
            complain(reader, cursor->line, cursor->error);
            reader->astray = true;
        } else if (c == '{' && is_followed_by(cursor, "\"")) {
            if (!read_item(reader, cursor)) {
                recover(reader, cursor, line);
            }
        } else if (c == '{' && is_followed_by(cursor, "“")) {
            read_curly(reader, cursor);
        } else if (!is_list) {
            cursor->at++;
        }
        blank = blank && (c == ' ' || c == '\t' || c == '\r');
    }
    if (!blank && !reader->understood && !reader->astray) {
        complain(reader, line, "it contains no records");
    }
}

void wg_audit_read_dump(struct wg_audit *audit, struct wg_byte_source source) {
    struct reader reader = {.audit = audit};
    struct wg_cursor cursor = wg_cursor_of_source(source);
    for (size_t i = 0; i < sizeof members / sizeof *members; i++) {
        size_t len = strlen(members[i].name), slot = slot_of(&reader, members[i].name, len);
        reader.slots[slot].known = &members[i];
        reader.slots[slot].len = len;
    }
    for (read_line(&reader, &cursor); wg_cursor_look(&cursor) == '\n';
         read_line(&reader, &cursor)) {
        cursor.at++;
        cursor.line++;
    }
    free(cursor.window);
    free(reader.text.ptr);
}
