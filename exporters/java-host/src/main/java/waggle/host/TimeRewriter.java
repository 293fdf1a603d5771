package waggle.host;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassHierarchyResolver.ClassHierarchyInfo;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.DynamicCallSiteDesc;
import java.lang.constant.MethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Points a class's uses of the JDK's clocks and timers at virtual ones while it is loaded. */
final class TimeRewriter {
  private static final ClassDesc VIRTUAL = of(VirtualTime.class);
  private static final ClassDesc CLOCK = of(Clock.class);
  private static final Set<ClassDesc> OWNERS = Set.of(of(System.class), of(Thread.class), CLOCK,
      of(Instant.class), of(InstantSource.class), of(TimeUnit.class), of(Executors.class));
  private static final Map<ClassDesc, ClassDesc> SUBCLASSES = Map.of(
      of(Timer.class), of(VirtualTimer.class),
      of(ScheduledThreadPoolExecutor.class), of(VirtualScheduler.class));
  private static final Set<String> TWINS = twins();

  private final ClassFile files;

  TimeRewriter(ClassLoader loader) {
    // A method may name optional libraries that are not there.
    ClassHierarchyResolver hierarchy = ClassHierarchyResolver.ofResourceParsing(loader)
        .orElse(missing -> ClassHierarchyInfo.ofClass(ConstantDescs.CD_Object)).cached();
    files = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(hierarchy));
  }

  private static ClassDesc of(Class<?> type) {
    return ClassDesc.of(type.getName());
  }

  private static Set<String> twins() {
    Set<String> twins = new HashSet<>();
    for (Method method : VirtualTime.class.getDeclaredMethods()) {
      var type = MethodType.methodType(method.getReturnType(), method.getParameterTypes());
      twins.add(method.getName() + type.descriptorString());
    }
    return twins;
  }

  private static boolean hasTwin(ClassDesc owner, String name, MethodTypeDesc type) {
    return OWNERS.contains(owner) && TWINS.contains(name + type.descriptorString());
  }

  byte[] rewrite(byte[] bytes) {
    ClassModel model = files.parse(bytes);
    if (model.methods().stream().noneMatch(method -> usesTime(model, method))) {
      return bytes;
    }
    return files.transformClass(model, ClassTransform.transformingMethodBodies(
        method -> usesTime(model, method), (code, element) -> {
          Consumer<CodeBuilder> other = replacement(model, element);
          if (other == null) {
            code.with(element);
          } else {
            other.accept(code);
          }
        }));
  }

  private static boolean usesTime(ClassModel model, MethodModel method) {
    return method.code().isPresent()
        && method.code().get().elementStream().anyMatch(each -> replacement(model, each) != null);
  }

  /** What is written in place of the element; null if it stays. */
  private static Consumer<CodeBuilder> replacement(ClassModel model, CodeElement element) {
    if (element instanceof NewObjectInstruction creation) {
      ClassDesc subclass = subclass(model, creation.className().asSymbol());
      return subclass == null ? null : code -> code.new_(subclass);
    }
    if (element instanceof InvokeInstruction call) {
      return call.name().equalsString(ConstantDescs.INIT_NAME)
          ? forConstructor(model, call) : forCall(model, call);
    }
    return element instanceof InvokeDynamicInstruction site ? forReference(site) : null;
  }

  private static boolean inherits(ClassModel model, ClassDesc type) {
    return model.superclass().isPresent() && model.superclass().get().asSymbol().equals(type);
  }

  /** A subclass of the exporter's own has to call the constructor of what it extends. */
  private static ClassDesc subclass(ClassModel model, ClassDesc type) {
    return inherits(model, type) ? null : SUBCLASSES.get(type);
  }

  private static Consumer<CodeBuilder> forConstructor(ClassModel model, InvokeInstruction call) {
    ClassDesc owner = call.owner().asSymbol();
    MethodTypeDesc type = call.typeSymbol();
    if (owner.equals(of(Date.class)) && type.parameterCount() == 0) {
      return code -> code
          .invokestatic(VIRTUAL, "currentTimeMillis", MethodTypeDesc.of(ConstantDescs.CD_long))
          .invokespecial(owner, ConstantDescs.INIT_NAME,
              type.insertParameterTypes(0, ConstantDescs.CD_long));
    }
    ClassDesc subclass = subclass(model, owner);
    return subclass == null ? null
        : code -> code.invokespecial(subclass, ConstantDescs.INIT_NAME, type);
  }

  private static Consumer<CodeBuilder> forCall(ClassModel model, InvokeInstruction call) {
    ClassDesc owner = call.owner().asSymbol();
    String name = call.name().stringValue();
    MethodTypeDesc type = call.opcode() == Opcode.INVOKESTATIC
        ? call.typeSymbol() : call.typeSymbol().insertParameterTypes(0, owner);
    boolean isInheritedSleep = name.equals("sleep") && inherits(model, of(Thread.class))
        && call.owner().equals(model.thisClass());
    if (hasTwin(isInheritedSleep ? of(Thread.class) : owner, name, type)) {
      return code -> code.invokestatic(VIRTUAL, name, type);
    }
    // LocalDate and its kin all have now(), now(ZoneId) and now(Clock).
    boolean hasZone = type.parameterList().equals(List.of(of(ZoneId.class)));
    if (name.equals("now") && owner.packageName().equals("java.time")
        && (hasZone || type.parameterCount() == 0)) {
      return code -> code
          .invokestatic(
              VIRTUAL, hasZone ? "system" : "systemDefaultZone", type.changeReturnType(CLOCK))
          .invokestatic(owner, name, MethodTypeDesc.of(owner, CLOCK));
    }
    return null;
  }

  /** Method references, such as System::nanoTime. */
  private static Consumer<CodeBuilder> forReference(InvokeDynamicInstruction site) {
    ConstantDesc[] arguments = site.bootstrapArgs().toArray(ConstantDesc[]::new);
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i] instanceof DirectMethodHandleDesc target
          && hasTwin(target.owner(), target.methodName(), target.invocationType())) {
        arguments[i] = MethodHandleDesc.ofMethod(DirectMethodHandleDesc.Kind.STATIC, VIRTUAL,
            target.methodName(), target.invocationType());
        return code -> code.invokedynamic(DynamicCallSiteDesc.of(
            site.bootstrapMethod(), site.name().stringValue(), site.typeSymbol(), arguments));
      }
    }
    return null;
  }
}
