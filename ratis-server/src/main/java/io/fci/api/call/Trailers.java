package io.fci.api.call;

import com.google.rpc.Status;
import java.nio.charset.StandardCharsets;

/// How much a failure may say. It comes in the trailers of a call, of which a client takes 8 KiB unless it is told otherwise; of more than
/// that it knows nothing but that something is wrong with the connection.
final class Trailers {
    /// With some room for what gRPC and proxies add.
    private static final int MOST_BYTES = 7_500;

    private Trailers() {}

    /// The sentence goes as text, percent-encoded; the details go in base 64.
    static boolean fit(String sentence, Status details) {
        return encoded(sentence) + Math.ceilDiv(details.getSerializedSize() * 4, 3) <= MOST_BYTES;
    }

    /// The first characters of a text, with a sign that there were more.
    static String shortened(String text, int most) {
        if (text.length() <= most) {
            return text;
        }
        int end = Character.isHighSurrogate(text.charAt(most - 1)) ? most - 1 : most;
        return text.substring(0, end) + "...";
    }

    private static int encoded(String text) {
        int length = 0;
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            length += each >= ' ' && each < 0x7f && each != '%' ? 1 : 3;
        }
        return length;
    }
}
