/* The receiver of a webhook. It knows from the engine which incidents were raised, and so which
 * alerts never came and how late the others did. An alert that has come has rung: no restart takes
 * it back. With `silence` it reports when no heartbeat has come for that long. */
#include "sim/base/memory.h"
#include "sim/judges/lookup.h"
#include "sim/sinks/services/record_list.h"
#include "waggle/codec/values.h"

#include <stdlib.h>
#include <string.h>

/* Raised so shortly before the end of the run, an alert may still be on its way. */
#define LAST_MOMENT_MS 1000

struct incident {
    struct sim_held_record record;
    int64_t raised_ms;
    bool is_heartbeat, has_come;
    bool is_discarded; /* by a restore, so its position may be that of another incident */
};

struct receiver {
    struct sim_record_list list;
    struct judge_deque incidents; /* struct incident */
    struct judge_map by_record;   /* identity -> index of the incident */
    wg_time started_at, heard_at;
    bool watches; /* a wake is to come */
    uint64_t heartbeats, silences, longest_delay_ms;
};

static void *create(struct sim_service *service, const struct sim_service_options *options) {
    struct receiver *receiver = sim_must_zeros(sizeof *receiver);
    sim_list_init(&receiver->list, service, options);
    receiver->incidents.elem = sizeof(struct incident);
    return receiver;
}

static void destroy(void *self) {
    struct receiver *receiver = self;
    sim_list_done(&receiver->list);
    judge_deque_free(&receiver->incidents);
    judge_map_free(&receiver->by_record);
    free(receiver);
}

/* --- heartbeats ------------------------------------------------------------------------------- */

static void watch(struct receiver *receiver) {
    wg_time silence = receiver->list.options->silence;
    if (silence > 0 && !receiver->watches) {
        receiver->watches = true;
        sim_service_wake_at(receiver->list.service, receiver->heard_at + silence);
    }
}

static void start(void *self) {
    struct receiver *receiver = self;
    receiver->started_at = receiver->heard_at = sim_service_now(receiver->list.service);
    watch(receiver);
}

/* One report for each silence: the next heartbeat makes it watch again. */
static void wake(void *self) {
    struct receiver *receiver = self;
    const struct sim_service_options *options = receiver->list.options;
    if (sim_service_is_healed(receiver->list.service)) {
        return; /* canaries are stopped so that the run can end */
    }
    receiver->watches = false;
    if (sim_service_now(receiver->list.service) < receiver->heard_at + options->silence) {
        watch(receiver);
        return;
    }
    receiver->silences++;
    sim_service_violate(receiver->list.service, "heartbeat", sim_reason("heartbeat-missing"),
                        SIM_BLAME_SINK, 0, -1,
                        "receiver %s has received no heartbeat for %lld ms, since %lld s into the "
                        "run: an incident would not raise an alert",
                        options->id, (long long)(options->silence / WG_MS),
                        (long long)((receiver->heard_at - receiver->started_at) / WG_SECOND));
}

/* --- alerts ----------------------------------------------------------------------------------- */

static bool is_of_process(const struct wg_record *record, const char *process) {
    struct wg_value_incident incident;
    return wg_value_decode(WG_VT_INCIDENT, record->value, &incident) == WG_OK &&
           incident.bpmn_process_id.len == strlen(process) &&
           memcmp(incident.bpmn_process_id.ptr, process, strlen(process)) == 0;
}

static void witness(void *self, uint32_t exporter, wg_partition_id partition,
                    const struct wg_record *record) {
    struct receiver *receiver = self;
    const char *canary = receiver->list.options->canary;
    struct sim_held_record held = {exporter, partition, record->position, 0};
    uint64_t identity = sim_record_identity(&held), index;
    if (record->record_type != WG_EVENT || record->value_type != WG_VT_INCIDENT ||
        record->intent != WG_INCIDENT_CREATED ||
        judge_map_get(&receiver->by_record, identity, &index)) {
        return;
    }
    judge_map_put(&receiver->by_record, identity, receiver->incidents.count);
    struct incident *incident = judge_deque_push(&receiver->incidents);
    incident->record = held;
    incident->raised_ms = record->timestamp_ms;
    incident->is_heartbeat = canary != NULL && is_of_process(record, canary);
}

