/* Dumps of the sinks, and which backup the brokers can be restored from when the sinks go back to
 * one: the newest whose snapshots are not ahead of the sinks, for what lies between would be lost,
 * and whose checkpoints are not behind them, for then the sinks would hold what never happened.
 * A step that names its backup gets it in any case, and the damage is counted.
 *
 * A sink's position is that of the last record stored in it. An exporter's own position may be
 * higher: between the two lies what is not for its sink. */
#include "sim/run/operator/parts.h"

#include "sim/exporter_host/plugin_port.h"
#include "sim/judges/models/discards.h"
#include "sim/judges/snapfile.h"
#include "sim/sinks/services/services.h"
#include "sim/world/sim_store.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define MOST_STATE_BYTES (UINT64_C(1) << 30)
#define LIST_BYTES 2000u

/* Of one exporter in one partition. */
struct mark {
    wg_position stored;  /* last record in the sink, WG_POSITION_NONE = none */
    wg_position covered; /* up to there the sink has all that is for it */
};

struct sim_dump {
    bool taken;
    uint32_t mistakes_before;
    struct mark *marks; /* by partition - 1, then exporter */
};

struct sim_dump *sim_dump_new(const struct sim_cluster *c) {
    struct sim_dump *dump = sim_must_zeros(sizeof *dump);
    dump->marks = sim_must_zeros((c->partition_count * c->scenario->exporter_count + 1) *
                                 sizeof *dump->marks);
    return dump;
}

void sim_dump_free(struct sim_dump *dump) {
    free(dump->marks);
    free(dump);
}

static struct mark *mark_of(const struct sim_cluster *c, wg_partition_id p, uint32_t exporter) {
    return &c->operator->dump->marks[(p - 1) * c->scenario->exporter_count + exporter];
}

static bool has_service(const struct sim_cluster *c, uint32_t exporter) {
    return c->scenario->exporters[exporter].service != 0;
}

/* An exporter's own storage, a ring and a receiver are not dumped, and stay as they are. */
bool sim_has_simulated_sink(const struct sim_cluster *c, uint32_t exporter) {
    if (has_service(c, exporter)) {
        return sim_services_can_dump(c->services, exporter);
    }
    bool used = !c->judge_inputs.exporter_opaque[exporter];
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        used = used || sim_plugin_port_stored(c->port, exporter, p) != WG_POSITION_NONE;
    }
    return used;
}

/* --- taking one ------------------------------------------------------------------------------- */

static wg_position exported(const struct sim_cluster *c, wg_partition_id p, uint32_t exporter) {
    wg_position highest = WG_POSITION_NONE;
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        wg_position position;
        if (c->brokers[node]->node != NULL &&
            wg_node_exporter_position(c->brokers[node]->node, p, exporter, &position) == WG_OK) {
            highest = position > highest ? position : highest;
        }
    }
    return highest;
}

static struct mark take_mark(const struct sim_cluster *c, wg_partition_id p, uint32_t exporter) {
    wg_position position = exported(c, p, exporter);
    wg_position stored = sim_plugin_port_stored(c->port, exporter, p), complete = stored;
    if (has_service(c, exporter) && sim_has_simulated_sink(c, exporter)) {
        struct sim_dumped_positions dumped = sim_services_dumped(c->services, exporter, p);
        stored = dumped.written;
        complete = dumped.acknowledged;
    }
    return (struct mark){stored, position > complete ? position : complete};
}

void sim_dump_call(struct sim_cluster *c, uint32_t step) {
    char text[LIST_BYTES] = "the sinks were dumped";
    size_t used = strlen(text);
    c->operator->dump->taken = true;
    c->operator->dump->mistakes_before = c->operator->mistakes.count;
    if (c->services != NULL) {
        sim_services_dump(c->services);
    }
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        for (wg_partition_id p = 1; p <= c->partition_count; p++) {
            struct mark *mark = mark_of(c, p, e);
            *mark = take_mark(c, p, e);
            if (used < sizeof text) {
                used += (size_t)snprintf(text + used, sizeof text - used,
                                         "; %s, partition %u: %" PRId64, c->exporters[e].id, p,
                                         mark->stored);
            }
        }
    }
    sim_api_keep(c, step, "dump of the sinks", c->now, 200, text);
}

