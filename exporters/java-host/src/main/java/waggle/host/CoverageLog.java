package waggle.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jacoco.core.data.ExecutionDataStore;

/** What all JVMs have recorded with Coverage, merged. */
final class CoverageLog {
  final Set<Path> classPath = new LinkedHashSet<>();
  final Set<String> ownPackages = new TreeSet<>();
  final Set<String> unmeasured = new TreeSet<>();
  final ExecutionDataStore probes = new ExecutionDataStore();
  /** The types of exceptions, by the key of the handler at which they arrived. */
  final Map<String, Set<String>> caught = new HashMap<>();
  Path agentFile;

  CoverageLog(Path file) throws IOException {
    for (String line : new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\n")) {
      List<String> fields = List.of(line.split("\t", -1));
      String rest = line.substring(line.indexOf('\t') + 1);
      switch (fields.getFirst()) {
        case "path" -> classPath.add(Path.of(rest));
        case "own" -> ownPackages.add(rest);
        case "unmeasured" -> unmeasured.add(rest);
        case "agent" -> agentFile = Path.of(rest);
        case "probes" -> addProbes(fields);
        case "caught" -> caught
            .computeIfAbsent(rest.substring(0, rest.lastIndexOf('\t')), key -> new TreeSet<>())
            .add(fields.getLast());
        default -> throw new IOException(file + " is damaged: " + line);
      }
    }
  }

  private void addProbes(List<String> fields) {
    long classId = Long.parseLong(fields.get(1));
    boolean[] hit = probes.get(classId, fields.get(2), Integer.parseInt(fields.get(3))).getProbes();
    for (String index : fields.subList(4, fields.size())) {
      hit[Integer.parseInt(index)] = true;
    }
  }
}
