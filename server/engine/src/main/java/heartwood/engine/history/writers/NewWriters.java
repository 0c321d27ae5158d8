package heartwood.engine.history.writers;

import heartwood.engine.history.writers.WriterRow.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Proposes a row of TIMELINE WRITERS for each client name that did not write in the baseline, and
 * for such addresses that began and ended together.
 */
final class NewWriters {
  /**
   * This many new addresses are shown as one deploy, without further rows for their client names.
   */
  private static final int MIN_DEPLOY_ADDRESSES = 3;

  private NewWriters() {}

  static List<Proposal> find(Survey survey) {
    List<Activity> names = survey.newNames.all();
    List<Activity> addresses =
        survey.newAddresses.all().stream()
            .filter(each -> !survey.mayBeOlder(each.writes, survey.withAddress))
            .toList();
    long slackMillis = survey.slackMillis();
    List<Proposal> proposals = new ArrayList<>();
    Set<String> deployed = new HashSet<>();
    for (List<Activity> cohort :
        Cohorts.of(
            addresses, (one, other) -> one.writes.isTogetherWith(other.writes, slackMillis))) {
      Activity sum = Activity.sumOf(cohort);
      if (names.stream().anyMatch(name -> Objects.equals(name.author, sum.author))) {
        continue; // The row of their name has all these writes.
      }
      Proposal proposal = propose(Kind.ADDRESSES, sum, survey);
      cohort.forEach(
          each -> proposal.selector().addresses.add(Objects.requireNonNull(each.address)));
      proposals.add(proposal);
      if (cohort.size() >= MIN_DEPLOY_ADDRESSES) {
        deployed.addAll(proposal.selector().addresses);
      }
    }
    for (Activity name : names) {
      if (!deployed.contains(name.address)) {
        Proposal proposal = propose(Kind.CLIENT, name, survey);
        proposal.selector().author = name.author;
        proposals.add(proposal);
      }
    }
    return proposals;
  }

  private static Proposal propose(Kind kind, Activity writer, Survey survey) {
    RowSelector selector = new RowSelector(kind, writer.database, writer.guessKeyCount(), survey);
    return new Proposal(selector, writer, writer.knownWriteCount() == 0);
  }
}
