package dev.lockstep.cli.gateway;

import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.managers.QuotaCommand;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.launch.GroupSurvey;
import dev.lockstep.launch.GroupSurveyor;
import dev.lockstep.services.command.QuotaClient;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

/** The {@code lockstep quota} command. */
@Command(
    name = "quota",
    description = "Print the size of the state and its quota, or set the quota.",
    versionProvider = BuildVersion.class)
@NullMarked
final class TypedQuotaCommand extends QuotaCommand {
  /** Made by picocli. */
  TypedQuotaCommand() {}

  @Override
  protected ServiceProxy connect() throws IOException {
    Quantities.callTimeout((int) timeout().toSeconds());
    return connect(ClientFolders.open(directory()));
  }

  /** Another service must not get the command, which may mean something to it. */
  @Override
  protected QuotaClient quota(ServiceProxy proxy) throws IOException, InterruptedException {
    GroupSurvey survey;
    try (GroupSurveyor surveyor = new GroupSurveyor(ClientFolders.open(directory()))) {
      survey = surveyor.survey();
    }
    int needed = survey.view().byzantine() ? survey.view().faults() + 1 : 1;
    List<Integer> formats =
        survey.statuses().entrySet().stream()
            .filter(each -> survey.view().contains(each.getKey()))
            .map(each -> each.getValue().path("quotaFormat").asInt(-1))
            .toList();
    int format =
        formats.stream()
            .filter(each -> Collections.frequency(formats, each) >= needed)
            .max(Comparator.naturalOrder())
            .orElseThrow(() -> new CommandFailure(proxy.explainTimeout("Too few replicas answer")));
    if (format < 0) {
      throw new CommandFailure(
          "The group's service has no quota that this command can set; an application has its own command, such as 'lockstep etcd quota', and a group of an earlier release needs 'lockstep upgrade'");
    }
    return new QuotaClient(proxy, format);
  }
}
