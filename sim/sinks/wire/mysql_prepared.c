/* MySQL's prepared statements, and the parameters of requests (mysql_state.h).
 *
 * The session's `notes` hold the executions whose types the server still lacks: each is a
 * `struct kept` and the payload. */
#include "sim/sinks/wire/mysql_state.h"

#define LATEST_ID UINT32_MAX /* MariaDB: the statement that was prepared last */

enum { HAS_PARAMETER_COUNT = 8, BULK_HAS_TYPES = 0x80 };

struct kept {
    uint64_t serial;
    size_t len;
};

/* --- query attributes ------------------------------------------------------------------------- */

static void skip_value(text_view *rest, uint64_t type) {
    /* By type: TINY, SHORT, LONG, FLOAT, DOUBLE, LONGLONG, INT24 and YEAR. */
    static const uint8_t sizes[] = {
        [1] = 1, [2] = 2, [3] = 4, [4] = 4, [5] = 8, [8] = 8, [9] = 4, [13] = 2};
    enum { TYPE_NULL = 6 };
    if (type < sizeof sizes && sizes[type] > 0) {
        sim_mysql_take(rest, sizes[type]);
    } else if (type != TYPE_NULL) {
        sim_mysql_take_encoded_text(rest);
    }
}

static uint64_t take_type(text_view *rest, bool has_name) {
    uint64_t type = sim_mysql_take_number(rest, 2) & 0xff;
    if (has_name) {
        sim_mysql_take_encoded_text(rest);
    }
    return type;
}

static text_view take_types(text_view *rest, uint64_t count, bool has_names) {
    text_view types = *rest;
    for (uint64_t i = 0; i < count && rest->len > 0; i++) {
        take_type(rest, has_names);
    }
    types.len -= rest->len;
    return types;
}

static text_view take_null_bits(text_view *rest, uint64_t count) {
    return sim_mysql_take(rest, count / 8 + (count % 8 != 0));
}

size_t sim_mysql_sql_offset(const struct sim_mysql_state *state, text_view payload) {
    text_view rest = payload;
    if (sim_mysql_take_number(&rest, 1) == SIM_MYSQL_QUERY &&
        (state->capabilities & SIM_MYSQL_QUERY_ATTRIBUTES) != 0) {
        uint64_t count = sim_mysql_take_encoded_number(&rest);
        sim_mysql_take_encoded_number(&rest); /* the number of sets, which is always 1 */
        text_view nulls = take_null_bits(&rest, count);
        sim_mysql_take(&rest, count > 0);
        text_view types = take_types(&rest, count, true);
        for (size_t i = 0; types.len > 0; i++) {
            uint64_t type = take_type(&types, true);
            if (((uint8_t)nulls.ptr[i / 8] >> i % 8 & 1) == 0) {
                skip_value(&rest, type);
            }
        }
    }
    return payload.len - rest.len;
}

/* --- statements ------------------------------------------------------------------------------- */

void sim_mysql_note_prepared(struct sim_mysql_state *state, struct sim_mysql_statement statement) {
    if (statement.serial == state->latest.serial) {
        state->latest = statement;
    }
    if (statement.verb != NULL && state->statement_count < SIM_MYSQL_STATEMENTS_MAX) {
        state->statements[state->statement_count++] = statement;
    }
}

struct sim_mysql_statement *sim_mysql_statement_of(struct sim_mysql_state *state,
                                                   text_view payload) {
    if (payload.len < 5) { /* the command and the ID */
        return NULL;
    }
    uint64_t id = sim_mysql_take_number(&payload, 5) >> 8;
    if (id == LATEST_ID) {
        return &state->latest;
    }
    for (size_t i = 0; i < state->statement_count; i++) {
        if (state->statements[i].id == id) {
            return &state->statements[i];
        }
    }
    return NULL;
}

