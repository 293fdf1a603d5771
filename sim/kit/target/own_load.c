/* See own_load.h. */
#include "sim/kit/target/own_load.h"

#include "sim/base/units.h"
#include "sim/os/files.h"
#include "sim/os/own_files.h"
#include "sim/scenario/bpmn_loading.h"
#include "sim/scenario/scenario_dump.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define MIB (UINT64_C(1) << 20)
#define USUAL_SEGMENT MIB
#define SEGMENTS_ON_DISK 64u /* as by default */

/* When and how instances are requested. Each case decides that for itself. */
static const char *const arrival_keys[] = {"rate",    "burst",   "clients", "think",
                                           "timeout", "retries", "from",    "until"};

static void limit_duration(json_t *entry, const char *key, wg_time most) {
    char text[SIM_QUANTITY_BYTES];
    if (sim_quantity_value(&sim_durations, kit_text_in(entry, key)) > most) {
        sim_quantity_format(&sim_durations, (uint64_t)most, text);
        json_object_set_new(entry, key, json_string(text));
    }
}

void kit_add_own_load(json_t *keys, const struct kit_target *target, const char *load) {
    kit_merge(keys, json_deep_copy(target->workload));
    for (uint32_t i = 0; i < target->source->workload_count; i++) {
        json_t *entry = kit_entry(keys, "workload", i);
        for (size_t k = 0; k < SIM_COUNT_OF(arrival_keys); k++) {
            json_object_del(entry, arrival_keys[k]);
        }
        json_object_del(json_object_get(entry, "workers"), "until");
        KIT_SET(entry, "%s, trickle: 4s", load);
        wg_time length = sim_quantity_value(&sim_durations, kit_text_in(entry, "until"));
        /* Most cases are shorter than the scenario, and should still see a new version and its
         * deletion. */
        limit_duration(entry, "redeploy", length / 2 > WG_SECOND ? length / 2 : WG_SECOND);
        limit_duration(entry, "deleteAfter", length / 4);
    }
}

bool kit_copy_own_models(const struct kit_target *target, const char *folder) {
    bool good = true;
    for (uint32_t i = 0; i < target->source->process_count && good; i++) {
        const struct sim_process *process = &target->source->processes[i];
        if (process->file != NULL) {
            char name[SIM_BPMN_NAME_ROOM];
            sim_scenario_bpmn_name(target->source, i, name, sizeof name);
            char *path = cli_text("%s/%s", folder, name);
            good = sim_own_replace(path, process->text, strlen(process->text));
            free(path);
        }
    }
    return good;
}

/* A batch takes half a segment, and the one that creates an instance holds its variables twice. */
static uint64_t segment_needed(const struct sim_scenario *source) {
    uint64_t needed = 0;
    for (uint32_t i = 0; i < source->workload_count; i++) {
        uint64_t bytes = 4 * (uint64_t)source->workloads[i].variable_bytes;
        needed = bytes > needed ? bytes : needed;
    }
    for (uint32_t i = 0; i < source->process_count; i++) {
        const struct sim_process *process = &source->processes[i];
        size_t len = process->text == NULL ? 0 : strlen(process->text);
        uint64_t bytes = 2 * sim_deployment_bytes(&source->cluster, process, len);
        needed = bytes > needed ? bytes : needed;
    }
    return needed;
}

/* Segments stay as small as possible, because cases rely on the log being compacted. */
void kit_fit_cluster_to_own_load(json_t *cluster, const struct kit_target *target) {
    const struct sim_cluster_options *own = &target->source->cluster;
    uint64_t needed = segment_needed(target->source);
    if (own->distribute_deployments) {
        KIT_SET(cluster, "deployments: distributed");
    }
    if (own->segment_bytes > USUAL_SEGMENT && needed > USUAL_SEGMENT / 2) {
        uint64_t segment = (2 * needed / MIB + 1) * MIB;
        segment = segment < own->segment_bytes ? segment : own->segment_bytes;
        uint64_t disk = SEGMENTS_ON_DISK * segment;
        KIT_SET(cluster, "logSegmentSize: %" PRIu64 "B", segment);
        if (json_object_get(cluster, "disk") == NULL) {
            KIT_SET(cluster, "disk: { size: %" PRIu64 "B }",
                    disk > own->disk_bytes ? disk : own->disk_bytes);
        }
    }
}
