/* What judges are told of the elements of general processes. Texts are borrowed. */
#ifndef SIM_JUDGES_ELEMENTS_H
#define SIM_JUDGES_ELEMENTS_H

#include "waggle/record.h"

struct sim_judge_mapping {
    bool output;
    bool is_nested;         /* it sets an entry of the variable, as in `a.b` */
    struct wg_bytes target; /* the variable */
    struct wg_bytes
        copies; /* the variable that it becomes equal to; empty = it is not that simple */
};

enum sim_judge_entry {
    SIM_ENTERED_BY_EVENT,
    SIM_ENTERED_BY_ONE,
    SIM_ENTERED_BY_SOME,
    SIM_ENTERED_BY_ALL
};

enum sim_judge_trigger {
    SIM_ON_NOTHING,
    SIM_ON_TIMER,
    SIM_ON_MESSAGE,
    SIM_ON_SIGNAL,
    SIM_ON_ERROR,
    SIM_ON_ESCALATION
};

struct sim_judge_event {
    enum sim_judge_trigger on;
    struct wg_bytes name; /* or code; begins with "=" if it is an expression */
    bool throws, starts, interrupts;
};

/* Which of its outgoing flows an element takes. */
enum sim_judge_exit { SIM_LEFT_BY_ALL, SIM_LEFT_BY_FIRST, SIM_LEFT_BY_MATCHING, SIM_LEFT_BY_NONE };

enum sim_judge_test {
    SIM_TEST_TRUE,
    SIM_TEST_FALSE,
    SIM_TEST_DEFAULT,
    SIM_TEST_EQUAL, /* this and the next three compare a variable with a number */
    SIM_TEST_UNEQUAL,
    SIM_TEST_LESS,
    SIM_TEST_GREATER,
    SIM_TEST_OTHER,
    SIM_TEST_VARIABLE, /* its value decides, and must be a boolean */
    SIM_TEST_BOOLEAN   /* a variable equals true (the number is 1) or false */
};

struct sim_judge_condition {
    enum sim_judge_test test;
    struct wg_bytes variable;
    int64_t number;
};

#define SIM_LITERAL_MAX 8

/* Of a multi-instance body or an ad-hoc sub-process. Variables are empty where it has none, or an
 * expression instead. */
struct sim_judge_loop {
    bool is_sequential;
    struct wg_bytes collection, item, output, result;
    int32_t literal_count; /* -1 = the collection is no list of digits */
    uint8_t literal[SIM_LITERAL_MAX];
    bool has_condition;
    struct sim_judge_condition condition; /* for its completion */
};

/* A property of an element. Both are empty if it has none, or a less simple one. */
struct sim_judge_text {
    struct wg_bytes literal, variable;
};

struct sim_judge_header {
    struct wg_bytes name, value;
};

struct sim_judge_properties {
    struct sim_judge_text name; /* a job type, or a called process */
    struct sim_judge_text retries, assignee, groups, users, priority, correlation_key;
    struct sim_judge_header *headers;
    uint32_t header_count;
};

/* When a listener runs. Task listeners begin at CREATING. */
enum sim_judge_moment {
    SIM_AT_NOTHING,
    SIM_AT_START,
    SIM_AT_END,
    SIM_AT_BEFORE_ALL,
    SIM_AT_CANCEL,
    SIM_AT_CREATING,
    SIM_AT_ASSIGNING,
    SIM_AT_UPDATING,
    SIM_AT_COMPLETING,
    SIM_AT_CANCELING,
    SIM_AT_COUNT
};

struct sim_judge_listener {
    struct sim_judge_text type;
    int64_t retries; /* -1 = they are computed */
};

struct sim_judge_compensation {
    const struct sim_judge_element *handler;  /* of an activity, or of the body around it */
    const struct sim_judge_element *activity; /* that a throw event names; NULL = all */
    bool throws, is_handler;
};

enum sim_judge_role {
    SIM_AS_OTHER,
    SIM_AS_EVENT_SUBPROCESS,
    SIM_AS_AD_HOC,
    SIM_AS_INNER_INSTANCE
};

/* Its collection of IDs, its condition and its output are in the element's `loop`. */
struct sim_judge_ad_hoc {
    const struct sim_judge_element *first_activatable;
    bool has_job, has_inner_instances, keeps_remaining;
    bool has_literal;     /* its collection is a list of strings, or it has none */
    uint64_t literal_ids; /* the sum of judge_text_hash over them */
};

/* NOLINTNEXTLINE(clang-analyzer-optin.performance.Padding): members are grouped by meaning */
struct sim_judge_element {
    struct wg_bytes process, id;
    uint32_t type; /* equal for elements and events that behave alike */
    bool body, calls;
    enum sim_judge_entry entry;                         /* which of its flows it needs */
    const struct sim_judge_element *leads_to;           /* of a flow or link */
    const struct sim_judge_element *first_in, *next_in; /* the flows and links into an element */
    bool interrupts;                                    /* all else in its scope */
    bool keeps_parent, keeps_child;                     /* of a call: their variables */
    struct sim_judge_mapping *mappings;
    uint32_t mapping_count;
    const struct sim_judge_element *parent; /* NULL for a process */
    struct sim_judge_event event;
    /* An event at a boundary, after an event-based gateway or in an event sub-process has a holder,
     * which waits for it. */
    const struct sim_judge_element *holder, *first_event, *next_event;
    bool is_instant; /* an activity that never waits, so nothing reaches its boundary events */
    enum sim_judge_exit exit;
    const struct sim_judge_element *first_out, *source; /* the flows are consecutive */
    uint32_t out_count;
    struct sim_judge_condition condition; /* of a flow */
    struct sim_judge_loop loop;
    struct sim_judge_properties properties;
    struct sim_judge_listener *listeners; /* by moment, and in the order of the file */
    uint32_t listener_count;
    uint8_t listeners_at[SIM_AT_COUNT]; /* how many */
    struct sim_judge_compensation compensation;
    enum sim_judge_role role;
    struct sim_judge_ad_hoc ad_hoc;
    bool is_activatable; /* by the ad-hoc sub-process around it */
    const struct sim_judge_element *next_activatable;
};

#endif
