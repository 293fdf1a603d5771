/* Pairs the beginnings and ends of faults, and ends the axis where nothing happens any more: a run
 * closes with minutes of calm, which would squeeze the rest. */
#include "reports/html/run_view.h"

#include "reports/findings/failure.h"
#include "reports/findings/traits.h"
#include "reports/step_label.h"
#include "reports/wording.h"
#include "sim/base/memory.h"

#include <stdlib.h>

#define TICKS 10
#define TICKS_ON_PHONE 8 /* of which every second has room for its label */
#define PHASE_HEIGHT 24

static void begin_fault(struct wg_run_view *view, const json_t *event) {
    const json_t *broker = json_object_get(event, "broker");
    const char *name = wg_text_field(event, "fault");
    int64_t at = wg_int_field(event, "at_ns");
    /* The timeline tells a fault of several brokers once for each. */
    struct wg_view_fault *last =
        view->fault_count == 0 ? NULL : &view->faults[view->fault_count - 1];
    if (last != NULL && broker != NULL && last->begin == at && strcmp(last->name, name) == 0) {
        last->last_number = wg_int_field(event, "number");
        last->label =
            wg_phrase("%s on %s", name,
                      wg_counted((uint64_t)(last->last_number - last->number + 1), "broker").text);
        return;
    }
    view->faults[view->fault_count++] = (struct wg_view_fault){
        name,
        wg_fault_phrase(name, broker == NULL ? -1 : wg_int_of(broker),
                        json_string_value(json_object_get(event, "exporter"))),
        wg_int_field(event, "number"),
        wg_int_field(event, "number"),
        at,
        at,
        wg_idle_fault_at(view->run, name, at)};
}

/* What a scenario's operator does is a cause as well, unless he only looks. */
static void note_step(struct wg_run_view *view, const struct wg_result_answer *answer) {
    const struct wg_view_fault *last =
        view->fault_count == 0 ? NULL : &view->faults[view->fault_count - 1];
    if (answer->action == NULL || answer->request == NULL ||
        strncmp(answer->request, "GET", 3) == 0 ||
        (last != NULL && last->number == -(int64_t)answer->step)) {
        return;
    }
    struct wg_phrase label = wg_step_label(view->run, answer);
    wg_phrase_add(&label, "%s", answer->status >= 400 ? " (rejected)" : "");
    if (answer->status == 501) {
        label = wg_phrase("step %u not simulated", answer->step);
    }
    view->faults[view->fault_count++] = (struct wg_view_fault){
        answer->action, label, -(int64_t)answer->step, 0, answer->asked_ns, answer->asked_ns, NULL};
}

/* Returns when the last thing happened that is worth a place on the axis. */
static int64_t read_timeline(struct wg_run_view *view) {
    const json_t *timeline = view->files.timeline;
    int64_t last = 0, at = 0;
    uint32_t answer = 0;
    for (size_t i = 0; i < json_array_size(timeline); i++) {
        const json_t *event = json_array_get(timeline, i);
        if (wg_field_is(event, "kind", "violation")) {
            break; /* they come last, and out of order */
        }
        if (wg_field_is(event, "kind", "dropped")) {
            int64_t next = wg_int_field(json_array_get(timeline, i + 1), "at_ns");
            view->gap_from = view->gap_to == 0 ? at : view->gap_from;
            view->gap_to = next >= at ? next : view->end;
            last = view->gap_to;
            continue;
        }
        at = wg_int_field(event, "at_ns");
        for (; answer < view->run->answer_count && view->run->answers[answer].at_ns <= at;
             answer++) {
            note_step(view, &view->run->answers[answer]);
        }
        if (wg_field_is(event, "kind", "fault.begin")) {
            begin_fault(view, event);
        }
        for (uint32_t k = 0; k < view->fault_count && wg_field_is(event, "kind", "fault.end");
             k++) {
            struct wg_view_fault *fault = &view->faults[k];
            int64_t number = wg_int_field(event, "number");
            fault->end = number >= fault->number && number <= fault->last_number ? at : fault->end;
        }
        if (wg_field_is(event, "phase", "liveness") || wg_field_is(event, "phase", "heal") ||
            wg_field_is(event, "role", "leader") || wg_field_is(event, "kind", "disk.available") ||
            wg_field_is(event, "kind", "exporter.caughtUp") ||
            json_object_get(event, "fault") != NULL) {
            last = at;
        }
    }
    view->end = at > view->end ? at : view->end;
    return last;
}

static int64_t later(int64_t a, int64_t b) {
    return a > b ? a : b;
}

/* When a row was above half of its highest value for the last time. After the scenario, it is
 * followed only until it first falls, because Waggle's own load raises it again. */
