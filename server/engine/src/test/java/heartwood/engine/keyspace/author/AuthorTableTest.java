package heartwood.engine.keyspace.author;

import static heartwood.engine.keyspace.author.AuthorTable.MAX_NAMES;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.StrictStore;
import heartwood.storage.WriteTxn;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AuthorTableTest {
  private final StrictStore store = new StrictStore();
  private AuthorTable table = new AuthorTable(store.read());
  private long revision;

  @Test
  void userWithTooManyNamesKeepsTheOldOnesAndLeavesSpaceForOthers() {
    for (int i = 0; i < MAX_NAMES / 2; i++) {
      recorded(new Author("web", "n" + i));
    }
    table = new AuthorTable(store.read()); // A restarted node has the same limits.

    assertThat(recorded(new Author("web", "new"))).isEqualTo(new Author("web", null));
    for (Author kept :
        new Author[] {new Author("web", "n7"), new Author("web", ""), new Author("büro", "v2")}) {
      assertThat(recorded(kept)).isEqualTo(kept);
    }
  }

  @Test
  void namesOfAllUsersTogetherAreBounded() {
    int users = 20;
    for (int i = 0; i < MAX_NAMES + 1000; i++) {
      recorded(new Author("u" + i % users, "n" + i));
    }

    assertThat(table.size()).isLessThanOrEqualTo(MAX_NAMES + users);
  }

  private @Nullable Author recorded(Author author) {
    try (WriteTxn txn = store.write(++revision)) {
      int number = table.numberOf(author, txn, 0, 0);
      txn.commit();
      return AuthorTable.read(store.read(), number);
    }
  }
}
