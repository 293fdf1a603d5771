/* The search for variables that give expressions wanted values. It steers: a wanted value is handed
 * down the tree, each form works out what its children would have to be, and a variable takes what
 * arrives. That is guesswork; only evaluation decides whether a goal is met. */
#ifndef WG_FEEL_SOLVER_H
#define WG_FEEL_SOLVER_H

#include "feel/builtin.h"

enum { FEEL_NEW_ITEMS = 2 };

struct feel_solver {
    struct feel_run run;
    const struct wg_feel_problem *problem;
    uint32_t attempt;
    uint64_t choices;
    uint64_t changed; /* feel_name_bit of each variable that this attempt has set */
};

/* A node with the names that it sees. These are aliases, so they follow the variables. */
struct feel_place {
    const struct feel_node *node;
    const struct feel_binding *names;
};

enum feel_fit {
    FIT_EXACT,
    FIT_KIND, /* any value of that kind will do */
    FIT_ANY   /* anything but null */
};

static inline struct feel_place feel_first(struct feel_place at) {
    return (struct feel_place){at.node->first, at.names};
}
static inline struct feel_place feel_last(struct feel_place at) {
    return (struct feel_place){at.node->last, at.names};
}
static inline struct feel_place feel_next(struct feel_place at) {
    return (struct feel_place){at.node->next, at.names};
}
static inline struct feel_value feel_value_at(struct feel_solver *s, struct feel_place at) {
    return feel_evaluate(&s->run, at.node, at.names);
}

/* solve.c */

/* One of 64 bits, which many names share. */
uint64_t feel_name_bit(struct wg_bytes name);
/* Below `count`; always 0 in the first attempt. */
uint32_t feel_choose(struct feel_solver *s, uint32_t count);
/* A value of a type, given by its letter in the tables of built-in functions. */
struct feel_value feel_example(struct feel_solver *s, char type);
struct feel_value feel_repeated(struct feel_solver *s, struct feel_value item, int64_t count);

/* steer.c */

/* Whether the place has such a value afterwards. */
bool feel_steer(struct feel_solver *s, struct feel_place at, struct feel_value aim,
                enum feel_fit fit);
/* The place's value; if that is null, after steering it to the like of `example`. */
struct feel_value feel_settle(struct feel_solver *s, struct feel_place at,
                              struct feel_value example);
/* The place's value, or an example of what its form gives; `otherwise` if that could be anything.
 */
struct feel_value feel_guess(struct feel_solver *s, struct feel_place at,
                             struct feel_value otherwise);

/* steer_operator.c, steer_builtin.c */

void feel_steer_operator(struct feel_solver *s, struct feel_place at, struct feel_value aim,
                         enum feel_fit fit);
void feel_steer_comparison(struct feel_solver *s, const struct feel_place sides[2],
                           enum feel_form form, bool truth);
/* Makes an item be in a list, or not. */
void feel_steer_member(struct feel_solver *s, struct feel_place item, struct feel_place list,
                       bool truth);
void feel_steer_builtin(struct feel_solver *s, struct feel_place at, struct feel_value aim,
                        enum feel_fit fit);

#endif
