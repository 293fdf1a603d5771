/* What the files of the exporter `camunda` share. */
#ifndef WG_EXPORTERS_CAMUNDA_PARTS_H
#define WG_EXPORTERS_CAMUNDA_PARTS_H

#include "exporters/camunda/batch.h"

struct camunda;

/* What a step of a task has done. */
enum camunda_progress {
    CAMUNDA_ASKS,   /* begun a request, and named the step that reads its answer */
    CAMUNDA_WORKED, /* ended a round that had something to do */
    CAMUNDA_IDLE,
    CAMUNDA_FAILED
};
typedef enum camunda_progress (*camunda_step)(struct camunda *self);

/* Work in the background: rounds of requests, none of which holds up the records. */
struct camunda_task {
    const char *failure; /* what its warnings begin with */
    uint32_t timer;
    const struct camunda_pace *pace;
    camunda_step first, next; /* next: NULL between rounds */
    int64_t delay_ms, batch_size;
};

struct camunda_incidents {
    struct camunda_task task;
    int64_t last_queued; /* no entry of the queue lies behind this position */
    int64_t done;        /* entries up to this one have had their effect */
    int64_t round_end;
    /* The sort values of the entry that ended the last full batch, and of this round's. After a
     * restore, an entry of the discarded log can have the same position as a new one. */
    struct text after, round_after;
    struct text ids;     /* of this round, as items of JSON */
    struct text targets; /* their documents, as hits */
    size_t updates;
};

struct camunda_archiver {
    struct camunda_task task;
    int64_t round_end; /* position up to which all was written when it began */
    struct text instances, date;
    size_t count;
    enum camunda_family family; /* that is being moved */
    bool sweeps;                /* this round is for stragglers */
    uint32_t rounds_unswept;
    int64_t swept_to, page_end; /* keys of instances; 0 = from the start */
};

struct camunda {
    struct search_client client;
    struct camunda_options options;
    struct camunda_indices indices;
    struct camunda_batch batch;
    int32_t partition;
    int64_t last_position, flushed;
    bool timer_armed;
    struct text id, document, patch; /* of the handlers */
    struct camunda_incidents incidents;
    struct camunda_archiver archiver;
};

/* --- camunda.c --- */
/* Acknowledges what was flushed, with the position of the incident task as metadata. */
void camunda_acknowledge(struct camunda *self);

/* --- handlers.c --- */
struct wg_exporter_filter camunda_filter(void);
bool camunda_wants(const struct wg_exporter_record *record);
/* Adds what a wanted record changes to the batch. False: it cannot be read. */
bool camunda_handle(struct camunda *self, const struct wg_exporter_record *record);

/* --- task.c --- */
void camunda_task_start(struct camunda *self, struct camunda_task *task);
/* Its timer has come. */
void camunda_task_go_on(struct camunda *self, struct camunda_task *task);
enum camunda_progress camunda_ask(struct camunda_task *task, camunda_step next);
/* Makes all that was written visible to searches before the next step. */
enum camunda_progress camunda_refresh(struct camunda *self, struct camunda_task *task,
                                      camunda_step next);
/* The hits of the last answer; false if it has no list of them. */
bool camunda_hits(struct camunda *self, text_view *ret_hits);
/* A number in the source of a hit, or -1. */
int64_t camunda_hit_number(text_view hit, const char *field);

/* --- incident_task.c, archiver.c --- */
/* The position up to which records have had all their effects. */
int64_t camunda_settled_position(struct camunda *self);
enum camunda_progress camunda_update_incidents(struct camunda *self);
enum camunda_progress camunda_archive(struct camunda *self);

#endif
