/* Checker operator-view, after a restore: it follows the restored log. Unless the indices went back
 * to a dump, it remembers which documents the discarded records have affected. After a copy,
 * it takes over what the checker of the source knows. */
#include "sim/sinks/search_checks/view.h"

bool view_is_stale(struct operator_view *view, enum truth_family family, text_view id) {
    struct search_id_key key = search_id_key_of(id, TEXT_NONE, 1);
    return search_id_find(&view->stale[family], &key) != SEARCH_NO_ID;
}

/* The marks for an incident are derived from its document, so they are stale if that is. */
void view_note_stale(struct operator_view *view) {
    struct truth *truth = &view->truth;
    for (uint32_t i = 0; i < truth->effects.changed_count; i++) {
        uint32_t number = truth->effects.changed[i];
        enum truth_family family = truth_at(truth, number)->family;
        if (view->stale[family].entries.count == 0 ||
            !view_is_stale(view, family, truth_id(truth, number, &view->buffer))) {
            continue;
        }
        uint32_t whole = truth_find(truth, TRUTH_CASE, text_all(&view->buffer));
        truth_make_stale(truth, &number, 1);
        truth_make_stale(truth, &whole, whole != SEARCH_NO_ID);
        truth_make_stale(truth, truth->effects.marked, truth->effects.marked_count);
    }
}

static void add_stale(struct operator_view *view, enum truth_family family, text_view id) {
    if (!view_is_stale(view, family, id)) {
        struct search_id_key key = search_id_key_of(id, TEXT_NONE, 1);
        search_id_add(&view->stale[family], &key, 0);
    }
}

static void remember_stale(struct operator_view *view) {
    for (uint32_t i = 0; i < view->truth.entities.count; i++) {
        struct truth_entity entity = *truth_at(&view->truth, i);
        if (entity.is_stale && entity.family != TRUTH_CASE) {
            add_stale(view, entity.family, truth_id(&view->truth, i, &view->buffer));
        }
    }
}

/* What the archiver and retention did to a case does not follow from the log. */
static void inherit_cases(struct operator_view *view, struct truth *old) {
    for (uint32_t i = 0; i < view->truth.entities.count; i++) {
        if (truth_at(&view->truth, i)->family == TRUTH_CASE) {
            text_view id = truth_id(&view->truth, i, &view->buffer);
            struct truth_entity before = *truth_at(old, truth_find(old, TRUTH_CASE, id));
            struct truth_entity *whole = truth_edit(&view->truth, i);
            whole->is_archived = before.is_archived;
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
            walk_finder_init(&view->document, view->hit.source);
            view_note_stored(view, number, index, &view->document);
        }
    }
}

static void rebuild(struct operator_view *view, struct truth *old) {
    truth_init(&view->truth, true, view->truth.preview_bytes);
    for (wg_partition_id p = 1; p <= view->engine->partitions; p++) {
        view_drop_duties(&view->partitions[p]);
    }
    for (uint32_t i = 0; i < old->log.count; i++) {
        struct wg_record record;
        wg_partition_id partition = truth_hear_again(&view->truth, old, i, &record);
        wg_position *heard = &view->partitions[partition].heard;
        *heard = record.position > *heard ? record.position : *heard;
        view_note_stale(view);
        view_add_duties(view, partition, &record);
    }
    inherit_cases(view, old);
    for (struct search_index *index = view->engine->indices; index != NULL; index = index->next) {
        note_documents(view, index);
    }
}

void operator_view_restored(struct operator_view *view, bool from_dump) {
    for (wg_partition_id p = 1; p <= view->engine->partitions; p++) {
        struct partition_view *own = &view->partitions[p];
        wg_position last = sim_service_last_position(view->engine->service, p);
        own->heard = 0; /* `last` may be in a gap, whose records are delivered for the first time */
        own->redelivered_to = last < own->redelivered_to ? last : own->redelivered_to;
        truth_cut_log(&view->truth, p, last, !from_dump);
    }
    remember_stale(view);
    struct truth old = view->truth;
    rebuild(view, &old);
    truth_done(&old);
}

void operator_view_copied(struct operator_view *view, struct operator_view *source) {
    for (wg_partition_id p = 1; p <= view->engine->partitions; p++) {
        view->partitions[p].heard = source->partitions[p].heard;
    }
    for (enum truth_family family = 0; family < TRUTH_FAMILIES; family++) {
        const struct search_id_table *stale = &source->stale[family];
        for (uint32_t i = 0; i < stale->entries.count; i++) {
            struct search_id_entry id = *search_id_at(stale, i);
            add_stale(view, family,
                      sim_paged_text(&stale->text, id.text_at, id.id_len, &view->buffer));
        }
    }
    struct truth old = view->truth;
    rebuild(view, &source->truth);
    truth_done(&old);
}
