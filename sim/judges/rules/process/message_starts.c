/* Checker message-starts: the rule at the end says what it demands. message-correlation checks that
 * no process gets a message twice.
 *
 * Sound: a message starts its instances in the batch that publishes it or ends the instance with
 * its correlation key, before any element changes. Evidence: committed records with their values.
 * Memory: about 150 bytes per buffered message that a start event matches, and 100 per instance. */
#include "sim/judges/models/scopes.h"
#include "sim/judges/models/subjects.h"
#include "sim/judges/rule.h"
#include "waggle/intents.h"

/* Texts are hashes. */
struct start_event {
    wg_key key;
    uint64_t process, name;
    wg_key due; /* the message that must start an instance here now, or 0 */
};

struct message_starts {
    struct judge_deque events;      /* struct start_event */
    struct judge_subjects messages; /* by name and correlation key */
    struct judge_map used;          /* message and process */
    struct judge_map locks;         /* process and correlation key */
    struct judge_map keys;          /* instance -> the correlation key that it locks */
};

struct seen {
    struct sim_judges *b;
    wg_partition_id p;
    struct message_starts *own;
    const struct judge_record *record;
    const struct judge_record *cause; /* of the starts that are due */
};

static void release(void *state) {
    struct message_starts *own = state;
    judge_deque_free(&own->events);
    judge_subjects_free(&own->messages);
    judge_map_free(&own->used);
    judge_map_free(&own->locks);
    judge_map_free(&own->keys);
}

/* 0 for an empty text. */
static uint64_t hash_in(const struct seen *s, const char *property) {
    struct wg_bytes text = {NULL, 0};
    judge_map_text(s->record->value, property, &text);
    return text.len == 0 ? 0 : judge_text_hash(text);
}

static uint64_t pair(uint64_t first, uint64_t second) {
    return judge_spread((int64_t)first, judge_spread(0, second));
}

static bool has(const struct judge_map *set, uint64_t first, uint64_t second) {
    uint64_t ignored;
    return judge_map_get(set, pair(first, second), &ignored);
}

static struct start_event *event_at(const struct seen *s, uint32_t i) {
    return i < s->own->events.count ? judge_deque_at(&s->own->events, i) : NULL;
}

static void settle(struct seen *s) {
    struct start_event *each;
    for (uint32_t i = 0; s->cause != NULL && (each = event_at(s, i)) != NULL; i++) {
        if (each->due != 0 && !has(&s->own->used, (uint64_t)each->due, each->process)) {
            judge_violate(s->b, RULE_MESSAGE_STARTS, judge_reason("instance-not-started", s->cause),
                          SIM_BLAME_ENGINE, s->p, -1,
                          "after record %lld, message %lld must start an instance, but does not",
                          (long long)s->cause->position, (long long)each->due);
        }
        each->due = 0;
    }
    s->cause = NULL;
}

static void published(struct seen *s) {
    uint64_t name = hash_in(s, "name"), key = hash_in(s, "correlationKey");
    struct start_event *each;
    bool matches = false;
    for (uint32_t i = 0; (each = event_at(s, i)) != NULL; i++) {
        matches |= each->name == name;
        if (each->name == name && !has(&s->own->locks, each->process, key)) {
            each->due = s->record->key;
            s->cause = s->record;
        }
    }
    if (matches) {
        judge_subjects_add(&s->own->messages, (uint64_t)s->record->key, pair(name, key))->deadline =
            judge_key_in(s->record->value, "deadline");
    }
}

static void expired(struct seen *s) {
    const struct start_event *each;
    for (uint32_t i = 0; (each = event_at(s, i)) != NULL; i++) {
        judge_map_remove(&s->own->used, pair((uint64_t)s->record->key, each->process));
    }
    judge_subjects_drop(&s->own->messages, (uint64_t)s->record->key);
}

static void instance_ended(struct seen *s, uint64_t key) {
    uint64_t process = hash_in(s, "bpmnProcessId");
    struct start_event *each, *first = NULL;
    wg_key oldest = INT64_MAX;
    judge_map_remove(&s->own->keys, (uint64_t)s->record->key);
    judge_map_remove(&s->own->locks, pair(process, key));
    for (uint32_t i = 0; (each = event_at(s, i)) != NULL; i++) {
        for (const struct judge_subject_item *message =
                 judge_subjects_first(&s->own->messages, pair(each->name, key));
             message != NULL && each->process == process;
             message = judge_subjects_next(&s->own->messages, message)) {
            if (message->key > each->key && message->key < oldest &&
                message->deadline > s->record->timestamp_ms &&
                !has(&s->own->used, (uint64_t)message->key, process)) {
                oldest = message->key;
                first = each;
            }
        }
    }
    if (first != NULL) {
        first->due = oldest;
        s->cause = s->record;
    }
}

