package io.fci.dns.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.dns.server.RateLimit.Verdict;
import java.net.InetAddress;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RateLimitTest {
    private final RateLimit limit = new RateLimit(sender -> sender.getHostAddress().startsWith("10.77.0."));

    private Map<Verdict, Integer> ask(String sender, long now, int times) {
        var verdicts = new EnumMap<Verdict, Integer>(Verdict.class);
        for (int i = 0; i < times; i++) {
            verdicts.merge(limit.of(InetAddress.ofLiteral(sender), now), 1, Integer::sum);
        }
        return verdicts;
    }

    @Test
    void whoIsNearIsNotLimited() {
        assertThat(ask("10.77.0.100", 0, 10_000)).containsOnly(Map.entry(Verdict.ANSWER, 10_000));
    }

    @Test
    void aNetworkFarAwayGetsSoManyAnswersASecondAndThenTheWordToComeByTcp() {
        assertThat(ask("192.0.2.1", 999, 150)).containsOnly(Map.entry(Verdict.ANSWER, 150));
        assertThat(ask("192.0.2.200", 999, 150)).as("of the same network").containsOnly(Map.entry(Verdict.ANSWER, 50),
                Map.entry(Verdict.CUT, 50), Map.entry(Verdict.NOTHING, 50));
        assertThat(ask("192.0.3.1", 999, 1)).as("another one").containsOnly(Map.entry(Verdict.ANSWER, 1));
        assertThat(ask("192.0.2.1", 1_000, 1)).as("the next second").containsOnly(Map.entry(Verdict.ANSWER, 1));
    }

    @Test
    void anIpv6NetworkIsThatOfOneCustomer() {
        ask("2001:db8:1:1::1", 0, RateLimit.PER_SECOND);
        assertThat(ask("2001:db8:1:2::1", 0, 2)).containsOnly(Map.entry(Verdict.CUT, 1), Map.entry(Verdict.NOTHING, 1));
        assertThat(ask("2001:db8:1:1234::1", 0, 1)).containsOnly(Map.entry(Verdict.ANSWER, 1));
    }

    @Test
    void networksBeyondTheTableShareOneCount() {
        for (int i = 0; i < 4_096; i++) {
            ask("100." + (i >> 8) + "." + (i & 0xff) + ".1", 0, 1);
        }
        assertThat(ask("101.0.0.1", 0, RateLimit.PER_SECOND)).containsOnly(Map.entry(Verdict.ANSWER,
                RateLimit.PER_SECOND));
        assertThat(ask("102.0.0.1", 0, 2)).doesNotContainKey(Verdict.ANSWER);
        assertThat(ask("100.0.0.1", 0, 1)).as("known before").containsOnly(Map.entry(Verdict.ANSWER, 1));
    }
}
