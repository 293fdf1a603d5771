wg_library(wg_exporter_camunda OPTIMIZE 1
           SOURCES camunda.c options.c indices.c batch.c handlers.c task.c incident_task.c archiver.c
           DEPS wg_exporter_common)
