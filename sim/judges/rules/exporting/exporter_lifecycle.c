/* Judge exporter-lifecycle, in detail: an exporter instance is configured once and first, opened at
 * most once and only by an active director, called with records and timers only between open and
 * close, closed at most once; and no instance that was opened is destroyed unclosed while its
 * broker runs.
 *
 * Scope: every instance of every broker incarnation.
 * Sound: that is how a director treats its exporters; a broker that dies closes nothing. An
 * instance whose open failed was not opened; with the quirk failed-open-is-tried-again it may be
 * opened again if its plugin knows that, and with unopened-exporters-are-closed whoever was
 * configured is closed. Under the quirk that a failed director stays down nobody closes its
 * exporters, which is what this judge then shows.
 * Evidence: facts PLUGIN_CALL (in order), PLUGIN_RETURN (open); claim DIRECTOR for the mode.
 * Memory: 24 bytes per broker, partition and exporter. */
#include "sim/judges/rule.h"

enum stage { FRESH, CONFIGURED, OPENING, NOT_OPENED, OPENED, CLOSED, TO_CLOSE, TO_REOPEN };

struct life {
    uint64_t instance, incarnation;
    uint32_t stage; /* enum stage */
    bool known;
    bool started;      /* by a director, since the replica's services were installed */
    uint32_t restarts; /* that something has happened to explain */
};

static bool has_quirk(const struct sim_judges *b, enum wg_quirk quirk) {
    return (b->setup->quirks & wg_quirk_bit(quirk)) != 0;
}

static bool may_open(const struct sim_judges *b, const struct life *life) {
    return life->stage == CONFIGURED || life->stage == TO_REOPEN ||
           (life->stage == NOT_OPENED && has_quirk(b, WG_QUIRK_OPEN_TRIED_AGAIN));
}

static bool may_close(const struct sim_judges *b, const struct life *life) {
    bool unopened = life->stage == CONFIGURED || life->stage == NOT_OPENED;
    return life->stage == OPENED || life->stage == TO_CLOSE ||
           (unopened && has_quirk(b, WG_QUIRK_CLOSE_UNOPENED));
}

/* The stage that a call needs, and the one it leads to. */
static bool fits(const struct sim_judges *b, const struct life *life, const struct sim_fact *call,
                 bool active, uint32_t *ret_next) {
    *ret_next = life->stage;
    switch (call->c) {
    case WG_PLUGIN_CONFIGURE:
        *ret_next = CONFIGURED;
        return life->stage == FRESH;
    case WG_PLUGIN_OPEN:
        *ret_next = OPENING;
        return may_open(b, life) && active;
    case WG_PLUGIN_EXPORT:
    case WG_PLUGIN_TIMER:
        return life->stage == OPENED;
    case WG_PLUGIN_CLOSE:
        *ret_next = life->stage == TO_CLOSE ? TO_REOPEN : CLOSED;
        return may_close(b, life);
    case WG_PLUGIN_DESTROY:
        *ret_next = CLOSED;
        return life->stage != OPENED && life->stage != TO_CLOSE;
    default:
        return true;
    }
}

static const char *name_of(uint64_t call) {
    static const char *const names[] = {"validated", "configured", "opened", "given a record",
                                        "called by its timer", "closed", "destroyed"};
    return call < sizeof names / sizeof *names ? names[call] : "called";
}

static struct life *life_of(const struct sim_judges *b, const struct sim_fact *fact) {
    uint32_t replica = judge_replica_number(b, fact->node, fact->partition);
    return judge_state(b, RULE_EXPORTER_LIFECYCLE,
                       replica * b->setup->exporter_count + (uint32_t)fact->b);
}

static const char *reason_of(uint32_t stage, bool active) {
    switch (stage) {
    case FRESH:
        return "called-before-configure";
    case CONFIGURED:
        return active ? "called-before-open" : "called-by-inactive-director";
    case NOT_OPENED:
        return "called-after-failed-open";
    case OPENED:
        return "called-while-open";
    case TO_CLOSE:
        return "not-reopened";
    default:
        return "called-after-close";
    }
}

