/* Evaluates properties of elements over the variables of the state (step 6). Changes no state. */
#include "processing/expression.h"

#define FIRST_MEMORY 8192u

wg_status wg_trouble(struct wg_step *step, const char *type, const char *format,
                     const struct wg_bytes *texts) {
    uint32_t room = 0, used = 0;
    for (const char *at = format; *at != '\0'; at++) {
        room += *at == '%' ? texts[used++].len : 1;
    }
    struct wg_writer out = wg_step_writer(step, room);
    for (const char *at = format; *at != '\0'; at++) {
        struct wg_bytes part = *at == '%' ? *texts++ : wg_bytes_of(at, 1);
        wg_write_bytes(&out, part.ptr, part.len);
    }
    step->results->trouble = type;
    step->results->trouble_message = wg_writer_bytes(&out);
    return WG_INVALID;
}

struct evaluation {
    struct wg_step *step;
    const struct wg_site *site;
    struct wg_feel feel;
    struct wg_feel_scope scope;
    _Alignas(max_align_t) uint8_t memory[FIRST_MEMORY];
};

static bool find(void *owner, struct wg_bytes name, struct wg_bytes *ret_value) {
    const struct evaluation *e = owner;
    bool found = wg_variable_find(e->step->state, &e->site->scope, name, ret_value);
    if (e->site->on_read != NULL) {
        e->site->on_read(e->site->on_read_ctx, name, found ? *ret_value : wg_bytes_str(""));
    }
    return found;
}

static void begin(struct evaluation *e, struct wg_step *step, const struct wg_site *site) {
    e->step = step;
    e->site = site;
    e->scope = (struct wg_feel_scope){.find = find,
                                      .owner = e,
                                      .document = site->extras,
                                      .now_ms = step->now_ms,
                                      .salt = (uint64_t)site->scope.scope};
    wg_feel_open(&e->feel, step->env, e->memory, sizeof e->memory);
}

static wg_status end(struct evaluation *e, bool good, const char *trouble) {
    struct wg_bytes why = wg_bytes_str(good ? "" : e->feel.message);
    wg_status status = good ? WG_OK : wg_trouble(e->step, trouble, "%", &why);
    wg_feel_close(&e->feel);
    return status;
}

static struct wg_bytes property(const struct wg_site *site, enum wg_model_property name) {
    if (site->listener != NULL) {
        return name == WG_PROP_NAME ? site->listener->type : site->listener->retries;
    }
    return wg_model_property(site->model, site->element, name);
}

wg_status wg_evaluate(struct wg_step *step, const struct wg_site *site, enum wg_model_property name,
                      enum wg_feel_want want, struct wg_feel_result *ret_result) {
    struct evaluation e;
    begin(&e, step, site);
    *ret_result = (struct wg_feel_result){0};
    bool good = wg_feel_attribute(&e.feel, property(site, name), want, &e.scope, ret_result);
    if (good) {
        ret_result->value = wg_step_keep(step, ret_result->value);
        ret_result->text = wg_step_keep(step, ret_result->text);
    }
    return end(&e, good, WG_EXTRACT_VALUE_ERROR);
}

wg_status wg_evaluate_bytes(struct wg_step *step, const struct wg_site *site,
                            enum wg_model_property name, enum wg_feel_want want,
                            struct wg_bytes *bytes) {
    struct wg_feel_result result;
    if (property(site, name).len > 0) {
        WG_TRY(wg_evaluate(step, site, name, want, &result));
        bool raw = want == WG_FEEL_ANY || want == WG_FEEL_LIST || want == WG_FEEL_TEXTS;
        *bytes = raw ? result.value : result.text;
    }
    return WG_OK;
}

wg_status wg_evaluate_name(struct wg_step *step, const struct wg_site *site,
                           struct wg_bytes *ret_name) {
    *ret_name = property(site, WG_PROP_NAME);
    if (wg_model_is_expression(*ret_name)) {
        WG_TRY(wg_evaluate_bytes(step, site, WG_PROP_NAME, WG_FEEL_TEXT, ret_name));
    }
    if (ret_name->len > 0 && ret_name->len <= WG_MODEL_GENERAL_NAME_MAX) {
        return WG_OK;
    }
    const struct wg_bytes numbers[] = {wg_step_number(step, WG_MODEL_GENERAL_NAME_MAX),
                                       wg_step_number(step, ret_name->len)};
    return wg_trouble(step, WG_EXTRACT_VALUE_ERROR,
                      "Expected a type, name or code of 1 to % bytes, but it has %", numbers);
}

wg_status wg_evaluate_number(struct wg_step *step, const struct wg_site *site,
                             enum wg_model_property name, int64_t *number) {
    struct wg_feel_result result;
    if (property(site, name).len > 0) {
        WG_TRY(wg_evaluate(step, site, name, WG_FEEL_NUMBER, &result));
        *number = (int32_t)result.number; /* as wide as in records */
    }
    return WG_OK;
}

wg_status wg_evaluate_condition(struct wg_step *step, const struct wg_site *site, bool *ret_holds) {
    struct wg_feel_result result;
    WG_TRY(wg_evaluate(step, site, WG_PROP_CONDITION, WG_FEEL_BOOLEAN, &result));
    *ret_holds = result.truth;
    return WG_OK;
}

wg_status wg_evaluate_mappings(struct wg_step *step, const struct wg_site *site, bool output,
                               struct wg_bytes *ret_document) {
    enum wg_model_property source = output ? WG_PROP_OUTPUT_SOURCE : WG_PROP_INPUT_SOURCE;
    enum wg_model_property target = output ? WG_PROP_OUTPUT_TARGET : WG_PROP_INPUT_TARGET;
    struct wg_feel_mapping mappings[WG_MODEL_MAPPINGS_MAX];
    struct evaluation e;
    struct wg_model_values sources = wg_model_values_of(site->model, site->element, source);
    struct wg_model_values targets = wg_model_values_of(site->model, site->element, target);
    uint32_t count = 0;
    for (; count < WG_MODEL_MAPPINGS_MAX; count++) {
        mappings[count].source = wg_model_next_value(&sources);
        mappings[count].target = wg_model_next_value(&targets);
        if (mappings[count].target.len == 0) {
            break;
        }
    }
    begin(&e, step, site);
    bool good = wg_feel_map(&e.feel, mappings, count, output, &e.scope, ret_document);
    if (good) {
        *ret_document = wg_step_keep(step, *ret_document);
    }
    return end(&e, good, "IO_MAPPING_ERROR");
}

struct wg_bytes wg_document_of(struct wg_step *step, struct wg_bytes name, struct wg_bytes value) {
    struct wg_writer out = wg_step_writer(step, 10 + name.len + value.len);
    wg_mp_write_map(&out, 1);
    wg_mp_write_str(&out, name);
    wg_write_bytes(&out, value.ptr, value.len);
    return wg_writer_bytes(&out);
}
