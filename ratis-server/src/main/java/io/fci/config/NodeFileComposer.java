package io.fci.config;

import java.util.Optional;
import java.util.function.Supplier;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.exceptions.ComposerException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/// Composes YAML with anchors and merge keys, and refuses input that would overflow the stack.
final class NodeFileComposer extends Composer {
    private static final int MAX_DEPTH = 32;

    private int depth;

    NodeFileComposer(LoadSettings settings, String text) {
        super(settings, new ParserImpl(settings, new StreamReader(settings, text)));
    }

    @Override
    protected SequenceNode composeSequenceNode(Optional<Anchor> anchor) {
        return nested(() -> super.composeSequenceNode(anchor));
    }

    @Override
    protected Node composeMappingNode(Optional<Anchor> anchor) {
        return nested(() -> super.composeMappingNode(anchor));
    }

    /// Called for each mapping that a merge key copies.
    @Override
    protected MappingNode asMappingNode(Node node) {
        if (node.isRecursive() || !(node instanceof MappingNode mapping)) {
            throw new ComposerException("<< needs a mapping that does not contain itself", node.getStartMark());
        }
        return mapping;
    }

    private <T> T nested(Supplier<T> collection) {
        if (++depth > MAX_DEPTH) {
            throw new ComposerException("nested more than " + MAX_DEPTH + " levels deep",
                    parser.peekEvent().getStartMark());
        }
        var result = collection.get();
        depth--;
        return result;
    }
}
