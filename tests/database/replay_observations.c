/* Applies the model and the checks to a recording on standard input (experiments/recorder.h), and
 * prints the findings as JSON. Exit code 3: they need an experiment that was not recorded. */
#include "sim/storage_checks/checks/checks.h"
#include "sim/storage_checks/experiments/learning.h"
#include "sim/storage_checks/history_file.h"
#include "sim/world/spec/rewrite.h"

enum { EXIT_STALE = 3, MOST_PATTERNS = 20 };

/* Each event is [kind, arguments..., context], where the context has what preceded it. */
static json_t *events;
static const json_t *current_scan;

static const char *text_at(const json_t *list, size_t index) {
    return json_string_value(json_array_get(list, index));
}

static json_int_t number_at(const json_t *list, size_t index) {
    return json_integer_value(json_array_get(list, index));
}

static bool flag_at(const json_t *list, size_t index) {
    return json_is_true(json_array_get(list, index));
}

static bool is(const json_t *event, const char *kind) {
    return strcmp(text_at(event, 0), kind) == 0;
}

static const json_t *context(const json_t *event, const char *name) {
    return json_object_get(json_array_get(event, json_array_size(event) - 1), name);
}

static void add_event(json_t *event, json_t *pending) {
    json_t *scan = json_object_get(pending, "scan");
    if (is(event, "scan")) {
        json_object_set(pending, "scan", event);
    } else if (is(event, "step")) {
        json_array_append(event, scan);
        json_array_append(json_object_get(pending, "items"), event);
    } else {
        json_array_append_new(event, json_copy(pending));
        json_array_append(events, event);
        json_object_set_new(pending, "items", json_array());
    }
}

static void read_events(void) {
    json_t *repeated = json_array(), *pending = json_pack("{s[]}", "items");
    char *line = NULL;
    events = json_array();
    for (size_t size = 0; getline(&line, &size, stdin) > 0;) {
        json_t *event = line[0] == '[' ? json_loads(line, 0, NULL) : NULL;
        json_t *item = event != NULL ? event : json_array_get(repeated, strtoul(line, NULL, 10));
        if (is(item, "row") || is(item, "record") || is(item, "stored")) {
            json_array_append(repeated, event);
            json_array_append(json_object_get(pending, is(item, "row") ? "scan" : "items"), item);
        } else {
            add_event(event, pending);
        }
        json_decref(event);
    }
    free(line);
    json_decref(repeated);
    json_decref(pending);
}

/* --- the lab ---------------------------------------------------------------------------------- */

static text_view value_of(json_t *cell) {
    const json_t *value = json_array_get(cell, 1);
    struct text bytes = {0};
    for (size_t i = 0; i < json_array_size(value); i++) {
        text_put(&bytes, (text_view){&(char){(char)number_at(value, i)}, 1});
    }
    if (bytes.len > 0) {
        json_array_set_new(cell, 1, json_stringn_nocheck(bytes.ptr, bytes.len));
    }
    text_free(&bytes);
    return sim_view(json_array_get(cell, 1));
}

static bool scan(const struct sim_subject *subject, struct sim_run_names names,
                 const struct sim_db_reader *reader, char *message, size_t size) {
    (void)subject;
    (void)names;
    memset(message, 0, size);
    sim_replayed_time_ms = 1000 * number_at(current_scan, 1);
    for (size_t i = 2; i < json_array_size(current_scan); i++) {
        const json_t *row = json_array_get(current_scan, i);
        size_t count = json_array_size(row) - 2;
        struct sim_db_cell *cells = sim_must_zeros(count * sizeof *cells);
        for (size_t k = 0; k < count; k++) {
            json_t *cell = json_array_get(row, k + 2);
            cells[k] = (struct sim_db_cell){text_at(cell, 0), value_of(cell), flag_at(cell, 2),
                                            text_at(cell, 3), (uint32_t)number_at(cell, 4)};
        }
        reader->row(reader->ctx, text_at(row, 1), cells, count);
        free(cells);
    }
    return true;
}

static struct sim_rowset rows_of(const struct sim_subject *subject, const json_t *event) {
    struct sim_rowset rows;
    char why[1];
    current_scan = context(event, "scan");
    sim_sink_read(subject, subject->run, &rows, why, sizeof why);
    return rows;
}

