<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="waggle" tests="4" failures="1" errors="1" time="0.000">
  <testsuite name="a-good" tests="1" failures="0" errors="0" skipped="0" time="0.000">
    <testcase classname="a-good" name="seed 1" time="0.000"/>
  </testsuite>
  <testsuite name="b-fails" tests="1" failures="1" errors="0" skipped="0" time="0.000">
    <testcase classname="b-fails" name="seed 1" time="0.000">
      <failure type="election-safety" message="two &#60;leaders&#62; &#38; �">Waggle&#39;s simulated broker is at fault: a partition had two leaders in one term.&#10;election-safety (blame: engine) at 1m01s, partition 1: two &#60;leaders&#62; &#38; �&#10;next step: Unless the scenario enables a Zeebe quirk or exceeds the fault budget, this is a bug in Waggle. Please send us the scenario file, the seed and the output of `waggle --version`.&#10;reproducible: 1 of 1 retries failed in the same way&#10;smaller scenario: runs/b-fails/1/shrunk.yaml in the run directory&#10;replay: waggle replay scenarios/b-fails.yaml --seed 1</failure>
    </testcase>
  </testsuite>
  <testsuite name="c-exit" tests="1" failures="0" errors="1" skipped="0" time="0.000">
    <testcase classname="c-exit" name="seed 1" time="0.000">
      <error type="error" message="the process ended with code 9 at 5000000000 ns of virtual time, outside of any exporter call">the process ended with code 9 at 5000000000 ns of virtual time, outside of any exporter call&#10;reproducible: 1 of 1 retries failed in the same way&#10;replay: waggle replay scenarios/c-exit.yaml --seed 1</error>
    </testcase>
  </testsuite>
  <testsuite name="d-never-run" tests="1" failures="0" errors="0" skipped="1" time="0.000">
    <testcase classname="d-never-run" name="seed 1" time="0.000">
      <skipped/>
    </testcase>
  </testsuite>
</testsuites>
