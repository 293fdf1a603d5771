/* Faults that a session adds to the scenario while it runs. */
#ifndef SIM_FAULTS_ADDED_H
#define SIM_FAULTS_ADDED_H

/* A session cannot take a scenario beyond so many faults. */
#define SIM_SESSION_FAULTS_MAX 1000u

struct sim_choices;
struct sim_fault_plan;

/* Plans the scenario's last fault, which is new and has a time that is still to come. */
void sim_fault_plan_add(struct sim_fault_plan *plan, struct sim_choices *choices);

#endif
