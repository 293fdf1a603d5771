/* Keeps documents in the order of their arrival, and drops the oldest (documents.h). */
#include "sim/cli/live/documents.h"

#include <stdlib.h>

struct document {
    uint64_t identity;
    struct text text;
};

static void drop_oldest(struct live_documents *documents) {
    struct document *oldest = judge_deque_at(&documents->kept, 0);
    uint64_t last = 0;
    if (judge_map_get(&documents->numbers, oldest->identity, &last) && last == documents->dropped) {
        judge_map_remove(&documents->numbers, oldest->identity);
    }
    documents->bytes -= sizeof *oldest + oldest->text.len;
    documents->dropped++;
    text_free(&oldest->text);
    judge_deque_pop_front(&documents->kept, 1);
}

void live_documents_add(struct live_documents *documents, struct sim_held_record record,
                        text_view text) {
    if (text.len == 0) {
        return;
    }
    uint64_t identity = sim_record_identity(&record);
    documents->kept.elem = sizeof(struct document);
    judge_map_put(&documents->numbers, identity, documents->dropped + documents->kept.count);
    struct document *added = judge_deque_push(&documents->kept);
    added->identity = identity;
    text_put(&added->text, text);
    documents->bytes += sizeof *added + text.len;
    while (documents->bytes > (size_t)LIVE_DOCUMENTS_MIB << 20) {
        drop_oldest(documents);
    }
}

text_view live_documents_find(const struct live_documents *documents,
                              struct sim_held_record record) {
    uint64_t number = 0;
    if (!judge_map_get(&documents->numbers, sim_record_identity(&record), &number)) {
        return text_of("");
    }
    const struct document *found =
        judge_deque_at(&documents->kept, (uint32_t)(number - documents->dropped));
    return text_all(&found->text);
}

void live_documents_done(struct live_documents *documents) {
    while (documents->kept.count > 0) {
        drop_oldest(documents);
    }
    judge_deque_free(&documents->kept);
    judge_map_free(&documents->numbers);
}
