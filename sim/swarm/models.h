/* The BPMN models that swarm can draw. The build takes them from scenarios/processes. */
#ifndef SIM_SWARM_MODELS_H
#define SIM_SWARM_MODELS_H

#include <stddef.h>

struct swarm_model {
    const char *process; /* the one that clients start */
    const char *file;
    const char *text;
};

extern const struct swarm_model swarm_models[];
extern const size_t swarm_model_count;

#endif
