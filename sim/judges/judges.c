/* Hands each fact and claim to those who listen (audience.c), and keeps the verdicts.
 *
 * Takes world facts and engine claims in the order in which they happened; gives violations and
 * export statistics. What must hold of the input: facts of one job come in the order of its calls;
 * a SINK_DURABLE comes before the PLUGIN_ACK that relies on it; a broker's facts and claims lie
 * between its BROKER_START and BROKER_END (DISK_POWER_LOST may come later). */
#include "sim/judges/judge.h"

#include "sim/base/memory.h"
#include "sim/base/reasons.h"
#include "sim/judges/restored.h"
#include "sim/judges/elements.h"
#include "sim/judges/rule.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define KEPT_PER_RULE 20u

const struct judge_rule *const judge_rules[RULE_COUNT] = {
#define RULE_ENTRY(name, file, ...) [RULE_##name] = &judge_##file##_rule,
    JUDGE_RULES(RULE_ENTRY, )
#undef RULE_ENTRY
};
_Static_assert(RULE_COUNT <= JUDGE_MOST_RULES, "raise JUDGE_MOST_RULES");

/* --- verdicts -------------------------------------------------------------------------------- */

static struct sim_violation *new_violation(struct sim_judges *b) {
    if (b->violation_count == b->violation_cap) {
        b->violation_cap = b->violation_cap == 0 ? 8 : b->violation_cap * 2;
        b->violations = sim_must_realloc(b->violations, b->violation_cap * sizeof *b->violations);
    }
    struct sim_violation *violation = &b->violations[b->violation_count++];
    memset(violation, 0, sizeof *violation);
    return violation;
}

/* Adds the type of the record if it is committed and still remembered. */
static struct sim_reason with_record_type(struct sim_judges *b, wg_partition_id partition,
                                          struct sim_reason reason) {
    assert(reason.id != NULL);
    reason.context = NULL;
    if (reason.has_record_type || reason.position <= 0 || partition == 0) {
        return reason;
    }
    const struct judge_canon_record *record =
        judge_canon_record(judge_canon(b, partition), reason.position);
    reason.has_record_type = record != NULL;
    reason.record_type = record == NULL ? 0 : record->record_type;
    return reason;
}

bool judge_violate(struct sim_judges *b, enum judge_rule_number rule, struct sim_reason reason,
                   uint32_t blame, wg_partition_id partition, int32_t exporter, const char *format,
                   ...) {
    assert(rule < RULE_COUNT && blame < JUDGE_BLAMES);
    assert(partition <= b->setup->partition_count);
    assert(exporter >= -1 && exporter < (int32_t)b->setup->exporter_count);
    if (b->goes_back || b->membership.has_lost_log || judge_is_exempt(b, rule, reason)) {
        return false;
    }
    struct judge_filed *filed = &b->filed[rule][blame];
    if (filed->count++ >= KEPT_PER_RULE) {
        bool first = filed->count == KEPT_PER_RULE + 1;
        filed->partition = first || filed->partition == partition ? partition : 0;
        filed->exporter = first || filed->exporter == exporter ? exporter : -1;
        return true;
    }
    sim_reason_require(judge_rules[rule]->id, reason.id);
    struct sim_violation *violation = new_violation(b);
    violation->invariant = judge_rules[rule]->id;
    violation->reason = with_record_type(b, partition, reason);
    violation->blame = blame;
    violation->at = b->now;
    violation->partition = partition;
    violation->exporter = exporter;
    va_list args;
    va_start(args, format);
    vsnprintf(violation->message, sizeof violation->message, format, args);
    va_end(args);
    return true;
}

void judge_withdraw(struct sim_judges *b, enum judge_rule_number rule, const char *reason,
                    uint32_t exporter, uint32_t filed) {
    uint32_t kept = 0;
    for (uint32_t i = 0; i < b->violation_count; i++) {
        const struct sim_violation *v = &b->violations[i];
        if (v->invariant != judge_rules[rule]->id || v->exporter != (int32_t)exporter ||
            strcmp(v->reason.id, reason) != 0) {
            b->violations[kept++] = *v;
        }
    }
    struct judge_filed *all = &b->filed[rule][SIM_BLAME_PLUGIN];
    uint64_t unkept = all->count > KEPT_PER_RULE ? all->count - KEPT_PER_RULE : 0;
    uint64_t unkept_others = unkept - (filed - (b->violation_count - kept));
    all->count = (uint32_t)(unkept_others > 0 ? KEPT_PER_RULE + unkept_others : all->count - filed);
    b->violation_count = kept;
}

