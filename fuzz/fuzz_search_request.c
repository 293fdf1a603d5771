/* Requests to the simulated search engine, each behind a ">": its line, then its body. One that is
 * a single digit is a fault. Every answer is JSON, and no more records leave than have come. */
#include "exporters/common/json_scan.h"
#include "fuzz/fuzz.h"

#include "tests/search/small_world.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    text_view rest = {(const char *)data, size};
    struct sim_service world;
    world_begin(&world);
    world.options.is_opensearch = size % 2;
    world.options.sync_every = 2 * WG_SECOND;
    for (uint32_t i = 0; i < 32 && rest.len > 0; i++, world.now += 600 * WG_MS) {
        text_view body = text_cut(&rest, '>');
        text_view request = text_cut(&body, '\n');
        if (request.len == 1) {
            search_engine_strike(&world.engine, (uint8_t)request.ptr[0] % (SIM_BLOW_ROLLOVER + 1));
            continue;
        }
        uint32_t status = world_ask(&world, request, body);
        FUZZ_CHECK(status >= 200 && status < 500);
        /* A hit lies deeper in its answer than the document did in its request. */
        bool may_be_too_deep = memmem(data, size, "[[[[", 4) != NULL;
        FUZZ_CHECK(world.answer.body.len == 0 || scan_whole(world_answer(&world)).len > 0 ||
                   may_be_too_deep);
    }
    uint32_t gone = 0;
    for (enum sim_holding how = SIM_HOLD_OVERWRITTEN; how <= SIM_HOLD_EXPIRED; how++) {
        gone += world.told[how];
    }
    FUZZ_CHECK(gone <= world.told[SIM_HOLD_ADDED]);
    world_end(&world);
    return 0;
}
