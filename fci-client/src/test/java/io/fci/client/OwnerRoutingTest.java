package io.fci.client;

import static io.fci.client.ScriptedNode.answer;
import static io.fci.client.ScriptedNode.header;
import static io.fci.client.ScriptedNode.refuse;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.v1.CheckOwnershipResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnerRoutingTest extends TwoNodes {
    private static CheckOwnershipResponse response(String from, String owner) {
        var response = CheckOwnershipResponse.newBuilder().setHeader(header(9).toBuilder().setNode(from))
                .setOwner(owner);
        response.getValidForBuilder().setSeconds(from.equals(owner) ? 600 : 0);
        return response.build();
    }

    private Ownership check() {
        return client.instances().checkOwnership("orders", 7);
    }

    @Test
    void theOwnerIsAskedAgainAfterAFailure() {
        one.onCheck(refuse(unavailable())).onCheck(answer(response("nodes/n1", "nodes/n1")));
        two.onCheck(answer(response("nodes/n2", "nodes/n1")));
        assertThat(List.of(check(), check())).allMatch(ownership -> ownership.validFor(Duration.ZERO));
        assertThat(two.headers).hasSize(1);
    }

    @Test
    void theOwnerIsFoundAndRememberedWithoutMovingOtherCalls() {
        one.onCheck(answer(response("nodes/n1", "nodes/n2"))).onGet(answer(GOT));
        two.onCheck(answer(response("nodes/n2", "nodes/n2")));
        assertThat(List.of(check(), check())).allMatch(ownership -> ownership.validFor(Duration.ZERO));
        assertThat(one.headers).hasSize(1);
        assertThat(client.groups().get("orders")).isEqualTo(ORDERS);
    }

    @Test
    void anOwnerOutsideTheEndpointsGivesNoRight() {
        one.onCheck(answer(response("nodes/n1", "nodes/n3")));
        two.onCheck(answer(response("nodes/n2", "nodes/n3")));
        assertThat(check()).extracting(Ownership::owner, Ownership::answeredByOwner, Ownership::left)
                .containsExactly("nodes/n3", false, Duration.ZERO);
    }
}
