/* Keeps the first and the last entries as numbers; text is made once, at the end. */
#include "sim/run/story/timeline.h"

#include "sim/base/memory.h"
#include "sim/base/safe_text.h"
#include "sim/base/text.h"
#include "sim/run/faults/fault.h"
#include "sim/world/spec/step_table.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define FIRST 1000u /* entries that are kept for good ... */
#define LAST 1000u  /* ... and the latest of those behind them */
#define MILESTONES 200u /* that are kept of the entries in between */
#define LINE_MAX_BYTES 1000u
#define VIOLATIONS_MAX 40u

enum source { FROM_FACT, FROM_CLAIM, FROM_USAGE };
enum usage_kind { DISK_FULL, DISK_AVAILABLE, REJECTIONS, CAUGHT_UP };

struct entry {
    wg_time at;
    uint32_t source, kind; /* enum sim_fact_kind, wg_claim_kind or usage_kind */
    wg_node_id node;
    wg_partition_id partition;
    uint64_t a, b, c, more; /* `more`: its exporter + 1 */
    wg_time from, until;    /* of usage */
};

struct milestone {
    struct entry entry;
    uint64_t number; /* among the entries after the first ones, from 0 */
};

struct sim_timeline {
    struct entry first[FIRST], last[LAST];
    struct milestone milestones[MILESTONES];
    uint32_t milestone_count;
    uint64_t count; /* told of, kept or not */
};

struct sim_timeline *sim_timeline_new(void) {
    struct sim_timeline *timeline = sim_must_zeros(sizeof *timeline);
    return timeline;
}

void sim_timeline_free(struct sim_timeline *timeline) {
    free(timeline);
}

/* In a run of many hours, routine snapshots must not displace its outage and its full disks. */
static bool is_milestone(const struct entry *entry) {
    return entry->source == FROM_USAGE ||
           (entry->source == FROM_FACT &&
            (entry->kind == SIM_FACT_PHASE || entry->kind == SIM_FACT_ADMIN ||
             entry->kind == SIM_FACT_FAULT_BEGIN || entry->kind == SIM_FACT_FAULT_END));
}

static void keep(struct sim_timeline *timeline, const struct entry *entry) {
    if (timeline->count < FIRST) {
        timeline->first[timeline->count] = *entry;
    } else {
        struct entry *oldest = &timeline->last[(timeline->count - FIRST) % LAST];
        if (timeline->count >= FIRST + LAST && timeline->milestone_count < MILESTONES &&
            is_milestone(oldest)) {
            timeline->milestones[timeline->milestone_count++] =
                (struct milestone){*oldest, timeline->count - FIRST - LAST};
        }
        *oldest = *entry;
    }
    timeline->count++;
}

void sim_timeline_fact(struct sim_timeline *timeline, const struct sim_fact *fact) {
    if (fact->kind == SIM_FACT_ADMIN &&
        (fact->b == WG_ADMIN_BACKUP_STATUS || fact->b == WG_ADMIN_LIST_BACKUPS)) {
        return; /* the operator polls these, and they change nothing */
    }
    switch (fact->kind) {
    case SIM_FACT_PHASE:
    case SIM_FACT_BROKER_START:
    case SIM_FACT_BROKER_END:
    case SIM_FACT_BROKER_REFUSED:
    case SIM_FACT_BROKER_OLD_END:
    case SIM_FACT_FAULT_BEGIN:
    case SIM_FACT_FAULT_END:
    case SIM_FACT_ADMIN:
    case SIM_FACT_RESTORED:
        keep(timeline, &(struct entry){fact->at, FROM_FACT, fact->kind, fact->node,
                                       fact->partition, fact->a, fact->b, fact->c, fact->more,
                                       0, 0});
        break;
    default:
        break;
    }
}

void sim_timeline_claim(struct sim_timeline *timeline, wg_time at, wg_node_id node,
                        const struct wg_claim *claim) {
    switch (claim->kind) {
    case WG_CLAIM_ROLE:
    case WG_CLAIM_SNAPSHOT:
    case WG_CLAIM_SNAPSHOT_RECEIVED:
    case WG_CLAIM_COMPACT:
    case WG_CLAIM_PARTITION_FAILED:
        keep(timeline, &(struct entry){at, FROM_CLAIM, claim->kind, node, claim->partition,
                                       claim->a, claim->b, claim->c, 0, 0, 0});
        break;
    default:
        break;
    }
}

static void keep_usage(struct sim_timeline *timeline, struct entry entry) {
    entry.source = FROM_USAGE;
    if (timeline != NULL) {
        keep(timeline, &entry);
    }
}

