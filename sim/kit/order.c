/* See order.h. */
#include "sim/kit/order.h"

#include "sim/base/memory.h"

#include <string.h>

/* Chosen by what they find in the project's exporters with defects, and by what they cost:
 * `script/bench --exporters` measures both. */
static const char *const first[] = {
    /* Each of these finds many defects. */
    "sink-down", "kill", "re-delivery", "service-errors", "service-busy", "restart", "content",
    "quiet-log", "two-partitions", "each-db-error", "db-failover", "each-failed-request",
    "each-file-error",
    /* One run each. */
    "batch-ends", "partition-order", "close-without-open", "close-with-sink-down", "rejections",
    "every-type", "odd-texts", "odd-keys", "odd-numbers", "long-texts", "unknown-type",
    "huge-record", "burst", "gaps", "pause", "soft-pause", "clock-jumps", "open-fails",
    "sink-down-for-long", "power-loss", "disable-and-enable", "metadata-round-trip",
    "neighbour-open-fails", "frozen-leader", "concurrency", "leaks", "late-outages",
    "many-partitions", "late-overwrite", "memory-growth",
    /* These apply only to some exporters. */
    "answer-lost", "service-splits", "service-read-only", "service-restarts", "response-truncated",
    "items-fail", "items-unreadable", "index-missing", "version-conflict", "template-rejected",
    "templates-lost", "index-deleted", "late-refresh", "db-rewind", "accept-intent",
    "accept-record", "replay", "reopen", "strict-configuration", "context", "redirect-to-login",
    "gateway-errors",
    /* Several runs each. */
    "each-lost-response", "each-reset", "each-acknowledgement", "each-restart", "each-outage",
    "each-short-write", "each-power-loss", "each-request-pair", "each-db-shutdown",
    "each-db-overload",
};

bool kit_is_quick_case(const char *name) {
    for (size_t i = 0; i < KIT_COUNT(first); i++) {
        if (strcmp(first[i], name) == 0) {
            return true;
        }
    }
    return false;
}

/* Appends the case with this name; NULL = all that are not among the first. Returns the new end. */
static struct kit_entry *append(struct kit_entry *end, const char *wanted) {
    for (uint32_t i = 1; i < kit_case_count() + kit_family_count; i++) {
        struct kit_entry entry = {0};
        if (i < kit_case_count()) {
            entry.single = kit_case_at(i);
        } else {
            entry.family = &kit_families[i - kit_case_count()];
        }
        const char *name = entry.family != NULL ? entry.family->name : entry.single->name;
        if (wanted == NULL ? !kit_is_quick_case(name) : strcmp(name, wanted) == 0) {
            *end++ = entry;
        }
    }
    return end;
}

struct kit_entry *kit_order(void) {
    struct kit_entry *all = sim_must_zeros((kit_case_count() + kit_family_count) * sizeof *all);
    struct kit_entry *end = all;
    for (size_t i = 0; i < KIT_COUNT(first); i++) {
        end = append(end, first[i]);
    }
    append(end, NULL);
    return all;
}
