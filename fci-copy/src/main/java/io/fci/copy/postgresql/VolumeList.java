package io.fci.copy.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// The volumes of a copy, and where their file systems were mounted when its server last ran.
///
/// @param mounts also of the data directory, under the name [#DATA]
record VolumeList(String owner, Map<PgVolume, Path> mounts) {
    static final String FILE = "fci.volumes";
    static final String DATA = "data";

    /// Skips what it cannot read.
    static VolumeList parse(String text) {
        var mounts = new LinkedHashMap<PgVolume, Path>();
        text.lines().filter(line -> line.matches("\\w+( /([-\\w.*+/]|%(?!00)[0-9A-F]{2})*+){2}"))
                .map(line -> line.split(" ", -1))
                .forEach(words -> mounts.put(new PgVolume(decode(words[1]), words[0]), decode(words[2])));
        return new VolumeList(text.lines().findFirst().orElse(""), mounts);
    }

    private static Path decode(String word) {
        return Path.of(URLDecoder.decode(word, UTF_8));
    }

    private static String encode(Path path) {
        return URLEncoder.encode(path.toString(), UTF_8).replace("%2F", "/");
    }

    String text() {
        return mounts.entrySet().stream().map(each -> each.getKey().name() + " " + encode(each.getKey().directory())
                + " " + encode(each.getValue()) + "\n").collect(Collectors.joining("", owner + "\n", ""));
    }

    List<PgVolume> volumes() {
        return mounts.keySet().stream().filter(volume -> !volume.name().equals(DATA)).toList();
    }

    Optional<Path> mountOf(Path directory) {
        return mounts.entrySet().stream().filter(each -> each.getKey().directory().equals(directory))
                .map(Map.Entry::getValue).findFirst();
    }
}
