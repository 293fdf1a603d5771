/* See failback.h. A failover is a forced removal of half of the brokers from a cluster in which
 * two exporters of one type write to two services. Steps count from 1 here; 0 = none. */
#include "sim/run/operator/failback.h"

#include "sim/judges/gauges.h"
#include "sim/run/faults/active.h"
#include "sim/sinks/services/services.h"

#include <string.h>

/* A shorter outage of a sink after the failover is not taken for the loss of its region. */
#define LONG_OUTAGE (10 * WG_SECOND)

struct action {
    uint32_t step;
    wg_time at;
};

/* What was done for one exporter since it was last disabled. */
struct sink {
    int32_t twin; /* the other region's exporter; -1 = none */
    bool is_disabled, was_paused, has_source;
    struct action copy, enabling, early_resume;
    uint64_t delivered, twin_delivered; /* when it was enabled */
    wg_time blocked;  /* since the failover, it was enabled and its sink unreachable for so long */
    uint64_t backlog, twin_backlog; /* by then */
};

struct lost_broker {
    uint64_t incarnation; /* its last process that had the topology from before the failover */
    uint32_t replicas;    /* at the failover */
    uint64_t bytes;       /* same */
};

struct sim_failback {
    struct action failover, readded;
    uint64_t failover_id;
    uint64_t lost_brokers;
    uint64_t old_volumes; /* those that have returned with their replicas */
    struct lost_broker brokers[WG_CHANGE_MAX_BROKERS];
    struct sink sinks[SIM_EXPORTERS_MAX];
    struct sink
        earlier[SIM_EXPORTERS_MAX]; /* a failback with a mistake, before the last disabling */
};

struct sim_failback *sim_failback_new(void) { return sim_must_zeros(sizeof(struct sim_failback)); }

/* NULL before a failover. */
static struct sim_failback *failback_of(const struct sim_cluster *c) {
    const struct sim_scaling *scaling = c->operator->scaling;
    return scaling != NULL && scaling->failback->failover.step != 0 ? scaling->failback : NULL;
}

static struct action action_of(const struct sim_cluster *c, uint32_t index) {
    return (struct action){index == SIM_NO_STEP ? 0 : index + 1, c->now};
}

static int32_t twin_of(const struct sim_cluster *c, uint32_t exporter) {
    const struct sim_scenario *s = c->scenario;
    uint32_t own = s->exporters[exporter].service;
    for (uint32_t e = 0; e < s->exporter_count && own != 0; e++) {
        uint32_t other = s->exporters[e].service;
        if (other != 0 && other != own &&
            s->services[other - 1].kind == s->services[own - 1].kind &&
            strcmp(c->exporters[e].type, c->exporters[exporter].type) == 0) {
            return (int32_t)e;
        }
    }
    return -1;
}

/* --- brokers ---------------------------------------------------------------------------------- */

static void note_failover(struct sim_cluster *c, uint32_t step,
                          const struct wg_cluster_state *start) {
    struct sim_failback *f = c->operator->scaling->failback;
    f->lost_brokers = (f->lost_brokers | start->brokers) & ~start->goal.brokers;
    for (uint64_t left = start->brokers & f->lost_brokers; left != 0; left &= left - 1) {
        const struct sim_broker *broker = c->brokers[wg_lowest_broker(left)];
        struct lost_broker *lost = &f->brokers[broker->id];
        *lost = (struct lost_broker){.incarnation = broker->incarnation,
                                     .bytes = sim_disk_counters(broker->disk).used_bytes};
        for (uint32_t i = 0; i < start->partition_count; i++) {
            lost->replicas += wg_brokers_have(wg_brokers_of(&start->partitions[i]), broker->id);
        }
    }
    if (wg_brokers_count(f->lost_brokers) != wg_brokers_count(start->goal.brokers)) {
        return;
    }
    f->failover_id = start->goal.id;
    f->readded.step = f->old_volumes == 0 ? 0 : f->readded.step;
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        f->sinks[e].twin = twin_of(c, e);
        if (f->sinks[e].twin >= 0) {
            f->failover = action_of(c, step);
        }
    }
}