static void tell_unkept(struct sim_judges *b) {
    for (uint32_t i = 0; i < RULE_COUNT * JUDGE_BLAMES; i++) {
        const struct judge_filed *filed = &b->filed[i / JUDGE_BLAMES][i % JUDGE_BLAMES];
        if (filed->count <= KEPT_PER_RULE) {
            continue;
        }
        struct sim_violation *violation = new_violation(b);
        violation->invariant = judge_rules[i / JUDGE_BLAMES]->id;
        violation->reason = sim_reason("unlisted");
        violation->reason.count = filed->count - KEPT_PER_RULE;
        violation->blame = i % JUDGE_BLAMES;
        violation->at = b->now;
        violation->partition = filed->partition;
        violation->exporter = filed->exporter;
        violation->stands_for_unlisted = true;
        snprintf(violation->message, sizeof violation->message,
                 "%u further violations of this invariant are not listed",
                 filed->count - KEPT_PER_RULE);
    }
}

enum judge_rule_number judge_rule_named(const char *id) {
    enum judge_rule_number rule = 0;
    while (rule < RULE_COUNT && strcmp(judge_rules[rule]->id, id) != 0) {
        rule++;
    }
    return rule;
}

bool sim_judges_report(struct sim_judges *judges, struct sim_reason reason,
                       const struct sim_violation *violation) {
    if (judge_is_exempt(judges, judge_rule_named(violation->invariant), reason)) {
        return false;
    }
    sim_reason_require(violation->invariant, reason.id);
    struct sim_violation *filed = new_violation(judges);
    *filed = *violation;
    filed->reason = with_record_type(judges, violation->partition, reason);
    return true;
}

/* --- life ------------------------------------------------------------------------------------ */

static uint32_t copies_of(const struct sim_judges *b, uint32_t copies) {
    uint32_t partitions = b->setup->partition_count;
    uint32_t counts[JUDGE_PER_REPLICA_STREAM + 1] = {
        [JUDGE_PER_RUN] = 1,
        [JUDGE_PER_PARTITION] = partitions,
        [JUDGE_PER_REPLICA] = partitions * b->setup->brokers,
        [JUDGE_PER_STREAM] = partitions * b->setup->exporter_count,
        [JUDGE_PER_REPLICA_STREAM] = partitions * b->setup->brokers * b->setup->exporter_count};
    return counts[copies];
}

void *judge_state(const struct sim_judges *b, enum judge_rule_number rule, uint32_t i) {
    assert(i < b->copies[rule]);
    return (uint8_t *)b->states[rule] + (size_t)i * judge_rules[rule]->bytes;
}

const char *judge_exporter_id(const struct sim_judges *b, uint32_t exporter) {
    const char *id = b->setup->exporters[exporter].id;
    return id != NULL ? id : "?";
}

/* Intents by their numbers in the protocol where no header of ours names them. */
enum { DEPLOYMENT_DISTRIBUTE = 2, DEPLOYMENT_DISTRIBUTION_COMPLETE = 1, DISTRIBUTION_ACKNOWLEDGE = 2 };

bool judge_frees_resources(uint32_t value_type, uint32_t intent) {
    return (value_type == WG_VT_JOB && (intent == WG_JOB_COMPLETE || intent == WG_JOB_FAIL)) ||
           (value_type == WG_VT_PROCESS_INSTANCE && intent == WG_PI_CANCEL) ||
           (value_type == WG_VT_DEPLOYMENT &&
            (intent == WG_DEPLOYMENT_CREATE || intent == DEPLOYMENT_DISTRIBUTE)) ||
           (value_type == WG_VT_DEPLOYMENT_DISTRIBUTION &&
            intent == DEPLOYMENT_DISTRIBUTION_COMPLETE) ||
           (value_type == WG_VT_COMMAND_DISTRIBUTION && intent == DISTRIBUTION_ACKNOWLEDGE);
}

static const char *rejection_name(uint32_t type) {
    static const char *const names[] = {
        "INVALID_ARGUMENT", "NOT_FOUND",        "ALREADY_EXISTS",
        "INVALID_STATE",    "PROCESSING_ERROR", "EXCEEDED_BATCH_RECORD_SIZE"};
    return type < sizeof names / sizeof *names ? names[type] : "unknown";
}

