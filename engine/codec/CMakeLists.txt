wg_library(wg_codec BUSY_IN_TESTS
           SOURCES backup_manifest.c base64.c batch.c configuration.c frame.c json_claims.c json_double.c json_instant.c json_msgpack.c
                   json_reader.c json_scope_keys.c json_text.c metadata.c msgpack.c names.c process_model.c process_general.c
                   process_large.c raft_wire.c
                   job_result.c later_tables.c record_json.c value_layout.c value_tables.c values.c
           DEPS wg_base)
