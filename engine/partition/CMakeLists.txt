# Scenarios are checked with these, without a broker.
wg_library(wg_cluster_plan OPTIMIZE 1 SOURCES cluster_plan.c query_boolean.c DEPS wg_base)

# The whole engine. Stages meet at seams only, so they call each other without linking each other:
# the group is searched until everything is found.
wg_library(wg_engine OPTIMIZE 2 BUSY_IN_TESTS SOURCES cluster_encoding.c cluster_replicas.c partition_change.c
           node.c disk_monitor.c topology.c partition.c partition_transition.c
           partition_admin.c partition_backup.c backup_answer.c partition_status.c management.c exporter_settings.c exporter_status.c json_out.c pause_files.c
           new_exporters.c new_partitions.c)
target_link_libraries(wg_engine PUBLIC
  "$<LINK_GROUP:RESCAN,wg_stream,wg_processing,wg_logstream,wg_exporting,wg_snapshot,wg_backup,wg_raft,wg_journal,wg_state>"
  wg_cluster_plan wg_codec)
