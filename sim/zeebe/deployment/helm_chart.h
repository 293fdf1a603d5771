/* The state of reading Helm values, shared by helm_values.c and helm_omissions.c. */
#ifndef SIM_DEPLOYMENT_HELM_CHART_H
#define SIM_DEPLOYMENT_HELM_CHART_H

#include "sim/zeebe/deployment/container.h"

struct chart {
    struct sim_container *container;
    json_t *values;
    const char *section_name;
    json_t *section;          /* the broker's values */
    uint32_t minor;           /* the 8.x that the chart belongs to; 0 if unknown */
    bool is_unified;          /* from 8.8 */
    bool has_data;            /* from 8.7: the section has `data` */
    bool is_replaced;         /* `configuration` replaces the chart's application.yaml */
    json_t *defaults, *given; /* Spring property -> value */
};

/* Removes the broker settings that the chart does not pass on, with a warning that names them. */
void sim_drop_ineffective_values(struct chart *chart);
/* Sets the deployment's `search_bytes`. */
void sim_read_search_volumes(struct chart *chart);
/* Call it once the values have been read. */
void sim_note_helm_omissions(struct chart *chart);

#endif
