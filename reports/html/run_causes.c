/* The upper rows of the time axis: faults, and brokers with their roles, snapshots and cuts. */
#include "reports/html/run_page.h"

#include "reports/findings/failure.h"

#include <inttypes.h>

#define LINE 18 /* pixels */
#define FAULTS_NAMED 3u
#define BROKERS_SHOWN 9u
#define PARTITIONS_NAMED 24
#define CHANGES_NAMED 3u
#define MARKS_APART 0.5 /* percent; closer ones would lie on each other */

/* --- faults ----------------------------------------------------------------------------------- */

/* How many faults are of the kind of this one; 0 unless it is the first of them. */
static uint32_t size_of_kind(const struct wg_run_view *view, uint32_t fault) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < view->fault_count; i++) {
        bool same = strcmp(view->faults[i].name, view->faults[fault].name) == 0;
        if (same && i < fault) {
            return 0;
        }
        count += same;
    }
    return count;
}

static struct wg_phrase faults_phrase(const struct wg_run_view *view) {
    struct wg_phrase text = {""};
    uint32_t kinds = 0, steps = 0;
    for (uint32_t i = 0; i < view->fault_count; i++) {
        const struct wg_view_fault *fault = &view->faults[i];
        steps += fault->number < 0;
        kinds += fault->number >= 0 && size_of_kind(view, i) > 0;
        wg_phrase_add(&text, "%s%s%s", i == 0 ? "" : ", then ", fault->label.text,
                      fault->idle != NULL ? " (no effect)" : "");
    }
    if (view->fault_count <= FAULTS_NAMED && view->gap_to == view->gap_from) {
        return view->fault_count == 0 ? wg_phrase("No fault was injected")
                                      : wg_phrase("During the run: %s", text.text);
    }
    text =
        wg_phrase("The run had %s", view->gap_to > view->gap_from ? "at least " : "");
    if (kinds > 0 || steps == 0) {
        wg_phrase_add(&text, "%s of %s%s", wg_counted(view->fault_count - steps, "fault").text,
                      wg_counted(kinds, "kind").text, steps > 0 ? " and " : "");
    }
    if (steps > 0) {
        wg_phrase_add(&text, "%s by an operator", wg_counted(steps, "request").text);
    }
    return text;
}

/* That a fault was injected does not make it the cause: say only what the evidence shows. */
static const char *role_of_faults(const struct wg_run_view *view) {
    const struct wg_result_violation *cause = wg_failure_cause(view->run);
    bool injected = false, precedes = true;
    for (uint32_t i = 0; cause != NULL && i < view->fault_count; i++) {
        injected = injected || view->faults[i].number >= 0;
        precedes = precedes && cause->at_ns < view->faults[i].begin;
    }
    if (!injected || json_object_get(json_array_get(view->run->why, 0), "without") != NULL) {
        return NULL;
    }
    if (wg_shrunk_has_no_faults(view->files.shrunk)) {
        return "Not the root cause: " WG_NO_FAULT_NEEDED ".";
    }
    if (precedes && (view->gap_to == view->gap_from || cause->at_ns < view->gap_from)) {
        return "Not the root cause: the first violation occurred before the first fault.";
    }
    return view->files.shrunk != NULL
               ? "The smaller scenario below has only the faults that could not be left out."
               : "Run waggle shrink to find out whether the failure depends on a fault.";
}

static void put_idle_faults(const struct wg_run_view *view) {
    for (uint32_t i = 0, named = 0; i < view->fault_count && named < WG_FEW_FAULTS; i++) {
        const struct wg_view_fault *fault = &view->faults[i];
        if (fault->idle != NULL) {
            wg_html(view->out, "<p>The fault %s at %s had no effect%s.</p>\n", fault->name,
                    wg_clock(fault->begin).text, wg_idle_fault_detail(fault->idle).text);
            named++;
        }
    }
}

