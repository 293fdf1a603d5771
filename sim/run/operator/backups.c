/* Steps about backups as calls of the management API: the gateway asks the leader of each
 * partition, again while nobody leads or answers, and makes one answer of all.
 *
 * After a request to take or delete a backup, the operator polls its status at growing intervals.
 * Only the checkers see those responses.
 *
 * Always: a call is answered once, at the latest when the gateway's patience is over; a partition
 * that has answered is not asked again. */
#include "sim/run/operator/parts.h"

#include "sim/judges/response.h"
#include "sim/run/operator/backup_levels.h"
#include "sim/world/spec/step_table.h"
#include "waggle/management.h"

#include <stdlib.h>
#include <string.h>

#define LOOK_EVERY (250 * WG_MS)
#define FIRST_POLL (30 * WG_MS) /* each pause is four times the one before */
#define POLLS 6u
#define EARLY_LISTS 64u /* lists grow with the run, so later only one in as many is read */

/* What a partition was asked for last. */
struct asked {
    uint64_t request; /* 0 = nobody is asked at present */
    uint64_t earlier; /* the one before; a successor may still answer it */
    wg_node_id node;
    uint64_t incarnation;
    struct wg_buf *backups;
};

struct backup_call {
    uint32_t step;
    enum wg_admin_kind kind;
    int64_t id;
    enum sim_backup_form form;
    char request[SIM_REQUEST_MAX + 1]; /* "GET /backups/7" */
    wg_time asked_at;
    bool over;
    uint32_t count; /* of partitions */
    struct wg_backup_part *parts; /* by partition - 1 */
    struct asked *asked;
};

struct sim_backup_calls {
    struct backup_call *calls;
    uint32_t count;
    uint32_t first_open; /* all before it are over */
    uint32_t lists;      /* polls that were due to read one */
};

struct sim_backup_calls *sim_backup_calls_new(void) {
    return sim_must_zeros(sizeof(struct sim_backup_calls));
}

static bool changes_backups(enum wg_admin_kind kind) {
    return kind == WG_ADMIN_TAKE_BACKUP || kind == WG_ADMIN_DELETE_BACKUP;
}

static void end_call(const struct sim_cluster *c, struct backup_call *call) {
    for (uint32_t i = 0; call->parts != NULL && i < c->partition_count; i++) {
        wg_buf_unref(call->asked[i].backups);
    }
    free(call->parts);
    free(call->asked);
    call->parts = NULL;
    call->asked = NULL;
    call->over = true;
}

void sim_backup_calls_free(const struct sim_cluster *c, struct sim_backup_calls *calls) {
    for (uint32_t i = 0; i < calls->count; i++) {
        end_call(c, &calls->calls[i]);
    }
    free(calls->calls);
    free(calls);
}

static uint32_t write_answer(const struct backup_call *call, struct wg_json_out *out) {
    if (call->form == SIM_BACKUP_DOCUMENTED) {
        return wg_management_documented_backup_answer(call->kind, call->id, call->parts,
                                                      call->count, out);
    }
    if (call->form == SIM_BACKUP_RUNTIME && call->kind == WG_ADMIN_LIST_BACKUPS) {
        return wg_management_backup_list(call->id, call->parts, call->count, out);
    }
    return wg_management_backup_answer(call->kind, call->id, call->parts, call->count, out);
}

/* The body that /backupRuntime has in place of that of /backups; NULL = the same. */
static json_t *runtime_body(const struct sim_cluster *c, const struct backup_call *call,
                            uint32_t http) {
    if (call->form == SIM_BACKUP_STATE && http == 200) {
        return sim_backup_state_json(c, call->parts, call->count);
    }
    return call->form == SIM_BACKUP_RUNTIME && http == 202 ? sim_backup_scheduled_json(c, call->id)
                                                           : NULL;
}

static void show_checkers(struct sim_cluster *c, const struct backup_call *call, uint32_t http,
                          const char *body) {
    struct sim_response response = {
        .subject = call->kind == WG_ADMIN_TAKE_BACKUP     ? SIM_OF_TAKE_BACKUP
                   : call->kind == WG_ADMIN_BACKUP_STATUS ? SIM_OF_BACKUP_STATUS
                   : call->kind == WG_ADMIN_LIST_BACKUPS  ? SIM_OF_BACKUP_LIST
                                                          : SIM_OF_DELETE_BACKUP,
        .asked = call->asked_at,
        .status = http,
        .body = body,
        .partitions = call->count,
        .replicas_succeeded = true,
        .backup = call->kind != WG_ADMIN_LIST_BACKUPS || call->form == SIM_BACKUP_RUNTIME ? call->id
                                                                                          : 0,
        .documented = call->form == SIM_BACKUP_DOCUMENTED};
    for (uint32_t i = 0; i < call->count; i++) {
        response.replicas_succeeded &= call->parts[i].answered && call->parts[i].status == WG_OK;
    }
    sim_judges_response(c->judges, c->now, response);
}

