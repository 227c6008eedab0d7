package io.fci.consistency;

import io.fci.v1.DeleteGroupResponse;
import io.fci.v1.RenameGroupResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

/// Notes the revision of the last rename or delete of a client, which `rename` and `delete` do not return.
final class ResponseRevisions implements ClientInterceptor {
    private volatile long last;

    long last() {
        return last;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onMessage(A message) {
                        if (message instanceof RenameGroupResponse renamed) {
                            last = renamed.getHeader().getRevision();
                        } else if (message instanceof DeleteGroupResponse deleted) {
                            last = deleted.getHeader().getRevision();
                        }
                        super.onMessage(message);
                    }
                }, headers);
            }
        };
    }
}
