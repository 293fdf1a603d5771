wg_library(sim_services
  SOURCES answer.c service.c numbering.c owed.c exchange.c documents.c record_list.c table.c topic.c ring.c receiver.c
  DEPS sim_kernel sim_judges wg_codec PkgConfig::JANSSON)
add_subdirectory(search)
