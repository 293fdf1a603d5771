/* From bytes to a plan, and from a plan to a scenario. The first bytes decide cluster and faults,
 * the rest the records: a mutation of one leaves the other as it was. */
#include "sim/kit/plan.h"

#include "sim/kit/hostile.h"
#include "sim/kit/text_stream.h"
#include "sim/scenario/scenario_load.h"
#include "sim/spec/stand_in.h"

#define FAULTS_MAX 5u
#define SETTING_BYTES 32u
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

/* Those after which a right exporter has lost nothing. */
static const char *const service_faults[] = {"service.answerLoss", "service.reset",
                                             "service.busy",       "service.error",
                                             "service.blackHole",  "service.truncated"};

static const char *choose_fault(struct kit_input *input, uint32_t brokers, bool has_service) {
    uint32_t common = KIT_COUNT(faults) - (brokers == 1);
    uint32_t chosen = kit_choose(input, common + (has_service ? KIT_COUNT(service_faults) : 0));
    return chosen < common ? faults[chosen] : service_faults[chosen - common];
}

static void put_faults(struct kit_input *input, uint32_t brokers, bool has_service,
                       uint32_t seconds, FILE *out) {
    static const char *const lengths[] = {"1s", "100ms", "3s", "8s", "20s"};
    uint32_t count = kit_choose(input, FAULTS_MAX + 1);
    fputs(count == 0 ? "" : "faults:\n", out);
    for (uint32_t i = 0; i < count; i++) {
        const char *fault = choose_fault(input, brokers, has_service);
        uint32_t when = kit_choose(input, 256);
        if (when % 8 == 7) {
            fprintf(out, "  - { after: { event: exporter.ack, nth: %u }", 1 + when / 64);
        } else {
            fprintf(out, "  - { at: %ums", when * seconds * 1000 / 256);
        }
        fprintf(out, ", fault: %s, for: %s }\n", fault, KIT_PICK(input, lengths));
    }
}

static char *make_setting(struct kit_input *input, bool small, bool has_service) {
    static const uint32_t lengths[] = {2, 5, 10, 20};
    uint32_t brokers = kit_choose(input, 2) == 1 && !small ? 3 : 1;
    uint32_t partitions = kit_choose(input, 4) == 3 ? 2 : 1;
    bool quirks = kit_choose(input, 4) == 3;
    uint32_t seconds = lengths[kit_choose(input, small ? 2 : KIT_COUNT(lengths))];
    uint32_t rate = 2 + kit_choose(input, small ? 1 : 4);
    struct kit_text text;
    FILE *out = kit_text_open(&text);
    fprintf(out,
            "cluster: { brokers: %u, replicationFactor: %u, partitions: %u, "
            "distributionInterval: 2s%s }\n",
            brokers, brokers, partitions,
            quirks ? ", quirks: [unopened-exporters-are-closed, failed-open-is-tried-again]" : "");
    fprintf(out,
            "workload: [{ process: one-task, rate: %u/s, until: %us, failures: 20%%, "
            "variables: 16B, trickle: 4s }]\n",
            rate, seconds);
    put_faults(input, brokers, has_service, seconds, out);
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
    plan.yaml = make_setting(&head, small, target->exporter->service != 0);
    plan.records = target->log_only ? NULL : kit_records_of_input(&target->traits.filter, &rest);
    return plan;
}

struct kit_plan kit_plan_of_seed(const struct kit_target *target, uint64_t seed) {
    uint8_t bytes[KIT_INPUT_MAX];
    return kit_plan_of_input(target, kit_input_of_seed(seed, bytes, sizeof bytes), false);
}

void kit_plan_done(struct kit_plan *plan) {
    free(plan->yaml);
    json_decref(plan->records);
    *plan = (struct kit_plan){0};
}

void kit_put_for_target(const char *text, const struct kit_target *target, FILE *out) {
    static const char *const renamed[][2] = {{"sink.down", "service.refused"},
                                             {"sink.slow", "service.slow"}};
    while (*text != '\0') {
        uint32_t i = target->exporter->service == 0 ? KIT_COUNT(renamed) : 0;
        while (i < KIT_COUNT(renamed) && strncmp(text, renamed[i][0], strlen(renamed[i][0])) != 0) {
            i++;
        }
        if (i < KIT_COUNT(renamed)) {
            fputs(renamed[i][1], out);
            text += strlen(renamed[i][0]);
        } else if (*text == '@') {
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
