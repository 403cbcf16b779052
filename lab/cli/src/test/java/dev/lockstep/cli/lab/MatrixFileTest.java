package dev.lockstep.cli.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.Main;
import dev.lockstep.cli.fixtures.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Latency matrices as they are published. A slash and a space end a line. */
class MatrixFileTest {
  private static final String CLEAN =
      "site,a,b,c,d/ a,0,25,90,145/ b,25,0,70,125/ c,90,70,0,65/ d,145,125,65,0";

  @TempDir private Path folder;

  private Commands.Output plan(String matrix, String options) throws IOException {
    Path file = Files.writeString(folder.resolve("m.csv"), matrix.replace("/ ", "\n"));
    return Commands.run(("plan --matrix=" + file + " " + options).strip().split(" "));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "site,a,b,c,d/ a,0,25,90,145/ b,,0,70,125/ c,,,0,65/ d,,,,0",
        "site,a,b,c,d/ a,0,25,90,145/ b,0,0,70,125/ c,0,0,0,65/ d,0,0,0,0",
        ",a,b,c/ b,25/ c,90,70/ d,145,125,65",
        ",b,c,d/ a,25,90,145/ b,,70,125/ c,,,65",
        "Round trips,,/ ,,a,b,c,d/ ,a,0,25,90,145/ ,b,,0,70,125/ ,c,,,0,65/ ,d/ Source: our probes",
        "| | a | b | c | d |/ |-|-|-|-|-|/ |a||25|90|145|/ |b|||70|125|/ |c||||65|/ |d|||||",
        "site,a,b,c,d/ a,0,25,90,0/ b,25,0,70,0/ c,90,70,0,0/ d,145,125,65,0",
        "site,a,b,c,d/ a,-,N/A,90,145/ b,25,-,70,NaN/ c,?,70,-,65/ d,145,125,,-",
        "SITE,A,B,C,D,Remarks/ a,0,25,90,145,new/ b,25,0,70,125/ c,90,70,0,65/ d,145,125,65,0",
        "a,b,c,d/ a,0,25,90,145/ b,25,0,70,125/ c,90,70,0,65/ d,145,125,65,0",
        "Round trips; median, in ms/ Year,2025/ / " + CLEAN + "/ / Source: our probes, hourly",
        "Round trips, in ms/ ;a;b;c;d/ a;;25,0;90;145/ b;;;70;125/ c;;;;65/ d"
      })
  void aPublishedFormGivesTheCleanResult(String matrix) throws IOException {
    assertThat(plan(matrix, "")).isEqualTo(plan(CLEAN, ""));
  }

  @Test
  void onlyThePairsInUseAreRequired() throws IOException {
    String matrix =
        "Source,a,b,gaps,c,d,x/ a,,25,,90,145,9/ y,1,2,3,4,5/ b,25,,soon,70,125,9/ gaps/ "
            + "c,90,70,,,65,9/ d,145,125,,65,,9";
    assertThat(plan(matrix, "--sites a,b,c,d --clients a,b,c,d")).isEqualTo(plan(CLEAN, ""));
    assertThat(plan(matrix, "--sites a,b,c,d --clients x,y").out()).contains("from x", "from y");
    assertThat(plan(matrix, "--sites a,b,c,x --clients y").err()).contains("between y and x");
    assertThat(plan(matrix, "--sites a,b,c,d --clients gaps").err()).contains("between gaps and a");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0,25,90,145/ 25,0,70,125/ 90,70,0,65/ 145,125,65,0 | names the sites
          ,25,90,145/ 25,,70,125/ 90,70,,65/ 145,125,65, | names the sites
          a,b,c,site/ 0,25,90,a/ 25,0,70,b/ 90,70,0,c | names the sites
          0/ 25,0/ 90,70,0/ 145,125,65,0 | names the sites
          a,b,c,d/ 0,25,90,145/ 25,0,70,125/ 90,70,0,65/ 145,125,65,0 | names the sites
          site a b c/ a 0 25 90/ b 25 0 70/ c 90 70 0 | commas, semicolons or tabs
          "a" "b" "c"/ "a" 0 25 90/ "b" 25 0 70/ "c" 90 70 0 | commas, semicolons or tabs
          site,"a"x,b/ a,0,25/ b,25,0 | not valid CSV: Invalid character
          from,to,ms/ a,b,25/ a,c,90/ b,a,25/ b,c,70 | one row and one column for each site
          site,a,b,c,d/ a,0,25,90,0/ b,25,0,70,0/ c,90,70,0,0/ d,0,0,0,0 | round trips of d are 0
          site,a,b,c,d/ a,0,25,90/ b,25,0,70,125/ c,90,70,0,65/ d,,125,65,0 | between a and d
          site,a,b,c/ a,0,25,90/ b,25,0,70/ c,90,70,0/ Mean,57,47,80 | '''Mean'' has no column'
          site,a,b,c,Mean/ a,0,25,90,57/ b,25,0,70,47/ c,90,70,0,80 | '''Mean'' has no row'
          """)
  void whatCannotBeReadIsRefusedWithItsCause(String matrix, String cause) throws IOException {
    Commands.Output output = plan(matrix, "");
    assertThat(output.code()).isEqualTo(Main.BAD_INPUT);
    assertThat(output.err()).contains("m.csv", cause).hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          site,a,b,c,d/ a,0,0,90,145/ b,0,0,90,145/ c,90,90,0,65/ d,145,145,65,0 | between a and b is 0
          site,a,b,c,d/ a,0,25,90,145/ b,0,70,125,9/ c,0,65,3,9/ d,0 | from b to itself
          site,a,b,c,d/ a,0,90,145/ b,25,0,70,125/ c,90,70,0,65/ d,145,125,65,0 | a and b differ widely
          site,a,b,c,d/ a,0,25,90,145/ b,25,0,125/ c,90,70,0,65/ d,145,125,65,0 | the row of b is short
          site,a,b,c,d/ a,0,25,90,145/ b,25,0,70,125/ c,90,70,65/ d,145,125,65,0 | the row of c is short
          """)
  void aDoubtfulFigureGivesAWarning(String matrix, String warning) throws IOException {
    Commands.Output output = plan(matrix, "");
    assertThat(output.code()).isZero();
    assertThat(output.err()).contains("warning", warning);
  }

  @Test
  void sitesMayBeNumbered() throws IOException {
    String matrix = ",1,2,3,4/ 1,0,25,90,145/ 2,25,0,70,125/ 3,90,70,0,65/ 4,145,125,65,0";
    assertThat(plan(matrix, "").out()).contains("ms from 1", "ms from 4");
  }
}