const char *judge_kind_name(const struct sim_judges *b, uint32_t kind, char *text) {
    const struct sim_judge_setup *setup = b->setup;
    uint8_t type = (uint8_t)(kind >> 8), intent = (uint8_t)kind;
    const char *named = setup->value_type_name == NULL ? NULL : setup->value_type_name(type);
    const char *what = setup->intent_name == NULL ? NULL : setup->intent_name(type, intent);
    char rejection[64] = "";
    if ((kind >> 16 & 0xff) == WG_REJECTION) {
        snprintf(rejection, sizeof rejection, "rejection (%s) of ", rejection_name(kind >> 24));
    }
    if (named != NULL && what != NULL) {
        snprintf(text, JUDGE_KIND_TEXT, "%s%s %s", rejection, named, what);
    } else {
        snprintf(text, JUDGE_KIND_TEXT, "%sintent %u of value type %u", rejection, intent, type);
    }
    return text;
}

uint32_t judge_exporter_number(const struct sim_judges *b, struct wg_bytes id) {
    uint32_t e = 0;
    for (; e < b->setup->exporter_count; e++) {
        const char *own = judge_exporter_id(b, e);
        if (strlen(own) == id.len && memcmp(own, id.ptr, id.len) == 0) {
            break;
        }
    }
    return e;
}

/* Those that know of the log, of replicas and of what brokers have stored. */
static void make_models_of_logs(struct sim_judges *b) {
    uint32_t replicas = copies_of(b, JUDGE_PER_REPLICA);
    uint32_t partitions = b->setup->partition_count;
    b->replicas = sim_must_zeros(replicas * sizeof *b->replicas);
    b->mirrors = sim_must_zeros(replicas * sizeof *b->mirrors);
    b->canons = sim_must_zeros(partitions * sizeof *b->canons);
    b->lives = sim_must_zeros(replicas * sizeof *b->lives);
    judge_pace_init(b);
    judge_room_init(b);
    judge_exporting_init(b);
    judge_instances_init(b);
    judge_finished_init(b);
    for (uint32_t i = 0; i < replicas; i++) {
        judge_mirror_init(&b->mirrors[i]);
    }
    for (uint32_t i = 0; i < partitions; i++) {
        judge_canon_init(&b->canons[i]);
        b->canons[i].follows_flow = b->setup->multi_count > 0;
        b->canons[i].keeps_values = b->setup->element_count > 0;
    }
}

static void make_models(struct sim_judges *b) {
    uint32_t streams = copies_of(b, JUDGE_PER_STREAM);
    uint32_t partitions = b->setup->partition_count;
    b->brokers = sim_must_zeros(b->setup->brokers * sizeof *b->brokers);
    b->ledgers = sim_must_zeros(streams * sizeof *b->ledgers);
    b->verify_from = sim_must_zeros(partitions * sizeof *b->verify_from);
    b->backlog_excused = sim_must_zeros(partitions * sizeof *b->backlog_excused);
    b->disks_full = sim_must_zeros(partitions * sizeof *b->disks_full);
    judge_causes_init(b);
    judge_membership_init(b);
    judge_enabled_init(b);
    judge_kept_init(b);
    make_models_of_logs(b);
    for (uint32_t i = 0; i < b->setup->brokers; i++) {
        b->brokers[i].files.elem = sizeof(uint64_t);
    }
    for (uint32_t i = 0; i < partitions; i++) {
        b->verify_from[i] = WG_POSITION_NONE;
    }
    for (uint32_t i = 0; i < streams; i++) {
        judge_ledger_init(&b->ledgers[i], b->setup->brokers);
    }
}

static void note_features(struct sim_judges *b) {
    for (uint32_t i = 0; i < b->setup->element_count; i++) {
        const struct sim_judge_element *e = &b->setup->elements[i];
        b->has_listeners |= e->listener_count > 0;
        b->has_compensation |= e->compensation.handler != NULL;
        b->has_ad_hoc |= e->role == SIM_AS_AD_HOC;
    }
}

struct sim_judges *sim_judges_new(const struct sim_judge_setup *setup,
                                  const struct sim_disk_reader *disks) {
    struct sim_judges *b = sim_must_zeros(sizeof *b);
    b->setup = setup;
    b->broker_count = setup->brokers;
    b->partition_count = setup->partition_count;
    b->exporter_count = setup->exporter_count;
    b->disks = *disks;
    note_features(b);
    judge_audience_make(&b->audience);
    make_models(b);
    for (uint32_t rule = 0; rule < RULE_COUNT; rule++) {
        b->copies[rule] = copies_of(b, judge_rules[rule]->copies);
        b->states[rule] = sim_must_zeros((size_t)b->copies[rule] * judge_rules[rule]->bytes);
    }
    return b;
}

