/* Picks out what touches the record. Where the violation names no exporter, only what is done with
 * the record itself is told of exporters, not their positions. */
#include "sim/run/story/trail.h"

#include "sim/judges/gauges.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/story/sentences.h"
#include "waggle/codec/values.h"

#include <inttypes.h>

enum { BY_SKIP = 2, BY_DISTRIBUTION = 3 }; /* causes of the claim EXPORTER_POSITION */

static bool tell(struct sim_trail *trail, wg_node_id broker, struct wg_phrase text) {
    sim_moments_add(trail->moments,
                    &(struct sim_moment){.of_record = true, .broker = broker, .text = text});
    return true;
}

static const char *id_of(const struct sim_trail *trail, uint64_t exporter) {
    return trail->moments->c->exporters[exporter].id;
}

/* "record 27,431", or "entry 12" */
static struct wg_phrase subject_of(const struct sim_trail *trail) {
    wg_position position = trail->moments->focus->position;
    return position > 0 ? wg_phrase("record %s", wg_number(position).text)
                        : wg_phrase("entry %s", wg_count(trail->index).text);
}

/* --- exporters and sinks ---------------------------------------------------------------------- */

static bool is_record(const struct sim_focus *focus, uint64_t exporter, uint64_t position) {
    return (wg_position)position == focus->position &&
           (focus->exporter < 0 || exporter == (uint64_t)focus->exporter);
}

static bool is_past(const struct sim_focus *focus, uint64_t exporter, uint64_t position) {
    return focus->position > 0 && (wg_position)position >= focus->position &&
           exporter == (uint64_t)focus->exporter;
}

static bool tell_call(struct sim_trail *trail, const struct sim_fact *fact) {
    const struct wg_record *record = fact->ptr;
    const char *type = record == NULL ? NULL : wg_value_type_name(record->value_type);
    const char *intent = type == NULL ? NULL : wg_intent_name(record->value_type, record->intent);
    struct wg_phrase text =
        wg_phrase("Exporter %s on broker %u received the record",
                  id_of(trail, fact->b), fact->node);
    if (intent != NULL) {
        wg_phrase_add(&text, ", %s %s", type, intent);
    }
    return tell(trail, WG_NODE_NONE, text);
}

static bool tell_open(struct sim_trail *trail, const struct sim_fact *fact) {
    const struct sim_focus *focus = trail->moments->focus;
    if (!trail->committed || fact->b != (uint64_t)focus->exporter) {
        return false;
    }
    struct sim_trail_broker *broker = &trail->brokers[fact->node];
    wg_position start =
        sim_gauge_start(trail->moments->c->judges, fact->node, fact->partition, (uint32_t)fact->b);
    bool behind = start >= focus->position, told = behind && trail->started_behind;
    broker->acknowledged = broker->passed = trail->started_behind = behind;
    broker->in_memory = false;
    return !told && tell(trail, WG_NODE_NONE,
                         wg_phrase("Broker %u opened %s at position %s, so the record was %s",
                                   fact->node, id_of(trail, fact->b), wg_number(start).text,
                                   behind ? "not delivered on that broker"
                                          : "still to be delivered"));
}

static bool tell_return(struct sim_trail *trail, const struct sim_fact *fact) {
    bool failed = (fact->c & 0xff) == WG_PLUGIN_FAILED;
    if ((fact->c & 0xff) == WG_PLUGIN_FILTERED) {
        return tell(trail, WG_NODE_NONE,
                    wg_phrase("The filter of %s rejected the record", id_of(trail, fact->b)));
    }
    trail->brokers[fact->node].in_memory = !failed && trail->moments->focus->exporter >= 0;
    return failed &&
           tell(trail, WG_NODE_NONE, wg_phrase(
               "The export call of %s failed", id_of(trail, fact->b)));
}

/* Whether somebody can see that the sink of the violation's exporter does not have the record. */
static bool is_unstored(const struct sim_trail *trail) {
    const struct sim_focus *focus = trail->moments->focus;
    return !trail->stored && !sim_gauge_is_unseen(trail->moments->c->judges, focus->partition,
                                                  (uint32_t)focus->exporter);
}

static bool tell_ack(struct sim_trail *trail, const struct sim_fact *fact) {
    if (trail->brokers[fact->node].acknowledged) {
        return false;
    }
    trail->brokers[fact->node].acknowledged = true;
    return tell(trail, WG_NODE_NONE,
                wg_phrase("Exporter %s on broker %u acknowledged up to %s%s", id_of(trail, fact->b),
                          fact->node, wg_count(fact->c).text,
                          is_unstored(trail) ? ". Its sink did not have the record" : ""));
}

static bool tell_holding(struct sim_trail *trail, const struct sim_fact *fact) {
    static const char *const phrases[] = {
        [SIM_HOLD_ADDED] = "added a copy of the record",
        [SIM_HOLD_REPLACED] = "wrote the record, replacing any earlier copy",
        [SIM_HOLD_DROPPED] = "treated the record as a duplicate and dropped it",
        [SIM_HOLD_OVERWRITTEN] = "overwrote it with another record",
        [SIM_HOLD_DELETED] = "deleted the record at an exporter's request",
        [SIM_HOLD_FORGOTTEN] = "lost the record",
        [SIM_HOLD_UNREAD] = "evicted the record before it was read",
        [SIM_HOLD_EXPIRED] = "deleted the record because it expired"};
    return fact->d < sizeof phrases / sizeof *phrases &&
           tell(trail, WG_NODE_NONE,
                wg_phrase("The sink of %s %s", id_of(trail, fact->a), phrases[fact->d]));
}