void wg_run_faults_heading(const struct wg_run_view *view) {
    wg_html(view->out, "<h2>%s</h2>\n", faults_phrase(view).text);
    put_idle_faults(view);
    wg_run_final_leaders(view);
    const char *role = role_of_faults(view);
    if (role != NULL) {
        wg_html(view->out, "<p>%s</p>\n", role);
    }
    if (view->shown < view->end) {
        wg_html(view->out,
                "<p class=\"soft\">From %s to the end at %s there was no fault and no "
                "new leader.</p>\n",
                wg_clock(view->shown).text, wg_clock(view->end).text);
    }
    if (view->gap_to > view->gap_from) {
        wg_html(view->out,
                "<p class=\"soft\">Roles and possibly some faults from %s to %s were not recorded: "
                "the run is too long.</p>\n",
                wg_clock(view->gap_from).text, wg_clock(view->gap_to).text);
    }
}

static struct wg_phrase tip_of(const struct wg_view_fault *fault) {
    return wg_phrase("%s, %s to %s%s", fault->label.text, wg_clock(fault->begin).text,
                     wg_clock(fault->end).text, fault->idle != NULL ? ", no effect" : "");
}

static bool has_steps(const struct wg_run_view *view) {
    for (uint32_t i = 0; i < view->fault_count; i++) {
        if (view->faults[i].number < 0) {
            return true;
        }
    }
    return false;
}

/* A row for those of the faults from `first` to before `end` that are of the first one's kind. */
static void put_faults(const struct wg_run_view *view, uint32_t first, uint32_t end,
                       const char *label) {
    const struct wg_view_fault *faults = view->faults;
    int64_t last = 0;
    for (uint32_t i = first; i < end; i++) {
        bool own = strcmp(faults[i].name, faults[first].name) == 0;
        last = own && faults[i].end > last ? faults[i].end : last;
    }
    double from = wg_view_x(view, faults[first].begin), to = wg_view_x(view, last);
    int height = wg_chart_fits_beside(from, to, label) ? LINE : LINE + 18;
    wg_view_row(view, first > 0 ? "" : has_steps(view) ? "Events" : "Injected", "", height, label);
    for (uint32_t i = first; i < end; i++) {
        if (strcmp(faults[i].name, faults[first].name) == 0) {
            wg_chart_bar(view->out, faults[i].idle != NULL ? "hollow" : "soft",
                         wg_view_x(view, faults[i].begin), wg_view_x(view, faults[i].end),
                         height - 14, 9, tip_of(&faults[i]).text);
        }
    }
    wg_chart_text(view->out, "ink", from, to, height == LINE ? 13 : 17, label);
    wg_chart_row_end(view->out);
}

void wg_run_faults(const struct wg_run_view *view) {
    for (uint32_t i = 0; i < view->fault_count; i++) {
        uint32_t count = view->fault_count <= WG_FEW_FAULTS ? 1 : size_of_kind(view, i);
        if (count == 1) {
            const char *mark = view->faults[i].idle != NULL ? "no effect: " : "";
            put_faults(view, i, i + 1, wg_phrase("%s%s", mark, view->faults[i].label.text).text);
        } else if (count > 1) {
            put_faults(view, i, view->fault_count,
                       wg_phrase("%s (%u)", view->faults[i].name, count).text);
        }
    }
    const struct wg_result_violation *marks[WG_VIEW_MARKS];
    for (uint32_t i = 0, count = wg_view_marks(view, marks); i < count; i++) {
        double x = wg_view_x(view, marks[i]->at_ns);
        const char *what = i + 1 < count ? "first" : view->finding.loss != NULL ? "loss found"
                                                                                : "found";
        struct wg_phrase at = wg_phrase("%s at %s", what, wg_clock_ms(marks[i]->at_ns).text);
        wg_view_row(view, i == 0 ? "Violation" : "", "", 20, at.text);
        wg_chart_text(view->out, "bad halo", x, x, 14, at.text);
        wg_view_row_end(view);
    }
}

/* --- roles ------------------------------------------------------------------------------------ */

