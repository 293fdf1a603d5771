/* Finds the request with which an exporter has removed one of its own records (observations.h). */
#include "sim/exporter_host/evidence/observations.h"

#include <strings.h>

static bool begins_with_any(const char *request, const char *const *words, size_t count) {
    size_t len = strcspn(request, " ");
    bool is_found = false;
    for (size_t i = 0; i < count; i++) {
        is_found |= strlen(words[i]) == len && strncasecmp(request, words[i], len) == 0;
    }
    return is_found;
}

bool sim_only_removes(const char *request) {
    static const char *const commands[] = {
        "XTRIM",          "XDEL", "LTRIM", "UNLINK", "DEL", "EXPIRE", "PEXPIRE", "ZREMRANGEBYSCORE",
        "ZREMRANGEBYRANK"};
    return strstr(request, "_delete_by_query") != NULL || strcmp(request, "DELETE") == 0 ||
           begins_with_any(request, commands, sizeof commands / sizeof *commands);
}

/* Operations on files have a subject, and files.c follows them. */
static bool is_removal(const struct sim_observed_event *event) {
    static const char *const others[] = {"DELETE", "TRUNCATE", "DROP",    "HDEL",    "SREM",
                                         "ZREM",   "LREM",     "FLUSHDB", "FLUSHALL"};
    return (event->kind & (SIM_SAW_REQUEST | SIM_SAW_WRITE)) != 0 && event->subject == NULL &&
           (sim_only_removes(event->text) ||
            begins_with_any(event->text, others, sizeof others / sizeof *others));
}

static bool has_failed(const struct sim_observer *observer, size_t index) {
    return index + 1 < observer->event_count &&
           (observer->events[index + 1].kind & (SIM_SAW_REJECTION | SIM_SAW_FAULT)) != 0;
}

struct sim_removal sim_find_removal(const struct sim_observer *observer,
                                    const struct sim_observed_stream *stream,
                                    const struct sim_trail_record *record, const char *table) {
    int64_t number = sim_trail_number(stream, record, false);
    number = number != 0 ? number : sim_trail_number(stream, record, true);
    const struct sim_mention *last =
        number != 0 ? sim_trail_mention(stream, number, record->acknowledged, UINT64_MAX) : NULL;
    struct sim_removal found = {0};
    for (size_t i = 1; i < observer->event_count && !found.names_record; i++) {
        const struct sim_observed_event *each = &observer->events[i];
        bool is_elsewhere = table != NULL && strstr(each->text, " FROM ") != NULL &&
                            strstr(each->text, table) == NULL;
        if (each->tick < record->received || !is_removal(each) || is_elsewhere ||
            has_failed(observer, i)) {
            continue;
        }
        found.names_record = last != NULL && last->tick > each[-1].tick && last->tick < each->tick;
        /* One in the record's own batch may have come before its write. */
        if (found.names_record || found.event == NULL || found.event->tick < record->acknowledged) {
            found.event = each;
        }
    }
    return found;
}
