/* Simulated clients and job workers, as deterministic state machines. They know the cluster only by
 * requests and replies, which the driver carries and may lose.
 *
 * One client deploys the processes to every partition. Clients create instances open loop, in bursts
 * or closed loop. Workers at each partition poll for jobs, one type after the other, and complete
 * them, or fail some: with a back-off, or with no retries left, give them a retry again and resolve
 * the incident; some jobs are answered late, or never since their worker has crashed. A request
 * without an answer in time is unknown: a create is then forgotten or, within its retries, sent
 * again as a request of its own, so that there may be two instances; the others are sent again in
 * any case, since doing them twice is harmless. */
#ifndef SIM_WORKLOAD_WORKLOAD_H
#define SIM_WORKLOAD_WORKLOAD_H

#include "sim/base/facts.h"
#include "sim/base/request_ids.h"
#include "sim/world/kernel/choice.h"
#include "sim/world/spec/scenario.h"
#include "waggle/node.h"

struct sim_workload_ports {
    void *ctx;
    /* Borrowed for the call. */
    void (*send_request)(void *ctx, wg_node_id node, const struct wg_request *request);
    /* Call sim_workload_on_timer(id) at `at`; timers are not replaced by a later one. */
    void (*set_timer)(void *ctx, uint32_t id, wg_time at);
    void (*fact)(void *ctx, const struct sim_fact *fact);
    /* The incident of a job as exported records told it; false = not known (yet). */
    /* The key of the next user task that has been exported; false = no new one. NULL if no process
     * has user tasks. */
    bool (*next_user_task)(void *ctx, wg_partition_id partition, wg_key *ret_key);
    bool (*find_incident)(void *ctx, wg_partition_id partition, wg_key job, wg_key *ret_incident);
    /* For general processes: all clocks go forward alike, until none is before that time. */
    void (*advance_clocks)(void *ctx, int64_t wall_ms);
};

struct sim_workload_counters {
    uint64_t requests, replies, timeouts, instances_created, jobs_completed, jobs_failed,
        incidents_resolved, retries, given_up, slow_jobs, lost_jobs, crashes, over_limit, cancellations, errors_thrown,
        user_tasks_completed, mistakes, migrations, modifications;
    uint64_t errors[WG_EXHAUSTED_WRITES + 1]; /* replies with an error code, by enum wg_exhausted */
    uint64_t not_leader, rejected_creations;  /* of these */
};

/* Instances of general processes that nobody has called, by the committed log. Incidents include
 * those of the instances that they call. */
struct sim_instance_counts {
    uint64_t completed, terminated, open, open_incidents;
    uint64_t looping, waiting; /* that Waggle has cancelled, because they would never end */
};

/* A repeated request to create an instance. */
struct sim_retry {
    uint64_t first_request, request;
    wg_partition_id first_partition, partition;
    bool is_indirect; /* it sends a message or signal, which starts the instance */
};

struct sim_workload;

/* `options`, `cluster` and `processes` (those that options refer to; NULL = none) are borrowed for
 * the life of the workload. */
struct sim_workload *sim_workload_new(const struct sim_workload_options *options, uint32_t count,
                                      const struct sim_process *processes, uint32_t process_count,
                                      const struct sim_cluster_options *cluster,
                                      struct sim_choices *choices,
                                      const struct sim_workload_ports *ports);
void sim_workload_free(struct sim_workload *w);

/* Many long timers then fire at their own pace after a jump of the clocks, and a process with very
 * many elements gets a slower trickle. */
void sim_workload_pace_ending(struct sim_workload *w);
/* Large variables then repeat one letter. */
void sim_workload_use_uniform_payloads(struct sim_workload *w);
/* Responses then consider all of a large model. */
void sim_workload_look_far_ahead(struct sim_workload *w);
void sim_workload_start(struct sim_workload *w, wg_time now);
void sim_workload_on_timer(struct sim_workload *w, uint32_t id, wg_time now);
/* A message of that name and correlation key has reached an instance, as exported records tell;
 * `message` is its key. May be told more than once. */
