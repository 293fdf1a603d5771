/* See quick_budget.h. */
#include "sim/kit/cases/quick_budget.h"

#include "sim/base/memory.h"
#include "sim/kit/cases/packs.h"

#include <stdlib.h>
#include <string.h>

enum { SINGLE_POINTS = 28 };

/* Lower is better. The first three reach operations that no pack or other case hits. */
static uint64_t cost_of(const struct kit_point_group *group) {
    const struct kit_injection *injection = group->injection;
    if (injection->is_essential && group->chosen == 0) {
        return 0;
    }
    bool is_rare = injection->after_backlog || injection->last_commit_in != NULL ||
                   strstr(injection->event, ".newKind") != NULL;
    return (is_rare ? 2u : injection->then != NULL ? 3u : 4u) * (group->chosen + 1);
}

/* Every family gets a point first. Equal costs go to the family with fewer runs. */
static uint64_t key_of(const struct kit_points *points, const struct kit_point_group *group,
                       const uint64_t *runs) {
    uint64_t chosen = 0;
    for (uint32_t i = 0; i < points->count; i++) {
        chosen += points->groups[i].family == group->family ? points->groups[i].chosen : 0;
    }
    uint64_t key = cost_of(group) * SINGLE_POINTS + runs[group->family - kit_families];
    return chosen == 0 ? key : key + UINT32_MAX;
}

void kit_points_limit(struct kit_points *points, bool are_packed) {
    uint64_t *wanted = sim_must_zeros((points->count + 1) * sizeof *wanted);
    uint64_t *runs = sim_must_zeros(kit_family_count * sizeof *runs);
    for (uint32_t i = 0; i < points->count; i++) {
        wanted[i] = points->groups[i].chosen;
        points->groups[i].chosen = are_packed ? kit_packable_points(&points->groups[i]) : 0;
    }
    for (uint32_t left = SINGLE_POINTS; left > 0; left--) {
        struct kit_point_group *best = NULL;
        for (uint32_t i = 0; i < points->count; i++) {
            struct kit_point_group *group = &points->groups[i];
            if (group->chosen < wanted[i] &&
                (best == NULL || key_of(points, group, runs) < key_of(points, best, runs))) {
                best = group;
            }
        }
        if (best != NULL) {
            best->chosen++;
            runs[best->family - kit_families]++;
        }
    }
    free(runs);
    free(wanted);
}
