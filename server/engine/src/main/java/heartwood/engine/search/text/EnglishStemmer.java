package heartwood.engine.search.text;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The English stemmer of Snowball 2 ("Porter2"), with the names of its description. No library can
 * serve: Snowball's rules change between its releases, but a script may store what a search finds,
 * so all nodes and every replay of the log need the same stems.
 *
 * <p>A term with a digit or punctuation is an identifier, and is its own stem. Each instance stems
 * one word.
 */
final class EnglishStemmer {
  private static final int MAX_WORD_BYTES = 64;

  private record Rule(String suffix, String replacement) {}

  private static final Rule NO_RULE = new Rule("", "");

  private static final Set<String> INVARIANT =
      Set.of("sky", "news", "howe", "atlas", "cosmos", "bias", "andes");
  private static final Set<String> INVARIANT_AFTER_1A =
      Set.of("inning", "outing", "canning", "herring", "earring", "proceed", "exceed", "succeed");
  private static final Map<String, String> IRREGULAR =
      Map.ofEntries(
          Map.entry("skis", "ski"),
          Map.entry("skies", "sky"),
          Map.entry("dying", "die"),
          Map.entry("lying", "lie"),
          Map.entry("tying", "tie"),
          Map.entry("idly", "idl"),
          Map.entry("gently", "gentl"),
          Map.entry("ugly", "ugli"),
          Map.entry("early", "earli"),
          Map.entry("only", "onli"),
          Map.entry("singly", "singl"));
  private static final List<String> BEFORE_R1 = List.of("gener", "commun", "arsen");

  private static final List<Rule> STEP_1B = rules("eed>ee eedly>ee ed> edly> ing> ingly>");
  private static final List<Rule> STEP_2 =
      rules(
          "tional>tion enci>ence anci>ance abli>able entli>ent izer>ize ization>ize ational>ate"
              + " ation>ate ator>ate alism>al aliti>al alli>al fulness>ful ousli>ous ousness>ous"
              + " iveness>ive iviti>ive biliti>ble bli>ble ogi>og fulli>ful lessli>less li>");
  private static final List<Rule> STEP_3 =
      rules("tional>tion ational>ate alize>al icate>ic iciti>ic ical>ic ful> ness> ative>");
  private static final List<Rule> STEP_4 =
      rules(
          "al> ance> ence> er> ic> able> ible> ant> ement> ment> ent> ism> ate> iti> ous> ive>"
              + " ize> ion>");

  /** A "y" that is a consonant is written "Y". */
  private String word;

  /** Where the regions R1 and R2 begin. */
  private final int r1;

  private final int r2;

  private EnglishStemmer(String term) {
    word = term;
    for (int i = term.indexOf('y'); i >= 0; i = term.indexOf('y', i + 1)) {
      if (i == 0 || isVowel(i - 1)) {
        word = word.substring(0, i) + 'Y' + word.substring(i + 1);
      }
    }
    int start = regionAfter(0);
    for (String prefix : BEFORE_R1) {
      start = term.startsWith(prefix) ? prefix.length() : start;
    }
    r1 = start;
    r2 = regionAfter(r1);
  }

  /** The stem of a folded term. */
  public static String stem(String term) {
    if (term.length() < 3 || !isWord(term) || INVARIANT.contains(term)) {
      return term;
    }
    String irregular = IRREGULAR.get(term);
    return irregular != null ? irregular : new EnglishStemmer(term).run();
  }

  /** Whether other terms can have the same stem. */
  public static boolean isWord(String term) {
    if (term.isEmpty() || term.length() > MAX_WORD_BYTES) {
      return false;
    }
    for (int i = 0; i < term.length(); i++) {
      char letter = term.charAt(i);
      if (letter < 'a' || (letter > 'z' && letter < 0x80)) {
        return false;
      }
    }
    return true;
  }

  /** What all words with this stem begin with: the stem without the letters that a rule can add. */
  public static String sharedPrefix(String stem) {
    int added = 0;
    if (stem.endsWith("ble") || stem.equals("die") || stem.equals("lie") || stem.equals("tie")) {
      added = 2;
    } else if (stem.endsWith("bl")
        || stem.endsWith("e")
        || stem.endsWith("i")
        || stem.equals("sky")) {
      added = stem.length() > 1 ? 1 : 0;
    }
    return stem.substring(0, stem.length() - added);
  }

