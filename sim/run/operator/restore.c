/* The cluster from a backup: all brokers end, each machine gets an empty disk, and a process on it
 * restores the replicas that its broker has. When all are done, the brokers start.
 *
 * If one of these processes is killed, or its machine loses power, it runs again when the broker
 * would have started, on what its disk holds then. If one gives up, the old disks come back, and
 * the brokers start as after a kill.
 *
 * Always: a process does one job at a time; what it asks the store for leaves, and what it has
 * synced is durable, when the job ends. */
#include "waggle/backup/restore.h"

#include "sim/run/cluster/client_view.h"
#include "sim/run/cluster/command_failures.h"
#include "sim/run/cluster/store_line.h"
#include "sim/run/faults/active.h"
#include "sim/judges/response.h"
#include "sim/exporter_host/refusals.h"
#include "sim/run/operator/backup_levels.h"
#include "sim/run/operator/scaling.h"
#include "sim/sinks/services/services.h"
#include "sim/world/spec/step_table.h"
#include "sim/world/sim_store.h"
#include "waggle/seams/snapshot_checksums.h"

#include <stdlib.h>
#include <string.h>

#define REASON_BYTES 300u

/* On one machine. */
struct restorer {
    struct wg_restore *restore; /* NULL = it does not run */
    wg_partition_id *partitions;
    uint64_t process; /* its number: what an earlier one has asked for is nobody's */
    uint64_t job;     /* of the disk */
    wg_time busy_until, wake;
    bool ended; /* with the job that runs */
    bool done;
    bool was_done; /* before it was killed: then the disk may hold all */
    wg_status status;
    int64_t last_backup; /* that it has read */
    char reason[REASON_BYTES];
};

struct sim_restores {
    uint32_t step; /* that is under way, while c->restoring */
    int64_t backup;
    uint32_t partitions;    /* that it has */
    struct sim_range range; /* that ends with it; empty if it is restored alone */
    wg_time asked_at;
    uint64_t disk_failures; /* by then */
    uint64_t last_process;
    struct restorer *of; /* by broker */
};

struct sim_restores *sim_restores_new(const struct sim_cluster *c) {
    struct sim_restores *restores = sim_must_zeros(sizeof *restores);
    restores->of = sim_must_zeros(c->broker_count * sizeof *restores->of);
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        restores->of[node].partitions =
            sim_must_zeros((c->partition_count + 1) * sizeof(wg_partition_id));
    }
    return restores;
}

static void end_process(struct restorer *r) {
    if (r->restore != NULL) {
        wg_restore_free(r->restore);
        r->restore = NULL;
    }
}

void sim_restores_free(const struct sim_cluster *c, struct sim_restores *restores) {
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        end_process(&restores->of[node]);
        free(restores->of[node].partitions);
    }
    free(restores->range.list);
    free(restores->of);
    free(restores);
}

/* --- the process on one machine --------------------------------------------------------------- */

static void push(struct sim_cluster *c, wg_node_id node, wg_time at, struct sim_errand *errand) {
    sim_cluster_push(c, at, SIM_ITEM_RESTORE, node, c->operator->restores->of[node].process,
                     errand);
}

/* One job: all that can be done until the store has to answer. */
static void work(struct sim_cluster *c, wg_node_id node, const struct wg_store_answer *answer) {
    struct restorer *r = &c->operator->restores->of[node];
    struct sim_broker *broker = c->brokers[node];
    struct wg_store_call call;
    enum wg_backup_step step;
    broker->env.now = c->now;
    broker->env.cost = 0;
    r->job = sim_disk_job_begin(broker->disk);
    r->wake = WG_TIME_NEVER;
    if (answer != NULL) {
        wg_restore_answer(r->restore, c->now, answer);
    }
    while ((step = wg_restore_next(r->restore, c->now, &call, &r->wake)) == WG_BACKUP_CALL) {
        wg_time at;
        struct sim_errand *errand =
            sim_store_send(c->store, node, 0, &call, c->now + broker->env.cost, &at);
        push(c, node, at, errand);
        sim_cluster_trigger(c, SIM_TRIGGER_BACKUP_RESTORING, -1, node, 0);
    }
    r->ended = step == WG_BACKUP_DONE;
    r->busy_until = c->now + broker->env.cost;
    push(c, node, r->busy_until, NULL);
    if (!r->ended && r->wake != WG_TIME_NEVER && r->wake > r->busy_until) {
        push(c, node, r->wake, NULL);
    }
}

