/* The tenants, tags and business IDs in the commands of clients. */
#include "sim/run/workload/workload_internal.h"

#include "waggle/codec/msgpack.h"
#include "waggle/codec/values.h"
#include "waggle/zeebe_version.h"

#include <inttypes.h>
#include <stdio.h>

enum { BUSINESS_ID_BYTES = 128 };

struct wg_bytes workload_tenant(const struct workload_process *p) {
    bool has_own = p->source != NULL && p->source->tenant != NULL;
    return wg_bytes_str(has_own ? p->source->tenant : WG_DEFAULT_TENANT);
}

struct wg_bytes workload_instance_labels(struct sim_workload *w, const struct workload_process *p) {
    const struct sim_process *source = p->source;
    struct wg_writer out = wg_writer_on(w->labels, sizeof w->labels);
    if (source != NULL && source->tag_count > 0 && w->cluster->version >= WG_ZEEBE_8_8) {
        wg_mp_write_str(&out, wg_bytes_str("tags"));
        wg_mp_write_array(&out, source->tag_count);
        for (uint32_t i = 0; i < source->tag_count; i++) {
            wg_mp_write_str(&out, wg_bytes_str(source->tags[i]));
        }
    }
    if (source != NULL && source->business_id != NULL && w->cluster->version >= WG_ZEEBE_8_10) {
        char id[BUSINESS_ID_BYTES];
        snprintf(id, sizeof id, "%s-%" PRIu64, source->business_id, w->next_request);
        wg_mp_write_str(&out, wg_bytes_str("businessId"));
        wg_mp_write_str(&out, wg_bytes_str(id));
    }
    return wg_writer_bytes(&out);
}

static bool is_first_of_tenant(const struct sim_workload *w, uint32_t process) {
    struct wg_bytes tenant = workload_tenant(&w->processes[process]);
    uint32_t first = 0;
    while (!wg_bytes_equal(workload_tenant(&w->processes[first]), tenant)) {
        first++;
    }
    return first == process;
}

struct wg_bytes workload_tenant_list(struct sim_workload *w) {
    struct wg_writer out = wg_writer_on(w->labels, sizeof w->labels);
    uint32_t count = 0;
    bool has_own = false;
    for (uint32_t i = 0; i < w->process_count; i++) {
        count += is_first_of_tenant(w, i);
        has_own |= w->processes[i].source != NULL && w->processes[i].source->tenant != NULL;
    }
    wg_mp_write_array(&out, has_own ? count : 0);
    for (uint32_t i = 0; i < w->process_count && has_own; i++) {
        if (is_first_of_tenant(w, i)) {
            wg_mp_write_str(&out, workload_tenant(&w->processes[i]));
        }
    }
    return wg_writer_bytes(&out);
}
