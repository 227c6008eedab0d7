package io.fci.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.v1.CopyStatus;
import io.fci.v1.Group;
import org.junit.jupiter.api.Test;

class ResolverViewTest {
    @Test
    void aResolverCanLocateCopiesButDoesNotSeeTheirDetails() {
        var group = Group.newBuilder();
        group.getSpecBuilder().getPlacementBuilder().setEveryNode(true);
        var copy = CopyStatus.newBuilder().setNode("nodes/n2").setState(CopyStatus.State.STATE_ONLINE).setEpoch(7);
        group.getStatusBuilder().addCopies(copy.clone().setDetail("its output"));

        var view = ResolverView.of(group.build());

        assertThat(view.getSpec().getPlacement().getEveryNode()).isTrue();
        assertThat(view.getStatus().getCopiesList()).containsExactly(copy.build());
    }
}
