package io.fci.network.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.state.Conditions;
import io.fci.core.state.Feature;
import io.fci.core.state.NodeName;
import io.fci.core.state.NodeWarning;
import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionWarningsTest {
    private final ConnectionWarnings warnings = new ConnectionWarnings();

    @Test
    void aWarningNamesTheGroupsAndOutlastsABriefDip() {
        warnings.update(Set.of("orders", "broker"), Set.of("chat"), Optional.empty(), 0);
        var first = warnings.current();
        assertThat(first).satisfiesExactly(own -> assertThat(own).contains("120,000", "broker, orders"),
                stored -> assertThat(stored).contains("800,000", "chat"));
        warnings.update(Set.of(), Set.of(), Optional.empty(), ConnectionWarnings.HOLD_NANOS);
        assertThat(warnings.current()).isEqualTo(first);
        warnings.update(Set.of(), Set.of(), Optional.empty(), ConnectionWarnings.HOLD_NANOS + 1);
        assertThat(warnings.current()).isEmpty();
    }

    @Test
    void aKernelThatListsNoConnectionsIsAWarning() {
        warnings.update(Set.of(), Set.of(), Optional.of("Protocol not supported"), 0);
        assertThat(warnings.current()).singleElement().asString().contains("Protocol not supported");
    }

    @ParameterizedTest
    @CsvSource({"4, UNCLASSIFIED", "5, CLIENT_CONNECTIONS"})
    void theKindIsOneThatTheLevelAdmits(int level, NodeWarning.Kind kind) {
        var warning = new NodeWarning(NodeWarning.Kind.CLIENT_CONNECTIONS, "text")
                .atLevelOf(State.EMPTY.atLevel(level));
        assertThat(warning).isEqualTo(new NodeWarning(kind, "text"));
        assertThat(new Command.ReportConcerns(new NodeName("n1"), 1, List.of("text"),
                Optional.of(Conditions.NONE.withWarnings(List.of(warning)))).needs().map(Feature::level))
                .contains(level);
    }
}
