package example;

import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;
import waggle.junit.Waggle;

/** Two test classes inherit these tests. */
abstract class Inherited {
  @TestFactory
  DynamicNode state() {
    return Waggle.card(MyExporter.class).approvedState();
  }

  @TestFactory
  DynamicNode fuzz() {
    return Waggle.card(MyExporter.class).fuzz();
  }

  static final class First extends Inherited {}

  static final class Second extends Inherited {}
}
