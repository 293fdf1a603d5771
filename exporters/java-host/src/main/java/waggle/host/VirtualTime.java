package waggle.host;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Calendar;
import java.util.Date;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;

/** Twins of methods of the JDK: TimeRewriter finds them by name and type. */
@SuppressWarnings("checkstyle:MissingJavadocMethod") // that of the JDK holds
public final class VirtualTime {
  private VirtualTime() {}

  public static long currentTimeMillis() {
    return Alarms.wallMillis();
  }

  public static long nanoTime() {
    return Alarms.nanos();
  }

  public static Instant now() {
    return Instant.ofEpochMilli(Alarms.wallMillis());
  }

  public static InstantSource system() {
    return VirtualTime::now;
  }

  public static Clock system(ZoneId zone) {
    return system().withZone(zone);
  }

  // It has the JDK's name.
  @SuppressWarnings({"checkstyle:AbbreviationAsWordInName", "checkstyle:GoogleMethodName"})
  public static Clock systemUTC() {
    return system(ZoneOffset.UTC);
  }

  public static Clock systemDefaultZone() {
    return system(ZoneId.systemDefault());
  }

  public static long lastModified(File file) {
    return FileTimes.onOwnClock(FileTime.fromMillis(file.lastModified())).toMillis();
  }

  public static FileTime getLastModifiedTime(Path path, LinkOption... options) throws IOException {
    return FileTimes.onOwnClock(Files.getLastModifiedTime(path, options));
  }

  public static FileTime lastModifiedTime(BasicFileAttributes attributes) {
    return FileTimes.onOwnClock(attributes.lastModifiedTime());
  }

  public static FileTime lastAccessTime(BasicFileAttributes attributes) {
    return FileTimes.onOwnClock(attributes.lastAccessTime());
  }

  public static FileTime creationTime(BasicFileAttributes attributes) {
    return FileTimes.onOwnClock(attributes.creationTime());
  }

  /** Follows each call that creates a calendar for the present. */
  public static void setToPresent(Calendar calendar) {
    calendar.setTimeInMillis(Alarms.wallMillis());
  }

  public static boolean awaitUntil(Condition condition, Date deadline) throws InterruptedException {
    return condition.awaitNanos(nanosUntil(deadline.getTime())) > 0;
  }

  public static void parkUntil(long deadline) {
    LockSupport.parkNanos(nanosUntil(deadline));
  }

  public static void parkUntil(Object blocker, long deadline) {
    LockSupport.parkNanos(blocker, nanosUntil(deadline));
  }

  /** The JDK would compare the deadline with the JVM's clock, which may show the real date. */
  private static long nanosUntil(long deadline) {
    long now = Alarms.wallMillis();
    return TimeUnit.MILLISECONDS.toNanos(Math.max(deadline, now) - now);
  }

  public static void sleep(long millis) throws InterruptedException {
    sleep(TimeUnit.MILLISECONDS, millis);
  }

  public static void sleep(long millis, int nanos) throws InterruptedException {
    sleep(Duration.ofMillis(millis).plusNanos(nanos));
  }

  public static void sleep(Duration duration) throws InterruptedException {
    Alarms.sleep(TimeUnit.NANOSECONDS.convert(duration));
  }

  public static void sleep(TimeUnit unit, long duration) throws InterruptedException {
    Alarms.sleep(unit.toNanos(duration));
  }

  public static ScheduledExecutorService newSingleThreadScheduledExecutor() {
    return new VirtualScheduler(1);
  }

  public static ScheduledExecutorService newSingleThreadScheduledExecutor(ThreadFactory factory) {
    return new VirtualScheduler(1, factory);
  }

  public static ScheduledExecutorService newScheduledThreadPool(int threads) {
    return new VirtualScheduler(threads);
  }

  public static ScheduledExecutorService newScheduledThreadPool(int threads, ThreadFactory maker) {
    return new VirtualScheduler(threads, maker);
  }
}
