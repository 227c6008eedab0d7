package io.fci.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NeedTest {
    private static ResourceSpec resource(String name, ResourceKind kind) {
        return new ResourceSpec(new ResourceName(name), List.of(), ResourcePolicy.DEFAULT, kind);
    }

    private static ResourceKind process(String directory) {
        return new ResourceKind.Process(List.of(directory + "/serve"), Sorted.empty(), Optional.empty(),
                Optional.of(directory), ResourceKind.Process.SIGTERM);
    }

    @Test
    void whatLiesOnAFileSystemOfTheGroupIsNeededNowhereElse() {
        var spec = new GroupSpec(List.of(), List.of(), GroupSpec.FailoverPolicy.DEFAULT, List.of(
                resource("disk", disk("/dev/sdb1")),
                resource("one", process("/srv")), resource("two", process("/srv2"))), "");
        assertThat(Need.of(spec)).extracting(Need::name).containsExactly("/dev/sdb1", "/srv2/serve", "/srv2");
    }

    @ParameterizedTest
    @CsvSource({"/dev/vg/orders, true", "UUID=4a-b, true", "LABEL=orders, true", "PARTUUID=4a-b, true",
            "PARTLABEL=orders, true", "nas:/orders, false", "//nas/orders, false", "tmpfs, false", "/srv/other, false"})
    void aFileSystemNeedsTheDeviceThatItIsOn(String source, boolean isDevice) {
        assertThat(Need.of(disk(source))).isEqualTo(isDevice
                ? List.of(new Need(Need.Kind.DEVICE, source))
                : List.of());
    }

    @Test
    void aUnitIsNeededByItsName() {
        assertThat(Need.of(new ResourceKind.SystemdUnit("page.service"))).containsExactly(new Need(Need.Kind.UNIT,
                "page.service"), new Need(Need.Kind.IDLE_UNIT, "page.service"));
    }

    private static FileSystem disk(String source) {
        return new FileSystem(source, "/srv", "ext4", "", true, true);
    }
}
