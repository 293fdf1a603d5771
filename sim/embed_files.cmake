# cmake -DROOT=... -DOUT=... -DTYPE=... -DHEADER=... -DFILES=GROUP:NAME:SOURCE,... -P embed_files.cmake
# Writes the table TYPEs and its length TYPE_count, which HEADER declares.
string(REPLACE "," ";" files "${FILES}")
set(arrays "")
set(rows "")
set(count 0)
foreach(entry IN LISTS files)
  string(REPLACE ":" ";" parts "${entry}")
  list(GET parts 0 group)
  list(GET parts 1 name)
  list(GET parts 2 source)
  file(READ "${ROOT}/${source}" hex HEX)
  string(REGEX REPLACE "(..)" "0x\\1," bytes "${hex}")
  string(APPEND arrays "static const unsigned char file_${count}[] = {${bytes}0};\n")
  string(APPEND rows "    {\"${group}\", \"${name}\", (const char *)file_${count}},\n")
  math(EXPR count "${count} + 1")
endforeach()
file(WRITE "${OUT}" "#include \"${HEADER}\"\n${arrays}"
     "const struct ${TYPE} ${TYPE}s[] = {\n${rows}};\n"
     "const size_t ${TYPE}_count = ${count};\n")
