/* Judge backup-states: the rule at the end says what it demands.
 *
 * Sound: whoever changes a manifest names the version that he has read, so that the store refuses
 * him if it has changed since.
 * Evidence: facts OBJECT, and the manifests themselves (models/stored_backups.h). */
#include "sim/judges/rule.h"

#include "waggle/store.h"

static const char *name_of(uint32_t state) {
    static const char *const names[] = {"nothing", "failed", "in progress", "completed"};
    return names[state];
}

static void on_manifest(struct sim_judges *b, const struct judge_manifest *manifest) {
    const struct judge_backup *backup = &manifest->backup;
    uint32_t from = manifest->before, to = backup->state;
    bool deleted = to == WG_BACKUP_DOES_NOT_EXIST;
    bool fine = from == WG_BACKUP_IN_PROGRESS ? to == WG_BACKUP_COMPLETED || to == WG_BACKUP_FAILED
                : from == WG_BACKUP_DOES_NOT_EXIST ? to != WG_BACKUP_COMPLETED
                                                   : deleted;
    fine = fine || (deleted && backup->damaged); /* who cannot read it may be rid of it */
    judge_weigh(b, RULE_BACKUP_STATES);
    if (!fine) {
        judge_violate(b, RULE_BACKUP_STATES, sim_reason("invalid-transition"), SIM_BLAME_ENGINE,
                      backup->partition, -1,
                      "the manifest of backup %lld by broker %u was %s and %s %s",
                      (long long)backup->id, backup->node, name_of(from),
                      deleted ? "became" : "is now", name_of(to));
    }
}

static void on_object(struct sim_judges *b, const struct sim_fact *fact) {
    bool writes = fact->a == WG_STORE_PUT || fact->a == WG_STORE_FINISH;
    if (!writes || fact->b != WG_STORE_OK) {
        return;
    }
    const struct judge_backup *backup = judge_backup_of_file(b, fact);
    if (backup != NULL && backup->state == WG_BACKUP_COMPLETED) {
        judge_violate(b, RULE_BACKUP_STATES, sim_reason("written-after-completion"),
                      SIM_BLAME_ENGINE, backup->partition, -1,
                      "broker %u wrote %.100s although backup %lld was already completed",
                      fact->node,
                      (const char *)fact->ptr, (long long)backup->id);
    }
}

const struct judge_rule judge_backup_states_rule = {
    .id = "backup-states",
    .demand = "The manifest of a partition's backup changes from \"in progress\" to \"completed\" "
              "or \"failed\" and then keeps that state. Only then can the backup be deleted. "
              "Nothing writes to the files of a completed backup.",
    .scope = "Every manifest in the simulated backup store, as it was written. A manifest that the "
             "store has corrupted may be deleted at any time.",
    .on = {.manifest = on_manifest, .fact[SIM_FACT_OBJECT] = on_object}};
