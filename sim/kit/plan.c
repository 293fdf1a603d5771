/* From bytes to a plan, and from a plan to a scenario. The first bytes decide cluster and faults,
 * the rest the records: a mutation of one leaves the other as it was. */
#include "sim/kit/plan.h"

#include "sim/kit/cases.h"
#include "sim/kit/hostile.h"
#include "sim/kit/own_load.h"
#include "sim/kit/text_stream.h"
#include "sim/scenario/scenario_load.h"
#include "sim/world/spec/stand_in.h"

#define FAULTS_MAX 5u
#define LARGE_EVERY 32u
#define SMALL_INPUT 512u
#define SETTING_BYTES 32u
#define GENERIC_LENGTH (sizeof "sink.down" - 1)
#define OUTAGE "fault: sink.down,"
#define LEADER ", target: { leaderOf: 1 }"

static const char *const faults[] = {
    "broker.kill" LEADER,
    "broker.stop" LEADER,
    "sink.down",
    "sink.down",
    "sink.slow",
    "exporter.error",
    "broker.powerLoss" LEADER,
    "broker.pause" LEADER,
    "exporting.pause",
    "exporting.softPause",
    "exporter.disable, exporter: @",
    "clock.jump, by: -1h" LEADER,
    "clock.jump, by: 25h" LEADER,
    "network.partition" LEADER, /* last: not with one broker */
};

/* Those after which a correct exporter has lost nothing. */
static const char *const service_faults[] = {
    "service.answerLoss",
    "service.reset",
    "service.busy",
    "service.error",
    "service.truncated",
    "service.tooLarge",
    "service.denied",
    "service.readOnly",
    "service.itemBusy",
    "service.itemError",
    "service.redirect",
    "service.gatewayError, times: 2", /* a client may wait for Retry-After in real time */
    "service.gatewayError, status: badGateway, interim: continue",
    "service.malformed, damage: chunkSize",
    "service.malformed, damage: garbage",
    "service.blackHole"};
static const char *const tcp_faults[] = {"tcp.reset, times: 1", "tcp.reset",
                                         "tcp.responseLoss, times: 1", "tcp.responseLoss"};
static const char *const database_faults[] = {"db.error, times: 1",
                                              "db.error, error: deadlock, times: 1",
                                              "db.error, error: conflict",
                                              "db.error, error: diskFull",
                                              "db.readOnly",
                                              "db.shutdown",
                                              "db.overloaded"};
static const char *const file_faults[] = {"file.error, times: 1", "file.error, errno: ENOSPC",
                                          "file.shortWrite, times: 1", "file.syncError, times: 1"};

#define CANDIDATES_MAX                                                                             \
    (KIT_COUNT(faults) + KIT_COUNT(service_faults) + 2 * KIT_COUNT(tcp_faults) +                   \
     KIT_COUNT(database_faults))

static uint32_t add_sink_faults(const struct kit_target *target, const char **list) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < KIT_COUNT(service_faults); i++) {
        /* A client of its own would wait for its timeout in real time. */
        bool is_slow = target->exporter->isolated != 0 && i + 1 == KIT_COUNT(service_faults);
        if (!is_slow && kit_target_fits_fault(target, service_faults[i])) {
            list[count++] = service_faults[i];
        }
    }
    for (uint32_t i = 0; target->exporter->proxy != NULL && i < 2 * KIT_COUNT(tcp_faults); i++) {
        list[count++] = tcp_faults[i / 2];
    }
    for (uint32_t i = 0; target->exporter->proxy != NULL && i < KIT_COUNT(database_faults); i++) {
        list[count++] = database_faults[i];
    }
    for (uint32_t i = 0; kit_target_has_files(target) && i < 2 * KIT_COUNT(file_faults); i++) {
        list[count++] = file_faults[i / 2];
    }
    return count;
}

static const char *choose_fault(struct kit_input *input, uint32_t brokers,
                                const struct kit_target *target) {
    const char *list[CANDIDATES_MAX];
    uint32_t count = KIT_COUNT(faults) - (brokers == 1);
    memcpy(list, faults, sizeof faults);
    count += add_sink_faults(target, list + count);
    return list[kit_choose(input, count)];
}

static void put_faults(struct kit_input *input, uint32_t brokers, const struct kit_target *target,
                       uint32_t seconds, FILE *out) {
    static const char *const lengths[] = {"1s", "100ms", "3s", "8s", "20s"};
    uint32_t count = kit_choose(input, FAULTS_MAX + 1);
    fputs(count == 0 ? "" : "faults:\n", out);
    for (uint32_t i = 0; i < count; i++) {
        const char *fault = choose_fault(input, brokers, target);
        uint32_t when = kit_choose(input, 256);
        if (when % 8 == 7) {
            fprintf(out, "  - { after: { event: exporter.ack, nth: %u }", 1 + when / 64);
        } else {
            fprintf(out, "  - { at: %ums", when * seconds * 1000 / 256);
        }
        fprintf(out, ", fault: %s, for: %s }\n", fault, KIT_PICK(input, lengths));
    }
}

void kit_put_cluster(const struct kit_target *target, const char *keys, FILE *out) {
    fputs("cluster: { ", out);
    if (target->source->cluster.has_version) {
        fprintf(out, "version: \"%s\", ", kit_target_version(target));
    }
    /* A case that sets `deployments` brings its own load. */
    if (target->workload != NULL && (keys == NULL || strstr(keys, "deployments") == NULL)) {
        kit_put_own_cluster_keys(target, out);
    }
    fprintf(out, "%s, distributionInterval: 2s }\n", keys == NULL ? KIT_ONE_BROKER : keys);
}

