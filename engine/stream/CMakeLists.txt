wg_library(wg_stream BUSY_IN_TESTS
           SOURCES processor.c replay.c process.c request.c setup.c due.c peer.c checks.c checkpoint.c
           DEPS wg_codec wg_logstream wg_state wg_processing)
