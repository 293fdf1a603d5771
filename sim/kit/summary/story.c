/* Describes a finding in a few rows. findings/steps.c chooses the steps. */
#include "sim/kit/summary/story.h"

#include "reports/findings/failure_sentence.h"
#include "reports/figures/figures.h"
#include "reports/findings/follow_row.h"
#include "reports/findings/traits.h"
#include "reports/logs.h"
#include "reports/findings/state_difference.h"
#include "reports/findings/table_row.h"
#include "sim/base/safe_text.h"
#include "sim/base/verbose.h"
#include "sim/exporter_host/sequence.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/summary/card.h"
#include "sim/kit/findings/needs.h"
#include "sim/kit/cases/generator/variants.h"
#include "sim/os/files.h"

#include <inttypes.h>
#include <stdlib.h>

enum { MESSAGE_WIDTH = 480, QUOTE_WIDTH = 240, LOG_WIDTH = 160 };
/* The first story precedes even the limits of the card, except for its supporting rows. */
enum {
    FIRST_EVIDENCE = WG_ROW_PRIORITY(WG_ROW_LIMIT_BROKEN),
    FIRST_ESSENTIAL = WG_ROW_PRIORITY(WG_ROW_NOT_CHECKED) + 80,
    FIRST_SUPPORTING = WG_ROW_PRIORITY(WG_ROW_PAGE),
    LATER_EVIDENCE = FIRST_ESSENTIAL - 1,
    LATER_ESSENTIAL = FIRST_SUPPORTING + 1,
    LATER_SUPPORTING = WG_ROW_PRIORITY(WG_ROW_LIMIT_HELD)
};

struct story {
    struct wg_overview *overview;
    const struct kit_naming *naming;
    const struct kit_case_result *result;
    const struct wg_result_violation *violation; /* NULL after an error */
    const struct wg_evidence *evidence;
    struct wg_damaged_record record;
    int essential, supporting;                   /* priorities */
    int sequence;                                /* that of the steps and the advice */
};

char *kit_story_headline(const struct kit_naming *naming, const struct kit_case_result *result) {
    const struct wg_result_violation *violation = kit_result_violation(result);
    if (violation == NULL) {
        return sim_must_copy("the run ended in an error");
    }
    struct wg_phrase sentence = wg_failure_sentence(&result->job.result, violation);
    sentence.text[strlen(sentence.text) - 1] = '\0';
    if (wg_is_flaky(&result->job.result)) {
        wg_phrase_add(&sentence, " (%s)", kit_result_flakiness(result).text);
    } else if (result->is_unconfirmed) {
        wg_phrase_add(&sentence, " (unconfirmed)");
    }
    return kit_with_name(naming, sentence.text);
}

/* Of a Java stack trace, only the first frame is kept. */
static size_t length_without_frames(const char *text) {
    const char *frame = strstr(text, "\tat ");
    frame = frame != NULL ? strstr(frame + 1, "\tat ") : NULL;
    return frame != NULL ? (size_t)(frame - text) : strlen(text);
}

/* Without --verbose, a long text is truncated after a word. */
static void add_quote(const struct story *story, const char *label, const char *text, size_t width,
                      int priority) {
    char *named = kit_with_name(story->naming, text);
    size_t len = sim_is_verbose() ? strlen(named) : length_without_frames(named);
    if (len > width && !sim_is_verbose()) {
        const char *space = memrchr(named + width / 2, ' ', width / 2);
        len = space != NULL ? (size_t)(space - named) : wg_utf8_cut(named, len, width);
    }
    wg_overview_add(story->overview, WG_ROW_STEP, label, "%.*s%s", (int)len, named,
                    named[len] != '\0' ? " ..." : "")
        ->priority = priority;
    free(named);
}

/* --- steps ------------------------------------------------------------------------------------ */

static struct wg_phrase describe_hit(const char *fault, size_t fault_len, const char *operation) {
    return wg_phrase("the fault %.*s hits: %s", (int)fault_len, fault, operation);
}

static struct wg_phrase describe_records(const char *name, const struct kit_step *step) {
    const char *again = step->is_delivered_again ? " again" : "";
    return step->times == 1
               ? wg_phrase("%s receives record %" PRId64 " (%s)%s", name, step->position,
                           step->text, again)
               : wg_phrase("%s receives records %" PRId64 " to %" PRId64 "%s", name,
                           step->position, step->last_position, again);
}

/* A handler's place begins with the folders of its package. */
static const char *without_folders(const char *handler) {
    const char *slash = memrchr(handler, '/', strcspn(handler, " "));
    return slash != NULL ? slash + 1 : handler;
}

