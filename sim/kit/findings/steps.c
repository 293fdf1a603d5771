/* See steps.h. */
#include "sim/kit/findings/steps.h"

#include "reports/findings/damaged_record.h"
#include "reports/findings/traits.h"
#include "sim/base/text.h"
#include "sim/exporter_host/sequence.h"
#include "sim/os/files.h"

#include <stdlib.h>

enum { BEFORE = 4, AFTER = 5, MOST_EVENTS = 10, MOST_HANDLERS = 3 };

static bool parse(char *line, struct kit_step *step) {
    *step = (struct kit_step){.kind = line[0], .times = 1};
    step->at_ns = strtoll(line + 1, &line, 10);
    step->partition = (uint32_t)strtoul(line, &line, 10);
    step->position = step->last_position = strtoll(line, &line, 10);
    step->text = line + (line[0] == '\t');
    return line[0] == '\t';
}

/* The record that the violation is about keeps a step of its own. */
static bool continues(const struct kit_step *last, const struct kit_step *step, int64_t subject) {
    if (last->kind != step->kind || last->partition != step->partition) {
        return false;
    }
    return step->kind == SIM_SEQUENCE_RECORD
               ? step->position > last->last_position && step->position != subject &&
                     last->position != subject
               : (last->position == step->position || step->kind == SIM_SEQUENCE_REQUEST) &&
                     strcmp(last->text, step->text) == 0;
}

static void add(struct kit_steps *steps, const struct kit_step *step, int64_t subject) {
    if (steps->count > 0 && continues(&steps->items[steps->count - 1], step, subject)) {
        steps->items[steps->count - 1].times++;
        steps->items[steps->count - 1].last_position = step->position;
    } else {
        steps->items =
            sim_must_grow(steps->items, &steps->capacity, steps->count + 1, sizeof *step);
        steps->items[steps->count++] = *step;
    }
}

/* The first such step from `from` on with at least that position; `count` if there is none. */
static size_t find(const struct kit_steps *steps, size_t from, char kind, int64_t position) {
    while (from < steps->count &&
           (steps->items[from].kind != kind || steps->items[from].last_position < position)) {
        from++;
    }
    return from;
}

static void show(struct kit_steps *steps, size_t index, size_t before, size_t after) {
    for (size_t i = index > before ? index - before : 0;
         index < steps->count && i <= index + after && i < steps->count; i++) {
        steps->items[i].is_shown = true;
    }
}

static void show_cluster(struct kit_steps *steps) {
    size_t at = find(steps, 0, SIM_SEQUENCE_CLUSTER, 0);
    for (int i = 0; i < MOST_EVENTS; i++, at = find(steps, at + 1, SIM_SEQUENCE_CLUSTER, 0)) {
        show(steps, at, 1, 2);
    }
}

/* A handler's text begins with its place. What it has caught does not matter. */
static bool has_handler(const char *list, const char *handler) {
    return memmem(list, strlen(list), handler, strcspn(handler, " ") + 1) != NULL;
}

/* Before the first fault and the damaged record, the run has passed. */
static bool is_usual(const struct kit_steps *steps, const struct kit_step *handler, size_t from) {
    size_t end = find(steps, 0, SIM_SEQUENCE_HIT, 0);
    bool is_found = false;
    for (size_t i = 0; i < from && i < end && !is_found; i++) {
        const struct kit_step *each = &steps->items[i];
        is_found = each->kind == SIM_SEQUENCE_HANDLER && strcmp(each->text, handler->text) == 0;
    }
    return is_found;
}

size_t kit_steps_new_handler(const struct kit_steps *steps, size_t from, size_t end) {
    size_t at = find(steps, from, SIM_SEQUENCE_HANDLER, 0);
    while (at < end && is_usual(steps, &steps->items[at], from)) {
        at = find(steps, at + 1, SIM_SEQUENCE_HANDLER, 0);
    }
    return at < end ? at : steps->count;
}

static void choose_handlers(struct kit_steps *steps, size_t from, size_t end) {
    struct text list = {0};
    for (size_t i = from, count = 0; i < end && count < MOST_HANDLERS; i++) {
        const struct kit_step *step = &steps->items[i];
        if (step->kind == SIM_SEQUENCE_HANDLER && !is_usual(steps, step, from) &&
            (count == 0 || !has_handler(text_terminate(&list), step->text))) {
            text_format(&list, "%s%s", count++ == 0 ? "" : "; ", step->text);
            show(steps, i, BEFORE, 1);
        }
    }
    steps->handler = list.len > 0 ? text_terminate(&list) : NULL;
}

bool kit_steps_share_handler(const struct kit_steps *one, const struct kit_steps *other) {
    bool is_shared = false;
    for (const char *at = one->handler; at != NULL && other->handler != NULL;
         at = strchr(at, ';')) {
        at += strspn(at, "; ");
        is_shared |= has_handler(other->handler, at);
    }
    return is_shared;
}

/* A handler that ran before the record's delivery or the first fault is not involved. */
static void choose(struct kit_steps *steps, int64_t position) {
    size_t hit = find(steps, 0, SIM_SEQUENCE_HIT, 0);
    size_t record = position > 0 ? find(steps, 0, SIM_SEQUENCE_RECORD, position) : steps->count;
    size_t start = record < steps->count ? record : hit;
    size_t acknowledgement = find(steps, start, SIM_SEQUENCE_ACKNOWLEDGEMENT, position);
    choose_handlers(steps, start, acknowledgement);
    show(steps, hit, BEFORE, AFTER);
    show(steps, find(steps, 0, SIM_SEQUENCE_REJECTION, 0), BEFORE, 1);
    show(steps, record, 0, 2);
    show(steps, acknowledgement < steps->count ? acknowledgement : steps->count - 1, BEFORE, 0);
    show(steps, find(steps, 0, SIM_SEQUENCE_FAILED_CALL, 0), BEFORE, 0);
    show(steps, 0, 0, start < steps->count ? 0 : 2 * AFTER);
    show_cluster(steps);
}

struct kit_steps kit_steps_read(const char *folder, const struct wg_run_result *run,
                                const struct wg_result_violation *given) {
    const struct wg_evidence *evidence = wg_evidence_of(run, given);
    struct wg_damaged_record record = wg_damaged_record(run, given);
    struct wg_result_violation located = *given, *violation = &located;
    if (record.position > 0 && !wg_names_record(given, record)) {
        located.position = record.position;
        located.partition = record.partition;
        located.at_ns = wg_is_loss(given) ? INT64_MAX : given->at_ns; /* it may be lost later */
    }
    char *path = cli_text("%s/" SIM_SEQUENCE_FILE, folder), *rest;
    size_t len = 0;
    char *bytes = cli_file_bytes(path, &len);
    struct kit_steps steps = {.file = cli_text("%.*s", (int)len, bytes != NULL ? bytes : "")};
    for (char *line = strtok_r(steps.file, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        struct kit_step step;
        if (parse(line, &step) && (step.at_ns <= violation->at_ns || step.at_ns == 0) &&
            (violation->partition == 0 || step.partition == 0 ||
             step.partition == violation->partition)) {
            add(&steps, &step, violation->position);
        }
    }
    choose(&steps, violation->position);
    kit_steps_choose_story(&steps, violation, evidence);
    free(bytes);
    free(path);
    return steps;
}
