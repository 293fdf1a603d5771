/* Runs the tasks in the background. A round that fails anywhere begins anew, so each is written to
 * be cut off and repeated at any step. */
#include "exporters/camunda/parts.h"

#define LONGEST_ERROR_DELAY_MS 10000

static void pause_after(struct camunda *self, struct camunda_task *task,
                        enum camunda_progress progress) {
    int64_t longest =
        progress == CAMUNDA_FAILED ? LONGEST_ERROR_DELAY_MS : task->pace->longest_delay_ms;
    int64_t longer = task->delay_ms + (task->delay_ms + 4) / 5;
    task->delay_ms = longer < longest ? longer : longest;
    if (progress == CAMUNDA_WORKED || task->delay_ms < task->pace->delay_ms) {
        task->delay_ms = task->pace->delay_ms;
    }
    task->next = NULL;
    self->client.host->schedule(self->client.ctx, task->timer, task->delay_ms * 1000000);
}

void camunda_task_start(struct camunda *self, struct camunda_task *task) {
    task->batch_size = task->pace->batch_size;
    pause_after(self, task, CAMUNDA_WORKED);
}

static enum camunda_progress take_step(struct camunda *self, struct camunda_task *task) {
    struct search_client *client = &self->client;
    if (task->next == NULL) {
        return task->first(self);
    }
    bool is_done = client_take(client, task->timer) ||
                   client_was_refused(client, "resource_already_exists_exception");
    if (client->status == 413) {
        task->batch_size = (task->batch_size + 1) / 2;
    }
    return is_done && client_answer_is_complete(client) ? task->next(self) : CAMUNDA_FAILED;
}

void camunda_task_go_on(struct camunda *self, struct camunda_task *task) {
    enum camunda_progress progress = take_step(self, task);
    if (progress == CAMUNDA_ASKS && client_start(&self->client, task->timer)) {
        return;
    }
    if (progress == CAMUNDA_ASKS || progress == CAMUNDA_FAILED) {
        client_log(&self->client, CLIENT_WARNING, task->failure);
        client_count(&self->client, "failedTaskRounds", 1);
        progress = CAMUNDA_FAILED;
    } else {
        task->batch_size = 2 * task->batch_size < task->pace->batch_size ? 2 * task->batch_size
                                                                         : task->pace->batch_size;
    }
    pause_after(self, task, progress);
}

enum camunda_progress camunda_ask(struct camunda_task *task, camunda_step next) {
    task->next = next;
    return CAMUNDA_ASKS;
}

enum camunda_progress camunda_refresh(struct camunda *self, struct camunda_task *task,
                                      camunda_step next) {
    if ((self->options.quirks & CAMUNDA_READS_WITHOUT_REFRESH) != 0) {
        return next(self);
    }
    client_begin(&self->client, "POST", "/%s/_refresh", self->indices.runtime);
    return camunda_ask(task, next);
}

bool camunda_hits(struct camunda *self, text_view *ret_hits) {
    *ret_hits = scan_path(self->client.answer, text_of("hits.hits"));
    return scan_begins(*ret_hits, '[') ||
           client_fail(&self->client, "the search response has no hits");
}

int64_t camunda_hit_number(text_view hit, const char *field) {
    return scan_int_or(scan_get(scan_get(hit, "_source"), field), -1);
}
