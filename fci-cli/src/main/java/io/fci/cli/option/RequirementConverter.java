package io.fci.cli.option;

import io.fci.v1.Requirement;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses a requirement: a health check, or unit:haproxy, link:eth1, gateway:192.0.2.1, group:db. It may follow NAME=.
final class RequirementConverter implements ITypeConverter<Requirement> {
    static final String FORMS = "tcp:PORT, http:PORT/PATH, https:PORT/PATH, grpc:PORT[/SERVICE], exec:COMMAND,"
            + " unit:UNIT, link:INTERFACE, gateway:ADDRESS, group:GROUP, local:GROUP or standby:GROUP";
    private static final Pattern NAMED = Pattern.compile("([^:=]+)=(.*)", Pattern.DOTALL);
    private static final List<String> SHELL_OPERATORS = List.of("|", "|&", "||", "&&", "&", ";", "<", ">", ">>", "2>",
            "2>&1", ">/dev/null", "2>/dev/null");

    @Override
    public Requirement convert(String text) {
        var named = NAMED.matcher(text);
        return named.matches() ? check(named.group(2)).toBuilder().setName(named.group(1)).build() : check(text);
    }

    private static Requirement check(String text) {
        var parts = text.split(":", 2);
        if (parts.length < 2 || parts[1].isBlank()) {
            throw malformed(text);
        }
        var checks = new CheckConverter();
        var result = Requirement.newBuilder();
        return (switch (parts[0]) {
            case "tcp" -> result.setTcp(checks.convert(text).getTcp());
            case "http", "https" -> result.setHttp(checks.convert(text).getHttp());
            case "grpc" -> result.setGrpc(checks.convert(text).getGrpc());
            case "exec" -> result.setExec(program(checks.convert(text).getExec().getCommandList()));
            case "unit" -> result.setUnitActive(parts[1]);
            case "link" -> result.setLink(parts[1]);
            case "gateway" -> result.setGateway(parts[1]);
            case "group" -> result.setGroup(Requirement.OnlineGroup.newBuilder().setName(parts[1]).setAnywhere(true));
            case "local", "standby" -> result.setGroup(
                    Requirement.OnlineGroup.newBuilder().setName(parts[1]).setStandby(parts[0].equals("standby")));
            default -> throw malformed(text);
        }).build();
    }

    /// Many programs ignore extra arguments, so a pipeline would pass on every node.
    private static Requirement.Exec program(List<String> command) {
        for (var word : command) {
            if (SHELL_OPERATORS.contains(word)) {
                throw new TypeConversionException(
                        "'" + word + "' needs a shell; write exec:/bin/sh -c \"COMMAND\"");
            }
        }
        return Requirement.Exec.newBuilder().addAllCommand(command).build();
    }

    private static TypeConversionException malformed(String text) {
        return new TypeConversionException("'" + text + "' is not a requirement; write " + FORMS);
    }
}
