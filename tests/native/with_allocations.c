/* Keeps a batch on the heap, and writes it to the default sink when its timer fires. BUG selects
 * what it does without memory. */
#include "waggle/exporter.h"

#include <stdlib.h>
#include <string.h>

enum bug { none, aborts, aborts_anyway, unchecked, forgets_batch, drops_record };
enum { FLUSH_TIMER = 1, FLUSH_MS = 500 };

struct exporter {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    int64_t *batch;
    size_t count;
};
