package heartwood.engine.types.json.regex;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.types.json.regex.Term.Anchor;
import heartwood.engine.types.json.regex.Term.Choice;
import heartwood.engine.types.json.regex.Term.Letter;
import heartwood.engine.types.json.regex.Term.Repeat;
import heartwood.engine.types.json.regex.Term.Sequence;
import heartwood.engine.types.json.text.Utf8;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Parses one regular expression. Recursion ends at {@link #MAX_DEPTH}. */
final class RegexParser {
  private static final int MAX_DEPTH = 64;

  /** For one atom, as in {@code a*+}. Each repeat is a level of recursion when it is compiled. */
  private static final int MAX_REPEATS = 4;

  private static final String TOO_DEEP = "ERR the regular expression is nested too deeply";
  private static final int END = -1;
  private static final Term EMPTY = new Sequence(List.of());

  /** Each flag is a bit, in this order. Laziness, U, cannot change whether there is a match. */
  private static final String FLAGS = "imsU";

  private static final int IGNORE_CASE = 1;
  private static final int MULTILINE = 2;
  private static final int DOT_ALL = 4;

  private static final Anchor TEXT_START = (before, after) -> before == Anchor.EDGE;
  private static final Anchor TEXT_END = (before, after) -> after == Anchor.EDGE;
  private static final Anchor LINE_START =
      (before, after) -> before == Anchor.EDGE || before == '\n';
  private static final Anchor LINE_END = (before, after) -> after == Anchor.EDGE || after == '\n';
  private static final Anchor WORD_BOUNDARY =
      (before, after) -> Letters.isWord(before) != Letters.isWord(after);
  private static final Anchor NO_WORD_BOUNDARY =
      (before, after) -> !WORD_BOUNDARY.holds(before, after);

  /** The pattern is invalid for RedisJSON too. */
  private static final class InvalidException extends RuntimeException {
    private static final long serialVersionUID = 1;

    InvalidException() {
      super(null, null, false, false);
    }
  }

  private final String pattern;
  private int position;
  private int flags;

  private RegexParser(String pattern) {
    this.pattern = pattern;
  }

  /** An invalid pattern gives a term that matches nothing. */
  static Term parse(byte[] pattern) {
    RegexParser parser = new RegexParser(new String(pattern, UTF_8));
    try {
      Term term = parser.choice(0);
      require(parser.peek() == END);
      return term;
    } catch (InvalidException e) {
      return new Choice(List.of());
    }
  }

  private Term choice(int depth) {
    List<Term> branches = new ArrayList<>();
    do {
      List<Term> terms = new ArrayList<>();
      while (peek() != END && peek() != '|' && peek() != ')') {
        terms.add(repeated(atom(depth)));
      }
      branches.add(terms.size() == 1 ? terms.get(0) : new Sequence(terms));
    } while (accept("|"));
    return branches.size() == 1 ? branches.get(0) : new Choice(branches);
  }

  private Term repeated(Term atom) {
    Term term = atom;
    for (int count = 0; "*+?{".indexOf(peek()) >= 0; count++) {
      Errors.require(count < MAX_REPEATS, TOO_DEEP);
      term =
          switch (next()) {
            case '*' -> new Repeat(term, 0, Repeat.UNLIMITED);
            case '+' -> new Repeat(term, 1, Repeat.UNLIMITED);
            case '?' -> new Repeat(term, 0, 1);
            default -> counted(term);
          };
      accept("?");
    }
    return term;
  }

  private Term counted(Term term) {
    int min = count();
    int max = !accept(",") ? min : peek() == '}' ? Repeat.UNLIMITED : count();
    require(accept("}") && (max == Repeat.UNLIMITED || min <= max));
    return new Repeat(term, min, max);
  }

  private int count() {
    skipSpaces();
    require(peek() >= '0' && peek() <= '9');
    long count = 0;
    while (peek() >= '0' && peek() <= '9') {
      count = Math.min(count * 10 + next() - '0', Integer.MAX_VALUE);
    }
    skipSpaces();
    return (int) count;
  }

  private void skipSpaces() {
    while (peek() == ' ') {
      position++;
    }
  }

  private Term atom(int depth) {
    int letter = next();
    return switch (letter) {
      case '(' -> group(deeper(depth));
      case '[' -> set(deeper(depth));
      case '.' -> has(DOT_ALL) ? Letters.ANY : Letters.range('\n', '\n').negate();
      case '^' -> has(MULTILINE) ? LINE_START : TEXT_START;
      case '$' -> has(MULTILINE) ? LINE_END : TEXT_END;
      case '\\' -> escape();
      case '*', '+', '?', '{' -> throw new InvalidException();
      default -> cased(Letters.range(letter, letter));
    };
  }

  private static int deeper(int depth) {
    Errors.require(depth < MAX_DEPTH, TOO_DEEP);
    return depth + 1;
  }

  private Term group(int depth) {
    int outerFlags = flags;
    if (accept("?P<") || accept("?<")) {
      require(Letters.isWord(peek()));
      until(">");
    } else if (accept("?") && !accept(":")) {
      readFlags();
      if (accept(")")) {
        require("*+?{".indexOf(peek()) < 0);
        return EMPTY; // The flags hold until the enclosing group ends.
      }
      position++;
    }
    Term term = choice(depth);
    require(accept(")"));
    flags = outerFlags;
    return term;
  }

  private void readFlags() {
    boolean isOn = true;
    do {
      int letter = next();
      int index = FLAGS.indexOf(letter);
      if (letter == 'x' || letter == 'R' || (letter == 'u' && !isOn)) {
        throw unsupported("the flag " + (char) letter);
      } else if (index >= 0) {
        flags = isOn ? flags | (1 << index) : flags & ~(1 << index);
      } else if (letter != 'u') {
        require(letter == '-' && isOn);
        isOn = false;
      }
    } while (peek() != ')' && peek() != ':');
  }

  private Term escape() {
    if (isAt("<") || isAt(">") || isAt("b{s") || isAt("b{e")) {
      throw unsupported("one-sided word boundaries");
    }
    int anchor = "AzbB".indexOf(peek());
    if (anchor >= 0) {
      position++;
      return List.of(TEXT_START, TEXT_END, WORD_BOUNDARY, NO_WORD_BOUNDARY).get(anchor);
    }
    if (isNamedSet(peek())) {
      return namedSet();
    }
    int letter = escapedLetter();
    return cased(Letters.range(letter, letter));
  }

  /** Reads what follows {@code [}. A bracket in the first place stands for itself. */
  private Letter set(int depth) {
    boolean isNegated = accept("^");
    List<Letter> parts = new ArrayList<>();
    do {
      if (!parts.isEmpty() && (isAt("&&") || isAt("--") || isAt("~~"))) {
        throw unsupported("operations on classes");
      }
      parts.add(setPart(depth));
    } while (!accept("]"));
    Letter union = Letters.union(parts);
    return isNegated ? union.negate() : union;
  }

  private Letter setPart(int depth) {
    if (isAt("[:")) {
      for (String name : Letters.POSIX_NAMES) {
        if (accept("[:" + name + ":]")) {
          return cased(Letters.posix(name));
        } else if (accept("[:^" + name + ":]")) {
          return cased(Letters.posix(name)).negate();
        }
      }
    }
    if (accept("[")) {
      return set(deeper(depth));
    }
    boolean isEscape = accept("\\");
    if (isEscape && isNamedSet(peek())) {
      return namedSet();
    }
    int first = isEscape ? escapedLetter() : next();
    int last = first;
    if (!isAt("-]") && !isAt("--") && accept("-")) {
      last = accept("\\") ? escapedLetter() : next();
    }
    require(first <= last);
    return cased(Letters.range(first, last));
  }

  private static boolean isNamedSet(int letter) {
    return "dswpDSWP".indexOf(letter) >= 0;
  }

  private Letter namedSet() {
    int letter = next();
    Letter set =
        switch (letter | 0x20) {
          case 'd' -> Letters.DIGIT;
          case 's' -> Letters.SPACE;
          case 'w' -> Letters.WORD;
          default -> category(accept("{") ? until("}") : Character.toString(next()));
        };
    return letter < 'a' ? set.negate() : set;
  }

  private Letter category(String name) {
    Letter category = Letters.category(name);
    if (category == null) {
      throw unsupported("Unicode classes other than general categories, such as Lu");
    }
    return cased(category);
  }

  private int escapedLetter() {
    int letter = next();
    int control = "aftnrv".indexOf(letter);
    int hex = "xuU".indexOf(letter);
    if (control >= 0) {
      return "\007\f\t\n\r\013".charAt(control);
    }
    if (hex >= 0) {
      return hexLetter(2 << hex);
    }
    require(letter < 0x80 && !Character.isLetterOrDigit(letter));
    return letter;
  }

  private int hexLetter(int digitCount) {
    boolean isBraced = accept("{");
    long letter = 0;
    int count = 0;
    for (; isBraced ? !accept("}") : count < digitCount; count++) {
      require(HexFormat.isHexDigit(peek()));
      letter = Math.min(letter * 16 + HexFormat.fromHexDigit(next()), Integer.MAX_VALUE);
    }
    require(count > 0 && Utf8.isScalar((int) letter));
    return (int) letter;
  }

  private Letter cased(Letter set) {
    return has(IGNORE_CASE) ? Letters.ignoringCase(set) : set;
  }

  private boolean has(int flag) {
    return (flags & flag) != 0;
  }

  /** Returns the text before a closer, and moves past the closer. */
  private String until(String closer) {
    int begin = position;
    int end = pattern.indexOf(closer, begin);
    require(end >= 0);
    position = end + closer.length();
    return pattern.substring(begin, end);
  }

  private int peek() {
    return position < pattern.length() ? pattern.codePointAt(position) : END;
  }

  private int next() {
    int letter = peek();
    require(letter != END);
    position += Character.charCount(letter);
    return letter;
  }

  private boolean isAt(String expected) {
    return pattern.startsWith(expected, position);
  }

  private boolean accept(String expected) {
    boolean isThere = isAt(expected);
    position += isThere ? expected.length() : 0;
    return isThere;
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw new InvalidException();
    }
  }

  private static CommandException unsupported(String what) {
    return new CommandException("ERR regular expressions do not support " + what);
  }
}