void sim_timeline_disk(struct sim_timeline *timeline, wg_time at, wg_node_id node, bool is_full,
                       uint64_t free_bytes) {
    uint32_t kind = is_full ? DISK_FULL : DISK_AVAILABLE;
    keep_usage(timeline, (struct entry){.at = at, .kind = kind, .node = node, .a = free_bytes});
}

void sim_timeline_rejections(struct sim_timeline *timeline, wg_time at, enum wg_rejection reason,
                             uint64_t count, wg_time from, wg_time until) {
    keep_usage(timeline, (struct entry){.at = at, .kind = REJECTIONS, .node = WG_NODE_NONE,
                                        .a = count, .b = reason, .from = from, .until = until});
}

void sim_timeline_caught_up(struct sim_timeline *timeline, uint32_t exporter,
                            const struct wg_backlog *backlog) {
    keep_usage(timeline, (struct entry){.at = backlog->until_ns, .kind = CAUGHT_UP,
                                        .node = WG_NODE_NONE, .a = backlog->records,
                                        .more = exporter + 1, .from = backlog->recovery_ns});
}

/* --- text -------------------------------------------------------------------------------------- */

static const char *const phases[] = {"warmUp", "chaos", "heal", "verify", "end", "liveness"};
static const char *const ends[] = {"killed", "stopped", "powerLoss", "panicked"};
static const char *const roles[] = {"inactive", "passive",   "promotable",
                                    "follower", "candidate", "leader"};

static const char *name_of(const char *const *names, size_t count, uint64_t i) {
    return i < count ? names[i] : "unknown";
}
#define NAME(names, i) name_of(names, sizeof names / sizeof names[0], i)

/* What follows the place; `text` has room for it. */
static void describe_fact(const struct entry *e, char *text, size_t size) {
    switch (e->kind) {
    case SIM_FACT_PHASE:
        snprintf(text, size, "\"kind\":\"phase\",\"phase\":\"%s\"", NAME(phases, e->a));
        break;
    case SIM_FACT_BROKER_START:
        snprintf(text, size, "\"kind\":\"broker.start\"");
        break;
    case SIM_FACT_BROKER_REFUSED:
        snprintf(text, size, "\"kind\":\"broker.refused\",\"because\":\"%s\"",
                 wg_status_text(WG_LOCKED));
        break;
    case SIM_FACT_BROKER_OLD_END:
        snprintf(text, size, "\"kind\":\"broker.oldProcessEnd\",\"how\":\"%s\"", NAME(ends, e->b));
        break;
    case SIM_FACT_BROKER_END:
        snprintf(text, size, "\"kind\":\"broker.end\",\"how\":\"%s\"", NAME(ends, e->b));
        break;
    case SIM_FACT_FAULT_BEGIN:
        snprintf(text, size, "\"kind\":\"fault.begin\",\"fault\":\"%s\",\"number\":%" PRIu64,
                 e->b < sim_fault_count() ? sim_fault_row((uint32_t)e->b)->name : "unknown",
                 e->a);
        break;
    case SIM_FACT_FAULT_END:
        snprintf(text, size, "\"kind\":\"fault.end\",\"fault\":\"%s\",\"number\":%" PRIu64,
                 e->b < sim_fault_count() ? sim_fault_row((uint32_t)e->b)->name : "unknown",
                 e->a);
        break;
    case SIM_FACT_RESTORED:
        snprintf(text, size, "\"kind\":\"restored\",\"backup\":%" PRIu64, e->a);
        break;
    default:
        snprintf(text, size, "\"kind\":\"request\",\"do\":\"%s\"",
                 e->b < WG_ADMIN_KIND_COUNT ? sim_step_name((uint32_t)e->b) : "unknown");
        break;
    }
}

static void describe_claim(const struct entry *e, char *text, size_t size) {
    switch (e->kind) {
    case WG_CLAIM_ROLE:
        snprintf(text, size, "\"kind\":\"role\",\"role\":\"%s\",\"term\":%" PRIu64,
                 NAME(roles, e->a), e->b);
        break;
    case WG_CLAIM_SNAPSHOT:
    case WG_CLAIM_SNAPSHOT_RECEIVED:
        snprintf(text, size, "\"kind\":\"snapshot.%s\",\"index\":%" PRIu64,
                 e->kind == WG_CLAIM_SNAPSHOT ? "taken" : "received", e->a);
        break;
    case WG_CLAIM_COMPACT:
        snprintf(text, size, "\"kind\":\"log.compacted\",\"firstIndex\":%" PRIu64, e->a);
        break;
    default:
        snprintf(text, size, "\"kind\":\"partition.failed\",\"status\":%" PRIu64, e->a);
        break;
    }
}

