/* What the files of the checker operator-view share. */
#ifndef SIM_SEARCH_CHECKS_VIEW_H
#define SIM_SEARCH_CHECKS_VIEW_H

#include "sim/sinks/search_checks/layout.h"
#include "sim/sinks/search_checks/truth.h"

#define VIEW_INVARIANT "operator-view"
#define VIEW_MOST_REPORTED 5u
#define QUOTED(view) (int)((view).len < 60 ? (view).len : 60), (view).ptr

/* Something that the record at `position` requires of the document of an entity. */
struct view_duty {
    wg_position position;
    uint32_t entity;
    bool deletes_process;
};

struct partition_view {
    wg_position heard, redelivered_to;
    /* struct view_duty, in log order: documents to write, incident marks, instances to archive. */
    struct sim_paged_deque unwritten, unmarked, unarchived;
    wg_position marked_to; /* the incident task's position, as last acknowledged */
    /* Since when work of that task is due and none was done; 0 = none is due. */
    wg_time marks_due_since, archive_due_since;
    bool has_stalled;
};

/* From the exporter's arguments. */
struct view_pace {
    int64_t archive_after_ms;
    wg_time longest_pause; /* between two writes of its background tasks while work is due */
    bool is_known;
};

struct operator_view {
    struct search_engine *engine;
    uint32_t exporter;
    struct truth truth;
    struct search_id_table stale[TRUTH_FAMILIES]; /* documents that discarded records affected */
    struct truth_copy wanted; /* the entity that is being compared, ... */
    struct search_hit hit;    /* ... and its document */
    struct walk_finder document; /* on its source */
    struct truth_copy incident; /* that is open there */
    struct text buffer;
    struct partition_view *partitions;
    struct text aliases[TRUTH_FAMILIES];
    struct view_pace pace;
    struct layout_plan plan; /* of the build that archived last, ... */
    struct text archive;     /* ... and where it should have */
    wg_time next_task_check;
    wg_time next_look, converged_at; /* 0 = the run has not converged */
    wg_time task_wrote_at;
    int64_t converged_ms;
    bool tells, knows_all;
    bool is_shared; /* another exporter writes to the same indices */
    uint64_t reported;                   /* while the run goes on */
    uint64_t wrong, instances, archived; /* at the last look */
    uint64_t wrong_added;                /* the part of `wrong` in Waggle's own load */
};

static inline bool view_is_archive(const struct search_index *index) {
    return index->name.ptr[index->name.len - 1] != '_';
}

static inline const struct view_duty *view_duty_at(const struct sim_paged_deque *duties,
                                                   uint32_t i) {
    return sim_paged_at(duties, i);
}

/* --- operator_view.c --- */
/* TRUTH_FAMILIES if web applications do not search the index. */
enum truth_family view_family_of(const struct operator_view *view,
                                 const struct search_index *index);
/* Why the documents of a case may rightly differ from what was heard of it, or NULL. */
const char *view_why_not_comparable(const struct operator_view *view,
                                    const struct truth_entity *whole);
/* Whether every document in the indices must correspond to a record that was heard. */
bool view_knows_all(const struct operator_view *view);
struct view_difference {
    text_view name, found, wanted;
};
/* Finds the first of `members` that `source` does not have with that value, and advances `members`
 * past it. `found` is empty if it is missing. */
bool view_next_difference(struct walk_finder *source, struct walk *members,
                          struct view_difference *ret);

/* --- view_writes.c --- */
/* Handler of search_engine.changes. */
void view_on_change(void *ctx, const struct search_call *call, const struct search_write *write,
                    const struct search_version *before, text_view source);
/* Notes that the entity has this document in that index. */
void view_note_stored(struct operator_view *view, uint32_t entity, const struct search_index *index,
                      struct walk_finder *source);
/* Whether the records of the entity's case are known, and its documents are the exporter's work. */
bool view_is_followed(const struct operator_view *view, uint32_t entity);
/* Whether the entity can be compared while the run goes on. */
bool view_is_watched(const struct operator_view *view, uint32_t entity);
/* Reports a violation about that entity, once per case. */
void view_report(struct operator_view *view, uint32_t entity, struct sim_reason reason,
                 const char *format, ...) __attribute__((format(printf, 4, 5)));

/* --- view_restore.c --- */
bool view_is_stale(struct operator_view *view, enum truth_family family, text_view id);
/* Marks the entities of the record that the truth has just heard, if their documents are stale. */
void view_note_stale(struct operator_view *view);

/* --- view_progress.c --- */
struct view_pace view_pace_of(const struct search_engine *engine, uint32_t exporter);
/* Notes what the record that the truth has just heard requires. */
void view_add_duties(struct operator_view *view, wg_partition_id partition,
                     const struct wg_record *record);
/* A background task has written or deleted a document. */
void view_note_progress(struct partition_view *own, bool is_archiver);
void view_drop_duties(struct partition_view *own);
/* Whether an instance that was due when the run converged still waits for a working archiver. */
bool view_awaits_archiver(struct operator_view *view);

#endif
