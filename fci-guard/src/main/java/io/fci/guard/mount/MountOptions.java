package io.fci.guard.mount;

import java.util.List;
import java.util.Optional;

/// Comma-separated options. As in mount(8), the last of two conflicting options wins.
record MountOptions(String text) {
    private List<String> all() {
        return List.of(text.split(",", -1));
    }

    boolean has(String option) {
        return all().contains(option);
    }

    Optional<String> value(String name) {
        return all().reversed().stream().filter(option -> option.startsWith(name + "=")).findFirst()
                .map(option -> option.substring(name.length() + 1));
    }

    boolean readOnly() {
        return all().lastIndexOf("ro") > all().lastIndexOf("rw");
    }

    MountOptions with(String option) {
        return has(option) ? this : new MountOptions(text.isEmpty() ? option : text + "," + option);
    }
}
