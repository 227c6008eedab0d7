package io.fci.guard.linux;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Routes in the format of `ip route save`: a magic number, then netlink messages. The launcher installs them with
/// `ip route restore` before it removes the addresses of a dead guard, and the next guard reads them too.
public final class RouteFile {
    private static final int MAGIC = 0x45311224;
    private static final int MESSAGE_HEADER = 16;

    private RouteFile() {}

    /// Replaces the file atomically, or deletes it if there are no routes.
    public static void write(Path file, List<RoutingTables.Entry> routes) throws IOException {
        if (routes.isEmpty()) {
            Files.deleteIfExists(file);
            return;
        }
        int size = routes.stream().mapToInt(entry -> MESSAGE_HEADER + entry.route().body().length).sum();
        var out = ByteBuffer.allocate(4 + size).order(ByteOrder.nativeOrder()).putInt(MAGIC);
        for (var entry : routes) {
            var body = entry.route().body();
            out.putInt(MESSAGE_HEADER + body.length).putShort((short) RoutingTables.RTM_NEWROUTE)
                    .putShort((short) entry.flags()).putLong(0).put(body);
        }
        AtomicFiles.replace(file, out.array(), file.resolveSibling(file.getFileName() + ".new"));
    }

    /// Nothing if the file is missing or was written before this boot.
    public static List<Route> read(Path file) throws IOException {
        long booted = System.currentTimeMillis() - BootClock.now() / 1_000_000;
        if (!Files.exists(file) || Files.getLastModifiedTime(file).toMillis() < booted) {
            return List.of();
        }
        var in = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
        if (in.limit() < 4 || in.getInt(0) != MAGIC) {
            throw new IOException(file + " is not a route file");
        }
        var routes = new ArrayList<Route>();
        for (int at = 4; at < in.limit(); at += in.getInt(at)) {
            int left = in.limit() - at;
            if (left < 4 || in.getInt(at) < MESSAGE_HEADER + 12 || in.getInt(at) > left) {
                throw new IOException(file + " is truncated");
            }
            Route.parse(in, at).ifPresent(routes::add);
        }
        return routes;
    }
}
