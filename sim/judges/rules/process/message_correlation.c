/* Judge message-correlation, in detail: a message reaches who waits for it, and of each process one
 * instance only.
 *  1. A message is offered (MESSAGE_SUBSCRIPTION CORRELATING) to one instance of a process at a
 *     time: to another one only after that one refused it (REJECTED) or was closed with it
 *     (DELETED). A subscription is offered one message at a time: the next one only after an
 *     answer.
 *  2. It is taken (PROCESS_MESSAGE_SUBSCRIPTION CORRELATED) by one instance of a process, ever, and
 *     then it is not freed for others.
 *  3. In the batch that makes a message, a subscription, or frees a message, it is offered to a
 *     subscription with its name and correlation key, if there is one of a process that has not had
 *     it and the message's deadline has not passed. (Not to one that has had a later message: its
 *     instance, which takes them in the order of their keys, would take it for a repetition.)
 *  4. What asks another partition for something is answered in the end: opening, offering and
 *     closing a subscription, 90 s after everything was calm on both partitions.
 *  5. A message is not expired before its deadline, by the time of the command that ends it, and in
 *     the end not later than 90 s behind it by the leader's clock, unless there are more than a
 *     look ends.
 *  6. A subscription counts no more messages as taken (MESSAGE_SUBSCRIPTION CORRELATED, or DELETED
 *     with one on its way that is not freed) than its instance has taken, in the end.
 *  7. In the end both partitions agree which subscriptions are open, and for what, but for those
 * that were opened for nobody while there were faults, by a late copy of a request or by a leader
 * who does not know that the one before it had offered a message: what would close them is sent
 * once and may be lost. So an instance that waits at the end waits for a message that was not
 * published, or went to another. Not a banned one (E ERROR CREATED): what ends its wait is passed
 * over, but the message that it refuses because of that ends the other side.
 *  8. Between partitions that have long been calm, the first attempt gets its answer.
 *  9. A subscription that has just opened or taken a message is offered none whose deadline has
 *     passed. A batch is processed and dated in one step. (Zeebe does not look at the deadline of a
 *     message that is new or freed.)
 *
 * Scope: committed records. What a leader sent whose batch was never committed is sent again by the
 * next one; its messages then have the same keys, unless time decided otherwise, so 2 compares name
 * and correlation key as well, and 6 counts without keys. The next leader processes the commands
 * later, when other messages have expired, and may choose another instance: 2 excuses an instance
 * whose offer was discarded with its leader's log. "In the end": once it has been calm for
 * 90 s on both partitions and nothing keeps their leaders from processing.
 * Sound: the state says what was offered, in the transaction that offers it; a repeated offer is
 * answered again (not with the quirk repeated-correlate-is-refused, which breaks 2). For 4: pending
 * ones are looked at every 30 s and sent again when 10 s old. For 5: a look every 60 s, in the
 * order of the deadlines. For 6 and 7: an answer leaves before its batch is committed, but its
 * command is committed, so the batch comes; hence only what is 90 s old.
 * Evidence: committed records (facts DISK_WRITE, claim COMMIT), causes.h.
 * Memory: 120 bytes per message until it expires, 100 per open subscription on either side, on the
 * instance's for 90 s longer; paged, 64 for each message that an instance has ever taken and 16
 * for each offer. */
#include "sim/base/paged_pairs.h"
#include "sim/judges/rule.h"
#include "sim/judges/detail.h"
#include "sim/judges/models/subjects.h"
#include "sim/judges/models/waits.h"
#include "waggle/intents.h"

/* Answers, and the end of messages past their deadline. */
#define PATIENCE JUDGE_WAITS_REMEMBERED

/* A message that counts as taken by more than its instance has taken so far. */
struct owed {
    uint64_t waiter;
    wg_key message;
    wg_time since;
    wg_partition_id partition, home;
};

#define CHECKS 16u

/* Commands that end messages, the last ones. */
struct check {
    wg_position position;
    int64_t timestamp_ms;
};

struct term_start {
    wg_term term;
    wg_position after; /* the last position of all earlier terms */
};

/* A command that offers a message to an instance. */
struct offer {
    wg_position position;
    struct wg_command_origin origin;
};

struct correlation {
    struct check checks[CHECKS];
    uint32_t check_count;
    struct judge_subjects messages, subscriptions;
    struct judge_map by_waiter; /* subscriptions */
    struct judge_map offered;   /* message and process -> 1 */
    wg_position expired_by;     /* the last look that ended a message */
    int64_t expired_deadline;   /* the latest one of those; earlier looks had other clocks */
    wg_time expired_at;         /* when it ended the last one */
    struct judge_deque terms;   /* struct term_start, of the committed log */
    struct sim_paged_pairs committed_offers; /* see offer_pair */
};

struct taker {
    uint64_t taking; /* message, process and subject */
    uint64_t waiter;
    struct wg_command_origin origin; /* of the offer */
};

struct taken {
    struct sim_paged_deque takers;
    struct sim_paged_pairs takers_by_message; /* its key, and a place in `takers` */
    struct judge_map counts;    /* waiter -> messages taken, and counted as taken << 32 */
    struct judge_deque owed;    /* struct owed */
    struct judge_deque offers;  /* struct offer, until it has been processed */
    struct judge_waits waits;
    struct judge_map banned;    /* instances */
};

