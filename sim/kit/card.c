/* Marks each situation. One that did not come about is skipped, never passed. */
#include "sim/kit/card.h"

#include "reports/figures.h"
#include "reports/logs.h"
#include "reports/result_json.h"
#include "reports/text.h"
#include "sim/kit/advice.h"
#include "sim/kit/text_stream.h"

#include <inttypes.h>

#define LOGS_SHOWN 3u
#define INDENT 9

static uint64_t times_met(const struct kit_mark *mark, const struct kit_target *target) {
    struct kit_text text;
    kit_put_for_target(mark->situation->proof.counter, target, kit_text_open(&text));
    char *name = kit_text_close(&text);
    uint64_t times = 0;
    for (uint32_t i = 0; i < mark->run->counter_count; i++) {
        const struct wg_result_counter *counter = &mark->run->counters[i];
        times += strcmp(counter->name, name) == 0 ? counter->value : 0;
    }
    free(name);
    return times;
}

/* Of the exporter under test, over all partitions. */
struct totals {
    uint64_t delivered, duplicates;
    struct wg_figure stored_twice;
    bool is_external; /* its storage */
};

static struct totals totals_of(const struct wg_run_result *run, const struct kit_target *target) {
    struct totals totals = {0};
    for (uint32_t i = 0; i < run->export_count; i++) {
        const struct wg_result_export *row = &run->exports[i];
        if (strcmp(row->exporter, target->exporter->id) == 0) {
            totals.delivered += row->delivered;
            totals.duplicates += row->duplicates;
            totals.is_external = totals.is_external || row->sink != WG_SINK_SIMULATED;
        }
    }
    totals.stored_twice = wg_run_figures(run, target->exporter->id).of[WG_FIGURE_STORED_TWICE];
    return totals;
}

static enum wg_verdict weigh_clean_run(struct kit_mark *mark, const struct kit_target *target,
                                       FILE *out) {
    struct totals totals = totals_of(mark->run, target);
    uint64_t delivered = totals.delivered, duplicates = totals.duplicates;
    if ((totals.stored_twice.value > 0 || !totals.stored_twice.known) &&
        mark->situation->without_duplicate_check != NULL) {
        mark->shown = mark->situation->without_duplicate_check;
    }
    if (delivered == 0) {
        fputs("its filter takes no record of this load", out);
    } else if (mark->situation->checks_leaks && !target->checks_leaks) {
        fputs("needs LeakSanitizer, and a shared object that is not isolated", out);
    } else if (mark->situation->needs_simulated_sink && totals.is_external) {
        fputs("not checked: external storage keeps even unsynced data in a simulated power loss",
              out);
    } else if (times_met(mark, target) == 0) {
        fputs(mark->situation->proof.otherwise, out);
    } else if (mark->situation->records != NULL) {
        fprintf(out, "%" PRIu64 " of %" PRIu64 " records", times_met(mark, target), delivered);
        return WG_PASSED;
    } else {
        fprintf(out, "%" PRIu64 " records, %" PRIu64 " again", delivered - duplicates, duplicates);
        if (totals.stored_twice.value > 0) {
            fprintf(out, ", %" PRIu64 " stored twice", totals.stored_twice.value);
        }
        return WG_PASSED;
    }
    return WG_SKIPPED;
}

struct kit_mark kit_mark_of(const struct kit_situation *situation, const struct kit_target *target,
                            const struct wg_run_result *run) {
    struct kit_mark mark = {
        .situation = situation, .run = run, .verdict = run->verdict, .shown = situation->expected};
    struct kit_text text;
    FILE *out = kit_text_open(&text);
    mark.violation = kit_main_violation(run);
    if (mark.violation != NULL) {
        mark.verdict = WG_FAILED;
        fprintf(out, "%s (blame: %s): %s", mark.violation->invariant, mark.violation->blame,
                mark.violation->message);
    } else if (run->verdict == WG_ERROR || run->verdict == WG_SKIPPED) {
        fputs(run->error == NULL ? "not played" : run->error, out);
    } else {
        mark.verdict = weigh_clean_run(&mark, target, out);
    }
    mark.happened = kit_text_close(&text);
    return mark;
}

