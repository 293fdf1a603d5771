/* The command gets a copy of the folder: `sqlite3`, for one, checkpoints a write-ahead log, which
 * the crash model would not see.
 *
 * After a fault has disturbed the files, a correct exporter may need its `open` to recover them. So
 * a partition is checked after that, but before its first export could store lost records again.
 *
 * A torn line may be repaired even later, and may hide the lines behind it from the command. So the
 * command also gets a copy without unfinished appends, and a record counts as stored if either copy
 * has it. Neither can have a record that was lost.
 *
 * A command that fails after a fault is either wrong, or meets files that the exporter has damaged.
 * A copy from an early acknowledgement tells these apart. It is only read if that question arises.
 * Without a fault, the command must also print some records before it fails.
 */
#include "sim/exporter_host/sink_access/crash_contents.h"

#include "sim/base/memory.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/exporter_host/sink_access/traced_files_internal.h"
#include "sim/os/full_disk.h"
#include "sim/os/scratch.h"
#include "sim/sinks/file_faults/folder_image.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum image { IN_PLACE, EXACT_COPY, TRIMMED_COPY };

struct listing {
    struct sim_stored *entries;
    size_t count;
    struct sim_contents_flaws flaws;
};

struct reading {
    struct sim_traced_files *files;
    struct sim_contents_options options;
    bool is_lenient;
    char *message;
    size_t size;
};

static bool exchange(const char *one, const char *other) {
    return renameat2(AT_FDCWD, one, AT_FDCWD, other, RENAME_EXCHANGE) == 0;
}

/* While no process uses the folder, the copy takes its place, so that absolute paths stay valid. */
static bool read_image(const struct reading *reading, enum image image, struct listing *listing) {
    const struct sim_tracer *tracer = &reading->files->tracer;
    struct sim_contents_options options = reading->options;
    char *copy = NULL;
    if (image != IN_PLACE) {
        copy = sim_image_copy(tracer->folder, image == TRIMMED_COPY ? &tracer->model.data : NULL);
        if (copy == NULL) {
            sim_stop_if_no_space(errno, tracer->folder);
            snprintf(reading->message, reading->size, "cannot copy %s for sink.contents: %s",
                     tracer->folder, strerror(errno));
            return false;
        }
    }
    bool is_exchanged = copy != NULL && tracer->processes == 0 && exchange(copy, tracer->folder);
    options.command.folder = copy != NULL && !is_exchanged ? copy : options.command.folder;
    options.document = image == IN_PLACE ? options.document : NULL;
    options.flaws = reading->is_lenient ? &listing->flaws : NULL;
    bool good = sim_contents_read(&options, &listing->entries, &listing->count, reading->message,
                                  reading->size);
    if (is_exchanged) {
        exchange(copy, tracer->folder);
    }
    if (copy != NULL) {
        cli_remove_folder(copy);
    }
    free(copy);
    return good;
}

/* Adds what only `exact` has, except for positions that two joined lines have made up. */
static void unite(const struct sim_traced_files *files, struct listing *trimmed,
                  const struct listing *exact) {
    struct sim_stored *all = sim_must_alloc((trimmed->count + exact->count) * sizeof *all);
    size_t count = 0, at = 0;
    for (size_t i = 0; i < exact->count; i++) {
        const struct sim_stored *entry = &exact->entries[i];
        while (at < trimmed->count && sim_stored_compare(&trimmed->entries[at], entry) <= 0) {
            all[count++] = trimmed->entries[at++];
        }
        if ((at == 0 || sim_stored_compare(&trimmed->entries[at - 1], entry) != 0) &&
            entry->position <= files->exported[entry->partition]) {
            all[count++] = *entry;
        }
    }
    while (at < trimmed->count) {
        all[count++] = trimmed->entries[at++];
    }
    free(trimmed->entries);
    *trimmed = (struct listing){all, count, trimmed->flaws};
    trimmed->flaws.has_failed &= exact->flaws.has_failed;
    trimmed->flaws.has_wrong_line &= exact->flaws.has_wrong_line;
}

