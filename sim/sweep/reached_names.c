/* Faults, situations and judges by number, as runs count them. */
#include "sim/sweep/reached_names.h"

#include "sim/judges/judge.h"
#include "sim/run/faults/fault.h"
#include "sim/run/observers/situations.h"

void cli_reached_init(struct wg_reached *ret_reached) {
    *ret_reached = (struct wg_reached){0};
    wg_reached_make(ret_reached, WG_REACHED_FAULTS, sim_fault_count());
    wg_reached_make(ret_reached, WG_REACHED_SITUATIONS, SIM_SITUATION_COUNT);
    wg_reached_make(ret_reached, WG_REACHED_JUDGES, sim_judge_count());
    for (uint32_t i = 0; i < sim_fault_count(); i++) {
        ret_reached->rows[WG_REACHED_FAULTS][i].name = sim_fault_row(i)->name;
    }
    for (uint32_t i = 0; i < SIM_SITUATION_COUNT; i++) {
        ret_reached->rows[WG_REACHED_SITUATIONS][i].name = sim_situation_row(i)->name;
    }
    for (uint32_t i = 0; i < sim_judge_count(); i++) {
        ret_reached->rows[WG_REACHED_JUDGES][i].name = sim_judge_id(i);
    }
}
