/* Turns missing evidence about faults, steps, backups and load into notices (action_notices.h). */
#include "reports/verdict/action_notices.h"

#include "reports/result_parts.h"
#include "reports/verdict/actions.h"
#include "reports/verdict/doubts.h"
#include "reports/verdict/limits.h"

#include <string.h>

#define MISSING_LOADS_NAMED 3u

/* One action in all runs that have it. */
struct tally {
    const struct wg_run_result *run; /* the first in which it acted, or else the first */
    const struct wg_action *action;  /* of that run */
    uint32_t runs, acted, skipped;
    uint32_t loaded;       /* acted, and had the load that was asked for */
    uint32_t missed_bursts;
    bool had_some_load;
};

static const struct wg_run_result *first_with_actions(const struct wg_report *part) {
    for (uint32_t i = 0; i < part->run_count; i++) {
        if (part->runs[i].action_count > 0) {
            return &part->runs[i];
        }
    }
    return NULL;
}

/* It has the same index in every run, unless a step has failed. */
static const struct wg_action *same_in(const struct wg_run_result *run,
                                       const struct wg_action *action, uint32_t index) {
    for (uint32_t i = 0; i < run->action_count; i++) {
        const struct wg_action *own = &run->actions[(index + i) % run->action_count];
        if (own->kind == action->kind && own->number == action->number &&
            strcmp(own->name, action->name) == 0) {
            return own;
        }
    }
    return NULL;
}

static struct tally tally_of(const struct wg_report *part, const struct wg_run_result *first,
                             uint32_t index, enum wg_load needed) {
    struct tally tally = {.action = &first->actions[index], .run = first};
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        const struct wg_action *own = same_in(run, tally.action, index);
        if (own != NULL) {
            if (own->acted && tally.acted == 0) {
                tally.action = own;
                tally.run = run;
            }
            tally.runs++;
            tally.acted += own->acted;
            tally.skipped += own->was_skipped;
            tally.loaded += own->acted && (own->load == WG_LOAD_NOT_NEEDED || own->load >= needed);
            tally.missed_bursts += own->missed_bursts;
            tally.had_some_load = tally.had_some_load || own->load >= WG_LOAD_PARTIAL;
        }
    }
    return tally;
}

/* --- names ------------------------------------------------------------------------------------ */

/* Of the faults of its kind, how many have a number up to `last`. */
static uint32_t faults_like(const struct wg_run_result *run, const struct wg_action *fault,
                            uint32_t last) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < run->action_count; i++) {
        const struct wg_action *own = &run->actions[i];
        count += own->kind == WG_ACTION_FAULT && own->number <= last &&
                 strcmp(own->name, fault->name) == 0;
    }
    return count;
}

/* The same in another sweep, even if faults of other kinds were added. */
static struct wg_phrase topic_of_fault(const struct wg_run_result *run,
                                       const struct wg_action *fault) {
    return wg_phrase("%s %u", fault->name, faults_like(run, fault, fault->number));
}

static struct wg_phrase name_of(const struct wg_run_result *run, const struct wg_action *action) {
    if (action->kind == WG_ACTION_STEP) {
        return wg_phrase("step %u (%.60s)", action->number, action->name);
    }
    if (action->kind == WG_ACTION_NEMESIS) {
        return wg_phrase("the nemesis");
    }
    return faults_like(run, action, UINT32_MAX) > 1
               ? wg_phrase("fault %u (%s)", action->number, action->name)
               : wg_phrase("%s", action->name);
}

static struct wg_phrase share_of(uint32_t some, uint32_t runs) {
    return wg_phrase("in %s of %s", wg_count(some).text, wg_counted(runs, "run").text);
}

/* --- actions that did nothing ----------------------------------------------------------------- */

/* The row says what is missing, and ends with the remedy. Without `detail`, it has the brief. */
static void add_gap(struct wg_notices *notices, struct wg_notice notice, const char *detail) {
    notice = wg_notice_with_row(notice);
    struct wg_phrase text =
        wg_phrase("%s; %s", detail != NULL ? detail : notice.brief, notice.remedy);
    notice.text = text.text;
    wg_notices_add(notices, notice);
}

static struct wg_gap_scope scope_of(const struct wg_action *action) {
    return (struct wg_gap_scope){.step = action->kind == WG_ACTION_STEP ? action->number : 0,
                                 .fault = action->kind == WG_ACTION_FAULT ? action->number : 0};
}

