package waggle.host;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.camunda.zeebe.exporter.api.context.Controller;
import io.camunda.zeebe.exporter.api.context.ScheduledTask;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/** What an exporter tells its broker, from any thread. It leaves with the next answer. */
final class ExporterController implements Controller {
  private final Map<Long, Runnable> tasks = new HashMap<>();
  private final ArrayNode timerActions = Json.MAPPER.createArrayNode();
  private long timers;
  private long position = -1;
  private long toldPosition = -1;
  private byte[] metadata;
  private boolean hasNewMetadata;
  private LongPredicate queuedReplay;

  synchronized void reset(long storedPosition, byte[] storedMetadata) {
    position = storedPosition;
    toldPosition = storedPosition;
    metadata = storedMetadata;
    hasNewMetadata = false;
    tasks.clear(); // they ended with close
  }

  @Override
  public void updateLastExportedRecordPosition(long exported) {
    updateLastExportedRecordPosition(exported, null);
  }

  @Override
  public void updateLastExportedRecordPosition(long exported, byte[] bytes) {
    advance(exported, bytes);
    if (Conversation.isInCallOf(this)) {
      ArrayNode actions = Json.MAPPER.createArrayNode();
      drainAcknowledgement(actions);
      Conversation.send(actions);
    }
  }

  /** For calls that a worker makes from a queue, while Waggle waits for another call. */
  void replayWith(LongPredicate replay) {
    queuedReplay = replay;
  }

  @Override
  public boolean requestReplay(long after) {
    if (!Conversation.isInCallOf(this)) {
      return Thread.currentThread() instanceof Rounds.Worker && queuedReplay.test(after);
    }
    ArrayNode actions = Json.MAPPER.createArrayNode();
    drainAcknowledgement(actions);
    Json.action(actions, "replay").put("position", after);
    boolean isGranted = Conversation.send(actions);
    if (isGranted) {
      rewind(after);
    }
    return isGranted;
  }

  private synchronized void rewind(long after) {
    position = Math.min(position, after);
    toldPosition = position;
  }

  /** The new position leaves with the answer, after the actions so far. */
  synchronized void advance(long exported, byte[] bytes) {
    if (exported > position) {
      position = exported;
      if (bytes != null) {
        metadata = bytes.clone();
        hasNewMetadata = true;
      }
    }
  }

  @Override
  public synchronized long getLastExportedRecordPosition() {
    return position;
  }

  @Override
  public synchronized Optional<byte[]> readMetadata() {
    return Optional.ofNullable(metadata).filter(bytes -> bytes.length > 0).map(byte[]::clone);
  }

  @Override
  public synchronized ScheduledTask scheduleCancellableTask(Duration delay, Runnable task) {
    long timer = ++timers;
    tasks.put(timer, task);
    Json.action(timerActions, "schedule").put("timer", timer)
        .put("delayNs", Math.max(0, TimeUnit.NANOSECONDS.convert(delay)));
    return () -> cancel(timer);
  }

  private synchronized void cancel(long timer) {
    if (tasks.remove(timer) != null) {
      Json.action(timerActions, "cancel").put("timer", timer);
    }
  }

  void run(long timer) {
    Runnable task;
    synchronized (this) {
      task = tasks.remove(timer);
    }
    if (task != null) {
      task.run();
    }
  }

  private synchronized void drainAcknowledgement(ArrayNode actions) {
    if (position > toldPosition) {
      ObjectNode ack = Json.action(actions, "ack").put("position", position);
      if (hasNewMetadata) {
        ack.put("metadataBase64", metadata);
      }
    }
    toldPosition = position;
    hasNewMetadata = false;
  }

  /** Timers end with close and with an open that fails. */
  synchronized void drainTo(ArrayNode actions, boolean withTimers) {
    drainAcknowledgement(actions);
    if (withTimers) {
      actions.addAll(timerActions);
    }
    timerActions.removeAll();
  }
}