static char *make_setting(struct kit_input *input, bool small, const struct kit_target *target) {
    static const uint32_t lengths[] = {2, 5, 10, 20};
    uint32_t brokers = kit_choose(input, 2) == 1 && !small ? 3 : 1;
    uint32_t partitions = kit_choose(input, 4) == 3 ? 2 : 1;
    bool quirks = kit_choose(input, 4) == 3;
    uint32_t seconds = small ? 2 + kit_choose(input, 2) : KIT_PICK(input, lengths);
    uint32_t rate = (small ? 1 : 2) + kit_choose(input, small ? 1 : 4);
    struct kit_text text;
    FILE *out = kit_text_open(&text);
    char keys[160];
    snprintf(keys, sizeof keys, "brokers: %u, replicationFactor: %u, partitions: %u%s", brokers,
             brokers, partitions,
             quirks ? ", quirks: [unopened-exporters-are-closed, failed-open-is-tried-again]" : "");
    kit_put_cluster(target, keys, out);
    char load[48];
    snprintf(load, sizeof load, "rate: %u/s, until: %us", rate, seconds);
    if (target->workload != NULL) {
        kit_put_own_load(target, load, out);
    } else {
        fprintf(out,
                "workload: [{ process: one-task, %s, failures: 20%%, variables: 16B, "
                "workers: { timeout: 1s } }]\n",
                load);
    }
    fputs("verify: brief\n", out);
    put_faults(input, brokers, target, seconds, out);
    return kit_text_close(&text);
}

struct kit_plan kit_plan_of_input(const struct kit_target *target, struct kit_input input,
                                  bool small) {
    struct kit_input head = {input.bytes, input.left < SETTING_BYTES ? input.left : SETTING_BYTES};
    struct kit_input rest = {input.bytes + head.left, input.left - head.left};
    struct kit_plan plan = {.checks_leaks = target->checks_leaks};
    plan.seed = 1 + kit_choose(&head, 256);
    plan.neighbour = kit_choose(&head, 8) == 7 ? "mode: fails, chance: 3, mendAfter: 20s" : NULL;
    plan.records_from = kit_choose(&head, small ? 16 : 256);
    plan.yaml = make_setting(&head, small, target);
    plan.records = target->log_only ? NULL : kit_records_of_input(target, &rest);
    return plan;
}

struct kit_plan kit_plan_of_seed(const struct kit_target *target, uint64_t seed) {
    uint8_t bytes[KIT_INPUT_MAX];
    /* Each broker of an isolated exporter is a process to start, and each record a round trip. */
    bool small = target->exporter->isolated != 0 && wg_hash_mix(seed, 1) % LARGE_EVERY != 0;
    size_t size = small ? SMALL_INPUT : sizeof bytes;
    return kit_plan_of_input(target, kit_input_of_seed(seed, bytes, size), small);
}

void kit_plan_done(struct kit_plan *plan) {
    free(plan->yaml);
    json_decref(plan->records);
    *plan = (struct kit_plan){0};
}

/* What stands for `sink.down` and `sink.slow` with this exporter's sink; NULL = these themselves.
 */
static const char *fault_for(const struct kit_target *target, const char *text) {
    bool is_down = strncmp(text, "sink.down", GENERIC_LENGTH) == 0;
    if (target->exporter->service != 0 && is_down) {
        return "service.refused";
    }
    if (target->exporter->service != 0 && strncmp(text, "sink.slow", GENERIC_LENGTH) == 0) {
        return "service.slow";
    }
    return is_down && kit_target_has_files(target) ? "file.error" : NULL;
}

static bool is_shared_outage(const struct kit_target *target, const char *text) {
    return strncmp(text, OUTAGE, strlen(OUTAGE)) == 0 && fault_for(target, "sink.down") == NULL;
}

void kit_put_for_target(const char *text, const struct kit_target *target, FILE *out) {
    while (*text != '\0') {
        const char *fault = fault_for(target, text);
        if (fault != NULL) {
            fputs(fault, out);
            text += GENERIC_LENGTH;
        } else if (is_shared_outage(target, text)) {
            /* A neighbour that rejects records would keep them from the exporter under test. */
            fprintf(out, OUTAGE " exporter: \"%s\",", target->exporter->id);
            text += strlen(OUTAGE);
        } else if (text[0] == '@' && (text[1] == ',' || text[1] == ' ')) {
            fprintf(out, "\"%s\"", target->exporter->id);
            text++;
        } else {
            fputc(*text++, out);
        }
    }
}

char *kit_plan_scenario(const struct kit_plan *plan, const struct kit_target *target,
                        const char *name) {
    struct kit_text text;
    FILE *out = kit_text_open(&text);
    fprintf(out, "apiVersion: " SIM_SCENARIO_API "\nname: %s\n%s", name, target->yaml);
    if (plan->neighbour != NULL) {
        fprintf(out, "  - { id: its-neighbour, type: faulty, args: { %s } }\n", plan->neighbour);
    }
    kit_put_for_target(plan->yaml, target, out);
    fputs(plan->checks_leaks ? "leaks: check\n" : "", out);
    fputs(json_array_size(plan->records) == 0 ? "" : "records:\n", out);
    for (size_t i = 0; i < json_array_size(plan->records); i++) {
        char *json = json_dumps(json_array_get(plan->records, i), JSON_ENSURE_ASCII);
        sim_stand_in_dump(i == 0 ? plan->records_from : 0, json, out);
        free(json);
    }
    return kit_text_close(&text);
}
