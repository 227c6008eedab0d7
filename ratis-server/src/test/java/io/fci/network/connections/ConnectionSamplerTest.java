package io.fci.network.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.network.connections.ConnectionSampler.Sample;
import io.fci.network.connections.FairShares.Demand;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class ConnectionSamplerTest {
    private static InetAddress address(int index) {
        return InetAddress.ofLiteral((index % 2 == 0 ? "10.77.0." : "fd77::") + (index + 1));
    }

    private static Map<InetAddress, Sample> sample(List<Demand> demands, int limit, Random random) {
        var groups = new HashMap<InetAddress, String>();
        var list = new ArrayList<Map.Entry<InetAddress, Integer>>();
        for (int index = 0; index < demands.size(); index++) {
            var address = address(index);
            groups.put(address, demands.get(index).group());
            IntStream.range(0, demands.get(index).count()).forEach(number -> list.add(Map.entry(address, number)));
        }
        Collections.shuffle(list, random);
        var sampler = new ConnectionSampler(groups, limit);
        for (var each : list) {
            var peer = SampleClients.peer(each.getKey(), each.getValue());
            sampler.add(each.getKey().getAddress(), peer.port(), peer.remote().getAddress(), peer.remotePort());
        }
        return sampler.finish();
    }

    @Test
    void aSmallGroupKeepsAllAndMoreAddressesGiveAGroupNoMore() {
        var samples = sample(List.of(new Demand("small", 100), new Demand("large", 5_000), new Demand("dual", 2_000),
                new Demand("dual", 50)), 1_000, new Random(1));
        assertThat(IntStream.range(0, 4).map(index -> samples.get(address(index)).connections().size()))
                .containsExactly(100, 450, 400, 50);
    }

    @Property
    void theSampleFillsTheLimitAndDoesNotDependOnTheOrder(@ForAll long seed) {
        var random = new Random(seed);
        var demands = IntStream.rangeClosed(0, random.nextInt(6))
                .mapToObj(_ -> new Demand("g" + random.nextInt(3), 1 + random.nextInt(300))).toList();
        int limit = 1 + random.nextInt(600);
        var samples = sample(demands, limit, random);
        assertThat(sample(demands, limit, random)).isEqualTo(samples);
        int wanted = demands.stream().mapToInt(Demand::count).sum();
        assertThat(samples.values().stream().mapToInt(Sample::total).sum()).isEqualTo(wanted);
        // Rounding leaves less than one connection per group and per address unused.
        assertThat(samples.values().stream().mapToInt(each -> each.connections().size()).sum())
                .isBetween(wanted <= limit ? wanted : limit - 2 * demands.size(), Math.min(limit, wanted));
    }
}
