# Exporters that are programs or JARs.
wg_test(spring SOURCES test_spring.c DEPS sim_scenario)
set(sample SAMPLE full in_an_entry in_a_brokers_file metadata)
wg_suite(programs_keys keys_suite.py ${waggle} ${sample})
wg_suite(programs_protocol protocol_suite.py ${waggle} ${sample})
wg_suite(deployments deployment_suite.py ${waggle} SANITIZED)
wg_suite(deployment_warnings deployment_warnings_suite.py ${waggle})

foreach(suite lint templates init java java_api community)
  wg_suite(languages_${suite} ${python_in_root} tests/programs/${suite}_suite.py ${waggle}
           PART languages ONLY full PROCESSORS 2 TIMEOUT 1800)
endforeach()
# The first tiers run a few of their cases. The JAR fails instead of being skipped if the variable CI is set.
wg_suite(programs_template templates_suite.py ${waggle} python PART languages ONLY extended)
wg_suite(programs_init init_suite.py ${waggle} overwritten PART languages ONLY default)
wg_suite(programs_jar java_api_suite.py ${waggle} a_jar_runs PART languages ONLY default)
