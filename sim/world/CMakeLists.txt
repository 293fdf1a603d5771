wg_library(sim_world SOURCES disk_extents.c disk_inode.c disk_names.c disk_calm.c disk_crash.c disk_damage.c disk_exchange.c disk_faults.c disk_readers.c
                   shortcuts.c sim_disk.c sim_net.c sim_store.c store_faults.c
           DEPS sim_kernel wg_base)
