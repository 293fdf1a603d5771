/* Decides the verdict of a test case. A case passes only if its claim was checked. */
#include "sim/kit/marks.h"

#include "reports/figures.h"
#include "sim/kit/advice.h"
#include "sim/kit/text_stream.h"
#include "sim/os/files.h"
#include "sim/world/spec/storage.h"

#include <inttypes.h>

#define LISTS_RECORDS "--contents COMMAND"
#define SHOWS_SINK "--contents COMMAND or --state COMMAND"
#define BREAKS_SINK "--proxy HOST:PORT, or files in ${run.folder}"
#define CANNOT_BREAK "Waggle cannot make this sink fail"
#define NO_TRACING SIM_FILES_NOT_TESTED "ptrace was not permitted"

const struct wg_result_violation *kit_mark_violation(const struct kit_mark *mark) {
    return mark->verdict == WG_FAILED ? kit_main_violation(&mark->job.result) : NULL;
}

bool kit_mark_fails_as_steady(const struct kit_mark *mark, const struct kit_mark *first) {
    const struct wg_result_violation *own = kit_mark_violation(mark);
    const struct wg_result_violation *steady = kit_mark_violation(first);
    return mark != first && first->name == kit_case_at(0)->name && own != NULL && steady != NULL &&
           strcmp(own->invariant, steady->invariant) == 0;
}

static void set_verdict(struct kit_mark *mark, enum wg_verdict verdict, char *happened) {
    free(mark->happened);
    mark->verdict = verdict;
    mark->happened = happened;
    mark->option = NULL;
}

void kit_mark_not_tested(struct kit_mark *mark, const char *reason, const char *option) {
    set_verdict(mark, WG_SKIPPED, sim_must_copy(reason));
    mark->option = option;
}

void kit_mark_passed(struct kit_mark *mark, char *happened) {
    set_verdict(mark, WG_PASSED, happened);
}

void kit_mark_not_applicable(struct kit_mark *mark, const char *reason) {
    kit_mark_not_tested(mark, reason, NULL);
    mark->does_not_apply = true;
}

bool kit_mark_failure(struct kit_mark *mark) {
    const struct wg_run_result *run = &mark->job.result;
    const struct wg_result_violation *violation = kit_main_violation(run);
    if (violation != NULL) {
        char place[32] = "";
        if (violation->partition != 0 && run->export_count > 1 &&
            strstr(violation->message, "partition") == NULL) {
            snprintf(place, sizeof place, ", in partition %u", violation->partition);
        }
        set_verdict(mark, WG_FAILED,
                    cli_text("%s (blame: %s): %s%s", violation->invariant, violation->blame,
                             violation->message, place));
    } else if (run->verdict == WG_ERROR) {
        set_verdict(mark, WG_ERROR, sim_must_copy(run->error == NULL ? "error" : run->error));
    }
    return violation != NULL || run->verdict == WG_ERROR;
}

/* Of the exporter under test, over all partitions. */
struct totals {
    uint64_t delivered, duplicates, stored_twice;
    uint64_t listed; /* by `contents`, at the end */
    bool is_external; /* its storage */
    bool is_listed;   /* `contents` has told what it holds */
};

static struct totals totals_of(const struct wg_run_result *run, const struct kit_target *target) {
    struct totals totals = {.is_external = target->exporter->url != NULL};
    for (uint32_t i = 0; i < run->export_count; i++) {
        const struct wg_result_export *row = &run->exports[i];
        if (strcmp(row->exporter, target->exporter->id) == 0) {
            totals.delivered += row->delivered;
            totals.duplicates += row->duplicates;
            totals.listed += row->stored;
            totals.is_external = totals.is_external || row->sink != WG_SINK_SIMULATED;
            totals.is_listed = totals.is_listed || row->sink == WG_SINK_TOLD;
        }
    }
    totals.stored_twice =
        wg_run_figures(run, target->exporter->id).of[WG_FIGURE_STORED_TWICE].value;
    return totals;
}

static const char *file_excuse(const struct wg_run_result *run) {
    return kit_excuse(run, SIM_UNCHECKED_FILE_FAULTS);
}

static bool is_untraced(const struct wg_run_result *run) {
    return kit_counter(run, "file.tracingRefused") > 0;
}

static bool reject(struct kit_mark *mark, const char *reason, const char *option) {
    kit_mark_not_tested(mark, reason, option);
    return false;
}