static const char *idle_fault_remedy(const char *fault) {
    static const char *const remedies[][2] = {
        {"sink.down", "check its time and target, and use file.error for local files"},
        {"disk.tornWrites", "add a power loss during it, and disk.slow to keep writes unsynced"},
        {"disk.readError", "restart the broker during it, so that it reads its files"},
        {"cluster.rebalance", "let an earlier fault move a leader"}};
    for (size_t i = 0; i < sizeof remedies / sizeof *remedies; i++) {
        if (strcmp(fault, remedies[i][0]) == 0) {
            return remedies[i][1];
        }
    }
    return wg_doubt_row(DOUBT_IDLE_FAULT)->remedy;
}

static void add_idle_fault(struct wg_notices *notices, const struct wg_run_result *run,
                           struct tally tally) {
    bool is_skipped = tally.skipped == tally.runs;
    struct wg_phrase name = name_of(run, tally.action);
    struct wg_phrase topic = topic_of_fault(run, tally.action);
    struct wg_phrase brief =
        tally.acted > 0 ? wg_phrase("%s hit %s", name.text, share_of(tally.acted, tally.runs).text)
                        : wg_phrase("%s %s", name.text,
                                    is_skipped ? "was never injected" : "had no effect");
    struct wg_notice notice = {.doubt = is_skipped ? DOUBT_SKIPPED_FAULT : DOUBT_IDLE_FAULT,
                               .topic = topic.text,
                               .brief = brief.text,
                               .gap = scope_of(tally.action),
                               .runs = tally.runs - tally.acted};
    if (tally.acted > 0) {
        struct wg_phrase text = wg_phrase("%s, and had no effect in the others", brief.text);
        notice.doubt = DOUBT_OCCASIONAL_FAULT;
        notice.text = text.text;
        wg_notices_add(notices, notice);
    } else if (is_skipped) {
        add_gap(notices, notice, NULL);
    } else {
        notice.remedy = idle_fault_remedy(tally.action->name);
        struct wg_phrase detail = wg_idle_fault_detail(tally.action);
        add_gap(notices, notice, wg_phrase("%s hit nothing%s", name.text, detail.text).text);
    }
}

/* Runs in which it injected nothing already have a notice, with the reason. */
static void add_idle_nemesis(struct wg_notices *notices, struct tally tally) {
    if (tally.acted == 0 && tally.skipped < tally.runs) {
        add_gap(notices,
                (struct wg_notice){.doubt = DOUBT_FUTILE_NEMESIS,
                                   .topic = WG_NEMESIS_TOPIC,
                                   .runs = tally.runs - tally.skipped},
                NULL);
    }
}

static void add_barred_fault(struct wg_notices *notices, struct tally tally) {
    const struct wg_notice *whole =
        wg_notices_find(notices, WG_NOTICE_IDLE_FAULT, WG_NEMESIS_TOPIC);
    if (whole != NULL && whole->runs >= tally.runs) {
        return;
    }
    const char *name = tally.action->name;
    struct wg_phrase topic = wg_phrase(WG_NEMESIS_TOPIC " %s", name);
    struct wg_phrase brief = wg_phrase("the nemesis never injected %s", name);
    add_gap(notices,
            (struct wg_notice){.doubt = DOUBT_BARRED_FAULT,
                               .topic = topic.text,
                               .brief = brief.text,
                               .runs = tally.runs},
            wg_phrase("%s: no partition can spare a replica for it", name).text);
}

static void add_idle_backups(struct wg_notices *notices, struct tally tally) {
    enum wg_doubt doubt = tally.skipped == tally.runs ? DOUBT_NO_BACKUP_DUE : DOUBT_IDLE_BACKUPS;
    add_gap(notices,
            (struct wg_notice){.doubt = doubt, .topic = "scheduled backups", .runs = tally.runs},
            NULL);
}

static void add_idle_workload(struct wg_notices *notices, struct tally tally) {
    enum wg_doubt doubt = tally.action->was_skipped ? DOUBT_NO_WORKLOAD : DOUBT_IDLE_WORKLOAD;
    add_gap(notices, (struct wg_notice){.doubt = doubt, .topic = "workload", .runs = tally.runs},
            NULL);
}

static void add_idle_bursts(struct wg_notices *notices, struct tally tally) {
    struct wg_phrase brief =
        wg_phrase("workload %u ended before its first burst", tally.action->number);
    add_gap(notices,
            (struct wg_notice){.doubt = DOUBT_IDLE_BURSTS,
                               .topic = brief.text,
                               .brief = brief.text,
                               .runs = tally.runs},
            NULL);
}

