package io.fci.dns.update;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.state.Group.Desired;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.GroupSpec.FailoverPolicy;
import io.fci.core.state.NodeName;
import io.fci.core.state.ResourceKind.Announce;
import io.fci.core.state.ResourceKind.IpAddress;
import io.fci.core.state.ResourceKind.NetworkName;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.ResourceSpec.AnyOf;
import io.fci.core.state.Sorted;
import io.fci.server.Station;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

class PublishingTest {
    private static final GroupName ORDERS = new GroupName("orders");
    private static final String NAME = "orders.fci.test";
    private static final String MARKER = "_fci." + NAME;
    private static final String IP = "10.77.0.50";

    private final Station station = new Station();
    private final List<Throwable> faults = new CopyOnWriteArrayList<>();
    private FakeNameServer server;
    private Publishing publishing;
    @TempDir
    private Path directory;

    @BeforeEach
    void begin() throws IOException {
        server = new FakeNameServer("fci.test", "77.10.in-addr.arpa");
        station.up();
        publish(FakeNameServer.KEY);
    }

    private void publish(String key) throws IOException {
        publishing = new Publishing(Station.N1, server.settings(Files.writeString(directory.resolve("key"), key)),
                directory, station.journal, station.clock, faults::add);
        publishing.ready();
    }

    @AfterEach
    void end() throws Exception {
        publishing.close();
        server.close();
        station.close();
        assertThat(faults).isEmpty();
    }

    private void create(NetworkName name) {
        station.decide(new Command.CreateGroup(ORDERS, spec(IP, name), Sorted.empty(), Desired.ONLINE));
    }

    private static GroupSpec spec(String address, NetworkName name) {
        var ip = new ResourceName("ip");
        return new GroupSpec(List.of(), List.of(Station.N1),
                FailoverPolicy.DEFAULT, List.of(
                        new ResourceSpec(ip, List.of(), ResourcePolicy.DEFAULT, new IpAddress(address, 24,
                                Optional.empty(), Announce.DEFAULT, true)),
                        new ResourceSpec(new ResourceName("name"), List.of(new AnyOf(List.of(ip))),
                                ResourcePolicy.DEFAULT, name)),
                "");
    }

    private void delete() {
        station.decide(new Command.DeleteGroup(ORDERS, OptionalLong.empty(), true));
        await("it is deleted", () -> station.journal.state().group(ORDERS).isEmpty());
    }

    private void await(String what, BooleanSupplier holds) {
        station.await(what + "; concerns: " + publishing.concerns(), () -> {
            station.pass(100);
            return holds.getAsBoolean();
        });
    }

    private void awaitLater(String what, BooleanSupplier holds) {
        await(what, () -> {
            station.pass(Publishing.AGAIN_MILLIS);
            return holds.getAsBoolean();
        });
    }

    private void complains(String... words) {
        await("a concern with " + List.of(words), () -> publishing.concerns().stream()
                .anyMatch(concern -> List.of(words).stream().allMatch(concern::contains)));
    }

    private String marker() {
        var group = station.group();
        return "\"fci cluster=" + station.journal.state().clusterId().orElseThrow() + " group=" + group.uid()
                + " epoch="
                + station.owner().epoch() + "\"";
    }

    private void awaitPublished() {
        await("it is published", () -> server.at(MARKER, Type.TXT).equals(List.of(marker())));
        assertThat(server.at(NAME, Type.A)).containsExactly(IP);
        await("nobody complains", () -> publishing.concerns().isEmpty());
    }

    private void awaitGone() {
        await("it is gone", () -> server.at(NAME, Type.A).isEmpty() && server.at(MARKER, Type.TXT).isEmpty());
    }

    /// Somebody finds out when the key is wrong, and not when the first group fails over.
    @Test
    void aServerThatTakesNoNamesIsFoundOutBeforeThereAreAny() {
        server.answer(OptionalInt.of(Rcode.REFUSED));
        complains("no name can be published at the name server", "the key may not change the zone");
        server.answer(OptionalInt.empty());
        await("nobody complains", () -> publishing.concerns().isEmpty());
        assertThat(server.updates()).isZero();
    }

    @Test
    void aNameIsPublishedWithItsMarkerAndGoesWithItsGroup() {
        station.create();
        awaitPublished();
        delete();
        awaitGone();
    }

    @Test
    void whoeverLeadsADeletedNameGoes() {
        station.create();
        awaitPublished();
        station.journal.leadBy(Optional.of(Station.N2));
        server.answer(OptionalInt.of(Rcode.SERVFAIL));
        int asked = server.asked();
        delete();
        await("it is tried twice", () -> server.asked() > asked + 1);
        complains(NAME + " is not removed from the name server 127.0.0.1", "SERVFAIL");
        server.answer(OptionalInt.empty());
        awaitGone();
        await("nobody complains", () -> publishing.concerns().isEmpty());
    }

