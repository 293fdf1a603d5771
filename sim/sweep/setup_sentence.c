/* Describes a scenario's cluster, load and exporters in one sentence. */
#include "sim/sweep/setup_sentence.h"

#include "waggle/zeebe_version.h"

#include <string.h>

#define PER_SECOND 3600u /* rates are per hour */
#define PER_MINUTE 60u
#define LOADS_NAMED 2u
#define EXPORTERS_NAMED 3u

struct wg_phrase sim_cluster_phrase(const struct sim_scenario *scenario) {
    const struct sim_cluster_options *cluster = &scenario->cluster;
    uint32_t brokers = cluster->brokers - cluster->spare_brokers;
    uint32_t partitions = cluster->partitions - cluster->spare_partitions;
    return wg_phrase("Camunda %s with %s, %s and replication factor %u",
                     wg_zeebe_version_names[cluster->version], wg_counted(brokers, "broker").text,
                     wg_counted(partitions, "partition").text, cluster->replication_factor);
}

static struct wg_phrase rate_phrase(uint64_t from, uint64_t to) {
    uint64_t most = from > to ? from : to;
    uint64_t unit = most >= PER_SECOND ? PER_SECOND : most >= PER_MINUTE ? PER_MINUTE : 1;
    struct wg_phrase text = wg_phrase("%.6g", (double)from / (double)unit);
    if (to != from) {
        wg_phrase_add(&text, " to %.6g", (double)to / (double)unit);
    }
    wg_phrase_add(&text, " process instance%s per %s", from == unit && to == unit ? "" : "s",
                  unit == PER_SECOND ? "second" : unit == PER_MINUTE ? "minute" : "hour");
    return text;
}

static struct wg_phrase load_phrase(const struct sim_workload_options *load) {
    uint64_t last_rate = load->ramp > 0 ? load->rate_to_per_hour : load->rate_per_hour;
    struct wg_phrase parts[3], text = {""};
    uint32_t count = 0;
    if (load->rate_per_hour > 0 || last_rate > 0) {
        parts[count++] = rate_phrase(load->rate_per_hour, last_rate);
    }
    if (load->burst_size > 0) {
        parts[count++] = wg_phrase("%s every %s",
                                   wg_counted(load->burst_size, "process instance").text,
                                   wg_span(load->burst_every).text);
    }
    if (load->clients > 0) {
        parts[count++] = wg_phrase("process instances from %s",
                                   wg_counted(load->clients, "client").text);
    }
    for (uint32_t i = 0; i < count; i++) {
        wg_phrase_add(&text, "%s%s", i == 0 ? "" : " plus ", parts[i].text);
    }
    wg_phrase_add(&text, "%s", count == 0 ? "no new process instances" : "");
    if (load->until != 0) {
        wg_phrase_add(&text, " for %s", wg_span(load->until - load->from).text);
    } else if (load->from != 0) {
        wg_phrase_add(&text, " from %s on", wg_span(load->from).text);
    } else { /* its length differs from run to run */
        wg_phrase_add(&text, " throughout");
    }
    return text;
}

static void add_loads(struct wg_phrase *text, const struct sim_scenario *scenario) {
    uint32_t count = scenario->workload_count;
    if (count == 0) {
        wg_phrase_add(text, ", without load");
    } else if (count > LOADS_NAMED) {
        wg_phrase_add(text, ", under %u workloads", count);
    }
    for (uint32_t i = 0; i < count && count <= LOADS_NAMED; i++) {
        const struct sim_workload_options *load = &scenario->workloads[i];
        wg_phrase_add(text, "%s%s", i == 0 ? ", at " : " and ", load_phrase(load).text);
        if (scenario->any_moment > 0 && load->from == 0 && load->until != 0) {
            wg_phrase_add(text, " to %s", wg_span(load->until + scenario->any_moment).text);
        }
    }
}

static void add_exporters(struct wg_phrase *text, const struct sim_scenario *scenario) {
    uint32_t count = scenario->exporter_count;
    if (count > EXPORTERS_NAMED) {
        wg_phrase_add(text, ", with %u exporters", count);
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        const struct sim_exporter_options *exporter = &scenario->exporters[i];
        const char *first = count == 1 ? ", with the exporter " : ", with the exporters ";
        wg_phrase_add(text, "%s`%s`", i == 0 ? first : wg_joint(i, count), exporter->id);
        if (exporter->type != NULL && strcmp(exporter->type, exporter->id) != 0) {
            wg_phrase_add(text, " (%s)", exporter->type);
        }
    }
}

struct wg_phrase sim_setup_sentence(const struct sim_scenario *scenario) {
    struct wg_phrase text = wg_phrase("A simulation of %s", sim_cluster_phrase(scenario).text);
    add_loads(&text, scenario);
    add_exporters(&text, scenario);
    wg_phrase_add(&text, ".");
    return text;
}
