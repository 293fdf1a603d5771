/* Looking into the nodes of a BPMN document: elements by name, and attributes. */
#ifndef SIM_SCENARIO_BPMN_VALUES_H
#define SIM_SCENARIO_BPMN_VALUES_H

#include "sim/os/late_xml.h"

#include <stdbool.h>
#include <stdint.h>

uint32_t sim_bpmn_line(const xmlNode *node);
/* Whether it is the BPMN element of that name. */
bool sim_bpmn_is(const xmlNode *node, const char *name);
/* The first child of that name, NULL = none; also of no node. */
const xmlNode *sim_bpmn_child(const xmlNode *node, const char *name);
/* The same among what Zeebe added below extensionElements. */
const xmlNode *sim_bpmn_extension(const xmlNode *node, const char *name);
/* An attribute's text; "" if there is none, or no node. */
const char *sim_bpmn_attribute(const xmlNode *node, const char *name);
bool sim_bpmn_flag(const xmlNode *node, const char *name, bool standard);
bool sim_bpmn_is_zeebe(const xmlNode *node, const char *name);

#endif