#define ANSWER_WITHIN (25 * WG_SECOND) /* two commands and their results, each up to 5 s late */

struct message_correlation {
    struct correlation correlation;
    struct taken home;
    /* In the first partition's copy, of the run: */
    wg_time next_check;
    bool is_finishing;
};

static void release(void *state) {
    struct message_correlation *own = state;
    judge_subjects_free(&own->correlation.messages);
    judge_subjects_free(&own->correlation.subscriptions);
    judge_map_free(&own->correlation.by_waiter);
    judge_map_free(&own->correlation.offered);
    judge_deque_free(&own->correlation.terms);
    sim_pairs_free(&own->correlation.committed_offers);
    judge_deque_free(&own->home.offers);
    sim_paged_free(&own->home.takers);
    sim_pairs_free(&own->home.takers_by_message);
    judge_map_free(&own->home.counts);
    judge_deque_free(&own->home.owed);
    judge_waits_free(&own->home.waits);
    judge_map_free(&own->home.banned);
}

static uint64_t both(uint64_t a, uint64_t b) {
    uint64_t mixed = (a ^ UINT64_C(0x9E3779B97F4A7C15)) * UINT64_C(0xFF51AFD7ED558CCD);
    return (mixed ^ mixed >> 31 ^ b) * UINT64_C(0xC4CEB9FE1A85EC53);
}

/* --- the first attempt ------------------------------------------------------------------------ */

/* For a single attempt. Any disruption can hide a leader for a round of gossip, so the period
 * starts that much earlier. Causes that already include this round must not add a second one. */
static struct judge_context attempt_context(const struct sim_judges *b, struct judge_place place,
                                            wg_time sent) {
    return (struct judge_context){
        .place = place, .since = sent - judge_leaders_known(b) + 1, .except = JUDGE_MISSED_GOSSIP};
}

/* Rule 8: `record` is the answer to what was asked of partition `other` at `asked`. */
static void check_prompt(struct sim_judges *b, wg_partition_id p, wg_partition_id other,
                         const struct judge_record *record, wg_time asked) {
    if (b->now - asked <= ANSWER_WITHIN || !judge_knows(b, 0, other)) {
        return;
    }
    judge_weigh(b, RULE_MESSAGE_CORRELATION);
    struct judge_context context = attempt_context(b, judge_at_partitions(p, other), asked);
    judge_violate(b, RULE_MESSAGE_CORRELATION,
                  judge_in_context(judge_reason("response-late", record), &context),
                  SIM_BLAME_ENGINE, p, -1,
                  "record %lld is the response of partition %u to a request that is %lld s old, "
                  "although nothing disrupted either partition",
                  (long long)record->position, other, (long long)((b->now - asked) / WG_SECOND));
}

/* --- the message's partition ------------------------------------------------------------------ */

static void violate(struct sim_judges *b, wg_partition_id p, const struct judge_record *record,
                    const char *reason, const char *what) {
    judge_violate(b, RULE_MESSAGE_CORRELATION, judge_reason(reason, record), SIM_BLAME_ENGINE, p,
                  -1, "record %lld %s (key %lld)", (long long)record->position, what,
                  (long long)record->key);
}

static struct correlation *correlation_of(const struct sim_judges *b, wg_partition_id p) {
    struct message_correlation *own = judge_state(b, RULE_MESSAGE_CORRELATION, p - 1);
    return &own->correlation;
}

static bool is_offered(const struct correlation *c, wg_key message, uint64_t process) {
    uint64_t known;
    return judge_map_get(&c->offered, both((uint64_t)message, process), &known);
}

static void offer(struct sim_judges *b, wg_partition_id p, const struct judge_record *record,
                  const struct judge_detail *detail) {
    struct correlation *c = correlation_of(b, p);
    judge_weigh(b, RULE_MESSAGE_CORRELATION);
    struct judge_subject_item *subscription =
        judge_subjects_find(&c->subscriptions, (uint64_t)record->key);
    if (is_offered(c, detail->message, detail->process)) {
        violate(b, p, record, "offered-to-second-instance",
                "offers a message to a second instance of a process");
    }
    judge_map_put(&c->offered, both((uint64_t)detail->message, detail->process), 1);
    if (subscription == NULL) {
        violate(b, p, record, "subscription-not-open",
                "offers a message to a subscription that is not open");
        return;
    }
    if (subscription->offered >= 0) {
        violate(b, p, record, "subscription-busy",
                "offers a message to a subscription that is already correlating one");
    }
    subscription->offered = detail->message;
    subscription->since = b->now;
}

/* The instance that a message starts is the one of its process that has it. */
static void starts(struct sim_judges *b, wg_partition_id p, const struct judge_record *record) {
    struct judge_detail detail = judge_detail_read(record);
    if (is_offered(correlation_of(b, p), detail.message, detail.process)) {
        violate(b, p, record, "started-with-used-message",
                "starts a process with a message that was already correlated to one of its "
                "instances");
    }
    judge_map_put(&correlation_of(b, p)->offered, both((uint64_t)detail.message, detail.process),
                  1);
}

static struct taken *home_of(const struct sim_judges *b, wg_partition_id p) {
    struct message_correlation *own = judge_state(b, RULE_MESSAGE_CORRELATION, p - 1);
    return &own->home;
}

