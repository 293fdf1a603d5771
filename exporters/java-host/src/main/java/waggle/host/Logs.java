package waggle.host;

import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMDCAdapter;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/** What exporters log, and the warnings of their libraries, leave with the next answer. */
public final class Logs implements SLF4JServiceProvider {
  // Together well below the limit of a line.
  private static final int LINES_MAX = 500;
  private static final int TEXT_MAX = 2000;
  private static final int STACKS_MAX = 100;
  private static final int CAUSES_MAX = 20;
  private static final Level OWN_LEVEL =
      "debug".equalsIgnoreCase(System.getenv("WAGGLE_LOG")) ? Level.DEBUG : Level.INFO;
  private static final ArrayNode LINES = Json.MAPPER.createArrayNode();
  private static final Set<String> PRINTED = new HashSet<>();
  private static final PrintStream RAW_ERR = System.err;

  private final IMarkerFactory markers = new BasicMarkerFactory();
  private final MDCAdapter contexts = new BasicMDCAdapter();

  static Logger ofExporter(String id) {
    return new Log("io.camunda.zeebe.broker.exporter." + id, OWN_LEVEL);
  }

  /** Standard error, but an exception whose stack is printed there is also logged as an error. */
  static PrintStream watchedErr() {
    return new PrintStream(RAW_ERR, true, RAW_ERR.charset()) {
      @Override
      public void println(Object value) {
        super.println(value);
        if (value instanceof Throwable failure) {
          add("error", summaryOf(failure), null);
        }
      }
    };
  }

  /** The cause goes first, because reports cut long lines. */
  static void add(String level, String message, Throwable failure) {
    String cause = Linkage.describe(failure);
    cause = cause == null && failure != null ? describe(failure) : cause;
    String text = cut(cause == null ? message : cause + "; " + message);
    synchronized (LINES) {
      if (LINES.size() < LINES_MAX) {
        Json.action(LINES, "log").put("level", level).put("text", text);
      } else {
        RAW_ERR.println(level + ": " + text);
      }
    }
  }

  /** For a line that must not displace those of the exporter. */
  static void addIfQuiet(String level, String message) {
    synchronized (LINES) {
      if (LINES.size() < LINES_MAX / 10) {
        add(level, message, null);
      }
    }
  }

  /** These two are evidence for a finding (sim/exporter_host/evidence/observer.c). */
  static void noteCaught(Throwable failure) {
    addIfQuiet("debug", "waggle-caught: " + evidenceOf(failure));
  }

  static void noteDeath(String victim, Throwable failure) {
    add("debug", "waggle-died: " + victim + "\t" + evidenceOf(failure), null);
  }

  private static String evidenceOf(Throwable failure) {
    Throwable root = rootOf(failure);
    String cause = causeOf(root);
    return cause.substring(0, Math.min(cause.length(), TEXT_MAX / 2))
        + ownFrameOf(root).or(() -> ownFrameOf(failure)).map(frame -> " (" + frame.getFileName()
            + ":" + frame.getLineNumber() + ", in " + frame.getMethodName() + ")").orElse("");
  }

  static void drainTo(ArrayNode actions) {
    synchronized (LINES) {
      actions.addAll(LINES);
      LINES.removeAll();
    }
  }

  /** The summary. The stack goes to standard error, once. */
  static String describe(Throwable failure) {
    String place = originOf(failure);
    String kind = rootOf(failure).getClass().getSimpleName();
    synchronized (PRINTED) {
      if (!place.isEmpty() && PRINTED.size() < STACKS_MAX && PRINTED.add(kind + place)) {
        failure.printStackTrace(RAW_ERR);
      }
    }
    return summaryOf(failure);
  }

  private static Throwable rootOf(Throwable failure) {
    Throwable root = failure;
    for (int i = 0; i < CAUSES_MAX && root.getCause() != null; i++) {
      root = root.getCause();
    }
    return root;
  }

  private static String originOf(Throwable failure) {
    String place = placeOf(rootOf(failure));
    return place.isEmpty() ? placeOf(failure) : place;
  }

  /** The root cause and the exporter's line. */
  private static String summaryOf(Throwable failure) {
    Throwable root = rootOf(failure);
    String outer = failure.getMessage();
    boolean addsNothing = outer == null || outer.contains(String.valueOf(root.getMessage()));
    return cut(causeOf(root)) + originOf(failure) + (addsNothing ? "" : "; " + cut(outer));
  }

  private static String causeOf(Throwable root) {
    String kind = root.getClass().getSimpleName();
    return root.getMessage() == null ? kind : kind + ": " + root.getMessage();
  }

  private static Optional<StackTraceElement> ownFrameOf(Throwable failure) {
    return Arrays.stream(failure.getStackTrace())
        .filter(frame -> OwnPackages.have(frame.getClassName())).findFirst();
  }

  static String placeOf(Throwable failure) {
    return ownFrameOf(failure)
        .map(frame -> " (" + frame.getFileName() + ":" + frame.getLineNumber() + ")").orElse("");
  }

  private static String cut(String text) {
    return text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX) + "...";
  }

  @Override
  public ILoggerFactory getLoggerFactory() {
    return name -> new Log(name, OwnPackages.have(name) ? OWN_LEVEL : Level.WARN);
  }

  @Override
  public IMarkerFactory getMarkerFactory() {
    return markers;
  }

  @Override
  public MDCAdapter getMDCAdapter() {
    return contexts;
  }

  @Override
  public String getRequestedApiVersion() {
    return "2.0";
  }

  @Override
  public void initialize() {}

  private static final class Log extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1;

    private final Level least;

    Log(String name, Level least) {
      this.name = name;
      this.least = least;
    }

    @Override
    public boolean isTraceEnabled() {
      return false;
    }

    @Override
    public boolean isDebugEnabled() {
      return least == Level.DEBUG;
    }

    @Override
    public boolean isInfoEnabled() {
      return least != Level.WARN;
    }

    @Override
    public boolean isWarnEnabled() {
      return true;
    }

    @Override
    public boolean isErrorEnabled() {
      return true;
    }

    @Override
    protected String getFullyQualifiedCallerName() {
      return null;
    }

    @Override
    protected void handleNormalizedLoggingCall(
        Level level, Marker marker, String pattern, Object[] arguments, Throwable failure) {
      add(level == Level.WARN ? "warning" : level.name().toLowerCase(Locale.ROOT),
          String.valueOf(MessageFormatter.basicArrayFormat(pattern, arguments)), failure);
    }
  }
}
