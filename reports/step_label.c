/* Names steps by their effect, whether a scenario gives their action or an HTTP request. */
#include "reports/step_label.h"

#include "reports/figures/cluster_changes.h"

#include <ctype.h>
#include <fnmatch.h>
#include <string.h>

#define EXPORTERS " /exporters/"

/* The first matching row applies. */
static const struct {
    const char *pattern, *words;
} requests[] = {
    {"PATCH /cluster", "change cluster"},
    {"POST /cluster/brokers", "change cluster"},
    {"POST /cluster/purge", "purge"},
    {"POST /rebalance", "rebalance"},
    {"POST /exporting/pause", "pause exporting"},
    {"POST /exporting/resume", "resume exporting"},
    {"POST /exporters/*/enable", "enable exporter"},
    {"POST /exporters/*/disable", "disable exporter"},
    {"DELETE /exporters/*", "delete exporter"},
    {"POST /backupRuntime/state/sync", "synchronise backup state"},
    {"DELETE /backupRuntime/state", "delete backup state"},
    {"POST /backup*", "take backup"},
    {"DELETE /backup*", "delete backup"},
    {"POST /flowControl", "change flow control"},
};

/* "softPauseExporting" becomes "soft pause exporting". */
static struct wg_phrase words_of_name(const char *name) {
    struct wg_phrase words = {""};
    for (const unsigned char *at = (const unsigned char *)name; *at != '\0'; at++) {
        wg_phrase_add(&words, isupper(*at) ? " %c" : "%c", tolower(*at));
    }
    return words;
}

static struct wg_phrase words_of_request(const char *request) {
    struct wg_phrase path = wg_phrase("%.*s", (int)strcspn(request, "?"), request);
    if (fnmatch("POST /partitions/[a-z]*", path.text, FNM_PATHNAME) == 0) {
        return words_of_name(strrchr(path.text, '/') + 1);
    }
    for (size_t i = 0; i < sizeof requests / sizeof *requests; i++) {
        if (fnmatch(requests[i].pattern, path.text, 0) == 0) {
            return wg_phrase("%s%s%s%s", strstr(request, "soft=true") != NULL ? "soft " : "",
                             strstr(request, "dryRun=true") != NULL ? "dry run: " : "",
                             strstr(request, "force=true") != NULL ? "forced: " : "",
                             requests[i].words);
        }
    }
    return wg_phrase("%s", request);
}

struct wg_phrase wg_step_label(const struct wg_run_result *run,
                               const struct wg_result_answer *response) {
    for (uint32_t i = 0; i < run->cluster_change_count; i++) {
        struct wg_phrase change = wg_change_phrase(&run->cluster_changes[i]);
        if (run->cluster_changes[i].step == response->step && change.text[0] != '\0') {
            return change;
        }
    }
    struct wg_phrase label = strcmp(response->action, "request") == 0
                                 ? words_of_request(response->request)
                                 : words_of_name(response->action);
    const char *exporter = strstr(response->request, EXPORTERS);
    if (exporter != NULL && strchr(label.text, '/') == NULL) {
        exporter += strlen(EXPORTERS);
        wg_phrase_add(&label, " %.*s", (int)strcspn(exporter, "/?"), exporter);
    }
    return label;
}