void kit_mark_done(struct kit_mark *mark) {
    free(mark->happened);
    free(mark->repeat);
}

/* What is wrong without any fault is wrong everywhere, and is told once. */
static bool fails_as_without_faults(const struct kit_mark *mark, const struct kit_mark *first) {
    return mark != first && first->situation == &kit_situations[0] && first->violation != NULL &&
           mark->violation != NULL &&
           strcmp(mark->violation->invariant, first->violation->invariant) == 0;
}

static void print_failure(const struct kit_mark *mark, FILE *out) {
    fprintf(out, "\n%*sexpected: it %s\n%*shappened: ", INDENT, "", mark->situation->expected,
            INDENT, "");
    wg_print_safe(mark->happened, out);
    fputc('\n', out);
    wg_logs_print(mark->run, LOGS_SHOWN, INDENT, out);
    if (mark->violation != NULL) {
        fprintf(out, "%*sadvice:   %s %s\n", INDENT, "", kit_advice(mark->violation),
                mark->situation->advice);
    }
    fprintf(out, "%*srepeat:   %s\n", INDENT, "", mark->repeat);
}

static bool is_sink_unseen(const struct kit_mark *marks, uint32_t count) {
    bool unseen = false;
    for (uint32_t i = 0; i < count; i++) {
        unseen = unseen || kit_sink_is_unseen(marks[i].run);
    }
    return unseen;
}

void kit_card_print(const struct kit_mark *marks, uint32_t count, FILE *out) {
    static const char *const words[] = {"passed", "FAILED", "ERROR", "skipped"};
    uint32_t totals[KIT_COUNT(words)] = {0};
    for (const struct kit_mark *mark = marks; mark < marks + count; mark++) {
        const struct kit_situation *situation = mark->situation;
        totals[mark->verdict]++;
        fprintf(out, "%-*s", INDENT, words[mark->verdict]);
        if (mark->verdict == WG_PASSED) {
            fprintf(out, "%-21s %s (%s)\n", situation->name, mark->shown, mark->happened);
        } else if (mark->verdict == WG_SKIPPED) {
            fprintf(out, "%-21s %s\n", situation->name, mark->happened);
        } else if (fails_as_without_faults(mark, marks)) {
            fprintf(out, "%-21s %s, as in %s\n", situation->name, mark->violation->invariant,
                    marks->situation->name);
        } else {
            fputs(situation->name, out);
            print_failure(mark, out);
        }
    }
    fprintf(out, "\n%s%u passed, %u failed, %u skipped\n",
            is_sink_unseen(marks, count) ? KIT_SINK_NOT_SEEN "\n" : "", totals[WG_PASSED],
            totals[WG_FAILED] + totals[WG_ERROR], totals[WG_SKIPPED]);
}

json_t *kit_card_json(const struct kit_mark *marks, uint32_t count) {
    json_t *list = json_array();
    for (const struct kit_mark *mark = marks; mark < marks + count; mark++) {
        json_t *one = json_pack("{sssssssoso}", "name", mark->situation->name, "verdict",
                                wg_verdict_name(mark->verdict), "expected", mark->shown,
                                "happened", wg_json_text(mark->happened),
                                "repeat", wg_json_text(mark->repeat));
        if (mark->violation != NULL) {
            json_object_update_new(
                one, json_pack("{ssss++}", "invariant", mark->violation->invariant, "advice",
                               kit_advice(mark->violation), " ", mark->situation->advice));
        }
        json_array_append_new(list, one);
    }
    return json_pack("{sssbso}", "schema", "waggle.plugin-test/1", "sink_seen",
                     !is_sink_unseen(marks, count), "situations", list);
}
