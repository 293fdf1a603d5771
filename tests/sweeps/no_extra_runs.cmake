# Read by ctest, for all tests: a red run that a test provokes is not shrunk and a green one not
# repeated, unless its command line asks for it.
set(ENV{WAGGLE_SHRINK} off)
set(ENV{WAGGLE_REPEAT} off)
set(ENV{WAGGLE_WHY} off)
# Most tests read the details that precede the summary.
set(ENV{WAGGLE_VERBOSE} 1)
