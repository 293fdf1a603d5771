/* Checker signal-delivery: the rule at the end says what it demands.
 *
 * Sound: a broadcast triggers its catch events in its own batch, before any further broadcast.
 * Evidence: committed records with their values; the scenario's models.
 * Memory: about 80 bytes per open element instance, and two map entries per subscription. */
#include "sim/judges/models/fields.h"
#include "sim/judges/models/instance_changes.h"
#include "sim/judges/models/scopes.h"
#include "sim/judges/rule.h"
#include "waggle/intents.h"

struct row {
    struct judge_scope scope;
    bool is_active, is_interrupted;
    int32_t triggers;      /* events that have reached it and have not taken effect */
    wg_position triggered; /* by the last one */
};

#define STARTS (UINT64_C(1) << 32)

/* A subscription is known by a hash of its holder and its catch event. */
struct signal_delivery {
    struct judge_scopes scopes;
    struct judge_map names;   /* subscription -> hash of the signal's name, | STARTS */
    struct judge_map by_key;  /* its key -> subscription */
    struct judge_map holders; /* subscription -> element instance, or process of a start event */
};

struct broadcast {
    const struct judge_record *record; /* NULL = the batch has had none */
    struct judge_map open;             /* subscription not reached yet -> whether it must be */
};

static void release(void *state) {
    struct signal_delivery *own = state;
    judge_scopes_free(&own->scopes);
    judge_map_free(&own->names);
    judge_map_free(&own->holders);
    judge_map_free(&own->by_key);
}

static uint32_t hash_in(const struct judge_record *record, const char *property) {
    struct wg_bytes text;
    return judge_map_text(record->value, property, &text) ? judge_name_hash(text) : 0;
}

static int64_t variables_of(const struct judge_record *record) {
    struct judge_fields fields;
    judge_fields_read(record->value, &fields);
    return judge_field(&fields, FIELD_VARIABLES);
}

static uint64_t subscription_of(wg_key holder, uint32_t event) {
    return (uint64_t)holder * UINT64_C(0x9E3779B97F4A7C15) + event;
}

static wg_key holder_of(const struct signal_delivery *own, uint64_t subscription) {
    uint64_t holder = 0;
    judge_map_get(&own->holders, subscription, &holder);
    return (wg_key)holder;
}

/* Whether the element and its scopes are active, and no event has reached them after `since`. */
static bool is_waiting(const struct signal_delivery *own, wg_key key, wg_position since) {
    do {
        const struct row *row = judge_scope_find(&own->scopes, key);
        if (row == NULL || !row->is_active || row->is_interrupted || row->triggers > 0 ||
            row->triggered > since) {
            return false;
        }
        key = row->scope.around;
    } while (key > 0);
    return true;
}

static void begin_broadcast(const struct signal_delivery *own, wg_partition_id p,
                            struct broadcast *broadcast, const struct judge_record *record) {
    uint64_t signal = hash_in(record, "signalName"), subscription, name;
    broadcast->record = record;
    for (uint32_t at = 0; judge_map_next(&own->names, &at, &subscription, &name);) {
        if (name == signal) {
            judge_map_put(&broadcast->open, subscription,
                          is_waiting(own, holder_of(own, subscription), record->position));
        } else if (name == (signal | STARTS) && wg_key_partition(record->key) == p) {
            judge_map_put(&broadcast->open, subscription, STARTS);
        }
    }
}

static void end_broadcast(struct sim_judges *b, wg_partition_id p,
                          const struct signal_delivery *own, struct broadcast *broadcast) {
    if (broadcast->record == NULL) {
        return;
    }
    uint64_t subscription, must;
    wg_key missed = INT64_MAX; /* the lowest, so that the order of the map does not matter */
    for (uint32_t at = 0; judge_map_next(&broadcast->open, &at, &subscription, &must);) {
        wg_key holder = holder_of(own, subscription);
        if (must == STARTS || (must != 0 && is_waiting(own, holder, broadcast->record->position))) {
            missed = holder < missed ? holder : missed;
        } else {
            judge_weigh(b, RULE_SIGNAL_DELIVERY);
            judge_excuse(b, RULE_SIGNAL_DELIVERY, "the element was beginning or ending");
        }
    }
    if (missed != INT64_MAX) {
        judge_violate(b, RULE_SIGNAL_DELIVERY, judge_reason("signal-missed", broadcast->record),
                      SIM_BLAME_ENGINE, p, -1,
                      "the signal of record %lld did not reach key %lld, which was waiting for it",
                      (long long)broadcast->record->position, (long long)missed);
    }
    judge_map_free(&broadcast->open);
    *broadcast = (struct broadcast){0};
}

static void subscription_event(struct signal_delivery *own, const struct judge_record *record) {
    wg_key element = judge_key_in(record->value, "catchEventInstanceKey");
    wg_key holder = element >= 0 ? element : judge_key_in(record->value, "processDefinitionKey");
    uint64_t subscription = subscription_of(holder, hash_in(record, "catchEventId"));
    uint64_t before = subscription; /* a migration changes its catch event */
    judge_map_get(&own->by_key, (uint64_t)record->key, &before);
    judge_map_remove(&own->by_key, (uint64_t)record->key);
    judge_map_remove(&own->names, before);
    judge_map_remove(&own->holders, before);
    if (record->intent != WG_SIGNAL_SUBSCRIPTION_DELETED) {
        judge_map_put(&own->by_key, (uint64_t)record->key, subscription);
        judge_map_put(&own->names, subscription,
                      hash_in(record, "signalName") | (element < 0 ? STARTS : 0));
        judge_map_put(&own->holders, subscription, (uint64_t)holder);
    }
}

