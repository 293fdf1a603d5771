/* Marks the instances and flow nodes that have an open incident, and makes PENDING incidents
 * ACTIVE. The post-importer queue says where to look; what to write follows from the incidents that
 * are open by then.
 *
 * A document is read before those incidents, and written only if nobody has written it since. So
 * the mark of a leader that was deposed in mid-round cannot replace a newer one. */
#include "exporters/camunda/parts.h"

int64_t camunda_settled_position(struct camunda *self) {
    struct camunda_incidents *incidents = &self->incidents;
    if (incidents->last_queued <= incidents->done) {
        incidents->done = self->flushed;
    }
    return incidents->done;
}

static enum camunda_progress end_round(struct camunda *self) {
    struct camunda_incidents *incidents = &self->incidents;
    if (incidents->updates > 0 && !search_bulk_was_taken(&self->client, incidents->updates)) {
        return CAMUNDA_FAILED;
    }
    client_count(&self->client, "incidentUpdates", incidents->updates);
    incidents->done = incidents->round_end;
    incidents->after.len = 0;
    text_put(&incidents->after, text_all(&incidents->round_after));
    camunda_acknowledge(self);
    return CAMUNDA_WORKED;
}

/* The source of an open incident of that instance or flow node. */
static text_view incident_at(text_view open, text_view source) {
    int64_t key = scan_int_or(scan_get(source, "key"), 0);
    int64_t instance = scan_int_or(scan_get(source, "processInstanceKey"), 0);
    for (struct scan hit = scan_items(open); scan_next(&hit);) {
        if (camunda_hit_number(hit.value, "processInstanceKey") == instance &&
            (key == instance || camunda_hit_number(hit.value, "flowNodeInstanceKey") == key)) {
            return scan_get(hit.value, "_source");
        }
    }
    return TEXT_NONE;
}

static void put_member(struct text *out, const char *name, text_view value) {
    text_format(out, ",\"%s\":", name);
    text_put(out, value.len > 0 ? value : text_of("null"));
}

static void put_mark(struct text *lines, text_view source, bool is_flow_node, text_view open) {
    text_view activity = scan_get(source, "activityState");
    bool is_active = text_is(activity.len > 0 ? activity : scan_get(source, "state"), "\"ACTIVE\"");
    text_view incident = is_active ? incident_at(open, source) : TEXT_NONE;
    text_add(lines, incident.len > 0 ? "\"incident\":true" : "\"incident\":false");
    if (is_flow_node) {
        put_member(lines, "incidentKey", scan_get(incident, "key"));
    } else if (activity.len > 0) {
        put_member(lines, "errorMessage", scan_get(incident, "errorMessage"));
    }
}

/* Also a mark that stays is written, for that is what makes an older write fail. */
static void put_update(struct camunda *self, struct text *lines, text_view hit, text_view open) {
    text_view index = scan_get(hit, "_index"), source = scan_get(hit, "_source");
    bool is_incident = text_is(scan_text(index), self->indices.names[CAMUNDA_INCIDENT]);
    if (is_incident && !text_is(scan_get(source, "state"), "\"PENDING\"")) {
        return;
    }
    text_format(lines, "{\"update\":{\"if_seq_no\":%lld",
                (long long)scan_int_or(scan_get(hit, "_seq_no"), 0));
    put_member(lines, "if_primary_term", scan_get(hit, "_primary_term"));
    put_member(lines, "_index", index);
    put_member(lines, "_id", scan_get(hit, "_id"));
    put_member(lines, "routing", scan_get(hit, "_routing"));
    text_add(lines, "}}\n{\"detect_noop\":false,\"doc\":{");
    if (is_incident) {
        text_add(lines, "\"state\":\"ACTIVE\"");
    } else {
        put_mark(lines, source, text_is(scan_text(index), self->indices.names[CAMUNDA_FLOW_NODE]),
                 open);
    }
    text_add(lines, "}}\n");
    self->incidents.updates++;
}

static enum camunda_progress write_marks(struct camunda *self) {
    struct camunda_incidents *incidents = &self->incidents;
    text_view open = TEXT_NONE;
    if (!camunda_hits(self, &open)) {
        return CAMUNDA_FAILED;
    }
    struct text *lines = client_begin(&self->client, "POST", SEARCH_BULK_PATH);
    for (struct scan hit = scan_items(text_all(&incidents->targets)); scan_next(&hit);) {
        put_update(self, lines, hit.value, open);
    }
    return incidents->updates == 0 ? end_round(self) : camunda_ask(&incidents->task, end_round);
}