static void start(struct sim_cluster *c, wg_node_id node) {
    struct sim_restores *restores = c->operator->restores;
    struct restorer *r = &restores->of[node];
    struct sim_broker *broker = c->brokers[node];
    uint32_t count = 0;
    for (uint32_t i = 0; i < broker->partition_count; i++) {
        struct wg_partition_options members = sim_restored_members(c, broker->partitions[i].id);
        if (members.id <= restores->partitions && sim_member_bit(&members, node) != 0) {
            r->partitions[count++] = members.id;
        }
    }
    struct wg_restore_options options = {
        .layout = {.dialect = WG_MANIFEST_STORE, .base = ""},
        .checkpoint = (uint64_t)restores->backup,
        .partitions = r->partitions,
        .partition_count = count,
        .cluster_partitions = restores->partitions,
        .root = "partitions",
        .next_backup = restores->range.count > 0 ? sim_range_next : NULL,
        .ctx = &restores->range,
        .check_checksum_file = wg_snapshot_check_checksum_file};
    r->process = ++restores->last_process;
    r->done = r->ended = false;
    sim_disk_attach(broker->disk, &broker->env);
    r->restore = wg_restore_new(&broker->env, &options);
    work(c, node, NULL);
}

void sim_operator_restore_dies(struct sim_cluster *c, wg_node_id node) {
    struct restorer *r = &c->operator->restores->of[node];
    if (r->restore != NULL) {
        const char *reason;
        /* Its last job may already have removed the marker. */
        r->was_done = r->was_done || (r->ended && wg_restore_status(r->restore, &reason) == WG_OK);
        end_process(r);
        sim_disk_process_ended(c->brokers[node]->disk);
    }
    r->was_done = r->was_done || (r->done && r->status == WG_OK);
    r->done = false;
}

void sim_operator_restore_again(struct sim_cluster *c, wg_node_id node) {
    struct restorer *r = &c->operator->restores->of[node];
    if (r->restore == NULL && !r->done) {
        start(c, node);
    }
}

/* --- all of them ------------------------------------------------------------------------------ */

bool sim_broker_is_held_down(const struct sim_cluster *c, wg_node_id node) {
    bool held = false;
    for (uint32_t i = 0; i < c->active_count; i++) {
        const struct sim_fault_action *action = &c->active[i].action;
        held = held ||
               (action->node == node && sim_fault_takes_down(action->kind, action->params));
    }
    return held;
}

/* Nobody has ever promised anything behind the checkpoint. */
static void forget(struct sim_broker *broker) {
    size_t replicas = broker->partition_count;
    broker->damaged = broker->rejoining = false;
    memset(broker->left_at, 0, replicas * sizeof *broker->left_at);
    memset(broker->rejoin_at, 0, replicas * sizeof *broker->rejoin_at);
    memset(broker->promised, 0, replicas * sizeof *broker->promised);
}

