package io.fci.resource.logs;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/// What a process printed, as people may read it: bytes that are no UTF-8 are replaced, colours and other orders to a terminal left out.
final class Text {
    private static final Pattern ORDERS = Pattern
            .compile("\u001B\\[[0-9;?]*[ -/]*[@-~]|\u001B[^\\[]|[\\p{Cc}&&[^\t]]");

    private Text() {}

    /// An empty line counts, the end of the last one does not begin another.
    static List<String> lines(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8).lines().map(line -> ORDERS.matcher(line).replaceAll(""))
                .toList();
    }
}
