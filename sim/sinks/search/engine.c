/* The life of the search engine between requests: time that passes, and faults that take it back
 * to an earlier moment. */
#include "sim/sinks/search/engine.h"

#include <stdlib.h>

void search_engine_init(struct search_engine *engine, struct sim_service *service,
                        const struct sim_service_options *options) {
    const struct sim_scenario *scenario = sim_service_scenario(service);
    *engine = (struct search_engine){.service = service,
                                     .options = options,
                                     .copied_at = WG_TIME_NEVER,
                                     .exporters = scenario->exporter_count,
                                     .partitions = scenario->cluster.partitions};
    size_t streams = (size_t)engine->exporters * engine->partitions;
    engine->streams = sim_must_zeros((streams + 1) * sizeof *engine->streams);
    for (size_t i = 0; i < streams; i++) {
        engine->streams[i].stored_at.elem = sizeof(wg_time);
        const char *type = scenario->exporters[i / engine->partitions].type;
        engine->streams[i].names_positions = type != NULL && strcmp(type, "camunda") == 0;
    }
}

static void free_indices(struct search_index **list) {
    while (*list != NULL) {
        struct search_index *index = *list;
        *list = index->next;
        search_index_free(index);
    }
}

static void drop_newest_entry(struct search_engine *engine) {
    struct search_entry *entry = engine->entries;
    engine->entries = entry->older;
    text_free(&entry->name);
    text_free(&entry->body);
    free(entry);
}

void search_engine_done(struct search_engine *engine) {
    free_indices(&engine->indices);
    free_indices(&engine->deleted);
    while (engine->entries != NULL) {
        drop_newest_entry(engine);
    }
    for (size_t i = 0; i < (size_t)engine->exporters * engine->partitions; i++) {
        sim_paged_free(&engine->streams[i].stored_at);
    }
    free(engine->streams);
    free(engine->items);
    text_free(&engine->out);
    text_free(&engine->merged);
    text_free(&engine->path);
    text_free(&engine->body);
    text_free(&engine->old_source);
    text_free(&engine->scratch);
}

int64_t search_retention_ms(const struct search_engine *engine, const struct search_index *index) {
    if (index->policy.len == 0) {
        return -1;
    }
    const struct search_entry *policy = search_entry_named(
        engine, engine->options->is_opensearch ? SEARCH_ISM_POLICY : SEARCH_ILM_POLICY,
        text_all(&index->policy));
    return policy == NULL ? -1 : policy->age_ms;
}

static bool is_of_age(const struct search_engine *engine, const struct search_index *index) {
    int64_t age_ms = search_retention_ms(engine, index);
    return age_ms >= 0 && (engine->now - index->created_at) / WG_MS >= age_ms;
}

static wg_time last_tick(wg_time now, wg_time every) {
    return every == 0 ? now : now - now % every;
}

static wg_time delay_by(const struct search_engine *engine, enum sim_trouble trouble) {
    return sim_service_suffers(engine->service, trouble)
               ? (wg_time)sim_service_trouble_value(engine->service, trouble)
               : 0;
}

static void refresh(struct search_engine *engine) {
    wg_time due = engine->now - delay_by(engine, SIM_TROUBLE_LATE_REFRESH);
    wg_time lag = delay_by(engine, SIM_TROUBLE_UNEVEN_REFRESH);
    engine->refreshes_late = due < engine->now || lag > 0;
    if (lag > 0) {
        search_refresh_some_shards(engine, last_tick(due, engine->options->refresh), lag);
    }
    wg_time refreshed_at = last_tick(due - lag, engine->options->refresh);
    engine->refreshed_at =
        refreshed_at > engine->refreshed_at ? refreshed_at : engine->refreshed_at;
}

/* One check covers all indices, so the next is needed only for one that was written since. */
static void check_records_of(struct search_engine *engine, const struct search_index *index) {
    if (engine->check_records != NULL && index->has_records &&
        search_index_version(index, index->versions.count).at >= engine->records_checked_at) {
        engine->records_checked_at = engine->now + 1;
        engine->check_records(engine);
    }
}

