/* Assesses the expiry of documents, and gives it in words and as JSON (see expiry.h). */
#include "reports/figures/expiry.h"

#include "reports/stored/members.h"

#include <string.h>

#define MS_NS INT64_C(1000000)
#define MINUTE_MS INT64_C(60000)
#define DAY_MS (1440 * MINUTE_MS)

/* The longest first. */
static const struct period {
    int64_t ms;
    const char *interval, *pattern;
} periods[] = {{DAY_MS, "1d", "yyyy-MM-dd"},
               {60 * MINUTE_MS, "1h", "yyyy-MM-dd-HH"},
               {MINUTE_MS, "1m", "yyyy-MM-dd-HH-mm"}};

struct wg_phrase wg_age_phrase(int64_t ms) {
    return ms < 3 * DAY_MS ? wg_span(ms * MS_NS)
                           : wg_counted((uint64_t)((ms + DAY_MS / 2) / DAY_MS), "day");
}

/* Daily indices that are kept for a week are usual, so a quarter of the age may be missing. */
static bool is_far_short(const struct wg_expiry *expiry, int64_t missing_ms) {
    return missing_ms > expiry->minimum_age_ms / 4;
}

bool wg_expiry_was_premature(const struct wg_expiry *expiry) {
    return expiry->early > 0 &&
           is_far_short(expiry, expiry->minimum_age_ms - expiry->shortest_ns / MS_NS);
}

struct wg_phrase wg_expired_phrase(const struct wg_growth *sink) {
    const char *noun = sink->task.kind == WG_TASK_HISTORY_CLEANUP ? "row" : "document";
    struct wg_phrase shortest = wg_span(sink->expiry.shortest_ns);
    struct wg_phrase longest = wg_span(sink->expiry.longest_ns);
    struct wg_phrase text =
        wg_phrase("%s after %s", wg_counted(sink->expiry.documents, noun).text, shortest.text);
    if (strcmp(shortest.text, longest.text) != 0) {
        wg_phrase_add(&text, " to %s", longest.text);
    }
    return text;
}

const char *wg_expiry_better_period(const struct wg_growth *sink) {
    bool is_needed = is_far_short(&sink->expiry, sink->expiry.index_period_ms);
    for (size_t i = 0; is_needed && i < sizeof periods / sizeof *periods; i++) {
        if (!is_far_short(&sink->expiry, periods[i].ms)) {
            return sink->task.kind == WG_TASK_ARCHIVER ? periods[i].interval : periods[i].pattern;
        }
    }
    return NULL;
}

/* That keeps every record for the age that was set. It less than doubles the data, which is a
 * smaller change than 24 or 60 times as many indices. */
int64_t wg_expiry_better_age_ms(const struct wg_growth *sink) {
    const struct wg_expiry *expiry = &sink->expiry;
    return is_far_short(expiry, expiry->index_period_ms) &&
                   expiry->index_period_ms < expiry->minimum_age_ms
               ? expiry->minimum_age_ms + expiry->index_period_ms
               : 0;
}

static struct wg_phrase remedy(const struct wg_growth *sink) {
    const char *value = wg_expiry_better_period(sink);
    const char *key = sink->task.kind == WG_TASK_ARCHIVER ? "history.rolloverInterval"
                                                          : "index.indexSuffixDatePattern";
    int64_t age_ms = wg_expiry_better_age_ms(sink);
    if (age_ms > 0) {
        struct wg_expiry longer = {.minimum_age_ms = age_ms};
        struct wg_phrase text = wg_phrase("raise `minimumAge` to %s", wg_age_phrase(age_ms).text);
        if (value != NULL && is_far_short(&longer, sink->expiry.index_period_ms)) {
            wg_phrase_add(&text, " to keep them for %s, or change `%s` to %s",
                          wg_age_phrase(sink->expiry.minimum_age_ms).text, key, value);
        }
        return text;
    }
    return value != NULL ? wg_phrase("change `%s` to %s", key, value)
                         : wg_phrase("raise `minimumAge`");
}

struct wg_phrase wg_expiry_warning(const struct wg_growth *sink) {
    const struct wg_expiry *expiry = &sink->expiry;
    int64_t left_ms = expiry->minimum_age_ms - expiry->index_period_ms;
    if (!is_far_short(expiry, expiry->index_period_ms)) {
        return (struct wg_phrase){""};
    }
    struct wg_phrase age = wg_age_phrase(expiry->minimum_age_ms);
    return left_ms <= 0 ? wg_phrase("the current index is deleted %s after its creation, with its "
                                    "newest records; %s",
                                    age.text, remedy(sink).text)
                        : wg_phrase("an index is deleted %s after its creation, when its newest "
                                    "records are only %s old; %s",
                                    age.text, wg_age_phrase(left_ms).text, remedy(sink).text);
}

static json_t *premature(const void *owner) {
    const struct wg_expiry *expiry = owner;
    return json_boolean(wg_expiry_was_premature(expiry) ||
                        is_far_short(expiry, expiry->index_period_ms));
}

#define OWNER struct wg_expiry
const struct wg_shape wg_expiry_shape = SHAPE(
    {FIELD(minimum_age_ms), OR_NULL, NATURAL},
    {FIELD(index_period_ms), OR_NULL, NATURAL},
    {FIELD(documents)},
    {FIELD(early)},
    {FIELD(shortest_ns), WITH(documents), OR_NULL},
    {FIELD(longest_ns), WITH(documents), OR_NULL},
    {DERIVED("premature", premature)});
#undef OWNER
