/* Keeps notes, and chooses at the end those that fit on a page. */
#include "sim/run/story/moments.h"

#include "reports/story_file.h"
#include "sim/run/cluster/cluster.h"

#include <string.h>

#define BROKERS_NAMED 5u
#define NOTES_KEPT 2000u
#define OF_RECORD_KEPT 24u
#define LOOK_BACK 6u      /* notes among which the same is looked for */
#define BEFORE_RECORD 3u  /* other notes that are told before one of the record, ... */
#define BEFORE_VERDICT 6u /* ... before the violation, ... */
#define WITHOUT_RECORD 20u
#define NEAR (30 * WG_SECOND)

struct note {
    struct sim_moment moment;
    wg_node_id brokers[BROKERS_NAMED];
    uint32_t broker_count;
    wg_time at, last_at;
    wg_time holds_until; /* a fault that begins */
    uint64_t times;
    bool chosen;
};

void sim_moments_init(struct sim_moments *moments, const struct sim_cluster *c,
                      const struct sim_focus *focus) {
    *moments = (struct sim_moments){.c = c, .focus = focus, .notes.elem = sizeof(struct note)};
}

void sim_moments_done(struct sim_moments *moments) {
    judge_deque_free(&moments->notes);
}

bool sim_moments_are_over(const struct sim_moments *moments) {
    const struct sim_cluster *c = moments->c;
    return moments->focus->known && c->phase != SIM_PHASE_WARMUP &&
           c->now - c->t0 > moments->focus->at;
}

static struct note *note_at(const struct sim_moments *moments, uint32_t i) {
    return judge_deque_at(&moments->notes, i);
}

/* Marks what leads up to the note with that number, which comes at `at`. */
static void choose_before(struct sim_moments *moments, uint32_t number, wg_time at, uint32_t most) {
    for (uint32_t i = 0; i < number; i++) {
        struct note *note = note_at(moments, i);
        bool near = i + most >= number && (moments->of_record == 0 || note->last_at + NEAR >= at);
        note->chosen = note->chosen || near || note->holds_until >= at;
    }
}

static void make_room(struct sim_moments *moments) {
    uint32_t kept = 0;
    for (uint32_t i = 0; i < moments->notes.count; i++) {
        const struct note *note = note_at(moments, i);
        if (note->chosen || note->holds_until == WG_TIME_NEVER || i >= NOTES_KEPT / 2) {
            memmove(note_at(moments, kept++), note, sizeof *note);
        }
    }
    judge_deque_pop_back(&moments->notes, moments->notes.count - kept);
}

static bool join(struct note *note, const struct sim_moment *moment, wg_time now) {
    if (moment->fault != 0 || strcmp(note->moment.text.text, moment->text.text) != 0) {
        return false;
    }
    if (moment->broker == WG_NODE_NONE && now - note->last_at < NEAR) {
        note->times++;
        note->last_at = now;
        return true;
    }
    bool fits = now - note->at < 20 * WG_MS && note->broker_count < BROKERS_NAMED;
    for (uint32_t i = 0; i < note->broker_count; i++) {
        fits = fits && note->brokers[i] != moment->broker;
    }
    if (fits) {
        note->brokers[note->broker_count++] = moment->broker;
    }
    return fits;
}

/* The note of the fault's beginning, or NULL. */
static struct note *beginning_of(const struct sim_moments *moments, uint64_t fault) {
    for (uint32_t i = 0; fault != 0 && i < moments->notes.count; i++) {
        struct note *note = note_at(moments, i);
        if (note->moment.fault == fault) {
            return note;
        }
    }
    return NULL;
}

void sim_moments_add(struct sim_moments *moments, const struct sim_moment *moment) {
    wg_time now = moments->c->now;
    uint32_t count = moments->notes.count;
    if (sim_moments_are_over(moments)) {
        return;
    }
    /* Brokers are named together only if nothing came between: who had what when may matter. */
    uint32_t back = moment->broker == WG_NODE_NONE ? LOOK_BACK : 1;
    for (uint32_t i = count; i > 0 && i + back > count; i--) {
        if (join(note_at(moments, i - 1), moment, now)) {
            return;
        }
    }
    struct note note = {*moment,
                        {moment->broker},
                        moment->broker != WG_NODE_NONE,
                        now,
                        now,
                        -1,
                        1,
                        moment->of_record && moments->of_record < OF_RECORD_KEPT};
    struct note *beginning = beginning_of(moments, moment->fault);
    if (beginning != NULL) {
        beginning->holds_until = now;
    } else if (moment->fault != 0) {
        note.holds_until = WG_TIME_NEVER;
    }
    if (note.chosen) {
        moments->of_record++;
        choose_before(moments, count, now, BEFORE_RECORD);
    }
    if (count >= NOTES_KEPT) {
        make_room(moments);
    }
    *(struct note *)judge_deque_push_blank(&moments->notes) = note;
}

/* --- telling ---------------------------------------------------------------------------------- */

static struct wg_phrase sentence_of(const struct note *note, wg_time t0) {
    struct wg_phrase text = {""};
    for (uint32_t i = 0; i < note->broker_count; i++) {
        const char *noun = note->broker_count == 1 ? "Broker " : "Brokers ";
        wg_phrase_add(&text, "%s%u", i == 0 ? noun : wg_joint(i, note->broker_count),
                      note->brokers[i]);
    }
    wg_phrase_add(&text, "%s%s", note->broker_count > 0 ? " " : "", note->moment.text.text);
    if (note->times > 1) {
        wg_phrase_add(&text, " (%s, until %s)", wg_counted(note->times, "time").text,
                      wg_clock_ms(note->last_at - t0).text);
    }
    if (note->holds_until > note->at && note->holds_until != WG_TIME_NEVER) {
        wg_phrase_add(&text, ", until %s", wg_clock_ms(note->holds_until - t0).text);
    }
    wg_phrase_add(&text, ".");
    return text;
}

void sim_moments_tell(struct sim_moments *moments, const struct wg_result_violation *violation,
                      struct json_t *story) {
    wg_time t0 = moments->c->t0;
    uint32_t count = 0;
    while (count < moments->notes.count && note_at(moments, count)->at <= t0 + violation->at_ns) {
        count++;
    }
    choose_before(moments, count, t0 + violation->at_ns,
                  moments->of_record == 0 ? WITHOUT_RECORD : BEFORE_VERDICT);
    for (uint32_t i = 0; i < count; i++) {
        const struct note *note = note_at(moments, i);
        if (note->chosen) {
            wg_story_add_moment(story, note->at - t0, note->moment.of_record ? "record" : "cluster",
                                sentence_of(note, t0).text);
        }
    }
}
