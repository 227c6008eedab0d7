package io.fci.consistency;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.stream.Collectors;

/// One call of the client library, including its automatic retries.
///
/// @param id the request ID; calls that share it repeat one request
/// @param start in microseconds since the run began
record RecordedCall(String client, String id, ApiRequest request, ApiReply reply, long start, long end) {
    /// One line per call, in the order in which they began.
    static String lines(Collection<RecordedCall> calls) {
        return calls.stream().distinct().sorted(Comparator.comparingLong(RecordedCall::start))
                .map(call -> "  " + call + "\n").collect(Collectors.joining());
    }

    static String millis(long micros) {
        return String.format(Locale.ROOT, "%.1f", micros / 1000.0);
    }

    @Override
    public String toString() {
        var text = millis(start) + "-" + millis(end) + " ms " + client + " " + id + " " + request + " -> " + reply;
        return text.replaceAll(", \\w+=Optional.empty|\\b(name|description|labels)=|\\[]", "")
                .replaceAll("\\w+=Optional\\[([^]]*)]", "$1");
    }
}
