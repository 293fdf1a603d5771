/* The command gets a copy of the folder: `sqlite3`, for one, checkpoints a write-ahead log, which
 * the crash model would not see.
 *
 * A crash may leave a torn line, which a correct exporter repairs later, and which may hide the
 * lines behind it from the command. So the command also gets a copy without unfinished appends, and
 * a record counts as stored if either copy has it. Neither can have a record that was lost. */
#include "sim/exporter_host/crash_contents.h"

#include "sim/base/memory.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/exporter_host/traced_files_internal.h"
#include "sim/file_faults/folder_image.h"
#include "sim/os/scratch.h"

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

static int compare(const struct sim_stored *one, const struct sim_stored *other) {
    if (one->partition != other->partition) {
        return one->partition < other->partition ? -1 : 1;
    }
    return (one->position > other->position) - (one->position < other->position);
}

/* Adds what only `exact` has, except for positions that two joined lines have made up. */
static void unite(const struct sim_traced_files *files, struct listing *trimmed,
                  const struct listing *exact) {
    struct sim_stored *all = sim_must_alloc((trimmed->count + exact->count) * sizeof *all);
    size_t count = 0, at = 0;
    for (size_t i = 0; i < exact->count; i++) {
        const struct sim_stored *entry = &exact->entries[i];
        while (at < trimmed->count && compare(&trimmed->entries[at], entry) <= 0) {
            all[count++] = trimmed->entries[at++];
        }
        if ((at == 0 || compare(&trimmed->entries[at - 1], entry) != 0) &&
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

bool sim_crash_contents_read(struct sim_traced_files *files,
                             const struct sim_contents_options *options, bool is_final,
                             struct sim_stored **ret_list, size_t *ret_count, char *message,
                             size_t size) {
    if (files == NULL || files->tracer.stops == 0) {
        return sim_contents_read(options, ret_list, ret_count, message, size);
    }
    struct sim_image_summary summary =
        sim_image_summarize(files->tracer.folder, &files->tracer.model.data);
    files->is_disturbed |= !is_final && summary.has_unfinished_text; /* a kill between two writes */
    const struct reading reading = {files, *options, files->is_disturbed, message, size};
    struct listing listing = {NULL, 0, {false, false}};
    if (!read_both(&reading, is_final, summary, &listing)) {
        return false;
    }
    files->has_listed |= listing.count > 0;
    /* A command that has never listed a record may simply be wrong, which the end will show. */
    bool is_doubtful =
        !files->has_listed && (listing.flaws.has_failed || listing.flaws.has_wrong_line);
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

bool sim_crash_contents_are_conclusive(struct sim_traced_files *files) {
    if (files == NULL || !sim_plugin_port_files(files->port)->is_inconclusive) {
        return true;
    }
    files->awaits_repair = true;
    files->was_opened = files->is_too_late = false;
    return false;
}

void sim_crash_contents_before_call(struct sim_traced_files *files, wg_node_id node,
                                    const struct wg_plugin_call *call) {
    files->was_opened |= call->kind == WG_PLUGIN_OPEN;
    if (call->kind != WG_PLUGIN_EXPORT) {
        return;
    }
    wg_position *exported = &files->exported[call->partition];
    *exported = call->record->position > *exported ? call->record->position : *exported;
    if (files->awaits_repair && files->was_opened) {
        bool was_too_late = files->is_too_late;
        files->awaits_repair = false;
        sim_plugin_look_at_storage(files->port, node);
        files->is_too_late = files->awaits_repair;
        files->report.unread += files->is_too_late && !was_too_late;
    }
}