static void free_models_of_logs(struct sim_judges *b) {
    for (uint32_t i = 0; i < copies_of(b, JUDGE_PER_REPLICA); i++) {
        judge_mirror_free(&b->mirrors[i]);
    }
    for (uint32_t i = 0; i < b->setup->partition_count; i++) {
        judge_canon_free(&b->canons[i]);
    }
    free(b->replicas);
    free(b->mirrors);
    free(b->canons);
    free(b->lives);
    judge_pace_free(b);
    judge_room_free(b);
    judge_exporting_free(b);
    judge_instances_free(b);
    judge_finished_free(b);
}

static void free_models(struct sim_judges *b) {
    free_models_of_logs(b);
    for (uint32_t i = 0; i < copies_of(b, JUDGE_PER_STREAM); i++) {
        judge_ledger_free(&b->ledgers[i]);
    }
    for (uint32_t i = 0; i < b->setup->brokers; i++) {
        judge_deque_free(&b->brokers[i].files);
    }
    free(b->brokers);
    free(b->ledgers);
    free(b->verify_from);
    free(b->backlog_excused);
    free(b->disks_full);
    judge_deque_free(&b->backups);
    judge_deque_free(&b->cancelled_backups);
    free(b->kept);
    free(b->causes.times);
    judge_membership_free(b);
    judge_enabled_free(b);
    judge_heard_free(b);
}

void judge_models_go_back(struct sim_judges *b) {
    uint64_t *committed = sim_must_zeros(b->setup->partition_count * sizeof *committed);
    for (uint32_t i = 0; i < b->setup->partition_count; i++) {
        committed[i] = b->canons[i].committed;
    }
    free_models_of_logs(b);
    make_models_of_logs(b);
    for (uint32_t i = 0; i < b->setup->partition_count; i++) {
        b->canons[i].committed = committed[i];
    }
    free(committed);
    for (uint32_t i = 0; i < copies_of(b, JUDGE_PER_STREAM); i++) {
        judge_ledger_goes_back(&b->ledgers[i]);
    }
    b->restored_at = b->now;
    b->added_partitions = 0;
    judge_membership_restored(b);
}

static void reset_state(struct sim_judges *b, enum judge_rule_number rule, uint32_t i) {
    if (judge_rules[rule]->release != NULL) {
        judge_rules[rule]->release(judge_state(b, rule, i));
    }
    memset(judge_state(b, rule, i), 0, judge_rules[rule]->bytes);
}

struct judge_mirror judge_forget_replica(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    uint32_t replica = judge_replica_number(b, node, p);
    judge_tell_removed(b, node, p);
    judge_replica_wiped(b, node, p);
    struct judge_mirror log = b->mirrors[replica];
    judge_mirror_init(&b->mirrors[replica]);
    b->lives[replica] = (struct judge_replica_life){.changed_at = b->now};
    b->exporting[replica].phase = WG_EXPORTING;
    for (uint32_t rule = 0; rule < RULE_COUNT; rule++) {
        uint32_t copies = judge_rules[rule]->copies;
        uint32_t count =
            copies == JUDGE_PER_REPLICA_STREAM ? b->exporter_count : copies == JUDGE_PER_REPLICA;
        for (uint32_t i = 0; i < count; i++) {
            reset_state(b, rule, replica * count + i);
        }
    }
    judge_tell_recount(b, p);
    return log;
}

void sim_judges_free(struct sim_judges *judges) {
    if (judges == NULL) {
        return;
    }
    for (uint32_t rule = 0; rule < RULE_COUNT; rule++) {
        for (uint32_t i = 0; judge_rules[rule]->release != NULL && i < judges->copies[rule]; i++) {
            judge_rules[rule]->release(judge_state(judges, rule, i));
        }
        free(judges->states[rule]);
    }
    free_models(judges);
    judge_missing_free(judges);
    free(judges->violations);
    judge_deque_free(&judges->not_checked);
    free(judges);
}