static struct wg_phrase describe_step(const char *name, const struct kit_step *step) {
    size_t fault_len = strcspn(step->text, ":");
    switch (step->kind) {
    case SIM_SEQUENCE_RECORD:
        return describe_records(name, step);
    case SIM_SEQUENCE_ACKNOWLEDGEMENT:
        return wg_phrase("%s acknowledges position %" PRId64, name, step->position);
    case SIM_SEQUENCE_HIT:
        return describe_hit(step->text, fault_len,
                            step->text + fault_len + strspn(step->text + fault_len, ": "));
    case SIM_SEQUENCE_HANDLER:
        return wg_phrase("%s", without_folders(step->text));
    case SIM_SEQUENCE_CALL:
        return wg_phrase("the broker calls %s", step->text);
    default:
        return wg_phrase("%s", step->text);
    }
}

static void add_step(const struct story *story, int64_t at_ns, struct wg_phrase text) {
    char *named = kit_with_name(story->naming, text.text);
    wg_overview_add_step(story->overview, at_ns, "%s", named)->priority = story->sequence;
    free(named);
}

/* A case may add to the violation's message, for example the path of a file. Shards of earlier
 * versions lack the result. */
static const char *message_of(const struct story *story) {
    return story->result->message != NULL ? story->result->message : story->violation->message;
}

/* The step that is itself the violation, if the message says nothing more; otherwise NULL. */
static const struct kit_step *early_acknowledgement(const struct story *story) {
    const struct kit_steps *steps = &story->result->cause.steps;
    const struct wg_result_violation *violation = story->violation;
    bool is_early = wg_has_reason(violation, REASON_ACK_BEFORE_DURABLE) &&
                    strcmp(message_of(story), violation->message) == 0;
    for (size_t i = 0; is_early && i < steps->count; i++) {
        const struct kit_step *step = &steps->items[i];
        if (step->is_in_story && step->kind == SIM_SEQUENCE_ACKNOWLEDGEMENT) {
            return step->position >= story->record.position ? step : NULL;
        }
    }
    return NULL;
}

/* If another record is known to cause the stall, the first one says nothing. */
static bool starts_stall(const struct story *story, const struct kit_step *step) {
    return story->evidence->stall != WG_STALL_NONE && story->evidence->record == NULL &&
           step->kind == SIM_SEQUENCE_RECORD && step->position == story->record.position &&
           !step->is_delivered_again;
}

/* Such as the record that met the full buffer. */
static bool is_symptom_of_stall(const struct story *story, const struct kit_step *step) {
    return story->evidence->stall != WG_STALL_NONE && !starts_stall(story, step) &&
           (step->kind == SIM_SEQUENCE_FAILED_CALL ||
            (step->kind == SIM_SEQUENCE_RECORD && !step->is_delivered_again));
}

/* Returns whether a step shows a fault. A run without a sequence has only its last hits. */
static bool add_steps(const struct story *story) {
    const struct kit_steps *steps = &story->result->cause.steps;
    const struct wg_run_result *run = &story->result->job.result;
    const struct kit_step *early = early_acknowledgement(story);
    bool has_fault = false;
    for (size_t i = 0; i < steps->count; i++) {
        const struct kit_step *step = &steps->items[i];
        if (step->is_in_story && !is_symptom_of_stall(story, step)) {
            struct wg_phrase text = describe_step(story->naming->name, step);
            if (step == early) {
                wg_phrase_add(&text, ", but record %" PRId64 " is not durable in its sink",
                              story->record.position);
            } else if (starts_stall(story, step)) {
                wg_phrase_add(&text, ", the first that it leaves unacknowledged");
            }
            add_step(story, step->at_ns, text);
            has_fault |= step->kind == SIM_SEQUENCE_HIT || step->kind == SIM_SEQUENCE_CLUSTER;
        }
    }
    if (steps->count == 0 && run->hit_count > 0 && story->evidence->operations == NULL &&
        (story->violation == NULL || run->hits->at_ns <= story->violation->at_ns)) {
        add_step(story, run->hits->at_ns,
                 describe_hit(run->hits->fault, strlen(run->hits->fault), run->hits->operation));
        has_fault = true;
    }
    return has_fault;
}

/* --- the damage ------------------------------------------------------------------------------- */

static void add_rows(const struct story *story, const struct wg_state_difference *difference) {
    struct wg_phrase text = wg_phrase("`%.*s`", TEXT_ARG(difference->example));
    if (difference->count > 1) {
        wg_phrase_add(&text, " and %s more", wg_count(difference->count - 1).text);
    }
    add_quote(story, difference->is_missing ? "missing" : "extra", text.text, QUOTE_WIDTH,
              story->essential);
}

