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

static const char *reason_id(enum sim_breach breach) {
    switch (breach) {
    case SIM_BREACH_PHASE:
        return "call-not-allowed";
    case SIM_BREACH_RESULT:
        return "invalid-result";
    case SIM_BREACH_FATAL:
        return "returned-fatal";
    case SIM_BREACH_ACK:
        return "negative-position";
    case SIM_BREACH_LIMIT:
        return "limit-exceeded";
    case SIM_BREACH_ARGUMENT:
        return "invalid-argument";
    case SIM_BREACH_FORK:
        return "forked";
    case SIM_BREACH_TOO_MANY_ACTIONS:
        return "too-many-actions";
    case SIM_BREACH_METADATA_TOO_LARGE:
        return "metadata-too-large";
    case SIM_BREACH_INVALID_FILTER:
        return "invalid-filter";
    case SIM_BREACH_INVALID_DELAY:
        return "invalid-delay";
    case SIM_BREACH_NOTHING_PENDING:
        return "nothing-pending";
    case SIM_BREACH_WRONG_RECORD_SKIPPED:
        return "wrong-record-skipped";
    case SIM_BREACH_WRONG_RECORD_JSON:
        return "wrong-record-json";
    case SIM_BREACH_INVALID_FILE_NAME:
        return "invalid-file-name";
    case SIM_BREACH_INVALID_HTTP_REQUEST:
        return "invalid-http-request";
    case SIM_BREACH_INVALID_HTTP_RESPONSE:
        return "invalid-http-response";
    case SIM_BREACH_EXCHANGE_IN_USE:
        return "exchange-in-use";
    case SIM_BREACH_TOO_MANY_METRICS:
        return "too-many-metrics";
    case SIM_BREACH_INVALID_METRIC:
        return "invalid-metric";
    case SIM_BREACH_NO_TIMEOUT:
        return "no-timeout";
    case SIM_BREACH_MISCONFIGURED:
        return "misconfigured";
    case SIM_BREACH_BACKLOG:
        return "backlog-unbounded";
    case SIM_BREACH_RESOURCES:
        return "resources-outlive-close";
    case SIM_BREACH_ERROR_LEAK:
        return "leak-at-errors";
    case SIM_BREACH_UNOPENED_CLOSE:
        return "close-without-open-fails";
    case SIM_BREACH_UNKNOWN_ARGUMENT:
        return "unknown-argument-accepted";
    case SIM_BREACH_LICENSE_KEY:
        return "license-key-logged";
    case SIM_BREACH_DATABASE_FORGOTTEN:
        return "database-forgotten";
    case SIM_BREACH_STACK_GROWS:
        return "stack-grows";
    case SIM_BREACH_RETRY_GROWS:
        return "retry-grows";
    case SIM_BREACH_CLOSE_BLOCKS:
        return "close-blocks";
    case SIM_BREACH_MEMORY_GROWS:
        return "memory-grows";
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
