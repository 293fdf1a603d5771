package waggle.host;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.camunda.zeebe.protocol.record.Record;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;

/**
 * The calls of one instance that wait for a round (see Rounds), and the retries that a broker makes
 * of them. The main thread adds calls between rounds, and a worker makes them.
 */
final class CallQueue {
  private record Export(long position, JsonNode tree, String text) {}

  private final Instance instance;
  private final ExporterController controller;
  private final Deque<Long> timers = new ArrayDeque<>();
  private final Deque<Export> exports = new ArrayDeque<>();
  private final Deque<Export> unacknowledged = new ArrayDeque<>(); // already exported
  private final BitSet reachedSites = new BitSet();
  private boolean isOpen;
  private long exported;
  private Throwable timerFailure;
  private int overlappingOpens;
  private int overlappingExports;

  CallQueue(Instance instance, JsonNode openCall) throws IOException {
    this.instance = instance;
    controller = instance.controller();
    controller.reset(
        openCall.path("position").asLong(), openCall.path("metadataBase64").binaryValue());
    controller.replayWith(this::replay);
  }

  int partition() {
    return instance.partition();
  }

  boolean isOpen() {
    return isOpen;
  }

  boolean hasWork() {
    return timerFailure == null && (!isOpen || !timers.isEmpty() || !exports.isEmpty());
  }

  /** Returns whether the site is new to this instance. */
  boolean reach(int site) {
    boolean isNew = !reachedSites.get(site);
    reachedSites.set(site);
    return isNew;
  }

  void addTimer(long timer) {
    timers.add(timer);
  }

  void addExport(JsonNode tree, String text) {
    instance.enter();
    instance.export(Records.of(tree, text, Lifetime.UNLIMITED),
        record -> exports.add(new Export(record.getPosition(), tree, text)));
  }

  /** A broker does not retry a timer, so Waggle must hear of its failure. */
  void throwTimerFailure() throws Throwable {
    Throwable failure = timerFailure;
    timerFailure = null;
    if (failure != null) {
      throw failure;
    }
  }

  void drainOverlaps(ArrayNode actions) {
    if (overlappingOpens + overlappingExports > 0) {
      Json.action(actions, "overlap").put("opens", overlappingOpens)
          .put("exports", overlappingExports);
    }
    overlappingOpens = 0;
    overlappingExports = 0;
  }

  /** Stops at the first call that fails. Timers come first, so that those of all instances meet. */
  void work(Rounds.Worker worker) {
    instance.enter();
    for (boolean goesOn = true; goesOn && hasWork(); ) {
      goesOn = !isOpen ? open(worker) : !timers.isEmpty() ? fireTimer(worker) : export(worker);
      Thread.interrupted(); // an exporter's interrupt must not reach the next call
    }
    long acknowledged = controller.getLastExportedRecordPosition();
    unacknowledged.removeIf(export -> export.position() <= acknowledged);
  }

  private boolean open(Rounds.Worker worker) {
    long position = controller.getLastExportedRecordPosition();
    byte[] metadata = controller.readMetadata().orElse(null);
    worker.pause();
    try {
      instance.open(position, metadata);
      isOpen = true;
    } catch (Throwable failure) {
      log("open", failure);
    }
    overlappingOpens += worker.takeOverlap();
    return isOpen;
  }

  private boolean fireTimer(Rounds.Worker worker) {
    worker.meet(Rendezvous.BEFORE_EXPORTS);
    try {
      instance.timer(timers.remove());
    } catch (Throwable failure) {
      timerFailure = failure;
    }
    worker.takeOverlap(); // those of timers are not counted
    return timerFailure == null;
  }

  private boolean export(Rounds.Worker worker) {
    Export next = exports.element();
    var lifetime = new Lifetime(next.position());
    Record<?> record = Records.of(next.tree(), next.text(), lifetime);
    worker.meet(exported);
    try {
      instance.exporter().export(record);
    } catch (Throwable failure) {
      log("export", failure);
      if (instance.asksToReopen(failure)) {
        close();
      }
      return false;
    } finally {
      lifetime.end();
      overlappingExports += worker.takeOverlap();
    }
    unacknowledged.add(exports.remove());
    exported++;
    return true;
  }

  private void close() {
    isOpen = false;
    timers.clear();
    try {
      instance.close();
    } catch (Throwable failure) {
      log("close", failure);
    }
  }

  /** Acknowledged records are no longer here. */
  private boolean replay(long after) {
    if (isOpen || after < controller.getLastExportedRecordPosition()) {
      return false;
    }
    while (!unacknowledged.isEmpty() && unacknowledged.getLast().position() > after) {
      exports.addFirst(unacknowledged.removeLast());
    }
    return true;
  }

  private void log(String call, Throwable failure) {
    Linkage.note(failure);
    Logs.add("error", call + " failed in partition " + partition(), failure);
  }
}
