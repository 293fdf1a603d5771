/* Shared by the files of sim/run/workload only. */
#ifndef SIM_WORKLOAD_WORKLOAD_INTERNAL_H
#define SIM_WORKLOAD_WORKLOAD_INTERNAL_H

#include "sim/base/grow.h"
#include "sim/run/workload/workload.h"
#include "waggle/base/bytes.h"
#include "waggle/cluster_change.h"
#include "waggle/codec/process_model.h"

#define FIRST_SLOTS 256u /* of each table, which doubles when they are all used */
#define REQUEST_TIMEOUT (10 * WG_SECOND)
#define QUIET_FOR(w) ((w)->longest_timeout + 5 * WG_SECOND) /* longer than a job's timeout */
/* Pauses between polls that find nothing: while there is work about, and, as Zeebe's gateway probes
 * for a waiting worker, when there has been none for long. */
#define POLL_DELAY_MOST (2 * WG_SECOND)
#define LONG_POLL_DELAY (10 * WG_SECOND)
#define NEXT_TYPE_DELAY (5 * WG_MS) /* after an empty poll, until all job types were tried */
#define NO_SLOT UINT32_MAX
#define PROCESS_CHOICES_MAX 32u
#define ERROR_CODES_MAX 32u
#define RESULTS_MAX 16u
#define PROCESS_MESSAGES_MAX 16u
#define MESSAGES_SEEN 1024u
#define KEYS_KEPT 256u
#define LABELS_ROOM 2400u /* for the tenants of all processes, or the labels of an instance */
#define MESSAGE_TEXT_MAX 24u /* of correlation keys and ids */
#define CHOICES_ROOM                                                                               \
    (PROCESS_CHOICES_MAX * (2 * SIM_PROCESS_NAME_MAX + 32u + SIM_PROCESS_ITEMS_MAX) +              \
     PROCESS_MESSAGES_MAX * (SIM_PROCESS_NAME_MAX + MESSAGE_TEXT_MAX + 8u) + 32u)
#define DOCUMENT_ROOM (CHOICES_ROOM + 64u) /* of variables */
#define GUIDE_DOCUMENT_MAX (256u << 10)    /* more of them, in general processes */

/* Timer ids: a sort in the high bits, a slot in the low ones. */
enum timer_sort {
    TIMER_GENERATOR = 1,
    TIMER_REQUEST,
    TIMER_POLL,
    TIMER_JOB,
    TIMER_DEPLOY,
    TIMER_BURST,
    TIMER_CLIENT,
    TIMER_ORDER,
    TIMER_MESSAGE,
    TIMER_VERSION,
    TIMER_USER_TASKS,
    TIMER_ENDING,
    TIMER_LATE_ANSWER
};
#define TIMER_ID(sort, slot) ((uint32_t)(sort) << 24 | (slot))

enum request_purpose {
    PURPOSE_DEPLOY,
    PURPOSE_CREATE,
    PURPOSE_POLL,
    PURPOSE_COMPLETE,
    PURPOSE_FAIL,
    PURPOSE_RETRIES,
    PURPOSE_RESOLVE,
    PURPOSE_PUBLISH,
    PURPOSE_VERSION,
    PURPOSE_THROW,
    PURPOSE_USER_TASK,
    PURPOSE_CANCEL,
    PURPOSE_TIME_OUT, /* a mistake: only brokers may ask for that */
    PURPOSE_GUIDED,   /* what its key stands for says what is sent, see guide.c */
    PURPOSE_MIGRATE,
    PURPOSE_MODIFY,
    PURPOSE_SCRIPTED, /* one of a process's `commands` */
    PURPOSE_UNKNOWN_KEY /* sent once, whatever the response */
};

struct request_slot {
    bool used;
    uint8_t purpose; /* enum request_purpose */
    wg_partition_id partition;
    wg_node_id node; /* asked */
    uint64_t id;
    uint32_t job; /* slot of the job or, of a create, of the order, or NO_SLOT; of a poll the worker */
    wg_time sent, deadline;
    uint32_t next_free;
};