static void describe_usage(const struct entry *e, wg_time t0, char *text, size_t size) {
    switch (e->kind) {
    case REJECTIONS:
        snprintf(text, size,
                 "\"kind\":\"requests.rejected\",\"reason\":\"%s\",\"count\":%" PRIu64
                 ",\"from_ns\":%" PRId64 ",\"until_ns\":%" PRId64,
                 wg_rejection_name((enum wg_rejection)e->b), e->a, e->from - t0, e->until - t0);
        break;
    case CAUGHT_UP:
        snprintf(text, size,
                 "\"kind\":\"exporter.caughtUp\",\"records\":%" PRIu64 ",\"catch_up_ns\":%" PRId64,
                 e->a, e->at - e->from);
        break;
    default:
        snprintf(text, size, "\"kind\":\"disk.%s\",\"free_bytes\":%" PRIu64,
                 e->kind == DISK_FULL ? "full" : "available", e->a);
        break;
    }
}

struct writer {
    FILE *out;
    const struct wg_run_result *result;
    size_t written, limit;
    uint64_t dropped;
};

static void put_line(struct writer *writer, const char *line) {
    size_t len = strlen(line);
    if (writer->written + len + 1 > writer->limit) {
        writer->dropped++;
        return;
    }
    fputs(line, writer->out);
    fputc('\n', writer->out);
    writer->written += len + 1;
}

/* As many whole characters as fit: the messages are in results.json in full. */
static void escape(const char *text, char *out, size_t size) {
    char *safe = wg_safe_copy(text);
    struct text escaped = {0};
    text_escaped(&escaped, text_of(safe));
    size_t used = 0;
    while (used < escaped.len && used + 4 < size) {
        const char *at = escaped.ptr + used;
        used += *at == '\\' ? 2 : wg_utf8_length(at, escaped.len - used);
    }
    snprintf(out, size, "%.*s", (int)used, text_terminate(&escaped));
    text_free(&escaped);
    free(safe);
}

static void put_entry(struct writer *writer, const struct entry *entry, wg_time t0) {
    char line[LINE_MAX_BYTES], what[200], broker[40] = "", partition[40] = "", exporter[200] = "";
    if (entry->source == FROM_FACT) {
        describe_fact(entry, what, sizeof what);
    } else if (entry->source == FROM_USAGE) {
        describe_usage(entry, t0, what, sizeof what);
    } else {
        describe_claim(entry, what, sizeof what);
    }
    /* A fault's node is its target. */
    uint64_t node = entry->source == FROM_FACT && entry->kind == SIM_FACT_FAULT_BEGIN
                        ? entry->c
                        : entry->node;
    if (node < SIM_BROKERS_MAX) {
        snprintf(broker, sizeof broker, ",\"broker\":%" PRIu64, node);
    }
    if (entry->partition != 0) {
        snprintf(partition, sizeof partition, ",\"partition\":%u", entry->partition);
    }
    if (entry->more > 0 && entry->more <= writer->result->latency_count) {
        char id[150];
        escape(writer->result->latencies[entry->more - 1].exporter, id, sizeof id);
        snprintf(exporter, sizeof exporter, ",\"exporter\":\"%s\"", id);
    }
    snprintf(line, sizeof line, "{\"at_ns\":%" PRId64 ",%s%s%s%s}", entry->at - t0, what, broker,
             partition, exporter);
    put_line(writer, line);
}

static void put_dropped(struct writer *writer, uint64_t count) {
    char line[80];
    snprintf(line, sizeof line, "{\"kind\":\"dropped\",\"entries\":%" PRIu64 "}", count);
    put_line(writer, line);
}

/* Those that came up to then, so that all lines are in the order of time. */
static void put_answers(struct writer *writer, const struct wg_run_result *result, uint32_t *next,
                        wg_time until) {
    for (; *next < result->answer_count && result->answers[*next].at_ns <= until; ++*next) {
        const struct wg_result_answer *answer = &result->answers[*next];
        char line[LINE_MAX_BYTES], request[300], body[300], broker[40] = "";
        escape(answer->request == NULL ? "" : answer->request, request, sizeof request);
        escape(answer->body == NULL ? "" : answer->body, body, sizeof body);
        if (answer->broker >= 0) {
            snprintf(broker, sizeof broker, ",\"broker\":%d", answer->broker);
        }
        snprintf(line, sizeof line,
                 "{\"at_ns\":%" PRId64 ",\"kind\":\"answer\",\"step\":%u,\"request\":\"%s\","
                 "\"status\":%u,\"body\":\"%s\",\"times\":%u%s}",
                 answer->at_ns, answer->step, request, answer->status, body, answer->times, broker);
        put_line(writer, line);
    }
}

