package dev.lockstep.simulator.lab;

import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.SiteMatrix;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.plan.Geography;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * A row of {@code expected-latencies.csv}: what a lone write takes on the EC2 matrix, computed from
 * message delays alone by a separate program. The file has every WHEAT assignment of that matrix.
 *
 * @param replies what the client waits for: quorum, few (f+1) or ahead (tentative replies)
 * @param millis by client site
 */
record Expected(View view, Geography geography, String replies, List<Double> millis) {
  static List<Expected> all() {
    try (InputStream in = Expected.class.getResourceAsStream("expected-latencies.csv")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .skip(1)
          .map(line -> parse(line.split(",")))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Expected parse(String[] cells) {
    SiteMatrix matrix = SiteMatrix.ec2();
    List<String> sites = List.of(cells[1].split(" "));
    View.Mode mode = cells[0].equals("crash") ? View.Mode.CRASH : View.Mode.BYZANTINE;
    List<Integer> weights = Stream.of(cells[2].split(" ")).map(Integer::valueOf).toList();
    return new Expected(
        Groups.view(
            mode,
            8,
            weights,
            sites.indexOf(cells[3]),
            Policy.Replies.values()[List.of("quorum", "few", "ahead").indexOf(cells[4])]),
        new Geography(
            matrix,
            sites.stream().map(matrix.sites()::indexOf).toList(),
            List.of(0, 1, 2, 3, 4),
            0),
        cells[4],
        Stream.of(cells).skip(5).map(Double::valueOf).toList());
  }

  @Override
  public String toString() {
    return view.mode()
        + " "
        + view.members().stream().map(View.Member::weight).toList()
        + " leader "
        + view.leader(0)
        + " "
        + replies;
  }
}