/* What a worker does with one activated job. */
struct job_slot {
    bool used;
    bool fails;      /* goes the way of the incident, or of the back-off */
    bool mistaken;   /* over with the first answer */
    bool guided;     /* of a general process; the scenario's answer has been looked at */
    bool interrupts;  /* an activation in an ad-hoc sub-process that need not be idle */
    const char *code; /* of the error to throw; NULL = any */
    wg_time backoff; /* 0 = incident */
    const struct sim_command *command; /* PURPOSE_SCRIPTED, and the instance of its event */
    wg_key instance;
    uint8_t purpose; /* what is to be sent next */
    uint8_t intent;  /* of a user's command; 0 = COMPLETE */
    uint32_t attempts; /* to send that */
    uint32_t asks;     /* for its incident since the workload was quiesced */
    uint32_t worker;
    wg_partition_id partition;
    wg_key job, incident;
    wg_time wake;
    uint32_t next_free;
};

/* A variable that decides, and the numbers that lead somewhere. */
struct workload_choice {
    const char *variable;
    int64_t constants[SIM_PROCESS_BRANCHES_MAX];
    uint32_t count;
};

/* A process that some generator starts. */
struct workload_process {
    uint32_t number; /* sim_workload_options.process */
    const char *id;
    char *resource; /* text and compact form; NULL = built in */
    uint32_t resource_len;
    const char *file; /* of BPMN; NULL = none */
    struct workload_choice choices[PROCESS_CHOICES_MAX];
    uint32_t choice_count;
    const char *collections[PROCESS_CHOICES_MAX]; /* variables */
    uint32_t collection_count;
    char *texts; /* of a compiled process, or the form of one of steps */
    struct wg_bytes form;
    const struct sim_process *source; /* NULL = built in */
    uint32_t text_used;
    /* Messages that instances wait for, and the variables with their correlation keys. */
    const char *messages[PROCESS_MESSAGES_MAX], *keys[PROCESS_MESSAGES_MAX];
    uint32_t message_count;
    const struct sim_workload_options *options; /* of the first generator that starts it */
    uint64_t last_key;
    uint32_t versions; /* deployed after the first one */
};

/* A message that some instance waits for, or will: published until it is seen to have come. */
struct message_slot {
    bool used, sending;
    bool taken;                /* seen while it was being sent */
    uint32_t process, message; /* index into processes, and into its messages */
    uint64_t key;              /* number in the correlation key */
    uint32_t copies;           /* ids used so far */
    uint32_t repeats;          /* of the present id */
    uint32_t failures;         /* consecutive attempts to publish it that failed */
    uint32_t late;             /* publications since the workload was quiesced */
    wg_time wake;
    uint32_t next_free;
};

struct partition_client {
    uint32_t deploy_next; /* process */
    bool deployed, deploying;
    wg_node_id guess; /* whom to ask */
    wg_time heard;    /* when an answer last came that was no error */
    wg_time backoff; /* after RESOURCE_EXHAUSTED; 0 = the last answer was another */
    wg_time deploy_at;
    wg_key newest_key; /* of the last poll that got a response; 0 = none */
};

/* One worker at one partition. */
struct poller {
    uint32_t type;
    bool polling;
    bool refused; /* its last poll was, RESOURCE_EXHAUSTED */
    wg_time at, delay;
    uint32_t empty_polls; /* in the current round through the job types */
    wg_time round_began;
    wg_time empty_since; /* when the last round began that found no job of any type */
    wg_time down_until; /* it crashed */
};

struct generator {
    const struct sim_workload_options *options;
    wg_time next;
    wg_time next_burst;
    wg_key doomed; /* the version of its process that is to be deleted next, 0 = none */
};

/* A client of a closed loop. */
struct looper {
    uint32_t generator;
    wg_time next;
};