    @Test
    void aRemovalOutlastsARebootAndADamagedLine() throws Exception {
        station.create();
        awaitPublished();
        publishing.close();
        server.answer(OptionalInt.of(Rcode.SERVFAIL));
        delete();
        Files.write(directory.resolve(NameLedger.FILE), new byte[]{0, -1, '.', '.', ' ', 'x', '\n'},
                StandardOpenOption.APPEND);
        publish(FakeNameServer.KEY);
        complains(NAME + " is not removed");
        server.answer(OptionalInt.empty());
        awaitGone();
        await("nobody complains", () -> publishing.concerns().isEmpty());
    }

    @Test
    void theRecordsOfAnOfflineGroupFollowItsDefinition() throws Exception {
        var name = new NetworkName(NAME, 5, false, List.of(), true);
        create(name);
        awaitPublished();
        station.decide(new Command.TakeOffline(ORDERS, OptionalLong.empty()));
        await("it is offline", () -> station.group().owner().isEmpty());
        publishing.close();
        server.answer(OptionalInt.of(Rcode.SERVFAIL));
        station.decide(new Command.UpdateGroup(ORDERS, spec("10.77.0.51", name), Sorted.empty(), OptionalLong.empty(),
                false, false));
        publish(FakeNameServer.KEY);
        complains(NAME + " may have outdated records");
        server.answer(OptionalInt.empty());
        await("it is corrected", () -> server.at(NAME, Type.A).equals(List.of("10.77.0.51"))
                && server.at("50.0.77.10.in-addr.arpa", Type.PTR).isEmpty());
        await("nobody complains", () -> publishing.concerns().isEmpty());
        station.decide(new Command.BringOnline(ORDERS, Optional.empty(), OptionalLong.empty()));
        station.awaitOnline();
        await("the next owner publishes", () -> server.at(MARKER, Type.TXT).equals(List.of(marker())));
    }

    @Test
    void aGroupThatIsCreatedAgainTakesItsNameOver() throws Exception {
        station.create();
        awaitPublished();
        var old = marker();
        server.answer(OptionalInt.of(Rcode.SERVFAIL));
        delete();
        // The node that saw the deletion is not there any more.
        publishing.close();
        station.create();
        publish(FakeNameServer.KEY);
        complains(NAME + " is not published", "SERVFAIL");
        assertThat(server.at(MARKER, Type.TXT)).containsExactly(old);
        server.answer(OptionalInt.empty());
        awaitPublished();
        assertThat(server.at(MARKER, Type.TXT)).doesNotContain(old);
    }

    @Test
    void whatIsMissingThereIsPublishedAgain() throws IOException {
        station.create();
        awaitPublished();
        server.clear();
        awaitLater("it is there again", () -> server.at(MARKER, Type.TXT).equals(List.of(marker())));
        server.clear(NAME, Type.A);
        server.put(NAME, Type.A, "10.77.0.99");
        awaitLater("it is put right", () -> server.at(NAME, Type.A).equals(List.of(IP)));
        int updates = server.updates();
        int asked = server.asked();
        awaitLater("it is looked at twice", () -> server.asked() > asked + 5);
        assertThat(server.updates()).as("what is right is not written").isEqualTo(updates);
    }

    /// It would be published again by a node that has not heard of its deletion.
    @Test
    void aNodeThatIsCutOffPublishesNothingAgain() {
        station.create();
        awaitPublished();
        station.journal.heard(60_000);
        server.clear();
        station.create("witness", "10.77.0.51", ResourcePolicy.DEFAULT);
        awaitLater("it looks", () -> server.at("witness.fci.test", Type.A).equals(List.of("10.77.0.51")));
        for (int i = 0; i < 10; i++) {
            station.pass(Publishing.AGAIN_MILLIS);
        }
        station.create("second", "10.77.0.52", ResourcePolicy.DEFAULT);
        awaitLater("it has looked since", () -> server.at("second.fci.test", Type.A).equals(List.of("10.77.0.52")));
        assertThat(server.at(NAME, Type.A)).isEmpty();
        station.journal.heard(0);
        awaitLater("it is there again", () -> server.at(NAME, Type.A).equals(List.of(IP)));
    }

    @Test
    void aLaterOwnersRecordsStayAndThatIsSaid() throws IOException {
        var later = "\"fci cluster=" + station.journal.state().clusterId().orElseThrow() + " group=ffff epoch=999999\"";
        server.put(NAME, Type.A, "10.77.0.99");
        server.put(MARKER, Type.TXT, later);
        station.create();
        complains(NAME + " is not published", "a later owner has published it (fci cluster=", "epoch=999999");
        assertThat(server.at(NAME, Type.A)).containsExactly("10.77.0.99");
        assertThat(server.at(MARKER, Type.TXT)).containsExactly(later);
    }