void sim_failback_cluster_changes(struct sim_cluster *c, uint32_t step,
                                  const struct wg_cluster_state *start) {
    struct sim_failback *f = c->operator->scaling->failback;
    if (start->goal.force) {
        note_failover(c, step, start);
    } else if ((start->goal.brokers & ~start->brokers & f->lost_brokers) != 0) {
        f->readded = action_of(c, step);
    }
}

void sim_failback_observe(struct sim_cluster *c, const struct sim_broker *broker,
                          const struct wg_cluster_state *state) {
    struct sim_failback *f = failback_of(c);
    if (f == NULL || !wg_brokers_have(f->lost_brokers, broker->id)) {
        return;
    }
    struct lost_broker *lost = &f->brokers[broker->id];
    if (broker->rejoining) {
        lost->incarnation = 0;
        f->old_volumes &= f->readded.step == 0 ? ~wg_broker_bit(broker->id) : UINT64_MAX;
    } else if (state->version < f->failover_id) {
        lost->incarnation = broker->incarnation;
    } else if (broker->incarnation == lost->incarnation) {
        f->old_volumes |= wg_broker_bit(broker->id);
    }
}

/* --- exporters -------------------------------------------------------------------------------- */

static uint64_t delivered_to(const struct sim_cluster *c, uint32_t exporter) {
    uint64_t count = 0;
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        count += sim_gauge_counts(c->judges, p, exporter)->delivered;
    }
    return count;
}

static bool has_mistake(const struct sink *sink) {
    return sink->enabling.step != 0 &&
           (!sink->was_paused || sink->early_resume.step != 0 || !sink->has_source);
}

void sim_failback_exporter_changes(struct sim_cluster *c, uint32_t step, uint32_t kind,
                                   uint32_t exporter, int32_t source) {
    if (c->operator->scaling == NULL) {
        return;
    }
    struct sink *sink = &c->operator->scaling->failback->sinks[exporter];
    if (kind != WG_ADMIN_ENABLE_EXPORTER) {
        if (has_mistake(sink)) {
            c->operator->scaling->failback->earlier[exporter] = *sink;
        }
        *sink = (struct sink){.twin = sink->twin, .is_disabled = true};
        return;
    }
    sink->is_disabled = false;
    if (failback_of(c) != NULL && sink->twin >= 0) {
        sink->enabling = action_of(c, step);
        sink->has_source = source >= 0;
        if (source >= 0 && c->scenario->exporters[source].service != 0) {
            sink->twin = source;
        }
        sink->delivered = delivered_to(c, exporter);
        sink->twin_delivered = delivered_to(c, (uint32_t)sink->twin);
    } else if (c->operator->scaling->failback->lost_brokers != 0) {
        sim_judges_not_checked_because(
            c->judges, SIM_UNCHECKED_FAILBACK, (int32_t)exporter,
            "the order of a failback is checked only after a forced removal of "
            "half of the brokers, for two exporters of one type on two services",
            1);
    }
}

/* Only the hard pause keeps records from the sinks. */
static bool is_paused(const struct sim_cluster *c) {
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        const struct wg_partition_options *partition = &c->partitions[p - 1];
        for (uint32_t m = 0; m < partition->member_count; m++) {
            const struct wg_node *node = c->brokers[partition->members[m]]->node;
            struct wg_partition_status status;
            if (node != NULL && wg_node_partition_status(node, p, &status) == WG_OK &&
                status.exporting != WG_EXPORTING_PAUSED) {
                return false;
            }
        }
    }
    return true;
}

void sim_failback_copied(struct sim_cluster *c, uint32_t step, const uint32_t *heirs) {
    struct sim_failback *f = failback_of(c);
    for (uint32_t e = 0; f != NULL && e < c->scenario->exporter_count; e++) {
        if (heirs[e] != e) {
            f->sinks[heirs[e]].copy = action_of(c, step);
            f->sinks[heirs[e]].was_paused = is_paused(c);
            f->sinks[heirs[e]].early_resume.step = 0;
        }
    }
}