static void put_log(struct writer *writer, const struct wg_result_log *log) {
    char line[LINE_MAX_BYTES], id[150], text[600];
    escape(log->exporter, id, sizeof id);
    escape(log->text, text, sizeof text);
    snprintf(line, sizeof line,
             "{\"at_ns\":%" PRId64 ",\"kind\":\"exporter.log\",\"exporter\":\"%s\","
             "\"level\":\"%s\",\"text\":\"%s\",\"times\":%" PRIu64 ",\"first_ns\":%" PRId64
             ",\"broker\":%u,\"partition\":%u}",
             log->at_ns, id, log->level, text, log->times, log->first_ns, log->broker,
             log->partition);
    put_line(writer, line);
}

struct cursor {
    uint32_t answer, log;
};

static void put_answers_and_logs(struct writer *writer, const struct wg_run_result *result,
                                 struct cursor *next, wg_time until) {
    for (; next->log < result->log_count && result->logs[next->log].at_ns <= until; next->log++) {
        put_answers(writer, result, &next->answer, result->logs[next->log].at_ns);
        put_log(writer, &result->logs[next->log]);
    }
    put_answers(writer, result, &next->answer, until);
}

/* Of the `count` entries between the first and the last ones, only milestones are left. */
static void put_middle(struct writer *writer, const struct sim_timeline *timeline, uint64_t count,
                       wg_time t0, struct cursor *next) {
    uint64_t done = 0;
    for (uint32_t i = 0; i < timeline->milestone_count; i++) {
        const struct milestone *milestone = &timeline->milestones[i];
        if (milestone->number > done) {
            put_dropped(writer, milestone->number - done);
        }
        put_answers_and_logs(writer, writer->result, next, milestone->entry.at - t0 - 1);
        put_entry(writer, &milestone->entry, t0);
        done = milestone->number + 1;
    }
    if (count > done) {
        put_dropped(writer, count - done);
    }
}

static void put_violation(struct writer *writer, const struct wg_result_violation *violation) {
    char line[LINE_MAX_BYTES], message[600], exporter[200] = "";
    escape(violation->message == NULL ? "" : violation->message, message, sizeof message);
    if (violation->exporter != NULL) {
        char id[150];
        escape(violation->exporter, id, sizeof id);
        snprintf(exporter, sizeof exporter, ",\"exporter\":\"%s\"", id);
    }
    snprintf(line, sizeof line,
             "{\"at_ns\":%" PRId64 ",\"kind\":\"violation\",\"invariant\":\"%.80s\",\"blame\":\"%s\","
             "\"partition\":%u%s,\"message\":\"%s\"}",
             violation->at_ns, violation->invariant, violation->blame, violation->partition,
             exporter, message);
    put_line(writer, line);
}

void sim_timeline_write(const struct sim_timeline *timeline, wg_time t0,
                        const struct wg_run_result *result, FILE *out) {
    /* Room is left for the violations, which come last. */
    uint32_t violations =
        result->violation_count < VIOLATIONS_MAX ? result->violation_count : VIOLATIONS_MAX;
    struct writer writer = {.out = out,
                            .result = result,
                            .limit = SIM_TIMELINE_MAX_BYTES - (violations + 2) * LINE_MAX_BYTES};
    uint64_t first = timeline->count < FIRST ? timeline->count : FIRST;
    uint64_t behind = timeline->count - first;
    uint64_t lost = behind > LAST ? behind - LAST : 0;
    struct cursor next = {0};
    for (uint64_t i = 0; i < first; i++) {
        put_answers_and_logs(&writer, result, &next, timeline->first[i].at - t0 - 1);
        put_entry(&writer, &timeline->first[i], t0);
    }
    put_middle(&writer, timeline, lost, t0, &next);
    for (uint64_t i = lost; i < behind; i++) {
        put_answers_and_logs(&writer, result, &next, timeline->last[i % LAST].at - t0 - 1);
        put_entry(&writer, &timeline->last[i % LAST], t0);
    }
    put_answers_and_logs(&writer, result, &next, INT64_MAX);
    writer.limit = SIM_TIMELINE_MAX_BYTES;
    uint64_t cut = writer.dropped + (result->violation_count - violations);
    for (uint32_t i = 0; i < violations; i++) {
        put_violation(&writer, &result->violations[i]);
    }
    if (cut > 0) {
        put_dropped(&writer, cut);
    }
}
