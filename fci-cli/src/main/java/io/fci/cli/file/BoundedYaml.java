package io.fci.cli.file;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;
import org.snakeyaml.engine.v2.comments.CommentLine;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.exceptions.ComposerException;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/// Parses YAML or JSON with anchors and merge keys, within limits that protect the stack and the heap.
public final class BoundedYaml extends Composer {
    static final Path STANDARD_INPUT = Path.of("-");
    /// Indentation, escapes and the status make the JSON of a group several times larger than the group.
    private static final int MAX_BYTES = 4 << 20;
    private static final int MAX_DEPTH = 32;
    private static final int MAX_NODES = 300_000;

    private int depth;
    private int nodes;

    private BoundedYaml(LoadSettings settings, String text) {
        super(settings, new ParserImpl(settings, new StreamReader(settings, text)));
    }

    /// Reads UTF-8, or the encoding that a byte-order mark selects. The name `-` means standard input.
    ///
    /// @throws IllegalArgumentException with a message that follows the file name
    public static String text(Path file) {
        // The size of a pipe is not known in advance.
        try (var in = file.equals(STANDARD_INPUT) ? System.in : Files.newInputStream(file)) {
            var bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IllegalArgumentException("is too large: it has more than " + MAX_BYTES + " bytes");
            }
            return new YamlUnicodeReader(new ByteArrayInputStream(bytes)).readAllAsString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("is not UTF-8 text; save it as UTF-8", e);
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot be read: " + switch (e) {
                case NoSuchFileException _ -> "no such file";
                case AccessDeniedException _ -> "permission denied";
                default -> e.getMessage();
            }, e);
        }
    }

    /// @throws IllegalArgumentException with a message that follows the file name
    public static Optional<Node> parse(String text) {
        return withShortErrors(() -> of(text).getSingleNode());
    }

    /// Like [#parse], for each document that is not empty. The limit on values applies to each.
    static void parseEach(String text, Consumer<Node> document) {
        var yaml = withShortErrors(() -> of(text));
        while (withShortErrors(yaml::hasNext)) {
            yaml.nodes = 0;
            var root = withShortErrors(yaml::next);
            if (!(root instanceof ScalarNode scalar && scalar.getValue().isEmpty())) {
                document.accept(root);
            }
        }
    }

    private static BoundedYaml of(String text) {
        // One buffer for the whole text: with a small one, scanning a long value takes quadratic time.
        var settings = LoadSettings.builder().setBufferSize(text.length() + 2).setCodePointLimit(MAX_BYTES)
                .setMaxAliasesForCollections(MAX_NODES).build();
        return new BoundedYaml(settings, text);
    }

    private static <T> T withShortErrors(Supplier<T> parsing) {
        try {
            return parsing.get();
        } catch (MarkedYamlEngineException e) {
            var line = e.getProblemMark().map(mark -> "line " + (mark.getLine() + 1) + ": ").orElse("");
            var context = e.getContext() == null || e.getContext().isEmpty() ? "" : e.getContext() + ", ";
            throw new IllegalArgumentException("is not YAML: " + line + excerpt(context + e.getProblem()), e);
        } catch (YamlEngineException e) {
            throw new IllegalArgumentException("is not YAML: " + excerpt(e.getMessage()), e);
        }
    }

    /// Makes input fit for a one-line message. Keeps the end, where messages have their advice.
    public static String excerpt(String text) {
        var line = text.length() <= 200 ? text : text.substring(0, 80) + "..." + text.substring(text.length() - 80);
        return line.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]+", " ");
    }

    @Override
    protected Node composeScalarNode(Optional<Anchor> anchor, List<CommentLine> comments) {
        count(1);
        return super.composeScalarNode(anchor, comments);
    }

    @Override
    protected SequenceNode composeSequenceNode(Optional<Anchor> anchor) {
        return nested(() -> super.composeSequenceNode(anchor));
    }

    @Override
    protected Node composeMappingNode(Optional<Anchor> anchor) {
        return nested(() -> super.composeMappingNode(anchor));
    }

    /// The core schema would recognise merge keys, but would also turn the arguments `~` and `NULL` into nulls.
    @Override
    protected Node composeKeyNode(MappingNode parent) {
        var key = super.composeKeyNode(parent);
        if (key instanceof ScalarNode scalar && scalar.isPlain() && scalar.getValue().equals("<<")) {
            key.setTag(Tag.MERGE);
        }
        return key;
    }

    /// Called for each mapping that a merge key copies.
    @Override
    protected MappingNode asMappingNode(Node node) {
        if (node.isRecursive() || !(node instanceof MappingNode mapping)) {
            throw new ComposerException("<< needs a mapping that does not contain itself", node.getStartMark());
        }
        count(mapping.getValue().size());
        return mapping;
    }

    private <T> T nested(Supplier<T> collection) {
        count(1);
        if (++depth > MAX_DEPTH) {
            throw new IllegalArgumentException("is nested more than " + MAX_DEPTH + " levels deep"
                    + parser.peekEvent().getStartMark().map(mark -> " in line " + (mark.getLine() + 1)).orElse(""));
        }
        var result = collection.get();
        depth--;
        return result;
    }

    private void count(int more) {
        nodes += more;
        if (nodes > MAX_NODES) {
            throw new IllegalArgumentException("is too large: it has more than " + MAX_NODES + " values");
        }
    }
}
