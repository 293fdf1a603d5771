# Exporters that are programs or JARs.
wg_test(spring SOURCES test_spring.c DEPS sim_scenario)
