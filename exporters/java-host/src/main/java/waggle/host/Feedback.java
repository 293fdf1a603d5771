package waggle.host;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Reports to the generator of `waggle plugin`, if that has created a file for the scenario. */
final class Feedback {
  static final String FOLDER = System.getenv("WAGGLE_FEEDBACK");

  private static final int MOST_LINES = 2000;
  private static final Set<ObjectNode> WRITTEN = ConcurrentHashMap.newKeySet();

  private static volatile File file;

  private Feedback() {}

  /** Called for each new instance. A reference run has no scenario. */
  static void begin(String scenario) {
    File requested = FOLDER == null ? null : new File(FOLDER, scenario);
    file = requested != null && requested.isFile() ? requested : null;
    WRITTEN.clear();
    Comparisons.forget();
    SettingTexts.forget();
  }

  static boolean isWanted() {
    return file != null;
  }

  /** These scenarios have the user's own args. The first only configures the exporter. */
  static boolean asksForSettings() {
    return isWanted() && (file.getName().equals("target") || file.getName().equals("settings"));
  }

  /** One write, so that lines of different JVMs do not mix. */
  static void write(ObjectNode line) {
    File target = file;
    if (target == null || WRITTEN.size() >= MOST_LINES || !WRITTEN.add(line)) {
      return;
    }
    try (var out = new FileOutputStream(target, true)) {
      out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException expected) {
      // After an imitated kill.
    }
  }
}
