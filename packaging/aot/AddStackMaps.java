import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/// Copies a jar, and converts its Java 5 classes to Java 6 classes with stack maps. JDK 25 leaves older classes, and all
/// their subclasses, out of an AOT cache. Usage: `java -cp JAR AddStackMaps.java JAR COPY`
final class AddStackMaps {
    private AddStackMaps() {}

    public static void main(String[] args) throws IOException {
        try (var jar = new ZipFile(args[0]); var copy = new ZipOutputStream(Files.newOutputStream(Path.of(args[1])))) {
            for (var entry : Collections.list(jar.entries())) {
                var bytes = jar.getInputStream(entry).readAllBytes();
                var copied = new ZipEntry(entry.getName());
                copied.setTimeLocal(entry.getTimeLocal());
                copy.putNextEntry(copied);
                copy.write(entry.getName().endsWith(".class") ? convert(bytes) : bytes);
            }
        }
    }

    private static byte[] convert(byte[] original) {
        var files = ClassFile.of(ClassFile.StackMapsOption.GENERATE_STACK_MAPS);
        var model = files.parse(original);
        if (model.majorVersion() >= ClassFile.JAVA_6_VERSION) {
            return original;
        }
        ClassTransform raiseVersion = (builder, element) -> builder
                .with(element instanceof ClassFileVersion ? ClassFileVersion.of(ClassFile.JAVA_6_VERSION, 0) : element);
        var converted = files.transformClass(model,
                raiseVersion.andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)));
        var errors = files.verify(converted);
        if (!errors.isEmpty()) {
            throw errors.getFirst();
        }
        return converted;
    }
}
