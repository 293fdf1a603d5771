package waggle.host;

import io.camunda.zeebe.exporter.api.Exporter;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Type;

/** Finds the exporters in a JAR, without running any of its code. */
final class JarExporters {
  private static final String EXPORTER = Type.getInternalName(Exporter.class);

  private record Header(boolean canBeCreated, List<String> supertypes) {}

  private final Map<String, Header> headers = new TreeMap<>();

  private JarExporters() {}

  /** The public classes that are not abstract, and implement the interface; sorted by name. */
  static List<String> of(Path jar) throws IOException {
    var classes = new JarExporters();
    try (var file = new JarFile(jar.toFile())) {
      for (JarEntry entry : Collections.list(file.entries())) {
        if (entry.getName().endsWith(".class")) {
          try (InputStream in = file.getInputStream(entry)) {
            classes.add(ClassFiles.reader(in.readAllBytes()));
          }
        }
      }
    }
    return classes.headers.keySet().stream()
        .filter(name -> classes.headers.get(name).canBeCreated())
        .filter(name -> classes.isExporter(name, new HashSet<>()))
        .map(name -> name.replace('/', '.')).toList();
  }

  private void add(ClassReader reader) {
    List<String> supertypes = new ArrayList<>(List.of(reader.getInterfaces()));
    if (reader.getSuperName() != null) {
      supertypes.add(reader.getSuperName());
    }
    int access = reader.getAccess();
    headers.put(reader.getClassName(),
        new Header(Modifier.isPublic(access) && !Modifier.isAbstract(access), supertypes));
  }

  private boolean isExporter(String name, Set<String> visited) {
    return name.equals(EXPORTER) || headers.containsKey(name) && visited.add(name)
        && headers.get(name).supertypes().stream().anyMatch(each -> isExporter(each, visited));
  }
}
