package io.fci.dns.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.core.command.Command.Report;
import io.fci.core.state.Group.Desired;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.State;
import io.fci.dns.server.DnsAnswers.Transport;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class DnsAnswersTest {
    private final DnsAnswers answers = new DnsAnswers(Lab.ZONE);

    private static Message query(String name, int type) throws IOException {
        return Message.newQuery(Record.newRecord(Name.fromString(name), type, DClass.IN));
    }

    private Message ask(Lab lab, String name, int type) throws IOException {
        return ask(Optional.of(lab.state()), query(name, type), Transport.UDP);
    }

    private Message ask(Optional<State> state, Message query, Transport transport) throws IOException {
        var reply = new Message(answers.answer(state, true, query.toWire(), transport).orElseThrow());
        assertThat(reply.getHeader().getID()).isEqualTo(query.getHeader().getID());
        assertThat(reply.getHeader().getFlag(Flags.QR)).isTrue();
        return reply;
    }

    private static List<String> rdata(Message reply, int section) {
        return reply.getSection(section).stream().filter(r -> r.getType() != Type.OPT).map(Record::rdataToString)
                .toList();
    }

    private static Lab orders() {
        return new Lab().create("orders.fci.test", 5, Desired.ONLINE, "10.77.0.50", "10.77.0.51", "fd77::50");
    }

    @Test
    void nameHasTheAddressesItDependsOnByFamily() throws IOException {
        var reply = ask(orders(), "orders.fci.test.", Type.A);

        assertThat(reply.getRcode()).isEqualTo(Rcode.NOERROR);
        assertThat(reply.getHeader().getFlag(Flags.AA)).isTrue();
        assertThat(reply.getHeader().getFlag(Flags.RA)).isFalse();
        assertThat(rdata(reply, Section.ANSWER)).containsExactly("10.77.0.50", "10.77.0.51");
        assertThat(rdata(ask(orders(), "orders.fci.test.", Type.AAAA), Section.ANSWER))
                .containsExactly("fd77:0:0:0:0:0:0:50");
    }

    @Test
    void otherNamesStandForTheSame() throws IOException {
        var lab = new Lab().create(new ResourceKind.NetworkName("orders.fci.test", 5, false, List.of("db.fci.test",
                "db.example.org"), false), Desired.ONLINE, false, "10.77.0.50");

        assertThat(rdata(ask(lab, "db.fci.test.", Type.A), Section.ANSWER)).containsExactly("10.77.0.50");
        assertThat(ask(lab, "db.example.org.", Type.A).getRcode()).isEqualTo(Rcode.REFUSED);
    }

    /// What `dig +subnet=0` sends: a client subnet (option 8) of no address family, which the codec does not read.
    @Test
    void anOptionThatIsNotUnderstoodCostsNoAnswer() throws IOException {
        var query = query("orders.fci.test.", Type.A);
        query.addRecord(new OPTRecord(1_232, 0, 0), Section.ADDITIONAL);
        var plain = query.toWire();
        var bytes = Arrays.copyOf(plain, plain.length + 8);
        bytes[plain.length - 1] = 8;
        bytes[plain.length + 1] = 8;
        bytes[plain.length + 3] = 4;
        assertThatThrownBy(() -> new Message(bytes)).isInstanceOf(IOException.class);
        var reply = new Message(
                answers.answer(Optional.of(orders().state()), true, bytes, Transport.UDP).orElseThrow());
        assertThat(rdata(reply, Section.ANSWER)).containsExactly("10.77.0.50", "10.77.0.51");
        assertThat(reply.getOPT()).isNotNull();
    }

    @Test
    void addressesHaveTheNameIfThatIsWanted() throws IOException {
        var lab = new Lab().create(
                new ResourceKind.NetworkName("orders.fci.test", 5, false, List.of("db.fci.test"), true),
                Desired.ONLINE, false, "10.77.0.50", "fd77::50");
        var reverse = "50.0.77.10.in-addr.arpa.";

        var reply = ask(lab, reverse, Type.PTR);
        assertThat(reply.getHeader().getFlag(Flags.AA)).isTrue();
        assertThat(rdata(reply, Section.ANSWER)).containsExactly("orders.fci.test.");
        assertThat(rdata(ask(lab, ReverseMap.fromAddress("fd77::50").toString(), Type.PTR), Section.ANSWER))
                .containsExactly("orders.fci.test.");
        assertThat(ask(lab, reverse, Type.A).getRcode()).isEqualTo(Rcode.NOERROR);
        assertThat(ask(lab, reverse, Type.A).getSection(Section.ANSWER)).isEmpty();
        assertThat(ask(lab, "51.0.77.10.in-addr.arpa.", Type.PTR).getRcode()).isEqualTo(Rcode.REFUSED);
        // The site's reverse zone delegates the name of the address: then it is a zone.
        var nothing = ask(lab, reverse, Type.TXT);
        assertThat(nothing.getRcode()).isEqualTo(Rcode.NOERROR);
        assertThat(nothing.getSection(Section.AUTHORITY)).singleElement().isInstanceOfSatisfying(SOARecord.class,
                soa -> assertThat(soa.getName()).hasToString(reverse));
        assertThat(rdata(ask(lab, reverse, Type.NS), Section.ANSWER)).contains("n1.fci.test.");
        assertThat(ask(orders(), reverse, Type.PTR).getRcode()).as("unless it is wanted").isEqualTo(Rcode.REFUSED);
    }

    /// Also where the answer was given before, to a question with another number.
    @Test
    void aQuestionThatIsAskedAgainHasItsOwnAnswer() throws IOException {
        var lab = orders();
        var first = ask(lab, "orders.fci.test.", Type.A);
        var second = ask(lab, "orders.fci.test.", Type.A);
        assertThat(rdata(second, Section.ANSWER)).isEqualTo(rdata(first, Section.ANSWER)).hasSize(2);
        assertThat(ask(lab.offline().released().delete(), "orders.fci.test.", Type.A).getRcode())
                .isEqualTo(Rcode.NXDOMAIN);
    }

    @Test
    void timeToLiveIsTheNames() throws IOException {
        var lab = new Lab().create("orders.fci.test", 42, Desired.ONLINE, "10.77.0.50");

        assertThat(ask(lab, "orders.fci.test.", Type.A).getSection(Section.ANSWER).getFirst().getTTL()).isEqualTo(42);
    }

    @Test
    void caseIsFoldedAndTheAnswerKeepsTheQuestions() throws IOException {
        var reply = ask(orders(), "OrDeRs.FCI.test.", Type.A);

        assertThat(rdata(reply, Section.ANSWER)).hasSize(2);
        assertThat(reply.getSection(Section.ANSWER).getFirst().getName()).hasToString("OrDeRs.FCI.test.");
        assertThat(reply.getQuestion().getName()).hasToString("OrDeRs.FCI.test.");
    }

    @Test
    void nameStaysInEveryTransition() throws IOException {
        var lab = orders();
        var seen = new Message[]{ask(lab, "orders.fci.test.", Type.A),
                ask(lab.move(), "orders.fci.test.", Type.A),
                ask(lab.released(), "orders.fci.test.", Type.A),
                ask(lab.everyNodeLost(), "orders.fci.test.", Type.A)};

        assertThat(lab.owner()).isEmpty();
        assertThat(seen).allSatisfy(reply -> assertThat(rdata(reply, Section.ANSWER))
                .containsExactly("10.77.0.50", "10.77.0.51"));
    }

    /// Two sites: each node is in the network of one.
    @Test
    void nameStandsForTheAddressesThatAreOrComeOnline() throws IOException {
        var lab = new Lab(List.of("10.77.0.0/24"), List.of("10.78.0.0/24")).create(new ResourceKind.NetworkName(
                "orders.fci.test", 5), Desired.ONLINE, true, "10.77.0.50", "10.78.0.50");
        assertThat(addresses(lab)).as("it starts on n1").containsExactly("10.77.0.50");
        lab.reported("ip0", new Report.Online()).reported("name", new Report.Online());
        assertThat(addresses(lab)).containsExactly("10.77.0.50");
        lab.move();
        assertThat(addresses(lab)).as("it stops").containsExactly("10.77.0.50");
        lab.released();
        assertThat(addresses(lab)).as("it starts on n2").containsExactly("10.78.0.50");
        lab.reported("ip1", new Report.Online()).reported("name", new Report.Online());
        assertThat(addresses(lab)).containsExactly("10.78.0.50");
        lab.offline().released();
        assertThat(addresses(lab)).as("it comes back there").containsExactly("10.78.0.50");
    }

    @Test
    void nameStandsForThoseOfItsAddressesThatAreOnline() throws IOException {
        var lab = new Lab().create(new ResourceKind.NetworkName("orders.fci.test", 5), Desired.ONLINE, true,
                "10.77.0.50", "10.78.0.50");
        lab.reported("ip0", new Report.Online()).reported("name", new Report.Online());
        assertThat(addresses(lab)).containsExactly("10.77.0.50");
        lab.reported("ip1", new Report.Online());
        assertThat(addresses(lab)).containsExactly("10.77.0.50", "10.78.0.50");
    }

    /// A node that was just asked and one that never was have the same state.
    @Test
    void everyNodeSaysTheSame() throws IOException {
        var lab = new Lab().create(new ResourceKind.NetworkName("orders.fci.test", 5), Desired.ONLINE, true,
                "10.77.0.50", "10.78.0.50");
        lab.reported("ip0", new Report.Online()).reported("name", new Report.Online());
        addresses(lab);
        lab.move();
        var fresh = new DnsAnswers(Lab.ZONE)
                .answer(Optional.of(lab.state()), true, query("orders.fci.test.", Type.A).toWire(),
                        Transport.UDP)
                .orElseThrow();
        assertThat(rdata(new Message(fresh), Section.ANSWER)).isEqualTo(addresses(lab));
    }

    @Test
    void nameStandsForAllItsAddressesIfThatIsWanted() throws IOException {
        var lab = new Lab().create(new ResourceKind.NetworkName("orders.fci.test", 5, true), Desired.ONLINE, true,
                "10.77.0.50", "10.78.0.50");
        lab.reported("ip0", new Report.Online()).reported("name", new Report.Online());
        assertThat(addresses(lab)).containsExactly("10.77.0.50", "10.78.0.50");
    }

    private List<String> addresses(Lab lab) throws IOException {
        return rdata(ask(lab, "orders.fci.test.", Type.A), Section.ANSWER);
    }

    @Test
    void nameGoesOnlyWithItsGroup() throws IOException {
        var lab = orders().offline().released();
        assertThat(addresses(lab)).as("its clients come back").containsExactly("10.77.0.50", "10.77.0.51");

        var reply = ask(lab.delete(), "orders.fci.test.", Type.A);

        assertThat(reply.getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(reply.getHeader().getFlag(Flags.AA)).isTrue();
        var soa = (SOARecord) reply.getSection(Section.AUTHORITY).getFirst();
        assertThat(soa.getMinimum()).isEqualTo(1);
        assertThat(soa.getTTL()).isEqualTo(1);
        assertThat(soa.getSerial()).isEqualTo(lab.state().revision());
    }

    /// Resolvers that asked too early shall not remember that there is no such name.
    @Test
    void groupThatWasNeverOnANodeHasANameWithoutAddresses() throws IOException {
        var lab = new Lab().create("orders.fci.test", 5, Desired.OFFLINE, "10.77.0.50");

        assertThat(ask(lab, "orders.fci.test.", Type.A).getRcode()).isEqualTo(Rcode.NOERROR);
        assertThat(addresses(lab)).isEmpty();
        assertThat(addresses(lab.online())).containsExactly("10.77.0.50");
    }

    @Test
    void otherTypesOfAKnownNameHaveNoData() throws IOException {
        var reply = ask(new Lab().create("orders.fci.test", 5, Desired.ONLINE, "10.77.0.50"), "orders.fci.test.",
                Type.AAAA);

        assertThat(reply.getRcode()).isEqualTo(Rcode.NOERROR);
        assertThat(reply.getSection(Section.ANSWER)).isEmpty();
        assertThat(reply.getSection(Section.AUTHORITY)).singleElement().isInstanceOf(SOARecord.class);
    }

    @Test
    void nameAboveAKnownOneExists() throws IOException {
        var lab = new Lab().create("orders.eu.fci.test", 5, Desired.ONLINE, "10.77.0.50");

        assertThat(ask(lab, "eu.fci.test.", Type.A).getRcode()).isEqualTo(Rcode.NOERROR);
        assertThat(ask(lab, "us.fci.test.", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(ask(lab, "a.orders.eu.fci.test.", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
    }

    @Test
    void topOfTheZoneHasItsServersWithTheirAddresses() throws IOException {
        var reply = ask(new Lab(), "fci.test.", Type.NS);

        assertThat(rdata(reply, Section.ANSWER)).containsExactly("n1.fci.test.", "n2.fci.test.");
        assertThat(rdata(reply, Section.ADDITIONAL)).containsExactly("10.77.0.11", "fd77:0:0:0:0:0:0:12");
        assertThat(rdata(ask(new Lab(), "fci.test.", Type.SOA), Section.ANSWER)).singleElement().asString()
                .startsWith("n1.fci.test. hostmaster.fci.test. ").endsWith(" 3600 600 86400 1");
        assertThat(rdata(ask(new Lab(), "n1.fci.test.", Type.A), Section.ANSWER)).containsExactly("10.77.0.11");
        assertThat(rdata(ask(new Lab(), "n2.fci.test.", Type.AAAA), Section.ANSWER))
                .containsExactly("fd77:0:0:0:0:0:0:12");
    }

    @Test
    void zoneServesItsOwnNamesOnly() throws IOException {
        assertThat(answers.serves("Orders.fci.test.")).isTrue();
        assertThat(answers.serves("orders.eu.fci.test")).isTrue();
        assertThat(answers.serves("orders.xfci.test")).isFalse();
        assertThat(answers.serves("orders.example.org")).isFalse();
        assertThat(answers.serves("-.fci.test")).isFalse();
        assertThat(answers.serves("")).isFalse();
        var lab = new Lab().create("orders.example.org", 5, Desired.ONLINE, "10.77.0.50");
        assertThat(ask(lab, "orders.example.org.", Type.A).getRcode()).isEqualTo(Rcode.REFUSED);
        assertThat(ask(lab, ".", Type.NS).getRcode()).isEqualTo(Rcode.REFUSED);
    }

    private int rcodeWithoutQuorum(Lab lab, String name, int type) throws IOException {
        // A remembered answer must not outlast the quorum.
        ask(lab, name, type);
        return new Message(answers.answer(Optional.of(lab.state()), false, query(name, type).toWire(), Transport.UDP)
                .orElseThrow()).getRcode();
    }

    @Test
    void fixedAddressesResolveWithoutAQuorum() throws IOException {
        var dualStack = new Lab().create(new ResourceKind.NetworkName("orders.fci.test", 5), Desired.ONLINE, true,
                "10.77.0.50", "fd77::50");
        for (var lab : List.of(orders(), dualStack, inTwoSubnets(true))) {
            for (int type : new int[]{Type.A, Type.AAAA, Type.MX}) {
                assertThat(rcodeWithoutQuorum(lab, "orders.fci.test.", type)).isEqualTo(Rcode.NOERROR);
            }
        }
        assertThat(rcodeWithoutQuorum(orders(), "n1.fci.test.", Type.A)).isEqualTo(Rcode.NOERROR);
        assertThat(rcodeWithoutQuorum(orders(), "fci.test.", Type.NS)).isEqualTo(Rcode.NOERROR);
    }

    @Test
    void answersThatMayHaveChangedAreRefusedWithoutAQuorum() throws IOException {
        for (var name : List.of("orders.fci.test.", "alias.fci.test.", "50.0.77.10.in-addr.arpa.", "new.fci.test.")) {
            assertThat(rcodeWithoutQuorum(inTwoSubnets(false), name, Type.ANY)).as(name).isEqualTo(Rcode.REFUSED);
        }
        var neverStarted = new Lab().create("orders.fci.test", 5, Desired.OFFLINE, "10.77.0.50");
        assertThat(rcodeWithoutQuorum(neverStarted, "orders.fci.test.", Type.A)).isEqualTo(Rcode.REFUSED);
    }

    private static Lab inTwoSubnets(boolean registerAll) {
        return new Lab(List.of("10.77.0.0/24"), List.of("10.78.0.0/24")).create(
                new ResourceKind.NetworkName("orders.fci.test", 5, registerAll, List.of("alias.fci.test"), true),
                Desired.ONLINE, true, "10.77.0.50", "10.78.0.50");
    }

    @Test
    void nodeThatMayKnowTooLittleSaysSo() throws IOException {
        var reply = ask(Optional.empty(), query("orders.fci.test.", Type.A), Transport.UDP);
        assertThat(reply.getRcode()).isEqualTo(Rcode.REFUSED);
        assertThat(reply.getHeader().getFlag(Flags.AA)).isFalse();

        assertThat(ask(Optional.empty(), query("example.org.", Type.A), Transport.UDP).getRcode())
                .isEqualTo(Rcode.REFUSED);
    }

    @Test
    void transfersAndOtherClassesAreRefused() throws IOException {
        for (var transport : Transport.values()) {
            for (var type : new int[]{Type.AXFR, Type.IXFR}) {
                assertThat(ask(Optional.of(new Lab().state()), query("fci.test.", type), transport).getRcode())
                        .isEqualTo(Rcode.REFUSED);
            }
        }
        var chaos = Message.newQuery(Record.newRecord(Name.fromString("fci.test."), Type.TXT, DClass.CH));
        assertThat(ask(Optional.of(new Lab().state()), chaos, Transport.UDP).getRcode()).isEqualTo(Rcode.REFUSED);
    }

    @Test
    void otherOperationsAreNotImplementedAndAreEchoed() throws IOException {
        for (var opcode : new int[]{Opcode.STATUS, Opcode.NOTIFY, Opcode.UPDATE, 15}) {
            var query = query("fci.test.", Type.SOA);
            query.getHeader().setOpcode(opcode);

            var reply = ask(Optional.of(new Lab().state()), query, Transport.UDP);

            assertThat(reply.getRcode()).isEqualTo(Rcode.NOTIMP);
            assertThat(reply.getHeader().getOpcode()).isEqualTo(opcode);
        }
    }

    @Test
    void malformedQueriesAreCalledSo() throws IOException {
        var lab = Optional.of(new Lab().state());
        var good = query("orders.fci.test.", Type.A).toWire();
        var cut = Arrays.copyOf(good, good.length - 2);
        assertThat(new Message(answers.answer(lab, true, cut, Transport.UDP).orElseThrow()).getRcode())
                .isEqualTo(Rcode.FORMERR);

        var two = query("orders.fci.test.", Type.A);
        two.addRecord(Record.newRecord(Name.fromString("x.fci.test."), Type.A, DClass.IN), Section.QUESTION);
        assertThat(ask(lab, two, Transport.UDP).getRcode()).isEqualTo(Rcode.FORMERR);
        assertThat(ask(lab, new Message(7), Transport.UDP).getRcode()).isEqualTo(Rcode.FORMERR);

        var options = query("orders.fci.test.", Type.A);
        options.addRecord(new OPTRecord(1232, 0, 0), Section.ADDITIONAL);
        options.addRecord(new OPTRecord(1232, 0, 0), Section.ADDITIONAL);
        assertThat(ask(lab, options, Transport.UDP).getRcode()).isEqualTo(Rcode.FORMERR);
    }

    @Test
    void fragmentsAndAnswersGetNoAnswer() throws IOException {
        var lab = Optional.of(new Lab().state());
        assertThat(answers.answer(lab, true, new byte[11], Transport.UDP)).isEmpty();

        var answer = query("orders.fci.test.", Type.A);
        answer.getHeader().setFlag(Flags.QR);
        assertThat(answers.answer(lab, true, answer.toWire(), Transport.UDP)).isEmpty();
    }

    @Test
    void extensionOfVersionZeroIsSpokenAndNoOther() throws IOException {
        var plain = query("orders.fci.test.", Type.A);
        assertThat(ask(Optional.of(orders().state()), plain, Transport.UDP).getOPT()).isNull();

        var zero = query("orders.fci.test.", Type.A);
        zero.addRecord(new OPTRecord(4096, 0, 0, 0x8000), Section.ADDITIONAL);
        var opt = ask(Optional.of(orders().state()), zero, Transport.UDP).getOPT();
        assertThat(opt.getPayloadSize()).isEqualTo(1232);
        assertThat(opt.getFlags()).isEqualTo(0x8000);

        var one = query("orders.fci.test.", Type.A);
        one.addRecord(new OPTRecord(4096, 0, 1), Section.ADDITIONAL);
        var reply = ask(Optional.of(orders().state()), one, Transport.UDP);
        assertThat(reply.getRcode()).isEqualTo(Rcode.BADVERS);
        assertThat(reply.getOPT().getVersion()).isZero();
        assertThat(reply.getSection(Section.ANSWER)).isEmpty();
    }

    @Test
    void answerTooLongForTheTransportIsMarkedAsCut() throws IOException {
        var many = IntStream.range(0, 60).mapToObj(i -> "fd77::1:" + Integer.toHexString(i)).toArray(String[]::new);
        var state = Optional.of(new Lab().create("orders.fci.test", 5, Desired.ONLINE, many).state());
        var plain = query("orders.fci.test.", Type.AAAA);
        var greedy = query("orders.fci.test.", Type.AAAA);
        greedy.addRecord(new OPTRecord(65_535, 0, 0), Section.ADDITIONAL);

        var small = answers.answer(state, true, plain.toWire(), Transport.UDP).orElseThrow();
        var larger = answers.answer(state, true, greedy.toWire(), Transport.UDP).orElseThrow();
        var whole = answers.answer(state, true, plain.toWire(), Transport.TCP).orElseThrow();

        assertThat(small).hasSizeLessThanOrEqualTo(512);
        assertThat(new Message(small).getHeader().getFlag(Flags.TC)).isTrue();
        assertThat(larger).hasSizeLessThanOrEqualTo(1232);
        assertThat(new Message(larger).getHeader().getFlag(Flags.TC)).isTrue();
        assertThat(new Message(larger).getOPT()).isNotNull();
        assertThat(new Message(whole).getHeader().getFlag(Flags.TC)).isFalse();
        assertThat(new Message(whole).getSection(Section.ANSWER)).hasSize(60);
    }

    @Test
    void flagsThatBelongToTheClientComeBack() throws IOException {
        var query = query("orders.fci.test.", Type.A);
        query.getHeader().setFlag(Flags.CD);

        var header = ask(Optional.of(orders().state()), query, Transport.UDP).getHeader();

        assertThat(header.getFlag(Flags.RD)).isTrue();
        assertThat(header.getFlag(Flags.CD)).isTrue();
        assertThat(header.getFlag(Flags.AD)).isFalse();
    }
}
