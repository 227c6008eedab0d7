package io.fci.http;

import static io.fci.http.HttpTestNode.SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.config.NodeConfig.Tls;
import io.fci.consensus.NotDecided;
import io.fci.core.command.Command.ChangeAccess;
import io.fci.core.state.Access;
import io.fci.http.HttpTestNode.TestBrowser;
import io.fci.transport.tls.PeerIdentity;
import io.fci.transport.tls.PemFile;
import io.fci.transport.tls.TestCertificates;
import io.fci.v1.BackupRequest;
import io.fci.v1.BackupServiceGrpc;
import io.fci.v1.Role;
import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The listener with TLS and roles on. Olga is an operator whose certificate the CA did not sign.
@Tag("thorough")
class HttpLoginTest {
    private static final String GET = "/api/fci.v1.GroupService/GetGroup";
    private static final String OFFLINE = "/api/fci.v1.GroupService/TakeGroupOffline";
    private static final String WATCH = "/api/fci.v1.WatchService/Watch";
    private static final String ORDERS = "{\"name\":\"orders\"}";

    private static TestCertificates authority;
    private static Tls own;
    private static Tls olga;
    private static Tls unlisted;
    private static Tls stranger;

    @AutoClose
    private HttpTestNode node;

    @BeforeAll
    static void issue(@TempDir Path directory) throws IOException, InterruptedException {
        authority = new TestCertificates(directory, "authority");
        var elsewhere = new TestCertificates(directory, "elsewhere");
        own = authority.issue("n1");
        unlisted = authority.issue("unlisted");
        olga = elsewhere.issue("olga");
        stranger = elsewhere.issue("stranger");
    }

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        node = new HttpTestNode(data, Optional.of(own), OptionalInt.of(0), HttpLimits.DEFAULT);
        listOlga(Access.Role.OPERATOR);
        node.decide(new ChangeAccess(new ChangeAccess.Enforce(true)));
        node.create("orders", 50);
    }

    private static X509Certificate certificate(Tls files) throws Exception {
        return PemFile.certificates(files.certificate()).getFirst();
    }

    private void listOlga(Access.Role role) throws Exception {
        node.decide(new ChangeAccess(new ChangeAccess.Add(new Access.Grant("olga", role,
                PeerIdentity.fingerprintOf(certificate(olga)), false, OptionalLong.empty()))));
    }

    private String token(Tls user, Role role) throws Exception {
        return node.link(node.channel(Optional.of(user)), role).getUrl().replaceFirst("^https://.*/login#token=", "");
    }

    private TestBrowser logIn(Tls user, Role role) throws Exception {
        var browser = node.browser(Optional.empty());
        var cookie = browser.post("/login", token(user, role)).headers().firstValue("Set-Cookie").orElseThrow();
        assertThat(cookie).startsWith("__Host-").contains("Secure", "HttpOnly", "SameSite=Strict");
        browser.cookie += "; " + cookie.substring(0, cookie.indexOf(';'));
        return browser;
    }

    @Test
    void onlyHealthChecksAndTheLoginPageNeedNoCredentials() throws Exception {
        var browser = node.browser(Optional.empty());
        node.reportOnline("orders");
        for (var path : List.of("/livez", "/owner/orders", "/login", "/login.js", "/login.css")) {
            assertThat(browser.get(path).statusCode()).as(path).isEqualTo(200);
        }
        for (var path : List.of("/session", "/overview", "/echo", "/index.html", "/missing")) {
            assertThat(browser.get(path).statusCode()).as(path).isEqualTo(401);
        }
        assertThat(browser.get("/").headers().firstValue("Location")).contains("/login");
        assertThat(browser.post(GET, ORDERS).statusCode()).isEqualTo(401);
        assertThat(browser.post("/login", "guess").statusCode()).isEqualTo(401);
    }

    @Test
    void aCertificateHasTheRoleThatItHasWithGrpc() throws Exception {
        var browser = node.browser(Optional.of(olga));
        assertThat(browser.get("/session").body()).contains("\"olga\"", "OPERATOR", "\"login\":false");
        assertThat(browser.post(GET, ORDERS).body()).contains("(redacted)").doesNotContain(SECRET);
        assertThat(browser.post("/api/fci.v1.OutputService/ReadOutput", "").statusCode()).isEqualTo(403);
        assertThat(browser.get("/overview").body()).contains("\"olga\"", "groups/orders").doesNotContain(SECRET);
        listOlga(Access.Role.RESOLVER);
        assertThat(browser.get("/overview").statusCode()).isEqualTo(403);
        assertThat(browser.get("/echo").statusCode()).isEqualTo(403);
        assertThat(node.browser(Optional.of(unlisted)).get("/echo").statusCode()).isEqualTo(403);
        var foreign = node.browser(Optional.of(stranger));
        assertThatThrownBy(() -> foreign.get("/echo")).isInstanceOf(IOException.class);
    }

    @Test
    void loginsRefusalsBackupsAndReadsOfSecretsAreAudited() throws Exception {
        node.audited.clear();
        var browser = logIn(olga, Role.ROLE_VIEWER);
        browser.post(GET, ORDERS);
        browser.post(OFFLINE, ORDERS);
        browser.get("/large");
        browser.post("/api/fci.v1.GroupService/DeleteGroup", ORDERS);
        node.browser(Optional.empty()).post("/login", SECRET);
        node.browser(Optional.empty()).get("/echo?token=" + SECRET);
        node.browser(Optional.of(own)).post(GET, ORDERS);
        BackupServiceGrpc.newBlockingStub(node.channel(Optional.of(own))).backup(BackupRequest.getDefaultInstance())
                .forEachRemaining(_ -> {});

        assertThat(node.audited).allMatch(record -> record.getAddress().equals("127.0.0.1"))
                .noneMatch(record -> record.toString().contains(SECRET))
                .map(record -> String.join(" ", record.getType().name(), record.getAuthor(), record.getAction(),
                        record.getObject() + (record.getSession() ? "session" : "")).strip())
                .containsExactly("LOGIN olga /login session",
                        "REFUSAL olga fci.v1.GroupService/TakeGroupOffline session", "REFUSAL olga /large session",
                        "REFUSAL olga fci.v1.GroupService/DeleteGroup session", "REFUSAL anonymous /login",
                        "REFUSAL anonymous /echo", "SECRET_READ n1 fci.v1.GroupService/GetGroup orders",
                        "BACKUP n1 fci.v1.BackupService/Backup");

        var foreign = node.browser(Optional.of(stranger));
        assertThatThrownBy(() -> foreign.get("/echo")).isInstanceOf(IOException.class);
        assertThat(node.audited).anyMatch(record -> record.getAuthor().equals("stranger"));
    }

    @Test
    void aLinkWorksOnceAndOnlyTheNewestAreKept() throws Exception {
        var browser = node.browser(Optional.empty());
        var oldest = token(olga, Role.ROLE_VIEWER);
        var others = token(own, Role.ROLE_VIEWER);
        var channel = node.channel(Optional.of(olga));
        for (int i = 0; i < 16; i++) {
            node.link(channel, Role.ROLE_VIEWER);
        }
        assertThat(browser.post("/login", oldest).statusCode()).isEqualTo(401);
        assertThat(browser.post("/login", others).statusCode()).isEqualTo(204);
        assertThat(browser.post("/login", others).statusCode()).isEqualTo(401);
    }

    @Test
    void aSessionCanHaveALowerRoleButNoHigherOne() throws Exception {
        var viewer = logIn(own, Role.ROLE_VIEWER);
        assertThat(viewer.get("/session").body()).contains("\"n1\"", "VIEWER", "\"login\":true");
        assertThat(viewer.post(GET, ORDERS).body()).contains("(redacted)").doesNotContain(SECRET);
        assertThat(viewer.post(OFFLINE, ORDERS).body()).contains("ROLE_NEEDED");
        assertThat(viewer.get("/large").statusCode()).isEqualTo(403);
        assertThat(logIn(own, Role.ROLE_UNSPECIFIED).post(GET, ORDERS).body()).contains(SECRET);
        assertThatThrownBy(() -> token(olga, Role.ROLE_ADMIN)).hasMessageContaining("needs role ADMIN");

        var operator = logIn(olga, Role.ROLE_UNSPECIFIED);
        listOlga(Access.Role.ADMIN);
        assertThat(operator.get("/session").body()).contains("OPERATOR");
        assertThat(operator.post(OFFLINE, ORDERS).statusCode()).isEqualTo(200);
        assertThat(operator.post("/api/fci.v1.HistoryService/ListEvents", "").body()).contains("olga");
    }

    @ParameterizedTest
    @ValueSource(strings = {"logout", "revocation", "demotion"})
    void aSessionAndItsStreamEnd(String cause) throws Exception {
        var browser = logIn(olga, Role.ROLE_UNSPECIFIED);
        try (var lines = browser.post(WATCH, "", BodyHandlers.ofLines()).body()) {
            switch (cause) {
                case "logout" -> assertThat(browser.post("/logout", "").statusCode()).isEqualTo(204);
                case "revocation" -> node.decide(new ChangeAccess(new ChangeAccess.Revoke("olga")));
                default -> listOlga(Access.Role.VIEWER);
            }
            assertThat(lines.toList().getLast()).startsWith("{\"error\":{\"code\":\"unauthenticated\"");
        }
        assertThat(browser.get("/session").statusCode()).isEqualTo(401);
        assertThat(browser.post(GET, ORDERS).statusCode()).isEqualTo(401);
    }

    @Test
    void onlyALiveSessionTakesPrecedenceOverACertificate() throws Exception {
        var browser = node.browser(Optional.of(olga));
        browser.cookie = logIn(own, Role.ROLE_VIEWER).cookie;
        assertThat(browser.get("/session").body()).contains("\"n1\"", "VIEWER", "\"login\":true");

        assertThat(browser.post("/logout", "").statusCode()).isEqualTo(204);

        assertThat(browser.get("/session").body()).contains("\"olga\"", "OPERATOR", "\"login\":false");
        assertThat(browser.post(GET, ORDERS).statusCode()).isEqualTo(200);
    }

    @Test
    void aPageOfAnotherHostContinuesOnlyWithALiveSession() throws Exception {
        var first = logIn(olga, Role.ROLE_VIEWER);
        var form = "token=" + first.get("/session").body().replaceFirst("(?s).*\"token\":\"([^\"]+).*", "$1");
        var browser = node.browser(Optional.empty());

        var reply = browser.post("/continue", form, "Origin", "null", "Sec-Fetch-Site", "cross-site");
        assertThat(reply.headers().firstValue("Location")).contains("/login");
        browser.cookie = reply.headers().firstValue("Set-Cookie").orElseThrow().split(";", -1)[0];
        assertThat(browser.get("/session").body()).contains("\"olga\"", "VIEWER");

        browser.post("/logout", "");
        assertThat(first.get("/session").statusCode()).isEqualTo(401);
        assertThat(browser.post("/continue", form).headers().firstValue("Set-Cookie")).isEmpty();
        assertThat(node.browser(Optional.of(olga)).get("/session").body()).doesNotContain("token");
    }

    @Test
    void loggingInNeedsNoQuorum() throws Exception {
        node.journal.heard(-1);
        node.journal.failWith(Optional.of(new NotDecided.NotDone("no leader")));
        var browser = logIn(olga, Role.ROLE_UNSPECIFIED);
        assertThat(browser.post(GET, "{\"name\":\"orders\",\"read\":{\"consistency\":\"CONSISTENCY_LOCAL\"}}")
                .statusCode()).isEqualTo(200);
        assertThat(browser.post(OFFLINE, ORDERS).body()).contains("NO_QUORUM");
    }

    @Test
    void aRenewedCertificateIsUsedWithoutARestart() throws Exception {
        var before = certificate(own);
        assertThat(presented()).isEqualTo(before);
        authority.issue("n1");
        node.credentials.orElseThrow().look();
        assertThat(presented()).isEqualTo(certificate(own)).isNotEqualTo(before);
    }

    private Certificate presented() throws Exception {
        return node.browser(Optional.empty()).get("/livez").sslSession().orElseThrow().getPeerCertificates()[0];
    }
}
