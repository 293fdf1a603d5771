# Correct exporters of common designs. Each shard has both cases of one design.
wg_suite(designs designs_suite.py ${waggle} PART designs ONLY full SHARDS 12 PROCESSORS 2 TIMEOUT 5400)
