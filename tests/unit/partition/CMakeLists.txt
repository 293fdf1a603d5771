# A whole broker with one partition, driven event by event (harness.c), over a disk in memory.
foreach(name transition admin management exporter_settings directory_lock)
  wg_test(partition_${name} SOURCES test_${name}.c harness.c
          ${PROJECT_SOURCE_DIR}/tests/lib/mem_disk.c ${PROJECT_SOURCE_DIR}/tests/lib/test_env.c
          DEPS wg_engine)
endforeach()
# Gossip of leaders alone, between three brokers that are nothing else.
wg_test(partition_topology SOURCES test_topology.c ${PROJECT_SOURCE_DIR}/tests/lib/test_env.c
        DEPS wg_engine)
