/* Counts seeds by kind of failure, and says what has changed. */
#include "reports/html/kinds.h"

#include "reports/findings/failure.h"
#include "reports/findings/failure_sentence.h"
#include "reports/findings/finding.h"
#include "reports/findings/traits.h"
#include "reports/html/html.h"
#include "reports/result_parts.h"
#include "sim/base/memory.h"
#include "sim/base/sort.h"

#include <stdlib.h>
#include <string.h>

#define NEWS_SHOWN 6u /* of each sort */
#define RARE_ONE_IN 50u

static const char *culprit_of(const struct wg_result_violation *violation) {
    bool own = wg_blames(violation, WG_BLAME_PLUGIN) || wg_blames(violation, WG_BLAME_SINK);
    return own && violation->exporter != NULL ? violation->exporter : "";
}

struct wg_phrase wg_blame_phrase(const struct wg_result_violation *violation) {
    if (violation == NULL || culprit_of(violation)[0] == '\0') {
        return wg_phrase("%s", violation == NULL ? "unknown" : violation->blame);
    }
    return wg_phrase("%s %s", wg_blames(violation, WG_BLAME_SINK) ? "sink of" : "exporter",
                     violation->exporter);
}

static bool is_same_expectation(const struct wg_result_violation *a,
                                const struct wg_result_violation *b) {
    if (a->bound.subject == NULL || b->bound.subject == NULL) {
        return a->line == b->line;
    }
    return strcmp(a->bound.subject, b->bound.subject) == 0 &&
           (a->bound.value > a->bound.limit) == (b->bound.value > b->bound.limit);
}

static uint64_t excess_of(const struct wg_result_violation *violation) {
    const struct wg_result_bound *bound = &violation->bound;
    return bound->value > bound->limit ? bound->value - bound->limit : bound->limit - bound->value;
}

/* An expectation stays the same kind from one sweep to the next, even if its cause changes. */
static bool is_same_kind(const struct wg_result_violation *a, const struct wg_result_violation *b) {
    if (a == NULL || b == NULL) {
        return a == b;
    }
    bool are_expectations =
        wg_violates(a, INVARIANT_EXPECTATION) && wg_violates(b, INVARIANT_EXPECTATION);
    return are_expectations ? is_same_expectation(a, b) : wg_violations_alike(a, b);
}

static struct wg_kind *kind_of(const struct wg_page *page, struct wg_kinds *kinds,
                               const struct wg_run_result *run,
                               const struct wg_result_violation *violation) {
    for (uint32_t i = 0; i < kinds->count; i++) {
        struct wg_kind *kind = &kinds->all[i];
        if (is_same_kind(kind->violation, violation) &&
            strcmp(kind->run->scenario, run->scenario) == 0) {
            if (run->shrunk && !kind->run->shrunk && violation != NULL &&
                violation->bound.subject == NULL) {
                kind->run = run;
                kind->violation = violation;
            }
            return kind;
        }
    }
    struct wg_kind *grown = sim_must_realloc(kinds->all, (kinds->count + 1) * sizeof *grown);
    kinds->all = grown;
    grown[kinds->count] =
        (struct wg_kind){.run = run,
                         .violation = violation,
                         .of = wg_runs_made(wg_runs_of(page->runs, run->scenario)),
                         .of_before = wg_runs_made(wg_runs_of(page->before, run->scenario))};
    return &grown[kinds->count++];
}

static void count_seed(const struct wg_page *page, struct wg_kind *kind,
                       const struct wg_run_result *run, bool before) {
    if (kind->counted == run) {
        return;
    }
    kind->counted = run;
    *(before ? &kind->seeds_before : &kind->seeds) += 1;
    const struct wg_run_result *again = before ? wg_runs_find(page->runs, run) : NULL;
    /* A run that broke off, and so has no hash, was not judged to its end. */
    kind->tried_again = kind->tried_again || (again != NULL && again->hash != 0);
}

static void count_runs(const struct wg_page *page, struct wg_kinds *kinds, bool before) {
    struct wg_runs runs = before ? page->before : page->runs;
    WG_FOR_RUNS(run, runs.all, runs.count) {
        if (run->verdict == WG_ERROR) {
            count_seed(page, kind_of(page, kinds, run, NULL), run, before);
        }
        for (uint32_t i = 0; i < run->violation_count; i++) {
            const struct wg_result_violation *violation = &run->violations[i];
            if (wg_violation_counts(violation) && wg_violation_times(violation) == 1) {
                struct wg_kind *kind = kind_of(page, kinds, run, violation);
                uint64_t most = kind->worst == NULL ? 0 : excess_of(kind->worst);
                if (!before && excess_of(violation) > most) {
                    kind->worst = violation;
                    kind->run = run; /* so that its command reproduces the value */
                }
                count_seed(page, kind, run, before);
            }
        }
    }
}

