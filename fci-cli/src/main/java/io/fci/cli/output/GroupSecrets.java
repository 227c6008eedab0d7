package io.fci.cli.output;

import io.fci.client.NotFoundException;
import io.fci.v1.Group;
import io.fci.v1.Resource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The values in a group that are called like secrets. What is printed says where each is stored instead, so that it can be edited and
/// given back, also under other names.
public final class GroupSecrets {
    /// A copy of the pattern in the guard's `SecretNames`; `GroupSecretsTest` keeps the two equal.
    static final Pattern NAME = Pattern.compile("PASS|PWD|SECRET|TOKEN|KEY|CREDENTIAL|AUTH$",
            Pattern.CASE_INSENSITIVE);
    private static final Pattern REFERENCE = Pattern.compile("\\(secret ([^/ ]+)/[^/ ]+/.+\\)");
    /// A comma within the value of a mount option is quoted or doubled.
    private static final Pattern OPTION = Pattern.compile("(?<![^,=])([^,=]++)=((?:\"[^\"]*\"|[^,]|,,)*+)");
    /// Shorter values stand in every text, and where they were taken out would give them away.
    private static final int SHORTEST_IN_TEXT = 4;

    private GroupSecrets() {}

    private record Setting(String group, String resource, String name, String value) {
        boolean isSecret() {
            return !value.isEmpty() && NAME.matcher(name).find();
        }

        String reference() {
            return "(secret " + group + "/" + resource + "/" + name + ")";
        }
    }

    public static Group hidden(Group group) {
        return changed(group, setting -> setting.isSecret() ? setting.reference() : setting.value());
    }

    /// @param stored a group of the cluster by its name; not asked unless something was hidden
    /// @throws IllegalArgumentException the cluster does not have one of them
    public static Group restored(Group group, Function<String, Group> stored) {
        var known = new HashMap<String, Map<String, String>>();
        return changed(group, setting -> {
            var reference = REFERENCE.matcher(setting.value());
            if (!reference.matches()) {
                return setting.value();
            }
            try {
                var secrets = known.computeIfAbsent(reference.group(1), stored.andThen(GroupSecrets::byReference));
                return Optional.ofNullable(secrets.get(setting.value()))
                        .orElseThrow(() -> new IllegalArgumentException(gone(setting)));
            } catch (NotFoundException e) {
                throw new IllegalArgumentException(gone(setting), e);
            }
        });
    }

    private static String gone(Setting setting) {
        return setting.name() + " of resource '" + setting.resource() + "' is " + setting.value()
                + ", which this cluster does not have; write its value there, as 'fci get group -o json' prints it";
    }

    /// Takes them out of a line that a process of the group printed, the longest first, as one may contain another.
    public static UnaryOperator<String> hiding(Group group) {
        var values = byReference(group).values().stream().flatMap(String::lines).map(String::strip)
                .filter(value -> value.length() >= SHORTEST_IN_TEXT)
                .sorted(Comparator.comparingInt(String::length).reversed()).toList();
        return line -> {
            var shown = line;
            for (var value : values) {
                shown = shown.replace(value, "***");
            }
            return shown;
        };
    }

    private static Map<String, String> byReference(Group group) {
        var secrets = new HashMap<String, String>();
        changed(group, setting -> {
            if (setting.isSecret()) {
                secrets.put(setting.reference(), setting.value());
            }
            return setting.value();
        });
        return secrets;
    }

    private static Group changed(Group group, Function<Setting, String> change) {
        if (!group.hasSpec()) {
            return group;
        }
        var next = group.toBuilder();
        for (var resource : next.getSpecBuilder().getResourcesBuilderList()) {
            change(resource, (name, value) -> change.apply(
                    new Setting(ShortNames.of(group.getName()), resource.getId(), name, value)));
        }
        return next.build();
    }

    private static void change(Resource.Builder resource, BinaryOperator<String> change) {
        if (resource.hasProcess()) {
            resource.getProcess().getEnvironmentMap().forEach(
                    (name, value) -> resource.getProcessBuilder().putEnvironment(name, change.apply(name, value)));
        } else if (resource.hasReplicated()) {
            resource.getReplicated().getProcess().getEnvironmentMap()
                    .forEach((name, value) -> resource.getReplicatedBuilder()
                            .getProcessBuilder().putEnvironment(name, change.apply(name, value)));
        } else if (resource.hasOcf()) {
            // Agents that mount take their options under that name.
            resource.getOcf().getParametersMap().forEach((name, value) -> resource.getOcfBuilder().putParameters(name,
                    name.equals("options") ? options(value, change) : change.apply(name, value)));
        } else if (resource.hasPostgresql()) {
            resource.getPostgresql().getParametersMap().forEach(
                    (name, value) -> resource.getPostgresqlBuilder().putParameters(name, change.apply(name, value)));
        } else if (resource.hasCustom()) {
            resource.getCustom().getParametersMap().forEach(
                    (name, value) -> resource.getCustomBuilder().putParameters(name, change.apply(name, value)));
        } else if (resource.hasFileSystem()) {
            resource.getFileSystemBuilder().setOptions(options(resource.getFileSystem().getOptions(), change));
        }
    }

    private static String options(String options, BinaryOperator<String> change) {
        return OPTION.matcher(options).replaceAll(option -> Matcher.quoteReplacement(
                option.group(1) + "=" + change.apply("options." + option.group(1), option.group(2))));
    }
}
