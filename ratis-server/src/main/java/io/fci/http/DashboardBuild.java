package io.fci.http;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A step of the build: joins `app.js` and `app.css` with all that they import, so that a module which cannot be
/// bundled fails the build and not a request.
final class DashboardBuild {
    private static final Pattern CSS_IMPORT = Pattern.compile("@import \"([^\"]+)\";");

    private final Path folder;

    private DashboardBuild(Path folder) {
        this.folder = folder;
    }

    /// @param arguments the dashboard's folder among the compiled classes
    public static void main(String[] arguments) throws IOException {
        var build = new DashboardBuild(Path.of(arguments[0]));
        build.write("app.bundle.js", ModuleBundle.of("/app.js", path -> build.read(path.substring(1))));
        build.write("app.bundle.css", CSS_IMPORT.matcher(build.read("app.css"))
                .replaceAll(each -> Matcher.quoteReplacement(build.read(each.group(1)))));
    }

    private String read(String name) {
        try {
            return Files.readString(folder.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// A newer file would cause a new jar, and with it new AOT caches.
    private void write(String name, String text) throws IOException {
        if (Files.notExists(folder.resolve(name)) || !read(name).equals(text)) {
            Files.writeString(folder.resolve(name), text);
        }
    }
}