void search_engine_advance(struct search_engine *engine) {
    uint64_t bytes = 0;
    engine->now = sim_service_now(engine->service);
    refresh(engine);
    for (struct search_index *index = engine->indices, *next = NULL; index != NULL; index = next) {
        next = index->next;
        if (!is_of_age(engine, index)) {
            bytes += search_index_bytes(index);
            continue;
        }
        if (engine->expires != NULL) {
            engine->expires(engine->ctx, index);
        }
        check_records_of(engine, index);
        engine->has_expired_records = engine->has_expired_records || index->has_records;
        if (engine->measure_expiry != NULL) {
            engine->measure_expiry(engine, index);
        }
        search_delete_index(engine, index, SIM_HOLD_EXPIRED);
        engine->expired_indices++;
    }
    engine->is_full = engine->options->disk_bytes > 0 && bytes >= engine->options->disk_bytes;
}

static void undo_writes(struct search_engine *engine, wg_time after) {
    for (struct search_index *index = engine->indices; index != NULL; index = index->next) {
        bool is_affected = search_index_version(index, index->versions.count).at > after;
        for (uint32_t i = 0; is_affected && i < search_index_count(index); i++) {
            struct search_version newest = search_index_newest(index, i), kept = newest;
            while (kept.serial != 0 && kept.at > after) {
                kept = search_index_version(index, kept.older);
            }
            if (kept.serial != newest.serial) {
                search_tell_change(engine, &newest, &kept, SIM_HOLD_FORGOTTEN);
                search_index_revert(index, i, kept.serial);
                engine->has_lost = true;
            }
        }
        index->refreshed = index->versions.count;
    }
    search_forget_positions(engine, after);
}

static void bring_back(struct search_engine *engine, struct search_index *index) {
    struct search_index **place = &engine->indices;
    while (*place != NULL && (*place)->created_at <= index->created_at) {
        place = &(*place)->next;
    }
    index->next = *place;
    *place = index;
    for (uint32_t i = 0; i < search_index_count(index); i++) {
        struct search_version newest = search_index_newest(index, i);
        search_tell_change(engine, NULL, &newest, SIM_HOLD_FORGOTTEN);
    }
}

static void bring_back_deleted(struct search_engine *engine, bool of_dump) {
    for (struct search_index **place = &engine->deleted; *place != NULL;) {
        struct search_index *index = *place;
        if (of_dump ? index->is_in_dump : index->is_in_copy) {
            *place = index->next;
            bring_back(engine, index);
        } else {
            place = &index->next;
        }
    }
}

/* A new dump or copy replaces the last one: frees the deleted indices that only that one had. */
static void release_deleted(struct search_engine *engine, bool of_dump) {
    for (struct search_index **place = &engine->deleted; *place != NULL;) {
        struct search_index *index = *place;
        *(of_dump ? &index->is_in_dump : &index->is_in_copy) = false;
        if (index->is_in_dump || index->is_in_copy) {
            place = &index->next;
        } else {
            *place = index->next;
            search_index_free(index);
        }
    }
}

static bool restore(struct search_engine *engine) {
    wg_time copy = engine->copied_at;
    if (copy == WG_TIME_NEVER) {
        return false;
    }
    bring_back_deleted(engine, false);
    undo_writes(engine, copy);
    for (struct search_index *index = engine->indices, *next = NULL; index != NULL; index = next) {
        next = index->next;
        if (index->created_at > copy) {
            search_delete_index(engine, index, SIM_HOLD_FORGOTTEN);
        }
    }
    while (engine->entries != NULL && engine->entries->from > copy) {
        drop_newest_entry(engine);
    }
    for (struct search_entry *entry = engine->entries; entry != NULL; entry = entry->older) {
        entry->until = entry->until > copy ? WG_TIME_NEVER : entry->until;
    }
    return true;
}