void sim_judges_fact(struct sim_judges *judges, const struct sim_fact *fact) {
    assert(fact->kind < SIM_FACT_COUNT && fact->at >= judges->now);
    judges->now = fact->at;
    judges->audience.door[fact->kind](judges, fact);
}

void sim_judges_writes(struct sim_judges *judges, const struct sim_writes *writes) {
    assert(writes->at >= judges->now);
    judges->now = writes->at;
    struct sim_writes rest = *writes;
    bool mirrors_only = judges->audience.door[SIM_FACT_DISK_WRITE] == judge_mirror_write;
    while (rest.next < rest.end) {
        if (mirrors_only) {
            judge_mirror_writes(judges, &rest);
        }
        if (rest.next < rest.end) {
            struct sim_fact fact = sim_writes_take(&rest);
            sim_judges_fact(judges, &fact);
        }
    }
}

/* Claims of the raft actor: one more of a later moment shows that its earlier job has ended. */
static bool is_from_raft(uint32_t kind) {
    return kind == WG_CLAIM_ROLE || kind == WG_CLAIM_VOTE || kind == WG_CLAIM_APPEND ||
           kind == WG_CLAIM_TRUNCATE || kind == WG_CLAIM_LOG_RESET || kind == WG_CLAIM_COMMIT ||
           kind == WG_CLAIM_COMPACT;
}

static void __attribute__((cold, noinline))
tell_open_cases(struct sim_judges *judges, wg_node_id node, const struct wg_claim *claim) {
    if (is_from_raft(claim->kind)) {
        judge_tell_raft_claim(judges, node, claim);
    }
}

void sim_judges_claim(struct sim_judges *judges, wg_time at, wg_node_id node,
                      const struct wg_claim *claim) {
    assert(claim->kind < WG_CLAIM_COUNT && node < judges->broker_count && at >= judges->now);
    judge_claim_fn door = judges->audience.claim_door[claim->kind];
    if (!judge_knows(judges, node, claim->partition)) {
        return;
    }
    judges->now = at;
    if (judges->open_cases > 0) {
        tell_open_cases(judges, node, claim);
    }
    if (door != NULL) {
        door(judges, node, claim);
    }
}

void sim_judges_old_claim(struct sim_judges *judges, wg_time at, wg_node_id node,
                          const struct wg_claim *claim) {
    assert(claim->kind < WG_CLAIM_COUNT && node < judges->broker_count && at >= judges->now);
    if (!judge_knows(judges, node, claim->partition)) {
        return;
    }
    judges->now = at;
    judge_replica_old_claim(judges, node, claim);
    judge_tell_old_claim(judges, node, claim);
}

/* These checkers report nothing when more replicas may fail than the cluster can survive. */
static void note_exceeded_budget(struct sim_judges *b) {
    static const enum judge_rule_number rules[] = {RULE_COMMITTED_DURABLE, RULE_COMMITTED_STABLE,
                                                   RULE_DURABLE_LOG, RULE_EXPORT_AT_LEAST_ONCE};
    for (size_t i = 0; b->setup->budget_exceeded && i < sizeof rules / sizeof rules[0]; i++) {
        sim_judges_not_checked(
            b, SIM_UNCHECKED_NO_GUARANTEE, judge_rules[rules[i]]->id, -1, SIM_BUDGET_EXCEEDED, 1);
    }
}

static void note_shared_directory(struct sim_judges *b) {
    static const enum judge_rule_number rules[] = {
        RULE_GIVING_UP,       RULE_ELECTION_PROTOCOL, RULE_REPLICATION_PROTOCOL,
        RULE_LEADER_STABILITY, RULE_ROLE_TRANSITION,  RULE_FOLLOWER_PROGRESS,
        RULE_SNAPSHOT_PROGRESS, RULE_DISK_LEAKS, RULE_SNAPSHOT_TRANSFER};
    for (size_t i = 0; b->shares_directory && i < sizeof rules / sizeof rules[0]; i++) {
        sim_judges_not_checked(
            b, SIM_UNCHECKED_NO_GUARANTEE, judge_rules[rules[i]]->id, -1,
            "two processes shared a data directory", 1);
    }
}

void sim_judges_tick(struct sim_judges *judges, wg_time at) {
    assert(at >= judges->now && judge_has_probe(judges));
    judges->now = at;
    judge_causes_tick(judges);
    judge_tell_tick(judges);
    judges->tick_at = at;
}

