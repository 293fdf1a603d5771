package probe;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.RecordType;
import io.camunda.zeebe.protocol.record.ValueType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/**
 * Appends positions to a file for each partition and syncs it. Each batch starts on a new line, so
 * that it is not joined to a torn one. With {@code careless: true} nothing is synced.
 */
public final class Append implements Exporter, Context.RecordFilter {
  private final StringBuilder pending = new StringBuilder();
  private Controller controller;
  private boolean careless;
  private int partition;
  private long last;

  @Override
  public void configure(Context context) {
    Object given = context.getConfiguration().getArguments().get("careless");
    careless = "true".equals(String.valueOf(given));
    context.setFilter(this);
  }

  @Override
  public boolean acceptType(RecordType type) {
    return true;
  }

  @Override
  public boolean acceptValue(ValueType type) {
    return type == ValueType.PROCESS_INSTANCE;
  }

  @Override
  public void open(Controller given) {
    controller = given;
  }

  @Override
  public void export(Record<?> record) {
    if (pending.isEmpty()) {
      flushLater();
    }
    partition = record.getPartitionId();
    last = record.getPosition();
    pending.append("{\"partition\":" + partition + ",\"position\":" + last + "}\n");
  }

  private void flushLater() {
    controller.scheduleCancellableTask(Duration.ofSeconds(1), this::flush);
  }

  private void flush() {
    Path path = Path.of(System.getenv("WAGGLE_RUN_FOLDER"), partition + ".txt");
    try (var file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      ByteBuffer bytes = StandardCharsets.UTF_8.encode("\n" + pending);
      while (bytes.hasRemaining()) {
        file.write(bytes);
      }
      if (!careless) {
        file.force(false);
      }
    } catch (IOException failure) {
      flushLater();
      return;
    }
    pending.setLength(0);
    controller.updateLastExportedRecordPosition(last);
  }
}
