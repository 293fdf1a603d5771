/* See request_contents.h. Another record brings a new position, key or timestamp; a copy does
 * not. Positions and keys come first, because a copy may get an ID and a time of its own. */
#include "sim/sinks/services/request_contents.h"

#include "sim/judges/lookup.h"
#include "sim/os/inflate.h"
#include "waggle/base/hash.h"

#include <ctype.h>
#include <sys/param.h>

#define INFLATED_MAX (UINT64_C(64) << 20)
#define FIRST_KEY (UINT64_C(1) << 51) /* of partition 1 */

enum {
    KEY_DIGITS = 17, /* at most; times in nanoseconds have more */
    FEWEST_KEYS = 8, /* fewer may be those of definitions, which different batches share */
    MOST_USES = 4    /* of a position in one copy of its record */
};

/* 0 if the word is no position or key. */
static uint64_t number_in(text_view word) {
    uint64_t number = 0;
    for (size_t i = 0; i < word.len; i++) {
        if (i == KEY_DIGITS || !isdigit((unsigned char)word.ptr[i])) {
            return 0;
        }
        number = number * 10 + (uint64_t)(word.ptr[i] - '0');
    }
    return number;
}

static void add_position(struct judge_map *copies, uint64_t position, uint64_t *most) {
    uint64_t count = 0;
    judge_map_get(copies, position, &count);
    judge_map_put(copies, position, count + 1);
    *most = MAX(*most, count + 1);
}

static struct sim_request_contents read_body(text_view body, wg_position latest,
                                             struct judge_map *copies) {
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
        uint64_t number = number_in(word), known = words.count;
        judge_map_put(&words, hash, 1);
        found.latest_uses += number == (uint64_t)latest;
        found.key_uses += number >= FIRST_KEY;
        if (number >= FIRST_KEY && words.count > known) {
            found.keys++;
            found.key_sum ^= hash;
        }
        if (text_is(previous, "position") && isdigit((unsigned char)word.ptr[0])) {
            add_position(copies, hash, &found.most_copies);
        }
        previous = word;
    }
    found.words = words.count;
    judge_map_free(&words);
    return found;
}

struct sim_request_contents sim_request_contents_of(const struct sim_http_request *request,
                                                    wg_position latest) {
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
        found = read_body(is_packed ? text_all(&inflated) : body, latest, &copies);
    }
    text_free(&inflated);
    judge_map_free(&copies);
    return found;
}

bool sim_request_repeats(struct sim_request_contents before, struct sim_request_contents larger) {
    if (larger.most_copies > 0) {
        return larger.most_copies > before.most_copies;
    }
    bool repeats_position = before.latest_uses > 0 && larger.latest_uses > before.latest_uses &&
                            larger.latest_uses <= before.latest_uses + MOST_USES;
    bool repeats_key = larger.keys >= FEWEST_KEYS && larger.key_sum == before.key_sum &&
                       larger.key_uses > before.key_uses;
    return repeats_position || repeats_key || larger.words == before.words;
}
