/* Variables of a scope (step 6): documents become VARIABLE events, and variables become documents
 * for jobs. A variable whose value does not change makes no event. */
#include "processing/step.h"
#include "waggle/codec/msgpack.h"

static bool find(const struct wg_state *state, wg_key scope, struct wg_bytes name, wg_key *ret_key,
                 struct wg_bytes *ret_value) {
    uint8_t key[WG_STATE_MAX_KEY];
    struct wg_bytes row;
    return wg_state_get(state, WG_CF_VARIABLE, wg_variable_key(key, scope, name), &row) &&
           wg_row_tagged(row, ret_key, ret_value);
}

/* The scope around that one, WG_KEY_NONE = none. The built-in process has tasks only, in its
 * instance. */
static wg_key outer(const struct wg_state *state, const struct wg_scope *whose, wg_key scope) {
    struct wg_element_row row;
    if (scope == whose->process_instance_key) {
        return WG_KEY_NONE;
    }
    if (wg_is_one_task(whose->process_id)) {
        return whose->process_instance_key;
    }
    return wg_element_get(state, scope, &row) ? row.flow_scope_key : WG_KEY_NONE;
}

bool wg_variable_find(const struct wg_state *state, const struct wg_scope *scope,
                      struct wg_bytes name, struct wg_bytes *ret_value) {
    wg_key key;
    wg_key at = scope->scope;
    while (at >= 0 && !find(state, at, name, &key, ret_value)) {
        at = outer(state, scope, at);
    }
    return at >= 0;
}

bool wg_variable_equals(const struct wg_state *state, const struct wg_scope *scope,
                        struct wg_bytes name, int64_t number) {
    struct wg_bytes value;
    struct wg_mp_token token;
    if (!wg_variable_find(state, scope, name, &value)) {
        return false;
    }
    struct wg_reader in = wg_reader_on(value);
    return wg_mp_read(&in, &token) && token.kind == WG_MP_INT && token.number == number;
}

static wg_status set_one(struct wg_step *step, const struct wg_scope *scope, wg_key target,
                         struct wg_bytes name, struct wg_bytes value) {
    struct wg_bytes known;
    wg_key key;
    if (name.len > WG_VARIABLE_NAME_MAX) {
        return WG_UNSUPPORTED;
    }
    bool exists = find(step->state, target, name, &key, &known);
    if (exists && wg_bytes_equal(known, value)) {
        return WG_OK;
    }
    struct wg_value_variable variable;
    wg_status status = wg_value_init(WG_VT_VARIABLE, &variable);
    if (status != WG_OK) {
        return status;
    }
    variable.name = name;
    variable.value = value;
    variable.scope_key = target;
    variable.process_instance_key = scope->process_instance_key;
    variable.process_definition_key = scope->process_key;
    variable.bpmn_process_id = scope->process_id;
    return exists ? wg_step_event(step, key, WG_VT_VARIABLE, WG_VARIABLE_UPDATED, &variable)
                  : wg_step_event(step, wg_step_next_key(step), WG_VT_VARIABLE,
                                  WG_VARIABLE_CREATED, &variable);
}

/* The nearest scope that knows the variable, else the process instance. */
static wg_key knowing_scope(const struct wg_state *state, const struct wg_scope *scope,
                            struct wg_bytes name) {
    struct wg_bytes known;
    wg_key key;
    wg_key at = scope->scope;
    while (at >= 0 && at != scope->process_instance_key && !find(state, at, name, &key, &known)) {
        at = outer(state, scope, at);
    }
    return at >= 0 ? at : scope->process_instance_key;
}

/* The number of variables in a document, or -1 if it is not a map from names to values. No bytes
 * are an empty document. `ret_entries` is left at the first name. */
static int64_t open_document(struct wg_bytes document, struct wg_reader *ret_entries) {
    struct wg_mp_token map;
    *ret_entries = wg_reader_on(document);
    if (document.len == 0) {
        return 0;
    }
    if (!wg_mp_read(ret_entries, &map) || map.kind != WG_MP_MAP) {
        return -1;
    }
    struct wg_reader in = *ret_entries;
    for (int64_t i = 0; i < map.number; i++) {
        struct wg_mp_token name;
        struct wg_bytes value;
        if (!wg_mp_read(&in, &name) || name.kind != WG_MP_STR || !wg_mp_skip_inner(&in, &value)) {
            return -1;
        }
    }
    return map.number;
}

/* Sets the variables that belong to `target`, in the order of the document: all of them, or those
 * that it is the nearest to know. */
static wg_status set_in(struct wg_step *step, const struct wg_scope *scope, wg_key target,
                        struct wg_reader entries, int64_t count, bool all) {
    wg_status status = WG_OK;
    for (int64_t i = 0; status == WG_OK && i < count; i++) {
        struct wg_mp_token name;
        struct wg_bytes value;
        if (!wg_mp_read(&entries, &name) || !wg_mp_skip_inner(&entries, &value)) {
            return WG_CORRUPT;
        }
        if (all || knowing_scope(step->state, scope, name.bytes) == target) {
            status = set_one(step, scope, target, name.bytes, value);
        }
    }
    return status;
}