void sim_failback_resumed(struct sim_cluster *c, uint32_t step) {
    struct sim_failback *f = failback_of(c);
    const struct sim_change *pending = &c->operator->change.pending;
    for (uint32_t e = 0; f != NULL && e < c->scenario->exporter_count; e++) {
        /* The version is that of the change until its last broker has carried it out. */
        bool is_enabling = pending->kind == WG_ADMIN_ENABLE_EXPORTER &&
                           pending->exporter == (int32_t)e &&
                           c->operator->scaling->newest.version + c->operator->change.id_offset <=
                               pending->id;
        if (f->sinks[e].early_resume.step == 0 && (f->sinks[e].is_disabled || is_enabling)) {
            f->sinks[e].early_resume = action_of(c, step);
        }
    }
}

static uint64_t backlog_of(const struct sim_cluster *c, uint32_t exporter) {
    uint64_t records = 0;
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        wg_position behind = sim_judges_last_position(c->judges, p) -
                             sim_gauge_export(c->judges, p, exporter).position;
        records += behind > 0 ? (uint64_t)behind : 0;
    }
    return records;
}

void sim_failback_tick(struct sim_cluster *c) {
    struct sim_failback *f = failback_of(c);
    for (uint32_t e = 0; f != NULL && e < c->scenario->exporter_count; e++) {
        struct sink *sink = &f->sinks[e];
        bool has_lasted = c->now <= f->failover.at + sink->blocked + 2 * WG_SECOND;
        if (sink->twin >= 0 && !sink->is_disabled && has_lasted &&
            (sim_conditions_of_exporter(c, e).sink_down ||
             sim_services_are_unreachable(c->services, e))) {
            sink->blocked = c->now - f->failover.at;
            sink->backlog = backlog_of(c, e);
            sink->twin_backlog = backlog_of(c, (uint32_t)sink->twin);
        }
    }
}

/* --- at the end ------------------------------------------------------------------------------- */

static void report(struct sim_cluster *c, const char *reason, struct action action,
                   int32_t exporter, struct wg_phrase deed, struct wg_phrase cost) {
    struct sim_violation violation = {.invariant = "safe-operations",
                                      .blame = SIM_BLAME_CONFIGURATION,
                                      .at = action.at,
                                      .exporter = exporter};
    snprintf(violation.message, sizeof violation.message, "%.399s",
             wg_phrase("step %u %s: %s", action.step, deed.text,
                       cost.text[0] != '\0' ? cost.text : "no record is missing in this run")
                 .text);
    sim_judges_report_cause(
        c->judges,
        (struct sim_reason){.id = reason, .line = c->scenario->steps[action.step - 1].line},
        &violation);
}

/* Empty if the sink is as complete as its twin. */
static struct wg_phrase compare_sinks(struct sim_cluster *c, uint32_t exporter, uint32_t twin) {
    struct wg_phrase text = {""};
    uint64_t missed = 0, documents = 0;
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        missed += sim_gauge_sink(c->judges, p, exporter).missed;
    }
    if (missed > 0) {
        wg_phrase_add(&text, "the sink of %s lacks %s", c->exporters[exporter].id,
                      wg_counted(missed, "record").text);
    }
    if (failback_of(c)->sinks[twin].is_disabled ||
        !sim_services_compare(c->services, exporter, twin, &documents)) {
        sim_judges_not_checked_because(
            c->judges, SIM_UNCHECKED_FAILBACK, (int32_t)exporter,
            "the documents of two regions are compared only in search engines "
            "that are both in use, and that have lost nothing to faults or "
            "retention",
            1);
    } else if (documents > 0) {
        wg_phrase_add(&text, "%sthe two sinks differ in %s", missed > 0 ? ", and " : "",
                      wg_counted(documents, "document").text);
    } else if (missed == 0) {
        sim_change_costs_note_equal_sinks(c);
    }
    return text;
}

