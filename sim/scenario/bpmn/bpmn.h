/* BPMN 2.0 files become the engine's compact form (docs/reference/processes.md has what they may
 * hold). */
#ifndef SIM_SCENARIO_BPMN_H
#define SIM_SCENARIO_BPMN_H

#include "waggle/codec/process_model.h"

#include <stdbool.h>
#include <stddef.h>

#define SIM_BPMN_SIZE_MAX (4u << 20)  /* bytes of a file */
#define SIM_BPMN_ATTRIBUTES_MAX 1000u /* of one XML element */
#define SIM_BPMN_PROBLEMS_MAX 100u
#define SIM_BPMN_PROCESSES_MAX 16u

enum sim_bpmn_fault { SIM_BPMN_FINE, SIM_BPMN_NO_XML, SIM_BPMN_NOT_SUPPORTED };

struct sim_bpmn_problem {
    uint32_t line; /* 0 = none */
    char message[600];
};

/* Several MiB, of which only the used part is touched; it need not be initialised. */
struct sim_bpmn {
    char processes[SIM_BPMN_PROCESSES_MAX][WG_MODEL_GENERAL_NAME_MAX + 1]; /* all executable ones */
    uint32_t process_count;
    enum sim_bpmn_fault fault;
    struct sim_bpmn_problem problems[SIM_BPMN_PROBLEMS_MAX]; /* by line */
    uint32_t problem_count;
    struct wg_model_builder model; /* a general process */
    uint8_t properties[WG_MODEL_PROPERTIES_MAX];
};

/* Fills *ret_bpmn with the executable process of that id, NULL = the first, for that version of
 * Zeebe; false: `fault` and `problems` say why not. No network, no entities, no files but these
 * bytes. */
bool sim_bpmn_compile(const char *bytes, size_t len, const char *process,
                      enum wg_zeebe_version version, struct sim_bpmn *ret_bpmn);
/* The same document in UTF-8, malloced; NULL: it is no XML. */
char *sim_bpmn_as_utf8(const char *bytes, size_t len);

/* bpmn_plain.c: fills the builder with the same process as a plain one; false: it is none. */
bool sim_bpmn_make_plain(const struct wg_model *general, struct wg_model_builder *plain);
/* bpmn_paths.c: whether every path leads to an end and every gateway gets what it waits for, as
 * splits and joins are nested. */
bool sim_bpmn_always_ends(const struct wg_model_builder *plain);

#endif
