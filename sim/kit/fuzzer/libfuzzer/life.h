/* An input of guided fuzzing: the life of an exporter on one partition, as text with one step on
 * each line (docs/reference/fuzzing.md). */
#ifndef SIM_KIT_GUIDED_LIFE_H
#define SIM_KIT_GUIDED_LIFE_H

#include "exporters/fuzz-hook/outage.h"
#include "reports/phrase.h"
#include "sim/base/text.h"

#define KIT_LIFE_HEADER "waggle-life 1"
enum { KIT_LIFE_STEPS = 256, KIT_LIFE_BYTES = 512 << 10, KIT_LIFE_WHY_BYTES = 240 };
enum { KIT_LONGEST_WAIT_MS = 86400000, KIT_MOST_REPEATS = 2000, KIT_MOST_OPERATIONS = 1000 };

enum { KIT_MOST_REPLAYS = 10000 };

/* What a step can make fail, besides the sink. */
enum { KIT_FAILS_MEMORY = WG_OUTAGE_KINDS, KIT_FAILURES };

enum kit_life_verb {
    KIT_LIFE_RECORD,  /* `json` is appended to the log */
    KIT_LIFE_REPEAT,  /* so are `count` copies of the last record */
    KIT_LIFE_WAIT,    /* `count` milliseconds pass */
    KIT_LIFE_FAIL,    /* `count` operations or allocations fail, after `spared` ones */
    KIT_LIFE_RESTART, /* a new instance continues after the acknowledged position */
    KIT_LIFE_REWIND,  /* a new instance gets the whole log again */
    KIT_LIFE_VERBS
};

struct kit_life_step {
    enum kit_life_verb verb;
    uint32_t failure; /* enum wg_outage_kind, or KIT_FAILS_MEMORY */
    uint32_t spared, count;
    text_view json; /* borrowed */
};

struct kit_life {
    struct kit_life_step steps[KIT_LIFE_STEPS];
    uint32_t count;
};

/* Whether it is in this format, and not an input of version 0.7. */
bool kit_is_life(text_view text);
/* Whether it has the header anywhere, or a valid step, as the bytes of 0.7 do not. */
bool kit_resembles_life(text_view text);
/* Does not look into the JSON of records. false: `why` has the line and the cause. */
bool kit_life_parse(text_view text, struct kit_life *ret_life, char why[static KIT_LIFE_WHY_BYTES]);
void kit_life_write(const struct kit_life *life, struct text *out);
/* A comment may ask a replay for more than one run. This writes that comment, if it is needed, and
 * then the life. */
void kit_life_write_replayed(const struct kit_life *life, uint32_t replays, struct text *out);
uint32_t kit_life_replays(text_view text);
/* Without its line break. */
void kit_life_write_step(const struct kit_life_step *step, struct text *out);

/* Does nothing if the life is full. */
void kit_life_insert(struct kit_life *life, uint32_t at, struct kit_life_step step);
void kit_life_remove(struct kit_life *life, uint32_t at, uint32_t count);

static inline void kit_life_add(struct kit_life *life, struct kit_life_step step) {
    kit_life_insert(life, life->count, step);
}

#endif
