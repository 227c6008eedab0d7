/// Adds, announces, watches and removes the addresses and tunnels of resources.
package io.fci.guard.executor.address;