static const char *all_hits(const struct camunda *self) {
    return (self->options.quirks & CAMUNDA_DEFAULT_SEARCH_SIZE) != 0 ? "" : "\"size\":10000,";
}

/* The documents name the instances: the keys in an entry that a restore has left behind may belong
 * to other instances by now. */
static enum camunda_progress find_open_incidents(struct camunda *self) {
    struct camunda_incidents *incidents = &self->incidents;
    text_view hits = TEXT_NONE;
    if (!camunda_hits(self, &hits)) {
        return CAMUNDA_FAILED;
    }
    text_put(&incidents->targets, hits);
    struct text *body =
        client_begin(&self->client, "POST", "/%s/_search", self->indices.names[CAMUNDA_INCIDENT]);
    text_format(body, "{%s\"query\":{\"bool\":{\"filter\":{\"terms\":{\"processInstanceKey\":[",
                all_hits(self));
    for (struct scan hit = scan_items(text_all(&incidents->targets)); scan_next(&hit);) {
        text_comma(body);
        text_int(body, camunda_hit_number(hit.value, "processInstanceKey"));
    }
    text_add(body, "]}},\"must_not\":{\"term\":{\"state\":\"RESOLVED\"}}}},\"_source\":"
                   "[\"key\",\"processInstanceKey\",\"flowNodeInstanceKey\",\"errorMessage\"]}");
    return camunda_ask(&incidents->task, write_marks);
}

static void note_entry(struct camunda_incidents *incidents, text_view hit) {
    int64_t instance = camunda_hit_number(hit, "processInstanceKey");
    text_comma(&incidents->ids);
    text_format(&incidents->ids, "\"%lld\",\"%lld\",\"%lld\"", (long long)instance,
                (long long)camunda_hit_number(hit, "flowNodeInstanceKey"),
                (long long)camunda_hit_number(hit, "key"));
}

static enum camunda_progress find_targets(struct camunda *self) {
    struct camunda_incidents *incidents = &self->incidents;
    text_view hits = TEXT_NONE, last = TEXT_NONE;
    int64_t count = 0;
    if (!camunda_hits(self, &hits)) {
        return CAMUNDA_FAILED;
    }
    for (struct scan hit = scan_items(hits); scan_next(&hit); count++) {
        note_entry(incidents, hit.value);
        last = hit.value;
    }
    if (count == 0) {
        return end_round(self);
    }
    if (count >= incidents->task.batch_size) {
        incidents->round_end = camunda_hit_number(last, "position") - 1;
        text_put(&incidents->round_after, scan_get(last, "sort"));
    }
    text_format(client_begin(&self->client, "POST", "/%s,%s,%s/_search",
                             self->indices.names[CAMUNDA_LIST_VIEW],
                             self->indices.names[CAMUNDA_FLOW_NODE],
                             self->indices.names[CAMUNDA_INCIDENT]),
                "{%s\"query\":{\"ids\":{\"values\":[%.*s]}},\"seq_no_primary_term\":true,"
                "\"_source\":[\"key\",\"state\",\"activityState\",\"processInstanceKey\"]}",
                all_hits(self), TEXT_ARG(incidents->ids));
    return camunda_ask(&incidents->task, find_open_incidents);
}

static enum camunda_progress read_queue(struct camunda *self) {
    struct camunda_incidents *incidents = &self->incidents;
    struct text *body =
        client_begin(&self->client, "POST", "/%s/_search", self->indices.names[CAMUNDA_QUEUE]);
    text_format(body,
                "{\"size\":%lld,\"sort\":[\"position\",\"key\",\"flowNodeInstanceKey\"],"
                "\"query\":{\"bool\":{\"filter\":[{\"term\":{\"partitionId\":%d}},"
                "{\"range\":{\"position\":{\"gt\":%lld,\"lte\":%lld}}}]}}",
                (long long)incidents->task.batch_size, self->partition, (long long)incidents->done,
                (long long)incidents->round_end);
    if (incidents->after.len > 0) {
        put_member(body, "search_after", text_all(&incidents->after));
    }
    text_add(body, "}");
    return camunda_ask(&incidents->task, find_targets);
}

/* Entries behind the last flush may be there without their incidents, from a bulk that failed. */
enum camunda_progress camunda_update_incidents(struct camunda *self) {
    struct camunda_incidents *incidents = &self->incidents;
    if (camunda_settled_position(self) >= self->flushed) {
        return CAMUNDA_IDLE;
    }
    incidents->round_end = self->flushed;
    incidents->ids.len = incidents->round_after.len = incidents->targets.len = 0;
    incidents->updates = 0;
    return camunda_refresh(self, &incidents->task, read_queue);
}
