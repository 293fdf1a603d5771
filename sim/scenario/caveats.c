/* See caveats.h. */
#include "sim/scenario/caveats.h"

#include "sim/scenario/yaml_write.h"

enum { CAVEATS_MAX = 1000 };

static const char *const effect_names[] = {"same", "higher", "lower", "unknown"};
static const struct sim_words effect_words = {effect_names, SIM_COUNT_OF(effect_names)};

static const char *const switch_names[] = {"false", "true"};
const struct sim_words sim_switch_words = {switch_names, SIM_COUNT_OF(switch_names)};

#define EFFECT(figure) offsetof(struct sim_caveat, effects[figure])

/* The figures follow the text, in their order. */
static const struct sim_field rows[2 + SIM_CAVEAT_FIGURES] = {
    {"text", sim_read_text, offsetof(struct sim_caveat, text), 0, 0, true, NULL,
     "What was assumed or left out.", NULL, NULL, 0},
    {"disk", sim_read_word, EFFECT(SIM_CAVEAT_DISK), 0, 0, false, &effect_words,
     "How the real disk use and size needed compare with the estimate.", "same", NULL, 0},
    {"outage", sim_read_word, EFFECT(SIM_CAVEAT_OUTAGE), 0, 0, false, &effect_words,
     "The same for the longest outage that the disks survive.", "same", NULL, 0},
    {"catchUp", sim_read_word, EFFECT(SIM_CAVEAT_CATCH_UP), 0, 0, false, &effect_words,
     "The same for the catch-up time.", "same", NULL, 0},
    {"duplicates", sim_read_word, EFFECT(SIM_CAVEAT_DUPLICATES), 0, 0, false, &effect_words,
     "The same for the number of duplicates.", "same", NULL, 0},
    {"sink", sim_read_word, EFFECT(SIM_CAVEAT_SINK), 0, 0, false, &effect_words,
     "The same for the growth and steady size of the sinks.", "same", NULL, 0},
    {"ignored", sim_read_word, offsetof(struct sim_caveat, ignored), 0, 0, false, &sim_switch_words,
     "The scenario lacks a real setting. If it may make a figure worse, the disks are not called "
     "large enough, or the affected steady size is unknown.",
     "false", NULL, 0},
};
SIM_TABLE(sim_caveat_keys, rows);

static void read_caveat(struct sim_loader *loader, const struct sim_yaml_node *node,
                        const struct sim_field *field, void *target) {
    (void)field;
    sim_load_fields(loader, node, rows, SIM_COUNT_OF(rows), target);
}

void sim_read_caveats(struct sim_loader *loader, const struct sim_yaml_node *node,
                      const struct sim_field *field, void *target) {
    (void)field;
    struct sim_scenario *scenario = target;
    scenario->caveats = sim_load_list(loader, node, sizeof *scenario->caveats, CAVEATS_MAX,
                                      read_caveat, &scenario->caveat_count);
}

void sim_write_caveat(const struct sim_caveat *caveat, FILE *out) {
    fputs("  - { text: ", out);
    sim_yaml_write_text(caveat->text, out);
    const char *before = ",\n      ";
    for (size_t i = 0; i < SIM_CAVEAT_FIGURES; i++) {
        if (caveat->effects[i] != SIM_EFFECT_NONE) {
            fprintf(out, "%s%s: %s", before, rows[1 + i].key, effect_names[caveat->effects[i]]);
            before = ", ";
        }
    }
    if (caveat->ignored != 0) {
        fprintf(out, "%signored: true", before);
    }
    fputs(" }\n", out);
}
