package probe;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.protocol.record.Record;
import java.io.IOException;
import java.nio.channels.Selector;

/** Accepts each record, fails to send its batch for a real second, and never acknowledges. */
public final class Poisoned implements Exporter {
  @Override
  public void export(final Record<?> record) {
    try (Selector realTime = Selector.open()) {
      realTime.select(1000);
      throw new IOException("The first record of the batch is too large");
    } catch (final IOException failure) {
      failure.printStackTrace();
    }
  }
}
