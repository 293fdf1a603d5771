/* The volumes of the Elasticsearch that the Helm chart deploys, if the values give their size. */
#include "sim/zeebe/deployment/cluster_settings.h"
#include "sim/zeebe/deployment/helm_chart.h"

#include <stdlib.h>

#define PODS_MAX 1000
#define BYTES_MAX (UINT64_C(1) << 50) /* of a service's `diskSize` */

/* The first whose size is given holds the documents. The last is that of charts before 8.3. */
static const struct group {
    const char *size, *pods, *usual_pods;
} groups[] = {
    {"elasticsearch.data.persistence.size", "elasticsearch.data.replicaCount", "0"},
    {"elasticsearch.master.persistence.size", "elasticsearch.master.replicaCount", "3"},
    {"elasticsearch.volumeClaimTemplate.resources.requests.storage", "elasticsearch.replicas", "2"},
};

static bool add_group(struct chart *chart, const struct group *group) {
    struct sim_deployment *deployment = chart->container->deployment;
    const char *size = sim_tree_text(chart->values, group->size);
    const char *given = sim_tree_text(chart->values, group->pods);
    char *end;
    unsigned long pods = strtoul(given != NULL ? given : group->usual_pods, &end, 10);
    int64_t bytes = size != NULL ? sim_volume_bytes(size) : 0;
    if (size == NULL || pods == 0) {
        return false;
    }
    if (bytes <= 0 || *end != '\0' || pods > PODS_MAX || (uint64_t)bytes > BYTES_MAX / pods) {
        const char *note = sim_deployment_note(
            deployment, SIM_NOTE_UNREAD, "%s or %s, which is no number", group->size, group->pods);
        sim_deployment_set_impact(deployment, note, SIM_IMPACT_NONE);
        return false;
    }
    deployment->search_bytes = pods * (uint64_t)bytes;
    sim_deployment_note(deployment, SIM_NOTE_ASSUMED,
                        "the search engine can fill its %lu volume%s of %.20s completely", pods,
                        pods == 1 ? "" : "s", size);
    return true;
}

void sim_read_search_volumes(struct chart *chart) {
    bool is_done = sim_deployment_flag(sim_tree_text(chart->values, "elasticsearch.enabled")) == 0;
    for (size_t i = 0; !is_done && i < sizeof groups / sizeof groups[0]; i++) {
        is_done = add_group(chart, &groups[i]);
    }
    if (sim_deployment_flag(sim_tree_text(chart->values, "optimize.enabled")) == 1) {
        /* It withholds a verdict on the search engine, if there would be one. */
        struct sim_deployment *deployment = chart->container->deployment;
        bool has_volumes = deployment->search_bytes > 0;
        const char *note = sim_deployment_note(
            deployment, has_volumes ? SIM_NOTE_IGNORED : SIM_NOTE_ASSUMED,
            "%s, with which Camunda measured 3.6 times as much data",
            has_volumes ? "the indices of Optimize" : "no indices of Optimize");
        sim_deployment_set_impact(deployment, note, SIM_IMPACT_SINK);
    }
}
