/* Shared by the files that read BPMN. A problem is noted and reading goes on, with an element that
 * does nothing in the place of one that is refused, so that its flows make no further problems. */
#ifndef SIM_SCENARIO_BPMN_READER_H
#define SIM_SCENARIO_BPMN_READER_H

#include "sim/scenario/bpmn/bpmn.h"
#include "sim/scenario/bpmn/bpmn_values.h"

struct bpmn_reader {
    struct sim_bpmn *out;
    struct wg_model_builder *model;
    struct wg_model_element *elements;           /* the model's */
    const xmlNode *nodes[WG_MODEL_ELEMENTS_MAX]; /* of the elements */
    const char *names[WG_MODEL_ELEMENTS_MAX];    /* of events: their WG_PROP_NAME; else "" */
    /* The first flow that leaves each node; a flow's `_private` is the next one. */
    xmlNode *first_flows[WG_MODEL_ELEMENTS_MAX];
    void *index; /* see bpmn_entry_of */
    enum wg_zeebe_version version;
    uint8_t scratch[UINT16_MAX]; /* for one property */
    _Alignas(max_align_t) uint8_t feel_memory[4u << 20];
};

#define BPMN_EACH(child, node)                                                                     \
    for (const xmlNode *child = (node) == NULL ? NULL : (node)->children; (child) != NULL;         \
         (child) = (child)->next)

/* bpmn_index.c: what was read so far, by name. Each table says what its owner and name are. */
enum bpmn_table {
    BPMN_IDS,          /* 0, id: the first element */
    BPMN_DEFINITIONS,  /* 0, id: a child of the root, such as a message */
    BPMN_LINKS,        /* scope, name: the catch events */
    BPMN_CATCHERS,     /* see bpmn_attach */
    BPMN_HANDLERS,     /* 0, sourceRef: the association that leads to a compensation handler */
    BPMN_BOUNDARIES,   /* activity, "": its boundary events */
    BPMN_COMPENSATIONS /* activity, "": the first of them that compensates */
};
struct bpmn_entry {
    enum bpmn_table table;
    uint32_t owner;
    const char *name; /* borrowed */
    const xmlNode *node;
    uint32_t element, count;
};
/* A new entry has no node, element or count. */
struct bpmn_entry *bpmn_entry_of(struct bpmn_reader *r, enum bpmn_table table, uint32_t owner,
                                 const char *name);
void bpmn_index_free(struct bpmn_reader *r);

/* bpmn.c */
void bpmn_problem(struct bpmn_reader *r, const xmlNode *node, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* A problem unless the version has `what`, which came with `since`. */
void bpmn_needs(struct bpmn_reader *r, const xmlNode *node, enum wg_zeebe_version since,
                const char *what);
/* The new element's number; 0 = none, and a problem says why. */
uint32_t bpmn_add(struct bpmn_reader *r, const xmlNode *node, enum wg_model_kind kind);
/* The node of the present scope that an attribute names, a body before what it repeats; 0 = none.
 */
uint32_t bpmn_find(struct bpmn_reader *r, const xmlNode *node, const char *attribute);
static inline const char *bpmn_id(const struct bpmn_reader *r, uint32_t element) {
    return sim_bpmn_attribute(r->nodes[element], "id");
}
void bpmn_read_container(struct bpmn_reader *r, uint32_t scope);

/* bpmn_properties.c: an attribute of `node`, or with NULL its text, is checked and becomes a
 * property. false: it is empty, or there is no node. */
bool bpmn_property(struct bpmn_reader *r, uint32_t element, enum wg_model_property name,
                   const xmlNode *node, const char *attribute);
/* The same for an attribute that becomes no property; returns its text. */
struct wg_bytes bpmn_checked(struct bpmn_reader *r, enum wg_model_property name,
                             const xmlNode *node, const char *attribute);
void bpmn_read_mappings(struct bpmn_reader *r, uint32_t element);
void bpmn_read_headers(struct bpmn_reader *r, uint32_t element);

/* bpmn_activities.c; false: the node is none. */
bool bpmn_read_activity(struct bpmn_reader *r, const xmlNode *node);
bool bpmn_is_activity(const xmlNode *node);
/* false: a problem says that the scope is nested too deeply. */
bool bpmn_has_room_inside(struct bpmn_reader *r, uint32_t scope);
/* Makes the element one that waits for a job; `otherwise` is what it might have instead. */
void bpmn_read_job(struct bpmn_reader *r, uint32_t element, const char *otherwise);

/* bpmn_events.c; false: the node is none. */
bool bpmn_read_event(struct bpmn_reader *r, const xmlNode *node);
/* The message that `node` refers to. */
void bpmn_read_message(struct bpmn_reader *r, uint32_t element, const xmlNode *node);
void bpmn_attach(struct bpmn_reader *r, uint32_t event, uint32_t holder);

/* bpmn_flows.c: flows and links of the present scope, whose nodes are all there. */
void bpmn_read_flows(struct bpmn_reader *r);
void bpmn_check_circles(struct bpmn_reader *r);

/* bpmn_ad_hoc.c */
void bpmn_read_ad_hoc(struct bpmn_reader *r, uint32_t element);
/* bpmn_compensation.c: for a scope whose nodes are all there, and at last for the root. */
void bpmn_index_associations(struct bpmn_reader *r, const xmlNode *scope);
/* bpmn_compensation.c and bpmn_listeners.c: for each element, when all of them are there. */
void bpmn_read_compensation(struct bpmn_reader *r, uint32_t element);
void bpmn_read_listeners(struct bpmn_reader *r, uint32_t element);

#endif