static void add_loss(const struct story *story) {
    struct wg_figure lost =
        wg_run_figures(&story->result->job.result, story->violation->exporter).of[WG_FIGURE_LOST];
    if (lost.value > 0) {
        struct wg_phrase text =
            wg_phrase("at the end of the run, the sink lacks %s acknowledged record%s",
                      wg_figure_phrase(lost).text, lost.value == 1 ? "" : "s");
        add_quote(story, "lost", text.text, QUOTE_WIDTH, story->essential);
    }
}

static void add_damage(const struct story *story) {
    const struct wg_result_violation *violation = story->violation;
    struct wg_state_difference difference;
    if (violation == NULL) {
        add_quote(story, "error", story->result->happened, MESSAGE_WIDTH, story->essential);
    } else if (wg_state_difference_of(violation, &difference)) {
        add_rows(story, &difference);
    } else if (early_acknowledgement(story) != NULL) {
        add_loss(story);
    } else {
        const struct wg_result_violation *named = story->record.violation;
        char *message =
            kit_word_options(named != violation ? named->message : message_of(story), false);
        add_quote(story, "happened", message, MESSAGE_WIDTH, story->essential);
        free(message);
    }
}

/* The time of a printed exception is unknown, so it adds something only if the exporter's reaction
 * to one error is in question. If the record's fate is known, the evidence has the log's lines. */
static void add_output(const struct story *story) {
    const struct wg_run_result *run = &story->result->job.result;
    enum wg_fate fate = story->evidence->fate;
    const struct sim_scenario *scenario = story->result->job.scenario;
    bool has_one_error = fate == WG_FATE_NOT_REPEATED && story->evidence->error != NULL &&
                         scenario != NULL && scenario->fault_count <= 1;
    if (story->evidence->is_one_of_several || (fate != WG_FATE_UNKNOWN && !has_one_error) ||
        wg_blames_waggle(story->violation)) {
        return;
    }
    if (story->result->printed != NULL) {
        if (!wg_evidence_covers(story->evidence, story->result->printed)) {
            add_quote(story, "printed", story->result->printed, LOG_WIDTH, story->supporting);
        }
        return;
    }
    for (uint32_t i = 0; fate == WG_FATE_UNKNOWN && i < run->log_count; i++) {
        const struct wg_result_log *line = &run->logs[i];
        bool is_problem = strcmp(line->level, "error") == 0 || strcmp(line->level, "warn") == 0;
        bool is_over = line->at_ns < story->evidence->began_at_ns; /* before the failure began */
        if (is_problem && !is_over && wg_log_is_shown(run, i, 1) &&
            !wg_evidence_covers(story->evidence, line->text) &&
            strstr(story->result->happened, line->text) == NULL) {
            add_quote(story, "logged", line->text, LOG_WIDTH, story->supporting);
        }
    }
}

/* As --known-failure names it. A stall may have another reason after shrinking. */
static void add_checker(const struct story *story) {
    const struct wg_result_violation *violation = story->violation;
    const struct wg_result_violation *original = kit_main_violation(&story->result->repetition);
    if (story->evidence->stall != WG_STALL_NONE && original != NULL) {
        violation = original;
    }
    if (violation != NULL) {
        wg_overview_add(story->overview, WG_ROW_STEP, "checker", "%s%s%s (blame: %s)",
                        violation->invariant, violation->reason != NULL ? "/" : "",
                        violation->reason != NULL ? violation->reason : "", violation->blame)
            ->priority = story->supporting;
    }
}

static const char *label_of_inputs(const struct kit_cause *cause) {
    return cause->is_minimal ? "needs" : "inputs";
}

/* The evidence describes a single record better than its JSON does. To be freed. */
static char *inputs_of(const struct story *story) {
    const char *needs = story->result->cause.needs;
    const struct sim_scenario *scenario = story->result->job.scenario;
    if (story->evidence->field == NULL || scenario == NULL || scenario->stand_in_count != 1) {
        return sim_must_copy(needs);
    }
    struct sim_scenario without = *scenario;
    without.stand_in_count = 0;
    return kit_needs_of(&without, true);
}

/* Otherwise the reader would look for the case's faults in the steps. */
static void add_unrelated(const struct story *story) {
    const struct kit_case_result *result = story->result;
    char *inputs = inputs_of(story);
    char *text = cli_text("%s (found by shrinking %s)", inputs, result->name);
    free(inputs);
    add_quote(story, label_of_inputs(&result->cause), text, MESSAGE_WIDTH, story->sequence);
    free(text);
}

