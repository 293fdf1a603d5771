/* What all tasks of backup_task.h share: calls under way, repeated while the store is busy or
 * silent, and the outcome. A task is a struct that begins with wg_backup_task.
 *
 * Invariants: at most BACKUP_CALLS calls are under way; every call that was handed out is answered
 * before the task is done; the first thing that goes wrong is what the task reports. */
#ifndef WG_BACKUP_TASK_H
#define WG_BACKUP_TASK_H

#include "backup/names.h"
#include "waggle/backup/backup_task.h"
#include "waggle/codec/json.h"

enum { BACKUP_CALLS = 4, BACKUP_PART_BYTES = 8 << 20 };

enum backup_call_state {
    CALL_FREE,
    CALL_READY, /* to be handed out, not before `wake` */
    CALL_OUT,   /* handed out */
    CALL_DROPPED /* handed out, and nobody waits for the answer any more */
};

struct backup_call {
    enum backup_call_state state;
    uint32_t tries;
    bool unsure;   /* an answer was lost: it may have been done */
    uint32_t item; /* what it is about, for the task */
    wg_time wake;
    struct wg_store_call call; /* call.content: one reference is the call's */
    struct wg_text key;        /* ends in NUL, as call.key */
};

struct backup_task_ops {
    /* Begins what can be begun now; ends the task by backup_end. Called often. */
    void (*advance)(struct wg_backup_task *task);
    /* The outcome of a call, after repeats: neither UNAVAILABLE nor UNKNOWN unless it was given up,
     * or is a PUT with a condition, which must not be repeated blindly. */
    void (*answered)(struct wg_backup_task *task, const struct backup_call *call,
                     const struct wg_store_answer *answer);
    void (*free)(struct wg_backup_task *task); /* what the task has of its own */
    size_t size;
};

struct wg_backup_task {
    struct wg_env *env;
    const struct backup_task_ops *ops;
    struct backup_names names;
    struct backup_call calls[BACKUP_CALLS];
    uint32_t number, next_call;
    bool ended;
    wg_time now;
    wg_status status; /* the first that was not OK */
    struct wg_text reason;
};

/* Memory of ops->size, all zero but for the common part. */
struct wg_backup_task *backup_task_new(struct wg_env *env, const struct wg_backup_layout *layout,
                                       const struct backup_task_ops *ops);
void backup_end(struct wg_backup_task *task);
/* Whether another call can be begun. */
bool backup_may_call(const struct wg_backup_task *task);
bool backup_has_calls(const struct wg_backup_task *task);
/* A new call; the caller fills in call->call and call->key (by names.h). */
struct backup_call *backup_call_new(struct wg_backup_task *task, enum wg_store_call_kind kind,
                                    uint32_t item);
/* After a page of names, the last of which becomes `after`: whether it was the last page. A store
 * that does not get on, which is noted, has no more. */
bool backup_page_end(struct wg_backup_task *task, const struct wg_store_answer *answer,
                     struct wg_text *after);
/* Nobody waits for calls any more; those that were handed out are still answered. */
void backup_drop_calls(struct wg_backup_task *task);
/* How long to wait after failure number `tries`, from 1. */
wg_time backup_pause(uint32_t tries);

/* Appends a text from anywhere, cut to a length that people read; a manifest has to be UTF-8. */
void backup_put_clean(struct wg_text *text, const char *chars);
/* Notes what went wrong, as the texts one after another up to NULL, unless something has before. */
void backup_note(struct wg_backup_task *task, wg_status status, const char *const *texts);
#define BACKUP_NOTE(task, status, ...)                                                             \
    backup_note((task), (status), (const char *const[]){__VA_ARGS__, NULL})
/* The same for a call's outcome that is not OK. */
void backup_note_answer(struct wg_backup_task *task, const struct backup_call *call,
                        const struct wg_store_answer *answer);

#endif
