/* Changes fields of a record, within their domains (domain.h). */
#ifndef SIM_KIT_GUIDED_FIELDS_H
#define SIM_KIT_GUIDED_FIELDS_H

#include "exporters/fuzz-hook/hook.h"
#include "sim/kit/target/input.h"

#include <jansson.h>

/* All return whether they have changed the record. `protocol` is that of its version's traits. */
bool kit_edit_any_field(json_t *record, uint32_t protocol, struct kit_input *random);
/* Gives half of the numbers and texts an extreme value, because a plugin reads only a few. */
bool kit_edit_many_fields(json_t *record, uint32_t protocol, struct kit_input *random);
/* Gives that entry of `edited` one of two ordinary values, and removes it from the list. */
bool kit_reset_edited_field(json_t *record, uint32_t protocol, size_t index, bool is_small);
/* Puts the value that the plugin has looked for into a field that holds what it got instead. With
 * `may_guess`, any field of that type will do. */
bool kit_edit_compared_field(json_t *record, uint32_t protocol,
                             const struct wg_comparison *compared, bool may_guess,
                             struct kit_input *random);

#endif