static void process_event(struct sim_judges *b, wg_partition_id p, struct signal_delivery *own,
                          struct broadcast *broadcast, const struct judge_record *record) {
    wg_key holder = judge_key_in(record->value, "scopeKey");
    bool reaches = record->intent == WG_PROCESS_EVENT_TRIGGERING;
    struct row *row = judge_scope_find(&own->scopes, holder);
    if (row != NULL) {
        row->triggers += reaches ? 1 : -1;
        row->triggered = record->position;
    }
    uint64_t subscription = subscription_of(holder, hash_in(record, "targetElementId"));
    if (!reaches || holder_of(own, subscription) == 0) {
        return;
    }
    judge_weigh(b, RULE_SIGNAL_DELIVERY);
    if (broadcast->record != NULL && variables_of(record) != variables_of(broadcast->record)) {
        judge_violate(b, RULE_SIGNAL_DELIVERY, judge_reason("wrong-variables", record),
                      SIM_BLAME_ENGINE, p, -1,
                      "record %lld triggers a signal event with other variables than its signal",
                      (long long)record->position);
    }
    if (!judge_map_remove(&broadcast->open, subscription)) {
        judge_violate(b, RULE_SIGNAL_DELIVERY, judge_reason("caught-without-signal", record),
                      SIM_BLAME_ENGINE, p, -1,
                      "record %lld triggers a signal event of key %lld without a broadcast for it",
                      (long long)record->position, (long long)holder);
    }
}

static void element_event(const struct sim_judges *b, struct signal_delivery *own,
                          const struct judge_record *record) {
    uint8_t intent = record->intent;
    struct row *row;
    if (intent == WG_PI_ELEMENT_ACTIVATING) {
        row = judge_scope_begin(b, &own->scopes, record, sizeof *row);
        struct row *around = judge_scope_find(&own->scopes, row->scope.around);
        if (around != NULL && row->scope.element->interrupts) {
            around->is_interrupted = true;
        }
    } else if (intent == WG_PI_ELEMENT_COMPLETED || intent == WG_PI_ELEMENT_TERMINATED) {
        row = judge_scope_find(&own->scopes, record->key);
        struct row *call = row == NULL ? NULL : judge_scope_find(&own->scopes, row->scope.caller);
        if (call != NULL) {
            call->is_active = false; /* it ends with its instance, perhaps in a later batch */
        }
        judge_scope_drop(&own->scopes, record->key);
    } else if ((row = judge_scope_find(&own->scopes, record->key)) != NULL) {
        row->is_active = intent == WG_PI_ELEMENT_ACTIVATED;
    }
}

/* The command to broadcast comes right before the throw event is activated. */
static void check_thrown(struct sim_judges *b, wg_partition_id p, const struct signal_delivery *own,
                         const struct judge_record *record, const struct judge_record *before) {
    const struct judge_scope *row = judge_scope_find(&own->scopes, record->key);
    const struct sim_judge_event *event = row == NULL ? NULL : &row->element->event;
    if (record->intent != WG_PI_ELEMENT_ACTIVATED || event == NULL || !event->throws ||
        event->on != SIM_ON_SIGNAL) {
        return;
    }
    bool is_computed = event->name.len > 0 && event->name.ptr[0] == '=';
    if (before->value_type != WG_VT_SIGNAL ||
        (!is_computed && hash_in(before, "signalName") != judge_name_hash(event->name))) {
        judge_violate(b, RULE_SIGNAL_DELIVERY, judge_reason("signal-not-thrown", record),
                      SIM_BLAME_ENGINE, p, -1,
                      "record %lld activates a throw event without broadcasting its signal",
                      (long long)record->position);
    }
}

static void __attribute__((noinline)) check_entry(struct sim_judges *b, wg_partition_id p,
                                                  const struct judge_entry *entry) {
    struct signal_delivery *own = judge_state(b, RULE_SIGNAL_DELIVERY, p - 1);
    struct broadcast broadcast = {0};
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = &entry->records[i];
        if (record->record_type != WG_EVENT) {
            continue;
        }
        if (record->value_type == WG_VT_PROCESS_INSTANCE &&
            judge_follow_migration(b, &own->scopes, record)) {
            continue;
        }
        if (record->value_type == WG_VT_PROCESS_INSTANCE) {
            element_event(b, own, record);
            check_thrown(b, p, own, record, i > 0 ? record - 1 : record);
        } else if (record->value_type == WG_VT_PROCESS_EVENT) {
            process_event(b, p, own, &broadcast, record);
        } else if (record->value_type == WG_VT_SIGNAL_SUBSCRIPTION) {
            subscription_event(own, record);
        } else if (record->value_type == WG_VT_SIGNAL) {
            end_broadcast(b, p, own, &broadcast);
            begin_broadcast(own, p, &broadcast, record);
        }
    }
    end_broadcast(b, p, own, &broadcast);
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (entry->values != NULL) {
        check_entry(b, p, entry);
    }
}

const struct judge_rule judge_signal_delivery_rule = {
    .id = "signal-delivery",
    .demand = "A throw event broadcasts its signal. A broadcast triggers each catch event that is "
              "waiting for its name once, with its variables, and nothing else triggers one. It "
              "starts processes only on the partition where it was first broadcast.",
    .scope = "Committed broadcasts in scenarios with a general BPMN process. An element may miss a "
             "signal while it or a scope around it is beginning, ending or handling another event.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct signal_delivery),
    .release = release,
    .on = {.entry = on_entry},
};
