wg_library(wg_logstream BUSY_IN_TESTS SOURCES log_reader.c log_writer.c request_limiter.c write_rate.c
           DEPS wg_codec)
