package waggle.host;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.Set;
import org.objectweb.asm.AnnotationVisitor;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Opcodes;

/** Reads class files with ASM. */
final class ClassFiles {
  private static final int MAJOR_VERSION_AT = 7; // its low byte

  private ClassFiles() {}

  static String fileOf(String className) {
    return className.replace('.', '/') + ".class";
  }

  /** ASM rejects versions that it does not know. Whether one is too new is up to the JVM. */
  static ClassReader reader(byte[] bytes) {
    byte[] copy = bytes.clone();
    copy[MAJOR_VERSION_AT] = (byte) Math.min(copy[MAJOR_VERSION_AT] & 0xff, Opcodes.V21);
    return new ClassReader(copy);
  }

  static byte[] withVersionOf(byte[] original, byte[] rewritten) {
    rewritten[MAJOR_VERSION_AT] = original[MAJOR_VERSION_AT];
    return rewritten;
  }

  /** Unlike reflection, this also sees annotations whose class is missing. */
  static boolean hasAnnotation(Class<?> type, String descriptor) {
    Set<String> found = new HashSet<>();
    var visitor = new ClassVisitor(Opcodes.ASM9) {
      @Override
      public AnnotationVisitor visitAnnotation(String annotation, boolean isVisible) {
        found.add(annotation);
        return null;
      }
    };
    try (InputStream in = type.getResourceAsStream("/" + fileOf(type.getName()))) {
      if (in != null) {
        reader(in.readAllBytes()).accept(visitor, ClassReader.SKIP_CODE);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return found.contains(descriptor);
  }
}
