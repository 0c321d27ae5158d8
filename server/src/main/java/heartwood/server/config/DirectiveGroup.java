package heartwood.server.config;

import heartwood.server.config.Directive.Change;
import heartwood.server.config.Directive.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Defines the directives of one topic, and lists them in that order. It changes only while the type
 * that holds it is initialized.
 */
final class DirectiveGroup {
  private final List<Directive<?>> directives = new ArrayList<>();

  <T> Draft<T> live(String name, ValueType<T> type, String defaultWords) {
    return new Draft<>(this, name, type, defaultWords, Change.LIVE, Scope.NODE);
  }

  <T> Draft<T> atStart(String name, ValueType<T> type, String defaultWords) {
    return new Draft<>(this, name, type, defaultWords, Change.AT_START, Scope.NODE);
  }

  <T> Draft<T> atFounding(String name, ValueType<T> type, String defaultWords) {
    return new Draft<>(this, name, type, defaultWords, Change.AT_FOUNDING, Scope.CLUSTER);
  }

  <T> Draft<T> fixed(String name, ValueType<T> type, String defaultWords) {
    return new Draft<>(this, name, type, defaultWords, Change.FIXED, Scope.NODE);
  }

  Stream<Directive<?>> stream() {
    return directives.stream();
  }

  /** A directive that still lacks its help text. */
  record Draft<T>(
      DirectiveGroup group,
      String name,
      ValueType<T> type,
      String defaultWords,
      Change change,
      Scope scope) {
    Draft<T> sameOnAllNodes() {
      return new Draft<>(group, name, type, defaultWords, change, Scope.CLUSTER);
    }

    /** Completes the directive, and adds it to its group. */
    Directive<T> help(String help) {
      Directive<T> directive = new Directive<>(name, type, defaultWords, change, scope, help);
      group.directives.add(directive);
      return directive;
    }
  }
}