/* An instance that somebody wants and goes on asking for: until it is created, is refused with a
 * rejection, or the retries are used up. */
struct order {
    bool used;
    uint32_t generator;
    uint32_t client; /* who waits for it, or NO_SLOT */
    uint32_t attempts;
    uint64_t first_request;
    wg_partition_id first_partition;
    wg_time wake; /* next attempt */
    uint32_t next_free;
};

/* A key that clients were given, of something that `purpose` is for (of a job: COMPLETE). */
struct kept_key {
    uint8_t purpose; /* enum request_purpose */
    wg_partition_id partition;
    wg_key key;
};

struct sim_workload {
    const struct sim_cluster_options *cluster;
    uint32_t partitions; /* those that take requests */
    uint64_t outsiders; /* a bit for each broker that is not in the cluster */
    struct sim_workload_ports ports;
    struct generator *generators;
    uint32_t generator_count;
    bool has_asked; /* a generator has asked for an instance */
    struct looper *loopers;
    uint32_t looper_count;
    struct order *orders;
    struct poller *pollers; /* [worker * (partitions + 1) + partition] */
    uint32_t worker_count;
    struct judge_deque retries; /* struct sim_retry */
    struct guide *guide; /* NULL unless a process is a general one */
    struct workload_process *processes;
    uint32_t process_count;
    uint32_t copy_count; /* the last processes: targets of migrations, which are deployed twice */
    const char **types; /* of jobs; each worker polls for all of them in turn */
    uint32_t type_count;
    const char *codes[ERROR_CODES_MAX]; /* of errors that processes catch */
    uint32_t code_count;
    const char *results[RESULTS_MAX]; /* variables that processes collect: each job gives them */
    uint32_t result_count;
    bool user_tasks; /* some process has them */
    uint32_t longest_resource;
    wg_time longest_wait, longest_backoff; /* of timers, of retries */
    wg_time longest_timeout;               /* of jobs */
    uint32_t trickles;                     /* instances of the trickle so far */
    struct partition_client *clients; /* [partitions + 1] */
    struct sim_stream arrivals, work, payloads;
    bool has_uniform_payloads, looks_far_ahead;
    struct request_slot *requests;
    struct job_slot *jobs;
    uint32_t request_slots, job_slots, order_slots, message_slots;
    uint32_t free_request, free_job, free_order, requests_used, jobs_used;
    uint64_t next_request;
    uint32_t next_partition;
    wg_time t0, trickle_from, trickle_next, trickle_every;
    wg_time thin_trickle_every; /* 0 = it keeps its pace */
    struct sim_stream message_stream;
    struct message_slot *messages;
    uint32_t free_message, messages_used, messages_highest;
    uint64_t next_key;
    wg_key seen[MESSAGES_SEEN]; /* the last messages that were taken, a ring */
    uint32_t seen_count;
    bool mistaken; /* clients are, at some time */
    struct sim_stream mistakes, unknown_keys;
    struct kept_key kept[KEYS_KEPT]; /* the last ones, a ring */
    uint32_t kept_count;
    wg_time redeployed; /* when a new version was answered last */
    wg_time chaos_over; /* 0 = not yet */
    bool trickle, quiesced, stopped;
    wg_time restarted_at; /* when the worker that crashed last is back */
    wg_partition_id silent_partition; /* its polls have failed since a timeout; 0 = none */
    wg_time last_work; /* when something was there to do last */
    struct sim_workload_counters counters;
    uint8_t labels[LABELS_ROOM];
    uint8_t *scratch;
    size_t scratch_size;
};

/* workload_requests.c */
/* Sends a command; false = it could not be written. */
bool workload_send(struct sim_workload *w, wg_time now, enum request_purpose purpose,
                   wg_partition_id partition, uint32_t job, uint8_t value_type, uint8_t intent,
                   wg_key key, struct wg_bytes value);
