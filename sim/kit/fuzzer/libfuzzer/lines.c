/* See lines.h. */
#include "sim/kit/fuzzer/libfuzzer/lines.h"

#include "sim/base/memory.h"
#include "sim/exporter_host/evidence/native_frames.h"
#include "sim/os/child_process.h"
#include "sim/os/files.h"
#include "sim/kit/target/command.h"

#include <jansson.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>

enum { BATCH = 20000, FIXED_WORDS = 5, OFFSET_BYTES = 12, LONGEST_REPORT = 256 };

/* Two lines for each edge: its function, and `FILE:LINE`. NULL without a symbolizer. */
static char *symbolize(const uint32_t *offsets, uint32_t count, const char *plugin) {
    const char **argv = sim_must_zeros((FIXED_WORDS + count + 1) * sizeof *argv);
    char *numbers = sim_must_alloc((size_t)count * OFFSET_BYTES);
    memcpy(argv, (const char *[]){"llvm-addr2line", "-f", "-C", "-e", plugin},
           FIXED_WORDS * sizeof *argv);
    for (size_t i = 0; i < count; i++) {
        snprintf(numbers + i * OFFSET_BYTES, OFFSET_BYTES, "0x%x", offsets[i]);
        argv[FIXED_WORDS + i] = numbers + i * OFFSET_BYTES;
    }
    char *output = sim_child_output(argv[0], argv);
    if (output == NULL) {
        argv[0] = "addr2line";
        output = sim_child_output(argv[0], argv);
    }
    free(numbers);
    free(argv);
    return output;
}

/* Marks the edge that leads to the call at `address`. */
static void mark_edge_before(const struct kit_board *board, uint32_t address, bool *marks) {
    const uint32_t *offsets = board->edge_offsets;
    uint32_t nearest = board->edge_count;
    for (uint32_t i = 0; i < board->edge_count; i++) {
        if (offsets[i] <= address &&
            (nearest == board->edge_count || offsets[i] > offsets[nearest])) {
            nearest = i;
        }
    }
    marks[nearest] = true;
}

/* For each edge, whether it only reports undefined behaviour. To be freed. */
static bool *find_reports(const struct kit_board *board, const char *plugin) {
    bool *is_report = sim_must_zeros((board->edge_count + 1) * sizeof *is_report);
    uint32_t first = UINT32_MAX, last = 0;
    for (uint32_t i = 0; i < board->edge_count; i++) {
        first = MIN(first, board->edge_offsets[i]);
        last = MAX(last, board->edge_offsets[i]);
    }
    struct wg_phrase start = wg_phrase("--start-address=%u", first);
    struct wg_phrase stop = wg_phrase("--stop-address=%u", last + LONGEST_REPORT);
    const char *argv[] = {"objdump", "-d", "--no-show-raw-insn", start.text, stop.text,
                          plugin,    NULL};
    char *code = first <= last ? sim_child_output(argv[0], argv) : NULL, *rest = code;
    for (const char *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (strstr(line, "<__ubsan_handle_") != NULL) {
            mark_edge_before(board, (uint32_t)strtoul(line, NULL, 16), is_report);
        }
    }
    free(code);
    return is_report;
}

static void note_edge(json_t *lines, text_view function, text_view place, bool is_reached) {
    struct sim_frame frame = {0};
    snprintf(frame.file, sizeof frame.file, "%.*s", TEXT_ARG(place));
    char *colon = strrchr(frame.file, ':');
    unsigned long line = colon != NULL ? strtoul(colon + 1, NULL, 10) : 0;
    if (line == 0 || !sim_frame_is_own(&frame, NULL) || strstr(frame.file, "/include/") != NULL) {
        return;
    }
    char *key = cli_text("%.*s:%lu, in %.*s", (int)(colon - frame.file), frame.file, line,
                         TEXT_ARG(function));
    json_object_set_new_nocheck(
        lines, key, json_boolean(is_reached || json_is_true(json_object_get(lines, key))));
    free(key);
}

struct kit_lines kit_count_lines(const struct kit_board *board, const char *plugin) {
    json_t *lines = json_object(), *is_reached;
    bool *is_report = find_reports(board, plugin);
    for (uint32_t first = 0; first < board->edge_count; first += BATCH) {
        uint32_t count = board->edge_count - first < BATCH ? board->edge_count - first : BATCH;
        char *output = symbolize(board->edge_offsets + first, count, plugin);
        text_view rest = text_of(output != NULL ? output : "");
        for (uint32_t i = first; i < first + count && rest.len > 0; i++) {
            text_view function = text_cut(&rest, '\n');
            text_view place = text_cut(&rest, '\n');
            if (board->is_reached[i] || !is_report[i]) {
                note_edge(lines, function, place, board->is_reached[i]);
            }
        }
        free(output);
    }
    struct kit_lines counts = {0, (uint32_t)json_object_size(lines)};
    struct text unreached = {0};
    const char *line;
    json_object_foreach(lines, line, is_reached) {
        counts.reached += json_is_true(is_reached);
        text_format(&unreached, json_is_true(is_reached) ? "%.0s" : "%s\n", line);
    }
    char *path = cli_text("%s/" KIT_UNREACHED_FILE, board->folder);
    if (!cli_replace_file(path, text_terminate(&unreached), unreached.len)) {
        fprintf(stderr, "waggle: cannot write %s: %s\n", path, strerror(errno));
    }
    free(path);
    free(is_report);
    text_free(&unreached);
    json_decref(lines);
    return counts;
}
