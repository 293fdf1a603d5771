package waggle.junit;

import java.lang.StackWalker.StackFrame;
import java.util.Optional;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Notes the test that a thread runs. JUnit loads this class as a service; it is not for use in
 * tests. The stack alone does not show for which subclass an inherited test runs.
 */
public final class RunningTest implements TestExecutionListener {
  @Override
  public void executionStarted(TestIdentifier test) {
    if (test.getSource().orElse(null) instanceof MethodSource source) {
      Current.SOURCE.set(source);
    }
  }

  /** A class of its own, so that the library also works without JUnit's launcher. */
  static final class Current {
    private static final ThreadLocal<MethodSource> SOURCE = new InheritableThreadLocal<>();

    private Current() {}

    /** Empty unless the frame is that of the running test. */
    static Optional<Class<?>> classOf(StackFrame frame) {
      MethodSource source = SOURCE.get();
      if (source != null && source.getMethodName().equals(frame.getMethodName())
          && frame.getDeclaringClass().isAssignableFrom(source.getJavaClass())) {
        return Optional.of(source.getJavaClass());
      }
      return Optional.empty();
    }
  }
}
