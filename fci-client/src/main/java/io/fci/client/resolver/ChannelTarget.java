package io.fci.client.resolver;

import java.net.URI;
import java.util.regex.Pattern;

/// The instance and the port that a channel connects to.
///
/// @param group the short name, such as `orders`, or `agent@n2` for one copy
record ChannelTarget(String group, int port) {
    static final String SCHEME = "fci";

    private static final String LABEL = "[a-z]([a-z0-9-]{0,61}[a-z0-9])?";
    private static final Pattern GROUP = Pattern.compile(LABEL + "(@" + LABEL + ")?");
    private static final int MAX_QUOTED_CHARACTERS = 100;

    /// @param bound whether the URI's authority is the token of a [BoundClient]
    static ChannelTarget parse(URI uri, boolean bound) {
        var text = uri.toString();
        if (uri.isOpaque() || (uri.getRawAuthority() != null && !bound) || !uri.getPath().startsWith("/")) {
            throw malformed(text, "three slashes must follow 'fci:'");
        }
        if (uri.getRawQuery() != null || uri.getRawFragment() != null) {
            throw malformed(text, "nothing may follow the port");
        }
        return parse(uri.getPath().substring(1), text);
    }

    static ChannelTarget parse(String instanceAndPort) {
        return parse(instanceAndPort, instanceAndPort);
    }

    private static ChannelTarget parse(String instanceAndPort, String text) {
        int colon = instanceAndPort.lastIndexOf(':');
        if (colon < 0) {
            throw malformed(text, "the port is missing");
        }
        var group = instanceAndPort.substring(0, colon).replaceFirst("^groups/", "");
        if (!GROUP.matcher(group).matches()) {
            throw malformed(text, "an instance's name has 1 to 63 lower-case letters, digits and hyphens, starts with"
                    + " a letter and does not end with a hyphen");
        }
        var digits = instanceAndPort.substring(colon + 1);
        int port = digits.matches("[0-9]{1,5}") ? Integer.parseInt(digits) : 0;
        if (port < 1 || port > 65_535) {
            throw malformed(text, "the port is not a number from 1 to 65535");
        }
        return new ChannelTarget(group, port);
    }

    static String parentOf(String group) {
        return group.replaceFirst("@.*", "");
    }

    String path() {
        return group + ":" + port;
    }

    String authority() {
        return parentOf(group) + ":" + port;
    }

    private static IllegalArgumentException malformed(String text, String problem) {
        var quoted = text.length() > MAX_QUOTED_CHARACTERS ? text.substring(0, MAX_QUOTED_CHARACTERS) + "..." : text;
        return new IllegalArgumentException("the target '" + quoted + "' is malformed: " + problem
                + "; write fci:///orders:9000, or orders:9000 for FciChannels.newBuilder");
    }
}
