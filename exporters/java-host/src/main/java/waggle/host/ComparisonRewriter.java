package waggle.host;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassTooLargeException;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodTooLargeException;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Makes a class show the operands of its comparisons and look-ups to Comparisons. */
final class ComparisonRewriter extends ClassVisitor {
  private static final String HOOKS = Type.getInternalName(Comparisons.class);
  private static final String STRING = "java/lang/String";
  private static final String ALL = "all";
  private static final Set<String> EQUALITIES =
      Set.of("equals", "equalsIgnoreCase", "contentEquals", "compareTo");
  private static final Map<String, String> PARTS = Map.of("startsWith", "start", "endsWith", "end",
      "contains", "middle", "indexOf", "middle", "lastIndexOf", "middle", "split", "middle");
  private static final Set<String> LOOK_UPS =
      Set.of("get", "getOrDefault", "containsKey", "contains", "remove");
  private static final Pattern JSON_LOOK_UP =
      Pattern.compile("(?i).*/(JsonNode|ObjectNode|JsonObject)\\.(get|has|opt|path|required).*");

  private int site; // the same in every JVM
  // The constants with which this class compares each field or getter.
  private final Map<String, List<String>> constantsOfMembers = new HashMap<>();

  private ComparisonRewriter(ClassReader reader, ClassWriter writer) {
    super(Opcodes.ASM9, writer);
    site = reader.getClassName().hashCode() * 65599;
  }

  static byte[] rewrite(byte[] bytes) {
    if (Feedback.FOLDER == null || Rounds.ARE_ENABLED) {
      return bytes;
    }
    ClassReader reader = ClassFiles.reader(bytes);
    var writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    reader.accept(new ComparisonRewriter(reader, writer), 0);
    try {
      return ClassFiles.withVersionOf(bytes, writer.toByteArray());
    } catch (MethodTooLargeException | ClassTooLargeException tooLarge) {
      return bytes;
    }
  }

  /** How many operands a call has, or 0 if one is primitive. */
  private static int objectOperands(int opcode, String descriptor) {
    Type[] arguments = Type.getArgumentTypes(descriptor);
    for (Type argument : arguments) {
      if (argument.getSort() != Type.OBJECT) {
        return 0;
      }
    }
    return arguments.length + (opcode == Opcodes.INVOKESTATIC ? 0 : 1);
  }

  private static String hookOf(String owner, String name) {
    if (EQUALITIES.contains(name) || (owner.equals(STRING) && PARTS.containsKey(name))) {
      return "compare";
    }
    if (owner.startsWith("java/util/") && LOOK_UPS.contains(name)) {
      return "lookUp";
    }
    if (owner.equals("java/lang/Enum") && name.equals("valueOf")) {
      return "lookUpConstant";
    }
    return JSON_LOOK_UP.matcher(owner + "." + name).matches() ? "lookUpMember" : null;
  }

  @Override
  public MethodVisitor visitMethod(
      int access, String name, String descriptor, String signature, String[] exceptions) {
    return new Code(super.visitMethod(access, name, descriptor, signature, exceptions));
  }

  private final class Code extends MethodVisitor {
    private List<String> labels; // of the switch whose calls of equals follow, or null
    private String constant;
    private final Map<String, List<String>> constantsOfVariables = new HashMap<>();
    private String operand = ""; // the field, getter or local variable that was read last
    private String unusedConstant; // since the last jump, or call with arguments

    Code(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    private void callHook(String name, String descriptor) {
      super.visitLdcInsn(site++);
      super.visitMethodInsn(Opcodes.INVOKESTATIC, HOOKS, name, descriptor, false);
    }

    /** Code that has found its text skips the other comparisons, so they are noted here. */
    private void noteEquality() {
      if (unusedConstant != null) {
        var known = operand.contains(".") ? constantsOfMembers : constantsOfVariables;
        var constants = known.computeIfAbsent(operand, any -> new CopyOnWriteArrayList<>());
        constants.add(unusedConstant);
        SettingTexts.SITES.put(site, new SettingTexts.Site(operand, unusedConstant, constants));
      }
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
      if (!owner.startsWith("java/")) { // such as the locale for toLowerCase
        operand = SettingTexts.member(owner, name);
      }
      super.visitFieldInsn(opcode, owner, name, descriptor);
    }

    @Override
    public void visitVarInsn(int opcode, int index) {
      operand = Integer.toString(index);
      if (opcode == Opcodes.ASTORE) {
        constantsOfVariables.remove(operand);
      }
      super.visitVarInsn(opcode, index);
    }

    private void followSwitch(String method) {
      if (method.equals(STRING + ".hashCode")) {
        labels = new CopyOnWriteArrayList<>();
        Comparisons.LABELS.put(site, labels);
        super.visitInsn(Opcodes.DUP);
        callHook("select", "(Ljava/lang/Object;I)V");
      } else if (labels != null && constant != null && method.equals(STRING + ".equals")) {
        labels.add(constant);
      } else {
        labels = null;
      }
    }

    @Override
    public void visitLdcInsn(Object value) {
      constant = value instanceof String text ? text : null;
      unusedConstant = constant;
      super.visitLdcInsn(value);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean isInterface) {
      followSwitch(owner + "." + name);
      int operands = objectOperands(opcode, descriptor);
      String hook = operands == 2 || operands == 3 ? hookOf(owner, name) : null;
      if (hook != null && operands == 2 && EQUALITIES.contains(name)) {
        noteEquality();
      }
      if (hook != null || (operands != 1 && !owner.equals(STRING))) {
        unusedConstant = null;
      }
      if (!owner.equals(STRING)) { // whose methods, such as trim, keep the operand
        operand = SettingTexts.member(owner, name) + (operands == 1 ? "" : site);
      }
      if (hook != null) {
        if (operands == 3) { // copies the first two from below the third
          super.visitInsn(Opcodes.DUP_X2);
          super.visitInsn(Opcodes.POP);
        }
        super.visitInsn(operands == 3 ? Opcodes.DUP2_X1 : Opcodes.DUP2);
        super.visitLdcInsn(owner.equals(STRING) ? PARTS.getOrDefault(name, ALL) : ALL);
        callHook(hook, "(Ljava/lang/Object;Ljava/lang/Object;Ljava/lang/String;I)V");
      }
      super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }

    @Override
    public void visitJumpInsn(int opcode, Label label) {
      unusedConstant = null;
      if (opcode >= Opcodes.IF_ICMPEQ && opcode <= Opcodes.IF_ICMPLE) {
        super.visitInsn(Opcodes.DUP2);
        callHook("compareInts", "(III)V");
      }
      super.visitJumpInsn(opcode, label);
    }

    @Override
    public void visitInsn(int opcode) {
      if (opcode == Opcodes.LCMP) {
        callHook("compareLongs", "(JJI)I");
      } else if (opcode == Opcodes.DCMPL || opcode == Opcodes.DCMPG) {
        super.visitInsn(opcode == Opcodes.DCMPL ? Opcodes.ICONST_M1 : Opcodes.ICONST_1);
        callHook("compareDoubles", "(DDII)I");
      } else {
        super.visitInsn(opcode);
      }
    }
  }
}
