wg_library(sim_kernel SOURCES queue.c wheel.c choice.c pool.c assert.c DEPS wg_base)