/* A single fault needs no row if the steps have shown it. */
static void add_inputs(const struct story *story, bool steps_show_fault) {
    const struct kit_cause *cause = &story->result->cause;
    if (story->result->variant != NULL) {
        char *args = kit_variant_text(story->result->variant);
        add_quote(story, "with args", args, LOG_WIDTH, story->essential);
        free(args);
    }
    if (cause->needs != NULL && !cause->is_unrelated &&
        (!steps_show_fault || strchr(cause->needs, ';') != NULL)) {
        char *inputs = inputs_of(story);
        add_quote(story, label_of_inputs(cause), inputs, QUOTE_WIDTH, story->supporting);
        free(inputs);
    }
}

/* Shrinking keeps only the main violation, so the others are those of the case's own run. A case
 * that belongs to an earlier finding adds only what that bug cannot explain. */
void kit_story_add_others(struct wg_overview *overview, const struct kit_naming *naming,
                          const struct kit_case_result *result, struct text *told) {
    const struct wg_result_violation *cause = kit_result_violation(result);
    const struct wg_run_result *run =
        result->repetition.verdict == WG_FAILED ? &result->repetition : &result->job.result;
    for (uint32_t i = 0; cause != NULL && i < run->violation_count; i++) {
        const struct wg_result_violation *other = &run->violations[i];
        struct wg_phrase name = wg_phrase("%s/%s:", other->invariant, other->reason);
        if (wg_violation_counts(other) && wg_blames(other, WG_BLAME_PLUGIN) &&
            !wg_may_follow_from(other, cause) && strstr(text_terminate(told), name.text) == NULL &&
            (result->cause.first == NULL || wg_is_side_issue(other))) {
            char *text = cli_text("%s %s", name.text, other->message);
            add_quote(&(struct story){overview, naming, .result = result}, "also", text,
                      QUOTE_WIDTH, LATER_EVIDENCE);
            text_add(told, name.text);
            free(text);
        }
    }
}

void kit_story_add(struct wg_overview *overview, const struct kit_naming *naming,
                   const struct kit_case_result *result, const char *repeat, bool is_first) {
    struct story story = {.overview = overview,
                          .naming = naming,
                          .result = result,
                          .violation = kit_result_violation(result),
                          .evidence = kit_result_evidence(result),
                          .record = kit_result_record(result),
                          .essential = is_first ? FIRST_ESSENTIAL : LATER_ESSENTIAL,
                          .supporting = is_first ? FIRST_SUPPORTING : LATER_SUPPORTING,
                          .sequence = is_first ? FIRST_ESSENTIAL - 2 : LATER_SUPPORTING};
    wg_add_evidence(overview, story.evidence, is_first ? FIRST_EVIDENCE : LATER_EVIDENCE);
    if (result->cause.is_unrelated) {
        add_unrelated(&story);
    }
    bool shows_fault = add_steps(&story);
    wg_add_operations(overview, story.evidence, story.essential);
    if (story.evidence->stall == WG_STALL_NONE || !wg_is_stall(story.violation)) {
        add_damage(&story);
    }
    wg_add_table_row(overview, story.violation, story.evidence,
                     kit_option_style(naming->is_scenario), story.essential);
    add_output(&story);
    add_inputs(&story, shows_fault);
    add_checker(&story);
    if (result->remedy != NULL && result->remedy[0] != '\0') {
        wg_overview_add(overview, WG_ROW_ADVICE, "advice", "%s", result->remedy)->priority =
            story.sequence;
    }
    if (repeat != NULL) {
        wg_overview_add(overview, WG_ROW_COMMAND, "repeat", "%s", repeat)->priority =
            story.essential;
    }
    wg_add_debug_command(overview, story.evidence, repeat != NULL ? result->repeat : NULL,
                         story.sequence);
    if (result->replay != NULL) {
        wg_overview_add(overview, WG_ROW_COMMAND, "replay", "%s", result->replay)->priority =
            story.essential;
    }
    wg_add_follow_command(overview, story.record, result->replay != NULL ? result->replay : repeat,
                          story.supporting - 1);
}

void kit_story_add_details(struct wg_overview *overview, const struct kit_case_result *result) {
    wg_overview_set_section(overview, "Details of %s", result->name);
    if (result->expected != NULL) {
        wg_overview_add_detail(overview, "expected: it %s", result->expected);
    }
    wg_overview_add_detail(overview, "happened: %s", result->happened);
    wg_overview_add_if_new(overview, label_of_inputs(&result->cause), result->cause.needs);
    wg_overview_add_if_new(overview, "handler", result->cause.steps.handler);
    wg_overview_add_if_new(overview, "printed", result->printed);
    wg_add_hits_and_logs(overview, &result->job.result, KIT_LOGS_SHOWN);
    if (result->failure != NULL) {
        wg_overview_add_detail(overview, "failure: %s", result->failure);
    }
    wg_overview_add_if_new(overview, "repeat", result->repeat);
}
