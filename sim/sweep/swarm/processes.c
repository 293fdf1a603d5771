/* Draws processes: a BPMN file, and random trees of steps within the limits of
 * docs/reference/processes.md. Each tree uses a random subset of the kinds of steps. The functions
 * that write steps return the estimated number of records. */
#include "sim/sweep/swarm/parts.h"

#include <stdio.h>

#define DEPTH_MAX 3
#define ITEMS_MAX 12 /* of a collection */
#define ITEMS_MEAN 4

enum step { TASK, USER, SUBPROCESS, TIMER, MESSAGE, PARALLEL, CHOOSE, STEP_KINDS };

struct tree {
    struct swarm_writer *w;
    struct swarm_process *process;
    uint32_t kinds; /* bits by enum step */
    bool has_loops, has_events;
    uint32_t steps_left, wait_left_ms, names;
};

struct place {
    uint32_t depth;
    uint32_t times; /* how often it may run in sequence */
    bool is_in_loop;
};

static uint32_t draw_list(struct tree *t, const char *key, struct place place, uint32_t least);

static void put_name(struct tree *t, const char *key) {
    swarm_put(t->w, key, "%s%u", key, ++t->names);
}

static uint32_t draw_branch(struct tree *t, const char *key, struct place place) {
    place.depth++;
    return draw_list(t, key, place, 0);
}

static void draw_timer(struct tree *t, struct place place) {
    uint32_t ms = swarm_number(t->w, "1|20|200|500|1000|2000|3000|5000|10000|30000");
    ms = ms * place.times <= t->wait_left_ms ? ms : 1;
    t->wait_left_ms -= ms == 1 ? 0 : ms * place.times;
    put_name(t, "timer");
    swarm_put(t->w, "after", "%ums", ms);
}

static void draw_message(struct tree *t) {
    t->process->has_messages = true;
    swarm_put(t->w, "message", "%s-message%u", t->process->id, ++t->names);
    swarm_pick(t->w, "key", "order|order|ticket");
}

static uint32_t draw_events(struct tree *t, struct place place) {
    static const struct swarm_option interrupts[] = {{"interrupting", 40, "false"}, {0}};
    static const struct swarm_option code[] = {{"code", 60, "FRAUD|REFUSED|LOST"}, {0}};
    uint32_t records = 0;
    bool has_error = false;
    swarm_open_list(t->w, "boundary");
    for (uint32_t left = swarm_number(t->w, "1|1|2|3"); left > 0; left--) {
        uint32_t kind = swarm_below(t->w, 4);
        swarm_open_mapping(t->w, NULL);
        if (kind == 0 && !has_error) {
            has_error = true;
            put_name(t, "error");
            swarm_options(t->w, code);
        } else if (kind == 1 && t->names < 12) {
            draw_message(t);
            swarm_options(t->w, interrupts);
        } else {
            draw_timer(t, place);
            swarm_options(t->w, interrupts);
        }
        records += 8 + draw_branch(t, "steps", place) / 2;
        swarm_close(t->w);
    }
    swarm_close(t->w);
    return records;
}

/* Returns the place inside the activity. */
static struct place draw_loop(struct tree *t, struct place place, enum step kind) {
    swarm_put(t->w, "forEach", "list%u", ++t->names);
    swarm_options(t->w, (struct swarm_option[]){{"item", 60, "item|photo"}, {0}});
    if (kind == TASK && swarm_chance(t->w, 50)) {
        swarm_put(t->w, "output", "results%u", t->names);
        swarm_put(t->w, "result", "result%u", t->names);
    }
    if (swarm_chance(t->w, 40)) {
        swarm_put(t->w, "sequential", "true");
        place.times *= ITEMS_MAX;
    }
    place.is_in_loop = true;
    return place;
}

static uint32_t draw_activity(struct tree *t, struct place place, enum step kind) {
    static const struct swarm_option task[] = {
        {"type", 100, "work|payment|mail"}, {"retries", 30, "1|2|5|100"}, {0}};
    uint32_t records = 14;
    put_name(t, kind == TASK ? "task" : kind == USER ? "user" : "subprocess");
    if (kind == TASK) {
        swarm_options(t->w, task);
    }
    bool loops = t->has_loops && !place.is_in_loop && swarm_chance(t->w, 30);
    struct place inside = loops ? draw_loop(t, place, kind) : place;
    if (kind == SUBPROCESS) {
        inside.depth++;
        records += draw_list(t, "steps", inside, 1);
    }
    records *= loops ? ITEMS_MEAN : 1;
    bool has_events = t->has_events && place.depth < DEPTH_MAX && swarm_chance(t->w, 40);
    return records + (has_events ? draw_events(t, place) : 0);
}

