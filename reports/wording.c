/* An unknown invariant or fault goes by its name: results may come from another version. */
#include "reports/wording.h"

#include "sim/base/reasons.h"

#include <inttypes.h>
#include <string.h>

static const struct {
    const char *fault, *before, *behind; /* its target */
} faults[] = {
    {"broker.kill", "", "killed"},
    {"broker.stop", "", "stopped"},
    {"broker.powerLoss", "", "without power"},
    {"broker.pause", "", "frozen"},
    {"broker.slow", "", "slow"},
    {"broker.wipe", "", "wiped"},
    {"broker.duplicate", "", "started twice"},
    {"network.partition", "", "isolated"},
    {"network.loss", "links of ", "lossy"},
    {"network.latency", "links of ", "slow"},
    {"network.clog", "links of ", "clogged"},
    {"network.flap", "links of ", "flapping"},
    {"disk.slow", "disk of ", "slow"},
    {"disk.full", "disk of ", "full"},
    {"clock.jump", "clock of ", "shifted"},
    {"clock.drift", "clock of ", "drifting"},
    {"exporter.error", "", "failing"},
    {"exporter.disable", "", "disabled"},
    {"sink.down", "sink of ", "down"},
    {"sink.slow", "sink of ", "slow"},
};

static const char *phrase_of(const char *invariant) {
    return sim_invariant_row(sim_invariant_named(invariant))->phrase;
}

bool wg_has_rule_phrase(const char *invariant) { return phrase_of(invariant) != NULL; }

struct wg_phrase wg_rule_phrase(const char *invariant) {
    return wg_has_rule_phrase(invariant) ? wg_phrase("%s", phrase_of(invariant))
                                         : wg_phrase("the invariant %s was violated", invariant);
}

struct wg_phrase wg_fault_phrase(const char *fault, int64_t broker, const char *exporter) {
    if (broker < 0 && exporter == NULL) {
        return wg_phrase("%s", fault);
    }
    struct wg_phrase target =
        broker >= 0 ? wg_phrase("broker %" PRId64, broker) : wg_phrase("%s", exporter);
    for (size_t i = 0; i < sizeof faults / sizeof *faults; i++) {
        if (strcmp(faults[i].fault, fault) == 0) {
            return wg_phrase("%s%s %s", faults[i].before, target.text, faults[i].behind);
        }
    }
    return wg_phrase("%s on %s", fault, target.text);
}