void sim_judges_finish(struct sim_judges *judges, wg_time at) {
    if (judges->finished) {
        return;
    }
    assert(at >= judges->now);
    judges->finished = true;
    judges->now = at;
    judge_tell_finish(judges);
    tell_unkept(judges);
    judge_missing_finish(judges);
    note_exceeded_budget(judges);
    note_shared_directory(judges);
}

/* --- answers --------------------------------------------------------------------------------- */

static bool has_partition(const struct sim_judges *judges, wg_partition_id partition) {
    return partition >= 1 && partition <= judges->setup->partition_count;
}

static bool has_stream(const struct sim_judges *judges, wg_partition_id partition,
                       uint32_t exporter) {
    return has_partition(judges, partition) && exporter < judges->setup->exporter_count;
}

uint32_t sim_judge_count(void) { return RULE_COUNT; }

const char *sim_judge_id(uint32_t judge) {
    assert(judge < RULE_COUNT);
    return judge_rules[judge]->id;
}

uint32_t sim_judges_violation_count(const struct sim_judges *judges) {
    return judges->violation_count;
}

const struct sim_violation *sim_judges_violation(const struct sim_judges *judges, uint32_t i) {
    assert(i < judges->violation_count);
    return &judges->violations[i];
}

uint64_t sim_judges_committed(const struct sim_judges *judges, wg_partition_id partition) {
    uint64_t sum = 0;
    for (wg_partition_id p = 1; p <= judges->setup->partition_count; p++) {
        sum += partition == 0 || partition == p ? judge_canon(judges, p)->committed : 0;
    }
    return sum;
}

wg_position sim_judges_last_position(const struct sim_judges *judges, wg_partition_id partition) {
    assert(has_partition(judges, partition));
    return judge_canon(judges, partition)->last_position;
}

wg_index sim_judges_last_index(const struct sim_judges *judges, wg_partition_id partition) {
    assert(has_partition(judges, partition));
    return judge_canon_last(judge_canon(judges, partition));
}

bool sim_judges_all_delivered(const struct sim_judges *judges, wg_partition_id partition,
                              uint32_t exporter) {
    assert(has_stream(judges, partition, exporter));
    return !judge_enabled_owes(judges, partition, exporter) ||
           judge_ledger(judges, partition, exporter)->prefix ==
               judge_canon(judges, partition)->last_position;
}

bool sim_judges_owes(const struct sim_judges *judges, wg_partition_id partition,
                     uint32_t exporter) {
    assert(has_stream(judges, partition, exporter));
    return judge_enabled_owes(judges, partition, exporter);
}

void sim_judges_excuse_backlog(struct sim_judges *judges, wg_partition_id partition,
                               uint32_t blame) {
    assert(has_partition(judges, partition));
    judges->backlog_excused[partition - 1] = (uint8_t)(blame + 1);
}

void sim_judges_note_full_disks(struct sim_judges *judges, wg_partition_id partition) {
    assert(has_partition(judges, partition));
    judges->disks_full[partition - 1] = true;
}

int32_t sim_judges_refuser(const struct sim_judges *judges, wg_partition_id partition) {
    assert(has_partition(judges, partition));
    return judge_ledger_refuser(judges, partition);
}

void sim_judges_export_stats(const struct sim_judges *judges, uint32_t exporter,
                             wg_partition_id partition, struct sim_export_stats *ret_stats) {
    assert(has_stream(judges, partition, exporter));
    const struct judge_ledger *ledger = judge_ledger(judges, partition, exporter);
    const struct judge_canon *canon = judge_canon(judges, partition);
    *ret_stats = ledger->stats;
    ret_stats->sink_highest = ledger->sink_highest;
    ret_stats->sink_unseen = judge_ledger_is_opaque(judges, partition, exporter);
    ret_stats->sink_told = judges->setup->exporter_told != NULL &&
                           judges->setup->exporter_told[exporter] && ret_stats->sink_unseen;
    ret_stats->acked_missing = ledger->prefix < canon->last_position &&
                               judge_ledger_is_vouched(ledger, ledger->prefix + 1);
    if (judge_enabled_owes(judges, partition, exporter)) {
        judge_ledger_count(judges, partition, exporter, ret_stats);
        return;
    }
    /* A disabled exporter's count includes what it got after the first gap in its sink. */
    for (wg_position at = ledger->prefix + 1; at <= ledger->reached; at++) {
        ret_stats->accepted += judge_ledger_takes(judges, partition, ledger, at);
    }
}