/* The instance's side of a subscription; NULL if it is not known. */
static struct judge_wait *other_side(const struct sim_judges *b,
                                     const struct judge_subject_item *item) {
    return judge_knows(b, 0, item->home)
               ? judge_waits_find(&home_of(b, item->home)->waits, item->waiter)
               : NULL;
}

static struct judge_subject_item *find_open(const struct correlation *c, uint64_t waiter) {
    uint64_t key;
    return judge_map_get(&c->by_waiter, waiter, &key) ? judge_subjects_find(&c->subscriptions, key)
                                                      : NULL;
}

static void end_subscription(struct sim_judges *b, wg_partition_id p,
                             const struct judge_detail *detail) {
    struct correlation *c = correlation_of(b, p);
    const struct judge_subject_item *item = find_open(c, detail->waiter);
    if (item == NULL) {
        return;
    }
    struct judge_wait *wait = other_side(b, item);
    if (wait != NULL) {
        wait->other_ended = b->now;
    }
    judge_subjects_drop(&c->subscriptions, (uint64_t)item->key);
    judge_map_remove(&c->by_waiter, detail->waiter);
}

#define TOOK UINT64_C(1)
#define COUNTED (UINT64_C(1) << 32)

static uint64_t counts_of(const struct taken *all, uint64_t waiter) {
    uint64_t counts = 0;
    judge_map_get(&all->counts, waiter, &counts);
    return counts;
}

/* Only the difference between the two counts matters. */
static void set_counts(struct taken *all, uint64_t waiter, uint64_t counts) {
    if (counts >> 32 == (counts & UINT32_MAX)) {
        judge_map_remove(&all->counts, waiter);
    } else {
        judge_map_put(&all->counts, waiter, counts);
    }
}

static bool is_owed(uint64_t counts) {
    return counts >> 32 > (counts & UINT32_MAX);
}

/* Rule 6: the subscription counts a message as taken; mostly its instance has said so before. */
static void count_taken(struct sim_judges *b, wg_partition_id p, const struct judge_record *record,
                        const struct judge_detail *detail) {
    struct taken *all = home_of(b, 1);
    uint64_t counts = counts_of(all, detail->waiter) + COUNTED;
    uint32_t settled = 0;
    set_counts(all, detail->waiter, counts);
    if (!is_owed(counts)) {
        return;
    }
    all->owed.elem = sizeof(struct owed);
    while (settled < all->owed.count &&
           !is_owed(counts_of(all, ((struct owed *)judge_deque_at(&all->owed, settled))->waiter))) {
        settled++;
    }
    judge_deque_pop_front(&all->owed, settled);
    *(struct owed *)judge_deque_push(&all->owed) =
        (struct owed){detail->waiter, detail->message, b->now, p, wg_key_partition(record->instance)};
}

/* Which message of which subject, for instances of which process. */
static uint64_t taking(const struct judge_detail *detail) {
    return both(both((uint64_t)detail->message, detail->process), detail->subject);
}

static bool is_offer(const struct judge_record *record) {
    return record->detail != 0 && record->value_type == WG_VT_MESSAGE_SUBSCRIPTION &&
           record->intent == WG_MESSAGE_SUBSCRIPTION_CORRELATING;
}

static void on_new_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (entry->kind == JUDGE_INITIAL) {
        struct judge_deque *terms = &correlation_of(b, p)->terms;
        terms->elem = sizeof(struct term_start);
        *(struct term_start *)judge_deque_push(terms) =
            (struct term_start){entry->term, judge_canon(b, p)->last_position};
    }
}

/* Offers of one message to one waiter are adjacent, in the order of their terms. */
static struct sim_pair offer_pair(const struct judge_detail *detail, uint64_t waiter,
                                  wg_term term) {
    uint64_t hash = both(taking(detail), waiter) & ~(uint64_t)UINT32_MAX;
    return (struct sim_pair){(uint64_t)detail->message, hash | (uint32_t)term};
}

/* Whether the offer was committed in or before the term of its sender. */
static bool is_committed(const struct correlation *c, const struct judge_detail *detail,
                         const struct taker *taker) {
    struct sim_pair first = offer_pair(detail, taker->waiter, 0), found;
    struct sim_pair_cursor cursor = sim_pairs_seek(&c->committed_offers, first);
    return sim_pairs_next(&c->committed_offers, &cursor, &found) && found.key == first.key &&
           found.value - first.value <= taker->origin.term;
}

/* Whether a later leader has discarded the offer. The origin alone does not tell, because a
 * repeated offer is older than the sender's last write. */
static bool is_discarded(const struct sim_judges *b, const struct judge_detail *detail,
                         const struct taker *taker) {
    const struct wg_command_origin *origin = &taker->origin;
    wg_partition_id p = origin->partition;
    for (uint32_t i = 0; p != 0 && i < correlation_of(b, p)->terms.count; i++) {
        const struct term_start *start = judge_deque_at(&correlation_of(b, p)->terms, i);
        if (start->term > origin->term) {
            return start->after < origin->written &&
                   !is_committed(correlation_of(b, p), detail, taker);
        }
    }
    return false;
}

/* The waiter that took it last; one whose offer was discarded only if there is no other, or if it
 * is the record's own. False if none did. */
