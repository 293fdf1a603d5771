/* Moves the finished instances of one partition into indices that bear the date of their end.
 *
 * Always: a document is copied before it is deleted, and the list view goes last, so that a move
 * which was cut off is found again. An instance is taken only when all its records have had their
 * effects, which makes the first copy complete; no later one replaces it. Records that are exported
 * again bring back parts of archived instances: such stragglers are looked for and moved too. */
#include "exporters/camunda/parts.h"
#include "exporters/common/dates.h"

#define OF_INSTANCES "\"query\":{\"terms\":{\"processInstanceKey\":[%.*s]}}"
#define KEY_AND_END "\"_source\":[\"processInstanceKey\",\"endDate\"]"

enum { SWEEP_EVERY = 20 /* rounds, while there is work */, SWEEP_PAGE = 10000 /* documents */ };

/* --- moving ----------------------------------------------------------------------------------- */

static enum camunda_progress make_archive(struct camunda *self);

static enum camunda_progress next_family(struct camunda *self) {
    struct camunda_archiver *archiver = &self->archiver;
    if (archiver->family++ < CAMUNDA_LIST_VIEW) {
        return make_archive(self);
    }
    client_count(&self->client, archiver->sweeps ? "archiverStragglers" : "archiverMoves",
                 archiver->count);
    return CAMUNDA_WORKED;
}

static void begin_deletion(struct camunda *self) {
    text_format(client_begin(&self->client, "POST", "/%s/_delete_by_query?conflicts=proceed",
                             self->indices.names[self->archiver.family]),
                "{" OF_INSTANCES "}", TEXT_ARG(self->archiver.instances));
}

static void begin_copy(struct camunda *self) {
    const char *index = self->indices.names[self->archiver.family];
    bool overwrites = (self->options.quirks & CAMUNDA_ARCHIVE_OVERWRITTEN) != 0;
    text_format(client_begin(&self->client, "POST", "/_reindex?refresh=true"),
                "{\"conflicts\":\"proceed\",\"source\":{\"index\":\"%s\"," OF_INSTANCES "},"
                "\"dest\":{\"index\":\"%s%.*s\",\"op_type\":\"%s\"}}",
                index, TEXT_ARG(self->archiver.instances), index, TEXT_ARG(self->archiver.date),
                overwrites ? "index" : "create");
}

static enum camunda_progress delete_originals(struct camunda *self) {
    begin_deletion(self);
    return camunda_ask(&self->archiver.task, next_family);
}

/* Retention may have deleted the archive just before the copy, which then created it without a
 * policy. In OpenSearch the policy claims new indices itself. */
static enum camunda_progress apply_policy(struct camunda *self) {
    struct text archive = {.ptr = NULL};
    text_format(&archive, "%s%.*s", self->indices.names[self->archiver.family],
                TEXT_ARG(self->archiver.date));
    schema_begin_policy_setting(&self->client, &self->options.retention, text_terminate(&archive));
    text_free(&archive);
    return camunda_ask(&self->archiver.task, delete_originals);
}

static enum camunda_progress finish_copy(struct camunda *self) {
    int64_t found = scan_int_or(scan_get(self->client.answer, "total"), -1);
    if (found < 0) {
        client_fail(&self->client, "the response does not say what was copied");
        return CAMUNDA_FAILED;
    }
    if (found == 0) {
        return next_family(self);
    }
    bool needs_policy = self->options.retention.enabled && !self->client.is_opensearch;
    return needs_policy ? apply_policy(self) : delete_originals(self);
}

static enum camunda_progress copy_documents(struct camunda *self) {
    begin_copy(self);
    return camunda_ask(&self->archiver.task, finish_copy);
}

/* Each time: retention may have deleted it, and its template may have been lost. */
static enum camunda_progress make_archive(struct camunda *self) {
    struct camunda_archiver *archiver = &self->archiver;
    camunda_begin_index(&self->indices, &self->options, &self->client, archiver->family,
                        text_all(&archiver->date));
    return camunda_ask(&archiver->task, copy_documents);
}

/* Takes the instances that go to the same archive as the first one. */
static void choose_instances(struct camunda *self, text_view hits) {
    struct camunda_archiver *archiver = &self->archiver;
    struct date_period period = self->options.rollover;
    int64_t chosen = 0, end = 0;
    archiver->instances.len = archiver->date.len = archiver->count = 0;
    archiver->family = 0;
    for (struct scan hit = scan_items(hits); scan_next(&hit);) {
        if (date_parse(scan_text(scan_path(hit.value, text_of("_source.endDate"))), &end) &&
            (archiver->count == 0 || date_period_start(period, end) == chosen)) {
            chosen = date_period_start(period, end);
            archiver->count++;
            text_comma(&archiver->instances);
            text_int(&archiver->instances, camunda_hit_number(hit.value, "processInstanceKey"));
        }
    }
    date_format(&archiver->date, period.ms % 86400000 == 0 ? "yyyy-MM-dd" : "yyyy-MM-dd-HH-mm",
                chosen);
}

/* --- stragglers ------------------------------------------------------------------------------- */