enum role { UNCHANGED, AWAY, FOLLOWS, LEADS };

/* What the event makes of its broker in that partition. */
static enum role role_after(const json_t *event, int64_t partition) {
    if (wg_field_is(event, "kind", "broker.end")) {
        return AWAY;
    }
    if (!wg_field_is(event, "kind", "role") || wg_int_field(event, "partition") != partition) {
        return UNCHANGED;
    }
    return wg_field_is(event, "role", "leader")     ? LEADS
           : wg_field_is(event, "role", "inactive") ? AWAY
                                                    : FOLLOWS;
}

static struct wg_phrase leaders_phrase(const struct wg_run_view *view, int64_t partition) {
    struct wg_phrase text = {""};
    int64_t leader = -1, since = 0, without = 0;
    uint32_t changes = 0;
    for (size_t i = 0; i < json_array_size(view->files.timeline); i++) {
        const json_t *event = json_array_get(view->files.timeline, i);
        int64_t broker = wg_int_field(event, "broker"), at = wg_int_field(event, "at_ns");
        enum role role = role_after(event, partition);
        if (role == LEADS && at > 0) {
            int64_t gap = leader < 0 && at > since ? at - since : 0;
            without += gap;
            wg_phrase_add(&text, "%s %" PRId64 " %s%s%s", changes == 0 ? "Broker" : ", broker",
                          broker, changes == 0 ? "took over " : "", gap == 0 ? "at " : "after ",
                          (gap == 0 ? wg_clock(at) : wg_span(gap)).text);
            changes++;
        }
        if (role == LEADS || (role != UNCHANGED && broker == leader)) {
            leader = role == LEADS ? broker : -1;
            since = at > since ? at : since;
        }
    }
    if (view->gap_to > view->gap_from) {
        return wg_phrase("A leader was elected at least %s", wg_counted(changes, "time").text);
    }
    if (changes > CHANGES_NAMED) {
        text = wg_phrase("A leader was elected %u times; there was no leader for %s in total",
                         changes,
                         wg_span(without).text);
    }
    if (leader < 0) {
        wg_phrase_add(&text, "%sFrom %s on there was no leader", changes > 0 ? ". " : "",
                      wg_clock(since).text);
    }
    return text.text[0] != '\0' ? text : wg_phrase(
        "Broker %" PRId64 " was the leader throughout", leader);
}

static bool moves_leaders(const struct wg_run_view *view) {
    for (uint32_t i = 0; i < view->fault_count; i++) {
        if (view->faults[i].number < 0 && strcmp(view->faults[i].label.text, "rebalance") == 0) {
            return true;
        }
    }
    return view->run->cluster_change_count > 0;
}

/* -1 if it has none. */
static int64_t final_leader(const struct wg_run_view *view, int64_t partition) {
    int64_t leader = -1;
    for (size_t i = 0; i < json_array_size(view->files.timeline); i++) {
        const json_t *event = json_array_get(view->files.timeline, i);
        enum role role = role_after(event, partition);
        if (role == LEADS || (role != UNCHANGED && wg_int_field(event, "broker") == leader)) {
            leader = role == LEADS ? wg_int_field(event, "broker") : -1;
        }
    }
    return leader;
}

void wg_run_final_leaders(const struct wg_run_view *view) {
    int64_t count = wg_int_field(view->files.story, "partition_count");
    if (!moves_leaders(view) || count < 1 || count > PARTITIONS_NAMED ||
        view->gap_to > view->gap_from) {
        return;
    }
    fputs("<p>At the end, ", view->out);
    for (int64_t partition = 1; partition <= count; partition++) {
        int64_t leader = final_leader(view, partition);
        wg_html(view->out, "%s%s led partition %d",
                wg_joint((uint64_t)partition - 1, (uint64_t)count),
                leader < 0 ? "no broker" : wg_phrase("broker %" PRId64, leader).text,
                (int)partition);
    }
    fputs(".</p>\n", view->out);
}

