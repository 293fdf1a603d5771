/* See bpmn_harness.h. */
#include "unit/stream/bpmn_harness.h"

#include "processing/rows.h"
#include "sim/scenario/bpmn/bpmn.h"
#include "waggle/codec/batch.h"
#include "waggle/codec/msgpack.h"
#include "waggle/feel/feel.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

static struct sim_bpmn bpmn;

const char *bpmn_problem_of(enum wg_zeebe_version version, const char *content) {
    static char text[1u << 15];
    snprintf(text, sizeof text,
             "<definitions xmlns='http://www.omg.org/spec/BPMN/20100524/MODEL' "
             "xmlns:z='http://camunda.org/schema/zeebe/1.0'><error id='E' errorCode='E'/>"
             "<signal id='S' name='S'/>"
             "<process id='p' isExecutable='true'>%s</process></definitions>",
             content);
    sim_bpmn_compile(text, strlen(text), NULL, version, &bpmn);
    return bpmn.problems[0].message;
}

struct harness *bpmn_deployed(enum wg_zeebe_version version, uint32_t batch, const char *content) {
    assert_string_equal(bpmn_problem_of(version, content), "");
    struct harness *h = harness_new();
    h->options.zeebe_version = version;
    h->options.max_commands_in_batch = batch;
    harness_lead(h);
    harness_settle(h);
    harness_deploy_model(h, &bpmn.model);
    harness_settle(h);
    assert_int_equal(h->replies[0].record_type, WG_EVENT);
    return h;
}

struct harness *bpmn_started(enum wg_zeebe_version version, const char *content) {
    struct harness *h = bpmn_deployed(version, 100, content);
    harness_create_of(h, "p", NULL, 0);
    harness_settle(h);
    return h;
}

struct cursor {
    wg_index index;
    struct wg_record *records;
    uint32_t at, count;
};

static const struct wg_record *next_record(struct harness *h, struct cursor *c) {
    while (c->at == c->count && c->index < wg_log_last_index(h->log)) {
        const struct wg_log_entry *entry = wg_log_entry(h->log, ++c->index);
        bool owned = false;
        c->at = c->count = 0;
        assert_true(entry->kind != WG_ENTRY_APPLICATION ||
                    wg_batch_records(h->env, entry->frame, &c->records, &c->count, &owned) ==
                        WG_OK);
        assert_false(owned);
    }
    return c->at < c->count ? &c->records[c->at++] : NULL;
}

static void print_variable(FILE *out, const struct wg_value_variable *variable) {
    struct wg_reader in = wg_reader_on(variable->value);
    fprintf(out, "%.*s=", (int)variable->name.len, (const char *)variable->name.ptr);
    const char *space = "";
    for (struct wg_mp_token token; wg_mp_read(&in, &token); space = " ") {
        if (token.kind == WG_MP_STR) {
            fprintf(out, "%s%.*s", space, (int)token.bytes.len, (const char *)token.bytes.ptr);
        } else {
            fprintf(out, "%s%s%lld", space,
                    token.kind == WG_MP_ARRAY ? "list" : token.kind == WG_MP_MAP ? "map" : "",
                    token.kind == WG_MP_NIL ? 0 : (long long)token.number);
        }
    }
}

static void print_record(FILE *out, const struct wg_record *record) {
    const char *intent = wg_intent_name(record->value_type, record->intent);
    union wg_any_typed_value value;
    bool typed = wg_value_decode(record->value_type, record->value, &value) == WG_OK;
    if (typed && record->value_type == WG_VT_VARIABLE) {
        print_variable(out, &value.variable);
    } else if (typed && record->value_type == WG_VT_PROCESS_INSTANCE) {
        struct wg_bytes id = value.process_instance.element_id;
        const char *end = strstr(intent, "_ELEMENT");
        intent += strncmp(intent, "ELEMENT_", 8) == 0 ? 8 : 0;
        fprintf(out, "%.*s %.*s", (int)id.len, (const char *)id.ptr,
                end != NULL ? (int)(end - intent) : 40, intent);
    } else {
        const char *type = wg_value_type_name(record->value_type);
        fprintf(out, "%s %s",
                record->value_type == WG_VT_COMPENSATION_SUBSCRIPTION        ? "COMPENSATION"
                : record->value_type == WG_VT_AD_HOC_SUB_PROCESS_INSTRUCTION ? "INSTRUCTION"
                : record->value_type == WG_VT_PROCESS_INSTANCE_BATCH         ? "BATCH"
                                                                             : type,
                intent);
    }
    fputs(record->record_type == WG_REJECTION ? " rejected; " : "; ", out);
}

static const char *log_text(struct harness *h) {
    static char text[1u << 20];
    FILE *out = fmemopen(text, sizeof text, "w");
    struct cursor cursor = {0};
    fputs("; ", out);
    for (const struct wg_record *record; (record = next_record(h, &cursor)) != NULL;) {
        print_record(out, record);
    }
    assert_int_equal(fclose(out), 0);
    return text;
}

bool bpmn_logged(struct harness *h, const char *sequence) {
    char wanted[2000];
    snprintf(wanted, sizeof wanted, "; %s;", sequence);
    return strstr(log_text(h), wanted) != NULL;
}

static void fail_with_log(struct harness *h, const char *what) {
    fprintf(stderr, "%s\n", strstr(log_text(h), "DEPLOYMENT CREATED"));
    fail_msg("%s", what);
}

void bpmn_expect(struct harness *h, const char *sequence) {
    harness_settle(h);
    if (!bpmn_logged(h, sequence)) {
        fail_with_log(h, sequence);
    }
}