  private String run() {
    step1a();
    if (!INVARIANT_AFTER_1A.contains(word)) {
      step1b();
      step1c();
      replaceInRegion(STEP_2, r1);
      replaceInRegion(STEP_3, r1);
      replaceInRegion(STEP_4, r2);
      step5();
    }
    return word.replace('Y', 'y');
  }

  private void step1a() {
    int length = word.length();
    if (word.endsWith("sses")) {
      drop(2);
    } else if (word.endsWith("ied") || word.endsWith("ies")) {
      drop(length > 4 ? 2 : 1);
    } else if (word.endsWith("s") && !isAny(length - 2, "us") && hasVowelBefore(length - 2)) {
      drop(1);
    }
  }

  private void step1b() {
    Rule rule = longest(STEP_1B);
    int start = word.length() - rule.suffix.length();
    if (rule.suffix.startsWith("eed")) {
      replaceInRegion(STEP_1B, r1);
    } else if (!rule.suffix.isEmpty() && hasVowelBefore(start)) {
      drop(rule.suffix.length());
      if (isAny(start - 1, "bdfgmnprt") && word.charAt(start - 2) == word.charAt(start - 1)) {
        drop(1);
      } else if (word.endsWith("at")
          || word.endsWith("bl")
          || word.endsWith("iz")
          || (start == r1 && hasShortSyllableBefore(start))) {
        word += 'e';
      }
    }
  }

  private void step1c() {
    int last = word.length() - 1;
    if (last > 1 && isAny(last, "yY") && !isVowel(last - 1)) {
      word = word.substring(0, last) + 'i';
    }
  }

  private void replaceInRegion(List<Rule> rules, int region) {
    Rule rule = longest(rules);
    int start = word.length() - rule.suffix.length();
    boolean applies =
        switch (rule.suffix) {
          case "" -> false;
          case "ogi" -> isAny(start - 1, "l");
          case "li" -> isAny(start - 1, "cdeghkmnrt");
          case "ative" -> start >= r2;
          case "ion" -> isAny(start - 1, "st");
          default -> true;
        };
    if (applies && start >= region) {
      word = word.substring(0, start) + rule.replacement;
    }
  }

  private void step5() {
    int last = word.length() - 1;
    if (word.endsWith("e")
        ? last >= r2 || (last >= r1 && !hasShortSyllableBefore(last))
        : last >= r2 && word.endsWith("ll")) {
      drop(1);
    }
  }

  private Rule longest(List<Rule> rules) {
    for (Rule rule : rules) {
      if (word.endsWith(rule.suffix)) {
        return rule;
      }
    }
    return NO_RULE;
  }

  /** The position after the first consonant that follows a vowel. */
  private int regionAfter(int from) {
    for (int i = from + 1; i < word.length(); i++) {
      if (isVowel(i - 1) && !isVowel(i)) {
        return i + 1;
      }
    }
    return word.length();
  }

  private boolean hasShortSyllableBefore(int end) {
    return isVowel(end - 2)
        && !isVowel(end - 1)
        && (end == 2 || (!isVowel(end - 3) && !isAny(end - 1, "wxY")));
  }

  private boolean hasVowelBefore(int end) {
    for (int i = 0; i < end; i++) {
      if (isVowel(i)) {
        return true;
      }
    }
    return false;
  }

  private boolean isVowel(int position) {
    return isAny(position, "aeiouy");
  }

  private boolean isAny(int position, String letters) {
    return position >= 0 && letters.indexOf(word.charAt(position)) >= 0;
  }

  private void drop(int count) {
    word = word.substring(0, word.length() - count);
  }

  /** Parses words of the form {@code suffix>replacement}, and puts the longest suffix first. */
  private static List<Rule> rules(String text) {
    return Arrays.stream(text.split(" ", -1))
        .map(rule -> rule.split(">", -1))
        .map(parts -> new Rule(parts[0], parts[1]))
        .sorted(Comparator.comparingInt(rule -> -rule.suffix.length()))
        .toList();
  }
}
