/* Clients of general processes. They cannot know beforehand what an instance will wait for, so they
 * follow the committed log, as a task list or a connector does that has an exporter of its own. */
#ifndef SIM_WORKLOAD_GUIDE_H
#define SIM_WORKLOAD_GUIDE_H

#include "sim/judges/lookup.h"
#include "sim/run/workload/guesses.h"
#include "sim/run/workload/workload_internal.h"
#include "waggle/intents.h"

#include <sys/queue.h>

#define GUIDE_FIXED_MAX 256u
#define GUIDE_FEEL_MEMORY (16u << 20)

/* A large value, which is usually the payload that all instances start with. */
struct shared_value {
    uint32_t refs, len;
    uint8_t bytes[];
};

struct variable {
    struct variable *next;
    struct wg_bytes name, value; /* behind the struct, unless the value is shared */
    struct shared_value *shared; /* or NULL */
};

/* The migrations or modifications of a root instance. */
struct change {
    bool is_wanted;
    uint32_t sent;
    wg_time planned; /* when the last one is or was due */
};

struct instance_changes {
    const struct sim_workload_options *by;
    struct change migration, modification;
};

/* Something that is open: an element instance, or a job, user task, timer, subscription or
 * incident. There may be millions. */
struct thing {
    wg_key key;
    wg_key holder;     /* the element instance that it belongs to, or is inside of; or none */
    wg_key root;       /* the process instance that nobody has called */
    wg_key caller;     /* of an element instance's process instance, or none */
    wg_key definition; /* of a timer that starts a process */
    wg_key incident;   /* of a job, 0 = none */
    char *cause;       /* of an incident, or of a job's latest one: "ERROR_TYPE.elementId" */
    uint32_t process;  /* index into the workload's processes */
    uint32_t element;
    const struct sim_answer *answer; /* of the scenario, or NULL */
    struct variable *variables; /* of a job: its type as a name; of a subscription: name and key */
    int64_t due_ms;             /* of a timer, or of a late answer */
    wg_time since;              /* when that wait began */
    uint32_t incidents;        /* raised for it */
    /* Commands for a user task, denials for its element, activations in an ad-hoc sub-process. */
    uint32_t rounds;
    uint32_t rejected_errors;  /* of a job: THROW_ERROR commands that met an invalid state */
    uint8_t value_type;
    uint8_t listener;          /* of a job: enum wg_listener_event */
    bool planned : 1;          /* a user's next command waits for its time */
    bool is_active_ad_hoc : 1; /* an ad-hoc sub-process between ACTIVATED and its end */
    bool ready : 1;            /* a job that can be activated */
    bool ending : 1;           /* a client has asked for that */
    bool banned : 1;
    bool has_waited : 1;       /* the time of its late answer has come */
    struct instance_changes *changes; /* of a root instance; NULL = nobody changes it */
    TAILQ_ENTRY(thing) in_order;
    union {
        TAILQ_ENTRY(thing) in_ready; /* of a job */
        struct {                     /* of an element instance */
            uint32_t flows;          /* taken inside it */
            uint32_t children, jobs; /* that are open in an ad-hoc sub-process */
        };
    };
};
static_assert(sizeof(struct thing) <= 152, "a waiting instance has three, in malloc's steps of 16");
TAILQ_HEAD(things, thing);

struct guide_partition {
    struct things ready;
    wg_key newest_job;
    uint64_t completed, terminated; /* root instances */
    wg_position position; /* heard last */
};

struct guide {
    struct judge_map by_key;            /* the addresses of the things */
    struct things all;                  /* by age */
    struct guide_partition *partitions; /* [partitions + 1] */
    struct wg_model
        models[SIM_PROCESSES_MAX + 1]; /* as the workload's processes; built in: empty */
    uint32_t timer_starts[SIM_PROCESSES_MAX + 1];
    bool has_ad_hoc[SIM_PROCESSES_MAX + 1], any_has_ad_hoc, any_is_scripted;
    struct judge_map matches; /* of each scripted command, by element instance */
    struct wg_bytes fixed[GUIDE_FIXED_MAX]; /* variables that the scenario answers */
    uint32_t fixed_count;
    struct sim_answer errors[ERROR_CODES_MAX + 1]; /* for the workload's codes, and for any */
    struct sim_stream stream;
    bool has_changes; /* a workload migrates or modifies instances */
    struct sim_stream changes;
    struct judge_map definitions; /* partition and process -> key of its newest version */
    uint64_t serial;
    int64_t log_ms; /* time of the last record */
    wg_time moved;  /* when an instance did so last */
    wg_time quiesced;
    uint32_t leaps;
    bool may_pace;          /* see sim_workload_pace_ending */
    bool is_crowded;        /* many timers were open at once since the load ended */
    int64_t round_until_ms; /* timers that are due by then belong to the last counted leap */
    wg_time root_ended;     /* when one did so last */
    struct judge_map late;  /* the time of a late answer -> the key of its thing */
    uint64_t roots, ended_elements; /* so far */
    bool giving_up; /* what still waits is cancelled */
    uint64_t looping, waiting; /* as in struct sim_instance_counts */
    char loop[400];            /* see sim_workload_endless_loop */
    bool has_start_timers; /* now or earlier */
    struct shared_value *last_shared; /* holds no reference; may be NULL */
    uint8_t *feel_memory;
    uint8_t *document, *activations, *result; /* of the command that is being made */
};

