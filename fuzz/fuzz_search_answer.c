/* What a search engine answers to the exporters `elasticsearch` and `camunda`. The first byte
 * chooses the exporter; each line then replaces one answer: a byte for how many true ones come
 * before it, one for its status, and its body. Whatever they hear, nothing is acknowledged that
 * was not handed over, and all is once the answers are true again. */
#include "exporters/common/json_scan.h"
#include "fuzz/fuzz.h"

#include "exporters/camunda/camunda.h"
#include "exporters/elasticsearch/elasticsearch.h"
#include "tests/search/small_world.h"

enum { MOST_LIES = 8, TURNS = 6 };

static text_view lines;
static uint32_t lies, true_answers, turns_to_settle;
static char *body; /* a copy of its own size, so that sanitizers see a read behind it */

static bool has_more_lines(void) {
    return lies < MOST_LIES && lines.len >= 2;
}

static void meddle(struct wg_exporter_http_response *response) {
    static const int32_t statuses[] = {200, 201, 400, 404, 409, 413, 429, 503};
    if (!has_more_lines() || true_answers++ < (uint8_t)lines.ptr[0]) {
        return;
    }
    response->status = statuses[(uint8_t)lines.ptr[1] % 8];
    lines = (text_view){lines.ptr + 2, lines.len - 2};
    text_view line = text_cut(&lines, '\n');
    free(body);
    body = line.len == 0 ? NULL : memcpy(sim_must_alloc(line.len), line.ptr, line.len);
    response->body = (text_view){body, line.len};
    true_answers = 0;
    lies++;
}

/* Timer rounds are most of the cost, so they stop soon after the last injected response. */
static void run_timers(struct wg_exporter_ctx *host, uint32_t turns) {
    for (uint32_t turn = 0; turn < turns && turns_to_settle > 0; turn++) {
        turns_to_settle -= !has_more_lines();
        host_wait(host, 1);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct wg_bytes input = wg_bytes_of(data, size);
    uint8_t choice = fuzz_byte(&input);
    struct sim_service world;
    struct wg_exporter_ctx host;
    lines = (text_view){(const char *)input.ptr, input.len};
    lies = true_answers = 0;
    turns_to_settle = TURNS;
    world_begin(&world);
    world.options.is_opensearch = choice >> 1 & 1;
    if ((choice & 1) == 0) {
        host_begin(&host, &world, wg_elasticsearch_exporter,
                   "{\"index\":{\"createTemplate\":false},\"retention\":{\"enabled\":true}}");
    } else {
        host_begin(&host, &world, wg_camunda_exporter,
                   "{\"history\":{\"waitPeriodBeforeArchiving\":\"0s\"}}");
    }
    host.meddle = meddle;
    for (uint32_t tries = 0; host.plugin->open(host.instance) != WG_EXPORTER_OK; tries++) {
        FUZZ_CHECK(tries < 2 * MOST_LIES);
    }
    for (uint32_t i = 0; i < HOST_STORY; i++) {
        for (uint32_t tries = 0; host_export(&host, text_of(host_story[i])) != WG_EXPORTER_OK;
             tries++) {
            FUZZ_CHECK(tries < 2 * MOST_LIES);
        }
        run_timers(&host, i % 4 == 3 ? TURNS * i : 0);
        FUZZ_CHECK(host.acknowledged <= i + 1);
    }
    host.meddle = NULL;
    host_wait(&host, 1);
    FUZZ_CHECK(host.acknowledged == HOST_STORY);
    FUZZ_CHECK(scan_whole(text_all(&host.metadata)).len > 0);
    host_end(&host);
    world_end(&world);
    return 0;
}
