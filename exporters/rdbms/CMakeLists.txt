wg_library(wg_exporter_rdbms OPTIMIZE 1
           SOURCES rdbms.c options.c rows.c connection.c replication.c cleanup.c
           DEPS wg_exporter_common wg_codec)
