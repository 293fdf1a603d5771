package example;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.RecordType;
import io.camunda.zeebe.protocol.record.ValueType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.LockSupport;

/** The exporter of the table of verdicts in Java. It appends each event to a file. */
public final class Subject implements Exporter {
  private static final int DAMAGED_RECORD = 3;

  private String design;
  private Path file;
  private Controller controller;
  private int accepted;

  @Override
  public void configure(Context context) {
    var arguments = context.getConfiguration().getArguments();
    design = (String) arguments.get("design");
    file = Path.of((String) arguments.get("folder"), context.getPartitionId() + ".ndjson");
    context.setFilter(
        new Context.RecordFilter() {
          @Override
          public boolean acceptType(RecordType type) {
            return type == RecordType.EVENT;
          }

          @Override
          public boolean acceptValue(ValueType type) {
            return type == ValueType.JOB || !design.equals("only-jobs");
          }
        });
  }

  @Override
  public void open(Controller given) {
    controller = given;
    if (design.equals("leaks")) {
      new Thread(Subject::waitForever).start();
    }
  }

  private static void waitForever() {
    while (true) {
      LockSupport.park();
    }
  }

  @Override
  public void export(Record<?> record) {
    boolean isHit = accepted == DAMAGED_RECORD;
    if (isHit && design.equals("crashes")) {
      Runtime.getRuntime().halt(1);
    }
    if (isHit && design.equals("stalls")) {
      throw new IllegalStateException("rejected");
    }
    if (!design.equals("ignores-sink") && !(isHit && design.equals("loses-one"))) {
      append(design.equals("loses-everything") ? "" : record.toJson() + "\n");
    }
    accepted++;
    controller.updateLastExportedRecordPosition(record.getPosition());
  }

  private void append(String text) {
    try {
      Files.writeString(
          file,
          text,
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND,
          StandardOpenOption.DSYNC);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