bool workload_send_deploy(struct sim_workload *w, wg_partition_id partition, wg_time now);
/* processes[process] in that version; `slot` comes back with the answer. */
bool workload_send_version(struct sim_workload *w, wg_partition_id partition, uint32_t process,
                           uint32_t version, enum request_purpose purpose, uint32_t slot,
                           wg_time now);
/* The MessagePack form of a typed value, in `scratch`; empty = it does not fit. */
struct wg_bytes workload_encoded(struct sim_workload *w, uint8_t value_type, const void *value);
/* `order` = slot or NO_SLOT. */
bool workload_send_create(struct sim_workload *w, wg_partition_id partition, uint32_t process,
                          uint32_t variable_bytes, uint32_t order, wg_time now);
bool workload_send_poll(struct sim_workload *w, uint32_t worker, wg_partition_id partition,
                        wg_time now);
bool workload_send_job(struct sim_workload *w, uint32_t slot, wg_time now);
/* `asked` did not know or did not answer; stays if the guess has moved on meanwhile. */
void workload_try_next_broker(struct sim_workload *w, wg_partition_id partition, wg_node_id asked);
/* How long to wait before asking again after `reply` (NULL = none came). */
wg_time workload_backoff(struct sim_workload *w, wg_partition_id partition,
                         const struct wg_reply *reply);
/* The same for commands that pile up during an outage: after many attempts, they slow down. */
wg_time workload_retry_delay(struct sim_workload *w, wg_partition_id partition,
                             const struct wg_reply *reply, uint32_t attempts);

/* workload_compile.c */
/* The compact form, at `out`. */
struct wg_bytes workload_compile(const struct sim_process *process, uint8_t *out, uint32_t room);

/* workload_processes.c */
static inline bool workload_is_general(const struct workload_process *p) {
    return p->source != NULL && p->source->general;
}
void workload_use_processes(struct sim_workload *w, const struct sim_process *processes,
                            uint32_t count, struct sim_choices *choices);
void workload_done_processes(struct sim_workload *w);
const struct workload_process *workload_process(const struct sim_workload *w, uint32_t number);
/* Draws the variables that decide the way of a new instance; returns how many were written. */
uint32_t workload_write_choices(struct sim_workload *w, const struct workload_process *p,
                                struct wg_writer *out);

/* workload_messages.c */
wg_partition_id workload_partition_of(const struct sim_workload *w,
                                      struct wg_bytes correlation_key);
void workload_messages_init(struct sim_workload *w, struct sim_choices *choices);
void workload_messages_done(struct sim_workload *w);
void workload_note_message(struct workload_process *p, const char *message, const char *key);
/* Writes the correlation keys of a new instance of processes[process] and sees to its messages;
 * returns how many variables were written. */
uint32_t workload_want_messages(struct sim_workload *w, uint32_t process, struct wg_writer *out,
                                wg_time now);
/* Nobody waits longer for a message from now on than some seconds. */
void workload_messages_quiesce(struct sim_workload *w, wg_time now);
void workload_message_timer(struct sim_workload *w, uint32_t slot, wg_time now);
void workload_message_answered(struct sim_workload *w, uint32_t slot, const struct wg_reply *reply,
                               wg_time now);

/* workload_versions.c: new versions while the workload runs. */
void workload_versions_start(struct sim_workload *w, wg_time now);
void workload_version_timer(struct sim_workload *w, uint32_t generator, wg_time now);
void workload_version_answered(struct sim_workload *w, uint32_t generator,
                               const struct wg_reply *reply, wg_time now);
/* Whether a distribution may be under way still: the pause between two attempts is not over. */
bool workload_distributes(const struct sim_workload *w, wg_time now);

/* workload.c */
/* Workers that wait are told of a job of a general process. */
void workload_job_offered(struct sim_workload *w, wg_partition_id partition, wg_time now);
static inline struct poller *workload_poller(const struct sim_workload *w, uint32_t worker,
                                             wg_partition_id partition) {
    return &w->pollers[worker * (w->cluster->partitions + 1) + partition];
}
/* A table of slots with none free becomes twice as long, or gets its first ones. `each` bytes a
 * slot, with the number of the next free one at `next_free`. */
