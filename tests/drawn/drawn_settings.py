"""A drawn exporter in Java, the only language in which Waggle sees a setting being compared.

It writes each record to a file. One value of its setting chooses another folder for them."""

import sys
from pathlib import Path
from string import Template
from typing import Any

DEFECT = "setting/missing-folder"
NAMES = ["mode", "layout", "strategy", "grouping"]
TEXTS = ["flat", "nested", "single", "archive", "legacy", "v2"]
# Whether `$value` is the other text.
COMPARISONS = {
    "equals": '$value.equals("$other")',
    "constant-first": '"$other".equals($value)',
    "ignores-case": '$value.equalsIgnoreCase("$other")',
    "switch": 'switch ($value) { case "$other" -> true; default -> false; }',
    "map": 'java.util.Map.of("$usual", false, "$other", true).get($value)',
    "enumeration": "Choice.valueOf($value) == Choice.$other",
}
ACCESSES = {"field": "settings.$name", "copy": "copy"}
SOURCE = """
import static java.nio.file.StandardOpenOption.*;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.*;
import io.camunda.zeebe.protocol.record.Record;
import java.io.*;
import java.nio.channels.FileChannel;
import java.nio.file.*;

public class Drawn implements Exporter {
  enum Choice { $usual, $other }

  public static class Settings {
    public String folder, draw, $name = "$usual";
  }

  private Settings settings;
  private String copy;
  private Controller controller;

  public void configure(Context context) {
    settings = context.getConfiguration().instantiate(Settings.class);
    copy = settings.$name;
  }

  public void open(Controller controller) {
    this.controller = controller;
  }

  public void export(Record<?> record) {
    try {
      Path part = folder().resolve(record.getPartitionId() + "-" + record.getPosition());
      sync(Files.writeString(part, record.toJson() + "\\n"));
      sync(Files.move(part, Path.of(part + ".ndjson"), StandardCopyOption.ATOMIC_MOVE).getParent());
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    controller.updateLastExportedRecordPosition(record.getPosition());
  }

  private Path folder() throws IOException {
    if (!($comparison)) {
      return Path.of(settings.folder);
    }
    Path other = Path.of(settings.folder, "other");
    if ($is_faulty) {
      Files.writeString(Path.of(settings.draw, "witness"), "damage: no folder\\n", CREATE, APPEND);
    } else {
      sync(Files.createDirectories(other).getParent());
    }
    return other;
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
"""


def source(description: dict[str, Any]) -> str:
    parts = description["setting"] | {"is_faulty": "true" if description["defect"] else "false"}
    parts["value"] = Template(ACCESSES[parts["access"]]).substitute(parts)
    parts["comparison"] = Template(COMPARISONS[parts["comparison"]]).substitute(parts)
    return Template(SOURCE).substitute(parts)


def compiled(description: dict[str, Any], folder: Path) -> list[str]:
    """Returns the words that name it in Waggle's command."""
    sys.path.append(str(Path(__file__).resolve().parents[1] / "programs"))
    from java_tools import host, javac  # type: ignore  # noqa: PLC0415

    (folder / "Drawn.java").write_text(source(description))
    javac(host(), folder / "classes", folder / "Drawn.java")
    return [str(folder / "classes"), "--class", "Drawn", "--vary-settings"]
