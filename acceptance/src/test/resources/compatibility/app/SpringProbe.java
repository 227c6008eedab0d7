package app;

import io.fci.client.FciClient;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A WebFlux application that serves a request on Spring's Netty by calling FCI. */
@SpringBootApplication(proxyBeanMethods = false)
public class SpringProbe {
    private static String[] arguments;

    @Bean
    FciClient fci() {
        return Probe.tlsClient(arguments);
    }

    @Bean
    RouterFunction<ServerResponse> routes(FciClient fci) {
        var node = Mono.fromCallable(() -> fci.nodes().list().get(0).getName()).subscribeOn(Schedulers.boundedElastic());
        return RouterFunctions.route().GET("/node", request -> ServerResponse.ok().body(node, String.class)).build();
    }

    public static void main(String[] args) throws Exception {
        arguments = args;
        try (var context = SpringApplication.run(SpringProbe.class, "--server.address=127.0.0.1", "--server.port=0",
                "--spring.main.banner-mode=off", "--logging.level.root=warn")) {
            var port = context.getEnvironment().getRequiredProperty("local.server.port");
            var node = WebClient.create("http://127.0.0.1:" + port).get().uri("/node").retrieve().bodyToMono(String.class)
                    .block(Duration.ofSeconds(60));
            Probe.check("nodes/n1".equals(node), node);
            Probe.main(args);
        }
    }
}
