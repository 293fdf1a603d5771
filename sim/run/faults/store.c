/* Faults of the store of backups. Chances of the same kind add up, up to certainty; what they do to
 * a call is in sim/world/store_faults.c. */
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"
#include "sim/world/sim_store.h"

#define MILLION 1000000u

static void more(uint32_t *chance, const struct sim_active_fault *fault, uint32_t param) {
    uint64_t sum = *chance + fault->action.params[param];
    *chance = sum < MILLION ? (uint32_t)sum : MILLION;
}

static void add_slow(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    uint64_t pace = fault->action.params[1];
    sum->store.latency += (wg_time)fault->action.params[0];
    if (fault->action.end > sum->store.slow_until) {
        sum->store.slow_until = fault->action.end;
    }
    if (sum->store.bytes_per_second == 0 || pace < sum->store.bytes_per_second) {
        sum->store.bytes_per_second = pace;
    }
}

static void add_busy(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    more(&sum->store.busy, fault, 0);
}

static void add_away(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    (void)fault;
    sum->store.away = true;
}

static void add_answer_loss(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    more(&sum->store.lost_answers, fault, 0);
}

static void add_broken_upload(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    more(&sum->store.broken_uploads, fault, 0);
}

static const char *const moments[] = {"stored", "read"};

static void add_damage(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    bool read = fault->action.params[0] != 0;
    more(read ? &sum->store.damaged_reads : &sum->store.damaged_writes, fault, 1);
}

static void add_denied(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    (void)fault;
    sum->store.denied = true;
}

static void add_no_bucket(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    (void)fault;
    sum->store.no_bucket = true;
}

/* --- effects ---------------------------------------------------------------------------------- */

static uint64_t counted(const struct sim_cluster *c, enum sim_store_mishap mishap) {
    return c->store == NULL ? 0 : sim_store_count(c->store, mishap);
}

#define FELT(name, mishap)                                                                         \
    static uint64_t felt_##name(const struct sim_cluster *c) { return counted(c, mishap); }
FELT(slow, SIM_STORE_IS_SLOW)
FELT(busy, SIM_STORE_IS_BUSY)
FELT(away, SIM_STORE_IS_AWAY)
FELT(answer_loss, SIM_STORE_LOSES_ANSWER)
FELT(broken_upload, SIM_STORE_UPLOAD_BREAKS)
FELT(damage, SIM_STORE_DAMAGES)
FELT(denied, SIM_STORE_DENIES)
FELT(no_bucket, SIM_STORE_HAS_NO_BUCKET)

const struct sim_fault_row sim_faults_of_store[] = {
    {.kind = SIM_FAULT_STORE_SLOW,
     .name = "store.slow",
     .effect =
         "Calls to the backup store take longer, and each broker's bandwidth to it is limited.",
     .healing = "The store runs at normal speed again; transfers in progress keep their delay.",
     .targets = SIM_TARGETS_SHARED,
     .params = {SIM_PARAM_DURATION("latency", 0, 10 * WG_MINUTE, 2 * WG_SECOND, 10 * WG_MS,
                                   20 * WG_SECOND),
                {"bandwidth", SIM_UNIT_SIZE, 1024, UINT64_C(1) << 40, 1 << 20, NULL, false,
                 16 << 10, 64 << 20}},
     .by_name = true,
     .uses_end = true,
     .add = add_slow,
     .felt = felt_slow},
    {.kind = SIM_FAULT_STORE_BUSY,
     .name = "store.busy",
     .effect = "The backup store throttles: it rejects individual calls.",
     .healing = "The store accepts all calls again.",
     .targets = SIM_TARGETS_SHARED,
     .params = {SIM_PARAM_PROBABILITY(50, 100)},
     .by_name = true,
     .add = add_busy,
     .felt = felt_busy},
    {.kind = SIM_FAULT_STORE_AWAY,
     .name = "store.away",
     .effect = "The backup store is unreachable: each call fails after 10 s.",
     .healing = "The store responds again, with its data intact.",
     .targets = SIM_TARGETS_SHARED,
     .by_name = true,
     .add = add_away,
     .felt = felt_away},
    {.kind = SIM_FAULT_STORE_ANSWER_LOSS,
     .name = "store.answerLoss",
     .effect = "Individual calls to the backup store take effect, but their responses are lost and "
               "they time out after 30 s.",
     .healing = "Responses arrive again.",
     .targets = SIM_TARGETS_SHARED,
     .params = {SIM_PARAM_PROBABILITY(20, 100)},
     .by_name = true,
     .add = add_answer_loss,
     .felt = felt_answer_loss},
    {.kind = SIM_FAULT_STORE_BROKEN_UPLOAD,
     .name = "store.brokenUpload",
     .effect = "Individual uploads to the backup store are aborted, and nothing of them is stored.",
     .healing = "Uploads succeed again.",
     .targets = SIM_TARGETS_SHARED,
     .params = {SIM_PARAM_PROBABILITY(30, 100)},
     .by_name = true,
     .add = add_broken_upload,
     .felt = felt_broken_upload},
    {.kind = SIM_FAULT_STORE_DAMAGE,
     .name = "store.damage",
     .effect = "One byte of individual objects in the backup store is corrupted, either when they "
               "are stored or when they are read.",
     .healing = "Objects are stored and read correctly again; those that were stored corrupted "
                "stay corrupted.",
     .targets = SIM_TARGETS_SHARED,
     .params = {SIM_PARAM_WORD("when", moments), SIM_PARAM_PROBABILITY(10, 100)},
     .by_name = true,
     .add = add_damage,
     .felt = felt_damage},
    {.kind = SIM_FAULT_STORE_DENIED,
     .name = "store.denied",
     .effect = "The backup store rejects all calls because the credentials are invalid.",
     .healing = "The credentials are accepted again.",
     .targets = SIM_TARGETS_SHARED,
     .by_name = true,
     .add = add_denied,
     .felt = felt_denied},
    {.kind = SIM_FAULT_STORE_NO_BUCKET,
     .name = "store.noBucket",
     .effect = "The backup store rejects all calls because the bucket does not exist.",
     .healing = "The bucket exists again, with its data intact.",
     .targets = SIM_TARGETS_SHARED,
     .by_name = true,
     .add = add_no_bucket,
     .felt = felt_no_bucket},
    {.name = NULL}};
