package io.fci.notify;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;

/// One POST to a webhook.
public final class WebhookRequest {
    private static final int MAX_PORT = 65_535;
    private static final int MAX_REDIRECTS = 3;
    /// These describe the receiver and not the notification. A proxy answers so while its backend or its login service
    /// restarts, which is likely during a failover.
    private static final Set<Integer> TEMPORARY = Set.of(302, 303, 307, 401, 403, 404, 405, 407, 408, 421, 423, 425,
            429);

    private WebhookRequest() {}

    /// Whether a request can be sent to this URL.
    public static boolean isValidUrl(String url) {
        try {
            var uri = new URI(url);
            return ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme())) && uri.getHost() != null
                    && uri.getPort() != 0 && uri.getPort() <= MAX_PORT;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    static Optional<DeliveryFailure> post(String url, Notification notification, Duration timeout)
            throws InterruptedException {
        if (!isValidUrl(url)) {
            return Optional.of(new DeliveryFailure("the URL is not valid", "", true));
        }
        var uri = URI.create(url);
        var request = HttpRequest.newBuilder().header("Content-Type", "application/json")
                .header("User-Agent", "fci").header("X-FCI-Event-Id", notification.id())
                .POST(HttpRequest.BodyPublishers.ofString(notification.json()));
        if (uri.getUserInfo() != null) {
            request.header("Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(uri.getUserInfo().getBytes(StandardCharsets.UTF_8)));
        }
        // Events are rare, so no client keeps threads and connections in between.
        HttpClient client;
        try {
            client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        } catch (UncheckedIOException e) {
            return failed("the HTTP client could not be started", e);
        }
        try {
            return judge(send(client, request, uri, MAX_REDIRECTS).get(timeout.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException e) {
            var cause = Objects.requireNonNullElse(e.getCause(), e);
            return failed(summary(cause, timeout), cause);
        } catch (TimeoutException e) {
            return failed(summary(e, timeout), e);
        } finally {
            client.shutdownNow();
        }
    }

    /// Unlike send(), this resolves the host name on another thread and within the timeout, and throws no unchecked
    /// exception for a malformed response.
    private static CompletableFuture<HttpResponse<?>> send(HttpClient client, HttpRequest.Builder request, URI uri,
            int redirectsLeft) {
        return client.sendAsync(request.uri(uri).build(), HttpResponse.BodyHandlers.ofInputStream())
                .thenCompose(response -> {
                    try {
                        // Unread, because it may be endless.
                        response.body().close();
                    } catch (IOException e) {
                        return CompletableFuture.failedFuture(e);
                    }
                    return redirect(response).filter(_ -> redirectsLeft > 0)
                            .map(next -> send(client, request, next, redirectsLeft - 1))
                            .orElseGet(() -> CompletableFuture.completedFuture(response));
                });
    }

    /// Only 307 and 308 keep the POST. Another server must not get the event or the credentials.
    private static Optional<URI> redirect(HttpResponse<?> response) {
        var from = response.uri();
        try {
            return response.headers().firstValue("Location")
                    .filter(_ -> response.statusCode() == 307 || response.statusCode() == 308).map(from::resolve)
                    .filter(to -> from.getScheme().equals(to.getScheme())
                            && from.getHost().equalsIgnoreCase(to.getHost()) && from.getPort() == to.getPort());
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // The status is reported as the failure.
        }
    }

    private static Optional<DeliveryFailure> failed(String summary, Throwable cause) {
        return Optional
                .of(new DeliveryFailure(summary, cause.getMessage() == null ? "" : ": " + cause.getMessage(), false));
    }

    private static Optional<DeliveryFailure> judge(HttpResponse<?> response) {
        int status = response.statusCode();
        if (status / 100 == 2) {
            return Optional.empty();
        }
        boolean temporary = status >= 500 || TEMPORARY.contains(status);
        var retryAfter = response.headers().firstValue("Retry-After").filter(value -> value.matches("[0-9]{1,9}"))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds))).orElse(Duration.ZERO);
        return Optional.of(new DeliveryFailure("the webhook returned HTTP " + status, "", !temporary, retryAfter));
    }

    private static String summary(Throwable failure, Duration timeout) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnresolvedAddressException) {
                return "the webhook's host name does not resolve";
            }
        }
        return switch (failure) {
            case TimeoutException _ -> "the webhook did not respond within " + timeout.toSeconds() + " s";
            case SSLException _ -> "the TLS connection to the webhook failed";
            case ConnectException _ -> "cannot connect to the webhook";
            default -> "the webhook sent no valid response";
        };
    }
}
