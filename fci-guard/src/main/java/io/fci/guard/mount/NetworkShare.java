package io.fci.guard.mount;

import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/// A directory on a file server, normalized: the kernel does not keep the spelling that `mount` was given.
record NetworkShare(String host, String path) {
    private static final Set<String> SMB = Set.of("cifs", "smb3", "smbfs");
    private static final Set<String> HOST_AND_PATH = Set.of("nfs", "nfs4", "ceph", "lustre", "glusterfs",
            "fuse.glusterfs", "sshfs", "fuse.sshfs");
    private static final long LOOKUP_MILLIS = 1_000;

    static boolean isNetwork(String type) {
        return SMB.contains(type) || HOST_AND_PATH.contains(type);
    }

    static Optional<NetworkShare> parse(String source, String type) {
        if (SMB.contains(type)) {
            String[] parts = (normalize(source.replace('\\', '/').toLowerCase(Locale.ROOT)) + "/").split("/", 3);
            return Optional.of(new NetworkShare(parts[1], normalize(parts[2])));
        }
        int colon = source.contains(":/") ? source.indexOf(":/") : source.lastIndexOf(':');
        return HOST_AND_PATH.contains(type) && colon >= 0
                ? Optional.of(new NetworkShare(source.substring(0, colon).toLowerCase(Locale.ROOT),
                        normalize(source.substring(colon + 1))))
                : Optional.empty();
    }

    /// For a source whose type is not known, such as a reserved one.
    static Optional<NetworkShare> parse(String source) {
        boolean smb = source.replace('\\', '/').startsWith("//");
        return smb || (source.contains(":/") && !source.startsWith("/"))
                ? parse(source, smb ? "cifs" : "nfs")
                : Optional.empty();
    }

    /// The share as written, and at each address of its server. Queries DNS.
    List<String> identities() throws InterruptedIOException {
        var identities = new ArrayList<>(List.of(toString()));
        var lookup = new FutureTask<>(() -> InetAddress.getAllByName(host.substring(host.indexOf('@') + 1)));
        Thread.ofPlatform().daemon().name("share-lookup").start(lookup);
        try {
            for (var address : lookup.get(LOOKUP_MILLIS, TimeUnit.MILLISECONDS)) {
                identities.add(new NetworkShare(address.getHostAddress(), path).toString());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the lookup of " + host + " was interrupted");
        } catch (ExecutionException | TimeoutException _) {
            // Not every type names a host there, and an outage of DNS must not block the groups of other servers.
        }
        return identities;
    }

    private static String normalize(String path) {
        return List.of(path.split("/", -1)).stream().filter(name -> !name.isEmpty() && !name.equals("."))
                .collect(Collectors.joining("/", "/", ""));
    }

    boolean contains(NetworkShare other) {
        return host.equals(other.host) && Mount.within(other.path, path);
    }

    /// Whether `mount` shows this share or a part of it. DNS is queried only if the path matches and the host does not.
    boolean shownBy(Mount mount) throws UnknownHostException {
        var other = parse(mount.source(), mount.type()).filter(share -> Mount.within(share.path, path));
        if (other.isEmpty()) {
            return false;
        }
        var address = mount.superOptions().value("addr");
        return other.get().host.equals(host) || (address.isPresent()
                && List.of(InetAddress.getAllByName(host)).contains(InetAddress.getByName(address.get())));
    }
}
