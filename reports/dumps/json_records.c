/* All dumps hold the same JSON record and differ in what is around it. So there is one reader of
 * objects, which knows the members of records and of envelopes; what an object was is seen at its
 * end, as members come in any order. */
#include "reports/dumps/reader_internal.h"

#define DEEPEST 8u /* envelopes in envelopes */

static bool read_object(struct dump_reader *reader, struct wg_cursor *cursor,
                        struct dump_object *object, struct dump_object *inner);

/* --- items ------------------------------------------------------------------------------------ */

static void report_search(struct dump_reader *reader, struct wg_dump_search search) {
    if (reader->consumer->search != NULL) {
        reader->consumer->search(reader->consumer->ctx, &search);
    }
}

/* A response has two such objects: the outer one says what failed, the inner one has the hits. */
static void end_response(struct dump_reader *reader, const struct dump_object *object,
                         uint64_t hits) {
    struct wg_dump_search search = {.line = object->line, .total = -1};
    if (dump_has(object, DUMP_TOTAL) && reader->consumer->search != NULL) {
        search.hits = hits;
        search.total = object->values[DUMP_TOTAL];
        search.has_more = dump_value_or(object, DUMP_RELATION, 0) != 0;
    }
    search.failure = dump_has(object, DUMP_SHARDS)        ? "a shard failed (_shards.failed)"
                     : dump_has(object, DUMP_ENDED_EARLY) ? "it timed out or was terminated early"
                                                          : NULL;
    if (search.total >= 0 || search.failure != NULL) {
        report_search(reader, search);
    }
}

static bool is_envelope(const struct dump_object *object) {
    return (object->has & (DUMP_BIT(DUMP_SOURCE) | DUMP_BIT(DUMP_PAYLOAD) | DUMP_BIT(DUMP_LIST) |
                           DUMP_BIT(DUMP_ENTRIES) | DUMP_BIT(DUMP_TERM) | DUMP_BIT(DUMP_ACTION) |
                           DUMP_BIT(DUMP_INDEX_NAME))) != 0;
}

/* `is_alone`: nothing follows in its line. Otherwise it may be the key of a Kafka message. */
static void take_item(struct dump_reader *reader, const struct dump_object *object,
                      struct dump_object *inner, bool is_alone) {
    if (dump_has(object, DUMP_FOUND) && !dump_is_record(object)) {
        reader->understood = true; /* a document that does not exist */
        return;
    }
    if (inner->error != NULL && !dump_is_record(object) && !dump_names_record(object)) {
        dump_complain(reader, inner->line, inner->error);
        return;
    }
    dump_complete_from_id(inner, object);
    bool accepts_any = reader->consumer->accepts_any_object;
    bool holds_record = dump_is_record(inner) || dump_names_record(inner) ||
                        (accepts_any && dump_has(object, DUMP_SOURCE));
    bool is_bare =
        accepts_any && !reader->is_container_log && !holds_record && !is_envelope(object);
    if (dump_is_record(object) ||
        (is_alone && (is_bare || (dump_names_record(object) && !dump_is_record(inner))))) {
        dump_deliver(reader, object, object);
    } else if (dump_has(object, DUMP_ACTION)) {
        reader->action = *inner;
        reader->action.has |= DUMP_BIT(DUMP_ACTION);
        reader->understood = true;
    } else if (holds_record) {
        dump_deliver(reader, inner, object);
    } else if (dump_has(object, DUMP_INDEX_NAME)) {
        dump_complain(reader, object->line, "the hit has no Zeebe record as its _source");
    }
}

static bool is_alone(const struct dump_reader *reader, struct wg_cursor *cursor) {
    int next = wg_cursor_look(cursor);
    if (next == ' ' || next == '\t') {
        size_t space = strspn(cursor->at, " \t");
        next = space < WG_CURSOR_AHEAD / 2 ? cursor->at[space] : next;
    }
    return reader->in_list || next == '\n' || next == '\r' || next == '\0' || next == WG_CURSOR_END;
}

static void start_keeping(struct dump_reader *reader, struct wg_cursor *cursor) {
    if (reader->consumer->keeps_json) {
        wg_cursor_keep(cursor, &reader->kept[reader->in_text]);
    }
}

