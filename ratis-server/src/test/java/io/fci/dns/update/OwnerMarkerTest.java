package io.fci.dns.update;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OwnerMarkerTest {
    @Test
    void aMarkerIsReadAsItWasWritten() {
        var marker = new OwnerMarker("2f1c52e0-6d3b-4c0a-9a55-0e6f3f9d7a10", "1f", 42);
        assertThat(OwnerMarker.of(marker.text())).contains(marker);
    }

    @Test
    void otherTextsAreNone() {
        for (var text : new String[]{"", "v=spf1 -all", "fci cluster=a group=b epoch=",
                "fci cluster=a group=b epoch=-1",
                "xfci cluster=a group=b epoch=1", "fci cluster=a group=b epoch=1 more"}) {
            assertThat(OwnerMarker.of(text)).as(text).isEmpty();
        }
    }
}