/* Names the first mistake, because the later ones may only follow from it. */
static void report_failback(struct sim_cluster *c, uint32_t exporter, const struct sink *sink) {
    const char *id = c->exporters[exporter].id, *twin = c->exporters[sink->twin].id;
    int32_t e = (int32_t)exporter;
    struct wg_phrase cost = compare_sinks(c, exporter, (uint32_t)sink->twin);
    bool differ = cost.text[0] != '\0';
    if (sink->copy.step == 0) {
        report(c, "no-copy", sink->enabling, e,
               wg_phrase("enabled exporter %s without a copy of the sink of %s", id, twin), cost);
    } else if (!sink->was_paused) {
        report(c, "copy-before-pause", sink->copy, e,
               wg_phrase("copied the sink of %s without a hard pause of exporting", twin), cost);
    } else if (sink->early_resume.step != 0) {
        report(c, "early-resume", sink->early_resume, e,
               wg_phrase("resumed exporting before every broker had enabled exporter %s", id),
               cost);
    } else if (!sink->has_source) {
        uint64_t own = delivered_to(c, exporter) - sink->delivered;
        uint64_t other = delivered_to(c, (uint32_t)sink->twin) - sink->twin_delivered;
        if (own > other) {
            wg_phrase_add(&cost, "%sit exported %s than %s since then", differ ? "; " : "",
                          wg_counted(own - other, "more record").text, twin);
        }
        report(c, "no-initialize-from", sink->enabling, e,
               wg_phrase("enabled exporter %s without `initializeFrom`, so it had neither the "
                         "position nor the metadata of its copy",
                         id),
               cost);
    } else if (differ && failback_of(c)->sinks[sink->twin].enabling.at < sink->enabling.at) {
        report(c, "sinks-differ", sink->copy, e,
               wg_phrase("copied the sink of %s, but the regions did not stay equal", twin), cost);
    }
}

static void report_outage(struct sim_cluster *c, uint32_t exporter, const struct sink *sink) {
    report(c, "not-disabled", failback_of(c)->failover, (int32_t)exporter,
           wg_phrase("removed a region, but its exporter %s was not disabled",
                     c->exporters[exporter].id),
           wg_phrase("for %s it kept up to %s from being compacted, and %s fell %s behind",
                     wg_span(sink->blocked).text, wg_counted(sink->backlog, "record").text,
                     c->exporters[sink->twin].id, wg_counted(sink->twin_backlog, "record").text));
}

static void report_old_volumes(struct sim_cluster *c, const struct sim_failback *f) {
    uint64_t replicas = 0, bytes = 0;
    for (uint64_t left = f->old_volumes; left != 0; left &= left - 1) {
        replicas += f->brokers[wg_lowest_broker(left)].replicas;
        bytes += f->brokers[wg_lowest_broker(left)].bytes;
    }
    report(c, "old-volumes", f->readded, -1,
           wg_phrase("added %s that had returned with old volumes",
                     wg_counted(wg_brokers_count(f->old_volumes), "broker").text),
           wg_phrase("%s with %s ran with the members from before step %u, and had to be deleted",
                     wg_counted(replicas, "outdated replica").text, wg_size(bytes).text,
                     f->failover.step));
}

void sim_failback_report(struct sim_cluster *c) {
    const struct sim_failback *f = failback_of(c);
    if (f == NULL || c->phase != SIM_PHASE_END) {
        return;
    }
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        const struct sink *sink = &f->sinks[e];
        if (has_mistake(&f->earlier[e])) {
            report_failback(c, e, &f->earlier[e]);
        } else if (sink->enabling.step != 0) {
            report_failback(c, e, sink);
        } else if (sink->is_disabled && sink->twin >= 0 && f->readded.at > f->failover.at) {
            report(c, "not-enabled", f->readded, (int32_t)e,
                   wg_phrase("added the region again, but its exporter %s stayed disabled",
                             c->exporters[e].id),
                   compare_sinks(c, e, (uint32_t)sink->twin));
        } else if (sink->blocked >= LONG_OUTAGE && !f->sinks[sink->twin].is_disabled &&
                   f->sinks[sink->twin].enabling.at < f->failover.at) {
            report_outage(c, e, sink);
        }
    }
    if (f->old_volumes != 0 && f->readded.step != 0) {
        report_old_volumes(c, f);
    }
}
