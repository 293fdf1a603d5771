/* The compact form of a process: what the engine runs. It is compiled outside from a readable text
 * and travels at the end of the deployed resource (docs/reference/processes.md), so that the
 * deployment's record carries both. Element 0 is the process itself; sequence flows are elements
 * too, those that leave one node stand next to each other, and every node but start events,
 * boundary events and what a multi-instance body repeats is entered by flows. Each element names
 * the one around it, which has a lower number. A body and what it repeats have the same id, as in
 * Zeebe.
 *
 * Bytes: "WGM1", u8 number of elements, u8 0, u16 length of the texts, the elements (struct
 * wg_small_element as it is in memory, little-endian), the texts.
 *
 * That is a plain process: no circles, no expressions, the kinds up to BOUNDARY_MESSAGE. A general
 * one begins with "WGM2", has no text or number in its elements, and properties behind the texts:
 * u32 for each element where its properties begin, u32 where the last end, then for each property
 * u8 name, u16 length, bytes.
 *
 * A general process that exceeds those numbers is a large one: "WGM3", u32 number of elements, u32
 * length of the texts, the elements (struct wg_large_element), a hash table of their ids
 * (process_large.c), the texts, and the properties as above but with u32 lengths. */
#ifndef WG_CODEC_PROCESS_MODEL_H
#define WG_CODEC_PROCESS_MODEL_H

#include "waggle/base/bytes.h"
#include "waggle/codec/values.h"
#include "waggle/status.h"

#define WG_MODEL_ELEMENTS_MAX 65000u
#define WG_MODEL_TEXTS_MAX (4u << 20)
#define WG_MODEL_SMALL_ELEMENTS_MAX 250u
#define WG_MODEL_SMALL_TEXTS_MAX 32768u
#define WG_MODEL_NAME_MAX 60u /* bytes of an id, job type or variable */
#define WG_MODEL_GENERAL_NAME_MAX 200u
#define WG_MODEL_MAPPINGS_MAX 200u         /* inputs of an element, or outputs, or headers */
#define WG_MODEL_PROPERTIES_MAX (6u << 20) /* bytes */
#define WG_MODEL_TIMER_MAX_MS 3600000
#define WG_MODEL_RETRIES_MAX 100
/* Begins the last line of a resource that holds a process, before the compact form in hex. In BPMN
 * files it stands in a comment, whose end may follow. */
#define WG_MODEL_MARK "\n# compiled: "

enum wg_model_kind {
    WG_MODEL_PROCESS,
    WG_MODEL_FLOW,
    WG_MODEL_START,
    WG_MODEL_END,
    WG_MODEL_TASK,       /* text: job type, number: retries */
    WG_MODEL_EXCLUSIVE,  /* takes the first flow whose condition holds, else the last one */
    WG_MODEL_PARALLEL,   /* waits for all flows in, takes all flows out */
    WG_MODEL_TIMER,      /* number: ms */
    WG_MODEL_SUBPROCESS, /* embedded; target: its start event */
    /* A multi-instance body; target: what it repeats, text: the collection's variable, second text:
     * the variable that an instance gets its item in, may be empty; see wg_model_output too. */
    WG_MODEL_MULTI,
    WG_MODEL_USER_TASK,      /* text: "" */
    WG_MODEL_BOUNDARY_TIMER, /* source: the activity it stands at; number: ms */
    WG_MODEL_BOUNDARY_ERROR, /* source: the activity; text: the error's code, empty = any */
    WG_MODEL_MESSAGE,        /* text: the message's name, second text: the variable with its key */
    WG_MODEL_BOUNDARY_MESSAGE, /* source: the activity; texts as MESSAGE */
    WG_MODEL_BOUNDARY,         /* of a signal or an escalation; source: the activity */
    WG_MODEL_CATCH,            /* of a signal or a link */
    WG_MODEL_THROW,            /* of nothing, a signal, an escalation, or a link to `target` */
    WG_MODEL_PASS,             /* a task with nothing to do */
    WG_MODEL_SCRIPT,
    WG_MODEL_DECISION,
    WG_MODEL_CALL,
    WG_MODEL_INCLUSIVE,
    WG_MODEL_EVENT_GATEWAY,
    WG_MODEL_EVENT_SUBPROCESS, /* target: its start event */
    WG_MODEL_AD_HOC,       /* target: its AD_HOC_INNER; 0 in 8.7, where it holds the nodes itself */
    WG_MODEL_AD_HOC_INNER, /* holds all nodes but event sub-processes; an instance per activation */
    WG_MODEL_KIND_COUNT
};