/* guide_things.c */
struct thing *guide_find(const struct guide *g, wg_key key);
/* What an element instance sees; a wg_feel_scope's `find`, whose owner is a struct guide_view. */
struct guide_view {
    const struct guide *guide;
    wg_key scope;
};
bool guide_variable(void *owner, struct wg_bytes name, struct wg_bytes *ret_value);
void guide_forget(struct guide *g, wg_partition_id partition);

uint32_t guide_process_named(const struct sim_workload *w, struct wg_bytes id);

/* guide_changes.c */
void guide_changes_init(struct sim_workload *w, struct sim_choices *choices);
/* Decides whether a new root instance is to be migrated or modified. */
void guide_choose_changes(struct sim_workload *w, struct thing *root, wg_time now);
/* The element instance, which may be NULL, has begun to wait for something. */
void guide_plan_changes(struct sim_workload *w, const struct thing *element, wg_time now);
/* As workload_guide_before. */
wg_time guide_before_change(struct sim_workload *w, const struct job_slot *j, wg_time now);
/* One of so many kinds, of which 0 is no mistake. */
uint32_t guide_draw_mistake(struct sim_workload *w, uint32_t kinds);
const struct thing *guide_instance_of(const struct guide *g, const struct thing *element);
wg_key guide_newest_definition(const struct guide *g, wg_partition_id partition, uint32_t process);
/* True if the event only migrates something. */
bool guide_hear_change(struct sim_workload *w, wg_partition_id partition,
                       const struct wg_record *event);

/* guide_migration.c, guide_modification.c */
bool guide_send_migration(struct sim_workload *w, uint32_t slot, wg_time now);
bool guide_send_modification(struct sim_workload *w, uint32_t slot, wg_time now);
/* The element instance or the nearest one around it that can be activated again; or NULL. */
const struct thing *guide_element_to_modify(const struct guide *g, const struct thing *element);

/* guide_answers.c */
/* One of the scenario's answers for that element; NULL = the usual one. */
const struct sim_answer *guide_draw_answer(struct sim_workload *w, uint32_t process,
                                           uint32_t element);
/* The same for the job of a task, or a user task, whose errors may be caught further out. */
const struct sim_answer *guide_draw_task_response(struct sim_workload *w, const struct thing *task);
const struct sim_answer *guide_draw_listener_response(struct sim_workload *w, uint32_t process,
                                                      struct wg_bytes job_type);
/* The variables for a thing, valid until the next call. */
struct wg_bytes guide_variables(struct sim_workload *w, const struct thing *thing,
                                enum guess_occasion occasion);
void guide_note_fixed(struct guide *g, const struct sim_process *process);

/* guide_tasks.c */
bool guide_has_listener(const struct guide *g, const struct thing *thing,
                        enum wg_listener_event event);
void guide_task_listener_result(struct sim_workload *w, const struct thing *job,
                                struct wg_value_job *command);

/* guide_ad_hoc.c */
void guide_ad_hoc_result(struct sim_workload *w, const struct thing *job,
                         struct wg_value_job *command);
/* Whether it is an ad-hoc sub-process in which nothing will happen without a client. */
bool guide_is_idle_ad_hoc(const struct sim_workload *w, const struct thing *thing);
bool guide_can_activate(const struct sim_workload *w, const struct thing *thing);
/* Something has started in it: a client may soon replace that by other elements. */
void guide_plan_interruption(struct sim_workload *w, const struct thing *ad_hoc, wg_time now);
bool guide_send_activation(struct sim_workload *w, uint32_t slot, wg_time now);

/* guide_script.c */
static inline bool guide_is_scripted(const struct sim_workload *w, uint32_t process) {
    return w->processes[process].source != NULL && w->processes[process].source->command_count > 0;
}
/* Plans the commands that this event triggers. */
void guide_follow_script(struct sim_workload *w, wg_partition_id partition,
                         const struct wg_record *event, wg_time now);

/* guide_late.c: answers that take longer than a minute. Like timers, they need no job slot while
 * they wait, and clocks leap to them once the load has ended. */
static inline bool guide_is_late(const struct sim_answer *answer) {
    return answer != NULL && answer->after > WG_MINUTE;
}
static inline bool guide_still_waits(const struct thing *thing) {
    return guide_is_late(thing->answer) && !thing->has_waited;
}
void guide_plan_late(struct sim_workload *w, struct thing *thing, wg_time now);
/* The clocks have leapt to that time. */
void guide_advance_late(struct sim_workload *w, int64_t wall_ms, wg_time now);

/* guide.c */
void guide_attend_ad_hoc(struct sim_workload *w, struct thing *ad_hoc, wg_time now);
/* A thing has come that somebody may have to answer. */
void guide_attend(struct sim_workload *w, struct thing *thing, wg_time now);
/* False if the instance is unknown, or is being cancelled already. */
bool guide_cancel(struct sim_workload *w, wg_key root, wg_time at);

#endif
