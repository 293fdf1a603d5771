/* The `line` of an expectation, fault or step, which also identifies it.
 *
 * For an entry of a base file (`extends`), the upper bits select that file's name. They are valid
 * in this process only, so print and store a line with these functions. */
#ifndef WG_REPORTS_SCENARIO_LINE_H
#define WG_REPORTS_SCENARIO_LINE_H

#include "reports/phrase.h"

#include <jansson.h>

/* `base_file` is relative to the scenario's folder. */
uint32_t wg_line_in(const char *base_file, uint32_t number);
uint32_t wg_line_number(uint32_t line);
/* NULL for a line of the scenario's own file. */
const char *wg_line_base_file(uint32_t line);
/* "line 7", or "line 7 of ../common/cluster.yaml". */
struct wg_phrase wg_line_phrase(uint32_t line);

/* The members `line` and, if it is inherited, `base_file`. Line 0 adds neither. */
void wg_line_to_json(uint32_t line, json_t *object);
uint32_t wg_line_from_json(const json_t *object);

#endif
