package waggle.host;

import java.nio.file.attribute.FileTime;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Moves the times of files from the JVM's clock to the broker's, which the exporter's own code
 * sees. A time keeps the age that it has when it is first read, and grows older from there.
 */
final class FileTimes {
  private static final int MOST_REMEMBERED = 10_000;
  private static final SequencedMap<Long, Long> MOVED = new LinkedHashMap<>(16, 0.75f, true);

  private FileTimes() {}

  static synchronized FileTime onOwnClock(FileTime time) {
    long millis = time.toMillis();
    if (millis == 0) { // the file is missing, or its file system lacks this time
      return time;
    }
    long moved = MOVED.computeIfAbsent(millis, FileTimes::move);
    if (MOVED.size() > MOST_REMEMBERED) {
      MOVED.pollFirstEntry();
    }
    return FileTime.fromMillis(moved);
  }

  /** A time that is nearer to the broker's present was set by the exporter itself. */
  private static long move(long millis) {
    long age = System.currentTimeMillis() - millis;
    long present = Alarms.wallMillis();
    return Math.abs(present - millis) < Math.abs(age) ? millis : present - Math.max(age, 0);
  }
}