/* The whole text of a listing is in sight, so its objects can be read a second time. */
static bool read_stored_document(struct dump_reader *reader, struct wg_cursor *cursor) {
    struct dump_object object, inner;
    struct wg_cursor ahead = *cursor;
    uint32_t depth = reader->depth;
    reader->is_shallow = true;
    start_keeping(reader, &ahead);
    bool is_document = read_object(reader, &ahead, &object, &inner) &&
                       dump_names_record(&object) && is_alone(reader, &ahead);
    reader->is_shallow = false;
    reader->depth = depth;
    if (is_document) {
        *cursor = ahead;
        cursor->one_line = false;
        dump_deliver(reader, &object, &object);
    }
    return is_document;
}

bool dump_read_item(struct dump_reader *reader, struct wg_cursor *cursor) {
    struct dump_object object, inner;
    uint64_t item = ++reader->items, hits = reader->hits;
    wg_cursor_look(cursor);
    bool is_inline = cursor->at[1] != '\n' && cursor->at[1] != '\r';
    cursor->one_line = is_inline && !reader->consumer->accepts_any_object;
    if (reader->is_listing && read_stored_document(reader, cursor)) {
        return true;
    }
    start_keeping(reader, cursor);
    if (!read_object(reader, cursor, &object, &inner)) {
        bool is_whole_line = is_inline && reader->items == item && !reader->in_list;
        dump_complain(reader, is_whole_line ? object.line : cursor->line, cursor->error);
        cursor->one_line = is_whole_line;
        return false;
    }
    cursor->one_line = false;
    cursor->keep = NULL;
    if (reader->items != item) { /* the items in it have overwritten its text */
        object.kept = inner.kept = NULL;
    }
    take_item(reader, &object, &inner, is_alone(reader, cursor));
    if (dump_has(&object, DUMP_LIST)) {
        end_response(reader, &object, reader->hits - hits);
    }
    reader->understood =
        reader->understood || dump_has(&object, DUMP_TERM) || dump_has(&object, DUMP_LIST);
    return true;
}

static bool read_items(struct dump_reader *reader, struct wg_cursor *cursor) {
    for (int c; (c = wg_cursor_next(cursor)) != ']';) {
        uint64_t line = cursor->line;
        reader->understood = false;
        if (!(c == '{' ? dump_read_item(reader, cursor) : wg_cursor_skip_value(cursor))) {
            return false;
        }
        if (!reader->understood) {
            dump_complain(reader, line, "an item of the list is not a record");
        }
        if (reader->has_ended) {
            return wg_cursor_fail(cursor, "reading has ended");
        }
        c = wg_cursor_next(cursor);
        if (c != ']' && c != '{' && !wg_cursor_take(cursor, ',')) {
            return wg_cursor_fail(cursor, "a comma was expected");
        }
    }
    cursor->at++;
    return true;
}

/* After an error the marks stay set: the records that follow are still in that list. */
bool dump_read_list(struct dump_reader *reader, struct wg_cursor *cursor, bool of_log) {
    bool in_list = reader->in_list, in_log = reader->in_log;
    uint64_t hits = reader->hits;
    reader->in_list = true;
    reader->in_log = in_log || of_log;
    cursor->one_line = false;
    cursor->at++;
    if (!read_items(reader, cursor)) {
        if (reader->hits > hits) {
            report_search(reader, (struct wg_dump_search){.line = cursor->line,
                                                          .total = -1,
                                                          .failure = "its response is damaged"});
        }
        return false;
    }
    reader->in_list = in_list;
    reader->in_log = in_log;
    reader->has_list = reader->understood = true;
    return true;
}

/* --- members ---------------------------------------------------------------------------------- */

/* A log message may have words before the record. */
static const char *start_of_object(const struct wg_cursor *within) {
    const char *at = within->at + strspn(within->at, " \t\r\n");
    return *at == '{' ? at : strstr(at, "{\"");
}