static enum camunda_progress end_page(struct camunda *self) {
    self->archiver.swept_to = self->archiver.page_end;
    return self->archiver.swept_to == 0 ? CAMUNDA_IDLE : CAMUNDA_WORKED;
}

static struct text *begin_archive_search(struct camunda *self) {
    return client_begin(&self->client, "POST", "/%s" CAMUNDA_DATED "/_search",
                        self->indices.names[CAMUNDA_LIST_VIEW]);
}

static enum camunda_progress move_stragglers(struct camunda *self) {
    text_view hits = TEXT_NONE;
    if (!camunda_hits(self, &hits)) {
        return CAMUNDA_FAILED;
    }
    choose_instances(self, hits);
    return self->archiver.count > 0 ? make_archive(self) : end_page(self);
}

static enum camunda_progress find_them_archived(struct camunda *self) {
    struct camunda_archiver *archiver = &self->archiver;
    int64_t count = 0, last = 0;
    text_view hits = TEXT_NONE;
    if (!camunda_hits(self, &hits)) {
        return CAMUNDA_FAILED;
    }
    struct text *body = begin_archive_search(self);
    text_format(body, "{\"size\":%lld," KEY_AND_END ",\"query\":{\"ids\":{\"values\":[",
                (long long)archiver->task.batch_size);
    for (struct scan hit = scan_items(hits); scan_next(&hit); count++) {
        int64_t instance = camunda_hit_number(hit.value, "processInstanceKey");
        if (instance != last) {
            text_comma(body);
            text_format(body, "\"%lld\"", (long long)instance);
        }
        last = instance;
    }
    text_add(body, "]}}}");
    archiver->page_end = count == SWEEP_PAGE ? last : 0;
    return count == 0 ? end_page(self) : camunda_ask(&archiver->task, move_stragglers);
}

static enum camunda_progress find_older_documents(struct camunda *self) {
    struct camunda_archiver *archiver = &self->archiver;
    text_view hits = TEXT_NONE;
    if (!camunda_hits(self, &hits)) {
        return CAMUNDA_FAILED;
    }
    struct scan youngest = scan_items(hits);
    if (!scan_next(&youngest)) {
        return CAMUNDA_IDLE;
    }
    text_format(client_begin(&self->client, "POST", "/%s/_search", self->indices.runtime),
                "{\"size\":%d,\"sort\":[\"processInstanceKey\"],"
                "\"_source\":[\"processInstanceKey\"],\"query\":{\"bool\":{\"filter\":["
                "{\"range\":{\"processInstanceKey\":{\"gt\":%lld,\"lte\":%lld}}},"
                "{\"term\":{\"partitionId\":%d}}]}}}",
                SWEEP_PAGE, (long long)archiver->swept_to,
                (long long)camunda_hit_number(youngest.value, "processInstanceKey"),
                self->partition);
    return camunda_ask(&archiver->task, find_them_archived);
}

static enum camunda_progress find_youngest_archived(struct camunda *self) {
    self->archiver.sweeps = true;
    self->archiver.rounds_unswept = 0;
    text_format(begin_archive_search(self),
                "{\"size\":1,\"sort\":[{\"processInstanceKey\":\"desc\"}]," KEY_AND_END
                ",\"query\":{\"term\":{\"partitionId\":%d}}}",
                self->partition);
    return camunda_ask(&self->archiver.task, find_older_documents);
}

/* --- finished instances ----------------------------------------------------------------------- */

static enum camunda_progress move_finished(struct camunda *self) {
    text_view hits = TEXT_NONE;
    if (!camunda_hits(self, &hits)) {
        return CAMUNDA_FAILED;
    }
    choose_instances(self, hits);
    return self->archiver.count > 0 ? make_archive(self) : find_youngest_archived(self);
}

/* Of the list view's documents only instances have an end. It is the search engine's clock that
 * counts: the next leader's may be behind, and would leave a move half done. */
static enum camunda_progress find_finished(struct camunda *self) {
    struct camunda_archiver *archiver = &self->archiver;
    text_format(
        client_begin(&self->client, "POST", "/%s/_search", self->indices.names[CAMUNDA_LIST_VIEW]),
        "{\"size\":%lld,\"sort\":[\"endDate\"]," KEY_AND_END ",\"query\":{\"bool\":{\"filter\":["
        "{\"term\":{\"partitionId\":%d}},{\"range\":{\"endDate\":{\"lte\":\"now-%llds\"}}},"
        "{\"range\":{\"position\":{\"lte\":%lld}}}]}}}",
        (long long)archiver->task.batch_size, self->partition,
        (long long)(self->options.wait_ms / 1000), (long long)archiver->round_end);
    return camunda_ask(&archiver->task, move_finished);
}

enum camunda_progress camunda_archive(struct camunda *self) {
    struct camunda_archiver *archiver = &self->archiver;
    archiver->round_end = camunda_settled_position(self);
    archiver->sweeps = false;
    bool sweep_is_due = ++archiver->rounds_unswept > SWEEP_EVERY;
    return camunda_refresh(self, &archiver->task,
                           sweep_is_due ? find_youngest_archived : find_finished);
}