static bool find_taker(const struct sim_judges *b, const struct judge_detail *detail,
                       struct taker *ret_taker) {
    const struct taken *all = home_of(b, 1);
    struct sim_pair pair = {(uint64_t)detail->message, 0};
    struct sim_pair_cursor cursor = sim_pairs_seek(&all->takers_by_message, pair);
    bool found = false;
    while (sim_pairs_next(&all->takers_by_message, &cursor, &pair) &&
           pair.key == (uint64_t)detail->message) {
        const struct taker *taker = sim_paged_at(&all->takers, pair.value);
        if (taker->taking == taking(detail) &&
            (!found || taker->waiter == detail->waiter || !is_discarded(b, detail, taker))) {
            *ret_taker = *taker;
            found = true;
        }
    }
    return found;
}

static void free_message(struct sim_judges *b, wg_partition_id p, const struct judge_record *record,
                         const struct judge_detail *detail) {
    struct taker taker;
    judge_map_remove(&correlation_of(b, p)->offered,
                     both((uint64_t)detail->message, detail->process));
    if (find_taker(b, detail, &taker) && taker.waiter == detail->waiter) {
        violate(b, p, record, "taken-message-released",
                "releases a message that was already correlated to its instance");
    }
}

/* Whether the instance still waits for what was opened; a late copy of its request comes after. */
static bool is_awaited(const struct sim_judges *b, const struct judge_subject_item *item) {
    const struct judge_wait *wait = other_side(b, item);
    return wait != NULL && (wait->state == JUDGE_WAIT_OPENING || wait->state == JUDGE_WAIT_OPEN);
}

static void subscription_event(struct sim_judges *b, wg_partition_id p,
                               const struct judge_record *record,
                               const struct judge_detail *detail) {
    struct correlation *c = correlation_of(b, p);
    struct judge_subject_item *item;
    switch (record->intent) {
    case WG_MESSAGE_SUBSCRIPTION_CREATED:
        item = judge_subjects_add(&c->subscriptions, (uint64_t)record->key, detail->subject);
        item->process = detail->process;
        item->waiter = detail->waiter;
        item->home = wg_key_partition(record->instance);
        item->since = b->now;
        item->stray_since = is_awaited(b, item) ? 0 : b->now;
        judge_map_put(&c->by_waiter, detail->waiter, (uint64_t)record->key);
        break;
    case WG_MESSAGE_SUBSCRIPTION_MIGRATED:
        item = judge_subjects_find(&c->subscriptions, (uint64_t)record->key);
        if (item == NULL || item->offered >= 0 || item->subject != detail->subject) {
            violate(b, p, record, "wrong-migration",
                    "migrates a subscription that is not open or is correlating, or changes it");
        } else {
            item->process = detail->process;
        }
        break;
    case WG_MESSAGE_SUBSCRIPTION_CORRELATING:
        offer(b, p, record, detail);
        break;
    case WG_MESSAGE_SUBSCRIPTION_CORRELATED:
        count_taken(b, p, record, detail);
        item = judge_subjects_find(&c->subscriptions, (uint64_t)record->key);
        if (item != NULL && item->offered >= 0) {
            check_prompt(b, p, item->home, record, item->since);
        }
        if (item != NULL && !record->caught) {
            item->offered = -1;
            item->taken = detail->message;
            item->since = b->now;
        } else {
            end_subscription(b, p, detail);
        }
        break;
    case WG_MESSAGE_SUBSCRIPTION_REJECTED:
    case WG_MESSAGE_SUBSCRIPTION_DELETED:
        item = find_open(c, detail->waiter);
        if (item != NULL && item->offered >= 0 && detail->message < 0) {
            count_taken(b, p, record, detail); /* what was on its way is not freed */
        }
        end_subscription(b, p, detail);
        if (detail->message >= 0) {
            free_message(b, p, record, detail);
        }
        break;
    default:
        break;
    }
}

static void note_check(struct correlation *c, const struct judge_record *record) {
    c->checks[c->check_count++ % CHECKS] = (struct check){record->position, record->timestamp_ms};
}

/* The look that ends the message, NULL: it ended with its own publication, or an old look did it.
 */
static const struct check *look_of(const struct correlation *c, const struct judge_record *record) {
    for (uint32_t i = 0; i < CHECKS; i++) {
        if (c->checks[i].position > 0 && c->checks[i].position == record->source) {
            return &c->checks[i];
        }
    }
    return NULL;
}

static void message_ends(struct sim_judges *b, wg_partition_id p,
                         const struct judge_record *record) {
    struct correlation *c = correlation_of(b, p);
    const struct check *look = look_of(c, record);
    const struct judge_subject_item *message =
        judge_subjects_find(&c->messages, (uint64_t)record->key);
    if (look != NULL && message != NULL) {
        if (look->timestamp_ms < message->deadline) {
            violate(b, p, record, "expired-early", "expires a message before its deadline");
        }
        if (look->position != c->expired_by || message->deadline > c->expired_deadline) {
            c->expired_deadline = message->deadline;
        }
        c->expired_by = look->position;
        c->expired_at = b->now;
    }
    judge_subjects_drop(&c->messages, (uint64_t)record->key);
}

static void message_event(struct sim_judges *b, wg_partition_id p,
                          const struct judge_record *record, const struct judge_detail *detail) {
    struct correlation *c = correlation_of(b, p);
    if (record->intent == WG_MESSAGE_PUBLISHED) {
        judge_subjects_add(&c->messages, (uint64_t)record->key, detail->subject)->deadline =
            detail->deadline;
    } else if (record->intent == WG_MESSAGE_EXPIRED) {
        message_ends(b, p, record);
    }
}

