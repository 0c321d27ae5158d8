package heartwood.tests.architecture;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaStaticInitializer;
import heartwood.tools.node.OwnJvm;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the code that changes what all threads of a JVM share. Stateless. */
final class JvmChanges {
  /** Each is a class, a dot and a method. */
  private static final Pattern SETTERS =
      Pattern.compile(
          String.join(
              "|",
              "java\\.lang\\.System\\.(set\\w+|clearProperty|getProperties|exit|gc)",
              "java\\.lang\\.Runtime\\.(exit|halt|addShutdownHook)",
              "java\\.security\\.Security\\.(setProperty|\\w+Provider(At)?(?<!getProvider))",
              "javax?\\..*\\.setDefault\\w*",
              "java\\.util\\.logging\\.(Logger\\.(set|add|remove)\\w+|LogManager\\.\\w+)",
              "ch\\.qos\\.logback\\.classic\\.Logger(Context)?\\.(set|add|detach|reset|stop|getTurbo)\\w*",
              "io\\.netty\\.util\\.(ResourceLeakDetector|.*LoggerFactory)\\w*\\.set\\w+",
              "com\\.sun\\.management\\.\\w+\\.setVMOption",
              "(org\\.jline\\.utils\\.Signals|sun\\.misc\\.Signal)\\.(register\\w*|handle)",
              "heartwood\\.server\\.threads\\.Stall\\.setMillis",
              "heartwood\\.server\\.report\\.LogOutput\\.readFrom",
              "heartwood\\.tools\\.node\\.OwnJvm\\.<init>"));

  /** The same for source text, which does not show the class of an object. */
  static final Pattern SETTERS_IN_TEXT =
      Pattern.compile(
          String.join(
              "|",
              "System\\s*\\.(set(Propert\\w+|In|Out|Err)|clearProperty|getProperties)\\(",
              "Security\\.(setProperty|addProvider|insertProviderAt|removeProvider)\\(",
              "\\b[A-Z]\\w+\\.setDefault\\w*\\(",
              "\\.(setLevel|setVMOption|setIn|setOut|setErr|addShutdownHook)\\(",
              "\\.(addAppender|detach\\w*Appenders?|addTurboFilter|getTurboFilterList)\\(",
              "System::set|OwnJvm::new",
              "Signals\\.register|Stall\\.\\w+\\.setMillis|LogOutput\\.readFrom|OF_PROCESS",
              "new OwnJvm\\(|Main\\.main\\(|DnsCache\\.|HeapTrimmer\\.start",
              "LogSettings(\\.|::)(apply|toFile|silence|only)"));

  private static final Pattern MUTATORS =
      Pattern.compile(
          "(add|put|remove|compute|replace|retain|offer|poll).*|set|merge|clear|push|pop");

  private JvmChanges() {}

  /** The calls that change a setting of the JVM, and that more than an entry point can reach. */
  static Stream<JavaAccess<?>> changesOutsideOfEntryPoints(JavaClasses classes) {
    return classes.stream()
        .flatMap(type -> type.getAccessesFromSelf().stream())
        .filter(access -> SETTERS.matcher(targetOf(access)).matches())
        .filter(access -> !isHookThatIsRemoved(access))
        .filter(access -> !runsOnlyIn(JvmChanges::isEntry, access.getOrigin(), new HashSet<>()));
  }

  private static String targetOf(JavaAccess<?> access) {
    return access.getTargetOwner().getName() + "." + access.getName();
  }

  /** Such a hook cleans up the work of one object, and ends with it. */
  private static boolean isHookThatIsRemoved(JavaAccess<?> access) {
    return access.getName().equals("addShutdownHook")
        && access.getOriginOwner().getMethodCallsFromSelf().stream()
            .anyMatch(call -> call.getName().equals("tryRemoveHook"));
  }

  private static boolean isEntry(JavaCodeUnit code) {
    return (code.getName().equals("main") && code.getModifiers().contains(JavaModifier.STATIC))
        || code.getOwner().isEquivalentTo(OwnJvm.class);
  }

  /** The static fields that can change after their class is loaded. A thread's own do not count. */
  static Stream<JavaField> mutableStatics(JavaClasses classes) {
    return classes.stream()
        .flatMap(type -> type.getFields().stream())
        .filter(field -> field.getModifiers().contains(JavaModifier.STATIC))
        .filter(JvmChanges::isMutable);
  }

  private static boolean isMutable(JavaField field) {
    JavaClass type = field.getRawType();
    if (!field.getModifiers().contains(JavaModifier.FINAL)
        || type.getPackageName().matches("java\\.util\\.concurrent\\.(atomic|locks)")) {
      return true;
    }
    return (type.isAssignableTo(Collection.class) || type.isAssignableTo(Map.class))
        && field.getAccessesToSelf().stream()
            .filter(JvmChanges::callsAMutator)
            .anyMatch(
                access ->
                    !runsOnlyIn(
                        JavaStaticInitializer.class::isInstance,
                        access.getOrigin(),
                        new HashSet<>()))
        && !holdsAConstant(field);
  }

  /** Such a field may be the argument of a mutator. */
  private static boolean holdsAConstant(JavaField field) {
    Field constant = field.reflect();
    constant.setAccessible(true);
    try {
      return constant
          .get(null)
          .getClass()
          .getName()
          .matches(".*(Immutable|Unmodifiable|EnumSet).*");
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
  }

  /** Class files do not link a call to its receiver, so this goes by the line and the type. */
  private static boolean callsAMutator(JavaFieldAccess access) {
    return access.getOrigin().getMethodCallsFromSelf().stream()
        .anyMatch(
            call ->
                call.getLineNumber() == access.getLineNumber()
                    && call.getTargetOwner().equals(access.getTarget().getRawType())
                    && MUTATORS.matcher(call.getName()).matches());
  }

  /** Whether each chain of calls to the code passes a root. Code without a caller is no root's. */
  private static boolean runsOnlyIn(
      Predicate<JavaCodeUnit> isRoot, JavaCodeUnit code, Set<JavaCodeUnit> seen) {
    if (isRoot.test(code) || !seen.add(code)) {
      return true;
    }
    List<JavaCodeUnit> callers =
        code.getAccessesToSelf().stream().map(JavaAccess::getOrigin).toList();
    return !callers.isEmpty() && callers.stream().allMatch(each -> runsOnlyIn(isRoot, each, seen));
  }
}
