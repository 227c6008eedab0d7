package io.fci.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NeedTest {
    @Test
    void whatAnEarlierProgramMayMakeIsNotLookedForBeforehand() {
        var spec = new GroupSpec(List.of(), List.of(), GroupSpec.FailoverPolicy.DEFAULT, List.of(
                process("volume", "/opt/attach", "/opt"), process("app", "/data/bin/app", "/data", "volume"),
                process("proxy", "/usr/sbin/nginx", "/data", "app")), "");
        assertThat(Need.of(spec)).extracting(Need::name).containsExactly("/opt/attach", "/usr/sbin/nginx", "/opt");
    }

    private static ResourceSpec process(String name, String program, String directory, String... on) {
        return new ResourceSpec(new ResourceName(name),
                Stream.of(on).map(other -> new ResourceSpec.AnyOf(List.of(new ResourceName(other)))).toList(),
                ResourcePolicy.DEFAULT,
                new ResourceKind.Process(List.of(program), Sorted.empty(), Optional.empty(), Optional.of(directory),
                        15));
    }
}
