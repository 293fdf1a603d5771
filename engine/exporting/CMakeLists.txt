wg_library(wg_exporting
           SOURCES director.c lifecycle.c opening.c reconcile.c export_loop.c container.c timers.c distribution.c
                   held_rows.c recovery.c
           DEPS wg_codec)
