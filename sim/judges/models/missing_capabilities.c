/* See missing_capabilities.h. */
#include "sim/judges/models/missing_capabilities.h"

#include "sim/base/capabilities.h"
#include "sim/base/memory.h"
#include "sim/base/reasons.h"
#include "sim/judges/models/models.h"
#include "waggle/exporter.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Of one exporter. */
struct judge_missing {
    char clauses[SIM_CAPABILITY_COUNT][120]; /* empty = it is not missing */
};

void judge_missing_note(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->c != SIM_CONTRACT_MISSING) {
        return;
    }
    if (b->missing == NULL) {
        b->missing = sim_must_zeros(b->exporter_count * sizeof *b->missing);
    }
    char *clause = b->missing[fact->b].clauses[fact->d];
    if (clause[0] == '\0') {
        snprintf(clause, sizeof b->missing->clauses[0], "%.*s", (int)fact->len,
                 (const char *)fact->ptr);
        sim_judges_not_checked(
            b, SIM_UNCHECKED_MISSING_CAPABILITY, sim_capability_names[fact->d], (int32_t)fact->b,
            clause, 1);
    }
}

/* Whether the violation follows from calls that the exporter keeps failing. */
static bool is_stuck(const struct sim_judges *b, const struct sim_violation *violation) {
    bool is_lack_of_progress =
        (sim_traits_of(violation->invariant, violation->reason.id) & TRAIT_NO_PROGRESS) != 0;
    bool fails = false;
    for (wg_partition_id p = 1; p <= b->partition_count; p++) {
        fails = fails || judge_ledger(b, p, (uint32_t)violation->exporter)->refused_at != 0;
    }
    return is_lack_of_progress && fails;
}

static void amend(const struct sim_judges *b, struct sim_violation *violation) {
    for (uint32_t i = 0; i < SIM_CAPABILITY_COUNT; i++) {
        const char *clause = b->missing[violation->exporter].clauses[i];
        if (clause[0] == '\0' || 1u << i == WG_EXPORTER_CAN_STRICT_ARGS) {
            continue;
        }
        size_t len = strlen(violation->message), room = strlen(clause) + sizeof "; ";
        len = len < sizeof violation->message - room ? len : sizeof violation->message - room;
        snprintf(violation->message + len, room, "; %s", clause);
        if (is_stuck(b, violation)) {
            violation->blame = SIM_BLAME_CONFIGURATION;
            violation->reason.id = sim_reason_name(REASON_LIVENESS_CAPABILITY_MISSING);
        }
    }
}

void judge_missing_finish(struct sim_judges *b) {
    for (uint32_t i = 0; b->missing != NULL && i < b->violation_count; i++) {
        if (b->violations[i].blame == SIM_BLAME_PLUGIN && b->violations[i].exporter >= 0) {
            amend(b, &b->violations[i]);
        }
    }
}

void judge_missing_free(struct sim_judges *b) { free(b->missing); }
