package io.fci.resource.health;

import io.fci.consensus.Journal.Subscription;
import java.io.ByteArrayOutputStream;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/// The beginning of an answer, however long that is; the rest is not read.
final class FirstWords implements HttpResponse.BodySubscriber<String> {
    private static final int ENOUGH = 1_024;

    private final CompletableFuture<String> words = new CompletableFuture<>();
    private final ByteArrayOutputStream read = new ByteArrayOutputStream();
    private volatile Flow.@Nullable Subscription subscription;

    @Override
    public CompletionStage<String> getBody() {
        return words;
    }

    @Override
    public void onSubscribe(Flow.Subscription begun) {
        subscription = begun;
        if (words.isDone()) {
            begun.cancel();
        } else {
            begun.request(1);
        }
    }

    @Override
    public void onNext(List<ByteBuffer> parts) {
        for (var part : parts) {
            var bytes = new byte[Math.min(part.remaining(), ENOUGH - read.size())];
            part.get(bytes);
            read.writeBytes(bytes);
        }
        if (subscription != null && read.size() < ENOUGH) {
            subscription.request(1);
        } else {
            stop();
        }
    }

    /// Settles for what has been read, and closes the connection. Safe for use by any thread.
    void stop() {
        if (words.complete(soFar())) {
            Optional.ofNullable(subscription).ifPresent(Flow.Subscription::cancel);
        }
    }

    @Override
    public void onError(Throwable why) {
        words.completeExceptionally(why);
    }

    @Override
    public void onComplete() {
        words.complete(soFar());
    }

    /// Safe for use by any thread.
    String soFar() {
        return read.toString(StandardCharsets.UTF_8);
    }
}
