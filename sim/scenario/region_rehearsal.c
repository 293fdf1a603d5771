/* See region_rehearsal.h. Times are in seconds. */
#include "sim/scenario/region_rehearsal.h"

#include <string.h>

enum { LOSS_AT = 20, LOSS_FOR = 60, RESTART_FOR = 30 };
enum { REACTION = 10 }; /* of the operator, to the loss and then to the failing exporter */

/* Two exporters of one type, one for each region's search engine. */
struct pair {
    const struct sim_exporter_options *lost, *surviving;
};

struct rehearsal {
    const struct sim_scenario *scenario;
    uint32_t lost_region;
    struct pair pairs[2];
    uint32_t pair_count;
    uint32_t faults, steps; /* written so far */
    FILE *out;
};

static bool has_charts_id(const struct sim_exporter_options *exporter) {
    return strcmp(exporter->id, "camundaexporter") == 0 ||
           strcmp(exporter->id, "elasticsearch") == 0 || strcmp(exporter->id, "opensearch") == 0;
}

/* The exporter whose ID sorts first belongs to region 0. */
static bool add_pair(struct rehearsal *r, const char *type, bool includes_charts) {
    const struct sim_exporter_options *found[SIM_EXPORTERS_MAX];
    uint32_t count = 0;
    for (uint32_t e = 0; e < r->scenario->exporter_count; e++) {
        const struct sim_exporter_options *exporter = &r->scenario->exporters[e];
        if (strcmp(exporter->type, type) == 0 && (includes_charts || !has_charts_id(exporter))) {
            found[count++] = exporter;
        }
    }
    if (count == 2) {
        uint32_t lost = r->lost_region ^ (strcmp(found[0]->id, found[1]->id) > 0);
        r->pairs[r->pair_count++] = (struct pair){found[lost], found[1 - lost]};
    }
    return count == 2;
}

/* A service is lost and copied as a whole. */
static bool has_own_service(const struct rehearsal *r, uint32_t pair) {
    return pair == 0 || r->pairs[pair].lost->service != r->pairs[0].lost->service;
}

static void put_faults(struct rehearsal *r) {
    uint32_t brokers = r->scenario->cluster.brokers;
    fprintf(r->out, "faults:\n  # Region %u is lost, and deployed again with empty volumes.\n",
            r->lost_region);
    for (uint32_t id = r->lost_region; id < brokers; id += 2) {
        fprintf(r->out, "  - { at: %ds, fault: broker.wipe, target: { broker: %u }, for: %ds }\n",
                LOSS_AT, id, LOSS_FOR);
        r->faults++;
    }
    for (uint32_t i = 0; i < r->pair_count; i++) {
        if (has_own_service(r, i)) {
            fprintf(r->out, "  - { at: %ds, fault: service.refused, service: %s, for: %ds }\n",
                    LOSS_AT, r->scenario->services[r->pairs[i].lost->service - 1].id, LOSS_FOR);
            r->faults++;
        }
    }
    fputs("  # The failback restarts the surviving brokers. Set `for` to your own restart time.\n",
          r->out);
    for (uint32_t i = 0; i < brokers / 2; i++) {
        fputs("  - { after: { previous: recovered", r->out);
        if (i == 0) {
            fprintf(r->out, ", step: %u", 1 + r->pair_count); /* the last of the failover */
        }
        fprintf(r->out, " }, fault: broker.stop, target: { broker: %u }, for: %ds }\n",
                brokers - 1 - r->lost_region - 2 * i, RESTART_FOR);
        r->faults++;
    }
}

/* The caller ends the line. */
static void begin_step(struct rehearsal *r, const char *action) {
    uint32_t steps_of_failover = 1 + r->pair_count;
    if (r->steps == 0) {
        fprintf(r->out, "  - { at: %ds", LOSS_AT + REACTION);
    } else if (r->steps == steps_of_failover) {
        fprintf(r->out, "  - { after: { previous: recovered, fault: %u }", r->faults);
    } else if (r->steps == 1) {
        fprintf(r->out, "  - { after: { previous: completed, delay: %ds }", REACTION);
    } else { /* a copy must wait for the last flush */
        fprintf(r->out, "  - { after: { previous: %s }",
                strcmp(action, "copySink") == 0 ? "recovered" : "completed");
    }
    fprintf(r->out, ", do: %s", action);
    r->steps++;
}

static void put_lost_brokers(const struct rehearsal *r) {
    for (uint32_t id = r->lost_region; id < r->scenario->cluster.brokers; id += 2) {
        fprintf(r->out, "%s%u", id < 2 ? "" : ",", id);
    }
}

static void put_failover(struct rehearsal *r) {
    fputs("steps:\n  # Failover\n", r->out);
    begin_step(r, "request");
    fputs(", request: \"PATCH /cluster?force=true\",\n      body: '{\"brokers\":{\"remove\":[",
          r->out);
    put_lost_brokers(r);
    fputs("]}}' }\n", r->out);
    for (uint32_t i = 0; i < r->pair_count; i++) {
        begin_step(r, "disableExporter");
        fprintf(r->out, ", exporter: \"%s\" }\n", r->pairs[i].lost->id);
    }
}

static void put_exporters_failback(struct rehearsal *r) {
    begin_step(r, "pauseExporting }\n");
    for (uint32_t i = 0; i < r->pair_count; i++) {
        if (has_own_service(r, i)) {
            begin_step(r, "copySink");
            fprintf(r->out, ", exporter: \"%s\", source: \"%s\" }\n", r->pairs[i].lost->id,
                    r->pairs[i].surviving->id);
        }
    }
    for (uint32_t i = 0; i < r->pair_count; i++) {
        begin_step(r, "enableExporter");
        fprintf(r->out, ", exporter: \"%s\", initializeFrom: \"%s\" }\n", r->pairs[i].lost->id,
                r->pairs[i].surviving->id);
    }
    begin_step(r, "resumeExporting }\n");
}

static void put_failback(struct rehearsal *r) {
    fputs("  # Failback\n", r->out);
    if (r->pair_count > 0) {
        put_exporters_failback(r);
    } else {
        fputs("  # No two exporters write to one search engine each, so none is switched.\n",
              r->out);
    }
    begin_step(r, "request");
    fputs(", request: PATCH /cluster,\n      body: '{\"brokers\":{\"add\":[", r->out);
    put_lost_brokers(r);
    fprintf(r->out, "]},\"partitions\":{\"replicationFactor\":%u}}' }\n",
            r->scenario->cluster.replication_factor);
}

void sim_write_region_rehearsal(const struct sim_scenario *scenario, uint32_t lost_region,
                                FILE *out) {
    static const char *const types[] = {"camunda", "elasticsearch"};
    struct rehearsal r = {.scenario = scenario, .lost_region = lost_region, .out = out};
    for (size_t i = 0; i < sizeof types / sizeof types[0]; i++) {
        if (!add_pair(&r, types[i], true)) {
            add_pair(&r, types[i], false);
        }
    }
    fprintf(out, "\nquestion: What do the loss of region %u and its return cost?\n", lost_region);
    put_faults(&r);
    put_failover(&r);
    put_failback(&r);
    fprintf(out,
            "expect:\n  - { that: answer, step: 1, status: 202 }\n"
            "  - { that: answer, step: %u, status: 202 }\nverify: brief\n",
            r.steps);
}
