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
  - Guides:
      - guides/test-an-exporter.md
      - guides/python-exporter.md
      - guides/c-exporter.md
      - guides/drive-a-cluster.md
      - guides/external-storage.md
      - guides/elasticsearch.md
      - guides/write-a-scenario.md
      - guides/ci.md
      - guides/debugging.md
      - guides/duplicates.md
      - guides/two-regions.md
      - guides/disk-size.md
      - guides/backups.md
      - guides/troubleshooting.md
  - "Reference: exporters":
      - reference/plugin.md
      - reference/limits.md
      - reference/test-cases.md
      - reference/junit.md
      - reference/java.md
      - reference/programs.md
      - reference/exporter-api.md
      - reference/native-code.md
      - reference/sinks.md
      - reference/sink-checks.md
      - reference/services.md
      - reference/search.md
      - reference/code-coverage.md
      - reference/generator.md
      - reference/fuzzing.md
      - reference/database-faults.md
      - reference/tcp-faults.md
      - reference/file-faults.md
      - reference/time.md
      - reference/outages.md
  - "Reference: clusters":
      - reference/scenarios.md
      - reference/faults.md
      - reference/fault-types.md
      - reference/events.md
      - reference/moments.md
      - reference/sequences.md
      - reference/causes.md
      - reference/workload.md
      - reference/processes.md
      - reference/bpmn.md
      - reference/feel.md
      - reference/built-in-exporters.md
      - reference/rdbms.md
      - reference/cluster-changes.md
      - reference/management.md
      - reference/mistakes.md
      - reference/own-checks.md
      - reference/sweeps.md
      - reference/comparing.md
      - reference/reports.md
      - reference/availability.md
      - reference/figures.md
      - reference/trace.md
      - reference/trace-events.md
      - reference/invariants.md
      - reference/notices.md
      - reference/fidelity.md
  - "Reference: real deployments":
      - reference/capacity.md
      - reference/deployments.md
      - reference/backups.md
      - reference/audit.md
      - reference/formats.md
      - reference/quirks.md
  - "Reference: commands":
      - reference/cli.md
      - reference/environment.md
      - reference/results.md
      - reference/defaults.md
      - reference/errors.md
      - reference/secrets.md
      - reference/stability.md
  - Contributing:
      - contributing/architecture.md
      - contributing/extending.md
      - contributing/testing.md
      - contributing/report-card.md
      - contributing/clocks.md
      - contributing/evidence.md
      - contributing/database-safeguards.md
      - contributing/fuzzing.md
      - contributing/benchmarks.md
      - contributing/releasing.md
