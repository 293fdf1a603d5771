package waggle.host;

import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassTooLargeException;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodTooLargeException;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Makes a class call Lockstep before each method call and each write to a static field. */
final class StepInserter extends ClassVisitor {
  private static final String LOCKSTEP = Type.getInternalName(Lockstep.class);
  private static final Set<String> DATE_FORMATS =
      Set.of("java/text/DateFormat", "java/text/SimpleDateFormat");
  private static final AtomicInteger SITES = new AtomicInteger();

  private StepInserter(ClassWriter writer) {
    super(Opcodes.ASM9, writer);
  }

  static byte[] rewrite(byte[] bytes) {
    ClassReader reader = ClassFiles.reader(bytes);
    var writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    reader.accept(new StepInserter(writer), 0);
    try {
      return ClassFiles.withVersionOf(bytes, writer.toByteArray());
    } catch (MethodTooLargeException | ClassTooLargeException tooLarge) {
      return bytes; // its threads still run at the same time
    }
  }

  @Override
  public MethodVisitor visitMethod(
      int access, String name, String descriptor, String signature, String[] exceptions) {
    MethodVisitor next = super.visitMethod(access, name, descriptor, signature, exceptions);
    return name.equals("<clinit>") ? next : new Code(next); // the JVM lets one thread in there
  }

  private static final class Code extends MethodVisitor {
    Code(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    private void insertStep() {
      super.visitLdcInsn(SITES.getAndIncrement());
      super.visitMethodInsn(Opcodes.INVOKESTATIC, LOCKSTEP, "step", "(I)V", false);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean isInterface) {
      if (!owner.equals(Type.getInternalName(Coverage.class))) {
        insertStep();
      }
      if (opcode == Opcodes.INVOKEVIRTUAL && DATE_FORMATS.contains(owner)
          && (name + descriptor).equals("format(Ljava/util/Date;)Ljava/lang/String;")) {
        super.visitMethodInsn(Opcodes.INVOKESTATIC, Type.getInternalName(DateFormats.class), name,
            "(Ljava/text/DateFormat;" + descriptor.substring(1), false);
      } else {
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
      }
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
      if (opcode == Opcodes.PUTSTATIC) {
        insertStep();
      }
      super.visitFieldInsn(opcode, owner, name, descriptor);
    }
  }
}
