package io.fci.dns.server;

import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Addresses beside the node's own on which it answers, too. One that is not there yet is tried until it is: a network that is
/// missing keeps no node from starting.
final class FurtherAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(FurtherAddresses.class);
    private static final int AGAIN_MILLIS = 250;

    private final EventLoopGroup loop;
    /// Why, by what is not listened on.
    private final SortedMap<String, String> missing = new ConcurrentSkipListMap<>();

    FurtherAddresses(EventLoopGroup loop) {
        this.loop = loop;
    }

    /// @param protocol for people
    void listen(String protocol, InetSocketAddress where, Function<InetSocketAddress, ChannelFuture> bind) {
        var what = where.getAddress().getHostAddress() + " port " + where.getPort() + " (" + protocol + ")";
        bind.apply(where).addListener(bound -> {
            if (bound.isSuccess()) {
                missing.remove(what);
                LOG.info("Serving DNS: address={}", what);
            } else if (!loop.isShuttingDown()) {
                if (missing.put(what, String.valueOf(bound.cause().getMessage())) == null) {
                    LOG.warn("Cannot serve DNS yet: address={} error={}", what, bound.cause().getMessage());
                }
                loop.schedule(() -> listen(protocol, where, bind), AGAIN_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }

    List<String> concerns() {
        return missing.entrySet().stream()
                .map(each -> "DNS is not served on " + each.getKey() + ": " + each.getValue()).toList();
    }
}