/* What an event catches or throws. */
enum wg_model_event {
    WG_ON_UNSPECIFIED,
    WG_ON_NONE,
    WG_ON_TIMER,
    WG_ON_MESSAGE,
    WG_ON_ERROR,
    WG_ON_SIGNAL,
    WG_ON_ESCALATION,
    WG_ON_LINK,
    WG_ON_TERMINATE,
    /* A boundary event has `source` and its handler as `target`, but is not ATTACHED. What throws
     * has the activity to compensate as `target`, 0 = all. */
    WG_ON_COMPENSATION,
    WG_ON_COUNT
};

/* What an element is in records, where it only behaves like its kind. */
enum wg_model_guise {
    WG_AS_ITS_KIND,
    WG_AS_SEND_TASK,
    WG_AS_RECEIVE_TASK,
    WG_AS_USER_TASK,
    WG_AS_MANUAL_TASK,
    WG_AS_SCRIPT_TASK,
    WG_AS_RULE_TASK,
    WG_AS_THROW_EVENT,
    WG_AS_END_EVENT,
    WG_AS_COUNT
};

/* Texts as in BPMN: an expression if they begin with "=", else meant as they stand. */
enum wg_model_property {
    WG_PROP_NAME, /* job type; name of a message, signal or link; code; called process or decision
                   */
    WG_PROP_RETRIES,
    WG_PROP_CONDITION, /* of a flow; MULTI, AD_HOC: for its completion */
    WG_PROP_CORRELATION_KEY,
    WG_PROP_DURATION,
    WG_PROP_DATE,
    WG_PROP_CYCLE,
    WG_PROP_COLLECTION,      /* MULTI: the items; AD_HOC: the ids to activate */
    WG_PROP_ITEM,            /* MULTI: a variable */
    WG_PROP_RESULT,          /* SCRIPT: the script; MULTI, AD_HOC: the output element */
    WG_PROP_RESULT_VARIABLE, /* SCRIPT, DECISION; MULTI, AD_HOC: the output collection */
    WG_PROP_INPUT_SOURCE,    /* one for each mapping; targets are paths */
    WG_PROP_INPUT_TARGET,
    WG_PROP_OUTPUT_SOURCE,
    WG_PROP_OUTPUT_TARGET,
    WG_PROP_HEADER_KEY, /* one for each header; never expressions */
    WG_PROP_HEADER_VALUE,
    WG_PROP_ASSIGNEE,
    WG_PROP_CANDIDATE_GROUPS,
    WG_PROP_CANDIDATE_USERS,
    WG_PROP_DUE_DATE,
    WG_PROP_FOLLOW_UP_DATE,
    WG_PROP_FORM_REFERENCE,
    WG_PROP_PRIORITY,
    WG_PROP_ANSWER, /* DECISION, one for each result: u8 weight, a MessagePack value */
    WG_PROP_LISTENER, /* one for each: u8 event, then type, retries and headers with u16 lengths */
    WG_PROP_AD_HOC_ELEMENTS, /* the variable adHocSubProcessElements in MessagePack */
    WG_PROP_VERSION_TAG,     /* of the process */
    WG_PROP_COUNT
};

/* When a listener runs. Task listeners begin at CREATING. */
enum wg_listener_event {
    WG_AT_NOTHING,
    WG_AT_START,
    WG_AT_END,
    WG_AT_BEFORE_ALL,
    WG_AT_CANCEL,
    WG_AT_CREATING,
    WG_AT_ASSIGNING,
    WG_AT_UPDATING,
    WG_AT_COMPLETING,
    WG_AT_CANCELING,
    WG_AT_COUNT
};
#define WG_MODEL_LISTENERS_MAX 30u /* of one element and event */
/* As in a job's jobListenerEventType. */
extern const char *const wg_listener_event_names[WG_AT_COUNT];
enum wg_listener_event wg_listener_event_named(struct wg_bytes name);
static inline bool wg_is_task_listener_event(enum wg_listener_event event) {
    return event >= WG_AT_CREATING;
}