/* --- what fits -------------------------------------------------------------------------------- */

struct fit {
    const struct sim_cluster *c;
    int64_t id;
    bool fits;
    char *reason; /* why not */
    size_t size;
    wg_position resumes_at[SIM_EXPORTERS_MAX]; /* of the exporters that are ahead of their sinks */
};

static void refuse(struct fit *fit, wg_partition_id p, const char *who, const char *what,
                   wg_position position, wg_position stored) {
    if (fit->fits) {
        snprintf(fit->reason, fit->size,
                 "backup %" PRId64 " does not fit the dump of the sinks: in partition %u %s%s is "
                 "at %" PRId64 ", the sink at %" PRId64,
                 fit->id, p, what, who, position, stored);
    }
    fit->fits = false;
}

static void check_row(struct fit *fit, wg_partition_id p, const struct judge_exporter_row *row) {
    for (uint32_t e = 0; e < fit->c->scenario->exporter_count; e++) {
        const char *id = fit->c->exporters[e].id;
        const struct mark *mark = mark_of(fit->c, p, e);
        bool same = row->id.len == strlen(id) && memcmp(row->id.ptr, id, row->id.len) == 0;
        if (same && sim_has_simulated_sink(fit->c, e) && row->position > mark->covered) {
            refuse(fit, p, id, "exporter ", row->position, mark->covered);
            fit->resumes_at[e] =
                row->position > fit->resumes_at[e] ? row->position : fit->resumes_at[e];
        }
    }
}

/* The state in the snapshot of one partition's copy. */
static void check_state(void *ctx, const char *name, uint64_t size, bool damaged) {
    static const char file[] = "/state.bin";
    struct fit *fit = ctx;
    size_t len = strlen(name);
    if (damaged || size > MOST_STATE_BYTES || len < sizeof file ||
        strcmp(name + len - (sizeof file - 1), file) != 0) {
        return; /* the restore will tell what is wrong with it */
    }
    uint8_t *bytes = sim_must_alloc(size + 1);
    struct wg_bytes text = {bytes,
                            (uint32_t)sim_store_read(fit->c->store, name, 0, bytes, size)};
    struct judge_snapshot_state state;
    wg_partition_id p = (wg_partition_id)strtoul(name + strlen("contents/"), NULL, 10);
    bool sound = judge_snapshot_state_read(text, &state);
    for (uint32_t i = 0; sound && i < state.count; i++) {
        check_row(fit, p, &state.exporters[i]);
    }
    free(bytes);
}

static void check_checkpoint(void *ctx, const struct wg_backup_manifest *copy) {
    struct fit *fit = ctx;
    wg_partition_id p = copy->partition_id;
    wg_position checkpoint = copy->checkpoint_position;
    for (uint32_t e = 0; e < fit->c->scenario->exporter_count; e++) {
        wg_position stored = mark_of(fit->c, p, e)->stored;
        if (sim_has_simulated_sink(fit->c, e) && stored > checkpoint) {
            refuse(fit, p, "", "the checkpoint", checkpoint, stored);
        }
    }
}

/* Any completed copy may be the one that a broker is restored from. The folder of a copy without a
 * snapshot may still have that of an earlier backup with the same ID. */
static void check_snapshot(void *ctx, const struct wg_backup_manifest *copy) {
    struct fit *fit = ctx;
    char folder[80];
    if (copy->snapshot_id.len == 0) {
        return;
    }
    snprintf(folder, sizeof folder, "contents/%u/%" PRId64 "/%u/", copy->partition_id, fit->id,
             copy->node_id);
    sim_store_look(fit->c->store, folder, check_state, fit);
}

bool sim_dump_fits_start(const struct sim_cluster *c, wg_partition_id p, int64_t id, char *reason,
                         size_t size) {
    struct fit fit = {.c = c, .id = id, .fits = true, .reason = reason, .size = size};
    reason[0] = '\0';
    sim_points_copies(c, p, id, check_snapshot, &fit);
    return fit.fits;
}

bool sim_dump_fits_end(const struct sim_cluster *c, int64_t id, char *reason, size_t size) {
    struct fit fit = {.c = c, .id = id, .fits = true, .reason = reason, .size = size};
    reason[0] = '\0';
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        sim_points_copies(c, p, id, check_checkpoint, &fit);
    }
    return fit.fits;
}

