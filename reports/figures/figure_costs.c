/* Ranks the figures. Within a kind of cost, the figure that says most comes first. */
#include "reports/figures/figure_costs.h"

#include "reports/verdict/limits.h"

#include <string.h>

static const struct {
    const char *name;
    bool is_loss;
} ranking[] = {
    /* lost data */
    {"lost", true},
    {"discardedRecords", true},
    {"discardedTime", true},
    {"discardedInstances", true},
    {"missed", true},
    {"shortestRetention", false},
    {"expiredEarly", true},
    /* time without service */
    {"timeWithoutLeader", false},
    {"diskFullTime", false},
    {"longestDisruption", false},
    {"processingRecovery", false},
    {"failedRequests", false},
    {"exportingRecovery", false},
    /* disk */
    {"diskPeak", false},
    {"brokerLogPeak", false},
    {"logPeak", false},
    {"sinkSteadySize", false},
    /* duplicates */
    {"storedTwice", false},
    {"deliveredAgain", false},
    /* delay */
    {"timeUntilStored", false},
    {"backlog", false},
};
enum { RANKED = sizeof ranking / sizeof *ranking };

static uint32_t place_of(const char *name) {
    struct wg_phrase wanted = wg_limit_name(name);
    uint32_t place = 0;
    while (place < RANKED && strcmp(wg_limit_name(ranking[place].name).text, wanted.text) != 0) {
        place++;
    }
    return place;
}

uint32_t wg_figure_cost(const char *name) {
    return RANKED - place_of(name);
}

bool wg_figure_is_loss(const char *name) {
    uint32_t place = place_of(name);
    return place < RANKED && ranking[place].is_loss;
}