static bool can_check_state(struct kit_mark *mark, const struct kit_target *target,
                            const struct wg_run_result *run, const char *option) {
    const char *excuse = kit_excuse_like(run, SIM_UNCHECKED_STATE_NOT_COMPARED);
    if (target->exporter->state == NULL) {
        return reject(mark,
                      target->exporter->contents == NULL
                          ? "the sink is not visible"
                          : "only stored positions are visible, not counters or other state",
                      option);
    }
    if (excuse != NULL || kit_counter(run, "sink.statesCompared") == 0) {
        bool is_shared = sim_exporter_storage(target->exporter) == SIM_STORAGE_SHARED;
        bool varies = kit_excuse(run, SIM_UNCHECKED_STATE_VARIES) != NULL;
        return reject(mark, excuse != NULL ? excuse : "there was no fault-free run to compare with",
                      is_shared ? "--clear COMMAND" : varies ? "--state-ignore REGEX" : NULL);
    }
    return true;
}

/* Whether `contents` lists documents that could all be compared with their records. */
static bool lists_documents(const struct kit_target *target, const struct wg_run_result *run) {
    uint64_t compared = kit_counter(run, "sink.documentsCompared");
    return target->exporter->contents != NULL && compared > 0 &&
           compared >= totals_of(run, target).listed;
}

/* Whether the sink is known to hold the same as after a single delivery. `state` may hide
 * duplicates that `contents` shows. */
static bool can_check_sameness(struct kit_mark *mark, const struct kit_target *target,
                               const struct wg_run_result *run) {
    const struct sim_exporter_options *exporter = target->exporter;
    uint64_t twice = totals_of(run, target).stored_twice;
    const char *excuse = kit_excuse_like(run, SIM_UNCHECKED_STATE_NOT_COMPARED);
    if (exporter->state == NULL && excuse != NULL) { /* listings were to be compared */
        bool varies = kit_excuse(run, SIM_UNCHECKED_STATE_VARIES) != NULL;
        return reject(mark, excuse, varies ? "--state COMMAND and --state-ignore REGEX" : NULL);
    }
    mark->saw_only_documents = exporter->state == NULL && lists_documents(target, run);
    bool is_visible =
        mark->saw_only_documents || can_check_state(mark, target, run, "--state COMMAND");
    if (twice == 0 || (is_visible && exporter->state_match == SIM_STATE_AT_LEAST)) {
        return is_visible;
    }
    char *reason = is_visible ? cli_text("%" PRIu64 " records were stored twice, which is a bug "
                                         "unless the sink is a queue or a log",
                                         twice)
                              : cli_text("%s; %" PRIu64 " records were stored twice",
                                         mark->happened, twice);
    reject(mark, reason,
           !is_visible               ? mark->option
           : exporter->state != NULL ? "--state-match at-least for a queue or a log"
                                     : "--state COMMAND and --state-match at-least for a queue or "
                                       "a log");
    free(reason);
    return false;
}

/* A server keeps its data when the broker loses power, so there the kill is the whole test. */
static bool can_check_power_loss(struct kit_mark *mark, const struct kit_target *target,
                                 const struct wg_run_result *run) {
    const char *excuse = target->exporter->proxy != NULL
                             ? kit_excuse(run, SIM_UNCHECKED_PROXY_BYPASSED)
                             : file_excuse(run);
    if (kit_counter(run, "file.powerLosses") > 0 ||
        (target->exporter->proxy != NULL && kit_counter(run, "reached.tcp.connect") > 0)) {
        return true;
    }
    if (target->exporter->power_loss == SIM_POWER_LOSS_KEEP) {
        return reject(mark, "sink.powerLoss is keep", NULL);
    }
    bool has_no_option = is_untraced(run) || target->exporter->proxy != NULL ||
                         target->exporter->untraced != 0;
    return reject(mark,
                  excuse != NULL ? excuse : "the exporter wrote no file that Waggle can roll back",
                  has_no_option ? NULL : BREAKS_SINK);
}

static bool can_check_acknowledgements(struct kit_mark *mark, const struct kit_target *target,
                                       const struct wg_run_result *run) {
    const char *excuse = kit_excuse(run, SIM_UNCHECKED_CRASH_NOT_READ);
    if (!totals_of(run, target).is_listed) {
        return reject(mark, "the stored records are not visible", LISTS_RECORDS);
    }
    if (excuse != NULL) {
        return reject(mark, excuse, NULL);
    }
    /* A power loss before the first write has nothing to roll back, and that is no excuse. */
    bool is_doubtful =
        kit_counter(run, "fault.fired.broker.powerLoss") > 0 &&
        (file_excuse(run) != NULL || target->exporter->power_loss == SIM_POWER_LOSS_KEEP);
    return !is_doubtful || can_check_power_loss(mark, target, run);
}

