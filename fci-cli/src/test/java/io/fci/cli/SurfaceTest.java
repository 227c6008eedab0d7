package io.fci.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Terminal;
import io.fci.v1.NodeProto;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// What programs, scripts and nodes of any release rely on is there for ever: a line of these files may get company, but never go.
/// With `-Dsurface.update=true` what is new is added to them; do that when a release has it.
class SurfaceTest {
    private static final Path FILES = Path.of("src/test/resources/surface");

    @Test
    void everyMessageOfTheApiAndBetweenNodesIsAsItWas() throws Exception {
        var lines = new TreeSet<String>();
        for (var file : protoFiles()) {
            if (file.getPackage().startsWith("fci.")) {
                file.getMessageTypes().forEach(type -> add(lines, type));
                file.getEnumTypes().forEach(type -> add(lines, type));
                file.getServices().forEach(service -> service.getMethods().forEach(method -> lines.add("rpc "
                        + method.getFullName() + " (" + method.getInputType().getFullName() + ") returns ("
                        + (method.isServerStreaming() ? "stream " : "") + method.getOutputType().getFullName() + ")")));
            }
        }
        compare("messages.txt", lines);
    }

    @Test
    void everyProtoSourceFileIsChecked() throws IOException, DescriptorValidationException {
        var root = Manual.ROOT.resolve("proto/src/main/proto");
        try (var files = Files.walk(root)) {
            var sources = files.map(file -> root.relativize(file).toString()).filter(name -> name.endsWith(".proto"));
            assertThat(protoFiles()).filteredOn(file -> file.getPackage().startsWith("fci."))
                    .extracting(FileDescriptor::getName).containsExactlyInAnyOrderElementsOf(sources.toList());
        }
    }

    /// Every file that the build compiled; protoc lists each after its imports.
    private static Collection<FileDescriptor> protoFiles() throws IOException, DescriptorValidationException {
        var files = new TreeMap<String, FileDescriptor>();
        try (var in = NodeProto.class.getResourceAsStream("/fci/v1/descriptors.pb")) {
            for (var file : FileDescriptorSet.parseFrom(in).getFileList()) {
                files.put(file.getName(), FileDescriptor.buildFrom(file,
                        file.getDependencyList().stream().map(files::get).toArray(FileDescriptor[]::new)));
            }
        }
        return files.values();
    }

    @Test
    void everyPublicMemberOfTheClientLibraryRemains() throws Exception {
        var lines = new TreeSet<String>();
        try (var sources = Files.newDirectoryStream(Path.of("../fci-client/src/main/java/io/fci/client"),
                "[A-Z]*.java")) {
            for (var source : sources) {
                // Not initialised: the adapter for the shaded transport cannot be, because the command does not have it.
                var name = "io.fci.client." + source.getFileName().toString().replace(".java", "");
                add(lines, Class.forName(name, false, getClass().getClassLoader()));
            }
        }
        compare("client.txt", lines);
    }

    private static void add(SortedSet<String> lines, Class<?> type) {
        if (Modifier.isPublic(type.getModifiers())) {
            Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                    .forEach(parent -> lines.add(type.getName() + " extends " + parent.getName()));
            Stream.<Member[]>of(type.getDeclaredConstructors(), type.getDeclaredMethods(), type.getDeclaredFields())
                    .flatMap(Stream::of).filter(member -> Modifier.isPublic(member.getModifiers()))
                    .forEach(member -> lines.add(member.toString().replaceAll("(public|final|synchronized) ", "")));
            Stream.of(type.getDeclaredClasses()).forEach(nested -> add(lines, nested));
        }
    }

    private static void add(SortedSet<String> lines, Descriptor type) {
        type.getFields().forEach(field -> lines.add(field.getFullName() + " = " + field.getNumber() + " "
                + (field.isRepeated() ? "repeated " : "") + type(field)));
        type.getNestedTypes().forEach(nested -> add(lines, nested));
        type.getEnumTypes().forEach(nested -> add(lines, nested));
    }

    private static void add(SortedSet<String> lines, EnumDescriptor type) {
        type.getValues().forEach(value -> lines.add(type.getFullName() + "." + value.getName() + " = "
                + value.getNumber()));
    }

    private static String type(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> field.getMessageType().getFullName();
            case ENUM -> field.getEnumType().getFullName();
            case INT, LONG, FLOAT, DOUBLE, BOOLEAN, STRING, BYTE_STRING -> field.getType().name().toLowerCase();
        };
    }

    @Test
    void everyCommandWithItsOptionsAndExitCodesIsAsItWas() throws IOException {
        var lines = new TreeSet<String>();
        var nowhere = new PrintWriter(new StringWriter());
        add(lines, Fci.line(new Terminal(nowhere, nowhere, false)).getCommandSpec());
        Arrays.stream(ExitCode.values()).forEach(code -> lines.add("exit code " + code.number() + " " + code));
        compare("commands.txt", lines);
    }

    private static void add(SortedSet<String> lines, CommandSpec command) {
        var name = command.qualifiedName();
        lines.add(name);
        command.options().forEach(option -> Arrays.stream(option.names()).forEach(each -> lines.add(name + " " + each
                + (option.arity().max() == 0 ? "" : " " + option.paramLabel()))));
        command.positionalParameters().forEach(each -> lines.add(name + " " + each.index() + " " + each.paramLabel()));
        command.subcommands().values().stream().map(CommandLine::getCommandSpec).forEach(each -> add(lines, each));
    }

    private static void compare(String name, SortedSet<String> present) throws IOException {
        var file = FILES.resolve(name);
        if (Boolean.getBoolean("surface.update")) {
            var all = new TreeSet<>(present);
            all.addAll(Files.exists(file) ? Files.readAllLines(file) : List.of());
            Files.createDirectories(FILES);
            Files.write(file, all);
        }
        // The releases' help used two placeholders for the same option; a script cannot depend on that.
        assertThat(present).containsAll(Files.readAllLines(file).stream()
                .map(line -> line.replace("--request-id UUID", "--request-id ID")).toList());
    }
}
