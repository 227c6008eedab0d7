package io.fci.resource.ocf;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds OCF agents that call Pacemaker's commands. Their metadata does not say so, so their scripts are searched.
public final class PacemakerCalls {
    private static final Logger LOG = LoggerFactory.getLogger(PacemakerCalls.class);
    private static final int MAX_SCRIPT_BYTES = 512 << 10;
    /// A name before a full stop is part of a description.
    private static final Pattern COMMAND = Pattern.compile("\\b(crm_(attribute|failcount|master|mon|node|resource"
            + "|simulate|standby|ticket)|attrd_updater|cibadmin|ocf_promotion_score)\\b(?!\\.)");
    /// As of resource-agents 4.12, these need the commands only in optional modes, such as replication.
    private static final Set<String> OPTIONAL = Set.of("heartbeat:SAPInstance", "heartbeat:VirtualDomain",
            "heartbeat:Xen", "heartbeat:db2", "heartbeat:mysql", "heartbeat:pgsql", "heartbeat:redis");

    private PacemakerCalls() {}

    /// False for a script that only root may read: the result is a hint, and must not hide the agent.
    static boolean foundIn(Path script) {
        try (var in = Files.newInputStream(script)) {
            return new String(in.readNBytes(MAX_SCRIPT_BYTES), StandardCharsets.ISO_8859_1).lines()
                    .anyMatch(line -> !line.stripLeading().startsWith("#") && COMMAND.matcher(line).find());
        } catch (IOException e) {
            LOG.info("Cannot search an OCF agent for Pacemaker commands: agent={} error={}", script, e.toString());
            return false;
        }
    }

    /// Whether the agent is known to manage a single instance without them.
    public static boolean areOptional(String agent) {
        return OPTIONAL.contains(agent);
    }
}
