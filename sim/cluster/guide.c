/* Experiment in guided search. With WAGGLE_GUIDE=DIR, a run follows the choices that DIR/prefix
 * names and writes the states that it reaches to DIR/states. script/guided drives it. */
#include "sim/cluster/guide.h"

#include "sim/observers/situations.h"
#include "waggle/base/hash.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BRANCHES_MAX 32
#define SEEN_SLOTS 65536U
#define ACTIVE_MAX 256
#define NODES 8
#define PARTITIONS 8

enum state_class { POINT = 1, POINT_IN_FAULT, REPLICA_EVENT, ROLES_IN_FAULTS, POINT_PAIR };

static struct {
    FILE *out;
    uint32_t observations, next_branch, branch_count;
    struct {
        uint32_t at;
        uint64_t salt;
    } branches[BRANCHES_MAX];
    uint64_t counts[SIM_SITUATION_COUNT], seen[SEEN_SLOTS];
    wg_time met_at[SIM_SITUATION_COUNT], polled_at;
    struct {
        uint64_t number, kind;
        wg_node_id node;
    } active[ACTIVE_MAX];
    uint32_t active_count;
    struct {
        uint8_t role, exporting, paused, receives;
    } replicas[NODES][PARTITIONS];
} g;

static FILE *open_file(const char *name, const char *mode) {
    char path[4096];
    snprintf(path, sizeof path, "%s/%s", getenv("WAGGLE_GUIDE"), name);
    return fopen(path, mode);
}

void sim_guide_begin(void) {
    if (getenv("WAGGLE_GUIDE") == NULL) {
        return;
    }
    memset(&g, 0, sizeof g);
    FILE *in = open_file("prefix", "r");
    while (g.branch_count < BRANCHES_MAX &&
           fscanf(in, "%u %" SCNu64, &g.branches[g.branch_count].at,
                  &g.branches[g.branch_count].salt) == 2) {
        g.branch_count++;
    }
    fclose(in);
    g.out = open_file("states", "w");
}

void sim_guide_end(void) {
    if (g.out != NULL) {
        fclose(g.out);
        g.out = NULL;
    }
}

static void reach(enum state_class class, uint64_t a, uint64_t b) {
    uint64_t state = (wg_hash_mix(wg_hash_mix(a, class), b) >> 4) << 3 | class;
    uint64_t *slot = &g.seen[(state >> 3) % SEEN_SLOTS];
    if (*slot != state) {
        *slot = state;
        fprintf(g.out, "%" PRIu64 " %u\n", state, g.observations);
    }
}

static bool poll_points(struct sim_cluster *c) {
    const uint64_t *counts = sim_situations_counts(c->situations);
    bool any = false;
    g.polled_at = c->now;
    for (uint32_t i = 0; i < SIM_SITUATION_COUNT; i++) {
        bool is_fresh = counts[i] != g.counts[i] && c->now - g.met_at[i] > 100 * WG_MS;
        g.counts[i] = counts[i];
        if (!is_fresh) {
            continue;
        }
        any = true;
        reach(POINT, i, 0);
        for (uint32_t f = 0; f < g.active_count; f++) {
            reach(POINT_IN_FAULT, i, g.active[f].kind);
        }
        for (uint32_t j = 0; j < SIM_SITUATION_COUNT; j++) {
            if (c->now - g.met_at[j] < WG_SECOND) {
                reach(POINT_PAIR, i, j);
            }
        }
        g.met_at[i] = c->now;
    }
    return any;
}

/* Half of the branches get a fault within 2 s, so that the rare state meets one. */
static void observed(struct sim_cluster *c) {
    if (g.next_branch < g.branch_count && g.branches[g.next_branch].at == g.observations) {
        uint64_t salt = g.branches[g.next_branch++].salt;
        sim_choices_branch(c->choices, salt);
        if (salt % 2 == 1 && c->scenario->nemesis.on) {
            wg_time delay = (wg_time)(salt >> 8) % (64 * WG_US << (salt / 2 % 16));
            sim_cluster_push(c, c->now + delay, SIM_ITEM_FAULT_TIMER, UINT32_MAX, 0, NULL);
        }
    }
    g.observations++;
}

