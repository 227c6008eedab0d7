package io.fci.http;

import io.fci.api.access.AccessControl;
import io.fci.api.call.Caller;
import io.fci.api.call.UnaryCalls;
import io.fci.core.state.Access.Role;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Checks each request and hands it to its endpoint. A request without credentials never reaches a worker.
final class RequestRouter implements AutoCloseable {
    private static final Map<String, String> LOGIN_FILES = Map.of("/login", "/login.html", "/login.js", "/login.js",
            "/login.css", "/login.css");
    /// A node that has just started may need a quorum to check credentials.
    private static final int MAX_ADMISSION_SECONDS = 2;
    private static final int IDLE_THREAD_SECONDS = 30;

    private final AccessControl access;
    private final OriginPolicy origins;
    private final HealthEndpoints health;
    private final LoginEndpoints logins;
    private final ApiBridge bridge;
    private final OverviewEndpoint overview;
    private final Map<String, HttpRoute> routes;
    private final StaticFiles loginFiles = new StaticFiles("/login");
    private final StaticFiles dashboard = new StaticFiles("/dashboard");
    /// Not virtual threads: those share their carriers with the gRPC calls that a failover needs.
    private final ExecutorService workers;
    /// One thread, so that the guard never has more than one question from this port to answer.
    private final ExecutorService ownerChecks;
    private final ScheduledThreadPoolExecutor deadlines = new ScheduledThreadPoolExecutor(1,
            Thread.ofPlatform().name("http-deadlines").daemon().factory());

    RequestRouter(HttpService.Backend backend, List<HttpRoute> routes, HttpLimits limits) {
        access = backend.api().access();
        origins = new OriginPolicy(backend.config());
        health = new HealthEndpoints(backend);
        logins = new LoginEndpoints(backend);
        bridge = new ApiBridge(backend.api().intercepted(), access.audit(), limits, deadlines);
        overview = new OverviewEndpoint(backend, limits);
        this.routes = routes.stream().collect(Collectors.toMap(HttpRoute::path, route -> route));
        workers = pool("http-worker-", 0, limits.workers(), new SynchronousQueue<>());
        ownerChecks = pool("http-owner-", 1, 1, new ArrayBlockingQueue<>(limits.connections()));
        deadlines.setRemoveOnCancelPolicy(true);
    }

    private static ExecutorService pool(String name, int min, int max, BlockingQueue<Runnable> queue) {
        return new ThreadPoolExecutor(min, max, IDLE_THREAD_SECONDS, TimeUnit.SECONDS, queue,
                Thread.ofPlatform().name(name, 0).daemon().factory());
    }

    /// Called on the event loop.
    void route(HttpExchange exchange) {
        reportingFailure(exchange, () -> {
            var path = exchange.path();
            if (path.equals("/livez") || path.equals("/readyz") || path.startsWith(HealthEndpoints.OWNER)
                    || path.startsWith(HealthEndpoints.STANDBY)) {
                routeCheck(exchange, path);
            } else {
                origins.checkHost(exchange).or(() -> checkMethod(exchange, path))
                        .ifPresentOrElse(exchange::send, () -> routeChecked(exchange, path));
            }
        });
    }

    /// HAProxy sends OPTIONS over HTTP/1.0 without a Host header unless it is told otherwise.
    private void routeCheck(HttpExchange exchange, String path) {
        if (!List.of("GET", "HEAD", "OPTIONS").contains(exchange.method())) {
            exchange.send(wrongMethod("GET, HEAD, OPTIONS"));
        } else if (path.equals("/livez")) {
            exchange.send(HttpReply.text(200, "live"));
        } else if (path.equals("/readyz")) {
            // The page of another host asks whether it could continue here.
            exchange.send(health.ready().with("Access-Control-Allow-Origin", "*"));
        } else if (path.startsWith(HealthEndpoints.STANDBY)) {
            submit(ownerChecks, exchange, () -> exchange
                    .send(health.standby(path.substring(HealthEndpoints.STANDBY.length()), queryOf(exchange))));
        } else {
            var group = path.substring(HealthEndpoints.OWNER.length());
            if (health.claimOn(group).isEmpty()) {
                exchange.send(HealthEndpoints.NOT_OWNER);
            } else {
                submit(ownerChecks, exchange, () -> exchange.send(health.owner(group)));
            }
        }
    }

