wg_library(wg_references SOURCES references.c)
wg_library(wg_exporter_loader SOURCES loader.c builtin.c private_copy.c launch.c java.c
           DEPS wg_exporter_recorder wg_exporter_ndjson wg_exporter_faulty wg_exporter_webhook
                wg_exporter_elasticsearch wg_exporter_camunda wg_references ${CMAKE_DL_LIBS})
# The port lives with the simulated world but is built here, where everything it calls is known.
set(world ../../sim/world)
wg_library(sim_plugin_port
           SOURCES ${world}/plugin_port.c ${world}/plugin_host.c ${world}/sim_sink.c
           ${world}/plugin_file.c ${world}/plugin_process.c ${world}/plugin_tape.c ${world}/plugin_storage.c ${world}/plugin_contents.c ${world}/child_process.c
           ${world}/plugin_program.c ${world}/program_talk.c ${world}/program_pipe.c
           ${world}/call_stack.c ${world}/plugin_wait.c ${world}/plugin_http.c ${world}/plugin_metrics.c
           ${world}/plugin_door.c
           DEPS sim_secrets sim_services sim_http_door wg_exporter_loader wg_exporter_stdio wg_exporter_process wg_codec sim_kernel)
