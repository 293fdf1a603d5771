package waggle.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;

/**
 * Finds the classes that count for code coverage, also those that were never loaded. Tests usually
 * share the exporter's package. In a folder or JAR with tests, a class therefore counts only if it
 * ran, or if a class that counts refers to it.
 */
final class OwnClasses {
  private static final List<String> TEST_LIBRARIES = List.of("org/junit/", "org/testng/");
  private static final int CONSTANT_CLASS = 7;

  private final CoverageLog log;
  private final Map<String, byte[]> counted = new TreeMap<>();
  private final Map<String, byte[]> besideTests = new TreeMap<>();

  private OwnClasses(CoverageLog log) {
    this.log = log;
  }

  /** The class files, by the names of their classes. */
  static Map<String, byte[]> of(CoverageLog log) throws IOException {
    var classes = new OwnClasses(log);
    for (Path entry : log.classPath) {
      if (Files.isDirectory(entry)) {
        classes.add(entry.toRealPath(), true);
      } else {
        try (FileSystem jar = FileSystems.newFileSystem(entry)) {
          classes.add(jar.getPath("/"), false);
        }
      }
    }
    classes.addReferenced();
    return classes.counted;
  }

  /** The other packages of a JAR are libraries, which say nothing about the exporter's classes. */
  private void add(Path root, boolean isFolder) throws IOException {
    Map<String, byte[]> own = new TreeMap<>();
    boolean hasTests = false;
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        String name = root.relativize(file).toString().replaceAll("\\.class$", "");
        name = name.replace('/', '.');
        if (OwnPackages.contain(log.ownPackages, name) && !log.unmeasured.contains(name)) {
          own.put(name, Files.readAllBytes(file));
          hasTests = hasTests || isTest(own.get(name));
        } else if (isFolder) {
          hasTests = hasTests || isTest(Files.readAllBytes(file));
        }
      }
    }
    for (var type : own.entrySet()) {
      boolean counts = !hasTests || log.probes.contains(type.getKey().replace('.', '/'));
      (counts ? counted : besideTests).putIfAbsent(type.getKey(), type.getValue());
    }
  }

  /** An exporter that is nested in a test refers to that test too. */
  private void addReferenced() {
    Deque<byte[]> open = new ArrayDeque<>(counted.values());
    while (!open.isEmpty() && !besideTests.isEmpty()) {
      for (String name : referencesOf(open.pop())) {
        byte[] bytes = besideTests.remove(name);
        if (bytes != null && !isTest(bytes) && counted.putIfAbsent(name, bytes) == null) {
          open.add(bytes);
        }
      }
    }
  }

  private static boolean isTest(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    return TEST_LIBRARIES.stream().anyMatch(text::contains);
  }

  private static List<String> referencesOf(byte[] bytes) {
    ClassReader reader = ClassFiles.reader(bytes);
    char[] buffer = new char[reader.getMaxStringLength()];
    List<String> names = new ArrayList<>();
    for (int item = 1; item < reader.getItemCount(); item++) {
      int offset = reader.getItem(item); // 0 for the second half of a long or a double
      if (offset > 0 && reader.readByte(offset - 1) == CONSTANT_CLASS) {
        names.add(reader.readUTF8(offset, buffer).replace('/', '.'));
      }
    }
    return names;
  }
}
