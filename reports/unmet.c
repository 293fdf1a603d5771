/* Describes and stores unmet requirements (unmet.h). */
#include "reports/unmet.h"

#include "sim/base/memory.h"

#include <jansson.h>

static void add(struct wg_unmet_list *list, const char *option, struct wg_phrase reason) {
    list->items[list->count].option = option;
    list->items[list->count++].reason = reason;
}

struct wg_unmet_list wg_unmet_list_of(struct wg_unmet unmet) {
    struct wg_unmet_list list = {0};
    if (unmet.skipped_runs > 0) {
        add(&list, "--require-complete", wg_phrase("the sweep is not complete"));
    }
    if (unmet.unreached_items > 0) {
        add(&list, "--require-reached",
            wg_phrase("%s never reached", wg_counted(unmet.unreached_items, "item").text));
    }
    return list;
}

json_t *wg_unmet_to_json(struct wg_unmet unmet) {
    if (wg_unmet_list_of(unmet).count == 0) {
        return NULL;
    }
    return sim_must(json_pack("{s:I, s:I}", "skipped_runs", (json_int_t)unmet.skipped_runs,
                              "unreached_items", (json_int_t)unmet.unreached_items));
}

struct wg_unmet wg_unmet_from_json(const json_t *object) {
    return (struct wg_unmet){
        (uint32_t)json_integer_value(json_object_get(object, "skipped_runs")),
        (uint32_t)json_integer_value(json_object_get(object, "unreached_items"))};
}
