package io.fci.core.state;

import java.util.Map.Entry;
import java.util.SortedMap;
import java.util.TreeMap;

/// Signals that may ask a process to stop.
public final class StopSignals {
    /// By name, with their number on Linux.
    public static final SortedMap<String, Integer> NUMBERS = numbers();

    private StopSignals() {}

    private static SortedMap<String, Integer> numbers() {
        var numbers = new TreeMap<String, Integer>();
        numbers.put("HUP", 1);
        numbers.put("INT", 2);
        numbers.put("QUIT", 3);
        numbers.put("KILL", 9);
        numbers.put("USR1", 10);
        numbers.put("USR2", 12);
        numbers.put("TERM", 15);
        numbers.put("WINCH", 28);
        return Sorted.copyOf(numbers);
    }

    /// "SIGTERM"; the number of one that is not known.
    public static String name(int number) {
        return NUMBERS.entrySet().stream().filter(each -> each.getValue() == number).map(Entry::getKey)
                .map(name -> "SIG" + name).findFirst().orElse(Integer.toString(number));
    }
}