void sim_mysql_note_closed(struct sim_mysql_state *state, text_view payload) {
    struct sim_mysql_statement *statement = sim_mysql_statement_of(state, payload);
    if (statement != NULL && statement != &state->latest) {
        *statement = state->statements[--state->statement_count];
    }
}

/* --- the types of parameters ------------------------------------------------------------------ */

/* Offsets in the payload of an execution. */
struct layout {
    size_t flag_at; /* of the byte that says whether it has types; 0 = it has no parameters */
    uint8_t flag;
    size_t types_at, types_len;
};

static struct layout layout_of(const struct sim_mysql_state *state, text_view payload,
                               uint64_t count) {
    text_view rest = payload;
    bool is_bulk = (sim_mysql_take_number(&rest, 5) & 0xff) == SIM_MYSQL_BULK_EXECUTE;
    bool has_names = !is_bulk && (state->capabilities & SIM_MYSQL_QUERY_ATTRIBUTES) != 0;
    if (!is_bulk) {
        uint64_t flags = sim_mysql_take_number(&rest, 5); /* and the number of iterations */
        if (has_names && (count > 0 || (flags & HAS_PARAMETER_COUNT) != 0)) {
            count = sim_mysql_take_encoded_number(&rest);
        }
        take_null_bits(&rest, count);
    }
    if (count == 0 || rest.len == 0) {
        return (struct layout){0};
    }
    struct layout layout = {.flag_at = payload.len - rest.len,
                            .flag = is_bulk ? BULK_HAS_TYPES : 1};
    bool has_types = (sim_mysql_take_number(&rest, is_bulk ? 2 : 1) & layout.flag) != 0;
    layout.types_at = payload.len - rest.len;
    layout.types_len = has_types ? take_types(&rest, count, has_names).len : 0;
    return layout;
}

/* Removes that statement's execution from the notes. The caller frees it. */
static struct text take_kept(struct text *notes, uint64_t serial) {
    struct text payload = {0};
    struct kept kept;
    for (size_t at = 0; at < notes->len; at += sizeof kept + kept.len) {
        memcpy(&kept, notes->ptr + at, sizeof kept);
        if (kept.serial == serial) {
            text_put(&payload, (text_view){notes->ptr + at + sizeof kept, kept.len});
            notes->len -= sizeof kept + kept.len;
            memmove(notes->ptr + at, notes->ptr + at + sizeof kept + kept.len, notes->len - at);
            break;
        }
    }
    return payload;
}

/* The whole payload is kept, because the number of parameters may not be known yet. */
void sim_mysql_keep_types(struct sim_wire_session *session, text_view payload) {
    struct kept kept = {sim_mysql_statement_of(session->state, payload)->serial, payload.len};
    text_put(&session->notes, (text_view){(const char *)&kept, sizeof kept});
    text_put(&session->notes, payload);
}

void sim_mysql_restore_types(struct sim_wire_session *session, struct text *payload) {
    const struct sim_mysql_statement *statement =
        sim_mysql_statement_of(session->state, text_all(payload));
    if (statement == NULL || session->notes.len == 0) {
        return;
    }
    struct text earlier = take_kept(&session->notes, statement->serial);
    struct layout from = layout_of(session->state, text_all(&earlier), statement->parameters);
    struct layout to = layout_of(session->state, text_all(payload), statement->parameters);
    if (from.types_len > 0 && to.flag_at > 0 && to.types_len == 0) {
        text_room(payload, from.types_len);
        char *types = payload->ptr + to.types_at;
        memmove(types + from.types_len, types, payload->len - to.types_at);
        /* NOLINTNEXTLINE(clang-analyzer-core.NonNullParamChecker): it has types, so is not empty */
        memcpy(types, earlier.ptr + from.types_at, from.types_len);
        payload->ptr[to.flag_at] = (char)(payload->ptr[to.flag_at] | to.flag);
        payload->len += from.types_len;
    }
    text_free(&earlier);
}
