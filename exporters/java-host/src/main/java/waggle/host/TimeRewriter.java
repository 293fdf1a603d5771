package waggle.host;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Points a class's uses of the JDK's clocks and timers at virtual ones while it is loaded. */
final class TimeRewriter extends ClassVisitor {
  private static final String VIRTUAL = Type.getInternalName(VirtualTime.class);
  private static final String THREAD = "java/lang/Thread";
  private static final String CLOCK = "Ljava/time/Clock;";
  private static final String ZONE = "(Ljava/time/ZoneId;)";
  private static final Set<String> OWNERS = Set.of("java/lang/System", THREAD, "java/time/Clock",
      "java/time/Instant", "java/time/InstantSource", "java/util/concurrent/TimeUnit",
      "java/util/concurrent/Executors", "java/io/File", "java/nio/file/Files",
      "java/nio/file/attribute/BasicFileAttributes", "java/util/concurrent/locks/Condition",
      "java/util/concurrent/locks/LockSupport");
  private static final Map<String, String> SUBCLASSES = Map.of(
      "java/util/Timer", Type.getInternalName(VirtualTimer.class),
      "java/util/concurrent/ScheduledThreadPoolExecutor",
      Type.getInternalName(VirtualScheduler.class));
  private static final Set<String> TWINS = twins();

  private final String thisClass;
  private final String superclass;
  private boolean hasChanged;

  private TimeRewriter(ClassReader reader, ClassWriter writer) {
    super(Opcodes.ASM9, writer);
    thisClass = reader.getClassName();
    superclass = reader.getSuperName();
  }

  static byte[] rewrite(byte[] bytes) {
    ClassReader reader = ClassFiles.reader(bytes);
    // No replacement changes a stack map frame, so optional libraries need not be present.
    var writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    var rewriter = new TimeRewriter(reader, writer);
    reader.accept(rewriter, 0);
    return rewriter.hasChanged ? ClassFiles.withVersionOf(bytes, writer.toByteArray()) : bytes;
  }

  private static Set<String> twins() {
    Set<String> twins = new HashSet<>();
    for (var method : VirtualTime.class.getDeclaredMethods()) {
      twins.add(method.getName() + Type.getMethodDescriptor(method));
    }
    return twins;
  }

  /** The descriptor of the method's static twin in VirtualTime, or null if it has none. */
  private static String twinOf(boolean isStatic, String owner, String name, String descriptor) {
    if (!OWNERS.contains(owner)) {
      return null;
    }
    String twin = isStatic ? descriptor : "(L" + owner + ";" + descriptor.substring(1);
    return TWINS.contains(name + twin) ? twin : null;
  }

  /** LocalDate and the like all have now(), now(ZoneId) and now(Clock). */
  private static boolean readsSystemClock(String owner, String name, String descriptor) {
    return name.equals("now") && owner.matches("java/time/\\w+")
        && (descriptor.startsWith("()") || descriptor.startsWith(ZONE));
  }

  /** All other constructors and factories of calendars take the date as numbers. */
  private static boolean createsPresentCalendar(String owner, String name, String descriptor) {
    return owner.matches("java/util/(Gregorian)?Calendar") && !descriptor.startsWith("(I")
        && (name.equals("getInstance") || name.equals("<init>"));
  }

  /** A subclass of the exporter's own has to call the constructor of what it extends. */
  private String typeToCreate(String type) {
    String created = type.equals(superclass) ? type : SUBCLASSES.getOrDefault(type, type);
    hasChanged |= !created.equals(type);
    return created;
  }

  @Override
  public MethodVisitor visitMethod(
      int access, String name, String descriptor, String signature, String[] exceptions) {
    return new Code(super.visitMethod(access, name, descriptor, signature, exceptions));
  }

  private final class Code extends MethodVisitor {
    Code(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    private void callTwin(String name, String descriptor) {
      hasChanged = true;
      super.visitMethodInsn(Opcodes.INVOKESTATIC, VIRTUAL, name, descriptor, false);
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
      super.visitTypeInsn(opcode, opcode == Opcodes.NEW ? typeToCreate(type) : type);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean isInterface) {
      boolean isInheritedSleep =
          name.equals("sleep") && THREAD.equals(superclass) && owner.equals(thisClass);
      String twin = twinOf(
          opcode == Opcodes.INVOKESTATIC, isInheritedSleep ? THREAD : owner, name, descriptor);
      boolean isConstructor = name.equals("<init>");
      if (twin != null) {
        callTwin(name, twin);
      } else if (isConstructor && owner.equals("java/util/Date") && descriptor.equals("()V")) {
        callTwin("currentTimeMillis", "()J");
        super.visitMethodInsn(opcode, owner, name, "(J)V", false);
      } else if (createsPresentCalendar(owner, name, descriptor)
          && !(isConstructor && owner.equals(superclass))) {
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        super.visitInsn(Opcodes.DUP); // after a constructor, this is the copy that NEW has left
        callTwin("setToPresent", "(Ljava/util/Calendar;)V");
      } else if (readsSystemClock(owner, name, descriptor)) {
        boolean hasZone = descriptor.startsWith(ZONE);
        callTwin(hasZone ? "system" : "systemDefaultZone", (hasZone ? ZONE : "()") + CLOCK);
        super.visitMethodInsn(opcode, owner, name, "(" + CLOCK + ")L" + owner + ";", false);
      } else {
        String target = isConstructor ? typeToCreate(owner) : owner;
        super.visitMethodInsn(opcode, target, name, descriptor, isInterface);
      }
    }

    /** Method references, such as System::nanoTime. */
    @Override
    public void visitInvokeDynamicInsn(
        String name, String descriptor, Handle bootstrap, Object... arguments) {
      Object[] replaced = arguments.clone();
      for (int i = 0; i < replaced.length; i++) {
        if (replaced[i] instanceof Handle target) {
          String twin = twinOf(target.getTag() == Opcodes.H_INVOKESTATIC, target.getOwner(),
              target.getName(), target.getDesc());
          if (twin != null) {
            hasChanged = true;
            replaced[i] =
                new Handle(Opcodes.H_INVOKESTATIC, VIRTUAL, target.getName(), twin, false);
          }
        }
      }
      super.visitInvokeDynamicInsn(name, descriptor, bootstrap, replaced);
    }
  }
}
