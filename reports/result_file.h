/* A results.json, runs as NDJSON, or a run directory, back to results. Strict: what is not
 * exactly such a file is refused, so that nobody compares apples with half an apple. */
#ifndef WG_REPORTS_RESULT_FILE_H
#define WG_REPORTS_RESULT_FILE_H

#include "reports/result.h"
#include "reports/verdict/unmet.h"

#include <stddef.h>

/* Of the object in results.json. */
#define WG_RESULT_SCHEMA "waggle.result/1"

struct wg_result_file {
    char *version; /* of the waggle that wrote it; empty for NDJSON, which does not say */
    struct wg_run_result *runs;
    uint32_t run_count;
    struct json_t *reached; /* as in results.json, or NULL */
    struct wg_unmet unmet;
};

/* false with a sentence in `message`; *ret_file is empty then. It may be a pipe. The parts of the
 * runs are read-only (result_parts.h). */
bool wg_result_file_read(const char *path, struct wg_result_file *ret_file, char *message,
                         size_t size);
/* The same from UTF-8 in memory; `path` is for the message. */
bool wg_result_file_parse(const char *text, size_t len, const char *path,
                          struct wg_result_file *ret_file, char *message, size_t size);
/* By scenario and seed. false if a run is there twice. */
bool wg_result_file_sort(struct wg_result_file *file);
/* Zeroed is fine. */
void wg_result_file_done(struct wg_result_file *file);

#endif
