package io.fci.resource.exec;

import java.io.StringReader;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/// What an agent says about itself. Fence agents and those of the Open Cluster Framework do it in the same way.
///
/// @param version of the agent; empty: it does not say
/// @param description one line; empty: it does not say
/// @param parameters that it knows, by name, in its own order
/// @param actions that it can do, in its own order, each with the time that it advises; empty: it advises none
/// @param isFabric it cuts a machine off from something: `on` is then what the machine does when it comes back
public record Metadata(String version, String description, SequencedMap<String, Parameter> parameters,
        SequencedMap<String, String> actions, boolean isFabric) {
    private static final int MOST_NAMES = 1_000;
    private static final int MOST_WORDS = 2_000;

    public Metadata {
        parameters = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(parameters));
        actions = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(actions));
    }

    public boolean can(String action) {
        return actions.containsKey(action);
    }

    public static Metadata parse(String xml) throws ProgramFailed {
        var factory = XMLInputFactory.newDefaultFactory();
        // No document type, so no entity and no file that one could name.
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        Metadata read;
        try {
            var reader = factory.createXMLStreamReader(new StringReader(xml.strip()));
            read = read(reader);
            reader.close();
        } catch (XMLStreamException e) {
            throw new ProgramFailed("the agent's metadata is not valid XML", e);
        }
        if (read.actions().isEmpty()) {
            throw new ProgramFailed("the agent's metadata lists no actions");
        }
        return read;
    }

    private static Metadata read(XMLStreamReader reader) throws XMLStreamException {
        var version = "";
        var description = "";
        var parameters = new LinkedHashMap<String, Parameter>();
        var actions = new LinkedHashMap<String, String>();
        boolean fabric = false;
        while (reader.hasNext() && parameters.size() + actions.size() < MOST_NAMES) {
            if (reader.next() == XMLStreamConstants.START_ELEMENT) {
                var name = attribute(reader, "name");
                switch (reader.getLocalName()) {
                    case "resource-agent" -> {
                        version = attribute(reader, "version");
                        description = attribute(reader, "shortdesc");
                    }
                    case "shortdesc" -> description = text(reader);
                    case "parameter" -> parameters.put(name, parameter(reader, name));
                    case "action" -> {
                        // What follows under the same name is for promoted ones, or for a deeper look.
                        actions.putIfAbsent(name, attribute(reader, "timeout"));
                        fabric |= name.equals("on") && attribute(reader, "automatic").equals("1");
                    }
                    default -> {
                    }
                }
            }
        }
        // Of what has no name.
        parameters.remove("");
        actions.remove("");
        return new Metadata(version, description, parameters, actions, fabric);
    }

    /// Reads to the end of the element.
    private static Parameter parameter(XMLStreamReader reader, String name) throws XMLStreamException {
        boolean required = Set.of("1", "true").contains(attribute(reader, "required"));
        var type = "";
        var usual = "";
        var description = "";
        var words = new StringBuilder();
        while (reader.next() != XMLStreamConstants.END_ELEMENT) {
            if (reader.isStartElement()) {
                var element = reader.getLocalName();
                if (element.equals("content")) {
                    type = attribute(reader, "type");
                    usual = attribute(reader, "default");
                }
                var said = text(reader);
                description = element.equals("shortdesc") ? said : description;
                words.append(said).append(' ');
            }
        }
        return new Parameter(name, required, type, usual, description, words.toString().strip());
    }

    /// All of the element, to its end, in one line.
    private static String text(XMLStreamReader reader) throws XMLStreamException {
        var text = new StringBuilder();
        for (int depth = 1; depth > 0;) {
            switch (reader.next()) {
                case XMLStreamConstants.START_ELEMENT -> depth++;
                case XMLStreamConstants.END_ELEMENT -> depth--;
                case XMLStreamConstants.CHARACTERS -> {
                    if (text.length() < MOST_WORDS) {
                        text.append(reader.getText());
                    }
                }
                default -> {
                }
            }
        }
        return line(text.toString());
    }

    /// Empty if it is not there.
    private static String attribute(XMLStreamReader reader, String name) {
        var value = reader.getAttributeValue(null, name);
        return value == null ? "" : line(value);
    }

    /// Nothing that a terminal would take for an order.
    private static String line(String text) {
        return text.replaceAll("[\\s\\p{Cc}]+", " ").strip();
    }
}