bool sim_dump_fits(const struct sim_cluster *c, int64_t id, char *reason, size_t size) {
    bool fits = sim_dump_fits_end(c, id, reason, size);
    uint32_t count = sim_restored_partitions(c, id);
    for (wg_partition_id p = 1; p <= count && fits; p++) {
        fits = sim_dump_fits_start(c, p, id, reason, size);
    }
    return fits;
}

bool sim_dump_is_taken(const struct sim_cluster *c) { return c->operator->dump->taken; }

/* --- going back ------------------------------------------------------------------------------- */

/* A sink that has kept what it had goes on from the checkpoint; a dump of later than that is of a
 * time that never happened. */
static void stay(struct sim_cluster *c, wg_partition_id p, uint32_t exporter, wg_position last) {
    struct mark *mark = mark_of(c, p, exporter);
    if (sim_plugin_port_stored(c->port, exporter, p) > last) {
        sim_plugin_port_note_stored(c->port, exporter, p, last);
    }
    c->operator->dump->taken = c->operator->dump->taken && mark->stored <= last;
    mark->covered = mark->covered < last ? mark->covered : last;
}

static void note_checkpoint(void *ctx, const struct wg_backup_manifest *copy) {
    *(wg_position *)ctx = copy->checkpoint_position;
}

void sim_dump_note_stale(struct sim_cluster *c, int64_t backup) {
    uint32_t count = sim_restored_partitions(c, backup);
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        wg_position end = sim_judges_last_position(c->judges, p);
        sim_points_copies(c, p, backup, note_checkpoint, &end);
        end = p <= count ? end : 0;
        for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
            sim_mistake_leaves_stale(c, (struct sim_stretch){e, p, end, mark_of(c, p, e)->stored});
        }
    }
}

/* The records between the dump and the exporters' positions in that backup. */
static void write_off_gaps(struct sim_cluster *c, wg_partition_id p, int64_t backup) {
    struct fit fit = {.c = c, .id = backup};
    sim_points_copies(c, p, backup, check_snapshot, &fit);
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        wg_position covered = mark_of(c, p, e)->covered;
        struct sim_stretch gap = {e, p, covered > 0 ? covered : 0, fit.resumes_at[e]};
        sim_judges_write_off(c->judges, gap);
        sim_mistake_may_lose(c, SIM_SINK_BEHIND, gap);
    }
}

/* The checkers hear nothing of records after `limit`, which are already reported. */
static void put_back(struct sim_cluster *c, wg_partition_id p, uint32_t exporter,
                     wg_position limit) {
    wg_position stored = mark_of(c, p, exporter)->stored;
    sim_judges_dump_loaded(c->judges, p, exporter, stored);
    stored = stored < limit ? stored : limit;
    wg_position covered = mark_of(c, p, exporter)->covered;
    struct sim_fact fact = {.kind = SIM_FACT_SINK_RESTORED,
                            .node = WG_NODE_NONE,
                            .partition = p,
                            .a = exporter,
                            .b = (uint64_t)stored,
                            .more = covered > 0 ? (uint64_t)covered : 0};
    if (!has_service(c, exporter)) {
        sim_plugin_port_note_stored(c->port, exporter, p, stored);
    }
    sim_cluster_fact(c, &fact);
}

void sim_dump_restored(struct sim_cluster *c, const struct sim_step_options *restore) {
    bool from_dump = restore != NULL && restore->from_dump != 0;
    bool may_misfit = from_dump && restore->backup != 0;
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        bool goes_back = from_dump && sim_has_simulated_sink(c, e);
        if (goes_back) {
            sim_mistakes_forget_stale(c, e, c->operator->dump->mistakes_before);
        }
        for (wg_partition_id p = 1; p <= c->partition_count; p++) {
            wg_position last = sim_judges_last_position(c->judges, p);
            if (goes_back) {
                put_back(c, p, e, may_misfit ? last : WG_POSITION_MAX);
            }
            stay(c, p, e, last);
        }
    }
    for (wg_partition_id p = 1; may_misfit && p <= sim_cluster_partitions(c); p++) {
        write_off_gaps(c, p, restore->backup);
    }
}