/* The disks now hold that backup, or no partitions (0), or nothing at all. */
static void go_back(struct sim_cluster *c, int64_t backup, bool are_blank) {
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        forget(c->brokers[node]);
    }
    if (c->store != NULL) {
        sim_past_goes_back(c, backup);
        sim_backup_levels_restored(c, backup);
    }
    if (backup != 0 || are_blank) {
        sim_scaling_reset(c, sim_restored_partitions(c, backup));
    }
    sim_workload_restored(c->workload, c->now);
    sim_client_view_restored(c->client_view, c->partition_count);
    struct sim_fact fact = {
        .kind = SIM_FACT_RESTORED, .node = WG_NODE_NONE, .a = (uint64_t)backup, .b = are_blank};
    sim_cluster_fact(c, &fact);
    sim_mistakes_go_back(c);
    sim_command_failures_restored(c);
    sim_refusals_restored(c->plugins.refusals);
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        sim_disk_tell_files(c->brokers[node]->disk, c->now);
    }
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        c->committed[p - 1] = sim_judges_last_index(c->judges, p);
    }
}

void sim_cluster_empty_disks(struct sim_cluster *c, const char *prefix) {
    sim_listeners_hear_all(c);
    c->restoring = true; /* the checkers learn of the empty disks all at once */
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        sim_disk_wipe(c->brokers[node]->disk, prefix, 0, c->now);
    }
    c->restoring = false;
    go_back(c, 0, prefix[0] == '\0');
}

static void begin_anew(struct sim_cluster *c, int64_t backup) {
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        sim_disk_exchange_for_good(c->brokers[node]->disk);
    }
    uint32_t index = c->operator->restores->step;
    const struct sim_step_options *step = &c->scenario->steps[index];
    sim_mistake_begin(c, step->line,
                      wg_phrase("step %u restored backup %lld", index + 1, (long long)backup));
    if (step->from_dump != 0 && step->backup != 0) {
        sim_dump_note_stale(c, backup);
    }
    if (step->from_dump != 0 && c->services != NULL) {
        sim_services_load_dump(c->services);
    }
    go_back(c, backup, false);
    sim_dump_restored(c, step);
    sim_mistake_check_databases(c);
}

/* `backup`: 0 = none was found. */
static void answer(struct sim_cluster *c, uint32_t step, int64_t id, wg_time asked,
                   const char *reason) {
    char request[64] = "waggle restore";
    char body[REASON_BYTES + 64];
    long long backup = (long long)id;
    long long first = (long long)c->operator->restores->range.first;
    if (id > 0 && !sim_range_applies(c, &c->scenario->steps[step])) {
        snprintf(request, sizeof request, "waggle restore --backupId=%lld", backup);
    }
    if (reason == NULL && first != 0 && first != backup) {
        snprintf(body, sizeof body, "Successfully restored broker from backups %lld to %lld", first,
                 backup);
    } else if (reason == NULL) {
        snprintf(body, sizeof body, "Successfully restored broker from backup %lld", backup);
    }
    sim_api_keep(c, step, request, asked, reason == NULL ? 200 : 500,
                 reason == NULL ? body : reason);
}

static uint64_t count_disk_failures(const struct sim_cluster *c) {
    uint64_t count = 0;
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        struct sim_disk_counters disk = sim_disk_counters(c->brokers[node]->disk);
        count += disk.failed_ops + disk.refused + disk.rotten_bits + disk.misdirected;
        for (uint32_t call = 0; call < SIM_CALL_COUNT; call++) {
            count += disk.errors[call];
        }
    }
    return count;
}

static void note_file(void *ctx, const char *path, uint64_t size) {
    (void)path, (void)size;
    *(bool *)ctx = true;
}

static bool failures_left_files(const struct sim_cluster *c) {
    bool found = false;
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        if (c->operator->restores->of[node].status != WG_OK) {
            sim_disk_cached_list(c->brokers[node]->disk, note_file, &found);
        }
    }
    return found;
}

