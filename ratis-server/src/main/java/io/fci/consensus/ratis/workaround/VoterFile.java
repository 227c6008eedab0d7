package io.fci.consensus.ratis.workaround;

import io.fci.config.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/// The file `raft-meta.conf`, which holds the voters once a snapshot has replaced their log entry. Ratis cannot start
/// if it is unreadable, and runs without voters if it is empty.
public final class VoterFile {
    private final Path file;

    /// @param log the directory of the log and its snapshots
    public VoterFile(Path log) {
        this.file = log.resolve(RaftStorageDirectory.CURRENT_DIR_NAME).resolve("raft-meta.conf");
    }

    public boolean exists() {
        return Files.exists(file);
    }

    public boolean isDamaged() throws IOException {
        return exists() && read().isEmpty();
    }

    /// Empty if the file is missing or damaged.
    Optional<LogEntryProto> read() throws IOException {
        try {
            return exists()
                    ? Optional.of(LogEntryProto.parseFrom(Files.readAllBytes(file)))
                            .filter(entry -> entry.getConfigurationEntry().getPeersCount() > 0)
                    : Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    /// @param voters the address of each Raft ID
    public void write(TermIndex position, Map<String, String> voters) throws IOException {
        var entry = LogEntryProto.newBuilder().setTerm(position.getTerm()).setIndex(position.getIndex());
        voters.forEach((id, address) -> entry.getConfigurationEntryBuilder().addPeers(RaftPeerProto.newBuilder()
                .setId(ByteString.copyFromUtf8(id)).setAddress(address).setStartupRole(RaftPeerRole.FOLLOWER)));
        DurableFiles.write(file, entry.build().toByteArray());
    }

    /// Until it has applied a list of voters, Ratis stores the first ones, and refuses to start with others. FCI takes
    /// them from the configuration file, in which an operator may have corrected a name.
    public void forgetFirstVoters() throws IOException {
        Files.deleteIfExists(file.resolveSibling("raft-meta.bootstrap"));
    }

    public void delete() throws IOException {
        Files.deleteIfExists(file);
    }
}
