/* Facts and claims as sentences, as far as they concern the partition of the violation. */
#include "sim/story/surroundings.h"

#include "reports/wording.h"
#include "sim/cluster/cluster.h"
#include "sim/scenario/step_table.h"

#include <inttypes.h>
#include <jansson.h>
#include <string.h>

const char *sim_end_phrase(uint64_t end) {
    static const char *const phrases[] = {"got killed", "stopped", "lost power", "panicked"};
    return phrases[end];
}

static bool concerns(const struct sim_surroundings *around, wg_partition_id p) {
    wg_partition_id own = around->moments->focus->partition;
    return (own == 0 || p == 0 || p == own) && !sim_moments_are_over(around->moments);
}

static void tell(struct sim_surroundings *around, wg_node_id broker, wg_partition_id p,
                 struct wg_phrase text) {
    if (p != 0 && around->moments->focus->partition == 0) {
        wg_phrase_add(&text, " (partition %u)", p);
    }
    sim_moments_add(around->moments, &(struct sim_moment){.broker = broker, .text = text});
}

/* The end and the start of the broker say all there is to say of these. */
static bool only_ends_broker(const char *fault) {
    return strcmp(fault, "broker.kill") == 0 || strcmp(fault, "broker.stop") == 0 ||
           strcmp(fault, "broker.powerLoss") == 0 || strcmp(fault, "cluster.powerLoss") == 0;
}

static void tell_fault(struct sim_surroundings *around, const struct sim_fact *fact) {
    const struct sim_fault_row *row = sim_fault_row((uint32_t)fact->b);
    const char *exporter =
        fact->more == 0 ? NULL : around->moments->c->exporters[fact->more - 1].id;
    if (only_ends_broker(row->name)) {
        return;
    }
    struct wg_phrase fault =
        wg_fault_phrase(row->name, fact->node == WG_NODE_NONE ? -1 : (int64_t)fact->node, exporter);
    struct sim_moment moment = {
        .broker = WG_NODE_NONE,
        .fault = row->is_momentary ? 0 : fact->a,
        .text = wg_phrase("%s: %s", fact->kind == SIM_FACT_FAULT_BEGIN ? "Fault" : "Healed",
                          fault.text)};
    sim_moments_add(around->moments, &moment);
}

void sim_surroundings_fact(struct sim_surroundings *around, const struct sim_fact *fact) {
    if (!concerns(around, fact->partition)) {
        return;
    }
    switch (fact->kind) {
    case SIM_FACT_PHASE:
        if (fact->a == SIM_PHASE_HEAL) {
            tell(around, WG_NODE_NONE, 0, wg_phrase("Chaos ended, and everything was healed"));
        }
        break;
    case SIM_FACT_BROKER_START:
        tell(around, fact->node, 0, wg_phrase("started"));
        break;
    case SIM_FACT_BROKER_END:
        tell(around, fact->node, 0, wg_phrase("%s", sim_end_phrase(fact->b)));
        break;
    case SIM_FACT_ADMIN:
        tell(around, fact->node, fact->partition,
             wg_phrase("got the request %s", sim_step_name((uint32_t)fact->b)));
        break;
    case SIM_FACT_RESTORED:
        tell(around, WG_NODE_NONE, 0,
             wg_phrase("The cluster was restored from backup %" PRIu64, fact->a));
        break;
    case SIM_FACT_DISK_ERROR:
        tell(around, WG_NODE_NONE, 0, wg_phrase("The disk of broker %u failed a call", fact->node));
        break;
    case SIM_FACT_DISK_SPACE:
        tell(around, fact->node, 0,
             wg_phrase("had %s free, %s", wg_size(fact->a).text,
                       fact->b == 0 ? "enough again" : "less than a watermark"));
        break;
    default:
        tell_fault(around, fact);
        break;
    }
}

