package heartwood.engine.command.data;

import static heartwood.testsupport.Texts.joined;

import heartwood.engine.command.data.CollectionLoad.Case;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes commands from the templates of {@link CollectionLoad}, for a collection of one size.
 *
 * <pre>
 *   #   the number of an element in the lower half; successive ones are far apart
 *   ^   the number of an element in the upper half
 *   ?   the index or rank of the element #
 *   %   a number that was never used before
 *   $   the number of the second element, then of the third, and so on
 *   &amp;   a twentieth of the size
 *   &lt;   a fiftieth of the size
 *   =   padding that makes an element 100 bytes long
 *   !   the keys of 600 sets with one member each
 *   &#64;   a stream id after all earlier ones
 * </pre>
 */
final class CollectionTemplates {
  /** Numbers have eight digits, so that they sort alike as numbers and as bytes. */
  private static final int FIRST_NUMBER = 10_000_000;

  /** A prime, so that its multiples reach each element of a half once. */
  private static final long STRIDE = 7_368_787;

  private static final String PADDING = "p".repeat(91);
  private static final String SMALL_SETS = joined(CollectionLoad.SMALL_SETS, " ", i -> "one" + i);

  /** Commands that prepare, and commands that are timed. */
  record Round(List<String> preparation, List<String> commands) {}

  private final int size;
  private long madeCount;
  private int lastInOrder;
  private long lastMillis = 9_000_000_000_000L;

  CollectionTemplates(int size) {
    this.size = size;
  }

  static String numbered(String template, int element) {
    return template.replace("#", Integer.toString(FIRST_NUMBER + element)).replace("=", PADDING);
  }

  List<String> churn(CollectionLoad load) {
    lastMillis = 10_000_000_000_000L; // after the stream ids of the churn
    return load.churn(size / CollectionLoad.PART).toList();
  }

  Round round(Case of, int count) {
    Round round = new Round(new ArrayList<>(), new ArrayList<>());
    for (int i = 0; i < count; i++) {
      int element = (int) (++madeCount * STRIDE % (size / 2));
      for (String each : of.preparation()) {
        round.preparation.add(expand(each, element));
      }
      round.commands.add(expand(of.command(), element));
    }
    return round;
  }

  private String expand(String template, int element) {
    lastInOrder += template.contains("$") ? 1 : 0;
    return numbered(template, element)
        .replace("$", Integer.toString(FIRST_NUMBER + lastInOrder))
        .replace("^", Integer.toString(FIRST_NUMBER + size / 2 + element))
        .replace("?", Integer.toString(element))
        .replace("%", Long.toString(madeCount))
        .replace("&", Integer.toString(size / CollectionLoad.PART))
        .replace("<", Integer.toString(size / 50))
        .replace("!", SMALL_SETS)
        .replace("@", Long.toString(++lastMillis));
  }
}
