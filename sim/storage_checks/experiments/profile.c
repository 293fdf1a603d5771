/* Shares the parts of a profile among the workers of a command (profile.h). */
#include "sim/storage_checks/experiments/profile.h"

#include "sim/exporter_host/isolation/program_pool.h"
#include "sim/storage_checks/experiments/recorder.h"
#include "sim/os/shared_values.h"
#include "sim/os/work.h"
#include "sim/world/spec/storage.h"
#include "waggle/base/hash.h"

#define DISTRUST_KEY 1u

void sim_profile_distrust_reuse(void) { sim_shared_put(DISTRUST_KEY, "{}"); }

static uint64_t key_of(const struct sim_subject *subject, const char *name, bool is_reused) {
    const struct sim_cluster_options *cluster = &subject->scenario->cluster;
    uint64_t key = wg_hash_bytes(name, strlen(name), sim_storage_hash(subject->options));
    return wg_hash_mix(wg_hash_mix(key, 2u * cluster->version + is_reused),
                       (uint64_t)cluster->present_ms);
}

static json_t *load(uint64_t key) {
    char *text = sim_is_recording() ? NULL : sim_shared_get(key);
    json_t *part = text == NULL ? NULL : json_loads(text, 0, NULL);
    free(text);
    return part;
}

static json_t *load_from_reused(const struct sim_subject *subject, const char *name) {
    json_t *distrust = load(DISTRUST_KEY), *part = load(key_of(subject, name, true));
    if (distrust != NULL || json_is_true(json_object_get(part, SIM_PROFILE_BLAMES))) {
        json_decref(part);
        part = NULL;
    }
    json_decref(distrust);
    return part;
}

static json_t *learn(const struct sim_subject *subject, struct sim_profile_part part) {
    struct sim_scenario plain = *subject->scenario;
    struct sim_findings discarded = {0};
    struct sim_subject learner = *subject;
    struct sim_feed log = sim_feed_of(subject->fixed_log);
    plain.cluster.partitions = 1;
    plain.rewrites = NULL;
    if (plain.contract_check != SIM_CHECK_SAMPLE_LOG) {
        plain.contract_check = SIM_CHECK_NOTHING;
    }
    learner.scenario = &plain;
    learner.spent = &(struct sim_spending){0};
    learner.findings = &discarded;
    sim_work_begin(SIM_FOR_LEARNING);
    json_t *learned = part.learn(&learner, &log, part.ctx);
    sim_work_end();
    text_free(&discarded.bytes);
    free(log.records);
    return learned;
}

json_t *sim_profile_get(const struct sim_subject *subject, struct sim_profile_part part) {
    if (subject->fixed_log == NULL) {
        return NULL;
    }
    bool is_reused = sim_program_pool_can_reset(subject->hosted);
    uint64_t key = key_of(subject, part.name, is_reused);
    int lock = sim_shared_lock(key);
    json_t *value = load(key);
    if (value == NULL && !is_reused) {
        value = load_from_reused(subject, part.name);
    }
    if (value == NULL) {
        value = learn(subject, part);
        char *text = json_dumps(value, JSON_COMPACT); /* NULL if a name is not UTF-8 */
        if (text != NULL) {
            sim_shared_put(key, text);
        }
        free(text);
    }
    sim_shared_unlock(lock);
    return value;
}
