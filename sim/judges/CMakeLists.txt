# The judges: they share no code with engine/, only ids, enums and structs of waggle/*.h.
file(GLOB rules RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS rules/*.c)
wg_library(sim_judges
  SOURCES audience.c
          crc32c.c
          detail.c
          gauges.c
          grow.c
          invariants.c
          judges.c
          lookup.c
          not_checked.c
          paths.c
          restored.c
          scan.c
          snapfile.c
          wire.c
          models/commit_lag.c
          models/committed_log.c
          models/disk_mirror.c
          models/disk_room.c
          models/export_ledger.c
          models/holdings.c
          models/exporter_instances.c
          models/exporter_settings.c
          models/exporting_phase.c
          models/finished_log.c
          models/kept_logs.c
          models/known_frames.c
          models/links.c
          models/quiet_time.c
          models/replicas.c
          models/scopes.c
          models/stored_backups.c
          models/subjects.c
          models/unannounced_snapshots.c
          models/waits.c
          ${rules})
