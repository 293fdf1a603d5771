# cmake -DROOT=... -DOUT=... -DFILES=LANGUAGE:NAME:SOURCE,... -P embed_templates.cmake
# Writes the table of sim/cli/project_files.h.
string(REPLACE "," ";" files "${FILES}")
set(arrays "")
set(rows "")
set(count 0)
foreach(entry IN LISTS files)
  string(REPLACE ":" ";" parts "${entry}")
  list(GET parts 0 language)
  list(GET parts 1 name)
  list(GET parts 2 source)
  file(READ "${ROOT}/${source}" hex HEX)
  string(REGEX REPLACE "(..)" "0x\\1," bytes "${hex}")
  string(APPEND arrays "static const unsigned char file_${count}[] = {${bytes}0};\n")
  string(APPEND rows "    {\"${language}\", \"${name}\", (const char *)file_${count}},\n")
  math(EXPR count "${count} + 1")
endforeach()
file(WRITE "${OUT}" "#include \"sim/cli/project_files.h\"\n${arrays}"
     "const struct cli_project_file cli_project_files[] = {\n${rows}};\n"
     "const size_t cli_project_file_count = ${count};\n")
