package waggle.host;

import java.io.IOException;
import org.jacoco.core.instr.Instrumenter;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** Adds JaCoCo's probes to a class, and a call of Coverage to each of its error handlers. */
final class CoverageInstrumenter {
  private static final String COVERAGE = Type.getInternalName(Coverage.class);
  private static final int STACK_FOR_PROBES = 4;

  private CoverageInstrumenter() {}

  static byte[] instrument(String className, byte[] original) throws IOException {
    var jacoco = new Instrumenter(CoverageInstrumenter::getProbes);
    byte[] probed = jacoco.instrument(original, className);
    var type = new ClassNode();
    ClassFiles.reader(probed).accept(type, 0);
    for (MethodNode method : type.methods) {
      ErrorHandlers.of(type, method).forEach((label, handler) -> method.instructions.insertBefore(
          ErrorHandlers.firstInstruction(label), reportTo(handler)));
    }
    var writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    type.accept(writer);
    return ClassFiles.withVersionOf(probed, writer.toByteArray());
  }

  private static int getProbes(long classId, String name, int count, MethodVisitor code) {
    code.visitLdcInsn(classId);
    code.visitLdcInsn(name);
    code.visitLdcInsn(count);
    code.visitMethodInsn(Opcodes.INVOKESTATIC, COVERAGE, "probes", "(JLjava/lang/String;I)[Z",
        false);
    return STACK_FOR_PROBES;
  }

  /** The exception is on the stack, and stays there. */
  private static InsnList reportTo(ErrorHandlers.Handler handler) {
    var code = new InsnList();
    code.add(new InsnNode(Opcodes.DUP));
    code.add(new LdcInsnNode(handler.key()));
    code.add(new MethodInsnNode(Opcodes.INVOKESTATIC, COVERAGE, "caught",
        "(Ljava/lang/Throwable;Ljava/lang/String;)V", false));
    return code;
  }
}