/* Empty if it is not worth telling. Where a record is followed, everyday work would hide it. */
static struct wg_phrase claim_phrase(const struct wg_claim *claim, bool everyday) {
    if (claim->kind == WG_CLAIM_ROLE && claim->a == WG_ROLE_LEADER) {
        return wg_phrase("became the leader, in term %" PRIu64, claim->b);
    }
    if (claim->kind == WG_CLAIM_PARTITION_FAILED) {
        return wg_phrase("gave up: %s", wg_status_text((wg_status)claim->a));
    }
    if (claim->kind == WG_CLAIM_TRUNCATE) {
        return wg_phrase("dropped the log behind entry %s", wg_count(claim->a).text);
    }
    if (claim->kind == WG_CLAIM_SNAPSHOT_RECEIVED) {
        return wg_phrase("received the snapshot of entry %s", wg_count(claim->a).text);
    }
    if (everyday && claim->kind == WG_CLAIM_VOTE) {
        return wg_phrase("voted for broker %" PRIu64 " in term %" PRIu64, claim->b, claim->a);
    }
    if (everyday && claim->kind == WG_CLAIM_SNAPSHOT) {
        return wg_phrase("took a snapshot of entry %s", wg_count(claim->a).text);
    }
    if (everyday && claim->kind == WG_CLAIM_COMPACT) {
        return wg_phrase("deleted the log before entry %s", wg_count(claim->a).text);
    }
    return (struct wg_phrase){""};
}

void sim_surroundings_claim(struct sim_surroundings *around, wg_node_id node,
                            const struct wg_claim *claim) {
    const struct sim_focus *focus = around->moments->focus;
    if (!concerns(around, claim->partition)) {
        return;
    }
    struct wg_phrase text = claim_phrase(claim, focus->known && focus->position == 0);
    if (text.text[0] != '\0') {
        tell(around, node, claim->partition, text);
    }
}

/* --- messages --------------------------------------------------------------------------------- */

void sim_surroundings_message(struct sim_surroundings *around, const struct sim_fact *fact) {
    bool lost = fact->kind == SIM_FACT_MESSAGE_LOST;
    if ((!lost && fact->kind != SIM_FACT_MESSAGE_DELIVERED) || !concerns(around, fact->partition)) {
        return;
    }
    around->messages[around->message_count++ % SIM_LAST_MESSAGES] = *fact;
    if (lost && fact->c != SIM_LOSS_DOWN) {
        tell(around, WG_NODE_NONE, 0,
             wg_phrase("A message from broker %u to broker %" PRIu64 " was lost", fact->node,
                       fact->a));
    }
}

static struct wg_phrase message_phrase(const struct sim_fact *fact) {
    static const char *const kinds[WG_MSG_KIND_COUNT] = {
        [WG_MSG_POLL_REQUEST] = "poll request",
        [WG_MSG_POLL_RESPONSE] = "poll response",
        [WG_MSG_VOTE_REQUEST] = "vote request",
        [WG_MSG_VOTE_RESPONSE] = "vote response",
        [WG_MSG_APPEND_REQUEST] = "append request",
        [WG_MSG_APPEND_RESPONSE] = "append response",
        [WG_MSG_INSTALL_REQUEST] = "install request",
        [WG_MSG_INSTALL_RESPONSE] = "install response",
        [WG_MSG_EXPORTER_STATE] = "exporter positions",
        [WG_MSG_COMMAND] = "command of another partition",
        [WG_MSG_TOPOLOGY] = "topology",
        [WG_MSG_SETTINGS] = "exporter settings",
        [WG_MSG_CONFIGURE_REQUEST] = "configure request",
        [WG_MSG_CONFIGURE_RESPONSE] = "configure response"};
    bool lost = fact->kind == SIM_FACT_MESSAGE_LOST;
    uint32_t other = (uint32_t)fact->a;
    return wg_phrase("broker %u to %u, partition %u: %s%s", lost ? fact->node : other,
                     lost ? other : fact->node, fact->partition,
                     kinds[fact->b] == NULL ? "message" : kinds[fact->b], lost ? ", lost" : "");
}

json_t *sim_surroundings_messages(const struct sim_surroundings *around) {
    json_t *list = json_array();
    uint64_t count = around->message_count;
    for (uint64_t i = count > SIM_LAST_MESSAGES ? count - SIM_LAST_MESSAGES : 0; i < count; i++) {
        const struct sim_fact *fact = &around->messages[i % SIM_LAST_MESSAGES];
        json_array_append_new(list, json_pack("{s:I, s:s}", "at_ns",
                                              (json_int_t)(fact->at - around->moments->c->t0),
                                              "text", message_phrase(fact).text));
    }
    return list;
}
