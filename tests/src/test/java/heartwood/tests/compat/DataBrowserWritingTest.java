package heartwood.tests.compat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/** The data browser edits and deletes keys. */
@Tag("slow")
@Tag("long")
@Order(1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DataBrowserWritingTest {
  @AutoClose private DataBrowserRig rig;

  @BeforeAll
  void start() {
    rig = new DataBrowserRig();
  }

  @Nested
  class Edits extends DataBrowserEdits {
    Edits() {
      super(rig);
    }
  }

  @Nested
  class Races extends DataBrowserRaces {
    Races() {
      super(rig);
    }
  }

  @Nested
  class Deletion extends DataBrowserDeletion {
    Deletion() {
      super(rig);
    }
  }
}