static void on_call(struct sim_judges *b, const struct sim_fact *fact) {
    judge_weigh(b, RULE_EXPORTER_LIFECYCLE);
    struct life *life = life_of(b, fact);
    uint64_t incarnation = b->brokers[fact->node].incarnation;
    if (!life->known || life->instance != fact->a || life->incarnation != incarnation) {
        *life = (struct life){fact->a, incarnation, FRESH, true, life->started, life->restarts};
    }
    uint32_t next;
    bool active = judge_replica(b, fact->node, fact->partition)->director == 1;
    if (!fits(b, life, fact, active, &next)) {
        judge_violate(b, RULE_EXPORTER_LIFECYCLE, sim_reason(reason_of(life->stage, active)),
                      SIM_BLAME_ENGINE, fact->partition, (int32_t)fact->b,
                      "broker %u: instance %llu of exporter %s was %s %s", fact->node,
                      (unsigned long long)fact->a, judge_exporter_id(b, (uint32_t)fact->b),
                      name_of(fact->c),
                      life->stage == FRESH        ? "before it was configured"
                      : life->stage == CONFIGURED ? active ? "before it was opened"
                                                           : "by an inactive director"
                      : life->stage == NOT_OPENED ? "after its open call had failed"
                      : life->stage == OPENED     ? "while it was open"
                      : life->stage == TO_CLOSE   ? "although it had asked to be reopened"
                                                  : "after it was closed");
    }
    life->stage = next;
}

static struct life *lives_of(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    return life_of(b, &(struct sim_fact){.node = node, .partition = p});
}

/* The director restarts with all its exporters. */
__attribute__((noinline)) static void allow_restart(struct sim_judges *b,
                                                    const struct sim_fact *fact) {
    struct life *lives = lives_of(b, fact->node, fact->partition);
    for (uint32_t e = 0; e < b->exporter_count; e++) {
        lives[e].restarts += lives[e].restarts == 0;
    }
}

static void on_transition(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    for (uint32_t e = 0; e < b->exporter_count; e++) {
        lives_of(b, node, claim->partition)[e].started = false;
    }
}

static void on_process(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; judge_knows(b, fact->node, p); p++) {
        on_transition(b, fact->node, &(struct wg_claim){.partition = p});
    }
}

/* A start that was in progress may not have seen the new setting, so another may follow. */
static void on_setting(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    if (claim->a < b->exporter_count) {
        lives_of(b, node, claim->partition)[claim->a].restarts = 2;
    }
}

static void on_start(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    if (claim->a >= b->exporter_count) {
        return;
    }
    struct life *life = &lives_of(b, node, claim->partition)[claim->a];
    if (life->started && life->restarts == 0) {
        judge_violate(b, RULE_EXPORTER_LIFECYCLE, sim_reason("restarted-without-cause"),
                      SIM_BLAME_ENGINE, claim->partition, (int32_t)claim->a,
                      "broker %u restarted exporter %s, although its role and the exporter's "
                      "setting are unchanged and no exporter has failed",
                      node, judge_exporter_id(b, (uint32_t)claim->a));
    }
    life->started = true;
    life->restarts -= life->restarts > 0;
}

static void on_return(struct sim_judges *b, const struct sim_fact *fact) {
    if ((fact->c & 0xff) != WG_PLUGIN_OK && fact->c >> 8 != WG_PLUGIN_EXPORT &&
        fact->c >> 8 != WG_PLUGIN_CLOSE) {
        allow_restart(b, fact);
    }
    if (fact->c >> 8 != WG_PLUGIN_OPEN) {
        return;
    }
    struct life *life = life_of(b, fact);
    if (life->instance == fact->a && life->stage == OPENING) {
        life->stage = (fact->c & 0xff) == WG_PLUGIN_OK ? OPENED : NOT_OPENED;
    }
}

static void on_contract(struct sim_judges *b, const struct sim_fact *fact) {
    struct life *life = life_of(b, fact);
    if (fact->c == SIM_CONTRACT_REOPEN && life->instance == fact->a && life->stage == OPENED) {
        life->stage = TO_CLOSE;
    } else if (fact->c == SIM_CONTRACT_REPLAY_GRANTED) { /* compaction may overtake it */
        allow_restart(b, fact);
    }
}

const struct judge_rule judge_exporter_lifecycle_rule = {
    .id = "exporter-lifecycle",
    .demand =
        "Every exporter instance is configured once, before any other call. It is opened at most "
        "once and only by an active director, called only while it is open, and closed before it "
        "is destroyed. An instance that asks to be reopened, and no other, is closed and opened "
        "again before its next record. An instance is replaced only after a change of role or of "
        "its setting, a failed configure, open or timer call, or a replay.",
    .scope = "Every instance in every broker process. A process that is killed does not close its "
             "instances.",
    .copies = JUDGE_PER_REPLICA_STREAM,
    .bytes = sizeof(struct life),
    .on = {.fact[SIM_FACT_PLUGIN_CALL] = on_call,
           .fact[SIM_FACT_PLUGIN_CONTRACT] = on_contract,
           .fact[SIM_FACT_PLUGIN_RETURN] = on_return,
           .fact[SIM_FACT_BROKER_START] = on_process,
           .claim[WG_CLAIM_TRANSITION] = on_transition,
           .claim[WG_CLAIM_EXPORTER_SETTING] = on_setting,
           .claim[WG_CLAIM_EXPORTER_START] = on_start},
};