static int64_t last_high(const struct wg_run_view *view, const json_t *rows, const char *key) {
    int64_t last = 0;
    for (size_t r = 0; r < json_array_size(rows); r++) {
        struct wg_curve curve = wg_view_curve(view, json_array_get(rows, r), key);
        struct wg_curve measured = wg_view_measured(view, json_array_get(rows, r), key);
        double half = wg_curve_most(&measured) / 2;
        for (uint32_t i = 0;
             i < curve.count && (i < measured.count || curve.values[i] >= curve.values[i - 1]);
             i++) {
            last = curve.values[i] > half ? later(last, i * view->step) : last;
        }
    }
    return last;
}

static int64_t last_effect(const struct wg_run_view *view) {
    const json_t *partitions = json_object_get(view->files.story, "partitions");
    const json_t *bursts = json_object_get(view->files.story, "bursts");
    const struct wg_result_violation *marks[WG_VIEW_MARKS];
    uint32_t count = wg_view_marks(view, marks);
    int64_t last = count == 0 ? 0 : marks[count - 1]->at_ns;
    for (size_t i = 0; i < json_array_size(partitions); i++) {
        const json_t *partition = json_array_get(partitions, i);
        last = later(last, last_high(view, json_object_get(partition, "exporters"), "behind"));
        last = later(last, last_high(view, json_object_get(partition, "replicas"), "used_kib"));
    }
    for (size_t i = 0; i < json_array_size(bursts); i++) {
        last = later(last, wg_int_field(json_array_get(bursts, i), "end_ns"));
    }
    return last < view->end ? last : view->end;
}

static void choose_axis(struct wg_run_view *view, int64_t last) {
    static const int64_t seconds[] = {1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600};
    last += last / 30 + 1;
    for (size_t i = 0; i == 0 || view->tick < last / TICKS; i++) {
        view->tick =
            i < sizeof seconds / sizeof *seconds ? seconds[i] * WG_SECOND_NS : view->tick * 2;
    }
    view->shown = (last / view->tick + 1) * view->tick;
    view->shown = view->shown < view->end ? view->shown : view->end;
}

struct wg_run_view wg_run_view_of(const struct wg_page *page, const struct wg_run_result *run,
                                  FILE *out) {
    struct wg_run_view view = {.out = out,
                               .run = run,
                               .files = page->files_of(page->ctx, run),
                               .summary = wg_summary_of(run, 1),
                               .finding = wg_finding_of(run)};
    size_t most_faults = json_array_size(view.files.timeline) + run->answer_count + 1;
    view.faults = sim_must_zeros(most_faults * sizeof *view.faults);
    view.end = later(wg_int_field(view.files.story, "end_ns"), WG_SECOND_NS);
    view.step = later(wg_int_field(view.files.story, "step_ns"), 1);
    int64_t last = read_timeline(&view);
    view.shown = view.end;
    choose_axis(&view, later(later(last, 0), last_effect(&view)));
    return view;
}

void wg_run_view_done(struct wg_run_view *view) {
    json_decref(view->files.story);
    json_decref(view->files.timeline);
    free(view->files.shrunk);
    free(view->faults);
    wg_summary_done(&view->summary);
}

double wg_view_x(const struct wg_run_view *view, int64_t ns) {
    return ns <= 0 ? 0 : ns >= view->shown ? 100 : 100 * (double)ns / (double)view->shown;
}

struct wg_curve wg_view_curve(const struct wg_run_view *view, const json_t *row, const char *key) {
    const json_t *list = json_object_get(row, key);
    struct wg_curve curve = {.step = wg_view_x(view, view->step)};
    for (; curve.count < json_array_size(list) && curve.count < WG_CHART_POINTS &&
           curve.count <= view->shown / view->step;
         curve.count++) {
        curve.values[curve.count] = (double)later(wg_int_of(json_array_get(list, curve.count)), 0);
    }
    return curve;
}

struct wg_curve wg_view_measured(const struct wg_run_view *view, const json_t *row,
                                 const char *key) {
    struct wg_curve curve = wg_view_curve(view, row, key);
    int64_t last = view->run->scenario_end_ns / view->step;
    if (view->run->scenario_end_ns > 0 && last < curve.count) {
        curve.count = (uint32_t)last + 1;
    }
    return curve;
}

const json_t *wg_view_highest(const struct wg_run_view *view, const json_t *rows, const char *key) {
    const json_t *highest = NULL;
    double most = 0;
    for (size_t i = 0; i < json_array_size(rows); i++) {
        struct wg_curve curve = wg_view_measured(view, json_array_get(rows, i), key);
        if (wg_curve_most(&curve) > most) {
            most = wg_curve_most(&curve);
            highest = json_array_get(rows, i);
        }
    }
    return highest;
}

