package io.fci.dns.server;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import org.xbill.DNS.DNSInput;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// Bytes read as a query. No option changes an answer of this server, so a query is read without them when the codec does not
/// understand one: `dig +subnet=0` sends a subnet of no address family.
final class Queries {
    private static final int QUESTION_AFTER_NAME = 4;
    private static final int TTL = 4;

    private Queries() {}

    /// Empty: it is no query, whatever its options are.
    static Optional<Message> parsed(byte[] query) {
        return read(query).or(() -> withoutOptions(query).flatMap(Queries::read));
    }

    /// The codec rejects bytes with checked and unchecked exceptions alike.
    private static Optional<Message> read(byte[] query) {
        try {
            return Optional.of(new Message(query));
        } catch (IOException | RuntimeException e) {
            return Optional.empty();
        }
    }

    private static Optional<byte[]> withoutOptions(byte[] query) {
        try {
            var header = new Header(query);
            var in = new DNSInput(query);
            in.jump(Header.LENGTH);
            for (int i = 0; i < header.getCount(Section.QUESTION); i++) {
                new Name(in);
                in.jump(in.current() + QUESTION_AFTER_NAME);
            }
            int records = header.getCount(Section.ANSWER) + header.getCount(Section.AUTHORITY)
                    + header.getCount(Section.ADDITIONAL);
            for (int i = 0; i < records; i++) {
                new Name(in);
                int type = in.readU16();
                in.readU16();
                in.jump(in.current() + TTL);
                int length = in.readU16();
                if (type == Type.OPT) {
                    var out = new ByteArrayOutputStream(query.length);
                    out.write(query, 0, in.current() - 2);
                    out.write(new byte[2]);
                    int after = in.current() + length;
                    out.write(query, after, query.length - after);
                    return Optional.of(out.toByteArray());
                }
                in.jump(in.current() + length);
            }
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            return Optional.empty();
        }
    }
}