    @Test
    void recordsOfSomebodyElseStay() throws IOException {
        server.put(NAME, Type.A, "192.0.2.7");
        station.create();
        complains("it has records there that this cluster did not make");
        delete();
        await("nobody complains", () -> publishing.concerns().isEmpty());
        assertThat(server.at(NAME, Type.A)).containsExactly("192.0.2.7");
    }

    /// A server takes an address beside an alias without a word, and ignores it.
    @Test
    void anAliasOfSomebodyElseIsSeen() throws IOException {
        server.put(NAME, Type.CNAME, "www.example.org.");
        station.create();
        complains("it has records there that this cluster did not make");
        server.clear(NAME, Type.CNAME);
        awaitPublished();
        server.clear(NAME, Type.A);
        server.put(NAME, Type.CNAME, "www.example.org.");
        awaitLater("that is seen", () -> !publishing.concerns().isEmpty());
        complains("it has records there that this cluster did not make");
        assertThat(server.at(MARKER, Type.TXT)).as("what the next try goes by").containsExactly(marker());
    }

    @Test
    void whatIsNotSignedIsNotBelieved() {
        server.sign(false);
        station.create();
        complains(NAME + " is not published", "an answer is not signed with the key");
        server.sign(true);
        awaitPublished();
    }

    @Test
    void aServerThatDoesNotKnowTheKeyCanSaySo() throws Exception {
        publishing.close();
        publish("YW5vdGhlci1rZXk=");
        station.create();
        complains(NAME + " is not published", "the server does not know the key");
        assertThat(server.at(NAME, Type.A)).isEmpty();
    }

    @Test
    void aClockThatIsWrongIsNamed() {
        server.late();
        complains("no name can be published", "the server's clock and this node's are too far apart");
    }

    /// A policy of the server gives rights name by name: the node that does not run the group finds out, too.
    @Test
    void aKeyThatMayNotChangeTheMarkerIsFoundOutByEveryNode() throws Exception {
        publishing.close();
        server.mayChange(NAME);
        station.create();
        publishing = new Publishing(new NodeName("n2"), server.settings(directory.resolve("key")), directory,
                station.journal, station.clock, faults::add);
        publishing.ready();
        complains("no name can be published", "the key may not change " + NAME + " and " + MARKER);
        server.mayChange(NAME, MARKER);
        await("nobody complains", () -> publishing.concerns().isEmpty());
        assertThat(server.updates()).isZero();
    }

    @Test
    void anAddressHasTheNameToo() throws IOException {
        var reverse = "50.0.77.10.in-addr.arpa";
        server.put(reverse, Type.PTR, "printer.example.org.");
        create(new NetworkName(NAME, 5, false, List.of("db.fci.test"), true));
        complains(reverse + " is not published", "it has records there that this cluster did not make");
        server.clear(reverse, Type.PTR);
        awaitPublished();
        await("it is published", () -> server.at(reverse, Type.PTR).equals(List.of(NAME + ".")));
        assertThat(server.at("_fci." + reverse, Type.TXT)).containsExactly(marker());
        server.clear(reverse, Type.PTR);
        awaitLater("it is there again", () -> server.at(reverse, Type.PTR).equals(List.of(NAME + ".")));
        delete();
        awaitGone();
        await("its address is gone", () -> server.at(reverse, Type.PTR).isEmpty()
                && server.at("_fci." + reverse, Type.TXT).isEmpty());
    }

    @Test
    void aServerWithoutTheZoneOfTheAddressIsNamed() throws Exception {
        publishing.close();
        server.close();
        server = new FakeNameServer("fci.test");
        server.builtIn("10.in-addr.arpa");
        publish(FakeNameServer.KEY);
        create(new NetworkName(NAME, 5, false, List.of(), true));
        complains("50.0.77.10.in-addr.arpa is not published", "the server is not responsible for");
        assertThat(server.at(NAME, Type.A)).containsExactly(IP);
        station.awaitOnline();
        delete();
        awaitGone();
        await("nobody complains", () -> publishing.concerns().isEmpty());
    }

    /// It may be from before the node file had a server.
    @Test
    void aNameWithoutRoomForItsMarkerIsSaidToBeTooLong() {
        var labels = ("x".repeat(62) + ".").repeat(4);
        create(new NetworkName(labels.substring(labels.length() - 241) + "fci.test", 5, false, List.of(NAME), false));
        complains("is not published", "it has more than 248 characters");
        await("its other name is published", () -> server.at(NAME, Type.A).equals(List.of(IP)));
        delete();
        awaitGone();
        await("nobody complains", () -> publishing.concerns().isEmpty());
    }
}