/* Whether the batch has an offer of the message to that process, even one that it also ends. If the
 * message is still buffered then, check_batch checks the rejection or deletion in turn. */
static bool is_offered_in(const struct judge_entry *entry, wg_key message, uint64_t process) {
    for (const struct judge_record *r = entry->records; r < entry->records + entry->count; r++) {
        if (is_offer(r) && judge_entry_detail(entry, r)->message == message &&
            judge_entry_detail(entry, r)->process == process) {
            return true;
        }
    }
    return false;
}

/* Rule 3, when the batch is over: what became of the message `key` of that subject? */
static void check_message(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry,
                          const struct judge_record *record, uint64_t subject, wg_key key,
                          uint64_t process) {
    struct correlation *c = correlation_of(b, p);
    for (struct judge_subject_item *item = judge_subjects_first(&c->subscriptions, subject);
         item != NULL; item = judge_subjects_next(&c->subscriptions, item)) {
        /* One that opens later in the batch needs a buffered message: see check_subscription. */
        if (process == 0 && item->key > key) {
            continue;
        }
        if (item->offered < 0 && item->taken < key && (process == 0 || item->process == process) &&
            !is_offered(c, key, item->process) &&
            (process != 0 || !is_offered_in(entry, key, item->process))) {
            violate(b, p, record, "waiting-instance-missed",
                    "does not offer a message to the instance that is waiting for it");
            return;
        }
    }
}

static void check_subscription(struct sim_judges *b, wg_partition_id p,
                               const struct judge_record *record) {
    struct correlation *c = correlation_of(b, p);
    struct judge_subject_item *item = judge_subjects_find(&c->subscriptions, (uint64_t)record->key);
    if (item == NULL || item->offered >= 0) {
        return;
    }
    for (struct judge_subject_item *message = judge_subjects_first(&c->messages, item->subject);
         message != NULL; message = judge_subjects_next(&c->messages, message)) {
        if (message->deadline > record->timestamp_ms &&
            !is_offered(c, message->key, item->process)) {
            violate(b, p, record, "buffered-message-missed",
                    "opens a subscription without offering it a matching buffered message");
            return;
        }
    }
}

/* Rule 9: `record` offers a message, and `before` precedes it in the batch. */
static void check_deadline(struct sim_judges *b, wg_partition_id p,
                           const struct judge_record *before, const struct judge_record *record,
                           wg_key key) {
    bool is_buffered = before->record_type == WG_EVENT && before->key == record->key &&
                       before->value_type == WG_VT_MESSAGE_SUBSCRIPTION &&
                       (before->intent == WG_MESSAGE_SUBSCRIPTION_CREATED ||
                        before->intent == WG_MESSAGE_SUBSCRIPTION_CORRELATED);
    const struct judge_subject_item *message =
        judge_subjects_find(&correlation_of(b, p)->messages, (uint64_t)key);
    if (is_buffered && message != NULL && message->deadline <= record->timestamp_ms) {
        violate(b, p, record, "offered-after-deadline",
                "offers a buffered message whose deadline has passed");
    }
}

static void check_batch(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = &entry->records[i];
        if (record->detail == 0) {
            continue;
        }
        const struct judge_detail *detail = judge_entry_detail(entry, record);
        bool subscription = record->value_type == WG_VT_MESSAGE_SUBSCRIPTION;
        if (record->value_type == WG_VT_MESSAGE && record->intent == WG_MESSAGE_PUBLISHED) {
            check_message(b, p, entry, record, detail->subject, record->key, 0);
        } else if (subscription && record->intent == WG_MESSAGE_SUBSCRIPTION_CREATED) {
            check_subscription(b, p, record);
        } else if (subscription && record->intent == WG_MESSAGE_SUBSCRIPTION_CORRELATING && i > 0) {
            check_deadline(b, p, record - 1, record, detail->message);
        } else if (subscription && detail->message >= 0 &&
                   (record->intent == WG_MESSAGE_SUBSCRIPTION_REJECTED ||
                    record->intent == WG_MESSAGE_SUBSCRIPTION_DELETED)) {
            const struct judge_subject_item *message =
                judge_subjects_find(&correlation_of(b, p)->messages, (uint64_t)detail->message);
            if (message != NULL) {
                check_message(b, p, entry, record, message->subject, message->key, detail->process);
            }
        }
    }
}

/* --- the instance's partition ----------------------------------------------------------------- */

/* Of the command at that position; partition 0 if no message brought it. Forgets earlier ones. */
static struct wg_command_origin take_origin(struct taken *home, wg_position command) {
    struct offer found = {.position = 0};
    while (home->offers.count > 0 &&
           ((const struct offer *)judge_deque_at(&home->offers, 0))->position <= command) {
        found = *(const struct offer *)judge_deque_at(&home->offers, 0);
        judge_deque_pop_front(&home->offers, 1);
    }
    return found.position == command ? found.origin : (struct wg_command_origin){.partition = 0};
}

