wg_library(wg_logstream SOURCES log_reader.c log_writer.c request_limiter.c DEPS wg_codec)