struct wg_record bpmn_last(struct harness *h, uint8_t value_type, uint8_t intent) {
    struct cursor cursor = {0};
    struct wg_record last = {0};
    harness_settle(h);
    for (const struct wg_record *record; (record = next_record(h, &cursor)) != NULL;) {
        last = record->value_type == value_type && record->intent == intent ? *record : last;
    }
    assert_true(last.position > 0);
    return last;
}

uint32_t bpmn_keys(struct harness *h, uint8_t family, wg_key *ret_keys, uint32_t room) {
    uint8_t key[WG_STATE_MAX_KEY];
    uint32_t len = 0, count = 0;
    struct wg_bytes row;
    while (count < room && wg_state_next(h->state, family, wg_bytes_of(NULL, 0),
                                         wg_bytes_of(key, len), false, key, &len, &row)) {
        ret_keys[count++] = len >= 8 ? (wg_key)wg_state_u64_key(key) : 0;
    }
    return count;
}

void bpmn_all_is_over(struct harness *h) {
    struct cursor cursor = {0};
    wg_key key;
    harness_settle(h);
    for (const struct wg_record *record; (record = next_record(h, &cursor)) != NULL;) {
        if (record->rejection_type == WG_REJECT_PROCESSING_ERROR) {
            fail_with_log(h, "a command failed");
        }
    }
    for (uint8_t family = WG_CF_ELEMENT_INSTANCE; family != WG_CF_COMPENSATION + 1; family++) {
        if (family != WG_CF_PROCESS_MODEL && bpmn_keys(h, family, &key, 1) > 0) {
            fprintf(stderr, "family %u\n", family);
            fail_with_log(h, "a row is left");
        }
    }
    struct wg_state *state = harness_follow(h, NULL, h->commit);
    assert_int_equal(wg_state_hash(state), wg_state_hash(h->state));
    wg_state_free(state);
    harness_free(h);
}

wg_key bpmn_job(struct harness *h, const char *type) {
    wg_key keys[32];
    struct wg_job_row row;
    struct wg_job_texts texts;
    harness_settle(h);
    for (uint32_t i = 0, count = bpmn_keys(h, WG_CF_JOB, keys, 32); i < count; i++) {
        if (wg_job_get(h->state, keys[i], &row, &texts) &&
            wg_bytes_equal(wg_bytes_of(texts.type, row.type_len), wg_bytes_str(type))) {
            return keys[i];
        }
    }
    fail_with_log(h, type);
    return WG_KEY_NONE;
}

/* Valid until the next call. */
static struct wg_bytes document(const char *context) {
    static _Alignas(max_align_t) uint8_t memory[1u << 16];
    const struct wg_feel_scope nothing = {0};
    struct wg_feel_result result = {0};
    struct wg_feel feel;
    wg_feel_open(&feel, NULL, memory, sizeof memory);
    assert_true(context == NULL ||
                wg_feel_evaluate(&feel, wg_bytes_str(context), WG_FEEL_ANY, &nothing, &result));
    return result.value;
}

void bpmn_complete_job(struct harness *h, wg_key job, const char *variables,
                       const struct wg_job_result *result) {
    uint8_t bytes[2048];
    struct wg_writer out = wg_writer_on(bytes, sizeof bytes);
    struct wg_value_job value;
    assert_int_equal(wg_value_init(WG_VT_JOB, &value), WG_OK);
    if (result != NULL) {
        wg_job_result_write(result, &out);
    }
    value.unknown = wg_writer_bytes(&out);
    value.variables = document(variables);
    harness_request(h, WG_VT_JOB, WG_JOB_COMPLETE, job, &value);
}

void bpmn_change_task(struct harness *h, wg_key task, uint8_t intent, const char *assignee) {
    struct wg_value_user_task value;
    assert_int_equal(wg_value_init(WG_VT_USER_TASK, &value), WG_OK);
    value.assignee = wg_bytes_str(assignee);
    value.priority = 80;
    value.changed_attributes = wg_bytes_str("\x91\xa8priority");
    harness_request(h, WG_VT_USER_TASK, intent, task, &value);
}

void bpmn_set(struct harness *h, wg_key scope, const char *variables) {
    struct wg_value_variable_document value;
    assert_int_equal(wg_value_init(WG_VT_VARIABLE_DOCUMENT, &value), WG_OK);
    value.scope_key = scope;
    value.variables = document(variables);
    harness_request(h, WG_VT_VARIABLE_DOCUMENT, WG_VARIABLE_DOCUMENT_UPDATE, WG_KEY_NONE, &value);
}

void bpmn_instruct(struct harness *h, const struct wg_ad_hoc_instruction *instruction) {
    uint8_t bytes[2048];
    struct wg_writer out = wg_writer_on(bytes, sizeof bytes);
    wg_ad_hoc_instruction_write(instruction, &out);
    harness_request_encoded(h, WG_VT_AD_HOC_SUB_PROCESS_INSTRUCTION, WG_AD_HOC_ACTIVATE,
                            instruction->key, wg_writer_bytes(&out));
}

struct wg_bytes bpmn_activations(const char *ids) {
    static uint8_t bytes[1024];
    struct wg_writer out = wg_writer_on(bytes, sizeof bytes);
    wg_mp_write_array(&out, (uint32_t)strlen(ids));
    for (uint8_t i = 0; ids[i] != '\0'; i++) {
        const uint8_t variables[] = {0x81, 0xa1, 'n', (uint8_t)(i + 1)};
        wg_activation_write(&out, wg_bytes_of(ids + i, 1), wg_bytes_of(variables, 4));
    }
    return wg_writer_bytes(&out);
}
