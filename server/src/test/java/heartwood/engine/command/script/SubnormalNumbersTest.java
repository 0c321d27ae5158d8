package heartwood.engine.command.script;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.version.Feature;
import heartwood.server.dispatch.OldCluster;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The smallest numbers have C's digits. Old entries keep the JDK's, which differ between JDKs. */
class SubnormalNumbersTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          EVAL return(tostring(5e-324)) 0                                  | 4.9406564584125e-324
          EVAL return(cjson.encode(5e-324)) 0                              | 4.9406564584125e-324
          EVAL return(string.format("%g",5e-324)) 0                        | 4.94066e-324
          EVAL return(string.format("%e",5e-324)) 0                        | 4.940656e-324
          EVAL error(5e-324,0) 0                                           | 4.9406564584125e-324
          FT.AGGREGATE i * LOAD 1 @n APPLY @n*1 AS x                       | 4.94065645841e-324
          FT.AGGREGATE i * LOAD 1 @n APPLY to_str(@n) AS x                 | 4.94065645841e-324
          FT.AGGREGATE i * APPLY 5e-324 AS x GROUPBY 0 REDUCE TOLIST 1 @x  | 4.94065645841e-324
          """)
  void subnormalNumberIsRoundedFromItsExactValue(String command, String exact) {
    OldCluster old = new OldCluster(Feature.EXACT_SUBNORMALS.since() - 1);
    old.ask("FT.CREATE i SCHEMA n NUMERIC", "HSET k n 5e-324");

    assertThat(old.ask("MULTI", command, "EXEC")).containsPattern("4\\.90*e-324");
    assertThat(old.upgrade().proxiedClient().ask(command)).contains(exact);
  }
}
