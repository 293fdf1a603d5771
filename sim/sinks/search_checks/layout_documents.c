/* Checker search-layout, for documents: their index, ID and routing, and how many of them a request
 * has. Samples of records are compared with the log; operator-view does that for entities. */
#include "sim/judges/rule.h"
#include "sim/sinks/search_checks/layout.h"

#define SAMPLE_EVERY 7 /* documents or positions; all of them would cost too much */

struct record_head {
    text_view partition, position, timestamp, version, value_type;
};

static struct record_head head_of(text_view source) {
    struct record_head head = {.partition = TEXT_NONE};
    uint32_t missing = 5;
    for (struct walk member = walk_members(source); missing > 0 && walk_next(&member);) {
        text_view *place = text_is(member.name, "partitionId")     ? &head.partition
                           : text_is(member.name, "position")      ? &head.position
                           : text_is(member.name, "timestamp")     ? &head.timestamp
                           : text_is(member.name, "brokerVersion") ? &head.version
                           : text_is(member.name, "valueType")     ? &head.value_type
                                                                   : NULL;
        if (place != NULL) {
            *place = walk_text(member.value);
            missing--;
        }
    }
    return head;
}

static void put_index_name(struct text *out, const struct layout_plan *plan,
                           const struct record_head *head) {
    text_put(out, plan->prefix);
    text_add(out, "_");
    for (size_t i = 0; i < head->value_type.len; i++) {
        char letter = head->value_type.ptr[i];
        letter = (char)(letter == '_' ? '-' : letter - 'A' + 'a');
        text_put(out, (text_view){&letter, 1});
    }
    text_add(out, "_");
    text_put(out, head->version);
    text_add(out, "_");
    calendar_put(out, plan->date_pattern, walk_int_or(head->timestamp, 0));
}

/* A record is delivered before it is written, so the sample is never one of a discarded log. */
void search_layout_witness(struct search_layout *layout, uint32_t exporter,
                           wg_partition_id partition, const struct wg_record *record) {
    struct layout_exporter *own = &layout->exporters[exporter];
    struct layout_writer *writer = &own->writers[partition];
    if (record->position <= writer->sampled) {
        writer->sampled = 0;
    }
    if (own->is_checked && !own->plan.is_camunda && writer->sampled == 0 &&
        record->position % SAMPLE_EVERY == 0) {
        text_view json = record_text_of(&layout->record, partition, record);
        writer->sampled = record->position;
        writer->sample.len = 0;
        text_put(&writer->sample, search_normalize_escapes(json, &layout->name));
    }
}

static void compare_sample(struct search_layout *layout, wg_position position, text_view source) {
    struct layout_writer *writer = &layout->sender->writers[layout->request->partition];
    bool is_sampled =
        position == writer->sampled && !sim_service_exceeds_budget(layout->engine->service);
    if (position >= writer->sampled) {
        writer->sampled = 0;
    }
    struct walk member = walk_members(is_sampled ? text_all(&writer->sample) : TEXT_NONE);
    struct walk_finder document;
    walk_finder_init(&document, source);
    while (walk_next(&member)) {
        if (!text_equal(walk_finder_find(&document, member.name), member.value)) {
            layout_report(layout, "record-differs",
                          "wrote record %lld with another `%.*s` than the log has",
                          (long long)position, TEXT_ARG(member.name));
        }
    }
}

/* It is the last property. record-sequence compares it with those of other records. */
static void check_sequence(struct search_layout *layout, text_view position, text_view source) {
    size_t at = source.len;
    while (at > 0 && source.ptr[at - 1] != ':') {
        at--;
    }
    int64_t sequence = walk_int_or(text_between(source.ptr + at, source.ptr + source.len - 1), 0);
    if (sequence < 1 || wg_key_partition(sequence - 1) != layout->request->partition) {
        layout_report(layout, "wrong-sequence",
                      "wrote record %.*s with the sequence %lld, which is not one of partition %u",
                      TEXT_ARG(position), (long long)sequence, layout->request->partition);
    }
}

