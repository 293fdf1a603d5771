/* What migration and modification share (see instance_change.h). */
#include "processing/instance_change.h"

#include "processing/errors.h"

#define REASON_MAX 600u

/* The types of trouble that stand for rejections. Any other is that of an expression. */
static const char not_found[] = "NOT_FOUND", invalid_argument[] = "INVALID_ARGUMENT";

wg_status wg_change_problem(struct wg_step *step, enum wg_rejection_type type, const char *format,
                            struct wg_bytes text) {
    const char *name = type == WG_REJECT_NOT_FOUND          ? not_found
                       : type == WG_REJECT_INVALID_ARGUMENT ? invalid_argument
                                                            : "INVALID_STATE";
    return wg_trouble(step, name, format, &text);
}

wg_status wg_change_finish(struct wg_step *step, wg_status status, const char *verb,
                           wg_key instance) {
    const char *trouble = step->results->trouble;
    if (status != WG_INVALID || trouble == NULL) {
        return status;
    }
    uint8_t reason[REASON_MAX];
    struct wg_bytes message = step->results->trouble_message;
    uint32_t len = message.len < REASON_MAX ? message.len : REASON_MAX;
    while (len < message.len && (message.ptr[len] & 0xC0) == 0x80) {
        len--; /* not in the middle of a UTF-8 sequence */
    }
    memcpy(reason, message.ptr, len);
    wg_state_rollback(step->state);
    wg_state_begin(step->state);
    wg_results_reset(step->results);
    const struct wg_bytes parts[] = {wg_bytes_str("Expected to "),
                                     wg_bytes_str(verb),
                                     wg_bytes_str(" process instance with key '"),
                                     wg_step_number(step, instance),
                                     wg_bytes_str("', but "),
                                     wg_bytes_of(reason, len),
                                     {NULL, 0}};
    return wg_step_refuse_text(step,
                               trouble == not_found          ? WG_REJECT_NOT_FOUND
                               : trouble == invalid_argument ? WG_REJECT_INVALID_ARGUMENT
                                                             : WG_REJECT_INVALID_STATE,
                               parts);
}

wg_status wg_change_load_instance(struct wg_step *step, wg_key key,
                                  struct wg_element *ret_process) {
    wg_status status = wg_element_load(step, key, ret_process);
    if (status == WG_NOT_FOUND || (status == WG_OK && (ret_process->row.flow_scope_key >= 0 ||
                                                       wg_is_banned(step->state, key)))) {
        return wg_change_problem(step, WG_REJECT_NOT_FOUND, "no such process instance was found",
                                 wg_bytes_str(""));
    }
    return status != WG_OK || wg_model_is_general(&ret_process->model)
               ? status
               : wg_change_problem(step, WG_REJECT_INVALID_STATE,
                                   "the instances of process '%' cannot be changed",
                                   ret_process->value.bpmn_process_id);
}

uint32_t wg_flows_at_joins(const struct wg_state *state, const struct wg_model *model,
                           wg_key scope) {
    uint32_t count = 0;
    for (uint32_t i = 0; (i = wg_taken_next(state, scope, i)) != 0 && i < model->count;) {
        struct wg_model_element flow = wg_model_at(model, i);
        struct wg_model_element target = wg_model_at(model, flow.target);
        if (flow.kind == WG_MODEL_FLOW && wg_model_is_join(&target)) {
            count += (uint32_t)wg_taken_get(state, scope, i);
        }
    }
    return count;
}

bool wg_has_flows_under_way(const struct wg_state *state, const struct wg_element *scope) {
    return scope->row.flows > 0 &&
           scope->row.flows > wg_flows_at_joins(state, &scope->model, scope->key);
}

/* --- instructions ----------------------------------------------------------------------------- */

static struct wg_mp_token first_token(struct wg_reader *in) {
    struct wg_mp_token token;
    return wg_reader_left(in) > 0 && wg_mp_read(in, &token)
               ? token
               : (struct wg_mp_token){.kind = WG_MP_NIL};
}

struct wg_items wg_items_of(struct wg_bytes array) {
    struct wg_items items = {wg_reader_on(array), 0};
    struct wg_mp_token token = first_token(&items.in);
    items.left = token.kind == WG_MP_ARRAY ? (uint32_t)token.number : 0;
    return items;
}

bool wg_items_next(struct wg_items *items, struct wg_bytes *ret_item) {
    if (items->left == 0) {
        return false;
    }
    items->left--;
    return wg_mp_skip(&items->in, ret_item);
}

struct wg_bytes wg_item_property(struct wg_bytes map, const char *name) {
    struct wg_reader in = wg_reader_on(map);
    struct wg_mp_token head = first_token(&in);
    struct wg_bytes key, value;
    for (int64_t left = head.kind == WG_MP_MAP ? head.number : 0;
         left > 0 && wg_mp_skip(&in, &key) && wg_mp_skip(&in, &value); left--) {
        if (wg_bytes_equal(wg_item_text(key), wg_bytes_str(name))) {
            return value;
        }
    }
    return wg_bytes_str("");
}

struct wg_bytes wg_item_text(struct wg_bytes item) {
    struct wg_reader in = wg_reader_on(item);
    struct wg_mp_token token = first_token(&in);
    return token.kind == WG_MP_STR || token.kind == WG_MP_BIN ? token.bytes : wg_bytes_str("");
}

wg_key wg_item_key(struct wg_bytes item) {
    struct wg_reader in = wg_reader_on(item);
    struct wg_mp_token token = first_token(&in);
    return token.kind == WG_MP_INT ? token.number : WG_KEY_NONE;
}