bool kit_mark_can_check(struct kit_mark *mark, enum kit_claim claim,
                        const struct kit_target *target, const struct wg_run_result *run) {
    bool lists_records = totals_of(run, target).is_listed;
    if (claim == KIT_CLAIM_CONTENT && kit_counter(run, "sink.documentsCompared") == 0) {
        return reject(mark, "no stored document is visible",
                      "--contents COMMAND that prints the stored JSON documents");
    }
    if (claim == KIT_CLAIM_CONTENT && kit_counter(run, "sink.largeKeysCompared") == 0) {
        return reject(mark, "the exporter stored none of the generated records", NULL);
    }
    const char *variation = kit_excuse(run, SIM_UNCHECKED_DOCUMENTS_VARY);
    if (variation == NULL) {
        variation = kit_excuse(run, SIM_UNCHECKED_TIMESTAMP_ORDER);
    }
    if (variation != NULL) {
        return reject(mark, variation, NULL);
    }
    /* With a gap that it need not repair, the exporter only has to continue. */
    if (!totals_of(run, target).is_external || kit_excuse(run, SIM_UNCHECKED_REWOUND) != NULL) {
        return true;
    }
    const char *no_reference = kit_excuse(run, SIM_UNCHECKED_LOSS_WITHOUT_REFERENCE);
    if (no_reference != NULL && claim != KIT_CLAIM_CALLS && claim != KIT_CLAIM_RESOURCES) {
        return reject(mark, no_reference, NULL);
    }
    switch (claim) {
    case KIT_CLAIM_ACKNOWLEDGED:
        return can_check_acknowledgements(mark, target, run);
    case KIT_CLAIM_STATE:
        return can_check_sameness(mark, target, run);
    case KIT_CLAIM_STORED:
        return lists_records || can_check_state(mark, target, run, SHOWS_SINK);
    case KIT_CLAIM_SYNCED:
        return (lists_records || can_check_state(mark, target, run, SHOWS_SINK)) &&
               can_check_power_loss(mark, target, run);
    default:
        return true;
    }
}

static void mark_unmet(struct kit_mark *mark, const struct kit_condition *condition,
                       const struct kit_target *target, bool is_external) {
    const struct wg_run_result *run = &mark->job.result;
    const char *bypass = kit_excuse(run, SIM_UNCHECKED_PROXY_BYPASSED);
    const char *not_purged = kit_excuse_like(run, SIM_UNCHECKED_NOT_PURGED);
    if (not_purged != NULL) {
        bool is_unseen = is_external && !totals_of(run, target).is_listed &&
                         kit_excuse(run, SIM_UNCHECKED_PURGE_UNSEEN) != NULL;
        kit_mark_not_tested(mark, not_purged, is_unseen ? LISTS_RECORDS : NULL);
    } else if (condition->is_optional) {
        kit_mark_not_applicable(mark, condition->otherwise);
    } else if (condition->otherwise != NULL) {
        kit_mark_not_tested(mark, condition->otherwise, NULL);
    } else if (!is_external || target->exporter->proxy != NULL || target->exporter->url != NULL) {
        kit_mark_not_tested(
            mark, bypass != NULL ? bypass : "the fault hit no operation of the exporter", NULL);
    } else if (is_untraced(run)) {
        kit_mark_not_tested(mark, NO_TRACING, NULL);
    } else if (file_excuse(run) != NULL && kit_target_has_files(target)) {
        kit_mark_not_tested(mark, file_excuse(run), NULL);
    } else {
        kit_mark_not_tested(mark, CANNOT_BREAK, BREAKS_SINK);
    }
}

void kit_mark_no_points(struct kit_mark *mark, const struct kit_target *target,
                        const struct wg_run_result *run) {
    const char *bypass = kit_excuse(run, SIM_UNCHECKED_PROXY_BYPASSED);
    bool is_reached = target->writes_files || target->exporter->proxy != NULL ||
                      target->exporter->url != NULL;
    if (bypass != NULL) {
        kit_mark_not_tested(mark, bypass, NULL);
    } else if (!target->has_external_storage || is_reached) {
        kit_mark_not_applicable(mark, "Waggle saw no such operation of the exporter");
    } else if (is_untraced(run)) {
        kit_mark_not_tested(mark, NO_TRACING, NULL);
    } else {
        kit_mark_not_tested(mark, CANNOT_BREAK, BREAKS_SINK);
    }
}

static const char *measured_memory(const struct wg_run_result *run) {
    return kit_counter(run, KIT_LIVE_HEAP) > 0 ? "live heap" : "resident memory";
}

static void mark_growing(struct kit_mark *mark, struct totals totals) {
    const struct wg_run_result *run = &mark->job.result;
    bool is_heap = kit_counter(run, KIT_LIVE_HEAP) > 0;
    char *reason = cli_text(
        "its %s still grew by %" PRIu64 " bytes per record after %" PRIu64 " records, %s",
        measured_memory(run), kit_counter(run, KIT_GROWTH), totals.delivered,
        is_heap ? "but not steadily or long enough to prove a leak"
                : "which may be a leak or garbage; the feature `heap` tells them apart");
    kit_mark_not_tested(mark, reason, NULL);
    free(reason);
}

