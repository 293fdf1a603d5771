/* Names a record and one of its values in a finding. */
#ifndef SIM_EXPORTER_HOST_RECORD_TEXT_H
#define SIM_EXPORTER_HOST_RECORD_TEXT_H

#include "reports/phrase.h"
#include "waggle/record.h"

#include <jansson.h>

/* "JOB CREATED", or "JOB COMPLETE (COMMAND)" */
struct wg_phrase sim_record_kind(const struct wg_record *record);
/* As JSON; a long one is truncated, and gets its length. To be freed. */
char *sim_value_excerpt(const json_t *value);

#endif