/* Of repeated attempts, the last one counts. */
static const json_t *find_result(const struct sim_trial *trial) {
    json_int_t hash = (json_int_t)(sim_trial_hash(trial) >> 1);
    for (size_t i = json_array_size(events); i-- > 0;) {
        const json_t *event = json_array_get(events, i);
        if (is(event, "result") && number_at(event, 2) == hash) {
            return event;
        }
    }
    _Exit(EXIT_STALE);
}

static void run(const struct sim_subject *subject, const struct sim_trial *trial,
                struct sim_reference *result) {
    const json_t *event = find_result(trial), *items = context(event, "items");
    struct sim_feed_steps *steps = trial->steps;
    snprintf(result->problem, sizeof result->problem, "%s", text_at(event, 3));
    result->has_failed = flag_at(event, 4);
    result->is_blamed = flag_at(event, 5);
    result->has_crashed = flag_at(event, 6);
    result->state_changed = flag_at(event, 7);
    result->stored = sim_must_zeros(json_array_size(items) * sizeof *result->stored);
    for (size_t i = 0; i < json_array_size(items); i++) {
        const json_t *item = json_array_get(items, i);
        if (steps != NULL) {
            current_scan = json_array_get(item, 2);
            steps->after(steps->ctx, subject->run, i, flag_at(item, 1));
        } else {
            result->stored[result->stored_count++] =
                (struct sim_stored){number_at(item, 1), number_at(item, 2)};
        }
    }
    if (steps != NULL) {
        steps->has_stalled = flag_at(event, 8);
        steps->list_limit = (uint32_t)number_at(event, 9);
    } else if (result->problem[0] == '\0') {
        result->state = rows_of(subject, event);
    }
}

/* --- the run ---------------------------------------------------------------------------------- */

/* A record that was parsed before has its partition and position after its text. */
static struct sim_feed feed_of(const json_t *event, struct sim_offered *all) {
    const json_t *items = context(event, "items");
    struct sim_feed feed = {sim_must_zeros(json_array_size(items) * sizeof(void *)), 0};
    for (; feed.count < json_array_size(items); feed.count++) {
        json_t *item = json_array_get(items, feed.count);
        if (sim_offered_find(all, number_at(item, 2), number_at(item, 3)) == NULL) {
            struct sim_history_file file = {.line = text_of(text_at(item, 1))};
            sim_history_parse_line(&file);
            sim_offered_add(all, file.current.partition, &file.current.record);
            json_array_append_new(item, json_integer(file.current.partition));
            json_array_append_new(item, json_integer(file.current.record.position));
            sim_history_close(&file);
        }
        feed.records[feed.count] = sim_offered_find(all, number_at(item, 2), number_at(item, 3));
    }
    return feed;
}

static void replay_log(struct sim_subject *subject, const json_t *event, json_t *out) {
    static const char *const outcomes[] = {"held", "unknown", "violated"};
    static struct sim_offered fixed;
    static struct sim_feed acknowledged;
    text_view role = text_of(text_at(event, 1));
    char why[512];
    if (text_is(role, "fixed")) {
        sim_offered_init(&fixed, 1, true);
        free(feed_of(event, &fixed).records);
        sim_provide_model(subject, &fixed, why, sizeof why);
        return;
    }
    struct sim_feed feed = feed_of(event, &subject->offered);
    if (text_is(role, "acknowledged")) {
        acknowledged = feed;
    } else if (text_is(role, "selection")) {
        sim_find_omissions(subject, &feed);
        free(feed.records);
    } else if (text_is(role, "end")) {
        struct sim_study study = {subject, &acknowledged, &feed, sim_mask_new(subject->model),
                                  .state = rows_of(subject, event)};
        json_object_set_new(out, "outcome", json_string(outcomes[sim_compare_state(&study)]));
        sim_study_done(&study);
        free(feed.records);
    } else {
        struct sim_rowset rows = rows_of(subject, event);
        struct sim_sink_moment moment = {NULL, acknowledged, feed, text_is(role, "kill")};
        sim_add_moment(subject, moment, &rows);
        sim_rows_free(&rows);
    }
}

static struct sim_patterns patterns_of(const char *kind) {
    struct sim_patterns patterns = {sim_must_zeros(MOST_PATTERNS * sizeof(char *)), 0};
    for (size_t i = 0; i < json_array_size(events) && patterns.count < MOST_PATTERNS; i++) {
        if (is(json_array_get(events, i), kind)) {
            patterns.items[patterns.count++] = sim_must_copy(text_at(json_array_get(events, i), 1));
        }
    }
    return patterns;
}

