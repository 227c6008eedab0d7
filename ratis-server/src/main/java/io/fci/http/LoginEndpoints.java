package io.fci.http;

import io.fci.api.access.AccessAudit;
import io.fci.api.access.AccessControl;
import io.fci.api.access.SessionStore;
import io.fci.api.call.Caller;
import io.fci.config.NodeConfig;
import io.fci.core.state.NodeName;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Status;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// Finds the credentials of a request, and starts and ends sessions. Never blocks.
final class LoginEndpoints {
    private final HttpService.Backend backend;
    private final NodeConfig config;
    private final SessionStore sessions;
    private final AccessAudit audit;
    private final String cookieName;

    /// Who asks, and which node answers.
    ///
    /// @param secret present if the caller came with a cookie, not a certificate. The page takes it to another host.
    /// @param others the dashboards of the other hosts
    record Session(Caller caller, NodeConfig config, Optional<String> secret, SortedMap<NodeName, String> others) {
        JsonText write(JsonText json) {
            return json.open('{').field("user", caller.principal()).field("role", caller.role().name())
                    .field("node", config.node().value()).field("cluster", config.clusterName()).name("login")
                    .literal(secret.isPresent()).field("token", secret.orElse(""))
                    .objects("others", List.copyOf(others.entrySet()),
                            other -> json.field("node", other.getKey().value()).field("url", other.getValue()))
                    .close('}');
        }
    }

    LoginEndpoints(HttpService.Backend backend) {
        this.backend = backend;
        config = backend.config();
        sessions = backend.api().sessions();
        audit = backend.api().access().audit();
        // Cookies ignore the port, and tunnels put several clusters on one host.
        cookieName = "__Host-fci-" + config.clusterId().toString().substring(0, 8);
    }

    /// What [AccessControl] decides by; empty if credentials are needed and there are none. A session takes precedence
    /// over a certificate, so that a lowered role also holds in a browser that has one. The cookie of an ended session
    /// does not, because the browser keeps it.
    Optional<Attributes> credentialsOf(HttpExchange exchange) {
        if (backend.credentials().isEmpty()) {
            return Optional.of(Attributes.EMPTY);
        }
        var login = sessionOf(exchange);
        if (login.isPresent()) {
            return login;
        }
        var tls = backend.credentials().get();
        return exchange.tlsSession().filter(session -> tls.identify(session).isPresent())
                .map(session -> AccessControl.identifying(tls::identify)
                        .transportReady(Attributes.newBuilder().set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session).build()));
    }

    HttpReply logIn(HttpExchange exchange) {
        return sessions.redeem(exchange.bodyText().strip()).map(secret -> {
            secretOf(exchange).ifPresent(sessions::end);
            return openSession(exchange, secret, HttpReply.empty(204));
        }).orElseGet(() -> {
            var why = "this link was used already, has expired or belongs to another node";
            refuse(exchange, why);
            return JsonReplies.error(401, why);
        });
    }

    /// Records a request without valid credentials.
    Status refuse(HttpExchange exchange, String why) {
        var status = Status.UNAUTHENTICATED.withDescription(why);
        audit.refusal(exchange.withAddress(Attributes.EMPTY), exchange.path(), status);
        return status;
    }

    /// The form with which a page brings its session from another host. The login page then opens the view, because
    /// the browser withholds the cookie until a page of this site asks.
    HttpReply continueSession(HttpExchange exchange) {
        return openSession(exchange, exchange.bodyText().replaceFirst("^token=", ""),
                HttpReply.empty(303).with("Location", "/login"));
    }

    private HttpReply openSession(HttpExchange exchange, String secret, HttpReply reply) {
        var session = sessions.attributesOf(secret);
        if (session.isEmpty()) {
            refuse(exchange, "the session is unknown or has ended");
            return reply;
        }
        audit.login(exchange.withAddress(session.get()), exchange.path());
        return withCookie(reply, secret, SessionStore.SESSION_LIFETIME.toSeconds());
    }

    HttpReply logOut(HttpExchange exchange) {
        secretOf(exchange).ifPresent(sessions::end);
        return withCookie(HttpReply.empty(204), "", 0);
    }

    Session describe(HttpExchange exchange, Caller caller) {
        return new Session(caller, config, secretOf(exchange).filter(_ -> sessionOf(exchange).isPresent()),
                backend.api().sessionExchange().otherUrls());
    }

    private HttpReply withCookie(HttpReply reply, String secret, long seconds) {
        return reply.with("Set-Cookie",
                cookieName + "=" + secret + "; Max-Age=" + seconds + "; Path=/; Secure; HttpOnly; SameSite=Strict");
    }

    private Optional<Attributes> sessionOf(HttpExchange exchange) {
        return secretOf(exchange).flatMap(sessions::attributesOf);
    }

    private Optional<String> secretOf(HttpExchange exchange) {
        return exchange.header("Cookie").flatMap(header -> ServerCookieDecoder.LAX.decodeAll(header).stream()
                .filter(cookie -> cookie.name().equals(cookieName)).map(Cookie::value).findFirst());
    }
}
