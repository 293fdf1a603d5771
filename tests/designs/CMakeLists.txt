# Correct exporters of common designs. Each shard has both cases of one design.
wg_suite(designs designs_suite.py ${waggle} PART designs ONLY full SHARDS 12 PROCESSORS 2 TIMEOUT 5400)
wg_suite(designs_work work_suite.py ${waggle} PART designs ONLY full SHARDS 2 PROCESSORS 2 TIMEOUT 3600)
wg_suite(designs_explanations explanations_suite.py ${waggle} PART designs ONLY full PROCESSORS 2 TIMEOUT 3600)
