package heartwood.tests.compat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/** The data browser shows keys, their values and their versions. */
@Tag("slow")
@Tag("long")
@Order(1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DataBrowserReadingTest {
  @AutoClose private DataBrowserRig rig;

  @BeforeAll
  void start() {
    rig = new DataBrowserRig();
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
}
