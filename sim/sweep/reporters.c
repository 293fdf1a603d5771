/* Sends reports to where they were asked for. */
#include "sim/base/safe_output.h"
#include "sim/sweep/reporters.h"
#include "reports/compare/variation.h"
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/os/whole_file.h"
#include "sim/sweep/report_page.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* GitHub drops a step summary of more than 1 MiB as a whole. */
#define SUMMARY_MAX 900000u

static void render(uint32_t kind, const struct wg_report *report, FILE *out) {
    switch (kind) {
    case CLI_JUNIT:
        wg_report_junit(report, out);
        break;
    case CLI_JSON_FILE:
        wg_report_json(report, true, out);
        break;
    case CLI_CSV:
        wg_variation_csv(report, out);
        break;
    default:
        wg_report_markdown(report, out);
        break;
    }
}

static bool complain(const char *path) {
    fprintf(stderr, "waggle: cannot write %s: %s\n", path, strerror(errno));
    return false;
}

static bool write_file(const struct cli_reporter *reporter, const struct wg_report *report) {
    FILE *out = sim_open_report(reporter->path);
    if (out == NULL) {
        return complain(reporter->path);
    }
    render(reporter->kind, report, out);
    return sim_close_or_remove(out, reporter->path) || complain(reporter->path);
}

bool cli_can_write_file(const char *path, enum sim_output_format format) {
    if (!sim_output_may_replace(path, format)) {
        return false;
    }
    struct stat info;
    bool has_folder = cli_make_parent_folders(path);
    bool is_new = has_folder && lstat(path, &info) != 0 && errno == ENOENT;
    FILE *out = has_folder ? fopen(path, "a") : NULL;
    if (out != NULL && is_new) { /* the command may end before it has a report */
        unlink(path);
    }
    return (out != NULL && fclose(out) == 0) || complain(path);
}

bool cli_can_write_reporter(const struct cli_reporter *reporter) {
    static const enum sim_output_format formats[] = {[CLI_JUNIT] = SIM_OUTPUT_JUNIT,
                                                     [CLI_JSON_FILE] = SIM_OUTPUT_JSON,
                                                     [CLI_MARKDOWN] = SIM_OUTPUT_MARKDOWN,
                                                     [CLI_CSV] = SIM_OUTPUT_CSV,
                                                     [CLI_HTML] = SIM_OUTPUT_HTML};
    return reporter->kind == CLI_GITHUB ||
           cli_can_write_file(reporter->path, formats[reporter->kind]);
}

/* At most SUMMARY_MAX bytes, cut after a line. */
static size_t cut(const char *text, size_t len) {
    if (len <= SUMMARY_MAX) {
        return len;
    }
    size_t kept = SUMMARY_MAX;
    while (kept > 0 && text[kept - 1] != '\n') {
        kept--;
    }
    return kept;
}

static bool append_summary(const struct wg_report *report) {
    const char *path = getenv("GITHUB_STEP_SUMMARY");
    if (path == NULL || path[0] == '\0') {
        return true;
    }
    char *text = NULL;
    size_t len = 0;
    FILE *memory = sim_must(open_memstream(&text, &len));
    wg_report_markdown(report, memory);
    fclose(memory);
    FILE *out = fopen(path, "a");
    bool good = out != NULL;
    if (good) {
        size_t kept = cut(text, len);
        fwrite(text, 1, kept, out);
        fputs(kept < len ? "\n"
                           "(truncated)\n"
                         : "",
              out);
        good = !ferror(out);
        good = fclose(out) == 0 && good;
    }
    free(text);
    return good || complain(path);
}

/* GitHub takes paths from the top of the repository, wherever the step runs and wherever that is
 * checked out. To be freed; NULL if the file lies in none. */
static char *path_in_repository(const char *path) {
    const char *variable = getenv("GITHUB_WORKSPACE");
    char *workspace = variable == NULL ? NULL : realpath(variable, NULL);
    char *whole = realpath(path, NULL);
    char *found = NULL;
    for (size_t i = whole == NULL ? 0 : strlen(whole); i > 0 && found == NULL; i--) {
        if (whole[i] != '/') {
            continue;
        }
        char *git = cli_text("%.*s/.git", (int)i, whole);
        if (access(git, F_OK) == 0 ||
            (workspace != NULL && strlen(workspace) == i && memcmp(workspace, whole, i) == 0)) {
            found = cli_text("%s", whole + i + 1);
        }
        free(git);
    }
    free(whole);
    free(workspace);
    return found;
}

bool cli_write_reporter(const struct cli_reporter *reporter, const struct wg_report *report) {
    if (reporter->kind == CLI_HTML) {
        struct cli_page_request request = {.run = report->run_dir, .out = reporter->path};
        return cli_page_write(&request) == CLI_OK;
    }
    if (reporter->kind != CLI_GITHUB) {
        return write_file(reporter, report);
    }
    struct wg_report located = *report;
    located.locate = path_in_repository;
    wg_report_github(&located, sim_output_raw(stderr));
    return append_summary(report);
}
