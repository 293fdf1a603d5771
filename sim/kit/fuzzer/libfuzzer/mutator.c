/* See mutator.h. Without generated records, only the steps between the records change. */
#include "sim/kit/fuzzer/libfuzzer/mutator.h"

#include "sim/base/memory.h"
#include "sim/kit/fuzzer/libfuzzer/fields.h"
#include "sim/kit/fuzzer/libfuzzer/records.h"
#include "sim/kit/target/hostile.h"
#include "sim/os/secrets/secrets.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

enum { MOST_CHANGES = 3, ATTEMPTS = 8, RANDOM_BYTES = 512, GENERATING_BYTES = 48 };
enum { MOST_POOLED = 4000, USUAL_BYTES = 2 << 10, USUAL_STEPS = 6, USUAL_REPEATS = 2 };
enum { EDITED_WEIGHT = 4, LARGEST_CODE = 128, MOST_SEARCHED = 200, SECRET_PART = 8 };

struct mutation {
    const struct kit_mutator *mutator;
    struct kit_life life;
    struct kit_input random;
    char *lines[MOST_CHANGES]; /* that its steps borrow */
    uint32_t line_count;
};

void kit_mutator_learn(struct kit_mutator *mutator, const struct kit_life *life) {
    for (uint32_t i = 0; i < life->count && mutator->pool_count < MOST_POOLED; i++) {
        text_view json = life->steps[i].json;
        if (life->steps[i].verb == KIT_LIFE_RECORD && json.len <= USUAL_BYTES) {
            mutator->pool = sim_must_grow(mutator->pool, &mutator->pool_capacity,
                                          mutator->pool_count + 1, sizeof *mutator->pool);
            mutator->pool[mutator->pool_count++] = sim_must(strndup(json.ptr, json.len));
        }
    }
}

void kit_mutator_done(struct kit_mutator *mutator) {
    for (size_t i = 0; i < mutator->pool_count; i++) {
        free(mutator->pool[i]);
    }
    free(mutator->pool);
}

/* --- steps ------------------------------------------------------------------------------------ */

static bool may_change(const struct mutation *m, const struct kit_life_step *step) {
    return step->verb != KIT_LIFE_RECORD || !m->mutator->target->log_only;
}

static bool insert(struct mutation *m, struct kit_life_step step) {
    kit_life_insert(&m->life, kit_below(&m->random, m->life.count + 1), step);
    return true;
}

/* NULL if there is none that may change. */
static struct kit_life_step *draw_step(struct mutation *m) {
    struct kit_life_step *step =
        &m->life.steps[kit_below(&m->random, m->life.count + !m->life.count)];
    return m->life.count > 0 && may_change(m, step) ? step : NULL;
}

static bool add_failure(struct mutation *m) {
    static const uint32_t counts[] = {1, 1, 1, 2, 3, 5, 12, 40};
    struct kit_life_step step = {KIT_LIFE_FAIL, .failure = kit_choose(&m->random, KIT_FAILURES)};
    step.spared = kit_one_in(&m->random, 3) ? 0 : kit_magnitude(&m->random, 5);
    step.count = KIT_PICK(&m->random, counts);
    return insert(m, step);
}

static bool add_wait(struct mutation *m) {
    static const uint32_t spans_ms[] = {1, 100, 1000, 1001, 5000, 5001, 60000, KIT_LONGEST_WAIT_MS};
    return insert(m,
                  (struct kit_life_step){KIT_LIFE_WAIT, .count = KIT_PICK(&m->random, spans_ms)});
}

static bool add_restart(struct mutation *m) {
    struct kit_life_step step = {.verb = kit_one_in(&m->random, 3) ? KIT_LIFE_REWIND
                                                                   : KIT_LIFE_RESTART};
    if (kit_one_in(&m->random, 2)) {
        return insert(m, step);
    }
    kit_life_add(&m->life, step); /* while the last failure may still last */
    return true;
}

/* Fills batches. The more records it adds, the rarer it is. */
static bool add_repeat(struct mutation *m) {
    uint32_t count = kit_magnitude(&m->random, 11);
    count = count < KIT_MOST_REPEATS ? count : KIT_MOST_REPEATS;
    return !m->mutator->target->log_only && kit_below(&m->random, count) < 8 &&
           insert(m, (struct kit_life_step){KIT_LIFE_REPEAT, .count = count});
}

/* Moves a failure to a neighbouring operation, or gives it another kind. */
static bool vary_failure(struct mutation *m) {
    struct kit_life_step *step = draw_step(m);
    if (step == NULL || step->verb != KIT_LIFE_FAIL) {
        return false;
    }
    uint32_t spared = step->spared + kit_choose(&m->random, 7);
    if (kit_one_in(&m->random, 3)) {
        step->failure = kit_choose(&m->random, KIT_FAILURES);
    } else {
        step->spared = spared < 3 ? 0 : (spared - 3) % KIT_MOST_OPERATIONS;
    }
    return true;
}

