package dev.lockstep.apps.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import dev.lockstep.apps.etcd.store.EtcdService;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskReserveTest {
  private final EtcdService service = new DirectStore("1MiB").service;

  private boolean mayUseIt(Command.Builder command) {
    return service.mayUseReserve(command.build().toByteArray());
  }

  @Test
  void allButPutsGrantsAndImportsMayUseIt() {
    assertThat(Command.getDescriptor().getFields())
        .filteredOn(kind ->
            !mayUseIt(
                Command.newBuilder().setField(kind, Command.getDefaultInstance().getField(kind))))
        .map(kind -> kind.getName())
        .containsExactly("put", "grant", "import_part");
    assertThat(List.of(new byte[0], new byte[] {-1})).noneMatch(service::mayUseReserve);
  }

  @Test
  void aTransactionMayUnlessSomeBranchPuts() {
    TxnRequest.Builder txn =
        TxnRequest.newBuilder()
            .addSuccess(Requests.deleteOp(Requests.get("a")))
            .addFailure(Requests.rangeOp(Requests.get("a")));
    assertThat(mayUseIt(Command.newBuilder().setTxn(txn))).isTrue();
    txn.addFailureBuilder().getTxnBuilder().addFailure(Requests.putOp(Requests.put("b", "")));
    assertThat(mayUseIt(Command.newBuilder().setTxn(txn))).isFalse();
  }
}
