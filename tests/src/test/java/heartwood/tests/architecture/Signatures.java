package heartwood.tests.architecture;

import static java.util.stream.Collectors.joining;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What a program in another package can rely on in a class, one fact a line. Inherited members
 * count, so a method may move to a superclass. Stateless.
 */
final class Signatures {
  private static final String EXTENSIBLE = "is extensible";

  /** Marks the methods that a program's own subclass must implement. */
  private static final String ABSTRACT = "abstract ";

  private Signatures() {}

  /** Empty if other packages cannot see the class. */
  static SortedSet<String> of(Class<?> type) {
    SortedSet<String> lines = new TreeSet<>();
    if (!isVisible(type)) {
      return lines;
    }
    lines.add(type.isInterface() ? "is an interface" : "is a class");
    if (isExtensible(type)) {
      lines.add(EXTENSIBLE);
    }
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      if (isVisible(constructor) && !Modifier.isAbstract(type.getModifiers())) {
        lines.add(modifiers(constructor) + "new" + parameters(constructor));
      } else if (isVisible(constructor)) {
        lines.add("super" + parameters(constructor));
      }
    }
    for (Class<?> owner : withSupertypes(type)) {
      if (owner != type && owner != Object.class && isVisible(owner)) {
        lines.add("extends " + name(owner));
      }
      if (owner.getName().startsWith("heartwood.")) {
        addMembers(type, owner, lines);
      }
    }
    return lines;
  }

  /** The differences that break a program written against the released lines of a class. */
  static List<String> breaks(Set<String> released, Set<String> current) {
    List<String> breaks = new ArrayList<>();
    for (String line : released) {
      if (!current.contains(line) && !current.contains(line.replace(ABSTRACT, ""))) {
        breaks.add("removed: " + line);
      }
    }
    for (String line : current) {
      if (released.contains(EXTENSIBLE) && line.startsWith(ABSTRACT) && !released.contains(line)) {
        breaks.add("added without a default: " + line);
      }
    }
    return breaks;
  }

  private static void addMembers(Class<?> type, Class<?> owner, Set<String> lines) {
    for (Field field : owner.getDeclaredFields()) {
      if (isVisible(field) && isVisible(field.getType())) {
        lines.add(modifiers(field) + name(field.getGenericType()) + " " + field.getName());
      }
    }
    for (Method method : owner.getDeclaredMethods()) {
      if (isVisible(method) && !isOfObject(method)) {
        lines.add(
            (mustBeImplemented(type, method) ? ABSTRACT : "")
                + modifiers(method)
                + name(method.getGenericReturnType())
                + " "
                + method.getName()
                + parameters(method));
      }
    }
  }

  private static boolean mustBeImplemented(Class<?> type, Method method) {
    Method inherited =
        Stream.of(type.getMethods()).filter(each -> isSame(each, method)).findAny().orElse(method);
    return isExtensible(type) && Modifier.isAbstract(inherited.getModifiers());
  }

  private static boolean isOfObject(Method method) {
    return Stream.of(Object.class.getMethods()).anyMatch(each -> isSame(each, method));
  }

  private static boolean isSame(Method one, Method other) {
    return one.getName().equals(other.getName())
        && List.of(one.getParameterTypes()).equals(List.of(other.getParameterTypes()));
  }

  private static Set<Class<?>> withSupertypes(Class<?> type) {
    Set<Class<?>> all = new LinkedHashSet<>(List.of(type));
    if (type.getSuperclass() != null) {
      all.addAll(withSupertypes(type.getSuperclass()));
    }
    for (Class<?> each : type.getInterfaces()) {
      all.addAll(withSupertypes(each));
    }
    return all;
  }

  private static boolean isExtensible(Class<?> type) {
    return !Modifier.isFinal(type.getModifiers()) && !type.isSealed() && !type.isEnum();
  }

  private static boolean isVisible(Class<?> type) {
    Class<?> outer = type.getEnclosingClass();
    return isVisible(type.getModifiers()) && (outer == null || isVisible(outer));
  }

  private static boolean isVisible(Member member) {
    return isVisible(member.getModifiers()) && !member.isSynthetic();
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  private static String modifiers(Member member) {
    String words =
        Modifier.toString(member.getModifiers() & (Modifier.PROTECTED | Modifier.STATIC));
    return words.isEmpty() ? "" : words + " ";
  }

  private static String parameters(Executable executable) {
    String parameters = names(Stream.of(executable.getGenericParameterTypes()));
    String thrown = names(Stream.of(executable.getGenericExceptionTypes()));
    return "("
        + (executable.isVarArgs() ? parameters.replaceFirst("\\[]$", "...") : parameters)
        + (thrown.isEmpty() ? ")" : ") throws " + thrown);
  }

  private static String names(Stream<Type> types) {
    return types.map(Signatures::name).collect(joining(", "));
  }

  private static String name(Type type) {
    return type.getTypeName().replace("java.lang.", "");
  }
}
