/* See request_contents.h. Another record brings a new position, key or timestamp; a copy does
 * not. Positions decide if they are visible, because a copy may get an ID of its own. */
#include "sim/sinks/services/request_contents.h"

#include "sim/judges/lookup.h"
#include "sim/os/inflate.h"
#include "waggle/base/hash.h"

#include <ctype.h>
#include <sys/param.h>

#define INFLATED_MAX (UINT64_C(64) << 20)

static void add_position(struct judge_map *copies, uint64_t position, uint64_t *most) {
    uint64_t count = 0;
    judge_map_get(copies, position, &count);
    judge_map_put(copies, position, count + 1);
    *most = MAX(*most, count + 1);
}

static struct sim_request_contents read_body(text_view body, struct judge_map *copies) {
    struct sim_request_contents found = {0};
    struct judge_map words = {0};
    text_view previous = TEXT_NONE;
    for (size_t at = 0; at < body.len; at++) {
        text_view word = {body.ptr + at, 0};
        uint64_t hash = 0;
        for (; at < body.len && isalnum((unsigned char)body.ptr[at]); at++, word.len++) {
            hash = wg_hash_mix(hash, (unsigned char)body.ptr[at]);
        }
        if (word.len == 0) {
            continue;
        }
        judge_map_put(&words, hash, 1);
        if (text_is(previous, "position") && isdigit((unsigned char)word.ptr[0])) {
            add_position(copies, hash, &found.most_copies);
        }
        previous = word;
    }
    found.words = words.count;
    judge_map_free(&words);
    return found;
}

struct sim_request_contents sim_request_contents_of(const struct sim_http_request *request) {
    struct sim_request_contents found = {0};
    struct judge_map copies = {0};
    struct text inflated = {0};
    text_view body = {request->body, request->body_bytes};
    for (size_t i = 0; i < request->position_count; i++) {
        add_position(&copies, (uint64_t)request->positions[i], &found.most_copies);
    }
    if (request->position_count == 0 && body.len > 0) {
        bool is_packed = (body.ptr[0] == '\x1f' || body.ptr[0] == '\x78') && /* gzip or zlib */
                         sim_inflate(body, true, INFLATED_MAX, &inflated);
        found = read_body(is_packed ? text_all(&inflated) : body, &copies);
    }
    text_free(&inflated);
    judge_map_free(&copies);
    return found;
}

bool sim_request_repeats(struct sim_request_contents before, struct sim_request_contents larger) {
    return larger.most_copies > 0 ? larger.most_copies > before.most_copies
                                  : larger.words == before.words;
}