bool dump_read_text(struct dump_reader *reader, uint64_t line, struct dump_object *ret_object,
                    const char **ret_error) {
    struct dump_object deeper;
    text_room(&reader->text, WG_CURSOR_PADDING);
    struct wg_cursor within = wg_cursor_of_text(&reader->text, line);
    const char *start = start_of_object(&within);
    uint32_t depth = reader->depth;
    if (start == NULL) {
        return true;
    }
    bool has_prefix = start != within.at + strspn(within.at, " \t\r\n");
    within.at = start;
    reader->in_text = true;
    start_keeping(reader, &within);
    bool good = read_object(reader, &within, ret_object, &deeper);
    reader->in_text = false;
    reader->depth = depth;
    *ret_error = within.error;
    if (!good && has_prefix && !dump_is_record(ret_object) && !dump_names_record(ret_object)) {
        ret_object->has = 0;
        return true;
    }
    return good;
}

/* What an envelope holds: an object, or a string with one. The first record is kept. */
static bool read_inner(struct dump_reader *reader, struct wg_cursor *cursor,
                       struct dump_object *inner) {
    struct dump_object deeper;
    int c = wg_cursor_next(cursor);
    if (dump_is_record(inner) || (c != '{' && (c != '"' || reader->in_text))) {
        return wg_cursor_skip_value(cursor);
    }
    if (c == '{') {
        bool good = read_object(reader, cursor, inner, &deeper);
        if (good && !dump_is_record(inner) && dump_is_record(&deeper) &&
            dump_has(inner, DUMP_PAYLOAD) && !dump_has(inner, DUMP_ID)) {
            *inner = deeper; /* a log entry within a log collector's envelope */
        }
        return good;
    }
    reader->text.len = 0;
    const char *error = NULL;
    if (!wg_cursor_unquote(cursor, &reader->text)) {
        return false;
    }
    if (!dump_read_text(reader, cursor->line, inner, &error)) {
        *inner = (struct dump_object){.line = cursor->line, .error = error};
    }
    return true;
}

static bool read_scalar(struct dump_reader *reader, struct wg_cursor *cursor,
                        enum dump_member member, struct dump_object *object) {
    int c = wg_cursor_next(cursor);
    struct wg_cursor_word word;
    int64_t number;
    if (member >= DUMP_VALUE_TYPE && c == '"') {
        bool good = wg_cursor_word(cursor, &word);
        if (good) {
            dump_set_string(reader, object, member, (text_view){word.text, word.len});
        }
        return good;
    }
    if (member < DUMP_VALUE_TYPE && wg_cursor_integer(cursor, &number)) {
        dump_set(object, member, number);
        return true;
    }
    object->has_inexact_number |=
        (member == DUMP_KEY || member == DUMP_SEQUENCE) && c >= '0' && c <= '9';
    return wg_cursor_skip_value(cursor);
}

/* The `fields` of a search hit put each value into a list. */
static bool read_plain(struct dump_reader *reader, struct wg_cursor *cursor,
                       enum dump_member member, struct dump_object *object) {
    if (!wg_cursor_take(cursor, '[')) {
        return read_scalar(reader, cursor, member, object);
    }
    bool good = wg_cursor_next(cursor) == ']' || read_scalar(reader, cursor, member, object);
    while (good && wg_cursor_take(cursor, ',')) {
        good = wg_cursor_skip_value(cursor);
    }
    return good && (wg_cursor_take(cursor, ']') || wg_cursor_fail(cursor, "a comma was expected"));
}

/* Objects whose members say something about the object that holds them. */
static bool read_part(struct dump_reader *reader, struct wg_cursor *cursor, enum dump_member member,
                      struct dump_object *object, struct dump_object *inner) {
    struct dump_object part, deeper;
    if (!read_object(reader, cursor, &part, &deeper)) {
        return false;
    }
    if (member == DUMP_TOTAL) { /* {"value": 10000, "relation": "gte"} */
        dump_set(object, DUMP_TOTAL, dump_value_or(&part, DUMP_TOTAL, 0));
        dump_set(object, DUMP_RELATION, dump_value_or(&part, DUMP_RELATION, 0));
    } else if (member == DUMP_SHARDS) {
        bool has_failed = dump_value_or(&part, DUMP_FAILED, 0) > 0 ||
                          dump_value_or(&part, DUMP_SUCCESSFUL, INT64_MAX) <
                              dump_value_or(&part, DUMP_TOTAL, 0);
        object->has |= has_failed ? DUMP_BIT(DUMP_SHARDS) : 0;
    } else if (member == DUMP_FIELDS) {
        part.has &= ~DUMP_BIT(DUMP_TIMESTAMP); /* the search formats it */
        dump_merge(inner, &part);
    } else {
        object->has |= DUMP_BIT(DUMP_METADATA);
        dump_merge(object, &part);
    }
    return true;
}

