/* Passes that leave things out: entries of lists, settings, partitions, brokers. */
#include "sim/run/faults/fault.h"
#include "sim/scenario/migration.h"
#include "sim/sweep/shrink/search.h"
#include "sim/world/spec/cluster_request.h"

#include <string.h>

/* Each key that is tried costs a reading of the whole scenario. */
#define TIDY_ENTRIES_MAX 64

/* The file must keep its meaning if these defaults change. */
static bool is_always_stated(struct shrink_search *search, const struct shrink_node *node) {
    const struct shrink_node *cluster = shrink_part(search, "cluster");
    return node == shrink_child(cluster, "preset") || node == shrink_child(cluster, "version") ||
           node == shrink_child(cluster, "costs") || node == shrink_part(search, "anyMoment") ||
           node == shrink_part(search, SIM_WRITTEN_FOR) ||
           node == shrink_part(search, SIM_MINIMAL_LOAD);
}

static void strike_defaults(struct shrink_search *search, struct shrink_node *node) {
    if (shrink_count(node) > TIDY_ENTRIES_MAX) {
        return;
    }
    SHRINK_EACH(child, node) {
        /* Without it, the loader would look for secrets in the candidate, and protect that file. */
        if (child == shrink_part(search, "origin") || is_always_stated(search, child)) {
            continue;
        }
        /* Leaves first: what is set again later must not lie below something that is gone. */
        strike_defaults(search, child);
        if (child->key != NULL && child != shrink_part(search, "cluster")) {
            shrink_strike(search, child);
            shrink_decide(search);
        }
    }
}

void shrink_defaults(struct shrink_search *search) {
    search->without_runs = true;
    strike_defaults(search, &search->root);
    search->without_runs = false;
}

static bool follows_previous(const struct shrink_node *entry) {
    const struct shrink_node *after = shrink_child(entry, "after");
    return shrink_is_there(after) && shrink_is_there(shrink_child(after, "previous"));
}

static void start_at(struct shrink_search *search, struct shrink_node *entry, wg_time at) {
    shrink_set(search, shrink_child(entry, "at"), at);
    shrink_strike(search, shrink_child(entry, "after"));
}

void shrink_cross_links(struct shrink_search *search, struct shrink_node *list) {
    SHRINK_EACH(entry, list) {
        if (shrink_cross_link(entry) != NULL && follows_previous(entry)) {
            shrink_strike(search, shrink_cross_link(entry));
            shrink_decide(search);
        }
        if (shrink_cross_link(entry) != NULL) {
            start_at(search, entry, shrink_child(entry, "at")->quantity.value);
            shrink_decide(search);
        }
    }
}

/* A sequence that loses its first entry keeps its start. */
static void drop_entry(struct shrink_search *search, struct shrink_node *list,
                       struct shrink_node *entry) {
    struct shrink_node *next = shrink_next(list, entry);
    if (follows_previous(next) && !follows_previous(entry) && shrink_cross_link(next) == NULL) {
        const struct shrink_node *at = shrink_child(entry, "at");
        start_at(search, next, at != NULL && at->is_quantity ? at->quantity.value : WG_SECOND);
    }
    shrink_strike(search, entry);
}

static void drop_range(struct shrink_search *search, struct shrink_node *list, uint32_t first,
                       uint32_t end) {
    uint32_t index = 0;
    SHRINK_EACH(entry, list) {
        if (index >= first && index < end) {
            drop_entry(search, list, entry);
        }
        index++;
    }
    shrink_decide(search);
}

/* All, halves, quarters and so on. From the back: without a late entry, the run is the same up to
 * its time. */
void shrink_entries(struct shrink_search *search, struct shrink_node *list) {
    for (uint32_t size = shrink_count(list); size > 0; size = size == 1 ? 0 : (size + 1) / 2) {
        for (uint32_t end = shrink_count(list); end > 0 && !search->stopped;) {
            uint32_t first = end > size ? end - size : 0;
            drop_range(search, list, first, end);
            end = first;
        }
    }
}

static bool refers_to(const struct shrink_node *node, const char *key, const char *id) {
    const struct shrink_node *reference = shrink_child(node, key);
    return shrink_is_there(reference) && reference->text != NULL &&
           strcmp(reference->text, id) == 0;
}