/* Rule 2. */
static void check_first_taker(struct sim_judges *b, wg_partition_id p,
                              const struct judge_record *record, const struct judge_detail *detail,
                              const struct taker *taker) {
    struct taker known;
    if (!find_taker(b, detail, &known)) {
        return;
    }
    if (known.waiter == detail->waiter) {
        violate(b, p, record, "taken-twice", "correlates a message to the same instance twice");
    } else if (is_discarded(b, detail, &known) || is_discarded(b, detail, taker)) {
        judge_excuse(b, RULE_MESSAGE_CORRELATION,
                     "a deposed leader sent the message to another instance without committing it");
    } else {
        violate(b, p, record, "taken-by-second-instance",
                "correlates a message that another instance of the process already received");
    }
}

static void take(struct sim_judges *b, wg_partition_id p, const struct judge_record *record,
                 const struct judge_detail *detail) {
    struct taken *all = home_of(b, 1);
    struct taker taker = {taking(detail), detail->waiter,
                          take_origin(home_of(b, p), record->source)};
    check_first_taker(b, p, record, detail, &taker);
    sim_pairs_insert(&all->takers_by_message,
                     (struct sim_pair){(uint64_t)detail->message, all->takers.count});
    all->takers.elem = sizeof(struct taker);
    *(struct taker *)sim_paged_push(&all->takers) = taker;
    set_counts(all, detail->waiter, counts_of(all, detail->waiter) + TOOK);
}

static bool is_banned(const struct sim_judges *b, wg_partition_id p, wg_key instance) {
    uint64_t known;
    return judge_map_get(&home_of(b, p)->banned, (uint64_t)instance, &known);
}

/* The response to opening may be a message. A banned instance that stopped on its way out of the
 * element rejects it, which closes the other side, so it asks again for as long as there is one. */
static bool may_keep_opening(struct sim_judges *b, wg_partition_id p,
                             const struct judge_wait *wait) {
    bool may = wait->state == JUDGE_WAIT_OPENING && is_banned(b, p, wait->instance);
    if (may) {
        judge_excuse(b, RULE_MESSAGE_CORRELATION, "the subscription's process instance was banned");
    }
    return may;
}

/* The instance ends its wait with a message that the subscription does not know to have offered. */
static void note_unknown_offer(struct sim_judges *b, const struct judge_wait *wait,
                               wg_key message) {
    if (wait == NULL || !judge_knows(b, 0, wait->message_partition)) {
        return;
    }
    struct judge_subject_item *item =
        find_open(correlation_of(b, wait->message_partition), wait->waiter);
    if (item != NULL && item->offered != message && item->stray_since == 0) {
        item->stray_since = item->since;
    }
}

static void process_event(struct sim_judges *b, wg_partition_id p,
                          const struct judge_record *record, const struct judge_detail *detail) {
    struct taken *home = home_of(b, p);
    struct judge_wait *wait;
    switch (record->intent) {
    case WG_PROCESS_SUBSCRIPTION_CREATING:
    case WG_PROCESS_SUBSCRIPTION_DELETING:
        wait = judge_waits_make(&home->waits, detail->waiter);
        judge_wait_set(wait,
                       record->intent == WG_PROCESS_SUBSCRIPTION_CREATING ? JUDGE_WAIT_OPENING
                                                                          : JUDGE_WAIT_CLOSING,
                       b->now);
        wait->subject = detail->subject;
        wait->instance = record->instance;
        wait->message_partition = (wg_partition_id)detail->partition;
        break;
    case WG_PROCESS_SUBSCRIPTION_CREATED:
        wait = judge_waits_find(&home->waits, detail->waiter);
        if (wait != NULL && wait->state == JUDGE_WAIT_OPENING) {
            if (!may_keep_opening(b, p, wait)) {
                check_prompt(b, p, wait->message_partition, record, wait->since);
            }
            judge_wait_set(wait, JUDGE_WAIT_OPEN, b->now);
        }
        break;
    case WG_PROCESS_SUBSCRIPTION_CORRELATED:
        take(b, p, record, detail);
        if (record->caught) {
            note_unknown_offer(b, judge_waits_find(&home->waits, detail->waiter), detail->message);
            judge_waits_end(&home->waits, detail->waiter, b->now);
        } else if ((wait = judge_waits_find(&home->waits, detail->waiter)) != NULL) {
            judge_wait_set(wait, JUDGE_WAIT_OPEN, b->now);
        }
        break;
    case WG_PROCESS_SUBSCRIPTION_DELETED:
        wait = judge_waits_find(&home->waits, detail->waiter);
        if (wait != NULL && wait->state == JUDGE_WAIT_CLOSING) {
            check_prompt(b, p, wait->message_partition, record, wait->since);
        }
        judge_waits_end(&home->waits, detail->waiter, b->now);
        break;
    default:
        break;
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    struct message_correlation *own = judge_state(b, RULE_MESSAGE_CORRELATION, p - 1);
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = &entry->records[i];
        if (record->record_type == WG_COMMAND && record->value_type == WG_VT_MESSAGE_BATCH) {
            note_check(correlation_of(b, p), record);
        } else if (record->value_type == WG_VT_PROCESS_MESSAGE_SUBSCRIPTION &&
                   record->intent == WG_PROCESS_SUBSCRIPTION_CORRELATE) {
            own->home.offers.elem = sizeof(struct offer);
            *(struct offer *)judge_deque_push(&own->home.offers) =
                (struct offer){record->position, entry->origin};
        } else if (record->record_type == WG_EVENT && record->value_type == WG_VT_ERROR &&
                   record->instance > 0) {
            judge_map_put(&home_of(b, p)->banned, (uint64_t)record->instance, 1);
        } else if (record->value_type == WG_VT_MESSAGE_START_EVENT_SUBSCRIPTION &&
                   record->intent == WG_MESSAGE_START_CORRELATED && entry->values != NULL) {
            starts(b, p, record);
        }
        if (record->detail == 0) {
            continue;
        }
        const struct judge_detail *detail = judge_entry_detail(entry, record);
        if (is_offer(record)) {
            sim_pairs_insert(&own->correlation.committed_offers,
                             offer_pair(detail, detail->waiter, entry->term));
        }
        if (record->value_type == WG_VT_MESSAGE) {
            message_event(b, p, record, detail);
        } else if (record->value_type == WG_VT_MESSAGE_SUBSCRIPTION) {
            subscription_event(b, p, record, detail);
        } else if (record->value_type == WG_VT_PROCESS_MESSAGE_SUBSCRIPTION) {
            process_event(b, p, record, detail);
        }
    }
    if (entry->detail_count > 0) {
        check_batch(b, p, entry);
    }
}

