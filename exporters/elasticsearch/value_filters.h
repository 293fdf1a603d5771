/* The filters of Camunda 8.9 by variable name, variable type and process ID. */
#ifndef WG_EXPORTERS_ELASTICSEARCH_VALUE_FILTERS_H
#define WG_EXPORTERS_ELASTICSEARCH_VALUE_FILTERS_H

#include "exporters/common/args.h"
#include "sim/base/text.h"

#define ES_VALUE_FILTERS 10u

/* All-zero accepts every record. */
struct es_value_filters {
    json_t *lists[ES_VALUE_FILTERS]; /* of strings; NULL if empty */
    bool is_active;
};

/* Takes their keys out of the section `index`. */
void es_value_filters_read(struct es_value_filters *filters, struct exporter_args *args,
                           json_t *index);
void es_value_filters_done(struct es_value_filters *filters);
/* `record`: its JSON. */
bool es_value_filters_accept(const struct es_value_filters *filters, text_view record);

#endif