struct wg_model_listener {
    struct wg_bytes type, retries; /* texts as in BPMN; `retries` may be empty */
    struct wg_bytes headers;       /* its own: MessagePack names and values, without a map head */
};

#define WG_MODEL_DEPTH_MAX 16u /* scopes inside each other, the process among them */

/* Flags of an element. */
#define WG_MODEL_SEQUENTIAL 1u       /* MULTI: one instance after the other */
#define WG_MODEL_NON_INTERRUPTING 1u /* BOUNDARY_TIMER, _MESSAGE: the activity goes on */
/* An event that `source` waits for: its activity, the event-based gateway before it, or the scope
 * around the event sub-process that it starts. Plain processes say so by the kind alone. */
#define WG_MODEL_ATTACHED 2u
#define WG_MODEL_DEFAULT 4u         /* FLOW */
#define WG_MODEL_KEEPS_PARENT 4u    /* CALL: the child gets the activity's own variables only */
#define WG_MODEL_KEEPS_CHILD 8u     /* CALL: the child's variables are for output mappings only */
#define WG_MODEL_INCLUSIVE_JOINS 4u /* PROCESS: it has some */
#define WG_MODEL_COMPENSATES 8u     /* PROCESS: it has compensation boundary events */
#define WG_MODEL_KEEPS_REMAINING 4u /* AD_HOC: its completion waits for what is active */
#define WG_MODEL_FOR_COMPENSATION 16u /* a handler, or the body around one */

struct wg_model_element {
    int64_t number; /* FLOW with a text: the constant that the variable has to equal */
    uint32_t id_at, text_at; /* in the texts */
    uint8_t id_len, text_len; /* FLOW: the text names the condition's variable, empty = none */
    uint8_t kind;             /* enum wg_model_kind */
    uint16_t in_count;
    uint16_t first_out, out_count; /* flows that leave: their numbers; PROCESS: the start event
                                    * that waits for nothing, 0 = none */
    uint16_t source, target;       /* FLOW; see the kinds for others */
    uint16_t scope;      /* the process, sub-process or body around it; PROCESS: 0 */
    uint16_t boundaries; /* events that stand at it */
    uint8_t flags;
    uint8_t event : 4; /* enum wg_model_event; 0 in plain processes, see wg_model_event_of */
    uint8_t guise : 4; /* enum wg_model_guise */
};

/* The two stored forms of an element. */
struct wg_small_element {
    int64_t number;
    uint16_t id_at, text_at;
    uint8_t id_len, text_len, kind, in_count, first_out, out_count, source, target, scope;
    uint8_t boundaries, flags, event : 4, guise : 4;
};

struct wg_large_element {
    uint32_t id_at;
    uint8_t id_len, kind, flags, event : 4, guise : 4;
    uint16_t in_count, first_out, out_count, source, target, scope, boundaries;
    /* Lists in ascending order that end with 0; a small process is searched instead. */
    uint16_t first_in, next_in, first_attached, next_attached;
    uint16_t compensation;
};

#define WG_MODEL_SHARED_FIELDS(e)                                                                  \
    .id_at = (e).id_at, .id_len = (e).id_len, .kind = (e).kind, .flags = (e).flags,                \
    .event = (e).event, .guise = (e).guise, .in_count = (e).in_count, .first_out = (e).first_out,  \
    .out_count = (e).out_count, .source = (e).source, .target = (e).target, .scope = (e).scope,    \
    .boundaries = (e).boundaries

/* Borrows the bytes. */
struct wg_model {
    const uint8_t *elements;
    const char *texts;
    uint32_t count;
    uint32_t properties; /* where they begin, counted from `texts`; 0 = a plain process */
    bool is_large;
};

