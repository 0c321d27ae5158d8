package heartwood.engine.history.writers;

import heartwood.engine.history.writers.WriterRow.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Proposes a row for each new client name, and for new addresses that began together. */
final class NewWriters {
  /** So many addresses with different names are shown as one deploy, and not name by name. */
  private static final int MIN_DEPLOY_ADDRESSES = 3;

  private NewWriters() {}

  static List<Proposal> find(Survey survey) {
    List<Activity> names = survey.newNames.all();
    List<Activity> addresses =
        survey.newAddresses.all().stream()
            .filter(each -> !survey.mayBeOlder(each.run, survey.withAddress))
            .toList();
    long slackMillis = survey.slackMillis();
    List<Proposal> proposals = new ArrayList<>();
    Set<String> deployed = new HashSet<>();
    for (List<Activity> cluster :
        Clusters.of(addresses, (one, other) -> one.run.isTogetherWith(other.run, slackMillis))) {
      Activity sum = Activity.sumOf(cluster);
      if (names.stream().anyMatch(name -> Objects.equals(name.author, sum.author))) {
        continue; // The row of their name has all these writes.
      }
      Proposal proposal = propose(Kind.ADDRESSES, sum, survey);
      cluster.forEach(
          each -> proposal.selector().addresses.add(Objects.requireNonNull(each.address)));
      proposals.add(proposal);
      if (cluster.size() >= MIN_DEPLOY_ADDRESSES) {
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