static bool read_both(const struct reading *reading, bool is_final,
                      struct sim_image_summary summary, struct listing *listing) {
    struct listing exact = {NULL, 0, {false, false}};
    bool good = read_image(reading, is_final ? IN_PLACE : EXACT_COPY, &exact);
    bool has_flaw = exact.flaws.has_failed || exact.flaws.has_wrong_line;
    if (!good || !reading->is_lenient ||
        !(summary.has_unfinished_text || (summary.has_unfinished && has_flaw))) {
        *listing = exact;
        return good;
    }
    good = read_image(reading, TRIMMED_COPY, listing);
    if (good) {
        unite(reading->files, listing, &exact);
    }
    free(exact.entries);
    return good;
}

/* Whether the command succeeds on the early copy. Sets `has_listed` if it prints a record. */
static bool read_sample(const struct reading *reading) {
    struct sim_contents_options options = reading->options;
    struct listing sample = {NULL, 0, {false, false}};
    char why[400];
    if (reading->files->sample == NULL) {
        return false;
    }
    options.command.folder = reading->files->sample;
    options.document = NULL;
    options.status = NULL;
    options.flaws = &sample.flaws;
    bool is_read = sim_contents_read(&options, &sample.entries, &sample.count, why, sizeof why);
    free(sample.entries);
    reading->files->has_listed = sample.count > 0;
    return is_read && !sample.flaws.has_failed;
}

/* Whether the command, which has these flaws now, has worked earlier in the run. */
static bool has_worked(const struct reading *reading, struct sim_contents_flaws flaws) {
    bool succeeds = !reading->files->has_listed && read_sample(reading);
    return reading->files->has_listed || (succeeds && !flaws.has_wrong_line);
}

/* `reading->message` says how the command has just failed. */
static bool read_until_failure(struct reading *reading, struct listing *listing) {
    struct sim_traced_files *files = reading->files;
    const enum sim_read_status *status = reading->options.status;
    if (!files->broken_off.is_allowed || files->broken_off.command != NULL || status == NULL ||
        *status != SIM_READ_EXITED || !(files->has_listed || read_sample(reading))) {
        return false;
    }
    reading->is_lenient = true;
    reading->options.status = NULL;
    if (!read_image(reading, IN_PLACE, listing)) {
        return false;
    }
    if (listing->count == 0 || !listing->flaws.has_failed) {
        free(listing->entries);
        return false;
    }
    files->broken_off.command = reading->options.command.command;
    snprintf(files->broken_off.message, sizeof files->broken_off.message, "%s", reading->message);
    return true;
}

/* A kill or a restart may damage files too, although no operation on them has failed. */
static bool read_after_fault(struct reading *reading, bool is_final,
                             struct sim_image_summary summary, struct listing *listing) {
    const struct sim_plugin_port *port = reading->files->port;
    bool follows_fault = !is_final;
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        follows_fault |= sim_observer_has_seen_fault(sim_plugin_observer(port, i));
    }
    if (read_both(reading, is_final, summary, listing)) {
        return true;
    }
    if (reading->is_lenient || !summary.has_bytes) {
        return false;
    }
    if (!follows_fault) {
        return read_until_failure(reading, listing);
    }
    if (!has_worked(reading, (struct sim_contents_flaws){true, true})) {
        return false;
    }
    reading->files->report.is_disturbed = true;
    reading->is_lenient = true;
    return read_both(reading, is_final, summary, listing);
}

bool sim_crash_contents_read(struct sim_traced_files *files,
                             const struct sim_contents_options *options, bool is_final,
                             struct sim_stored **ret_list, size_t *ret_count, char *message,
                             size_t size) {
    if (files == NULL || files->tracer.stops == 0) {
        return sim_contents_read(options, ret_list, ret_count, message, size);
    }
    struct sim_image_summary summary =
        sim_image_summarize(files->tracer.folder, &files->tracer.model.data);
    files->report.is_disturbed |= !is_final && summary.has_unfinished_text; /* by a kill */
    bool is_lenient = files->report.is_disturbed || options->flaws != NULL;
    struct reading reading = {files, *options, is_lenient, message, size};
    struct listing listing = {NULL, 0, {false, false}};
    if (!read_after_fault(&reading, is_final, summary, &listing)) {
        return false;
    }
    files->has_listed |= listing.count > 0;
    /* A command that has never listed a record may simply be wrong, which the end will show. */
    bool is_doubtful = (listing.flaws.has_failed || listing.flaws.has_wrong_line) &&
                       !has_worked(&reading, listing.flaws);
    if (is_final && is_doubtful) {
        free(listing.entries);
        return sim_contents_read(options, ret_list, ret_count, message, size);
    }
    /* However the command fails on empty files, they hold no record. */
    files->report.is_inconclusive =
        !is_final && summary.has_bytes && (listing.flaws.has_failed || is_doubtful);
    *ret_list = listing.entries;
    *ret_count = listing.count;
    return true;
}