static void tell_schedule(struct sim_cluster *c, struct backup_call *call, uint32_t http) {
    int64_t latest = -1;
    for (uint32_t i = 0; i < call->count; i++) {
        latest = call->parts[i].checkpoint > latest ? call->parts[i].checkpoint : latest;
    }
    end_call(c, call);
    if (changes_backups(call->kind)) {
        sim_schedule_answered(c, call->kind, call->id, http, latest);
    }
}

static void reject_while_scaling(struct sim_cluster *c, struct backup_call *call) {
    if (call->step == SIM_NO_STEP) {
        sim_schedule_rejected(c);
    } else {
        sim_api_keep(c, call->step, call->request, call->asked_at, 409,
                     "{\"message\":\"No backup can be taken while partitions are being added\"}");
    }
    end_call(c, call);
}

static void answer(struct sim_cluster *c, struct backup_call *call) {
    if (call->kind == WG_ADMIN_TAKE_BACKUP && call->parts[0].status == WG_STALE &&
        c->scenario->cluster.spare_partitions > 0) {
        reject_while_scaling(c, call);
        return;
    }
    struct wg_json_out out = {NULL, 0, 0};
    write_answer(call, &out);
    char *body = sim_must_zeros(out.len + 1);
    out = (struct wg_json_out){body, out.len + 1, 0};
    uint32_t http = write_answer(call, &out);
    show_checkers(c, call, http, body);
    if (call->step == SIM_NO_STEP) {
        free(body);
        tell_schedule(c, call, http);
        return;
    }
    if (call->kind == WG_ADMIN_TAKE_BACKUP && http < 300 && c->store != NULL) {
        sim_step_note_backup(c, call->step, call->id);
    }
    json_t *other = runtime_body(c, call, http);
    if (other != NULL) {
        free(body);
        body = sim_must(json_dumps(other, JSON_COMPACT));
        json_decref(other);
    }
    sim_api_keep(c, call->step, call->request, call->asked_at, http, body);
    free(body);
    end_call(c, call);
}

/* Whoever was asked is down, another process by now, or does not lead any more. */
static bool is_lost(const struct sim_cluster *c, const struct asked *asked, wg_node_id leader) {
    const struct sim_broker *broker = c->brokers[asked->node];
    return broker->node == NULL || broker->incarnation != asked->incarnation ||
           asked->node != leader;
}

/* Asks who has to be asked; false: all have answered. */
static bool ask(struct sim_cluster *c, struct backup_call *call) {
    bool open = false;
    for (wg_partition_id p = 1; p <= call->count; p++) {
        struct asked *asked = &call->asked[p - 1];
        wg_node_id leader = sim_cluster_leader(c, p);
        open = open || !call->parts[p - 1].answered;
        if (call->parts[p - 1].answered || (asked->request != 0 && !is_lost(c, asked, leader))) {
            continue;
        }
        asked->earlier = asked->request != 0 ? asked->request : asked->earlier;
        asked->request = 0;
        if (leader != WG_NODE_NONE) {
            asked->node = leader;
            asked->incarnation = c->brokers[leader]->incarnation;
            asked->request = sim_requests_send(c, leader, p, call->kind, call->id);
        }
    }
    return open;
}

static void look_at(struct sim_cluster *c, uint32_t number) {
    struct backup_call *call = &c->operator->backups->calls[number];
    if (call->over) {
        return;
    }
    if (ask(c, call) && c->now < call->asked_at + SIM_GATEWAY_WAITS) {
        sim_cluster_push(c, c->now + LOOK_EVERY, SIM_ITEM_BACKUP, number, 0, NULL);
    } else {
        answer(c, call);
    }
}

static void poll_later(struct sim_cluster *c, int64_t id, uint32_t round) {
    if (round < POLLS) {
        sim_cluster_push(c, c->now + (FIRST_POLL << 2 * round), SIM_ITEM_BACKUP, round,
                         (uint64_t)id, NULL);
    }
}

static void poll_status(struct sim_cluster *c, int64_t id, uint32_t round) {
    struct sim_backup_calls *calls = c->operator->backups;
    bool lists =
        round % 3 == 2 && (++calls->lists < EARLY_LISTS || calls->lists % EARLY_LISTS == 0);
    if (!c->restoring && !sim_is_purging(c)) {
        sim_backup_request(c, SIM_NO_STEP, lists ? WG_ADMIN_LIST_BACKUPS : WG_ADMIN_BACKUP_STATUS,
                           lists ? 0 : id, SIM_BACKUP_PLAIN, "");
    }
    poll_later(c, id, round + 1);
}

/* With an ID in `a`, the target is the round of polling; without, the number of a call. */
void sim_operator_backup_is_due(struct sim_cluster *c, const struct sim_item *item) {
    if (item->a != 0) {
        poll_status(c, (int64_t)item->a, item->target);
    } else {
        look_at(c, item->target);
    }
}

