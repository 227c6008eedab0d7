package io.fci.dns.server;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Answers that were given over UDP from one state, by their questions: resolvers ask the same few again and again. Safe for use
/// by any thread.
final class Given {
    /// Questions can be made up: beyond this they are answered and not remembered.
    private static final int MOST = 1_000;

    /// A message begins with a number that its sender chose, and the answer has the same.
    private static final int ID_BYTES = 2;

    private final Map<ByteBuffer, byte[]> answers = new ConcurrentHashMap<>();

    Optional<byte[]> answer(byte[] query) {
        return Optional.ofNullable(answers.get(question(query))).map(answer -> {
            var own = answer.clone();
            System.arraycopy(query, 0, own, 0, ID_BYTES);
            return own;
        });
    }

    void remember(byte[] query, byte[] answer) {
        if (answers.size() < MOST) {
            answers.put(question(query), answer);
        }
    }

    private static ByteBuffer question(byte[] query) {
        return ByteBuffer.wrap(query, ID_BYTES, query.length - ID_BYTES);
    }
}
