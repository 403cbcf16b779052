package dev.lockstep.fabric.folder;

import dev.lockstep.config.Section;
import java.io.IOException;
import java.nio.file.Path;

/**
 * {@value #NAME}, in the folder of a replica: what makes an ordering node of it. Paths are relative
 * to the folder.
 *
 * @param fabric the public file of the ordering service
 * @param client folder of the node's identity as a client of the group
 * @param mspFolder with the key that signs its blocks
 * @param mspId its organisation
 * @param listen where it serves blocks: an address of this machine, with a port
 * @param data folder for its blocks
 * @param frontend folder of the frontend that runs in the same process; null if there is none
 * @param admin the channel participation API; null if it is off
 * @param operations health, version and metrics, of its frontend too; null if they are off
 */
record NodeFile(
    String fabric,
    String client,
    String mspFolder,
    String mspId,
    String listen,
    String data,
    String frontend,
    EndpointFile admin,
    EndpointFile operations) {
  static final String NAME = "node.yaml";

  static NodeFile read(Path folder) throws IOException {
    Section top = YamlFile.read(folder.resolve(NAME));
    NodeFile file =
        new NodeFile(
            top.text("fabric"),
            top.text("client"),
            top.text("msp-folder"),
            top.text("msp-id"),
            top.text("listen"),
            top.text("data"),
            top.textOrNull("frontend"),
            EndpointFile.read(top, "admin"),
            EndpointFile.read(top, "operations"));
    top.end();
    return file;
  }
}