void wg_view_axis(const struct wg_run_view *view) {
    bool hours = view->shown >= 3600 * WG_SECOND_NS;
    int64_t on_phone = view->shown / view->tick > TICKS_ON_PHONE ? 3 : 2;
    wg_chart_axis(view->out, hours ? "hours" : "minutes");
    for (int64_t i = 0; i * view->tick <= view->shown; i++) {
        long long minutes = i * view->tick / (60 * WG_SECOND_NS);
        struct wg_phrase label =
            hours ? wg_phrase("%lld:%02lld", minutes / 60, minutes % 60) : wg_clock(i * view->tick);
        wg_chart_tick(view->out, wg_view_x(view, i * view->tick), i % on_phone == 0, label.text);
    }
    wg_chart_row_end(view->out);
}

static int64_t start_of_phase(const struct wg_run_view *view, const char *phase,
                              int64_t otherwise) {
    for (size_t i = 0; i < json_array_size(view->files.timeline); i++) {
        const json_t *event = json_array_get(view->files.timeline, i);
        if (wg_field_is(event, "phase", phase)) {
            return wg_int_field(event, "at_ns");
        }
    }
    return otherwise;
}

void wg_view_liveness_phase(const struct wg_run_view *view) {
    int64_t from = start_of_phase(view, "liveness", -1);
    int64_t until = start_of_phase(view, "heal", view->end);
    if (from < 0) {
        return;
    }
    struct wg_phrase span = wg_phrase("From %s to %s", wg_clock(from).text, wg_clock(until).text);
    wg_html(view->out, "<h3>%s, only a stable core was healed, and had to make progress.</h3>\n",
            span.text);
    wg_view_row(view, "Liveness phase", "", PHASE_HEIGHT, span.text);
    wg_chart_bar(view->out, "mid", wg_view_x(view, from), wg_view_x(view, until),
                 PHASE_HEIGHT / 4.0, PHASE_HEIGHT / 2.0, span.text);
    wg_view_row_end(view);
}

static bool shows_added_load(const struct wg_run_view *view) {
    return view->run->added_records > 0 && view->run->scenario_end_ns > 0 &&
           view->run->scenario_end_ns < view->shown;
}

void wg_view_added_load(const struct wg_run_view *view) {
    static const char label[] = "Waggle's own load";
    if (shows_added_load(view)) {
        double from = wg_view_x(view, view->run->scenario_end_ns);
        int height = wg_chart_fits_beside(from, 100, label) ? 18 : 36;
        wg_view_row(view, "Checks", "", height, label);
        wg_chart_bar(view->out, "idle", from, 100, height - 14, 9,
                     wg_phrase("from %s", wg_clock(view->run->scenario_end_ns).text).text);
        wg_chart_text(view->out, "ink", from, 100, height == 18 ? 13 : 17, label);
        wg_chart_row_end(view->out);
    }
}

void wg_view_dim_added_load(const struct wg_run_view *view, int height) {
    if (shows_added_load(view)) {
        double from = wg_view_x(view, view->run->scenario_end_ns);
        wg_chart_bar(view->out, "veil", from, 100, 0, height, NULL);
        wg_chart_upright(view->out, "mid dashed", from);
    }
}

void wg_view_added_load_key(const struct wg_run_view *view) {
    if (shows_added_load(view)) {
        wg_html(view->out, "<li>faded, from %s: Waggle's own load, which figures leave out</li>",
                wg_clock(view->run->scenario_end_ns).text);
    }
}

void wg_view_row(const struct wg_run_view *view, const char *label, const char *detail, int height,
                 const char *meaning) {
    wg_chart_row(view->out, label, detail, height, meaning);
    for (uint32_t i = 0; i < view->fault_count && view->fault_count <= WG_FEW_FAULTS; i++) {
        if (view->faults[i].idle == NULL) {
            wg_chart_bar(view->out, "band", wg_view_x(view, view->faults[i].begin),
                         wg_view_x(view, view->faults[i].end), 0, height, NULL);
        }
    }
}

uint32_t wg_view_marks(const struct wg_run_view *view,
                       const struct wg_result_violation *marks[WG_VIEW_MARKS]) {
    const struct wg_result_violation *first = wg_failure_cause(view->run);
    const struct wg_result_violation *found = view->finding.violation;
    uint32_t count = 0;
    /* Expectations are checked after the run, so their time says nothing. */
    if (found == NULL || wg_violates(found, INVARIANT_EXPECTATION)) {
        return 0;
    }
    if (first != NULL && first->at_ns != found->at_ns) {
        marks[count++] = first;
    }
    marks[count++] = found;
    return count;
}

void wg_view_row_end(const struct wg_run_view *view) {
    const struct wg_result_violation *marks[WG_VIEW_MARKS];
    for (uint32_t i = 0, count = wg_view_marks(view, marks); i < count; i++) {
        wg_chart_upright(view->out, "bad", wg_view_x(view, marks[i]->at_ns));
    }
    wg_chart_row_end(view->out);
}