/* --- what must happen eventually -------------------------------------------------------------- */

/* For a command that is repeated, and so must cope with the configured network. At the end of the
 * run, the load has long been light. */
static struct judge_context context_of(struct sim_judges *b, wg_partition_id one,
                                       wg_partition_id other) {
    const struct message_correlation *run = judge_state(b, RULE_MESSAGE_CORRELATION, 0);
    judge_weigh(b, RULE_MESSAGE_CORRELATION);
    return (struct judge_context){.place = judge_at_partitions(one, other),
                                  .since = b->now - PATIENCE + 1,
                                  .except = SIM_BY(PEER_NETWORK) | SIM_BY(RAFT_NETWORK) |
                                            SIM_BY(GOSSIP_NETWORK) | SIM_BY(LOG_FULL) |
                                            (run->is_finishing ? JUDGE_LOAD : 0)};
}

static bool is_overdue(const struct sim_judges *b, wg_time since, wg_partition_id one,
                       wg_partition_id other) {
    return judge_knows(b, 0, one) && judge_knows(b, 0, other) && since <= b->now - PATIENCE;
}

static long long seconds(const struct sim_judges *b, wg_time since) {
    return (long long)((b->now - since) / WG_SECOND);
}

static void check_wait(struct sim_judges *b, wg_partition_id p, const struct judge_wait *wait) {
    if (wait->state == JUDGE_WAIT_FREE || wait->state == JUDGE_WAIT_ENDED ||
        !is_overdue(b, wait->since, p, wait->message_partition)) {
        return;
    }
    struct judge_context context = context_of(b, p, wait->message_partition);
    if (wait->state != JUDGE_WAIT_OPEN) {
        if (may_keep_opening(b, p, wait)) {
            return;
        }
        context.except &= ~SIM_BY(LOG_FULL);
        judge_violate(b, RULE_MESSAGE_CORRELATION,
                      judge_in_context(sim_reason("subscription-unanswered"), &context),
                      SIM_BLAME_ENGINE, p, -1,
                      "a subscription that has been %s for %lld s has received no response from "
                      "partition %u",
                      wait->state == JUDGE_WAIT_CLOSING ? "closing" : "opening",
                      seconds(b, wait->since), wait->message_partition);
    } else if (find_open(correlation_of(b, wait->message_partition), wait->waiter) == NULL &&
               wait->other_ended <= b->now - PATIENCE && !is_banned(b, p, wait->instance)) {
        judge_violate(b, RULE_MESSAGE_CORRELATION,
                      judge_in_context(sim_reason("subscription-missing"), &context),
                      SIM_BLAME_ENGINE, p, -1,
                      "an instance has waited for a message for %lld s, and partition %u has no "
                      "subscription for it",
                      seconds(b, wait->since), wait->message_partition);
    }
}

static void check_open(struct sim_judges *b, wg_partition_id p,
                       const struct judge_subject_item *item) {
    if (!item->used || !is_overdue(b, item->since, p, item->home)) {
        return;
    }
    const struct judge_wait *wait = other_side(b, item);
    struct judge_context context = context_of(b, p, item->home);
    if (item->offered < 0 && item->stray_since != 0) { /* its closing is sent only once */
        context = attempt_context(b, context.place, item->stray_since);
        context.except |= SIM_BY(RAFT_NETWORK);
    }
    if (item->offered >= 0) {
        context.except &= ~SIM_BY(LOG_FULL);
        judge_violate(b, RULE_MESSAGE_CORRELATION,
                      judge_in_context(sim_reason("correlation-unanswered"), &context),
                      SIM_BLAME_ENGINE, p, -1,
                      "message %lld was offered to an instance on partition %u %lld s ago, with no "
                      "response",
                      (long long)item->offered, item->home, seconds(b, item->since));
    } else if (wait == NULL ||
               (wait->state == JUDGE_WAIT_ENDED && wait->since <= b->now - PATIENCE)) {
        judge_violate(b, RULE_MESSAGE_CORRELATION,
                      judge_in_context(sim_reason("subscription-orphaned"), &context),
                      SIM_BLAME_ENGINE, p, -1,
                      "subscription %lld has been open for %lld s, and no instance on partition %u "
                      "is waiting for it",
                      (long long)item->key, seconds(b, item->since), item->home);
    } else if (wait->state == JUDGE_WAIT_OPEN && wait->subject != item->subject &&
               wait->since <= b->now - PATIENCE) {
        judge_violate(b, RULE_MESSAGE_CORRELATION,
                      judge_in_context(sim_reason("subscription-mismatch"), &context),
                      SIM_BLAME_ENGINE, p, -1,
                      "subscription %lld is for a different message than its instance on partition "
                      "%u is waiting for",
                      (long long)item->key, item->home);
    }
}

