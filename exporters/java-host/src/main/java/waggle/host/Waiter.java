package waggle.host;

import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Gives Waggle the stack of a thread that waits too long (sim/exporter_host/clock/waiter.c). */
final class Waiter {
  private static final String PATH = System.getenv("WAGGLE_STACK_FILE");
  // The length of that file is the request.
  private static final long ONE_THREAD = 1;
  private static final long OWN_THREADS = 2;
  private static final String NO_THREAD = "No thread\n"; // waiter.c has the same

  private Waiter() {}

  /** The caller is the thread of the current call, or null. */
  static void respondIfAsked(Thread caller) {
    long request = PATH == null ? 0 : new File(PATH).length();
    if (request != ONE_THREAD && request != OWN_THREADS) {
      return;
    }
    var stacks = new HashMap<>(Thread.getAllStackTraces());
    VirtualThreads.all().forEach(thread -> stacks.put(thread, thread.getStackTrace()));
    String text;
    if (request == ONE_THREAD) {
      text = stacks.entrySet().stream()
          .filter(each -> caller != null || worksForExporter(each.getValue()))
          .max(Comparator.comparingInt(each -> rank(each.getKey() == caller, each.getValue())))
          .map(Waiter::describe).orElse(NO_THREAD);
    } else {
      text = stacks.entrySet().stream()
          .filter(each -> Arrays.stream(each.getValue()).anyMatch(Waiter::isOwn))
          .map(Waiter::describe).sorted().collect(Collectors.joining("", "", "\n"));
    }
    try (var out = new FileOutputStream(PATH, true)) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    } catch (IOException failure) {
      failure.printStackTrace();
    }
  }

  private static String describe(Map.Entry<Thread, StackTraceElement[]> waiter) {
    String name = waiter.getKey().getName(); // a virtual thread usually has none
    var text = new StringBuilder("Thread \"" + (name.isEmpty() ? "unnamed" : name) + "\":\n");
    for (StackTraceElement frame : waiter.getValue()) {
      text.append(String.format("%s%s.%s(%s)%n", isOwn(frame) ? "  " : "    ", frame.getClassName(),
          frame.getMethodName(), placeOf(frame)));
    }
    return text.toString();
  }

  /** Between calls. A selector's thread looks the same whether or not a request is open. */
  private static boolean worksForExporter(StackTraceElement[] stack) {
    return Arrays.stream(stack).anyMatch(Waiter::isOwn)
        || usesSocket(stack) && Arrays.stream(stack).noneMatch(
            frame -> frame.getClassName().equals("sun.nio.ch.SelectorImpl"));
  }

  /** Prefers the exporter's code, then a thread that uses a socket, then the caller. */
  private static int rank(boolean isCaller, StackTraceElement[] stack) {
    boolean hasOwnCode = Arrays.stream(stack).anyMatch(Waiter::isOwn);
    return (hasOwnCode ? 4 : 0) + (usesSocket(stack) ? 2 : 0) + (isCaller ? 1 : 0);
  }

  /** A virtual thread parks in the socket's code, while the JDK's pollers wait on its behalf. */
  private static boolean usesSocket(StackTraceElement[] stack) {
    return Arrays.stream(stack).map(StackTraceElement::getClassName)
        .anyMatch(name -> name.matches("sun\\.nio\\.ch\\.\\w*(Socket|Channel|Selector).*"));
  }

  private static boolean isOwn(StackTraceElement frame) {
    return OwnPackages.have(frame.getClassName()) && !frame.getClassName().contains("$$Lambda");
  }

  private static String placeOf(StackTraceElement frame) {
    return frame.getLineNumber() < 0 ? "" : frame.getFileName() + ":" + frame.getLineNumber();
  }
}
