/* Finds a batch that has grown with each retry in the bytes that reach a real server (outage.h).
 *
 * No attempt arrives during an outage, so the copies all come in the first requests after it. A
 * number may be frequent there for other reasons, for example as the ID of its batch. So only a
 * count that follows the number of retries in two outages is a violation. */
#include "sim/exporter_host/outage/outage.h"

#include "sim/exporter_host/plugin_internal.h"

#include <ctype.h>
#include <endian.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum {
    FEWEST_RETRIES = 8,
    LEAST_DISTINCT = 100, /* smaller numbers occur in any bytes */
    MOST_USES = 4, /* of the number in one copy of its record */
    SLACK = 3      /* other uses, and copies that were split between two reads */
};

static uint32_t count_in(text_view bytes, const void *pattern, size_t len, bool is_decimal) {
    const char *end = bytes.ptr + bytes.len;
    uint32_t count = 0;
    for (const char *at = bytes.ptr; (at = memmem(at, (size_t)(end - at), pattern, len)) != NULL;
         at += len) {
        bool is_part = (at > bytes.ptr && isdigit((unsigned char)at[-1])) ||
                       (at + len < end && isdigit((unsigned char)at[len]));
        count += !is_decimal || !is_part;
    }
    return count;
}

static uint32_t count_number(text_view bytes, int64_t number) {
    char digits[24];
    int len = snprintf(digits, sizeof digits, "%" PRId64, number);
    uint64_t big = htobe64((uint64_t)number), little = htole64((uint64_t)number);
    uint32_t binary = count_in(bytes, &big, sizeof big, false);
    return count_in(bytes, digits, (size_t)len, true) +
           (binary > 0 ? binary : count_in(bytes, &little, sizeof little, false));
}

void sim_outage_count_copies(void *self, text_view bytes) {
    struct sim_outage_copies *all = self;
    for (int i = 0; i < SIM_MARK_COUNT && !all->is_readable; i++) {
        all->is_readable =
            all->marks[i] >= LEAST_DISTINCT && count_number(bytes, all->marks[i]) > 0;
    }
    for (int i = 0; i < SIM_MARK_COUNT && all->current.retries >= FEWEST_RETRIES; i++) {
        all->current.copies[i] += all->marks[i] > 0 ? count_number(bytes, all->marks[i]) : 0;
    }
}

static bool is_frequent(struct sim_retry_copies seen, int mark) {
    return seen.copies[mark] + SLACK >= seen.retries;
}

static bool fits(struct sim_retry_copies seen, int mark, uint32_t uses) {
    return seen.copies[mark] + SLACK >= uses * seen.retries &&
           seen.copies[mark] <= uses * (seen.retries + 1) + SLACK;
}

bool sim_copies_follow_retries(struct sim_retry_copies shorter, struct sim_retry_copies longer) {
    if (shorter.retries < FEWEST_RETRIES || longer.retries < 2 * shorter.retries) {
        return false;
    }
    /* If the whole batch is added again, timers add it too, so the retries are a lower bound. */
    bool follows = is_frequent(shorter, SIM_MARK_EARLIER) &&
                   is_frequent(longer, SIM_MARK_EARLIER) &&
                   longer.copies[SIM_MARK_EARLIER] > shorter.copies[SIM_MARK_EARLIER] * 3 / 2;
    for (int mark = 0; mark < SIM_MARK_EARLIER; mark++) {
        for (uint32_t uses = 1; uses <= MOST_USES; uses++) {
            follows |= fits(shorter, mark, uses) && fits(longer, mark, uses);
        }
    }
    return follows;
}

static void conclude(struct wg_exporter_ctx *ctx, struct sim_outage_copies *all) {
    struct sim_outage_note note = {.was_retried = true};
    for (int i = 0; i < SIM_MARK_COUNT; i++) {
        note.counted |= all->current.copies[i] > 0;
        note.with_copies |= is_frequent(all->current, i);
    }
    if (sim_copies_follow_retries(all->suspected, all->current)) {
        note.breach = SIM_BREACH_RETRY_GROWS;
        snprintf(note.text, sizeof note.text,
                 "sent a copy of a record for each failed export call, both after an outage with "
                 "%u retries and after one with %u, at position %" PRId64,
                 all->suspected.retries, all->current.retries, all->marks[SIM_MARK_POSITION]);
    }
    all->suspected = all->current;
    sim_outage_apply(ctx, &note);
}

void sim_outage_follow_retries(struct wg_exporter_ctx *ctx) {
    struct sim_outage_copies *all = &ctx->port->outage.copies;
    if (!sim_outage_checks(ctx, SIM_OUTAGE_COPIES)) {
        return;
    }
    if (all->is_readable && !ctx->port->outage.counters.is_readable) {
        sim_outage_apply(ctx, &(struct sim_outage_note){.is_readable = true});
    }
    if (ctx->call->kind != WG_PLUGIN_EXPORT || ctx->partition != 1 ||
        ctx->call->call_id == all->call) {
        return;
    }
    const struct wg_record *record = ctx->call->record;
    all->call = ctx->call->call_id;
    if (record->position == all->marks[SIM_MARK_POSITION]) {
        all->current.retries++;
        return;
    }
    if (all->current.retries >= FEWEST_RETRIES) {
        conclude(ctx, all);
    }
    all->current = (struct sim_retry_copies){0};
    all->marks[SIM_MARK_EARLIER] = all->previous;
    all->previous = all->marks[SIM_MARK_POSITION];
    all->marks[SIM_MARK_POSITION] = record->position;
    all->marks[SIM_MARK_KEY] = record->key;
}
