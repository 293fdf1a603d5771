package example;

import io.camunda.zeebe.exporter.api.Exporter;
import io.camunda.zeebe.exporter.api.context.Context;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.protocol.record.Record;
import io.camunda.zeebe.protocol.record.RecordType;
import io.camunda.zeebe.protocol.record.ValueType;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;

/** Calls Work, and appends positions to a file. */
public class WorkingExporter implements Exporter, Context.RecordFilter {
  private Controller controller;
  private PrintStream out;

  @Override
  public void configure(Context context) throws IOException {
    String file = (String) context.getConfiguration().getArguments().get("file");
    out = new PrintStream(new FileOutputStream(file, true));
    context.setFilter(this);
  }

  @Override
  public boolean acceptType(RecordType type) {
    return type == RecordType.EVENT;
  }

  @Override
  public boolean acceptValue(ValueType type) {
    return type == ValueType.JOB;
  }

  @Override
  public void open(Controller controller) {
    this.controller = controller;
    Work.main(null);
  }

  @Override
  public void export(Record<?> record) {
    out.print(record.getPartitionId() + " " + record.getPosition() + "\n");
    controller.updateLastExportedRecordPosition(record.getPosition());
  }
}
