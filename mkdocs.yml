# `mkdocs build` writes the manual to build/manual; `mkdocs serve` previews it.
site_name: Waggle
site_description: A deterministic chaos simulator for Zeebe and Camunda 8 exporters
site_dir: build/manual
strict: true
use_directory_urls: false # so that the site also works from the file system
theme:
  name: readthedocs
  highlightjs: false # it would be loaded from another site
  navigation_depth: 2
extra_css: [style.css]
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
nav:
  - Overview: index.md
  - Start:
      - getting-started/installation.md
      - getting-started/java-tutorial.md
      - getting-started/first-run.md
      - getting-started/concepts.md
      - guides/troubleshooting.md
  - Test an exporter:
      - guides/test-an-exporter.md
      - reference/junit.md
      - reference/java.md
      - guides/python-exporter.md
      - guides/c-exporter.md
      - guides/drive-a-cluster.md
      - reference/programs.md
      - reference/exporter-api.md
      - guides/external-storage.md
      - guides/elasticsearch.md
      - reference/sinks.md
      - reference/services.md
      - reference/search.md
      - reference/plugin.md
      - reference/test-cases.md
      - reference/code-coverage.md
      - reference/histories.md
      - reference/generator.md
      - reference/fuzzing.md
      - reference/database-faults.md
      - reference/tcp-faults.md
      - reference/file-faults.md
      - reference/native-code.md
      - reference/clock-jumps.md
      - reference/outages.md
  - Simulate a cluster:
      - guides/write-a-scenario.md
      - reference/faults.md
      - reference/rdbms.md
      - reference/workload.md
      - reference/processes.md
      - reference/bpmn.md
      - reference/feel.md
      - guides/ci.md
      - reference/sweeps.md
      - reference/comparing.md
      - reference/moments.md
      - guides/debugging.md
      - guides/duplicates.md
      - reference/reports.md
      - reference/availability.md
      - reference/figures.md
      - guides/two-regions.md
      - reference/cluster-changes.md
      - reference/management.md
      - reference/mistakes.md
  - Check a real deployment:
      - guides/disk-size.md
      - reference/capacity.md
      - reference/deployments.md
      - guides/backups.md
      - reference/backups.md
      - reference/audit.md
      - reference/formats.md
      - reference/quirks.md
  - Reference:
      - reference/cli.md
      - reference/results.md
      - reference/environment.md
      - reference/secrets.md
      - reference/stability.md
      - reference/scenarios.md
      - reference/fault-types.md
      - reference/events.md
      - reference/own-checks.md
      - reference/trace.md
      - reference/trace-events.md
      - reference/built-in-exporters.md
      - reference/errors.md
      - reference/invariants.md
      - reference/blind-spots.md
      - reference/fidelity.md
  - Contributing:
      - contributing/architecture.md
      - contributing/extending.md
      - contributing/testing.md
      - contributing/report-card.md
      - contributing/database-safeguards.md
      - contributing/fuzzing.md
      - contributing/benchmarks.md