static bool tell_end(struct sim_trail *trail, const struct sim_fact *fact) {
    bool held = trail->brokers[fact->node].in_memory && !trail->stored;
    trail->brokers[fact->node].in_memory = false;
    return held &&
           tell(trail, fact->node,
                wg_phrase("%s. Records that %s had not yet stored were dropped from memory",
                          sim_end_phrase(fact->b),
                          id_of(trail, (uint64_t)trail->moments->focus->exporter)));
}

bool sim_trail_fact(struct sim_trail *trail, const struct sim_fact *fact) {
    const struct sim_focus *focus = trail->moments->focus;
    if (fact->kind == SIM_FACT_BROKER_END) {
        return tell_end(trail, fact);
    }
    if (focus->position == 0 || focus->partition == 0 || fact->partition != focus->partition) {
        return false;
    }
    switch (fact->kind) {
    case SIM_FACT_PLUGIN_CALL:
        if (fact->c == WG_PLUGIN_OPEN) {
            return tell_open(trail, fact);
        }
        return fact->c == WG_PLUGIN_EXPORT && is_record(focus, fact->b, fact->d) &&
               tell_call(trail, fact);
    case SIM_FACT_PLUGIN_RETURN:
        return fact->c >> 8 == WG_PLUGIN_EXPORT && is_record(focus, fact->b, fact->d) &&
               tell_return(trail, fact);
    case SIM_FACT_PLUGIN_ACK:
        return is_past(focus, fact->b, fact->c) && tell_ack(trail, fact);
    case SIM_FACT_PLUGIN_SKIP:
        return is_record(focus, fact->b, fact->c) &&
               tell(trail, WG_NODE_NONE,
                    wg_phrase("Exporter %s skipped the record", id_of(trail, fact->b)));
    case SIM_FACT_SINK_HOLDS:
        return is_record(focus, fact->a, fact->b) && tell_holding(trail, fact);
    case SIM_FACT_SINK_DURABLE:
        trail->stored = trail->stored || is_record(focus, fact->a, fact->b);
        return is_record(focus, fact->a, fact->b) &&
               tell(trail, WG_NODE_NONE,
                    wg_phrase("The sink of %s made the record durable", id_of(trail, fact->a)));
    default:
        return false;
    }
}

static bool tell_position(struct sim_trail *trail, wg_node_id node, const struct wg_claim *claim) {
    bool told = trail->brokers[node].passed;
    trail->brokers[node].passed = true;
    if (told || (claim->c != BY_SKIP && claim->c != BY_DISTRIBUTION)) {
        return false;
    }
    return tell(trail, node,
                wg_phrase(claim->c == BY_SKIP ? "skipped records for %s, up to %s"
                                              :
                                                  "learned from the leader that %s has "
                                                  "acknowledged up to %s",
                          id_of(trail, claim->a), wg_count(claim->b).text));
}

/* --- replicas --------------------------------------------------------------------------------- */

static bool tell_append(struct sim_trail *trail, wg_node_id node, const struct wg_claim *claim) {
    wg_position position = trail->moments->focus->position;
    if (position > 0 ? position < (wg_position)claim->c || position > (wg_position)claim->d
                     : claim->a != trail->index) {
        return false;
    }
    trail->index = claim->a;
    trail->brokers[node].has_entry = true;
    struct wg_phrase text = wg_phrase("wrote %s", subject_of(trail).text);
    if (position > 0) {
        wg_phrase_add(&text, ", in entry %s", wg_count(claim->a).text);
    }
    wg_phrase_add(&text, " of term %" PRIu64, claim->b);
    return tell(trail, node, text);
}

static bool tell_gone(struct sim_trail *trail, wg_node_id node, const char *how) {
    bool had = trail->brokers[node].has_entry;
    trail->brokers[node].has_entry = false;
    return had && tell(trail, node, wg_phrase("%s, and with it %s", how, subject_of(trail).text));
}

static bool tell_once(struct sim_trail *trail, wg_node_id node, bool *told, const char *verb) {
    bool first = !*told;
    *told = true;
    return first && tell(trail, node, wg_phrase("%s %s", verb, subject_of(trail).text));
}

bool sim_trail_claim(struct sim_trail *trail, wg_node_id node, const struct wg_claim *claim) {
    const struct sim_focus *focus = trail->moments->focus;
    struct sim_trail_broker *broker = &trail->brokers[node];
    if (claim->partition != focus->partition) {
        return false;
    }
    switch (claim->kind) {
    case WG_CLAIM_APPEND:
        return tell_append(trail, node, claim);
    case WG_CLAIM_COMMIT:
        return broker->has_entry && claim->a >= trail->index &&
               tell_once(trail, node, &trail->committed, "committed");
    case WG_CLAIM_SNAPSHOT:
        return broker->has_entry && claim->a >= trail->index &&
               tell_once(trail, node, &broker->in_snapshot,
                         "took a snapshot that allows compacting");
    case WG_CLAIM_TRUNCATE:
        return claim->a < trail->index && tell_gone(trail, node, "truncated the log");
    case WG_CLAIM_COMPACT:
        return claim->a > trail->index && tell_gone(trail, node, "deleted old segments");
    case WG_CLAIM_LOG_RESET:
        return tell_gone(trail, node, "replaced the whole log with a snapshot");
    case WG_CLAIM_EXPORTER_POSITION:
        return is_past(focus, claim->a, claim->b) && tell_position(trail, node, claim);
    default:
        return false;
    }
}
