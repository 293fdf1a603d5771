package waggle.host;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.analysis.ISourceFileCoverage;
import org.jacoco.core.data.SessionInfo;
import org.jacoco.core.tools.ExecFileLoader;
import org.objectweb.asm.tree.ClassNode;
import waggle.host.ErrorHandlers.Handler;

/** Turns the log of Coverage into jacoco.exec, lcov.info and handlers.json, in its folder. */
final class CoverageReport {
  private static final List<String> SOURCE_FOLDERS =
      List.of("src/main/java", "src/main/kotlin", "src", ".");
  private static final int LEVELS_TO_PROJECT = 4; // as from Gradle's build/classes/java/main

  private final CoverageLog log;
  private final Map<String, byte[]> classes;

  private CoverageReport(CoverageLog log) throws IOException {
    this.log = log;
    classes = OwnClasses.of(log);
  }

  static void write(Path folder) throws IOException {
    var report = new CoverageReport(new CoverageLog(folder.resolve(Coverage.LOG)));
    report.writeExec(folder.resolve("jacoco.exec"));
    Files.writeString(folder.resolve("lcov.info"), report.lcov());
    Files.writeString(folder.resolve("handlers.json"), report.handlers().toString());
  }

  /** The user's own agent is killed before it writes, so its file gets the data too. */
  private void writeExec(Path file) throws IOException {
    var exec = new ExecFileLoader();
    long now = System.currentTimeMillis();
    exec.getSessionInfoStore().visitSessionInfo(new SessionInfo("waggle", now, now));
    log.probes.accept(exec.getExecutionDataStore());
    exec.save(file.toFile(), false);
    if (log.agentFile != null) {
      exec.save(log.agentFile.toFile(), true);
    }
  }

  private String lcov() throws IOException {
    var builder = new CoverageBuilder();
    var analyzer = new Analyzer(log.probes, builder);
    for (var type : classes.entrySet()) {
      analyzer.analyzeClass(type.getValue(), type.getKey());
    }
    Map<String, String> sections = new TreeMap<>();
    for (ISourceFileCoverage file : builder.getSourceFiles()) {
      String folders = file.getPackageName().isEmpty() ? "" : file.getPackageName() + "/";
      String path = findSource(folders + file.getName());
      sections.put(path, "SF:" + path + "\n" + lcovLines(file) + "end_of_record\n");
    }
    return String.join("", sections.values());
  }

  private static String lcovLines(ISourceFileCoverage file) {
    var text = new StringBuilder();
    for (int line = Math.max(1, file.getFirstLine()); line <= file.getLastLine(); line++) {
      ICounter instructions = file.getLine(line).getInstructionCounter();
      ICounter branches = file.getLine(line).getBranchCounter();
      if (instructions.getTotalCount() > 0) {
        text.append("DA:" + line + "," + Math.min(1, instructions.getCoveredCount()) + "\n");
      }
      for (int i = 0; i < branches.getTotalCount(); i++) {
        text.append("BRDA:" + line + ",0," + i + (i < branches.getCoveredCount() ? ",1" : ",0"));
        text.append('\n');
      }
    }
    ICounter lines = file.getLineCounter();
    return text + "LF:" + lines.getTotalCount() + "\nLH:" + lines.getCoveredCount() + "\n";
  }

  private ObjectNode handlers() {
    Set<Handler> all = new TreeSet<>(Comparator.comparing(Handler::file)
        .thenComparing(Handler::line).thenComparing(Handler::catches));
    for (byte[] bytes : classes.values()) {
      var type = new ClassNode();
      ClassFiles.reader(bytes).accept(type, 0);
      type.methods.forEach(method -> all.addAll(ErrorHandlers.of(type, method).values()));
    }
    ObjectNode result = Json.MAPPER.createObjectNode();
    log.unmeasured.forEach(result.putArray("unmeasured")::add);
    ArrayNode list = result.putArray("handlers");
    for (Handler handler : all) {
      ObjectNode entry = list.addObject().put("file", findSource(handler.file()))
          .put("line", handler.line()).put("catches", handler.catches());
      log.caught.getOrDefault(handler.key(), Set.of()).forEach(entry.putArray("caught")::add);
    }
    return result;
  }

  /** Looks in the usual places above the class path, and here. Otherwise returns `file`. */
  private String findSource(String file) {
    List<Path> projects = new ArrayList<>();
    for (Path entry : log.classPath) {
      Path folder = entry.normalize();
      for (int level = 0; level <= LEVELS_TO_PROJECT && folder != null; level++) {
        projects.add(folder);
        folder = folder.getParent();
      }
    }
    projects.add(Path.of("").toAbsolutePath());
    return projects.stream()
        .flatMap(project -> SOURCE_FOLDERS.stream().map(project::resolve))
        .map(folder -> folder.resolve(file).normalize())
        .filter(Files::isRegularFile)
        .findFirst().map(Path::toString).orElse(file);
  }
}
