package io.fci.client.resolver;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.InternalConfigSelector;
import io.grpc.LoadBalancer;
import io.grpc.NameResolver;
import io.grpc.SynchronizationContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

/// Passes the locations of an instance to one channel. Runs in the channel's synchronization context.
final class InstanceResolver extends NameResolver {
    /// How long a channel that leaves idle mode waits for the cluster before it uses what it remembers.
    private static final long FRESH_LOCATION_MILLIS = 500;

    /// Nothing can listen on port 0.
    private static final InetSocketAddress NOWHERE = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    /// gRPC replaces the resolver of an idle channel, but keeps the synchronization context.
    private static final Map<SynchronizationContext, Memory> MEMORIES = Collections
            .synchronizedMap(new WeakHashMap<>());

    private static final List<AddressOverride> OVERRIDES = ServiceLoader
            .load(AddressOverride.class, AddressOverride.class.getClassLoader()).stream()
            .map(ServiceLoader.Provider::get).toList();

    private final ChannelTarget target;
    private final ClientSource given;
    private final Args args;
    private final SynchronizationContext context;
    private Listener2 listener;
    private InstanceSubscription subscription;
    private SynchronizationContext.ScheduledHandle freshLocationTimer;
    private InstanceLocation delivered;

    /// The newest location that a channel has seen, and the cluster that reported it.
    private record Memory(ClientSource source, String clusterId, InstanceLocation location) {}

    /// @param given null for a channel that [FciChannels#newBuilder] has not configured
    InstanceResolver(ChannelTarget target, ClientSource given, Args args) {
        this.target = target;
        this.given = given;
        this.args = args;
        this.context = args.getSynchronizationContext();
    }

    @Override
    public String getServiceAuthority() {
        return target.authority();
    }

    @Override
    public void start(Listener2 channel) {
        listener = channel;
        freshLocationTimer = context.schedule(this::update, FRESH_LOCATION_MILLIS, TimeUnit.MILLISECONDS,
                args.getScheduledExecutorService());
        subscribe();
        update();
    }

    @Override
    public void shutdown() {
        if (subscription != null) {
            freshLocationTimer.cancel();
            subscription.close();
            subscription = null;
        }
    }

    private ClientSource source() {
        var memory = MEMORIES.get(context);
        if (memory != null) {
            return memory.source;
        }
        return given != null ? given : FciChannels.defaultSource();
    }

    private void subscribe() {
        subscription = new InstanceSubscription(source(), target.group(), () -> context.execute(this::update));
    }

    private void update() {
        if (subscription == null) {
            return;
        }
        if (!subscription.source().equals(source())) {
            // A client was registered after the first call.
            subscription.close();
            subscribe();
        }
        var location = subscription.location();
        var memory = MEMORIES.get(context);
        if (memory == null || location.revision() >= memory.location.revision()) {
            if (location.isKnown()) {
                MEMORIES.put(context, new Memory(subscription.source(), subscription.clusterId(), location));
            }
        } else if (!location.equals(InstanceLocation.PENDING) || !freshLocationTimer.isPending()) {
            location = memory.location.outdated();
        }
        if (!location.equals(delivered)) {
            delivered = location;
            listener.onResult(result(location));
        }
    }

    @SuppressWarnings("deprecation") // gRPC 1.60 lacks the replacement of setAddresses.
    private ResolutionResult result(InstanceLocation location) {
        var name = location.addresses().networkName();
        var authority = name.isEmpty() ? target.authority() : name + ":" + target.port();
        var each = Attributes.newBuilder().set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, authority).build();
        var result = ResolutionResult.newBuilder().setAddresses(socketAddresses(location).stream()
                .map(address -> new EquivalentAddressGroup(address, each)).toList());
        var attributes = Attributes.newBuilder().set(OwnerBalancer.TARGET, target).set(OwnerBalancer.LOCATION,
                location);
        if (given == null) {
            var config = args.getServiceConfigParser().parseServiceConfig(
                    Map.of("loadBalancingConfig", List.of(Map.of(FciLoadBalancerProvider.POLICY, Map.of()))));
            result.setServiceConfig(config);
            attributes.set(InternalConfigSelector.KEY, new FenceSelector(config.getConfig()));
        }
        return result.setAttributes(attributes.build()).build();
    }

    private List<InetSocketAddress> socketAddresses(InstanceLocation location) {
        var addresses = location.addresses();
        if (addresses.online().isEmpty()) {
            return List.of();
        }
        var clusterId = MEMORIES.get(context).clusterId;
        var group = location.owner().group().isEmpty() ? target.group() : location.owner().group();
        for (var override : OVERRIDES) {
            var address = override.addressOf(clusterId, group, location.owner().epoch(), target.port());
            if (address.isPresent()) {
                return List.of(address.get());
            }
        }
        return addresses.online().stream().map(address -> socketAddress(clusterId, address, target.port())).toList();
    }

    /// A simulated group often has the virtual IP of the production service, which a test must never reach.
    static InetSocketAddress socketAddress(String clusterId, InetAddress address, int port) {
        return clusterId.startsWith(AddressOverride.SIMULATED_CLUSTER_PREFIX) && !address.isLoopbackAddress()
                ? NOWHERE
                : new InetSocketAddress(address, port);
    }

    /// The only way for a resolver to add an interceptor. The API is internal, but gRPC's own xDS resolver depends on it.
    private static final class FenceSelector extends InternalConfigSelector {
        private final Object config;

        FenceSelector(Object config) {
            this.config = config;
        }

        @Override
        public Result selectConfig(LoadBalancer.PickSubchannelArgs call) {
            return Result.newBuilder().setConfig(config).setInterceptor(CallFence.INSTANCE).build();
        }
    }
}
