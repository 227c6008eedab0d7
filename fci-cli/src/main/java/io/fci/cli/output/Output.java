package io.fci.cli.output;

import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// The `-o` option.
public final class Output {
    @Option(names = {"-o",
            "--output"}, paramLabel = "table|json|name", converter = FormatName.class, completionCandidates = FormatName.class, description = "Output format: table (default), json, or name for shell scripts.")
    private Format format = Format.TABLE;

    public enum Format {
        TABLE, JSON, NAME
    }

    public Format format() {
        return format;
    }

    static final class FormatName implements ITypeConverter<Format>, Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return List.of("table", "json", "name").iterator();
        }

        @Override
        public Format convert(String value) {
            for (var format : Format.values()) {
                if (format.name().toLowerCase(Locale.ROOT).equals(value)) {
                    return format;
                }
            }
            throw new TypeConversionException("'" + value + "' is not table, json or name");
        }
    }
}
