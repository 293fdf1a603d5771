/* An entry of `records:`: a record that exporters get in place of one of the log. */
#ifndef SIM_SCENARIO_STAND_IN_H
#define SIM_SCENARIO_STAND_IN_H

#include "waggle/record.h"

#include <stdio.h>

#define SIM_STAND_INS_MAX 2000

struct sim_scenario;

struct sim_stand_in {
    uint64_t from; /* least position */
    char *json;    /* as it was given, in ASCII */
    struct wg_record record;
    uint8_t *memory; /* of its bytes */
    bool has_key, has_timestamp;
    uint32_t is_generated;
    struct sim_stand_in *in_next_partition; /* a generated record has other keys there */
};

/* One entry of the list. `json` is in ASCII. */
void sim_stand_in_dump(uint64_t from, const char *json, bool is_generated, FILE *out);
/* The key `records`, if there are any. */
void sim_dump_records(const struct sim_scenario *scenario, FILE *out);
void sim_free_records(struct sim_scenario *scenario);

#endif
