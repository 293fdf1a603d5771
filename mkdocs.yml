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
  - Getting started:
      - getting-started/installation.md
      - getting-started/java-tutorial.md
      - getting-started/first-run.md
      - getting-started/concepts.md
  - Guides:
      - guides/test-an-exporter.md
      - guides/python-exporter.md
      - guides/c-exporter.md
      - guides/external-storage.md
      - guides/write-a-scenario.md
      - guides/ci.md
      - guides/debugging.md
      - guides/duplicates.md
      - guides/disk-size.md
      - guides/backups.md
      - guides/two-regions.md
      - guides/troubleshooting.md
  - "Reference: commands and results":
      - reference/cli.md
      - reference/plugin.md
      - reference/test-cases.md
      - reference/histories.md
      - reference/generator.md
      - reference/code-coverage.md
      - reference/sweeps.md
      - reference/swarm.md
      - reference/large-runs.md
      - reference/results.md
      - reference/reports.md
      - reference/availability.md
      - reference/figures.md
      - reference/invariants.md
      - reference/blind-spots.md
      - reference/secrets.md
      - reference/stability.md
  - "Reference: scenarios":
      - reference/scenarios.md
      - reference/faults.md
      - reference/fault-types.md
      - reference/events.md
      - reference/built-in-exporters.md
      - reference/errors.md
      - reference/workload.md
      - reference/processes.md
      - reference/bpmn.md
      - reference/feel.md
      - reference/management.md
      - reference/cluster-changes.md
      - reference/mistakes.md
  - "Reference: exporters and sinks":
      - reference/exporter-api.md
      - reference/java.md
      - reference/junit.md
      - reference/programs.md
      - reference/sinks.md
      - reference/file-faults.md
      - reference/tcp-faults.md
      - reference/clock-jumps.md
      - reference/database-faults.md
      - reference/services.md
      - reference/search.md
      - reference/rdbms.md
  - "Reference: Zeebe":
      - reference/deployments.md
      - reference/backups.md
      - reference/audit.md
      - reference/formats.md
      - reference/capacity.md
      - reference/fidelity.md
      - reference/quirks.md
  - Contributing:
      - contributing/architecture.md
      - contributing/extending.md
      - contributing/testing.md
      - contributing/database-safeguards.md
      - contributing/fuzzing.md
      - contributing/benchmarks.md
