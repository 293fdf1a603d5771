wg_library(wg_journal BUSY_IN_TESTS
           SOURCES journal.c journal_append.c journal_cold.c journal_damage.c journal_recover.c segment.c journal_verify.c meta_store.c DEPS wg_codec)