static void put_role(const struct wg_run_view *view, enum role role, int64_t from, int64_t to) {
    to = from <= view->gap_from && to > view->gap_from && view->gap_to > 0 ? view->gap_from : to;
    if (role >= FOLLOWS && to > 0 && from < view->shown) {
        wg_chart_bar(view->out, role == LEADS ? "ink" : "soft", wg_view_x(view, from),
                     wg_view_x(view, to), role == LEADS ? 4 : 8.25, role == LEADS ? 10 : 1.5, NULL);
    }
}

static void put_marks(const struct wg_run_view *view, int64_t broker, int64_t partition) {
    double last[2] = {-1, -1};
    for (size_t i = 0; i < json_array_size(view->files.timeline); i++) {
        const json_t *event = json_array_get(view->files.timeline, i);
        bool cut = wg_field_is(event, "kind", "log.compacted");
        double x = wg_view_x(view, wg_int_field(event, "at_ns"));
        if ((!cut && strncmp(wg_text_field(event, "kind"), "snapshot.", 9) != 0) || x >= 100 ||
            wg_int_field(event, "broker") != broker ||
            wg_int_field(event, "partition") != partition || x < last[cut] + MARKS_APART) {
            continue;
        }
        last[cut] = x;
        wg_html(view->out,
                cut ? "<svg x=\"%f%%\"><path class=\"soft\" d=\"M0 15l4 6h-8z\"/></svg>"
                    : "<circle class=\"hollow\" cx=\"%f%%\" cy=\"9\" r=\"3.5\"/>",
                x);
    }
}

static void put_broker(const struct wg_run_view *view, int64_t broker, int64_t partition) {
    enum role role = AWAY;
    int64_t since = 0;
    wg_view_row(view, wg_phrase("Broker %" PRId64, broker).text, "", 24, "roles and snapshots");
    for (size_t i = 0; i < json_array_size(view->files.timeline); i++) {
        const json_t *event = json_array_get(view->files.timeline, i);
        enum role next = role_after(event, partition);
        if (next != UNCHANGED && next != role && wg_int_field(event, "broker") == broker) {
            put_role(view, role, since, wg_int_field(event, "at_ns"));
            role = next;
            since = wg_int_field(event, "at_ns");
        }
    }
    put_role(view, role, since, view->end);
    put_marks(view, broker, partition);
    wg_view_row_end(view);
}

/* The next broker with a replica of the partition, or -1. */
static int64_t member_behind(const struct wg_run_view *view, int64_t partition, int64_t last) {
    int64_t next = -1;
    for (size_t i = 0; i < json_array_size(view->files.timeline); i++) {
        const json_t *event = json_array_get(view->files.timeline, i);
        int64_t broker = wg_int_field(event, "broker");
        if (role_after(event, partition) >= FOLLOWS && broker > last &&
            (next < 0 || broker < next)) {
            next = broker;
        }
    }
    return next;
}

void wg_run_roles(const struct wg_run_view *view, int64_t partition) {
    int64_t broker = member_behind(view, partition, -1);
    if (broker < 0) {
        return;
    }
    wg_html(view->out, "<h3>%s.</h3>\n<ul class=\"key\">", leaders_phrase(view, partition).text);
    wg_chart_key(view->out, "ink", "leader");
    wg_chart_key(view->out, "soft thick stroke", "follower");
    fputs("<li>gap: down</li><li><svg width=\"10\" height=\"10\">"
          "<circle class=\"hollow\" cx=\"5\" cy=\"5\" r=\"3.5\"/></svg>snapshot</li>"
          "<li><svg width=\"10\" height=\"10\"><path class=\"soft\" d=\"M5 2l4 6h-8z\"/></svg>"
          "log compacted</li></ul>\n",
          view->out);
    for (uint32_t i = 0; i < BROKERS_SHOWN && broker >= 0; i++) {
        put_broker(view, broker, partition);
        broker = member_behind(view, partition, broker);
    }
}
