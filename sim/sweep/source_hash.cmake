# cmake -DROOT=... -DLIST=... -DOUT=... -P source_hash.cmake
# Writes cli_fingerprint_build, a hash of the names and contents of the files in LIST.
file(READ "${LIST}" files)
string(STRIP "${files}" files)
set(all "")
foreach(file IN LISTS files)
  file(MD5 "${ROOT}/${file}" hash)
  string(APPEND all "${hash} ${file}\n")
endforeach()
string(MD5 hash "${all}")
string(SUBSTRING ${hash} 0 16 hash)
file(WRITE "${OUT}" "#include \"sim/sweep/fingerprint.h\"\n"
     "uint64_t cli_fingerprint_build(void) { return UINT64_C(0x${hash}); }\n")
