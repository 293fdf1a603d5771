package probe;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import java.time.Clock;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Writes down what it is given: args, clocks, and each record as its getters tell it. */
public final class Looking implements Exporter {
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static int instances;

  private Controller controller;
  private String folder;

  /** Its args. */
  public static final class Settings {
    public int maxSize;
    public TimeUnit unit;
    public List<String> names;
    public List<String> lone;
    public List<Settings> inner;
    public boolean blocks;
    public String folder = "."; // relative to that of the run in which the JVM was started
  }

  @Override
  public void configure(Context context) throws Exception {
    System.out.println("not an answer");
    Settings settings = context.getConfiguration().instantiate(Settings.class);
    folder = settings.folder;
    if (settings.blocks) {
      Executors.newScheduledThreadPool(1).schedule(() -> 0, 100, TimeUnit.MILLISECONDS).get();
    }
    LongSupplier reference = System::currentTimeMillis;
    List<Long> clocks = List.of(context.clock().millis(), System.currentTimeMillis(),
        reference.getAsLong(), Instant.now().toEpochMilli(), new Date().getTime(),
        Clock.systemUTC().millis(), OffsetDateTime.now().toInstant().toEpochMilli(),
        ZonedDateTime.now(ZoneOffset.UTC).toInstant().toEpochMilli());
    long before = System.nanoTime();
    Thread.sleep(1000);
    write("configured", Map.of("settings", settings, "clocks", clocks, "instances", ++instances,
        "slept", System.nanoTime() - before, "variables", System.getenv().keySet(),
        "args", context.getConfiguration().getArguments(),
        "ownLoader", Thread.currentThread().getContextClassLoader() == getClass().getClassLoader(),
        "library", org.agrona.Strings.class.getClassLoader() == getClass().getClassLoader()));
    context.getMeterRegistry().counter("configured").increment();
  }

  @Override
  public void open(Controller given) {
    controller = given;
  }

  @Override
  public void export(Record<?> record) {
    write("records", List.of(record.toJson(), record.copyOf()));
    controller.updateLastExportedRecordPosition(record.getPosition());
  }

  private void write(String name, Object value) {
    Batching.append(folder + "/" + name, MAPPER.valueToTree(value) + "\n");
  }
}