static uint64_t replica_state(wg_node_id node, wg_partition_id p) {
    uint32_t state = 0;
    memcpy(&state, &g.replicas[node % NODES][p % PARTITIONS], sizeof state);
    return state;
}

static void observe(struct sim_cluster *c, uint64_t event, wg_node_id node, wg_partition_id p) {
    uint64_t roles = 0, faults = 0;
    for (wg_node_id n = 0; n < NODES && p != 0; n++) {
        roles += n < c->broker_count ? wg_hash_mix(replica_state(n, p), 1) : 0;
    }
    for (uint32_t f = 0; f < g.active_count; f++) {
        faults = g.active[f].node == node ? g.active[f].kind + 1 : faults;
    }
    reach(REPLICA_EVENT, event, replica_state(node, p == 0 ? 1 : p) << 8 | faults);
    reach(ROLES_IN_FAULTS, roles, faults);
    poll_points(c);
    observed(c);
}

static void note_fault(const struct sim_fact *fact) {
    if (fact->kind == SIM_FACT_FAULT_BEGIN && g.active_count < ACTIVE_MAX) {
        g.active[g.active_count].number = fact->a;
        g.active[g.active_count].kind = fact->b;
        g.active[g.active_count++].node = fact->node;
    }
    for (uint32_t f = 0; fact->kind == SIM_FACT_FAULT_END && f < g.active_count; f++) {
        if (g.active[f].number == fact->a) {
            g.active[f] = g.active[--g.active_count];
        }
    }
}

void sim_guide_fact(struct sim_cluster *c, const struct sim_fact *fact) {
    if (g.out == NULL || c->phase != SIM_PHASE_CHAOS) {
        return;
    }
    switch (fact->kind) {
    case SIM_FACT_FAULT_BEGIN:
    case SIM_FACT_FAULT_END:
    case SIM_FACT_ADMIN:
    case SIM_FACT_DISK_SPACE:
    case SIM_FACT_BROKER_END:
        observe(c, 1000 + fact->kind * 1000 + fact->b, fact->node, fact->partition);
        note_fault(fact);
        if (fact->kind == SIM_FACT_BROKER_END) {
            memset(g.replicas[fact->node % NODES], 0, sizeof g.replicas[0]);
        }
        break;
    default:
        if (c->now - g.polled_at > WG_MS && poll_points(c)) {
            observed(c);
        }
    }
}

void sim_guide_claim(struct sim_cluster *c, wg_node_id node, const struct wg_claim *claim) {
    if (g.out == NULL) {
        return;
    }
    __typeof__(g.replicas[0][0]) *r = &g.replicas[node % NODES][claim->partition % PARTITIONS];
    uint64_t detail = 0;
    switch (claim->kind) {
    case WG_CLAIM_ROLE:
        r->role = (uint8_t)claim->a;
        break;
    case WG_CLAIM_EXPORTING_PHASE:
        r->exporting = (uint8_t)claim->a;
        break;
    case WG_CLAIM_PROCESSING:
        r->paused = (uint8_t)claim->a;
        break;
    case WG_CLAIM_SNAPSHOT_SEND:
        g.replicas[claim->b % NODES][claim->partition % PARTITIONS].receives = 1;
        if (claim->c > 1) {
            return;
        }
        break;
    case WG_CLAIM_SNAPSHOT_RECEIVED:
        r->receives = 0;
        break;
    case WG_CLAIM_EXPORTER_SETTING:
    case WG_CLAIM_BACKUP:
        detail = claim->b;
        break;
    case WG_CLAIM_TRUNCATE:
    case WG_CLAIM_LOG_RESET:
    case WG_CLAIM_COMPACT:
    case WG_CLAIM_SNAPSHOT:
    case WG_CLAIM_PARTITION_FAILED:
    case WG_CLAIM_TRANSITION:
        break;
    default:
        return;
    }
    if (c->phase == SIM_PHASE_CHAOS) {
        observe(c, claim->kind * 16 + detail, node, claim->partition);
    }
}
