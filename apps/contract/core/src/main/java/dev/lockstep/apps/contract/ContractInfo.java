package dev.lockstep.apps.contract;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import org.jspecify.annotations.NullMarked;

/**
 * What every client may know of a contract.
 *
 * @param creator empty if it was made under version 1 of the service
 * @param admin empty if it has none
 * @param root the contract that a client made and from which this one stems, perhaps itself
 */
@NullMarked
public record ContractInfo(
    String address,
    CodeInfo code,
    long storageBytes,
    String creator,
    String admin,
    String label,
    String root) {
  ByteWriter writeTo(ByteWriter out) {
    return writeDetails(code.writeTo(out.text(address)).i64(storageBytes));
  }

  ByteWriter writeDetails(ByteWriter out) {
    return out.text(creator).text(admin).text(label).text(root);
  }

  static ContractInfo read(ByteReader in) throws RefusedException {
    return withDetails(in.string(ContractService.MAX_NAME_BYTES), CodeInfo.read(in), in.i64(), in);
  }

  static ContractInfo withDetails(String address, CodeInfo code, long bytes, ByteReader in)
      throws RefusedException {
    int name = ContractService.MAX_NAME_BYTES;
    return new ContractInfo(
        address,
        code,
        bytes,
        in.string(name),
        in.string(name),
        in.string(ContractMessage.MAX_LABEL_BYTES),
        in.string(name));
  }

  ContractInfo with(CodeInfo nextCode, String nextAdmin) {
    return new ContractInfo(address, nextCode, storageBytes, creator, nextAdmin, label, root);
  }
}