void wg_notices_add_idle_actions(struct wg_notices *notices, const struct wg_report *part) {
    const struct wg_run_result *run = first_with_actions(part);
    for (uint32_t i = 0; run != NULL && i < run->action_count; i++) {
        struct tally tally = tally_of(part, run, i, WG_LOAD_NONE);
        enum wg_action_kind kind = tally.action->kind;
        if (tally.action->is_optional || tally.acted == tally.runs) {
            continue;
        }
        if (kind == WG_ACTION_FAULT) {
            add_idle_fault(notices, run, tally);
        } else if (kind == WG_ACTION_NEMESIS) {
            add_idle_nemesis(notices, tally);
        } else if (tally.acted == 0 && kind == WG_ACTION_DRAWN_FAULT) {
            add_barred_fault(notices, tally);
        } else if (tally.acted == 0 && kind == WG_ACTION_BACKUPS) {
            add_idle_backups(notices, tally);
        } else if (tally.acted == 0 && kind == WG_ACTION_WORKLOAD) {
            add_idle_workload(notices, tally);
        } else if (tally.acted == 0 && kind == WG_ACTION_BURSTS) {
            add_idle_bursts(notices, tally);
        }
    }
}

static bool has_hit(const struct wg_run_result *run, const char *topic) {
    for (uint32_t i = 0; i < run->action_count; i++) {
        const struct wg_action *own = &run->actions[i];
        if (own->kind == WG_ACTION_FAULT && own->acted &&
            strcmp(topic_of_fault(run, own).text, topic) == 0) {
            return true;
        }
    }
    return false;
}

bool wg_fault_hit_elsewhere(const struct wg_notice *notice, const struct wg_report *other) {
    for (uint32_t i = 0; notice->doubt == DOUBT_IDLE_FAULT && i < other->run_count; i++) {
        if (has_hit(wg_run_read(&other->runs[i]), notice->topic)) {
            return true;
        }
    }
    return false;
}

/* --- limits without load ---------------------------------------------------------------------- */

static bool is_on_duplicates(const struct wg_limit *limit) {
    static const char *const names[] = {"delivered again", "stored twice", "duplicates per", NULL};
    return wg_limit_is_one_of(limit, names);
}

/* These figures are decided at the moment of a fault, or by the age of documents. All others can
 * grow while it lasts. */
static bool is_decided_at_once(const struct wg_limit *limit) {
    static const char *const names[] = {
        "lost",    "discarded",          "out of order", "split instances", "time without leader",
        "expired", "shortest retention", NULL};
    return is_on_duplicates(limit) || wg_limit_is_one_of(limit, names);
}

static const struct wg_limit *limit_on_duplicates(const struct wg_run_result *run) {
    for (uint32_t i = 0; i < run->limit_count; i++) {
        if (wg_limit_is_met_maximum(&run->limits[i]) && is_on_duplicates(&run->limits[i])) {
            return &run->limits[i];
        }
    }
    return NULL;
}

/* The limit that needs the most load, or NULL. */
static const struct wg_limit *neediest_limit(const struct wg_run_result *run) {
    const struct wg_limit *found = NULL;
    for (uint32_t i = 0; i < run->limit_count; i++) {
        const struct wg_limit *own = &run->limits[i];
        if (wg_limit_is_met_maximum(own) &&
            (found == NULL || (is_decided_at_once(found) && !is_decided_at_once(own)))) {
            found = own;
        }
    }
    return found;
}

static bool needs_load(const struct wg_action *action) {
    return !action->is_optional && action->load != WG_LOAD_NOT_NEEDED;
}

static bool has_missed_all_bursts(const struct wg_report *part, bool only_starts_count) {
    bool has_missed = false;
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        for (uint32_t i = 0; i < run->action_count; i++) {
            const struct wg_action *own = &run->actions[i];
            bool missed = own->missed_bursts || (only_starts_count && own->began_between_bursts);
            if (needs_load(own) && !missed && own->load != WG_LOAD_NONE) {
                return false;
            }
            has_missed = has_missed || (needs_load(own) && missed);
        }
    }
    return has_missed;
}

static bool outlasts(const struct wg_action *action, const struct wg_action *load) {
    return action->at_ns + action->for_ns > load->at_ns + load->for_ns;
}

static struct wg_phrase describe_times(const struct wg_run_result *run,
                                       const struct wg_action *action) {
    const struct wg_action *load = wg_action_find(run, WG_ACTION_WORKLOAD);
    struct wg_phrase text =
        action->for_ns < INT64_C(1000000000)
            ? wg_phrase("%s acted at %s", name_of(run, action).text, wg_span(action->at_ns).text)
            : wg_phrase("%s lasted from %s to %s", name_of(run, action).text,
                        wg_span(action->at_ns).text, wg_span(action->at_ns + action->for_ns).text);
    if (load == NULL) {
        wg_phrase_add(&text, ", and there is no workload");
    } else if (action->missed_bursts) {
        wg_phrase_add(&text, ", between two bursts");
    } else if (outlasts(action, load)) {
        wg_phrase_add(&text, ", but the load ended at %s",
                      wg_span(load->at_ns + load->for_ns).text);
    } else {
        wg_phrase_add(&text, ", %swithout load", action->load == WG_LOAD_NONE ? "" : "partly ");
    }
    return text;
}

