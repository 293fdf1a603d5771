/* See stored_documents.h. */
#include "sim/storage_checks/stored_documents.h"

#include "sim/base/memory.h"
#include "sim/judges/committed_record.h"
#include "sim/sinks/services/services.h"

#include <string.h>

bool sim_asserts_documents(const struct sim_subject *subject) {
    const struct sim_exporter_options *options = subject->options;
    return options->assertion != NULL && !options->sink.is_readable && !options->sink.is_remote;
}

/* Takes over `head`. The document is copied as text, so that its numbers stay as they are. */
static void put_line(struct text *out, json_t *head, text_view document) {
    json_t *parsed = json_loadb(document.len == 0 ? "" : document.ptr, document.len,
                                JSON_DECODE_ANY | JSON_DECODE_INT_AS_REAL | JSON_ALLOW_NUL, NULL);
    json_t *quoted =
        parsed != NULL || document.len == 0 ? NULL : json_stringn(document.ptr, document.len);
    json_object_set_new(head, "document", quoted != NULL ? quoted : json_null());
    char *line = sim_must(json_dumps(head, JSON_COMPACT));
    if (parsed == NULL) {
        text_add(out, line);
    } else {
        text_put(out, (text_view){line, strlen(line) - strlen("null}")});
        size_t from = out->len;
        text_put(out, document);
        for (char *at = out->ptr + from; at < out->ptr + out->len; at++) {
            *at = (char)(*at == '\n' || *at == '\r' ? ' ' : *at);
        }
        text_add(out, "}");
    }
    text_add(out, "\n");
    free(line);
    json_decref(parsed);
    json_decref(head);
}

void sim_put_record_document(struct text *out, wg_partition_id partition, wg_position position,
                             text_view document) {
    put_line(out,
             sim_must(json_pack("{s:I, s:I}", "partitionId", (json_int_t)partition, "position",
                                (json_int_t)position)),
             document);
}

void sim_put_other_documents(struct text *out, const struct sim_services *services,
                             uint32_t exporter) {
    struct text list = {0};
    struct sim_listed_document each;
    sim_services_list(services, exporter, false, &list);
    for (text_view rest = text_all(&list); sim_listed_next(&rest, &each);) {
        json_t *head = sim_must(json_object());
        json_object_set_new(head, "index", json_string(each.index.ptr));
        json_object_set_new(head, "id", json_string(each.id.ptr));
        put_line(out, head, each.source);
    }
    text_free(&list);
}

void sim_list_stored_documents(struct sim_subject *subject, const struct sim_judges *judges,
                               const struct sim_services *services) {
    uint32_t service = subject->options->service;
    struct sim_feed all = sim_feed_of(&subject->offered);
    text_terminate(&subject->documents);
    for (size_t i = 0; i < all.count; i++) {
        const struct sim_offered_record *each = all.records[i];
        uint32_t copies = sim_stored_copies(judges, subject->index, each->partition,
                                            each->record.position, service != 0);
        for (copies *= service != 0 ? 1 : each->copies; copies > 0; copies--) {
            sim_put_record_document(&subject->documents, each->partition, each->record.position,
                                    (text_view){each->document, each->document_bytes});
        }
    }
    free(all.records);
    if (service != 0 && subject->scenario->services[service - 1].kind == SIM_SERVICE_SEARCH) {
        sim_put_other_documents(&subject->documents, services, subject->index);
    }
}
