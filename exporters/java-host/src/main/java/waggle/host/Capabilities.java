package waggle.host;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.HashSet;
import java.util.Set;

/** The parts of the exporter contract that the broker's version has, and that an instance uses. */
final class Capabilities {
  private final Set<String> offered = new HashSet<>();
  private final Set<String> used = new HashSet<>();
  private final ArrayNode actions = Json.MAPPER.createArrayNode();

  Capabilities(JsonNode configure) {
    for (JsonNode name : configure.path("capabilities")) {
      offered.add(name.asText());
    }
  }

  /** Whether the object has a method of its own for an optional one of the API, of any version. */
  static boolean overrides(Object object, String method, Class<?>... parameters) {
    try {
      Class<?> owner = object.getClass().getMethod(method, parameters).getDeclaringClass();
      return !owner.getName().startsWith("io.camunda.zeebe.exporter.api.");
    } catch (NoSuchMethodException absent) {
      return false;
    } catch (NoClassDefFoundError unknown) { // another method mentions an optional library
      return true;
    }
  }

  boolean has(String capability) {
    return offered.contains(capability);
  }

  /** Tells Waggle, once, that the exporter relies on it; returns whether the version has it. */
  synchronized boolean use(String capability) {
    if (used.add(capability)) {
      Json.action(actions, "uses").put("capability", capability);
    }
    return has(capability);
  }

  synchronized void drainTo(ArrayNode answer) {
    answer.addAll(actions);
    actions.removeAll();
  }
}
