package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.command.CommandSubject;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.ResourceName;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CommandSubjectTest {
    @Test
    void aCommandShowsItsNamesAndNoOtherArgument() {
        var node = new NodeName("n1");
        var group = new GroupName("db");
        assertThat(Stream.<Command>of(new Command.ChangeAccess(new Command.ChangeAccess.Revoke("alice")),
                new Command.CreateJoinToken("secret", node, false, false, 1), new Command.RebuildCopy(group, node),
                new Command.ClearFailures(group, Optional.of(new ResourceName("pg"))), new Command.RaiseLevel(6))
                .map(CommandSubject::describe)).containsExactly("ChangeAccess revoke alice", "CreateJoinToken n1",
                        "RebuildCopy db on n1", "ClearFailures db/pg", "RaiseLevel");
    }
}
