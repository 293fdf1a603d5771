package waggle.host;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/** Tells exporters from their libraries, whose clocks must fit their servers'. */
final class OwnPackages {
  private static final String NAMED = System.getenv("WAGGLE_OWN_PACKAGES");
  private static final Set<String> PACKAGES = new CopyOnWriteArraySet<>(split(NAMED));

  private OwnPackages() {}

  static List<String> split(String names) {
    return names == null || names.isBlank() ? List.of() : List.of(names.strip().split("[, ]+"));
  }

  static String packageOf(String className) {
    return className.substring(0, Math.max(0, className.lastIndexOf('.')));
  }

  static void addThatOf(String exporterClass) {
    if (NAMED == null) {
      PACKAGES.add(packageOf(exporterClass));
    }
  }

  static Collection<String> all() {
    return PACKAGES;
  }

  static boolean have(String className) {
    return contain(PACKAGES, className);
  }

  /** Whether the first two parts of its package are those of an own package. */
  static boolean shareOrganisationWith(String className) {
    return contain(PACKAGES.stream().map(OwnPackages::organisationOf).toList(), className);
  }

  private static String organisationOf(String name) {
    int end = name.indexOf('.', name.indexOf('.') + 1);
    return end < 0 ? name : name.substring(0, end);
  }

  static boolean contain(Collection<String> packages, String className) {
    for (String own : packages) {
      if (own.isEmpty() ? !className.contains(".") : className.startsWith(own + ".")) {
        return !className.contains(".shaded.");
      }
    }
    return false;
  }
}