void sim_crash_contents_allow_breaking_off(struct sim_plugin_port *port) {
    if (port->options.files != NULL) {
        port->options.files->broken_off.is_allowed = true;
    }
}

const char *sim_crash_contents_failure(const struct sim_plugin_port *port, uint32_t exporter) {
    const struct sim_traced_files *files = port->options.files;
    const char *command = port->options.exporters[exporter].contents;
    return files != NULL && command != NULL && command == files->broken_off.command
               ? files->broken_off.message
               : NULL;
}

/* --- when it runs ----------------------------------------------------------------------------- */

static struct sim_stored_partition *partition_of(const struct sim_traced_files *files,
                                                 uint32_t exporter, wg_partition_id partition) {
    return &files->partitions[exporter * files->port->options.partition_count + partition - 1];
}

static void set_awaiting_repair(struct sim_traced_files *files, uint32_t exporter, bool awaits) {
    for (wg_partition_id p = 1; p <= files->port->options.partition_count; p++) {
        partition_of(files, exporter, p)->awaits_repair = awaits;
    }
}

bool sim_crash_contents_are_due(struct sim_traced_files *files, uint32_t exporter, bool is_final) {
    if (files == NULL) {
        return true;
    }
    if (files->resuming != NULL) {
        return files->resuming->exporter == exporter;
    }
    bool awaits_repair = !is_final && sim_plugin_port_files(files->port)->is_disturbed;
    set_awaiting_repair(files, exporter, awaits_repair);
    return !awaits_repair;
}

bool sim_crash_contents_are_conclusive(struct sim_traced_files *files, uint32_t exporter) {
    if (files == NULL || !sim_plugin_port_files(files->port)->is_inconclusive) {
        return true;
    }
    if (files->resuming == NULL) {
        set_awaiting_repair(files, exporter, true);
    } else {
        files->report.unread++;
    }
    return false;
}

bool sim_crash_contents_cover(const struct sim_traced_files *files, uint32_t exporter,
                              wg_partition_id partition) {
    return files == NULL || !partition_of(files, exporter, partition)->awaits_repair;
}

/* The first acknowledgements may be those of records that are not stored. */
static void take_sample(struct sim_traced_files *files, const char *command) {
    if (files->sample != NULL || files->has_listed || !files->is_live || command == NULL) {
        return;
    }
    files->acks++;
    bool is_power_of_two = (files->acks & (files->acks - 1)) == 0;
    if (is_power_of_two &&
        sim_image_summarize(files->tracer.folder, &files->tracer.model.data).has_bytes) {
        files->sample = sim_image_copy_into(files->tracer.folder, NULL, cli_scratch_folder());
    }
}

void sim_crash_contents_note_ack(struct sim_traced_files *files,
                                 const struct wg_exporter_ctx *ctx) {
    if (files != NULL) {
        partition_of(files, ctx->exporter, (wg_partition_id)ctx->partition)->has_ack = true;
        take_sample(files, files->port->options.exporters[ctx->exporter].contents);
    }
}

void sim_crash_contents_before_export(struct sim_traced_files *files,
                                      const struct wg_exporter_ctx *ctx, wg_position position) {
    struct sim_stored_partition *partition =
        partition_of(files, ctx->exporter, (wg_partition_id)ctx->partition);
    wg_position *exported = &files->exported[ctx->partition];
    *exported = position > *exported ? position : *exported;
    bool is_due = partition->awaits_repair && partition->has_ack;
    partition->awaits_repair = false;
    if (is_due) {
        files->resuming = ctx;
        sim_plugin_look_at_storage(files->port, ctx->node);
        files->resuming = NULL;
    }
}