static uint32_t draw_parallel(struct tree *t, struct place place) {
    uint32_t records = 10;
    put_name(t, "parallel");
    swarm_open_list(t->w, "branches");
    for (uint32_t left = swarm_number(t->w, "2|2|3|4"); left > 0; left--) {
        records += 3 + draw_branch(t, NULL, place);
    }
    swarm_close(t->w);
    return records;
}

static uint32_t draw_choice(struct tree *t, struct place place) {
    uint32_t cases = swarm_between(t->w, 1, 3), records = 0;
    put_name(t, "choose");
    swarm_put(t->w, "variable", "choice%u", t->names);
    swarm_open_list(t->w, "cases");
    for (uint32_t i = 0; i < cases; i++) {
        swarm_open_mapping(t->w, NULL);
        swarm_put(t->w, "equals", "%u", i);
        records += draw_branch(t, "steps", place);
        swarm_close(t->w);
    }
    swarm_close(t->w);
    records += draw_branch(t, "otherwise", place);
    return 12 + records / (cases + 1);
}

static uint32_t draw_step(struct tree *t, struct place place) {
    enum step kind;
    do {
        kind = (enum step)swarm_below(t->w, STEP_KINDS);
    } while ((t->kinds >> kind & 1) == 0);
    if (place.depth >= DEPTH_MAX && (kind == SUBPROCESS || kind >= PARALLEL)) {
        kind = TASK;
    }
    switch (kind) {
    case TIMER:
        draw_timer(t, place);
        return 9;
    case MESSAGE:
        draw_message(t);
        return 14;
    case PARALLEL:
        return draw_parallel(t, place);
    case CHOOSE:
        return draw_choice(t, place);
    default:
        return draw_activity(t, place, kind);
    }
}

static uint32_t draw_list(struct tree *t, const char *key, struct place place, uint32_t least) {
    uint32_t count = swarm_between(t->w, least, place.depth == 0 ? 4 : 2), records = 0;
    swarm_open_list(t->w, key);
    for (uint32_t i = 0; i < count && t->steps_left > 0; i++) {
        t->steps_left--;
        swarm_open_mapping(t->w, NULL);
        records += draw_step(t, place);
        swarm_close(t->w);
    }
    swarm_close(t->w);
    return records;
}

static void draw_tree(struct swarm_draw *d, struct swarm_process *process) {
    struct swarm_writer *w = &d->w;
    struct tree t = {.w = w, .process = process};
    t.kinds = swarm_below(w, 1U << STEP_KINDS) | 1U << TASK;
    t.has_loops = swarm_chance(w, 40);
    t.has_events = swarm_chance(w, 50);
    t.steps_left = swarm_number(w, "1|2|2|3|3|5|8");
    if (swarm_favour(d, SWARM_MESSAGES, 90, 0) || swarm_favour(d, SWARM_BACKUPS, 40, 0)) {
        t.kinds =
            1U << MESSAGE | (swarm_chance(w, 50) ? t.kinds & (1U << TASK | 1U << PARALLEL) : 0);
        t.steps_left = swarm_between(w, 1, 3);
    }
    t.wait_left_ms = swarm_number(w, "2000|10000|20000|58000");
    swarm_open_mapping(w, NULL);
    swarm_put(w, "id", "%s", process->id);
    process->records = 12 + draw_list(&t, "steps", (struct place){.times = 1}, 1);
    swarm_close(w);
}

void swarm_draw_processes(struct swarm_draw *d) {
    swarm_open_list(&d->w, "processes");
    if (d->draws_bpmn) {
        swarm_draw_bpmn(d, &d->processes[d->process_count++]);
    }
    const char *trees = d->focus == SWARM_MESSAGES ? "1|1|2" : "0|0|1|1|1|2";
    for (uint32_t left = swarm_number(&d->w, d->draws_bpmn ? "0|0|0|1" : trees); left > 0;
         left--) {
        struct swarm_process *process = &d->processes[d->process_count++];
        snprintf(process->id, sizeof process->id, "process%u", d->process_count);
        draw_tree(d, process);
    }
    swarm_close(&d->w);
    if (d->process_count == 0 || swarm_favour(d, SWARM_LIMITS, 50, 10)) {
        d->processes[d->process_count++] =
            (struct swarm_process){.id = "one-task", .records = 35};
    }
}
