/* Where an element instance is, from the outermost process instance inwards. */
#ifndef WG_PROCESSING_PATHS_H
#define WG_PROCESSING_PATHS_H

#include "processing/step.h"

/* Encoded arrays in the results' memory. */
struct wg_paths {
    struct wg_bytes elements;  /* for each process instance, the keys of its scopes */
    struct wg_bytes processes; /* for each, the key of its process */
    struct wg_bytes calls;     /* for each but the last, the place of the call activity */
};

struct wg_paths wg_element_paths(struct wg_step *step, wg_key element);

#endif
