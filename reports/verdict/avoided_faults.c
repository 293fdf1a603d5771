/* See avoided_faults.h. */
#include "reports/verdict/avoided_faults.h"

#include "reports/result_parts.h"
#include "reports/verdict/action_notices.h"
#include "reports/verdict/actions.h"
#include "reports/verdict/doubts.h"

#include <string.h>

#define SINK_FAULTS "sink."

static bool overlaps(const struct wg_action *a, const struct wg_action *b) {
    return a->at_ns <= b->at_ns + b->for_ns && b->at_ns <= a->at_ns + a->for_ns;
}

/* A fault that only missed the load was not avoided. Older results cannot show that. */
static bool had_load(const struct wg_report *part, const char *name) {
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        const struct wg_action *load = wg_action_find(run, WG_ACTION_WORKLOAD);
        for (uint32_t i = 0; i < run->action_count; i++) {
            const struct wg_action *own = &run->actions[i];
            if (own->kind == WG_ACTION_FAULT && !own->acted && strcmp(own->name, name) == 0 &&
                (load == NULL || (load->acted && overlaps(own, load)))) {
                return true;
            }
        }
    }
    return false;
}

/* The topic is the kind of the fault, and its place among those. */
static struct wg_phrase fault_of(const struct wg_notice *notice) {
    return wg_phrase("%.*s", (int)strcspn(notice->topic, " "), notice->topic);
}

static bool uses_simulated_sink(const struct wg_report *part) {
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        for (uint32_t i = 0; i < run->export_count; i++) {
            if (run->exports[i].sink == WG_SINK_SIMULATED && run->exports[i].delivered > 0) {
                return true;
            }
        }
    }
    return false;
}

/* An exporter that has moved to its own storage has not avoided an outage of the simulated sink.
 * Nothing has tested an outage of that storage. */
static bool lost_its_target(const char *fault, const struct wg_report *part,
                            const struct wg_report *others) {
    return strncmp(fault, SINK_FAULTS, strlen(SINK_FAULTS)) == 0 && !uses_simulated_sink(part) &&
           uses_simulated_sink(others);
}

static bool was_avoided(const struct wg_notice *notice, const struct wg_report *part) {
    struct wg_report others = {.runs = part->alternatives, .run_count = part->alternative_count};
    return wg_notice_is_gap(notice) && wg_fault_hit_elsewhere(notice, &others) &&
           had_load(part, fault_of(notice).text) &&
           !lost_its_target(fault_of(notice).text, part, &others);
}

void wg_notices_credit_avoided_faults(struct wg_notices *notices, const struct wg_report *part) {
    if (part->alternative_count == 0) {
        return;
    }
    struct wg_notices before = *notices;
    notices->all = NULL;
    notices->count = 0;
    for (uint32_t i = 0; i < before.count; i++) {
        const struct wg_notice *own = &before.all[i];
        if (!was_avoided(own, part)) {
            wg_notices_copy(notices, *own, NULL);
            continue;
        }
        struct wg_phrase brief = wg_phrase("%s was avoided", fault_of(own).text);
        struct wg_phrase text =
            wg_phrase("%s had no effect, although it hit with other settings", fault_of(own).text);
        wg_notices_add(notices, (struct wg_notice){.doubt = DOUBT_AVOIDED_FAULT,
                                                   .topic = own->topic,
                                                   .text = text.text,
                                                   .brief = brief.text,
                                                   .runs = own->runs});
    }
    wg_notices_done(&before);
}

bool wg_notice_is_avoided_fault(const struct wg_notice *notice) {
    return notice->doubt == DOUBT_AVOIDED_FAULT;
}
