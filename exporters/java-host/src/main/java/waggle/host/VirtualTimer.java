package waggle.host;

import java.lang.reflect.Field;
import java.util.Date;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.TimeUnit;

/** A java.util.Timer in virtual time, in which fixed rate and fixed delay are the same. */
@SuppressWarnings("checkstyle:MissingJavadocMethod") // that of the JDK holds
public final class VirtualTimer extends Timer {
  private static final int CANCELLED = 3; // TimerTask.state

  private final VirtualScheduler scheduler;

  public VirtualTimer() {
    this("Timer");
  }

  public VirtualTimer(boolean isDaemon) {
    this("Timer", isDaemon);
  }

  public VirtualTimer(String name) {
    this(name, false);
  }

  /** The thread of the real timer ends at once. */
  public VirtualTimer(String name, boolean isDaemon) {
    super.cancel();
    scheduler = new VirtualScheduler(1, Thread.ofPlatform().name(name).daemon(isDaemon).factory());
    scheduler.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  @Override
  public void schedule(TimerTask task, long delay) {
    schedule(task, delay, 0);
  }

  @Override
  public void schedule(TimerTask task, Date time) {
    schedule(task, time, 0);
  }

  @Override
  public void schedule(TimerTask task, Date time, long period) {
    schedule(task, time.getTime() - Alarms.wallMillis(), period);
  }

  @Override
  public void schedule(TimerTask task, long delay, long period) {
    if (scheduler.isShutdown()) {
      throw new IllegalStateException("the timer has been cancelled");
    }
    scheduler.schedule(() -> run(task, period), Math.max(delay, 1), TimeUnit.MILLISECONDS);
  }

  @Override
  public void scheduleAtFixedRate(TimerTask task, long delay, long period) {
    schedule(task, delay, period);
  }

  @Override
  public void scheduleAtFixedRate(TimerTask task, Date time, long period) {
    schedule(task, time, period);
  }

  @Override
  public void cancel() {
    scheduler.shutdown();
  }

  private void run(TimerTask task, long period) {
    try {
      Field state = TimerTask.class.getDeclaredField("state");
      state.setAccessible(true);
      if (state.getInt(task) == CANCELLED) {
        return;
      }
      task.run();
    } catch (Throwable failure) {
      Logs.add("warning", "a timer has ended for good", failure);
      Linkage.note(failure);
      cancel();
    }
    if (period > 0 && !scheduler.isShutdown()) {
      schedule(task, period, period);
    }
  }
}
