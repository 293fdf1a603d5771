/* What exporters with storage of their own have stored, as facts: after each death of their
 * process, and at the end of the run. A replayed run takes it from its tape. */
#include "sim/base/memory.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/exporter_host/sink_access/crash_contents.h"
#include "sim/exporter_host/sink_access/database_rewind.h"
#include "sim/sinks/database/database.h"
#include "waggle/base/hash.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct listing {
    const struct sim_plugin_port_options *port;
    uint32_t exporter;
};

static void pass_document(void *ctx, const struct sim_stored *record, text_view text) {
    const struct listing *listing = ctx;
    listing->port->document(listing->port->ctx, listing->exporter, record->partition,
                            record->position, text);
}

/* Until a record has been recognised in a database, an empty list says nothing about it. Nor
 * does a capped stream while duplicates push newer records out. A recording then has the number
 * of the rows of entities in place of the list, or a single byte if it is old. */

static bool is_unlisted(const struct sim_plugin_exporter *exporter, bool is_last) {
    return exporter->database != NULL && exporter->contents == NULL &&
           (!sim_database_has_listed(exporter->database) ||
            (!is_last && sim_database_is_capped(exporter->database)));
}

static void note_unlisted(struct sim_plugin_port *port, uint32_t index, bool is_so) {
    port->exporters[index].is_unlisted = is_so;
}

bool sim_plugin_port_saw_no_records(const struct sim_plugin_port *port, uint32_t exporter) {
    return port->exporters[exporter].is_unlisted || sim_rewind_left_gap(port, exporter);
}

static bool read_contents(struct sim_plugin_port *port, uint32_t index, bool is_last,
                          struct sim_stored **ret_list, size_t *ret_count, char *message,
                          size_t size) {
    const struct sim_plugin_exporter *exporter = &port->options.exporters[index];
    struct listing listing = {&port->options, index};
    struct sim_contents_flaws flaws = {false, false};
    enum sim_read_status status = SIM_READ_FAILED;
    const struct sim_contents_options options = {
        .command = {exporter->contents, exporter->place, port->options.folder, port->options.run_id,
                    port->options.secrets, exporter->database, NULL},
        .status = &status,
        .partitions = port->options.partition_count,
        /* A race can garble records, which then count as lost. */
        .flaws = port->options.is_concurrent ? &flaws : NULL,
        .document = is_last && port->options.document != NULL ? pass_document : NULL,
        .ctx = &listing};
    struct sim_plugin_tape *tape = port->options.tape;
    uint64_t *entity_rows = &port->exporters[index].entity_rows;
    *entity_rows = 0;
    if (!sim_plugin_tape_replays(tape)) {
        bool good = sim_crash_contents_read(port->options.files, &options, is_last, ret_list,
                                            ret_count, message, size);
        /* At the end, a missing table after an acknowledgement is more likely a wrong command. */
        if (!good && sim_read_may_be_empty(status) &&
            (!is_last || !port->exporters[index].has_acknowledged)) {
            *ret_list = sim_must_alloc(1);
            *ret_count = 0;
            good = true;
        }
        note_unlisted(port, index, is_unlisted(exporter, is_last));
        if (good && is_unlisted(exporter, is_last)) {
            *entity_rows = sim_database_entity_rows(exporter->database);
            sim_plugin_tape_put(tape, SIM_TAPE_CONTENTS, entity_rows, sizeof *entity_rows);
        } else if (good) {
            sim_plugin_tape_put(tape, SIM_TAPE_CONTENTS, *ret_list, *ret_count * sizeof **ret_list);
        }
        return good;
    }
    text_view entry = sim_observe(tape, SIM_TAPE_CONTENTS, nullptr, nullptr);
    if (!sim_is_present(entry)) {
        snprintf(message, size, SIM_TAPE_STRAY);
        return false;
    }
    note_unlisted(port, index, entry.len > 0 && entry.len < sizeof **ret_list);
    sim_entry_to_value(entry, entity_rows, sizeof *entity_rows);
    *ret_list = memcpy(sim_must_alloc(entry.len + 1), entry.ptr, entry.len);
    *ret_count = entry.len / sizeof **ret_list;
    return true;
}

static void tell(const struct sim_plugin_port *port, wg_node_id node, uint32_t exporter,
                 const struct sim_stored *list, size_t count) {
    size_t at = 0;
    for (wg_partition_id p = 1; p <= port->options.partition_count; p++) {
        size_t from = at;
        while (at < count && list[at].partition == (int64_t)p) {
            at++;
        }
        uint32_t len = (uint32_t)((at - from) * sizeof *list);
        struct sim_fact fact = {.kind = SIM_FACT_STORAGE,
                                .node = node,
                                .partition = p,
                                .a = exporter,
                                .b = at - from,
                                .c = wg_hash_bytes(list + from, len, 0),
                                .ptr = list + from};
        if (sim_crash_contents_cover(port->options.files, exporter, p)) {
            port->options.fact(port->options.ctx, &fact);
        }
    }
}

uint64_t sim_plugin_count_contents(struct sim_plugin_port *port, uint32_t exporter) {
    char message[512];
    struct sim_stored *list = NULL;
    size_t count = 0;
    if (port->options.exporters[exporter].lists_records &&
        !read_contents(port, exporter, false, &list, &count, message, sizeof message)) {
        port->options.fail(port->options.ctx, message);
        count = 0;
    }
    free(list);
    return count > 0 ? count : port->exporters[exporter].entity_rows;
}

__attribute__((noinline))
void sim_plugin_look_at_storage(struct sim_plugin_port *port, wg_node_id node) {
    char message[512];
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        const struct sim_plugin_exporter *exporter = &port->options.exporters[i];
        struct sim_stored *list = NULL;
        size_t count = 0;
        /* After a rewind, records may be missing until the exporter has repaired the gap. */
        bool is_rewound = port->exporters[i].rewind.count > 0;
        if (is_rewound && node != WG_NODE_NONE) {
            continue;
        }
        /* Before its first record there may be no storage to look at. */
        bool has_begun =
            port->exporters[i].has_accepted || (port->exporters[i].has_acknowledged && !is_rewound);
        if (exporter->sink == SIM_SINK_SERVICE && has_begun && !port->over &&
            node != WG_NODE_NONE && port->options.died_unlisted != NULL) {
            port->options.died_unlisted(port->options.ctx, i);
        }
        if (!exporter->lists_records || !has_begun || port->over ||
            !sim_crash_contents_are_due(port->options.files, i, node == WG_NODE_NONE)) {
            continue;
        }
        if (read_contents(port, i, node == WG_NODE_NONE, &list, &count, message, sizeof message)) {
            if (sim_crash_contents_are_conclusive(port->options.files, i) &&
                !sim_plugin_port_saw_no_records(port, i)) {
                tell(port, node, i, list, count);
            } else if (port->exporters[i].is_unlisted && node != WG_NODE_NONE &&
                       port->options.died_unlisted != NULL) {
                port->options.died_unlisted(port->options.ctx, i);
            }
        } else {
            port->over = true;
            port->options.fail(port->options.ctx, message);
        }
        free(list);
    }
}