static bool lose_templates(struct search_engine *engine) {
    bool any = false;
    for (struct search_entry *entry = engine->entries; entry != NULL; entry = entry->older) {
        if (entry->kind <= SEARCH_TEMPLATE && entry->until == WG_TIME_NEVER) {
            entry->until = engine->now;
            any = true;
        }
    }
    return any;
}

static bool lose_oldest_index(struct search_engine *engine) {
    for (struct search_index *index = engine->indices; index != NULL; index = index->next) {
        if (search_index_count(index) > 0) {
            search_delete_index(engine, index, SIM_HOLD_FORGOTTEN);
            return true;
        }
    }
    return false;
}

/* Only indices of records have the broker's version in their names. */
static bool roll_over(struct search_engine *engine) {
    bool any = false;
    for (struct search_index *index = engine->indices; index != NULL; index = index->next) {
        index->rolled_over = index->has_records;
        any = any || index->rolled_over;
    }
    return any;
}

bool search_engine_strike(struct search_engine *engine, enum sim_blow blow) {
    search_engine_advance(engine);
    wg_time synced_at = last_tick(engine->now, engine->options->sync_every);
    switch (blow) {
    case SIM_BLOW_RESTART:
        undo_writes(engine, synced_at > engine->flushed_at ? synced_at : engine->flushed_at);
        return true;
    case SIM_BLOW_COPY:
        release_deleted(engine, false);
        engine->copied_at = engine->flushed_at = engine->now;
        return true;
    case SIM_BLOW_RESTORE:
        return restore(engine);
    case SIM_BLOW_TEMPLATE_LOSS:
        return lose_templates(engine);
    case SIM_BLOW_EXPIRE:
        return lose_oldest_index(engine);
    default:
        return roll_over(engine);
    }
}

void search_engine_make_permanent(struct search_engine *engine) {
    search_engine_advance(engine);
    engine->flushed_at = engine->now;
    if (engine->copied_at != WG_TIME_NEVER) {
        search_engine_strike(engine, SIM_BLOW_COPY);
    }
}

/* --- dumps ------------------------------------------------------------------------------------ */

void search_engine_dump(struct search_engine *engine) {
    search_engine_advance(engine);
    release_deleted(engine, true);
    engine->dumped_at = engine->now;
    engine->had_lost_at_dump = engine->has_lost;
    for (struct search_index *index = engine->indices; index != NULL; index = index->next) {
        index->is_in_dump = true;
        index->dumped.elem = sizeof(uint32_t);
        sim_paged_pop_back(&index->dumped, index->dumped.count);
        for (uint32_t i = 0; i < search_index_count(index); i++) {
            uint32_t serial = search_id_at(&index->documents, i)->value;
            *(uint32_t *)sim_paged_push_blank(&index->dumped) = serial;
        }
    }
}

static void load_documents(struct search_engine *engine, struct search_index *index) {
    for (uint32_t i = 0; i < search_index_count(index); i++) {
        uint32_t serial =
            i < index->dumped.count ? *(const uint32_t *)sim_paged_at(&index->dumped, i) : 0;
        struct search_version newest = search_index_newest(index, i);
        if (newest.serial != serial) {
            struct search_version dumped = search_index_version(index, serial);
            search_tell_change(engine, &newest, &dumped, SIM_HOLD_FORGOTTEN);
            search_index_revert(index, i, serial);
        }
    }
    index->refreshed = index->versions.count;
}

void search_engine_load_dump(struct search_engine *engine) {
    if (engine->check_records != NULL) {
        engine->check_records(engine);
    }
    bring_back_deleted(engine, true);
    for (struct search_index *index = engine->indices, *next = NULL; index != NULL; index = next) {
        next = index->next;
        if (index->is_in_dump) {
            load_documents(engine, index);
        } else {
            search_delete_index(engine, index, SIM_HOLD_FORGOTTEN);
        }
    }
    search_forget_positions(engine, engine->dumped_at);
    engine->has_lost = engine->had_lost_at_dump;
    search_engine_make_permanent(engine);
}
