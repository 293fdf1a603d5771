/* Judge plugin-contract: the rule at the end says what it demands.
 *
 * Sound: the world is the host itself and tells each breach where it refuses or bends the request.
 * Evidence: facts PLUGIN_BREACH.
 * Memory: none. */
#include "sim/judges/rule.h"

/* The host watches what a plugin does during its calls. */
static void on_return(struct sim_judges *b, const struct sim_fact *fact) {
    (void)fact;
    judge_weigh(b, RULE_PLUGIN_CONTRACT);
}

static const struct {
    enum sim_breach breach;
    const char *id;
} breach_ids[] = {
    {SIM_BREACH_PHASE, "call-not-allowed"},
    {SIM_BREACH_RESULT, "invalid-result"},
    {SIM_BREACH_FATAL, "returned-fatal"},
    {SIM_BREACH_ACK, "negative-position"},
    {SIM_BREACH_LIMIT, "limit-exceeded"},
    {SIM_BREACH_ARGUMENT, "invalid-argument"},
    {SIM_BREACH_FORK, "forked"},
    {SIM_BREACH_TOO_MANY_ACTIONS, "too-many-actions"},
    {SIM_BREACH_METADATA_TOO_LARGE, "metadata-too-large"},
    {SIM_BREACH_INVALID_FILTER, "invalid-filter"},
    {SIM_BREACH_INVALID_DELAY, "invalid-delay"},
    {SIM_BREACH_NOTHING_PENDING, "nothing-pending"},
    {SIM_BREACH_WRONG_RECORD_SKIPPED, "wrong-record-skipped"},
    {SIM_BREACH_WRONG_RECORD_JSON, "wrong-record-json"},
    {SIM_BREACH_INVALID_FILE_NAME, "invalid-file-name"},
    {SIM_BREACH_INVALID_HTTP_REQUEST, "invalid-http-request"},
    {SIM_BREACH_INVALID_HTTP_RESPONSE, "invalid-http-response"},
    {SIM_BREACH_EXCHANGE_IN_USE, "exchange-in-use"},
    {SIM_BREACH_TOO_MANY_METRICS, "too-many-metrics"},
    {SIM_BREACH_INVALID_METRIC, "invalid-metric"},
    {SIM_BREACH_NO_TIMEOUT, "no-timeout"},
    {SIM_BREACH_MISCONFIGURED, "misconfigured"},
    {SIM_BREACH_BACKLOG, "backlog-unbounded"},
    {SIM_BREACH_RESOURCES, "resources-outlive-close"},
    {SIM_BREACH_ERROR_LEAK, "leak-at-errors"},
    {SIM_BREACH_UNOPENED_CLOSE, "close-without-open-fails"},
    {SIM_BREACH_UNKNOWN_ARGUMENT, "unknown-argument-accepted"},
    {SIM_BREACH_LICENSE_KEY, "license-key-logged"},
    {SIM_BREACH_DATABASE_FORGOTTEN, "database-forgotten"},
    {SIM_BREACH_STACK_GROWS, "stack-grows"},
    {SIM_BREACH_RETRY_GROWS, "retry-grows"},
    {SIM_BREACH_RETRY_STORM, "retries-without-pause"},
    {SIM_BREACH_BACK_OFF_GROWS, "back-off-grows"},
    {SIM_BREACH_CLOSE_BLOCKS, "close-blocks"},
    {SIM_BREACH_MEMORY_GROWS, "memory-grows"},
};

static const char *reason_id(enum sim_breach breach) {
    for (size_t i = 0; i < sizeof breach_ids / sizeof *breach_ids; i++) {
        if (breach_ids[i].breach == breach) {
            return breach_ids[i].id;
        }
    }
    return "unknown";
}

static struct sim_reason reason_of(const struct sim_fact *fact) {
    enum sim_breach breach = (enum sim_breach)(fact->more | fact->c);
    bool has_position = breach == SIM_BREACH_FATAL || breach == SIM_BREACH_NOTHING_PENDING ||
                        breach == SIM_BREACH_WRONG_RECORD_SKIPPED;
    return sim_reason_position(reason_id(breach), has_position ? (wg_position)fact->d : 0);
}

static void on_breach(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->b >= b->setup->exporter_count) {
        return;
    }
    uint32_t blame =
        fact->more == SIM_BREACH_MISCONFIGURED ? SIM_BLAME_CONFIGURATION : SIM_BLAME_PLUGIN;
    judge_violate(b, RULE_PLUGIN_CONTRACT, reason_of(fact), blame, fact->partition,
                  (int32_t)fact->b, "exporter %s on broker %u %.*s",
                  judge_exporter_id(b, (uint32_t)fact->b), fact->node, (int)fact->len,
                  (const char *)fact->ptr);
}

const struct judge_rule judge_plugin_contract_rule = {
    .id = "plugin-contract",
    .demand =
        "A plugin follows the rules of `exporter.h`: it calls host functions only when allowed, "
        "returns valid results and never FATAL, passes no negative positions or delays, stays "
        "within the limits, and does not fork. Its own HTTP client times out within "
        "`sink.stallLimit` (by default 30 s, or 10 minutes with clock jumps) "
        "if a service never responds. A failing request does not keep growing while no new record "
        "arrives. With "
        "`close: check` it closes cleanly, and with `maxBacklog` it limits its buffer. With "
        "`leaks: check`, the memory of a program or JAR does not grow with every record. With "
        "`contract`, a strict configuration rejects an unknown argument, and the licence key is "
        "not logged.",
    .scope =
        "Every instance except those created for validation. Acknowledging a position again, or a "
        "lower one, is allowed and has no effect.",
    .blame = "plugin; configuration if a library or a part of the API is missing",
    .on = {.fact[SIM_FACT_PLUGIN_RETURN] = on_return, .fact[SIM_FACT_PLUGIN_BREACH] = on_breach},
};
