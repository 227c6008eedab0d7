/// gRPC channels that follow an instance from node to node. Start with [io.fci.client.resolver.FciChannels].
package io.fci.client.resolver;
