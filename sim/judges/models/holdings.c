/* Follows what services hold (see holdings.h). */
#include "sim/judges/models/holdings.h"

#include "sim/judges/models/models.h"

#include <stdio.h>
#include <string.h>

enum { RANGE_ROOM = 50 }; /* of two positions, and the dots that may follow them */

static void note_damage(struct judge_damage *damage, const struct sim_fact *fact) {
    damage->first = damage->count++ == 0 ? (wg_position)fact->b : damage->first;
}

static bool is_by_exporter(uint64_t how) {
    return how == SIM_HOLD_OVERWRITTEN || how == SIM_HOLD_DELETED;
}

/* An instance may remove what it will receive again. After a restore, documents of the discarded
 * log have the positions of new records. */
static void note_removal(struct judge_ledger *ledger, const struct judge_holding *holding,
                         const struct sim_fact *fact) {
    ledger->holdings.has_deleted |= fact->d == SIM_HOLD_DELETED;
    if (holding->copies > 0 || fact->node == WG_NODE_NONE || ledger->went_back) {
        return;
    }
    const struct judge_slot *slot = &ledger->slots[fact->node];
    wg_position position = (wg_position)fact->b;
    if (slot->replay_to == 0 && (position <= slot->start || position <= slot->max_ack)) {
        note_damage(&ledger->holdings.destroyed, fact);
        ledger->holdings.destroyed_at = fact->at;
    }
}

static void note_write(struct judge_holdings *holdings, struct judge_holding *holding,
                       const struct sim_fact *fact) {
    uint32_t digest = fact->c == 0 ? 0 : (uint32_t)(fact->c >> 32) | 1;
    bool comparable = holding->copies > 0 && digest != 0 && holding->digest != 0;
    bool is_restored = fact->d == SIM_HOLD_ADDED && fact->node == WG_NODE_NONE; /* from a dump */
    holding->is_mixed |= is_restored && comparable && digest != holding->digest;
    comparable &= !holding->is_mixed;
    holdings->has_changed = comparable && digest != holding->digest;
    if (fact->d == SIM_HOLD_ADDED && holding->copies == 1 && fact->node != WG_NODE_NONE) {
        note_damage(&holdings->doubled, fact);
    }
    if (holding->copies == 0 && is_by_exporter(holding->fate) && holdings->destroyed.count > 0 &&
        holdings->destroyed_at == fact->at) {
        holdings->destroyed.count--; /* one request has removed it and stored it again */
    }
    if (fact->d == SIM_HOLD_ADDED || holding->copies == 0) {
        holding->copies++;
    } else if (comparable) {
        holdings->other += holdings->has_changed;
        holdings->equal += !holdings->has_changed;
    }
    holding->is_mixed &= holding->copies > 1;
    holding->digest = digest;
}

void judge_holdings_note(struct sim_judges *b, const struct sim_fact *fact) {
    struct judge_ledger *ledger = judge_ledger(b, fact->partition, (uint32_t)fact->a);
    struct judge_holdings *holdings = &ledger->holdings;
    holdings->has_changed = false;
    if ((wg_position)fact->b > judge_canon(b, fact->partition)->last_position) {
        return; /* a document may name any number */
    }
    holdings->forbids_duplicates = fact->more != 0;
    holdings->records.elem = sizeof(struct judge_holding);
    judge_tally_note_change(&ledger->tally, (wg_position)fact->b);
    while (holdings->records.count < fact->b) {
        sim_paged_push(&holdings->records);
        judge_tally_note_change(&ledger->tally, holdings->records.count);
    }
    struct judge_holding *holding = sim_paged_edit(&holdings->records, (uint32_t)fact->b - 1);
    if (fact->d == SIM_HOLD_ADDED || fact->d == SIM_HOLD_REPLACED) {
        note_write(holdings, holding, fact);
    } else if (fact->d != SIM_HOLD_DROPPED) {
        if (holding->copies == 0) {
            return;
        }
        holding->copies--;
        if (is_by_exporter(fact->d)) {
            note_removal(ledger, holding, fact);
        }
    }
    holding->has_expired |= fact->d == SIM_HOLD_EXPIRED;
    holding->fate = (uint8_t)fact->d;
}

void judge_holdings_cut(struct judge_holdings *holdings, wg_position last) {
    if (holdings->records.count > last) {
        sim_paged_pop_back(&holdings->records, holdings->records.count - (uint32_t)last);
    }
}

bool judge_holding_is_lost_after_expiry(const struct judge_holding *holding) {
    return holding->copies == 0 && holding->has_expired && holding->fate == SIM_HOLD_FORGOTTEN;
}

bool judge_holding_is_lost(const struct judge_holding *holding) {
    return holding->copies == 0 && holding->fate >= SIM_HOLD_DROPPED &&
           holding->fate != SIM_HOLD_EXPIRED && !judge_holding_is_lost_after_expiry(holding);
}

void judge_position_list_add(struct judge_position_list *list, wg_position position) {
    list->first = list->count == 0 ? position : list->first;
    bool continues = list->count++ > 0 && position == list->to + 1;
    if (list->is_full) {
        return;
    }
    if (!continues) {
        list->begins = strlen(list->text);
        list->from = position;
        list->is_full = list->begins + RANGE_ROOM > sizeof list->text;
    }
    list->to = position;
    char *at = list->text + list->begins;
    size_t room = sizeof list->text - list->begins;
    const char *comma = list->begins == 0 ? "" : ", ";
    if (list->is_full) {
        snprintf(at, room, ", ...");
    } else if (continues) {
        snprintf(at, room, "%s%lld-%lld", comma, (long long)list->from, (long long)position);
    } else {
        snprintf(at, room, "%s%lld", comma, (long long)position);
    }
}

void sim_judges_add_holdings(const struct sim_judges *b, uint32_t exporter,
                             struct sim_holding_counts *counts) {
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        const struct judge_holdings *holdings = &judge_ledger(b, p, exporter)->holdings;
        counts->equal += holdings->equal;
        counts->other += holdings->other;
        for (uint32_t i = 0; i < holdings->records.count; i++) {
            const struct judge_holding *holding = sim_paged_at(&holdings->records, i);
            counts->held += holding->copies > 0;
            counts->twice += holding->copies > 1;
            counts->lost += judge_holding_is_lost(holding);
        }
    }
}