void *workload_more_slots(void *slots, size_t each, size_t next_free, uint32_t *count,
                          uint32_t *ret_free);

/* workload_clients.c */
void workload_clients_init(struct sim_workload *w, const struct sim_workload_options *options,
                           uint32_t count);
void workload_clients_done(struct sim_workload *w);
void workload_clients_start(struct sim_workload *w, wg_time now);
void workload_clients_trickle(struct sim_workload *w, wg_time now);
void workload_generator_timer(struct sim_workload *w, uint32_t i, wg_time now);
/* Whether the generator is in one of its quiet periods. */
bool workload_is_quiet(const struct sim_workload *w, uint32_t i, wg_time now);
void workload_burst_timer(struct sim_workload *w, uint32_t i, wg_time now);
void workload_client_timer(struct sim_workload *w, uint32_t client, wg_time now);
void workload_order_timer(struct sim_workload *w, uint32_t slot, wg_time now);
/* A request for an instance was answered; `reply` NULL = not in time. */
void workload_order_answered(struct sim_workload *w, uint32_t slot, const struct wg_reply *reply,
                             wg_time now);

/* workload_flow.c */
/* An instance was created: some are cancelled later. */
void workload_created(struct sim_workload *w, wg_partition_id partition,
                      const struct wg_reply *reply, wg_time now);
/* Looks for new user tasks, again and again. */
void workload_user_tasks(struct sim_workload *w, wg_time now);
bool workload_send_flow(struct sim_workload *w, uint32_t slot, wg_time now);
enum workload_next { WORKLOAD_DONE, WORKLOAD_RESOLVE, WORKLOAD_TRY_ANOTHER };
/* What comes after the answer to an error, a cancellation or a user task. */
enum workload_next workload_flow_answered(struct sim_workload *w, const struct job_slot *j,
                                          const struct wg_reply *reply);

/* guide*.c: general processes. `process` is an index into processes. */
void workload_guide_init(struct sim_workload *w, struct sim_choices *choices);
void workload_guide_done(struct sim_workload *w);
void workload_guide_restored(struct sim_workload *w, wg_time now);
/* From the end of the load on, again and again. */
void workload_guide_ending(struct sim_workload *w, wg_time now);
void workload_guide_resume(struct sim_workload *w);
/* Whether the end of the run waits for many timers, which fire at their own pace. */
bool workload_guide_is_pacing(const struct sim_workload *w);
void workload_guide_late_answer(struct sim_workload *w, wg_time now);
/* The least time between two instances of the trickle; 0 unless instances are very long. */
wg_time workload_guide_trickle_pause(const struct sim_workload *w);
/* The compact form with the results of its decisions; the caller frees *ret_room. */
struct wg_bytes workload_guide_form(struct sim_workload *w, uint32_t process, uint8_t **ret_room);
/* Draws the start event of a new instance, 0 = only timers start it, and its variables. */
uint32_t workload_guide_start(struct sim_workload *w, uint32_t process,
                              struct wg_bytes *ret_variables);
/* The message or signal for it. */
bool workload_guide_send_start(struct sim_workload *w, wg_partition_id partition, uint32_t process,
                               uint32_t start, struct wg_bytes variables, uint32_t order,
                               wg_time now);
bool workload_guide_has_job(const struct sim_workload *w, wg_partition_id partition);
struct wg_bytes workload_guide_job_type(struct sim_workload *w, wg_partition_id partition);
/* Before anything of a slot is sent, and after the reply to PURPOSE_GUIDED: when to send, NEVER =
 * it is over. They may change what is sent. */
