# Shared objects with the bugs that are typical of C and C++.
set(native PART card ENVIRONMENT WAGGLE=${waggle} PYTHONDONTWRITEBYTECODE=1)
wg_suite(native_evidence native_evidence_suite.py ONLY extended full ${native})
