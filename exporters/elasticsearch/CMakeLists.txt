wg_library(wg_exporter_elasticsearch OPTIMIZE 1
           SOURCES elasticsearch.c options.c templates.c value_filters.c value_types.c
           DEPS wg_exporter_common)
