/* Protects the log for an exporter without a position, which starts at the beginning of the log.
 *
 * That can be before the latest snapshot, whose index normally limits compaction. Until the
 * exporter has passed it, a compaction for a full disk or after a backup must keep its entries. No
 * snapshot may store its position either: a replica that receives one has no earlier entries. */
#include "partition/partition_internal.h"

struct positions {
    wg_position reached; /* the lowest position from which the log can be read on */
    wg_position lowest;  /* of the rows from there on */
    bool has_none;       /* some row has no position */
};

static void add_row(void *ctx, const char *id, const struct wg_exporter_row *row) {
    struct positions *positions = ctx;
    (void)id;
    if (row->position == WG_POSITION_NONE) {
        positions->has_none = true;
    } else if (row->position >= positions->reached && row->position < positions->lowest) {
        positions->lowest = row->position;
    }
}

__attribute__((noinline))
void wg_partition_protect_new_exporters(struct wg_partition *p) {
    const struct wg_log *log = wg_raft_log(p->raft);
    const struct wg_snapshot_id *latest = wg_snapshots_latest(p->snapshots);
    wg_position covered =
        latest == NULL ? WG_POSITION_NONE : wg_log_position_up_to(log, latest->index);
    struct positions positions = {wg_log_position_before_first(log), WG_POSITION_MAX, false};
    wg_exporter_row_each(p->state, add_row, &positions);
    struct wg_exporter_hold hold = {.blocks_snapshots = positions.lowest < covered};
    hold.keeps_log = hold.blocks_snapshots || (positions.has_none && covered != WG_POSITION_NONE);
    if (hold.blocks_snapshots && !positions.has_none) {
        hold.from = wg_log_index_of_position(log, positions.lowest);
    }
    wg_snapshots_set_exporter_hold(p->snapshots, hold);
    p->has_new_exporter = hold.keeps_log;
}
