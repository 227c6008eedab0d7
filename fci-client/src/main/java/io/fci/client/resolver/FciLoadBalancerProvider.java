package io.fci.client.resolver;

import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;

/// Provides the load-balancing policy of `fci:///` channels to gRPC, which finds this class through `META-INF/services`.
/// Applications use [FciChannels].
public final class FciLoadBalancerProvider extends LoadBalancerProvider {
    static final String POLICY = "fci_owner";

    /// Creates the provider.
    public FciLoadBalancerProvider() {}

    /// Creates the policy of one channel.
    ///
    /// @param helper the channel's facilities
    /// @return a policy that keeps one connection, to the instance's owner
    @Override
    public LoadBalancer newLoadBalancer(LoadBalancer.Helper helper) {
        return new OwnerBalancer(helper);
    }

    /// Names the policy.
    ///
    /// @return `fci_owner`
    @Override
    public String getPolicyName() {
        return POLICY;
    }

    /// Reports that the provider can be used.
    ///
    /// @return true
    @Override
    public boolean isAvailable() {
        return true;
    }

    /// Ranks the provider among those of the same policy.
    ///
    /// @return gRPC's default of 5
    @Override
    public int getPriority() {
        return 5;
    }
}