bool wg_kind_is_new(const struct wg_kind *kind) {
    return kind->of_before > 0 && kind->seeds_before == 0;
}

static bool comes_before(const void *left, const void *right) {
    const struct wg_kind *a = left, *b = right;
    return wg_kind_is_new(a) != wg_kind_is_new(b) ? wg_kind_is_new(a) : a->seeds > b->seeds;
}

struct wg_kinds wg_kinds_of(const struct wg_page *page) {
    struct wg_kinds kinds = {0};
    count_runs(page, &kinds, false);
    count_runs(page, &kinds, true);
    sim_sort(kinds.all, kinds.count, sizeof *kinds.all, comes_before);
    return kinds;
}

struct wg_phrase wg_kind_phrase(const struct wg_kind *kind) {
    if (kind->worst != NULL) {
        return wg_violation_phrase(kind->worst, kind->seeds > 1);
    }
    return kind->violation == NULL ? wg_phrase("the run ended in an error")
                                   : wg_violation_phrase(kind->violation, false);
}

/* --- news ------------------------------------------------------------------------------------- */

static bool is_resolved(const struct wg_kind *kind) {
    return kind->seeds == 0 && kind->tried_again;
}
static bool is_untried(const struct wg_kind *kind) {
    return kind->seeds == 0 && !kind->tried_again;
}

static bool is_rare(const struct wg_kind *kind) {
    return kind->seeds > 0 && kind->seeds <= kind->of / RARE_ONE_IN;
}

static void put_kind(const struct wg_page *page, const struct wg_kind *kind, FILE *out) {
    wg_html(out, "<dd>%s <span class=\"soft\">(%s", wg_sentence(wg_kind_phrase(kind).text).text,
            wg_blame_phrase(kind->violation).text);
    if (wg_runs_of(page->runs, kind->run->scenario).count < page->runs.count) {
        wg_html(out, ", in %s", kind->run->scenario);
    }
    fputs(")</span>", out);
    if (kind->seeds == 0 && (page->runs.count > 1 || !kind->tried_again)) {
        wg_html(out, ": %s before, %s", wg_counted(kind->seeds_before, "seed").text,
                kind->tried_again ? "none now" : "not checked now");
    } else if (page->runs.count > 1) {
        wg_html(out, ": %s of %s", wg_count(kind->seeds).text, wg_counted(kind->of, "seed").text);
    }
    fputs("</dd>\n", out);
}

static uint32_t put_sort(const struct wg_page *page, const struct wg_kinds *kinds, const char *name,
                         bool (*is_of_sort)(const struct wg_kind *), FILE *out) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < kinds->count; i++) {
        if (is_of_sort(&kinds->all[i]) && count++ < NEWS_SHOWN) {
            if (count == 1) {
                wg_html(out, "<dt>%s</dt>", name);
            }
            put_kind(page, &kinds->all[i], out);
        }
    }
    if (count > NEWS_SHOWN) {
        wg_html(out, "<dd>and %u more</dd>\n", count - NEWS_SHOWN);
    }
    return count;
}

void wg_kinds_news(const struct wg_page *page, const struct wg_kinds *kinds, FILE *out) {
    uint32_t uncompared = 0;
    for (uint32_t i = 0; i < kinds->count; i++) {
        uncompared += kinds->all[i].of_before == 0;
    }
    fputs("<dl class=\"news\">", out);
    if (put_sort(page, kinds, "New", wg_kind_is_new, out) == 0 && page->before.count > 0) {
        wg_html(out, "<dt>New</dt><dd>%s</dd>\n",
                uncompared == 0 ? "No failure that the previous sweep did not have"
                                : "Unknown: a failing scenario was not in the previous sweep");
    }
    put_sort(page, kinds, "Resolved", is_resolved, out);
    put_sort(page, kinds, "Not retested", is_untried, out);
    put_sort(page, kinds, "Rare", is_rare, out);
    fputs("</dl>\n", out);
}
