package waggle.host;

import java.util.LinkedHashMap;
import java.util.Map;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TryCatchBlockNode;
import org.objectweb.asm.tree.VarInsnNode;

/** Finds the catch blocks that a programmer wrote in a method's exception table. */
final class ErrorHandlers {
  /** Copies that the compiler made of one block, as it does inside `finally`, are equal. */
  record Handler(String file, int line, String catches) {
    String key() {
      return file + "\t" + line + "\t" + catches;
    }
  }

  private ErrorHandlers() {}

  /** By the label at which each starts. */
  static Map<LabelNode, Handler> of(ClassNode type, MethodNode method) {
    Map<LabelNode, Handler> handlers = new LinkedHashMap<>();
    for (TryCatchBlockNode block : method.tryCatchBlocks) {
      if (block.type == null || (type.access & Opcodes.ACC_SYNTHETIC) != 0
          || (looksGenerated(block) && !namesItsException(method, block))) {
        continue;
      }
      String name = block.type.substring(block.type.lastIndexOf('/') + 1).replace('$', '.');
      Handler known = handlers.get(block.handler);
      if (known == null || !(" " + known.catches() + " ").contains(" " + name + " ")) {
        String catches = known == null ? name : known.catches() + " | " + name;
        handlers.put(block.handler, new Handler(fileOf(type), lineOf(block.handler), catches));
      }
    }
    return handlers;
  }

  /** The source file with the folders of its package. */
  static String fileOf(ClassNode type) {
    int nameAt = type.name.lastIndexOf('/') + 1;
    return type.sourceFile == null ? type.name + ".class"
        : type.name.substring(0, nameAt) + type.sourceFile;
  }

  static AbstractInsnNode firstInstruction(LabelNode label) {
    return nextInstruction(label);
  }

  /** 0 if the class has no line numbers. */
  private static int lineOf(LabelNode label) {
    for (var each = firstInstruction(label); each != null; each = each.getPrevious()) {
      if (each instanceof LineNumberNode number) {
        return number.line;
      }
    }
    return 0;
  }

  /** Only a programmer's variable has a name. Maven and Gradle keep these names by default. */
  private static boolean namesItsException(MethodNode method, TryCatchBlockNode block) {
    return method.localVariables != null
        && firstInstruction(block.handler) instanceof VarInsnNode store
        && method.localVariables.stream().anyMatch(variable -> variable.index == store.var
            && firstInstruction(variable.start) == nextInstruction(store));
  }

  private static AbstractInsnNode nextInstruction(AbstractInsnNode from) {
    AbstractInsnNode each = from.getNext();
    while (each.getOpcode() < 0) {
      each = each.getNext();
    }
    return each;
  }

  /** Those of try-with-resources and of record patterns make no other calls before they throw. */
  private static boolean looksGenerated(TryCatchBlockNode block) {
    if (!block.type.equals("java/lang/Throwable")) {
      return false;
    }
    for (AbstractInsnNode each = block.handler; each != null; each = each.getNext()) {
      if (each.getOpcode() == Opcodes.ATHROW) {
        return false;
      }
      if (each instanceof MethodInsnNode call) {
        if (call.name.equals("addSuppressed") || call.owner.equals("java/lang/MatchException")) {
          return true;
        }
        if (!call.name.equals("close") && !call.name.equals("toString")) {
          return false;
        }
      }
    }
    return false;
  }
}
