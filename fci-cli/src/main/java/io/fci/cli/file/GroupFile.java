package io.fci.cli.file;

import com.google.gson.Gson;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.fci.v1.Group;
import io.fci.v1.ObjectMeta;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;

/// A group as people write it: YAML or JSON (which is YAML, too) with the names of the API's fields, as `fci get group -o json`
/// prints it. What only the server sets is left out of it when it is read.
public final class GroupFile {
    /// An invisible character next to YAML syntax, where a space was meant. Text copied from web pages often has them.
    private static final Pattern FALSE_SPACE = Pattern
            .compile("(?<![^ :,\\[{-])[\\p{Zs}\\p{Cf}&&[^ ]]|[\\p{Zs}\\p{Cf}&&[^ ]](?![^ :,#\\]}])");

    private GroupFile() {}

    /// @throws IllegalArgumentException with one sentence that names the file and the place
    public static Group read(Path file) {
        return parsed(file).clearStatus().clearMeta().build();
    }

    /// The same for a group that is to be changed: the etag says of which generation the file tells.
    public static Group readWithEtag(Path file) {
        var group = parsed(file).clearStatus();
        var etag = group.getMeta().getEtag();
        return group.setMeta(ObjectMeta.newBuilder().setEtag(etag)).build();
    }

    private static Group.Builder parsed(Path file) {
        var text = "";
        try {
            text = BoundedYaml.text(file);
            return group(BoundedYaml.parse(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + " " + e.getMessage() + falseSpace(text), e);
        }
    }

    static Group.Builder group(Optional<Node> root) {
        if (!(root.orElse(null) instanceof MappingNode mapping)) {
            throw new IllegalArgumentException("is not a group: it holds no fields");
        }
        var group = Group.newBuilder();
        try {
            JsonFormat.parser().merge(new Gson().toJson(TypedYaml.read(mapping, Group.getDescriptor())), group);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("is not a group: " + BoundedYaml.excerpt(e.getMessage()), e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("is not a group: " + e.getMessage(), e);
        }
        return group;
    }

    static String falseSpace(String text) {
        var lines = text.lines().iterator();
        for (int number = 1; lines.hasNext(); number++) {
            var line = lines.next();
            var found = FALSE_SPACE.matcher(line);
            if (!line.stripLeading().startsWith("#") && found.find()) {
                int character = found.group().codePointAt(0);
                return String.format(Locale.ROOT, "; line %d has a character that looks like a space (U+%04X, %s):"
                        + " retype it", number, character, Character.getName(character).toLowerCase(Locale.ROOT));
            }
        }
        return "";
    }
}
