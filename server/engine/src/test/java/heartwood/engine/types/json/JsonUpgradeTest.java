package heartwood.engine.types.json;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.RespVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What cluster version 5 changes. A table has a document, a command, and the old and new result.
 */
class JsonUpgradeTest {
  private final JsonRig rig = new JsonRig(RespVersion.RESP2);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [["admin","dev"],["dev"]] | JSON.DEL k $[?(@[*]!="admin")] | nil | [["admin","dev"]]
          [[1,2],[]]     | JSON.DEL k $[?(@.*)]               | [[1,2],[]]     | [[]]
          [[1,2],[1]]    | JSON.SET k $[?(@.*>1)] 0 XX        | [[1,2],[1]]    | [0,[1]]
          [[1,2],[2]]    | JSON.MSET k $[?(2==@.*)] 0         | [[1,2],0]      | [0,0]
          [[1,2],[2]]    | JSON.MERGE k $[?(@.*==2)] 0        | [[1,2],0]      | [0,0]
          [[1,2],[3,2]]  | JSON.ARRPOP k $[?(@.*==$[1].*)]    | [[1,2],[3,2]]  | [[1],[3]]
          [[1,"a","b"]]  | JSON.CLEAR k $[?(@.*=~"b")]        | [[1,"a","b"]]  | [[]]
          [["a"],"b","a"]| JSON.CLEAR k $[?(@[0]=~$.*)]       | [["a"],"b","a"]| [[],"b","a"]
          """)
  void aFilterTestsEveryMatch(String document, String command, String old, String corrected) {
    check(document, command, old, corrected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"n":[5,0]} | JSON.NUMINCRBY k $..[?(@>0)] 10       | {"n":[25,0]} | {"n":[15,0]}
          [true]      | JSON.TOGGLE k $..[?(@==true)]         | [true]       | [false]
          ["a"]       | JSON.STRAPPEND k ..[?(@=="a")] "b"    | ["abb"]      | ["ab"]
          [1,2]       | JSON.DEL k $[0][?(@==1)]              | [2]          | [1,2]
          [1] | EVAL redis.call("JSON.SET","k","$",redis.call("JSON.GET","k","$..[?@]")) 0 | [1,1] | [1]
          """)
  void aFilterSelectsOnlyChildren(String document, String command, String old, String corrected) {
    check(document, command, old, corrected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [9223372036854775808]  | INCRBY k $.* 1  | [9.223372036854776e18]  | [9223372036854775809]
          [9223372036854775808]  | INCRBY k $.* -1 | [9.223372036854776e18]  | [9223372036854775807]
          [9223372036854775807]  | INCRBY k $.* 1  | overflow                | [9223372036854775808]
          [18446744073709551615] | INCRBY k $.* 1  | [1.8446744073709552e19] | overflow
          [-9223372036854775808] | INCRBY k $.* -1 | overflow                | overflow
          [9223372036854775807]  | MULTBY k $.* 2  | overflow                | [18446744073709551614]
          [2]                    | POWBY k $.* 63  | overflow                | [9223372036854775808]
          [-2]                   | POWBY k $.* 63  | [-9223372036854775808]  | [-9223372036854775808]
          [2]                    | POWBY k $.* 4294967295 | overflow         | overflow
          9223372036854775808    | INCRBY k $ 1    | 9.223372036854776e18    | 9.223372036854776e18
          """)
  void integersInArraysMayBeUnsigned(
      String document, String command, String old, String corrected) {
    check(document, "JSON.NUM" + command, old, corrected);
  }

  @Test
  void aFilterTellsLargeIntegersApart() {
    check(
        "[18446744073709551614,18446744073709551615]",
        "JSON.DEL k $[?(@==18446744073709551614)]",
        "nil",
        "[18446744073709551615]");
  }

  @ParameterizedTest
  @CsvSource({"4, nil", "5, $[]"})
  void onlyTheImporterKeepsAnEmptyRoot(int clusterVersion, String imported) {
    assertThat(resultAt(clusterVersion, "[1]", "JSON.DEL k $[0] KEEPROOT")).isEqualTo("nil");

    rig.call("IMPORT", "BEGIN", "a");
    String batch = "IMPORT APPLY a b 4 JSON.SET k $ [1] 4 JSON.DEL k $[0] KEEPROOT";
    assertThat(rig.call(batch.split(" ", -1))).startsWith("+OK");
    assertThat(rig.call("JSON.GET", "k")).isEqualTo(imported);
  }

  /** The count decides whether a logged write fails. These are the counts of release 0.3.0. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"$..[?(@.*)] | 2088", "$..[?(@.*!=$[0])] | 7076", "$..[?(@..*=~$[0])] | 4250"})
  void oldFiltersTakeTheSameSteps(String path, long steps) {
    resultAt(4, "[\"a\",[1,2,3],[\"ab\"],[]]", "JSON.GET k");

    rig.call("JSON.DEL", "k", path);

    assertThat(rig.server.keyspace.budget().addLimitedSteps(0)).isEqualTo(steps);
  }

  private void check(String document, String command, String old, String corrected) {
    assertThat(resultAt(4, document, command)).isEqualTo(old);
    assertThat(resultAt(5, document, command)).isEqualTo(corrected);
  }

  /** The document after a command, or its error. */
  private String resultAt(int clusterVersion, String document, String command) {
    rig.server.store.rules = clusterVersion;
    rig.call("JSON.SET", "k", "$", document);
    String reply = rig.call(command.split(" ", -1));
    return reply.startsWith("-")
        ? reply.replace("-ERR numeric ", "")
        : rig.call("JSON.GET", "k").replace("$", "");
  }
}
