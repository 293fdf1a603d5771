package waggle.host;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Records which of the exporter's code has run. All JVMs of a report card append lines of
 * tab-separated fields to one log, after each call and on entering a handler, because they end with
 * a kill. CoverageReport reads it.
 */
public final class Coverage {
  static final String LOG = "java.log";

  private static final String FOLDER = System.getenv("WAGGLE_COVERAGE");
  private static final String NAMED = System.getenv("WAGGLE_OWN_CODE");
  private static final List<String> OWN_CODE = NAMED == null ? null : OwnPackages.split(NAMED);
  private static final Path AGENT_FILE = FOLDER == null ? null : agentFile();
  private static final Map<Long, Probes> PROBES = new ConcurrentHashMap<>();
  private static final Set<String> LOGGED = ConcurrentHashMap.newKeySet();
  private static final AtomicLong NOTES_LEFT = new AtomicLong(2000);

  private record Probes(String heading, boolean[] hit, boolean[] saved) {}

  private Coverage() {}

  /** Where a JaCoCo agent that the user has attached would write; null without one. */
  private static Path agentFile() {
    String options = System.getenv("JAVA_TOOL_OPTIONS") + " " + System.getenv("JDK_JAVA_OPTIONS");
    if (!options.contains("-javaagent:") || !options.contains("jacoco")) {
      return null;
    }
    Matcher named = Pattern.compile("[=,]destfile=([^,\\s\"']+)").matcher(options);
    return Path.of(named.find() ? named.group(1) : "jacoco.exec").toAbsolutePath();
  }

  /** Instrumented code calls this to get JaCoCo's probes of its class. */
  public static synchronized boolean[] probes(long classId, String name, int count) {
    if (!PROBES.containsKey(classId)) {
      String heading = "probes\t" + classId + "\t" + name + "\t" + count;
      PROBES.put(classId, new Probes(heading, new boolean[count], new boolean[count]));
    }
    return PROBES.get(classId).hit();
  }

  /** Instrumented code calls this at the start of each handler. */
  public static void caught(Throwable failure, String handler) {
    logOnce("caught\t" + handler + "\t" + failure.getClass().getName());
    // For the sequence of a failure, which is always taken from a new JVM.
    if (!Reset.IS_POSSIBLE && !Rounds.ARE_ENABLED && NOTES_LEFT.decrementAndGet() > 0) {
      String[] place = handler.split("\t");
      Conversation.note("waggle-handler: " + place[0] + ":" + place[1] + " catches "
          + failure.getClass().getSimpleName());
      Logs.noteCaught(failure);
    }
  }

  static void noteClassPath(Path entry) {
    logOnce("path\t" + entry.toAbsolutePath());
  }

  static void noteOwnCode() {
    for (String own : OWN_CODE == null ? OwnPackages.all() : OWN_CODE) {
      logOnce("own\t" + own);
    }
    if (AGENT_FILE != null) {
      logOnce("agent\t" + AGENT_FILE);
    }
  }

  static boolean measures(String className) {
    return FOLDER != null
        && OwnPackages.contain(OWN_CODE == null ? OwnPackages.all() : OWN_CODE, className);
  }

  /** The user's JaCoCo agent cannot instrument a class again. It skips one without a source. */
  static boolean hides(String className) {
    return AGENT_FILE != null && measures(className);
  }

  /** The result is kept in the folder, so that only the first JVM has to load JaCoCo. */
  static byte[] instrument(String className, byte[] original) throws IOException {
    if (!measures(className)) {
      return original;
    }
    var checksum = new CRC32();
    checksum.update(original);
    Path kept = Path.of(FOLDER, Integer.toHexString(className.hashCode()) + "-"
        + Long.toHexString(checksum.getValue()) + ".class");
    if (Files.exists(kept)) {
      return Files.readAllBytes(kept);
    }
    try {
      byte[] bytes = CoverageInstrumenter.instrument(className, original);
      keep(bytes, kept);
      return bytes;
    } catch (IOException | RuntimeException failure) {
      logOnce("unmeasured\t" + className);
      return original;
    }
  }

  private static void keep(byte[] bytes, Path file) {
    Path part = Path.of(file + "." + ProcessHandle.current().pid());
    try {
      Files.move(Files.write(part, bytes), file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException expected) {
      // After an imitated kill. The next JVM instruments the class again.
    }
  }

  /** Logs the probes that were hit since the last time. */
  static synchronized void save() {
    for (Probes probes : PROBES.values()) {
      StringBuilder line = null;
      boolean[] hit = probes.hit().clone();
      for (int i = 0; i < hit.length; i++) {
        if (hit[i] && !probes.saved()[i]) {
          line = line != null ? line : new StringBuilder(probes.heading());
          line.append('\t').append(i);
        }
      }
      if (line != null && log(line.toString())) {
        System.arraycopy(hit, 0, probes.saved(), 0, hit.length);
      }
    }
  }

  /** Forgets what ran after an imitated kill, when the log could not be written. */
  static synchronized void discard() {
    for (Probes probes : PROBES.values()) {
      System.arraycopy(probes.saved(), 0, probes.hit(), 0, probes.hit().length);
    }
  }

  private static void logOnce(String line) {
    if (FOLDER != null && LOGGED.add(line) && !log(line)) {
      LOGGED.remove(line);
    }
  }

  /** One write, so that lines of different JVMs do not mix. Streams ignore interrupts. */
  private static boolean log(String line) {
    if (Reset.isUnderWay()) {
      return false;
    }
    try (var out = new FileOutputStream(FOLDER + "/" + LOG, true)) {
      out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
      return true;
    } catch (IOException failure) {
      if (!Reset.IS_POSSIBLE) {
        System.err.println("waggle: cannot record code coverage: " + failure);
      }
      return false;
    }
  }
}
