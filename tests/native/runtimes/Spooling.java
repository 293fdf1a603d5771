package runtimes;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.List;

/** Acknowledges once its file is 30 s old, and throws if its clocks disagree. It stores nothing. */
public final class Spooling implements Exporter {
  private final Path spool = Path.of(System.getenv("WAGGLE_RUN_FOLDER"), "spool");
  private Controller controller;
  private long position = -1;
  private long writtenAt;

  @Override
  public void open(Controller given) {
    controller = given;
    controller.scheduleCancellableTask(Duration.ofSeconds(1), this::tick);
  }

  @Override
  public void export(Record<?> record) {
    position = record.getPosition();
    writtenAt = System.currentTimeMillis();
    try {
      Files.writeString(spool, record.toJson());
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private void tick() {
    long now = System.currentTimeMillis();
    expect(now, Calendar.getInstance().getTimeInMillis());
    expect(now, new GregorianCalendar().getTimeInMillis());
    expect(2001, new GregorianCalendar(2001, 0, 1).get(Calendar.YEAR));
    if (position >= 0 && fileTimes().stream().allMatch(time -> now - time > 30_000)) {
      expect(1, (now - writtenAt + 5_000) / 30_000); // it has waited for 25 to 55 s
      controller.updateLastExportedRecordPosition(position);
      position = -1;
    }
    controller.scheduleCancellableTask(Duration.ofSeconds(1), this::tick);
  }

  private List<Long> fileTimes() {
    try {
      return List.of(spool.toFile().lastModified(), Files.getLastModifiedTime(spool).toMillis(),
          Files.readAttributes(spool, BasicFileAttributes.class).lastModifiedTime().toMillis());
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static void expect(long wanted, long seen) {
    if (seen != wanted) {
      throw new IllegalStateException(seen + " instead of " + wanted);
    }
  }
}
