package probe;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Acknowledges from a virtual thread, which the argument `mode` makes slow or leaks. */
public final class Virtual implements Exporter {
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Semaphore exported = new Semaphore(0);
  private final AtomicLong position = new AtomicLong();
  private String mode;

  @Override
  public void configure(Context context) {
    mode = String.valueOf(context.getConfiguration().getArguments().get("mode"));
  }

  @Override
  public void open(Controller controller) {
    threads.submit(() -> {
      // This wait is in real time, as in a library.
      new Semaphore(0).tryAcquire(mode.equals("slow") ? 3 : 0, TimeUnit.SECONDS);
      while (true) {
        exported.acquire();
        controller.updateLastExportedRecordPosition(position.get());
      }
    });
  }

  @Override
  public void export(Record<?> record) {
    Batching.append("virtual", record.getPartitionId() + " " + record.getPosition() + "\n");
    position.set(record.getPosition());
    exported.release();
  }

  @Override
  public void close() {
    if (!mode.equals("leaks")) {
      threads.shutdownNow();
    }
  }
}