/* Checks everything that readers rely on. CORRUPT. */
WG_MUST_USE wg_status wg_model_read(struct wg_bytes bytes, struct wg_model *ret_model);
/* The same for bytes that were checked before: only places are worked out. */
struct wg_model wg_model_on(struct wg_bytes checked);
static inline struct wg_model_element wg_model_at(const struct wg_model *model, uint32_t element) {
    if (model->is_large) {
        struct wg_large_element e;
        memcpy(&e, model->elements + (size_t)element * sizeof e, sizeof e);
        return (struct wg_model_element){WG_MODEL_SHARED_FIELDS(e)};
    }
    struct wg_small_element e;
    memcpy(&e, model->elements + (size_t)element * sizeof e, sizeof e);
    return (struct wg_model_element){WG_MODEL_SHARED_FIELDS(e), .number = e.number,
                                     .text_at = e.text_at, .text_len = e.text_len};
}
static inline bool wg_model_is_general(const struct wg_model *model) {
    return model->properties != 0;
}
/* An element's properties of one name, in their order. */
struct wg_model_values {
    struct wg_reader in;
    uint8_t name, length_bytes;
};
struct wg_model_values wg_model_values_of(const struct wg_model *model, uint32_t element,
                                          enum wg_model_property name);
/* Empty after the last one. */
struct wg_bytes wg_model_next_value(struct wg_model_values *values);
/* The first property of that name; empty = none. */
static inline struct wg_bytes wg_model_property(const struct wg_model *model, uint32_t element,
                                                enum wg_model_property name) {
    if (!wg_model_is_general(model)) {
        return wg_bytes_of(NULL, 0);
    }
    struct wg_model_values values = wg_model_values_of(model, element, name);
    return wg_model_next_value(&values);
}
static inline bool wg_model_is_expression(struct wg_bytes text) {
    return text.len > 0 && text.ptr[0] == '=';
}
/* The variable that an expression such as "= a" or, with `paths`, "= a.b" reads; else empty. */
struct wg_bytes wg_model_variable_in(struct wg_bytes text, bool paths);
enum wg_model_event wg_model_event_of(const struct wg_model_element *e);
/* The next flow or link that leads to `node`; `after` is 0 or the previous result. 0 = none. */
uint32_t wg_model_next_in(const struct wg_model *model, uint32_t node, uint32_t after);
/* The same for the events that `holder` waits for. */
uint32_t wg_model_next_attached(const struct wg_model *model, uint32_t holder, uint32_t after);
/* Whether it leads to `target`: a flow or a link. */
static inline bool wg_model_leads_on(const struct wg_model_element *e) {
    return e->kind == WG_MODEL_FLOW || (e->kind == WG_MODEL_THROW && e->event == WG_ON_LINK);
}
static inline bool wg_model_is_join(const struct wg_model_element *e) {
    return e->in_count > 1 && (e->kind == WG_MODEL_PARALLEL || e->kind == WG_MODEL_INCLUSIVE);
}
static inline bool wg_model_is_container(const struct wg_model_element *e) {
    return e->kind == WG_MODEL_PROCESS || e->kind == WG_MODEL_SUBPROCESS ||
           e->kind == WG_MODEL_EVENT_SUBPROCESS || e->kind == WG_MODEL_AD_HOC ||
           e->kind == WG_MODEL_AD_HOC_INNER;
}
/* The listener for that event, counted from 0; false = none. An ATTACHED event has none for its
 * start, because it is activated when it has already happened. */
bool wg_model_listener(const struct wg_model *model, uint32_t element, enum wg_listener_event event,
                       uint32_t nth, struct wg_model_listener *ret_listener);