wg_time workload_guide_before(struct sim_workload *w, struct job_slot *j, wg_time now);
wg_time workload_guide_after(struct sim_workload *w, struct job_slot *j, wg_time now);
void workload_guide_error_rejected(struct sim_workload *w, wg_key key);
bool workload_guide_send(struct sim_workload *w, uint32_t slot, wg_time now);
/* The variables for a job or user task of a general process, else `otherwise`. */
struct wg_bytes workload_guide_answer(struct sim_workload *w, wg_key key,
                                      struct wg_bytes otherwise);
/* A user's change was rejected, so no event will prompt the next command. */
void workload_guide_change_rejected(struct sim_workload *w, wg_key key, wg_time now);
/* These fill in the command that completes a job, and a user's next command. */
void workload_guide_complete(struct sim_workload *w, wg_key key, struct wg_value_job *command);
void workload_guide_user(struct sim_workload *w, struct job_slot *j,
                         struct wg_value_user_task *command);
/* How many entries a document has, and their bytes. */
uint32_t workload_entries(struct wg_bytes document, struct wg_bytes *ret_entries);

/* guide_script.c */
bool workload_send_scripted(struct sim_workload *w, uint32_t slot, wg_time now);

/* workload_labels.c */
struct wg_bytes workload_tenant(const struct workload_process *p);
/* These return encoded properties, which are valid until the next call of either. */
struct wg_bytes workload_instance_labels(struct sim_workload *w, const struct workload_process *p);
/* All tenants, for a worker's request; an empty list if there is only the default one. */
struct wg_bytes workload_tenant_list(struct sim_workload *w);

/* workload_mistakes.c */
void workload_mistakes_init(struct sim_workload *w, struct sim_choices *choices);
/* Clients know that key from now on. */
void workload_keep_key(struct sim_workload *w, enum request_purpose purpose,
                       wg_partition_id partition, wg_key key);
/* With mistakes, clients of general processes also use the rarer options of their commands. */
bool workload_is_erratic(const struct sim_workload *w);
/* Whether such a client sends an invalid job result or activation this time. */
bool workload_draw_invalid(struct sim_workload *w);
/* May try to resolve a job's incident before the job has retries again. */
void workload_resolve_early(struct sim_workload *w, wg_key incident, wg_time now);
/* An instance was created: somebody may make a mistake now. */
void workload_mistake(struct sim_workload *w, wg_time now);

/* workload_jobs.c */
/* Whether its slot is one of a job, as that word is used there. */
static inline bool workload_is_of_job(enum request_purpose purpose) {
    return purpose >= PURPOSE_COMPLETE && purpose != PURPOSE_PUBLISH &&
           purpose != PURPOSE_VERSION && purpose != PURPOSE_UNKNOWN_KEY;
}
/* Whatever is being done with jobs ends. */
void workload_jobs_forget(struct sim_workload *w);
/* Whether its `until` has passed. Open-ended load lasts until the trickle replaces it. */
static inline bool workload_has_ended(const struct sim_workload *w,
                                      const struct sim_workload_options *options, wg_time now) {
    return options->until != 0 && now >= w->t0 + options->until;
}
/* That of the first generator that is at work. */
const struct sim_workload_options *workload_options_now(const struct sim_workload *w, wg_time now);
/* Something to be sent at that time and until it is answered. Returns its slot. */
uint32_t workload_job_add(struct sim_workload *w, enum request_purpose purpose,
                          wg_partition_id partition, wg_key key, wg_time at);
/* How the workers behave at present. */
const struct sim_worker_options *workload_workers(const struct sim_workload *w, wg_time now);
void workload_jobs_activated(struct sim_workload *w, uint32_t worker, wg_partition_id partition,
                             struct wg_bytes value, wg_time now);
void workload_job_timer(struct sim_workload *w, uint32_t slot, wg_time now);
/* The answer to a job's request: a record (error false) or nothing usable. */
void workload_job_answer(struct sim_workload *w, uint32_t slot, const struct wg_reply *reply,
                         wg_time now);

#endif
