package io.fci.http;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/// The files of one class path folder. Only files that exist are cached, so the folder's size bounds the cache.
final class StaticFiles {
    /// No segment begins with a dot, so no path leaves the folder.
    private static final Pattern PATH = Pattern.compile("(/[A-Za-z0-9_][A-Za-z0-9_.-]*){1,8}");
    private static final Map<String, String> TYPES = Map.of("html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8", "mjs", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8", "txt", "text/plain; charset=utf-8", "json", HttpReply.JSON,
            "svg", "image/svg+xml", "png", "image/png", "ico", "image/x-icon", "woff2", "font/woff2");

    private final String folder;
    private final Map<String, HttpReply> cache = new ConcurrentHashMap<>();

    StaticFiles(String folder) {
        this.folder = folder;
    }

    HttpReply get(String path, Optional<String> ifNoneMatch) {
        var type = TYPES.get(path.substring(path.lastIndexOf('.') + 1));
        var file = type != null && PATH.matcher(path).matches()
                ? cache.computeIfAbsent(path, _ -> load(path, type).orElse(null))
                : null;
        if (file == null) {
            return JsonReplies.error(404, "there is no such page");
        }
        var etag = file.headers.get("ETag");
        return (ifNoneMatch.filter(tags -> tags.contains(etag)).isPresent()
                ? HttpReply.empty(304).with("ETag", etag)
                : file).with("Cache-Control", "private, no-cache");
    }

    private Optional<HttpReply> load(String path, String type) {
        return read(path).map(bytes -> {
            var checksum = new CRC32C();
            checksum.update(bytes);
            return HttpReply.of(200, type, bytes).with("ETag",
                    "\"" + bytes.length + "-" + Long.toHexString(checksum.getValue()) + "\"");
        });
    }

    private Optional<byte[]> read(String path) {
        try (var input = StaticFiles.class.getResourceAsStream(folder + path)) {
            return input == null ? Optional.empty() : Optional.of(input.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