static void add_unloaded(struct wg_notices *notices, const struct wg_run_result *run,
                         struct tally tally, const struct wg_limit *limit) {
    const struct wg_action *action = tally.action, *load = wg_action_find(run, WG_ACTION_WORKLOAD);
    struct wg_phrase name = name_of(run, action);
    struct wg_phrase brief = wg_phrase("%s %s", name.text,
                                       tally.missed_bursts > 0 ? "met no burst"
                                       : tally.had_some_load   ? "was partly without load"
                                                               : "acted without load");
    struct wg_phrase remedy = wg_phrase("%s", load == NULL             ? "add a workload"
                                              : outlasts(action, load) ? "remove `workload.until`"
                                                                       : "add load for that time");
    if (action->kind != WG_ACTION_NEMESIS) {
        wg_phrase_add(&remedy, ", or set `idleCluster: true` on the %s",
                      action->kind == WG_ACTION_STEP ? "step" : "fault");
    }
    bool is_between = tally.missed_bursts > 0;
    struct wg_notice notice = {.doubt = is_between ? DOUBT_MISSED_BURSTS : DOUBT_UNLOADED_ACTION,
                               .topic = name.text,
                               .brief = brief.text,
                               .remedy = is_between ? NULL : remedy.text,
                               .gap = scope_of(action),
                               .runs = tally.runs};
    add_gap(notices, notice,
            wg_phrase("%s, so the limit on \"%s\" proves little", describe_times(run, action).text,
                      limit->name)
                .text);
}

static void add_partly_loaded(struct wg_notices *notices, const struct wg_run_result *run,
                              struct tally tally) {
    struct wg_phrase name = name_of(run, tally.action);
    struct wg_phrase topic = wg_phrase("load during %s", name.text);
    struct wg_phrase brief =
        wg_phrase("%s acted under load %s", name.text, share_of(tally.loaded, tally.runs).text);
    wg_notices_add(notices, (struct wg_notice){.doubt = DOUBT_OCCASIONAL_LOAD,
                                               .topic = topic.text,
                                               .text = brief.text,
                                               .brief = brief.text});
}

/* `duplicates` may be NULL. */
static void add_missing_load(struct wg_notices *notices, const struct wg_report *part,
                             const struct wg_limit *limit, const struct wg_limit *duplicates) {
    const struct wg_run_result *run = first_with_actions(part);
    if (has_missed_all_bursts(part, duplicates != NULL)) {
        struct wg_phrase text =
            wg_phrase("no fault began during a burst, so the limit on \"%s\" proves little",
                      (duplicates != NULL ? duplicates : limit)->name);
        add_gap(notices, (struct wg_notice){.doubt = DOUBT_MISSED_BURSTS, .topic = "bursts"},
                text.text);
        return;
    }
    enum wg_load needed = is_decided_at_once(limit) ? WG_LOAD_PARTIAL : WG_LOAD_FULL;
    uint32_t gaps = 0, notes = 0;
    for (uint32_t i = 0; i < run->action_count; i++) {
        struct tally tally = tally_of(part, run, i, needed);
        if (tally.action->is_optional || tally.loaded == tally.acted) {
            continue;
        }
        if (tally.loaded == 0 && gaps++ < MISSING_LOADS_NAMED) {
            add_unloaded(notices, tally.run, tally, limit);
        } else if (tally.loaded > 0 && notes++ < MISSING_LOADS_NAMED) {
            add_partly_loaded(notices, run, tally);
        }
    }
}

void wg_notices_add_missing_load(struct wg_notices *notices, const struct wg_report *part) {
    const struct wg_run_result *run = first_with_actions(part);
    const struct wg_limit *limit = run != NULL ? neediest_limit(run) : NULL;
    if (limit != NULL) {
        add_missing_load(notices, part, limit, limit_on_duplicates(run));
    }
}

struct wg_phrase wg_load_missing_for(const struct wg_report *part, const char *figure) {
    struct wg_phrase name = wg_limit_name(figure), found = {""};
    struct wg_limit limit = {.name = name.text};
    struct wg_notices notices = {0};
    if (first_with_actions(part) != NULL) {
        add_missing_load(&notices, part, &limit, is_on_duplicates(&limit) ? &limit : NULL);
    }
    for (uint32_t i = 0; i < notices.count && found.text[0] == '\0'; i++) {
        if (notices.all[i].kind == WG_NOTICE_MISSING_LOAD) {
            found = wg_phrase("%s", notices.all[i].brief);
        }
    }
    wg_notices_done(&notices);
    return found;
}