void shrink_named(struct shrink_search *search, const char *list, const char *key) {
    SHRINK_EACH(entry, shrink_part(search, list)) {
        const char *id = shrink_child(entry, "id")->text;
        SHRINK_EACH(part, &search->root) {
            SHRINK_EACH(other, part) {
                if (refers_to(other, key, id) || refers_to(shrink_child(other, "after"), key, id)) {
                    shrink_strike(search, other);
                }
            }
        }
        shrink_strike(search, entry);
        shrink_decide(search);
    }
}

/* Without one of these there would be more, not less: more brokers, more that is hit, for longer,
 * beyond the budget, or at another address. With another version the same invariant could fail for
 * another reason. */
static bool must_stay(const struct shrink_node *parent, const char *key) {
    static const char *const keys[] = {"brokers",  "replicationFactor", "target", "between",
                                       "exporter", "service",           "for",    "budget",
                                       "url",      "version",           "preset", "costs"};
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        if (strcmp(key, keys[i]) == 0) {
            return true;
        }
    }
    return strcmp(key, "until") == 0 && shrink_child(parent, "process") != NULL;
}

static void drop_keys(struct shrink_search *search, struct shrink_node *node) {
    SHRINK_EACH(child, node) {
        if (child->key != NULL && must_stay(node, child->key)) {
            continue;
        }
        if (child->key != NULL) {
            shrink_strike(search, child);
        }
        if (!shrink_decide(search)) {
            drop_keys(search, child);
        }
    }
}

/* What somebody else's code does without one of its arguments is not ours to try: they may say
 * where it writes. */
static void drop_exporter_keys(struct shrink_search *search) {
    uint32_t index = 0;
    SHRINK_EACH(exporter, shrink_part(search, "exporters")) {
        shrink_strike(search, shrink_child(shrink_child(exporter, "sink"), "latency"));
        shrink_decide(search);
        if (search->scenario->exporters[index++].path == NULL) {
            drop_keys(search, shrink_child(exporter, "args"));
        }
    }
}

void shrink_settings(struct shrink_search *search) {
    drop_keys(search, shrink_part(search, "cluster"));
    shrink_entries(search, shrink_child(shrink_part(search, "cluster"), "quirks"));
    drop_keys(search, shrink_part(search, "workload"));
    drop_keys(search, shrink_part(search, "services"));
    drop_keys(search, shrink_part(search, "faults"));
    drop_exporter_keys(search);
    SHRINK_EACH(process, shrink_part(search, "processes")) {
        shrink_entries(search, shrink_child(process, "steps"));
    }
}

/* Whatever below `node` names a number above `most` by `key` names that one. */
static void renumber(struct shrink_search *search, struct shrink_node *node, const char *key,
                     int64_t most) {
    if (shrink_value(node, key) > most) {
        shrink_set(search, shrink_child(node, key), most);
    }
    SHRINK_EACH(child, node) {
        renumber(search, child, key, most);
    }
}

static void retarget(struct shrink_search *search, const char *key, int64_t most) {
    renumber(search, shrink_part(search, "faults"), key, most);
    renumber(search, shrink_part(search, "steps"), key, most);
}

void shrink_partitions(struct shrink_search *search) {
    for (uint32_t count = 1; count < sim_initial_cluster(&search->scenario->cluster).partitions;
         count *= 2) {
        shrink_set(search, shrink_child(shrink_part(search, "cluster"), "partitions"), count);
        retarget(search, "leaderOf", count);
        retarget(search, "followerOf", count);
        retarget(search, "partition", count);
        shrink_decide(search);
    }
}

static bool destroys(const struct sim_scenario *scenario) {
    bool any = false;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        any = any || sim_fault_row(scenario->faults[i].kind)->destroys;
    }
    return any;
}

void shrink_brokers(struct shrink_search *search) {
    struct shrink_node *cluster = shrink_part(search, "cluster");
    for (uint32_t count = 1; count < sim_initial_cluster(&search->scenario->cluster).brokers;
         count = 2 * count + 1) {
        if (count < search->scenario->cluster.replication_factor) {
            if (destroys(search->scenario)) {
                continue; /* that the last copies are lost with their disks is no finding */
            }
            shrink_set(search, shrink_child(cluster, "replicationFactor"), count);
        }
        shrink_set(search, shrink_child(cluster, "brokers"), count);
        retarget(search, "broker", count - 1);
        shrink_decide(search);
    }
}
