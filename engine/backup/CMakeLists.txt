wg_library(wg_backup OPTIMIZE g SOURCES task.c names.c change.c search.c save.c mark_failed.c find.c delete.c
                             fetch.c log_cut.c snapshot_check.c restore.c
                             service.c hold.c take.c leftovers.c requests.c
           DEPS wg_codec)