static void check_record(struct search_layout *layout, const struct search_write *write,
                         text_view source) {
    const struct layout_plan *plan = &layout->sender->plan;
    struct record_head head = head_of(source);
    text_view position = write->id, partition = text_cut(&position, '-');
    layout->name.len = 0;
    put_index_name(&layout->name, plan, &head);
    if (!text_equal(write->index, text_all(&layout->name))) {
        layout_report(layout, "wrong-index", "wrote record %.*s to %.*s instead of %.*s",
                      TEXT_ARG(head.position), TEXT_ARG(write->index), TEXT_ARG(layout->name));
    }
    if (!text_equal(partition, head.partition) || !text_equal(position, head.position) ||
        !text_equal(write->routing, head.partition)) {
        layout_report(layout, "wrong-id",
                      "wrote record %.*s of partition %.*s with the ID \"%.*s\" and the routing "
                      "\"%.*s\"",
                      TEXT_ARG(head.position), TEXT_ARG(head.partition), TEXT_ARG(write->id),
                      TEXT_ARG(write->routing));
    }
    check_sequence(layout, head.position, source);
    compare_sample(layout, walk_int_or(head.position, 0), source);
    if (layout->bulk_bytes >= plan->bulk_bytes) {
        layout_report(layout, "bulk-exceeds-memory-limit",
                      "added record %.*s to a bulk of %lld bytes, but bulk.memoryLimit is %lld",
                      TEXT_ARG(head.position), (long long)layout->bulk_bytes,
                      (long long)plan->bulk_bytes);
    }
    layout->bulk_bytes += (int64_t)source.len;
}

/* Parents and children must be in one shard; other documents are fetched by their ID alone. What
 * was sent counts, because after a restore it may be merged into a discarded log's document. */
static void check_entity(struct search_layout *layout, const struct search_write *write,
                         const struct layout_name *name) {
    text_view source =
        write->action == SEARCH_UPDATE ? walk_get(write->body, "upsert") : write->body;
    bool is_routed = search_name_fits(text_of("*-list-view-*,tasklist-task-*"), name->family);
    text_view routing = is_routed ? walk_get(source, "processInstanceKey") : TEXT_NONE;
    if (source.len > 0 && !text_equal(write->routing, routing)) {
        layout_report(layout, "wrong-routing",
                      "wrote document %.*s to %.*s with the routing \"%.*s\" instead of \"%.*s\"",
                      TEXT_ARG(write->id), TEXT_ARG(write->index), TEXT_ARG(write->routing),
                      TEXT_ARG(routing));
    }
}

void layout_on_write(void *ctx, const struct search_write *write, text_view source) {
    struct search_layout *layout = ctx;
    struct layout_name name;
    if (layout->request == NULL) {
        return;
    }
    sim_service_weigh(layout->engine->service, RULE_SEARCH_LAYOUT);
    if (!layout_parse_name(&layout->sender->plan, text_all(&write->target->name), &name)) {
        /* A purge runs outside any build, and an upgrade may have changed the prefix. */
        if (!layout->request->is_purge || !layout->sender->has_upgrades) {
            layout_report(layout, "foreign-document-changed",
                          "changed a document in %.*s, which is not its own",
                          TEXT_ARG(write->target->name));
        }
    } else if (source.len > 0 && layout->sender->plan.is_camunda) {
        check_entity(layout, write, &name);
    } else if (source.len > 0) {
        check_record(layout, write, source);
    }
    if (write->target->has_checked_mapping && layout->documents++ % SAMPLE_EVERY == 0) {
        layout_check_types(layout, write->target, source);
    }
}

static void check_archive_batch(struct search_layout *layout) {
    text_view body = {layout->request->body, layout->request->body_bytes};
    text_view keys = walk_path(body, text_of("source.query.terms.processInstanceKey"));
    int64_t count = 0;
    for (struct walk key = walk_items(keys); walk_next(&key);) {
        count++;
    }
    if (count > layout->sender->plan.archive_batch) {
        layout_report(layout, "archive-batch-too-large",
                      "archived %lld instances at once, but history.rolloverBatchSize is %lld",
                      (long long)count, (long long)layout->sender->plan.archive_batch);
    }
}

/* For `camunda`, the last record of a bulk may add two documents, and the bulks of the incident
 * task have no positions. */
void layout_check_batch(struct search_layout *layout, const struct sim_service_answer *answer) {
    const struct layout_plan *plan = &layout->sender->plan;
    if (strcmp(layout->request->path, "/_reindex") == 0) {
        check_archive_batch(layout);
    } else if ((!plan->is_camunda || layout->request->position_count > 0) &&
               (int64_t)answer->documents - plan->is_camunda > plan->bulk_size) {
        layout_report(layout, "bulk-exceeds-size",
                      "sent a bulk of %u documents, but bulk.size is %lld", answer->documents,
                      (long long)plan->bulk_size);
    }
}
