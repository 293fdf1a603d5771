/* Renders a record as JSON once for all exporters and checkers that ask for it in turn. */
#ifndef SIM_SERVICES_SHARED_JSON_H
#define SIM_SERVICES_SHARED_JSON_H

#include "waggle/codec/record_json.h"

/* Does what wg_record_json does. */
WG_MUST_USE wg_status sim_shared_json(const struct wg_record *record, wg_partition_id partition,
                                      struct wg_text *text);

#endif