void sim_workload_message_taken(struct sim_workload *w, struct wg_bytes name,
                                struct wg_bytes correlation_key, wg_key message, wg_time now);
/* Every committed event once, in order, if a process is a general one. */
void sim_workload_committed(struct sim_workload *w, wg_partition_id partition,
                            const struct wg_record *event, wg_time now);
/* False if the workload has no general process. */
bool sim_workload_instances(const struct sim_workload *w, struct sim_instance_counts *ret_counts);
/* Of those that have begun, without visiting them. A restore makes it too high. */
uint64_t sim_workload_open_percent(const struct sim_workload *w);
/* Only with a general process. Visits each open incident; its cause is "ERROR_TYPE.elementId". */
void sim_workload_open_incidents(const struct sim_workload *w,
                                 void (*visit)(void *ctx, const char *cause), void *ctx);
/* A sentence that names the loop of the first instance that was cancelled in one; or NULL. */
const char *sim_workload_endless_loop(const struct sim_workload *w);
/* In the order in which they were sent; NULL after the last. */
const struct sim_retry *sim_workload_retry(const struct sim_workload *w, uint32_t i);
/* A client sends that partition one command with a key that names nothing of its kind. False if
 * there are no clients. */
bool sim_workload_send_unknown_key(struct sim_workload *w, wg_partition_id partition, wg_time now);
void sim_workload_on_reply(struct sim_workload *w, const struct wg_reply *reply, wg_time now);
/* The cluster was restored from a backup: nobody answers what is under way, and what clients and
 * workers know of instances and jobs is no longer so. They deploy anew and go on. */
void sim_workload_restored(struct sim_workload *w, wg_time now);
/* From now on a trickle, no failing jobs: one instance a second and partition, or after a load that
 * was lighter as many as before, but at least one in two seconds (in ten, if there are more than 200
 * partitions); unless a workload says how many (`trickle`). */
void sim_workload_stop_chaos(struct sim_workload *w, wg_time now);
/* Clients send their next requests for that partition to this broker. */
void sim_workload_set_leader(struct sim_workload *w, wg_partition_id partition, wg_node_id leader);
/* Clients send only to these brokers from now on; a bit for each. */
void sim_workload_set_brokers(struct sim_workload *w, uint64_t brokers);
/* And to the first `count` partitions. */
void sim_workload_set_partitions(struct sim_workload *w, uint32_t count, wg_time now);
/* Sets the trickle's interval after its first ten seconds; 0 = it keeps its pace. Returns the
 * previous value. */
wg_time sim_workload_thin_trickle(struct sim_workload *w, wg_time every);
/* For `verify: sparse`: true in nine of ten runs, unless a workload sets the trickle. */
bool sim_workload_draws_thin_trickle(struct sim_workload *w);
/* No new instances; workers go on until nothing has come for longer than a job's timeout. */
void sim_workload_quiesce(struct sim_workload *w, wg_time now);
/* After that: workers return, and the trickle starts again. */
void sim_workload_resume(struct sim_workload *w, wg_time now);
/* Quiesced, and nothing is left to do: no request is under way and none will be sent. */
bool sim_workload_idle(const struct sim_workload *w);
/* Says why it is not idle. */
void sim_workload_describe_pending(const struct sim_workload *w, wg_time now, char *text,
                                   size_t size);
/* Workers have long been told that there is no job, and ask on only in case a timer brings one
 * or a deployment is still being distributed. */
bool sim_workload_lingers(const struct sim_workload *w, wg_time now);
/* Whether a client asked for an instance before the trickle, or timers start the instances. */
bool sim_workload_has_run(const struct sim_workload *w);
struct sim_workload_counters sim_workload_counters(const struct sim_workload *w);

#endif
