/* The parts of a summary about data that is gone although no exporter lost it: records that were
 * discarded from the log, and documents that expired. */
#include "reports/overview/overview_parts.h"

#include "reports/figures/accounting.h"
#include "reports/figures/expiry.h"
#include "reports/figures/usage.h"
#include "reports/result_parts.h"

#include <string.h>

static const char *at_worst(const struct wg_report *part) {
    return part->run_count > 1 ? " with the worst seed" : "";
}

/* --- discarded records ------------------------------------------------------------------------ */

/* Of the run that discarded most; NULL if none discarded any. */
static const struct wg_accounting *most_discarded(const struct wg_report *part) {
    struct wg_range range = {0};
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        if (run->accounting != NULL) {
            wg_range_add(&range, run, (struct wg_figure){run->accounting->discards.records, true});
        }
    }
    return range.most == 0 ? NULL : range.worst->accounting;
}

static struct wg_phrase discards_phrase(const struct wg_report *part,
                                        const struct sim_discards *discards) {
    struct wg_phrase text = {""};
    for (uint32_t cause = 0; cause < SIM_DISCARD_CAUSES; cause++) {
        if ((discards->causes >> cause & 1) != 0) {
            wg_phrase_add(&text, "%s%s ", text.text[0] == '\0' ? "" : "and ",
                          wg_discard_cause_label(cause));
        }
    }
    wg_phrase_add(&text, "discarded %s", wg_counted(discards->records, "committed record").text);
    if (!discards->is_partial) {
        wg_phrase_add(&text, " (%s, %s of work)", wg_counted(discards->instances, "instance").text,
                      wg_span(discards->span_ns).text);
    }
    wg_phrase_add(&text, "%s", at_worst(part));
    return text;
}

static struct wg_phrase orphans_phrase(const struct wg_accounting *all) {
    struct wg_phrase text = {""};
    for (const struct wg_account *own = all->accounts; own < all->accounts + all->count; own++) {
        uint64_t count = own->orphans.value;
        struct wg_phrase amount = !own->orphans.known              ? wg_phrase("an unknown number")
                                  : count == all->discards.records ? wg_phrase("all")
                                                                   : wg_count(count);
        if (count > 0 || !own->orphans.known) {
            wg_phrase_add(&text,
                          text.text[0] == '\0' ? "the sink of %s still had %s of these records"
                                               : ", that of %s %s",
                          own->exporter, amount.text);
        }
    }
    return text.text[0] == '\0'
               ? wg_phrase("no sink had these records afterwards")
               : wg_phrase("afterwards, %s; new records reuse their positions", text.text);
}

static void add_discards(struct wg_overview *overview, const struct wg_report *part) {
    const struct wg_accounting *all = most_discarded(part);
    if (all == NULL) {
        return;
    }
    struct wg_phrase text = discards_phrase(part, &all->discards);
    if (overview->answer != NULL && strstr(overview->answer, text.text) != NULL) {
        text.text[0] = '\0';
    }
    if (all->count > 0) {
        wg_phrase_add(&text, "%s%s", text.text[0] == '\0' ? "" : "; ", orphans_phrase(all).text);
    }
    if (text.text[0] != '\0') {
        wg_overview_add(overview, WG_ROW_FIGURE, "discarded", "%s", text.text)->priority =
            WG_ROW_PRIORITY(WG_ROW_ADVICE) - 1;
    }
}

/* --- expired documents ------------------------------------------------------------------------ */

static bool expires_sooner(const struct wg_expiry *a, const struct wg_expiry *b) {
    return a->documents > 0 && (b->documents == 0 || a->shortest_ns < b->shortest_ns);
}

const struct wg_growth *wg_worst_expiry(const struct wg_report *part, uint32_t exporter) {
    const struct wg_growth *worst = NULL;
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        const struct wg_usage *usage = run->usage;
        if (usage != NULL && exporter < usage->sink_count &&
            (worst == NULL || expires_sooner(&usage->sinks[exporter].expiry, &worst->expiry))) {
            worst = &usage->sinks[exporter];
        }
    }
    return worst;
}

static void add_expiry(struct wg_overview *overview, const struct wg_report *part,
                       const struct wg_growth *sink) {
    if (sink->expiry.documents > 0) {
        wg_overview_add(overview, WG_ROW_FIGURE, "expired", "%s: %s%s", sink->exporter,
                        wg_expired_phrase(sink).text, at_worst(part));
    }
}

/* --- both ------------------------------------------------------------------------------------- */

struct wg_phrase wg_removals_answer(const struct wg_report *part) {
    const struct wg_accounting *all = most_discarded(part);
    struct wg_phrase text = all == NULL ? (struct wg_phrase){""}
                                        : discards_phrase(part, &all->discards);
    const struct wg_growth *sink;
    uint64_t early = 0;
    int64_t shortest_ns = INT64_MAX;
    for (uint32_t e = 0; (sink = wg_worst_expiry(part, e)) != NULL; e++) {
        const struct wg_expiry *own = &sink->expiry;
        if (wg_expiry_was_premature(own)) {
            early += own->early;
            shortest_ns = own->shortest_ns < shortest_ns ? own->shortest_ns : shortest_ns;
        }
    }
    if (early > 0) {
        wg_phrase_add(&text, "%s%s expired before the minimum age, the youngest after %s%s",
                      all == NULL ? "" : "; ", wg_counted(early, "document").text,
                      wg_span(shortest_ns).text, at_worst(part));
    }
    return text;
}

void wg_add_removals(struct wg_overview *overview, const struct wg_report *part) {
    if (wg_scenarios_vary(part)) {
        return;
    }
    add_discards(overview, part);
    const struct wg_growth *sink;
    for (uint32_t e = 0; (sink = wg_worst_expiry(part, e)) != NULL; e++) {
        add_expiry(overview, part, sink);
    }
}