static char *describe_pass(const struct kit_mark *mark, const struct kit_case *test,
                           const struct kit_target *target, struct totals totals) {
    struct kit_text text;
    FILE *out = kit_text_open(&text);
    if (test->records != NULL) {
        fprintf(out, "%" PRIu64 " generated records among %" PRIu64,
                kit_counter(&mark->job.result, KIT_GENERATED_RECORDS), totals.delivered);
    } else if (test->floods) {
        fprintf(out, "accepted %" PRIu64 " records", totals.delivered - totals.duplicates);
    } else {
        fprintf(out, "%" PRIu64 " records, %" PRIu64 " delivered again",
                totals.delivered - totals.duplicates, totals.duplicates);
    }
    if (totals.stored_twice > 0) {
        fprintf(out, ", %" PRIu64 " stored twice", totals.stored_twice);
    }
    uint64_t overlapping = kit_counter(&mark->job.result, "exporter.overlappingExports");
    if (overlapping > 0) {
        fprintf(out, ", %" PRIu64 " exported in parallel", overlapping);
    }
    if (test->growth_records > 0) {
        fprintf(out, "; its %s grows by less than %" PRIu64 " bytes per record",
                measured_memory(&mark->job.result),
                kit_counter(&mark->job.result, "exporter.memoryGrowthBelow"));
    } else if (test->claim == KIT_CLAIM_RESOURCES) {
        fputs(target->checks_leaks ? "; checked memory, threads and open files"
                                   : "; checked threads and open files, but not memory",
              out);
    }
    return kit_text_close(&text);
}

static uint64_t service_figure(const struct wg_run_result *run, const struct kit_target *target,
                               const char *figure) {
    const char *service = target->source->services[target->exporter->service - 1].id;
    char *name = cli_text("service.%s.%s", service, figure);
    uint64_t value = kit_counter(run, name);
    free(name);
    return value;
}

/* Whether a simulated search engine holds anything else than one document for each record. */
static bool holds_entities(const struct wg_run_result *run, const struct kit_target *target) {
    uint64_t documents =
        target->exporter->service == 0 ? 0 : service_figure(run, target, "documents");
    return documents > 0 && documents != service_figure(run, target, "records");
}

/* An exporter that is stuck on a batch has accepted records that the service does not hold. */
static bool has_got_through(const struct wg_run_result *run, const struct kit_target *target,
                            struct totals totals) {
    uint64_t stored = service_figure(run, target, "records");
    uint64_t skipped = wg_run_figures(run, target->exporter->id).of[WG_FIGURE_SKIPPED].value;
    return stored + skipped >= totals.delivered - totals.duplicates;
}

void kit_mark_case(struct kit_mark *mark, const struct kit_case *test,
                   const struct kit_target *target) {
    const struct wg_run_result *run = &mark->job.result;
    struct totals totals = totals_of(run, target);
    const struct kit_condition *unmet = kit_first_unmet(test->conditions, target, run);
    mark->claims_no_storage = test->claim == KIT_CLAIM_CALLS || test->claim == KIT_CLAIM_RESOURCES;
    const char *unknown_sender = kit_excuse(run, SIM_UNCHECKED_SENDER_UNKNOWN);
    if (unknown_sender != NULL) { /* the service's own checks are then void too */
        kit_mark_not_tested(mark, unknown_sender, NULL);
        return;
    }
    if (kit_mark_failure(mark)) {
        return;
    }
    if (run->verdict == WG_SKIPPED) {
        kit_mark_not_tested(mark, "not run", NULL);
    } else if (totals.delivered == 0 && !test->floods) {
        kit_mark_not_tested(mark, KIT_NO_RECORDS, "a scenario as the target, and --workload own");
    } else if (kit_counter(run, KIT_GROWTH) > 0) {
        mark_growing(mark, totals);
    } else if (unmet != NULL) {
        mark_unmet(mark, unmet, target, totals.is_external);
    } else if (test->must_get_through && !has_got_through(run, target, totals)) {
        kit_mark_not_tested(mark,
                            "some records were not stored while the limit lasted, so it may stall "
                            "for ever if a batch exceeds the real server's limit",
                            "that limit as the service's maxRequestSize, and --skip this case");
    } else if (test->compares_entities && holds_entities(run, target)) {
        kit_mark_not_tested(mark,
                            "the simulated service holds documents that are not records, and "
                            "Waggle cannot compare these between runs",
                            "a real server as the sink, and --state COMMAND");
    } else if (test->floods && !kit_is_flood(target, kit_counter(run, KIT_INSTANCES))) {
        kit_mark_not_tested(mark, "the exporter stores too few of the load's records",
                            "a lower --max-backlog N");
    } else if (kit_mark_can_check(mark, test->claim, target, run)) {
        kit_mark_passed(mark, describe_pass(mark, test, target, totals));
    }
}
