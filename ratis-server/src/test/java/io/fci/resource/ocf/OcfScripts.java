package io.fci.resource.ocf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;

/// Small shell programs in the place of OCF agents, below a directory of their own. Each appends its name to a file when it is run.
public record OcfScripts(Path root) {
    /// Speaks as agents do, with everything that they have.
    public static final String GOOD = """
            [ "$#" = 1 ] && [ "$1" = meta-data ] || exit 3
            cat <<XML
            <?xml version="1.0"?>
            <!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
            <resource-agent name="good" version="2.1">
            <version>1.0</version>
            <longdesc lang="en">Much that nobody reads.</longdesc>
            <shortdesc lang="en">Manages
              something good</shortdesc>
            <parameters>
            <parameter name="size" unique="0" required="1">
            <longdesc lang="en">How large it is.</longdesc><shortdesc lang="en">Size &amp; more</shortdesc>
            <content type="integer"/></parameter>
            <parameter name="admin_password"><shortdesc lang="en">Of the administrator</shortdesc>
            <content type="string" default="guest"/></parameter>
            <parameter name="state"><shortdesc lang="en">State file</shortdesc>
            <content type="string" default="$OCF_ROOT/state"/></parameter>
            </parameters>
            <actions><action name="start" timeout="120s"/><action name="stop" timeout="20"/>
            <action name="monitor" timeout="30s" interval="10s"/><action name="monitor" timeout="40s" role="Promoted"/>
            <action name="meta-data"/></actions>
            </resource-agent>
            XML
            """;

    public void write(String agent, String text) throws IOException {
        var file = root.resolve("resource.d").resolve(agent.replace(':', '/'));
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\necho " + agent + " >> \"$OCF_ROOT/ran\"\n" + text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    public List<String> ran() throws IOException {
        var file = root.resolve("ran");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    public InstalledAgents installed() {
        return new InstalledAgents(root, Duration.ofSeconds(30));
    }
}
