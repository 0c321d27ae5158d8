package heartwood.tests.compat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/** The data browser undoes writes. */
@Tag("slow")
@Tag("long")
@Order(1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DataBrowserUndoingTest {
  @AutoClose private DataBrowserRig rig;

  @BeforeAll
  void start() {
    rig = new DataBrowserRig();
  }

  @Nested
  class Undo extends DataBrowserUndo {
    Undo() {
      super(rig);
    }
  }

  @Nested
  class Conflicts extends DataBrowserConflicts {
    Conflicts() {
      super(rig);
    }
  }

  @Nested
  class Verdicts extends DataBrowserVerdicts {
    Verdicts() {
      super(rig);
    }
  }
}
