/* Reads an exporter's position from restored snapshots (see restored_position.h). */
#include "sim/judges/models/restored_position.h"

#include "sim/base/memory.h"
#include "sim/judges/models/models.h"
#include "sim/judges/paths.h"
#include "sim/judges/snapfile.h"

#include <stdlib.h>
#include <string.h>

struct search {
    const struct sim_judges *judges;
    wg_node_id node;
    wg_partition_id partition;
    uint32_t exporter;
    wg_position highest;
};

static void note_position(struct search *search, wg_position position) {
    search->highest = position > search->highest ? position : search->highest;
}

static void note_row(struct search *search, const struct judge_snapshot_state *state) {
    for (uint32_t i = 0; i < state->count; i++) {
        if (judge_exporter_number(search->judges, state->exporters[i].id) == search->exporter) {
            note_position(search, state->exporters[i].position);
        }
    }
}

static void read_file(void *ctx, const char *name, uint64_t size) {
    struct search *search = ctx;
    struct judge_path path = judge_path_read(name, (uint32_t)strlen(name));
    if (path.kind != JUDGE_PATH_SNAPSHOT_STATE || path.partition != search->partition) {
        return;
    }
    const struct sim_disk_reader *disks = &search->judges->disks;
    const struct judge_canon *log = judge_canon(search->judges, search->partition);
    const struct judge_canon_entry *entry = judge_canon_at(log, path.index);
    uint8_t *bytes = sim_must_alloc(size + 1);
    uint64_t len = disks->read(disks->ctx, search->node, name, 0, bytes, size);
    struct judge_snapshot_state state;
    if (entry != NULL &&
        judge_snapshot_state_read((struct wg_bytes){bytes, (uint32_t)len}, &state)) {
        note_position(search, entry->highest);
        note_row(search, &state);
    } else { /* a broken backup, which other checkers report */
        note_position(search, log->last_position);
    }
    free(bytes);
}

wg_position judge_restored_position(const struct sim_judges *b, wg_partition_id p,
                                    uint32_t exporter) {
    const struct wg_partition_options *members = judge_members(b, p);
    struct search search = {.judges = b, .partition = p, .exporter = exporter};
    for (uint32_t i = 0; i < members->member_count; i++) {
        search.node = members->members[i];
        b->disks.list(b->disks.ctx, search.node, p, read_file, &search);
    }
    wg_position last = judge_canon(b, p)->last_position;
    return search.highest < last ? search.highest : last;
}
