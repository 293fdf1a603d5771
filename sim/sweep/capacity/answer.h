/* The answer of `waggle capacity`, for people and as JSON. */
#ifndef SIM_CAPACITY_ANSWER_H
#define SIM_CAPACITY_ANSWER_H

#include "sim/sweep/capacity/forecast.h"

#include <stdio.h>

struct capacity_answer {
    const struct sim_scenario *scenario;
    struct capacity_rates rates;
    struct capacity_forecast forecast;
    const char *exact_path; /* of the scenario that confirms it */
    const char *program;    /* how waggle was called */
};

/* `prefix` stands before each line. */
void capacity_print_figures(const struct capacity_answer *answer, const char *prefix, FILE *out);
void capacity_print(const struct capacity_answer *answer, FILE *out);
void capacity_print_json(const struct capacity_answer *answer, FILE *out);

#endif
