wg_library(wg_snapshot OPTIMIZE 1 SOURCES snapshot_store.c snapshot_names.c snapshot_manifest.c
                               snapshot_take.c snapshot_install.c snapshot_reserve.c
                               snapshot_director.c snapshot_backup.c
           DEPS wg_codec)
