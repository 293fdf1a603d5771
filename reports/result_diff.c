/* Compares results run by run. */
#include "reports/result_diff.h"

#include "reports/figures/figures.h"
#include "reports/result_parts.h"
#include "reports/text.h"

#include <inttypes.h>
#include <string.h>

/* Where lines go, and whether the headline of the run is already there. */
struct print {
    FILE *out;
    const struct wg_run_result *run;
    bool begun;
};

static void begin_line(struct print *print) {
    if (!print->begun) {
        wg_print_safe(print->run->scenario, print->out);
        fprintf(print->out, ", seed %" PRIu64 "\n", print->run->seed);
        print->begun = true;
    }
    fputs("  ", print->out);
}

static void number(struct print *print, const char *name, uint64_t before, uint64_t after) {
    if (before == after) {
        return;
    }
    begin_line(print);
    wg_print_safe(name, print->out);
    fprintf(print->out, ": %" PRIu64 " -> %" PRIu64 "\n", before, after);
}

static void hash(struct print *print, const char *name, uint64_t before, uint64_t after) {
    if (before != after) {
        begin_line(print);
        fprintf(print->out, "%s: %016" PRIx64 " -> %016" PRIx64 "\n", name, before, after);
    }
}

static uint32_t count_violations(const struct wg_run_result *run, const char *invariant) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < run->violation_count; i++) {
        count += strcmp(run->violations[i].invariant, invariant) == 0 ? 1 : 0;
    }
    return count;
}

static bool is_first(const struct wg_run_result *run, uint32_t i) {
    for (uint32_t k = 0; k < i; k++) {
        if (strcmp(run->violations[k].invariant, run->violations[i].invariant) == 0) {
            return false;
        }
    }
    return true;
}

static void violations(struct print *print, const struct wg_run_result *before,
                       const struct wg_run_result *after) {
    char name[120];
    for (uint32_t i = 0; i < before->violation_count; i++) {
        const char *invariant = before->violations[i].invariant;
        if (is_first(before, i)) {
            snprintf(name, sizeof name, "violations of %s", invariant);
            number(print, name, count_violations(before, invariant),
                   count_violations(after, invariant));
        }
    }
    for (uint32_t i = 0; i < after->violation_count; i++) {
        const char *invariant = after->violations[i].invariant;
        if (is_first(after, i) && count_violations(before, invariant) == 0) {
            snprintf(name, sizeof name, "violations of %s", invariant);
            number(print, name, 0, count_violations(after, invariant));
        }
    }
}

static const uint64_t *find_counter(const struct wg_run_result *run, const char *name) {
    for (uint32_t i = 0; i < run->counter_count; i++) {
        if (strcmp(run->counters[i].name, name) == 0) {
            return &run->counters[i].value;
        }
    }
    return NULL;
}

static void counters(struct print *print, const struct wg_run_result *before,
                     const struct wg_run_result *after) {
    for (uint32_t i = 0; i < before->counter_count; i++) {
        const uint64_t *value = find_counter(after, before->counters[i].name);
        number(print, before->counters[i].name, before->counters[i].value,
               value == NULL ? 0 : *value);
    }
    for (uint32_t i = 0; i < after->counter_count; i++) {
        if (find_counter(before, after->counters[i].name) == NULL) {
            number(print, after->counters[i].name, 0, after->counters[i].value);
        }
    }
}

static struct wg_phrase plain(struct wg_figure figure) {
    return figure.known ? wg_phrase("%" PRIu64, figure.value) : wg_figure_phrase(figure);
}

/* That one side does not know a figure, as results of earlier versions do not, is no change. */
static void figure(struct print *print, const char *name, struct wg_figure before,
                   struct wg_figure after) {
    bool differs = before.known == after.known ? before.value != after.value : print->begun;
    if (differs) {
        begin_line(print);
        fprintf(print->out, "%s: %s -> %s\n", name, plain(before).text, plain(after).text);
    }
}

