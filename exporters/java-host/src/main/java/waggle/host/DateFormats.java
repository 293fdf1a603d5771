package waggle.host;

import java.text.DateFormat;
import java.text.SimpleDateFormat;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * A step inside SimpleDateFormat, which is not rewritten. It sets its calendar and then prints it.
 * If another thread sets the calendar in between, the result is that thread's date.
 */
public final class DateFormats {
  private static final Integer SEVERAL = -1;
  private static final Map<DateFormat, Integer> PARTITIONS =
      Collections.synchronizedMap(new IdentityHashMap<>());

  private DateFormats() {}

  /** Replaces `format.format(date)` in the exporter's code (see StepInserter). */
  public static String format(DateFormat format, Date date) {
    if (Thread.currentThread() instanceof Rounds.Worker worker
        && format.getClass() == SimpleDateFormat.class // a subclass may have a lock of its own
        && isShared(format, worker.partition())) {
      format.getCalendar().setTime(date);
      worker.pauseAgain();
      return format.format(format.getCalendar().getTime());
    }
    return format.format(date);
  }

  private static boolean isShared(DateFormat format, int partition) {
    return SEVERAL.equals(
        PARTITIONS.merge(format, partition, (known, own) -> known.equals(own) ? own : SEVERAL));
  }
}