static bool read_container(struct dump_reader *reader, struct wg_cursor *cursor,
                           enum dump_member member, struct dump_object *object,
                           struct dump_object *inner) {
    int c = wg_cursor_next(cursor);
    object->has |= DUMP_BIT(member);
    if ((member == DUMP_LIST || member == DUMP_ENTRIES) && (c == '[' || c == '{') &&
        !dump_is_record(object)) {
        return c == '[' ? dump_read_list(reader, cursor, member == DUMP_ENTRIES)
                        : dump_read_item(reader, cursor);
    }
    if (member == DUMP_SOURCE) {
        inner->has = 0; /* it has more than the `fields` before it */
    }
    /* The value of a record is the users' own: nothing in it must be taken for ours. */
    bool is_message = c == '"' || dump_has(object, DUMP_TOPIC) || dump_has(object, DUMP_OFFSET);
    bool holds = member == DUMP_VALUE ? is_message : member <= DUMP_ACTION;
    return holds && !dump_is_record(object) ? read_inner(reader, cursor, inner)
                                            : wg_cursor_skip_value(cursor);
}

static bool read_member(struct dump_reader *reader, struct wg_cursor *cursor,
                        enum dump_member member, struct dump_object *object,
                        struct dump_object *inner) {
    int c = wg_cursor_next(cursor);
    member = member == DUMP_VALUE && c >= '0' && c <= '9' ? DUMP_TOTAL : member;
    bool is_part = member == DUMP_TOTAL || (member >= DUMP_METADATA && member <= DUMP_SHARDS);
    if (member == DUMP_OTHER || reader->depth >= DEEPEST ||
        (reader->is_shallow && member > DUMP_ROUTING) || (member == DUMP_ACTION && c != '{')) {
        return wg_cursor_skip_value(cursor);
    }
    if (is_part && c == '{') {
        return read_part(reader, cursor, member, object, inner);
    }
    if (member <= DUMP_ROUTING) {
        return read_plain(reader, cursor, member, object);
    }
    if (member >= DUMP_METADATA) { /* the two flags count only with the value that is unusual */
        bool is_set = member == DUMP_FOUND ? c == 'f' : member == DUMP_ENDED_EARLY && c == 't';
        object->has |= is_set ? DUMP_BIT(member) : 0;
        return wg_cursor_skip_value(cursor);
    }
    return read_container(reader, cursor, member, object, inner);
}

static void clear(struct dump_object *object, uint64_t line) {
    object->has = 0;
    object->has_inexact_number = object->has_column_names = false;
    object->kept = NULL;
    object->error = NULL;
    object->line = line;
}

static bool read_object(struct dump_reader *reader, struct wg_cursor *cursor,
                        struct dump_object *object, struct dump_object *inner) {
    clear(object, cursor->line);
    clear(inner, cursor->line);
    object->from = wg_cursor_kept(cursor);
    cursor->at++;
    reader->depth++;
    for (bool more = wg_cursor_next(cursor) != '}'; more; more = wg_cursor_take(cursor, ',')) {
        struct wg_cursor_word name;
        if (!wg_cursor_word(cursor, &name)) {
            return false;
        }
        enum dump_member member = dump_member_named(reader, name.text, name.len);
        if (member == DUMP_PARTITION_ID) {
            object->has_column_names = name.len == strlen("partition_id");
        }
        if (!wg_cursor_take(cursor, ':')) {
            return wg_cursor_fail(cursor, "a colon was expected");
        }
        if (!read_member(reader, cursor, member, object, inner)) {
            return false;
        }
    }
    reader->depth--;
    if (!wg_cursor_take(cursor, '}')) {
        return wg_cursor_fail(cursor, "a comma was expected");
    }
    object->to = wg_cursor_kept(cursor);
    object->kept = cursor->keep;
    return !cursor->is_too_large || wg_cursor_fail(cursor, WG_CURSOR_TOO_LARGE);
}