wg_status wg_variables_set_local(struct wg_step *step, const struct wg_scope *scope,
                                 struct wg_bytes document) {
    struct wg_reader entries;
    int64_t count = open_document(document, &entries);
    return count < 0 ? WG_CORRUPT : set_in(step, scope, scope->scope, entries, count, true);
}

/* From the inside outwards, one scope after the other. */
wg_status wg_variables_propagate(struct wg_step *step, const struct wg_scope *scope,
                                 struct wg_bytes document) {
    struct wg_reader entries;
    int64_t count = open_document(document, &entries);
    wg_status status = count < 0 ? WG_CORRUPT : WG_OK;
    wg_key at = count > 0 ? scope->scope : WG_KEY_NONE;
    while (status == WG_OK && at >= 0) {
        status = set_in(step, scope, at, entries, count, false);
        wg_key next = outer(step->state, scope, at);
        next = next >= 0 ? next : scope->process_instance_key;
        at = at == scope->process_instance_key ? WG_KEY_NONE : next;
    }
    return status;
}

static bool is_named(struct wg_bytes names, struct wg_bytes name) {
    struct wg_mp_token token;
    if (names.len == 0) {
        return true;
    }
    struct wg_reader in = wg_reader_on(names);
    if (!wg_mp_read(&in, &token) || token.kind != WG_MP_ARRAY || token.number == 0) {
        return true;
    }
    int64_t count = token.number;
    for (int64_t i = 0; i < count && wg_mp_read(&in, &token); i++) {
        if (token.kind == WG_MP_STR && wg_bytes_equal(token.bytes, name)) {
            return true;
        }
    }
    return false;
}

struct collect {
    wg_key scopes[WG_MODEL_DEPTH_MAX + 2]; /* from the inside outwards */
    uint32_t scope_count;
    struct wg_bytes names;
    struct wg_writer *out; /* NULL: only counted */
    uint32_t count;
    uint64_t bytes;
};

static void collect_one(struct collect *collect, struct wg_bytes name, struct wg_bytes value) {
    collect->count++;
    collect->bytes += 5 + (uint64_t)name.len + value.len;
    if (collect->out != NULL) {
        wg_mp_write_str(collect->out, name);
        wg_write_bytes(collect->out, value.ptr, value.len);
    }
}

/* The scopes that were visited and have variables, from the inside outwards. */
struct inner_scopes {
    const struct wg_state *state;
    struct collect *collect;
    wg_key keys[WG_MODEL_DEPTH_MAX + 2];
    uint32_t count;
    bool has_variables; /* the scope that is being visited */
};

static bool is_hidden(const struct inner_scopes *inner, struct wg_bytes name) {
    struct wg_bytes hidden;
    wg_key ignored;
    for (uint32_t i = 0; i < inner->count; i++) {
        if (find(inner->state, inner->keys[i], name, &ignored, &hidden)) {
            return true;
        }
    }
    return false;
}

static void collect_row(void *ctx, struct wg_bytes name, struct wg_bytes row) {
    struct inner_scopes *inner = ctx;
    struct wg_bytes value;
    wg_key ignored;
    inner->has_variables = true;
    if (wg_row_tagged(row, &ignored, &value) && is_named(inner->collect->names, name) &&
        !is_hidden(inner, name)) {
        collect_one(inner->collect, name, value);
    }
}

/* Variables that an inner scope hides are left out. */
static void collect_all(const struct wg_state *state, struct collect *collect) {
    struct inner_scopes inner = {.state = state, .collect = collect};
    for (uint32_t i = 0; i < collect->scope_count; i++) {
        inner.has_variables = false;
        wg_state_each_under(state, WG_CF_VARIABLE, (uint64_t)collect->scopes[i], collect_row,
                            &inner);
        if (inner.has_variables) {
            inner.keys[inner.count++] = collect->scopes[i];
        }
    }
}

static void list_scopes(const struct wg_state *state, const struct wg_scope *scope,
                        struct collect *collect) {
    wg_key at = scope->scope;
    while (at >= 0 && collect->scope_count < WG_MODEL_DEPTH_MAX + 2) {
        collect->scopes[collect->scope_count++] = at;
        at = outer(state, scope, at);
    }
}

static wg_status to_document(struct wg_step *step, struct collect *collect,
                             struct wg_bytes *ret_document) {
    collect_all(step->state, collect);
    if (collect->bytes > UINT32_MAX / 2) {
        return WG_FULL;
    }
    uint32_t capacity = (uint32_t)collect->bytes + 5;
    struct wg_writer out = wg_writer_on(wg_results_room(step->results, capacity), capacity);
    wg_mp_write_map(&out, collect->count);
    collect->out = &out;
    collect_all(step->state, collect);
    collect->out = NULL;
    *ret_document = wg_writer_bytes(&out);
    return out.failed ? WG_FULL : WG_OK;
}

wg_status wg_variables_local(struct wg_step *step, const struct wg_scope *scope,
                             struct wg_bytes *ret_document) {
    struct collect collect = {.scopes = {scope->scope}, .scope_count = 1};
    return to_document(step, &collect, ret_document);
}

wg_status wg_variables_collect(struct wg_step *step, const struct wg_scope *scope,
                               struct wg_bytes names, struct wg_bytes *ret_document) {
    struct collect collect = {.names = names};
    list_scopes(step->state, scope, &collect);
    return to_document(step, &collect, ret_document);
}
