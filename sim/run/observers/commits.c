/* See commits.h. */
#include "sim/run/observers/commits.h"

#include "sim/world/spec/trigger_table.h"
#include "waggle/node.h"

#include <stdio.h>
#include <string.h>

static const struct {
    uint32_t kind;
    const char *name;
} calls[SIM_COMMIT_CALLS] = {{WG_PLUGIN_OPEN, "open"},
                             {WG_PLUGIN_EXPORT, "export"},
                             {WG_PLUGIN_TIMER, "timer"},
                             {WG_PLUGIN_CLOSE, "close"}};

/* A higher rank is more certain to be the commit. */
enum { RESPONSE, REQUEST, WRITE, COMMIT, RANKS };
static const uint32_t events[RANKS] = {SIM_TRIGGER_TCP_RESPONSE, SIM_TRIGGER_HTTP_SENT,
                                       SIM_TRIGGER_DB_WRITE, SIM_TRIGGER_DB_COMMIT};

static void keep_better(struct sim_commit *kept, struct sim_commit later) {
    if (later.rank >= kept->rank) {
        *kept = later;
    }
}

void sim_commits_note_event(struct sim_commits *commits, uint32_t call_kind, uint32_t event,
                            uint64_t nth, uint64_t ms) {
    struct sim_commit commit = {.nth = nth, .ms = ms};
    while (commit.rank < RANKS && events[commit.rank] != event) {
        commit.rank++;
    }
    while (commit.call < SIM_COMMIT_CALLS && calls[commit.call].kind != call_kind) {
        commit.call++;
    }
    if (commit.rank == RANKS || commit.call == SIM_COMMIT_CALLS) {
        return;
    }
    keep_better(&commits->pending, commit);
    if (commit.rank >= WRITE) {
        commits->has_writes = true;
        keep_better(&commits->written[commit.call], commit);
    }
}

void sim_commits_note_acknowledgement(struct sim_commits *commits) {
    if (commits->pending.nth > 0 && (commits->pending.rank >= WRITE || !commits->has_writes)) {
        keep_better(&commits->acknowledged[commits->pending.call], commits->pending);
    }
    commits->pending = (struct sim_commit){0};
}

/* With RANKS as the rank, it is that of the time. */
static const char *name_counter(uint32_t call, uint32_t rank,
                                char name[static SIM_COMMIT_NAME_BYTES]) {
    snprintf(name, SIM_COMMIT_NAME_BYTES, SIM_COMMIT_COUNTER, calls[call].name,
             rank < RANKS ? sim_trigger_row(events[rank])->name : SIM_COMMIT_TIME);
    return name;
}

void sim_commits_count(const struct sim_commits *commits,
                       void (*add)(void *ctx, const char *name, uint64_t value), void *ctx) {
    char name[SIM_COMMIT_NAME_BYTES];
    for (uint32_t call = 0; call < SIM_COMMIT_CALLS; call++) {
        struct sim_commit last = commits->acknowledged[call].nth > 0 ? commits->acknowledged[call]
                                                                     : commits->written[call];
        if (last.nth > 0) {
            add(ctx, name_counter(call, last.rank, name), last.nth);
            add(ctx, name_counter(call, RANKS, name), last.ms);
        }
    }
}

bool sim_commits_is_counter(const char *name) {
    char known[SIM_COMMIT_NAME_BYTES];
    bool any = false;
    for (uint32_t call = 0; call < SIM_COMMIT_CALLS; call++) {
        for (uint32_t rank = 0; rank <= RANKS; rank++) {
            any |= strcmp(name_counter(call, rank, known), name) == 0;
        }
    }
    return any;
}
