wg_folder_library(sim_swarm DEPS sim_sweep)

# BPMN models with the elements that a list of steps cannot express, as PROCESS:FILE:SOURCE.
set(models "")
foreach(name auction review shipment)
  list(APPEND models ${name}:${name}.bpmn:scenarios/processes/${name}.bpmn)
endforeach()
wg_embed_files(sim_swarm swarm_model sim/swarm/models.h ${models})
