package io.fci.consensus.codec;

import io.fci.core.state.Receipt;
import io.fci.proto.journal.SpecProto;

/// Receipts, in snapshots and in forwarded outcomes.
final class ReceiptCodec {
    private ReceiptCodec() {}

    static SpecProto.Receipt encode(Receipt receipt) {
        var out = SpecProto.Receipt.newBuilder().setUid(receipt.uid()).setGeneration(receipt.generation());
        receipt.joinedOperation().ifPresent(out::setJoinedOperation);
        return out.build();
    }

    static Receipt decode(SpecProto.Receipt in, At at) {
        at.known(in);
        return new Receipt(in.getUid(), at.natural("generation", in.getGeneration()),
                at.natural("joined_operation", in.hasJoinedOperation(), in.getJoinedOperation()));
    }
}
