package api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;

/** Stores FORMAT as its metadata, and opens with other metadata only if its args allow that. */
public final class Format implements Exporter {
  private static final String FORMAT = "one";

  private Context context;
  private Controller controller;

  @Override
  public void configure(Context given) {
    context = given;
  }

  @Override
  public void open(Controller given) {
    controller = given;
    String stored = controller.readMetadata().map(bytes -> new String(bytes, UTF_8)).orElse(FORMAT);
    if (stored.equals(FORMAT)) {
      return;
    }
    if (!context.getConfiguration().getArguments().containsKey("readsAnyFormat")) {
      throw new IllegalStateException("unknown format " + stored);
    }
    context.getLogger().warn("read old metadata");
  }

  @Override
  public void export(Record<?> record) {
    controller.updateLastExportedRecordPosition(record.getPosition(), FORMAT.getBytes(UTF_8));
  }
}
