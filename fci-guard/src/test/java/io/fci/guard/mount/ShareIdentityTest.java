package io.fci.guard.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The type `auto` stands for a reservation, which stores no type.
class ShareIdentityTest {
    @ParameterizedTest
    @CsvSource({"localhost:/orders, nfs, 127.0.0.1:/orders/, nfs4", "[::1]:/orders, nfs, [0:0::1]://orders, nfs",
            "//LOCALHOST/Orders, cifs, //127.0.0.1/orders, smb3", "localhost:/orders, auto, 127.0.0.1:/orders, nfs",
            "//localhost/orders, auto, //127.0.0.1/orders, cifs",
            "app@localhost:/orders, sshfs, 127.0.0.1:/orders, nfs"})
    void everyNameOfAServerLeadsToTheSameShare(String one, String type, String other, String otherType)
            throws IOException {
        assertThat(identities(one, type)).containsAnyElementsOf(identities(other, otherType))
                .doesNotContainAnyElementsOf(identities(other.replace("orders", "orders2"), otherType))
                .doesNotContainAnyElementsOf(identities("127.0.0.2:/orders", "nfs"));
    }

    private static List<String> identities(String device, String type) throws IOException {
        return MountProbe.identities(device, "/srv", type, "");
    }
}
