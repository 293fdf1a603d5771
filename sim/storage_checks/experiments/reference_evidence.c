/* See reference_evidence.h. */
#include "sim/storage_checks/experiments/reference_evidence.h"

#include "reports/findings/evidence.h"
#include "sim/exporter_host/evidence/printed.h"
#include "sim/os/secrets/secrets.h"

#include <stdio.h>
#include <stdlib.h>

struct sim_observer *sim_reference_observer(const struct sim_feed_options *options,
                                            const struct sim_director *director) {
    static const wg_time start = 0;
    const struct sim_exporter_options *exporter = &options->scenario->exporters[options->exporter];
    return sim_observer_new((struct sim_observer_options){.exporter = exporter->id,
                                                          .index = UINT32_MAX,
                                                          .database = exporter->database,
                                                          .partitions = director->partition_count,
                                                          .now = &director->now,
                                                          .t0 = &start,
                                                          .secrets = options->scenario->secrets});
}

void sim_reference_explain(const struct sim_plugin_port_options *port, bool has_crashed,
                           char ret_evidence[static SIM_FEED_EVIDENCE_BYTES]) {
    struct wg_evidence *evidence;
    if (has_crashed) {
        evidence = sim_must_zeros(sizeof *evidence);
        evidence->exporter = sim_must_copy(port->exporters->id);
    } else {
        evidence = sim_observer_last_failure(port->reference_observer);
    }
    char *output = sim_read_tail(wg_phrase("/proc/self/fd/%d", port->printed).text);
    sim_secrets_mask_text(port->secrets, output);
    sim_evidence_add_exception(evidence, output, true);
    char *json = wg_evidence_to_text(evidence);
    snprintf(ret_evidence, SIM_FEED_EVIDENCE_BYTES, "%s",
             strlen(json) < SIM_FEED_EVIDENCE_BYTES ? json : "");
    free(json);
    free(output);
    wg_evidence_free(evidence);
}
