package io.fci.resource.logs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

class OutputFilePropertyTest {
    /// 0 to 6: that many lines are printed; 7: half a line; 8: the guard cuts the file; 9: somebody reads.
    @Property(tries = 300)
    void whoFollowsReadsEachLineOnceAcrossEveryCut(
            @ForAll @Size(max = 60) List<@IntRange(min = 0, max = 9) Integer> actions,
            @ForAll @IntRange(min = 20, max = 200) int most) throws IOException {
        var directory = Files.createTempDirectory("output");
        try {
            var file = directory.resolve("orders/web.log");
            Files.createDirectories(file.getParent());
            Files.createFile(file);
            var output = new OutputFile(directory, "orders", "web");
            var read = new ArrayList<String>();
            var printed = new StringBuilder();
            var place = output.end();
            int lines = 0;
            int cuts = 0;
            boolean half = false;
            boolean cut = false;
            for (int action : actions) {
                switch (action) {
                    case 7 -> {
                        if (!half) {
                            print(file, "li", printed);
                            half = true;
                        }
                    }
                    case 8 -> {
                        // Only the part that was cut off last is kept; the guard cuts once a second at most.
                        if (cut) {
                            place = readAll(output, place, most, false, read);
                        }
                        cut(file, ++cuts);
                        cut = true;
                    }
                    case 9 -> {
                        place = readAll(output, place, most, false, read);
                        cut = false;
                    }
                    default -> {
                        for (int i = 0; i < action; i++) {
                            print(file, (half ? "ne " : "line ") + lines++ + "\n", printed);
                            half = false;
                        }
                    }
                }
            }
            readAll(output, place, most, false, read);
            // Half a line is told when it is whole, or when the file was cut there.
            var told = String.join("", read);
            assertThat(printed.toString()).startsWith(told).hasSizeLessThanOrEqualTo(told.length() + 2);
        } finally {
            remove(directory);
        }
    }

    private static Place readAll(OutputFile output, Place from, int most, boolean settled, List<String> read)
            throws IOException {
        var place = from;
        OutputFile.Part part;
        do {
            part = output.next(place, most, settled);
            read.addAll(part.lines());
            place = part.next();
        } while (part.more());
        return place;
    }

    private static void print(Path file, String text, StringBuilder printed) throws IOException {
        printed.append(text.strip());
        Files.writeString(file, text, StandardOpenOption.APPEND);
    }

    /// As the guard does it.
    private static void cut(Path file, int number) throws IOException {
        var copy = file.resolveSibling("web.log.new");
        Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
        Files.setLastModifiedTime(copy, FileTime.fromMillis(number * 1_000L));
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(0);
        }
        Files.move(copy, file.resolveSibling("web.log.1"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void remove(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            for (var each : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
    }
}