static void records(struct print *print, const struct wg_run_result *before,
                    const struct wg_run_result *after) {
    struct wg_figures first = wg_run_figures(before, NULL), second = wg_run_figures(after, NULL);
    bool had = wg_run_has_counts(before), has = wg_run_has_counts(after);
    figure(print, "records committed", (struct wg_figure){before->committed, had},
           (struct wg_figure){after->committed, has});
    figure(print, "records exported", (struct wg_figure){before->exported, had},
           (struct wg_figure){after->exported, has});
    for (uint32_t kind = 0; kind < WG_FIGURE_KINDS; kind++) {
        /* Scripts know the first one by its released name. */
        figure(print, kind == WG_FIGURE_DELIVERED_AGAIN ? "duplicates" : wg_figure_label(kind),
               first.of[kind], second.of[kind]);
    }
}

static uint64_t checks_left_out(const struct wg_run_result *run) {
    uint64_t count = 0;
    for (uint32_t i = 0; i < run->not_checked_count; i++) {
        count += run->not_checked[i].count;
    }
    return count;
}

static void compare(const struct wg_run_result *before, const struct wg_run_result *after,
                    struct wg_result_diff *diff, FILE *out) {
    struct print print = {out, before, false};
    if (before->verdict == WG_SKIPPED && after->verdict == WG_SKIPPED) {
        diff->skipped++;
        return;
    }
    if (before->verdict != after->verdict) {
        begin_line(&print);
        fprintf(out, "verdict: %s -> %s\n", wg_verdict_name(before->verdict),
                wg_verdict_name(after->verdict));
        diff->verdicts++;
    }
    hash(&print, "hash", before->hash, after->hash);
    hash(&print, "claim hash", before->claim_hash, after->claim_hash);
    number(&print, "virtual time (ns)", (uint64_t)before->sim_ns, (uint64_t)after->sim_ns);
    number(&print, "events", before->events, after->events);
    records(&print, before, after);
    number(&print, "log bytes, peak", before->log_bytes_peak, after->log_bytes_peak);
    number(&print, "log bytes, final", before->log_bytes_final, after->log_bytes_final);
    violations(&print, before, after);
    number(&print, "checks not performed", checks_left_out(before), checks_left_out(after));
    counters(&print, before, after);
    diff->changed += print.begun ? 1 : 0;
    diff->same += print.begun ? 0 : 1;
}

bool wg_result_figures_agree(const struct wg_run_result *before,
                             const struct wg_run_result *after) {
    for (uint32_t i = 0; i < before->counter_count; i++) {
        const uint64_t *value = find_counter(after, before->counters[i].name);
        if (strncmp(before->counters[i].name, "memory.", strlen("memory.")) != 0 &&
            (value == NULL || *value != before->counters[i].value)) {
            return false;
        }
    }
    return before->verdict == after->verdict && before->events == after->events &&
           before->sim_ns == after->sim_ns && before->committed == after->committed &&
           before->exported == after->exported && before->duplicates == after->duplicates &&
           before->log_bytes_peak == after->log_bytes_peak &&
           before->log_bytes_final == after->log_bytes_final;
}

static int order(const struct wg_run_result *a, const struct wg_run_result *b) {
    int names = strcmp(a->scenario, b->scenario);
    return names != 0 ? names : (a->seed < b->seed ? -1 : (a->seed > b->seed ? 1 : 0));
}

static void only(const struct wg_run_result *run, const char *where, FILE *out) {
    struct print print = {out, run, false};
    begin_line(&print);
    fprintf(out, "only in the %s: %s\n", where, wg_verdict_name(run->verdict));
}

struct wg_result_diff wg_result_diff(const struct wg_result_file *before,
                                     const struct wg_result_file *after, FILE *out) {
    struct wg_result_diff diff = {0};
    uint32_t a = 0;
    uint32_t b = 0;
    while (a < before->run_count || b < after->run_count) {
        int side = a == before->run_count  ? 1
                   : b == after->run_count ? -1
                                           : order(&before->runs[a], &after->runs[b]);
        if (side == 0) {
            compare(wg_run_read(&before->runs[a++]), wg_run_read(&after->runs[b++]), &diff, out);
        } else if (side < 0 && before->runs[a].verdict == WG_SKIPPED) {
            a++; /* results list only some of their skipped runs */
        } else if (side > 0 && after->runs[b].verdict == WG_SKIPPED) {
            b++;
        } else if (side < 0) {
            only(wg_run_read(&before->runs[a++]), "first", out);
            diff.gone++;
        } else {
            only(wg_run_read(&after->runs[b++]), "second", out);
            diff.added++;
        }
    }
    return diff;
}