static void show_checkers(struct sim_cluster *c, int64_t backup, const char *failure) {
    const struct sim_restores *restores = c->operator->restores;
    struct sim_response response = {
        .subject = SIM_OF_RESTORE,
        .asked = restores->asked_at,
        .status = failure == NULL ? 200 : 500,
        .body = failure == NULL ? "" : failure,
        .backup = backup,
        .partitions = restores->partitions,
        .left_files = failures_left_files(c),
        .marks = (count_disk_failures(c) != restores->disk_failures ? SIM_BY(DISK_ERROR) : 0) |
                 (c->store != NULL && sim_store_troubled_until(c->store) >= restores->asked_at
                      ? SIM_BY(STORE)
                      : 0)};
    sim_judges_response(c->judges, c->now, response);
}

static void finish(struct sim_cluster *c) {
    struct sim_restores *restores = c->operator->restores;
    const struct sim_step_options *step = &c->scenario->steps[restores->step];
    const char *reason = NULL;
    char misfit[REASON_BYTES];
    int64_t backup = restores->backup;
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        const struct restorer *r = &restores->of[node];
        if (!r->done) {
            return;
        }
        if (reason == NULL && r->status != WG_OK) {
            reason = r->reason;
            backup = r->last_backup;
        }
    }
    show_checkers(c, backup, reason);
    if (reason == NULL && restores->range.count > 0 && step->from_dump == 0 &&
        !sim_range_still_fits(c, step, backup, misfit, sizeof misfit)) {
        reason = misfit;
    }
    for (wg_node_id node = 0; node < c->broker_count && reason != NULL; node++) {
        sim_disk_exchange_back(c->brokers[node]->disk);
    }
    c->restoring = false;
    if (reason == NULL) {
        begin_anew(c, restores->backup);
        sim_step_note_restore(c, restores->step, restores->backup, restores->range.offset);
    }
    answer(c, restores->step, restores->backup, restores->asked_at, reason);
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        if (!sim_broker_is_held_down(c, node)) {
            sim_cluster_push(c, c->now, SIM_ITEM_BROKER_START, node, 0, NULL);
        }
    }
}

static void has_ended(struct sim_cluster *c, wg_node_id node) {
    struct restorer *r = &c->operator->restores->of[node];
    const char *reason;
    r->status = wg_restore_status(r->restore, &reason);
    r->status = r->status == WG_EXISTS && r->was_done ? WG_OK : r->status;
    snprintf(r->reason, sizeof r->reason, "broker %u: %s", node, reason);
    r->last_backup = (int64_t)wg_restore_last_backup(r->restore);
    r->done = true;
    end_process(r);
    sim_disk_process_ended(c->brokers[node]->disk);
    finish(c);
}

void sim_operator_restore_goes_on(struct sim_cluster *c, const struct sim_item *item) {
    struct restorer *r = &c->operator->restores->of[item->target];
    struct sim_errand *errand = item->ptr;
    if (errand != NULL && !errand->done) {
        sim_cluster_push(c, sim_store_do(c->store, errand, c->now), SIM_ITEM_RESTORE, item->target,
                         item->a, errand);
    } else if (r->restore == NULL || r->process != item->a) {
        sim_store_line_drop(errand);
    } else if (c->now < r->busy_until) {
        push(c, item->target, r->busy_until, errand);
    } else {
        sim_disk_job_end(c->brokers[item->target]->disk, r->job, c->now);
        if (r->ended) {
            has_ended(c, item->target);
        } else if (errand != NULL || c->now >= r->wake) {
            work(c, item->target, errand == NULL ? NULL : &errand->answer);
        }
        sim_store_line_drop(errand);
    }
}

/* The newest that can be restored, and goes with the dump of the sinks if they are restored as
 * well; 0 = none, and why. The reason that the newest does not fit is the one to tell. */
static int64_t find_newest(const struct sim_cluster *c, bool from_dump, char *reason, size_t size) {
    struct sim_points points = sim_points_look(c);
    char others[REASON_BYTES];
    int64_t id = 0;
    bool told = false;
    snprintf(reason, size, "no backup is complete");
    for (const struct sim_point *newest = sim_points_newest(&points); newest != NULL && id == 0;
         newest = sim_points_newest(&points)) {
        bool fits = !from_dump || sim_dump_fits(c, newest->id, told ? others : reason,
                                                told ? sizeof others : size);
        id = fits ? newest->id : 0;
        told = true;
        points.count = (uint32_t)(newest - points.list);
    }
    free(points.list);
    return id;
}

