package runtimes;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Date;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import library.Stamps;

/** Writes down how far other clocks are ahead of its own, in milliseconds. It stores nothing. */
public final class Comparing implements Exporter {
  private static final long WAIT_MILLIS = 100;

  private final Path folder = Path.of(System.getenv("WAGGLE_RUN_FOLDER"));
  private InstantSource brokers;
  private Controller controller;

  @Override
  public void configure(Context context) {
    brokers = context.clock();
    compare();
  }

  @Override
  public void open(Controller given) {
    controller = given;
    note("awaitUntil", millisOf(Comparing::awaitDeadline));
    note("parkUntil", millisOf(Comparing::parkUntilDeadline));
  }

  @Override
  public void export(Record<?> record) {
    compare();
    controller.updateLastExportedRecordPosition(record.getPosition());
  }

  private void compare() {
    long now = System.currentTimeMillis();
    Supplier<Date> reference = Date::new;
    note("context", brokers.millis() - now);
    note("library", Stamps.now().toEpochMilli() - now);
    note("jdk", new LogRecord(Level.INFO, "").getMillis() - now);
    note("reference", reference.get().getTime() - now);
    note("ticks", Clock.tickMillis(ZoneOffset.UTC).millis() - now);
    try {
      note("file", Stamps.ofNewFile(folder.resolve("stamped")).toEpochMilli() - now);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static long millisOf(Runnable wait) {
    long began = Stamps.nanos();
    wait.run();
    return Duration.ofNanos(Stamps.nanos() - began).toMillis();
  }

  private static void awaitDeadline() {
    var lock = new ReentrantLock();
    Condition never = lock.newCondition();
    lock.lock();
    try {
      never.awaitUntil(new Date(System.currentTimeMillis() + WAIT_MILLIS));
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }

  private static void parkUntilDeadline() {
    LockSupport.parkNanos(1); // uses up a permit
    LockSupport.parkUntil(System.currentTimeMillis() + WAIT_MILLIS);
  }

  private void note(String name, long millis) {
    try {
      Files.writeString(folder.resolve("clocks"), name + " " + millis + "\n",
          StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
