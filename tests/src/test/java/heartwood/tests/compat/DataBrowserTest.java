package heartwood.tests.compat;

import heartwood.testsupport.Installed;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/**
 * The data browser. Each job has its tests in a file of its own. They run here, because they share
 * one Chromium and one cluster, whose starts are costly. {@code -Dtest='DataBrowserTest$Edits'}
 * runs one job.
 */
@Tag("slow")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DataBrowserTest {
  @AutoClose private Browser browser;
  @AutoClose private DataBrowserRig rig;

  @BeforeAll
  void start() {
    Installed.require("chromium");
    browser = Browser.open("about:blank");
    rig = new DataBrowserRig(browser);
  }

  @Nested
  class Keys extends DataBrowserKeys {
    Keys() {
      super(rig);
    }
  }

  @Nested
  class Slips extends DataBrowserSlips {
    Slips() {
      super(rig);
    }
  }

  @Nested
  class Values extends DataBrowserValues {
    Values() {
      super(rig);
    }
  }

  @Nested
  class Versions extends DataBrowserVersions {
    Versions() {
      super(rig);
    }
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
  class Verdicts extends DataBrowserVerdicts {
    Verdicts() {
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
