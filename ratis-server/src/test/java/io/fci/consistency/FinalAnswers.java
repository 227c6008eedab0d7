package io.fci.consistency;

import io.fci.consistency.ApiReply.FinalRejection;
import io.fci.consistency.ApiReply.MaybeDone;
import io.fci.consistency.ApiReply.Rejected;
import io.fci.consistency.ApiReply.Written;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Applies the promise that a final rejection settles every attempt of its request.
final class FinalAnswers {
    private FinalAnswers() {}

    /// The history in which such requests are known not to be applied, so that the search cannot use them to explain a
    /// change.
    static List<RecordedCall> resolve(List<RecordedCall> calls, Consumer<String> problems) {
        var byId = calls.stream().collect(Collectors.groupingBy(RecordedCall::id));
        var resolved = new ArrayList<RecordedCall>();
        for (var call : calls) {
            var attempts = byId.get(call.id());
            var first = attempts.stream().filter(each -> isFinal(each, attempts))
                    .min(Comparator.comparingLong(RecordedCall::end));
            if (first.isEmpty()) {
                resolved.add(call);
            } else if (call.reply() instanceof Written) {
                problems.accept("request " + call.id() + " was applied despite a final rejection:\n"
                        + RecordedCall.lines(attempts));
            } else if (call.reply() instanceof Rejected) {
                resolved.add(call);
            } else if (call.equals(first.get())) {
                // Any earlier attempt may have recorded the rejection, and lost its response.
                resolved.add(new RecordedCall(call.client(), call.id(), call.request(),
                        ((FinalRejection) call.reply()).rejection(),
                        attempts.stream().mapToLong(RecordedCall::start).min().orElseThrow(), call.end()));
            }
        }
        return resolved;
    }

    /// A client that has had an unknown outcome must not report a rejection that a delayed attempt can overturn.
    private static boolean isFinal(RecordedCall call, List<RecordedCall> attempts) {
        return call.reply() instanceof FinalRejection || (call.reply() instanceof Rejected && attempts.stream()
                .anyMatch(earlier -> earlier.client().equals(call.client()) && earlier.end() <= call.start()
                        && earlier.reply() instanceof MaybeDone));
    }
}
