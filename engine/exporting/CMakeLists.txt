wg_library(wg_exporting BUSY_IN_TESTS
           SOURCES director.c lifecycle.c opening.c reconcile.c export_loop.c container.c timers.c distribution.c
                   held_rows.c recovery.c
           DEPS wg_codec)
