/* The answer as text. */
#include "sim/sweep/capacity/answer.h"

#include "reports/text.h"
#include "sim/base/units.h"
#include "sim/sweep/capacity/columns.h"

#include <jansson.h>
#include <stdlib.h>

static void print_row(const char *label, struct wg_phrase value, FILE *out) {
    fprintf(out, "%-17s ", label);
    wg_print_safe(value.text, out);
    fputc('\n', out);
}

static void print_figure(const struct capacity_figure *figure, FILE *out) {
    const char *detail = figure->detail.text;
    print_row(figure->label,
              wg_phrase("%s%s%s", figure->value.text, detail[0] != '\0' ? " " : "", detail), out);
}

void capacity_print_figures(const struct capacity_answer *answer, const char *prefix, FILE *out) {
    struct capacity_figure figures[CAPACITY_FIGURES];
    fprintf(out, "%s%s.\n", prefix, capacity_verdict_of(answer).text.text);
    for (uint32_t i = 0, count = capacity_figures_of(answer, figures); i < count; i++) {
        fputs(prefix, out);
        print_figure(&figures[i], out);
    }
}

static struct wg_phrase holders_phrase(const struct capacity_forecast *f) {
    struct wg_phrase phrase = {""};
    for (uint32_t i = 0; i < CAPACITY_HOLDERS; i++) {
        const char *joint = i == CAPACITY_SNAPSHOTS ? ", then " : " and ";
        if (f->held[i] != 0) {
            struct wg_phrase time = wg_phrase("up to %s", capacity_time(f->held[i]).text);
            const char *other = f->held[i] == CAPACITY_NEVER ? "without limit" : "unknown";
            wg_phrase_add(&phrase, "%s%s (%s)", phrase.text[0] != '\0' ? joint : "",
                          capacity_holder_name(i), f->held[i] > 0 ? time.text : other);
        }
    }
    return phrase;
}

static void print_rates(const struct capacity_answer *answer, FILE *out) {
    const struct capacity_rates *rates = &answer->rates;
    print_row("load",
              wg_phrase("%s instances/s; %s records/s per partition",
                        capacity_count(rates->instances).text, capacity_count(rates->records).text),
              out);
    print_row("open instances", capacity_instances_phrase(answer), out);
    print_row("log growth",
              wg_phrase("%s an hour per broker%s, for %s",
                        capacity_size(3600 * rates->log_bytes * rates->replicas).text,
                        rates->accelerates != NULL ? " at first" : "",
                        wg_counted(rates->replicas, "replica").text),
              out);
    if (capacity_is_linear(rates)) {
        print_row("log held for", holders_phrase(&answer->forecast), out);
    }
    if (answer->scenario->exporter_count > 0) {
        struct wg_phrase rate =
            wg_phrase("%s records/s per partition", capacity_count(rates->exported).text);
        print_row("export rate", rates->exported == 0 ? wg_phrase("unknown") : rate, out);
    }
}

static struct wg_phrase duplicates_phrase(const struct capacity_answer *answer, uint32_t exporter) {
    struct capacity_duplicates duplicates =
        capacity_duplicates_of(answer->scenario, &answer->rates, exporter);
    const char *id = answer->scenario->exporters[exporter].id;
    if (duplicates.most < 0) {
        return wg_phrase("%s: unknown", id);
    }
    return wg_phrase("%s: 0 to %s records, typically %s, %s", id,
                     capacity_count(duplicates.most).text, capacity_count(duplicates.typical).text,
                     capacity_failure_phrase(answer).text);
}

static void print_exporters(const struct capacity_answer *answer, FILE *out) {
    uint32_t count = answer->scenario->exporter_count;
    for (uint32_t e = 0; e < count; e++) {
        print_row(e == 0 ? "delivered again" : "", duplicates_phrase(answer, e), out);
    }
    for (uint32_t e = 0; e < count; e++) {
        double records = capacity_duplicates_of(answer->scenario, &answer->rates, e).full_restart;
        if (records >= 0) {
            print_row("",
                      wg_phrase("%s: up to %s records if all brokers restart",
                                answer->scenario->exporters[e].id, capacity_count(records).text),
                      out);
        }
    }
    for (uint32_t e = 0; e < count; e++) {
        const char *copies = capacity_copies_phrase(answer->rates.exporters[e].copies);
        print_row(e == 0 ? "stored twice" : "",
                  wg_phrase("%s: %s", answer->scenario->exporters[e].id, copies), out);
    }
    for (uint32_t e = 0; answer->rates.known && e < count; e++) {
        const struct wg_growth *sink = &answer->rates.exporters[e].sink;
        struct wg_phrase growth = wg_phrase("%s: %s", sink->exporter, wg_growth_phrase(sink).text);
        if (sink->state == WG_GROWTH_MEASURED) {
            wg_phrase_add(&growth, "; steady size %s",
                          capacity_steady_sink_phrase(answer, sink).text);
        }
        print_row(e == 0 ? "sink growth" : "", growth, out);
        if (sink->task.kind != WG_TASK_NONE) {
            print_row("",
                      wg_phrase("%s: %s %s", sink->exporter, wg_task_name(sink),
                                wg_task_pace_phrase(sink).text),
                      out);
        }
    }
}

