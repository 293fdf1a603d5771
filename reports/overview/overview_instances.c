/* The parts of a summary about instances that were created twice, banned or cancelled by Waggle. */
#include "reports/overview/overview_parts.h"
#include "reports/result_parts.h"

struct wg_phrase wg_created_twice_phrase(const struct wg_report *part) {
    struct wg_range range = wg_named_range(part, "createdTwice");
    return range.most == 0
               ? (struct wg_phrase){""}
               : wg_phrase("%s %s created twice%s", wg_range_phrase(range).text,
                           range.most == 1 ? "instance was" : "instances were", wg_per_run(range));
}

struct wg_phrase wg_instance_fates_phrase(const struct wg_report *part) {
    static const struct {
        const char *counter, *fate;
    } fates[] = {{"instances.createdTwice",
                  "created twice by retried requests, which deduplication by position cannot undo"},
                 {"instances.banned", "banned after a processing error"},
                 {"instances.looping", "cancelled by Waggle in an endless loop"},
                 {"instances.waiting", "cancelled by Waggle while still waiting after the load"}};
    struct wg_phrase text = {""};
    for (size_t i = 0; i < sizeof fates / sizeof *fates; i++) {
        struct wg_range range = {0};
        WG_FOR_RUNS(run, part->runs, part->run_count) {
            uint64_t count = wg_run_counter(run, fates[i].counter).value;
            wg_range_add(&range, run, (struct wg_figure){count, true});
        }
        if (range.most > 0) {
            wg_phrase_add(&text, "%s%s%s %s", text.text[0] == '\0' ? "" : "; ",
                          wg_range_phrase(range).text, wg_per_run(range), fates[i].fate);
        }
    }
    return text;
}
