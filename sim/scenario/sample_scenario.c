/* See sample_scenario.h. */
#include "sim/scenario/sample_scenario.h"

#include "sim/base/fatal.h"
#include "sim/base/text.h"
#include "sim/scenario/scenario_load.h"
#include "sim/world/spec/storage.h"

/* Three instances, one after the other: a plain one, one with incidents and an updated variable,
 * and one that is cancelled. The last step is never reached, but makes every job set `result`. */
static const char instances[] =
    "processes:\n"
    "  - { id: two-tasks, steps: [{ task: first }, { task: second }] }\n"
    "  - id: cancelled\n"
    "    steps: [{ user: review }, { timer: wait, after: 30s },\n"
    "            { task: each, forEach: items, item: item, output: results, result: result }]\n"
    "workload:\n"
    "  - { process: one-task, until: 1500ms, burst: { size: 1, every: 1s }, variables: 16B,\n"
    "      workers: { timeout: 1s } }\n"
    "  - { process: two-tasks, from: 4s, until: 11s, burst: { size: 1, every: 4s },\n"
    "      failures: 100%, variables: 16B, workers: { timeout: 1s } }\n"
    "  - { process: cancelled, from: 20s, until: 21500ms, burst: { size: 1, every: 1s },\n"
    "      cancels: 100%, workers: { timeout: 1s } }\n";

struct sim_scenario *sim_sample_scenario_for(const struct sim_scenario *scenario) {
    bool is_needed = false;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        is_needed = is_needed || sim_exporter_has_model(scenario, &scenario->exporters[i]);
    }
    if (!is_needed) {
        return NULL;
    }
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *sample = NULL;
    struct text yaml = {0};
    text_format(&yaml,
                "apiVersion: waggle/v1alpha1\nname: sample\nverify: brief\nduration: 40s\n"
                "cluster: { brokers: 1, replicationFactor: 1, version: \"%s\" }\n"
                "exporters: [{ id: all, type: recorder }]\n%s",
                wg_zeebe_version_names[scenario->cluster.version], instances);
    if (sim_scenario_parse("sample.yaml", yaml.ptr, yaml.len, &sample, &diagnostics) != 0) {
        sim_fatal("the scenario of the sample log is not valid");
    }
    sim_diagnostics_done(&diagnostics);
    text_free(&yaml);
    return sample;
}
