/* Code coverage as text and as JSON. */
#include "sim/kit/target/coverage/coverage.h"

#include "reports/result_json.h"
#include "sim/os/files.h"

#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

enum { HANDLERS_SHOWN = 20 };

static bool has_run(const json_t *handler) {
    return json_array_size(json_object_get(handler, "caught")) > 0;
}

size_t kit_coverage_unreached_handlers(const struct kit_coverage *coverage) {
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(coverage->handlers); i++) {
        count += !has_run(json_array_get(coverage->handlers, i));
    }
    return count;
}

void kit_coverage_list_unreached(const struct kit_coverage *coverage, struct text *out) {
    for (size_t i = 0; i < json_array_size(coverage->handlers); i++) {
        const json_t *handler = json_array_get(coverage->handlers, i);
        const char *file = json_string_value(json_object_get(handler, "file"));
        if (!has_run(handler)) {
            text_format(out, "%s%s:%d", out->len > 0 ? ", " : "", basename(file),
                        (int)json_integer_value(json_object_get(handler, "line")));
        }
    }
}

const char *kit_coverage_short_path(const char *path) {
    char here[PATH_MAX];
    size_t len = getcwd(here, sizeof here) == NULL ? 0 : strlen(here);
    return len > 1 && strncmp(path, here, len) == 0 && path[len] == '/' ? path + len + 1 : path;
}

static void add_handlers(struct wg_overview *overview, const struct kit_coverage *coverage) {
    size_t all = json_array_size(coverage->handlers), shown = 0;
    size_t unreached = kit_coverage_unreached_handlers(coverage);
    if (all == 0) {
        wg_overview_add_detail(overview, "the exporter has no error handlers");
    } else {
        wg_overview_add_detail(overview, "%zu of %zu error handlers never ran", unreached, all);
    }
    for (size_t i = 0; i < all && shown < HANDLERS_SHOWN; i++) {
        const json_t *handler = json_array_get(coverage->handlers, i);
        const char *file = json_string_value(json_object_get(handler, "file"));
        if (!has_run(handler)) {
            wg_overview_add_detail(overview, "  %s:%d catches %s", kit_coverage_short_path(file),
                                   (int)json_integer_value(json_object_get(handler, "line")),
                                   json_string_value(json_object_get(handler, "catches")));
            shown++;
        }
    }
    if (shown < unreached) {
        wg_overview_add_detail(overview, "  and %zu more, which the HTML card lists",
                               unreached - shown);
    }
}

void kit_coverage_add_details(struct wg_overview *overview, const struct kit_coverage *coverage) {
    struct kit_line_totals lines = kit_lcov_totals(coverage->lines.files, coverage->lines.count);
    if (coverage->problem != NULL) {
        wg_overview_add_detail(overview, "code coverage was not measured: %s", coverage->problem);
    }
    if (coverage->problem != NULL || !coverage->is_wanted) {
        return;
    }
    for (size_t i = 0; i < json_array_size(coverage->unmeasured); i++) {
        wg_overview_add_detail(overview,
                               "code coverage leaves out %s, which JaCoCo cannot instrument",
                               json_string_value(json_array_get(coverage->unmeasured, i)));
    }
    wg_overview_add_detail(overview,
                           "%u of %u lines of the exporter never ran; the HTML card marks them",
                           lines.unreached, lines.all);
    if (coverage->handlers != NULL) {
        add_handlers(overview, coverage);
    }
}

static json_t *file_json(const struct kit_lcov_file *file) {
    json_t *unreached = json_array();
    for (size_t number = 1; number < file->lines.len; number++) {
        if ((kit_lcov_line(file, number) & (KIT_LINE_HAS_CODE | KIT_LINE_RAN)) ==
            KIT_LINE_HAS_CODE) {
            json_array_append_new(unreached, json_integer((json_int_t)number));
        }
    }
    return json_pack("{sosIso}", "file", wg_json_text(file->path), "lines",
                     (json_int_t)kit_lcov_totals(file, 1).all, "unreached", unreached);
}

json_t *kit_coverage_json(const struct kit_coverage *coverage) {
    if (!coverage->is_wanted) {
        return NULL;
    }
    if (coverage->problem != NULL) {
        return json_pack("{so}", "problem", wg_json_text(coverage->problem));
    }
    json_t *files = json_array();
    for (size_t i = 0; i < coverage->lines.count; i++) {
        json_array_append_new(files, file_json(&coverage->lines.files[i]));
    }
    return json_pack("{sosO?sO*}", "files", files, "handlers", coverage->handlers, "unmeasured",
                     coverage->unmeasured);
}
