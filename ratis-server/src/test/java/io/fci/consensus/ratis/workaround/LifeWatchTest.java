package io.fci.consensus.ratis.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Test;

class LifeWatchTest {
    @Test
    void aDivisionThatClosedSilentlyIsFatal() {
        var reasons = new ArrayList<String>();
        new LifeWatch(() -> LifeCycle.State.RUNNING, reasons::add).run();
        assertThat(reasons).isEmpty();
        new LifeWatch(() -> LifeCycle.State.CLOSED, reasons::add).run();
        assertThat(reasons).singleElement().asString().contains("CLOSED");
    }
}