static const struct sim_scenario *read_scenario(void) {
    static struct sim_rewrite changes[SIM_REWRITES_MAX];
    static struct sim_rewrites rewrites = {changes, 0};
    static struct sim_scenario scenario;
    const json_t *head = json_array_get(events, 0);
    scenario.contract_check = (uint32_t)number_at(head, 1);
    scenario.cluster.partitions = (uint32_t)number_at(head, 2);
    scenario.fault_count = (uint32_t)number_at(head, 3);
    scenario.stand_in_count = (uint32_t)number_at(head, 4);
    scenario.cluster.present_ms = number_at(head, 6);
    scenario.cluster.epoch_offset_ms = number_at(head, 7);
    for (size_t i = 0; i < json_array_size(events); i++) {
        const json_t *event = json_array_get(events, i);
        if (is(event, "rewrite")) {
            changes[rewrites.count].kind = (uint32_t)number_at(event, 1);
            changes[rewrites.count++].json = sim_must_copy(text_at(event, 2));
            scenario.rewrites = &rewrites;
        }
    }
    return &scenario;
}

static const char *check_of(const struct sim_finding *finding) {
    switch (finding->kind) {
    case SIM_FOUND_STATE_NOT_CHECKED:
        return sim_unchecked_check((enum sim_unchecked)finding->number);
    case SIM_FOUND_UNKNOWN_COLUMNS:
        return "sink-columns";
    case SIM_FOUND_UNCONFIRMED_MISS:
        return "sink-prediction";
    case SIM_FOUND_BUDGET_SPENT:
        return "sink-experiments";
    default:
        return finding->kind == SIM_FOUND_SELECTION ? "omitted" : NULL;
    }
}

static void add_findings(const struct sim_findings *findings, json_t *out) {
    struct sim_place place = {0};
    struct sim_finding f;
    const char *text;
    for (size_t at = 0; (text = sim_findings_next(findings, &at, &f)) != NULL;) {
        if (f.kind == SIM_FOUND_MISMATCH) {
            json_array_append_new(json_object_get(out, "violations"),
                                  json_pack("{ss ss ss ss ss ss}", "reason",
                                            sim_mismatch_reason((enum sim_mismatch)f.number),
                                            "message", text, "table", place.table, "key", place.key,
                                            "column", place.column, "field", place.field));
        } else if (f.kind == SIM_FOUND_TABLE) {
            json_array_append_new(json_object_get(out, "tables"), json_string(text));
        } else if (check_of(&f) != NULL) {
            json_array_append_new(json_object_get(out, "not_checked"),
                                  json_pack("{ss ss}", "check", check_of(&f), "reason", text));
        }
        place = f.kind == SIM_FOUND_PLACE ? sim_finding_place(&f, text) : (struct sim_place){0};
    }
}

int main(void) {
    static const struct sim_lab lab = {run, scan};
    static const struct sim_plugin_exporter hosted;
    static struct sim_exporter_options options = {.sink = {.has_rows = true, .has_state = true}};
    static struct sim_findings findings;
    static struct sim_spending spent;
    static struct sim_subject subject = {&lab, &spent, .options = &options, .hosted = &hosted,
                                         .findings = &findings, .sink.source = SIM_SOURCE_DATABASE};
    json_t *out = json_pack("{s[] s[] s[]}", "violations", "tables", "not_checked");
    read_events();
    options.selects_by = patterns_of("selectsBy");
    options.roles = patterns_of("roles");
    options.state_ignore = patterns_of("stateIgnore");
    options.content_ignore = patterns_of("contentIgnore");
    subject.scenario = read_scenario();
    subject.sink.match = (enum sim_match)number_at(json_array_get(events, 0), 5);
    subject.state_ignore = sim_matchers_compile(&options.state_ignore);
    subject.content_ignore = sim_matchers_compile(&options.content_ignore);
    sim_offered_init(&subject.offered, subject.scenario->cluster.partitions, true);
    for (size_t i = 0; i < json_array_size(events); i++) {
        if (is(json_array_get(events, i), "clock")) {
            subject.latest_clock_ms = number_at(json_array_get(events, i), 1);
        } else if (is(json_array_get(events, i), "log")) {
            replay_log(&subject, json_array_get(events, i), out);
        }
    }
    add_findings(&findings, out);
    json_object_set_new(out, "experiments", json_integer(spent.reference_runs));
    json_dumpf(out, stdout, 0);
    json_decref(out);
    return 0;
}
