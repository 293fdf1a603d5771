/* Checker operator-view, after a restore: it follows the restored log if the indices went back to a
 * dump, and otherwise leaves out the cases that documents of the discarded log may disturb. */
#include "sim/sinks/search_checks/view.h"

static void mark_disturbed(struct operator_view *view, wg_partition_id partition,
                           wg_position last) {
    view->partitions[partition].reused_to = view->partitions[partition].highest_key;
    for (uint32_t i = 0; i < view->truth.entities.count; i++) {
        const struct truth_entity *whole = truth_at(&view->truth, i);
        if (whole->family == TRUTH_CASE && whole->partition == partition &&
            (!whole->has_ended || whole->last_position > last)) {
            truth_edit(&view->truth, i)->is_disturbed = true;
        }
    }
}

/* What earlier restores and retention did to a case does not follow from the log. */
static void inherit_cases(struct operator_view *view, struct truth *old) {
    for (uint32_t i = 0; i < view->truth.entities.count; i++) {
        if (truth_at(&view->truth, i)->family == TRUTH_CASE) {
            text_view id = truth_id(&view->truth, i, &view->buffer);
            struct truth_entity before = *truth_at(old, truth_find(old, TRUTH_CASE, id));
            struct truth_entity *whole = truth_edit(&view->truth, i);
            whole->is_disturbed = before.is_disturbed;
            whole->is_reported = before.is_reported;
            whole->has_expired = before.has_expired && whole->has_ended;
        }
    }
}

static void note_documents(struct operator_view *view, struct search_index *index) {
    enum truth_family family = view_family_of(view, index);
    for (uint32_t i = 0; family != TRUTH_FAMILIES && i < search_index_count(index); i++) {
        search_index_load(index, i, search_index_newest(index, i).serial, &view->hit);
        uint32_t number = truth_find(&view->truth, family, view->hit.id);
        if (number != SEARCH_NO_ID && view->hit.source.len > 0) {
            view_note_stored(view, number, index, view->hit.source);
        }
    }
}

static void rebuild(struct operator_view *view) {
    struct truth old = view->truth;
    truth_init(&view->truth, true, view->truth.preview_bytes);
    for (wg_partition_id p = 1; p <= view->engine->partitions; p++) {
        view_drop_duties(&view->partitions[p], 0);
    }
    for (uint32_t i = 0; i < old.log.count; i++) {
        struct wg_record record;
        wg_partition_id partition = truth_hear_again(&view->truth, &old, i, &record);
        view_add_duties(view, partition, &record);
    }
    inherit_cases(view, &old);
    truth_done(&old);
    for (struct search_index *index = view->engine->indices; index != NULL; index = index->next) {
        note_documents(view, index);
    }
}

void operator_view_restored(struct operator_view *view, bool from_dump) {
    for (wg_partition_id p = 1; p <= view->engine->partitions; p++) {
        struct partition_view *own = &view->partitions[p];
        wg_position last = sim_service_last_position(view->engine->service, p);
        if (own->heard <= last) {
            continue; /* nothing that was discarded has reached the exporter */
        }
        own->heard = last;
        own->redelivered_to = last < own->redelivered_to ? last : own->redelivered_to;
        view_drop_duties(own, last);
        truth_cut_log(&view->truth, p, last);
        if (!from_dump) {
            mark_disturbed(view, p, last);
        }
    }
    if (from_dump) {
        rebuild(view);
    }
}
