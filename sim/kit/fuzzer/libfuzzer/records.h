/* The records in lives. They are in the JSON of exporters, without positions. One that no engine
 * of Waggle has written has the member `edited`, which lists the fields that were changed. */
#ifndef SIM_KIT_GUIDED_RECORDS_H
#define SIM_KIT_GUIDED_RECORDS_H

#include "sim/kit/fuzzer/libfuzzer/life.h"
#include "sim/kit/target/target.h"
#include "sim/world/spec/stand_in.h"

#define KIT_EDITED "edited"

/* The caller frees the results of these. NULL: it is no valid record. */
json_t *kit_life_json_of(const struct wg_record *record);
json_t *kit_life_json_of_generated(const struct kit_target *target, const json_t *generated,
                                   uint32_t index);
json_t *kit_life_json_in(const struct kit_life_step *step);
/* Takes `record` over, which may be NULL. */
char *kit_life_line_of(json_t *record);
/* A record of the same kind, with the same keys but no other value. */
char *kit_life_line_of_twin(const struct wg_record *record);
/* A NULL field only marks the record. */
void kit_life_note_edit(json_t *record, const char *field);

/* The caller frees the result's `memory`. false: `why` says what is wrong. */
bool kit_life_import(const struct kit_target *target, text_view json, struct sim_stand_in *ret,
                     char why[static KIT_LIFE_WHY_BYTES]);
/* Reads an input. One of version 0.7 stands for the records that it generated; its steps then
 * borrow from `converted`. */
bool kit_life_read(const struct kit_target *target, text_view input, struct kit_life *ret_life,
                   struct text *converted, char why[static KIT_LIFE_WHY_BYTES]);
uint32_t kit_protocol_of(const struct kit_target *target);

#endif