static bool remove_step(struct mutation *m) {
    struct kit_life_step *step = draw_step(m);
    if (step != NULL) {
        kit_life_remove(&m->life, (uint32_t)(step - m->life.steps), 1);
    }
    return step != NULL;
}

static bool move_or_copy_step(struct mutation *m) {
    struct kit_life_step *step = draw_step(m);
    if (step == NULL) {
        return false;
    }
    struct kit_life_step copy = *step;
    kit_life_remove(&m->life, (uint32_t)(step - m->life.steps), kit_choose(&m->random, 2));
    return insert(m, copy);
}

static text_view draw_known_record(struct mutation *m) {
    return text_of(m->mutator->pool[kit_below(&m->random, (uint32_t)m->mutator->pool_count)]);
}

/* Otherwise the descendants of slow inputs would take most of the time. */
static void shorten(struct mutation *m) {
    for (uint32_t i = 0; i < m->life.count; i++) {
        struct kit_life_step *step = &m->life.steps[i];
        if (step->verb == KIT_LIFE_REPEAT && step->count > USUAL_REPEATS &&
            kit_below(&m->random, step->count) > USUAL_REPEATS) {
            step->count = 1;
        }
        if (step->json.len > USUAL_BYTES && may_change(m, step) && m->mutator->pool_count > 0 &&
            kit_below(&m->random, (uint32_t)step->json.len) > USUAL_BYTES) {
            step->json = draw_known_record(m);
        }
    }
    if (kit_below(&m->random, m->life.count + 1) > USUAL_STEPS) {
        uint32_t excess = m->life.count - 1 - kit_choose(&m->random, USUAL_STEPS);
        uint32_t before = m->mutator->target->log_only ? 0 : kit_below(&m->random, excess + 1);
        kit_life_remove(&m->life, 0, before);
        m->life.count -= excess - before;
    }
}

/* --- records ---------------------------------------------------------------------------------- */

static bool contains(text_view text, const char *part) {
    return memmem(text.ptr, text.len, part, strlen(part)) != NULL;
}

/* Takes `record` over. */
static bool set_record(struct mutation *m, struct kit_life_step *step, json_t *record) {
    char *line = kit_life_line_of(record);
    if (line != NULL) {
        m->lines[m->line_count++] = line;
        *step = (struct kit_life_step){KIT_LIFE_RECORD, .json = text_of(line)};
    }
    return line != NULL;
}

static bool add_known_record(struct mutation *m) {
    const struct kit_mutator *mutator = m->mutator;
    if (mutator->pool_count == 0 || mutator->target->log_only) {
        return false;
    }
    struct kit_life_step record = {KIT_LIFE_RECORD, .json = draw_known_record(m)},
                         *step = draw_step(m);
    if (step != NULL && step->verb == KIT_LIFE_RECORD && kit_one_in(&m->random, 2)) {
        *step = record;
        return true;
    }
    return insert(m, record);
}

static bool add_generated_record(struct mutation *m) {
    const struct kit_target *target = m->mutator->target;
    uint8_t bytes[GENERATING_BYTES];
    struct kit_life_step step;
    if (target->log_only) {
        return false;
    }
    struct kit_input input =
        kit_input_of_seed(kit_below(&m->random, UINT32_MAX), bytes, sizeof bytes);
    json_t *list = kit_records_of_input(target, &input), *first = json_array_get(list, 0);
    json_t *record =
        first != NULL ? kit_life_json_of_generated(target, first, m->life.count) : NULL;
    json_decref(list);
    return set_record(m, &step, record) && insert(m, step);
}

/* An edited record is the more likely reason why the input is in the corpus. */
static struct kit_life_step *draw_record(struct mutation *m) {
    struct kit_life_step *drawn = NULL;
    uint32_t total = 0;
    for (uint32_t i = 0; i < m->life.count && !m->mutator->target->log_only; i++) {
        struct kit_life_step *step = &m->life.steps[i];
        if (step->verb == KIT_LIFE_RECORD) {
            uint32_t weight = contains(step->json, "\"" KIT_EDITED "\"") ? EDITED_WEIGHT : 1;
            total += weight;
            drawn = kit_choose(&m->random, MIN(total, 256)) < weight ? step : drawn;
        }
    }
    return drawn;
}

static bool edit(struct mutation *m, struct kit_life_step *step,
                 const struct wg_comparison *compared) {
    uint32_t protocol = kit_protocol_of(m->mutator->target);
    json_t *record = step != NULL ? kit_life_json_in(step) : NULL;
    bool is_changed =
        record != NULL &&
        (compared == NULL ? kit_edit_any_field(record, protocol, &m->random)
                          : kit_edit_compared_field(record, protocol, compared,
                                                    !kit_one_in(&m->random, 3), &m->random));
    if (!is_changed) {
        json_decref(record);
    }
    return is_changed && set_record(m, step, record);
}

static bool edit_field(struct mutation *m) {
    return edit(m, draw_record(m), NULL);
}