/* The compensation boundary event of an activity or body; 0 = none. */
uint32_t wg_model_compensation_of(const struct wg_model *model, uint32_t activity);
/* Whether the ad-hoc sub-process can start that element (the body, if it is multi-instance). */
bool wg_model_is_activatable(const struct wg_model *model, uint32_t ad_hoc, uint32_t element);
/* The same for an element that is known to be in the right scope. */
bool wg_model_starts_ad_hoc(const struct wg_model_element *e);
/* The next such element after `after`, which is at first `ad_hoc` itself; 0 = none. */
uint32_t wg_model_next_activatable(const struct wg_model *model, uint32_t ad_hoc, uint32_t after);
struct wg_bytes wg_model_id(const struct wg_model *model, uint32_t element);
/* Of a general process: WG_PROP_NAME. */
struct wg_bytes wg_model_text(const struct wg_model *model, uint32_t element);
/* `model->count` if there is none of that id. Never a multi-instance body, see below. */
uint32_t wg_model_find(const struct wg_model *model, struct wg_bytes id);
/* The element that a record speaks of: its type tells a body from what it repeats. */
uint32_t wg_model_find_instance(const struct wg_model *model,
                                const struct wg_value_process_instance *value);
/* The second text of a kind that has one (see there): it is packed into the number. */
struct wg_bytes wg_model_second(const struct wg_model *model, uint32_t element);
/* MULTI: the variable of the collection that results are put into, empty = none, and the variable that
 * an instance's result is read from. */
struct wg_bytes wg_model_output(const struct wg_model *model, uint32_t body);
struct wg_bytes wg_model_result(const struct wg_model *model, uint32_t body);
/* Sets element id, types and process id in `value`. */
void wg_model_describe(const struct wg_model *model, uint32_t element,
                       struct wg_value_process_instance *value);

/* Turns the mark's hex behind `resource` into bytes at `out`; 0 = there is no mark or it is bad. */
uint32_t wg_model_extract(struct wg_bytes resource, uint8_t *out, uint32_t room);
/* How long the compact form behind `resource` is at most; 0 = there is no mark. */
uint32_t wg_model_extract_room(struct wg_bytes resource);

/* Builds the compact form: nodes in any order, then for each node its flows. It has several MiB,
 * of which only the used part is touched. */
struct wg_model_builder {
    uint32_t scope; /* of what is added next: set by the caller, 0 = the process */
    uint32_t count, text_len;
    bool failed;                 /* too large, or a name too long */
    struct wg_writer properties; /* room from the caller, which makes the process a general one */
    struct wg_model_element elements[WG_MODEL_ELEMENTS_MAX];
    char texts[WG_MODEL_TEXTS_MAX];
};

/* Empties the builder. `properties` is NULL for a plain process. */
void wg_model_begin(struct wg_model_builder *builder, uint8_t *properties, size_t room);
/* The number of the new element; `id` and `text` are copied. */
uint32_t wg_model_add(struct wg_model_builder *builder, enum wg_model_kind kind, struct wg_bytes id,
                      struct wg_bytes text, int64_t number);
/* Nothing if `text` is empty. */
void wg_model_add_property(struct wg_model_builder *builder, uint32_t element,
                           enum wg_model_property name, struct wg_bytes text);
void wg_model_add_listener(struct wg_model_builder *builder, uint32_t element,
                           enum wg_listener_event event, const struct wg_model_listener *listener);
/* Fills a new builder, which has room for properties, with a general process. */
void wg_model_reopen(struct wg_model_builder *builder, const struct wg_model *model);
/* Puts a second text into the element's number. */
void wg_model_add_second(struct wg_model_builder *builder, uint32_t element, struct wg_bytes text);
/* Gives a MULTI that has its second text an output collection; neither text is empty. */
void wg_model_add_output(struct wg_model_builder *builder, uint32_t body, struct wg_bytes collection,
                         struct wg_bytes result);
/* Makes `element` (a BOUNDARY kind) stand at `activity`. */
void wg_model_attach(struct wg_model_builder *builder, uint32_t element, uint32_t activity);
/* A flow; those of one source have to be added one after the other. */
uint32_t wg_model_connect(struct wg_model_builder *builder, struct wg_bytes id, uint32_t source,
                          uint32_t target, struct wg_bytes variable, int64_t constant);
/* An upper bound of what wg_model_finish writes. */
uint32_t wg_model_size(const struct wg_model_builder *builder);
/* FULL: the builder failed or `out` is too small; CORRUPT: not a process. */
WG_MUST_USE wg_status wg_model_finish(const struct wg_model_builder *builder,
                                      struct wg_writer *out);

#endif
