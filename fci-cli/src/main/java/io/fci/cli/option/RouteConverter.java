package io.fci.cli.option;

import io.fci.v1.Route;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses a route in the style of `ip route`: "192.0.2.0/24 via 10.77.0.1 metric 50".
final class RouteConverter implements ITypeConverter<Route> {
    static final String FORM = "DESTINATION [via GATEWAY] [dev INTERFACE] [metric N] [table N] [source]";

    @Override
    public Route convert(String text) {
        var words = List.of(text.strip().split("\\s+", -1)).iterator();
        var route = Route.newBuilder().setDestination(words.next());
        var seen = new HashSet<String>();
        while (words.hasNext()) {
            var key = words.next();
            if (!seen.add(key)) {
                throw malformed("'" + key + "' is given twice");
            }
            switch (key) {
                case "via" -> route.setGateway(value(key, words));
                case "dev" -> route.setInterface(value(key, words));
                case "metric" -> route.setMetric(number(key, words));
                case "table" -> route.setTable(number(key, words));
                case "source" -> route.setSource(true);
                default -> throw malformed("'" + key + "' is not part of a route");
            }
        }
        return route.build();
    }

    private static String value(String key, Iterator<String> words) {
        if (!words.hasNext()) {
            throw malformed("'" + key + "' needs a value");
        }
        return words.next();
    }

    private static int number(String key, Iterator<String> words) {
        var value = value(key, words);
        if (!value.matches("[0-9]{1,10}") || Long.parseLong(value) > 0xffff_ffffL) {
            throw malformed("'" + key + "' needs a number from 0 to 4294967295");
        }
        return Integer.parseUnsignedInt(value);
    }

    private static TypeConversionException malformed(String problem) {
        return new TypeConversionException(problem + "; write " + FORM);
    }
}
