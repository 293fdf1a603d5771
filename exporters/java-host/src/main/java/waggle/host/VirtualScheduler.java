package waggle.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Delays are virtual. Tasks still run on the threads of the pool, as their author expects. */
@SuppressWarnings("checkstyle:MissingJavadocMethod") // that of the JDK holds
public final class VirtualScheduler extends ScheduledThreadPoolExecutor {
  private final Set<Task<?>> tasks = ConcurrentHashMap.newKeySet();
  private final Set<Thread> working = ConcurrentHashMap.newKeySet();

  public VirtualScheduler(int threads) {
    super(threads);
  }

  public VirtualScheduler(int threads, ThreadFactory factory) {
    super(threads, factory);
  }

  public VirtualScheduler(int threads, RejectedExecutionHandler handler) {
    super(threads, handler);
  }

  public VirtualScheduler(int threads, ThreadFactory factory, RejectedExecutionHandler handler) {
    super(threads, factory, handler);
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable work, long delay, TimeUnit unit) {
    return schedule(Executors.callable(work), delay, unit);
  }

  @Override
  public <V> ScheduledFuture<V> schedule(Callable<V> work, long delay, TimeUnit unit) {
    // Without delay, as from execute and submit: the caller may wait for it.
    return delay <= 0 ? super.schedule(work, 0, unit)
        : add(new Task<>(work, 0, false), unit.toNanos(delay));
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable work, long delay, long period, TimeUnit unit) {
    return repeat(work, unit.toNanos(delay), unit.toNanos(period), true);
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable work, long delay, long pause, TimeUnit unit) {
    return repeat(work, unit.toNanos(delay), unit.toNanos(pause), false);
  }

  /** What was to run once runs now, since whoever awaits the end makes virtual time stand still. */
  @Override
  public void shutdown() {
    for (Task<?> task : tasks.stream().sorted().toList()) {
      if (task.period == 0 && getExecuteExistingDelayedTasksAfterShutdownPolicy()) {
        task.start();
      } else {
        task.cancel(false);
      }
    }
    super.shutdown();
  }

  @Override
  public List<Runnable> shutdownNow() {
    List<Runnable> left = new ArrayList<>(tasks);
    tasks.forEach(task -> Alarms.cancel(task.alarm));
    tasks.clear();
    left.addAll(super.shutdownNow());
    return left;
  }

  @Override
  protected void beforeExecute(Thread thread, Runnable work) {
    working.add(thread);
  }

  @Override
  protected void afterExecute(Runnable work, Throwable failure) {
    working.remove(Thread.currentThread());
  }

  private boolean isAsleep() {
    return working.stream().anyMatch(Alarms::isAsleep)
        && working.stream().allMatch(Alarms::isAsleep);
  }

  private Task<?> repeat(Runnable work, long delay, long period, boolean keepsRate) {
    if (period <= 0) {
      throw new IllegalArgumentException("a period must be positive");
    }
    return add(new Task<>(Executors.callable(work), period, keepsRate), delay);
  }

  private <V> Task<V> add(Task<V> task, long delay) {
    if (isShutdown()) {
      getRejectedExecutionHandler().rejectedExecution(task, this);
    } else {
      task.arm(delay);
    }
    return task;
  }

  private final class Task<V> extends FutureTask<V> implements ScheduledFuture<V> {
    private final long period; // 0 = once
    private final boolean keepsRate;
    private volatile Alarms.Alarm alarm;

    Task(Callable<V> work, long period, boolean keepsRate) {
      super(work);
      this.period = period;
      this.keepsRate = keepsRate;
    }

    synchronized void arm(long delay) {
      alarm = Alarms.set(delay, this::start);
      tasks.add(this);
    }

    synchronized BooleanSupplier start() {
      tasks.remove(this);
      Alarms.cancel(alarm);
      try {
        Future<?> round = submit(this);
        return () -> round.isDone() || isAsleep();
      } catch (RejectedExecutionException shutDown) {
        cancel(false);
        return () -> true;
      }
    }

    @Override
    public void run() {
      if (period == 0) {
        super.run();
      } else if (runAndReset()) {
        arm(keepsRate ? period + getDelay(TimeUnit.NANOSECONDS) : period);
      }
    }

    @Override
    protected void setException(Throwable failure) {
      if (period != 0) { // the JDK ends it in silence, and nobody would know why nothing is flushed
        Logs.add("warning", "a periodic task has ended for good", failure);
        Logs.noteDeath("a periodic task", failure);
      } else {
        Logs.noteCaught(failure); // by its future, which may never be asked
      }
      Linkage.note(failure);
      super.setException(failure);
    }

    @Override
    protected void done() {
      if (tasks.remove(this)) {
        Alarms.cancel(alarm);
      }
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(alarm.due() - Alarms.nanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
    }
  }
}