static bool edit_many_fields(struct mutation *m) {
    struct kit_life_step *step = draw_record(m);
    json_t *record = step != NULL ? kit_life_json_in(step) : NULL;
    if (record != NULL &&
        kit_edit_many_fields(record, kit_protocol_of(m->mutator->target), &m->random)) {
        return set_record(m, step, record);
    }
    json_decref(record);
    return false;
}

/* Small numbers are mostly counters and codes, and a name that was only measured may be anything.
 */
static uint32_t promise_of(const struct wg_comparison *compared) {
    int64_t number = compared->wanted.number;
    return compared->kind == WG_COMPARED_TEXT     ? 1 + (compared->seen_count > 0)
           : number > LARGEST_CODE || number < -1 ? 2
                                                  : 0;
}

/* A known record that has one of the values which the plugin got in that comparison. */
static struct kit_life_step *add_record_for(struct mutation *m, struct wg_comparison compared) {
    const union wg_compared *seen =
        &compared.seen[kit_choose(&m->random, MIN(compared.seen_count, WG_SEEN_VALUES))];
    struct wg_phrase part = compared.kind == WG_COMPARED_TEXT
                                ? wg_phrase("\"%.*s", WG_COMPARED_BYTES - 1, seen->text)
                                : wg_phrase(":%" PRId64 ",", seen->number);
    size_t count = m->mutator->pool_count, first = kit_below(&m->random, (uint32_t)count + 1);
    for (size_t i = 0; i < MIN(count, MOST_SEARCHED) && m->life.count < KIT_LIFE_STEPS; i++) {
        text_view json = text_of(m->mutator->pool[(first + i) % count]);
        if (contains(json, part.text)) {
            uint32_t at = kit_below(&m->random, m->life.count + 1);
            kit_life_insert(&m->life, at, (struct kit_life_step){KIT_LIFE_RECORD, .json = json});
            return &m->life.steps[at];
        }
    }
    return NULL;
}

/* Inputs are kept and shared. The plugin may also have compared only a part of a secret. */
static bool reveals_secret(const struct sim_secrets *secrets,
                           const struct wg_comparison *compared) {
    if (compared->kind != WG_COMPARED_TEXT) {
        return false;
    }
    struct wg_phrase text = wg_phrase("%.*s", WG_COMPARED_BYTES - 1, compared->wanted.text);
    struct wg_phrase masked = text;
    sim_secrets_mask_text(secrets, masked.text);
    bool is_secret = strcmp(masked.text, text.text) != 0;
    for (uint32_t i = 0; i < sim_secrets_count(secrets) && strlen(text.text) >= SECRET_PART; i++) {
        is_secret |= strstr(sim_secrets_at(secrets, i)->value, text.text) != NULL;
    }
    return is_secret;
}

static bool use_comparison(struct mutation *m) {
    const struct wg_comparisons *all = m->mutator->comparisons;
    uint32_t count = all->used_count < WG_COMPARISONS ? all->used_count : WG_COMPARISONS;
    if (count == 0 || m->mutator->target->log_only) {
        return false;
    }
    const struct wg_comparison *one = &all->slots[all->used[kit_below(&m->random, count)]];
    const struct wg_comparison *other = &all->slots[all->used[kit_below(&m->random, count)]];
    struct wg_comparison compared = promise_of(one) >= promise_of(other) ? *one : *other;
    if (reveals_secret(m->mutator->target->source->secrets, &compared)) {
        return false;
    }
    struct kit_life_step *step =
        compared.seen_count > 0 && kit_one_in(&m->random, 2) ? add_record_for(m, compared) : NULL;
    return edit(m, step != NULL ? step : draw_record(m), &compared);
}

void kit_mutate(const struct kit_mutator *mutator, text_view input, uint64_t seed,
                struct text *out) {
    static bool (*const changes[])(struct mutation *) = {
        use_comparison, use_comparison, use_comparison,   use_comparison,       edit_field,
        edit_field,     edit_field,     add_known_record, add_known_record,     add_failure,
        add_failure,    vary_failure,   vary_failure,     add_generated_record, add_wait,
        add_restart,    add_repeat,     remove_step,      remove_step,          move_or_copy_step,
        edit_many_fields};
    uint8_t bytes[RANDOM_BYTES];
    char why[KIT_LIFE_WHY_BYTES];
    struct text converted = {0};
    struct mutation m = {mutator, .random = kit_input_of_seed(seed, bytes, sizeof bytes)};
    if (mutator->target->log_only && !kit_is_life(input)) {
        input = text_of(KIT_LIFE_HEADER);
    }
    kit_life_read(mutator->target, input, &m.life, &converted, why); /* keeps the valid steps */
    shorten(&m);
    uint32_t left = kit_one_in(&m.random, 4) ? MOST_CHANGES : 1;
    for (int i = 0; i < ATTEMPTS && left > 0; i++) {
        left -= KIT_PICK(&m.random, changes)(&m);
    }
    do {
        out->len = 0;
        kit_life_write(&m.life, out);
        m.life.count /= 2;
    } while (out->len > KIT_LIFE_BYTES);
    for (uint32_t i = 0; i < m.line_count; i++) {
        free(m.lines[i]);
    }
    text_free(&converted);
}