    private Optional<HttpReply> checkMethod(HttpExchange exchange, String path) {
        if (path.equals("/continue")) {
            // It comes from another origin, and proves itself by its secret.
            return exchange.method().equals("POST") ? Optional.empty() : Optional.of(wrongMethod("POST"));
        }
        boolean onlyPost = path.startsWith(ApiBridge.PREFIX) || path.equals("/logout");
        if (exchange.method().equals("POST") && (onlyPost || path.equals("/login"))) {
            return origins.checkPost(exchange);
        }
        return !onlyPost && List.of("GET", "HEAD").contains(exchange.method())
                ? Optional.empty()
                : Optional.of(wrongMethod(onlyPost ? "POST" : "GET, HEAD"));
    }

    private static HttpReply wrongMethod(String allowed) {
        return JsonReplies.error(405, "this path allows only " + allowed).with("Allow", allowed);
    }

    private void routeChecked(HttpExchange exchange, String path) {
        if (path.equals("/logout")) {
            exchange.send(logins.logOut(exchange));
        } else if (path.equals("/continue")) {
            exchange.send(logins.continueSession(exchange));
        } else if (path.equals("/login") && exchange.method().equals("POST")) {
            exchange.send(logins.logIn(exchange));
        } else if (LOGIN_FILES.containsKey(path)) {
            exchange.send(loginFiles.get(LOGIN_FILES.get(path), exchange.header("If-None-Match")));
        } else {
            var credentials = exchange.withAddress(logins.credentialsOf(exchange).orElseThrow(() -> logins
                    .refuse(exchange, "access denied: send a client certificate, or log in with 'fci dashboard'")
                    .asRuntimeException()));
            submit(workers, exchange, () -> {
                if (path.startsWith(ApiBridge.PREFIX)) {
                    bridge.call(exchange, credentials);
                } else {
                    read(exchange, path, credentials);
                }
            });
        }
    }

    private void read(HttpExchange exchange, String path, Attributes credentials) {
        var route = routes.get(path);
        var caller = admit(credentials, path, route == null ? Role.VIEWER : route.role());
        if (route != null) {
            exchange.send(route.handler().apply(new HttpRoute.Request(queryOf(exchange))));
        } else if (path.equals(OverviewEndpoint.PATH)) {
            overview.send(exchange, logins.describe(exchange, caller));
        } else if (path.equals("/session")) {
            exchange.send(
                    HttpReply.of(200, HttpReply.JSON, logins.describe(exchange, caller).write(new JsonText()).take()));
        } else {
            exchange.send(dashboard.get(path.equals("/") ? "/index.html" : path, exchange.header("If-None-Match")));
        }
    }

    private static Map<String, List<String>> queryOf(HttpExchange exchange) {
        try {
            return exchange.query();
        } catch (IllegalArgumentException e) {
            throw Status.INVALID_ARGUMENT.withDescription("the query has a malformed escape").withCause(e)
                    .asRuntimeException();
        }
    }

    private Caller admit(Attributes credentials, String path, Role needed) {
        try (var context = Context.ROOT.withDeadlineAfter(MAX_ADMISSION_SECONDS, TimeUnit.SECONDS, deadlines)) {
            var previous = context.attach();
            try {
                return access.admitRead(credentials, path, needed);
            } finally {
                context.detach(previous);
            }
        }
    }

    private static void submit(ExecutorService pool, HttpExchange exchange, Runnable work) {
        try {
            pool.execute(() -> {
                if (exchange.isConnected()) {
                    reportingFailure(exchange, work);
                }
            });
        } catch (RejectedExecutionException e) {
            exchange.send(JsonReplies.busy("this node is answering too many HTTP requests"));
        }
    }

    private static void reportingFailure(HttpExchange exchange, Runnable work) {
        try {
            work.run();
        } catch (RejectedExecutionException e) {
            // The listener is closing.
            exchange.abort();
        } catch (RuntimeException e) {
            var failure = e instanceof StatusRuntimeException refusal ? refusal : UnaryCalls.bug(e);
            if (exchange.isStarted()) {
                exchange.abort();
            } else if (exchange.path().equals("/") && failure.getStatus().getCode() == Status.Code.UNAUTHENTICATED) {
                exchange.send(HttpReply.empty(303).with("Location", "/login"));
            } else {
                exchange.send(JsonReplies.error(failure));
            }
        } catch (Error e) {
            // A connection that waits for its answer has no deadline.
            exchange.abort();
            throw e;
        }
    }

    @Override
    public void close() {
        workers.shutdownNow();
        ownerChecks.shutdownNow();
        deadlines.shutdownNow();
    }
}
