<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="waggle" tests="5" failures="1" errors="2" time="0.000">
  <testsuite name="a-good" tests="1" failures="0" errors="0" skipped="0" time="0.000">
    <testcase classname="a-good" name="seed 1" time="0.000"/>
    <system-out>PASSED  a-good, seed 1: no invariant was violated&#10;  duplicates  delivered again: 3&#10;  estimate    duplicates and retention: `waggle capacity scenarios/a-good.yaml`&#10;</system-out>
  </testsuite>
  <testsuite name="b-fails" tests="1" failures="1" errors="0" skipped="0" time="0.000">
    <testcase classname="b-fails" name="seed 1" time="0.000">
      <failure type="election-safety" message="two &#60;leaders&#62; &#38; �">FAILED  b-fails, seed 1: Waggle&#39;s simulated broker is at fault: a partition had two leaders in one term&#10;  1:01.000  two &#60;leaders&#62; &#38; ? (election-safety, blame: engine)&#10;  advice    Unless the scenario enables a Zeebe quirk or exceeds the fault budget, this is a bug in Waggle. Please send us the scenario file, the seed and the output of `waggle --version`.&#10;  repeat    waggle replay scenarios/b-fails.yaml --seed 1&#10;  retries   reproducible: 1 of 1 retries failed in the same way&#10;  shrunk    RUN_DIRECTORY/runs/b-fails/1/shrunk.yaml&#10;&#10;Violations and logs&#10;  election-safety (blame: engine) at 1m01s, partition 1: two &#60;leaders&#62; &#38; ?&#10;&#10;</failure>
    </testcase>
    <system-out>FAILED  b-fails, seed 1: Waggle&#39;s simulated broker is at fault: a partition had two leaders in one term&#10;  1:01.000  two &#60;leaders&#62; &#38; ? (election-safety, blame: engine)&#10;  advice    Unless the scenario enables a Zeebe quirk or exceeds the fault budget, this is a bug in Waggle. Please send us the scenario file, the seed and the output of `waggle --version`.&#10;  repeat    waggle replay scenarios/b-fails.yaml --seed 1&#10;  retries   reproducible: 1 of 1 retries failed in the same way&#10;  shrunk    RUN_DIRECTORY/runs/b-fails/1/shrunk.yaml&#10;</system-out>
  </testsuite>
  <testsuite name="c-exit" tests="1" failures="0" errors="1" skipped="0" time="0.000">
    <testcase classname="c-exit" name="seed 1" time="0.000">
      <error type="error" message="the process ended with code 9 at 5000000000 ns of virtual time, outside of any exporter call">ERROR  c-exit, seed 1: the process ended with code 9 at 5000000000 ns of virtual time, outside of any exporter call&#10;  repeat   waggle replay scenarios/c-exit.yaml --seed 1&#10;  retries  reproducible: 1 of 1 retries failed in the same way&#10;</error>
    </testcase>
    <system-out>ERROR  c-exit, seed 1: the process ended with code 9 at 5000000000 ns of virtual time, outside of any exporter call&#10;  repeat   waggle replay scenarios/c-exit.yaml --seed 1&#10;  retries  reproducible: 1 of 1 retries failed in the same way&#10;&#10;Figures of c-exit&#10;  delivered again: unknown&#10;  stored twice: unknown&#10;  skipped: unknown&#10;  lost: unknown&#10;  not counted: 1 run that ended early&#10;&#10;</system-out>
  </testsuite>
  <testsuite name="d-never-run" tests="1" failures="0" errors="0" skipped="1" time="0.000">
    <testcase classname="d-never-run" name="seed 1" time="0.000">
      <skipped/>
    </testcase>
    <system-out>NOT TESTED  no run was completed&#10;  not run  1 of 1 run skipped because of the limits of the shards&#10;</system-out>
  </testsuite>
  <testsuite name="requirements" tests="1" failures="0" errors="1" skipped="0" time="0.000">
    <testcase classname="requirements" name="evidence for d-never-run" time="0.000">
      <error type="incomplete" message="no run was completed">evidence for d-never-run: no run was completed</error>
    </testcase>
  </testsuite>
</testsuites>
