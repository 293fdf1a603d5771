/* Writes a line of JSON for each event. A repeated row or record is only its number. */
#include "sim/storage_checks/experiments/recorder.h"

#include "reports/import/import_exact.h"
#include "sim/os/files.h"
#include "sim/os/host_env.h"
#include "sim/os/real_time.h"
#include "sim/sinks/model/protobuf.h"
#include "sim/world/spec/rewrite.h"

static char *path;
static struct text lines;
static json_t *numbers; /* of the lines that may repeat */

bool sim_is_recording(void) { return path != NULL; }

static void put(json_t *event, bool may_repeat) {
    char *line = path != NULL ? json_dumps(event, JSON_COMPACT) : NULL;
    if (sim_set_has(numbers, line)) {
        text_format(&lines, "%lld\n", json_integer_value(json_object_get(numbers, line)));
    } else if (line != NULL) {
        text_format(&lines, "%s\n", line);
        json_object_set_new(may_repeat ? numbers : NULL, line,
                            json_integer((json_int_t)json_object_size(numbers)));
    }
    free(line);
    json_decref(event);
}

static void put_patterns(const char *name, struct sim_patterns patterns) {
    for (uint32_t i = 0; i < patterns.count; i++) {
        put(json_pack("[ss]", name, patterns.items[i]), false);
    }
}

void sim_recording_begin(const struct sim_subject *subject) {
    const struct sim_scenario *s = subject->scenario;
    const char *folder = getenv("WAGGLE_OBSERVATIONS");
    if (folder == NULL || s->exporter_count > 1 || subject->sink.source != SIM_SOURCE_DATABASE) {
        return;
    }
    path = cli_text("%s/%s-%s.ndjson", folder, s->name, subject->run.id);
    numbers = sim_must(json_object());
    put(json_pack("[siiiiiII]", "scenario", s->contract_check, s->cluster.partitions,
                  s->fault_count + s->nemesis.on, s->stand_in_count, subject->sink.match,
                  (json_int_t)s->cluster.present_ms, (json_int_t)s->cluster.epoch_offset_ms),
        false);
    put_patterns("selectsBy", subject->options->selects_by);
    put_patterns("roles", subject->options->roles);
    put_patterns("stateIgnore", subject->options->state_ignore);
    put_patterns("contentIgnore", subject->options->content_ignore);
    for (uint32_t i = 0; s->rewrites != NULL && i < s->rewrites->count; i++) {
        const struct sim_rewrite *each = &s->rewrites->items[i];
        put(json_pack("[sis]", "rewrite", each->kind, each->json), false);
    }
}

void sim_recording_end(void) {
    if (path != NULL && !cli_replace_file(path, lines.ptr, lines.len)) {
        fprintf(stderr, "waggle: cannot write %s\n", path);
    }
    free(path);
    text_free(&lines);
    json_decref(numbers);
    path = NULL;
    numbers = NULL;
}

/* Binary data becomes an array of its bytes. */
static json_t *value_of(text_view value) {
    json_t *json = sim_is_plain_text(value) ? json_stringn(value.ptr, value.len) : json_array();
    for (size_t i = 0; json_is_array(json) && i < value.len; i++) {
        json_array_append_new(json, json_integer((unsigned char)value.ptr[i]));
    }
    return json;
}

static void put_row(void *ctx, const char *table, const struct sim_db_cell *cells, size_t count) {
    const struct sim_db_reader *reader = ctx;
    json_t *row = json_pack("[ss]", "row", table);
    for (const struct sim_db_cell *cell = cells; cell < cells + count; cell++) {
        json_array_append_new(row, json_pack("[so?bs?i]", cell->name, value_of(cell->value),
                                             cell->is_key, cell->generated, cell->flags));
    }
    put(row, true);
    reader->row(reader->ctx, table, cells, count);
}

struct sim_db_reader sim_record_scan(const struct sim_db_reader *reader) {
    struct sim_db_reader recording = *reader;
    recording.ctx = (void *)(uintptr_t)reader;
    recording.row = put_row;
    put(json_pack("[sI]", "scan", (json_int_t)sim_file_time_now().tv_sec), false);
    return path != NULL ? recording : *reader;
}

void sim_record_clock(int64_t latest_ms) {
    put(json_pack("[sI]", "clock", (json_int_t)latest_ms), false);
}

void sim_record_step(bool is_settled) { put(json_pack("[sb]", "step", is_settled), false); }

void sim_record_log(const char *role, const struct sim_feed *feed) {
    for (size_t i = 0; path != NULL && i < feed->count; i++) {
        struct wg_env env = cli_host_env();
        struct wg_text json = {.env = &env};
        const struct sim_offered_record *each = feed->records[i];
        if (wg_record_json_exact(&each->record, each->partition, &json) == WG_OK) {
            put(json_pack("[ss%]", "record", json.ptr, (size_t)json.len), true);
        }
        wg_text_free(&json);
    }
    put(json_pack("[ss]", "log", role), false);
}

void sim_record_result(const char *name, const struct sim_trial *trial,
                       const struct sim_reference *result) {
    if (path == NULL) {
        return;
    }
    for (size_t i = 0; i < result->stored_count; i++) {
        const struct sim_stored *each = &result->stored[i];
        put(json_pack("[sII]", "stored", (json_int_t)each->partition, (json_int_t)each->position),
            true);
    }
    struct sim_feed_steps steps = trial->steps != NULL ? *trial->steps : (struct sim_feed_steps){0};
    put(json_pack("[ssIsbbbbbi]", "result", name, (json_int_t)(sim_trial_hash(trial) >> 1),
                  result->problem, result->has_failed, result->is_blamed, result->has_crashed,
                  result->state_changed, steps.has_stalled, steps.list_limit),
        false);
}