static bool is_of_scenario(const struct receiver *receiver, const struct incident *incident) {
    const struct sim_held_record *record = &incident->record;
    return incident->is_discarded || !sim_service_is_added(receiver->list.service, record->exporter,
                                                           record->partition, record->position);
}

/* Whether it is the first alert of a canary's incident. */
static bool note_alert(struct receiver *receiver, const struct sim_held_record *record) {
    uint64_t index;
    if (!judge_map_get(&receiver->by_record, sim_record_identity(record), &index)) {
        return false;
    }
    struct incident *incident = judge_deque_at(&receiver->incidents, (uint32_t)index);
    if (incident->has_come) {
        return false;
    }
    int64_t delay = sim_service_wall_ms(receiver->list.service) - incident->raised_ms;
    if (delay > (int64_t)receiver->longest_delay_ms && is_of_scenario(receiver, incident)) {
        receiver->longest_delay_ms = (uint64_t)delay;
    }
    incident->has_come = true;
    return incident->is_heartbeat;
}

static void serve(void *self, const struct sim_service_request *request,
                  struct sim_service_answer *answer) {
    struct receiver *receiver = self;
    struct sim_record_list *list = &receiver->list;
    if (!sim_list_receive(list, request, answer)) {
        return;
    }
    sim_list_store(list, answer);
    for (uint32_t i = 0; i < list->documents.count; i++) {
        bool is_heartbeat = note_alert(receiver, &sim_list_document(list, i)->record);
        receiver->heartbeats += is_heartbeat;
        if (is_heartbeat || list->options->canary == NULL) {
            receiver->heard_at = sim_service_now(list->service);
            watch(receiver);
        }
    }
}

static void restored(void *self, bool from_dump) {
    struct receiver *receiver = self;
    (void)from_dump;
    for (uint32_t i = 0; i < receiver->incidents.count; i++) {
        struct incident *incident = judge_deque_at(&receiver->incidents, i);
        const struct sim_held_record *record = &incident->record;
        wg_position last = sim_service_last_position(receiver->list.service, record->partition);
        if (!incident->is_discarded && record->position > last) {
            incident->is_discarded = true;
            judge_map_remove(&receiver->by_record, sim_record_identity(record));
        }
    }
}

static void measure(void *self) {
    struct receiver *receiver = self;
    struct sim_service *service = receiver->list.service;
    sim_service_figure(service, "heartbeats", receiver->heartbeats);
    sim_service_figure(service, "silences", receiver->silences);
}

/* An alert of the scenario may still arrive after its end. */
static void finish(void *self) {
    struct receiver *receiver = self;
    struct sim_service *service = receiver->list.service;
    int64_t due_ms = sim_service_wall_ms(service) - LAST_MOMENT_MS;
    uint64_t raised = 0, lost = 0;
    for (uint32_t i = 0; i < receiver->incidents.count; i++) {
        const struct incident *incident = judge_deque_at(&receiver->incidents, i);
        raised += is_of_scenario(receiver, incident);
        if (!incident->has_come && !incident->is_discarded && incident->raised_ms < due_ms) {
            lost += is_of_scenario(receiver, incident);
            sim_service_missed_alert(service, &incident->record);
        }
    }
    sim_service_figure(service, "incidents", raised);
    sim_service_figure(service, "alertsLost", lost);
    sim_service_figure(service, "longestDelayMs", receiver->longest_delay_ms);
}

const struct sim_service_type sim_receiver_service = {.create = create,
                                                      .destroy = destroy,
                                                      .serve = serve,
                                                      .wake = wake,
                                                      .witness = witness,
                                                      .restored = restored,
                                                      .measure = measure,
                                                      .finish = finish,
                                                      .start = start};
