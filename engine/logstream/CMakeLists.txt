wg_library(wg_logstream SOURCES log_reader.c log_writer.c request_limiter.c write_rate.c
           DEPS wg_codec)