static void print_changes(const struct capacity_answer *answer, FILE *out) {
    struct capacity_changes changes = capacity_changes_of(answer);
    for (uint32_t i = 0; i < changes.count; i++) {
        const struct capacity_change *change = &changes.all[i];
        struct wg_phrase text =
            wg_phrase("change %s (%s) from %s to %s, %s", change->key, change->deployment_key,
                      change->from.text, change->to.text, change->reason.text);
        fputs(i == 0 ? "\n" : "", out);
        wg_print_safe(text.text, out);
        fputc('\n', out);
    }
}

struct wg_phrase capacity_assumed_load(const struct capacity_answer *answer) {
    const struct sim_workload_options *load = &answer->scenario->workloads[0];
    char rate[SIM_QUANTITY_BYTES];
    sim_quantity_format(&sim_rates, load->rate_per_hour, rate);
    return wg_phrase("%s new instances (--rate), each with %s of variables (--variables)", rate,
                     wg_size(load->variable_bytes).text);
}

static void print_deployment(const struct capacity_answer *answer, FILE *out) {
    print_row("cluster", wg_phrase("%s", answer->deployment), out);
    print_row("assumed load", capacity_assumed_load(answer), out);
}

static void print_notes(const struct capacity_answer *answer, bool decisive, FILE *out) {
    for (uint32_t i = 0, printed = 0; i < answer->note_count; i++) {
        if (capacity_note_is_decisive(&answer->notes[i]) != decisive) {
            continue;
        }
        struct wg_phrase effects = capacity_effects_phrase(answer, &answer->notes[i]);
        fprintf(out, "%snote %u: ", printed++ == 0 && !decisive ? "\n" : "", i + 1);
        wg_print_safe(answer->notes[i].text.text, out);
        fprintf(out, "%s%s\n", effects.text[0] != '\0' ? "\n       " : "", effects.text);
    }
}

static void print_next_step(const struct capacity_answer *answer, FILE *out) {
    fprintf(out, "\nTo confirm with an exact run (%s of load): ",
            capacity_time(answer->forecast.load_until).text);
    char *path = wg_shell_word(answer->exact_path != NULL ? answer->exact_path : "FILE");
    fprintf(out, "%s%s run %s\n", answer->exact_path != NULL ? "" : "add --out FILE, then ",
            answer->program, path);
    free(path);
}

static void print_shown(const struct capacity_answer *answer, FILE *out) {
    json_t *cells,
        *shown = capacity_columns_of(&(struct capacity_table){.answers = answer, .count = 1}, true);
    const char *label;
    json_object_foreach(shown, label, cells) {
        const char *value = json_string_value(json_array_get(cells, 0));
        print_row(label, wg_phrase("%s", value != NULL ? value : "none"), out);
    }
    json_decref(shown);
}

void capacity_print(const struct capacity_answer *answer, FILE *out) {
    struct capacity_figure figures[CAPACITY_FIGURES];
    fprintf(out, "%s: estimates, extrapolated from %s (%s of load) with `costs: production`\n\n",
            answer->scenario->name, wg_counted(answer->rates.runs, "short run").text,
            capacity_time(answer->rates.load_time).text);
    fprintf(out, "%s.\n", capacity_verdict_of(answer).text.text);
    struct wg_phrase why = capacity_causes_phrase(answer);
    if (why.text[0] != '\0') {
        print_row("why", why, out);
    }
    print_shown(answer, out);
    print_notes(answer, true, out);
    fputc('\n', out);
    if (answer->deployment != NULL) {
        print_deployment(answer, out);
    }
    if (answer->rates.known) {
        print_rates(answer, out);
    }
    for (uint32_t i = 0, count = capacity_figures_of(answer, figures); i < count; i++) {
        print_figure(&figures[i], out);
    }
    if (answer->scenario->exporter_count > 0) {
        print_exporters(answer, out);
    }
    print_changes(answer, out);
    print_notes(answer, false, out);
    print_next_step(answer, out);
}