static void started(const struct seen *s, const struct start_event *event) {
    wg_key message = judge_key_in(s->record->value, "messageKey");
    uint64_t process = hash_in(s, "bpmnProcessId"), key = hash_in(s, "correlationKey");
    judge_weigh(s->b, RULE_MESSAGE_STARTS);
    if (event == NULL || event->due != message) {
        judge_violate(
            s->b, RULE_MESSAGE_STARTS, judge_reason("wrong-start", s->record), SIM_BLAME_ENGINE,
            s->p, -1, "record %lld starts an instance with message %lld, %s",
            (long long)s->record->position, (long long)message,
            has(&s->own->locks, process, key) ? "although one with its correlation key is active"
                                              : "which is not the next one for that start event");
    }
    judge_map_put(&s->own->used, pair((uint64_t)message, process), 1);
    if (key != 0) {
        judge_map_put(&s->own->locks, pair(process, key), 1);
        judge_map_put(&s->own->keys, (uint64_t)judge_key_in(s->record->value, "processInstanceKey"),
                      key);
    }
}

static void start_event(const struct seen *s) {
    struct judge_deque *events = &s->own->events;
    struct start_event *event;
    for (uint32_t i = 0; (event = event_at(s, i)) != NULL && event->key != s->record->key;) {
        i++;
    }
    if (s->record->intent == WG_MESSAGE_START_CORRELATED) {
        started(s, event);
    } else if (s->record->intent == WG_MESSAGE_START_CREATED) {
        events->elem = sizeof *event;
        *(struct start_event *)judge_deque_push(events) = (struct start_event){
            s->record->key, hash_in(s, "bpmnProcessId"), hash_in(s, "messageName"), 0};
    } else if (event != NULL) {
        *event = *event_at(s, events->count - 1);
        judge_deque_pop_back(events, 1);
    }
}

/* A waiting instance takes the message from its process's start event, unless it gives it back. */
static void subscription_event(struct seen *s) {
    uint8_t intent = s->record->intent;
    uint64_t message = (uint64_t)judge_key_in(s->record->value, "messageKey");
    uint64_t use = pair(message, hash_in(s, "bpmnProcessId"));
    if (intent == WG_MESSAGE_SUBSCRIPTION_REJECTED || intent == WG_MESSAGE_SUBSCRIPTION_DELETED) {
        settle(s); /* a later command of the batch gives it back, when the starts are over */
        judge_map_remove(&s->own->used, use);
    } else if (intent == WG_MESSAGE_SUBSCRIPTION_CORRELATING &&
               judge_subjects_find(&s->own->messages, message) != NULL) {
        judge_map_put(&s->own->used, use, 1);
    }
}

static void __attribute__((noinline)) check_entry(struct sim_judges *b, wg_partition_id p,
                                                  const struct judge_entry *entry) {
    struct seen s = {.b = b, .p = p, .own = judge_state(b, RULE_MESSAGE_STARTS, p - 1)};
    uint64_t key;
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = s.record = &entry->records[i];
        uint8_t type = record->record_type == WG_EVENT ? record->value_type : (uint8_t)WG_VT_NULL;
        if (type == WG_VT_PROCESS_INSTANCE || type == WG_VT_MESSAGE) {
            settle(&s);
        }
        if (type == WG_VT_MESSAGE) {
            (record->intent == WG_MESSAGE_PUBLISHED ? published : expired)(&s);
        } else if (type == WG_VT_MESSAGE_START_EVENT_SUBSCRIPTION) {
            start_event(&s);
        } else if (type == WG_VT_MESSAGE_SUBSCRIPTION) {
            subscription_event(&s);
        } else if (type == WG_VT_PROCESS_INSTANCE &&
                   (record->intent == WG_PI_ELEMENT_COMPLETED ||
                    record->intent == WG_PI_ELEMENT_TERMINATED) &&
                   judge_map_get(&s.own->keys, (uint64_t)record->key, &key)) {
            instance_ended(&s, key);
        }
    }
    settle(&s);
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (entry->values != NULL) {
        check_entry(b, p, entry);
    }
}

const struct judge_rule judge_message_starts_rule = {
    .id = "message-starts",
    .demand = "A published message starts each process that has a start event for it, unless an "
              "instance of that process receives it or was started with the same correlation key "
              "and is still active. When such an instance ends, the oldest message with its key "
              "starts the next one, if it is unused, has not expired and was published after the "
              "start event was deployed. No other message starts an instance.",
    .scope = "Committed messages in scenarios with a general BPMN process.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct message_starts),
    .release = release,
    .on = {.entry = on_entry},
};
