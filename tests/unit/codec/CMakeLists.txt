set(codec_test_env ${PROJECT_SOURCE_DIR}/tests/lib/test_env.c)
foreach(name backup_manifest base64 batch crc32c frame hash json_reader metadata msgpack names process_model raft_wire
             record_json usual_form values)
  wg_test(codec_${name} SOURCES test_${name}.c ${codec_test_env} DEPS wg_codec PkgConfig::JANSSON)
endforeach()
wg_test(codec_exact SOURCES test_exact.c ${codec_test_env} DEPS wg_import)