/* All-zero if the store has nothing of it. */
static struct sim_point point_of(const struct sim_cluster *c, int64_t id) {
    struct sim_points points = sim_points_look(c);
    struct sim_point found = {0};
    for (uint32_t i = 0; i < points.count; i++) {
        found = points.list[i].id == id ? points.list[i] : found;
    }
    free(points.list);
    return found;
}

uint32_t sim_restored_partitions(const struct sim_cluster *c, int64_t backup) {
    const struct sim_restores *restores = c->operator->restores;
    uint32_t initial = c->partition_count - c->scenario->cluster.spare_partitions;
    if (initial == c->partition_count || backup == 0) {
        return initial;
    }
    uint32_t count = point_of(c, backup).partitions;
    if (count >= initial && count <= c->partition_count) {
        return count;
    }
    /* The store may have damaged the manifest since the restore began. */
    return backup == restores->backup ? restores->partitions : initial;
}

/* The backup to restore; 0 = none, and why. One that the step names may still turn out not to be
 * there, and need not fit the sinks: a real restore does not look at them. */
static int64_t choose(const struct sim_cluster *c, const struct sim_step_options *step,
                      char *reason, size_t size) {
    if (step->from_dump != 0 && !sim_dump_is_taken(c)) {
        snprintf(reason, size, "there is no dump of the sinks from before this");
        return 0;
    }
    if (sim_range_applies(c, step)) {
        return sim_range_plan(c, step, &c->operator->restores->range, reason, size);
    }
    if (step->backup == 0) {
        return find_newest(c, step->from_dump != 0, reason, size);
    }
    if (step->backup <= c->operator->purge.last_backup) {
        snprintf(reason, size, "restoring a backup from before a purge is not simulated");
        return 0;
    }
    if (point_of(c, step->backup).left) {
        snprintf(reason, size, "restoring a backup of a log that %s discarded is not simulated",
                 c->operator->volumes.all_deleted_at != 0 ? "a start on empty volumes"
                                                          : "an earlier restore");
        return 0;
    }
    if (point_of(c, step->backup).is_mixed) {
        snprintf(reason, size, "its manifests differ in the number of partitions, which changed "
                               "while it was taken");
        return 0;
    }
    return step->backup;
}

void sim_restore_call(struct sim_cluster *c, uint32_t step) {
    struct sim_restores *restores = c->operator->restores;
    const struct sim_step_options *options = &c->scenario->steps[step];
    char reason[REASON_BYTES];
    if (c->restoring) {
        answer(c, step, options->backup, c->now, "another restore is under way");
        return;
    }
    if (sim_is_purging(c)) {
        answer(c, step, options->backup, c->now, "a purge is in progress");
        return;
    }
    restores->range = (struct sim_range){.list = restores->range.list};
    int64_t backup = choose(c, options, reason, sizeof reason);
    if (backup == 0) {
        answer(c, step, options->backup, c->now, reason);
        return;
    }
    sim_schedule_breaks_off(c);
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        sim_broker_kill_older(c->brokers[node], SIM_END_KILL);
        sim_broker_kill(c->brokers[node], SIM_END_KILL);
        sim_disk_exchange(c->brokers[node]->disk);
        restores->of[node].was_done = restores->of[node].done = false;
    }
    restores->step = step;
    restores->partitions = sim_restored_partitions(c, backup);
    restores->backup = backup;
    restores->asked_at = c->now;
    restores->disk_failures = count_disk_failures(c);
    c->restoring = true;
    sim_listeners_hear_all(c);
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        if (!sim_broker_is_held_down(c, node)) {
            start(c, node);
        }
    }
}