void sim_backup_request(struct sim_cluster *c, uint32_t step, enum wg_admin_kind kind, int64_t id,
                        enum sim_backup_form form, const char *request) {
    if (kind == WG_ADMIN_DELETE_BACKUP) {
        sim_steps_check_backups(c);
    }
    struct sim_backup_calls *calls = c->operator->backups;
    if (kind == WG_ADMIN_TAKE_BACKUP) {
        sim_past_uses(c, id);
    }
    if (kind == WG_ADMIN_TAKE_BACKUP && (step != SIM_NO_STEP || !c->operator->healing)) {
        sim_backup_levels_requested(c, id);
    }
    calls->calls = sim_must_realloc(calls->calls, (calls->count + 1) * sizeof *calls->calls);
    struct backup_call *call = &calls->calls[calls->count];
    *call = (struct backup_call){
        .step = step,
        .kind = kind,
        .id = id,
        .form = form,
        .asked_at = c->now,
        .count = sim_cluster_partitions(c),
        .parts = sim_must_zeros(c->partition_count * sizeof *call->parts),
        .asked = sim_must_zeros(c->partition_count * sizeof *call->asked)};
    snprintf(call->request, sizeof call->request, "%s", request);
    for (uint32_t i = 0; i < c->partition_count; i++) {
        call->parts[i].partition = i + 1;
    }
    if (changes_backups(kind) && id > 0 && c->store != NULL) {
        poll_later(c, id, 0);
    }
    look_at(c, calls->count++);
}

void sim_backup_call(struct sim_cluster *c, uint32_t step) {
    const struct sim_step_options *o = &c->scenario->steps[step];
    enum wg_admin_kind kind = (enum wg_admin_kind)o->action;
    char request[64];
    const char *method = kind == WG_ADMIN_TAKE_BACKUP     ? "POST"
                         : kind == WG_ADMIN_DELETE_BACKUP ? "DELETE"
                                                          : "GET";
    bool has_id = kind == WG_ADMIN_BACKUP_STATUS || kind == WG_ADMIN_DELETE_BACKUP;
    bool runtime = sim_gateway_traits(c)->backup_runtime_route;
    snprintf(request, sizeof request, has_id ? "%s %s/%lld" : "%s %s", method,
             runtime ? "/backupRuntime" : "/backups", (long long)o->backup);
    int64_t id = kind == WG_ADMIN_TAKE_BACKUP && o->backup == 0 ? sim_past_next(c) : o->backup;
    sim_backup_request(c, step, kind, id, runtime ? SIM_BACKUP_RUNTIME : SIM_BACKUP_PLAIN, request);
}

void sim_backup_replied(struct sim_cluster *c, const struct wg_effect *effect) {
    struct sim_backup_calls *calls = c->operator->backups;
    uint64_t request = effect->u.admin_reply.request_id;
    uint32_t status = effect->u.admin_reply.status;
    while (calls->first_open < calls->count && calls->calls[calls->first_open].over) {
        calls->first_open++;
    }
    for (uint32_t i = calls->first_open; i < calls->count; i++) {
        struct backup_call *call = &calls->calls[i];
        struct asked *asked = call->over ? NULL : &call->asked[effect->partition - 1];
        if (asked == NULL || (asked->request != request && asked->earlier != request)) {
            continue;
        }
        struct wg_backup_part *part = &call->parts[effect->partition - 1];
        asked->request = asked->request == request ? 0 : asked->request;
        if (part->answered || status == WG_NOT_LEADER || status == WG_CLOSED) {
            return; /* in the latter cases somebody is asked at the next look */
        }
        asked->backups = effect->u.admin_reply.backups == NULL
                             ? NULL
                             : wg_buf_ref(effect->u.admin_reply.backups);
        part->answered = true;
        part->status = status;
        part->created = effect->u.admin_reply.created;
        part->checkpoint = effect->u.admin_reply.checkpoint;
        part->backup_count = effect->u.admin_reply.backup_count;
        part->backups = asked->backups == NULL ? NULL : (const void *)asked->backups->bytes;
        if (!ask(c, call)) {
            answer(c, call);
        }
        return;
    }
}

void sim_backup_calls_end(struct sim_cluster *c) {
    struct sim_backup_calls *calls = c->operator->backups;
    for (uint32_t i = 0; i < calls->count; i++) {
        if (!calls->calls[i].over) {
            answer(c, &calls->calls[i]);
        }
    }
}

void sim_backup_calls_leave_schedule(struct sim_cluster *c) {
    struct sim_backup_calls *calls = c->operator->backups;
    for (uint32_t i = 0; i < calls->count; i++) {
        if (!calls->calls[i].over && calls->calls[i].step == SIM_NO_STEP) {
            end_call(c, &calls->calls[i]);
        }
    }
}
