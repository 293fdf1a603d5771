/* Stores of backups for real use: a folder, or S3 and what speaks like it. A call blocks until it
 * is answered or its time is up. No simulated run uses them. */
#ifndef SIM_STORE_STORE_H
#define SIM_STORE_STORE_H

#include "waggle/env.h"
#include "waggle/store.h"

enum { STORE_REASON_BYTES = 512, STORE_KEY_BYTES = 1024 }; /* with NUL; S3 allows 1024 in names */

struct store {
    struct wg_env *env;
    /* Takes call->content. What the answer refers to is valid until the next call. */
    void (*call)(struct store *store, const struct wg_store_call *call,
                 struct wg_store_answer *answer);
    void (*free)(struct store *store);
};

/* Both return NULL after writing into `why` what is wrong. */

/* Objects are files below `dir`, which must be there. */
struct store *store_open_folder(struct wg_env *env, const char *dir,
                                char why[static STORE_REASON_BYTES]);

struct store_settings;
/* A bucket of S3 or what speaks like it. */
struct store *store_open_s3(struct wg_env *env, const struct store_settings *settings,
                            char why[static STORE_REASON_BYTES]);

static inline void store_call(struct store *store, const struct wg_store_call *call,
                              struct wg_store_answer *answer) {
    store->call(store, call, answer);
}
static inline void store_free(struct store *store) {
    if (store != NULL) {
        store->free(store);
    }
}

#endif
