/* See forced_removal.h. A record is committed once a majority has it, so it can be missing from
 * all survivors exactly if the removed replicas are a majority. */
#include "sim/world/spec/forced_removal.h"

#include "sim/base/quorum.h"
#include "sim/base/text.h"

#include <stdio.h>

enum { NAMED_MAX = 6 };

static void put_partitions(struct text *out, const uint32_t *ids, uint32_t count) {
    uint32_t named = count > NAMED_MAX ? NAMED_MAX - 1 : count;
    text_format(out, "partition%s", count == 1 ? "" : "s");
    for (uint32_t i = 0; i < named; i++) {
        text_format(out, "%s%u", i == 0 ? " " : i + 1 < count ? ", " : " and ", ids[i]);
    }
    if (named < count) {
        text_format(out, " and %u more", count - named);
    }
}

struct sim_removal_risk sim_removal_risk_of(const struct wg_cluster_state *state,
                                            const struct wg_cluster_goal *goal) {
    struct sim_removal_risk risk = {""};
    uint32_t ids[WG_CHANGE_MAX_PARTITIONS], count = 0, kept = 0, replicas = 0;
    bool are_alike = true;
    for (uint32_t i = 0; goal->force && i < state->partition_count; i++) {
        uint64_t members = wg_brokers_of(&state->partitions[i]);
        uint32_t all = wg_brokers_count(members), left = wg_brokers_count(members & goal->brokers);
        if (all - left >= sim_majority_of(all)) {
            are_alike = are_alike && (count == 0 || (left == kept && all == replicas));
            kept = left;
            replicas = all;
            ids[count++] = i + 1;
        }
    }
    if (count == 0) {
        return risk;
    }
    struct text text = {0};
    put_partitions(&text, ids, count);
    if (are_alike) {
        text_format(&text, " keep%s %u of %u replicas", count == 1 ? "s" : "", kept, replicas);
    } else {
        text_format(&text, " keep fewer than half of their replicas");
    }
    snprintf(risk.text, sizeof risk.text, "%s", text_terminate(&text));
    text_free(&text);
    return risk;
}