/* Rule 5: looks end messages in the order of their deadlines, some at a time. */
static void check_ended(struct sim_judges *b, wg_partition_id p,
                        const struct judge_subject_item *message) {
    const struct correlation *c = correlation_of(b, p);
    wg_time until = b->now - PATIENCE;
    if (!message->used || judge_leader(b, p) == WG_NODE_NONE) {
        return;
    }
    int64_t late = judge_wall_ms(b, judge_leader(b, p)) - message->deadline;
    bool in_its_turn = c->expired_at > until && message->deadline >= c->expired_deadline;
    if (late >= PATIENCE / WG_MS && !in_its_turn) {
        struct judge_context context = context_of(b, p, 0);
        judge_violate(b, RULE_MESSAGE_CORRELATION,
                      judge_in_context(sim_reason("message-not-expired"), &context),
                      SIM_BLAME_ENGINE, p, -1,
                      "message %lld still exists %lld ms after its deadline",
                      (long long)message->key, (long long)late);
    }
}

static void check_owed(struct sim_judges *b) {
    const struct taken *all = home_of(b, 1);
    for (uint32_t i = 0; i < all->owed.count; i++) {
        const struct owed *owed = judge_deque_at(&all->owed, i);
        if (is_owed(counts_of(all, owed->waiter)) &&
            is_overdue(b, owed->since, owed->partition, owed->home)) {
            struct judge_context context = context_of(b, owed->partition, owed->home);
            judge_violate(b, RULE_MESSAGE_CORRELATION,
                          judge_in_context(sim_reason("correlation-not-taken"), &context),
                          SIM_BLAME_ENGINE, owed->partition, -1,
                          "message %lld has been marked as correlated for %lld s, but no instance "
                          "on partition %u has received it",
                          (long long)owed->message, seconds(b, owed->since), owed->home);
        }
    }
}

/* Returns how many entries it has visited. */
static uint64_t __attribute__((noinline)) check_all(struct sim_judges *b) {
    uint64_t visited = 0;
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        struct message_correlation *own = judge_state(b, RULE_MESSAGE_CORRELATION, p - 1);
        const struct judge_subjects *subscriptions = &own->correlation.subscriptions;
        const struct judge_subjects *messages = &own->correlation.messages;
        for (uint32_t i = 0; i < own->home.waits.all.count; i++) {
            check_wait(b, p, judge_waits_at(&own->home.waits, i));
        }
        for (uint32_t i = 0; i < subscriptions->all.count; i++) {
            check_open(b, p, judge_subjects_at(subscriptions, i));
        }
        for (uint32_t i = 0; i < messages->all.count; i++) {
            check_ended(b, p, judge_subjects_at(messages, i));
        }
        visited += own->home.waits.all.count + subscriptions->all.count + messages->all.count;
    }
    check_owed(b);
    return visited;
}

/* What is overdue stays so; one report of it is enough. */
static void on_progress(struct sim_judges *b, wg_partition_id p) {
    struct message_correlation *run = judge_state(b, RULE_MESSAGE_CORRELATION, 0);
    (void)p;
    if (b->now >= run->next_check && b->now >= PATIENCE) {
        uint32_t before = sim_judges_violation_count(b);
        uint64_t visited = check_all(b);
        bool reported = sim_judges_violation_count(b) > before;
        run->next_check = reported ? WG_TIME_NEVER : judge_next_scan(b->now, visited);
    }
}

static void on_finish(struct sim_judges *b) {
    struct message_correlation *run = judge_state(b, RULE_MESSAGE_CORRELATION, 0);
    run->is_finishing = true;
    if (run->next_check != WG_TIME_NEVER) {
        check_all(b);
    }
}

const struct judge_rule judge_message_correlation_rule = {
    .id = "message-correlation",
    .demand =
        "A message is correlated to the instances that wait for it: once, to one instance per "
        "process. It is offered as soon as a matching subscription exists, to one instance of a "
        "process at a time, and it expires neither before nor long after its deadline. "
        "A subscription that opens after that deadline does not get it. "
        "Subscription requests between partitions get a response, within 25 s if nothing disrupts "
        "them, and both sides eventually agree.",
    .scope =
        "All committed records. Eventual conditions are checked for everything at least 90 s old, "
        "if neither partition was disrupted in that time: periodically while both keep up with "
        "their load without a write limit, and at the end of the run. Responses are checked "
        "if `flowControl.append` had capacity for requests and responses. Banned instances may "
        "wait forever. A second instance may receive a message if one of the two offers came from "
        "a leader that was replaced before it committed the offer. "
        "Does not hold with the quirk `repeated-correlate-is-refused`.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct message_correlation),
    .release = release,
    .on = {.new_entry = on_new_entry,
           .entry = on_entry,
           .progress = on_progress,
           .finish = on_finish},
};
