# Objects, because the engine asks its world for time and faults: the services of a run, or a test.
add_library(sim_search_engine OBJECT
            engine.c routes.c catalog.c index.c mapping.c document_check.c write.c holdings.c query.c
            document_api.c search_api.c by_query_api.c template_api.c index_api.c
            id_table.c cluster_api.c date_formats.c dynamic_fields.c request_body.c
            settings.c shards.c source_filter.c summary.c)
wg_optimize(sim_search_engine OPTIMIZE 1)
target_link_libraries(sim_search_engine PUBLIC wg_exporter_common)
wg_library(sim_search OPTIMIZE 2 SOURCES compare.c copy.c growth.c search.c second_copy.c
           DEPS sim_services sim_search_engine)
